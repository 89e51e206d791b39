//! The values of a `use`, as the variables of its piece.

use std::collections::BTreeMap;
use std::sync::Arc;

use minijinja::Value;
use minijinja::value::{Enumerator, Object, ValueKind};

use crate::schema::Block;
use crate::source::Span;
use crate::syntax::{self, Node};

/// A variable, or a field of a block.
#[derive(Clone, Debug, Default)]
struct Field {
    value: Value,
    /// Where it was written; of a list, each item. Empty for a default and a calculated value.
    places: Vec<Span>,
    /// Whether it is a parameter with `many=#true`.
    is_many: bool,
}

/// Named values: those of a block, or all that a place in a piece can use.
#[derive(Clone, Debug)]
pub(super) struct Scope {
    fields: BTreeMap<String, Field>,
    /// The first argument of the block, or else its name.
    pub span: Span,
}

impl Object for Scope {
    fn get_value(self: &Arc<Self>, key: &Value) -> Option<Value> {
        Some(self.fields.get(key.as_str()?)?.value.clone())
    }

    fn enumerate(self: &Arc<Self>) -> Enumerator {
        Enumerator::Values(self.fields.keys().map(Value::from).collect())
    }
}

/// A name as an expression writes it.
pub(super) fn identifier(name: &str) -> String {
    name.replace('-', "_")
}

/// Whether this is no value.
pub(super) fn is_unset(value: &Value) -> bool {
    value.is_none() || value.is_undefined()
}

/// The items, if this is a list.
pub(super) fn items(value: &Value) -> Option<impl Iterator<Item = Value> + use<>> {
    matches!(value.kind(), ValueKind::Seq | ValueKind::Iterable).then(|| value.try_iter().ok())?
}

/// A value of KDL for expressions.
pub(super) fn converted(value: syntax::Value<'_>) -> Value {
    (value.as_str().map(Value::from))
        .or_else(|| value.as_bool().map(Value::from))
        .or_else(|| value.as_integer().map(|whole| i64::try_from(whole).map_or_else(|_| whole.into(), Value::from)))
        .unwrap_or_else(|| value.raw().replace('_', "").parse::<f64>().ok().into())
}

impl Scope {
    /// The values of a node that was checked against this declaration.
    pub fn of(declared: &Block<'_>, node: Node<'_>) -> Self {
        let mut fields = BTreeMap::new();
        let arguments = declared.arguments.iter().zip(node.args().map(|value| vec![value]));
        for (parameter, written) in arguments.chain(declared.parameters.iter().map(|of| (of, of.written(node)))) {
            let places: Vec<Span> = written.iter().map(|value| value.span()).collect();
            let mut values = written.into_iter().chain(parameter.default.filter(|_| places.is_empty())).map(converted);
            let value = if parameter.many { values.collect() } else { values.next().into() };
            fields.insert(identifier(parameter.name), Field { value, places, is_many: parameter.many });
        }
        for block in &declared.blocks {
            let nodes = node.children().filter(|child| child.is(block.word));
            let inner: Vec<Self> = nodes.map(|child| Self::of(block, child)).collect();
            let places = inner.iter().map(|of| of.span).collect();
            let mut values = inner.into_iter().map(Value::from_object);
            let value = if block.once { values.next().into() } else { values.collect() };
            fields.insert(identifier(block.variable), Field { value, places, is_many: false });
        }
        Self { fields, span: node.arg(0).map_or(node.name_span(), syntax::Value::span) }
    }

    /// Adds or replaces a variable.
    pub fn set(&mut self, name: &str, value: Value, place: Option<Span>) {
        let place = place.or_else(|| Some(value.downcast_object_ref::<Self>()?.span));
        self.fields.insert(identifier(name), Field { value, places: place.into_iter().collect(), is_many: false });
    }

    /// Gives each position of a list the item that `order` names.
    pub fn reorder(&mut self, name: &str, order: &[usize]) {
        let Some(field) = self.fields.get_mut(&identifier(name)).filter(|field| field.is_many && order.len() > 1)
        else {
            return;
        };
        field.value = order.iter().map(|n| field.value.get_item_by_index(*n).unwrap_or_default()).collect();
        field.places = order.iter().filter_map(|n| field.places.get(*n).copied()).collect();
    }

    /// The value at `memory`, `on.2` or `user.password`, and where it was written. `None`: there is no such path.
    pub fn path(&self, path: &str) -> Option<(Value, Option<Span>)> {
        let mut steps = path.split('.');
        let mut field = self.fields.get(&identifier(steps.next()?))?.clone();
        for step in steps {
            field = if let Ok(number) = step.parse::<usize>() {
                field.item(number.checked_sub(1)?)
            } else if let Some(block) = field.value.downcast_object_ref::<Self>() {
                block.fields.get(&identifier(step))?.clone()
            } else if field.value.kind() == ValueKind::Map || is_unset(&field.value) {
                Field { value: field.value.get_attr(&identifier(step)).unwrap_or_default(), ..Field::default() }
            } else {
                return None;
            };
        }
        let field = if field.is_many { field.item(0) } else { field };
        Some((field.value, field.places.first().copied()))
    }
}

impl Field {
    /// A single value stands for all.
    fn item(self, index: usize) -> Self {
        let Some(mut all) = items(&self.value) else { return self };
        let index = if self.value.len() == Some(1) { 0 } else { index };
        let places = self.places.get(index).copied().into_iter().collect();
        Self { value: all.nth(index).unwrap_or_default(), places, is_many: false }
    }
}
