#include "query/ddl/triggers/event_triggers.h"

#include <algorithm>

#include "common/base/ascii.h"
#include "common/catalog/event_trigger.h"
#include "query/ddl/ddl_editor.h"
#include "query/ddl/objects/kind_actions.h"
#include "query/session/access/name_resolution.h"
#include "query/session/access/routine_names.h"
#include "query/sql/deparse/deparse.h"

namespace helios::compute {

namespace {

namespace ast = sql::ast;
using catalog::EventTrigger;

constexpr std::string_view kEvents[] = {"ddl_command_end", "ddl_command_start", "login", "sql_drop",
                                        "table_rewrite"};

// What stands behind ALTER, CREATE and DROP in the tags of statements that event triggers may be
// on.
constexpr std::string_view kObjects[] = {"ACCESS METHOD",
                                         "AGGREGATE",
                                         "CAST",
                                         "COLLATION",
                                         "CONSTRAINT",
                                         "CONVERSION",
                                         "DOMAIN",
                                         "EXTENSION",
                                         "FOREIGN DATA WRAPPER",
                                         "FOREIGN TABLE",
                                         "FUNCTION",
                                         "INDEX",
                                         "LANGUAGE",
                                         "MATERIALIZED VIEW",
                                         "OPERATOR",
                                         "OPERATOR CLASS",
                                         "OPERATOR FAMILY",
                                         "POLICY",
                                         "PROCEDURE",
                                         "PUBLICATION",
                                         "ROUTINE",
                                         "RULE",
                                         "SCHEMA",
                                         "SEQUENCE",
                                         "SERVER",
                                         "STATISTICS",
                                         "SUBSCRIPTION",
                                         "TABLE",
                                         "TEXT SEARCH CONFIGURATION",
                                         "TEXT SEARCH DICTIONARY",
                                         "TEXT SEARCH PARSER",
                                         "TEXT SEARCH TEMPLATE",
                                         "TRANSFORM",
                                         "TRIGGER",
                                         "TYPE",
                                         "USER MAPPING",
                                         "VIEW"};
constexpr std::string_view kOtherTags[] = {"ALTER DEFAULT PRIVILEGES",
                                           "ALTER LARGE OBJECT",
                                           "COMMENT",
                                           "CREATE TABLE AS",
                                           "DROP OWNED",
                                           "GRANT",
                                           "IMPORT FOREIGN SCHEMA",
                                           "REFRESH MATERIALIZED VIEW",
                                           "REVOKE",
                                           "SECURITY LABEL",
                                           "SELECT INTO"};

// The same of those that are known, but have no event triggers.
constexpr std::string_view kRefusedObjects[] = {"DATABASE", "EVENT TRIGGER", "ROLE", "TABLESPACE"};
constexpr std::string_view kRefusedTags[] = {"ALTER SYSTEM",
                                             "ANALYZE",
                                             "BEGIN",
                                             "CALL",
                                             "CHECKPOINT",
                                             "CLOSE",
                                             "CLOSE CURSOR",
                                             "CLOSE CURSOR ALL",
                                             "CLUSTER",
                                             "COMMIT",
                                             "COMMIT PREPARED",
                                             "COPY",
                                             "COPY FROM",
                                             "DEALLOCATE",
                                             "DEALLOCATE ALL",
                                             "DECLARE CURSOR",
                                             "DELETE",
                                             "DISCARD",
                                             "DISCARD ALL",
                                             "DISCARD PLANS",
                                             "DISCARD SEQUENCES",
                                             "DISCARD TEMP",
                                             "DO",
                                             "EXECUTE",
                                             "EXPLAIN",
                                             "FETCH",
                                             "GRANT ROLE",
                                             "INSERT",
                                             "LISTEN",
                                             "LOAD",
                                             "LOCK TABLE",
                                             "MERGE",
                                             "MOVE",
                                             "NOTIFY",
                                             "PREPARE",
                                             "PREPARE TRANSACTION",
                                             "REASSIGN OWNED",
                                             "REINDEX",
                                             "RELEASE",
                                             "RESET",
                                             "REVOKE ROLE",
                                             "ROLLBACK",
                                             "ROLLBACK PREPARED",
                                             "SAVEPOINT",
                                             "SELECT",
                                             "SELECT FOR KEY SHARE",
                                             "SELECT FOR NO KEY UPDATE",
                                             "SELECT FOR SHARE",
                                             "SELECT FOR UPDATE",
                                             "SET",
                                             "SET CONSTRAINTS",
                                             "SHOW",
                                             "START TRANSACTION",
                                             "TRUNCATE TABLE",
                                             "UNLISTEN",
                                             "UPDATE",
                                             "VACUUM"};

constexpr std::string_view kRewriteTags[] = {"ALTER MATERIALIZED VIEW", "ALTER TABLE",
                                             "ALTER TYPE"};

template <size_t size>
bool Contains(const std::string_view (&list)[size], std::string_view word) {
  return std::ranges::find(list, word) != std::end(list);
}

// The part of a tag behind its verb; empty: it begins with another one.
std::string_view ObjectOf(std::string_view tag) {
  for (const std::string_view verb : {"ALTER ", "CREATE ", "DROP "}) {
    if (tag.starts_with(verb)) return tag.substr(verb.size());
  }
  return "";
}

Status CheckTag(std::string_view event, const std::string& given) {
  const std::string tag = AsciiUpper(given);
  if (event == "table_rewrite") {
    if (Contains(kRewriteTags, tag)) return Status::Ok();
  } else {
    if (Contains(kObjects, ObjectOf(tag)) || Contains(kOtherTags, tag)) return Status::Ok();
    if (!Contains(kRefusedObjects, ObjectOf(tag)) && !Contains(kRefusedTags, tag)) {
      return Error(ErrorCode::kSyntaxError)
          .Message("filter value \"{}\" not recognized for filter variable \"tag\"", given);
    }
  }
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("event triggers are not supported for {}", given);
}

// WHEN TAG IN (...), in capitals.
Result<std::vector<std::string>> ReadTags(const ast::CreateEventTriggerStatement& statement) {
  const ast::Option* tags = nullptr;
  for (const ast::Option& filter : statement.filters) {
    if (filter.name != "tag") {
      return Error(ErrorCode::kSyntaxError)
          .Message("unrecognized filter variable \"{}\"", filter.name);
    }
    if (tags != nullptr) {
      return Error(ErrorCode::kSyntaxError)
          .Message("filter variable \"{}\" specified more than once", filter.name);
    }
    tags = &filter;
  }
  std::vector<std::string> read;
  if (tags == nullptr) return read;
  if (statement.event == "login") {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("tag filtering is not supported for login event triggers");
  }
  for (const std::string& tag : tags->list) {
    HELIOS_TRY(CheckTag(statement.event, tag));
    read.push_back(AsciiUpper(tag));
  }
  return read;
}

Result<Oid> FindFunction(SessionCatalog& catalog, const ast::NameList& names) {
  ast::ObjectName name;
  name.names = names;
  name.has_args = true;
  const std::string shown = sql::QuoteQualifiedName(names);
  HELIOS_TRY(FoundRoutine found, FindRoutine(catalog, ast::ObjectType::kFunction, name));
  if (found.routine == nullptr) {
    // None of the built-in functions is for event triggers.
    const Result<Oid> built_in =
        catalog.Lookup().ResolveName(type_oid::kRegprocedure, shown + "()");
    if (!built_in.ok()) return std::move(found.missing);
  } else if (found.routine->result.oid == catalog::kEventTriggerType) {
    return found.routine->oid;
  }
  return Error(ErrorCode::kInvalidObjectDefinition)
      .Message("function {} must return type event_trigger", shown);
}

Status RequireFreeTriggerName(SessionCatalog& catalog, const std::string& name) {
  if (catalog::FindEventTrigger(*catalog.Current(), name) == nullptr) return Status::Ok();
  return Error(ErrorCode::kDuplicateObject).Message("event trigger \"{}\" already exists", name);
}

// The owner's event trigger of this name, to be changed.
Result<std::shared_ptr<EventTrigger>> TakeTrigger(SessionCatalog& catalog,
                                                  const std::string& name) {
  HELIOS_TRY(catalog.LockName(catalog::kPgEventTrigger, name));
  ast::ObjectName object;
  object.names = {name};
  HELIOS_TRY(const catalog::Object* found,
             FindObject(catalog, ast::ObjectType::kEventTrigger, object));
  HELIOS_TRY(RequireOwner(catalog, *found));
  return std::make_shared<EventTrigger>(static_cast<const EventTrigger&>(*found));
}

Status Save(SessionCatalog& catalog, std::shared_ptr<EventTrigger> trigger) {
  DdlEditor editor(catalog);
  editor.Put(std::move(trigger));
  editor.Save();
  return Status::Ok();
}

}  // namespace

Status RunCreateEventTrigger(SessionCatalog& catalog,
                             const ast::CreateEventTriggerStatement& statement) {
  if (statement.enabled != 0) {
    HELIOS_TRY(std::shared_ptr<EventTrigger> trigger, TakeTrigger(catalog, statement.name));
    trigger->enabled = statement.enabled;
    return Save(catalog, std::move(trigger));
  }
  if (!catalog.state().IsSuperuser()) {
    return Error(ErrorCode::kInsufficientPrivilege)
        .Message("permission denied to create event trigger \"{}\"", statement.name)
        .Hint("Must be superuser to create an event trigger.");
  }
  if (!Contains(kEvents, statement.event)) {
    return Error(ErrorCode::kSyntaxError)
        .Message("unrecognized event name \"{}\"", statement.event);
  }
  auto trigger = std::make_shared<EventTrigger>();
  trigger->name = statement.name;
  trigger->event = statement.event;
  HELIOS_TRY(trigger->tags, ReadTags(statement));
  HELIOS_TRY(catalog.LockName(catalog::kPgEventTrigger, statement.name));
  HELIOS_TRY(RequireFreeTriggerName(catalog, statement.name));
  HELIOS_TRY(trigger->function, FindFunction(catalog, statement.function));
  HELIOS_TRY(trigger->oid, catalog.NewOid());
  HELIOS_TRY(trigger->owner, OwnerOfNew(catalog));
  return Save(catalog, std::move(trigger));
}

Status RenameEventTrigger(SessionCatalog& catalog, const ast::RenameStatement& statement) {
  HELIOS_TRY(catalog.LockName(catalog::kPgEventTrigger, statement.new_name));
  HELIOS_TRY(std::shared_ptr<EventTrigger> trigger,
             TakeTrigger(catalog, statement.object.names.back()));
  HELIOS_TRY(RequireFreeTriggerName(catalog, statement.new_name));
  trigger->name = statement.new_name;
  return Save(catalog, std::move(trigger));
}

namespace {
Status CheckTriggerOwner(const catalog::Object& trigger, const catalog::Role& owner) {
  if (owner.superuser) return Status::Ok();
  return Error(ErrorCode::kInsufficientPrivilege)
      .Message("permission denied to change owner of event trigger \"{}\"", trigger.name)
      .Hint("The owner of an event trigger must be a superuser.");
}
}  // namespace

constinit const KindActions kEventTriggerActions = {
    .kind = catalog::ObjectKind::kEventTrigger,
    .find = FindByName<catalog::ObjectKind::kEventTrigger>,
    .find_dropped = FindDroppedByName<catalog::ObjectKind::kEventTrigger>,
    .rename = RenameEventTrigger,
    .check_owner = CheckTriggerOwner,
    .require_comment_right = RequireOwner,
    .describe = DescribeByName,
    .identify = IdentifyByName,
    .find_dependents = HasNoDependents,
};

}  // namespace helios::compute
