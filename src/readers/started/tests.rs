use camino::Utf8PathBuf;

use crate::readers::Repository;
use crate::readers::folder::{Folder, Mapping};
use crate::source::SourceMap;
use crate::world::Memory;

const WHOLE: &str = "services:\n  db:\n    image: postgres:17\n";
const OTHER: &str = "services:\n  web:\n    image: shop/web:1\n";
const PART: &str = "services:\n  db:\n    restart: always\n";

/// A line for each Compose project.
fn found(files: &[(&str, &str)], stated: &[&str]) -> Vec<String> {
    let world = files.iter().fold(Memory::new(), |world, (path, text)| world.file(path, *text));
    let map: Vec<Mapping> = stated.iter().map(|files| Mapping::deployment(files).unwrap()).collect();
    let folder = Folder::read_as(&world, &[Utf8PathBuf::from(".")], &map, &mut SourceMap::new());
    let lines = folder.projects.iter().map(|project| {
        let paths: Vec<&str> = project.files.iter().map(|n| folder.files[*n].path.as_str()).collect();
        let aside = if project.is_aside { ", aside" } else { "" };
        let swarm = if project.swarm.is_some() { " in Swarm" } else { "" };
        format!("{}: {}{swarm}, {}{aside}", paths.join(" + "), project.purpose, project.evidence)
    });
    lines.chain(folder.errors.iter().map(|error| error.message.clone())).collect()
}

#[test]
fn a_command_tells_the_purpose_in_any_kind_of_file() {
    for (path, text, expected) in [
        ("up.sh", "docker compose -f site.yml up -d", "runs, by up.sh:1"),
        ("up.sh", "FILE=site.yml\ndocker-compose --file=\"$FILE\" up", "runs, by up.sh:2"),
        ("up.sh", "dc() { docker compose -f \"${SITE:-site.yml}\" \"$@\"; }", "runs, by up.sh:1"),
        ("bin/up.sh", "docker compose -f \"$(dirname \"$0\")/../site.yml\" up", "runs, by bin/up.sh:1"),
        ("up.sh", "export COMPOSE_FILE=site.yml\ndocker compose up", "runs, by up.sh:2"),
        (
            "Makefile",
            "DC := docker compose -f site.yml\nimages:\n\t$(DC) build\n",
            "only builds images, by Makefile:3, aside",
        ),
        ("README.md", "```sh\n$ docker stack deploy -c site.yml shop\n```", "runs in Swarm, by README.md:2"),
        ("README.md", "docker compose -f “site.yml” up", "runs, by README.md:1"),
        ("INSTALL.md", "Run `docker compose -f site.yml run db`.", "a task, by INSTALL.md:1, aside"),
        ("package.json", "{\"scripts\": {\"up\": \"docker compose -f site.yml up\"}}", "runs, by package.json:1"),
        (
            ".github/workflows/deploy.yml",
            "    - run: docker compose -f site.yml up",
            "runs, by .github/workflows/deploy.yml:1",
        ),
        (
            ".github/workflows/test.yml",
            "    - run: docker compose -f site.yml up",
            "for tests, by .github/workflows/test.yml:1, aside",
        ),
        (".gitlab-ci.yml", "    - docker compose -f site.yml up", "runs, by .gitlab-ci.yml:1"),
        (
            "up.sh",
            "docker compose -f site.yml build\nssh a docker compose -f /srv/shop/site.yml up",
            "runs, by up.sh:2",
        ),
        ("up.sh", "docker compose -f site.yml build\ndocker compose -f site.yml $1 -d", "runs, by up.sh:2"),
        ("up.sh", "sudo env COMPOSE_FILE=site.yml docker compose up", "runs, by up.sh:1"),
        ("up.sh", "COMPOSE_FILE=site.yml docker compose pull\ndocker compose up", "runs, no command starts it"),
        ("README.md", "Then run **docker compose -f site.yml up**.", "runs, by README.md:1"),
        ("README.md", "Then run docker compose -f site.yml up.", "runs, by README.md:1"),
        ("README.md", "<code>docker compose -f site.yml up</code>", "runs, by README.md:1"),
        ("shop.service.j2", "ExecStart=docker compose -f {{ home }}/site.yml up", "runs, by shop.service.j2:1"),
        ("ci/latest.sh", "docker compose -f site.yml up", "runs, by ci/latest.sh:1"),
        (".gitlab-ci.yml", "- >-\n  docker compose\n  -f site.yml\n  up\n- ls", "runs, by .gitlab-ci.yml:4"),
        ("Makefile", "F = -p shop\nF += -f site.yml\nup:\n\tdocker compose $(F) up\n", "runs, by Makefile:4"),
        ("up.sh", "docker compose -f other.yml up", "runs, no command starts it"),
        ("up.sh", "# docker compose -f site.yml up", "runs, no command starts it"),
        ("README.md", "# docker compose -f site.yml up", "runs, by README.md:1"),
        ("end.sh", "docker compose -f site.yml down", "runs, no command starts it"),
    ] {
        let all = found(&[("compose.yaml", OTHER), ("site.yml", WHOLE), (path, text)], &[]);
        assert_eq!(all[1], format!("site.yml: {expected}"), "{text}");
    }
}

#[test]
fn a_default_name_does_not_start_a_file_that_scripts_merge() {
    let script = ("run.sh", "export COMPOSE_FILE=\"compose.db.yaml:$1/compose.yaml\"\ndocker compose up");
    let all = found(&[("compose.db.yaml", PART), ("a/compose.yaml", WHOLE), ("b/compose.yaml", WHOLE), script], &[]);
    assert_eq!(all[..2], ["a/compose.yaml: a part, by run.sh:2", "b/compose.yaml: a part, by run.sh:2"]);
    let all = found(&[("a/compose.yaml", WHOLE), ("b/compose.yaml", PART)], &[]);
    assert_eq!(
        all,
        ["a/compose.yaml: runs, Compose reads a file of this name", "b/compose.yaml: a part, no command starts it"]
    );
    let all =
        found(&[("a/compose.yaml", WHOLE), ("b/compose.yaml", WHOLE), ("up.sh", "cd b && docker compose up")], &[]);
    assert_eq!(all[1], "b/compose.yaml: runs, by up.sh:1");
}

#[test]
fn a_command_runs_in_the_folder_of_its_own_shell() {
    for (script, expected) in [
        ("ssh -o Port=22 vm 'cd /srv/b && docker compose up'", "b"),
        ("sudo sh -c 'cd b; ls'\ndocker compose up", ""),
        ("(cd b && ls)\ndocker compose up", ""),
        ("cd a\ncd ../b\ndocker compose up", "b"),
        ("pushd a\npopd\ndocker compose up", ""),
        ("docker compose --project-directory a up", "a"),
    ] {
        let files = [("a/compose.yaml", WHOLE), ("b/compose.yaml", WHOLE), ("compose.yaml", WHOLE), ("up.sh", script)];
        let all = found(&files, &[]);
        let started = all.iter().filter(|line| line.contains("by up.sh"));
        let folders: Vec<&str> = started.map(|line| line.split_once('/').map_or("", |(folder, _)| folder)).collect();
        assert_eq!(folders, [expected], "{script}");
    }
}

#[test]
fn the_evidence_names_what_leaves_a_start_in_doubt() {
    for (script, expected) in [
        ("docker compose build", "no command starts it; up.sh:1 only builds its images"),
        ("docker compose up \"$@\"", "by up.sh:1; up.sh:1 has an argument that hacc cannot expand"),
    ] {
        let read = repository(&[("compose.yaml", WHOLE), ("up.sh", script)], &[]);
        assert_eq!(read.deployments[0].parts[0].to_string(), format!("compose.yaml: runs ({expected})"));
    }
}

#[test]
fn demonstrations_are_set_aside_only_beside_something_that_serves() {
    let trials = [("compose.dev.yaml", WHOLE), ("docs/compose.yaml", WHOLE)];
    assert!(found(&trials, &[]).iter().all(|line| !line.ends_with("aside")));
    assert!(found(&[("compose.test.yaml", WHOLE)], &[])[0].ends_with("aside"));
    let tested = found(&[("site.yml", WHOLE), ("test.sh", "docker compose -f site.yml up")], &[]);
    assert_eq!(tested, ["site.yml: for tests, by test.sh:1"]);
    let all = found(&[&trials[..], &[("compose.yaml", OTHER)]].concat(), &[]);
    assert_eq!(all.iter().map(|line| line.ends_with("aside")).collect::<Vec<_>>(), [true, false, true]);
}

#[test]
fn a_stated_deployment_replaces_the_choice() {
    let files = [("compose.dev.yaml", PART), ("compose.prod.yaml", PART), ("compose.yaml", WHOLE)];
    assert_eq!(found(&files, &[])[1], "compose.yaml + compose.prod.yaml: runs, Compose reads a file of this name");
    let stated = [
        "compose.yaml + compose.dev.yaml: runs, you named it",
        "compose.prod.yaml: not in a stated deployment, no command starts it, aside",
    ];
    assert_eq!(found(&files, &["compose.yaml,compose.dev.yaml"]), stated);
    assert_eq!(
        found(&[&files[..], &[("hacc.kdl", "deployment \"compose.yaml,compose.dev.yaml\"")]].concat(), &[]),
        stated
    );
    let all = found(&files, &["compose.yaml,compose.stage.yaml"]);
    assert_eq!(all.last().unwrap(), "the deployment names `compose.stage.yaml`, which hacc has not read");
}

#[test]
fn the_command_that_starts_decides_which_overlays_are_merged() {
    let up = |files: &str| format!("docker compose -f compose.{}yaml up", files.replace(' ', "yaml -f compose."));
    for (overlays, script, manual, expected) in [
        ("stage", up(""), String::new(), "compose.yaml"),
        ("prod", "docker compose up -d".to_owned(), String::new(), "compose.yaml"),
        ("stage", String::new(), String::new(), "compose.yaml + compose.stage.yaml"),
        ("prod tls", up(" prod."), up(" prod. tls."), "compose.yaml + compose.prod.yaml"),
        ("prod tls", up(" prod. tls."), up(" prod."), "compose.yaml + compose.prod.yaml + compose.tls.yaml"),
        ("a b", up(" b."), up(" a."), "compose.yaml + compose.b.yaml"),
        ("a b", up(" b."), format!("{}\ndocker compose up", up(" a.")), "compose.yaml"),
    ] {
        let names: Vec<String> = overlays.split(' ').map(|word| format!("compose.{word}.yaml")).collect();
        let mut files = vec![("compose.yaml", WHOLE), ("deploy.sh", &script), ("README.md", &manual)];
        files.extend(names.iter().map(|name| (name.as_str(), PART)));
        let all = found(&files, &[]);
        assert!(all.iter().any(|line| line.starts_with(&format!("{expected}: runs"))), "{script}: {all:?}");
    }
    let script = up(" prod.");
    let env = (".env", "COMPOSE_FILE=compose.yaml:compose.dev.yaml");
    let files = [
        ("compose.yaml", WHOLE),
        ("compose.dev.yaml", PART),
        ("compose.prod.yaml", PART),
        env,
        ("up.sh", script.as_str()),
    ];
    assert_eq!(found(&files, &[])[1], "compose.yaml + compose.prod.yaml: runs, by up.sh:1");
    assert_eq!(found(&files[..4], &[])[1..], ["compose.prod.yaml: a part, no command starts it"]);
}

#[test]
fn the_outermost_word_of_a_path_tells_the_purpose() {
    for (folder, expected) in [("production/integration", "runs"), ("prod/docs", "runs"), ("docs/prod", "in a manual")]
    {
        let path = format!("{folder}/compose.yaml");
        assert!(found(&[(&path, WHOLE)], &[])[0].starts_with(&format!("{path}: {expected},")), "{folder}");
    }
}

#[test]
fn a_command_for_other_files_is_no_evidence() {
    let all = found(&[("compose.yaml", WHOLE), ("compose.prod.yaml", PART), ("README.md", "docker compose up")], &[]);
    assert_eq!(all, ["compose.yaml + compose.prod.yaml: runs, Compose reads a file of this name"]);
}

#[test]
fn a_deployment_to_production_outweighs_a_word_in_a_longer_name() {
    for (folder, expected) in [("integration-gateway", "runs"), ("integration", "for tests")] {
        let (path, script) = (format!("{folder}/compose.yaml"), format!("{folder}/deploy-production.sh"));
        let all = found(&[(&path, WHOLE), (&script, "docker compose up -d")], &[]);
        assert!(all[0].starts_with(&format!("{path}: {expected},")), "{all:?}");
    }
}

#[test]
fn a_project_is_amended_if_a_command_starts_it_otherwise_than_it_is_written() {
    let compose = format!("{WHOLE}  web:\n    image: shop/web:1\n    depends_on: [db]\n");
    for (arguments, expected) in [
        ("up -d", ""),
        ("up -d web", ""),
        ("up to start the db", ""),
        ("up -d db\nwait_for db || exit 1\nsudo docker compose up -d", ""),
        ("up -d db; log 'docker compose up -d'", "starts only some services: "),
        ("up -d >/dev/null db", "starts only some services: web"),
        ("up -d > up.log 2>&1 </dev/null db", "starts only some services: web"),
        ("up -d &>up.log; ping db", ""),
        ("up -d typo db", "has an argument that hacc cannot expand: "),
        ("up -d typo", "has an argument that hacc cannot expand: "),
        ("up -d $X db", "has an argument that hacc cannot expand: "),
        ("up -t 5 db", "starts only some services: web"),
        ("up --no-deps web", "starts only some services: db"),
        ("up db; docker compose up --no-deps web", "starts only some services: "),
        ("up --scale web=4", "scales a service: "),
        ("up --scale web=0", "scales a service: web"),
        ("up --scale web=$N", "scales a service: web"),
        ("up -d\ndocker compose scale web=0", "scales a service: "),
        ("up -d\nssh vm docker compose up --scale web=0", "scales a service: "),
        ("up --scale web=0\ndocker compose up -d", "scales a service: "),
        ("scale web=4", "scales a service: "),
        ("run -d db", "starts only some services: web"),
        ("run --rm -e KEY=$KEY db ping web", "starts only some services: web"),
        ("run --no-deps web scale", "starts only some services: db"),
        ("run web", "starts a one-off container: "),
        ("run --rm \"$1\"", "has an argument that hacc cannot expand: "),
        ("run db; docker compose up -d", ""),
        ("run -d db; docker compose up -d", "starts only some services: "),
        ("create; docker compose start db", "starts only some services: web"),
        ("up --no-start; docker compose start db", "starts only some services: web"),
        ("create db; docker compose start", "starts only some services: web"),
        ("create db; docker compose start --wait", "starts only some services: web"),
        ("up --no-start db", "starts only some services: web"),
        ("up --no-start", "only creates containers: "),
        ("up --no-start db; docker compose up -d", "starts only some services: "),
        ("create; docker compose start db; docker compose start", ""),
        ("stop db; docker compose start db", ""),
        ("up -d \"$@\"", "has an argument that hacc cannot expand: "),
        ("up -d web$N", "has an argument that hacc cannot expand: "),
        ("\"$@\"", "has an argument that hacc cannot expand: "),
        ("-f \"$FILE\" up", "has an argument that hacc cannot expand: "),
        ("config --services | xargs docker compose up", "has an argument that hacc cannot expand: "),
        ("up \"$@\"; docker compose up db", "starts only some services: web"),
        ("-p \"$NAME\" up -t \"$SECONDS\"", ""),
        ("-f compose.yaml -f /etc/shop/site.yml up", "names a Compose file that hacc has not read: "),
    ] {
        let read = repository(&[("compose.yaml", &compose), ("up.sh", &format!("docker compose {arguments}"))], &[]);
        let said = read.folder.projects[0].amendment.as_ref().map_or_default(|amendment| {
            let names: Vec<&str> = amendment.unstarted.iter().map(String::as_str).collect();
            format!("{}: {}", amendment.effect, names.join(" "))
        });
        assert_eq!(said, expected, "{arguments}");
    }
}

const UNFOLLOWED: &str = "may start services in a way that hacc cannot read";

/// The effect of the amendment of the first project, and whether that project can have an error.
fn amended(files: &[(&str, &str)]) -> (String, bool) {
    let read = repository(files, &[]);
    let project = &read.folder.projects[0];
    let amendment = project.amendment_or_stop();
    (amendment.map_or_default(|amendment| amendment.effect.to_string()), project.is_started())
}

#[test]
fn a_start_from_a_program_is_not_followed() {
    for (path, text, starts) in [
        ("up.py", "subprocess.run([\n  'docker',\n  'compose',\n  'up',\n] + names)", true),
        ("tools/up.py", "run(f\"docker compose up -d {names}\")", true),
        ("up.py", "from python_on_whales import docker\ndocker.compose.up(['db'])", true),
        ("up.py", "from testcontainers.compose import DockerCompose", true),
        ("bin/up", "#!/usr/bin/env python3\nrun(['docker-compose', 'up'] + names)", true),
        ("up.py", "sys.exit(subprocess.call(['docker', 'compose', 'up']))", true),
        ("up.py", "sys.exit(run(['docker', 'compose', 'up', 'db']))", true),
        ("up.py", "run(['docker', 'compose', '-p', 'blueprint', 'up', 'db'])", true),
        ("app.py", "sys.exit('docker compose up db')", false),
        ("up.go", "exec.Command(\"docker\", \"compose\", \"-f\", file, \"up\")", true),
        ("up.mjs", "await $`docker compose up ${name}`", true),
        ("up.rb", "system \"sudo docker-compose up #{name}\"", true),
        ("up.py", "run('docker compose -f compose.tools.yaml up')", false),
        ("up.py", "run('docker compose logs')", false),
        ("app.py", "# docker compose up db\nprint('docker compose up db')", false),
        ("app.py", "'''\nSet up with docker compose up.\n'''\nstatus = 'up'", false),
        ("app.js", "const store = compose(up, down)('up')", false),
        ("test_shop.py", "run('docker compose up db')", false),
    ] {
        let expected = if starts { UNFOLLOWED } else { "" };
        assert_eq!(amended(&[("compose.yaml", WHOLE), (path, text)]), (expected.to_owned(), !starts), "{text}");
        let with_script = [("compose.yaml", WHOLE), (path, text), ("up.sh", "docker compose up -d")];
        assert_eq!(amended(&with_script), (expected.to_owned(), true), "{text}");
    }
}

#[test]
fn a_start_in_an_unknown_folder_can_be_for_the_projects_near_it() {
    let compose = format!("{WHOLE}  web:\n    image: shop/web:1\n");
    for (path, text, expected) in [
        ("bin/up.sh", "cd \"$1\"\ndocker compose up -d db", UNFOLLOWED),
        ("bin/up.sh", "docker compose -f \"$1\" up -d", UNFOLLOWED),
        ("bin/up.sh", "cd \"$1\"\ndocker compose up -d", ""),
        ("bin/up.sh", "docker compose -f /srv/other.yml up -d db", ""),
        ("tasks.yml", "- docker_compose:\n    project_src: '{{ home }}'\n    services: [db]\n", UNFOLLOWED),
    ] {
        let said = amended(&[("shop/compose.yaml", &compose), (path, text)]);
        assert_eq!(said, (expected.to_owned(), expected.is_empty()), "{text}");
        // Among several projects, it shows nothing about the start of one.
        assert!(amended(&[("shop/compose.yaml", &compose), ("wiki/compose.yaml", &compose), (path, text)]).1, "{text}");
    }
    let both = ("bin/up.sh", "cd \"$1\"\ndocker compose up -d db\ndocker compose up -d");
    assert_eq!(amended(&[("shop/compose.yaml", &compose), both]), (UNFOLLOWED.to_owned(), true));
    let own = [("shop/compose.yaml", WHOLE), ("wiki/compose.yaml", OTHER), ("wiki/up.py", "run('docker compose up')")];
    assert_eq!(amended(&own), (String::new(), true));
}

#[test]
fn a_start_with_other_files_or_values_is_not_followed() {
    let compose = format!("{WHOLE}    scale: ${{COUNT:-3}}\n");
    let (files, value) = ("starts another set of Compose files", "can set a variable of the Compose files");
    let changes = "is in a script that changes files or containers of the project";
    for (script, expected) in [
        ("docker compose up", ""),
        ("docker compose -f compose.yaml up", files),
        ("COUNT=1 docker compose up", value),
        ("export COUNT=1\ndocker compose up", value),
        ("export OTHER=1\ndocker compose up", ""),
        ("set -a\n. ./site.env\ndocker compose up", value),
        ("set -a\n. ./.env\ndocker compose up", ""),
        (". ./.env && source site.sh\ndocker compose up", value),
        ("export $(cat site.env)\ndocker compose up", value),
        ("source small/.env\ndocker compose up", value),
        ("export $(cat .env)\ndocker compose up", ""),
        ("docker compose --env-file /etc/shop.env up", value),
        ("echo COUNT=1 >.env\ndocker compose up", value),
        ("cp .env.example .env\ndocker compose up", ""),
        ("cp /etc/site.yml compose.override.yaml\ndocker compose up", changes),
        ("yq -i 'del(.services.db)' compose.yaml\ndocker compose up", changes),
        ("cp compose.yaml /srv/shop/compose.yaml\ndocker compose up >up.log", ""),
        ("docker compose up -d\ndocker update --restart=no shop-db-1", changes),
        ("docker compose up --abort-on-container-exit", "stops all containers when one ends"),
        ("docker compose --env-file a.env up\ndocker compose --env-file b.env up", value),
    ] {
        let said = amended(&[("compose.yaml", &compose), ("compose.override.yaml", PART), ("up.sh", script)]);
        assert_eq!(said, (expected.to_owned(), true), "{script}");
    }
}

#[test]
fn a_script_that_replaces_a_mounted_file_is_not_followed() {
    let compose = "services:\n  lb:\n    image: haproxy:3.2\n    volumes: ['./haproxy.cfg:/etc/haproxy.cfg']\n";
    for (command, is_amended) in [
        ("cp \"$1\" haproxy.cfg", true),
        ("cp small.txt haproxy.cfg 2>/dev/null # for now", true),
        ("cp small/haproxy.cfg .", true),
        ("cp small/haproxy.cfg ./haproxy.cfg", true),
        ("render >>haproxy.cfg", true),
        ("docker update --restart=no shop-lb-1", true),
        ("cp \"$1\" notes.txt", false),
        ("cp haproxy.cfg backup/", false),
        ("cp haproxy.cfg haproxy.cfg.bak", false),
    ] {
        let own = [("compose.yaml", compose), ("haproxy.cfg", "listen web\n bind :80\n")];
        let script = format!("{command}\ndocker compose up");
        for scripts in [&[("up.sh", script.as_str())][..], &[("up.sh", "docker compose up"), ("before.sh", command)]] {
            assert_eq!(!amended(&[&own[..], scripts].concat()).0.is_empty(), is_amended, "{scripts:?}");
        }
    }
}

#[test]
fn a_script_passes_its_variables_to_those_that_it_runs() {
    let value = "can set a variable of the Compose files";
    assert_effects(&[
        ("Makefile", "small:\n\tCOUNT=1 ./up.sh\n", value),
        (".github/workflows/deploy.yml", "env:\n  COUNT: 1\nsteps:\n  - run: make up\n", value),
        ("web", "#!/bin/sh\nexport COUNT=1; make up\n", value),
        ("backup.sh", "COUNT=1\nhead -n $COUNT list\n", ""),
        ("up.sh", "source .venv/bin/activate\neval $(ssh-agent -s)\nDC up -d\n", ""),
    ]);
}

#[test]
fn only_a_whole_start_in_the_same_role_shows_that_all_services_are_used() {
    let compose = format!("{WHOLE}  web:\n    image: shop/web:1\n");
    let whole = "- docker_compose:\n    project_src: '{{ home }}'\n";
    let part = format!("{whole}    services: [db]\n");
    for (path, is_whole) in [("shop/tasks/main.yml", true), ("wiki/tasks/main.yml", false)] {
        let read =
            repository(&[("shop/compose.yaml", &compose), ("shop/handlers/main.yml", &part), (path, whole)], &[]);
        let project = &read.folder.projects[0];
        assert!(project.amendment.is_some(), "{path}");
        assert_eq!(project.leaves_out("web"), !is_whole, "{path}");
    }
}

#[test]
fn a_command_is_not_cut_where_the_first_look_at_a_file_ends() {
    let compose = format!("{WHOLE}  web:\n    image: shop/web:1\n");
    let start = "\nup:\n\tdocker compose up -d";
    let makefile = "#".repeat((16 << 10) - start.len()) + start + " db\n";
    assert_eq!(amended(&[("compose.yaml", &compose), ("Makefile", &makefile)]).0, "starts only some services");
}

#[test]
fn a_start_at_the_end_of_a_long_file_counts() {
    let makefile = "# a comment\n".repeat(10_000) + "up:\n\tdocker compose up --scale db=1\n";
    assert_eq!(amended(&[("compose.yaml", WHOLE), ("Makefile", &makefile)]).0, "scales a service");
}

#[test]
fn a_start_is_found_however_compose_is_called() {
    let compose = format!("{WHOLE}  web:\n    image: shop/web:1\n");
    let (some, unknown) = ("starts only some services", "has an argument that hacc cannot expand");
    let task =
        |rest: &str| format!("- community.docker.docker_compose_v2:\n    project_src: '{{{{ home }}}}'\n    {rest}\n");
    for (path, text, expected) in [
        ("up.sh", "dc() { docker compose \"$@\"; }\ndc build\nif dc up -d; then ls; fi", unknown),
        ("up.sh", "function c() {\n docker compose -f compose.yaml \"$@\"\n}\nc up db", some),
        ("up.sh", "start() {\n docker compose up $SERVICES\n}\nstart", unknown),
        ("up.sh", "alias c='docker compose'\nc up db", some),
        ("up.sh", "D=$(cd \"$(dirname \"$0\")\" && pwd)\ndocker compose -f \"$D/compose.yaml\" up db", some),
        ("up.sh", "docker-compose.exe -H ssh://vm up --menu=false db", some),
        ("up.sh", "A=(up -d)\nA+=(db)\ndocker compose \"${A[@]}\"", some),
        ("up.sh", "A=(\n db\n)\ndocker compose up \"${A[@]}\"", unknown),
        ("up.sh", "docker compose up `cat services`", unknown),
        ("up.sh", "render | docker compose -f - up", unknown),
        ("up.sh", "apt-get install docker-compose $MORE\necho \"docker compose $VERSION\"", ""),
        ("Makefile", "DC := $(shell which docker-compose)\nup:\n\t@$(DC) up db\n", some),
        ("Makefile", "ARGS ?=\nup:\n\tdocker compose up $(ARGS)\n", unknown),
        ("up.sh", "S=db\n[ -f all ] || exit\nS='db web'\ndocker compose up $S", unknown),
        ("up.sh", "docker compose up -d ${1:-}", unknown),
        ("up.ps1", "docker compose up -d @names", unknown),
        ("Taskfile.yml", "vars:\n  TOOL: docker compose\ntasks:\n  up: '{{.TOOL}} up db'\n", some),
        ("composer.json", r#"{"scripts": {"up": "docker compose up db"}}"#, some),
        ("README.md", "Run docker compose up db.", some),
        ("README.md", "docker compose up -d <service>", unknown),
        ("up.sh", format!("docker compose up db # {}", "long ".repeat(500)).as_str(), some),
        ("tasks.yml", "- name: Up\n  docker_compose:\n    services:\n    - db\n    project_src: /srv/shop\n", some),
        ("tasks.yml", task("services: [db]").as_str(), some),
        ("tasks.yml", task("services: [db, '{{ more }}']").as_str(), unknown),
        ("tasks.yml", task("services: [db, web]").as_str(), ""),
        ("tasks.yml", task("services: [grafana, db]").as_str(), ""),
        ("tasks.yml", task("services: '{{ all }}'").as_str(), unknown),
        ("tasks.yml", task("services: [db]\n    state: stopped").as_str(), UNFOLLOWED),
        ("tasks.yml", task("state: absent").as_str(), ""),
        ("tasks.yml", task("state: '{{ state }}'").as_str(), UNFOLLOWED),
        ("tasks.yml", task("files: [compose.yaml]").as_str(), ""),
        ("tasks.yml", task("files: '{{ files }}'").as_str(), UNFOLLOWED),
        ("tasks.yml", task("profiles: [tools]").as_str(), UNFOLLOWED),
        ("tasks.yml", task("pull: always\n  when: is_first").as_str(), UNFOLLOWED),
        ("tasks.yml", task("pull: always\n  with_items: [a]").as_str(), UNFOLLOWED),
        ("tasks.yml", task("pull: always\n- ping:\n  when: is_first").as_str(), ""),
        ("tasks.yml", task("services: [grafana]\n  when: is_first").as_str(), ""),
        ("tasks.yml", [task("pull: always"), task("pull: never\n  when: is_new")].concat().as_str(), UNFOLLOWED),
        ("tasks.yml", [task("pull: always"), task("scale:\n      web: 0")].concat().as_str(), UNFOLLOWED),
        ("tasks.yml", "- when: a\n  block:\n    - docker_compose:\n        project_src: .\n", UNFOLLOWED),
        ("tasks.yml", "- docker_compose: project_src=. services=db\n", UNFOLLOWED),
        ("tasks.yml", "- docker_compose:\n    definition: '{{ merged }}'\n", UNFOLLOWED),
        ("vars.yml", "docker_compose:\n  version: 2\n", ""),
        ("up.sh", "# For docker compose.\n$TOOL up -d db", some),
        ("up.sh", "docker compose --project-directory /srv -f compose.yaml up", unknown),
        ("up.sh", "docker compose --project-directory . -f compose.yaml up", ""),
        ("shop@.service", "ExecStart=/usr/bin/docker compose up %i", unknown),
        ("tasks.yml", [task("services: [db]"), task("state: present")].concat().as_str(), UNFOLLOWED),
    ] {
        let read = repository(&[("compose.yaml", &compose), (path, text)], &[]);
        let said = read.folder.projects[0].amendment.as_ref().map_or_default(|amendment| amendment.effect.to_string());
        assert_eq!(said, expected, "{text}");
    }
}

/// Checks the effect of each text beside a project with two services. `DC` stands for `docker compose`.
fn assert_effects(cases: &[(&str, &str, &str)]) {
    let compose = format!("{WHOLE}    scale: ${{COUNT:-3}}\n  web:\n    image: shop/web:1\n");
    for (path, text, expected) in cases.iter().copied() {
        let text = text.replace("DC", "docker compose");
        assert_eq!(amended(&[("compose.yaml", compose.as_str()), (path, text.as_str())]).0, expected, "{text}");
    }
}

#[test]
fn other_tools_start_a_project_too() {
    let (some, unknown) = ("starts only some services", "has an argument that hacc cannot expand");
    let value = "can set a variable of the Compose files";
    assert_effects(&[
        ("tasks.yml", "- command:\n    argv:\n    - docker\n    - compose # v2\n    - up\n    - db\n", some),
        ("tasks.yml", "- command:\n    argv:\n      - docker-compose\n      - up\n- name: db\n", ""),
        ("tasks.yml", "- command:\n    argv: [\n      docker, compose,\n      up, db\n    ]\n", some),
        ("tasks.yml", "- command:\n    argv: \"{{ ['docker', 'compose', 'up'] + names }}\"\n", unknown),
        ("main.tf", "provisioner \"local-exec\" {\n  command = \"DC up -d db\"\n}\n", some),
        ("main.tf", "resource \"docker_compose\" \"shop\" {\n}\n", UNFOLLOWED),
        ("main.tofu", "resource \"docker_compose\" \"shop\" {\n}\n", UNFOLLOWED),
        ("main.tf", "variable \"docker_compose\" {\n}\n", ""),
        ("Pulumi.yaml", "resources:\n  shop:\n    type: docker:Compose\n", UNFOLLOWED),
        ("index.ts", "import * as docker from '@pulumi/docker';\nnew docker.Compose('shop', {});", UNFOLLOWED),
        (".envrc", "export COUNT=1", value),
        (".envrc", "dotenv .env.site", value),
        (".envrc", "source site.sh", value),
        ("mise.toml", "[env]\nCOUNT = \"1\"\n", value),
        ("Taskfile.yml", "dotenv:\n  - site.env\ntasks:\n  up: DC up -d\n", value),
        ("Makefile", "include site.env\nup:\n\tDC up -d\n", value),
        ("Makefile", "-include .env\nup:\n\tDC up -d\n", ""),
        (".envrc", "dotenv .env\nexport OTHER=1 COMPOSE_PROFILES=tools", ""),
        (".envrc", "export COMPOSE_FILE=compose.yaml", ""),
        (".envrc", "export COMPOSE_FILE=compose.yaml:$HOME/site.yaml", "starts another set of Compose files"),
        // An editor's start shows nothing about the deployment.
        (".devcontainer.json", "{\"dockerComposeFile\": \"compose.yaml\", \"runServices\": [\"db\"]}", ""),
    ]);
    let compose = format!("{WHOLE}    profiles: [tools]\n");
    assert_eq!(amended(&[("a/compose.yaml", &compose), (".envrc", "export COMPOSE_PROFILES=tools")]).0, value);
}

#[test]
fn a_stop_counts_in_every_task_runner() {
    let stops = "stops a service";
    assert_effects(&[
        ("Makefile", "up:\n\tDC up -d\n\tDC stop db\nlogs:\n\tDC logs\n", stops),
        ("Makefile", "up:\n\tDC up -d && DC pause $(NAME)\n", stops),
        ("Makefile", "up:\n\tDC up -d\n\t-docker rm -f shop-db-1\n", stops),
        ("Makefile", "few:\n\tDC stop db\nup:\n\tDC up -d\n\t$(MAKE) few\n", stops),
        ("Taskfile.yml", "tasks:\n  up:\n    cmds:\n      - DC up -d\n      - DC stop db\n", stops),
        ("package.json", "{\"scripts\": {\n\"up\": \"DC up -d\",\n\"postup\": \"DC kill db\"}}", stops),
        (".github/workflows/deploy.yml", "- run: make up\n- run: docker stop shop-db-1\n", stops),
        ("ops/site.yml", "- shell: docker ps -q | xargs docker stop\n", stops),
        (".gitlab-ci.yml", "services: [docker:dind]\ndeploy:\n  script:\n    - DC stop db\n", stops),
        (".github/scripts/deploy.sh", "DC stop db\n", stops),
        ("Taskfile.yml", "version: 3\ntasks:\n  few:\n    cmds:\n      - '{{.TOOL}} stop db'\n", stops),
        ("Makefile", "few:\n\t$(TOOL) exec db rabbitmqctl stop_app\n", stops),
        ("site.yml", "- docker_container:\n    name: shop-db-1\n    state: stopped\n", stops),
        ("few.bat", "docker-compose.exe stop %1\r\n", stops),
        ("Makefile", "help:\n\t@echo Try DC stop db\n", ""),
        ("NOTES", "Try DC stop db\n", ""),
        ("ops/up.ps1", "DC up -d\r\nDC stop db\r\n", stops),
        ("Makefile", "up:\n\tDC up -d\n\tDC kill -s HUP db\n\tdocker rm builder\ndown:\n\tDC down -v\n", ""),
        ("Makefile", "s ?=\nfew:\n\tDC stop $(s)\n", stops),
        ("few.sh", "DC down \"$1\"", stops),
        ("few.sh", "DC stop d{a,b}", stops),
        ("few.sh", "docker \"$1\" shop-db-1", stops),
        ("few.py", "subprocess.run(['docker', 'compose', 'stop', name])", stops),
        (".github/workflows/test.yml", "- run: DC stop db\n", ""),
        ("README.md", "Run `DC up -d`, and try `DC stop db`.", ""),
    ]);
    let other = [("shop/compose.yaml", WHOLE), ("wiki/compose.yaml", WHOLE), ("wiki/Makefile", "a:\n\tdocker stop db")];
    assert_eq!(amended(&other).0, "");
    assert_eq!(amended(&[other[0], other[1], ("wiki/Makefile", "a:\n\tdocker stop shop-db-1")]).0, stops);
    assert_eq!(amended(&[other[0], ("wiki/compose.yaml", OTHER), other[2]]).0, stops);
    let included = [("compose.yaml", "include: [db.yaml]\n"), ("db.yaml", WHOLE), ("a.sh", "docker compose stop db")];
    assert_eq!(amended(&included).0, stops);
}

#[test]
fn a_whole_start_that_may_not_run_completes_no_partial_one() {
    let compose = format!("{WHOLE}  web:\n    image: shop/web:1\n");
    for (path, whole) in [
        ("up.sh", "log \"DC up -d\""),
        ("up.sh", "cat <<EOF\nDC up -d\nEOF"),
        ("up.sh", "log DC up -d"),
        ("up.sh", "cd /srv/other\nDC up -d"),
        ("up.sh", "DC -p other up -d"),
        ("up.sh", "if all; then\nDC up -d\nfi"),
        ("up.sh", "[ -f all ] && DC up -d"),
        ("up.sh", "all() {\nDC up -d\n}"),
        ("up.sh", "[ -f all ] || exit\nDC up -d"),
        ("all.sh", "DC up -d"),
        ("Makefile", "all:\n\tDC up -d\n"),
        ("README.md", "DC up -d"),
    ] {
        let whole = whole.replace("DC", "docker compose");
        let script = format!("docker compose up -d db\n{}", if path == "up.sh" { whole.as_str() } else { "" });
        let mut files = vec![("compose.yaml", compose.as_str()), ("up.sh", script.as_str())];
        files.extend((path != "up.sh").then_some((path, whole.as_str())));
        assert_eq!(amended(&files), ("starts only some services".to_owned(), true), "{whole}");
        // A list of the files does not say which services run.
        assert!(repository(&files, &["compose.yaml"]).folder.projects[0].amendment.is_some(), "{whole}");
        files.push(("hacc.kdl", "exclude \"up.sh\""));
        assert_eq!(amended(&files).0, "", "{whole}");
    }
    assert_effects(&[("README.md", "Run `DC up -d`, and after a failure `DC up -d db`.", "")]);
}

#[test]
fn a_start_with_an_overlay_for_development_is_another_deployment() {
    for (overlay, expected) in [("dev", ""), ("small", "starts another set of Compose files")] {
        let path = format!("compose.{overlay}.yaml");
        let script = format!("docker compose -f compose.yaml up\ndocker compose -f compose.yaml -f {path} up");
        let read = repository(&[("compose.yaml", WHOLE), (&path, PART), ("up.sh", &script)], &[]);
        let project = read.folder.projects.iter().find(|project| project.is_default).unwrap();
        assert_eq!(project.amendment.as_ref().map_or_default(|one| one.effect.to_string()), expected);
    }
}

#[test]
fn a_script_that_runs_an_unread_one_is_not_followed() {
    assert_effects(&[
        ("up.sh", "./examples/few.sh", UNFOLLOWED),
        ("up.sh", "sh steps.txt", UNFOLLOWED),
        ("up.sh", "DC up -d\n/opt/after.sh", UNFOLLOWED),
        ("up.sh", "DC up -d\n./tests/check.sh", ""),
        ("up.sh", "DC create\nDC start db\necho DC up -d", "starts only some services"),
    ]);
    assert_eq!(amended(&[("compose.yaml", WHOLE), ("up.sh", "./wait.sh"), ("wait.sh", "sleep 5\n")]).0, "");
}

#[test]
fn an_excluded_workflow_starts_nothing() {
    let workflow = (".github/workflows/deploy.yml", "- run: docker compose up --scale db=2\n");
    assert_eq!(amended(&[("compose.yaml", WHOLE), workflow]).0, "scales a service");
    for path in [".github", workflow.0] {
        assert_eq!(amended(&[("compose.yaml", WHOLE), workflow, ("hacc.kdl", &format!("exclude {path:?}"))]).0, "");
    }
    assert_eq!(amended(&[("compose.yaml", WHOLE), (".github/e2e/up.sh", workflow.1)]).0, "");
}

#[test]
fn a_deployment_in_hacc_kdl_is_about_its_own_folder() {
    let files =
        [("shop/compose.yaml", WHOLE), ("wiki/compose.yaml", WHOLE), ("wiki/hacc.kdl", "deployment \"compose.yaml\"")];
    let expected =
        ["shop/compose.yaml: runs, Compose reads a file of this name", "wiki/compose.yaml: runs, you named it"];
    assert_eq!(found(&files, &[]), expected);
}

#[test]
fn a_hint_of_swarm_counts_only_without_a_command_for_compose() {
    let service = |deploy: &str| format!("{WHOLE}    deploy: {{ {deploy} }}\n");
    for (deploy, script, is_swarm) in [
        ("replicas: 2", "", false),
        ("replicas: 2", "docker stack deploy -c \"$FILE\" shop", true),
        ("update_config: {}", "", true),
        ("update_config: {}", "docker compose up -d", false),
        ("mode: global", "docker compose up -d", true),
    ] {
        let all = found(&[("compose.yaml", &service(deploy)), ("up.sh", script)], &[]);
        assert_eq!(all[0].contains("in Swarm"), is_swarm, "{deploy}: {script}");
    }
}

const VRRP: &str = "vrrp_instance entry {\n virtual_ipaddress {\n  10.0.0.100/24\n }\n}\n";

fn repository(files: &[(&str, &str)], stated: &[&str]) -> Repository {
    let world = files.iter().fold(Memory::new(), |world, (path, text)| world.file(path, *text));
    let map: Vec<Mapping> = stated.iter().map(|files| Mapping::deployment(files).unwrap()).collect();
    Repository::find(&world, &[Utf8PathBuf::from(".")], &map, &mut SourceMap::new())
}

/// The parts of each deployment; in brackets if it is set aside.
fn grouped(files: &[(&str, &str)], stated: &[&str]) -> String {
    let read = repository(files, stated);
    let each = read.deployments.iter().map(|deployment| {
        let names = deployment.parts.iter().map(|part| part.name.as_str()).collect::<Vec<_>>().join(" ");
        if deployment.is_aside() { format!("({names})") } else { names }
    });
    each.collect::<Vec<_>>().join(" | ")
}

/// The deployments of machines with these folders.
fn of_machines(folders: &str, more: &[(&str, &str)], stated: &[&str]) -> String {
    let paths: Vec<String> = folders.split(' ').map(|folder| format!("{folder}/keepalived.conf")).collect();
    let files: Vec<(&str, &str)> = paths.iter().map(|path| (path.as_str(), VRRP)).chain(more.iter().copied()).collect();
    grouped(&files, stated)
}

#[test]
fn machines_are_one_deployment_unless_their_paths_part_them() {
    for (folders, expected) in [
        ("db1 lb1 lb2", "db1 lb1 lb2"),
        ("edge prod/lb1", "edge prod/lb1"),
        ("prod/lb1 prod/lb2 staging/lb1 staging/lb2", "prod/lb1 prod/lb2 | staging/lb1 staging/lb2"),
        ("dev/lb1 lb1", "lb1 | (dev/lb1)"),
        ("dev/lb1 dev/lb2", "dev/lb1 dev/lb2"),
        ("dev/lb1 dev/lb2 lb1", "dev/lb1 dev/lb2 | lb1"),
        ("docs/lb1 docs/lb2 lb1", "lb1 | (docs/lb1 docs/lb2)"),
        ("lesson-1 lesson-2", "lesson-1 | lesson-2"),
        ("lab1 lab2", "lab1 lab2"),
        ("plain/lb1 plain/lb2 tls/lb1 tls/lb2", "plain/lb1 plain/lb2 | tls/lb1 tls/lb2"),
        ("db/db1 db/db2 web/lb1 web/lb2", "db/db1 db/db2 web/lb1 web/lb2"),
    ] {
        assert_eq!(of_machines(folders, &[], &[]), expected);
    }
    assert_eq!(of_machines("plain tls", &[("plain/README.md", ""), ("tls/README.md", "")], &[]), "plain | tls");
}

#[test]
fn compose_projects_need_evidence_that_they_belong_together() {
    let project =
        |name: &str, keys: &str, rest: &str| format!("services:\n  {name}: {{ image: 'app:1', {keys} }}\n{rest}");
    let external = "networks:\n  back: { external: true }\n";
    let bridge = "networks:\n  default: { ipam: { config: [{ subnet: 10.9.0.0/24 }] } }\n";
    for (keys, others, rest, is_one) in [
        ("init: true", "init: true", "", false),
        ("networks: [back]", "networks: [back]", external, true),
        ("init: true", "init: true", "name: site\n", true),
        ("environment: [VIP=10.9.0.100]", "environment: [VIP=10.9.0.100]", "", true),
        ("environment: [VIP=10.9.0.100]", "environment: [VIP=10.9.0.100]", bridge, false),
        ("dns: 8.8.8.8", "dns: 8.8.8.8", "", false),
        ("environment: ['MQ=amqp://10.9.0.5:5672']", "ports: ['5672:5672']", "", true),
        ("environment: ['API=http://wiki:80']", "init: true", "", true),
    ] {
        let (shop, wiki) = (project("shop", keys, rest), project("wiki", others, rest));
        let all = grouped(&[("shop/compose.yaml", &shop), ("wiki/compose.yaml", &wiki)], &[]);
        assert_eq!(!all.contains('|'), is_one, "{keys} {rest}: {all}");
    }
}

#[test]
fn files_with_the_same_services_are_alternatives_unless_they_are_named_after_machines() {
    let peer = format!("{WHOLE}    environment: [PEER=10.9.0.5]\n");
    for (first, second, is_one) in [
        ("db1/compose.yaml", "db2/compose.yaml", true),
        ("compose.node1.yaml", "compose.node2.yaml", true),
        ("compose.plain.yaml", "compose.tls.yaml", false),
        ("compose-v1.yaml", "compose-v2.yaml", false),
        ("prod/compose.yaml", "staging/compose.yaml", false),
    ] {
        assert_eq!(!grouped(&[(first, &peer), (second, &peer)], &[]).contains('|'), is_one, "{first}");
    }
}

#[test]
fn a_stated_deployment_can_have_folders_and_files_of_machines() {
    let all = "prod/lb1 prod/lb2 staging/lb1";
    assert_eq!(of_machines(all, &[], &["staging"]), "staging/lb1 | (prod/lb1 prod/lb2)");
    assert_eq!(of_machines(all, &[], &["prod/lb1,staging/lb1/keepalived.conf"]), "prod/lb1 staging/lb1 | (prod/lb2)");
    let files = [("db/compose.yaml", WHOLE), ("db/init.sh", "true\n"), ("web/compose.yaml", OTHER)];
    assert_eq!(grouped(&files, &["db,web"]), "db/compose.yaml web/compose.yaml");
    assert_eq!(repository(&files, &["db,web"]).folder.projects.len(), 2);
    assert_eq!(found(&files, &["mq"]).last().unwrap(), "the deployment names `mq`, which hacc has not read");
}

#[test]
fn a_script_is_for_the_nearest_deployments_of_its_environment() {
    let scripts = ["all.sh", "prod/own.sh", "setup-staging.sh"].map(|path| (path, "true\n"));
    let read =
        repository(&[&scripts[..], &[("prod/compose.yaml", WHOLE), ("staging/compose.yaml", WHOLE)]].concat(), &[]);
    let paths =
        |n: usize| read.deployments[n].files.iter().map(|file| read.folder.files[*file].path.as_str()).collect();
    let (prod, staging): (Vec<&str>, Vec<&str>) = (paths(0), paths(1));
    assert_eq!(prod, ["all.sh", "prod/compose.yaml", "prod/own.sh"]);
    assert_eq!(staging, ["all.sh", "setup-staging.sh", "staging/compose.yaml"]);
}
