// CREATE, ALTER, DROP and COMMENT: which reader each kind of object has, and those of schemas,
// databases, sequences and warehouses.
#include "common/base/ascii.h"
#include "dialect/common/statements/definitions.h"

namespace helios::sql::dialect::warehouse {

namespace {

using ast::ObjectType;

// To Databricks a database is a schema, and a catalog is what others call a database.
bool TakeSchemaWord(Parser& parser, const System& system) {
  return parser.Take(Word::kSchema) || (!system.is_snowflake && parser.Take(Word::kDatabase));
}

bool TakeDatabaseWord(Parser& parser, const System& system) {
  return parser.Take(system.is_snowflake ? "database" : "catalog");
}

bool IsRoleWord(const Parser& parser, const System& system) {
  return system.is_snowflake && (parser.Is(Word::kUser) || parser.Is(Word::kRole));
}

ast::StatementPtr MakeDropSchema(const std::string& name, bool if_exists, bool cascades) {
  auto drop = MakeDrop(ObjectType::kSchema, ObjectNamed({name}), if_exists);
  if (cascades) drop->behavior = ast::DropBehavior::kCascade;
  return drop;
}

ObjectOptions ReadOptionsOfContainer(Parser& parser) {
  ObjectOptions options;
  while (ReadObjectOption(parser, &options)) parser.Take(Word::kComma);
  if (!options.properties.empty() || options.copies_grants) parser.FailBefore();
  return options;
}

// Warehouses are names alone: every statement runs on the server. Nothing of them changes a result.
ast::StatementPtr SkipWarehouse(Parser& parser) {
  if (AtStatementEnd(parser)) parser.Fail();
  while (!AtStatementEnd(parser) && !parser.Is(TokenKind::kBad)) parser.Advance();
  return Series(parser).Take();
}

// --- CREATE

CreateWords ReadCreateWords(Parser& parser) {
  CreateWords words;
  if (parser.Take(Word::kOr)) {
    words.or_replace = parser.Take(Word::kReplace);
    if (!words.or_replace) RefuseWord(parser, "CREATE OR");
  }
  while (true) {
    // Snowpark makes SCOPED ones, which end with the session like the others.
    if (parser.Take("local") || parser.Take("scoped")) continue;
    if (parser.Take("secure")) {
      words.is_secure = true;
    } else if (parser.Take("transient")) {
      words.is_transient = true;
    } else if (parser.Take("temporary") || parser.Take("temp") || parser.Take("volatile")) {
      words.is_temporary = true;
    } else {
      return words;
    }
  }
}

ast::StatementPtr ReadCreateSchema(Parser& parser, const System& system, const CreateWords& words) {
  const bool if_not_exists = !words.or_replace && TakeIfNotExists(parser);
  const SchemaName schema = ReadSchemaName(parser, system);
  if (parser.Is("clone")) parser.Refuse("CLONE of a schema");
  const ObjectOptions options = ReadOptionsOfContainer(parser);
  auto create = Make<ast::CreateSchemaStatement>(parser.location());
  create->name = schema.name;
  create->if_not_exists = if_not_exists;
  Series series(parser);
  series.RequireDatabase(schema.database);
  if (words.or_replace) {
    series.Add(MakeDropSchema(schema.name, /*if_exists=*/true, /*cascades=*/true));
  }
  series.AddMain(std::move(create));
  series.set_may_end_early(if_not_exists);
  AddComment(ObjectType::kSchema, ObjectNamed({schema.name}), options.comment, &series);
  if (system.is_snowflake) series.Add(MakeSet("search_path", schema.name));
  return series.Take();
}

ast::StatementPtr ReadCreateDatabase(Parser& parser, const System& system,
                                     const CreateWords& words) {
  const bool if_not_exists = !words.or_replace && TakeIfNotExists(parser);
  const std::string name = ReadDatabaseName(parser, system);
  auto create = Make<ast::CreateDatabaseStatement>(parser.location());
  create->name = name;
  if (parser.Take("clone")) {
    // A copy can fail, and by then the old database would be gone.
    if (words.or_replace) parser.Refuse("OR REPLACE with CLONE of a database");
    create->options.push_back(MakeOption("template", ReadDatabaseName(parser, system)));
  }
  if (parser.Is(Word::kFrom)) parser.Refuse("a database FROM a share");
  const ObjectOptions options = ReadOptionsOfContainer(parser);
  Series series(parser);
  if (words.or_replace) series.Add(MakeDropDatabase(name, /*if_exists=*/true));
  series.AddMain(std::move(create));
  series.set_skips_duplicate(if_not_exists);
  AddComment(ObjectType::kDatabase, ObjectNamed({name}), options.comment, &series);
  return series.Take();
}

ast::StatementPtr ReadCreateSequence(Parser& parser, const System& system,
                                     const CreateWords& words) {
  auto create = Make<ast::CreateSequenceStatement>(parser.location());
  create->if_not_exists = !words.or_replace && TakeIfNotExists(parser);
  create->relation = ReadObjectName(parser, system);
  const ast::NameList names = NamesOf(create->relation);
  parser.Take(Word::kWith);
  Numbering numbering;
  ObjectOptions options;
  while (ReadNumberingOption(parser, &numbering) || ReadObjectOption(parser, &options)) {
    parser.Take(Word::kComma);
  }
  create->options = OptionsOf(numbering);
  Series series(parser);
  series.set_may_end_early(create->if_not_exists);
  if (words.or_replace) {
    series.Add(MakeDrop(ObjectType::kSequence, ObjectNamed(names), /*if_exists=*/true));
  }
  series.AddMain(std::move(create));
  AddComment(ObjectType::kSequence, ObjectNamed(names), options.comment, &series);
  return series.Take();
}

// --- ALTER

// Of a schema or a database.
ast::StatementPtr ReadContainerChange(Parser& parser, const System& system, ObjectType type,
                                      const std::string& name, Series& series) {
  const bool is_schema = type == ObjectType::kSchema;
  if (parser.Take(Word::kRename, Word::kTo)) {
    const SchemaName to = is_schema ? ReadSchemaName(parser, system)
                                    : SchemaName{"", ReadDatabaseName(parser, system)};
    series.RequireDatabase(to.database);
    series.AddMain(MakeRename(type, name, to.name));
  } else if (TakeWords(parser, "owner", "to") || TakeWords(parser, "set", "owner")) {
    parser.Take(Word::kTo);
    series.AddMain(MakeChangeOwner(type, ObjectNamed({name}), RoleNamed(parser.ReadName())));
  } else if (TakeWords(parser, "unset", "comment")) {
    series.AddMain(MakeComment(type, {name}, "", -1));
  } else if (parser.Take(Word::kSet)) {
    const ObjectOptions options = ReadOptionsOfContainer(parser);
    if (!AtStatementEnd(parser)) return RefuseWord(parser, "ALTER with SET");
    if (options.comment.has_value())
      series.AddMain(MakeComment(type, {name}, *options.comment, -1));
  } else {
    return RefuseWord(parser, is_schema ? "ALTER SCHEMA with" : "ALTER DATABASE with");
  }
  return series.Take();
}

ast::StatementPtr ReadAlterSequence(Parser& parser, const System& system) {
  const bool if_exists = TakeIfExists(parser);
  const ast::RelationName name = ReadObjectName(parser, system);
  if (parser.Take(Word::kRename, Word::kTo)) {
    return ReadRename(parser, system, ObjectType::kSequence, name, if_exists);
  }
  parser.Take(Word::kSet);
  Numbering numbering;
  if (!parser.Is("increment")) return RefuseWord(parser, "ALTER SEQUENCE with");
  ReadNumberingOption(parser, &numbering);
  Series series(parser);
  auto alter = Make<ast::AlterSequenceStatement>(name.location);
  alter->relation = name;
  alter->if_exists = if_exists;
  alter->options.push_back(MakeNumberOption("increment", numbering.increment));
  series.Add(std::move(alter));
  return series.Take();
}

// --- DROP

// `otherwise`: what it is without either word.
bool ReadCascade(Parser& parser, bool otherwise) {
  return parser.Take(Word::kCascade) || (!parser.Take(Word::kRestrict) && otherwise);
}

// TABLE, VIEW or SEQUENCE; kNone: none of these words is here.
ObjectType TakeRelationWord(Parser& parser, const System& system) {
  if (parser.Take(Word::kTable)) return ObjectType::kTable;
  if (parser.Take(Word::kView)) return ObjectType::kView;
  return system.is_snowflake && parser.Take("sequence") ? ObjectType::kSequence : ObjectType::kNone;
}

}  // namespace

ast::StatementPtr ReadCreate(Parser& parser, const System& system) {
  // Databricks' REPLACE TABLE does not ask that the table is there, which only spares an error.
  const bool replaces = parser.Is(Word::kReplace);
  parser.Advance();
  CreateWords words = ReadCreateWords(parser);
  words.or_replace |= replaces;
  if (parser.Take(Word::kTable)) return ReadCreateTable(parser, system, words);
  if (parser.Take(Word::kView)) return ReadCreateView(parser, system, words);
  if (parser.Take(Word::kFunction)) return ReadCreateFunction(parser, system, words);
  if (words.is_temporary) return RefuseWord(parser, "CREATE TEMPORARY");
  if (TakeSchemaWord(parser, system)) return ReadCreateSchema(parser, system, words);
  if (TakeDatabaseWord(parser, system)) return ReadCreateDatabase(parser, system, words);
  if (IsRoleWord(parser, system)) return ReadCreateRole(parser, words);
  if (system.is_snowflake && parser.Take("warehouse")) return SkipWarehouse(parser);
  if (system.is_snowflake && parser.Take("sequence")) {
    return ReadCreateSequence(parser, system, words);
  }
  return RefuseWord(parser, "CREATE");
}

ast::StatementPtr ReadAlter(Parser& parser, const System& system) {
  parser.Expect(Word::kAlter);
  const ObjectType kind = TakeRelationWord(parser, system);
  if (kind == ObjectType::kSequence) return ReadAlterSequence(parser, system);
  if (kind != ObjectType::kNone) return ReadAlterRelation(parser, system, kind);
  if (IsRoleWord(parser, system)) return ReadAlterRole(parser);
  if (system.is_snowflake && parser.Take("warehouse")) return SkipWarehouse(parser);
  const bool is_schema = TakeSchemaWord(parser, system);
  if (!is_schema && !TakeDatabaseWord(parser, system)) return RefuseWord(parser, "ALTER");
  const bool if_exists = TakeIfExists(parser);
  const SchemaName name =
      is_schema ? ReadSchemaName(parser, system) : SchemaName{"", ReadDatabaseName(parser, system)};
  Series series(parser);
  series.RequireDatabase(name.database);
  series.set_may_end_early(if_exists);
  return ReadContainerChange(
      parser, system, is_schema ? ObjectType::kSchema : ObjectType::kDatabase, name.name, series);
}

ast::StatementPtr ReadDrop(Parser& parser, const System& system) {
  parser.Expect(Word::kDrop);
  Series series(parser);
  if (const ObjectType kind = TakeRelationWord(parser, system); kind != ObjectType::kNone) {
    const bool if_exists = TakeIfExists(parser);
    series.Add(MakeDrop(kind, ObjectNamed(NamesOf(ReadObjectName(parser, system))), if_exists));
    // CASCADE is about foreign keys. It never takes a view along.
    ReadCascade(parser, true);
    parser.Take("purge");
  } else if (TakeSchemaWord(parser, system)) {
    const bool if_exists = TakeIfExists(parser);
    const SchemaName schema = ReadSchemaName(parser, system);
    series.RequireDatabase(schema.database);
    series.AddMain(
        MakeDropSchema(schema.name, if_exists, ReadCascade(parser, system.is_snowflake)));
  } else if (TakeDatabaseWord(parser, system)) {
    const bool if_exists = TakeIfExists(parser);
    series.Add(MakeDropDatabase(ReadDatabaseName(parser, system), if_exists));
    // A session cannot see whether another database is empty.
    if (!ReadCascade(parser, system.is_snowflake))
      parser.Refuse("DROP of a database without CASCADE");
  } else if (parser.Take(Word::kFunction)) {
    const bool if_exists = TakeIfExists(parser);
    ast::ObjectName name = ReadFunctionName(parser, system, &series);
    series.AddMain(MakeDrop(ObjectType::kFunction, std::move(name), if_exists));
  } else if (IsRoleWord(parser, system)) {
    parser.Advance();
    const bool if_exists = TakeIfExists(parser);
    series.Add(MakeDropRole(parser.ReadName(), if_exists));
  } else if (system.is_snowflake && parser.Take("warehouse")) {
    return SkipWarehouse(parser);
  } else {
    return RefuseWord(parser, "DROP");
  }
  return series.Take();
}

ast::StatementPtr ReadCommentOn(Parser& parser, const System& system) {
  parser.Expect(Word::kComment);
  const bool if_exists = TakeIfExists(parser);
  parser.Expect(Word::kOn);
  Series series(parser);
  auto comment = Make<ast::CommentStatement>(parser.location());
  ObjectType& type = comment->object_type = TakeRelationWord(parser, system);
  ast::NameList& names = comment->object.names;
  if (type != ObjectType::kNone) {
    names = NamesOf(ReadObjectName(parser, system));
  } else if (parser.Take(Word::kColumn)) {
    type = ObjectType::kColumn;
    names = parser.ReadNames();
    for (size_t i = 0; i + 1 < names.size() && !system.is_snowflake; ++i) {
      names[i] = AsciiLower(names[i]);
      if (i + 3 == names.size() && names[i] == "default") names[i] = "public";
    }
  } else if (TakeSchemaWord(parser, system)) {
    const SchemaName schema = ReadSchemaName(parser, system);
    series.RequireDatabase(schema.database);
    type = ObjectType::kSchema;
    names = {schema.name};
  } else if (TakeDatabaseWord(parser, system)) {
    type = ObjectType::kDatabase;
    names = {ReadDatabaseName(parser, system)};
  } else if (parser.Take(Word::kFunction)) {
    type = ObjectType::kFunction;
    comment->object = ReadFunctionName(parser, system, &series);
  } else if (IsRoleWord(parser, system)) {
    parser.Advance();
    type = ObjectType::kRole;
    names = {parser.ReadName()};
  } else {
    return RefuseWord(parser, "COMMENT ON");
  }
  parser.Expect(Word::kIs);
  if (!parser.Take(Word::kNull)) comment->text = ReadString(parser);
  comment->is_null = comment->text.empty();
  series.AddMain(std::move(comment));
  series.set_may_end_early(if_exists);
  return series.Take();
}

}  // namespace helios::sql::dialect::warehouse
