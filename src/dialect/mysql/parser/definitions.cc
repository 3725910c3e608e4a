#include "dialect/mysql/parser/definitions.h"

#include "dialect/mysql/parser/scripts.h"

namespace helios::sql::mysql {

std::unique_ptr<ast::AlterTableStatement> MakeAlter(const ast::RelationName& table,
                                                    ast::AlterAction action, std::string name) {
  auto alter = Make<ast::AlterTableStatement>(table.location);
  alter->relation = table;
  ast::AlterCommand& command = alter->commands.emplace_back();
  command.action = action;
  command.name = std::move(name);
  return alter;
}

ast::AlterCommand& Definition::AlterAfter(ast::AlterAction action, std::string name) {
  after_.push_back(MakeAlter(table_, action, std::move(name)));
  return ast::As<ast::AlterTableStatement>(*after_.back()).commands[0];
}

void Definition::Warn(const std::string& text) {
  const int location = table_.location;
  after_.push_back(MakePerform(
      dialect::MakeCall({kSchema, "warn"}, location, dialect::MakeText(text, location))));
}

ast::StatementPtr Definition::Take(ast::StatementPtr statement, bool may_end_early) {
  std::vector<ast::StatementPtr> statements;
  statements.push_back(std::move(statement));
  ast::StatementPtr series = Take(std::move(statements));
  ast::As<ast::SeriesStatement>(*series).may_end_early = may_end_early;
  return series;
}

ast::StatementPtr Definition::Take(std::vector<ast::StatementPtr> statements) {
  auto series = Make<ast::SeriesStatement>(table_.location);
  series->commits = !is_temporary;
  series->main = before_.size();
  series->parts = std::move(before_);
  for (std::vector<ast::StatementPtr>* parts : {&statements, &after_}) {
    for (ast::StatementPtr& part : *parts) series->parts.push_back(std::move(part));
  }
  return series;
}

void Definition::FinishKeys() {
  for (ast::StatementPtr& part : std::exchange(last_, {})) after_.push_back(std::move(part));
}

void Definition::MoveAfter(std::vector<ast::StatementPtr>* parts) {
  for (ast::StatementPtr& part : after_) parts->push_back(std::move(part));
  after_.clear();
}

std::string Definition::NameKey(const std::string& column) {
  if (is_alter) {
    // Only the catalog knows which names are free.
    std::string interim = fmt::format("(new {})", last_.size());
    AppendScript(parser_, NameKeyScript(QuotedTable(), interim, column), &last_);
    return interim;
  }
  const int count = ++named_keys_[column];
  return count == 1 ? column : fmt::format("{}_{}", column, count);
}

std::string Definition::QuotedTable() const { return dialect::QuoteRelation(table_); }

}  // namespace helios::sql::mysql
