// CREATE TRIGGER and CREATE CONSTRAINT TRIGGER. Mistakes are told in PostgreSQL's order.

#include <algorithm>
#include <vector>

#include "common/base/error_reasons.h"
#include "common/catalog/view_triggers.h"
#include "query/ddl/handlers.h"
#include "query/ddl/triggers/built_in_triggers.h"
#include "query/ddl/triggers/triggers.h"
#include "query/session/access/name_resolution.h"
#include "query/session/access/privileges.h"
#include "query/session/access/routine_names.h"
#include "query/sql/deparse/deparse.h"
#include "query/sql/planner.h"

namespace helios::compute {

namespace {

using catalog::Trigger;
using Statement = ast::CreateTriggerStatement;

Error BadDefinition() { return Error(ErrorCode::kInvalidObjectDefinition); }
Error Unsupported() { return Error(ErrorCode::kFeatureNotSupported); }

bool HasTransitionTables(const Statement& statement) {
  return !statement.old_table.empty() || !statement.new_table.empty();
}

Status CheckKind(const Statement& statement, const catalog::Table& table) {
  const auto refuse = [&table](std::string_view kind, std::string_view why) {
    return Error(ErrorCode::kWrongObjectType)
        .Message("\"{}\" is a {}", table.name, kind)
        .Detail("{}", why);
  };
  const bool is_instead = statement.timing == ast::TriggerTiming::kInsteadOf;
  switch (table.table_kind) {
    case catalog::TableKind::kMaterializedView:
      return Error(ErrorCode::kWrongObjectType)
          .Message("relation \"{}\" cannot have triggers", table.name)
          .Detail("This operation is not supported for materialized views.");
    case catalog::TableKind::kView:
      if (statement.for_each_row && !is_instead) {
        return refuse("view", "Views cannot have row-level BEFORE or AFTER triggers.");
      }
      if (statement.on_truncate) return refuse("view", "Views cannot have TRUNCATE triggers.");
      return Status::Ok();
    case catalog::TableKind::kForeign:
      if (is_instead || statement.on_truncate || statement.constraint) {
        return refuse("foreign table", fmt::format("Foreign tables cannot have {} triggers.",
                                                   is_instead              ? "INSTEAD OF"
                                                   : statement.on_truncate ? "TRUNCATE"
                                                                           : "constraint"));
      }
      if (!HasTransitionTables(statement)) return Status::Ok();
      return refuse("foreign table", "Triggers on foreign tables cannot have transition tables.");
    case catalog::TableKind::kTable:
    case catalog::TableKind::kPartitioned:
      break;
  }
  if (is_instead) return refuse("table", "Tables cannot have INSTEAD OF triggers.");
  if (table.table_kind == catalog::TableKind::kPartitioned && statement.for_each_row &&
      HasTransitionTables(statement)) {
    return Unsupported()
        .Message("\"{}\" is a partitioned table", table.name)
        .Detail("ROW triggers with transition tables are not supported on partitioned tables.");
  }
  return Status::Ok();
}

Status CheckPrivilege(SessionCatalog& catalog, const catalog::Table& table) {
  const auto privilege = static_cast<catalog::PrivilegeMask>(catalog::Privilege::kTrigger);
  if (HasPrivilege(*catalog.Current(), catalog.role(), table, privilege)) return Status::Ok();
  return PermissionDenied(table);
}

// Of a trigger that does the work of statements on a view.
Status CheckInsteadOf(const Statement& statement) {
  const char* why = nullptr;
  if (!statement.for_each_row) {
    why = "must be FOR EACH ROW";
  } else if (statement.when != nullptr) {
    why = "cannot have WHEN conditions";
  } else if (!statement.update_columns.empty()) {
    why = "cannot have column lists";
  }
  if (why == nullptr) return Status::Ok();
  return Unsupported().Message("INSTEAD OF triggers {}", why);
}

Status CheckTransitionTables(const Statement& statement, const catalog::Table& table) {
  if (!HasTransitionTables(statement)) return Status::Ok();
  if (table.table_kind == catalog::TableKind::kView) {
    return Error(ErrorCode::kWrongObjectType)
        .Message("\"{}\" is a view", table.name)
        .Detail("Triggers on views cannot have transition tables.");
  }
  if (statement.for_each_row && table.partition_of != kInvalidOid) {
    return Unsupported().Message(
        "ROW triggers with transition tables are not supported on partitions");
  }
  if (statement.for_each_row && !table.inherits.empty()) {
    return Unsupported().Message(
        "ROW triggers with transition tables are not supported on inheritance children");
  }
  if (statement.timing != ast::TriggerTiming::kAfter) {
    return BadDefinition().Message(
        "transition table name can only be specified for an AFTER trigger");
  }
  if (statement.on_truncate) {
    return Unsupported().Message("TRUNCATE triggers with transition tables are not supported");
  }
  if (statement.on_insert + statement.on_update + statement.on_delete != 1) {
    return Unsupported().Message(
        "transition tables cannot be specified for triggers with more than one event");
  }
  if (!statement.update_columns.empty()) {
    return Unsupported().Message(
        "transition tables cannot be specified for triggers with column lists");
  }
  if (!statement.new_table.empty() && statement.on_delete) {
    return BadDefinition().Message(
        "NEW TABLE can only be specified for an INSERT or UPDATE trigger");
  }
  if (!statement.old_table.empty() && statement.on_insert) {
    return BadDefinition().Message(
        "OLD TABLE can only be specified for a DELETE or UPDATE trigger");
  }
  if (statement.old_table == statement.new_table) {
    return BadDefinition().Message("OLD TABLE name and NEW TABLE name cannot be the same");
  }
  return Status::Ok();
}

uint8_t TypeOf(const Statement& statement) {
  return static_cast<uint8_t>(
      (statement.for_each_row ? Trigger::kEachRow : 0) |
      (statement.timing == ast::TriggerTiming::kBefore ? Trigger::kBefore : 0) |
      (statement.timing == ast::TriggerTiming::kInsteadOf ? catalog::kInsteadOf : 0) |
      (statement.on_insert ? Trigger::kInsert : 0) | (statement.on_delete ? Trigger::kDelete : 0) |
      (statement.on_update ? Trigger::kUpdate : 0) |
      (statement.on_truncate ? Trigger::kTruncate : 0));
}

Status SetColumns(const Statement& statement, const catalog::Table& table, Trigger* trigger) {
  for (const std::string& name : statement.update_columns) {
    const catalog::Column* column = table.FindColumn(name);
    if (column == nullptr) {
      return Error(ErrorCode::kUndefinedColumn, ErrorReason::kUnknownColumnOfTable)
          .Message("column \"{}\" of relation \"{}\" does not exist", name, table.name);
    }
    if (std::ranges::count(trigger->columns, column->number) > 0) {
      return Error(ErrorCode::kDuplicateColumn, ErrorReason::kColumnListedTwice)
          .Message("column \"{}\" specified more than once", name);
    }
    trigger->columns.push_back(column->number);
  }
  return Status::Ok();
}

// What WHEN may look at depends on what the trigger is told.
Status CheckCondition(const Trigger& trigger, const std::vector<sql::TableColumn>& columns,
                      const std::vector<uint32_t>& used) {
  for (const uint32_t position : used) {
    const bool is_old = position < columns.size();
    if (!trigger.Is(Trigger::kEachRow)) {
      return BadDefinition().Message(
          "statement trigger's WHEN condition cannot reference column values");
    }
    if (is_old && trigger.Is(Trigger::kInsert)) {
      return BadDefinition().Message("INSERT trigger's WHEN condition cannot reference OLD values");
    }
    if (!is_old && trigger.Is(Trigger::kDelete)) {
      return BadDefinition().Message("DELETE trigger's WHEN condition cannot reference NEW values");
    }
    if (!is_old && trigger.Is(Trigger::kBefore) && columns[position - columns.size()].generated) {
      return BadDefinition()
          .Message("BEFORE trigger's WHEN condition cannot reference NEW generated columns")
          .Detail("Column \"{}\" is a generated column.", columns[position - columns.size()].name);
    }
  }
  return Status::Ok();
}

Status SetCondition(SessionCatalog& catalog, const ast::Expr& when, const catalog::Table& table,
                    Trigger* trigger) {
  const std::vector<sql::TableColumn> columns = sql::LiveColumnsOf(table);
  sql::PlannerContext context = catalog.MakePlannerContext();
  HELIOS_TRY(sql::BoundTableExpression bound,
             sql::BindTableExpression(when, "", columns, sql::ExpressionPurpose::kTriggerWhen,
                                      {type_oid::kBool, -1}, "", context));
  HELIOS_TRY(CheckCondition(*trigger, columns, bound.columns));
  trigger->when_sql = std::move(bound.sql);
  return Status::Ok();
}

Status SetFunction(SessionCatalog& catalog, const ast::NameList& names, Trigger* trigger) {
  const std::string schema = names.size() < 2 ? "" : names[names.size() - 2];
  if (const std::optional<Oid> built_in = FindBuiltInTrigger(schema, names.back())) {
    trigger->function = *built_in;
    return Status::Ok();
  }
  ast::ObjectName name;
  name.names = names;
  name.has_args = true;
  HELIOS_TRY(const catalog::Routine* function,
             RequireRoutine(catalog, ast::ObjectType::kFunction, name));
  const auto privilege = static_cast<catalog::PrivilegeMask>(catalog::Privilege::kExecute);
  if (!HasPrivilege(*catalog.Current(), catalog.role(), *function, privilege)) {
    return PermissionDenied(*function);
  }
  if (function->result.oid != type_oid::kTrigger) {
    return BadDefinition().Message("function {} must return type trigger",
                                   sql::QuoteQualifiedName(names));
  }
  trigger->function = function->oid;
  return Status::Ok();
}

// Takes over what a trigger of this name has, or gives the trigger an OID.
Status Replace(SessionCatalog& catalog, bool or_replace, catalog::Table* table, Trigger* trigger) {
  const Trigger* const existing = FindTrigger(*table, trigger->name);
  if (existing == nullptr) {
    HELIOS_TRY(trigger->oid, catalog.NewOid());
    return Status::Ok();
  }
  const auto refuse = [&](std::string_view why) {
    return Error(ErrorCode::kDuplicateObject)
        .Message("trigger \"{}\" for relation \"{}\" {}", trigger->name, table->name, why);
  };
  if (!or_replace) return refuse("already exists");
  const catalog::Table* const above = catalog.Current()->FindTable(table->partition_of);
  if (above != nullptr && TriggerAbove(*above, *existing) != nullptr) {
    return refuse("is an internal or a child trigger");
  }
  if (existing->constraint != kInvalidOid) return refuse("is a constraint trigger");
  trigger->oid = existing->oid;
  trigger->comment = existing->comment;
  std::erase_if(table->triggers, [&](const Trigger& one) { return one.oid == trigger->oid; });
  return Status::Ok();
}

Status SetConstraint(SessionCatalog& catalog, const Statement& statement,
                     const catalog::Table& table, Trigger* trigger) {
  if (!statement.constraint) return Status::Ok();
  if (table.FindConstraint(trigger->name) != nullptr) {
    return Error(ErrorCode::kDuplicateObject)
        .Message("constraint \"{}\" for relation \"{}\" already exists", trigger->name, table.name);
  }
  HELIOS_TRY(trigger->constraint, catalog.NewOid());
  trigger->deferrable = statement.deferrable;
  trigger->initially_deferred = statement.initially_deferred;
  return Status::Ok();
}

}  // namespace

Status RunCreateTrigger(SessionCatalog& catalog, const Statement& statement) {
  HELIOS_TRY(const catalog::Table* found, FindTableOrView(catalog, statement.relation));
  HELIOS_TRY(CheckKind(statement, *found));
  Trigger trigger;
  trigger.name = statement.name;
  trigger.type = TypeOf(statement);
  trigger.arguments = statement.args;
  trigger.old_table = statement.old_table;
  trigger.new_table = statement.new_table;
  const catalog::Table* from = nullptr;
  if (statement.from_table != nullptr) {
    HELIOS_TRY(from, FindTableOrView(catalog, *statement.from_table));
    trigger.from_table = from->oid;
  }
  HELIOS_TRY(CheckPrivilege(catalog, *found));
  if (from != nullptr) HELIOS_TRY(CheckPrivilege(catalog, *from));
  if (statement.for_each_row && statement.on_truncate) {
    return Unsupported().Message("TRUNCATE FOR EACH ROW triggers are not supported");
  }
  if (trigger.Is(catalog::kInsteadOf)) HELIOS_TRY(CheckInsteadOf(statement));
  HELIOS_TRY(CheckTransitionTables(statement, *found));
  const Oid oid = found->oid;
  HELIOS_TRY(
      catalog.LockRelation(oid, hidb::TableLockMode::kShareRowExclusive, std::string(found->name)));
  auto table = std::make_shared<catalog::Table>(*catalog.Current()->FindTable(oid));
  if (statement.when != nullptr) {
    HELIOS_TRY(SetCondition(catalog, *statement.when, *table, &trigger));
  }
  HELIOS_TRY(SetFunction(catalog, statement.function, &trigger));
  HELIOS_TRY(Replace(catalog, statement.or_replace, table.get(), &trigger));
  HELIOS_TRY(SetConstraint(catalog, statement, *table, &trigger));
  HELIOS_TRY(SetColumns(statement, *table, &trigger));
  table->triggers.push_back(std::move(trigger));
  return SaveTriggers(catalog, std::move(table));
}

}  // namespace helios::compute
