// A dialect's routine is one of PL/pgSQL whose body begins with a mark, and with the client's
// definition as comments. So dumps keep it, without a language of its own.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>

namespace helios::sql::dialect {

inline std::string BodyWithSource(std::string_view mark, std::string_view source,
                                  std::string_view code) {
  std::string body = std::string(mark) + "--";
  for (const char c : source) {
    body += c;
    if (c == '\n' || c == '\r') body += "--";
  }
  return body.append("\n").append(code);
}

// Empty: the body has no such mark.
inline std::string SourceInBody(std::string_view mark, std::string_view body) {
  std::string source;
  if (!body.starts_with(mark)) return source;
  body.remove_prefix(mark.size());
  while (body.starts_with("--")) {
    const size_t end = std::min(body.find_first_of("\r\n"), body.size() - 1) + 1;
    source += body.substr(2, end - 2);
    body.remove_prefix(end);
  }
  return source;
}

}  // namespace helios::sql::dialect
