use std::borrow::Cow;

use super::problem::quoted;
use super::{Schema, Shape, ShapeId, Slot, Type};

/// A value that a piece of topology takes from the `use` that brings it in.
#[derive(Clone, Debug)]
pub struct Parameter {
    /// Its name.
    pub name: String,
    /// What its value must be.
    pub ty: Type,
    /// What it means.
    pub doc: String,
    /// Its default, as it is written.
    pub default: Option<String>,
    /// Whether `use` must set it.
    pub required: bool,
    /// Whether it can have several values, in a node of its own.
    pub many: bool,
}

impl Schema {
    /// The language in which `use` has these parameters. `name` is that of the piece, and `doc` what it is.
    #[must_use]
    pub fn of_piece(name: &str, doc: &str, parameters: &[Parameter]) -> Self {
        let builtin = Self::builtin();
        let (document, word) = (builtin.document(), "use");
        let known = builtin.child(document, word).map(|shape| (shape.args.clone(), shape.props.clone()));
        let (args, mut props) = known.unwrap_or_default();
        let shape = |id: u16, word: &str, parent: u16| Shape {
            id: ShapeId(id),
            word: word.to_owned().into(),
            path: word.to_owned().into(),
            doc: doc.to_owned().into(),
            args: Cow::default(),
            props: Cow::default(),
            children: Cow::default(),
            parent: ShapeId(parent),
            once: true,
            required: false,
            release: None,
            example: format!("use {} name=\"db\"", quoted(name)).into(),
        };
        let mut lists = Vec::new();
        for parameter in parameters {
            let slot = builtin.slot(parameter);
            if parameter.many {
                let id = u16::try_from(lists.len()).unwrap_or(u16::MAX).saturating_add(2);
                let args = vec![Slot { name: "value".into(), many: true, required: true, ..slot.clone() }].into();
                lists.push(Shape { doc: slot.doc.clone(), args, ..shape(id, &parameter.name, 1) });
            }
            props.to_mut().push(slot);
        }
        let allow = u16::try_from(lists.len()).unwrap_or(u16::MAX).saturating_add(2);
        let children = lists.iter().map(|shape| shape.id).collect();
        let own = Shape { args, props, children, once: false, ..shape(1, word, 0) };
        let mut shapes = vec![Shape { children: vec![own.id].into(), ..document.clone() }, own];
        shapes.extend(lists);
        let mut everywhere = Vec::new();
        if let Some(known) = builtin.child(document, "allow") {
            let known = Shape { args: known.args.clone(), props: known.props.clone(), ..shape(allow, "allow", 0) };
            shapes.push(Shape { once: false, ..known });
            everywhere.push(ShapeId(allow));
        }
        Self { shapes: shapes.into(), everywhere: everywhere.into(), pages: &[], types: builtin.types }
    }

    fn slot(&self, parameter: &Parameter) -> Slot {
        let of_type = self.types.iter().find(|known| known.ty == parameter.ty);
        Slot {
            name: parameter.name.clone().into(),
            ty: parameter.ty,
            doc: parameter.doc.clone().into(),
            default: parameter.default.clone().map(Cow::Owned),
            example: of_type.and_then(|known| known.example).map(Cow::Borrowed),
            required: parameter.required && !parameter.many,
            ..Slot::default()
        }
    }
}
