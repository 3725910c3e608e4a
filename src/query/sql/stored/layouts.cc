#include "query/sql/stored/layouts.h"

#include "common/catalog/index_methods.h"
#include "common/catalog/vector_opclasses.h"
#include "common/types/io.h"
#include "query/sql/inverted_index.h"
#include "query/sql/plan/walk.h"
#include "query/sql/planner.h"
#include "query/sql/stored/collation_keys.h"
#include "query/sql/stored/shard_key.h"
#include "query/sql/stored/sort_key.h"
#include "query/sql/vector_index.h"
#include "storage_api/outside_values.h"

namespace helios::sql {

namespace {

// The line that a column's storage draws, its own or its type's.
uint32_t OutsideAbove(const catalog::Column& column) {
  const TypeInfo* const type = FindType(column.type.oid);
  switch (column.storage != 0 || type == nullptr ? column.storage : type->storage) {
    case 'p':
      return hidb::kNeverOutside;
    case 'm':
      return hidb::kMainOutsideBytesMin;
    default:
      return hidb::kOutsideBytesMin;
  }
}

}  // namespace

uint32_t PositionOfColumn(const catalog::Table& table, int16_t number) {
  uint32_t position = 0;
  for (const catalog::Column& column : table.columns) {
    if (column.dropped) continue;
    if (column.number == number) return position;
    ++position;
  }
  return ~uint32_t{0};
}

std::shared_ptr<const hidb::TableLayout> BuildTableLayout(const catalog::Table& table,
                                                          const PlannerContext& context) {
  // As FormatTextValue wrote it, whatever the session's settings are.
  TextFormat stored;
  stored.lookup = context.lookup;
  auto layout = std::make_shared<hidb::TableLayout>();
  layout->space = table.storage_id;
  const auto format = table.options.find("storage_format");
  layout->has_segments = format == table.options.end() || format->second != "ROW";
  layout->keeps_rows = format == table.options.end() || format->second != "HCC";
  if (const auto mode = table.options.find("compression_mode"); mode != table.options.end()) {
    layout->compression = FindCompressionMode(mode->second).value_or(CompressionMode::kQueryLow);
  }
  layout->sort_key = SortKeyOf(table);
  for (const catalog::Column& column : table.columns) {
    if (column.dropped) continue;
    hidb::ColumnLayout item;
    item.id = static_cast<uint16_t>(column.number);
    item.type = plan::WithoutDomains(column.type, *context.lookup);
    item.physical = PhysicalTypeOf(column.type.oid, context.lookup);
    if (item.physical == PhysicalType::kVarlen) item.outside_above = OutsideAbove(column);
    if (column.missing_text.has_value()) {
      auto value = ParseTextValue(column.type, *column.missing_text, stored);
      if (value.ok()) item.missing = std::move(value).value();
    }
    layout->columns.push_back(std::move(item));
  }
  for (int16_t number : table.primary_key) {
    layout->key_columns.push_back(PositionOfColumn(table, number));
    layout->columns[layout->key_columns.back()].outside_above = hidb::kNeverOutside;
  }
  layout->shards = MakeShardMap(table, *context.lookup);
  if (layout->shards == nullptr) return layout;
  for (const int16_t number : ShardKeyOf(table)) {
    layout->shard_columns.push_back(PositionOfColumn(table, number));
  }
  return layout;
}

std::shared_ptr<const hidb::IndexLayout> BuildIndexLayout(const catalog::Index& index,
                                                          const catalog::Table& table,
                                                          const PlannerContext& context) {
  auto layout = std::make_shared<hidb::IndexLayout>();
  layout->space = index.storage_id;
  layout->unique = index.unique;
  layout->nulls_distinct = index.nulls_distinct;
  const catalog::IndexMethod& method = catalog::MethodOf(index);
  layout->inverted = method.kind == catalog::IndexKind::kInverted;
  for (const catalog::IndexKey& key : index.keys) {
    hidb::IndexPart part;
    part.type = key.type;
    if (key.column != 0) {
      if (const catalog::Column* column = table.FindColumn(key.column)) part.type = column->type;
      part.column = static_cast<int32_t>(PositionOfColumn(table, key.column));
    }
    if (KeyCollation(*context.snapshot, table, index, key) != nullptr) {
      part.type = {type_oid::kText};
      part.column = -1;
    }
    part.type = plan::WithoutDomains(part.type, *context.lookup);
    part.physical = PhysicalTypeOf(part.type.oid, context.lookup);
    part.descending = key.descending;
    part.nulls_first = key.nulls_first;
    if (layout->inverted) {
      const EntryOpclass* const opclass =
          FindEntryOpclass(index.method, key.opclass, part.type.oid, context.lookup);
      HELIOS_CHECK(opclass != nullptr);  // It was made with this one.
      part.entry_class = opclass->entry_class;
    }
    layout->parts.push_back(part);
  }
  if (method.is_vector()) {
    // It was made with these options.
    auto options = VectorOptionsOf(index, layout->parts[0].type, context.lookup);
    HELIOS_CHECK(options.ok());
    layout->vector = std::move(options).value();
  }
  return layout;
}

}  // namespace helios::sql
