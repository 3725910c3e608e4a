#include "dialect/common/parser/scripts.h"

#include <fmt/format.h>

#include "query/sql/deparse/deparse.h"
#include "query/sql/parser/parser.h"

namespace helios::sql::dialect {

void AppendScript(Parser& parser, const std::string& script,
                  std::vector<ast::StatementPtr>* statements) {
  auto parsed = ParseServerSql(script);
  if (!parsed.ok()) return parser.Fail(std::move(parsed).status());
  for (RawStatement& raw : *parsed) {
    // A definition may hold expressions of the client, which call the client's functions.
    const ast::StatementKind kind = raw.statement->kind;
    raw.statement->is_of_server =
        kind == ast::StatementKind::kSelect || kind == ast::StatementKind::kInsert;
    statements->push_back(std::move(raw.statement));
  }
}

std::string Block(std::string_view variables, std::string_view body) {
  // Whoever may create in the database could otherwise have a function run as the one who alters
  // it.
  return "DO " +
         QuoteLiteral(fmt::format("#overloads off DECLARE {} BEGIN {} END", variables, body));
}

std::unique_ptr<ast::FromSubquery> MakeServerTable(Parser& parser, const std::string& sql,
                                                   std::string alias, int location) {
  auto table = Make<ast::FromSubquery>(location);
  table->of_server = true;
  table->alias = std::make_unique<ast::Alias>();
  table->alias->name = std::move(alias);
  table->query = Make<ast::SelectStatement>(location);
  std::vector<ast::StatementPtr> parsed;
  AppendScript(parser, sql, &parsed);
  if (parsed.size() == 1) table->query = std::move(parsed.front());
  return table;
}

std::string ListOf(const ast::NameList& names, std::string (*quote)(std::string_view)) {
  std::string list;
  for (const std::string& name : names) list += (list.empty() ? "" : ", ") + quote(name);
  return list;
}

std::string QuoteRelation(const ast::RelationName& relation) {
  ast::NameList names = {relation.name};
  if (!relation.schema.empty()) names.insert(names.begin(), relation.schema);
  return QuoteQualifiedName(names);
}

ast::StatementPtr MakeComment(ast::ObjectType type, ast::NameList names, std::string text,
                              int location) {
  auto comment = Make<ast::CommentStatement>(location);
  comment->object_type = type;
  comment->object.names = std::move(names);
  comment->object.location = location;
  comment->is_null = text.empty();
  comment->text = std::move(text);
  return comment;
}

bool TakeIfExists(Parser& parser) {
  if (!parser.Take(Word::kIf)) return false;
  parser.Expect(Word::kExists);
  return true;
}

bool TakeIfNotExists(Parser& parser) {
  if (!parser.Take(Word::kIf)) return false;
  parser.Expect(Word::kNot, Word::kExists);
  return true;
}

}  // namespace helios::sql::dialect
