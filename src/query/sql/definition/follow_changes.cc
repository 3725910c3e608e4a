#include "query/sql/definition/follow_changes.h"

#include <algorithm>

#include "common/catalog/object_kinds.h"
#include "common/catalog/routine.h"
#include "common/catalog/type_lookup.h"
#include "common/catalog/user_operator.h"
#include "common/types/io.h"
#include "query/sql/ast/util.h"
#include "query/sql/definition/bind_text.h"
#include "query/sql/definition/load.h"
#include "query/sql/definition/tree.h"
#include "query/sql/stored/column_order.h"

namespace helios::sql {

namespace {

using catalog::Definition;
using catalog::DefinitionPlace;
using catalog::Object;
using SnapshotPtr = std::shared_ptr<const catalog::Snapshot>;

// A copy with what `change` makes of each definition; null: all stay as they are.
std::shared_ptr<const Object> WithDefinitions(
    const Object& object,
    const std::function<Definition(const DefinitionPlace&, const Definition&)>& change) {
  std::vector<Definition> changed;
  bool differs = false;
  catalog::ForEachDefinition(object, [&](const DefinitionPlace& place, const Definition& old) {
    const Definition& now = changed.emplace_back(change(place, old));
    differs |= now.text != old.text || now.tree != old.tree;
  });
  if (!differs) return nullptr;
  const std::shared_ptr<Object> copy = catalog::CopyOf(object);
  auto next = changed.begin();
  catalog::ChangeDefinitions(
      *copy, [&next](const DefinitionPlace&, Definition& one) { one = std::move(*next++); });
  return copy;
}

Result<Definition> BindAndNumber(const std::string& text, const DefinitionPlace& place,
                                 const Object& object, const SnapshotPtr& snapshot) {
  HELIOS_TRY(const Definition bound, BindText(text, place, object, snapshot));
  return Reprint(bound, snapshot, OwnerOfDefinitions(*snapshot, object));
}

bool HaveSameColumns(const std::vector<catalog::Column>& a, const std::vector<catalog::Column>& b) {
  return std::ranges::equal(a, b, [](const catalog::Column& x, const catalog::Column& y) {
    return x.number == y.number && x.name == y.name && x.type.oid == y.type.oid;
  });
}

// Whether a definition that names the one reads the same with the other.
bool HaveSameNames(const Object& a, const Object& b) {
  if (a.name != b.name || a.schema != b.schema) return false;
  if (const auto* table = dynamic_cast<const catalog::Table*>(&a)) {
    const auto& other = static_cast<const catalog::Table&>(b);
    return HaveSameColumns(table->columns, other.columns) &&
           ColumnOrderOf(*table) == ColumnOrderOf(other);
  }
  const auto* const type = dynamic_cast<const catalog::UserType*>(&a);
  return type == nullptr ||
         HaveSameColumns(type->fields, static_cast<const catalog::UserType&>(b).fields);
}

bool HasRenamedLabel(const Object& before, const Object& after) {
  const auto* const old = dynamic_cast<const catalog::UserType*>(&before);
  if (old == nullptr) return false;
  const auto& labels = static_cast<const catalog::UserType&>(after).labels;
  return labels.size() == old->labels.size() &&
         !std::ranges::equal(labels, old->labels, {}, &catalog::EnumLabel::label,
                             &catalog::EnumLabel::label);
}

class Follower {
 public:
  Follower(const SnapshotPtr& before, const SnapshotPtr& after) : before_(before), after_(after) {}

  ChangedObjects Run(const std::set<Oid>& put) {
    for (const Oid oid : put) {
      if (const Object* object = after_->Find(oid)) AddConcerned(*object);
    }
    ChangedObjects changed;
    for (const Oid oid : concerned_) {
      const Object& object = *after_->Find(oid);
      auto copy = WithDefinitions(object, [&](const DefinitionPlace& place, const Definition& old) {
        // What does not bind says so when it is used.
        Result<Definition> now = Follow(object, place, old);
        return now.ok() ? std::move(now).value() : old;
      });
      if (copy != nullptr) changed.push_back(std::move(copy));
    }
    return changed;
  }

 private:
  void AddUsers(Oid oid) {
    for (const Object* user : after_->DefinedWith(oid)) concerned_.insert(user->oid);
  }

  // The calls of a name that is overloaded show how their arguments are converted.
  void AddUsersOfOverloads(const Object& object) {
    if (object.kind() == catalog::ObjectKind::kRoutine) {
      for (const auto* other : after_->FindRoutines(object.schema, object.name))
        AddUsers(other->oid);
    } else if (object.kind() == catalog::ObjectKind::kOperator) {
      for (const auto* other : catalog::OperatorsOfUsers(*after_, object.name))
        AddUsers(other->oid);
    }
  }

  void AddConcerned(const Object& object) {
    const Object* const old = before_->Find(object.oid);
    if (old == nullptr || HasNewDefinition(object)) concerned_.insert(object.oid);
    const bool has_renamed_label = old != nullptr && HasRenamedLabel(*old, object);
    if (old != nullptr && !has_renamed_label && HaveSameNames(*old, object)) return;
    AddUsersOfOverloads(object);
    if (old == nullptr) return;
    follows_labels_ |= has_renamed_label;
    if (has_renamed_label || object.kind() == catalog::ObjectKind::kSchema) {
      for (const auto& [oid, any] : after_->objects()) concerned_.insert(oid);
      return;
    }
    concerned_.insert(object.oid);
    AddUsers(object.oid);
    for (const Object* part : after_->UsersOf(object.oid)) {
      if (catalog::TableOf(*part) == object.oid) concerned_.insert(part->oid);
      // A type is named where the arguments of a routine are converted to it.
      if (part->kind() == catalog::ObjectKind::kRoutine) AddUsers(part->oid);
    }
  }

  // Whether one has no tree yet, or not the numbers of its table's columns.
  bool HasNewDefinition(const Object& object) const {
    const Object* const owner = OwnerOfDefinitions(*after_, object);
    bool is_found = false;
    catalog::ForEachDefinition(object, [&](const DefinitionPlace&, const Definition& one) {
      is_found |= one.tree == nullptr || (owner != nullptr && !one.tree->row_columns.empty() &&
                                          one.tree->table != owner->oid);
    });
    return is_found;
  }

  bool HasRetypedColumn(const catalog::BoundTree& tree) const {
    const catalog::Table* const old = before_->FindTable(tree.table);
    const catalog::Table* const now = after_->FindTable(tree.table);
    if (old == nullptr || now == nullptr) return false;
    return std::ranges::any_of(tree.row_columns, [&](const catalog::BoundTree::RowColumn& column) {
      const catalog::Column* const was = old->FindColumn(column.number);
      const catalog::Column* const is = now->FindColumn(column.number);
      return was != nullptr && is != nullptr && was->type.oid != is->type.oid;
    });
  }

  // Writes the literals of users' types with the labels that their values have now.
  Result<Definition> FollowLabels(const Definition& definition) const {
    const catalog::CatalogTypeLookup old_lookup(before_, {});
    const catalog::CatalogTypeLookup new_lookup(after_, {});
    TextFormat old_format;
    TextFormat new_format;
    old_format.lookup = &old_lookup;
    new_format.lookup = &new_lookup;
    HELIOS_TRY(const auto trees, definition::DecodeTrees(definition.tree->nodes));
    catalog::BoundTree bound = *definition.tree;
    bound.nodes.clear();
    for (const definition::Tree& tree : trees) {
      ast::WalkExprs(*tree.root, [&](ast::Expr& expr) {
        auto* const literal = ast::TryAs<ast::Constant>(&expr);
        if (literal == nullptr || expr.binding.part < kFirstUserOid) return ast::WalkStep::kDescend;
        const auto value = ParseTextValue({expr.binding.part}, literal->text, old_format);
        if (!value.ok()) return ast::WalkStep::kDescend;
        const auto was = FormatTextValue(*value, old_format);
        const auto is = FormatTextValue(*value, new_format);
        if (was.ok() && is.ok() && *was != *is) literal->text = *is;
        return ast::WalkStep::kDescend;
      });
      bound.nodes += definition::EncodeTree(tree);
    }
    if (bound == *definition.tree) return definition;
    return Definition{definition.text,
                      std::make_shared<const catalog::BoundTree>(std::move(bound))};
  }

  Result<Definition> Follow(const Object& object, const DefinitionPlace& place,
                            Definition definition) const {
    if (definition.tree == nullptr) return BindAndNumber(definition.text, place, object, after_);
    if (follows_labels_) {
      HELIOS_TRY(definition, FollowLabels(definition));
    }
    HELIOS_TRY(definition, Reprint(definition, after_, OwnerOfDefinitions(*after_, object)));
    if (!HasRetypedColumn(*definition.tree)) return definition;
    return BindAndNumber(definition.text, place, object, after_);
  }

  const SnapshotPtr& before_;
  const SnapshotPtr& after_;
  std::set<Oid> concerned_;
  bool follows_labels_ = false;
};

}  // namespace

ChangedObjects FollowChanges(const SnapshotPtr& before, const SnapshotPtr& after,
                             const std::set<Oid>& put) {
  return Follower(before, after).Run(put);
}

std::shared_ptr<const Object> WithTextsBound(const Object& object, const SnapshotPtr& snapshot,
                                             const ReportUnbound& report) {
  return WithDefinitions(object, [&](const DefinitionPlace& place, const Definition& old) {
    if (old.tree != nullptr) return old;
    Result<Definition> bound = BindAndNumber(old.text, place, object, snapshot);
    if (bound.ok()) return std::move(bound).value();
    if (report != nullptr) report(object, place, bound.status());
    return old;
  });
}

}  // namespace helios::sql
