#include "dialect/mysql/parser/own_statements.h"

#include <charconv>

#include "common/base/ascii.h"
#include "dialect/common/parser/statement_nodes.h"
#include "dialect/mysql/parser/readers.h"
#include "dialect/mysql/parser/statement_text.h"

namespace helios::sql::mysql {
namespace {

// Longer texts are not looked at.
constexpr size_t kOwnBytesMax = 200;

bool TakeNumber(TokenReader* reader, uint64_t* number) {
  if (!reader->Next()) return false;
  const std::string_view token = reader->token();
  const auto [end, error] = std::from_chars(token.data(), token.data() + token.size(), *number);
  return error == std::errc() && end == token.data() + token.size();
}

}  // namespace

std::optional<ShowConditions> FindShowConditions(std::string_view text) {
  TokenReader reader(text);
  if (text.size() > kOwnBytesMax || !reader.Take("SHOW")) return {};
  ShowConditions show;
  show.counts = reader.Take("COUNT");
  if (show.counts && (!reader.Take("(") || !reader.Take("*") || !reader.Take(")"))) return {};
  show.errors_only = reader.Take("ERRORS");
  if (!show.errors_only && !reader.Take("WARNINGS")) return {};
  if (!show.counts && reader.Take("LIMIT")) {
    if (!TakeNumber(&reader, &show.limit)) return {};
    if (reader.Take(",")) {
      show.offset = show.limit;
      if (!TakeNumber(&reader, &show.limit)) return {};
    }
  }
  return reader.AtEnd() ? std::optional(show) : std::nullopt;
}

std::string LocalFileOf(std::string_view text, size_t index) {
  TokenReader reader(text);
  while (reader.Next()) {
    if (!reader.Take("LOCAL") || !reader.Take("INFILE") || !reader.Next()) continue;
    if (index-- > 0) continue;
    std::string_view quoted = reader.token();
    if (quoted.size() < 2 || (quoted[0] != '\'' && quoted[0] != '"')) return {};
    quoted = quoted.substr(1, quoted.size() - 2);
    std::string name;
    for (size_t i = 0; i < quoted.size(); ++i) {
      if (quoted[i] == '\\' && i + 1 < quoted.size()) ++i;
      name.push_back(quoted[i]);
    }
    return name;
  }
  return {};
}

bool IsUnlimitedQuery(std::string_view text) {
  const std::string first = FirstWord(text);
  if (first != "SELECT" && first != "WITH") return false;
  TokenReader reader(text);
  int depth = 0;
  while (reader.Next()) {
    depth += (reader.token() == "(" ? 1 : 0) - (reader.token() == ")" ? 1 : 0);
    if (depth == 0 && EqualsIgnoringCase(reader.token(), "limit")) return false;
  }
  return true;
}

ast::StatementPtr MakeUse(std::string database) {
  return MakePerform(
      dialect::MakeCall({kSchema, "use_database"}, -1, dialect::MakeText(std::move(database), -1)));
}

ast::StatementPtr MakeFieldList(std::string table) {
  return dialect::MakeSelectAll({.name = std::move(table)});
}

}  // namespace helios::sql::mysql
