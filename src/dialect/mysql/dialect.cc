#include "dialect/common/parser/text_source.h"
#include "dialect/mysql/mysql.h"
#include "dialect/mysql/parser/normalize.h"
#include "dialect/mysql/parser/readers.h"
#include "dialect/mysql/rules/rules.h"

namespace helios::sql {

namespace {

class MySqlDialect final : public Dialect {
 public:
  Result<std::unique_ptr<StatementSource>> Open(
      std::string_view text, Modes modes, const StatementSource::Visit& visit) const override {
    return dialect::OpenText(text, mysql::SyntaxOf(modes), mysql::LexisOf(modes), visit);
  }
  std::optional<NormalizedStatement> Normalize(std::string_view text, Modes modes) const override {
    return mysql::Normalize(text, modes);
  }
  // A name that is too long is an error.
  std::vector<std::string> FindCutNames(std::string_view, Modes) const override { return {}; }
  Quoting QuotingOf(Modes modes) const override { return mysql::LexisOf(modes); }
  const binder::Rules& rules(Modes modes) const override { return mysql::RulesOf(modes); }
};

}  // namespace

const Dialect& MySql() {
  static const MySqlDialect dialect;
  return dialect;
}

}  // namespace helios::sql
