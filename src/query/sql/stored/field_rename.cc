#include "query/sql/stored/field_rename.h"

#include "query/sql/ast/util.h"
#include "query/sql/binder/internal/binder.h"
#include "query/sql/binder/internal/select_walk.h"
#include "query/sql/binder/internal/target_list.h"
#include "query/sql/name_rights.h"
#include "query/sql/stored/table_expr.h"

namespace helios::sql {

namespace {
using binder::TargetName;

class FieldEditor {
 public:
  FieldEditor(const FieldRename& rename, const binder::RecordedNames& recorded)
      : rename_(rename), recorded_(recorded) {}

  bool changed() const { return changed_; }

  ast::WalkStep Visit(ast::Expr& expr) {
    auto* node = ast::TryAs<ast::Indirection>(&expr);
    if (node == nullptr) return ast::WalkStep::kDescend;
    for (ast::IndirectionStep& step : node->steps) {
      const auto found = recorded_.field_types.find(&step);
      if (found == recorded_.field_types.end() || found->second != rename_.type ||
          step.field != rename_.old_name) {
        continue;
      }
      step.field = rename_.new_name;
      changed_ = true;
    }
    return ast::WalkStep::kDescend;
  }

 private:
  const FieldRename& rename_;
  const binder::RecordedNames& recorded_;
  bool changed_ = false;
};

// Writes the literals that a walk shows it anew, as values of the types that binding found.
class LabelEditor {
 public:
  LabelEditor(const binder::ShownCasts& casts, const TextFormat& renamed, PlannerContext& context)
      : casts_(casts), renamed_(renamed), context_(context) {}

  bool changed() const { return changed_; }

  ast::WalkStep Visit(ast::Expr& expr) {
    if (auto* cast = ast::TryAs<ast::Cast>(&expr)) {
      auto* literal = ast::TryAs<ast::Constant>(cast->operand.get());
      const auto type = ResolveGrantedTypeName(cast->type, context_);
      if (literal != nullptr && type.ok()) Edit(*type, *literal);
      return ast::WalkStep::kDescend;
    }
    auto* literal = ast::TryAs<ast::Constant>(&expr);
    const auto found = casts_.find({expr.location, false});
    if (literal != nullptr && found != casts_.end()) Edit(found->second.type, *literal);
    return ast::WalkStep::kDescend;
  }

 private:
  void Edit(SqlType type, ast::Constant& literal) {
    if (type.oid < kFirstUserOid || literal.constant_kind != ast::ConstantKind::kString) return;
    const auto value = ParseTextValue({type.oid, -1}, literal.text, *context_.format);
    if (!value.ok()) return;
    const auto before = FormatTextValue(*value, *context_.format);
    const auto after = FormatTextValue(*value, renamed_);
    if (!before.ok() || !after.ok() || *before == *after) return;
    literal.text = *after;
    changed_ = true;
  }

  const binder::ShownCasts& casts_;
  const TextFormat& renamed_;
  PlannerContext& context_;
  bool changed_ = false;
};
}  // namespace

bool RenameField(const FieldRename& rename, ast::Statement& query, PlannerContext& context) {
  plan::Plan plan;
  binder::BindContext binding(context, &plan);
  binding.RecordNames();
  binding.types().names_are_granted() = true;
  if (!binder::BindStatement(binding, query).ok()) return false;
  std::vector<std::pair<ast::TargetItem*, std::string>> unnamed;
  binder::VisitSelects(query, [&unnamed](ast::SelectStatement& select) {
    for (ast::TargetItem& item : select.targets) {
      if (item.name.empty()) unnamed.emplace_back(&item, TargetName(*item.expr));
    }
  });
  FieldEditor editor(rename, binding.recorded());
  ast::WalkExprs(query, [&editor](ast::Expr& expr) { return editor.Visit(expr); });
  for (auto& [item, name] : unnamed) {
    if (TargetName(*item->expr) != name) item->name = name;
  }
  return editor.changed();
}

bool RenameField(const FieldRename& rename, const std::vector<TableColumn>& columns,
                 ast::Expr& expr, PlannerContext& context) {
  plan::Plan scratch;
  binder::BindContext binding(context, &scratch);
  binding.RecordNames();
  binding.types().names_are_granted() = true;
  binder::QueryScope scope;
  binder::AddNamedRows(binding, scope, columns, expr);
  if (!binder::BindExpr(binding, expr, scope).ok()) return false;
  FieldEditor editor(rename, binding.recorded());
  ast::WalkExprs(expr, [&editor](ast::Expr& part) { return editor.Visit(part); });
  return editor.changed();
}

bool RenameLabels(const TextFormat& renamed, ast::Statement& query, PlannerContext& context) {
  plan::Plan plan;
  binder::BindContext binding(context, &plan);
  binding.RecordNames();
  binding.types().names_are_granted() = true;
  if (!binder::BindStatement(binding, query).ok()) return false;
  LabelEditor editor(binding.recorded().casts, renamed, context);
  ast::WalkExprs(query, [&editor](ast::Expr& expr) { return editor.Visit(expr); });
  return editor.changed();
}

bool RenameLabels(const TextFormat& renamed, const std::vector<TableColumn>& columns,
                  SqlType expected, ast::Expr& expr, PlannerContext& context) {
  plan::Plan scratch;
  binder::BindContext binding(context, &scratch);
  binding.RecordNames();
  binding.types().names_are_granted() = true;
  binder::QueryScope scope;
  binder::AddNamedRows(binding, scope, columns, expr);
  auto bound = binder::BindExpr(binding, expr, scope);
  if (bound.ok() && expected.valid()) {
    bound = binding.types().TryCoerce(std::move(bound).value(), expected,
                                      expr::CastContext::kAssignment, -1);
  }
  if (!bound.ok()) return false;
  LabelEditor editor(binding.recorded().casts, renamed, context);
  ast::WalkExprs(expr, [&editor](ast::Expr& part) { return editor.Visit(part); });
  return editor.changed();
}

}  // namespace helios::sql
