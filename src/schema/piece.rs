//! What a piece declares, and the language of its `use` that follows from that.

use std::borrow::Cow;

use super::problem::quoted;
use super::{Schema, Shape, ShapeId, Slot, Type, value};
use crate::syntax::{Document, Node, Prop, Value};

/// How deep `schemas/language.kdl` nests `block`.
const DEPTH: usize = 2;

/// A value that a piece of topology takes from the `use` that brings it in.
#[derive(Clone, Debug)]
pub struct Parameter<'d> {
    /// Its name.
    pub name: &'d str,
    /// What its value must be.
    pub ty: Type,
    /// What it means.
    pub doc: &'d str,
    /// Its value if it is not set.
    pub default: Option<Value<'d>>,
    /// Whether `use` must set it.
    pub required: bool,
    /// Whether it can have several values, in a node of its own.
    pub many: bool,
    /// Whether each of them keeps its position when the list is edited.
    pub stable: bool,
    /// The only texts that it can have; empty: any.
    pub choices: Vec<&'d str>,
}

/// What a `use` can hold, or a node inside it.
#[derive(Clone, Debug)]
pub struct Block<'d> {
    /// The name of the node.
    pub word: &'d str,
    /// What the piece calls the list of these nodes, or the only one.
    pub variable: &'d str,
    /// What it means.
    pub doc: &'d str,
    /// At most one in its parent.
    pub once: bool,
    /// At least one in its parent.
    pub required: bool,
    /// Its arguments, in order.
    pub arguments: Vec<Parameter<'d>>,
    /// Its properties.
    pub parameters: Vec<Parameter<'d>>,
    /// The nodes inside it.
    pub blocks: Vec<Self>,
}

fn text<'d>(node: Node<'d>, key: &str) -> Option<&'d str> {
    node.prop(key)?.value().as_str()
}

fn is(node: Node<'_>, key: &str) -> bool {
    node.prop(key).and_then(|prop| prop.value().as_bool()).unwrap_or(false)
}

impl<'d> Parameter<'d> {
    fn of(node: Node<'d>) -> Option<Self> {
        let ty = match text(node, "type").unwrap_or("string") {
            word @ ("host" | "network" | "secret") => Type::of_word(&format!("ref:{word}")),
            "scalar" => Some(Type::Setting),
            word => Type::of_word(word),
        };
        Some(Self {
            name: value::name(node.arg(0)?).ok()?,
            // A mistake in the declaration is reported at its place, and not as an unknown property of the `use`.
            ty: ty.unwrap_or(Type::Scalar),
            doc: text(node, "doc").unwrap_or_default(),
            default: node.prop("default").map(Prop::value),
            required: node.is("argument") || is(node, "required"),
            many: is(node, "many"),
            stable: is(node, "stable"),
            choices: node.children().flat_map(Node::args).filter_map(Value::as_str).collect(),
        })
    }

    /// What a node sets it to: as a property, or as a list inside it.
    pub fn written<'a>(&self, node: Node<'a>) -> Vec<Value<'a>> {
        let list = self.list(node).into_iter().flat_map(Node::args);
        node.prop(self.name).map(Prop::value).into_iter().chain(list).collect()
    }

    /// The node inside this one that lists its values.
    pub fn list<'a>(&self, node: Node<'a>) -> Option<Node<'a>> {
        self.many.then(|| node.children().find(|child| child.is(self.name)))?
    }

    fn slot(&self) -> Slot {
        let of_type = Schema::builtin().types.iter().find(|known| known.ty == self.ty);
        let written = |value: Value<'_>| value.as_str().map_or_else(|| value.raw().to_owned(), quoted);
        let choices: Vec<String> = self.choices.iter().copied().map(quoted).collect();
        let doc = if choices.is_empty() {
            self.doc.to_owned()
        } else {
            format!("{} Values: {}.", self.doc, choices.join(", ")).trim_start().to_owned()
        };
        Slot {
            name: self.name.to_owned().into(),
            ty: self.ty,
            doc: doc.into(),
            default: self.default.map(written).map(Cow::Owned),
            example: of_type.and_then(|known| known.example).map(Cow::Borrowed),
            required: self.required && !self.many,
            ..Slot::default()
        }
    }
}

impl<'d> Block<'d> {
    /// What the `use` of a piece can hold; `None`: the text has no `piece`.
    pub fn of_piece(document: &'d Document) -> Option<Self> {
        let node = document.nodes().find(|node| node.is("piece"))?;
        Some(Self { doc: node.arg(0).and_then(Value::as_str).unwrap_or_default(), ..Self::of("use", node, 0) })
    }

    fn of(word: &'d str, node: Node<'d>, depth: usize) -> Self {
        let all = |word: &'static str| node.children().filter(move |child| child.is(word));
        let inner = |node: Node<'d>| Some(Self::of(value::name(node.arg(0)?).ok()?, node, depth + 1));
        Self {
            word,
            variable: text(node, "as").unwrap_or(word),
            doc: text(node, "doc").unwrap_or_default(),
            once: is(node, "once"),
            required: is(node, "required"),
            arguments: all("argument").filter_map(Parameter::of).collect(),
            parameters: all("parameter").filter_map(Parameter::of).collect(),
            blocks: all("block").filter(|_| depth < DEPTH).filter_map(inner).collect(),
        }
    }

    /// Adds its shape, and those inside it.
    fn add_to(&self, shapes: &mut Vec<Shape>, parent: ShapeId) -> Option<()> {
        let slots = |of: &[Parameter<'_>]| of.iter().map(Parameter::slot).collect();
        let shape = add(shapes, parent, (self.word, self.doc), slots(&self.arguments), slots(&self.parameters))?;
        (shape.once, shape.required) = (self.once, self.required);
        let id = shape.id;
        for parameter in self.parameters.iter().filter(|parameter| parameter.many) {
            let values = Slot { name: "value".into(), many: true, required: true, ..parameter.slot() };
            add(shapes, id, (parameter.name, parameter.doc), vec![values], Vec::new())?;
        }
        self.blocks.iter().try_for_each(|block| block.add_to(shapes, id))
    }
}

/// Adds a node that can come once; `None` if there are too many.
fn add<'s>(
    shapes: &'s mut Vec<Shape>,
    parent: ShapeId,
    (word, doc): (&str, &str),
    args: Vec<Slot>,
    props: Vec<Slot>,
) -> Option<&'s mut Shape> {
    let id = ShapeId(u16::try_from(shapes.len()).ok()?);
    let outer = &mut shapes[usize::from(parent.0)];
    outer.children.to_mut().push(id);
    let path = if outer.is_document() { word.to_owned() } else { format!("{}/{word}", outer.path) };
    let mut example = word.to_owned();
    example.extend(args.iter().flat_map(|slot| [" ", slot.example()]));
    example.extend(props.iter().filter(|slot| slot.required).flat_map(|slot| [" ", &*slot.name, "=", slot.example()]));
    shapes.push(Shape {
        id,
        word: word.to_owned().into(),
        path: path.into(),
        doc: doc.to_owned().into(),
        args: args.into(),
        props: props.into(),
        children: Cow::default(),
        parent,
        once: true,
        required: false,
        release: None,
        example: example.into(),
    });
    shapes.last_mut()
}

impl Schema {
    /// The language of `use` for the piece with this name.
    #[must_use]
    pub fn of_piece(name: &str, declared: &Block<'_>) -> Self {
        let builtin = Self::builtin();
        let document = builtin.document();
        let mut shapes = vec![Shape { children: Cow::default(), ..document.clone() }];
        declared.add_to(&mut shapes, document.id);
        if let (Some(known), Some(own)) = (builtin.child(document, "use"), shapes.get_mut(1)) {
            own.args.clone_from(&known.args);
            own.props = [&*known.props, &*own.props].concat().into();
            own.example = format!("use {} name=\"db\"", quoted(name)).into();
        }
        let mut everywhere = Vec::new();
        if let (Some(known), Ok(id)) = (builtin.child(document, "allow"), u16::try_from(shapes.len()).map(ShapeId)) {
            shapes.push(Shape { id, ..known.clone() });
            everywhere.push(id);
        }
        Self { shapes: shapes.into(), everywhere: everywhere.into(), pages: &[], types: builtin.types }
    }

    /// The language of `use` for a piece of hacc.
    #[must_use]
    pub fn of_standard_piece(name: &str) -> Option<Self> {
        // Their declaration comes first, and is the smaller part.
        Self::of_piece_text(name, crate::pieces::named(name)?.split_inclusive("\n}\n").next()?)
    }

    /// The language of `use` for the piece with this text.
    #[must_use]
    pub fn of_piece_text(name: &str, text: &str) -> Option<Self> {
        let mut sources = crate::source::SourceMap::new();
        let id = sources.add(format!("{name}.kdl"), text)?;
        let (document, _) = crate::syntax::read(sources.get(id));
        Some(Self::of_piece(name, &Block::of_piece(&document)?))
    }
}
