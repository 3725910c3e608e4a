//! The least and the greatest value of a column in each row group, as the file's writer has noted
//! them.

use arrow_array::RecordBatch;
use arrow_schema::DataType;
use parquet::arrow::arrow_reader::statistics::StatisticsConverter;
use parquet::basic::{ColumnOrder, Type};
use parquet::file::metadata::ParquetMetaData;

use crate::columns::Columns;
use crate::error::Result;

/// Whether older writers, too, compared the values as SQL does. They knew signed numbers alone, and
/// compared decimals byte by byte.
fn is_plainly_signed(physical: Type, data_type: &DataType) -> bool {
    matches!(physical, Type::INT32 | Type::INT64) && !data_type.is_unsigned_integer()
}

/// Two columns of the column's type, with one row for each row group; nothing if the bounds are not
/// known, or not to be believed.
pub fn read(
    metadata: &ParquetMetaData,
    columns: &Columns,
    column: usize,
) -> Result<Option<RecordBatch>> {
    let Some(leaf) = columns.leaf(column) else {
        return Ok(None);
    };
    let field = columns.schema().field(column);
    let descriptor = columns.descriptor();
    let physical = descriptor.column(leaf).physical_type();
    let order = metadata.file_metadata().column_order(leaf);
    if physical == Type::INT96 || order == ColumnOrder::UNKNOWN {
        return Ok(None);
    }
    let groups = metadata.row_groups();
    if !is_plainly_signed(physical, field.data_type()) {
        let mut found = groups.iter().filter_map(|g| g.column(leaf).statistics());
        if order == ColumnOrder::UNDEFINED || found.any(|s| s.is_min_max_deprecated()) {
            return Ok(None);
        }
    }
    let converter = StatisticsConverter::from_column_index(leaf, field, descriptor)?;
    let batch = RecordBatch::try_from_iter_with_nullable([
        ("least", converter.row_group_mins(groups)?, true),
        ("greatest", converter.row_group_maxes(groups)?, true),
    ]);
    Ok(batch.ok())
}
