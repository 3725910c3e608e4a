#include "cdc/pgclient/options.h"

#include <libpq-fe.h>

#include <memory>

namespace helios::pgclient {
namespace {

using ParsedOptions = std::unique_ptr<PQconninfoOption, decltype(&PQconninfoFree)>;

// Most of libpq's complaints quote a piece of the string. Only these quote a keyword alone.
Status ConninfoError(std::string_view complaint) {
  while (complaint.ends_with('\n')) complaint.remove_suffix(1);
  if (complaint.starts_with("invalid connection option") ||
      complaint.starts_with("invalid URI query parameter")) {
    return Error(ErrorCode::kSyntaxError)
        .Message("invalid connection string syntax: {}", complaint);
  }
  return Error(ErrorCode::kSyntaxError)
      .Message("invalid connection string syntax")
      .Hint("Write \"host=name dbname=name user=name\" or \"postgresql://user@host/database\".");
}

}  // namespace

Result<Options> ParseConninfo(std::string_view conninfo) {
  char* complaint = nullptr;
  const ParsedOptions parsed(PQconninfoParse(std::string(conninfo).c_str(), &complaint),
                             PQconninfoFree);
  if (parsed == nullptr) {
    Status error = ConninfoError(complaint == nullptr ? "" : complaint);
    PQfreemem(complaint);
    return error;
  }
  Options options;
  for (const PQconninfoOption* option = parsed.get(); option->keyword != nullptr; ++option) {
    if (option->val != nullptr) options.emplace_back(option->keyword, option->val);
  }
  return options;
}

std::string FormatConninfo(const Options& options) {
  std::string text;
  for (const auto& [keyword, value] : options) {
    if (!text.empty()) text += ' ';
    text += keyword + "='";
    for (const char c : value) {
      if (c == '\'' || c == '\\') text += '\\';
      text += c;
    }
    text += '\'';
  }
  return text;
}

std::string_view FindOption(const Options& options, std::string_view keyword) {
  std::string_view found;
  for (const auto& [name, value] : options) {
    if (name == keyword) found = value;
  }
  return found;
}

std::vector<Keyword> Keywords() {
  const ParsedOptions parsed(PQconninfoParse("", nullptr), PQconninfoFree);
  HELIOS_CHECK(parsed != nullptr);
  std::vector<Keyword> keywords;
  for (const PQconninfoOption* option = parsed.get(); option->keyword != nullptr; ++option) {
    const std::string_view marks = option->dispchar;
    keywords.push_back({.name = option->keyword,
                        .is_secret = marks.find('*') != std::string_view::npos,
                        .is_internal = marks.find('D') != std::string_view::npos});
  }
  return keywords;
}

}  // namespace helios::pgclient
