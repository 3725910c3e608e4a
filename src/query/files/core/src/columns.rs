//! The columns of a file, counted in one way everywhere.
//!
//! The library leaves out what has no values when it makes Arrow's columns, and counts it when it
//! reads them. So the schema is put right once: then a column has the same number in both.

use std::sync::Arc;

use arrow_schema::{DataType, Field, FieldRef, Fields, Schema, TimeUnit};
use parquet::arrow::{
    parquet_to_arrow_field_levels, parquet_to_arrow_schema, FieldLevels, ProjectionMask,
};
use parquet::basic::{ConvertedType, LogicalType, Repetition, Type as Physical};
use parquet::schema::types::{SchemaDescriptor, Type, TypePtr};

use crate::error::{unsupported, Result};

/// What Arrow's types do not tell of a column.
#[repr(C)]
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Meaning {
    Plain = 0,
    Uuid = 1,
    Json = 2,
    /// The library drops a part of the values.
    Interval = 3,
}

pub struct Columns {
    descriptor: SchemaDescriptor,
    schema: Schema,
    meanings: Vec<Meaning>,
    /// The library takes the columns' types from `schema`.
    has_hints: bool,
}

/// A text is checked for UTF-8 only where it is marked as such.
fn is_text(field: &Type) -> bool {
    let info = field.get_basic_info();
    matches!(
        info.converted_type(),
        ConvertedType::ENUM | ConvertedType::JSON
    ) || matches!(
        info.logical_type_ref(),
        Some(LogicalType::Enum | LogicalType::Json)
    )
}

fn as_text(field: &TypePtr) -> Result<TypePtr> {
    let info = field.get_basic_info();
    let text = Type::primitive_type_builder(info.name(), Physical::BYTE_ARRAY)
        .with_repetition(info.repetition())
        .with_converted_type(ConvertedType::UTF8)
        .build()?;
    Ok(Arc::new(text))
}

/// Without groups that have no members: they have no values in the file.
fn with_values(field: &TypePtr) -> Result<Option<TypePtr>> {
    let Type::GroupType { basic_info, fields } = field.as_ref() else {
        let is_text = is_text(field) && field.get_physical_type() == Physical::BYTE_ARRAY;
        return Ok(Some(if is_text {
            as_text(field)?
        } else {
            field.clone()
        }));
    };
    let mut members = Vec::with_capacity(fields.len());
    for member in fields {
        members.extend(with_values(member)?);
    }
    let group = Type::GroupType {
        basic_info: basic_info.clone(),
        fields: members,
    };
    let is_empty = group.get_fields().is_empty();
    Ok((!is_empty).then(|| Arc::new(group)))
}

fn meaning_of(field: &Type) -> Meaning {
    let info = field.get_basic_info();
    match (info.logical_type_ref(), info.converted_type()) {
        (Some(LogicalType::Uuid), _) => Meaning::Uuid,
        (Some(LogicalType::Json), _) | (_, ConvertedType::JSON) => Meaning::Json,
        (_, ConvertedType::INTERVAL) => Meaning::Interval,
        _ => Meaning::Plain,
    }
}

/// Timestamps of INT96 in microseconds: in nanoseconds, 64 bits reach from 1677 to 2262 alone.
/// `leaves`: the physical types of the values, in the order of the file.
fn with_micros(data_type: &DataType, leaves: &mut dyn Iterator<Item = Physical>) -> DataType {
    let mut inner = |field: &FieldRef| -> FieldRef {
        let inner_type = with_micros(field.data_type(), leaves);
        Arc::new(Field::clone(field).with_data_type(inner_type))
    };
    match data_type {
        DataType::Struct(fields) => DataType::Struct(fields.iter().map(inner).collect()),
        DataType::List(field) => DataType::List(inner(field)),
        DataType::Map(field, is_sorted) => DataType::Map(inner(field), *is_sorted),
        _ => match (leaves.next(), data_type) {
            (Some(Physical::INT96), DataType::Timestamp(_, zone)) => {
                DataType::Timestamp(TimeUnit::Microsecond, zone.clone())
            }
            _ => data_type.clone(),
        },
    }
}

impl Columns {
    pub fn new(descriptor: &SchemaDescriptor) -> Result<Columns> {
        let root = descriptor.root_schema();
        let mut fields = Vec::new();
        let mut meanings = Vec::new();
        for field in root.get_fields() {
            if let Some(found) = with_values(field)? {
                fields.push(found);
                meanings.push(meaning_of(field));
            }
        }
        let descriptor = SchemaDescriptor::new(Arc::new(Type::GroupType {
            basic_info: root.get_basic_info().clone(),
            fields,
        }));
        // Without the schema that Arrow's own writers add: it would bring more types.
        let mut schema = parquet_to_arrow_schema(&descriptor, None)?;
        let mut physical = descriptor.columns().iter().map(|leaf| leaf.physical_type());
        let has_hints = physical.clone().any(|leaf| leaf == Physical::INT96);
        if has_hints {
            let all = DataType::Struct(schema.fields().clone());
            if let DataType::Struct(fields) = with_micros(&all, &mut physical) {
                schema = Schema::new(fields);
            }
        }
        if schema.fields().len() != meanings.len() {
            return Err(unsupported("its columns are nested oddly".to_string()));
        }
        Ok(Columns {
            descriptor,
            schema,
            meanings,
            has_hints,
        })
    }

    pub fn descriptor(&self) -> &SchemaDescriptor {
        &self.descriptor
    }

    pub fn schema(&self) -> &Schema {
        &self.schema
    }

    pub fn meaning(&self, column: usize) -> Meaning {
        self.meanings.get(column).copied().unwrap_or(Meaning::Plain)
    }

    /// Where the values of a column without parts lie among those of all columns.
    pub fn leaf(&self, column: usize) -> Option<usize> {
        let field = self.descriptor.root_schema().get_fields().get(column)?;
        if !field.is_primitive() || field.get_basic_info().repetition() == Repetition::REPEATED {
            return None;
        }
        (0..self.descriptor.num_columns())
            .find(|&leaf| self.descriptor.get_column_root_idx(leaf) == column)
    }

    /// How the library reads the columns with these numbers; nothing if there is no such column.
    pub fn levels(&self, columns: &[u32]) -> Result<Option<FieldLevels>> {
        if columns.iter().any(|&c| c as usize >= self.meanings.len()) {
            return Ok(None);
        }
        let roots = columns.iter().map(|&column| column as usize);
        let mask = ProjectionMask::roots(&self.descriptor, roots);
        let hints: Option<&Fields> = self.has_hints.then(|| self.schema.fields());
        Ok(Some(parquet_to_arrow_field_levels(
            &self.descriptor,
            mask,
            hints,
        )?))
    }
}
