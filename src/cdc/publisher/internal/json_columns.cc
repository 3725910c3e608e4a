#include "cdc/publisher/internal/json_columns.h"

#include <string_view>

#include "common/base/json_writer.h"
#include "common/catalog/objects.h"

namespace helios::publisher {

namespace {

Result<std::string> JsonValueOf(Oid type, const Value& value, const Wal2JsonOptions& options,
                                const ValueWriter& values) {
  if (value.is_null()) return std::string("null");
  HELIOS_TRY(std::string text, values.Text(value));
  if (type == type_oid::kBool) return std::string(text == "t" ? "true" : "false");
  if (IsNumberType(type) && !options.quotes_numbers) {
    // JSON has neither NaN nor infinities.
    return text == "NaN" || text.ends_with("Infinity") ? std::string("null") : text;
  }
  const bool has_mark = type == type_oid::kBytea && text.starts_with("\\x");
  return JsonString(std::string_view(text).substr(has_mark ? 2 : 0));
}

std::string JsonTypeOf(SqlType type, const Wal2JsonOptions& options, const ValueWriter& values) {
  if (options.has_typmods || options.format_version == 2) {
    std::string name = values.TypeName(options.has_typmods ? type : SqlType{type.oid});
    // A name in quotes is a JSON string as it is.
    const bool is_quoted = name.starts_with('"') && name.find('"', 1) == name.size() - 1;
    return JsonString(is_quoted ? name.substr(1, name.size() - 2) : name);
  }
  if (const TypeInfo* info = FindType(type.oid)) return JsonString(info->name);
  const catalog::UserType* user = values.snapshot().FindUserType(type.oid);
  if (user == nullptr) return JsonString("unknown");
  return JsonString((user->oid == type.oid ? "" : "_") + user->name);
}

}  // namespace

Result<std::vector<JsonColumn>> JsonColumnsOf(const compute::Change& change, ColumnSet set,
                                              const Wal2JsonOptions& options,
                                              const ValueWriter& values) {
  std::vector<JsonColumn> columns;
  for (size_t i = 0; i < change.table->columns.size(); ++i) {
    const compute::ChangedColumn& column = change.table->columns[i];
    const Value* value = nullptr;
    if (set == ColumnSet::kNewRow) {
      if (IsUnchanged(change, i)) continue;
      value = &change.new_row[i];
    } else if (set == ColumnSet::kIdentity) {
      if (!column.is_identity) continue;
      value = &change.old_row[i];
      if (value->is_null() && options.format_version == 1) continue;
    } else if (!column.is_key) {
      continue;
    }
    JsonColumn& shown = columns.emplace_back();
    shown.name = JsonString(column.name);
    shown.type = JsonTypeOf(column.type, options, values);
    shown.type_oid = std::to_string(column.type.oid);
    shown.position = std::to_string(column.number);
    shown.optional = column.not_null ? "false" : "true";
    if (value != nullptr) {
      HELIOS_TRY(shown.value, JsonValueOf(column.type.oid, *value, options, values));
    }
  }
  return columns;
}

}  // namespace helios::publisher
