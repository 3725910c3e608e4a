#include "query/sql/definition/expand.h"

#include <unordered_set>
#include <utility>

#include "query/sql/ast/util.h"
#include "query/sql/binder/internal/select_walk.h"
#include "query/sql/stored/shown_relations.h"

namespace helios::sql::definition {

namespace {
using binder::RecordedNames;

ast::ExprPtr MakeCall(std::string name, ast::ExprPtr argument, int location) {
  auto call = std::make_unique<ast::FunctionCall>();
  call->name = {std::move(name)};
  call->location = location;
  call->args.push_back(std::move(argument));
  return call;
}

ast::ExprPtr CallOf(ast::ColumnRef& column) {
  std::string name = std::move(column.names.back());
  auto row = std::make_unique<ast::ColumnRef>();
  row->names = std::move(column.names);
  row->names.pop_back();
  row->location = column.location;
  return MakeCall(std::move(name), std::move(row), column.location);
}

ast::ExprPtr CallsOf(ast::Indirection& node, const RecordedNames& recorded) {
  ast::ExprPtr value = std::move(node.operand);
  std::vector<ast::IndirectionStep> steps;
  const auto take_steps = [&] {
    if (steps.empty()) return;
    auto part = std::make_unique<ast::Indirection>();
    part->location = node.location;
    part->operand = std::move(value);
    part->steps = std::exchange(steps, {});
    value = std::move(part);
  };
  for (ast::IndirectionStep& step : node.steps) {
    if (!recorded.calls_as_steps.contains(&step)) {
      steps.push_back(std::move(step));
      continue;
    }
    take_steps();
    value = MakeCall(std::move(step.field), std::move(value), node.location);
  }
  take_steps();
  return value;
}

ast::ExprPtr FieldOf(ast::FunctionCall& call, const RecordedNames& recorded) {
  ast::ExprPtr row = std::move(call.args[0]);
  auto* relation = ast::TryAs<ast::ColumnRef>(row.get());
  if (recorded.whole_rows.contains(relation)) {
    relation->names.push_back(std::move(call.name.back()));
    relation->star = false;
    return row;
  }
  auto field = std::make_unique<ast::Indirection>();
  field->location = call.location;
  field->operand = std::move(row);
  ast::IndirectionStep step;
  step.step = ast::IndirectionKind::kField;
  step.field = std::move(call.name.back());
  field->steps.push_back(std::move(step));
  return field;
}

// `(t).a` is the column `t.a`.
ast::ExprPtr ColumnOf(ast::Indirection& node) {
  auto& column = ast::As<ast::ColumnRef>(*node.operand);
  column.names.push_back(std::move(node.steps.front().field));
  column.star = false;
  if (node.steps.size() == 1) return std::move(node.operand);
  node.steps.erase(node.steps.begin());
  return ast::Clone(node);
}

// Null: the expression stays.
ast::ExprPtr Turn(ast::Expr& expr, const RecordedNames& recorded) {
  if (const auto call = recorded.forms_as_calls.find(&expr);
      call != recorded.forms_as_calls.end()) {
    return ast::Clone(*call->second);
  }
  if (auto* column = ast::TryAs<ast::ColumnRef>(&expr)) {
    return recorded.calls_as_columns.contains(column) ? CallOf(*column) : nullptr;
  }
  if (auto* call = ast::TryAs<ast::FunctionCall>(&expr)) {
    return recorded.fields_as_calls.contains(call) ? FieldOf(*call, recorded) : nullptr;
  }
  auto* node = ast::TryAs<ast::Indirection>(&expr);
  if (node == nullptr) return nullptr;
  for (const ast::IndirectionStep& step : node->steps) {
    if (recorded.calls_as_steps.contains(&step)) return CallsOf(*node, recorded);
  }
  const bool is_column =
      recorded.whole_rows.contains(ast::TryAs<ast::ColumnRef>(node->operand.get())) &&
      node->steps.front().step == ast::IndirectionKind::kField;
  return is_column ? ColumnOf(*node) : nullptr;
}

bool TurnNames(const RecordedNames& recorded, ast::ExprPtr* root) {
  // Children are turned first. A new node may get an address that the notes know, so nothing is
  // turned above one.
  std::unordered_set<const ast::Expr*> made;
  const auto turn = [&](ast::Expr& expr) -> ast::ExprPtr {
    const auto is_old = [&made](const ast::Expr& part) {
      return made.contains(&part) ? ast::WalkStep::kStop : ast::WalkStep::kDescend;
    };
    if (!made.empty() && !ast::WalkExprs(std::as_const(expr), is_old)) return nullptr;
    ast::ExprPtr turned = Turn(expr, recorded);
    if (turned != nullptr) made.insert(turned.get());
    return turned;
  };
  ast::ReplaceExprs(*root, turn);
  if (ast::ExprPtr turned = turn(**root)) *root = std::move(turned);
  return !made.empty();
}

class StarExpander {
 public:
  explicit StarExpander(const RecordedNames& recorded) : recorded_(recorded) {}

  bool Run(ast::Expr& root) {
    binder::VisitSelects(root, [this](ast::SelectStatement& select) { ExpandSelect(select); });
    binder::VisitWrites(root, [this](ast::Statement& statement) {
      const binder::WriteParts write = binder::PartsOf(statement);
      ExpandTargets(write.returning);
      binder::VisitFromItems(write, [this](ast::FromPtr& item) { ExpandJoin(*item); });
    });
    ast::WalkExprs(root, [this](ast::Expr& expr) {
      if (auto* row = ast::TryAs<ast::Row>(&expr)) row->explicit_row |= ExpandList(&row->fields);
      return ast::WalkStep::kDescend;
    });
    return has_changed_;
  }

 private:
  void ExpandSelect(ast::SelectStatement& select) {
    ExpandTargets(&select.targets);
    for (ast::ExprList& row : select.values) ExpandList(&row);
    binder::VisitFromItems(select, [this](ast::FromPtr& item) { ExpandJoin(*item); });
  }

  void ExpandTargets(std::vector<ast::TargetItem>* list) {
    std::vector<ast::TargetItem> targets;
    for (ast::TargetItem& item : *list) {
      if (!AddValues(&item.expr, &targets)) targets.push_back(std::move(item));
    }
    *list = std::move(targets);
  }

  void ExpandJoin(ast::FromItem& item) {
    auto* const join = ast::TryAs<ast::FromJoin>(&item);
    const auto natural = recorded_.natural_columns.find(join);
    if (natural == recorded_.natural_columns.end()) return;
    WriteNatural(natural->second, *join);
    has_changed_ = true;
  }

  bool ExpandList(ast::ExprList* list) {
    std::vector<ast::TargetItem> values;
    bool has_star = false;
    for (ast::ExprPtr& expr : *list) {
      if (AddValues(&expr, &values)) {
        has_star = true;
      } else {
        values.emplace_back().expr = std::move(expr);
      }
    }
    list->clear();
    for (ast::TargetItem& value : values) list->push_back(std::move(value.expr));
    return has_star;
  }

  static ast::ExprPtr MakeColumn(const ast::NameList& names, int location) {
    auto column = std::make_unique<ast::ColumnRef>();
    column->names = names;
    column->location = location;
    return column;
  }

  // Appends what a star stands for, and takes the star. False: the expression stays.
  bool AddValues(ast::ExprPtr* expr, std::vector<ast::TargetItem>* values) {
    const ast::Expr* const star = expr->get();
    const auto chosen = recorded_.chosen_columns.find(star);
    const auto columns = recorded_.stars.find(ast::TryAs<ast::ColumnRef>(star));
    const auto fields = recorded_.row_stars.find(ast::TryAs<ast::Indirection>(star));
    if (chosen != recorded_.chosen_columns.end()) {
      for (const RecordedNames::ChosenColumn& one : chosen->second) {
        ast::TargetItem& item = values->emplace_back();
        item.name = one.name;
        item.expr = one.value_index < 0
                        ? MakeColumn(one.column, star->location)
                        : ast::Clone(*ast::As<ast::FunctionCall>(*star).args[one.value_index]);
      }
    } else if (columns != recorded_.stars.end() && columns->second.has_names) {
      for (const ast::NameList& names : columns->second.columns) {
        values->emplace_back().expr = MakeColumn(names, star->location);
      }
    } else if (fields != recorded_.row_stars.end()) {
      for (const std::string& field : fields->second) {
        ast::ExprPtr& part = values->emplace_back().expr = ast::Clone(*star);
        ast::IndirectionStep& step = ast::As<ast::Indirection>(*part).steps.back();
        step.step = ast::IndirectionKind::kField;
        step.field = field;
      }
    } else {
      return false;
    }
    replaced_.push_back(std::move(*expr));
    return has_changed_ = true;
  }

  const RecordedNames& recorded_;
  ast::ExprList replaced_;  // Kept, so that no new node gets an address that the notes know.
  bool has_changed_ = false;
};

}  // namespace

bool Expand(const RecordedNames& recorded, ast::ExprPtr* root) {
  return TurnNames(recorded, root) || StarExpander(recorded).Run(**root);
}

}  // namespace helios::sql::definition
