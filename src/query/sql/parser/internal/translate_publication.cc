// CREATE PUBLICATION and ALTER PUBLICATION.
#include "query/sql/ast/publication.h"
#include "query/sql/parser/internal/translator.h"

namespace helios::sql {

ast::StatementPtr Translator::Publication(const Node* node) {
  auto statement = std::make_unique<ast::PublicationStatement>();
  Nodes members;
  if (pg::TagOf(node) == T_CreatePublicationStmt) {
    const ::CreatePublicationStmt& source = *pg::As<::CreatePublicationStmt>(node);
    statement->name = pg::Str(source.pubname);
    statement->all_tables = source.for_all_tables != 0;
    statement->options = Options(source.options);
    members = source.pubobjects;
  } else {
    const ::AlterPublicationStmt& source = *pg::As<::AlterPublicationStmt>(node);
    statement->name = pg::Str(source.pubname);
    statement->options = Options(source.options);
    members = source.pubobjects;
    if (members.empty()) {
      statement->action = ast::PublicationAction::kSetOptions;
    } else if (source.action == AP_AddObjects) {
      statement->action = ast::PublicationAction::kAdd;
    } else if (source.action == AP_DropObjects) {
      statement->action = ast::PublicationAction::kDrop;
    } else {
      statement->action = ast::PublicationAction::kSet;
    }
  }
  for (const Node* item : members) {
    const ::PublicationObjSpec& source = *pg::As<::PublicationObjSpec>(item);
    ast::PublicationMember& member = statement->members.emplace_back();
    member.is_schema = source.pubobjtype != PUBLICATIONOBJ_TABLE;
    if (member.is_schema) {
      member.schema = pg::Str(source.name);
      continue;
    }
    member.table = Relation(source.pubtable->relation);
    member.columns = Names(source.pubtable->columns);
    member.where = Expression(source.pubtable->whereClause);
  }
  return statement;
}

}  // namespace helios::sql
