#include "query/session/session.h"

#include "query/sql/parser/parser.h"

namespace helios::compute {

Result<PreparedPtr> Session::PrepareServerSql(std::string_view text,
                                              std::span<const Oid> parameter_types) {
  HELIOS_TRY(std::vector<sql::RawStatement> parsed, sql::ParseServerSql(text));
  if (parsed.size() != 1) {
    return Error(ErrorCode::kSyntaxError).Message("exactly one statement is expected here");
  }
  return Prepare(std::move(parsed[0].statement), std::string(text), parameter_types);
}

}  // namespace helios::compute
