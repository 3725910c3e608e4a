#include "query/sql/binder/internal/target_list.h"

#include "common/base/error_reasons.h"
#include "query/sql/ast/json.h"
#include "query/sql/ast/xml.h"
#include "query/sql/binder/internal/binder.h"
#include "query/sql/binder/internal/expr_binder.h"
#include "query/sql/binder/internal/formula_calls.h"
#include "query/sql/binder/internal/name_binder.h"
#include "query/sql/binder/internal/whole_row.h"
#include "query/sql/resolve/open_row.h"

namespace helios::sql::binder {

namespace {
using expr::As;

constexpr size_t kTargetsMax = 1664;

const char* SqlValueName(ast::SqlValueKind kind) {
  switch (kind) {
    case ast::SqlValueKind::kCurrentDate:
      return "current_date";
    case ast::SqlValueKind::kCurrentTime:
      return "current_time";
    case ast::SqlValueKind::kCurrentTimestamp:
      return "current_timestamp";
    case ast::SqlValueKind::kLocalTime:
      return "localtime";
    case ast::SqlValueKind::kLocalTimestamp:
      return "localtimestamp";
    case ast::SqlValueKind::kCurrentRole:
      return "current_role";
    case ast::SqlValueKind::kCurrentUser:
      return "current_user";
    case ast::SqlValueKind::kUser:
      return "user";
    case ast::SqlValueKind::kSessionUser:
      return "session_user";
    case ast::SqlValueKind::kCurrentCatalog:
      return "current_catalog";
    case ast::SqlValueKind::kCurrentSchema:
      return "current_schema";
  }
  return "?column?";
}

// The name of an output column, as PostgreSQL's FigureColname. A weak name (of a cast or a CASE)
// gives way to the name of a cast around it; no name is the empty text.
struct FigureName {
  std::string name;
  bool weak = false;

  explicit FigureName(const ast::Expr& expr) { Look(expr); }

 private:
  void Look(const ast::Expr& expr);
  void LookInSubquery(const ast::Subquery& subquery);
};

void FigureName::LookInSubquery(const ast::Subquery& subquery) {
  if (subquery.subquery_kind == ast::SubqueryKind::kExists) name = "exists";
  if (subquery.subquery_kind == ast::SubqueryKind::kArray) name = "array";
  if (subquery.subquery_kind != ast::SubqueryKind::kScalar) return;
  const ast::SelectStatement* query = &ast::As<ast::SelectStatement>(*subquery.query);
  while (query->op != ast::SetOperation::kNone) query = query->left.get();
  if (query->targets.empty()) {
    name = query->values.empty() ? "?column?" : "column1";
    return;
  }
  const ast::TargetItem& item = query->targets[0];
  name = item.name.empty() ? FigureName(*item.expr).name : item.name;
  if (name.empty()) name = "?column?";
}

void FigureName::Look(const ast::Expr& expr) {
  switch (expr.kind) {
    case ast::ExprKind::kColumnRef: {
      const auto& ref = ast::As<ast::ColumnRef>(expr);
      if (!ref.names.empty()) name = ref.names.back();
      return;
    }
    case ast::ExprKind::kIndirection: {
      const auto& node = ast::As<ast::Indirection>(expr);
      for (size_t i = node.steps.size(); i-- > 0;) {
        if (node.steps[i].step != ast::IndirectionKind::kField) continue;
        name = node.steps[i].field;
        return;
      }
      return Look(*node.operand);
    }
    case ast::ExprKind::kFunctionCall:
      name = ast::As<ast::FunctionCall>(expr).name.back();
      return;
    case ast::ExprKind::kCast: {
      const auto& cast = ast::As<ast::Cast>(expr);
      Look(*cast.operand);
      if (!name.empty() && !weak) return;
      name = cast.type.names.back();
      weak = true;
      return;
    }
    case ast::ExprKind::kCollate:
      return Look(*ast::As<ast::Collate>(expr).operand);
    case ast::ExprKind::kCase: {
      const auto& node = ast::As<ast::Case>(expr);
      if (node.else_result != nullptr) Look(*node.else_result);
      if (!name.empty() && !weak) return;
      name = "case";
      weak = true;
      return;
    }
    case ast::ExprKind::kArray:
      name = "array";
      return;
    case ast::ExprKind::kRow:
      name = "row";
      return;
    case ast::ExprKind::kCoalesce:
      name = "coalesce";
      return;
    case ast::ExprKind::kNullIf:
      name = "nullif";
      return;
    case ast::ExprKind::kMinMax:
      name = ast::As<ast::MinMax>(expr).greatest ? "greatest" : "least";
      return;
    case ast::ExprKind::kJsonCall:
      name = KeywordOf(ast::As<ast::JsonCall>(expr).form);
      return;
    case ast::ExprKind::kXmlCall:
      name = KeywordOf(ast::As<ast::XmlCall>(expr).form);
      return;
    case ast::ExprKind::kGrouping:
      name = "grouping";
      return;
    case ast::ExprKind::kSqlValue:
      name = SqlValueName(ast::As<ast::SqlValue>(expr).value);
      return;
    case ast::ExprKind::kSubquery:
      return LookInSubquery(ast::As<ast::Subquery>(expr));
    default:
      return;
  }
}
}  // namespace

std::string TargetName(const ast::Expr& expr) {
  std::string name = FigureName(expr).name;
  return name.empty() ? "?column?" : name;
}

Status TargetListBinder::ExpandStar(const ast::ColumnRef& star, std::vector<TargetEntry>* targets) {
  RecordedNames::Star record;
  HELIOS_TRY(ExpandChosen(star, nullptr, targets, &record));
  if (RecordedNames* notes = context_.notes()) notes->stars[&star] = std::move(record);
  return Status::Ok();
}

void TargetListBinder::NoteInStar(const ScopeColumn& column, RecordedNames::Star* record) {
  ast::NameList& written = record->columns.emplace_back();
  if (context_.notes() != nullptr) {
    NameBinder names(context_, scope_);
    written = names.SourceOf(column.id, column.name).qualifier;
    if (written.empty()) {
      const Result<ExprPtr> found = names.FindColumn(column.name, -1);
      record->has_names &= found.ok() && *found != nullptr &&
                           expr::Equal(**found, *context_.columns().Make(column.id));
    }
  }
  written.push_back(column.name);
}

Status TargetListBinder::ExpandChosen(const ast::ColumnRef& star, const Choice& is_wanted,
                                      std::vector<TargetEntry>* targets,
                                      RecordedNames::Star* record) {
  const auto add = [&](const ScopeRelation& relation) {
    const size_t shown_count = relation.columns.size() - relation.hidden_count;
    for (size_t i = 0; i < shown_count; ++i) {
      const ScopeColumn& column = relation.columns[i];
      if (is_wanted && !is_wanted(column.name)) continue;
      context_.NoteRead(column.id);
      targets->push_back(
          {context_.columns().Make(column.id, star.location), column.name, star.location});
      if (is_wanted || context_.notes() != nullptr) NoteInStar(column, record);
    }
  };
  if (star.names.empty()) {
    bool any = false;
    for (const ScopeRelation* relation : scope_.relations) {
      if (!relation->columns_visible || relation->lateral_only) continue;
      any = true;
      add(*relation);
    }
    if (!any) {
      return Error(ErrorCode::kSyntaxError, ErrorReason::kStarWithoutTables)
          .Message("SELECT * with no tables specified is not valid")
          .Position(PositionOf(star.location));
    }
  } else {
    const std::string& name = star.names.back();
    const std::string schema = star.names.size() >= 2 ? star.names[star.names.size() - 2] : "";
    NameBinder names(context_, scope_);
    HELIOS_TRY(const ScopeRelation* relation, names.FindRelation(schema, name, star.location));
    const Result<Variable>* variable =
        relation == nullptr ? names.FindVariable(star.names) : nullptr;
    if (variable != nullptr) {
      if (!variable->ok()) return AtLocation(variable->status(), star.location);
      HELIOS_TRY(ExprPtr row, names.BindVariable(star.names, **variable, star.location));
      record->has_names = false;  // The fields of a variable are no columns.
      ast::Indirection whole;
      whole.location = star.location;
      return ExpandRow(whole, std::move(row), targets);
    }
    if (relation == nullptr) return names.MissingRelation(name, star.location);
    add(*relation);
  }
  return Status::Ok();
}

Status TargetListBinder::ExpandRow(const ast::Indirection& star,
                                   std::vector<TargetEntry>* targets) {
  HELIOS_TRY(ExprPtr row, ExprBinder(context_, scope_).BindSteps(star, star.steps.size() - 1));
  const size_t first = targets->size();
  HELIOS_TRY(ExpandRow(star, std::move(row), targets));
  RecordedNames* notes = context_.notes();
  if (notes == nullptr) return Status::Ok();
  std::vector<std::string>& fields = notes->row_stars[&star] = {};
  for (size_t i = first; i < targets->size(); ++i) fields.push_back((*targets)[i].name);
  return Status::Ok();
}

Status TargetListBinder::ExpandRow(const ast::Indirection& star, ExprPtr row,
                                   std::vector<TargetEntry>* targets) {
  if (OpenRow(&row)) {
    for (size_t i = 0; i < row->children.size(); ++i) {
      targets->push_back(
          {std::move(row->children[i]), As<expr::RowExpr>(*row).field_names[i], star.location});
    }
    return Status::Ok();
  }
  std::vector<std::string> names;
  const Oid base = context_.types().BaseType(row->type.oid);
  const catalog::UserType* user = context_.snapshot().FindUserType(base);
  if (const RecordShapes::Fields* fields =
          context_.columns().records().Of(*row, context_.subplans())) {
    for (const auto& [name, type] : *fields) names.push_back(name);
  } else if (user != nullptr && context_.types().IsComposite(base)) {
    for (const catalog::Column& column : user->fields) {
      if (!column.dropped) names.push_back(column.name);
    }
  } else {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("record type has not been registered")
        .Position(PositionOf(star.location));
  }
  for (const std::string& name : names) {
    HELIOS_TRY(ExprPtr field, SelectField(context_, row->Clone(), name, star.location));
    targets->push_back({std::move(field), name, star.location});
  }
  return Status::Ok();
}

bool IsStar(const ast::Expr& expr) {
  const auto* column = ast::TryAs<ast::ColumnRef>(&expr);
  const auto* part = ast::TryAs<ast::Indirection>(&expr);
  return (column != nullptr && column->star) ||
         (part != nullptr && !part->steps.empty() &&
          part->steps.back().step == ast::IndirectionKind::kStar);
}

Result<bool> TargetListBinder::Expand(const ast::Expr& expr, std::vector<TargetEntry>* targets) {
  if (!IsStar(expr)) return false;
  if (const auto* column = ast::TryAs<ast::ColumnRef>(&expr)) {
    HELIOS_TRY(ExpandStar(*column, targets));
  } else {
    HELIOS_TRY(ExpandRow(ast::As<ast::Indirection>(expr), targets));
  }
  return true;
}

Status TargetListBinder::Bind(const std::vector<ast::TargetItem>& items,
                              std::vector<TargetEntry>* targets) {
  for (const ast::TargetItem& item : items) {
    HELIOS_TRY(const bool is_star, Expand(*item.expr, targets));
    if (is_star) continue;
    if (const ast::FunctionCall* const columns = AsClauseCall(item.expr.get(), kColumnsCall)) {
      HELIOS_TRY(ExpandColumnsCall(*columns, targets));
      continue;
    }
    HELIOS_TRY(ExprPtr value, BindExpr(context_, *item.expr, scope_));
    targets->push_back({std::move(value), item.name.empty() ? TargetName(*item.expr) : item.name,
                        item.expr->location});
  }
  if (targets->size() > kTargetsMax) {
    return Error(ErrorCode::kTooManyColumns)
        .Message("target lists can have at most {} entries", kTargetsMax);
  }
  return Status::Ok();
}

}  // namespace helios::sql::binder
