#include "dialect/common/parser/syntax.h"

#include <algorithm>

#include "common/base/check.h"

namespace helios::sql::dialect {

Syntax::Syntax(const Tables& tables, const Hooks& hooks_in) : hooks(hooks_in) {
  const auto role_of = [this](Word word) -> Role& { return roles_[static_cast<size_t>(word)]; };
  for (const Word word : tables.reserved) role_of(word).is_reserved = true;
  for (const Word word : tables.clause_words) role_of(word).begins_clause = true;
  for (const Infix& infix : tables.infixes) role_of(infix.word).infix = &infix;
  for (const Prefix& prefix : tables.prefixes) role_of(prefix.word).prefix = &prefix;
  for (const StatementRule& rule : tables.statements) role_of(rule.word).statement = rule.read;
  for (const Word sign : tables.signs) {
    auto& signs = signs_[static_cast<uint8_t>(TextOf(sign)[0])];
    const auto free = std::ranges::find(signs, Word::kNoWord);
    HELIOS_CHECK(free != signs.end());
    *free = sign;
    std::sort(signs.begin(), free + 1,
              [](Word a, Word b) { return TextOf(a).size() > TextOf(b).size(); });
  }
}

}  // namespace helios::sql::dialect
