// The values that a request has for the markers of its SQL.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "dialect/snowflake/statements/tokens.h"
#include "protocol/gateway/query_run.h"

namespace helios::protocol::snowflake {

struct Bind {
  Oid type = kInvalidOid;  // kInvalidOid: its place gives the type.
  bool is_array = false;   // The statement runs once for each value. Otherwise there is one.
  std::vector<std::optional<std::string>> values;  // As PostgreSQL reads the type.
};
// By "1", "2", ..., or by name.
using Binds = std::map<std::string, Bind, std::less<>>;

// `json`: the request's "bindings", checked. 22023 for an unknown type.
Result<Binds> DecodeBinds(std::string_view json);

struct BoundStatement : SubstitutedText {
  std::vector<gateway::Parameters> lists;
};
// Takes the values for one statement's `?`, `:1` and `:name`. IDENTIFIER(?) becomes the name.
// Where a statement cannot have parameters, `writes_out` makes literals of all of them.
// `position` counts the `?` of a text's statements. 22023 or 42P02 when the values do not fit.
Result<BoundStatement> BindStatement(std::string_view sql, const Binds& binds, bool writes_out,
                                     size_t* position);

}  // namespace helios::protocol::snowflake
