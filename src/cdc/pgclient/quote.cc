#include "cdc/pgclient/quote.h"

namespace helios::pgclient {
namespace {

std::string Enclose(std::string_view text, char quote, bool doubles_backslashes) {
  std::string quoted(1, quote);
  for (const char c : text) {
    if (c == quote || (doubles_backslashes && c == '\\')) quoted += c;
    quoted += c;
  }
  quoted += quote;
  return quoted;
}

}  // namespace

std::string QuoteName(std::string_view name) { return Enclose(name, '"', false); }

std::string QuoteName(std::string_view schema, std::string_view name) {
  return QuoteName(schema) + "." + QuoteName(name);
}

std::string QuoteText(std::string_view text) {
  const bool has_backslash = text.find('\\') != std::string_view::npos;
  return (has_backslash ? "E" : "") + Enclose(text, '\'', has_backslash);
}

std::string QuoteReplicationText(std::string_view text) { return Enclose(text, '\'', false); }

}  // namespace helios::pgclient
