#include "query/session/session.h"

#include "query/sql/parser/parser.h"

namespace helios::compute {

Result<PreparedPtr> Session::PrepareServerSql(std::string_view text,
                                              std::span<const Oid> parameter_types,
                                              const Placeholders& placeholders) {
  HELIOS_TRY(std::vector<sql::RawStatement> parsed, sql::ParseServerSql(text));
  if (parsed.size() != 1) {
    return Error(ErrorCode::kSyntaxError).Message("exactly one statement is expected here");
  }
  HELIOS_TRY(placeholders.FillIn(*parsed[0].statement));
  return Prepare(std::move(parsed[0].statement), placeholders.Show(text), parameter_types);
}

Status Session::ExecuteTree(sql::ast::StatementPtr statement, std::string text, ResultSink& sink) {
  const auto run = [&]() -> Status {
    HELIOS_TRY(const PreparedPtr prepared, Prepare(std::move(statement), std::move(text), {}));
    PortalPtr portal;
    HELIOS_TRY(Bind(prepared, {}, &portal));
    if (const auto* fields = DescribePortal(*portal)) HELIOS_TRY(sink.OnFields(*fields));
    return Execute(*portal, 0, sink).status();
  };
  const Status status = run();
  const Status ended = EndMessage(sink);
  return status.ok() ? ended : status;
}

}  // namespace helios::compute
