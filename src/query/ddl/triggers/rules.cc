#include "query/ddl/triggers/rules.h"

#include "common/catalog/rule.h"
#include "common/types/text.h"
#include "query/ddl/ddl_editor.h"
#include "query/ddl/objects/kind_actions.h"
#include "query/session/access/name_resolution.h"
#include "query/session/access/privileges.h"
#include "query/session/notices.h"
#include "query/sql/stored/statements.h"

namespace helios::compute {

namespace ast = sql::ast;

namespace {

using catalog::ObjectKind;
using catalog::Rule;

Result<const catalog::Object*> RequireRule(const catalog::Snapshot& snapshot,
                                           const catalog::Table& table, const std::string& name) {
  if (const auto* rule = snapshot.FindNamed(ObjectKind::kRule, table.oid, name)) return rule;
  return Error(ErrorCode::kUndefinedObject)
      .Message("rule \"{}\" for relation \"{}\" does not exist", name, table.name);
}

Status RuleExists(const catalog::Table& table, const std::string& name) {
  return Error(ErrorCode::kDuplicateObject)
      .Message("rule \"{}\" for relation \"{}\" already exists", name, table.name);
}

Result<const catalog::Table*> LockTableOfRule(
    SessionCatalog& catalog, const ast::RelationName& name,
    hidb::TableLockMode mode = hidb::TableLockMode::kAccessExclusive) {
  HELIOS_TRY(const catalog::Table* found, FindTableOrView(catalog, name));
  HELIOS_TRY(RequireOwner(catalog, *found));
  const Oid oid = found->oid;
  HELIOS_TRY(catalog.LockRelation(oid, mode, name.name));
  return catalog.Current()->FindTable(oid);
}

Result<const catalog::Object*> LockRule(SessionCatalog& catalog, const ast::NameList& names,
                                        hidb::TableLockMode mode) {
  ast::RelationName relation;
  if (names.size() > 1) relation.name = names[names.size() - 2];
  if (names.size() > 2) relation.schema = names[names.size() - 3];
  HELIOS_TRY(const catalog::Table* table, LockTableOfRule(catalog, relation, mode));
  return RequireRule(*catalog.Current(), *table, names.back());
}

Result<const catalog::Object*> FindRule(SessionCatalog& catalog, ast::ObjectType,
                                        const ast::ObjectName& name) {
  return LockRule(catalog, name.names, hidb::TableLockMode::kAccessShare);
}

Result<const catalog::Object*> FindDroppedRule(SessionCatalog& catalog,
                                               const ast::DropStatement& statement,
                                               const ast::ObjectName& name) {
  auto found = LockRule(catalog, name.names, hidb::TableLockMode::kAccessExclusive);
  const Status& status = found.status();
  if (!statement.if_exists ||
      !(status.Is(ErrorCode::kUndefinedObject) || status.Is(ErrorCode::kUndefinedTable) ||
        status.Is(ErrorCode::kInvalidSchemaName)))
    return found;
  catalog.state().SendNotice(SkipNotice("00000", status.info().message));
  return static_cast<const catalog::Object*>(nullptr);
}

Status RenameRule(SessionCatalog& catalog, const ast::RenameStatement& statement) {
  HELIOS_TRY(const catalog::Table* table, LockTableOfRule(catalog, statement.relation));
  DdlEditor editor(catalog);
  HELIOS_TRY(const catalog::Object* rule, RequireRule(editor.current(), *table, statement.part));
  if (RequireRule(editor.current(), *table, statement.new_name).ok())
    return RuleExists(*table, statement.new_name);
  auto copy = editor.Copy<Rule>(rule->oid);
  copy->name = statement.new_name;
  editor.Put(std::move(copy));
  editor.Save();
  return Status::Ok();
}

std::string DescribeRule(SessionCatalog& catalog, const catalog::Object& rule) {
  const catalog::Object* const table = catalog.Current()->Find(catalog::TableOf(rule));
  return "rule " + rule.name + (table == nullptr ? "" : " on " + DescribeObject(catalog, *table));
}

ObjectIdentity IdentifyRule(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                            const catalog::Object& rule) {
  ObjectIdentity table =
      IdentifyInSchema(catalog, snapshot, *snapshot.Find(catalog::TableOf(rule)));
  table.address_names.push_back(rule.name);
  return {"rule",
          "",
          "",
          QuoteIdentifier(rule.name) + " on " + table.full_name,
          DescribeRule(catalog, rule),
          std::move(table.address_names),
          {}};
}

}  // namespace

Status RunCreateRule(SessionCatalog& catalog, const ast::CreateRuleStatement& statement) {
  if (statement.event == ast::StatementKind::kSelect)
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("rules ON SELECT are not supported")
        .Hint("Use CREATE OR REPLACE VIEW.");
  HELIOS_TRY(const catalog::Table* table, LockTableOfRule(catalog, statement.relation));
  if (table->table_kind == catalog::TableKind::kMaterializedView ||
      table->foreign_server != kInvalidOid)
    return Error(ErrorCode::kWrongObjectType)
        .Message("relation \"{}\" cannot have rules", table->name);
  auto rule = std::make_shared<Rule>();
  rule->name = statement.name;
  rule->table = table->oid;
  rule->is_instead = statement.is_instead;
  if (table->temporary) rule->schema = table->schema;  // Only this session has it.
  if (statement.event == ast::StatementKind::kUpdate) rule->event = Rule::Event::kUpdate;
  if (statement.event == ast::StatementKind::kDelete) rule->event = Rule::Event::kDelete;
  sql::PlannerContext context = catalog.MakePlannerContext();
  HELIOS_TRY(sql::AnalyzeRule(statement, *table, context, rule.get()));
  DdlEditor editor(catalog);
  if (const auto* old = static_cast<const Rule*>(editor.current().FindNamesake(*rule))) {
    if (!statement.or_replace) return RuleExists(*table, rule->name);
    rule->oid = old->oid;
    rule->comments = old->comments;
    rule->enabled = old->enabled;
  } else {
    HELIOS_TRY(rule->oid, catalog.NewOid());
  }
  editor.Put(std::move(rule));
  editor.Save();
  return Status::Ok();
}

Status SetRuleState(DdlEditor& editor, const catalog::Table& table,
                    const ast::AlterCommand& command) {
  HELIOS_TRY(const catalog::Object* found, RequireRule(editor.current(), table, command.name));
  auto rule = editor.Copy<Rule>(found->oid);
  rule->enabled = command.action == ast::AlterAction::kEnableRule ? 'O' : 'D';
  if (!command.word.empty()) rule->enabled = command.word == "always" ? 'A' : 'R';
  editor.Put(std::move(rule));
  return Status::Ok();
}

constinit const KindActions kRuleActions = {
    .kind = ObjectKind::kRule,
    .find = FindRule,
    .find_dropped = FindDroppedRule,
    .rename = RenameRule,
    .require_comment_right = RequireOwner,
    .describe = DescribeRule,
    .identify = IdentifyRule,
    .find_dependents = HasNoDependents,
};

}  // namespace helios::compute
