#include "query/sql/stored/shown_relations.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "query/sql/ast/util.h"
#include "query/sql/binder/internal/target_list.h"

namespace helios::sql {

namespace {
using binder::RecordedNames;

// Names one query, and those inside it.
class RelationNamer {
 public:
  // `around`: the names of queries around this one. `shown`: what relations are called in this
  // text, by what the query calls them.
  RelationNamer(const RecordedNames& recorded, std::set<std::string> around,
                std::map<std::string, std::string> shown)
      : recorded_(recorded), taken_(std::move(around)), shown_(std::move(shown)) {}

  void Name(ast::SelectStatement& query) {
    for (const ast::FromPtr& item : query.from) NameItem(*item);
    if (query.with != nullptr) {
      for (ast::CommonTable& table : query.with->tables) NameInner(*table.query);
    }
    if (query.left != nullptr) NameInner(*query.left);
    if (query.right != nullptr) NameInner(*query.right);
    for (const ast::FromPtr& item : query.from) NameInside(*item);
    // What is left of the query are its own expressions.
    std::vector<ast::FromPtr> from = std::exchange(query.from, {});
    std::unique_ptr<ast::WithClause> with = std::move(query.with);
    std::unique_ptr<ast::SelectStatement> left = std::move(query.left);
    std::unique_ptr<ast::SelectStatement> right = std::move(query.right);
    ast::WalkExprs(query, [this](ast::Expr& expr) { return NameIn(expr); });
    for (ast::LockingClause& locking : query.locking) {
      for (ast::RelationName& table : locking.tables) table.name = ShownAs(table.name);
    }
    query.from = std::move(from);
    query.with = std::move(with);
    query.left = std::move(left);
    query.right = std::move(right);
  }

 private:
  std::string ShownAs(const std::string& name) const {
    const auto found = shown_.find(name);
    return found == shown_.end() ? name : found->second;
  }

  // Takes a name that no relation in sight has.
  std::string Take(const std::string& name) {
    std::string free = name;
    for (int number = 1; !taken_.insert(free).second; ++number) {
      free = fmt::format("{}_{}", name, number);
    }
    shown_[name] = free;
    return free;
  }

  void TakeAlias(const std::string& name, std::unique_ptr<ast::Alias>* alias) {
    const std::string& written = *alias == nullptr ? name : (*alias)->name;
    std::string free = Take(written);
    if (free == written) return;
    if (*alias == nullptr) *alias = std::make_unique<ast::Alias>();
    (*alias)->name = std::move(free);
  }

  void NameItem(ast::FromItem& item) {
    if (auto* table = ast::TryAs<ast::FromTable>(&item)) {
      TakeAlias(table->relation.name, &table->alias);
    } else if (auto* subquery = ast::TryAs<ast::FromSubquery>(&item)) {
      if (subquery->alias != nullptr) TakeAlias("", &subquery->alias);
    } else if (auto* function = ast::TryAs<ast::FromFunction>(&item)) {
      NameFunction(*function);
    } else {
      auto& join = ast::As<ast::FromJoin>(item);
      NameItem(*join.left);
      NameItem(*join.right);
      const auto natural = recorded_.natural_columns.find(&join);
      if (natural != recorded_.natural_columns.end()) WriteNatural(natural->second, join);
      if (join.using_alias != nullptr) TakeAlias("", &join.using_alias);
      if (join.alias != nullptr) TakeAlias("", &join.alias);
    }
  }

  void NameFunction(ast::FromFunction& function) {
    const std::string name = binder::TargetName(*function.functions[0].call);
    const auto columns = recorded_.function_columns.find(&function);
    if (columns != recorded_.function_columns.end()) {
      if (function.alias == nullptr) {
        function.alias = std::make_unique<ast::Alias>();
        function.alias->name = name;
      }
      function.alias->columns = columns->second;
    }
    TakeAlias(name, &function.alias);
  }

  // The expressions and queries of an item.
  void NameInside(ast::FromItem& item) {
    if (auto* subquery = ast::TryAs<ast::FromSubquery>(&item)) return NameInner(*subquery->query);
    if (auto* function = ast::TryAs<ast::FromFunction>(&item)) {
      for (ast::FromFunctionItem& call : function->functions) NameInExpr(call.call);
    }
    auto* join = ast::TryAs<ast::FromJoin>(&item);
    if (join == nullptr) return;
    NameInside(*join->left);
    NameInside(*join->right);
    NameInExpr(join->on);
  }

  void NameInner(ast::Statement& query) {
    auto* select = ast::TryAs<ast::SelectStatement>(&query);
    if (select != nullptr) RelationNamer(recorded_, taken_, shown_).Name(*select);
  }

  void NameInExpr(const ast::ExprPtr& expr) {
    if (expr != nullptr) ast::WalkExprs(*expr, [this](ast::Expr& part) { return NameIn(part); });
  }

  ast::WalkStep NameIn(ast::Expr& expr) {
    if (auto* subquery = ast::TryAs<ast::Subquery>(&expr)) {
      NameInExpr(subquery->left);
      NameInner(*subquery->query);
      return ast::WalkStep::kSkip;
    }
    auto* column = ast::TryAs<ast::ColumnRef>(&expr);
    if (column == nullptr || column->names.empty()) return ast::WalkStep::kDescend;
    // A single name is that of a whole row: columns have their relation before them.
    const size_t count = column->names.size();
    std::string& relation = column->names[count > 1 && !column->star ? count - 2 : count - 1];
    relation = ShownAs(relation);
    return ast::WalkStep::kDescend;
  }

  const RecordedNames& recorded_;
  std::set<std::string> taken_;
  std::map<std::string, std::string> shown_;
};
}  // namespace

void WriteNatural(const std::vector<std::string>& columns, ast::FromJoin& join) {
  join.natural = false;
  join.using_columns = columns;
  if (!columns.empty() || join.join == ast::JoinKind::kInner) return;
  auto always = std::make_unique<ast::Constant>();
  always->constant_kind = ast::ConstantKind::kBoolean;
  always->bool_value = true;
  join.on = std::move(always);
}

void ShowRelations(const RecordedNames& recorded, ast::SelectStatement& query) {
  RelationNamer(recorded, {}, {}).Name(query);
}

}  // namespace helios::sql
