// Reads arbitrary bytes under arbitrary modes; what is read must copy and compare equal.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "common/base/check.h"
#include "dialect/mysql/mysql.h"
#include "query/sql/ast/util.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  if (size == 0) return 0;
  // PIPES_AS_CONCAT, ANSI_QUOTES, NO_BACKSLASH_ESCAPES, HIGH_NOT_PRECEDENCE
  constexpr int kBits[] = {1, 2, 20, 29};
  helios::sql::Modes modes;
  for (int i = 0; i < 4; ++i) modes.bits |= uint64_t{data[0] >> i & 1u} << kBits[i];
  const std::string_view text(reinterpret_cast<const char*>(data) + 1, size - 1);
  const helios::sql::Dialect& dialect = helios::sql::MySql();
  if (const auto normalized = dialect.Normalize(text, modes)) {
    HELIOS_CHECK(normalized->text.size() <= text.size() + normalized->constants.size());
  }
  auto opened = dialect.Open(text, modes, [](const helios::sql::ast::Statement&) {});
  if (!opened.ok()) return 0;
  while (!(*opened)->AtEnd()) {
    const auto next = (*opened)->Next();
    if (!next.ok()) return 0;
    const auto copy = helios::sql::ast::Clone(*next->statement);
    HELIOS_CHECK(helios::sql::ast::Equal(*copy, *next->statement));
  }
  return 0;
}
