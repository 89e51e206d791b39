use crate::source::Span;

/// `released`: applications run another image than the written one.
#[derive(Clone, Debug)]
pub struct Released {
    /// Their `image=`.
    pub written: String,
    /// The image that they run.
    pub image: String,
    /// Their names.
    pub applications: Vec<String>,
    /// The node.
    pub span: Span,
}

impl Released {
    /// Its line in a topology. The name of an image needs no escapes.
    #[must_use]
    pub fn line(written: &str, image: &str) -> String {
        format!("released {written:?} image={image:?}\n")
    }
}
