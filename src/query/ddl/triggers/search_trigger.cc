#include "query/ddl/triggers/search_trigger.h"

#include <algorithm>
#include <string>
#include <vector>

#include "common/catalog/trigger.h"
#include "common/expr/function_registry.h"
#include "common/textsearch/normalizer.h"
#include "common/types/record.h"
#include "query/sql/plan/write_nodes.h"
#include "storage_api/layout.h"

namespace helios::compute {
namespace {

constexpr Oid kByName = 3752, kByColumn = 3753;
constexpr std::string_view kByNameFunction = "tsvector_update_trigger";
constexpr std::string_view kByColumnFunction = "tsvector_update_trigger_column";

Status CheckEvent(const exec::TriggerCall& call) {
  using catalog::Trigger;
  const auto refuse = [](std::string_view message) {
    return Error(ErrorCode::kInternal).Message("tsvector_update_trigger: {}", message).ToStatus();
  };
  if (!call.trigger.Is(Trigger::kEachRow)) return refuse("must be fired for row");
  if (!call.trigger.Is(Trigger::kBefore)) return refuse("must be fired BEFORE event");
  if (call.event != Trigger::kInsert && call.event != Trigger::kUpdate) {
    return refuse("must be fired for INSERT or UPDATE");
  }
  if (call.trigger.arguments.size() < 3) {
    return refuse("arguments must be tsvector_field, ts_config, text_field1, ...)");
  }
  return Status::Ok();
}

// The row that fires the trigger, with its columns by name.
class Row {
 public:
  Row(const catalog::CatalogTypeLookup& lookup, const exec::TriggerCall& call)
      : lookup_(lookup), table_(call.table), fields_(call.new_row.bytes()) {}

  // `what` goes in front of errors.
  Result<size_t> FindColumn(const std::string& name, std::string_view what) const {
    const auto found = std::ranges::find(table_.column_names, name);
    if (found != table_.column_names.end() && !name.empty()) {
      return static_cast<size_t>(found - table_.column_names.begin());
    }
    return Error(ErrorCode::kUndefinedColumn).Message("{}column \"{}\" does not exist", what, name);
  }
  Status RequireType(size_t column, Oid type, std::string_view shown) const {
    if (expr::IsBinaryCoercible(TypeOf(column), type, &lookup_)) return Status::Ok();
    return Error(ErrorCode::kDatatypeMismatch)
        .Message("column \"{}\" is not of {} type", table_.column_names[column], shown);
  }
  const RecordReader::Field& Field(size_t column) const { return fields_.field(column); }

  Result<Value> With(size_t changed, std::string document) const {
    RecordBuilder record(fields_.field_count());
    for (size_t i = 0; i < fields_.field_count(); ++i) {
      Vector value(SqlType{fields_.field(i).type}, table_.layout->columns[i].physical, 1);
      if (i == changed) {
        value.SetString(0, document);
      } else {
        HELIOS_TRY(fields_.Load(i, &value, 0));
      }
      record.AddFrom(value, 0);
    }
    return Value::Bytes({type_oid::kRecord}, std::move(record).Finish());
  }

 private:
  Oid TypeOf(size_t column) const { return table_.layout->columns[column].type.oid; }

  const catalog::CatalogTypeLookup& lookup_;
  const sql::plan::WriteTarget& table_;
  const RecordReader fields_;
};

Result<Oid> ConfigurationOf(const catalog::CatalogTypeLookup& lookup, const Row& row,
                            const exec::TriggerCall& call) {
  const std::string& written = call.trigger.arguments[1];
  if (call.trigger.function == kByName) {
    if (written.find('.') == std::string::npos) {
      return Error(ErrorCode::kInvalidParameterValue)
          .Message("text search configuration name \"{}\" must be schema-qualified", written);
    }
    return lookup.ResolveName(type_oid::kRegconfig, written);
  }
  HELIOS_TRY(const size_t column, row.FindColumn(written, "configuration "));
  HELIOS_TRY(row.RequireType(column, type_oid::kRegconfig, "regconfig"));
  if (row.Field(column).is_null) {
    return Error(ErrorCode::kNullNotAllowed)
        .Message("configuration column \"{}\" must not be null", written);
  }
  Oid oid = kInvalidOid;
  std::memcpy(&oid, row.Field(column).bytes.data(), sizeof(oid));
  return oid;
}

}  // namespace

std::optional<Oid> FindSearchTrigger(std::string_view schema, std::string_view name) {
  if (!schema.empty() && schema != "pg_catalog") return std::nullopt;
  if (name == kByNameFunction) return kByName;
  if (name == kByColumnFunction) return kByColumn;
  return std::nullopt;
}

std::string_view SearchTriggerName(Oid function) {
  if (function == kByName) return kByNameFunction;
  return function == kByColumn ? kByColumnFunction : std::string_view();
}

Result<Value> FireSearchTrigger(const catalog::CatalogTypeLookup& lookup,
                                const exec::TriggerCall& call) {
  HELIOS_TRY(CheckEvent(call));
  const std::vector<std::string>& arguments = call.trigger.arguments;
  const Row row(lookup, call);
  HELIOS_TRY(const size_t search, row.FindColumn(arguments[0], "tsvector "));
  HELIOS_TRY(row.RequireType(search, type_oid::kTsvector, "tsvector"));
  HELIOS_TRY(const Oid oid, ConfigurationOf(lookup, row, call));
  textsearch::Normalizer normalizer;
  HELIOS_TRY(const auto* const configuration, normalizer.RequireConfiguration(oid, &lookup));
  std::vector<textsearch::PlacedWord> words;
  uint32_t place = 0;
  for (size_t i = 2; i < arguments.size(); ++i) {
    HELIOS_TRY(const size_t column, row.FindColumn(arguments[i], ""));
    HELIOS_TRY(row.RequireType(column, type_oid::kText, "a character"));
    if (row.Field(column).is_null) continue;
    normalizer.AppendWords(*configuration, row.Field(column).bytes, &place, &words);
  }
  HELIOS_TRY(std::string document, textsearch::MakeDocument(std::move(words)));
  return row.With(search, std::move(document));
}

}  // namespace helios::compute
