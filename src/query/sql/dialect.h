// A dialect of SQL: who reads the text of clients, and what that text means.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "query/sql/lexer/lexis.h"
#include "query/sql/parser/normalize.h"
#include "query/sql/resolve/rules.h"
#include "query/sql/statement_source.h"

namespace helios::sql {

// What a session has set that changes how its text is read or what it means: MySQL's sql_mode, SQL
// Server's QUOTED_IDENTIFIER. Each dialect has bits of its own. Whoever keeps trees or plans by
// their text has the modes in the key.
struct Modes {
  uint64_t bits = 0;

  friend bool operator==(Modes, Modes) = default;
};

// How texts, names and comments begin and end. None: as in PostgreSQL.
using Quoting = std::optional<dialect::Lexis>;

// Thread safety: any thread. Lifetime: for ever.
class Dialect {
 public:
  Dialect() = default;
  virtual ~Dialect() = default;
  Dialect(const Dialect&) = delete;

  // Reads a text of any number of statements. `visit` sees each of them, in order, before it is
  // given. PostgreSQL reads all before the first is given; others may read each when its turn
  // comes, so that the ones before an error run. `visit` is good for as long as the source. Error
  // positions are characters from 1.
  virtual Result<std::unique_ptr<StatementSource>> Open(
      std::string_view text, Modes modes, const StatementSource::Visit& visit) const = 0;
  // The one statement of a text; null: it has none, or several.
  Result<ast::StatementPtr> ReadOnlyStatement(std::string_view text, Modes modes) const;

  // Takes the constants out of a short statement that clients repeat, without parsing it. Open
  // reads the text that is left. None: it is not worth the look.
  virtual std::optional<NormalizedStatement> Normalize(std::string_view text,
                                                       Modes modes) const = 0;
  // Names in the text that are cut to the length of identifiers, as written: clients are told.
  virtual std::vector<std::string> FindCutNames(std::string_view text, Modes modes) const = 0;

  // For LexemeScanner, which reads texts without parsing them. PostgreSQL's, unless overridden.
  virtual Quoting QuotingOf(Modes /*modes*/) const { return {}; }

  // For PlannerContext::rules.
  virtual const binder::Rules& rules(Modes modes) const = 0;
};

// Has no modes.
const Dialect& PostgreSql();

}  // namespace helios::sql
