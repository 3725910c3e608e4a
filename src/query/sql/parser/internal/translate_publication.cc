// CREATE PUBLICATION and ALTER PUBLICATION.
#include "query/sql/ast/publication.h"
#include "query/sql/parser/internal/translator.h"

namespace helios::sql {

ast::StatementPtr Translator::Publication(const Node* node) {
  auto statement = std::make_unique<ast::PublicationStatement>();
  Nodes members;
  if (pg::CaseOf(node) == PG_QUERY__NODE__NODE_CREATE_PUBLICATION_STMT) {
    const PgQuery__CreatePublicationStmt& source = *node->create_publication_stmt;
    statement->name = pg::Str(source.pubname);
    statement->all_tables = source.for_all_tables != 0;
    statement->options = Options(HELIOS_PG_LIST(source, options));
    members = HELIOS_PG_LIST(source, pubobjects);
  } else {
    const PgQuery__AlterPublicationStmt& source = *node->alter_publication_stmt;
    statement->name = pg::Str(source.pubname);
    statement->options = Options(HELIOS_PG_LIST(source, options));
    members = HELIOS_PG_LIST(source, pubobjects);
    if (members.empty()) {
      statement->action = ast::PublicationAction::kSetOptions;
    } else if (source.action == PG_QUERY__ALTER_PUBLICATION_ACTION__AP_AddObjects) {
      statement->action = ast::PublicationAction::kAdd;
    } else if (source.action == PG_QUERY__ALTER_PUBLICATION_ACTION__AP_DropObjects) {
      statement->action = ast::PublicationAction::kDrop;
    } else {
      statement->action = ast::PublicationAction::kSet;
    }
  }
  for (const Node* item : members) {
    const PgQuery__PublicationObjSpec& source = *item->publication_obj_spec;
    ast::PublicationMember& member = statement->members.emplace_back();
    member.is_schema =
        source.pubobjtype != PG_QUERY__PUBLICATION_OBJ_SPEC_TYPE__PUBLICATIONOBJ_TABLE;
    if (member.is_schema) {
      member.schema = pg::Str(source.name);
      continue;
    }
    member.table = Relation(source.pubtable->relation);
    member.columns = Names(HELIOS_PG_LIST(*source.pubtable, columns));
    member.where = Expression(source.pubtable->where_clause);
  }
  return statement;
}

}  // namespace helios::sql
