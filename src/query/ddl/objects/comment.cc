// COMMENT ON: the text lies with its object, or with the constraint that it is about.

#include <algorithm>

#include "common/base/error_reasons.h"
#include "query/ddl/ddl_editor.h"
#include "query/ddl/handlers.h"
#include "query/ddl/objects/kind_actions.h"
#include "query/ddl/objects/large_objects.h"
#include "query/ddl/privileges/policies.h"
#include "query/ddl/tables/relations.h"
#include "query/ddl/triggers/triggers.h"
#include "query/session/access/name_resolution.h"
#include "query/session/access/privileges.h"
#include "query/session/session_catalog.h"

namespace helios::compute {

namespace {

using ast::ObjectType;

void SetObjectComment(DdlEditor& editor, const catalog::Object& object, int32_t part,
                      const ast::CommentStatement& statement) {
  std::shared_ptr<catalog::Object> copy = editor.CopyObject(object.oid);
  if (statement.is_null || statement.text.empty()) {
    copy->comments.erase(part);
  } else {
    copy->comments[part] = statement.text;
  }
  editor.Put(std::move(copy));
}

Status CommentOnColumn(SessionCatalog& catalog, const ast::CommentStatement& statement) {
  const ast::NameList& names = statement.object.names;
  if (names.size() < 2)
    return Error(ErrorCode::kSyntaxError).Message("column name must be qualified");
  HELIOS_TRY(const catalog::Object* object, FindRelation(catalog, RelationOf(names, 1)));
  if (object->kind() != catalog::ObjectKind::kTable) {
    return Error(ErrorCode::kWrongObjectType)
        .Message("cannot set comment on relation \"{}\"", object->name)
        .Detail("This operation is not supported for {}.",
                object->kind() == catalog::ObjectKind::kIndex ? "indexes" : "sequences");
  }
  const auto& table = static_cast<const catalog::Table&>(*object);
  const catalog::Column* column = FindWrittenColumn(catalog, table, names.back());
  if (column == nullptr) {
    return Error(ErrorCode::kUndefinedColumn, ErrorReason::kUnknownColumnOfTable)
        .Message("column \"{}\" of relation \"{}\" does not exist", names.back(), table.name);
  }
  if (!IsOwner(*catalog.Current(), catalog.role(), table)) {
    return Error(ErrorCode::kInsufficientPrivilege, ErrorReason::kNotOwner)
        .Message("must be owner of relation {}", table.name);
  }
  DdlEditor editor(catalog);
  SetObjectComment(editor, table, column->number, statement);
  editor.Save();
  return Status::Ok();
}

Status SetConstraintComment(std::vector<catalog::Constraint>& constraints, std::string_view what,
                            const std::string& owner, const ast::CommentStatement& statement) {
  const std::string& name = statement.object.names.back();
  for (catalog::Constraint& constraint : constraints) {
    if (constraint.name != name) continue;
    constraint.comment = statement.is_null ? "" : statement.text;
    return Status::Ok();
  }
  return Error(ErrorCode::kUndefinedObject)
      .Message("constraint \"{}\" for {} \"{}\" does not exist", name, what, owner);
}

Status CommentOnConstraint(SessionCatalog& catalog, const ast::CommentStatement& statement) {
  const ast::NameList& names = statement.object.names;
  DdlEditor editor(catalog);
  if (statement.object_type == ObjectType::kDomainConstraint) {
    const ast::NameList type_names = statement.object.type != nullptr
                                         ? statement.object.type->names
                                         : ast::NameList(names.begin(), names.end() - 1);
    HELIOS_TRY(const catalog::UserType* type, FindTypeByNames(catalog, type_names));
    HELIOS_TRY(RequireOwner(catalog, *type));
    auto copy = editor.Copy<catalog::UserType>(type->oid);
    HELIOS_TRY(SetConstraintComment(copy->checks, "domain", type->name, statement));
    editor.Put(std::move(copy));
  } else {
    HELIOS_TRY(const catalog::Table* table, FindTableOrView(catalog, RelationOf(names, 1)));
    HELIOS_TRY(RequireOwner(catalog, *table));
    auto copy = editor.Copy<catalog::Table>(table->oid);
    HELIOS_TRY(SetConstraintComment(copy->constraints, "table", table->name, statement));
    editor.Put(std::move(copy));
  }
  editor.Save();
  return Status::Ok();
}

}  // namespace

Status RunComment(SessionCatalog& catalog, const ast::CommentStatement& statement) {
  switch (statement.object_type) {
    case ObjectType::kColumn:
      return CommentOnColumn(catalog, statement);
    case ObjectType::kTableConstraint:
    case ObjectType::kDomainConstraint:
      return CommentOnConstraint(catalog, statement);
    case ObjectType::kTrigger:
      return CommentOnTrigger(catalog, statement);
    case ObjectType::kPolicy:
      return CommentOnPolicy(catalog, statement);
    case ObjectType::kLargeObject:
      return CommentOnLargeObject(catalog, statement);
    default:
      break;
  }
  if (statement.object_type == ObjectType::kDatabase &&
      catalog.Current()->FindDatabase(statement.object.names.back()) == nullptr) {
    // A dump names the database that it was made of. It must load into one of another name too.
    catalog.state().SendNotice(
        Notice::Severity::kWarning, "3D000",
        fmt::format("database \"{}\" does not exist", statement.object.names.back()));
    return Status::Ok();
  }
  HELIOS_TRY(const catalog::Object* object,
             FindObject(catalog, statement.object_type, statement.object));
  if (object == nullptr) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("COMMENT on this kind of object is not supported");
  }
  HELIOS_TRY(ActionsOf(object->kind()).require_comment_right(catalog, *object));
  DdlEditor editor(catalog);
  SetObjectComment(editor, *object, 0, statement);
  editor.Save();
  return Status::Ok();
}

}  // namespace helios::compute
