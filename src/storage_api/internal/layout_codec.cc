#include "storage_api/internal/layout_codec.h"

#include <limits>

#include "storage_api/internal/value_codec.h"

namespace helios::hidb {
namespace {

// Whether there are vectors of this type and length, with distances by this metric. Functions for
// distances do not look again.
bool HasVectors(const VectorIndexOptions& options) {
  ann::ElementType type;
  uint32_t dimension_count_max = ann::kDimensionsMax;
  switch (options.type) {
    case type_oid::kVector:
      type = ann::ElementType::kFloat32;
      break;
    case type_oid::kHalfvec:
      type = ann::ElementType::kFloat16;
      break;
    case type_oid::kSparsevec:
      type = ann::ElementType::kSparse;
      dimension_count_max = ann::kSparseDimensionsMax;
      break;
    case type_oid::kBit:
      type = ann::ElementType::kBit;
      dimension_count_max = ann::kBitDimensionsMax;
      break;
    default:
      return false;
  }
  return ann::HasMetric(type, options.metric) && options.dimension_count > 0 &&
         options.dimension_count <= dimension_count_max;
}

}  // namespace

void EncodeLayout(const TableLayout& table, messages::TableLayout* out) {
  out->set_space(table.space);
  for (const ColumnLayout& column : table.columns) {
    messages::ColumnLayout* const to = out->add_columns();
    to->set_id(column.id);
    EncodeType(column.type, column.physical, to->mutable_type());
    if (column.missing.has_value()) EncodeValue(*column.missing, to->mutable_missing());
    to->set_outside_above(column.outside_above);
  }
  for (const uint32_t position : table.key_columns) out->add_key_columns(position);
  out->set_has_segments(table.has_segments);
  out->set_keeps_rows(table.keeps_rows);
  out->set_compression(static_cast<uint32_t>(table.compression));
  for (const SortKeyPart& part : table.sort_key) {
    messages::TableLayout::SortKeyPart* const to = out->add_sort_key();
    to->set_column(part.column);
    to->set_descending(part.descending);
    to->set_nulls_first(part.nulls_first);
  }
}

Result<TableLayout> DecodeLayout(const messages::TableLayout& table, const TypeLookup* types) {
  TableLayout layout;
  layout.space = table.space();
  for (const messages::ColumnLayout& from : table.columns()) {
    ColumnLayout& column = layout.columns.emplace_back();
    if (from.id() > std::numeric_limits<uint16_t>::max()) return Malformed("column");
    column.id = static_cast<uint16_t>(from.id());
    HELIOS_TRY(const TypeForm form, DecodeType(from.type()));
    column.type = form.type;
    column.physical = form.physical;
    if (from.has_missing()) {
      HELIOS_TRY(column.missing, DecodeValue(from.missing(), types));
      if (column.missing->physical() != column.physical) return Malformed("column");
    }
    column.outside_above = from.outside_above();
  }
  for (const uint32_t position : table.key_columns()) {
    if (position >= layout.columns.size()) return Malformed("key");
    layout.key_columns.push_back(position);
  }
  layout.has_segments = table.has_segments();
  layout.keeps_rows = table.keeps_rows();
  HELIOS_TRY(layout.compression, ToEnum(table.compression(), CompressionMode::kArchiveHigh));
  if (table.compression() < static_cast<uint32_t>(CompressionMode::kQueryLow)) {
    return Malformed("compression mode");
  }
  for (const messages::TableLayout::SortKeyPart& part : table.sort_key()) {
    if (part.column() > std::numeric_limits<uint16_t>::max()) return Malformed("sort key");
    layout.sort_key.push_back(
        {static_cast<uint16_t>(part.column()), part.descending(), part.nulls_first()});
  }
  return layout;
}

void EncodeLayout(const IndexLayout& index, messages::IndexLayout* out) {
  out->set_space(index.space);
  out->set_unique(index.unique);
  out->set_nulls_distinct(index.nulls_distinct);
  out->set_inverted(index.inverted);
  for (const IndexPart& part : index.parts) {
    messages::IndexLayout::Part* const to = out->add_parts();
    EncodeType(part.type, part.physical, to->mutable_type());
    to->set_descending(part.descending);
    to->set_nulls_first(part.nulls_first);
    to->set_column(part.column);
    to->set_entry_class(static_cast<uint32_t>(part.entry_class));
  }
  if (index.vector.has_value()) EncodeVectors(*index.vector, out->mutable_vectors());
}

Result<IndexLayout> DecodeLayout(const messages::IndexLayout& index, size_t column_count) {
  IndexLayout layout;
  layout.space = index.space();
  layout.unique = index.unique();
  layout.nulls_distinct = index.nulls_distinct();
  layout.inverted = index.inverted();
  for (const messages::IndexLayout::Part& from : index.parts()) {
    IndexPart& part = layout.parts.emplace_back();
    HELIOS_TRY(const TypeForm form, DecodeType(from.type()));
    part.type = form.type;
    part.physical = form.physical;
    part.descending = from.descending();
    part.nulls_first = from.nulls_first();
    if (from.column() < -1 || from.column() >= static_cast<int64_t>(column_count) ||
        from.entry_class() > std::numeric_limits<uint8_t>::max()) {
      return Malformed("index");
    }
    part.column = from.column();
    part.entry_class = static_cast<EntryClass>(from.entry_class());
  }
  if (index.has_vectors()) {
    HELIOS_TRY(layout.vector, DecodeVectors(index.vectors()));
  }
  return layout;
}

void EncodeVectors(const VectorIndexOptions& options, messages::IndexLayout::Vectors* out) {
  out->set_method(static_cast<uint32_t>(options.method));
  out->set_type(options.type);
  out->set_dimension_count(options.dimension_count);
  out->set_metric(static_cast<uint32_t>(options.metric));
  out->set_m(options.m);
  out->set_ef_construction(options.ef_construction);
  out->set_lists(options.lists);
  out->set_is_on_disk(options.is_on_disk);
  if (!options.is_text()) return;
  out->set_k1(options.k1);
  out->set_b(options.b);
}

Result<VectorIndexOptions> DecodeVectors(const messages::IndexLayout::Vectors& vectors) {
  VectorIndexOptions options;
  HELIOS_TRY(options.method, ToEnum(vectors.method(), VectorIndexOptions::Method::kBm25));
  options.type = vectors.type();
  options.dimension_count = vectors.dimension_count();
  HELIOS_TRY(options.metric, ToEnum(vectors.metric(), ann::Metric::kJaccard));
  options.is_on_disk = vectors.is_on_disk() || options.is_text();
  if (options.is_text()) {
    options.k1 = vectors.k1();
    options.b = vectors.b();
  }
  const bool is_valid =
      options.is_text() ? options.k1 > 0 && options.b >= 0 && options.b <= 1 : HasVectors(options);
  if (!is_valid) return Malformed("vector index");
  options.m = vectors.m();
  options.ef_construction = vectors.ef_construction();
  options.lists = vectors.lists();
  return options;
}

Status DecodeColumns(const TableLayout& table,
                     const google::protobuf::RepeatedField<uint32_t>& columns,
                     const google::protobuf::RepeatedField<uint32_t>& unread_columns,
                     std::vector<uint32_t>* out, std::vector<uint32_t>* unread_out) {
  for (const uint32_t position : columns) {
    if (position != kWriterColumn && position >= table.columns.size()) return Malformed("column");
    out->push_back(position);
  }
  for (const uint32_t position : unread_columns) {
    if (position >= table.columns.size() ||
        table.columns[position].physical != PhysicalType::kVarlen) {
      return Malformed("column");
    }
    unread_out->push_back(position);
  }
  return Status::Ok();
}

}  // namespace helios::hidb
