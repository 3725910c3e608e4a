// Primary keys and unique constraints of tables that are made or changed.

#include <algorithm>

#include "common/base/error_reasons.h"
#include "query/ddl/sharding/shards.h"
#include "query/ddl/tables/relations.h"
#include "query/ddl/tables/table_builder.h"
#include "query/ddl/types/collations.h"
#include "query/session/access/schema_creation.h"
#include "query/session/session_catalog.h"
#include "query/sql/stored/shard_key.h"

namespace helios::compute {

namespace ast = sql::ast;

namespace {

bool IsPrimary(const ast::Constraint& key) {
  return key.constraint == ast::ConstraintKind::kPrimaryKey;
}

bool MakesIndex(const ast::Constraint& key) {
  return (IsPrimary(key) || key.constraint == ast::ConstraintKind::kUnique) &&
         key.using_index.empty();
}

bool HaveSameProperties(const ast::Constraint& a, const ast::Constraint& b) {
  return a.including == b.including && a.nulls_not_distinct == b.nulls_not_distinct &&
         a.deferrable == b.deferrable && a.initially_deferred == b.initially_deferred;
}

int PositionOf(const ast::Constraint& key) { return key.location < 0 ? 0 : key.location + 1; }

}  // namespace

std::vector<std::string> TableBuilder::Waiting::KeyColumns() const {
  if (constraint->columns.empty() && !column.empty()) return {column};
  return constraint->columns;
}

std::vector<TableBuilder::Waiting> TableBuilder::WithoutRepeatedKeys(
    std::vector<Waiting> waiting) const {
  // A partition has one for each key of the table above.
  if (table_->partition_of != kInvalidOid) return waiting;
  std::ranges::stable_partition(waiting,
                                [](const Waiting& one) { return IsPrimary(*one.constraint); });
  std::vector<Waiting> kept;
  for (Waiting& one : waiting) {
    // Whoever names both, as MySQL's clients do, will drop each by its name.
    const auto twin = std::ranges::find_if(kept, [&one](const Waiting& other) {
      return MakesIndex(*one.constraint) && !IsPrimary(*one.constraint) &&
             MakesIndex(*other.constraint) && one.constraint->local_name.name.empty() &&
             (one.name.empty() || other.name.empty()) && one.KeyColumns() == other.KeyColumns() &&
             HaveSameProperties(*one.constraint, *other.constraint);
    });
    if (twin == kept.end()) {
      kept.push_back(std::move(one));
    } else if (twin->name.empty()) {
      twin->name = std::move(one.name);
    }
  }
  return kept;
}

Status TableBuilder::CheckKeyColumns(const Waiting& key) const {
  const std::vector<std::string> columns = key.KeyColumns();
  for (const std::string& column : columns) {
    if (std::ranges::count(columns, column) > 1) {
      return Error(ErrorCode::kDuplicateColumn, ErrorReason::kColumnTwiceInKey)
          .Message("column \"{}\" appears twice in {} constraint", column,
                   IsPrimary(*key.constraint) ? "primary key" : "unique");
    }
    if (FindWrittenColumn(catalog_, *table_, column) == nullptr) {
      return Error(ErrorCode::kUndefinedColumn, ErrorReason::kUnknownColumn)
          .Message("column \"{}\" named in key does not exist", column)
          .Position(PositionOf(*key.constraint));
    }
  }
  return Status::Ok();
}

Status TableBuilder::AddKey(const Waiting& key) {
  const ast::Constraint& definition = *key.constraint;
  const bool primary = IsPrimary(definition);
  if (primary && table_->PrimaryKey() != nullptr) {
    return Error(ErrorCode::kInvalidTableDefinition, ErrorReason::kSecondPrimaryKey)
        .Message("multiple primary keys for table \"{}\" are not allowed", table_->name)
        .Position(PositionOf(definition));
  }
  HELIOS_TRY(CheckKeyColumns(key));
  std::shared_ptr<catalog::Index> index;
  if (!definition.using_index.empty()) {
    HELIOS_TRY(index, TakeIndex(definition, primary));
  } else {
    IndexSpec spec{.name = key.name,
                   .unique = true,
                   .primary = primary,
                   .deferrable = definition.deferrable,
                   .nulls_distinct = !definition.nulls_not_distinct,
                   .columns = key.KeyColumns(),
                   .included = definition.including,
                   .local_name = definition.local_name};
    for (const ast::Option& option : definition.options) spec.options[option.name] = option.text;
    HELIOS_TRY(RequireCreate(catalog_, table_->schema));
    HELIOS_TRY(index, AddIndex(spec));
    catalog_.state().SendNotice(
        Notice::Severity::kDebug, "00000",
        fmt::format("{} {} will create implicit index \"{}\" for table \"{}\"",
                    IsNew() ? "CREATE TABLE /" : "ALTER TABLE / ADD",
                    primary ? "PRIMARY KEY" : "UNIQUE", index->name, table_->name));
  }
  if (table_->FindConstraint(index->name) != nullptr) {
    return Error(ErrorCode::kDuplicateObject)
        .Message("constraint \"{}\" for relation \"{}\" already exists", index->name, table_->name);
  }
  catalog::Constraint made;
  made.kind = primary ? catalog::ConstraintKind::kPrimary : catalog::ConstraintKind::kUnique;
  made.deferrable = definition.deferrable;
  made.initially_deferred = definition.initially_deferred;
  HELIOS_TRY(AddKeyOf(*index, std::move(made)));
  added_constraints_.push_back(index->constraint);
  editor_.Put(std::move(index));
  return Status::Ok();
}

Status TableBuilder::AddKeyOf(catalog::Index& index, catalog::Constraint key) {
  HELIOS_TRY(key.oid, catalog_.NewOid());
  key.name = index.name;
  key.index = index.oid;
  for (const catalog::IndexKey& part : index.keys) key.columns.push_back(part.column);
  index.constraint = key.oid;
  if (index.primary) {
    for (const int16_t number : key.columns) table_->columns[number - 1].not_null = true;
    if (index.storage_id == 0) table_->primary_key = key.columns;
  }
  table_->constraints.push_back(std::move(key));
  return Status::Ok();
}

// Rows are found by the bytes of their key, and no two can have the same one even for a moment.
// Shards are chosen by that key, so a table that has them cannot do without it.
bool TableBuilder::CanOrderRows(const catalog::Index& key, bool is_deferrable) const {
  if (NondeterministicCollationOf(editor_.current(), *table_, key) != nullptr) return false;
  return !is_deferrable || KeepsShards(catalog_, *table_) ||
         table_->options.contains(std::string(sql::kShardsOption)) ||
         table_->options.contains(std::string(sql::kShardKeyOption));
}

}  // namespace helios::compute
