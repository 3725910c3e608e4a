#include "query/engine/statements/parameters.h"

#include <algorithm>
#include <set>

#include "common/base/error_reasons.h"
#include "query/engine/statements/explain_options.h"
#include "query/session/statement_names.h"
#include "query/sql/ast/maintenance.h"
#include "query/sql/ast/object.h"
#include "query/sql/ast/table.h"
#include "query/sql/ast/util.h"
#include "query/sql/ast/utility.h"

namespace helios::compute {
namespace {

// In the body of a function that is made, $1 is an argument.
std::set<const sql::ast::Expr*> ArgumentsInBody(const sql::ast::Statement& statement) {
  std::set<const sql::ast::Expr*> arguments;
  const auto* const function = sql::ast::TryAs<sql::ast::CreateFunctionStatement>(&statement);
  if (function == nullptr) return arguments;
  using Mode = sql::ast::ParameterMode;
  const auto input_count = std::ranges::count_if(
      function->parameters, [](Mode mode) { return mode != Mode::kOut && mode != Mode::kTable; },
      &sql::ast::FunctionParameter::mode);
  for (const sql::ast::StatementPtr& part : function->body) {
    const sql::ast::Statement& query = *part;
    sql::ast::WalkExprs(query, [&](const sql::ast::Expr& expr) {
      const auto* parameter = sql::ast::TryAs<sql::ast::Parameter>(&expr);
      if (parameter != nullptr && parameter->number <= input_count) arguments.insert(parameter);
      return sql::ast::WalkStep::kDescend;
    });
  }
  return arguments;
}

}  // namespace

Status CheckNoParameters(const sql::ast::Statement& statement) {
  if (AsksForGenericPlan(statement)) return Status::Ok();
  if (statement.kind == sql::ast::StatementKind::kPrepare) return Status::Ok();
  const std::set<const sql::ast::Expr*> arguments = ArgumentsInBody(statement);
  Status status;
  sql::ast::WalkExprs(statement, [&](const sql::ast::Expr& expr) {
    const auto* parameter = sql::ast::TryAs<sql::ast::Parameter>(&expr);
    if (parameter == nullptr || arguments.contains(parameter)) return sql::ast::WalkStep::kDescend;
    status = Error(ErrorCode::kUndefinedParameter, ErrorReason::kUnknownParameter)
                 .Message("there is no parameter ${}", parameter->number)
                 .Position(parameter->location < 0 ? 0 : parameter->location + 1);
    return sql::ast::WalkStep::kStop;
  });
  return status;
}

const sql::ast::Statement* QueryWithParameters(const sql::ast::Statement& statement) {
  if (AsksForGenericPlan(statement)) return nullptr;
  const sql::ast::Statement* query = nullptr;
  if (const auto* explain = sql::ast::TryAs<sql::ast::ExplainStatement>(&statement)) {
    query = explain->query.get();
  } else if (const auto* perform = sql::ast::TryAs<sql::ast::PerformStatement>(&statement)) {
    query = perform->query.get();
  } else if (const auto* cursor = sql::ast::TryAs<sql::ast::DeclareCursorStatement>(&statement)) {
    query = cursor->query.get();
  } else if (const auto* table = sql::ast::TryAs<sql::ast::CreateTableAsStatement>(&statement)) {
    if (!table->materialized_view) query = table->query.get();
  } else if (const auto* series = sql::ast::TryAs<sql::ast::SeriesStatement>(&statement)) {
    // Without parameters the query is not planned before the parts in front of it have run.
    if (!CheckNoParameters(statement).ok()) return QueryWithParameters(series->MainPart());
  } else if (statement.kind == sql::ast::StatementKind::kSelect) {
    return &statement;  // SELECT INTO.
  }
  return query != nullptr && IsPlannable(*query) ? query : nullptr;
}

void DescribeParameters(const sql::plan::Plan& plan, PreparedStatement* prepared) {
  std::vector<Oid>& types = prepared->description.parameter_types;
  for (uint32_t slot = 0; slot < plan.statement_parameter_count; ++slot) {
    types.push_back(plan.slot_types[slot].oid);
  }
  // Types that were declared and never used still count.
  const std::vector<Oid>& declared = prepared->declared_types;
  if (declared.size() > types.size()) {
    types.insert(types.end(), declared.begin() + static_cast<ptrdiff_t>(types.size()),
                 declared.end());
  }
}

}  // namespace helios::compute
