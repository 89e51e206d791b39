use std::fmt::Write as _;

use crate::diff::files::Planned;
use crate::lint::Finding;
use crate::report::{Style, clean};

use super::hunks::{Hunk, Line};
use super::{
    CONSENT, Compared, FOLDED, alike, causes, chained, commented, destructive, done, first, not_compared, place, texts,
    told, waits, whole,
};

/// How many folders with new or removed files are named; the rest are counted.
const NAMED: usize = 12;

/// How many lines about files may follow the steps in [`brief`].
const AFTER_STEPS: usize = 16;

/// All differences, for people.
#[must_use]
pub fn text(compared: &Compared<'_>, style: Style) -> String {
    within(compared, style, usize::MAX)
}

/// The same, but files are only named if their changes would push the steps off the screen.
#[must_use]
pub fn brief(compared: &Compared<'_>, style: Style) -> String {
    within(compared, style, if compared.needs_action() { AFTER_STEPS } else { usize::MAX })
}

fn within(compared: &Compared<'_>, style: Style, lines_of_files: usize) -> String {
    let mut page = Page { out: String::new(), style };
    let difference = compared.difference;
    page.line(0, &format!("{} → {}", compared.old.name, compared.new.name));
    if difference.is_none() {
        if let Some(note) = not_compared(compared) {
            page.line(0, note);
        }
        page.line(0, "no difference");
        return page.out;
    }
    page.data(compared);
    page.left_out(compared);
    page.model(compared);
    page.impact(compared);
    page.firewall(compared);
    page.findings(compared);
    let start = page.out.len();
    page.drift(compared, true);
    page.files(compared);
    if page.out[start..].lines().count() > lines_of_files {
        page.out.truncate(start);
        page.drift(compared, false);
        page.file_names(compared);
    }
    page.out
}

/// The changes and the steps for them: a build prints these in addition to the files that it wrote.
#[must_use]
pub fn consequences(compared: &Compared<'_>, style: Style) -> String {
    let mut page = Page { out: String::new(), style };
    page.data(compared);
    page.model(compared);
    page.impact(compared);
    page.firewall(compared);
    page.out
}

struct Page {
    out: String,
    style: Style,
}

/// Colours of parts.
#[derive(Clone, Copy)]
enum Paint {
    Head,
    Gone,
    Come,
    GoneWord,
    ComeWord,
    Dim,
    Warn,
}

impl Paint {
    const fn code(self) -> &'static str {
        match self {
            Self::Head => "\x1b[1m",
            Self::Gone => "\x1b[31m",
            Self::Come => "\x1b[32m",
            Self::GoneWord => "\x1b[1;7;31m",
            Self::ComeWord => "\x1b[1;7;32m",
            Self::Dim => "\x1b[2m",
            Self::Warn => "\x1b[33m",
        }
    }
}

impl Page {
    fn line(&mut self, indent: usize, text: &str) {
        let text = clean::line(text, !self.style.unicode).into_owned();
        let text = if self.style.unicode { text } else { text.replace('→', "->") };
        let _ = writeln!(self.out, "{:indent$}{text}", "");
    }

    fn painted(&self, paint: Paint, text: &str) -> String {
        if self.style.color { format!("{}{text}\x1b[0m", paint.code()) } else { text.to_owned() }
    }

    /// The heading of a part.
    fn part(&mut self, head: &str) {
        let head = self.painted(Paint::Head, head);
        let _ = writeln!(self.out, "\n{head}");
    }

    fn data(&mut self, compared: &Compared<'_>) {
        self.warnings("DATA", compared.difference.impact.data.iter().map(|change| &change.text));
    }

    fn firewall(&mut self, compared: &Compared<'_>) {
        self.warnings(crate::diff::impact::FirewallChange::TITLE, compared.difference.impact.firewall.lines());
    }

    fn warnings(&mut self, head: &str, lines: impl Iterator<Item: AsRef<str>>) {
        for (n, line) in lines.enumerate() {
            if n == 0 {
                self.part(head);
            }
            let line = self.painted(Paint::Warn, &clean::line(line.as_ref(), !self.style.unicode));
            let _ = writeln!(self.out, "  {line}");
        }
    }

    fn left_out(&mut self, compared: &Compared<'_>) {
        if !compared.difference.left_out.is_empty() {
            self.part("IN YOUR FILES, BUT NOT IN THE TOPOLOGY");
        }
        for statement in &compared.difference.left_out {
            self.line(2, &statement.to_string());
        }
    }

    fn model(&mut self, compared: &Compared<'_>) {
        if compared.difference.model.is_empty() {
            return;
        }
        self.part("WHAT CHANGES");
        for change in &compared.difference.model {
            self.line(2, &told(change));
            if let Some(means) = &change.means {
                self.line(6, means);
            }
            if let Some(place) = place(compared, change) {
                let place = self.painted(Paint::Dim, &clean::line(&place, !self.style.unicode));
                let _ = writeln!(self.out, "      {place}");
            }
        }
    }

    fn impact(&mut self, compared: &Compared<'_>) {
        let impact = &compared.difference.impact;
        if impact.effects.is_empty() && !impact.refused {
            return;
        }
        self.part(if impact.packages { "EFFECT ON RUNNING SERVICES" } else { "EFFECT ON RUNNING CONTAINERS" });
        for (effect, services) in alike(&impact.effects) {
            self.line(2, &format!("{} on {}: {}", services.join(", "), effect.host, effect.class.word()));
            for cause in causes(effect) {
                self.line(6, &cause);
            }
        }
        self.warnings("OUTAGES AND DATA LOSS", impact.outages_by_hand());
        if !impact.steps.is_empty() {
            self.part(&format!("IN THIS ORDER, {}", first(compared)));
            for (n, step) in impact.steps.iter().enumerate() {
                self.line(
                    2,
                    &format!("{}. on {}: {}  [{}]", n + 1, step.host, step.description(compared.new), step.id),
                );
                for command in &chained(step) {
                    self.line(6, command);
                }
                if let Some(wait) = waits(compared, step) {
                    self.line(6, &format!("({wait})"));
                }
            }
        }
        if !destructive(compared).is_empty() {
            self.part(&format!("STEPS THAT DESTROY DATA: {CONSENT}"));
        }
        for of in destructive(compared) {
            self.line(2, &format!("on {}: {}", of.step.host, of.step.description(compared.new)));
            self.line(6, &format!("(destroys {})", of.destroys));
            for line in commented(&of.step).into_iter().chain(waits(compared, &of.step).map(|wait| format!("({wait})")))
            {
                self.line(6, &line);
            }
        }
    }

    fn findings(&mut self, compared: &Compared<'_>) {
        let findings = &compared.difference.findings;
        let say = |finding: &&Finding| {
            format!(
                "{}[{}]: {}",
                finding.level.word(),
                finding.diagnostic.code,
                compared.new.shown(&finding.diagnostic.message)
            )
        };
        for (head, list) in [("NEW FINDINGS", &findings.new), ("FIXED FINDINGS", &findings.gone)] {
            if !list.is_empty() {
                self.part(head);
                for finding in list {
                    self.line(2, &say(finding));
                }
            }
        }
    }

    fn drift(&mut self, compared: &Compared<'_>, with_lines: bool) {
        let changes = &compared.difference.by_hand;
        if changes.is_empty() {
            return;
        }
        self.part(
            "CHANGED BY HAND SINCE THE LAST BUILD; `hacc build` restores removed files, and edited ones with --overwrite-edited",
        );
        for change in changes {
            self.line(2, &format!("{}/{}: {}", change.folder, change.path, done(change)));
            if let Some([written, now]) = change.texts.as_ref().filter(|_| with_lines) {
                self.hunks(&super::hunks(written, now), compared.unfolded);
            }
        }
    }

    fn file_names(&mut self, compared: &Compared<'_>) {
        const SHOWN: usize = 4;
        self.part("FILES (--files shows their changes)");
        for planned in [Planned::Changed, Planned::Added, Planned::Removed, Planned::Mode] {
            let mut files = compared.difference.files.iter().filter(|file| file.planned == planned);
            let named: Vec<&str> = files.by_ref().take(SHOWN).map(|file| file.path.as_str()).collect();
            let more = match files.count() {
                0 if named.is_empty() => continue,
                0 => String::new(),
                more => format!(" and {more} more"),
            };
            self.line(2, &format!("{}: {}{more}", planned.word(), named.join(", ")));
        }
    }

    fn files(&mut self, compared: &Compared<'_>) {
        let files = &compared.difference.files;
        if files.is_empty() {
            return;
        }
        self.part("FILES");
        let whole = whole(files);
        let shown = if compared.unfolded { whole.len() } else { whole.len().min(NAMED) };
        for line in &whole[..shown] {
            self.line(2, line);
        }
        if whole.len() > shown {
            self.line(2, &format!("and {} more (--unfold)", whole.len() - shown));
        }
        for texts in texts(files, compared.unfolded) {
            let paths: Vec<&str> = texts.files.iter().map(|file| file.path.as_str()).collect();
            let paths = paths.join(", ");
            self.line(2, &if texts.hunks.is_empty() { format!("{paths}: changed") } else { paths });
            self.hunks(&texts.hunks, compared.unfolded);
        }
    }

    fn hunks(&mut self, hunks: &[Hunk], unfolded: bool) {
        let lines: usize = hunks.iter().map(|hunk| hunk.lines.len()).sum();
        let mut left = if unfolded { usize::MAX } else { FOLDED };
        for hunk in hunks {
            if left == 0 {
                break;
            }
            let header = self.painted(Paint::Dim, &hunk.header);
            let _ = writeln!(self.out, "    {header}");
            for line in hunk.lines.iter().take(left) {
                self.changed(line);
            }
            left = left.saturating_sub(hunk.lines.len());
        }
        if !unfolded && lines > FOLDED {
            self.line(4, &format!("and {} more lines (--unfold)", lines - FOLDED));
        }
    }

    fn changed(&mut self, line: &Line) {
        let (plain, word) = match line.mark {
            '-' => (Paint::Gone, Paint::GoneWord),
            '+' => (Paint::Come, Paint::ComeWord),
            _ => {
                let _ = writeln!(self.out, "     {}", line.text);
                return;
            }
        };
        let (from, to) = line.differs;
        let all = from == 0 && to == line.text.len();
        let text = if all || !self.style.color {
            self.painted(plain, &format!("{}{}", line.mark, line.text))
        } else {
            let head = self.painted(plain, &format!("{}{}", line.mark, &line.text[..from]));
            format!("{head}{}{}", self.painted(word, &line.text[from..to]), self.painted(plain, &line.text[to..]))
        };
        let _ = writeln!(self.out, "    {text}");
    }
}
