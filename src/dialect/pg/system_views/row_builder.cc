#include "dialect/pg/system_views/row_builder.h"

#include <algorithm>

#include "common/types/array.h"

namespace helios::compute {

size_t NeverNullCount(const catalog::SystemTable& table) {
  if (table.is_view) return 0;
  const auto varies = [](const catalog::SystemColumn& column) {
    const TypeInfo* type = FindType(column.type.oid);
    const bool is_vector =
        column.type.oid == type_oid::kInt2Vector || column.type.oid == type_oid::kOidVector;
    return !is_vector && (type == nullptr || type->length <= 0);
  };
  return static_cast<size_t>(std::ranges::find_if(table.columns, varies) - table.columns.begin());
}

SystemRowBuilder::SystemRowBuilder(const catalog::SystemTable& table,
                                   std::span<const uint32_t> columns,
                                   std::span<const std::pair<uint32_t, Value>> equal)
    : table_(table), outputs_(table.columns.size(), -1), set_in_(columns.size()) {
  const size_t never_null_count = NeverNullCount(table);
  for (uint32_t output = 0; output < columns.size(); ++output) {
    const uint32_t column = columns[output];
    const SqlType& type = table.columns[column].type;
    types_.push_back(type);
    defaults_.push_back(column >= never_null_count                          ? Default::kNull
                        : PhysicalTypeOf(type.oid) == PhysicalType::kVarlen ? Default::kEmpty
                                                                            : Default::kZero);
    if (outputs_[column] >= 0) {
      copies_.emplace_back(outputs_[column], output);
    } else {
      outputs_[column] = static_cast<int>(output);
    }
  }
  for (const auto& [column, value] : equal) {
    if (value.is_null()) {
      wants_nothing_ = true;
    } else if (value.physical() == PhysicalType::kInt32) {
      wanted_.emplace_back(column, static_cast<Oid>(value.As<int32_t>()));
    } else if (table.columns[column].type.oid == type_oid::kName &&
               IsStringType(value.type().oid) && value.type().oid != type_oid::kBpchar) {
      wanted_names_.emplace_back(column, value.bytes());
    }
  }
}

bool SystemRowBuilder::Wants(std::string_view column, Oid value) const {
  return Wanted(column).value_or(value) == value;
}

std::optional<Oid> SystemRowBuilder::Wanted(std::string_view column) const {
  for (const auto& [index, wanted] : wanted_) {
    if (table_.columns[index].name == column) return wanted;
  }
  return std::nullopt;
}

std::optional<std::string_view> SystemRowBuilder::WantedName(std::string_view column) const {
  for (const auto& [index, wanted] : wanted_names_) {
    if (table_.columns[index].name == column) return wanted;
  }
  return std::nullopt;
}

void SystemRowBuilder::CountFromZero() {
  for (size_t output = 0; output < types_.size(); ++output) {
    const Oid type = types_[output].oid;
    if (type == type_oid::kInt8 || type == type_oid::kFloat8) defaults_[output] = Default::kZero;
  }
}

// Names that share a slot take the next free one.
int SystemRowBuilder::FindOutput(const char* column, size_t slot) {
  for (size_t tried = 0; tried < std::size(known_) && known_[slot].name != nullptr; ++tried) {
    if (known_[slot].name == column) return known_[slot].output;
    slot = (slot + 1) % std::size(known_);
  }
  const std::string_view name = column;
  auto found = std::ranges::find(table_.columns, name, &catalog::SystemColumn::name);
  HELIOS_CHECK(found != table_.columns.end());
  const auto newer =
      std::ranges::find(found + 1, table_.columns.end(), name, &catalog::SystemColumn::name);
  if (is_version_18 && newer != table_.columns.end()) found = newer;
  known_[slot] = {column, outputs_[found - table_.columns.begin()]};
  return known_[slot].output;
}

void SystemRowBuilder::BeginRow() {
  if (chunks_.empty() || row_ == kVectorRowsMax) {
    chunks_.emplace_back(types_);
    row_ = 0;
  }
  in_row_ = true;
  ++row_count_;
}

void SystemRowBuilder::SetValue(size_t column_index, const Value& value) {
  if (!in_row_) BeginRow();
  const int output = outputs_[column_index];
  if (output < 0) return;
  set_in_[output] = row_count_;
  value.Store(&chunks_.back().column(output), row_);
}

void SystemRowBuilder::End() {
  if (!in_row_) BeginRow();
  Chunk& chunk = chunks_.back();
  for (size_t output = 0; output < types_.size(); ++output) {
    if (set_in_[output] == row_count_) continue;
    Vector& vector = chunk.column(output);
    switch (defaults_[output]) {
      case Default::kNull:
        vector.SetNull(row_);
        break;
      case Default::kZero:
        SetNumber(0, &vector);
        break;
      case Default::kEmpty:
        vector.SetString(row_, "");
        break;
    }
  }
  for (const auto& [from, to] : copies_) {
    chunk.column(to).CopyFrom(row_, chunk.column(from), row_);
  }
  chunk.SetRowCount(++row_);
  in_row_ = false;
}

namespace {

// Vectors have subscripts from 0.
std::string Finish(const ArrayBuilder& builder, size_t value_count, const SqlType& type) {
  const bool is_vector = type.oid == type_oid::kInt2Vector || type.oid == type_oid::kOidVector;
  return is_vector ? builder.Finish({static_cast<int32_t>(value_count)}, {0}) : builder.Finish();
}

}  // namespace

std::string SystemRowBuilder::EncodeList(const std::vector<int16_t>& values, const SqlType& type) {
  ArrayBuilder builder(type_oid::kInt2);
  for (const int16_t value : values) builder.AddFixed(value);
  return Finish(builder, values.size(), type);
}
std::string SystemRowBuilder::EncodeList(const std::vector<Oid>& values, const SqlType& type) {
  ArrayBuilder builder(type_oid::kOid);
  for (const Oid value : values) builder.AddFixed(value);
  return Finish(builder, values.size(), type);
}
std::string SystemRowBuilder::EncodeList(const std::vector<std::string>& values,
                                         const SqlType& type) {
  ArrayBuilder builder(type_oid::kText);
  for (const std::string& value : values) builder.AddBytes(value);
  return Finish(builder, values.size(), type);
}

}  // namespace helios::compute
