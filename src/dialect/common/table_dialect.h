#pragma once

#include "dialect/common/parser/text_source.h"
#include "query/sql/dialect.h"

namespace helios::sql::dialect::warehouse {

// A dialect that is one syntax and one set of rules. Analysts seldom repeat short statements, so it
// takes no constants out of them.
//
// Thread safety: any thread. Lifetime: syntax and rules outlive it.
class TableDialect final : public Dialect {
 public:
  TableDialect(const Syntax& syntax, const Lexis& lexis, const binder::Rules& rules)
      : syntax_(syntax), lexis_(lexis), rules_(rules) {}

  Result<std::unique_ptr<StatementSource>> Open(
      std::string_view text, Modes, const StatementSource::Visit& visit) const override {
    return OpenText(text, syntax_, lexis_, visit);
  }
  std::optional<NormalizedStatement> Normalize(std::string_view, Modes) const override {
    return std::nullopt;
  }
  std::vector<std::string> FindCutNames(std::string_view, Modes) const override { return {}; }
  Quoting QuotingOf(Modes) const override { return lexis_; }
  const binder::Rules& rules(Modes) const override { return rules_; }

 private:
  const Syntax& syntax_;
  const Lexis lexis_;
  const binder::Rules& rules_;
};

}  // namespace helios::sql::dialect::warehouse
