#include "storage_api/internal/chunk_codec.h"

#include <algorithm>
#include <cstring>
#include <numeric>
#include <string>
#include <utility>

#include "common/types/numeric/scaled.h"
#include "storage_api/scan_columns.h"

namespace helios::hidb {
namespace {

// A row's entry is a number of 16 bits.
constexpr size_t kEntriesMax = size_t{1} << 16;

bool HasBit(const std::string& bits, size_t index) {
  return !bits.empty() && (static_cast<uint8_t>(bits[index / 8]) >> (index % 8) & 1) != 0;
}

// The first `count` values that a vector shows.
void EncodeValues(const Vector& vector, size_t count, messages::Column* out) {
  std::string* const values = out->mutable_values();
  std::string* const nulls = out->mutable_nulls();
  const auto note_null = [&](size_t row) {
    if (nulls->empty()) nulls->resize((count + 7) / 8, '\0');
    (*nulls)[row / 8] = static_cast<char>((*nulls)[row / 8] | 1 << (row % 8));
  };
  if (vector.physical() == PhysicalType::kVarlen) {
    out->mutable_lengths()->Reserve(static_cast<int>(count));
    for (size_t row = 0; row < count; ++row) {
      if (vector.IsNull(row)) {
        note_null(row);
        out->add_lengths(0);
        continue;
      }
      const std::string_view value = vector.View(row);
      values->append(value);
      out->add_lengths(static_cast<uint32_t>(value.size()));
    }
    return;
  }
  const size_t width = PhysicalWidth(vector.physical());
  if (vector.kind() == VectorKind::kFlat && vector.validity().AllValid()) {
    values->assign(vector.RawData(), count * width);
    return;
  }
  values->resize(count * width);
  for (size_t row = 0; row < count; ++row) {
    // What lies in the place of a NULL is nobody's business.
    if (vector.IsNull(row)) {
      note_null(row);
      continue;
    }
    std::memcpy(values->data() + row * width, vector.RawData() + vector.Position(row) * width,
                width);
  }
}

Status DecodeFixed(const messages::Column& column, size_t count, Vector* out) {
  const size_t width = PhysicalWidth(out->physical());
  const std::string& values = column.values();
  if (values.size() != count * width) return Malformed("column");
  if (out->physical() == PhysicalType::kBool &&
      std::ranges::any_of(values, [](char value) { return static_cast<uint8_t>(value) > 1; })) {
    return Malformed("boolean");
  }
  std::memcpy(out->RawData(), values.data(), values.size());
  return Status::Ok();
}

Status DecodeVarlen(messages::Column& column, size_t count, Content content, Vector* out) {
  if (static_cast<size_t>(column.lengths_size()) != count) return Malformed("column");
  const uint64_t byte_count =
      std::accumulate(column.lengths().begin(), column.lengths().end(), uint64_t{0});
  if (byte_count != column.values().size()) return Malformed("column");
  const auto bytes = std::make_shared<const std::string>(std::move(*column.mutable_values()));
  std::string_view rest = *bytes;
  auto* const to = out->Data<StringRef>();
  for (size_t row = 0; row < count; ++row) {
    const std::string_view value = rest.substr(0, column.lengths(static_cast<int>(row)));
    rest.remove_prefix(value.size());
    to[row] = StringRef(value);
    if (content != Content::kPlain && !HasBit(column.nulls(), row)) {
      HELIOS_TRY(CheckContent(content, value));
    }
  }
  out->ReferenceHeap(bytes);
  return Status::Ok();
}

}  // namespace

void ChunkEncoder::Encode(const Chunk& chunk, messages::FilteredResultSet* out) {
  out->set_row_count(static_cast<uint32_t>(chunk.row_count()));
  entries_.resize(std::max(entries_.size(), chunk.column_count()));
  for (size_t i = 0; i < chunk.column_count(); ++i) {
    const Vector& vector = chunk.column(i);
    messages::Column* const column = out->add_columns();
    EncodeType(vector.type(), vector.physical(), column->mutable_type());
    if (vector.is_constant()) {
      column->set_form(messages::Column::CONSTANT);
      EncodeValues(vector, 1, column);
      continue;
    }
    if (vector.entry_count() == 0) {
      EncodeValues(vector, chunk.row_count(), column);
      continue;
    }
    column->set_form(messages::Column::DICTIONARY);
    column->set_entry_count(vector.entry_count());
    column->set_entry_numbers(vector.selection()->data(),
                              chunk.row_count() * sizeof(SelectionIndex));
    std::shared_ptr<const void> entries = vector.dictionary();
    column->set_same_entries(entries == entries_[i]);
    if (column->same_entries()) continue;
    EncodeValues(vector.Entries(), vector.entry_count(), column);
    entries_[i] = std::move(entries);
  }
}

ChunkDecoder::ChunkDecoder(const ScanRequest& request)
    : columns_(OutputOf(request)), takes_scaled_(request.takes_scaled), entries_(columns_.size()) {
  const TypeLookup* const lookup =
      request.context == nullptr ? nullptr : request.context->text_format.lookup;
  for (size_t i = 0; i < columns_.size(); ++i) {
    const bool is_unread = i < request.columns.size() &&
                           std::ranges::find(request.unread_columns, request.columns[i]) !=
                               request.unread_columns.end();
    // Nobody looks into values in stored form but the writer, who knows that form.
    contents_.push_back(is_unread ? Content::kPlain : ContentOf(columns_[i].type.oid, lookup));
  }
}

Status ChunkDecoder::Decode(messages::FilteredResultSet& message, Chunk* out) {
  *out = Chunk();
  const size_t row_count = message.row_count();
  if (row_count > kVectorRowsMax) return Malformed("answer");
  if (row_count == 0) return Status::Ok();
  if (static_cast<size_t>(message.columns_size()) != columns_.size()) return Malformed("answer");
  for (size_t i = 0; i < columns_.size(); ++i) {
    Vector column;
    HELIOS_TRY(DecodeColumn(i, row_count, *message.mutable_columns(static_cast<int>(i)), &column));
    out->AddColumn(std::move(column));
  }
  out->SetRowCount(row_count);
  return Status::Ok();
}

Status ChunkDecoder::DecodeColumn(size_t index, size_t row_count, messages::Column& column,
                                  Vector* out) {
  const TypeForm& wanted = columns_[index];
  SqlType type = {column.type().oid(), column.type().typmod()};
  HELIOS_TRY(const PhysicalType physical, ToEnum(column.type().physical(), PhysicalType::kVarlen));
  if (physical != wanted.physical) {
    // Numerics that were scaled have the scale in their type.
    const bool is_scaled = takes_scaled_ && wanted.type.oid == type_oid::kNumeric &&
                           type.oid == type_oid::kNumeric && physical == PhysicalType::kInt64;
    if (!is_scaled) return Malformed("column");
    const int32_t scale = ScaleOf(Vector(type, physical, 1));
    if (scale < 0 || scale > kScaledScaleMax || type != ScaledType(scale)) {
      return Malformed("scale");
    }
  } else if (type.oid != wanted.type.oid) {
    return Malformed("column");
  }
  const bool is_dictionary = column.form() == messages::Column::DICTIONARY;
  size_t count = row_count;
  if (column.form() == messages::Column::CONSTANT) count = 1;
  if (is_dictionary) count = column.entry_count();
  if (count == 0 || count > kEntriesMax) return Malformed("column");

  Entries& entries = entries_[index];
  if (!column.same_entries()) {
    if (!column.nulls().empty() && column.nulls().size() != (count + 7) / 8) {
      return Malformed("column");
    }
    Vector values(type, physical, count);
    HELIOS_TRY(physical == PhysicalType::kVarlen
                   ? DecodeVarlen(column, count, contents_[index], &values)
                   : DecodeFixed(column, count, &values));
    for (size_t row = 0; !column.nulls().empty() && row < count; ++row) {
      if (HasBit(column.nulls(), row)) values.SetNull(row);
    }
    if (!is_dictionary) {
      if (column.form() == messages::Column::CONSTANT) values.MakeConstant();
      *out = std::move(values);
      return Status::Ok();
    }
    entries = {std::move(values), static_cast<uint32_t>(count)};
  }
  if (!is_dictionary || entries.count != count ||
      column.entry_numbers().size() != row_count * sizeof(SelectionIndex)) {
    return Malformed("column");
  }
  auto numbers = std::make_shared<Selection>(row_count);
  std::memcpy(numbers->data(), column.entry_numbers().data(), column.entry_numbers().size());
  if (std::ranges::any_of(*numbers, [count](SelectionIndex entry) { return entry >= count; })) {
    return Malformed("column");
  }
  *out = Vector::OfEntries(entries.values, entries.count, std::move(numbers));
  return Status::Ok();
}

}  // namespace helios::hidb
