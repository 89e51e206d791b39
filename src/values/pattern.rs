//! Regular expressions that users write.

use fancy_regex::{CompileError, Error, Regex};

/// The pattern, anchored at the start of a text and followed by `end`. An error is the cause, in one line.
pub(crate) fn anchored(pattern: &str, end: &str) -> Result<Regex, String> {
    // Positions count in what the user wrote.
    Regex::new(&format!(r"\A(?:{pattern}){end}")).map_err(|error| cause(&Regex::new(pattern).err().unwrap_or(error)))
}

fn cause(error: &Error) -> String {
    if let Error::CompileError(error) = error
        && let CompileError::InnerError(inner) = &**error
        && let Some(syntax) = inner.syntax_error()
        && let Some((_, cause)) = syntax.to_string().rsplit_once("error: ")
    {
        return cause.to_owned();
    }
    error.to_string()
}

#[cfg(test)]
mod tests {
    #[test]
    fn an_error_names_its_cause_and_a_position_in_the_pattern() {
        for (pattern, cause) in [("[z-a]", "class range"), (r"\p{Nope}", "property not found"), ("(", "position 1:")] {
            let error = super::anchored(pattern, "").unwrap_err();
            assert!(error.contains(cause) && !error.contains('\n'), "{error}");
        }
    }
}
