//! `released` replaces images. `before-release` stands for a `service` with `once=#true`, and an `after` at the applications
//! that wait for it.

use std::collections::BTreeMap;

use crate::diagnostic::Diagnostic;
use crate::source::{Span, Spanned};
use crate::system::{Hooks, Operations, Program, Released};
use crate::values::{Recipe, Restart};

use super::super::{Application, Attach, Component, Container, Database, Node, Topology};
use super::At;

/// The longest host name: RFC 1035, 2.3.4.
const LONGEST: usize = 63;

pub(super) fn released(at: At<'_>) -> Option<Released> {
    let (written, image) = (at.arg("written").image(), at.prop("image").image());
    Some(Released { written: written?.value, image: image?.value, applications: Vec::new(), span: at.span() })
}

/// Gives applications the images of `released`.
pub(super) fn replace_images(topology: &mut Topology) {
    for application in topology.applications.iter_mut().filter(|of| of.program == Program::Application) {
        let Component { name, image: Some(image), .. } = &mut application.component else { continue };
        if let Some(released) = topology.released.iter_mut().rfind(|released| released.written == image.value) {
            image.value.clone_from(&released.image);
            released.applications.push(name.value.clone());
        }
    }
}

/// Adds the tasks. The other checks have run, so they report no mistake again for its copy.
pub(super) fn add_tasks(topology: &mut Topology, found: &mut Vec<Diagnostic>) {
    let mut tasks: Vec<Application> = topology.applications.iter().filter_map(task).collect();
    if tasks.is_empty() {
        return;
    }
    let names = topology.components().flat_map(|of| of.nodes.iter().map(|node| &node.name).chain([&of.name]));
    let names: BTreeMap<&str, Span> = names.map(|name| (name.value.as_str(), name.span)).collect();
    tasks.retain(|task| unusable(&task.name, &names).map(|problem| found.push(problem)).is_none());

    let mut by_image: BTreeMap<[String; 2], Vec<Spanned<String>>> = BTreeMap::new();
    for task in &tasks {
        by_image.entry(image(task)).or_default().push(task.name.clone());
    }
    let mut waiting = BTreeMap::new();
    for application in topology.applications.iter_mut().filter(|of| of.program == Program::Application) {
        let Some(releases) = by_image.get(&image(application)) else { continue };
        waiting.insert(application.name.value.clone(), image(application));
        let after = &mut application.component.container.after;
        after.retain(|written| releases.iter().all(|release| release.value != written.value));
        after.extend(releases.iter().cloned());
    }
    for task in &mut tasks {
        // It cannot start after itself, or after what waits for it.
        let (name, image) = (task.name.value.clone(), image(task));
        task.component.container.after.retain(|after| after.value != name && waiting.get(&after.value) != Some(&image));
    }
    topology.applications.append(&mut tasks);
}

/// The same for two applications that run the same code.
fn image(application: &Application) -> [String; 2] {
    let recipe = application.container.recipe.as_ref().map(|recipe| match &recipe.value {
        Recipe::Folder(text) | Recipe::Text(text) => text.clone(),
    });
    [application.image.as_ref().map(|image| image.value.clone()), recipe].map(Option::unwrap_or_default)
}

fn unusable(name: &Spanned<String>, others: &BTreeMap<&str, Span>) -> Option<Diagnostic> {
    let what = format!("`before-release` runs as the task `{}`", name.value);
    if let Some(other) = others.get(name.value.as_str()) {
        let problem = Diagnostic::new("duplicate-name", format!("{what}, and that name is taken"));
        return Some(problem.label(*other, "has this name").label(name.span, "the command").help("rename one of them"));
    }
    (name.value.len() > LONGEST).then(|| {
        Diagnostic::new("name-too-long", format!("{what}, whose name is too long"))
            .label(name.span, format!("{} characters", name.value.len()))
            .note(format!("a host name has at most {LONGEST} characters: Docker refuses the container"))
            .help("give the application a shorter name")
    })
}

/// Like one instance, but without its ports, addresses and volumes.
fn task(application: &Application) -> Option<Application> {
    let (command, beside) = application.before_release.as_ref()?;
    let first = application.nodes.get(*beside)?;
    let (span, name) = (command.span, Spanned::new(format!("{}-release", application.name.value), command.span));
    let node = Node {
        name: name.clone(),
        was: None,
        address: None,
        attach: first.attach.iter().map(|attach| Attach { address: None, ..attach.clone() }).collect(),
        publish: Vec::new(),
        instance: None,
        span,
        ..first.clone()
    };
    let restart = Some(Spanned::new(Restart::No, span));
    let component = Component {
        name,
        container: Container { restart, volumes: Vec::new(), ..application.container.clone() },
        nodes: vec![node],
        natives: application.natives.iter().filter(|native| native.node.is_none()).cloned().collect(),
        span,
        ..application.component.clone()
    };
    Some(Application {
        component,
        program: Program::Service,
        start: Some(command.clone()),
        listens: Vec::new(),
        command: Vec::new(),
        health: None,
        ports: Vec::new(),
        needs: None,
        failover: None,
        shm_size: None,
        once: Some(span),
        before_release: None,
        release_of: Some(application.name.value.clone()),
        hooks: Hooks::default(),
        operations: Operations::default(),
        metrics: None,
        database: Database::default(),
        register: None,
        init: None,
        hides_secrets: application.hides_secrets,
        reloads: Vec::new(),
    })
}
