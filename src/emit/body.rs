//! The bytes of a file. The scripts of most containers differ in a few lines: what they have in common is kept once.

use std::borrow::Cow;
use std::sync::{Arc, OnceLock};

/// The bytes of a file.
#[derive(Clone, Default)]
pub struct Body {
    /// All bytes, or those of a similar file.
    base: Arc<[u8]>,
    patch: Option<Arc<Patch>>,
}

/// What a file has in the place of the middle of a similar one.
struct Patch {
    /// How many bytes at the start are the same.
    head: usize,
    middle: Box<[u8]>,
    /// How many bytes at the end are the same.
    tail: usize,
    /// All bytes, once they were asked for to last.
    whole: OnceLock<Box<[u8]>>,
}

impl Body {
    /// These bytes with the start and the end of the base that has most of them; `None` if that saves nothing.
    pub(super) fn like(bases: &[Arc<[u8]>], bytes: &[u8]) -> Option<Self> {
        if let Some(base) = bases.iter().find(|base| ***base == *bytes) {
            return Some(Arc::clone(base).into());
        }
        let ends = bases.iter().map(|base| {
            let head = same_start(base, bytes);
            (base, head, same_end(&base[head..], &bytes[head..]))
        });
        let (base, head, tail) = ends.max_by_key(|(_, head, tail)| head + tail)?;
        let patch =
            || Arc::new(Patch { head, middle: bytes[head..bytes.len() - tail].into(), tail, whole: OnceLock::new() });
        (head + tail > size_of::<Patch>()).then(|| Self { base: Arc::clone(base), patch: Some(patch()) })
    }

    /// The number of bytes that it does not share with its base.
    pub(super) fn own_size(&self) -> usize {
        self.parts()[1].len()
    }

    /// The bytes in three parts, without a copy.
    fn parts(&self) -> [&[u8]; 3] {
        let base = &*self.base;
        match self.patch.as_deref() {
            Some(Patch { head, middle, tail, .. }) => [&base[..*head], middle, &base[base.len() - tail..]],
            None => [base, &[], &[]],
        }
    }

    /// All bytes.
    pub fn bytes(&self) -> Cow<'_, [u8]> {
        if self.patch.is_some() { self.parts().concat().into() } else { Cow::Borrowed(&self.base) }
    }

    /// The same for as long as it exists: a copy is kept.
    pub fn lasting(&self) -> &[u8] {
        self.patch.as_ref().map_or(&self.base, |patch| patch.whole.get_or_init(|| self.bytes().into()))
    }

    /// The number of bytes.
    pub fn size(&self) -> usize {
        self.parts().iter().map(|part| part.len()).sum()
    }
}

impl PartialEq for Body {
    fn eq(&self, other: &Self) -> bool {
        let is_one = self.patch.is_none() && other.patch.is_none() && Arc::ptr_eq(&self.base, &other.base);
        let ends = |body: &Self| body.patch.as_ref().map(|patch| (patch.head, patch.tail));
        // Parts of the same sizes need no copy.
        let are_alike = || ends(self) == ends(other);
        is_one
            || self.size() == other.size()
                && if are_alike() { self.parts() == other.parts() } else { self.bytes() == other.bytes() }
    }
}

impl Eq for Body {}

impl From<Arc<[u8]>> for Body {
    fn from(base: Arc<[u8]>) -> Self {
        Self { base, patch: None }
    }
}

impl From<Vec<u8>> for Body {
    fn from(bytes: Vec<u8>) -> Self {
        Arc::<[u8]>::from(bytes).into()
    }
}

impl From<&str> for Body {
    fn from(text: &str) -> Self {
        Arc::<[u8]>::from(text.as_bytes()).into()
    }
}

impl From<String> for Body {
    fn from(text: String) -> Self {
        text.into_bytes().into()
    }
}

/// Bytes that are compared at once.
const BLOCK: usize = 32;

fn same_start(a: &[u8], b: &[u8]) -> usize {
    let blocks = a.as_chunks::<BLOCK>().0.iter().zip(b.as_chunks::<BLOCK>().0);
    let same = BLOCK * blocks.take_while(|(a, b)| a == b).count();
    same + a[same..].iter().zip(&b[same..]).take_while(|(a, b)| a == b).count()
}

/// Only whole blocks count.
fn same_end(a: &[u8], b: &[u8]) -> usize {
    let blocks = a.as_rchunks::<BLOCK>().1.iter().rev().zip(b.as_rchunks::<BLOCK>().1.iter().rev());
    BLOCK * blocks.take_while(|(a, b)| a == b).count()
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::prelude::*;

    #[test]
    fn a_script_with_another_address_keeps_only_that() {
        let script = |address: &str| format!("{}{address}{}", "# before\n".repeat(50), "# after\n".repeat(50));
        let base =
            [Arc::from(script("other").replace("after", "later").as_bytes()), Arc::from(script("10.0.0.1").as_bytes())];
        let body = Body::like(&base, script("10.0.0.200").as_bytes()).unwrap();
        assert!(body.own_size() < 2 * BLOCK);
        assert!(body == script("10.0.0.200").into() && body != script("10.0.0.201").into());
        assert!(Body::like(&base, "other\n".repeat(100).as_bytes()).is_none());
    }

    proptest! {
        /// With two letters, a start and an end can overlap.
        #[test]
        fn the_bytes_are_those_that_were_given(
            head in "a{0,300}", tail in "a{0,300}b?", old in "[ab]{0,5}", one in "[ab]{0,5}", other in "[ab]{0,5}",
        ) {
            let [old, one, other] = [old, one, other].map(|middle| format!("{head}{middle}{tail}"));
            let base = [Arc::from(old.as_bytes())];
            let body = |text: &str| Body::like(&base, text.as_bytes()).unwrap_or_else(|| text.into());
            prop_assert_eq!(body(&one).bytes().into_owned(), one.as_bytes());
            prop_assert_eq!(body(&one).lasting().to_vec(), one.as_bytes());
            prop_assert_eq!(body(&one).size(), one.len());
            prop_assert_eq!(body(&one) == body(&other), one == other);
        }
    }
}
