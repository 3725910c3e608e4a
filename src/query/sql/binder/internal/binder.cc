// Whole statements.
#include "query/sql/binder/internal/binder.h"

#include <algorithm>
#include <functional>

#include "query/sql/ast/util.h"
#include "query/sql/binder/internal/collations.h"
#include "query/sql/binder/internal/name_binder.h"
#include "query/sql/binder/internal/part_assigner.h"
#include "query/sql/plan/write_nodes.h"

namespace helios::sql::binder {

namespace {
namespace t = type_oid;

// What the rows of a cursor come from, and the ids of the columns that hold their keys.
void AddRowSources(const BoundQuery& query, plan::Plan* plan, std::vector<uint32_t>* ids) {
  std::vector<uint32_t> locked;
  const std::function<void(const plan::Node&)> collect = [&](const plan::Node& node) {
    if (node.kind == plan::NodeKind::kLockRows) {
      for (const auto& target : static_cast<const plan::LockRowsNode&>(node).targets) {
        locked.push_back(target.key_id);
      }
    }
    for (const NodePtr& child : node.children) collect(*child);
  };
  collect(*query.node);
  const auto contains = [](const std::vector<uint32_t>& list, uint32_t id) {
    return std::find(list.begin(), list.end(), id) != list.end();
  };
  for (const ScopeRelation* relation : query.lockable) {
    if (!contains(query.node->ids, relation->row_key)) continue;
    plan->row_sources.push_back({relation->table, contains(locked, relation->row_key)});
    ids->push_back(relation->row_key);
  }
}

// Refuses parameters that nothing typed, and settles the list.
Status FinishParameters(const ParameterTypes& parameters, plan::Plan* plan) {
  for (size_t i = 0; i < parameters.types.size(); ++i) {
    if (parameters.types[i] == t::kUnknown) {
      // A parameter that appears but that nothing typed was settled as text where it stood; one
      // that does not appear at all cannot be typed.
      return Error(ErrorCode::kIndeterminateDatatype)
          .Message("could not determine data type of parameter ${}", i + 1);
    }
    if (i < plan->slot_types.size()) plan->slot_types[i] = {parameters.types[i], -1};
  }
  return Status::Ok();
}

// The highest $n in the statement, or the number of types that are given beforehand.
size_t CountParameters(const ast::Statement& statement, size_t given) {
  size_t count = given;
  ast::WalkExprs(statement, [&](const ast::Expr& expr) {
    if (const auto* parameter = ast::TryAs<ast::Parameter>(&expr)) {
      count = std::max(count, static_cast<size_t>(std::clamp(parameter->number, 0, 65535)));
    }
    return ast::WalkStep::kDescend;
  });
  return count;
}
}  // namespace

// What the columns become that a function returns as one value of this type: the value itself, or
// its fields as they are now.
std::vector<SqlType> TypesOfOneValue(BindContext& context, const BoundQuery& query, SqlType value) {
  const TypeRules& types = context.types();
  const bool is_whole =
      query.columns.size() == 1 &&
      types.BaseType(context.columns()[query.columns[0].id].type.oid) == value.oid;
  if (is_whole || !types.IsComposite(value.oid)) return {value};
  return types.lookup()->FindUserType(value.oid)->field_types;
}

// Converts the result to the types that a function returns.
Status ConvertResult(BindContext& context, BoundQuery* query) {
  const std::vector<SqlType>& declared = context.planner().result_types;
  const bool is_one = declared.size() == 1;
  const std::vector<SqlType> wanted =
      is_one ? TypesOfOneValue(context, *query, declared[0]) : declared;
  const bool is_plain = is_one && !context.types().IsComposite(declared[0].oid);
  BoundColumns& columns = context.columns();
  const auto refuse = [&](std::string detail) {
    return Error(ErrorCode::kInvalidFunctionDefinition)
        .Message("return type mismatch in function declared to return {}",
                 is_one ? context.types().Name(declared[0]) : "record")
        .Detail("{}", detail);
  };
  if (query->columns.size() != wanted.size()) {
    return refuse(is_plain ? "Final statement must return exactly one column."
                  : query->columns.size() < wanted.size()
                      ? "Final statement returns too few columns."
                      : "Final statement returns too many columns.");
  }
  auto project = std::make_unique<plan::ProjectNode>();
  for (size_t i = 0; i < wanted.size(); ++i) {
    ResultColumn& column = query->columns[i];
    ExprPtr value = columns.Make(column.id);
    const SqlType source = value->type;
    HELIOS_TRY(value, context.types().TryCoerce(std::move(value), wanted[i],
                                                CastContext::kAssignment, -1));
    if (value == nullptr) {
      const TypeRules& types = context.types();
      return refuse(is_plain ? fmt::format("Actual return type is {}.", types.Name(source))
                             : fmt::format("Final statement returns {} instead of {} at column {}.",
                                           types.Name(source), types.Name(wanted[i]), i + 1));
    }
    column.id = columns.Add(column.name, value->type);
    project->ids.push_back(column.id);
    project->expressions.push_back(std::move(value));
  }
  project->children.push_back(std::move(query->node));
  query->node = std::move(project);
  return Status::Ok();
}

// A function with several result columns may give them as one row: `SELECT (a, b)`.
const ast::SelectStatement* WithRowSpread(BindContext& context,
                                          const ast::SelectStatement& select) {
  const auto is_position = [](const ast::SortItem& item) {
    return item.expr->kind == ast::ExprKind::kConstant;
  };
  if (context.planner().result_types.size() < 2 || select.targets.size() != 1 ||
      select.targets[0].expr->kind != ast::ExprKind::kRow || !select.targets[0].name.empty() ||
      !select.group_by.empty() || !select.distinct_on.empty() ||
      std::ranges::any_of(select.order_by, is_position)) {
    return &select;
  }
  ast::StatementPtr copy = ast::Clone(select);
  auto& spread = ast::As<ast::SelectStatement>(*copy);
  const ast::ExprPtr row = std::move(spread.targets[0].expr);
  spread.targets.clear();
  for (ast::ExprPtr& field : ast::As<ast::Row>(*row).fields) {
    ast::TargetItem& item = spread.targets.emplace_back();
    item.expr = std::move(field);
    item.name = "?column?";
  }
  context.Keep(std::move(copy));
  return &spread;
}

// Puts the one value into the variable that it is a part of.
Status AssignPart(BindContext& context, BoundQuery* query) {
  const PlannerContext& planner = context.planner();
  if (query->columns.size() != 1) {
    return Error(ErrorCode::kSyntaxError)
        .Message("assignment source returned {} columns", query->columns.size());
  }
  QueryScope scope;
  scope.clause = Clause::kUpdateSource;
  NameBinder names(context, scope);
  const Variable& variable = planner.assigned_variable;
  HELIOS_TRY(ExprPtr base, names.BindVariable(ast::NameList(variable.name_count), variable, -1));
  const SqlType type = base->type;
  ResultColumn& column = query->columns[0];
  // Where a list of expressions ends the query, the value takes the place of the one in it: a mere
  // expression remains one, and needs no plan.
  auto* select = query->node->kind == plan::NodeKind::kProject
                     ? static_cast<plan::ProjectNode*>(query->node.get())
                     : nullptr;
  if (select != nullptr && (select->shape_only || select->ids != std::vector{column.id})) {
    select = nullptr;
  }
  ExprPtr source =
      select == nullptr ? context.columns().Make(column.id) : std::move(select->expressions[0]);
  HELIOS_TRY(ExprPtr value, PartAssigner(context, *planner.assigned_part, scope)
                                .Assign(std::move(base), type, std::move(source)));
  column.id = context.columns().Add(column.name, value->type);
  if (select != nullptr) {
    select->ids = {column.id};
    select->expressions[0] = std::move(value);
    return Status::Ok();
  }
  auto project = std::make_unique<plan::ProjectNode>();
  project->ids = {column.id};
  project->expressions.push_back(std::move(value));
  project->children.push_back(std::move(query->node));
  query->node = std::move(project);
  return Status::Ok();
}

Status BindBeforeCollations(BindContext& context, const ast::Statement& statement) {
  plan::Plan& plan = context.plan();
  ParameterTypes& parameters = context.parameters();
  // Every $n is known before slots for outer rows are given out behind them.
  const size_t count = CountParameters(statement, parameters.types.size());
  parameters.types.resize(count, t::kUnknown);
  plan.statement_parameter_count = static_cast<uint32_t>(count);
  plan.slot_count = static_cast<uint32_t>(count);
  plan.slot_types.resize(count);
  plan.catalog_version = context.snapshot().version();

  const bool is_select = statement.kind == ast::StatementKind::kSelect;
  HELIOS_TRY(
      BoundQuery query,
      is_select
          ? BindQuery(context, *WithRowSpread(context, ast::As<ast::SelectStatement>(statement)),
                      nullptr, nullptr)
          : BindDml(context, statement, nullptr, nullptr));
  if (context.planner().assigned_part != nullptr) HELIOS_TRY(AssignPart(context, &query));
  const bool has_result = is_select || !query.columns.empty();
  if (has_result && !context.planner().result_types.empty()) {
    HELIOS_TRY(ConvertResult(context, &query));
  }
  HELIOS_TRY(FinishParameters(parameters, &plan));
  std::vector<uint32_t> ids;
  for (const ResultColumn& column : query.columns) {
    const plan::ColumnRecord& record = context.columns()[column.id];
    plan.output.push_back({column.name, record.type, record.table, record.column_number,
                           std::string(context.columns().DeclaredOf(column.id))});
    ids.push_back(column.id);
  }
  if (context.planner().keep_row_keys) AddRowSources(query, &plan, &ids);
  plan.returns_rows = is_select || !ids.empty();
  plan.root = std::move(query.node);
  if (plan.returns_rows) plan.root = Shape(std::move(plan.root), ids);
  return Status::Ok();
}

Status BindStatement(BindContext& context, const ast::Statement& statement) {
  HELIOS_TRY(BindBeforeCollations(context, statement));
  return ApplyCollations(context);
}

ScopeRelation* AddDefinitionRelation(BindContext& context, QueryScope& scope,
                                     const std::string& name,
                                     const std::vector<TableColumn>& columns) {
  ScopeRelation* relation = context.NewRelation();
  relation->alias = name;
  for (const TableColumn& column : columns) {
    const uint32_t id = context.columns().Add(column.name, column.type, &scope);
    context.columns().SetRelation(id, relation);
    context.columns().Declare(id, column.declared_type);
    relation->columns.push_back({column.name, id});
  }
  scope.relations.push_back(relation);
  return relation;
}

}  // namespace helios::sql::binder
