#include "query/session/placeholders.h"

#include <fmt/format.h>

#include <charconv>

#include "common/types/text.h"
#include "query/sql/ast/util.h"
#include "query/sql/deparse/deparse.h"

namespace helios::compute {

std::string Placeholders::AddName(std::string_view name) {
  return fmt::format("\"@{}\"", Add(TruncateName(name)));
}

std::string Placeholders::AddConstant(std::string_view text) {
  return fmt::format("'@{}'", Add(text));
}

size_t Placeholders::Add(std::string_view text) {
  texts_.emplace_back(text);
  return texts_.size() - 1;
}

const std::string* Placeholders::Find(std::string_view placeholder) const {
  if (!placeholder.starts_with('@')) return nullptr;
  size_t index = texts_.size();
  const char* const end = placeholder.data() + placeholder.size();
  const bool is_number = std::from_chars(placeholder.data() + 1, end, index).ptr == end;
  return is_number && index < texts_.size() ? &texts_[index] : nullptr;
}

Status Placeholders::FillIn(sql::ast::Statement& statement) const {
  if (texts_.empty()) return Status::Ok();
  for (const std::string& text : texts_) HELIOS_TRY(ValidateUtf8(text));
  sql::ast::WalkTexts(statement, [this](std::string& word) {
    if (const std::string* const text = Find(word)) word = *text;
  });
  return Status::Ok();
}

std::string Placeholders::Show(std::string_view statement) const {
  std::string shown;
  while (true) {
    const size_t open = statement.find_first_of("'\"");
    if (open == std::string_view::npos) break;
    const size_t close = statement.find(statement[open], open + 1);
    if (close == std::string_view::npos) break;
    if (const std::string* const text = Find(statement.substr(open + 1, close - open - 1))) {
      shown += statement.substr(0, open);
      shown += statement[open] == '"' ? QuoteIdentifier(*text) : sql::QuoteLiteral(*text);
    } else {
      shown += statement.substr(0, close + 1);
    }
    statement.remove_prefix(close + 1);
  }
  return shown.append(statement);
}

}  // namespace helios::compute
