// Runs CREATE, ALTER, DROP and sp_rename on the objects that their names mean.
#include "common/base/ascii.h"
#include "common/catalog/index_names.h"
#include "dialect/common/parser/expressions.h"
#include "dialect/common/parser/statement_nodes.h"
#include "dialect/tsql/procedural/internal/objects.h"
#include "dialect/tsql/tsql.h"
#include "query/sql/ast/util.h"
#include "query/sql/type_name.h"

namespace helios::tsql {

namespace {

namespace nodes = sql::dialect;
using ast::ObjectType;
using syntax::Definition;

// Where a new object goes. For ALTER it is the one that is there, and has a kind.
Result<StoredObject> PlaceOf(EngineSession& engine_session, const Definition& definition) {
  const ast::RelationName& name = definition.name;
  HELIOS_TRY(std::optional<StoredObject> old, FindObject(engine_session, name));
  if (old.has_value() &&
      (definition.creation == Definition::Creation::kCreate || old->kind != definition.object)) {
    return syntax::Numbered(
        2714, fmt::format("There is already an object named '{}' in the database.", name.name));
  }
  if (old.has_value()) return std::move(*old);
  if (definition.creation == Definition::Creation::kAlter) {
    return syntax::Numbered(208, fmt::format("Invalid object name '{}'.", name.name));
  }
  StoredObject place{.name = name.name};
  if (name.schema.empty()) return place;
  HELIOS_TRY(place.schema, FindSchema(engine_session, name.schema));
  if (!place.schema.empty()) return place;
  return syntax::Numbered(2760, fmt::format("The schema \"{}\" does not exist.", name.schema));
}

ast::StatementPtr WithFreeName(const ast::RelationName& name, ast::StatementPtr statement) {
  auto series = std::make_unique<ast::SeriesStatement>();
  series->parts.push_back(MakeFreeName(name));
  series->parts.push_back(std::move(statement));
  series->main = 1;
  return series;
}

Status AddResultColumns(EngineSession& engine_session, const ast::Statement& sample,
                        ast::CreateFunctionStatement* function) {
  compute::Session& session = engine_session.session();
  HELIOS_TRY(const compute::PreparedPtr prepared,
             session.Prepare(ast::Clone(sample), "SELECT", {}));
  HELIOS_TRY(engine_session.EndStatement());
  if (!prepared->description.fields.has_value())
    return syntax::Numbered(443, "A function cannot create a table.");
  const std::vector<compute::FieldDescription>& fields = *prepared->description.fields;
  for (const compute::FieldDescription& field : fields) {
    if (field.name == syntax::kNoColumnName) {
      return syntax::Numbered(4514, "A function needs a name for each column.");
    }
    HELIOS_TRY(ast::TypeName type, sql::NameOfType(field.type, session.text_format().lookup));
    function->parameters.push_back({field.name, std::move(type), ast::ParameterMode::kTable});
  }
  function->returns = std::make_unique<ast::TypeName>(
      fields.size() == 1 ? ast::Clone(function->parameters.back().type)
                         : nodes::MakeType("record", -1));
  function->returns->set_of = true;
  return Status::Ok();
}

// The engine lets everybody call a new routine.
ast::StatementPtr WithoutPublicExecute(const ast::RelationName& name, ast::StatementPtr create) {
  auto revoke = std::make_unique<ast::GrantStatement>();
  revoke->grant = false;
  revoke->object_type = ObjectType::kProcedure;
  revoke->objects.push_back(nodes::ObjectNamed(nodes::NamesOf(name)));
  revoke->grantees.push_back({.role = ast::RoleKind::kPublic});
  auto series = std::make_unique<ast::SeriesStatement>();
  series->parts.push_back(std::move(create));
  series->parts.push_back(std::move(revoke));
  return series;
}

// Of a table, view, sequence or routine.
Result<ast::StatementPtr> MakeCreate(EngineSession& engine_session, const Definition& definition) {
  HELIOS_TRY(const StoredObject place, PlaceOf(engine_session, definition));
  if (definition.object == ObjectType::kTable)
    return MakeTableStatements(engine_session, definition, {place});
  const bool replaces = place.kind != ObjectType::kNone;
  ast::StatementPtr create = ast::Clone(*definition.statement);
  if (auto* const routine = ast::TryAs<ast::CreateFunctionStatement>(create.get())) {
    routine->name = nodes::NamesOf(place.relation());
    routine->or_replace = routine->may_change_signature = replaces;
    // Everybody may call a procedure of format 4, so it must not lend its owner's rights.
    routine->chains_ownership =
        definition.object == ObjectType::kProcedure && (!replaces || place.chains_ownership);
    if (definition.sample != nullptr) {
      HELIOS_TRY(AddResultColumns(engine_session, *definition.sample, routine));
    }
    if (replaces || definition.object != ObjectType::kProcedure) return create;
    return WithoutPublicExecute(place.relation(), std::move(create));
  }
  if (auto* const view = ast::TryAs<ast::CreateViewStatement>(create.get())) {
    view->relation = place.relation();
    view->or_replace = view->may_change_columns = replaces;
  } else {
    ast::As<ast::CreateSequenceStatement>(*create).relation = place.relation();
  }
  return WithFreeName(place.relation(), std::move(create));
}

Result<ast::StatementPtr> NothingToDrop(const Definition& definition) {
  if (definition.if_exists) return ast::StatementPtr();
  return syntax::Numbered(3701,
                          fmt::format("Cannot drop the {} '{}', because it does not exist.",
                                      syntax::WordOf(definition.object), definition.name.name));
}

template <typename Statement>
ast::StatementPtr MakeWithName(const std::string& name) {
  auto statement = std::make_unique<Statement>();
  statement->name = name;
  return statement;
}

// CREATE or DROP of a schema or a database.
Result<ast::StatementPtr> MakeOfContainer(EngineSession& engine_session,
                                          const Definition& definition) {
  const bool is_database = definition.object == ObjectType::kDatabase;
  const std::string& written = definition.name.name;
  HELIOS_TRY(const std::string stored,
             is_database
                 ? FindDatabase(engine_session, written)
                 : FindSchema(engine_session,
                              EqualsIgnoringCase(written, "dbo") ? syntax::kDboSchema : written));
  if (definition.kind == Definition::Kind::kCreateObject) {
    // The engine refuses a name that is taken.
    const std::string& name = stored.empty() ? written : stored;
    return is_database ? MakeWithName<ast::CreateDatabaseStatement>(name)
                       : MakeWithName<ast::CreateSchemaStatement>(name);
  }
  if (stored.empty()) return NothingToDrop(definition);
  if (is_database) return MakeWithName<ast::DropDatabaseStatement>(stored);
  return ast::StatementPtr(
      nodes::MakeDrop(ObjectType::kSchema, nodes::ObjectNamed({stored}), /*if_exists=*/false));
}

// DROP, TRUNCATE, GRANT or REVOKE.
Result<ast::StatementPtr> MakeOfObject(EngineSession& engine_session,
                                       const Definition& definition) {
  using enum Definition::Kind;
  HELIOS_TRY(const std::optional<StoredObject> object, FindObject(engine_session, definition.name));
  if (!object.has_value()) {
    if (definition.kind == kDropObject) return NothingToDrop(definition);
    return syntax::Numbered(definition.kind == kGrant ? 15151 : 4701,
                            fmt::format("Cannot find the object \"{}\".", definition.name.name));
  }
  if (definition.kind == kTruncate) {
    auto truncate = std::make_unique<ast::TruncateStatement>();
    truncate->relations = {object->relation()};
    truncate->restart_identity = true;
    return ast::StatementPtr(std::move(truncate));
  }
  ast::ObjectName name = nodes::ObjectNamed({object->schema, object->name});
  if (definition.kind == kDropObject) {
    return ast::StatementPtr(
        nodes::MakeDrop(definition.object, std::move(name), /*if_exists=*/false));
  }
  ast::StatementPtr statement = ast::Clone(*definition.statement);
  auto& grant = ast::As<ast::GrantStatement>(*statement);
  grant.object_type = object->kind == ObjectType::kView ? ObjectType::kTable : object->kind;
  grant.objects.push_back(std::move(name));
  return statement;
}

// Null: there is nothing to do.
Result<ast::StatementPtr> StatementOf(EngineSession& engine_session, const Definition& definition) {
  using enum Definition::Kind;
  if (definition.object == ObjectType::kSchema || definition.object == ObjectType::kDatabase) {
    return MakeOfContainer(engine_session, definition);
  }
  switch (definition.kind) {
    case kCreateTable:
    case kCreateView:
    case kCreateRoutine:
    case kCreateObject:
      return MakeCreate(engine_session, definition);
    case kDropObject:
    case kTruncate:
    case kGrant:
      return MakeOfObject(engine_session, definition);
    default:
      HELIOS_TRY(StoredTable table, FindTable(engine_session, definition.name));
      return MakeTableStatements(engine_session, definition, std::move(table));
  }
}

// Of a column or an index. Null: there is none.
Result<ast::StatementPtr> MakeRenameOfPart(EngineSession& engine_session,
                                           const std::string& written, const std::string& new_name,
                                           const std::string& kind) {
  // A table's name with its schema and a column looks like one with a database.
  const bool is_quoted = written.ends_with(']') && written.contains(".[");
  const size_t dot = written.rfind(is_quoted ? ".[" : ".");
  if (dot == std::string::npos) return ast::StatementPtr();
  HELIOS_TRY(const ast::RelationName owner, syntax::ReadObjectName(written.substr(0, dot), ""));
  std::string part = written.substr(dot + 1);
  if (is_quoted) {
    HELIOS_TRY(const ast::RelationName unquoted, syntax::ReadObjectName(part, ""));
    part = unquoted.name;
  }
  HELIOS_TRY(const std::optional<StoredObject> object, FindObject(engine_session, owner));
  if (!object.has_value()) return ast::StatementPtr();
  HELIOS_TRY(const StoredTable table, FindTable(engine_session, owner));
  const StoredColumn* const column = table.FindColumn(part);
  if (kind != "index" && column != nullptr) {
    return ast::StatementPtr(
        nodes::MakeRenamePart(ObjectType::kColumn, table.relation(), column->name, new_name));
  }
  const StoredPart* const index = table.FindIndex(part);
  if (kind == "column" || index == nullptr) return ast::StatementPtr();
  // A constraint has its name within the schema.
  if (table.FindConstraint(index->engine_name) != nullptr) {
    return WithFreeName(
        {.schema = table.schema, .name = new_name},
        nodes::MakeRename(ObjectType::kIndex,
                          ast::RelationName{.schema = table.schema, .name = index->engine_name},
                          new_name));
  }
  auto rename =
      nodes::MakeAlter(table.relation(), ast::AlterAction::kRenameIndex, index->engine_name);
  rename->commands[0].local_name.name = new_name;
  return ast::StatementPtr(std::move(rename));
}

}  // namespace

Status RunDefinition(EngineSession& engine_session, const Definition& definition,
                     std::string_view text) {
  HELIOS_TRY(ast::StatementPtr statement, StatementOf(engine_session, definition));
  return statement == nullptr ? Status::Ok() : engine_session.Execute(std::move(statement), text);
}

Status Rename(EngineSession& engine_session, const std::string& database,
              const std::string& written, const std::string& new_name, const std::string& kind) {
  if (new_name.empty()) return syntax::Numbered(15004, "Name cannot be NULL.");
  ast::StatementPtr statement;
  if (kind != "object") {
    HELIOS_TRY(statement, MakeRenameOfPart(engine_session, written, new_name, kind));
  }
  if (statement == nullptr && (kind.empty() || kind == "object")) {
    HELIOS_TRY(const ast::RelationName name, syntax::ReadObjectName(written, database));
    HELIOS_TRY(const std::optional<StoredObject> object, FindObject(engine_session, name));
    if (object.has_value()) {
      auto rename = nodes::MakeRename(object->kind, object->relation(), new_name);
      rename->object.names = {object->schema, object->name};
      statement = WithFreeName({.schema = object->schema, .name = new_name}, std::move(rename));
    }
  }
  if (statement == nullptr) {
    return syntax::Numbered(15248,
                            fmt::format("No table, column or index is called '{}'.", written));
  }
  return engine_session.Execute(std::move(statement),
                                fmt::format("sp_rename {}, {}", written, new_name));
}

Status DropTemporaryTable(EngineSession& engine_session, const std::string& name) {
  return engine_session.Execute(
      nodes::MakeDrop(ObjectType::kTable, nodes::ObjectNamed({"pg_temp", name}),
                      /*if_exists=*/true),
      "DROP TABLE");
}

ast::StatementPtr MakeFreeName(const ast::RelationName& name) {
  return sql::MakeDerived("ALTER INDEX", [name](sql::DerivationHost& host) {
    const catalog::CatalogTypeLookup& lookup = host.lookup();
    const catalog::Snapshot& snapshot = lookup.snapshot();
    const catalog::Schema* const schema = snapshot.FindSchema(name.schema);
    const catalog::Object* const other = schema == nullptr
                                             ? lookup.FindRelation(name.name)
                                             : snapshot.FindRelation(schema->oid, name.name);
    const catalog::Index* const index = other == nullptr ? nullptr : snapshot.FindIndex(other->oid);
    if (index == nullptr || index->constraint != kInvalidOid) return Status::Ok();
    auto rename = nodes::MakeAlter(nodes::NameOfObject(snapshot, *snapshot.FindTable(index->table)),
                                   ast::AlterAction::kRenameIndex, index->name);
    rename->commands[0].local_name = {.name = catalog::LocalNameOf(*index),
                                      .begins_with_table = true};
    return host.Run(std::move(rename));
  });
}

}  // namespace helios::tsql
