#include "protocol/drda/sqlca.h"

#include <algorithm>
#include <utility>

#include "dialect/db2/errors/errors.h"
#include "protocol/drda/values.h"
#include "query/sql/lexer/lexer.h"

namespace helios::protocol::drda {
namespace {

constexpr size_t kMessageBytesMax = 2000;

// Cut between two characters.
std::string AsToken(std::string text) {
  size_t end = std::min(text.size(), kMessageBytesMax);
  while (end > 0 && (text[end] & 0xc0) == 0x80) --end;
  text.resize(end);
  std::ranges::replace(text, kTokenEnd, ' ');
  return text;
}

}  // namespace

Sqlca SqlcaOf(const Status& status) {
  const ErrorInfo& info = status.info();
  const auto [sqlcode, sqlstate] = sql::dialect::db2::SqlcodeOf(status);
  Sqlca sqlca{sqlcode, std::string(sqlstate), info.message};
  std::string& message = sqlca.message;
  if (!info.detail.empty() || !info.hint.empty()) message += ".";
  if (!info.detail.empty()) message += " " + info.detail;
  if (!info.hint.empty()) message += " " + info.hint;
  message = AsToken(message);
  if (sqlca.sqlstate.starts_with("23")) {
    std::string first = AsToken(sql::dialect::SwapCase(info.constraint));
    std::string second = AsToken(sql::dialect::SwapCase(info.table));
    if (info.code == ErrorCode::kCheckViolation) std::swap(first, second);
    sqlca.tokens = first + kTokenEnd + second + kTokenEnd;
  }
  return sqlca;
}

Sqlca EndOfRows(uint64_t fetched_rows) {
  return {.sqlcode = 100, .sqlstate = "02000", .fetched_rows = fetched_rows};
}

std::string EncodeText(std::string_view text) { return BytesOf(text.size(), 2).append(text); }
std::string EncodeTextPair(std::string_view text) { return EncodeText(text) + EncodeText(""); }

std::string EncodeSqlca(const Sqlca& sqlca, ByteOrder order) {
  constexpr size_t kWarningFlagCount = 11;
  std::string bytes = kIsThere + BytesOf(sqlca.sqlcode, 4, order) + sqlca.sqlstate;
  bytes += kProductId;
  bytes += kIsThere;
  for (const uint64_t count : {sqlca.fetched_rows >> 32, sqlca.fetched_rows, sqlca.changed_rows,
                               sqlca.changed_rows >> 32, uint64_t{0}, uint64_t{0}}) {
    bytes += BytesOf(count, 4, order);
  }
  bytes.append(kWarningFlagCount, ' ');
  // No name of the database, and no diagnostics.
  return bytes + EncodeText("") + EncodeTextPair(sqlca.tokens + sqlca.message) + kIsNull;
}

}  // namespace helios::protocol::drda
