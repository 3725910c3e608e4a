#include "query/sql/definition/define.h"

#include <algorithm>
#include <map>
#include <set>

#include "common/types/reg_type.h"
#include "query/sql/ast/util.h"
#include "query/sql/binder/internal/own_rules.h"
#include "query/sql/binder/internal/select_walk.h"
#include "query/sql/definition/naming.h"
#include "query/sql/stored/extension_functions.h"

namespace helios::sql::definition {

namespace {

using binder::RecordedNames;
using binder::ScopeRelation;

// Without a list, values would go into other columns once one is dropped.
void ListInsertedColumns(const catalog::Table& table, ast::Statement& statement) {
  const auto list = [&table](size_t count, std::vector<ast::AssignmentTarget>& columns) {
    if (!columns.empty()) return;
    for (const catalog::Column& column : table.columns) {
      if (!column.dropped && columns.size() < count) columns.emplace_back().name = column.name;
    }
  };
  if (auto* merge = ast::TryAs<ast::MergeStatement>(&statement)) {
    for (ast::MergeWhen& when : merge->whens) list(when.values.size(), when.columns);
  }
  auto* const insert = ast::TryAs<ast::InsertStatement>(&statement);
  if (insert == nullptr || insert->source == nullptr) return;
  const ast::SelectStatement* first = insert->source.get();
  while (first->left != nullptr) first = first->left.get();
  list(first->values.empty() ? first->targets.size() : first->values[0].size(), insert->columns);
}

// Writes into each node what the binder has noted of it.
class Definer {
 public:
  Definer(binder::BindContext& binding, const DefineOptions& options)
      : binding_(binding),
        recorded_(binding.recorded()),
        snapshot_(binding.snapshot()),
        options_(options) {}

  Result<catalog::Definition> Run(ast::ExprPtr root) {
    tree_.root = std::move(root);
    tree_.is_query = options_.is_query;
    tree_.is_of_trigger = options_.own_rows.size() > 1;
    ast::ChangeRelations(*tree_.root, [this](ast::RelationName& name) { BindRelation(name); });
    binder::VisitSelects(*tree_.root, [this](ast::SelectStatement& select) {
      binder::VisitFromItems(select, [this](ast::FromPtr& item) { AddRange(*item); });
    });
    binder::VisitWrites(*tree_.root, [this](ast::Statement& write) { BindWrite(write); });
    ast::WalkExprs(*tree_.root, [this](ast::Expr& expr) { return BindExpr(expr); });
    ast::WalkTypes(*tree_.root, [this](ast::TypeName& type) { BindType(type); });
    AddOtherUses();
    bound_.nodes = EncodeTree(tree_);
    bound_.uses.assign(uses_.begin(), uses_.end());
    HELIOS_TRY(GiveNames(binding_.planner().snapshot, OwnerNow(), &tree_));
    return catalog::Definition{Print(tree_),
                               std::make_shared<const catalog::BoundTree>(std::move(bound_))};
  }

 private:
  Owner OwnerNow() const {
    Owner owner;
    for (const auto& column : bound_.row_columns) owner.row_columns.push_back(column.name);
    if (options_.own_rows.empty()) return owner;
    const ScopeRelation& row = *options_.own_rows.front();
    owner.name = row.alias;
    for (const binder::ScopeColumn& column : row.columns) owner.all_columns.push_back(column.name);
    return owner;
  }

  // A row type stands for its relation, and the type of arrays for that of their elements.
  void Use(Oid oid, int16_t column = 0) {
    if (const catalog::UserType* type = snapshot_.FindUserType(oid)) {
      oid = type->relation != kInvalidOid ? type->relation : type->oid;
    }
    if (snapshot_.Find(oid) == nullptr) return;
    uses_.insert({oid, 0});
    uses_.insert({oid, column});
  }

  // Extensions, and the columns of USING.
  void AddOtherUses() {
    for (const Oid oid : binding_.needs().dependencies()) {
      const catalog::Object* const object = snapshot_.Find(oid);
      if (object != nullptr && object->kind() == catalog::ObjectKind::kExtension) Use(oid);
    }
    if (options_.binds_late) return;
    for (const auto& [table, number] : recorded_.named_columns) Use(table, number);
  }

  void BindRelation(ast::RelationName& name) {
    name.binding = {};
    const auto found = recorded_.relations.find(&name);
    if (found == recorded_.relations.end()) return;
    name.catalog.clear();
    name.schema = found->second.schema_name;
    name.first_schema.clear();
    if (found->second.object == kInvalidOid) return;
    if (options_.binds_late) {
      name.binding.part = found->second.schema;
      return;
    }
    name.binding.object = found->second.object;
    Use(found->second.object);
  }

  std::vector<RangeColumn> ColumnsOf(const ast::FromItem& item, const ScopeRelation& relation) {
    std::vector<RangeColumn> columns;
    if (item.kind == ast::FromKind::kSubquery) return columns;
    bool has_fields = relation.catalog_table != nullptr;
    for (size_t i = 0; i < relation.columns.size(); ++i) {
      RangeColumn& column = columns.emplace_back();
      column.name = relation.columns[i].name;
      const auto field = recorded_.field_columns.find(relation.columns[i].id);
      if (relation.catalog_table != nullptr) {
        column.row_type = catalog::RowTypeOf(relation.catalog_table->oid);
        column.number = relation.column_numbers[i];
      } else if (field != recorded_.field_columns.end()) {
        std::tie(column.row_type, column.number) = field->second;
        Use(column.row_type);
        has_fields = true;
      }
    }
    if (!has_fields) columns.clear();
    return columns;
  }

  void KeepColumns(const ast::FromItem& item) {
    if (item.binding.object != 0) tree_.ranges[item.binding.object - 1].keeps_columns = true;
    if (const auto* join = ast::TryAs<ast::FromJoin>(&item)) {
      KeepColumns(*join->left);
      KeepColumns(*join->right);
    }
  }

  void AddRange(ast::FromItem& item) {
    item.binding = {};
    const auto* const join = ast::TryAs<ast::FromJoin>(&item);
    if (join != nullptr && join->alias != nullptr) KeepColumns(item);
    const auto found = recorded_.from_items.find(&item);
    if (found == recorded_.from_items.end() || options_.binds_late) return;
    Range& range = tree_.ranges.emplace_back();
    range.name = found->second->alias;
    range.columns = ColumnsOf(item, *found->second);
    range.follows_order = binding_.rules().FollowsColumnOrder();
    item.binding.object = range_numbers_[found->second] = tree_.ranges.size();
  }

  void BindWrite(ast::Statement& statement) {
    const catalog::Table* const table =
        snapshot_.FindTable(binder::PartsOf(statement).relation->binding.object);
    if (table == nullptr) return;
    ListInsertedColumns(*table, statement);
    const binder::WriteParts write = binder::PartsOf(statement);
    binder::VisitFromItems(write, [this](ast::FromPtr& item) { AddRange(*item); });
    Range& range = tree_.ranges.emplace_back();
    range.is_target = has_target_ = true;
    range.name = *write.alias == nullptr ? table->name : (*write.alias)->name;
    for (const catalog::Column& column : table->columns) {
      if (!column.dropped)
        range.columns.push_back({catalog::RowTypeOf(table->oid), column.number, column.name});
    }
    const auto bind = [&](const std::string& name) {
      const catalog::Column* const column = table->FindColumn(name);
      if (column == nullptr) return ast::Binding();
      Use(table->oid, column->number);
      return ast::Binding{table->oid, static_cast<uint32_t>(column->number)};
    };
    for (ast::AssignmentTarget* column : write.columns) column->binding = bind(column->name);
    for (ast::IndexElement& key : write.conflict_keys) key.binding = bind(key.column);
  }

  // The target is there under several names: its own, `excluded`, `old` and `new`.
  void AddTargetRange(const ScopeRelation& relation) {
    if (!has_target_ || relation.catalog_table == nullptr || range_numbers_.contains(&relation))
      return;
    Range& range = tree_.ranges.emplace_back();
    range.is_target = true;
    range.name = relation.alias;
    range.columns = ColumnsOf(ast::FromTable(), relation);
    range_numbers_[&relation] = tree_.ranges.size();
  }

  void BindOwnColumn(const RecordedNames::ColumnSource& source, ast::ColumnRef& column) {
    column.binding.object = kOwnRow;
    if (source.position == RecordedNames::ColumnSource::kWholeRow) return;
    if (tree_.is_of_trigger) column.names = {source.relation->alias, column.names.back()};
    column.binding.part = kFixedName;
    if (source.position < 0) return;
    const std::string& name = source.relation->columns[source.position].name;
    auto& own = bound_.row_columns;
    auto known = std::ranges::find(own, name, &catalog::BoundTree::RowColumn::name);
    if (known == own.end()) known = own.insert(known, {0, name});
    column.binding.part = known - own.begin() + 1;
  }

  void BindColumn(ast::ColumnRef& column) {
    if (recorded_.qualified_arguments.contains(&column)) column.binding.object = kOwnRoutine;
    const auto star = recorded_.stars.find(&column);
    if (star != recorded_.stars.end() && !star->second.columns.empty()) {
      for (Range& range : tree_.ranges) range.keeps_columns = true;
    }
    const auto found = recorded_.column_sources.find(&column);
    if (found == recorded_.column_sources.end()) return;
    const RecordedNames::ColumnSource& source = found->second;
    if (std::ranges::count(options_.own_rows, source.relation) > 0) {
      return BindOwnColumn(source, column);
    }
    if (source.relation != nullptr) AddTargetRange(*source.relation);
    const auto number = range_numbers_.find(source.relation);
    if (number == range_numbers_.end()) return;
    if (source.position == RecordedNames::ColumnSource::kWholeRow) {
      column.binding.object = number->second;
      return;
    }
    const Range& range = tree_.ranges[number->second - 1];
    const bool is_field = source.position >= 0 && !range.columns.empty();
    if (is_field) {
      Use(range.columns[source.position].row_type, range.columns[source.position].number);
    }
    if (source.qualifier.empty()) return;
    std::string name = std::move(column.names.back());
    column.names = source.qualifier;
    column.names.push_back(std::move(name));
    column.binding.object = number->second;
    column.binding.part = is_field ? source.position + 1 : kFixedName;
  }

  void BindConstant(ast::Constant& constant) {
    if (constant.constant_kind != ast::ConstantKind::kString) return;
    const binder::SessionLiterals& literals = recorded_.literals;
    const auto named = literals.named.find({constant.location, constant.text});
    if (named == literals.named.end()) return;
    // What other sessions could read as something else gets the text that means the same to all.
    const auto fixed = literals.texts.find(constant.location);
    if (fixed != literals.texts.end()) constant.text = fixed->second;
    const auto [type, object] = named->second;
    if (!IsRegType(type) && type < kFirstUserOid) return;
    const bool is_stored = object >= kFirstUserOid && (snapshot_.Find(object) != nullptr ||
                                                       snapshot_.FindUserType(object) != nullptr);
    if (IsRegType(type) && (!is_stored || options_.binds_late)) return;
    constant.binding.object = object;
    constant.binding.part = type;
    Use(IsRegType(type) ? object : type);
  }

  void BindSteps(ast::Indirection& node) {
    for (ast::IndirectionStep& step : node.steps) {
      step.binding = {};
      const auto found = recorded_.field_types.find(&step);
      if (found == recorded_.field_types.end()) continue;
      const catalog::UserType* const type = snapshot_.FindUserType(found->second);
      if (type == nullptr || (options_.binds_late && type->relation != kInvalidOid)) continue;
      const auto field = std::ranges::find(type->fields, step.field, &catalog::Column::name);
      if (field == type->fields.end()) continue;
      step.binding = {type->oid, static_cast<uint32_t>(field->number)};
      Use(type->oid, field->number);
    }
  }

  ast::WalkStep BindExpr(ast::Expr& expr) {
    expr.binding = {};
    const auto argument = recorded_.argument_types.find(&expr);
    if (argument != recorded_.argument_types.end()) expr.binding.argument_type = argument->second;
    const auto object = recorded_.objects.find(&expr);
    const bool is_noted = object != recorded_.objects.end();
    if (is_noted && object->second >= kFirstUserOid) {
      expr.binding.object = object->second;
      Use(object->second);
    } else if (auto* collate = ast::TryAs<ast::Collate>(&expr); collate != nullptr && is_noted) {
      collate->collation = {collate->collation.back()};
    } else if (auto* call = ast::TryAs<ast::FunctionCall>(&expr)) {
      NameByExtension(binding_.lookup(), call);
      bound_.has_dialect_rules |= binder::OwnRulesOf(*call) != nullptr;
    } else if (auto* column = ast::TryAs<ast::ColumnRef>(&expr)) {
      BindColumn(*column);
    } else if (auto* constant = ast::TryAs<ast::Constant>(&expr)) {
      BindConstant(*constant);
    } else if (auto* node = ast::TryAs<ast::Indirection>(&expr)) {
      BindSteps(*node);
    }
    return ast::WalkStep::kDescend;
  }

  void BindType(ast::TypeName& type) {
    type.binding = {};
    const auto found = recorded_.types.find(&type);
    if (found == recorded_.types.end()) return;
    if (const TypeInfo* known = FindType(found->second)) {
      type.names = {std::string(known->extension), type.names.back()};
      return;
    }
    const catalog::UserType* const user = snapshot_.FindUserType(found->second);
    if (user->relation != kInvalidOid && snapshot_.Find(user->relation) == nullptr) return;
    if (user->oid != found->second && type.array_bounds.empty()) type.array_bounds = {-1};
    type.binding.object = user->oid;
    Use(user->oid);
  }

  binder::BindContext& binding_;
  const RecordedNames& recorded_;
  const catalog::Snapshot& snapshot_;
  const DefineOptions& options_;
  Tree tree_;
  bool has_target_ = false;
  catalog::BoundTree bound_;
  std::set<catalog::BoundTree::Use> uses_;
  std::map<const ScopeRelation*, uint32_t> range_numbers_;
};

}  // namespace

Result<catalog::Definition> Define(ast::ExprPtr root, binder::BindContext& binding,
                                   const DefineOptions& options) {
  return Definer(binding, options).Run(std::move(root));
}

}  // namespace helios::sql::definition
