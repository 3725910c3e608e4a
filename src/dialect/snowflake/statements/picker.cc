#include "dialect/snowflake/statements/picker.h"

#include <algorithm>

#include "common/base/ascii.h"
#include "common/types/io.h"
#include "common/types/json/json.h"
#include "dialect/snowflake/statements/json.h"

namespace helios::protocol::snowflake {
namespace {

bool IsFieldOf(const Pick& pick, std::string_view name) {
  return pick.ignores_case ? EqualsIgnoringCase(pick.field, name) : pick.field == name;
}

std::optional<std::string> MemberFor(const Pick& pick, std::string_view json) {
  if (JsonTypeOf(json) != JsonType::kObject) return std::nullopt;
  for (const JsonMember& member : JsonMembers(json)) {
    const Result<std::string> key = JsonUnescape(member.key);
    if (key.ok() && IsFieldOf(pick, *key)) return std::string(member.value);
  }
  return std::nullopt;
}

bool IsIntegerType(Oid type) {
  return type == type_oid::kInt2 || type == type_oid::kInt4 || type == type_oid::kInt8;
}

std::string AsJson(Oid type, const std::string& text) {
  const bool is_number = IsIntegerType(type) || type == type_oid::kNumeric ||
                         type == type_oid::kFloat4 || type == type_oid::kFloat8;
  const bool is_json =
      type == type_oid::kJsonb || type == type_oid::kBool || (is_number && ValidateJson(text).ok());
  return is_json ? text : JsonString(text);
}

}  // namespace

Picker::Picker(std::span<const Pick> picks, const FileRows& rows, FileFormat::Type type,
               std::string file_name)
    : picks_(picks), rows_(rows), type_(type), file_name_(std::move(file_name)) {
  const std::vector<files::Column>& columns = rows.columns();
  for (const Pick& pick : picks) {
    size_t position = pick.position;
    if (pick.kind == Pick::Kind::kField && type != FileFormat::Type::kJson) {
      const auto found = std::ranges::find_if(
          columns, [&](const files::Column& column) { return IsFieldOf(pick, column.name); });
      position = found == columns.end() ? SIZE_MAX : found - columns.begin();
    }
    positions_.push_back(position);
    const bool is_column = pick.kind != Pick::Kind::kFileName && position < columns.size();
    types_.push_back(pick.kind == Pick::Kind::kWholeRow    ? SqlType{type_oid::kJsonb}
                     : pick.kind == Pick::Kind::kRowNumber ? SqlType{type_oid::kInt8}
                     : is_column                           ? columns[position].type
                                                           : SqlType{type_oid::kText});
  }
}

std::string Picker::ObjectOf(const Cells& row) const {
  std::string json = "{";
  for (size_t index = 0; index < row.size(); ++index) {
    const std::optional<std::string>& cell = row[index];
    if (!cell.has_value()) continue;
    const files::Column& column = rows_.columns()[index];
    json += (json.size() > 1 ? "," : "") + JsonString(column.name) + ":" +
            AsJson(column.type.oid, *cell);
  }
  return json + "}";
}

void Picker::Take(const Cells& row, uint64_t row_number, Cells* out) const {
  out->resize(picks_.size());
  for (size_t index = 0; index < picks_.size(); ++index) {
    const Pick& pick = picks_[index];
    std::optional<std::string>& cell = (*out)[index];
    if (pick.kind == Pick::Kind::kFileName) {
      cell = file_name_;
    } else if (pick.kind == Pick::Kind::kRowNumber) {
      cell = std::to_string(row_number);
    } else if (pick.kind == Pick::Kind::kWholeRow) {
      cell = ObjectOf(row);
    } else if (pick.kind == Pick::Kind::kField && type_ == FileFormat::Type::kJson) {
      cell = MemberFor(pick, row[0].value_or("null"));
    } else {
      cell = positions_[index] < row.size() ? row[positions_[index]] : std::nullopt;
    }
  }
}

Status Picker::Convert(size_t pick, Oid to, std::optional<std::string>* cell) const {
  const Oid from = types_[pick].oid;
  if (!cell->has_value() || from == to) return Status::Ok();
  if (to == type_oid::kJsonb || to == type_oid::kJson) {
    // A field of CSV holds the text of a VARIANT.
    const bool is_json =
        type_ == FileFormat::Type::kCsv && picks_[pick].kind != Pick::Kind::kFileName;
    if (!is_json) *cell = AsJson(from, **cell);
    return Status::Ok();
  }
  if (from == type_oid::kJsonb) {
    HELIOS_TRY(*cell, JsonToText(**cell));
    if (!cell->has_value()) return Status::Ok();
  }
  std::string& text = **cell;
  if (to == type_oid::kBytea) text.insert(0, "\\x");
  if (IsIntegerType(to) && text.find_first_of(".eE") != std::string::npos) {
    HELIOS_TRY(const int32_t whole,
               MakeTypmod(type_oid::kNumeric, {gateway::kDecimalDigitsMax, 0}));
    HELIOS_TRY(const Value rounded, ParseTextValue({type_oid::kNumeric, whole}, text, {}));
    HELIOS_TRY(text, FormatTextValue(rounded, {}));
  }
  return Status::Ok();
}

}  // namespace helios::protocol::snowflake
