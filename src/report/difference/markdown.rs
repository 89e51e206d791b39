use std::fmt::Write as _;

use crate::diff::LeftOut;
use crate::diff::files::HandChange;
use crate::diff::impact::{Destructive, Effect, Step};
use crate::diff::model::Change;
use crate::lint::Finding;
use crate::report::clean;

use super::hunks::Hunk;
use super::{
    CONSENT, Compared, FOLDED, Texts, alike, causes, chained, commented, destructive, done, first, not_compared, place,
    texts, told, waits, whole,
};

/// GitHub accepts comments of at most 65536 characters; text beyond this limit is left out.
const LONGEST: usize = 60_000;

/// The whole comparison for a comment on a pull request: the main facts in tables, details folded.
#[must_use]
pub fn markdown(compared: &Compared<'_>) -> String {
    let difference = compared.difference;
    let mut out = format!("### `{}` → `{}`\n\n", plain(&compared.old.name), plain(&compared.new.name));
    if difference.is_none() {
        out.extend(not_compared(compared).map(|note| format!("{note}.\n\n")));
        out.push_str("No difference.\n");
        return out;
    }
    let data = difference.impact.data.iter().map(|change| format!("> :warning: {}\n\n", cell(&change.text)));
    list(&mut out, 2, data, |left| format!("> :warning: and {left} more\n\n"));
    if !difference.left_out.is_empty() {
        out.push_str("| in your files, but not in the topology | about | consequence | place |\n|---|---|---|---|\n");
        let row = |left: &LeftOut| {
            let (means, place) = (left.means.unwrap_or_default(), format!("{}:{}", left.place.path, left.place.line));
            format!("| {} | {} | {} | {} |\n", cell(&left.text), left.concern, cell(means), cell(&place))
        };
        list(&mut out, 3, difference.left_out.iter().map(row), |left| format!("| and {left} more | | | |\n"));
        out.push('\n');
    }
    if !difference.model.is_empty() {
        out.push_str("| change | consequence | place |\n|---|---|---|\n");
        let row = |change: &Change| {
            let means = change.means.as_deref().unwrap_or_default();
            let place = place(compared, change).unwrap_or_default();
            format!("| {} | {} | {} |\n", cell(&told(change)), cell(means), cell(&place))
        };
        list(&mut out, 4, difference.model.iter().map(row), |left| format!("| and {left} more | | |\n"));
        out.push('\n');
    }
    impact(compared, &mut out);
    findings(compared, &mut out);
    files(compared, &mut out);
    out
}

/// Adds items until the whole has this many sixteenths of the longest comment, then the number of those left out.
fn list(out: &mut String, share: usize, items: impl Iterator<Item = String>, rest: impl Fn(usize) -> String) {
    let mut left = 0;
    for item in items {
        if left == 0 && out.len() + item.len() <= LONGEST / 16 * share {
            out.push_str(&item);
        } else {
            left += 1;
        }
    }
    if left > 0 {
        out.push_str(&rest(left));
    }
}

fn impact(compared: &Compared<'_>, out: &mut String) {
    let impact = &compared.difference.impact;
    let firewall = |line: &String| format!("> :warning: With firewall.nft loaded: {}\n\n", cell(line));
    list(out, 4, impact.firewall.lines().map(firewall), |left| format!("> :warning: and {left} more\n\n"));
    if impact.effects.is_empty() && !impact.refused {
        return;
    }
    out.push_str("| service | effect | cause |\n|---|---|---|\n");
    let row = |(effect, services): (&Effect, Vec<&str>)| {
        let services = cell(&format!("{} on {}", services.join(", "), effect.host));
        format!("| {services} | **{}** | {} |\n", effect.class.word(), cell(&causes(effect).join("; ")))
    };
    list(out, 6, alike(&impact.effects).into_iter().map(row), |left| format!("| and {left} more | | |\n"));
    out.push('\n');
    let outage = |outage: String| format!("> :warning: {}\n\n", cell(&outage));
    list(out, 8, impact.outages_by_hand().map(outage), |left| format!("> :warning: and {left} more\n\n"));
    if impact.steps.is_empty() {
        return;
    }
    let first = first(compared).replace("`hacc build`", "<code>hacc build</code>");
    let _ = writeln!(out, "<details><summary>In this order, {first}</summary>\n");
    let step = |(n, step): (usize, &Step<'_>)| {
        let wait = waits(compared, step).map_or_default(|wait| format!("; then {wait}"));
        let mut item =
            format!("{}. on {}: {}{}\n", n + 1, cell(step.host), cell(&step.description(compared.new)), cell(&wait));
        if !step.is_manual() {
            fenced(&mut item, "   ", "sh", chained(step).iter().map(String::as_str));
        }
        item
    };
    let rest = |left| format!("\n**and {left} more steps**, which `hacc diff` shows\n");
    list(out, 11, impact.steps.iter().enumerate().map(step), rest);
    out.push_str("\n</details>\n\n");
    if destructive(compared).is_empty() {
        return;
    }
    let _ = writeln!(out, ":warning: **Steps that destroy data**: {CONSENT}\n");
    let item = |Destructive { destroys, step, .. }: &Destructive<'_>| {
        let mut item =
            format!("* on {}: {}; destroys {destroys}\n", cell(step.host), cell(&step.description(compared.new)));
        fenced(&mut item, "  ", "sh", commented(step).iter().map(String::as_str));
        item
    };
    list(out, 12, destructive(compared).iter().map(item), rest);
    out.push('\n');
}

fn findings(compared: &Compared<'_>, out: &mut String) {
    let findings = &compared.difference.findings;
    for (head, share, findings) in [("New findings", 12, &findings.new), ("Fixed findings", 13, &findings.gone)] {
        if findings.is_empty() {
            continue;
        }
        let _ = writeln!(out, "**{head}**\n");
        let item = |finding: &&Finding| {
            let diagnostic = &finding.diagnostic;
            format!(
                "* {} `{}`: {}\n",
                finding.level.word(),
                diagnostic.code,
                cell(&compared.new.shown(&diagnostic.message))
            )
        };
        list(out, share, findings.iter().map(item), |left| format!("* and {left} more\n"));
        out.push('\n');
    }
}

fn files(compared: &Compared<'_>, out: &mut String) {
    let files = &compared.difference.files;
    let by_hand =
        |change: &HandChange| format!("* `{}/{}`: {}\n", plain(&change.folder), plain(&change.path), done(change));
    list(out, 14, compared.difference.by_hand.iter().map(by_hand), |left| format!("* and {left} more\n"));
    if files.is_empty() {
        return;
    }
    let count = files.len();
    let _ = writeln!(out, "\n<details><summary>{count} {}</summary>\n", if count == 1 { "file" } else { "files" });
    let rest = |left| format!("* and {left} more\n");
    list(out, 15, whole(files).into_iter().map(|line| format!("* {}\n", cell(&line))), rest);
    let text = |texts: Texts<'_>| {
        let paths: Vec<String> = texts.files.iter().map(|file| format!("`{}`", plain(&file.path))).collect();
        let paths = paths.join(", ");
        if texts.hunks.is_empty() {
            return format!("\n{paths}: changed\n");
        }
        let mut item = format!("\n{paths}\n\n");
        let lines = |hunk: &Hunk| {
            let lines = hunk.lines.iter().map(|line| format!("{}{}", line.mark, line.text));
            std::iter::once(hunk.header.clone()).chain(lines).collect::<Vec<_>>()
        };
        let all: Vec<String> = texts.hunks.iter().flat_map(lines).collect();
        let shown = if compared.unfolded { all.len() } else { all.len().min(FOLDED) };
        fenced(&mut item, "", "diff", all[..shown].iter().map(String::as_str));
        if shown < all.len() {
            let _ = writeln!(item, "\nand {} more lines", all.len() - shown);
        }
        item
    };
    let rest = |left| format!("\nand {left} more changes\n");
    list(out, 16, texts(files, compared.unfolded).into_iter().map(text), rest);
    out.push_str("\n</details>\n");
}

/// Lines in a fenced block, with a fence that no line can end.
fn fenced<'a>(out: &mut String, indent: &str, language: &str, lines: impl Iterator<Item = &'a str> + Clone) {
    let longest = |line: &str| line.split(|c| c != '`').map(str::len).max().unwrap_or(0);
    let fence = "`".repeat(lines.clone().map(longest).max().unwrap_or(0).max(2) + 1);
    let _ = writeln!(out, "{indent}{fence}{language}");
    for line in lines {
        let _ = writeln!(out, "{indent}{line}");
    }
    let _ = writeln!(out, "{indent}{fence}");
}

/// One line of text for Markdown, without active marks, tags and mentions. Text between backticks is code: only
/// characters that would end a cell are escaped there.
pub(in crate::report) fn cell(text: &str) -> String {
    let mut out = String::with_capacity(text.len());
    let text = clean::line(text, false);
    let mut rest = &*text;
    while let Some(c) = rest.chars().next() {
        if let Some(span) = code_span(rest).filter(|_| !out.ends_with('`')) {
            out.push_str(&span.replace('|', "\\|"));
            rest = &rest[span.len()..];
            continue;
        }
        rest = &rest[c.len_utf8()..];
        match c {
            '|' => out.push_str("\\|"),
            '*' | '_' | '[' | ']' | '\\' | '~' | '#' | '`' => out.extend(['\\', c]),
            '<' => out.push_str("&lt;"),
            '&' => out.push_str("&amp;"),
            '@' => out.push_str("&#64;"),
            c => out.push(c),
        }
    }
    out
}

/// The code span at the start of a text: up to the next run of as many backticks, nine at most.
fn code_span(text: &str) -> Option<&str> {
    let fence = Some(text.bytes().take(10).take_while(|c| *c == b'`').count()).filter(|n| (1..10).contains(n))?;
    let mut end = fence;
    text.as_bytes()[fence..].chunk_by(|a, b| a == b).find_map(|run| {
        end += run.len();
        (run[0] == b'`' && run.len() == fence).then(|| &text[..end])
    })
}

/// A path between backticks.
fn plain(text: &str) -> String {
    clean::line(text, false).replace('`', "'")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_markdown_would_read_is_escaped_outside_of_code() {
        assert_eq!(
            cell("a_b *c* <d> @e | `rabbit@mq_1 | x` f_"),
            r"a\_b \*c\* &lt;d> &#64;e \| `rabbit@mq_1 \| x` f\_"
        );
        assert_eq!(cell("one ` alone @a"), r"one \` alone &#64;a");
        assert_eq!(cell("`` test `pgrep a_b` <x `` <y ``z`"), r"`` test `pgrep a_b` <x `` &lt;y \`\`z\`");
    }
}
