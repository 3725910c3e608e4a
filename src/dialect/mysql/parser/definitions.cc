#include "dialect/mysql/parser/definitions.h"

namespace helios::sql::mysql {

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

void Definition::MoveAfter(std::vector<ast::StatementPtr>* parts) {
  for (ast::StatementPtr& part : after_) parts->push_back(std::move(part));
  after_.clear();
}

ast::LocalName Definition::NameKey(const std::string& name, const std::string& column) {
  if (!name.empty()) return {.name = name, .begins_with_table = true};
  // The keys of a new table are numbered in the order of the text, which is not that of the parts.
  const int count = is_alter ? 1 : ++named_keys_[column];
  return {.name = count == 1 ? column : fmt::format("{}_{}", column, count),
          .may_number = true,
          .begins_with_table = true};
}

}  // namespace helios::sql::mysql
