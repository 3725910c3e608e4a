#pragma once

#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "common/expr/evaluator.h"
#include "common/expr/in_place.h"
#include "common/expr/number_program.h"
#include "common/expr/one_row.h"
#include "query/pl/host.h"
#include "query/session/catalog_store.h"
#include "query/session/queries/portal.h"

namespace helios::compute {

class SessionImpl;

// A piece of SQL in a PL/pgSQL body. Its statement's parameters are the routine's variables, by
// their slots: an expression reads them where they lie.
//
// Thread safety: none. Lifetime: the session outlives it.
class PlQuery : public pl::Query {
 public:
  // What was made of a piece's text.
  struct Parsed {
    std::string text;       // Of `statement`.
    int prefix_length = 0;  // Characters that stand there before the piece.
    sql::ast::StatementPtr statement;
    std::shared_ptr<sql::ast::AssignmentTarget> target;  // Shared with the prepared statement.
  };

  // 42601 and what planning says, with positions in `text.text`.
  static Result<std::unique_ptr<PlQuery>> Make(SessionImpl& session, const pl::QueryText& text,
                                               const pl::Scope& scope);

  // 42601, with a position in `text.text`.
  static Status CheckSyntax(const pl::QueryText& text);

  std::optional<pl::SourceType> SourceOf(size_t column, Oid given) const override;

  // The value of an expression, by a plan only if it needs one.
  Status Evaluate(std::span<const Value> values, Value* out);
  // As pl::Host has it.
  Result<bool> EvaluateInto(std::span<Value> values, uint32_t slot, Value* out);
  // As pl::Host has it. The plan shares its ownership.
  std::shared_ptr<const expr::Expr> FindExpression();
  // A portal that is about to run the statement.
  Portal MakePortal(std::span<const Value> values) const;
  // The same for a cursor on it.
  Portal MakeCursor(std::span<const Value> values);
  const std::shared_ptr<PreparedStatement>& prepared() const { return prepared_; }

 private:
  // An expression that reads variables and nothing else, ready to be evaluated.
  struct Evaluation {
    Evaluation(const expr::Expr& expr, std::shared_ptr<const TypeLookup> lookup_in,
               expr::EvalContext context_in)
        : lookup(std::move(lookup_in)),
          numbers(expr::NumberEvaluator::Make(expr)),
          context(std::move(context_in)),
          one_row(expr::OneRowEvaluator::Make(expr, context)),
          evaluator(expr, context) {}
    // What the evaluators may point to. The session lets go of its own at the end of a transaction.
    const std::shared_ptr<const TypeLookup> lookup;
    std::unique_ptr<expr::NumberEvaluator> numbers;  // Null, or when it fails: the next one.
    expr::EvalContext context;
    std::unique_ptr<expr::OneRowEvaluator> one_row;  // Null: it takes the other.
    expr::Evaluator evaluator;
    std::unique_ptr<expr::InPlaceChange> change;  // Of the variable that takes the value, if any.
    bool has_looked_for_change = false;
    Vector result;
  };

  // What a plan hangs on. As long as none of it changes, a mere expression is evaluated at once.
  struct Basis {
    const catalog::Snapshot* shared = nullptr;
    const catalog::Snapshot* own = nullptr;  // The transaction's, while it has one.
    const TypeLookup* lookup = nullptr;      // Of text forms.
    uint64_t settings_generation = 0;
    uint64_t variables_generation = 0;
    Oid role = kInvalidOid;
    bool operator==(const Basis&) const = default;
  };

  explicit PlQuery(SessionImpl& session) : session_(session) {}
  Status Parse(const pl::QueryText& text);
  // Notes what the names in the statement mean.
  void Capture(const pl::Scope& scope);
  void NoteRead(const pl::Reference& reference);
  Status TakeTarget(const pl::Scope& scope);
  Status TakeOutputs(const pl::Scope& scope);
  Basis FindBasis();
  // Makes the plan current, and finds out whether it is a mere expression.
  Status Refresh();
  // Of the present plan, for these variables. `*nested` keeps it while another one runs.
  Evaluation& Ready(std::span<const Value> values, std::unique_ptr<Evaluation>* nested);
  Status EvaluateByPlan(std::span<const Value> values, Value* out);

  SessionImpl& session_;
  std::shared_ptr<PreparedStatement> prepared_;  // Shared with its portals.
  std::shared_ptr<PreparedStatement> cursor_;    // The same statement with the keys of its rows.
  std::vector<bool> read_slots_;                 // Whose values the statement reads.
  std::vector<pl::SourceType> output_types_;     // Of the arguments behind `outputs`.
  Parsed parsed_;  // Until it is with the prepared statement, which does not change.

  std::shared_ptr<const sql::plan::Plan> plan_;  // Of `evaluation_`.
  const expr::Expr* simple_ = nullptr;           // Null: it takes a plan.
  Basis basis_;                                  // Of `simple_`.
  CatalogStore::Seen shared_;                    // Keeps the address that `basis_` has.
  std::unique_ptr<Evaluation> evaluation_;
  bool is_evaluating_ = false;  // A routine may reach its own expressions again.
};

}  // namespace helios::compute
