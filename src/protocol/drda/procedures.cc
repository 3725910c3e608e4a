// The procedures of SYSIBM that JDBC's DatabaseMetaData calls. Each is a query over the table of
// the same name, which DB2's dialect has. There are no catalogs, so that argument narrows nothing.
#include <fmt/format.h>

#include <utility>

#include "common/base/ascii.h"
#include "common/types/text.h"
#include "protocol/drda/own_statements.h"

namespace helios::protocol::drda {
namespace {

// A condition for an argument. NULL stands for all.
std::string Matching(std::string_view column, const WireValue& pattern) {
  if (pattern.kind == WireValue::Kind::kNull) return "";
  return fmt::format(" AND {} LIKE {} ESCAPE '\\'", column, QuoteText(pattern.text));
}

std::string Equal(std::string_view column, const WireValue& name) {
  if (name.kind == WireValue::Kind::kNull) return "";
  return fmt::format(" AND {} = {}", column, QuoteText(name.text));
}

std::string Listing(std::string_view table, const std::string& conditions, std::string_view order) {
  return fmt::format("SELECT * FROM sysibm.{} WHERE TRUE{} ORDER BY {}", table, conditions, order);
}

// The last argument, options, may ask for other lists.
std::string TablesQuery(const std::vector<WireValue>& in) {
  const auto asks = [&](std::string_view option) {
    return in[4].text.find(option) != std::string::npos;
  };
  if (asks("GETCATALOGS=1")) return "SELECT '' AS table_cat FROM sysibm.sysdummy1 WHERE FALSE";
  if (asks("GETTABLETYPES=1")) {
    return "SELECT * FROM (VALUES 'SYSTEM TABLE', 'TABLE', 'VIEW') AS t(table_type)";
  }
  if (asks("GETSCHEMAS=")) {
    return fmt::format(
        "SELECT schemaname AS table_schem, CAST(NULL AS VARCHAR(128)) AS table_catalog "
        "FROM syscat.schemata WHERE TRUE{} ORDER BY 1",
        asks("GETSCHEMAS=2") ? Matching("schemaname", in[1]) : "");
  }
  std::string conditions = Matching("table_schem", in[1]) + Matching("table_name", in[2]);
  // A list of types, each in quotes.
  if (in[3].kind != WireValue::Kind::kNull && in[3].text != "%") {
    conditions +=
        fmt::format(" AND LOCATE('''' || table_type || '''', {}) > 0", QuoteText(in[3].text));
  }
  return Listing("sqltables", conditions, "table_type, table_schem, table_name");
}

// An empty name of a table stands for all.
std::string ForeignKeysQuery(const std::vector<WireValue>& in) {
  std::string conditions = Equal("pktable_schem", in[1]) + Equal("fktable_schem", in[4]);
  if (!in[2].text.empty()) conditions += Equal("pktable_name", in[2]);
  if (!in[5].text.empty()) conditions += Equal("fktable_name", in[5]);
  return Listing("sqlforeignkeys", conditions,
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

Result<std::string> QueryOfCall(const OwnStatement& call,
                                const std::vector<WireValue>& parameters) {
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
  if (is("metadata", 0)) return CapabilitiesQuery();
  if (is("sqltables", 5)) return TablesQuery(in);
  if (is("sqlforeignkeys", 7)) return ForeignKeysQuery(in);
  if (is("sqlcolumns", 5)) {
    return Listing("sqlcolumns",
                   Matching("table_schem", in[1]) + Matching("table_name", in[2]) +
                       Matching("column_name", in[3]),
                   "table_schem, table_name, ordinal_position");
  }
  if (is("sqlprimarykeys", 4)) {
    return Listing("sqlprimarykeys", Equal("table_schem", in[1]) + Equal("table_name", in[2]),
                   "column_name");
  }
  if (is("sqlstatistics", 6)) {
    return Listing("sqlstatistics",
                   Equal("table_schem", in[1]) + Equal("table_name", in[2]) +
                       (in[3].text == "0" ? " AND NOT non_unique" : ""),
                   "non_unique, index_name, ordinal_position");
  }
  if (is("sqlgettypeinfo", 2)) {
    return Listing("sqltypeinfo", in[0].text == "0" ? "" : Equal("data_type", in[0]), "data_type");
  }
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("the procedure SYSIBM.{} with {} arguments is not supported",
               AsciiUpper(call.procedure), in.size());
}

}  // namespace helios::protocol::drda
