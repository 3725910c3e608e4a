// Runs CREATE, ALTER, DROP and sp_rename on the objects that their names mean.
#include "common/base/ascii.h"
#include "common/types/io.h"
#include "common/types/text.h"
#include "dialect/tsql/procedural/internal/objects.h"
#include "dialect/tsql/tsql.h"
#include "query/sql/ast/object.h"
#include "query/sql/ast/util.h"
#include "query/sql/ast/utility.h"
#include "query/sql/deparse/deparse.h"
#include "query/sql/parser/parser.h"

namespace helios::tsql {

namespace {

using syntax::Definition;

// Where a new object goes. For ALTER it is the one that is there, and has a kind.
Result<StoredObject> PlaceOf(EngineSession& engine_session, const Definition& definition,
                             std::string_view kind) {
  const ast::RelationName& name = definition.name;
  HELIOS_TRY(std::optional<StoredObject> old, FindObject(engine_session, name));
  if (old.has_value() &&
      (definition.creation == Definition::Creation::kCreate || old->kind != kind)) {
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

Status CreateView(EngineSession& engine_session, const Definition& definition,
                  std::string_view text) {
  HELIOS_TRY(const StoredObject place, PlaceOf(engine_session, definition, "VIEW"));
  auto view = std::make_unique<ast::CreateViewStatement>();
  view->relation = {.schema = place.schema, .name = place.name};
  view->columns = definition.parts;
  view->query = ast::Clone(*definition.query);
  view->or_replace = view->may_change_columns = !place.kind.empty();
  view->options.push_back({.name = syntax::kViewOption,
                           .value_kind = ast::OptionValueKind::kString,
                           .text = definition.rest});
  RowSink nothing;
  return engine_session.Run(std::move(view), text, nothing);
}

// Of a schema or a database. Empty: there is none.
Result<std::string> FindContainer(EngineSession& engine_session, const Definition& definition) {
  const std::string& name = definition.name.name;
  if (definition.object == "DATABASE") return FindDatabase(engine_session, name);
  return FindSchema(engine_session, EqualsIgnoringCase(name, "dbo") ? syntax::kDboSchema : name);
}
bool IsContainer(const Definition& definition) {
  return definition.object == "SCHEMA" || definition.object == "DATABASE";
}

// " (id integer, name text)"; empty without a query.
Result<std::string> ColumnsOfQuery(EngineSession& engine_session, const std::string& query) {
  if (query.empty()) return std::string();
  HELIOS_TRY(const compute::PreparedPtr prepared, engine_session.session().Prepare(query, {}));
  HELIOS_TRY(engine_session.EndStatement());
  std::string list;
  for (const compute::FieldDescription& field : *prepared->description.fields) {
    if (field.name == syntax::kNoColumnName)
      return syntax::Numbered(4514, "A function needs a name for each column.");
    list += fmt::format("{}{} {}", list.empty() ? " (" : ", ", QuoteIdentifier(field.name),
                        FormatType(field.type, engine_session.session().text_format().lookup));
  }
  return list + ")";
}

Result<std::string> ScriptOfNewObject(EngineSession& engine_session, const Definition& definition) {
  if (IsContainer(definition)) {
    // The engine refuses a name that is taken.
    HELIOS_TRY(const std::string taken, FindContainer(engine_session, definition));
    return fmt::format("CREATE {} {}", definition.object,
                       QuoteIdentifier(taken.empty() ? definition.name.name : taken));
  }
  HELIOS_TRY(const StoredObject place, PlaceOf(engine_session, definition, definition.object));
  HELIOS_TRY(const std::string columns, ColumnsOfQuery(engine_session, definition.sample));
  const std::string made = fmt::format("{} {}{}{}{}", definition.object, place.Quoted(),
                                       definition.rest, columns, definition.body);
  return (place.kind.empty() ? "CREATE " : "CREATE OR REPLACE ") + made;
}

Result<std::string> ScriptOfDrop(EngineSession& engine_session, const Definition& definition) {
  std::string name;
  if (IsContainer(definition)) {
    HELIOS_TRY(name, FindContainer(engine_session, definition));
    if (!name.empty()) name = QuoteIdentifier(name);
  } else {
    HELIOS_TRY(const std::optional<StoredObject> object,
               FindObject(engine_session, definition.name));
    if (object.has_value()) name = object->Quoted();
  }
  if (!name.empty()) return fmt::format("DROP {} {}", definition.object, name);
  if (definition.if_exists) return std::string();
  return syntax::Numbered(3701, fmt::format("Cannot drop the {} '{}', because it does not exist.",
                                            AsciiLower(definition.object), definition.name.name));
}

Result<std::string> ScriptOf(EngineSession& engine_session, const Definition& definition) {
  using enum Definition::Kind;
  const Definition::Kind kind = definition.kind;
  if (kind == kCreateTable) {
    HELIOS_TRY(StoredObject place, PlaceOf(engine_session, definition, "TABLE"));
    return ScriptOfNewTable(engine_session, definition, std::move(place));
  }
  if (kind == kCreateObject || kind == kCreateRoutine)
    return ScriptOfNewObject(engine_session, definition);
  if (kind == kDropObject) return ScriptOfDrop(engine_session, definition);
  if (kind != kTruncate && kind != kGrant) return ScriptOfAlteration(engine_session, definition);
  HELIOS_TRY(const std::optional<StoredObject> object, FindObject(engine_session, definition.name));
  if (!object.has_value()) {
    return syntax::Numbered(kind == kGrant ? 15151 : 4701,
                            fmt::format("Cannot find the object \"{}\".", definition.name.name));
  }
  if (kind == kTruncate) return fmt::format("TRUNCATE {} RESTART IDENTITY", object->Quoted());
  return fmt::format("{} ON {} {}{}", definition.object,
                     object->kind == "VIEW" ? "TABLE" : object->kind, object->Quoted(),
                     definition.rest);
}

// What the table keeps under the name of a column follows it.
std::string ScriptOfRenamedColumn(const StoredTable& table, const std::string& column,
                                  const std::string& new_name) {
  const std::string alter = "ALTER TABLE " + table.Quoted();
  std::string script =
      fmt::format("{} RENAME {} TO {};", alter, QuoteIdentifier(column), QuoteIdentifier(new_name));
  if (const auto kept = table.options.find(DefaultOption(column)); kept != table.options.end()) {
    script +=
        fmt::format("{0} RESET ({1}); {0} SET ({2} = {3});", alter, QuoteIdentifier(kept->first),
                    QuoteIdentifier(DefaultOption(new_name)), sql::QuoteLiteral(kept->second));
  }
  if (const std::string check = table.FindConstraint("tinyint$" + column); !check.empty()) {
    script += fmt::format("{} RENAME CONSTRAINT {} TO {};", alter, QuoteIdentifier(check),
                          QuoteIdentifier("tinyint$" + new_name));
  }
  return script;
}

// Empty: there is no such part. In `name`, the part stands where a table would.
Result<std::string> ScriptOfRenamedPart(EngineSession& engine_session, const std::string& written,
                                        const std::string& new_name, const std::string& kind) {
  // A table's name with its schema and a column looks like one with a database.
  const bool is_quoted = written.ends_with(']') && written.contains(".[");
  const size_t dot = written.rfind(is_quoted ? ".[" : ".");
  if (dot == std::string::npos) return std::string();
  HELIOS_TRY(const ast::RelationName owner, syntax::ReadObjectName(written.substr(0, dot), ""));
  std::string part = written.substr(dot + 1);
  if (is_quoted) {
    HELIOS_TRY(const ast::RelationName unquoted, syntax::ReadObjectName(part, ""));
    part = unquoted.name;
  }
  HELIOS_TRY(const std::optional<StoredObject> object, FindObject(engine_session, owner));
  if (!object.has_value()) return std::string();
  HELIOS_TRY(const StoredTable table, FindTable(engine_session, owner));
  const StoredColumn* const column = table.FindColumn(part);
  if (kind != "index" && column != nullptr)
    return ScriptOfRenamedColumn(table, column->name, new_name);
  const std::string index = table.FindIndex(part);
  if (kind == "column" || index.empty()) return std::string();
  return fmt::format("ALTER INDEX {} RENAME TO {}", sql::QuoteQualifiedName({table.schema, index}),
                     QuoteIdentifier(new_name));
}

}  // namespace

Status RunDefinition(EngineSession& engine_session, const Definition& definition,
                     std::string_view text) {
  if (definition.kind == Definition::Kind::kCreateView)
    return CreateView(engine_session, definition, text);
  HELIOS_TRY(const std::string script, ScriptOf(engine_session, definition));
  return engine_session.ExecuteAll(script, text);
}

Status Rename(EngineSession& engine_session, const std::string& database,
              const std::string& written, const std::string& new_name, const std::string& kind) {
  std::string script;
  if (kind != "object") {
    HELIOS_TRY(script, ScriptOfRenamedPart(engine_session, written, new_name, kind));
  }
  if (script.empty() && (kind.empty() || kind == "object")) {
    HELIOS_TRY(const ast::RelationName name, syntax::ReadObjectName(written, database));
    HELIOS_TRY(const std::optional<StoredObject> object, FindObject(engine_session, name));
    if (object.has_value()) {
      script = fmt::format("ALTER {} {} RENAME TO {}", object->kind, object->Quoted(),
                           QuoteIdentifier(new_name));
    }
  }
  if (!script.empty()) return engine_session.ExecuteAll(script, script);
  return syntax::Numbered(15248, fmt::format("No table, column or index is called '{}'.", written));
}

}  // namespace helios::tsql
