// Commands of ALTER TABLE about columns.

#include <algorithm>
#include <cctype>
#include <iterator>
#include <optional>

#include "common/base/error_reasons.h"
#include "common/catalog/definition_places.h"
#include "common/catalog/primary_key.h"
#include "common/catalog/routine.h"
#include "common/catalog/rule.h"
#include "common/catalog/trigger.h"
#include "common/catalog/update_time.h"
#include "common/types/io.h"
#include "common/types/text.h"
#include "query/ddl/indexes/index_build.h"
#include "query/ddl/privileges/policies.h"
#include "query/ddl/replication/publications.h"
#include "query/ddl/replication/replica_identity.h"
#include "query/ddl/tables/alter_table.h"
#include "query/ddl/tables/not_null.h"
#include "query/ddl/tables/relations.h"
#include "query/ddl/triggers/triggers.h"
#include "query/ddl/types/stored_composites.h"
#include "query/session/notices.h"
#include "query/session/queries/query_runner.h"
#include "query/session/settings/postgresql_version.h"
#include "query/sql/definition/load.h"
#include "query/sql/stored/column_order.h"
#include "query/sql/stored/foreign_table.h"

namespace helios::compute {

namespace ast = sql::ast;
using ast::AlterAction;

namespace {

Status NoIdentity(const catalog::Column& column, const catalog::Table& table) {
  return Error(ErrorCode::kObjectNotInPrerequisiteState)
      .Message("column \"{}\" of relation \"{}\" is not an identity column", column.name,
               table.name);
}

}  // namespace

Result<catalog::Column*> TableAlteration::Column(const std::string& name, bool if_exists) {
  const catalog::Column* const found = FindWrittenColumn(runner_.catalog(), *table_, name);
  for (catalog::Column& column : table_->columns) {
    if (&column == found) return &column;
  }
  if (if_exists) return static_cast<catalog::Column*>(nullptr);
  return Error(ErrorCode::kUndefinedColumn, ErrorReason::kUnknownColumnOfTable)
      .Message("column \"{}\" of relation \"{}\" does not exist", name, table_->name);
}

Status TableAlteration::AddColumn(const ast::AlterCommand& command) {
  if (command.if_not_exists && table_->FindColumn(command.column->name) != nullptr) {
    runner_.state().SendNotice(
        SkipNotice("42701", Error(ErrorCode::kDuplicateColumn, ErrorReason::kDuplicateColumn)
                                .Message("column \"{}\" of relation \"{}\" already exists",
                                         command.column->name, table_->name)));
    return Status::Ok();
  }
  HELIOS_TRY(builder_.AddColumn(*command.column));
  HELIOS_TRY(builder_.FinishGenerated());
  return FillNewColumn(table_->columns.back());
}

// The default that a domain, or one below it, gives; empty: none.
std::string TableAlteration::DomainDefault(Oid type) const {
  const catalog::UserType* domain = editor_.current().FindUserType(type);
  while (domain != nullptr && domain->default_sql.empty()) {
    domain = editor_.current().FindUserType(domain->base.oid);
  }
  return domain == nullptr ? "" : domain->default_sql.text;
}

// Decides what the rows that are there get in a new column.
Status TableAlteration::FillNewColumn(catalog::Column& column) {
  if (sql::IsForeign(table_.get())) return Status::Ok();
  const bool sequenced = column.sequence != kInvalidOid;
  if (column.generated || sequenced) {
    rewrite_ = true;
    new_values_[column.number] = sequenced && column.default_sql.empty()
                                     ? fmt::format("nextval({}::oid::regclass)", column.sequence)
                                     : (column.generated ? "NULL" : column.default_sql.text);
    return Status::Ok();
  }
  // Of the column, or of its domain; for a domain with conditions even NULL has to pass them.
  catalog::Table alone;
  alone.columns.push_back(column);
  sql::PlannerContext context = runner_.catalog().MakePlannerContext();
  HELIOS_TRY(const std::vector<expr::ExprPtr> values, sql::BindColumnDefaults(alone, context));
  if (values[0] == nullptr) {
    if (column.not_null) new_not_null_.push_back(column.number);
    return Status::Ok();
  }
  // A constant default is kept with the column, so that old rows need not be touched; a volatile
  // one must be computed for each row.
  if (expr::ContainsVolatile(*values[0])) {
    rewrite_ = true;
    new_values_[column.number] =
        column.default_sql.empty() ? DomainDefault(column.type.oid) : column.default_sql.text;
    return Status::Ok();
  }
  if (column.default_sql.empty()) {
    HELIOS_TRY(const bool has_rows, AnyRow(runner_, before_, "true"));
    if (!has_rows) return Status::Ok();
  }
  expr::EvalContext evaluation = runner_.MakeEvalContext();
  HELIOS_TRY(const Value value, expr::EvaluateConstant(*values[0], evaluation));
  if (value.is_null()) {
    if (column.not_null) new_not_null_.push_back(column.number);
    return Status::Ok();
  }
  // Every session reads it, whatever its settings are.
  TextFormat stored;
  stored.lookup = &runner_.catalog().Lookup();
  HELIOS_TRY(column.missing_text, FormatTextValue(value, stored));
  return Status::Ok();
}

namespace {

// Foreign keys first: what goes with the column in any case keeps no key from going.
std::vector<catalog::Constraint> ConstraintsOver(const catalog::Table& table, int16_t column) {
  std::vector<catalog::Constraint> constraints;
  std::ranges::copy_if(table.constraints, std::back_inserter(constraints),
                       [column](const catalog::Constraint& constraint) {
                         return std::ranges::find(constraint.columns, column) !=
                                constraint.columns.end();
                       });
  std::stable_partition(constraints.begin(), constraints.end(),
                        [](const catalog::Constraint& constraint) {
                          return constraint.kind == catalog::ConstraintKind::kForeignKey;
                        });
  return constraints;
}

}  // namespace

Status TableAlteration::DropColumn(const ast::AlterCommand& command) {
  if (IsSystemColumnName(command.name)) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("cannot drop system column \"{}\"", command.name);
  }
  HELIOS_TRY(catalog::Column * column, Column(command.name, command.if_exists));
  if (column == nullptr) {
    runner_.state().SendNotice(
        SkipNotice("00000", Error(ErrorCode::kUndefinedColumn, ErrorReason::kNothingToDrop)
                                .Message("column \"{}\" of relation \"{}\" does not exist",
                                         command.name, table_->name)));
    return Status::Ok();
  }
  const int16_t number = column->number;
  const bool cascade = command.behavior == ast::DropBehavior::kCascade;
  const std::string what = fmt::format("column {} of table {}", command.name, table_->name);
  const auto has_dependent = [&what](const std::string& dependent) -> Status {
    return Error(ErrorCode::kDependentObjectsStillExist)
        .Message("cannot drop {} because other objects depend on it", what)
        .Detail("{} depends on {}", dependent, what)
        .Hint("Use DROP ... CASCADE to drop the dependent objects too.");
  };
  while (const catalog::Column* generated = GeneratedFrom(*column)) {
    if (!cascade) {
      return has_dependent(fmt::format("column {} of table {}", generated->name, table_->name));
    }
    ast::AlterCommand also;
    also.action = AlterAction::kDropColumn;
    also.name = generated->name;
    also.behavior = ast::DropBehavior::kCascade;
    HELIOS_TRY(DropColumn(also));
  }
  HELIOS_TRY(DropPoliciesReading(runner_.catalog(), editor_, *column, cascade, table_.get()));
  std::vector<Oid> reader_oids;
  for (const catalog::Object* reader : ReadersOf(*column)) {
    if (!cascade) return has_dependent(DescribeObject(runner_.catalog(), *reader));
    reader_oids.push_back(reader->oid);
  }
  const auto uses = [column](const catalog::Trigger& one) { return UsesColumn(one, *column); };
  const auto trigger = std::ranges::find_if(table_->triggers, uses);
  if (trigger != table_->triggers.end() && !cascade) {
    return has_dependent(fmt::format("trigger {} on table {}", trigger->name, table_->name));
  }
  std::erase_if(table_->triggers, uses);
  catalog::DropUpdateTime(column->name, table_.get());
  for (const catalog::Constraint& constraint : ConstraintsOver(*table_, number)) {
    HELIOS_TRY(RemoveConstraint(constraint, what, cascade));
  }
  HELIOS_TRY(DropIndexesOf(*column, what, cascade));
  while (const catalog::Sequence* owned =
             OwnedSequence(editor_.current(), table_->oid, column->number)) {
    editor_.Remove(owned->oid);
  }
  if (table_->storage_id != 0 &&
      PhysicalTypeOf(column->type.oid, &runner_.catalog().Lookup()) == PhysicalType::kVarlen) {
    runner_.state().txn().dropped_columns.push_back(
        {table_->storage_id, static_cast<uint16_t>(column->number)});
  }
  *column = catalog::Column();
  column->number = number;
  column->name = fmt::format("........pg.dropped.{}........", number);
  column->dropped = true;
  table_->comments.erase(number);
  new_values_.erase(number);
  std::erase(new_not_null_, number);
  if (!reader_oids.empty()) {
    editor_.Put(std::make_shared<catalog::Table>(*table_));
    HELIOS_TRY(DropObjects(runner_, editor_, reader_oids, true));
  }
  // Other tables may compute with the column in rows that they store.
  return DropUsesOfField(runner_, editor_, table_->oid, number, {what, cascade});
}

const catalog::Column* TableAlteration::GeneratedFrom(const catalog::Column& column) const {
  for (const catalog::Column& other : table_->columns) {
    if (other.generated && sql::NamesRowColumn(other.default_sql, column.name)) return &other;
  }
  return nullptr;
}

Status TableAlteration::DropIndexesOf(const catalog::Column& column, const std::string& what,
                                      bool cascade) {
  for (const Oid oid : std::vector<Oid>(table_->indexes)) {
    const catalog::Index* index = editor_.current().FindIndex(oid);
    if (index == nullptr) continue;
    bool uses = sql::NamesRowColumn(index->predicate_sql, column.name) ||
                std::find(index->included.begin(), index->included.end(), column.number) !=
                    index->included.end();
    for (const catalog::IndexKey& key : index->keys) {
      uses |= key.column == column.number || sql::NamesRowColumn(key.expression_sql, column.name);
    }
    if (!uses) continue;
    const auto owner =
        std::ranges::find(table_->constraints, index->constraint, &catalog::Constraint::oid);
    // An exclusion constraint on the column itself has gone already; this one computes with it.
    if (!cascade && owner != table_->constraints.end() &&
        owner->kind == catalog::ConstraintKind::kExclusion) {
      return Error(ErrorCode::kDependentObjectsStillExist)
          .Message("cannot drop {} because other objects depend on it", what)
          .Detail("constraint {} on table {} depends on {}", owner->name, table_->name, what)
          .Hint("Use DROP ... CASCADE to drop the dependent objects too.");
    }
    HELIOS_TRY(DropIndex(oid, what, cascade));
  }
  return Status::Ok();
}

std::vector<const catalog::Object*> TableAlteration::ReadersOf(
    const catalog::Column& column) const {
  const catalog::Snapshot& snapshot = editor_.current();
  if (before_.FindColumn(column.number) == nullptr) return {};  // Added by this statement.
  std::vector<const catalog::Object*> readers = PublishersOf(snapshot, table_->oid, column);
  for (const catalog::Object* object : snapshot.UsersOf(table_->oid)) {
    // Nobody knows what a view reads that does not bind.
    const catalog::Table* const view = snapshot.FindTable(object->oid);
    if (view != nullptr && !view->view_sql.empty() && view->view_sql.tree == nullptr) {
      readers.push_back(view);
    }
  }
  for (const catalog::Object* object : snapshot.DefinedWith(table_->oid)) {
    const catalog::Table* const view = snapshot.FindTable(object->oid);
    const catalog::Routine* const routine = snapshot.FindRoutine(object->oid);
    if ((view != nullptr && view->view_sql.Uses(table_->oid, column.number)) ||
        (routine != nullptr && routine->analyzed_body.Uses(table_->oid, column.number))) {
      readers.push_back(object);
    }
  }
  for (const catalog::Rule* rule : catalog::RulesOf(snapshot, catalog::kPgRewrite)) {
    bool reads = false;
    catalog::ForEachDefinition(*rule, [&](const auto&, const catalog::Definition& part) {
      reads |= part.Uses(table_->oid, column.number) ||
               (rule->table == table_->oid && sql::NamesRowColumn(part, column.name));
    });
    if (reads) readers.push_back(rule);
  }
  return readers;
}

Status TableAlteration::SetDefault(const ast::AlterCommand& command) {
  HELIOS_TRY(catalog::Column * column, Column(command.name));
  if (column->identity != catalog::Identity::kNone) {
    return Error(ErrorCode::kSyntaxError)
        .Message("column \"{}\" of relation \"{}\" is an identity column", column->name,
                 table_->name)
        .Hint("Use ALTER TABLE ... ALTER COLUMN ... DROP IDENTITY instead.");
  }
  if (column->generated) {
    return Error(ErrorCode::kSyntaxError)
        .Message("column \"{}\" of relation \"{}\" is a generated column", column->name,
                 table_->name);
  }
  // The sequence of a serial stays the column's own, but nothing needs it any more.
  column->sequence = kInvalidOid;
  column->default_name.clear();
  if (command.action == AlterAction::kDropDefault) {
    column->default_sql.clear();
    return Status::Ok();
  }
  sql::PlannerContext context = runner_.catalog().MakePlannerContext();
  HELIOS_TRY(
      sql::BoundTableExpression bound,
      sql::BindTableExpression(*command.expr, table_->name, {}, sql::ExpressionPurpose::kDefault,
                               column->type, column->name, context));
  const bool is_null = bound.expr->kind == expr::ExprKind::kConstant &&
                       expr::As<expr::ConstantExpr>(*bound.expr).value.is_null();
  column->default_sql = is_null ? catalog::Definition() : std::move(bound.sql);
  return Status::Ok();
}

Status TableAlteration::SetNotNull(const ast::AlterCommand& command) {
  HELIOS_TRY(catalog::Column * column, Column(command.name));
  const ast::Constraint* const named = command.constraint.get();
  if (named != nullptr && !named->name.empty()) {
    column->not_null_name = named->name;
  } else if (IsVersion18(runner_.state().settings())) {
    column->not_null_name = NotNullOf(*table_, *column).name;
  }
  column->refuses_new_nulls = !column->not_null && named != nullptr && named->not_valid;
  if (column->refuses_new_nulls) return Status::Ok();
  if (!column->not_null) new_not_null_.push_back(column->number);
  column->not_null = true;
  return Status::Ok();
}

Status TableAlteration::DropNotNull(const ast::AlterCommand& command) {
  HELIOS_TRY(catalog::Column * column, Column(command.name));
  if (catalog::IsInPrimaryKey(*table_, column->number)) {
    return Error(ErrorCode::kInvalidTableDefinition)
        .Message("column \"{}\" is in a primary key", column->name);
  }
  if (column->identity != catalog::Identity::kNone) {
    return Error(ErrorCode::kSyntaxError)
        .Message("column \"{}\" of relation \"{}\" is an identity column", column->name,
                 table_->name);
  }
  HELIOS_TRY(CheckNotInIdentityIndex(editor_.current(), *table_, *column));
  column->not_null = column->refuses_new_nulls = false;
  column->not_null_name.clear();
  return Status::Ok();
}

Status TableAlteration::SetExpression(const ast::AlterCommand& command) {
  HELIOS_TRY(catalog::Column * column, Column(command.name));
  if (!column->generated)
    return Error(ErrorCode::kObjectNotInPrerequisiteState)
        .Message("column \"{}\" of relation \"{}\" is not a generated column", column->name,
                 table_->name);
  for (const Oid oid : table_->referenced_by) {
    for (const catalog::Constraint& key : editor_.current().FindTable(oid)->constraints) {
      if (key.referenced_table != table_->oid ||
          std::ranges::count(key.referenced_columns, column->number) == 0)
        continue;
      return Error(ErrorCode::kFeatureNotSupported)
          .Message(
              "SET EXPRESSION is not supported for a column that foreign key \"{}\" references",
              key.name);
    }
  }
  HELIOS_TRY(builder_.SetGenerated(column->number - 1, *command.expr));
  column->statistics.reset();
  return FillNewColumn(*column);
}

Status TableAlteration::DropExpression(const ast::AlterCommand& command) {
  HELIOS_TRY(catalog::Column * column, Column(command.name));
  if (!column->generated) {
    if (!command.if_exists) {
      return Error(ErrorCode::kObjectNotInPrerequisiteState)
          .Message("column \"{}\" of relation \"{}\" is not a stored generated column",
                   column->name, table_->name);
    }
    runner_.state().SendNotice(SkipNotice(
        "00000", fmt::format("column \"{}\" of relation \"{}\" is not a stored generated column",
                             column->name, table_->name)));
    return Status::Ok();
  }
  if (column->is_virtual)
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("ALTER TABLE / DROP EXPRESSION is not supported for virtual generated columns");
  column->generated = false;
  column->default_sql.clear();
  return Status::Ok();
}

Status TableAlteration::MoveColumn(const ast::AlterCommand& command) {
  HELIOS_TRY(const catalog::Column* const column, Column(command.name));
  int16_t after = 0;
  if (!command.word.empty()) {
    HELIOS_TRY(const catalog::Column* const other, Column(command.word));
    after = other->number;
  }
  if (after != column->number) sql::MoveColumn(column->number, after, table_.get());
  return Status::Ok();
}

Status TableAlteration::SetUpdateTime(const ast::AlterCommand& command) {
  HELIOS_TRY(const catalog::Column* const column, Column(command.name));
  HELIOS_TRY(const Oid trigger, runner_.catalog().NewOid());
  catalog::SetUpdateTime(column->name, trigger, table_.get());
  return Status::Ok();
}

Status TableAlteration::ResetColumn(const ast::AlterCommand& command) {
  HELIOS_TRY(const catalog::Column* const column, Column(command.name));
  catalog::DropUpdateTime(column->name, table_.get());
  table_->comments.erase(column->number);
  return Status::Ok();
}

Status TableAlteration::SetStorage(const ast::AlterCommand& command) {
  HELIOS_TRY(catalog::Column * column, Column(command.name));
  return builder_.SetStorage(command.word, column);
}

Status TableAlteration::AddIdentity(const ast::AlterCommand& command) {
  HELIOS_TRY(catalog::Column * column, Column(command.name));
  if (!IsIntegerType(column->type.oid) && column->type.oid != type_oid::kNumeric) {
    return Error(ErrorCode::kInvalidParameterValue, ErrorReason::kWrongIdentityType)
        .Message("identity column type must be smallint, integer, or bigint");
  }
  const auto refuse = [&](std::string_view why) -> Status {
    return Error(ErrorCode::kObjectNotInPrerequisiteState)
        .Message("column \"{}\" of relation \"{}\" {}", column->name, table_->name, why);
  };
  if (!column->not_null) return refuse("must be declared NOT NULL before identity can be added");
  if (column->identity != catalog::Identity::kNone) return refuse("is already an identity column");
  if (!column->default_sql.empty()) return refuse("already has a default value");
  return builder_.AddIdentity(column->number, *command.constraint);
}

Status TableAlteration::DropIdentity(const ast::AlterCommand& command) {
  HELIOS_TRY(catalog::Column * column, Column(command.name));
  if (column->identity == catalog::Identity::kNone) {
    if (!command.if_exists) return NoIdentity(*column, *table_);
    runner_.state().SendNotice(SkipNotice(
        "00000", fmt::format("column \"{}\" of relation \"{}\" is not an identity column",
                             column->name, table_->name)));
    return Status::Ok();
  }
  column->identity = catalog::Identity::kNone;
  if (column->sequence != kInvalidOid) editor_.Remove(column->sequence);
  column->sequence = kInvalidOid;
  return Status::Ok();
}

Status TableAlteration::SetIdentity(const ast::AlterCommand& command) {
  HELIOS_TRY(catalog::Column * column, Column(command.name));
  if (column->identity == catalog::Identity::kNone) return NoIdentity(*column, *table_);
  auto sequence = editor_.Copy<catalog::Sequence>(column->sequence);
  std::optional<int64_t> restart;
  std::vector<ast::Option> options;  // Of the sequence.
  for (const ast::Option& option : command.options) {
    if (option.name != "generated") {
      options.push_back(option);
      continue;
    }
    // The parser's 'a' or 'd', as a number.
    column->identity =
        option.integer == 'a' ? catalog::Identity::kAlways : catalog::Identity::kByDefault;
  }
  HELIOS_TRY(ApplySequenceOptions(runner_.catalog(), options, sequence.get(), false, &restart));
  if (restart.has_value()) {
    HELIOS_TRY(sequence->storage_id, runner_.catalog().NewOid());
    HELIOS_TRY(runner_.state().storage().SetSequence(sequence->storage_id, {*restart, false}));
  }
  editor_.Put(std::move(sequence));
  return Status::Ok();
}

}  // namespace helios::compute
