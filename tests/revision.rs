//! Topologies of a revision of git: read as they were, from real repositories that see no configuration and no network.

use std::fs;
use std::io;
use std::os::unix::fs::symlink;
use std::process::Command;

use camino::{Utf8Path, Utf8PathBuf};
use hacc::diagnostic::Diagnostic;
use hacc::emit::templates::Templates;
use hacc::source::SourceMap;
use hacc::topology;
use hacc::world::{Disk, Revision, World};

/// The disk, with a git that knows nothing of this machine.
#[derive(Clone, Copy, Default)]
struct Test {
    /// More of its environment.
    env: &'static [(&'static str, &'static str)],
    /// Another program in its place.
    program: Option<&'static str>,
}

impl World for Test {
    fn read(&self, path: &Utf8Path) -> io::Result<Vec<u8>> {
        Disk.read(path)
    }
    fn list(&self, dir: &Utf8Path) -> io::Result<Vec<Utf8PathBuf>> {
        Disk.list(dir)
    }
    fn env(&self, name: &str) -> Option<String> {
        Disk.env(name)
    }
    fn random(&self, bytes: &mut [u8]) -> io::Result<()> {
        Disk.random(bytes)
    }
    fn mode(&self, path: &Utf8Path) -> io::Result<u32> {
        Disk.mode(path)
    }
    fn git(&self, dir: &Utf8Path) -> io::Result<Command> {
        let mut git = self.program.map_or_else(|| Disk.git(dir), |program| Ok(Command::new(program)))?;
        git.envs([("GIT_CONFIG_GLOBAL", "/dev/null"), ("GIT_CONFIG_NOSYSTEM", "1")]);
        git.envs(
            ["GIT_AUTHOR_NAME", "GIT_AUTHOR_EMAIL", "GIT_COMMITTER_NAME", "GIT_COMMITTER_EMAIL"].map(|n| (n, "test")),
        );
        git.envs(["GIT_AUTHOR_DATE", "GIT_COMMITTER_DATE"].map(|name| (name, "2026-01-01T00:00:00Z")));
        git.envs(self.env.iter().copied());
        Ok(git)
    }
}

const TEST: Test = Test { env: &[], program: None };

struct Place {
    _guard: tempfile::TempDir,
    dir: Utf8PathBuf,
}

/// A folder with an empty repository in `repo`.
fn place() -> Place {
    let guard = tempfile::tempdir().unwrap();
    let dir = Utf8PathBuf::from_path_buf(guard.path().canonicalize().unwrap()).unwrap();
    let place = Place { dir, _guard: guard };
    place.git("", &["init", "-q", "-b", "main", "repo"]);
    place
}

impl Place {
    fn path(&self, path: &str) -> Utf8PathBuf {
        self.dir.join("repo").join(path)
    }

    fn put(&self, path: &str, text: &str) {
        let path = self.path(path);
        fs::create_dir_all(path.parent().unwrap()).unwrap();
        fs::write(path, text).unwrap();
    }

    /// Runs git in a folder; only here may it copy from one folder to another.
    fn git(&self, dir: &str, arguments: &[&str]) -> String {
        let mut git = TEST.git(&self.dir.join(dir)).expect("git");
        let output = git.env("GIT_ALLOW_PROTOCOL", "file").args(arguments).output().expect("git is installed");
        assert!(output.status.success(), "{arguments:?}: {}", String::from_utf8_lossy(&output.stderr));
        String::from_utf8(output.stdout).unwrap().trim_end().to_owned()
    }

    fn commit(&self, message: &str) {
        self.git("repo", &["add", "--all"]);
        self.git("repo", &["commit", "-q", "--no-gpg-sign", "-m", message]);
    }

    fn refused(&self, path: &str, revision: &str) -> Diagnostic {
        refused(&TEST, &self.dir.join(path), revision)
    }
}

fn refused(world: &Test, path: &Utf8Path, revision: &str) -> Diagnostic {
    match Revision::open(world, path, revision) {
        Ok(_) => panic!("{path} at {revision} is found"),
        Err(diagnostic) => diagnostic,
    }
}

fn text(world: &dyn World, path: &Utf8Path) -> String {
    world.read(path).map_or_else(|error| format!("({error})"), |bytes| String::from_utf8(bytes).unwrap())
}

#[test]
fn the_topology_of_then_is_read_with_all_that_belongs_to_it() {
    let place = place();
    let folder = "-a \"b\" 'é'";
    let at = |name: &str| format!("{folder}/{name}");
    place.put(&at("topo.kdl"), "topology \"old\"\ntemplates \"t\"\ninclude \"../hosts.kdl\"\n");
    place.put("hosts.kdl", "host \"vm\" address=\"10.0.0.1\"\n");
    place.put(&at("t/rabbitmq/rabbitmq.conf.j2"), "# old\n");
    place.put(&at("topo.lock"), "old lock");
    place.put(&at("topo.secrets"), "committed by mistake");
    place.commit("old");
    place.git("repo", &["tag", "-a", "v1", "-m", "old"]);
    place.put(&at("topo.kdl"), "topology \"new\"\n");
    place.put(&at("topo.lock"), "new lock");
    place.put(&at("topo.secrets"), "today's secrets");
    fs::remove_dir_all(place.path(&at("t"))).unwrap();
    fs::remove_file(place.path("hosts.kdl")).unwrap();
    let before = (place.git("repo", &["status", "--porcelain"]), fs::read(place.path(".git/index")).unwrap());

    let path = place.path(&at("topo.kdl"));
    let world = Revision::open(&TEST, &path, "v1").unwrap_or_else(|error| panic!("{error:?}"));
    let mut sources = SourceMap::new();
    let topology = topology::load(&world, &path, &mut sources).unwrap();
    assert_eq!(topology.name.value, "old");
    assert_eq!(sources.text_of(topology.name.span), Some("\"old\""));
    assert_eq!(sources.place_of(topology.name.span).unwrap().path, format!("{path} at v1"), "no place of today's file");
    assert_eq!(sources.text_of(topology.hosts[0].name.span), Some("\"vm\""));
    let base = path.parent().unwrap();
    let templates = Templates::load(topology.templates.as_ref(), base, &world, &mut sources).unwrap();
    assert_eq!(templates.replaced().collect::<Vec<_>>(), [("rabbitmq/rabbitmq.conf", "# old\n")]);
    assert_eq!(text(&world, &path.with_extension("lock")), "old lock");
    assert_eq!(text(&world, &path.with_extension("secrets")), "today's secrets");
    assert_eq!(world.mode(&path).unwrap(), 0o644);

    let after = (place.git("repo", &["status", "--porcelain"]), fs::read(place.path(".git/index")).unwrap());
    assert_eq!(before, after);
}

#[test]
fn a_revision_without_a_lock_has_that_of_today() {
    let place = place();
    place.put("topo.kdl", "topology \"old\"");
    place.commit("old");
    place.put("topo.lock", "new lock");
    let world = Revision::open(&TEST, &place.path("topo.kdl"), "HEAD").map_err(|error| error.message).unwrap();
    assert_eq!(text(&world, &place.path("topo.lock")), "new lock");
    assert_eq!(world.name(&place.path("topo.lock")), place.path("topo.lock"), "it is today's file");
    place.put("other.lock", "");
    assert_eq!(world.read(&place.path("other.lock")).unwrap_err().kind(), io::ErrorKind::NotFound, "only its own");
}

#[test]
fn links_lead_where_they_led_then() {
    let place = place();
    place.put("releases/1/topo.kdl", "one");
    place.put("releases/2/topo.kdl", "two");
    place.put("common.kdl", "old");
    symlink("releases/1", place.path("current")).unwrap();
    symlink(place.path("common.kdl"), place.path("releases/1/absolute")).unwrap();
    symlink("../../../outside", place.path("releases/1/outside")).unwrap();
    symlink("loop", place.path("releases/1/loop")).unwrap();
    fs::write(place.dir.join("outside"), "today's").unwrap();
    place.commit("old");
    fs::remove_file(place.path("current")).unwrap();
    symlink("releases/2", place.path("current")).unwrap();
    place.put("common.kdl", "new");
    symlink("repo", place.dir.join("way")).unwrap();

    let path = place.dir.join("way/current/topo.kdl");
    let world = Revision::open(&TEST, &path, "main").map_err(|error| error.message).unwrap();
    for (path, expected) in [
        ("way/current/topo.kdl", "one"),
        ("repo/current/../../common.kdl", "old"),
        ("repo/../repo/common.kdl", "old"),
        ("way/current/absolute", "old"),
        ("way/current/outside", "today's"),
        ("outside", "today's"),
        ("repo/common.kdl/x", "(not a directory)"),
        ("repo/current", "(is a directory)"),
        ("repo/none", "(entity not found)"),
    ] {
        assert_eq!(text(&world, &place.dir.join(path)), expected, "{path}");
    }
    assert!(text(&world, &place.path("current/loop")).contains("symbolic link"));
    assert_eq!(world.list(&place.path("current")).unwrap(), ["absolute", "loop", "outside", "topo.kdl"]);
}

#[test]
fn what_git_keeps_elsewhere_is_not_taken_for_a_topology() {
    let place = place();
    place.put("topo.kdl", "version https://git-lfs.github.com/spec/v1\noid sha256:0\nsize 1\n");
    place.commit("one");
    place.git("", &["clone", "-q", "repo", "other"]);
    place.git("repo", &["submodule", "--quiet", "add", &format!("file://{}/other", place.dir), "sub"]);
    place.commit("two");
    let world = Revision::open(&TEST, &place.path("topo.kdl"), "main").map_err(|error| error.message).unwrap();
    assert!(text(&world, &place.path("topo.kdl")).contains("Git LFS"));
    assert!(text(&world, &place.path("sub/topo.kdl")).contains("`sub` is a submodule"));

    // A topology inside it has its own revisions, and so has one in a linked work tree.
    place.git("repo/sub", &["tag", "inner"]);
    assert!(Revision::open(&TEST, &place.path("sub/topo.kdl"), "inner").is_ok());
    place.git("repo", &["worktree", "add", "-q", "../linked"]);
    assert!(Revision::open(&TEST, &place.dir.join("linked/topo.kdl"), "main~1").is_ok());

    // What a partial clone lacks is not fetched.
    place.git("repo", &["config", "uploadpack.allowFilter", "true"]);
    let url = format!("file://{}/repo", place.dir);
    place.git("", &["clone", "-q", "--no-checkout", "--filter=blob:none", &url, "partial"]);
    let path = place.dir.join("partial/topo.kdl");
    let world = Revision::open(&TEST, &path, "main").map_err(|error| error.message).unwrap();
    let said = text(&world, &path);
    assert!(said.contains("partial clone"), "{said}");
}

#[test]
fn every_refusal_tells_the_cause_and_the_way_out() {
    let place = place();
    place.put("topo.kdl", "topology \"a\"\n");
    place.commit("one");
    place.git("repo", &["tag", "twice"]);
    place.git("repo", &["branch", "release"]);
    place.git("repo", &["mv", "topo.kdl", "moved.kdl"]);
    let moved = place.refused("repo/moved.kdl", "HEAD").note.unwrap_or_default();
    assert!(moved.contains("its name there is `topo.kdl`"), "before it is committed too: {moved}");
    place.put("sub/new.kdl", "");
    place.commit("two");
    place.git("repo", &["branch", "twice"]);
    let url = format!("file://{}/repo", place.dir);
    place.git("", &["clone", "-q", &url, "clone"]);
    place.git("", &["clone", "-q", "--depth=1", &url, "shallow"]);
    place.git("", &["clone", "-q", "--bare", &url, "bare"]);
    fs::write(place.dir.join("topo.kdl"), "").unwrap();

    let mut found = Vec::new();
    for revision in ["", "-h", "--all", "a\nb", "a\0b", "^main", "main:sub", "main:sub/new.kdl", "release..main", "..."]
    {
        found.push(place.refused("repo/moved.kdl", revision));
    }
    for (path, revision) in [
        ("repo/moved.kdl", "relaese"),
        ("repo/moved.kdl", "0123456789012345678901234567890123456789"),
        ("repo/moved.kdl", "twice"),
        ("repo/moved.kdl", "release"),
        ("repo/sub/new.kdl", "release"),
        ("repo/gone/it's.kdl", "main"),
        ("clone/moved.kdl", "release"),
        ("clone/moved.kdl", "origin/no $(such)"),
        ("shallow/moved.kdl", "HEAD~1"),
        ("shallow/moved.kdl", "origin/release"),
        ("topo.kdl", "main"),
        ("bare/topo.kdl", "main"),
    ] {
        found.push(place.refused(path, revision));
    }
    let other = Test { env: &[("GIT_TEST_ASSUME_DIFFERENT_OWNER", "1")], ..TEST };
    found.push(refused(&other, &place.path("moved.kdl"), "main"));
    let none = Test { program: Some("/none/git"), ..TEST };
    found.push(refused(&none, &place.path("moved.kdl"), "main"));
    insta::assert_snapshot!(crate::common::plain(&found, &SourceMap::new()).replace(place.dir.as_str(), "DIR"));
}

/// git gives its hooks an environment that is about the hook's repository. No test can change its own: it runs itself again.
#[test]
fn the_repository_is_that_of_the_topology_in_a_hook_too() {
    const PATH: &str = "HACC_TEST_TOPOLOGY";
    if let Some(path) = Disk.env(PATH) {
        let world = Revision::open(&TEST, Utf8Path::new(&path), "main").unwrap_or_else(|error| panic!("{error:?}"));
        assert_eq!(text(&world, Utf8Path::new(&path)), "old");
        return;
    }
    let place = place();
    place.put("sub/topo.kdl", "old");
    place.commit("old");
    place.put("sub/topo.kdl", "new");
    // The second is a bare repository whose files lie elsewhere.
    place.git("", &["clone", "-q", "--bare", "repo", "bare"]);
    fs::create_dir_all(place.dir.join("files/sub")).unwrap();
    for (folder, path, repository, tree) in
        [("repo", "sub/topo.kdl", ".git", None), ("files", "sub/topo.kdl", "../bare", Some("."))]
    {
        let mut again = Command::new(std::env::current_exe().unwrap());
        again.args(["--exact", "revision::the_repository_is_that_of_the_topology_in_a_hook_too"]);
        again.current_dir(place.dir.join(folder)).env(PATH, path).env("GIT_DIR", repository);
        again.env("GIT_INDEX_FILE", "/none").envs(tree.map(|tree| ("GIT_WORK_TREE", tree)));
        let output = again.output().unwrap();
        let printed = String::from_utf8_lossy(&output.stdout);
        assert!(printed.contains("ok. 1 passed"), "{folder}: {printed}");
    }
}
