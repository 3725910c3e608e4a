#include "query/sql/stored/shown_text.h"

#include <algorithm>
#include <charconv>
#include <functional>
#include <system_error>
#include <unordered_set>

#include "common/types/exact_type_name.h"
#include "query/sql/ast/util.h"
#include "query/sql/binder/internal/binder.h"
#include "query/sql/binder/internal/select_walk.h"
#include "query/sql/binder/internal/target_list.h"
#include "query/sql/binder/internal/user_operators.h"
#include "query/sql/name_rights.h"
#include "query/sql/parser/parser.h"
#include "query/sql/stored/collation_names.h"
#include "query/sql/stored/extension_functions.h"
#include "query/sql/stored/shown_keys.h"
#include "query/sql/stored/shown_relations.h"
#include "query/sql/stored/table_expr.h"
#include "query/sql/type_name.h"

namespace helios::sql {

namespace {
namespace t = type_oid;
using binder::ShownCast;
using binder::ShownCasts;

bool LooksLikeFloat(std::string_view text) {
  return !text.empty() && text[0] >= '0' && text[0] <= '9' &&
         text.find_first_of("eE.") != std::string_view::npos &&
         text.find_first_not_of("0123456789+-eE.") == std::string_view::npos;
}

bool LooksLikeInteger(std::string_view text) {
  return !text.empty() && text.find_first_not_of("0123456789") == std::string_view::npos;
}

ast::ExprPtr Wrap(ast::ExprPtr operand, SqlType type, const PlannerContext& context) {
  auto name = NameOfType(type, context.lookup);
  if (!name.ok()) return operand;
  auto cast = std::make_unique<ast::Cast>();
  cast->location = operand->location;
  cast->operand = std::move(operand);
  cast->type = std::move(name).value();
  return cast;
}

// A literal as PostgreSQL shows a constant of the type: only what would read back as something else
// carries its type.
ast::ExprPtr ShowConstant(const ast::Constant& constant, const ShownCast& shown,
                          const PlannerContext& context) {
  ast::ExprPtr copy = ast::Clone(constant);
  auto& literal = ast::As<ast::Constant>(*copy);
  if (constant.constant_kind == ast::ConstantKind::kString && shown.text.has_value()) {
    literal.text = *shown.text;
    if (shown.type.oid == t::kBool) {
      literal.constant_kind = ast::ConstantKind::kBoolean;
      literal.bool_value = literal.text == "t";
      return copy;
    }
    if (shown.type.oid == t::kInt4 && LooksLikeInteger(literal.text)) {
      const char* const end = literal.text.data() + literal.text.size();
      if (std::from_chars(literal.text.data(), end, literal.int_value).ec == std::errc()) {
        literal.constant_kind = ast::ConstantKind::kInteger;
        return copy;
      }
    }
    if (shown.type.oid == t::kNumeric && LooksLikeFloat(literal.text)) {
      literal.constant_kind = ast::ConstantKind::kFloat;
      return copy;
    }
  }
  return Wrap(std::move(copy), shown.type, context);
}

// Puts the recorded casts into a tree. Expressions are told by where they stand in the text, and
// whether an explicit cast stands around them.
class Annotator {
 public:
  Annotator(const ShownCasts& casts, const PlannerContext& context)
      : casts_(casts), context_(context) {}

  void NoteInnerNodes(ast::Expr& root) {
    ast::WalkExprs(root, [this](ast::Expr& expr) { return Note(expr); });
  }

  ast::ExprPtr Replace(ast::Expr& expr) const {
    if (inner_.contains(&expr) || expr.location < 0) return nullptr;
    if (expr.kind == ast::ExprKind::kCast) {
      const ast::Expr* operand = &expr;
      while (const auto* cast = ast::TryAs<ast::Cast>(operand)) operand = cast->operand.get();
      // A literal with its type is one constant; any other operand keeps the cast.
      const bool is_literal = operand->kind == ast::ExprKind::kConstant;
      const auto found = casts_.find({operand->location, !is_literal});
      if (found == casts_.end()) return nullptr;
      return Wrap(ast::Clone(expr), found->second.type, context_);
    }
    const auto found = casts_.find({expr.location, false});
    if (found == casts_.end()) return nullptr;
    switch (expr.kind) {
      case ast::ExprKind::kConstant:
        return ShowConstant(ast::As<ast::Constant>(expr), found->second, context_);
      case ast::ExprKind::kColumnRef:
      case ast::ExprKind::kFunctionCall:
      case ast::ExprKind::kOperator:
        return Wrap(ast::Clone(expr), found->second.type, context_);
      default:
        return nullptr;
    }
  }

 private:
  ast::WalkStep Note(ast::Expr& expr) {
    if (auto* cast = ast::TryAs<ast::Cast>(&expr)) inner_.insert(cast->operand.get());
    return ast::WalkStep::kDescend;
  }

  const ShownCasts& casts_;
  const PlannerContext& context_;
  std::unordered_set<const ast::Expr*> inner_;  // Operands of explicit casts.
};

// A call of a user's function names its schema only where the search path finds another first.
void DropSchema(const PlannerContext& context, ast::FunctionCall* call) {
  if (call->name.size() != 2) return;
  if (call->name[0] == "pg_catalog") {
    call->name.erase(call->name.begin());
    return;
  }
  const catalog::Schema* schema = context.snapshot->FindSchema(call->name[0]);
  for (const Oid searched : context.lookup->search_path()) {
    if (context.snapshot->FindRoutines(searched, call->name[1]).empty()) continue;
    if (schema != nullptr && schema->oid == searched) call->name.erase(call->name.begin());
    return;
  }
}

// As binding has found it; where that does not tell, as DropSchema.
void NameFunction(const PlannerContext& context, const binder::RecordedNames& recorded,
                  ast::FunctionCall* call) {
  const auto found = recorded.shown_schemas.find(call->location);
  if (found == recorded.shown_schemas.end()) return DropSchema(context, call);
  call->name = {call->name.back()};
  if (!found->second.empty()) call->name.insert(call->name.begin(), found->second);
}

// The same for an operator that a user made. One that shares its name with the server's keeps the
// schema.
void DropOperatorSchema(const PlannerContext& context, ast::Expr& expr) {
  auto* op = ast::TryAs<ast::Operator>(&expr);
  if (op == nullptr || op->op.size() != 2 || !expr::OperatorsNamed(op->op[1]).empty()) return;
  const std::vector<expr::Operator> found = binder::UserOperatorsNamed(*context.lookup, op->op[1]);
  if (found.empty()) return;
  const catalog::Schema* schema = context.snapshot->FindSchema(op->op[0]);
  const catalog::Object* first = context.snapshot->Find(found.front().oid);
  if (schema != nullptr && first->schema == schema->oid) op->op.erase(op->op.begin());
}

// Users' types and functions lose their schema where the search path finds them without it.
void ShortenNames(ast::Expr& root, const binder::RecordedNames& recorded,
                  const PlannerContext& context) {
  ast::WalkExprs(root, [&](ast::Expr& expr) {
    NameCollationBySearchPath(*context.lookup, expr);
    DropOperatorSchema(context, expr);
    if (auto* call = ast::TryAs<ast::FunctionCall>(&expr)) {
      NameBySearchPath(*context.lookup, call);
      NameFunction(context, recorded, call);
    }
    return ast::WalkStep::kDescend;
  });
  ast::WalkTypes(root, [&context](ast::TypeName& name) {
    const auto type = ResolveGrantedTypeName(name, context);
    if (!type.ok()) return;
    const TypeInfo* known = FindType(type->oid);
    const bool is_built_in = known != nullptr && known->extension.empty();
    // One of the server's gets its standard name: `timestamptz` is `timestamp with time zone`.
    if (name.names.size() != (is_built_in ? 1 : 2)) return;
    auto shown = ParseTypeName(is_built_in ? FormatExactType(*type, context.lookup)
                                           : FormatType(*type, context.lookup));
    if (shown.ok()) name = std::move(shown).value();
  });
}

// Says what the columns are called that take their names from their expressions.
void NameTargets(const binder::RecordedNames& recorded, ast::Statement& query) {
  binder::VisitSelects(query, [&recorded](ast::SelectStatement& select) {
    for (ast::TargetItem& item : select.targets) {
      const auto* part = ast::TryAs<ast::Indirection>(item.expr.get());
      const bool is_star = part != nullptr && !part->steps.empty() &&
                           part->steps.back().step == ast::IndirectionKind::kStar;
      const auto* column = ast::TryAs<ast::ColumnRef>(item.expr.get());
      const bool is_column = column != nullptr && !recorded.whole_rows.contains(column);
      if (!item.name.empty() || is_star || is_column) continue;
      const std::string name = binder::TargetName(*item.expr);
      if (name != "?column?") item.name = name;
    }
  });
}

// Shows whole rows of a select list as PostgreSQL does, `t.*::t`: `t.*` would be the columns.
void CastWholeRows(const binder::RecordedNames& recorded, ast::Statement& query,
                   const PlannerContext& context) {
  binder::VisitSelects(query, [&](ast::SelectStatement& select) {
    for (ast::TargetItem& item : select.targets) {
      const auto found = recorded.whole_rows.find(ast::TryAs<ast::ColumnRef>(item.expr.get()));
      if (found == recorded.whole_rows.end()) continue;
      item.expr = Wrap(std::move(item.expr), found->second, context);
    }
  });
}

// The same for the rows of the table whose expression it is.
void StarWholeRows(std::string_view table_name, ast::Expr& root) {
  ast::WalkExprs(root, [table_name](ast::Expr& expr) {
    auto* column = ast::TryAs<ast::ColumnRef>(&expr);
    if (column != nullptr && column->names.size() == 1 && column->names[0] == table_name) {
      column->star = true;
    }
    return ast::WalkStep::kDescend;
  });
}

// `add_columns` gives the scope what the expression may name.
using AddColumns = std::function<void(binder::BindContext&, binder::QueryScope&)>;

std::string Show(ast::ExprPtr tree, const AddColumns& add_columns, SqlType expected,
                 const DeparseOptions& options, PlannerContext& context) {
  plan::Plan scratch;
  binder::BindContext binding(context, &scratch);
  binding.RecordNames();
  binding.types().names_are_granted() = true;
  binder::QueryScope scope;
  add_columns(binding, scope);
  auto bound = binder::BindExpr(binding, *tree, scope);
  if (bound.ok() && expected.valid()) {
    bound = binding.types().TryCoerce(std::move(bound).value(), expected,
                                      expr::CastContext::kAssignment, -1);
  } else if (bound.ok()) {
    bound = binding.types().ResolveUnknown(std::move(bound).value());
  }
  if (bound.ok()) {
    Annotator annotator(binding.recorded().casts, context);
    annotator.NoteInnerNodes(*tree);
    ast::ReplaceExprs(tree, [&](ast::Expr& expr) { return annotator.Replace(expr); });
    if (ast::ExprPtr whole = annotator.Replace(*tree)) tree = std::move(whole);
  }
  ShortenNames(*tree, binding.recorded(), context);
  return Deparse(*tree, options);
}

}  // namespace

std::string ShowStoredExpression(std::string_view sql, std::string_view table_name,
                                 const std::vector<TableColumn>& columns, SqlType expected,
                                 const DeparseOptions& options, PlannerContext& context) {
  auto parsed = ParseExpression(sql);
  if (!parsed.ok()) return std::string(sql);
  binder::DropQualifiers(**parsed);
  if (std::ranges::find(columns, table_name, &TableColumn::name) == columns.end()) {
    StarWholeRows(table_name, **parsed);
  }
  const auto add = [&columns](binder::BindContext& binding, binder::QueryScope& scope) {
    binder::AddDefinitionRelation(binding, scope, "", columns);
  };
  return Show(std::move(parsed).value(), add, expected, options, context);
}

std::string ShowTriggerCondition(std::string_view sql, const std::vector<TableColumn>& columns,
                                 const DeparseOptions& options, PlannerContext& context) {
  auto parsed = ParseExpression(sql);
  if (!parsed.ok()) return std::string(sql);
  const auto add = [&columns](binder::BindContext& binding, binder::QueryScope& scope) {
    binder::AddTriggerRows(binding, scope, columns);
  };
  return Show(std::move(parsed).value(), add, {type_oid::kBool, -1}, options, context);
}

ast::StatementPtr AnnotateQuery(ast::StatementPtr query, PlannerContext& context) {
  plan::Plan plan;
  const binder::Temporarily role(context.role, Oid{catalog::kBootstrapRole});  // As in AnalyzeView.
  binder::BindContext binding(context, &plan);
  binding.RecordNames();
  binding.types().names_are_granted() = true;
  if (!binder::BindStatement(binding, *query).ok()) return query;
  NameTargets(binding.recorded(), *query);
  // Only expressions have children that can be replaced.
  auto wrapper = std::make_unique<ast::Subquery>();
  wrapper->query = std::move(query);
  ast::ExprPtr root = std::move(wrapper);
  ast::WalkExprs(*root, [&](ast::Expr& expr) {
    auto* column = ast::TryAs<ast::ColumnRef>(&expr);
    if (binding.recorded().whole_rows.contains(column)) column->star = true;
    const auto found = binding.recorded().column_relations.find(column);
    if (column != nullptr && found != binding.recorded().column_relations.end()) {
      if (column->names.size() > 1) column->names.erase(column->names.begin());
      column->names.insert(column->names.begin(), found->second);
    }
    return ast::WalkStep::kDescend;
  });
  Annotator annotator(binding.recorded().casts, context);
  annotator.NoteInnerNodes(*root);
  ast::ReplaceExprs(root, [&](ast::Expr& expr) { return annotator.Replace(expr); });
  ShortenNames(*root, binding.recorded(), context);
  ast::StatementPtr shown = std::move(ast::As<ast::Subquery>(*root).query);
  binder::ShowKeys(*shown);
  if (auto* select = ast::TryAs<ast::SelectStatement>(shown.get())) {
    ShowRelations(binding.recorded(), *select);
  }
  CastWholeRows(binding.recorded(), *shown, context);
  return shown;
}

}  // namespace helios::sql
