use std::fmt::Write as _;

use camino::Utf8PathBuf;

use super::Machines;
use crate::readers::folder::Folder;
use crate::source::SourceMap;
use crate::world::Memory;

const KEEPALIVED: &str = "vrrp_instance x {\n}\n";
const HAPROXY: &str = "global\ndefaults\n";

/// Each machine with its row, and its members with their programs and files.
fn machines(files: &[(&str, &str)]) -> String {
    let world = files.iter().fold(Memory::new(), |world, (path, text)| world.file(*path, *text));
    let mut sources = SourceMap::new();
    let folder = Folder::read(&world, &[Utf8PathBuf::from(".")], &mut sources);
    let found = Machines::of(&folder);
    let mut out = String::new();
    for (n, machine) in found.machines.iter().enumerate() {
        let _ = writeln!(out, "{} in row {}", machine.name.value, machine.row);
        for member in found.members.iter().filter(|member| member.machine == n) {
            let _ = write!(out, "  {} is {}:", member.name.value, member.program.word());
            for used in &member.files {
                let _ = write!(out, " {}", folder.files[used.file].path);
                if let Some(at) = &used.at {
                    let _ = write!(out, "={at}");
                }
            }
            out.push('\n');
        }
    }
    out
}

#[test]
fn folders_are_machines() {
    assert_eq!(
        machines(&[
            ("lb1/haproxy/haproxy.cfg", HAPROXY),
            ("lb1/keepalived/keepalived.conf", KEEPALIVED),
            ("lb1/hosts", "10.0.0.1 a\n"),
            ("lb2/haproxy/haproxy.cfg", HAPROXY),
            ("lb2/keepalived/keepalived.conf", KEEPALIVED),
        ]),
        "lb1 in row 0\n  lb1 is haproxy: lb1/haproxy/haproxy.cfg lb1/keepalived/keepalived.conf lb1/hosts\n\
         lb2 in row 0\n  lb2 is haproxy: lb2/haproxy/haproxy.cfg lb2/keepalived/keepalived.conf\n"
    );
    assert_eq!(
        machines(&[("paris/etc/haproxy/haproxy.cfg", HAPROXY), ("paris/etc/rabbitmq/rabbitmq.conf", "")]),
        "paris in row 0\n  rabbitmq of paris is rabbitmq: paris/etc/rabbitmq/rabbitmq.conf=/etc/rabbitmq/rabbitmq.conf\n  \
         haproxy of paris is haproxy: paris/etc/haproxy/haproxy.cfg=/etc/haproxy/haproxy.cfg\n"
    );
}

#[test]
fn names_of_files_are_machines() {
    assert_eq!(
        machines(&[
            ("haproxy/haproxy.cfg", HAPROXY),
            ("haproxy/haproxy.cfg.bak", HAPROXY),
            ("keepalived/keepalived-backup.conf", KEEPALIVED),
            ("keepalived/keepalived-master.conf", KEEPALIVED),
        ]),
        "backup in row 0\n  backup is haproxy: haproxy/haproxy.cfg keepalived/keepalived-backup.conf\n\
         master in row 0\n  master is haproxy: haproxy/haproxy.cfg keepalived/keepalived-master.conf\n"
    );
}

#[test]
fn programs_without_a_machine_may_run_apart() {
    assert_eq!(
        machines(&[("haproxy.cfg", HAPROXY), ("keepalived.conf", KEEPALIVED), ("rabbitmq.conf", "")]),
        "rabbitmq in row 0\n  rabbitmq is rabbitmq: rabbitmq.conf\n\
         haproxy in row 1\n  haproxy is haproxy: haproxy.cfg keepalived.conf\n"
    );
}

#[test]
fn a_service_uses_what_is_mounted_copied_or_given() {
    assert_eq!(
        machines(&[
            (
                "compose.yaml",
                "services:\n  lb:\n    build: ./lb\n    volumes: ['./keepalived/2:/etc/keepalived']\n    command: haproxy -f /conf/haproxy.cfg\n  \
                 mq:\n    image: registry:5000/rabbitmq:3.13\n    configs: [{source: conf, target: /etc/rabbitmq/rabbitmq.conf}]\n  \
                 app:\n    image: acme/app\n    volumes: ['.:/app']\n\
                 configs:\n  conf:\n    file: ./mq.d/rabbitmq.conf\n",
            ),
            ("lb/Dockerfile", "FROM haproxy:2.8\nRUN apt-get install keepalived\nCOPY haproxy.cfg /conf/\n"),
            ("lb/haproxy.cfg", HAPROXY),
            ("keepalived/1/keepalived.conf", KEEPALIVED),
            ("keepalived/2/keepalived.conf", KEEPALIVED),
            ("mq.d/rabbitmq.conf", ""),
        ]),
        "the Docker host in row 0\n  lb is haproxy: \
         keepalived/2/keepalived.conf=/etc/keepalived/keepalived.conf lb/haproxy.cfg=/conf/haproxy.cfg\n  mq is rabbitmq: \
         mq.d/rabbitmq.conf=/etc/rabbitmq/rabbitmq.conf\n  app is application:\nkeepalived/1 in row 1\n  keepalived/1 is haproxy: \
         keepalived/1/keepalived.conf\n"
    );
}

#[test]
fn a_folder_with_everything_gives_the_nearest_configuration() {
    // The notes of the first cluster: the files were copied to the host, and each balancer also gets those of the other one.
    let service = |n: u8| {
        format!(
            "  lb{n}:\n    image: haproxy\n    command: haproxy -f /haproxy/haproxy.cfg\n    volumes: ['/www/haproxy:/haproxy', \
             '/www/haproxy/keepalived/{n}:/keepalived']\n"
        )
    };
    assert_eq!(
        machines(&[
            ("haproxy/docker-compose.yml", &format!("services:\n{}{}", service(3), service(2))),
            ("haproxy/haproxy.cfg", HAPROXY),
            ("haproxy/keepalived/2/keepalived.conf", KEEPALIVED),
            ("haproxy/keepalived/3/keepalived.conf", KEEPALIVED),
        ]),
        "haproxy in row 0\n  lb3 is haproxy: haproxy/haproxy.cfg=/haproxy/haproxy.cfg \
         haproxy/keepalived/3/keepalived.conf=/keepalived/keepalived.conf\n  lb2 is haproxy: \
         haproxy/haproxy.cfg=/haproxy/haproxy.cfg haproxy/keepalived/2/keepalived.conf=/keepalived/keepalived.conf\n"
    );
}

#[test]
fn projects_that_share_a_bridge_run_on_one_host() {
    let broker = "services:\n  mq:\n    image: rabbitmq\n    networks: [back]\nnetworks:\n  back:\n    name: back\n";
    let balancer =
        "services:\n  lb:\n    image: haproxy\n    networks: [back]\nnetworks:\n  back:\n    external: true\n";
    let names = |text: &str| text.lines().filter(|line| !line.starts_with(' ')).collect::<Vec<_>>().join(", ");
    assert_eq!(names(&machines(&[("mq/compose.yaml", broker), ("lb/compose.yaml", balancer)])), "lb in row 0");
    // Two machines have such a network.
    assert_eq!(
        names(&machines(&[("mq1/compose.yaml", broker), ("mq2/compose.yaml", broker), ("lb/compose.yaml", balancer)])),
        "lb in row 0, mq1 in row 1, mq2 in row 1"
    );
}

#[test]
fn copies_and_descriptions_are_no_machines() {
    let (master, backup) = ("vrrp_instance a {\n}\n", "vrrp_instance b {\n}\n");
    assert_eq!(
        machines(&[
            ("lvs/keepalived.conf", "# A copy\nvrrp_instance a  {\n\n}\n"),
            ("lvs/keepalived_b.conf", backup),
            ("lvs/keepalived_b.conf.second", KEEPALIVED),
            ("lvs/keepalived_m.conf", master),
        ]),
        "b in row 0\n  b is haproxy: lvs/keepalived_b.conf\nm in row 0\n  m is haproxy: lvs/keepalived_m.conf\n"
    );
    let broker = "services:\n  mq:\n    image: rabbitmq\n";
    assert_eq!(machines(&[("mq/compose.yaml", broker), ("mq/rabbitmq.conf", "")]), "mq in row 0\n  mq is rabbitmq:\n");
    let mounted = format!("{broker}    volumes: ['${{PWD}}/rabbitmq.conf:/etc/rabbitmq/rabbitmq.conf']\n");
    assert_eq!(
        machines(&[("mq/compose.yaml", &mounted), ("mq/rabbitmq.conf", "")]),
        "mq in row 0\n  mq is rabbitmq: mq/rabbitmq.conf=/etc/rabbitmq/rabbitmq.conf\n"
    );
}

#[test]
fn files_of_consul_make_no_further_balancers() {
    let (client, server) = ("{\"datacenter\": \"a\"}", "datacenter = \"a\"\nserver = true\n");
    let found = machines(&[
        ("consul/client.json", client),
        ("consul/consul.hcl", server),
        ("keepalived/keepalived.conf", KEEPALIVED),
    ]);
    assert_eq!(found.matches("keepalived.conf").count(), 1, "{found}");
}

#[test]
fn a_local_image_has_its_dockerfile() {
    let compose = "services:\n  mq:\n    image: rabbitmq-cluster\n  setup:\n    image: rabbitmq-cluster\n    command: rabbitmqctl \
                   -n rabbit@mq start_app\n";
    assert_eq!(
        machines(&[
            ("mq/compose.yaml", compose),
            ("mq/Dockerfile", "FROM rabbitmq:3.13\nCOPY rabbitmq.conf /etc/rabbitmq/\n"),
            ("mq/rabbitmq.conf", ""),
        ]),
        "mq in row 0\n  mq is rabbitmq: mq/rabbitmq.conf=/etc/rabbitmq/rabbitmq.conf\n  setup is application:\n"
    );
}

#[test]
fn members_with_one_name_are_told_apart() {
    let service = |name: &str| format!("services:\n  rabbitmq:\n    image: rabbitmq\n    hostname: {name}\n");
    let found = machines(&[("mq1/compose.yaml", &service("one")), ("mq2/compose.yaml", &service("two"))]);
    assert!(found.contains("  one is rabbitmq:") && found.contains("  two is rabbitmq:"), "{found}");
    let found = machines(&[("mq1/compose.yaml", &service("mq")), ("mq2/compose.yaml", &service("mq"))]);
    assert!(found.contains("  rabbitmq of mq1 is") && found.contains("  rabbitmq of mq2 is"), "{found}");
}

#[test]
fn keepalived_of_a_host_runs_beside_its_containers() {
    let compose = "services:\n  balancer:\n    image: haproxy\n    network_mode: host\n";
    assert_eq!(
        machines(&[("lb1/compose.yaml", compose), ("lb1/keepalived.conf", KEEPALIVED)]),
        "lb1 in row 0\n  balancer is haproxy:\n  lb1 is haproxy: lb1/keepalived.conf\n"
    );
}
