// The procedures of SYSIBM that JDBC's DatabaseMetaData calls. Each is a query over the table of
// the same name, which DB2's dialect has. There are no catalogs, so that argument narrows nothing.
#include <fmt/format.h>

#include <utility>

#include "common/base/ascii.h"
#include "common/types/text.h"
#include "protocol/drda/own_statements.h"

namespace helios::protocol::drda {
namespace {

// The conditions that the arguments of a call stand for. NULL stands for all.
class Conditions {
 public:
  // `condition` has one parameter.
  Conditions& Add(std::string_view condition, const WireValue& value) {
    if (value.kind == WireValue::Kind::kNull) return *this;
    sql_ += fmt::format(" AND {}", condition);
    parameters_.push_back({WireValue::Kind::kText, value.text});
    return *this;
  }
  Conditions& Matching(std::string_view column, const WireValue& pattern) {
    return Add(fmt::format("{} LIKE ? ESCAPE '\\'", column), pattern);
  }
  Conditions& Equal(std::string_view column, const WireValue& name) {
    return Add(fmt::format("{} = ?", column), name);
  }

  // `head` ends in a condition.
  CallQuery Behind(std::string_view head, std::string_view order) const {
    return {fmt::format("{}{} ORDER BY {}", head, sql_, order), parameters_};
  }
  CallQuery Listing(std::string_view table, std::string_view order,
                    std::string_view own = "TRUE") const {
    return Behind(fmt::format("SELECT * FROM sysibm.{} WHERE {}", table, own), order);
  }

 private:
  std::string sql_;
  std::vector<WireValue> parameters_;
};

// The last argument, options, may ask for other lists.
CallQuery TablesQuery(const std::vector<WireValue>& in) {
  const auto asks = [&](std::string_view option) {
    return in[4].text.find(option) != std::string::npos;
  };
  if (asks("GETCATALOGS=1")) return {"SELECT '' AS table_cat FROM sysibm.sysdummy1 WHERE FALSE"};
  if (asks("GETTABLETYPES=1")) {
    return {"SELECT * FROM (VALUES 'SYSTEM TABLE', 'TABLE', 'VIEW') AS t(table_type)"};
  }
  Conditions conditions;
  if (asks("GETSCHEMAS=")) {
    if (asks("GETSCHEMAS=2")) conditions.Matching("schemaname", in[1]);
    return conditions.Behind(
        "SELECT schemaname AS table_schem, CAST(NULL AS VARCHAR(128)) AS table_catalog "
        "FROM syscat.schemata WHERE TRUE",
        "1");
  }
  conditions.Matching("table_schem", in[1]).Matching("table_name", in[2]);
  // A list of types, each in quotes.
  if (in[3].kind != WireValue::Kind::kNull && in[3].text != "%") {
    conditions.Add("LOCATE('''' || table_type || '''', ?) > 0", in[3]);
  }
  return conditions.Listing("sqltables", "table_type, table_schem, table_name");
}

// An empty name of a table stands for all.
CallQuery ForeignKeysQuery(const std::vector<WireValue>& in) {
  Conditions conditions;
  conditions.Equal("pktable_schem", in[1]).Equal("fktable_schem", in[4]);
  if (!in[2].text.empty()) conditions.Equal("pktable_name", in[2]);
  if (!in[5].text.empty()) conditions.Equal("fktable_name", in[5]);
  return conditions.Listing("sqlforeignkeys",
                            "pktable_schem, pktable_name, fktable_schem, fktable_name, key_seq");
}

std::string CapabilitiesQuery() {
  constexpr std::pair<std::string_view, std::string_view> kCapabilities[] = {
#define HELIOS_DRDA_CAPABILITY(name, value) {name, value},
#include "protocol/drda/capabilities.def"
#undef HELIOS_DRDA_CAPABILITY
  };
  std::string query;
  for (const auto& [name, value] : kCapabilities) {
    query += fmt::format("{} {} AS {}", query.empty() ? "SELECT" : ",", value, name);
  }
  return query + " FROM sysibm.sysdummy1";
}

}  // namespace

Result<CallQuery> QueryOfCall(const OwnStatement& call, const std::vector<WireValue>& parameters) {
  std::vector<WireValue> in;
  in.reserve(call.arguments.size());
  size_t next = 0;
  for (const std::optional<WireValue>& argument : call.arguments) {
    in.push_back(argument.has_value() ? *argument : parameters[next++]);
    HELIOS_TRY(ValidateUtf8(in.back().text));
  }
  const auto is = [&](std::string_view name, size_t count) {
    return call.procedure == name && in.size() == count;
  };
  if (is("metadata", 0)) return CallQuery{CapabilitiesQuery()};
  if (is("sqltables", 5)) return TablesQuery(in);
  if (is("sqlforeignkeys", 7)) return ForeignKeysQuery(in);
  if (is("sqlcolumns", 5)) {
    return Conditions()
        .Matching("table_schem", in[1])
        .Matching("table_name", in[2])
        .Matching("column_name", in[3])
        .Listing("sqlcolumns", "table_schem, table_name, ordinal_position");
  }
  if (is("sqlprimarykeys", 4)) {
    return Conditions()
        .Equal("table_schem", in[1])
        .Equal("table_name", in[2])
        .Listing("sqlprimarykeys", "column_name");
  }
  if (is("sqlstatistics", 6)) {
    return Conditions()
        .Equal("table_schem", in[1])
        .Equal("table_name", in[2])
        .Listing("sqlstatistics", "non_unique, index_name, ordinal_position",
                 in[3].text == "0" ? "NOT non_unique" : "TRUE");
  }
  if (is("sqlgettypeinfo", 2)) {
    Conditions conditions;
    if (in[0].text != "0") conditions.Add("data_type = CAST(? AS INTEGER)", in[0]);
    return conditions.Listing("sqltypeinfo", "data_type");
  }
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("the procedure SYSIBM.{} with {} arguments is not supported",
               AsciiUpper(call.procedure), in.size());
}

}  // namespace helios::protocol::drda
