//! Reads the output of `preflight.sh`.

use std::collections::BTreeMap;
use std::net::IpAddr;
use std::ops::RangeInclusive;

use ipnet::IpNet;

/// What a host has printed.
pub(super) struct Facts<'a> {
    sections: BTreeMap<&'a str, Vec<&'a str>>,
    pub(super) containers: Vec<Container<'a>>,
    /// Each with its process and control groups, as far as the user may see them.
    pub(super) sockets: Vec<(Socket, &'a str)>,
    /// Each with its interface.
    pub(super) addresses: Vec<(IpNet, &'a str)>,
}

pub(super) struct Container<'a> {
    pub(super) id: &'a str,
    pub(super) name: &'a str,
    pub(super) runs: bool,
    pub(super) published: Vec<Socket>,
    /// Its Compose project, or empty.
    pub(super) project: &'a str,
}

/// Ports that are in use on one address.
pub(super) struct Socket {
    /// `None`: all of IPv4 and IPv6.
    ip: Option<IpAddr>,
    ports: RangeInclusive<i64>,
    udp: bool,
}

impl<'a> Facts<'a> {
    pub(super) fn read(text: &'a str) -> Self {
        let (mut sections, mut name) = (BTreeMap::<_, Vec<_>>::new(), "");
        for line in text.lines().filter(|line| !line.trim().is_empty()) {
            let heading = line.strip_prefix("== ");
            name = heading.unwrap_or(name);
            sections.entry(name).or_default().extend(heading.is_none().then_some(line));
        }
        let lines = |name: &str| sections.get(name).into_iter().flatten().copied();
        let containers = lines("containers").filter_map(container).collect();
        let sockets = lines("sockets").filter_map(socket).collect();
        let addresses = lines("addresses").filter_map(address).collect();
        Self { sections, containers, sockets, addresses }
    }

    pub(super) fn has(&self, section: &str) -> bool {
        self.sections.contains_key(section)
    }

    pub(super) fn lines(&self, section: &str) -> &[&'a str] {
        self.sections.get(section).map_or(&[], Vec::as_slice)
    }

    /// A value of `/proc/meminfo`, in MiB.
    pub(super) fn memory(&self, key: &str) -> Option<u64> {
        mebibytes(self.lines("memory").iter().find(|line| line.starts_with(key))?, 1)
    }

    /// Mount points with their free MiB: that of the data, then that of the host's folder if it is another one.
    pub(super) fn disks(&self) -> Vec<(&'a str, u64)> {
        let disk = |line: &&'a str| Some((line.split_once("% ")?.1.trim(), mebibytes(line, 3)?));
        let mut disks: Vec<_> = self.lines("disks").iter().filter_map(disk).collect();
        disks.dedup_by_key(|(mount, _)| *mount);
        disks
    }
}

fn mebibytes(line: &str, column: usize) -> Option<u64> {
    Some(line.split_whitespace().nth(column)?.parse::<u64>().ok()? >> 10)
}

fn container(line: &str) -> Option<Container<'_>> {
    let [id, name, state, ports, project] = line.splitn(5, '|').collect::<Vec<_>>()[..] else { return None };
    let runs = matches!(state, "running" | "paused");
    let published = ports.split(", ").filter_map(|port| Socket::read(port.split_once("->")?.0, port.ends_with("/udp")));
    Some(Container { id, name, runs, published: published.filter(|_| runs).collect(), project })
}

fn socket(line: &str) -> Option<(Socket, &str)> {
    let mut words = line.splitn(3, ' ');
    let udp = words.next()? == "udp";
    Some((Socket::read(words.next()?, udp)?, words.next().unwrap_or_default()))
}

fn address(line: &str) -> Option<(IpNet, &str)> {
    let [_, interface, _, address, ..] = line.split_whitespace().collect::<Vec<_>>()[..] else { return None };
    // The address of a point-to-point link has no prefix length.
    Some((address.parse().or_else(|_| address.parse::<IpAddr>().map(IpNet::from)).ok()?, interface))
}

impl Socket {
    /// `*:80`, `[::]:80`, `127.0.0.53%lo:53` or `0.0.0.0:8101-8102`.
    fn read(text: &str, udp: bool) -> Option<Self> {
        let (ip, ports) = text.rsplit_once(':')?;
        let ip = ip.split('%').next()?.trim_matches(['[', ']']);
        let ip = if ip == "*" { None } else { Some(ip.parse::<IpAddr>().ok()?.to_canonical()) };
        let (first, last) = ports.split_once('-').unwrap_or((ports, ports));
        Some(Self { ip, ports: first.parse().ok()?..=last.parse().ok()?, udp })
    }

    /// Whether another program cannot listen on this TCP port, or on this port of both TCP and UDP.
    pub(super) fn blocks(&self, bind: IpAddr, port: i64, also_udp: bool) -> bool {
        let covers = |ip: IpAddr| ip.is_ipv4() == bind.is_ipv4() && (ip.is_unspecified() || bind.is_unspecified());
        self.ports.contains(&port) && (also_udp || !self.udp) && self.ip.is_none_or(|ip| ip == bind || covers(ip))
    }
}
