#include "dialect/pg/functions/stored_text.h"

#include <algorithm>

#include "common/catalog/field_options.h"
#include "common/catalog/index_methods.h"
#include "common/catalog/names.h"
#include "common/catalog/routine.h"
#include "common/catalog/vector_opclasses.h"
#include "common/catalog/view_triggers.h"
#include "common/types/text.h"
#include "dialect/pg/functions/plain_columns.h"
#include "query/ddl/triggers/built_in_triggers.h"
#include "query/ddl/triggers/triggers.h"
#include "query/exec/transition_tables.h"
#include "query/session/session_catalog.h"
#include "query/session/settings/postgresql_version.h"
#include "query/sql/ast/ast.h"
#include "query/sql/ast/util.h"
#include "query/sql/deparse/deparse.h"
#include "query/sql/inverted_index.h"
#include "query/sql/parser/parser.h"
#include "query/sql/plan/walk.h"
#include "query/sql/stored/collation_keys.h"
#include "query/sql/stored/policy.h"
#include "query/sql/stored/shown_keys.h"
#include "query/sql/stored/shown_text.h"

namespace helios::compute {
namespace {

constexpr std::string_view kRegclassCast = "'::regclass";

// 'public.t_id_seq'::regclass becomes 't_id_seq'::regclass where that finds the same.
std::string ShortenRegclasses(SessionCatalog& catalog, std::string text) {
  size_t from = 0;
  while (true) {
    const size_t end = text.find(kRegclassCast, from);
    if (end == std::string::npos) return text;
    const size_t begin = end == 0 ? std::string::npos : text.rfind('\'', end - 1);
    from = end + kRegclassCast.size();
    if (begin == std::string::npos) continue;
    const std::string name = text.substr(begin + 1, end - begin - 1);
    const Result<Oid> oid = catalog.Lookup().ResolveName(type_oid::kRegclass, name);
    if (!oid.ok()) continue;
    const auto shown = catalog.Lookup().NameOf(type_oid::kRegclass, *oid);
    if (!shown.has_value()) continue;
    text.replace(begin + 1, end - begin - 1, *shown);
    from = begin + 1 + shown->size() + kRegclassCast.size();
  }
}

void ShortenRelations(SessionCatalog& catalog, const sql::ast::Statement& statement) {
  sql::ast::WalkRelations(statement, [&catalog](const sql::ast::RelationName& name) {
    if (name.schema.empty()) return;
    const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
    const catalog::Schema* schema = snapshot->FindSchema(name.schema);
    if (schema == nullptr) return;
    const catalog::Object* relation = snapshot->FindRelation(schema->oid, name.name);
    const bool is_visible = relation != nullptr ? catalog.Lookup().IsVisible(*relation)
                                                : schema->oid == catalog::kPgCatalogSchema;
    // The tree is our own, made for this: only the walk shows it as constant.
    if (is_visible) const_cast<sql::ast::RelationName&>(name).schema.clear();
  });
}

std::string ColumnList(const catalog::Table& table, const std::vector<int16_t>& numbers,
                       bool has_period = false) {
  std::string list = "(";
  for (const int16_t number : numbers) {
    const catalog::Column* column = table.FindColumn(number);
    if (list.size() > 1) list += ", ";
    if (has_period && number == numbers.back()) list += "PERIOD ";
    list += column == nullptr ? "?" : QuoteIdentifier(column->name);
  }
  return list + ")";
}

std::string_view ActionName(catalog::ForeignKeyAction action) {
  switch (action) {
    case catalog::ForeignKeyAction::kNoAction:
      return "NO ACTION";
    case catalog::ForeignKeyAction::kRestrict:
      return "RESTRICT";
    case catalog::ForeignKeyAction::kCascade:
      return "CASCADE";
    case catalog::ForeignKeyAction::kSetNull:
      return "SET NULL";
    case catalog::ForeignKeyAction::kSetDefault:
      return "SET DEFAULT";
  }
  return "NO ACTION";
}

std::string ShowForeignKey(SessionCatalog& catalog, const catalog::Table& table,
                           const catalog::Constraint& constraint) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  const catalog::Table* referenced = snapshot->FindTable(constraint.referenced_table);
  if (referenced == nullptr) return "";
  const auto name = catalog.Lookup().NameOf(type_oid::kRegclass, referenced->oid);
  std::string text = fmt::format(
      "FOREIGN KEY {} REFERENCES {}{}",
      ColumnList(table, constraint.columns, constraint.has_period), name.value_or(referenced->name),
      ColumnList(*referenced, constraint.referenced_columns, constraint.has_period));
  if (constraint.match_full) text += " MATCH FULL";
  if (constraint.on_update != catalog::ForeignKeyAction::kNoAction) {
    text += fmt::format(" ON UPDATE {}", ActionName(constraint.on_update));
  }
  if (constraint.on_delete != catalog::ForeignKeyAction::kNoAction) {
    text += fmt::format(" ON DELETE {}", ActionName(constraint.on_delete));
  }
  if (!constraint.on_delete_set_columns.empty()) {
    text += " " + ColumnList(table, constraint.on_delete_set_columns);
  }
  return text;
}

std::string ShowKeyConstraint(SessionCatalog& catalog, const catalog::Table& table,
                              const catalog::Constraint& constraint) {
  std::string text =
      constraint.kind == catalog::ConstraintKind::kPrimary ? "PRIMARY KEY " : "UNIQUE ";
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  const catalog::Index* index = snapshot->FindIndex(constraint.index);
  if (index != nullptr && !index->nulls_distinct) text += "NULLS NOT DISTINCT ";
  text += ColumnList(table, constraint.columns);
  if (index != nullptr && !index->included.empty()) {
    text += " INCLUDE " + ColumnList(table, index->included);
  }
  return text;
}

std::string ShowDomainCheck(SessionCatalog& catalog, const catalog::UserType& domain,
                            const catalog::Constraint& check, bool pretty) {
  sql::PlannerContext context = catalog.MakePlannerContext();
  return ShortenRegclasses(
      catalog,
      sql::ShowStoredExpression(
          check.check_sql.text, "", {{sql::kDomainValueName, domain.base}}, {},
          {.pretty = pretty, .multiline = false, .analyzed = true, .domain_value = true}, context));
}

bool LooksLikeFunction(std::string_view sql) {
  const auto parsed = sql::ParseExpression(sql);
  return parsed.ok() && ((*parsed)->kind == sql::ast::ExprKind::kFunctionCall ||
                         (*parsed)->kind == sql::ast::ExprKind::kCoalesce ||
                         (*parsed)->kind == sql::ast::ExprKind::kMinMax ||
                         (*parsed)->kind == sql::ast::ExprKind::kNullIf);
}

std::string KeyText(SessionCatalog& catalog, const catalog::Table& table,
                    const catalog::IndexKey& key, bool pretty) {
  if (key.column != 0) {
    const catalog::Column* column = table.FindColumn(key.column);
    return column == nullptr ? "?" : QuoteIdentifier(column->name);
  }
  return ShowPart(catalog, key.expression_sql.text, table, pretty);
}

// As CREATE INDEX needs it: nothing for the default one, with its schema where the search path does
// not find it.
std::string OpclassText(const catalog::Index& index, const catalog::IndexKey& key,
                        SessionCatalog& catalog) {
  if (key.opclass.empty()) return "";
  const SqlType type = sql::plan::WithoutDomains(key.type, catalog.Lookup());
  std::string_view brought_by;
  const catalog::IndexMethod& method = catalog::MethodOf(index);
  if (method.kind == catalog::IndexKind::kInverted) {
    const sql::EntryOpclass* const opclass =
        sql::FindEntryOpclass(index.method, key.opclass, type.oid, &catalog.Lookup());
    if (opclass != nullptr) brought_by = opclass->extension;
  } else if (method.is_vector()) {
    const catalog::VectorOpclass* opclass =
        catalog::FindVectorOpclass(method, key.opclass, type.oid);
    if (opclass != nullptr && opclass->is_default) return "";
    brought_by = method.extension;
  }
  const catalog::Extension* extension =
      brought_by.empty() ? nullptr : catalog.Current()->FindExtension(brought_by);
  const std::vector<Oid> path = catalog.SearchPath();
  if (extension == nullptr || std::ranges::find(path, extension->schema) != path.end()) {
    return " " + key.opclass;
  }
  const catalog::Schema* schema = catalog.Current()->FindSchema(extension->schema);
  return " " + QuoteIdentifier(schema->name) + "." + key.opclass;
}

std::string KeyOptions(const catalog::Index& index, const catalog::IndexKey& key,
                       SessionCatalog& catalog) {
  std::string text;
  if (key.collation != kInvalidOid) {
    const auto name = catalog.Lookup().NameOf(type_oid::kRegcollation, key.collation);
    if (name.has_value()) text += " COLLATE " + *name;
  }
  text += OpclassText(index, key, catalog);
  if (key.descending) {
    text += key.nulls_first ? " DESC" : " DESC NULLS LAST";
  } else if (key.nulls_first) {
    text += " NULLS FIRST";
  }
  return text;
}

std::vector<sql::TableColumn> ColumnsOf(const catalog::Table* table) {
  return table == nullptr ? std::vector<sql::TableColumn>() : sql::LiveColumnsOf(*table);
}

// Of all that belongs to a table, only conditions of policies have sub-selects.
bool HasSubquery(std::string_view sql) {
  const auto parsed = sql::ParseExpression(sql);
  return parsed.ok() && !sql::ast::WalkExprs(**parsed, [](const sql::ast::Expr& expr) {
           const bool is_subquery = expr.kind == sql::ast::ExprKind::kSubquery;
           return is_subquery ? sql::ast::WalkStep::kStop : sql::ast::WalkStep::kDescend;
         });
}

std::string ShowPolicy(SessionCatalog& catalog, std::string_view sql, const catalog::Table& table,
                       bool pretty) {
  auto query = sql::QueryOfPolicy(std::string(sql), table, *catalog.Current());
  if (!query.ok()) return std::string(sql);
  sql::PlannerContext context = catalog.MakePlannerContext();
  const sql::ast::StatementPtr shown = sql::AnnotateQuery(std::move(query).value(), context);
  ShortenRelations(catalog, *shown);
  return ShortenRegclasses(catalog,
                           sql::ConditionOf(sql::ast::As<sql::ast::SelectStatement>(*shown),
                                            {.pretty = pretty, .analyzed = true}));
}

}  // namespace

std::string ShowExpression(SessionCatalog& catalog, std::string_view sql,
                           const catalog::Table* table, SqlType expected, bool pretty) {
  if (table != nullptr && HasSubquery(sql)) return ShowPolicy(catalog, sql, *table, pretty);
  sql::PlannerContext context = catalog.MakePlannerContext();
  return ShortenRegclasses(catalog,
                           sql::ShowStoredExpression(
                               sql, table == nullptr ? "" : table->name, ColumnsOf(table), expected,
                               {.pretty = pretty, .multiline = false, .analyzed = true}, context));
}

std::string ShowPart(SessionCatalog& catalog, std::string_view sql, const catalog::Table& table,
                     bool pretty) {
  std::string text = ShowExpression(catalog, sql, &table, {}, pretty);
  return LooksLikeFunction(sql) ? text : "(" + text + ")";
}

std::string ShowQuery(SessionCatalog& catalog, std::string_view sql, bool pretty,
                      const std::vector<std::string>& names) {
  auto parsed = sql::Parse(sql);
  if (!parsed.ok() || parsed->size() != 1) return std::string(sql);
  sql::PlannerContext context = catalog.MakePlannerContext();
  const sql::ast::StatementPtr query =
      sql::AnnotateQuery(std::move(parsed->front().statement), context);
  if (!names.empty()) sql::binder::NameOutput(names, *query);
  auto* const select = sql::ast::TryAs<sql::ast::SelectStatement>(query.get());
  if (select != nullptr && !names.empty() && IsVersion18(catalog.state().settings()))
    UnqualifyColumns(select);
  const sql::ast::Statement& statement = *query;
  ShortenRelations(catalog, statement);
  std::string text = sql::Deparse(statement, {.pretty = pretty, .analyzed = true});
  if (text.empty()) text = sql;
  return ShortenRegclasses(catalog, std::move(text));
}

std::string ShowIndex(SessionCatalog& catalog, const catalog::Index& index, bool pretty) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  const catalog::Table* table = snapshot->FindTable(index.table);
  if (table == nullptr) return "";
  const catalog::Schema* schema = snapshot->FindSchema(table->schema);
  std::string table_name = QuoteIdentifier(table->name);
  if (schema != nullptr && !(pretty && catalog.Lookup().IsVisible(*table))) {
    table_name = QuoteIdentifier(schema->name) + "." + table_name;
  }
  // Indexes of partitions are statements of their own.
  if (table->table_kind == catalog::TableKind::kPartitioned) table_name = "ONLY " + table_name;
  std::string text =
      fmt::format("CREATE {}INDEX {} ON {} USING {} (", index.unique ? "UNIQUE " : "",
                  QuoteIdentifier(index.name), table_name, index.method);
  for (size_t i = 0; i < index.keys.size(); ++i) {
    if (i > 0) text += ", ";
    text +=
        KeyText(catalog, *table, index.keys[i], pretty) + KeyOptions(index, index.keys[i], catalog);
  }
  text += ")";
  if (!index.included.empty()) text += " INCLUDE " + ColumnList(*table, index.included);
  if (!index.nulls_distinct) text += " NULLS NOT DISTINCT";
  auto options = catalog::ShownOptions(*catalog.Current(), index);
  options.erase(std::string(sql::kOrderVersionsOption));
  if (!options.empty()) {
    text += " WITH (";
    bool is_first = true;
    for (const auto& [name, value] : options) {
      const bool is_word = QuoteIdentifier(value) == value;
      text += fmt::format("{}{}={}", is_first ? "" : ", ", name,
                          is_word ? value : sql::QuoteLiteral(value));
      is_first = false;
    }
    text += ")";
  }
  if (!index.predicate_sql.empty()) {
    text += " WHERE " + ShowExpression(catalog, index.predicate_sql.text, table, {}, pretty);
  }
  return text;
}

std::string ShowIndexColumn(SessionCatalog& catalog, const catalog::Index& index, int32_t number,
                            bool pretty) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  const catalog::Table* table = snapshot->FindTable(index.table);
  if (table == nullptr || number < 1) return "";
  const size_t position = static_cast<size_t>(number) - 1;
  if (position < index.keys.size()) return KeyText(catalog, *table, index.keys[position], pretty);
  if (position - index.keys.size() < index.included.size()) {
    const catalog::Column* column = table->FindColumn(index.included[position - index.keys.size()]);
    return column == nullptr ? "" : QuoteIdentifier(column->name);
  }
  return "";
}

namespace {

std::string ShowExclusion(SessionCatalog& catalog, const catalog::Table& table,
                          const catalog::Constraint& constraint, bool pretty) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  const catalog::Index* index = snapshot->FindIndex(constraint.index);
  if (index == nullptr) return "";
  if (constraint.temporal_key.has_value()) {
    std::string columns = ColumnList(table, constraint.columns);
    columns.insert(columns.size() - 1, " WITHOUT OVERLAPS");
    return (constraint.temporal_key == catalog::ConstraintKind::kPrimary ? "PRIMARY KEY "
                                                                         : "UNIQUE ") +
           columns;
  }
  std::string text = fmt::format("EXCLUDE USING {} (", index->method);
  for (size_t i = 0; i < index->keys.size(); ++i) {
    const catalog::IndexKey& key = index->keys[i];
    text += fmt::format("{}{}{} WITH {}", i == 0 ? "" : ", ", KeyText(catalog, table, key, pretty),
                        KeyOptions(*index, key, catalog), constraint.operators[i]);
  }
  text += ")";
  if (!index->included.empty()) text += " INCLUDE " + ColumnList(table, index->included);
  if (index->predicate_sql.empty()) return text;
  const std::string predicate =
      ShowExpression(catalog, index->predicate_sql.text, &table, {}, pretty);
  return text + " WHERE (" + predicate + ")";
}

}  // namespace

std::string ShowConstraint(SessionCatalog& catalog, const catalog::Object& owner,
                           const catalog::Constraint& constraint, bool pretty) {
  const auto* table = owner.kind() == catalog::ObjectKind::kTable
                          ? static_cast<const catalog::Table*>(&owner)
                          : nullptr;
  std::string text = constraint.kind == kTriggerConstraint ? "TRIGGER" : "";
  switch (constraint.kind) {
    case catalog::ConstraintKind::kCheck:
      text = fmt::format(
          "CHECK ({})",
          table == nullptr ? ShowDomainCheck(catalog, static_cast<const catalog::UserType&>(owner),
                                             constraint, pretty)
                           : ShowExpression(catalog, constraint.check_sql.text, table, {}, pretty));
      if (constraint.no_inherit) text += " NO INHERIT";
      break;
    case catalog::ConstraintKind::kForeignKey:
      if (table != nullptr) text = ShowForeignKey(catalog, *table, constraint);
      break;
    case catalog::ConstraintKind::kPrimary:
    case catalog::ConstraintKind::kUnique:
      if (table != nullptr) text = ShowKeyConstraint(catalog, *table, constraint);
      break;
    case catalog::ConstraintKind::kExclusion:
      if (table != nullptr) text = ShowExclusion(catalog, *table, constraint, pretty);
      break;
  }
  if (constraint.deferrable) text += " DEFERRABLE";
  if (constraint.initially_deferred) text += " INITIALLY DEFERRED";
  if (!constraint.enforced && IsVersion18(catalog.state().settings()))
    return text + " NOT ENFORCED";
  if (!constraint.validated) text += " NOT VALID";
  return text;
}

std::string ShowTrigger(SessionCatalog& catalog, const catalog::Table& table,
                        const catalog::Trigger& trigger, bool pretty) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  const auto full_name = [&snapshot](const catalog::Object& object) {
    const catalog::Schema* schema = snapshot->FindSchema(object.schema);
    return sql::QuoteQualifiedName({schema == nullptr ? "" : schema->name, object.name});
  };
  const char* when = trigger.Is(catalog::kInsteadOf)         ? "INSTEAD OF"
                     : trigger.Is(catalog::Trigger::kBefore) ? "BEFORE"
                                                             : "AFTER";
  const bool is_constraint = trigger.constraint != kInvalidOid;
  std::string text = fmt::format("CREATE {}TRIGGER {} {}", is_constraint ? "CONSTRAINT " : "",
                                 QuoteIdentifier(trigger.name), when);
  const char* separator = " ";
  const auto add_event = [&](uint8_t event, std::string_view word) {
    if (!trigger.Is(event)) return;
    text += separator;
    text += word;
    separator = " OR ";
  };
  add_event(catalog::Trigger::kInsert, "INSERT");
  add_event(catalog::Trigger::kDelete, "DELETE");
  add_event(catalog::Trigger::kUpdate, "UPDATE");
  for (size_t i = 0; i < trigger.columns.size(); ++i) {
    const catalog::Column* column = table.FindColumn(trigger.columns[i]);
    text += i == 0 ? " OF " : ", ";
    if (column != nullptr) text += QuoteIdentifier(column->name);
  }
  add_event(catalog::Trigger::kTruncate, "TRUNCATE");
  const bool is_short = pretty && catalog.Lookup().IsVisible(table);
  text += " ON " + (is_short ? QuoteIdentifier(table.name) : full_name(table));
  if (is_constraint) {
    if (const catalog::Table* from = snapshot->FindTable(trigger.from_table)) {
      text += " FROM " + catalog.Lookup().NameOf(type_oid::kRegclass, from->oid).value_or("-");
    }
    text += fmt::format(" {}DEFERRABLE INITIALLY {}", trigger.deferrable ? "" : "NOT ",
                        trigger.initially_deferred ? "DEFERRED" : "IMMEDIATE");
  }
  if (exec::HasTransitionTables(trigger)) text += " REFERENCING";
  if (!trigger.old_table.empty()) text += " OLD TABLE AS " + QuoteIdentifier(trigger.old_table);
  if (!trigger.new_table.empty()) text += " NEW TABLE AS " + QuoteIdentifier(trigger.new_table);
  text += trigger.Is(catalog::Trigger::kEachRow) ? " FOR EACH ROW" : " FOR EACH STATEMENT";
  if (!trigger.when_sql.empty()) {
    sql::PlannerContext context = catalog.MakePlannerContext();
    text += fmt::format(" WHEN ({})",
                        sql::ShowTriggerCondition(
                            trigger.when_sql.text, ColumnsOf(&table),
                            {.pretty = pretty, .multiline = false, .analyzed = true}, context));
  }
  const catalog::Routine* function = snapshot->FindRoutine(trigger.function);
  std::string name(BuiltInTriggerName(trigger.function));
  if (name.empty()) name = "-";
  if (function != nullptr) {
    name =
        catalog.Lookup().NameOf(type_oid::kRegproc, function->oid).value_or(full_name(*function));
  }
  text += " EXECUTE FUNCTION " + name + "(";
  for (size_t i = 0; i < trigger.arguments.size(); ++i) {
    text += (i == 0 ? "" : ", ") + sql::QuoteLiteral(trigger.arguments[i]);
  }
  return text + ")";
}

}  // namespace helios::compute
