#include "query/ddl/tables/derived_commands.h"

#include <algorithm>
#include <span>

#include "common/base/error_reasons.h"
#include "common/catalog/collation.h"
#include "common/catalog/primary_key.h"
#include "query/ddl/handlers.h"
#include "query/ddl/own_query.h"
#include "query/ddl/tables/relations.h"
#include "query/ddl/types/stored_composites.h"
#include "query/session/queries/query_runner.h"
#include "query/session/session_parts.h"
#include "query/sql/ast/util.h"

namespace helios::compute {

using ast::AlterAction;

namespace {

ast::TypeName BuiltInType(std::string name) {
  ast::TypeName type;
  type.names = {"pg_catalog", std::move(name)};
  return type;
}

std::unique_ptr<ast::FunctionCall> CallOn(std::string function, const catalog::Column& column) {
  auto value = std::make_unique<ast::ColumnRef>();
  value->names = {column.name};
  auto call = std::make_unique<ast::FunctionCall>();
  call->name = {"pg_catalog", std::move(function)};
  call->args.push_back(std::move(value));
  return call;
}

ast::LocalName KeptName(const catalog::Index& index) {
  return {.name = index.local_name, .begins_with_table = index.name != index.local_name};
}

// Thread safety: none. Lifetime: what it is made of outlives it.
class Derivation {
 public:
  Derivation(SessionParts& session, const catalog::Table& table, const ast::AlterCommand& command)
      : session_(session),
        catalog_(session.runner().catalog()),
        snapshot_(catalog_.Current()),
        table_(table),
        command_(command) {
    steps_.relation.schema = snapshot_->FindSchema(table.schema)->name;
    steps_.relation.name = table.name;
  }

  Status Run() {
    HELIOS_TRY(Derive());
    return RunSteps();
  }

 private:
  Status Derive() {
    if (command_.action == AlterAction::kDropPrimaryKey) return DropPrimaryKey();
    if (command_.action == AlterAction::kShrinkKeys) return ShrinkKeys();
    if (command_.action == AlterAction::kIndexColumns) return IndexColumns();
    if (command_.action == AlterAction::kSetCollation) return SetCollation();
    if (command_.action == AlterAction::kContinueIdentity) return ContinueIdentity();
    HELIOS_TRY(const catalog::Column* const column, Column(command_.name));
    if (command_.action == AlterAction::kEnsureIdentity) return EnsureIdentity(*column);
    if (!catalog::IsInPrimaryKey(table_, column->number)) {
      Add(AlterAction::kDropNotNull, column->name);
    }
    return Status::Ok();
  }

  Result<const catalog::Column*> Column(const std::string& name) const {
    if (const catalog::Column* column = FindWrittenColumn(catalog_, table_, name)) return column;
    return Error(ErrorCode::kUndefinedColumn, ErrorReason::kUnknownColumnOfTable)
        .Message("column \"{}\" of relation \"{}\" does not exist", name, table_.name);
  }

  Result<std::vector<int16_t>> NamedColumns() const {
    std::vector<int16_t> numbers;
    for (const std::string& name : command_.columns) {
      HELIOS_TRY(const catalog::Column* const column, Column(name));
      numbers.push_back(column->number);
    }
    return numbers;
  }

  ast::AlterCommand& Add(AlterAction action, std::string name = "") {
    ast::AlterCommand& step = steps_.commands.emplace_back();
    step.action = action;
    step.name = std::move(name);
    return step;
  }

  Status RunSteps() {
    if (steps_.commands.empty()) return Status::Ok();
    UtilityResult result;
    HELIOS_TRY(RunAlterTable(session_, steps_, &result));
    steps_.commands.clear();
    return Status::Ok();
  }

  // --- keys

  Status DropPrimaryKey() {
    if (table_.PrimaryKey() == nullptr) {
      return Error(ErrorCode::kUndefinedObject, ErrorReason::kUnknownConstraint)
          .Message("constraint \"{}\" of relation \"{}\" does not exist", "PRIMARY", table_.name);
    }
    Add(AlterAction::kDropConstraint, table_.PrimaryKey()->name);
    return Status::Ok();
  }

  Status ShrinkKeys() {
    // DROP COLUMN has its own words for a column that is not there.
    std::vector<int16_t> gone;
    for (const std::string& name : command_.columns) {
      if (const auto* column = FindWrittenColumn(catalog_, table_, name)) {
        gone.push_back(column->number);
      }
    }
    for (const Oid oid : table_.indexes) {
      const catalog::Index& index = *snapshot_->FindIndex(oid);
      if (!index.predicate_sql.empty() ||
          std::ranges::count(index.keys, 0, &catalog::IndexKey::column) != 0) {
        continue;
      }
      std::vector<catalog::IndexKey> kept = index.keys;
      const size_t lost = std::erase_if(kept, [&gone](const catalog::IndexKey& key) {
        return std::ranges::count(gone, key.column) != 0;
      });
      if (lost != 0 && !kept.empty()) HELIOS_TRY(Replace(index, kept));
    }
    return Status::Ok();
  }

  Status Replace(const catalog::Index& index, const std::vector<catalog::IndexKey>& keys) {
    const auto owner =
        std::ranges::find(table_.constraints, index.constraint, &catalog::Constraint::oid);
    if (owner == table_.constraints.end()) {
      ast::DropStatement drop;
      drop.object_type = ast::ObjectType::kIndex;
      drop.objects.emplace_back().names = {steps_.relation.schema, index.name};
      UtilityResult result;
      HELIOS_TRY(RunDrop(session_.runner(), drop, &result));
      const auto create = MakeIndex(KeptName(index), keys, index.unique);
      if (index.local_name.empty()) create->name = index.name;
      return RunCreateIndex(session_, *create);
    }
    if (owner->kind == catalog::ConstraintKind::kExclusion) return Status::Ok();
    Add(AlterAction::kDropConstraint, owner->name);
    HELIOS_TRY(RunSteps());
    auto key = std::make_unique<ast::Constraint>();
    key->constraint =
        index.primary ? ast::ConstraintKind::kPrimaryKey : ast::ConstraintKind::kUnique;
    key->name = owner->name;
    key->local_name = KeptName(index);
    for (const catalog::IndexKey& part : keys) {
      key->columns.push_back(table_.FindColumn(part.column)->name);
    }
    Add(AlterAction::kAddConstraint).constraint = std::move(key);
    return RunSteps();
  }

  std::unique_ptr<ast::CreateIndexStatement> MakeIndex(const ast::LocalName& name,
                                                       const std::vector<catalog::IndexKey>& keys,
                                                       bool is_unique) const {
    auto index = std::make_unique<ast::CreateIndexStatement>();
    index->local_name = name;
    index->relation = steps_.relation;
    index->unique = is_unique;
    index->access_method = "btree";
    for (const catalog::IndexKey& key : keys) {
      ast::IndexElement& element = index->elements.emplace_back();
      index->prefix_lengths.push_back(key.prefix_length);
      element.column = table_.FindColumn(key.column)->name;
      if (key.descending) element.direction = ast::SortDirection::kDescending;
      element.nulls = key.nulls_first ? ast::NullsOrder::kFirst : ast::NullsOrder::kLast;
    }
    return index;
  }

  Status IndexColumns() {
    HELIOS_TRY(const std::vector<int16_t> columns, NamedColumns());
    const bool is_there = std::ranges::any_of(table_.indexes, [&](Oid oid) {
      const std::span<const catalog::IndexKey> keys = snapshot_->FindIndex(oid)->keys;
      return keys.size() >= columns.size() &&
             std::ranges::equal(columns, keys.first(columns.size()), {}, {},
                                &catalog::IndexKey::column);
    });
    if (is_there) return Status::Ok();
    std::vector<catalog::IndexKey> keys;
    keys.reserve(columns.size());
    for (const int16_t number : columns) keys.push_back({.column = number, .nulls_first = true});
    return RunCreateIndex(session_, *MakeIndex(command_.local_name, keys, /*is_unique=*/false));
  }

  // --- texts

  Status SetCollation() {
    for (const catalog::Column& column : table_.columns) {
      if (column.dropped || catalog::CollationOf(*snapshot_, column) == kInvalidOid) continue;
      ast::AlterCommand& step = Add(AlterAction::kAlterType, column.name);
      step.column = std::make_unique<ast::ColumnDefinition>();  // It keeps its type.
      step.column->collation = command_.column->collation;
    }
    return Status::Ok();
  }

  // --- identity

  Status EnsureIdentity(const catalog::Column& column) {
    if (column.identity != catalog::Identity::kNone) return Status::Ok();
    Add(AlterAction::kDropDefault, column.name);
    ast::AlterCommand& step = Add(AlterAction::kAddIdentity, column.name);
    step.constraint = std::make_unique<ast::Constraint>();
    step.constraint->constraint = ast::ConstraintKind::kIdentity;
    HELIOS_TRY(RunSteps());
    return Restart(column, 1);
  }

  Status ContinueIdentity() {
    for (const catalog::Column& column : table_.columns) {
      if (column.identity != catalog::Identity::kNone) HELIOS_TRY(Restart(column, command_.number));
    }
    return Status::Ok();
  }

  // At `least`, or behind the column's greatest value.
  Status Restart(const catalog::Column& column, int64_t least) {
    auto greatest = std::make_unique<ast::Cast>();
    greatest->operand = CallOn("max", column);
    greatest->type = BuiltInType("int8");
    auto from = std::make_unique<ast::FromTable>();
    from->relation = steps_.relation;
    ast::SelectStatement query;
    query.targets.emplace_back().expr = std::move(greatest);
    query.from.push_back(std::move(from));
    const Transaction::NewestScope newest(catalog_.state().txn());
    HELIOS_TRY(const Chunk rows, RunOwnQuery(session_.runner(), query));
    int64_t next = least;
    if (!rows.column(0).IsNull(0)) {
      next = std::max(least, std::min(rows.column(0).At<int64_t>(0), INT64_MAX - 1) + 1);
    }
    Add(AlterAction::kSetIdentity, column.name)
        .options.push_back({.name = "restart",
                            .value_kind = ast::OptionValueKind::kInteger,
                            .text = std::to_string(next),
                            .integer = next});
    return Status::Ok();
  }

  SessionParts& session_;
  SessionCatalog& catalog_;
  const std::shared_ptr<const catalog::Snapshot> snapshot_;  // As before the first step.
  const catalog::Table& table_;
  const ast::AlterCommand& command_;
  ast::AlterTableStatement steps_;  // Those that have not run yet.
};

}  // namespace

bool IsDerived(AlterAction action) { return action >= AlterAction::kDropPrimaryKey; }

Status RunDerived(SessionParts& session, const catalog::Table& table,
                  const ast::AlterTableStatement& statement) {
  HELIOS_CHECK(statement.commands.size() == 1);
  return Derivation(session, table, statement.commands[0]).Run();
}

}  // namespace helios::compute
