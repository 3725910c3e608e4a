// CREATE VIEW: what the query gives, and its definition.
#include <algorithm>

#include "common/base/bounded_result.h"
#include "common/base/error_reasons.h"
#include "query/sql/ast/util.h"
#include "query/sql/binder/internal/binder.h"
#include "query/sql/binder/internal/cast_calls.h"
#include "query/sql/binder/internal/select_walk.h"
#include "query/sql/definition/define.h"
#include "query/sql/definition/expand.h"
#include "query/sql/stored/statements.h"

namespace helios::sql {

namespace {

Status NameViewColumns(const std::vector<std::string>& names, const PlannerContext& context,
                       std::vector<plan::OutputColumn>& columns) {
  if (names.size() > columns.size()) {
    return Error(ErrorCode::kSyntaxError, ErrorReason::kTooManyViewColumns)
        .Message("CREATE VIEW specifies more column names than columns");
  }
  for (size_t i = 0; i < names.size(); ++i) columns[i].name = names[i];
  for (size_t i = 0; i < columns.size(); ++i) {
    for (size_t j = 0; j < i; ++j) {
      if (columns[i].name != columns[j].name) continue;
      return Error(ErrorCode::kDuplicateColumn, ErrorReason::kColumnListedTwice)
          .Message("column \"{}\" specified more than once", columns[i].name);
    }
    if (columns[i].type.oid == type_oid::kRecord || columns[i].type.oid == type_oid::kUnknown) {
      return Error(ErrorCode::kInvalidTableDefinition)
          .Message("column \"{}\" has pseudo-type {}", columns[i].name,
                   FormatType(columns[i].type, context.lookup));
    }
  }
  return Status::Ok();
}

// `root`: an ast::Subquery around the query.
Result<ViewDefinition> AnalyzeRoot(ast::ExprPtr root, const std::vector<std::string>& column_names,
                                   PlannerContext& context, ViewOptions options) {
  const ast::Statement& query = *ast::As<ast::Subquery>(*root).query;
  plan::Plan plan;
  binder::BindContext binding(context, &plan, *context.view_rules);
  binding.types().stored_rules() = context.view_rules;
  binding.RecordNames();
  HELIOS_TRY(ComputeBounded({}, [&] { return binder::BindStatement(binding, query); }));
  if (definition::Expand(binding.recorded(), &root)) {
    return AnalyzeRoot(std::move(root), column_names, context, options);
  }
  binder::NoteCastFunctions(binding);
  if (plan.statement_parameter_count > 0 && context.variables == nullptr) {
    return Error(ErrorCode::kUndefinedParameter).Message("there is no parameter $1");
  }
  ViewDefinition view;
  view.columns = plan.output;
  if (query.kind == ast::StatementKind::kSelect)
    HELIOS_TRY(NameViewColumns(column_names, context, view.columns));
  view.privileges = std::move(plan.privileges);
  view.depends_on = binding.needs().dependencies();
  HELIOS_TRY(view.sql, definition::Define(std::move(root), binding,
                                          {.is_query = true, .binds_late = options.binds_late}));
  for (const Oid used : view.sql.UsedObjects()) {
    if (std::ranges::count(view.depends_on, used) == 0) view.depends_on.push_back(used);
  }
  return view;
}

}  // namespace

Result<ViewDefinition> AnalyzeView(const ast::Statement& query,
                                   const std::vector<std::string>& column_names,
                                   PlannerContext& context, ViewOptions options) {
  if (query.kind != ast::StatementKind::kSelect) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("views must be defined by SELECT or VALUES");
  }
  const auto& select = ast::As<ast::SelectStatement>(query);
  if (select.into != nullptr) {
    return Error(ErrorCode::kSyntaxError).Message("views must not contain SELECT INTO");
  }
  auto root = std::make_unique<ast::Subquery>();
  root->query = ast::Clone(query);
  // Policies are for those who read the view: its definition and columns do not depend on them.
  const binder::Temporarily role(context.role, Oid{catalog::kBootstrapRole});
  return AnalyzeRoot(std::move(root), column_names, context, options);
}

Result<ViewDefinition> AnalyzeBodyStatement(const ast::Statement& statement,
                                            PlannerContext& context) {
  if (statement.kind == ast::StatementKind::kSelect) return AnalyzeView(statement, {}, context);
  auto root = std::make_unique<ast::Subquery>();
  root->query = ast::Clone(statement);
  if (binder::PartsOf(*root->query).relation == nullptr)
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("utility statements are not yet supported in unquoted SQL function body");
  const binder::Temporarily role(context.role, Oid{catalog::kBootstrapRole});
  return AnalyzeRoot(std::move(root), {}, context, {});
}

}  // namespace helios::sql
