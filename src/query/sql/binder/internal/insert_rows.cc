#include "query/sql/binder/internal/insert_rows.h"

#include <algorithm>

#include "common/base/error_reasons.h"
#include "common/catalog/trigger.h"
#include "query/sql/binder/internal/binder.h"
#include "query/sql/binder/internal/call_binder.h"
#include "query/sql/binder/internal/formula_calls.h"
#include "query/sql/binder/internal/part_assigner.h"
#include "query/sql/binder/internal/target_list.h"
#include "query/sql/dialect_registry.h"
#include "query/sql/stored/table_expr.h"

namespace helios::sql::binder {

Status InsertRows::FindColumns() {
  if (names_.empty()) {
    columns_ = target_.order;
    return Status::Ok();
  }
  for (const ast::AssignmentTarget& name : names_) {
    HELIOS_TRY(const uint32_t position, target_.Find(context_.rules(), name, WriteVerb::kInsert));
    for (size_t i = 0; i < columns_.size(); ++i) {
      // Several parts of one column may be given, but not a part and the whole.
      const bool both_parts = !name.steps.empty() && !names_[i].steps.empty();
      if (columns_[i] != position || both_parts) continue;
      return Error(ErrorCode::kDuplicateColumn, ErrorReason::kColumnListedTwice)
          .Message("column \"{}\" specified more than once", name.name)
          .Position(PositionOf(name.location));
    }
    columns_.push_back(position);
  }
  return Status::Ok();
}

Status InsertRows::FindColumnsOf(const BoundQuery& query) {
  columns_.clear();
  for (const ResultColumn& column : query.columns) {
    const ast::AssignmentTarget name = {.name = column.name, .steps = {}};
    HELIOS_TRY(const uint32_t position, target_.Find(context_.rules(), name, WriteVerb::kInsert));
    if (std::ranges::count(columns_, position) > 0) {
      return Error(ErrorCode::kDuplicateColumn, ErrorReason::kColumnListedTwice)
          .Message("column \"{}\" specified more than once", column.name);
    }
    columns_.push_back(position);
  }
  return Status::Ok();
}

Status InsertRows::CheckWritable(uint32_t position, bool* use_default) const {
  HELIOS_TRY(target_.CheckIsColumn(position, WriteVerb::kInsert));
  const catalog::Column& column = *target_.columns[position];
  *use_default = false;
  if (column.generated) {
    // Dumps of MariaDB have values for such columns, and load without a strict mode.
    const Rules& rules = context_.assignment_rules();
    *use_default = &rules != &PostgreSqlRules() && &rules == &rules.Lenient();
    if (*use_default) return Status::Ok();
    return Error(ErrorCode::kGeneratedAlways)
        .Message("cannot insert a non-DEFAULT value into column \"{}\"", column.name)
        .Detail("Column \"{}\" is a generated column.", column.name);
  }
  if (column.identity == catalog::Identity::kNone) return Status::Ok();
  if (overriding_ == ast::Overriding::kUser) {
    *use_default = true;
    return Status::Ok();
  }
  if (column.identity == catalog::Identity::kAlways && overriding_ != ast::Overriding::kSystem) {
    return Error(ErrorCode::kGeneratedAlways, ErrorReason::kValueForIdentity)
        .Message("cannot insert a non-DEFAULT value into column \"{}\"", column.name)
        .Detail("Column \"{}\" is an identity column defined as GENERATED ALWAYS.", column.name)
        .Hint("Use OVERRIDING SYSTEM VALUE to override.");
  }
  return Status::Ok();
}

Status InsertRows::Add(size_t i, ExprPtr value, QueryScope& scope, ExprPtr* slot) {
  TypeRules& types = context_.types();
  const catalog::Column& column = *target_.columns[columns_[i]];
  if (names_.empty() || names_[i].steps.empty()) {
    const int location = value->location;
    const Rules& rules = context_.assignment_rules();
    HELIOS_TRY(value, FitDeclared(context_, std::move(value), column.declared_type, scope));
    HELIOS_TRY(*slot, rules.Assign(types, std::move(value), column.type, column.name, location));
    const auto ends_type = [&](std::string_view mark) {
      return column.declared_type.ends_with(mark);
    };
    if (column.not_null && FindDialectIf(&CatalogMarks::default_on_null, ends_type) != nullptr) {
      auto given_or_default = std::make_unique<expr::CoalesceExpr>(column.type);
      given_or_default->children.push_back(std::move(*slot));
      HELIOS_TRY(ExprPtr fallback, targets_.DefaultOf(target_, columns_[i]));
      given_or_default->children.push_back(std::move(fallback));
      *slot = types.Typed(std::move(given_or_default));
      return Status::Ok();
    }
    if (column.identity == catalog::Identity::kNone) {
      if (!column.not_null || !replaces_nulls_) return Status::Ok();
      HELIOS_TRY(*slot, rules.ReplaceNull(types, std::move(*slot), column));
      return Status::Ok();
    }
    const IdentityRule rule = context_.rules().identity_rule();
    if (rule == IdentityRule::kPlain) return Status::Ok();
    HELIOS_TRY(*slot, TakenValueOf(column, std::move(*slot), rule, context_.planner()));
    return Status::Ok();
  }
  if (*slot == nullptr) {
    Value null = Value::Null(column.type);
    null.SetPhysical(types.Physical(column.type.oid));
    *slot = std::make_unique<expr::ConstantExpr>(std::move(null));
  }
  PartAssigner part(context_, names_[i], scope);
  HELIOS_TRY(*slot, part.Assign(std::move(*slot), column.type, std::move(value)));
  return Status::Ok();
}

Status InsertRows::FillDefaults(std::vector<ExprPtr>* row) {
  for (uint32_t i = 0; i < row->size(); ++i) {
    if ((*row)[i] != nullptr) continue;
    const catalog::Column& column = *target_.columns[i];
    // A trigger may still give it a value, and a view a default.
    const bool is_missing = column.not_null && column.default_sql.empty() &&
                            column.identity == catalog::Identity::kNone && target_.views.empty() &&
                            std::ranges::none_of(target_.table->triggers, [](const auto& trigger) {
                              return trigger.Is(catalog::Trigger::kInsert);
                            });
    if (is_missing) {
      HELIOS_TRY((*row)[i], context_.assignment_rules().MissingValue(context_.types(), column));
      if ((*row)[i] != nullptr) continue;
    }
    HELIOS_TRY((*row)[i], targets_.DefaultOf(target_, i));
  }
  return Status::Ok();
}

std::vector<uint32_t> InsertRows::NewIds() {
  std::vector<uint32_t> ids;
  for (const catalog::Column* column : target_.columns) {
    ids.push_back(context_.columns().Add(column->name, column->type));
  }
  return ids;
}

Result<InsertRows::GivenRow> InsertRows::ExpandStars(const ast::ExprList& row, QueryScope& scope) {
  GivenRow given;
  given.reserve(row.size());
  for (const ast::ExprPtr& written : row) {
    std::vector<TargetEntry> values;
    HELIOS_TRY(const bool is_star, TargetListBinder(context_, scope).Expand(*written, &values));
    for (TargetEntry& value : values) given.push_back({written.get(), std::move(value.expr)});
    if (!is_star) given.push_back({written.get(), nullptr});
  }
  return given;
}

Status InsertRows::CheckWidth(const GivenRow& row) const {
  if (row.size() != width_) {
    return Error(ErrorCode::kSyntaxError, ErrorReason::kValuesWidthsDiffer)
        .Message("VALUES lists must all be the same length")
        .Position(PositionOf(row.empty() ? -1 : row[0].written->location));
  }
  if (row.size() > columns_.size()) {
    return Error(ErrorCode::kSyntaxError, ErrorReason::kTooManyValues)
        .Message("INSERT has more expressions than target columns")
        .Position(PositionOf(row[columns_.size()].written->location));
  }
  const bool wants_all = context_.rules().FollowsColumnOrder() && !row.empty();
  if (names_.empty() && wants_all && row.size() < columns_.size()) {
    return Error(ErrorCode::kSyntaxError, ErrorReason::kTooFewValues)
        .Message("INSERT has more target columns than expressions");
  }
  if (!names_.empty() && row.size() < columns_.size()) {
    return Error(ErrorCode::kSyntaxError, ErrorReason::kTooFewValues)
        .Message("INSERT has more target columns than expressions")
        .Position(PositionOf(names_[row.size()].location));
  }
  return Status::Ok();
}

Result<std::vector<ExprPtr>> InsertRows::BindRow(GivenRow row, QueryScope& scope) {
  std::vector<ExprPtr> out(target_.columns.size());
  for (size_t i = 0; i < row.size(); ++i) {
    const ast::Expr& written = *row[i].written;
    if (!names_.empty()) HELIOS_TRY(CheckAssignable(names_[i], written));
    if (written.kind == ast::ExprKind::kDefault) continue;
    const uint32_t position = columns_[i];
    bool use_default = false;
    HELIOS_TRY(CheckWritable(position, &use_default));
    ExprPtr value = std::move(row[i].bound);
    if (value == nullptr) {
      HELIOS_TRY(value, BindExpr(context_, written, scope));
    }
    HELIOS_TRY(Add(i, std::move(value), scope, &out[position]));
    if (use_default) out[position] = nullptr;
  }
  HELIOS_TRY(FillDefaults(&out));
  return out;
}

Result<NodePtr> InsertRows::BindValues(std::span<const ast::ExprList> rows, QueryScope& scope) {
  auto values = std::make_unique<plan::ValuesNode>();
  scope.clause = rows.size() <= 1 ? Clause::kInsertValues : Clause::kValues;
  for (const ast::ExprList& row : rows) {
    HELIOS_TRY(GivenRow given, ExpandStars(row, scope));
    if (values->rows.empty()) width_ = given.size();
    HELIOS_TRY(CheckWidth(given));
    HELIOS_TRY(std::vector<ExprPtr> bound, BindRow(std::move(given), scope));
    values->rows.push_back(std::move(bound));
  }
  if (rows.empty()) {
    HELIOS_TRY(std::vector<ExprPtr> defaults, BindRow({}, scope));
    values->rows.push_back(std::move(defaults));
  }
  if (scope.sets.empty()) {
    values->ids = NewIds();
    return values;
  }
  // A set-returning function in the one row: as a SELECT of it.
  auto project = std::make_unique<plan::ProjectNode>();
  project->expressions = std::move(values->rows[0]);
  project->ids = NewIds();
  values->rows[0].clear();
  NodePtr source = std::move(values);
  BuildSets(context_, scope, &source);
  project->children.push_back(std::move(source));
  return project;
}

Result<NodePtr> InsertRows::BindSelect(const ast::SelectStatement& source, CteScope* ctes,
                                       QueryScope& scope) {
  QueryOptions options;
  options.resolve_unknown = false;
  for (size_t i = 0; i < columns_.size() && !by_name_; ++i) {
    const bool is_part =
        columns_[i] >= target_.columns.size() || (!names_.empty() && !names_[i].steps.empty());
    options.targets.push_back(is_part ? SqlType{} : target_.columns[columns_[i]]->type);
  }
  HELIOS_TRY(BoundQuery query, BindQuery(context_, source, scope.parent, ctes, options));
  if (by_name_) HELIOS_TRY(FindColumnsOf(query));
  const auto location_of = [&source](size_t i) {
    return i < source.targets.size() ? source.targets[i].expr->location : -1;
  };
  if (query.columns.size() > columns_.size()) {
    return Error(ErrorCode::kSyntaxError, ErrorReason::kTooManyValues)
        .Message("INSERT has more expressions than target columns")
        .Position(PositionOf(location_of(columns_.size())));
  }
  if ((!names_.empty() || context_.rules().FollowsColumnOrder()) &&
      query.columns.size() < columns_.size()) {
    return Error(ErrorCode::kSyntaxError, ErrorReason::kTooFewValues)
        .Message("INSERT has more target columns than expressions")
        .Position(PositionOf(names_.empty() ? -1 : names_[query.columns.size()].location));
  }
  std::vector<ExprPtr> out(target_.columns.size());
  for (size_t i = 0; i < query.columns.size(); ++i) {
    bool use_default = false;
    HELIOS_TRY(CheckWritable(columns_[i], &use_default));
    if (use_default) continue;
    const uint32_t id = query.columns[i].id;
    ExprPtr value = context_.columns().Make(id);
    if (value->type.oid == type_oid::kUnknown) {
      if (ExprPtr literal = FindUnknown(*query.node, id)) value = std::move(literal);
    }
    if (i < source.targets.size()) value->location = location_of(i);
    HELIOS_TRY(Add(i, std::move(value), scope, &out[columns_[i]]));
  }
  HELIOS_TRY(FillDefaults(&out));
  auto project = std::make_unique<plan::ProjectNode>();
  project->ids = NewIds();
  project->expressions = std::move(out);
  project->children.push_back(std::move(query.node));
  return project;
}

bool IsPlainValues(const ast::SelectStatement& select) {
  return !select.values.empty() && select.order_by.empty() && select.limit == nullptr &&
         select.offset == nullptr && select.with == nullptr && select.locking.empty();
}

Result<NodePtr> InsertRows::Bind(const ast::SelectStatement* source, CteScope* ctes,
                                 QueryScope& scope) {
  if (source == nullptr) return BindValues({}, scope);
  if (IsPlainValues(*source) && !by_name_) return BindValues(source->values, scope);
  return BindSelect(*source, ctes, scope);
}

}  // namespace helios::sql::binder
