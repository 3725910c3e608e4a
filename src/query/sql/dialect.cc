#include "query/sql/dialect.h"

#include "query/sql/long_names.h"
#include "query/sql/parser/statement_reader.h"

namespace helios::sql {

Result<ast::StatementPtr> Dialect::ReadOnlyStatement(std::string_view text, Modes modes) const {
  HELIOS_TRY(const std::unique_ptr<StatementSource> statements,
             Open(text, modes, [](const ast::Statement&) {}));
  if (statements->AtEnd()) return ast::StatementPtr();
  HELIOS_TRY(RawStatement first, statements->Next());
  return statements->AtEnd() ? std::move(first.statement) : ast::StatementPtr();
}

namespace {

class PostgreSqlDialect : public Dialect {
 public:
  Result<std::unique_ptr<StatementSource>> Open(
      std::string_view text, Modes modes, const StatementSource::Visit& visit) const override {
    HELIOS_TRY(StatementReader reader,
               StatementReader::Open(text, visit, {.cuts_names = modes != kLongNames}));
    return std::unique_ptr<StatementSource>(std::make_unique<StatementReader>(std::move(reader)));
  }

  std::optional<NormalizedStatement> Normalize(std::string_view text, Modes) const override {
    return sql::Normalize(text);
  }

  std::vector<std::string> FindCutNames(std::string_view text, Modes modes) const override {
    if (modes == kLongNames) return {};
    return FindLongIdentifiers(text);
  }

  const binder::Rules& rules(Modes) const override { return binder::PostgreSqlRules(); }
};

}  // namespace

const Dialect& PostgreSql() {
  static const PostgreSqlDialect dialect;
  return dialect;
}

}  // namespace helios::sql
