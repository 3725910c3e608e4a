#include "query/sql/binder/internal/recorded_names.h"

#include <map>

#include "query/sql/ast/util.h"
#include "query/sql/binder/internal/select_walk.h"

namespace helios::sql::binder {

namespace {

template <typename Notes, typename Node>
void TakeNote(Notes& notes, const Node* from, const Node* to) {
  const auto found = notes.find(from);
  if (found == notes.end()) return;
  if constexpr (requires { found->second; }) {
    auto note = found->second;
    notes.insert_or_assign(to, std::move(note));
  } else {
    notes.insert(to);
  }
}

// The nodes that the further items of a copy have none of.
struct FromNodes {
  explicit FromNodes(const ast::SelectStatement& query) {
    auto& walked = const_cast<ast::SelectStatement&>(query);  // These walks only look.
    ast::WalkRelations(walked, [this](const ast::RelationName& name) { names.push_back(&name); });
    ast::WalkTypes(walked, [this](ast::TypeName& type) { types.push_back(&type); });
    VisitSelects(walked, [this](ast::SelectStatement& select) {
      VisitFromItems(select, [this](ast::FromPtr& item) { items.push_back(item.get()); });
    });
  }

  std::vector<const ast::RelationName*> names;
  std::vector<const ast::TypeName*> types;
  std::vector<const ast::FromItem*> items;
};

void TakeNotesOfExpr(RecordedNames& notes, const ast::Expr& from, const ast::Expr& to) {
  TakeNote(notes.objects, &from, &to);
  TakeNote(notes.argument_types, &from, &to);
  if (const auto* column = ast::TryAs<ast::ColumnRef>(&from)) {
    const auto* const own = &ast::As<ast::ColumnRef>(to);
    TakeNote(notes.column_sources, column, own);
    TakeNote(notes.column_relations, column, own);
    TakeNote(notes.whole_rows, column, own);
    TakeNote(notes.qualified_arguments, column, own);
    TakeNote(notes.stars, column, own);
  } else if (const auto* part = ast::TryAs<ast::Indirection>(&from)) {
    const auto& own = ast::As<ast::Indirection>(to);
    TakeNote(notes.row_stars, part, &own);
    for (size_t i = 0; i < own.steps.size() && i < part->steps.size(); ++i) {
      TakeNote(notes.field_types, &part->steps[i], &own.steps[i]);
    }
  }
}

}  // namespace

void RecordedNames::TakeOver(const ast::SelectStatement& copy,
                             const ast::SelectStatement& original) {
  const FromNodes from(copy);
  const FromNodes to(original);
  for (size_t i = 0; i < to.names.size(); ++i) TakeNote(relations, from.names[i], to.names[i]);
  for (size_t i = 0; i < to.types.size(); ++i) TakeNote(types, from.types[i], to.types[i]);
  for (size_t i = 0; i < to.items.size(); ++i) {
    TakeNote(from_items, from.items[i], to.items[i]);
    TakeNote(natural_columns, ast::TryAs<ast::FromJoin>(from.items[i]),
             ast::TryAs<ast::FromJoin>(to.items[i]));
  }
  // Several expressions may have one location, in the same order in both trees.
  std::multimap<std::pair<int, ast::ExprKind>, const ast::Expr*> exprs;
  ast::WalkExprs(copy, [&](const ast::Expr& expr) {
    exprs.emplace(std::pair(expr.location, expr.kind), &expr);
    return ast::WalkStep::kDescend;
  });
  ast::WalkExprs(original, [&](const ast::Expr& expr) {
    const auto [first, end] = exprs.equal_range({expr.location, expr.kind});
    if (first == end) return ast::WalkStep::kDescend;
    TakeNotesOfExpr(*this, *first->second, expr);
    exprs.erase(first);
    return ast::WalkStep::kDescend;
  });
}

}  // namespace helios::sql::binder
