//! Files in PEM: the parts that a program needs of them.

use x509_cert::der::{Reader as _, SliceReader};

use crate::values::Part;

/// One block between `-----BEGIN …-----` and `-----END …-----`.
struct Block {
    parsed: pem::Pem,
    /// Its lines as they are wrapped in the file: other bytes would look like a renewal.
    text: String,
}

impl Block {
    fn is_locked(&self) -> bool {
        self.parsed.tag().starts_with("ENCRYPTED") || self.parsed.headers().get("Proc-Type").is_some()
    }

    /// Whether it has as many bytes as its DER header states. A block that lost a line is still valid Base64.
    fn is_complete(&self) -> bool {
        SliceReader::new(self.parsed.contents()).is_ok_and(|mut der| der.tlv_bytes().is_ok())
    }
}

/// The blocks of a part; `None` if one of them is damaged.
fn blocks(text: &str, part: Part) -> Option<Vec<Block>> {
    let label = if part == Part::Key { "PRIVATE KEY-----" } else { "CERTIFICATE-----" };
    let lines: Vec<&str> = text.lines().map(str::trim).collect();
    let pieces = lines.split_inclusive(|line| line.starts_with("-----END "));
    let pieces =
        pieces.filter_map(|piece| piece.get(piece.iter().rposition(|line| line.starts_with("-----BEGIN "))?..));
    let wanted = pieces.filter(|piece| piece.len() > 1 && piece.last().is_some_and(|end| end.ends_with(label)));
    let block = |piece: &[&str]| {
        let text = piece.join("\n");
        // An empty line ends the headers, if there are any.
        let parsed = pem::parse(&text).or_else(|_| pem::parse(text.replace('\n', " "))).ok()?;
        Some(Block { parsed, text }).filter(|block| block.is_locked() || block.is_complete())
    };
    wanted.map(block).collect()
}

/// The content of each block of a part, in DER.
pub(super) fn contents(text: &str, part: Part) -> impl Iterator<Item = Vec<u8>> + use<> {
    blocks(text, part).into_iter().flatten().map(|block| block.parsed.into_contents())
}

/// The `part` of a PEM file, without its other content: the key is never copied with a certificate.
///
/// # Errors
/// Why the file cannot be used, as the end of a sentence about it, and what to do. No text of it is repeated.
pub(super) fn take(text: &str, part: Part) -> Result<String, (&'static str, &'static str)> {
    let blocks = blocks(text, part).ok_or(("has a damaged block of PEM", "copy the file again from its source"))?;
    match (part, blocks.as_slice()) {
        (Part::Key, []) => {
            Err(("has no private key in PEM", "name the file with `-----BEGIN PRIVATE KEY-----` in it: key file=\"…\""))
        }
        (_, []) => Err((
            "has no certificate in PEM",
            "name a file with `-----BEGIN CERTIFICATE-----` in it; for a DER file, run openssl x509 -inform der -in \
             FILE -out FILE.pem",
        )),
        (Part::Key, [key]) if key.is_locked() => Err((
            "has a key with a passphrase, which cannot be entered when the programs start",
            "remove the passphrase: openssl pkey -in FILE -out NEWFILE; hacc build gives every copy mode 0600",
        )),
        (Part::Key, [_, _, ..]) => {
            Err(("has several private keys", "write the key of the certificate to its own file"))
        }
        (_, blocks) => Ok(blocks.iter().map(|block| block.text.as_str()).collect::<Vec<_>>().join("\n")),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const CERTIFICATE: &str = "-----BEGIN CERTIFICATE-----\nMAEA\n-----END CERTIFICATE-----";
    const KEY: &str = "-----BEGIN PRIVATE KEY-----\nMAcAXYZZYAAA\n-----END PRIVATE KEY-----";

    #[test]
    fn each_part_is_taken_alone() {
        let both = format!("Bag Attributes\r\n{}\r\n{KEY}\n", CERTIFICATE.replace('\n', "\r\n"));
        assert_eq!(take(&both, Part::Certificate).unwrap(), CERTIFICATE);
        assert_eq!(take(&both, Part::Authority).unwrap(), CERTIFICATE);
        assert_eq!(take(&both, Part::Key).unwrap(), KEY);
        assert_eq!(take(&format!("{both}{both}"), Part::Authority).unwrap(), [CERTIFICATE; 2].join("\n"));
    }

    #[test]
    fn what_cannot_be_used_says_why_and_shows_nothing() {
        let locked = KEY.replace("PRIVATE", "ENCRYPTED PRIVATE");
        let old = KEY.replace("MAcA", "Proc-Type: 4,ENCRYPTED\n\n");
        let cut = CERTIFICATE.replace("\n-----END CERTIFICATE-----", "XYZZY");
        let two = format!("{KEY}\n{KEY}");
        for (text, part, why) in [
            (locked.as_str(), Part::Key, "passphrase"),
            (&old, Part::Key, "passphrase"),
            (CERTIFICATE, Part::Key, "no private key"),
            (KEY, Part::Certificate, "no certificate"),
            (&cut, Part::Certificate, "no certificate"),
            (&KEY.replace("YAAA", ""), Part::Key, "damaged"),
            (&CERTIFICATE.replace("MAEA", "MIIB"), Part::Certificate, "damaged"),
            (&two, Part::Key, "several"),
            ("", Part::Authority, "no certificate"),
        ] {
            let (said, help) = take(text, part).unwrap_err();
            assert!(said.contains(why) && !said.contains("XYZZY") && !help.contains("XYZZY"), "{said}");
        }
    }
}
