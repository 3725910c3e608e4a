// What the words of a statement mean: names, literals, operators, conversions, conditions, groups.
// Each SQL dialect has rules of its own. The base class answers as PostgreSQL.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "common/base/status.h"
#include "common/expr/expr.h"
#include "common/expr/function_registry.h"
#include "query/sql/ast/expr.h"

namespace helios::catalog {
struct Column;
}

namespace helios::sql {
struct PlannerContext;
}

namespace helios::sql::binder {

class Resolver;
class TypeRules;

enum class NameKind : uint8_t {
  kSchema,
  kRelation,  // Tables and views, queries of WITH, and the aliases of all these.
  kColumn,    // And items of select lists, fields of rows, windows.
  kRoutine,
};

// An operator as it is written, and the types of its operands.
struct OperatorQuery {
  std::string_view name;   // "/", or with its schema "mysql./".
  Oid left = kInvalidOid;  // kInvalidOid: a prefix operator.
  Oid right = kInvalidOid;
  int location = -1;
  // Those that users made and that the name may mean too, those of earlier schemas first.
  std::span<const expr::Operator> users = {};
};

// What a value does that INSERT gives for an identity column.
enum class IdentityRule : uint8_t {
  kPlain,          // The column's numbers go on as if it were not there.
  kMoves,          // They go on behind it. NULL and 0 take the next one.
  kMovesFromZero,  // The same, but 0 is a value like others.
  kOnlyMoves,      // And NULL too, as in an UPDATE.
};

// The binder asks for each part of a statement. A plan that is kept asks nothing.
//
// Thread safety: any thread. Lifetime: for ever, since sessions and prepared statements point here.
class Rules {
 public:
  Rules() = default;
  virtual ~Rules() = default;
  Rules(const Rules&) = delete;

  // --- names

  // Whether the name as the dialect's parser gives it means what is called `stored`.
  bool SameName(NameKind kind, std::string_view written, std::string_view stored) const {
    return written == stored || (has_variants_ && IsVariant(kind, written, stored));
  }
  // Whether a name may mean what is stored under another one.
  bool has_variants() const { return has_variants_; }

  // --- values

  // The type of a literal. `unknown`: the place where it stands decides. The type must read the
  // literal's text; of TRUE and FALSE, "1" and "0".
  virtual Oid LiteralType(const ast::Constant& literal) const;
  // How values of one type become those of another, and where that happens unasked. Null: by their
  // text, by the user's casts, or not at all. The result lives forever.
  virtual const expr::Cast* FindCast(Oid source, Oid target) const;
  // Before an operator is looked for. Operands may become other expressions: a text that meets a
  // number is one to MySQL. `left` null: a prefix operator.
  virtual Status AdaptOperands(TypeRules& /*types*/, std::string_view /*name*/,
                               expr::ExprPtr* /*left*/, expr::ExprPtr* /*right*/) const {
    return Status::Ok();
  }
  // The operator that fits the operands; 42883. Where the meaning is PostgreSQL's it must be
  // PostgreSQL's own operator: the optimizer knows = and < by their names.
  virtual Result<const expr::Operator*> FindOperator(const Resolver& resolver,
                                                     const OperatorQuery& query) const;
  // Whether a call means the first of several functions that fit equally well, as they are listed.
  // Else it is ambiguous.
  virtual bool TakesFirstFunction() const { return false; }
  // The type of CASE, UNION, VALUES and the like, which `construct` names: 42804 when there is
  // none, or kInvalidOid if `construct` is empty. `locations` may be shorter than `types`.
  virtual Result<Oid> CommonType(const TypeRules& types, std::span<const SqlType> all,
                                 std::span<const int> locations, std::string_view construct) const;
  // The value as a boolean for WHERE, AND, CASE/WHEN and the like; 42804.
  virtual Result<expr::ExprPtr> Condition(TypeRules& types, expr::ExprPtr value,
                                          std::string_view construct) const;
  // The value as INSERT and UPDATE put it into a column of this type; 42804.
  virtual Result<expr::ExprPtr> Assign(TypeRules& types, expr::ExprPtr value, SqlType type,
                                       std::string_view column, int location) const;
  virtual IdentityRule identity_rule() const { return IdentityRule::kPlain; }
  // Those under which a statement goes on where values do not fit their columns: INSERT IGNORE.
  virtual const Rules& Lenient() const { return *this; }
  // What a column gets that is NOT NULL and has no default, if INSERT gives it nothing. Null: NULL.
  virtual Result<expr::ExprPtr> MissingValue(TypeRules& types, const catalog::Column& column) const;
  // The assigned value of a column that is NOT NULL, in a statement that may write several rows.
  virtual Result<expr::ExprPtr> ReplaceNull(TypeRules& types, expr::ExprPtr value,
                                            const catalog::Column& column) const;

  // --- calls

  // Whether a user's routine that is alone under its name takes arguments as columns take values.
  virtual bool AssignsArguments() const { return false; }
  // A call that has been bound, with a type that only the session knows.
  virtual Result<expr::ExprPtr> FinishCall(TypeRules& types, const PlannerContext& context,
                                           expr::ExprPtr call) const;

  // --- statements

  // The statement as the binder knows it, where the parser would have needed the catalog for that.
  // Null: it stays.
  virtual Result<ast::StatementPtr> Rewrite(const ast::Statement& statement,
                                            const PlannerContext& context) const;
  // Whether columns stand in the order of query/sql/stored/column_order.h, not in that of their
  // numbers.
  virtual bool FollowsColumnOrder() const { return false; }
  // Whether writes go from row to row and from assignment to assignment: AFTER triggers fire behind
  // each row, and SET sees what it has assigned so far.
  virtual bool WritesInOrder() const { return false; }
  // The WHERE of an UPDATE or a DELETE, which may be stricter than that of a query.
  virtual expr::ExprPtr ConditionOfWrite(TypeRules& types, expr::ExprPtr condition) const;

  // --- queries

  // Whether a grouped query may name columns that GROUP BY neither lists nor determines. They have
  // the values of one row of the group.
  virtual bool AllowsUngroupedColumns() const { return false; }
  // Whether unique keys and equalities determine columns too, beside a primary key in GROUP BY.
  virtual bool InfersDependentColumns() const { return false; }
  // Whether * shows the columns that USING or NATURAL merge in the order of the outer table, and
  // then that table's other ones. It is the right one in a RIGHT JOIN, else the left one.
  virtual bool OrdersJoinColumnsByOuterTable() const { return false; }
  // Whether FOR UPDATE takes the nullable side of an outer join.
  virtual bool LocksOuterJoins() const { return false; }
  // Whether an aggregate with DISTINCT may sort by what is no argument.
  virtual bool SortsDistinctByOthers() const { return false; }
  // Whether a name in HAVING means an item of the select list first, unless GROUP BY has the name.
  // Without groups and aggregates it filters rows then.
  virtual bool HavingSeesAliases() const { return false; }
  // How many rounds a recursive query may take, as a bigint. Null: any number.
  virtual expr::ExprPtr RecursionLimit(TypeRules& types) const;

 protected:
  struct WithVariants {};
  // For dialects whose names may be written otherwise than they are stored: IsVariant is asked.
  explicit Rules(WithVariants) : has_variants_(true) {}

 private:
  // Of two names that differ. An exact name is never asked about, so PostgreSQL pays nothing.
  virtual bool IsVariant(NameKind, std::string_view /*written*/,
                         std::string_view /*stored*/) const {
    return false;
  }

  const bool has_variants_ = false;
};

// Those of the catalog's own text too, whatever dialect the statement around it has.
const Rules& PostgreSqlRules();

}  // namespace helios::sql::binder
