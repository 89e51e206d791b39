//! The blocks of a configuration with their contexts, after `include`.

use rustc_hash::FxHashMap;

use crate::readers::nginx::claims::config::{Config, PACKAGED};
use crate::readers::nginx::claims::setup::Setup;
use crate::readers::nginx::{Directive, MAX_DEPTH, Word};
use crate::releases::nginx::Contexts;
use crate::source::Span;

/// What the main file of the official image includes in `http`.
pub(super) const SITES: &str = "/etc/nginx/conf.d/*.conf";

/// A block, or the top level.
pub(super) struct Block<'f> {
    /// The directive that opens it.
    pub head: Option<Directive<'f>>,
    /// What kind of block it can be.
    pub contexts: Contexts,
    /// Its directives, with the included ones.
    pub lines: Vec<Directive<'f>>,
    /// Whether it has an `include` of which no file was read.
    pub has_unread: bool,
    /// Whether it certainly has no other directives.
    pub is_closed: bool,
    /// The number of the block around it.
    pub parent: Option<usize>,
    by_name: FxHashMap<&'f str, Vec<Directive<'f>>>,
}

impl<'f> Block<'f> {
    pub fn is(&self, name: &str) -> bool {
        self.head.is_some_and(|head| head.is(name))
    }

    /// Its directives of one name.
    pub fn all(&self, name: &str) -> &[Directive<'f>] {
        self.by_name.get(name).map_or(&[], Vec::as_slice)
    }

    pub fn first(&self, name: &str) -> Option<Directive<'f>> {
        self.all(name).first().copied()
    }

    pub fn is_http(&self) -> bool {
        self.contexts.is_within(Contexts::ALL_HTTP)
    }

    pub fn is_stream(&self) -> bool {
        self.contexts.is_within(Contexts::ALL_STREAM)
    }

    /// Whether it is the top level of files of which it is not known where, or whether together, nginx includes them.
    pub fn is_loose(&self) -> bool {
        self.contexts == Contexts::ANY
    }

    /// Whether it is the `http` block of the official image.
    pub fn is_of_image(&self) -> bool {
        self.head.is_none() && self.contexts == Contexts::HTTP
    }
}

/// All blocks, each one before those in it.
#[derive(Default)]
pub(super) struct Outline<'f> {
    pub blocks: Vec<Block<'f>>,
    /// The includes of which no file was read.
    pub unread: Vec<Span>,
}

impl<'f> Outline<'f> {
    pub fn of(config: &Config<'f>, setup: &Setup<'_>) -> Self {
        let (contexts, lines, is_closed) = match config.main() {
            Some(main) => (Contexts::MAIN, main.to_vec(), true),
            None if setup.has_main_of_image() => {
                (Contexts::HTTP, config.include(SITES), setup.has_read_all(SITES.as_ref()))
            }
            None => (Contexts::ANY, config.outermost(), false),
        };
        let mut outline = Self::default();
        outline.add((config, setup), None, contexts, lines, 0);
        let top = &mut outline.blocks[0];
        top.is_closed &= is_closed;
        if config.is_cut() {
            for block in &mut outline.blocks {
                (block.is_closed, block.has_unread) = (false, true);
            }
        }
        outline
    }

    fn add(
        &mut self,
        (config, setup): (&Config<'f>, &Setup<'_>),
        outer: Option<(usize, Directive<'f>)>,
        contexts: Contexts,
        lines: Vec<Directive<'f>>,
        depth: usize,
    ) {
        let mut by_name: FxHashMap<&str, Vec<Directive<'f>>> = FxHashMap::default();
        for line in &lines {
            by_name.entry(line.name()).or_default().push(*line);
        }
        // A script can put any directives in the place of a placeholder.
        let mut has_unread = lines.iter().any(|line| line.words().next().is_some_and(Word::is_placeholder));
        let mut is_closed = !has_unread;
        for word in by_name.get("include").into_iter().flatten().filter_map(|line| line.arg(0)) {
            let path = config.path(&word.value());
            let is_packaged = path.file_name().is_some_and(|name| crate::readers::among(PACKAGED, name));
            if is_packaged || path.as_str().contains("/modules") || !word.is_dynamic() && setup.has_read_all(&path) {
                continue;
            }
            let is_read = !config.included(path.as_str()).is_empty();
            is_closed &= is_read && !crate::readers::names::is_glob(path.as_str());
            if !is_read {
                has_unread = true;
                self.unread.push(word.span());
            }
        }
        let heads: Vec<_> = lines.iter().filter(|line| line.block().is_some() && depth < MAX_DEPTH).copied().collect();
        let (number, (parent, head)) = (self.blocks.len(), outer.unzip());
        self.blocks.push(Block { head, contexts, lines, has_unread, is_closed, parent, by_name });
        for head in heads {
            let Some(mut inside) = contexts.inside(head.name()) else { continue };
            let lines = config.children(head);
            if contexts == Contexts::ANY && head.is("server") {
                // Other modules, such as RTMP, have a `server` too.
                let Some(known) = module(&lines).and_then(|module| inside.common(module)) else { continue };
                inside = known;
            }
            self.add((config, setup), Some((number, head)), inside, lines, depth + 1);
        }
    }

    /// A block and those around it, the innermost first.
    pub fn outwards<'o>(&'o self, block: &'o Block<'f>) -> impl Iterator<Item = &'o Block<'f>> {
        std::iter::successors(Some(block), |block| self.blocks.get(block.parent?))
    }

    /// The directives of one name that count in a block: those of the innermost block that has any. `None`: not known.
    pub fn inherited<'o>(&'o self, block: &'o Block<'f>, name: &str) -> Option<&'o [Directive<'f>]> {
        match self.outwards(block).find(|block| block.has_unread || !block.all(name).is_empty()) {
            Some(block) => (!block.has_unread && !block.is_loose()).then(|| block.all(name)),
            None => self.outwards(block).any(|block| block.is("server") || block.is("upstream")).then_some(&[]),
        }
    }

    /// Whether a directive is, as far as the files tell, neither in a block nor around it.
    pub fn lacks(&self, block: &Block<'f>, name: &str) -> bool {
        self.inherited(block, name).is_some_and(<[_]>::is_empty)
    }

    /// Every directive with its block.
    pub fn lines(&self) -> impl Iterator<Item = (&Block<'f>, Directive<'f>)> {
        self.blocks.iter().flat_map(|block| block.lines.iter().map(move |line| (block, *line)))
    }

    /// The blocks of one name, each with the directive that opens it.
    pub fn named(&self, name: &'static str) -> impl Iterator<Item = (&Block<'f>, Directive<'f>)> {
        self.blocks.iter().filter(move |block| block.is(name)).filter_map(|block| Some((block, block.head?)))
    }
}

/// The module of a `server` with these directives, if they show it.
fn module(lines: &[Directive<'_>]) -> Option<Contexts> {
    if lines.iter().any(|line| matches!(line.name(), "location" | "root" | "rewrite")) {
        return Some(Contexts::ALL_HTTP);
    }
    lines.iter().any(|line| line.is("proxy_pass")).then_some(Contexts::ALL_STREAM)
}
