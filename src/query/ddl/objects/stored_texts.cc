#include "query/ddl/objects/stored_texts.h"

#include "common/catalog/partition.h"
#include "common/catalog/policy.h"
#include "common/catalog/publication.h"
#include "common/catalog/routine.h"
#include "common/catalog/statistics_object.h"
#include "common/catalog/trigger.h"
#include "query/sql/deparse/deparse.h"
#include "query/sql/parser/parser.h"
#include "query/sql/stored/policy.h"

namespace helios::compute {

namespace ast = sql::ast;

namespace {

Result<bool> EditExpression(const ExprEdit& edit, SqlType expected, std::string* text) {
  if (text->empty()) return false;
  HELIOS_TRY(ast::ExprPtr tree, sql::ParseExpression(*text));
  if (!edit(*tree, expected)) return false;
  *text = sql::Deparse(*tree);
  return true;
}

}  // namespace

Result<ast::StatementPtr> ParseStoredQuery(const std::string& text) {
  HELIOS_TRY(std::vector<sql::RawStatement> statements, sql::Parse(text));
  if (statements.size() == 1 && statements[0].statement->kind == ast::StatementKind::kSelect) {
    return std::move(statements[0].statement);
  }
  return Error(ErrorCode::kDataCorrupted).Message("the stored query of a view is no query");
}

void VisitExpressions(catalog::Object& object,
                      const std::function<void(std::string& sql, SqlType expected)>& visit) {
  switch (object.kind()) {
    case catalog::ObjectKind::kTable: {
      auto& table = static_cast<catalog::Table&>(object);
      for (catalog::Column& column : table.columns) visit(column.default_sql, column.type);
      for (catalog::Constraint& constraint : table.constraints) visit(constraint.check_sql, {});
      for (catalog::Trigger& trigger : table.triggers) visit(trigger.when_sql, {});
      if (!table.partition_key.has_value()) break;
      for (catalog::PartitionKey::Part& part : table.partition_key->parts) {
        visit(part.expression_sql, {});
      }
      break;
    }
    case catalog::ObjectKind::kIndex: {
      auto& index = static_cast<catalog::Index&>(object);
      for (catalog::IndexKey& key : index.keys) visit(key.expression_sql, {});
      visit(index.predicate_sql, {});
      break;
    }
    case catalog::ObjectKind::kStatistics:
      for (auto& expression : static_cast<catalog::StatisticsObject&>(object).expressions) {
        visit(expression.sql, {});
      }
      break;
    case catalog::ObjectKind::kPublishedTable:
      visit(static_cast<catalog::PublishedTable&>(object).filter_sql, {});
      break;
    case catalog::ObjectKind::kType: {
      auto& type = static_cast<catalog::UserType&>(object);
      visit(type.default_sql, type.base);
      for (catalog::Constraint& check : type.checks) visit(check.check_sql, {});
      break;
    }
    case catalog::ObjectKind::kRoutine:
      for (catalog::RoutineArgument& argument : static_cast<catalog::Routine&>(object).arguments) {
        visit(argument.default_sql, argument.type);
      }
      break;
    default:
      break;
  }
}

// The visitor that cannot change a text goes through the same list.
void VisitExpressions(const catalog::Object& object,
                      const std::function<void(const std::string& sql)>& visit) {
  VisitExpressions(const_cast<catalog::Object&>(object),
                   [&visit](std::string& sql, SqlType) { visit(sql); });
}

Result<bool> EditTexts(const ExprEdit& edit, catalog::Object& object) {
  bool changed = false;
  Status status;
  VisitExpressions(object, [&](std::string& sql, SqlType expected) {
    if (!status.ok()) return;
    const Result<bool> edited = EditExpression(edit, expected, &sql);
    if (edited.ok()) {
      changed |= *edited;
    } else {
      status = edited.status();
    }
  });
  HELIOS_TRY(std::move(status));
  return changed;
}

Result<bool> EditPolicies(const catalog::Snapshot& snapshot, const QueryEdit& edit,
                          catalog::Object& object) {
  if (object.kind() != catalog::ObjectKind::kTable) return false;
  auto& table = static_cast<catalog::Table&>(object);
  bool changed = false;
  for (catalog::Policy& policy : table.policies) {
    for (std::string* text : {&policy.using_sql, &policy.check_sql}) {
      if (text->empty()) continue;
      HELIOS_TRY(const ast::StatementPtr query, sql::QueryOfPolicy(*text, table, snapshot));
      auto& select = ast::As<ast::SelectStatement>(*query);
      HELIOS_TRY(const bool edited, edit(select));
      if (edited) *text = sql::ConditionOf(select);
      changed |= edited;
    }
  }
  return changed;
}

Result<bool> EditBody(const QueryEdit& edit, catalog::Object& object) {
  if (object.kind() != catalog::ObjectKind::kRoutine) return false;
  auto& routine = static_cast<catalog::Routine&>(object);
  if (routine.analyzed_body.empty()) return false;
  HELIOS_TRY(std::vector<sql::RawStatement> statements, sql::Parse(routine.analyzed_body));
  bool changed = false;
  std::string text;
  for (sql::RawStatement& raw : statements) {
    HELIOS_TRY(const bool edited, edit(ast::As<ast::SelectStatement>(*raw.statement)));
    changed |= edited;
    text += (text.empty() ? "" : ";\n ") + sql::Deparse(*raw.statement, {});
  }
  if (changed) routine.analyzed_body = std::move(text);
  return changed;
}

}  // namespace helios::compute
