// Names for the ranges of a tree, and for their columns.
//
// Most column references are bound to a range and stand behind its name, so they follow when either
// is renamed. Some cannot: the names of USING, a column that FULL JOIN has merged, an argument of a
// routine. Their names are *held*, and two rules keep what they mean:
//
// - A range whose name is held keeps it as an alias, and no other range gets a held name.
// - No range gains or loses a column of a held name. An alias list then gives its columns the names
//   that the definition has seen, and new columns names that nobody uses.
//
// PostgreSQL prints its trees in a like way (ruleutils.c).
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>
#include <unordered_set>

#include "common/base/ascii.h"
#include "common/catalog/objects.h"
#include "query/sql/ast/util.h"
#include "query/sql/binder/internal/select_walk.h"
#include "query/sql/binder/internal/target_list.h"
#include "query/sql/definition/naming.h"
#include "query/sql/stored/column_order.h"

namespace helios::sql::definition {

namespace {

// Case does not count, since some dialects ignore it.
class NameSet {
 public:
  bool Add(std::string_view name) { return names_.insert(AsciiLower(name)).second; }
  bool Has(std::string_view name) const { return names_.contains(AsciiLower(name)); }
  // Adds the first of `name`, `name_1` and so on that is not there.
  std::string AddFree(const std::string& name) {
    constexpr size_t kStemBytesMax = 55;  // A name has at most 63.
    std::string free = name;
    const std::string stem = name.size() > kStemBytesMax ? "name" : name;
    for (int number = 1; !Add(free); ++number) free = fmt::format("{}_{}", stem, number);
    return free;
  }

 private:
  std::set<std::string> names_;
};

// A column that a range has today.
struct PresentColumn {
  std::string own_name;  // Without an alias.
  int position = -1;     // In Range::columns; -1: it has come since.
};

struct RangeState {
  ast::FromPtr* item = nullptr;
  std::string name;
  std::vector<std::string> columns;  // For each of Range::columns; empty: it is gone.
  bool is_whole_row = false;
};

std::unique_ptr<ast::Alias>& AliasOf(ast::FromItem& item) {
  if (auto* table = ast::TryAs<ast::FromTable>(&item)) return table->alias;
  if (auto* query = ast::TryAs<ast::FromSubquery>(&item)) return query->alias;
  if (auto* function = ast::TryAs<ast::FromFunction>(&item)) return function->alias;
  return ast::As<ast::FromJoin>(item).alias;
}

ast::Alias& SetAlias(ast::FromItem& item, const std::string& name) {
  std::unique_ptr<ast::Alias>& alias = AliasOf(item);
  if (alias == nullptr) alias = std::make_unique<ast::Alias>();
  alias->name = name;
  return *alias;
}

// What the item is called as it stands.
std::string WrittenName(ast::FromItem& item) {
  if (const auto& alias = AliasOf(item); alias != nullptr) return alias->name;
  if (const auto* table = ast::TryAs<ast::FromTable>(&item)) return table->relation.name;
  const auto* const function = ast::TryAs<ast::FromFunction>(&item);
  return function == nullptr ? "" : binder::TargetName(*function->functions[0].call);
}

Status ColumnIsGone(const std::string& name) {
  return Error(ErrorCode::kUndefinedColumn)
      .Message("column \"{}\", which a definition names, does not exist", name);
}

class ColumnNamer {
 public:
  ColumnNamer(const catalog::Snapshot& snapshot, const Owner& owner, Tree* tree)
      : snapshot_(snapshot), owner_(owner), tree_(*tree), states_(tree->ranges.size()) {}

  Status Run() {
    binder::VisitSelects(*tree_.root, [this](ast::SelectStatement& select) { LookAt(select); });
    binder::VisitWrites(*tree_.root, [this](ast::Statement& write) {
      binder::VisitFromItems(binder::PartsOf(write), [this](ast::FromPtr& item) { LookAt(item); });
    });
    LookAt(*tree_.root);
    for (size_t i = 0; i < states_.size(); ++i) {
      if (tree_.ranges[i].is_target != (states_[i].item == nullptr)) return Malformed();
      if (tree_.ranges[i].is_target) HELIOS_TRY(NameTarget(tree_.ranges[i], states_[i]));
    }
    NameRanges();
    for (size_t i = 0; i < states_.size(); ++i) {
      if (!tree_.ranges[i].is_target) NameColumnsOf(tree_.ranges[i], states_[i]);
    }
    for (ast::ColumnRef* column : bound_) HELIOS_TRY(NameReference(*column));
    return Status::Ok();
  }

 private:
  static Status Malformed() {
    return Error(ErrorCode::kDataCorrupted).Message("a stored definition lacks a relation");
  }

  void LookAt(ast::SelectStatement& select) {
    // In these two, an item of the select list comes before any column.
    for (const ast::SortItem& item : select.order_by) output_names_.insert(item.expr.get());
    for (const ast::ExprPtr& expr : select.distinct_on) output_names_.insert(expr.get());
    for (const ast::LockingClause& locking : select.locking) {
      for (const ast::RelationName& table : locking.tables) held_.Add(table.name);
    }
    binder::VisitFromItems(select, [this](ast::FromPtr& item) { LookAt(item); });
  }

  void LookAt(ast::FromPtr& item) {
    const uint32_t number = item->binding.object;
    if (number > 0 && number <= states_.size()) {
      states_[number - 1].item = &item;
      return;
    }
    held_.Add(WrittenName(*item));
    const auto* const join = ast::TryAs<ast::FromJoin>(item.get());
    if (join == nullptr) return;
    for (const std::string& name : join->using_columns) held_.Add(name);
    if (join->using_alias != nullptr) held_.Add(join->using_alias->name);
  }

  void LookAt(ast::Expr& root) {
    ast::WalkExprs(root, [this](ast::Expr& expr) {
      if (auto* column = ast::TryAs<ast::ColumnRef>(&expr)) LookAtColumn(*column);
      auto* const subquery = ast::TryAs<ast::Subquery>(&expr);
      if (subquery == nullptr || tree_.is_query) return ast::WalkStep::kDescend;
      if (subquery->left != nullptr) LookAt(*subquery->left);
      ast::WalkExprs(*subquery->query, [this](ast::Expr& inner) {
        if (auto* column = ast::TryAs<ast::ColumnRef>(&inner)) LookAtColumn(*column);
        if (inner.binding.object == kOwnRow) own_in_subquery_.insert(&inner);
        return ast::WalkStep::kDescend;
      });
      return ast::WalkStep::kSkip;
    });
  }

  void LookAtColumn(ast::ColumnRef& column) {
    const uint32_t number = column.binding.object;
    if (number == 0) {
      if (column.names.size() == 1 && output_names_.contains(&column)) return;
      for (const std::string& name : column.names) held_.Add(name);
      return;
    }
    bound_.push_back(&column);
    if (number == kOwnRoutine && !owner_.name.empty()) routine_name_ = owner_.name;
    if (number > states_.size() || column.binding.part != kWholeRow) return;
    states_[number - 1].is_whole_row = true;
    held_.Add(tree_.ranges[number - 1].name);
  }

  // Whether the name would hide the owner's, or a column of the owner would hide the range's row.
  bool CollidesWithOwner(const std::string& name, const RangeState& state) const {
    const auto is_same = [&name](std::string_view other) {
      return EqualsIgnoringCase(name, other);
    };
    return (!own_in_subquery_.empty() && is_same(owner_.name)) ||
           (state.is_whole_row && std::ranges::any_of(owner_.all_columns, is_same));
  }

  void NameRanges() {
    NameSet taken = held_;
    if (!own_in_subquery_.empty() || !routine_name_.empty()) taken.Add(owner_.name);
    for (size_t i = 0; i < states_.size(); ++i) {
      const std::string& old_name = tree_.ranges[i].name;
      if (tree_.ranges[i].is_target) {
        taken.Add(old_name);
        continue;
      }
      ast::FromItem& item = **states_[i].item;
      // The name of a function is that of its column too.
      const bool stays = item.kind != ast::FromKind::kTable || held_.Has(old_name) ||
                         WrittenName(item) == old_name;
      if (!stays || CollidesWithOwner(old_name, states_[i])) continue;
      states_[i].name = old_name;
      taken.Add(old_name);
    }
    // Ranges of one table that had one name hide each other as they did.
    std::map<std::pair<std::string, Oid>, std::string> given;
    for (size_t i = 0; i < states_.size(); ++i) {
      if (tree_.ranges[i].is_target) continue;
      RangeState& state = states_[i];
      ast::FromItem& item = **state.item;
      const std::string written = WrittenName(item);
      if (state.name.empty() && !tree_.ranges[i].name.empty()) {
        const auto* const table = ast::TryAs<ast::FromTable>(&item);
        const Oid oid = table == nullptr ? kInvalidOid : table->relation.binding.object;
        std::string& name = given[{tree_.ranges[i].name, oid}];
        while (name.empty() || CollidesWithOwner(name, state)) name = taken.AddFree(written);
        state.name = name;
      }
      if (state.is_whole_row) held_.Add(state.name);
      if (state.name != written) SetAlias(item, state.name);
    }
  }

  // The fields that a type has today, in the order in which the range shows them.
  std::vector<const catalog::Column*> FieldsOf(Oid row_type, const Range& range) const {
    std::vector<const catalog::Column*> fields;
    const catalog::UserType* const type = snapshot_.FindUserType(row_type);
    if (type == nullptr) return fields;
    const catalog::Table* const table = snapshot_.FindTable(type->relation);
    if (range.follows_order && table != nullptr) {
      for (const uint32_t place : ColumnOrderOf(*table)) fields.push_back(&type->fields[place]);
      return fields;
    }
    for (const catalog::Column& field : type->fields) fields.push_back(&field);
    return fields;
  }

  std::vector<PresentColumn> PresentColumns(const Range& range) const {
    std::vector<PresentColumn> present;
    for (size_t next = 0; next < range.columns.size();) {
      const RangeColumn& first = range.columns[next];
      if (first.row_type == kInvalidOid) {
        present.push_back({first.name, static_cast<int>(next++)});
        continue;
      }
      // ROWS FROM may have several functions of one type.
      std::map<int16_t, int> positions;
      while (next < range.columns.size() && range.columns[next].row_type == first.row_type &&
             positions.emplace(range.columns[next].number, next).second) {
        ++next;
      }
      for (const catalog::Column* field : FieldsOf(first.row_type, range)) {
        const auto seen = positions.find(field->number);
        present.push_back({field->name, seen == positions.end() ? -1 : seen->second});
      }
    }
    return present;
  }

  // Whether these names of the present columns give the range a held name, or take one away.
  bool BreaksRule(const Range& range, const std::vector<PresentColumn>& present,
                  const std::vector<std::string>& names) const {
    for (size_t i = 0; i < names.size(); ++i) {
      const int position = present[i].position;
      if (position >= 0 && names[i] == range.columns[position].name) continue;
      const auto is_same = [&](std::string_view other) {
        return EqualsIgnoringCase(names[i], other);
      };
      if (held_.Has(names[i]) || std::ranges::count_if(names, is_same) > 1 ||
          (position >= 0 && held_.Has(range.columns[position].name))) {
        return true;
      }
    }
    return false;
  }

  // SQL has no alias list for a target, so nothing can hide a column that has got a held name.
  Status NameTarget(const Range& range, RangeState& state) const {
    state.name = range.name;
    state.columns.resize(range.columns.size());
    for (const auto& [name, position] : PresentColumns(range)) {
      if (position >= 0) state.columns[position] = name;
      if (!held_.Has(name) || (position >= 0 && name == range.columns[position].name)) continue;
      return Error(ErrorCode::kAmbiguousColumn)
          .Message("new column \"{}\" of \"{}\" hides a name in a stored statement", name,
                   range.name)
          .Hint("Create the routine or rule again.");
    }
    return Status::Ok();
  }

  void NameColumnsOf(const Range& range, RangeState& state) {
    if (range.columns.empty()) return;
    const std::vector<PresentColumn> present = PresentColumns(range);
    const std::unique_ptr<ast::Alias>& alias = AliasOf(**state.item);
    const int aliased_count = alias == nullptr ? 0 : static_cast<int>(alias->columns.size());
    std::vector<std::string> names;
    bool has_changed = present.size() != range.columns.size();
    for (const auto& [own_name, position] : present) {
      const bool is_aliased = position >= 0 && position < aliased_count;
      names.push_back(is_aliased ? range.columns[position].name : own_name);
      has_changed |= position != static_cast<int>(names.size()) - 1 ||
                     names.back() != range.columns[position].name;
    }
    const bool is_wrapped = has_changed && range.keeps_columns;
    if (is_wrapped || (has_changed && BreaksRule(range, present, names))) {
      NameSet taken = held_;
      for (const RangeColumn& column : range.columns) taken.Add(column.name);
      for (size_t i = 0; i < names.size(); ++i) {
        const int position = present[i].position;
        names[i] = position >= 0 ? range.columns[position].name : taken.AddFree(names[i]);
      }
    }
    state.columns.resize(range.columns.size());
    bool needs_list = aliased_count > 0;
    for (size_t i = 0; i < names.size(); ++i) {
      if (present[i].position >= 0) state.columns[present[i].position] = names[i];
      needs_list |= names[i] != present[i].own_name;
    }
    if (!has_changed) return;
    if (needs_list) SetAlias(**state.item, state.name).columns = std::move(names);
    if (is_wrapped) Wrap(range, state);
  }

  // Puts a sub-select around the item that gives exactly the columns that the definition has seen.
  static void Wrap(const Range& range, RangeState& state) {
    auto select = std::make_unique<ast::SelectStatement>();
    for (size_t i = 0; i < range.columns.size(); ++i) {
      ast::TargetItem& target = select->targets.emplace_back();
      if (state.columns[i].empty()) {
        target.expr = std::make_unique<ast::Constant>();
        target.name = range.columns[i].name;
        continue;
      }
      auto column = std::make_unique<ast::ColumnRef>();
      column->names = {state.name, state.columns[i]};
      target.expr = std::move(column);
    }
    auto wrapper = std::make_unique<ast::FromSubquery>();
    wrapper->lateral = (*state.item)->kind == ast::FromKind::kFunction;
    select->from.push_back(std::move(*state.item));
    wrapper->query = std::move(select);
    SetAlias(*wrapper, state.name);
    *state.item = std::move(wrapper);
  }

  Status NameOwn(ast::ColumnRef& column) const {
    const uint32_t part = column.binding.part;
    ast::NameList& names = column.names;
    if (part == kWholeRow) {
      if (!tree_.is_of_trigger && !owner_.name.empty()) names = {owner_.name};
      column.star |= std::ranges::count(owner_.all_columns, names.back()) > 0;
      return Status::Ok();
    }
    if (part != kFixedName) {
      if (part > owner_.row_columns.size()) return Malformed();
      names.back() = owner_.row_columns[part - 1];
    }
    if (tree_.is_of_trigger) return Status::Ok();
    names = {names.back()};
    if (own_in_subquery_.contains(&column)) names.insert(names.begin(), owner_.name);
    return Status::Ok();
  }

  Status NameReference(ast::ColumnRef& column) const {
    const auto [number, part, type] = column.binding;
    if (column.names.empty()) return Malformed();
    if (number == kOwnRow) return NameOwn(column);
    if (number == kOwnRoutine) {
      if (!routine_name_.empty()) column.names.front() = routine_name_;
      return Status::Ok();
    }
    if (number > states_.size()) return Malformed();
    const RangeState& state = states_[number - 1];
    ast::NameList names = {state.name};
    // Only a schema tells two tables of one name apart.
    const auto* const table =
        state.item == nullptr ? nullptr : ast::TryAs<ast::FromTable>(state.item->get());
    const size_t qualifier_count = column.names.size() - (part == kWholeRow ? 0 : 1);
    if (qualifier_count > 1 && table != nullptr && table->alias == nullptr) {
      names.insert(names.begin(), table->relation.schema);
    }
    if (part == kFixedName) {
      names.push_back(column.names.back());
    } else if (part != kWholeRow) {
      if (part > state.columns.size()) return Malformed();
      if (state.columns[part - 1].empty()) return ColumnIsGone(column.names.back());
      names.push_back(state.columns[part - 1]);
    }
    column.names = std::move(names);
    return Status::Ok();
  }

  const catalog::Snapshot& snapshot_;
  const Owner& owner_;
  Tree& tree_;
  std::vector<RangeState> states_;  // For each range.
  NameSet held_;
  std::string routine_name_;  // Empty: no argument stands behind it.
  std::vector<ast::ColumnRef*> bound_;
  std::unordered_set<const ast::Expr*> output_names_;
  std::unordered_set<const ast::Expr*> own_in_subquery_;
};

}  // namespace

Status NameColumns(const catalog::Snapshot& snapshot, const Owner& owner, Tree* tree) {
  return ColumnNamer(snapshot, owner, tree).Run();
}

}  // namespace helios::sql::definition
