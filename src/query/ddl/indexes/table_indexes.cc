// Indexes of tables that are made or changed.

#include <algorithm>

#include "common/base/error_reasons.h"
#include "common/catalog/field_options.h"
#include "common/catalog/index_methods.h"
#include "common/catalog/index_names.h"
#include "common/catalog/names.h"
#include "common/catalog/vector_opclasses.h"
#include "common/expr/function_registry.h"
#include "common/expr/guarded_calls.h"
#include "common/types/codec/key_codec.h"
#include "common/types/io.h"
#include "common/types/text.h"
#include "query/ddl/indexes/index_build.h"
#include "query/ddl/partitions/partition_bounds.h"
#include "query/ddl/tables/exclusion.h"
#include "query/ddl/tables/own_columns.h"
#include "query/ddl/tables/relations.h"
#include "query/ddl/tables/table_builder.h"
#include "query/ddl/types/collations.h"
#include "query/session/access/name_resolution.h"
#include "query/session/session_catalog.h"
#include "query/sql/ast/util.h"
#include "query/sql/deparse/deparse.h"
#include "query/sql/inverted_index.h"
#include "query/sql/output_name.h"
#include "query/sql/plan/walk.h"
#include "query/sql/stored/collation_keys.h"
#include "query/sql/vector_index.h"

namespace helios::compute {

namespace ast = sql::ast;

namespace {

// Whether its values never are in an index. Arrays are taken whatever they hold.
bool HasNoKeys(SqlType type, const TypeLookup& types) {
  const Oid base = sql::plan::WithoutDomains(type, types).oid;
  return ElementTypeOf(base, &types) == kInvalidOid &&
         !IsKeyType(base, PhysicalTypeOf(base, &types));
}
Status NoOpclass(SessionCatalog& catalog, SqlType type, std::string_view method) {
  return Error(ErrorCode::kUndefinedObject)
      .Message("data type {} has no default operator class for access method \"{}\"",
               FormatType(type, &catalog.Lookup()), method)
      .Hint(
          "You must specify an operator class for the index or define a default operator "
          "class for the data type.");
}

bool ReadsColumns(const expr::Expr& root) {
  bool found = false;
  expr::Walk(root, [&found](const expr::Expr& node) {
    found |= node.kind == expr::ExprKind::kColumn;
    return !found;
  });
  return found;
}

// What PostgreSQL asks for even where no row is: all functions of a predicate, and those in keys
// that read no column. 42501 unless the table's owner may call them, as whom indexes are filled.
enum class Calls : uint8_t { kAll, kWithoutColumns };
Status RequireCalls(SessionCatalog& catalog, const expr::Expr& guarded, Calls asked, Oid owner) {
  std::vector<sql::plan::PrivilegeNeed> calls;
  expr::Walk(expr::WithoutGuard(guarded), [&](const expr::Expr& node) {
    if (node.kind == expr::ExprKind::kFunction && (asked == Calls::kAll || !ReadsColumns(node))) {
      const Oid function = expr::As<expr::FunctionExpr>(node).function->oid;
      calls.push_back({function, catalog::Privilege::kExecute, owner, {}});
    }
    return true;
  });
  return catalog.CheckPrivileges(calls);
}

}  // namespace

std::string NameOfPart(const ast::Expr& expr) { return sql::OutputNameOf(expr).value_or("expr"); }

Result<const catalog::Index*> TableBuilder::FindUsingIndex(const ast::Constraint& definition) {
  const std::string& name = definition.using_index;
  const catalog::Object* found = editor_.current().FindRelation(table_->schema, name);
  if (found == nullptr || found->kind() != catalog::ObjectKind::kIndex) {
    return Error(ErrorCode::kUndefinedObject, ErrorReason::kUnknownIndex)
        .Message("index \"{}\" does not exist", name);
  }
  const auto* index = static_cast<const catalog::Index*>(found);
  if (index->table != table_->oid) {
    return Error(ErrorCode::kObjectNotInPrerequisiteState)
        .Message("index \"{}\" does not belong to table \"{}\"", name, table_->name);
  }
  if (index->constraint != kInvalidOid) {
    return Error(ErrorCode::kObjectNotInPrerequisiteState)
        .Message("index \"{}\" is already associated with a constraint", name);
  }
  const auto unfit = [&](const std::string& what) -> Status {
    return Error(ErrorCode::kWrongObjectType)
        .Message("{}", what)
        .Detail("Cannot create a primary key or unique constraint using such an index.");
  };
  if (!index->unique) return unfit(fmt::format("\"{}\" is not a unique index", name));
  if (!index->predicate_sql.empty()) return unfit(fmt::format("\"{}\" is a partial index", name));
  for (const catalog::IndexKey& key : index->keys) {
    if (key.column == 0) return unfit(fmt::format("index \"{}\" contains expressions", name));
    if (key.descending || key.nulls_first) {
      return unfit(
          fmt::format("index \"{}\" column number 1 does not have default sorting behavior", name));
    }
  }
  return index;
}

// The index becomes the constraint's, under the constraint's name. A primary key is the order of
// the rows themselves, so that it takes the index's columns alone.
Result<std::shared_ptr<catalog::Index>> TableBuilder::TakeIndex(const ast::Constraint& definition,
                                                                bool primary) {
  HELIOS_TRY(const catalog::Index* found, FindUsingIndex(definition));
  const std::string name = definition.name.empty() ? found->name : definition.name;
  if (name != found->name) {
    catalog_.state().SendNotice(
        Notice::Severity::kNotice, "00000",
        fmt::format("ALTER TABLE / ADD CONSTRAINT USING INDEX will rename index \"{}\" to \"{}\"",
                    found->name, name));
    HELIOS_TRY(RequireFreeName(editor_.current(), table_->schema, name));
  }
  if (!primary) {
    auto index = editor_.Copy<catalog::Index>(found->oid);
    if (index->name != name) index->local_name.clear();
    index->name = name;
    return index;
  }
  IndexSpec spec;
  spec.name = name;
  spec.unique = spec.primary = true;
  spec.deferrable = definition.deferrable;
  for (const catalog::IndexKey& key : found->keys) {
    spec.columns.push_back(table_->FindColumn(key.column)->name);
  }
  for (const int16_t column : found->included) {
    spec.included.push_back(table_->FindColumn(column)->name);
  }
  catalog_.state().txn().dropped_spaces.push_back(found->storage_id);
  const Oid oid = found->oid;
  std::erase(table_->indexes, oid);
  editor_.Remove(oid);
  return AddIndex(spec);
}

Result<catalog::IndexKey> TableBuilder::MakeIndexKey(const ast::IndexElement& element,
                                                     const catalog::IndexMethod& method,
                                                     std::string* name) {
  catalog::IndexKey key;
  Oid own_collation = kInvalidOid;
  if (!element.column.empty()) {
    const catalog::Column* column = FindWrittenColumn(catalog_, *table_, element.column);
    if (column == nullptr && IsSystemColumnName(element.column)) {
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("index creation on system columns is not supported");
    }
    if (column == nullptr) {
      return Error(ErrorCode::kUndefinedColumn, ErrorReason::kUnknownColumn)
          .Message("column \"{}\" does not exist", element.column);
    }
    key.column = column->number;
    key.type = column->type;
    own_collation = column->collation;
    *name = element.column;
  } else {
    sql::PlannerContext context = catalog_.MakePlannerContext();
    context.rules = &catalog_.state().rules();
    HELIOS_TRY(sql::BoundTableExpression bound,
               sql::BindTableExpression(*WithoutSchema(*element.expr, editor_.current(), *table_),
                                        table_->name, ExpressionColumns(),
                                        sql::ExpressionPurpose::kIndexExpression, {}, "", context));
    HELIOS_TRY(RequireCalls(catalog_, *bound.expr, Calls::kWithoutColumns, table_->owner));
    key.expression_sql = bound.sql;
    key.type = bound.expr->type;
    *name = NameOfPart(*element.expr);
  }
  const bool is_inverted = method.kind == catalog::IndexKind::kInverted;
  if (!is_inverted && !method.class_extension.empty()) HELIOS_TRY(CheckGistKey(catalog_, key.type));
  if (is_inverted) {
    HELIOS_TRY(key.opclass, sql::ResolveEntryOpclass(method.name, element.op_class, key.type,
                                                     catalog_.Lookup()));
  } else if (!method.is_vector() && (HasNoKeys(key.type, catalog_.Lookup()) ||
                                     (expr::LessOperator(key.type.oid) == nullptr &&
                                      editor_.current().FindUserType(key.type.oid) == nullptr))) {
    return NoOpclass(catalog_, key.type, method.name);
  }
  if (!element.collation.empty()) {
    HELIOS_TRY(key.collation, ResolveCollation(catalog_, element.collation, key.type));
    if (own_collation == kInvalidOid) {
      own_collation = catalog::CollationOf(editor_.current(), key.type.oid);
    }
    if (key.collation == own_collation) key.collation = kInvalidOid;
  }
  key.descending = element.direction == ast::SortDirection::kDescending;
  key.nulls_first = element.nulls == ast::NullsOrder::kDefault
                        ? key.descending
                        : element.nulls == ast::NullsOrder::kFirst;
  if (!element.op_class.empty() && !is_inverted && !IsDefaultPathClass(element.op_class.back())) {
    key.opclass = element.op_class.back();
  }
  if (!method.is_vector() &&
      std::ranges::any_of(catalog::VectorOpclasses(), [&key](const catalog::VectorOpclass& other) {
        return other.name == key.opclass;
      })) {
    return Error(ErrorCode::kUndefinedObject)
        .Message("operator class \"{}\" does not exist for access method \"{}\"", key.opclass,
                 method.name);
  }
  return key;
}

Result<catalog::Definition> TableBuilder::BindPredicate(const ast::Expr& predicate) {
  sql::PlannerContext context = catalog_.MakePlannerContext();
  context.rules = &catalog_.state().rules();
  HELIOS_TRY(
      sql::BoundTableExpression bound,
      sql::BindTableExpression(*WithoutSchema(predicate, editor_.current(), *table_), table_->name,
                               ExpressionColumns(), sql::ExpressionPurpose::kIndexPredicate,
                               {type_oid::kBool}, "", context));
  // A partitioned table without partitions has nothing that would be filled.
  const bool is_filled =
      table_->table_kind != catalog::TableKind::kPartitioned || !table_->partitions.empty();
  HELIOS_TRY(RequireCalls(catalog_, *bound.expr, is_filled ? Calls::kAll : Calls::kWithoutColumns,
                          table_->owner));
  return std::move(bound.sql);
}

bool TableBuilder::NeedsCells(const IndexSpec& spec) {
  if (spec.like != nullptr) return spec.like->has_cells;
  if ((spec.method != "gist" && spec.method != "spgist") || spec.excludes) return false;
  catalog::Index inverted;
  inverted.method = spec.method;
  inverted.has_cells = true;
  bool searches = false;
  for (const ast::IndexElement* element : spec.elements) {
    std::string name;
    const auto key = MakeIndexKey(*element, catalog::MethodOf(inverted), &name);
    if (!key.ok()) return false;
    const Oid type = sql::plan::WithoutDomains(key->type, catalog_.Lookup()).oid;
    searches |=
        sql::FindEntryOpclass(spec.method, key->opclass, type, &catalog_.Lookup())->entry_class !=
        hidb::EntryClass::kValue;
  }
  return searches;
}

Result<std::shared_ptr<catalog::Index>> TableBuilder::AddIndex(const IndexSpec& spec) {
  auto index = std::make_shared<catalog::Index>();
  HELIOS_TRY(index->oid, catalog_.NewOid());
  index->table = table_->oid;
  index->schema = table_->schema;
  index->owner = table_->owner;
  index->unique = spec.unique;
  index->primary = spec.primary;
  index->nulls_distinct = spec.nulls_distinct;
  index->method = spec.method;
  index->options = spec.options;
  index->has_cells = NeedsCells(spec);
  if (spec.building) index->state = catalog::Index::State::kBuilding;
  std::string about;
  const auto name_part = [&about](std::string_view part) {
    about += (about.empty() ? "" : "_") + std::string(part);
  };
  for (const std::string& name : spec.columns) {
    catalog::IndexKey key;
    if (spec.like != nullptr) key = spec.like->keys[index->keys.size()];
    if (!key.expression_sql.empty()) {
      name_part(name);
      index->keys.push_back(std::move(key));
      continue;
    }
    HELIOS_TRY(const int16_t number, ColumnNumber(name, ""));
    key.column = number;
    key.type = table_->FindColumn(number)->type;
    if (spec.like == nullptr && HasNoKeys(key.type, catalog_.Lookup()))
      return NoOpclass(catalog_, key.type, spec.method);
    index->keys.push_back(std::move(key));
    name_part(name);
  }
  for (const ast::IndexElement* element : spec.elements) {
    std::string part;
    HELIOS_TRY(catalog::IndexKey key, MakeIndexKey(*element, catalog::MethodOf(*index), &part));
    name_part(part);
    if (!spec.prefix_lengths.empty()) key.prefix_length = spec.prefix_lengths[index->keys.size()];
    index->keys.push_back(std::move(key));
  }
  index->storage_id = spec.primary && CanOrderRows(*index, spec.deferrable) ? 0 : index->oid;
  catalog::MoveOptionsToFields(index.get());
  HELIOS_TRY(CheckIndexKind(*index, catalog_));
  HELIOS_TRY(sql::QualifyTextConfig(catalog_.Lookup(), index.get()));
  HELIOS_TRY(CheckUniqueInPartitions(*table_, *index));
  HELIOS_TRY(CheckIndexCollations(editor_.current(), *table_, *index));
  sql::PlannerContext order_context = catalog_.MakePlannerContext();
  sql::NoteOrderVersions(*table_, order_context, index.get());
  for (const std::string& name : spec.included) {
    HELIOS_TRY(const int16_t number, ColumnNumber(name, ""));
    index->included.push_back(number);
    name_part(name);
  }
  if (spec.predicate != nullptr) {
    HELIOS_TRY(index->predicate_sql, BindPredicate(*spec.predicate));
  }
  if (spec.like != nullptr) index->predicate_sql = spec.like->predicate_sql;
  HELIOS_TRY(NameIndex(spec, about, index.get()));
  table_->indexes.push_back(index->oid);
  added_indexes_.push_back(index->oid);
  editor_.Put(index);
  return index;
}

Status TableBuilder::NameIndex(const IndexSpec& spec, const std::string& about,
                               catalog::Index* index) const {
  if (!spec.local_name.name.empty()) return NameLocally(spec.local_name, index);
  index->name = spec.name;
  if (index->name.empty()) {
    const bool from_constraint =
        spec.like != nullptr ? spec.like->constraint != kInvalidOid : spec.elements.empty();
    const char* const suffix = spec.excludes ? "excl" : from_constraint ? "key" : "idx";
    index->name = spec.primary
                      ? ChooseName(editor_.current(), table_->schema, table_->name, "", "pkey")
                      : ChooseName(editor_.current(), table_->schema, table_->name, about, suffix);
  } else {
    HELIOS_TRY(RequireFreeName(editor_.current(), table_->schema, index->name));
  }
  return Status::Ok();
}

Status TableBuilder::NameLocally(const ast::LocalName& name, catalog::Index* index) const {
  const catalog::Snapshot& snapshot = editor_.current();
  index->local_name = name.name;
  for (int number = 2;; ++number) {
    const catalog::Index* const other =
        catalog::FindLocalIndex(snapshot, *table_, index->local_name);
    if (other == nullptr || other->oid == index->oid) break;
    if (!name.may_number) {
      return Error(ErrorCode::kDuplicateTable, ErrorReason::kDuplicateLocalIndex)
          .Message("index \"{}\" of table \"{}\" already exists", name.name, table_->name);
    }
    index->local_name = fmt::format("{}_{}", name.name, number);
  }
  index->name = catalog::ChooseIndexName(snapshot, *table_, *index, name.begins_with_table);
  return Status::Ok();
}

}  // namespace helios::compute
