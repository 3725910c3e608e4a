#include "tools/shell/internal/definitions.h"

#include <fmt/format.h>

#include <algorithm>

namespace helios::shell {

std::optional<std::string> FunctionDefinition(Session& session, const std::string& name) {
  const std::string_view type =
      name.find('(') == std::string::npos ? "pg_catalog.regproc" : "pg_catalog.regprocedure";
  const auto found =
      session.Query(fmt::format("SELECT pg_catalog.pg_get_functiondef({}::{}::pg_catalog.oid)",
                                session.Literal(name), type),
                    Session::ErrorStyle::kBrief);
  if (!found || found->rows.empty()) return std::nullopt;
  std::string text = found->rows[0][0].value_or("");
  if (!text.ends_with('\n')) text += '\n';
  return text;
}

std::optional<std::string> ViewDefinition(Session& session, const std::string& name) {
  const auto found = session.Query(
      fmt::format(
          "SELECT c.relkind, pg_catalog.quote_ident(n.nspname) || '.' || "
          "pg_catalog.quote_ident(c.relname), pg_catalog.pg_get_viewdef(c.oid, true), "
          "(SELECT string_agg(substr(o, 1, p) || CASE WHEN pg_catalog.quote_ident(substr(o, p + "
          "1)) = "
          "substr(o, p + 1) THEN substr(o, p + 1) ELSE pg_catalog.quote_literal(substr(o, p + 1)) "
          "END, "
          "', ') FROM pg_catalog.unnest(c.reloptions) o, LATERAL (SELECT strpos(o, '=')) s(p) "
          "WHERE o NOT LIKE 'check\\_option=%'), "
          "(SELECT upper(substr(o, 14)) FROM pg_catalog.unnest(c.reloptions) o "
          "WHERE o LIKE 'check\\_option=%'), n.nspname || '.' || c.relname "
          "FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON n.oid = c.relnamespace "
          "WHERE c.oid = {}::pg_catalog.regclass",
          session.Literal(name)),
      Session::ErrorStyle::kBrief);
  if (!found || found->rows.empty()) return std::nullopt;
  const auto& row = found->rows[0];
  if (row[0] != "v") {
    session.PrintError(fmt::format("\"{}\" is not a view", row[5].value_or("")));
    return std::nullopt;
  }
  std::string text = fmt::format("CREATE OR REPLACE VIEW {}", row[1].value_or(""));
  if (row[3]) text += fmt::format("\n WITH ({})", *row[3]);
  text += " AS\n" + row[2].value_or("");
  if (text.ends_with(';')) text.pop_back();
  if (row[4]) text += fmt::format("\n WITH {} CHECK OPTION", *row[4]);
  return text + "\n";
}

std::string WithLineNumbers(const std::string& definition, bool is_view) {
  std::string numbered;
  std::string_view rest = definition;
  int line = 0;
  while (!rest.empty()) {
    const size_t length = std::min(rest.find('\n'), rest.size() - 1) + 1;
    const std::string_view text = rest.substr(0, length);
    rest.remove_prefix(length);
    const bool begins_body =
        text.starts_with("AS ") || text.starts_with("BEGIN ") || text.starts_with("RETURN ");
    if (line > 0 || is_view || begins_body) ++line;
    numbered += line > 0 ? fmt::format("{:<7} {}", line, text) : fmt::format("{:7} {}", "", text);
  }
  return numbered;
}

}  // namespace helios::shell
