//! Virtual servers: keepalived as a load balancer (`validate_check_config` in `check_data.c`).

use std::collections::{BTreeMap, BTreeSet};
use std::net::IpAddr;

use rustc_hash::{FxHashMap, FxHashSet};

use super::commands::ScriptFiles;
use super::config::{Block, Config, Entry};
use super::grammar::head;
use super::site::Site;
use crate::readers::keepalived::Word;
use crate::source::Span;
use crate::system::line::keepalived::{KeepalivedEffect, VirtualServerProblem as Problem};
use crate::system::{Agreement, Consequence, Fact, Id, MemberValuesClaim, System, Unit, ValueKind};

const fn equal(noun: &'static str) -> ValueKind {
    let consequence = Consequence {
        is_fatal: false,
        effect: "after a failover, connections to the VIP are forwarded in another way, or not at all",
        help: "write the same `virtual_server` blocks on all members",
    };
    ValueKind { noun, agreement: Agreement::Equal, consequence }
}

static PORTS: ValueKind = equal("list of virtual servers");
static SETTINGS: [ValueKind; 2] = [equal("list of real servers"), equal("forwarding method")];

/// The values of [`SETTINGS`] of the virtual servers at one address, by port and protocol.
type Services = BTreeMap<String, (Span, [Fact<String>; 2])>;

/// The virtual servers of the units whose whole configuration is known.
#[derive(Default)]
pub(super) struct VirtualServers(FxHashMap<Id<Unit>, FxHashMap<IpAddr, Services>>);

struct RealServer<'c> {
    at: Span,
    address: Option<(IpAddr, u16)>,
    block: Block<'c>,
    /// The settings of all of its checkers.
    checkers: Block<'c>,
}

fn parsed<T: std::str::FromStr>(config: &Config<'_>, word: Option<Word<'_>>) -> Option<T> {
    config.value(word?).0.split('/').next()?.parse().ok()
}

fn address(config: &Config<'_>, entry: Entry<'_>) -> Option<(IpAddr, u16)> {
    parsed(config, entry.directive.arg(0)).zip(parsed(config, entry.directive.arg(1)))
}

fn method(block: &Block<'_>) -> Option<Fact<String>> {
    block.word(&["lb_kind", "lvs_method"]).map(|word| Fact::written(word.value().into_owned(), word.span()))
}

impl<'f> Site<'_, 'f> {
    pub(super) fn virtual_servers(&mut self, all: &mut VirtualServers, files: &ScriptFiles<'f>) {
        let (machine, config) = (self.machine, self.machine.config);
        let mut own: FxHashMap<IpAddr, Services> = FxHashMap::default();
        let mut is_known = machine.is_complete;
        if !config.files().iter().all(|file| file.is_balanced) {
            return;
        }
        for entry in machine.top.all("virtual_server") {
            let (mut block, at) = (config.inside([entry]), head(entry.directive));
            block.correct("virtual_server");
            let servers = block.all("real_server").map(|entry| {
                let block = config.inside([entry]);
                let checkers = config.inside(block.entries.iter().copied());
                RealServer { at: head(entry.directive), address: address(config, entry), block, checkers }
            });
            let servers: Vec<_> = servers.collect();
            self.checkers(&servers, files);
            let Some((ip, port)) = address(config, entry).filter(|_| block.is_complete) else {
                is_known = false;
                continue;
            };
            let usual = method(&block).unwrap_or_else(|| Fact::written("NAT".to_owned(), at));
            for server in servers.iter().filter(|server| server.address.is_some_and(|(_, own)| own != port && own != 0))
            {
                let method = method(&server.block).unwrap_or_else(|| usual.clone());
                if method.known().is_some_and(|method| method == "DR" || method == "TUN") {
                    self.claim(KeepalivedEffect::VirtualServer(Problem::PortIgnored), server.at, Some(method.span()));
                }
            }
            let list: Option<BTreeSet<_>> = servers.iter().map(|server| server.address).collect();
            // Each member can name itself by the loopback address.
            let list =
                list.filter(|list| !list.iter().any(|(ip, _)| ip.is_loopback())).map_or_else(Fact::absent, |list| {
                    Fact::written(
                        list.iter().map(|(ip, port)| format!("{ip} {port}")).collect::<Vec<_>>().join(", "),
                        at,
                    )
                });
            let protocol = block.word(&["protocol"]).map_or("TCP".to_owned(), |word| word.value().to_ascii_uppercase());
            own.entry(ip).or_default().insert(format!("{protocol} {port}"), (at, [list, usual]));
        }
        if is_known && !self.misses_vip(&own) {
            all.0.insert(self.unit, own);
        }
    }

    fn checkers(&mut self, servers: &[RealServer<'_>], files: &ScriptFiles<'f>) {
        let config = self.machine.config;
        let addresses: FxHashSet<IpAddr> = servers.iter().filter_map(|server| Some(server.address?.0)).collect();
        let port = |server: &RealServer<'_>| parsed::<u16>(config, server.checkers.word(&["connect_port"]));
        let some_ask_own =
            servers.iter().any(|server| server.address.is_some_and(|(_, own)| port(server) == Some(own)));
        let is_unchecked = |server: &&RealServer<'_>| {
            let is_checker = |entry: &Entry<'_>| entry.directive.block().is_some() || entry.name.ends_with("CHECK");
            server.block.is_complete && !server.block.entries.iter().any(is_checker)
        };
        if let Some(server) = servers.iter().find(is_unchecked).filter(|_| servers.len() > 1) {
            self.claim(KeepalivedEffect::VirtualServer(Problem::Unchecked), server.at, None);
        }
        for server in servers {
            for entry in server.checkers.all("misc_path") {
                self.command(entry.directive, files);
            }
            let has_one = server.block.entries.iter().filter(|entry| entry.directive.block().is_some()).count() == 1;
            let Some((ip, own)) = server.address.filter(|_| has_one) else { continue };
            let asked = parsed(config, server.checkers.word(&["connect_ip"]));
            let (problem, keyword) = if asked.is_some_and(|asked| asked != ip && addresses.contains(&asked)) {
                (Problem::ChecksOther, "connect_ip")
            } else if some_ask_own && port(server).is_some_and(|port| port != own) {
                (Problem::ChecksOtherPort, "connect_port")
            } else {
                continue;
            };
            let at = server.checkers.word(&[keyword]).map_or(server.at, Word::span);
            self.claim(KeepalivedEffect::VirtualServer(problem), at, Some(server.at));
        }
    }

    /// Claims it if no virtual server is at a VIP. Some of them can be at addresses of the machine.
    fn misses_vip(&mut self, own: &FxHashMap<IpAddr, Services>) -> bool {
        let (machine, config) = (self.machine, self.machine.config);
        let Some(at) = own.values().flat_map(Services::values).map(|(at, _)| *at).min() else { return false };
        let lists = machine.instances.iter().flat_map(|instance| &instance.block.entries).copied();
        let vips = config.inside(lists.filter(|entry| entry.name.starts_with("virtual_ipaddress")));
        let is_other = |vip: &Entry<'_>| {
            parsed(config, vip.directive.words().next()).is_some_and(|ip: IpAddr| !own.contains_key(&ip))
        };
        let first = vips.entries.first().filter(|_| vips.is_complete && vips.entries.iter().all(is_other));
        if let Some(vip) = first {
            self.claim(KeepalivedEffect::VirtualServer(Problem::NoVip), at, Some(head(vip.directive)));
        }
        first.is_some()
    }
}

impl VirtualServers {
    /// Claims what has to be equal among the members of each VIP.
    pub(super) fn compare(&self, system: &mut System) {
        let mut groups: BTreeMap<_, BTreeMap<_, _>> = BTreeMap::new();
        for claim in system.vrrps.values() {
            let Some(own) = self.0.get(&claim.unit) else { continue };
            for (ip, at) in claim.vips.iter().filter_map(|vip| Some((*vip.known()?, vip.span()))) {
                groups.entry((claim.segment, ip)).or_default().insert(claim.unit, (at, own.get(&ip)));
            }
        }
        for members in groups.values().filter(|members| members.values().any(|(_, services)| services.is_some())) {
            let (mut ports, mut settings) = (Vec::new(), BTreeMap::<_, Vec<_>>::new());
            for (unit, (vip, services)) in members {
                let services = || services.iter().copied().flatten();
                let list = services().map(|(port, _)| port.as_str()).collect::<Vec<_>>().join(", ");
                let first = services().next().map(|(_, (at, _))| Fact::written(list, *at));
                ports.push((*unit, first.unwrap_or_else(|| Fact::written("none".to_owned(), *vip))));
                for (port, (_, values)) in services() {
                    for (n, value) in values.iter().enumerate() {
                        settings.entry((port, n)).or_default().push((*unit, value.clone()));
                    }
                }
            }
            system.member_values.push(MemberValuesClaim { kind: &PORTS, values: ports });
            for ((_, n), values) in settings {
                // In a pair of databases, each member has only itself as its real server.
                if n > 0 || values.iter().any(|(_, list)| list.known().is_some_and(|list| list.contains(','))) {
                    system.member_values.push(MemberValuesClaim { kind: &SETTINGS[n], values });
                }
            }
        }
    }
}
