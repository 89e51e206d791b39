//! The variables of a template as bytes, only to be hashed: different values give different bytes.
//!
//! It is several times shorter than JSON, because it has the names of structs and not those of their fields. The compact formats of
//! libraries drop a skipped field without a trace, and two values would have one stamp.

use std::fmt::Error;

use serde::ser::{self, Serialize};

/// What the next bytes are.
#[derive(Clone, Copy)]
enum Tag {
    Nothing,
    False,
    True,
    Signed,
    Unsigned,
    Float,
    ShortText,
    Text,
    Bytes,
    List,
    Map,
    Named,
    Skipped,
    End,
}

/// Adds values to its bytes.
pub(super) struct Encoder(pub(super) Vec<u8>);

impl Encoder {
    fn tag(&mut self, tag: Tag) {
        self.0.push(tag as u8);
    }

    fn number(&mut self, tag: Tag, bytes: [u8; 8]) {
        self.tag(tag);
        self.0.extend_from_slice(&bytes);
    }

    fn text(&mut self, text: &str) {
        match u8::try_from(text.len()) {
            Ok(length) => self.0.extend_from_slice(&[Tag::ShortText as u8, length]),
            Err(_) => self.number(Tag::Text, (text.len() as u64).to_le_bytes()),
        }
        self.0.extend_from_slice(text.as_bytes());
    }

    /// Begins a struct or a variant.
    fn named(&mut self, name: &str) -> &mut Self {
        self.tag(Tag::Named);
        self.text(name);
        self
    }
}

/// Methods of the serializer that only write.
macro_rules! scalars {
    ($($method:ident($($name:ident: $ty:ty),*) => |$this:ident| $write:expr;)*) => {$(
        fn $method(self, $($name: $ty),*) -> Result<(), Error> {
            let $this = self;
            $write;
            Ok(())
        }
    )*};
}

impl ser::Serializer for &mut Encoder {
    type Ok = ();
    type Error = Error;
    type SerializeSeq = Self;
    type SerializeTuple = Self;
    type SerializeTupleStruct = Self;
    type SerializeTupleVariant = Self;
    type SerializeMap = Self;
    type SerializeStruct = Self;
    type SerializeStructVariant = Self;

    scalars! {
        serialize_bool(value: bool) => |out| out.tag(if value { Tag::True } else { Tag::False });
        serialize_i8(value: i8) => |out| out.serialize_i64(value.into())?;
        serialize_i16(value: i16) => |out| out.serialize_i64(value.into())?;
        serialize_i32(value: i32) => |out| out.serialize_i64(value.into())?;
        serialize_i64(value: i64) => |out| out.number(Tag::Signed, value.to_le_bytes());
        serialize_u8(value: u8) => |out| out.serialize_u64(value.into())?;
        serialize_u16(value: u16) => |out| out.serialize_u64(value.into())?;
        serialize_u32(value: u32) => |out| out.serialize_u64(value.into())?;
        serialize_u64(value: u64) => |out| out.number(Tag::Unsigned, value.to_le_bytes());
        serialize_f32(value: f32) => |out| out.serialize_f64(value.into())?;
        serialize_f64(value: f64) => |out| out.number(Tag::Float, value.to_le_bytes());
        serialize_char(value: char) => |out| out.text(value.encode_utf8(&mut [0; 4]));
        serialize_str(value: &str) => |out| out.text(value);
        serialize_bytes(value: &[u8]) => |out| { out.tag(Tag::Bytes); out.collect_seq(value)? };
        serialize_none() => |out| out.tag(Tag::Nothing);
        serialize_unit() => |out| out.tag(Tag::Nothing);
        serialize_unit_struct(_name: &'static str) => |out| out.tag(Tag::Nothing);
        serialize_unit_variant(_name: &'static str, _index: u32, variant: &'static str) => |out| out.text(variant);
    }

    fn serialize_some<T: Serialize + ?Sized>(self, value: &T) -> Result<(), Error> {
        value.serialize(self)
    }

    fn serialize_newtype_struct<T: Serialize + ?Sized>(self, _: &'static str, value: &T) -> Result<(), Error> {
        value.serialize(self)
    }

    fn serialize_newtype_variant<T: Serialize + ?Sized>(
        self,
        _: &'static str,
        _: u32,
        variant: &'static str,
        value: &T,
    ) -> Result<(), Error> {
        value.serialize(self.named(variant))?;
        self.tag(Tag::End);
        Ok(())
    }

    fn serialize_seq(self, _: Option<usize>) -> Result<Self, Error> {
        self.tag(Tag::List);
        Ok(self)
    }

    fn serialize_tuple(self, _: usize) -> Result<Self, Error> {
        Ok(self.named(""))
    }

    fn serialize_tuple_struct(self, name: &'static str, _: usize) -> Result<Self, Error> {
        Ok(self.named(name))
    }

    fn serialize_tuple_variant(self, _: &'static str, _: u32, variant: &'static str, _: usize) -> Result<Self, Error> {
        Ok(self.named(variant))
    }

    fn serialize_map(self, _: Option<usize>) -> Result<Self, Error> {
        self.tag(Tag::Map);
        Ok(self)
    }

    fn serialize_struct(self, name: &'static str, _: usize) -> Result<Self, Error> {
        Ok(self.named(name))
    }

    fn serialize_struct_variant(self, _: &'static str, _: u32, variant: &'static str, _: usize) -> Result<Self, Error> {
        Ok(self.named(variant))
    }
}

/// The parts of lists, maps and structs: one after the other, then the end.
macro_rules! compounds {
    ($($kind:ident: $($method:ident($($key:ty)?)),+ $(| $skip:ident)?;)*) => {$(
        impl ser::$kind for &mut Encoder {
            type Ok = ();
            type Error = Error;

            $(fn $method<T: Serialize + ?Sized>(&mut self, $(_: $key,)? value: &T) -> Result<(), Error> {
                value.serialize(&mut **self)
            })+

            $(fn $skip(&mut self, _: &'static str) -> Result<(), Error> {
                self.tag(Tag::Skipped);
                Ok(())
            })?

            fn end(self) -> Result<(), Error> {
                self.tag(Tag::End);
                Ok(())
            }
        }
    )*};
}

compounds! {
    SerializeSeq: serialize_element();
    SerializeTuple: serialize_element();
    SerializeTupleStruct: serialize_field();
    SerializeTupleVariant: serialize_field();
    SerializeMap: serialize_key(), serialize_value();
    SerializeStruct: serialize_field(&'static str) | skip_field;
    SerializeStructVariant: serialize_field(&'static str) | skip_field;
}

#[cfg(test)]
mod tests {
    use std::collections::{BTreeMap, BTreeSet};

    use super::*;

    fn bytes(value: &impl Serialize) -> Vec<u8> {
        let mut encoder = Encoder(Vec::new());
        value.serialize(&mut encoder).unwrap();
        encoder.0
    }

    #[derive(serde::Serialize)]
    struct Ports {
        #[serde(skip_serializing_if = "Option::is_none")]
        plain: Option<u16>,
        #[serde(skip_serializing_if = "Option::is_none")]
        tls: Option<u16>,
    }

    #[derive(serde::Serialize)]
    enum Check {
        Port(u16),
        Agent(u16),
        Http { port: u16 },
        Https { port: u16 },
    }

    #[test]
    fn values_that_a_template_tells_apart_have_other_bytes() {
        let long = "x".repeat(256);
        let all = [
            bytes(&vec!["ab", "c"]),
            bytes(&vec!["a", "bc"]),
            bytes(&vec!["abc"]),
            bytes(&vec![vec!["a"], vec![]]),
            bytes(&vec![vec![], vec!["a"]]),
            bytes(&vec![vec!["a"]]),
            bytes(&vec!["a", "a"]),
            bytes(&BTreeMap::from([("a", "a")])),
            bytes(&None::<&str>),
            bytes(&""),
            bytes(&long),
            bytes(&&long[1..]),
            bytes(&false),
            bytes(&true),
            bytes(&0),
            bytes(&0.0),
            bytes(&"0"),
            bytes(&-1_i64),
            bytes(&u64::MAX),
            bytes(&Ports { plain: Some(1), tls: None }),
            bytes(&Ports { plain: None, tls: Some(1) }),
            bytes(&Check::Port(1)),
            bytes(&Check::Agent(1)),
            bytes(&Check::Http { port: 1 }),
            bytes(&Check::Https { port: 1 }),
        ];
        assert_eq!(all.iter().collect::<BTreeSet<_>>().len(), all.len());
    }
}
