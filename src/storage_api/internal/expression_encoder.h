#pragma once

#include <cstdint>
#include <map>
#include <span>
#include <string>

#include "common/expr/evaluator.h"
#include "common/expr/expr.h"
#include "fragment.pb.h"
#include "storage_api/internal/sent_types.h"
#include "storage_api/internal/value_codec.h"
#include "storage_api/scan_steps.h"

namespace helios::hidb {

// Writes expressions into a request, and what they ask for besides: values of parameters and types
// of users.
//
// What asks the session or the catalog, such as current_user, is evaluated here if it depends on no
// column. An error of it travels in place of the value, and counts only if a row needs the value.
//
// Thread safety: none. Lifetime: all that the constructor gets outlives it.
class ExpressionEncoder {
 public:
  // `columns` are those that the expressions look at.
  ExpressionEncoder(expr::EvalContext& context, std::span<const TypeForm> columns,
                    messages::PredicatePushdownRequest* request);

  // False: only compute can evaluate it, and `out` holds nothing of use.
  bool Encode(const expr::Expr& expression, messages::Expression* out);
  // The same for one that looks at other columns.
  bool Encode(const expr::Expr& expression, std::span<const TypeForm> columns,
              messages::Expression* out);
  // Whether what the aggregate writes into its result shows names of the catalog.
  bool ShowsNames(const AggregateStep::Call& call) const;
  void AddType(Oid type) { types_.Add(type); }
  // Knows the types of users. May be null.
  const TypeLookup* lookup() const { return context_.text_format.lookup; }

 private:
  bool Add(const expr::Expr& node, std::span<const TypeForm> columns, int depth,
           messages::Expression* out);
  bool AddDetails(const expr::Expr& node, messages::Node* out);
  bool AddCast(const expr::CastExpr& cast, messages::Node::Cast* out);
  bool AddInner(const expr::Expr& expression, const TypeForm& input, messages::Expression* out);
  bool AddParameter(const expr::ParameterExpr& parameter, messages::Node* out);
  void AddAnswer(const expr::Expr& node, messages::Expression* out);
  void AddConstant(const Value& value, messages::Node* out);

  bool NeedsCompute(const expr::Expr& node) const;
  bool NamesObjects(Oid type) const;
  bool ShowsNames(const expr::Expr& value) const;

  expr::EvalContext& context_;
  const std::span<const TypeForm> columns_;
  messages::PredicatePushdownRequest* const request_;
  TypeSender types_;
  int nesting_ = 0;                          // Expressions within casts.
  std::map<uint32_t, uint32_t> parameters_;  // Their places in the request, by slot.
};

}  // namespace helios::hidb
