// CREATE, ALTER, DROP and COMMENT: which reader each kind of object has, and those of schemas,
// databases, sequences and warehouses.
#include "common/base/ascii.h"
#include "common/types/text.h"
#include "dialect/common/statements/definitions.h"
#include "query/sql/deparse/deparse.h"

namespace helios::sql::dialect::warehouse {

namespace {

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

const char* IfExists(bool if_exists) { return if_exists ? "IF EXISTS " : ""; }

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
  const std::string name = QuoteIdentifier(schema.name);
  Series series(parser);
  series.RequireDatabase(schema.database);
  if (words.or_replace) series.Add(fmt::format("DROP SCHEMA IF EXISTS {} CASCADE", name));
  series.AddMain(fmt::format("CREATE SCHEMA {}{}", if_not_exists ? "IF NOT EXISTS " : "", name));
  series.set_may_end_early(if_not_exists);
  AddComment("SCHEMA " + name, options.comment, &series);
  if (system.is_snowflake) series.Add("SET search_path TO " + name);
  return series.Take();
}

ast::StatementPtr ReadCreateDatabase(Parser& parser, const System& system,
                                     const CreateWords& words) {
  const bool if_not_exists = !words.or_replace && TakeIfNotExists(parser);
  const std::string name = QuoteIdentifier(ReadDatabaseName(parser, system));
  std::string create = "CREATE DATABASE " + name;
  if (parser.Take("clone")) {
    // A copy can fail, and by then the old database would be gone.
    if (words.or_replace) parser.Refuse("OR REPLACE with CLONE of a database");
    create += " TEMPLATE " + QuoteIdentifier(ReadDatabaseName(parser, system));
  }
  if (parser.Is(Word::kFrom)) parser.Refuse("a database FROM a share");
  const ObjectOptions options = ReadOptionsOfContainer(parser);
  Series series(parser);
  if (words.or_replace) series.Add(fmt::format("DROP DATABASE IF EXISTS {} WITH (FORCE)", name));
  series.AddMain(create);
  series.set_skips_duplicate(if_not_exists);
  AddComment("DATABASE " + name, options.comment, &series);
  return series.Take();
}

ast::StatementPtr ReadCreateSequence(Parser& parser, const System& system,
                                     const CreateWords& words) {
  auto create = Make<ast::CreateSequenceStatement>(parser.location());
  create->if_not_exists = !words.or_replace && TakeIfNotExists(parser);
  create->relation = ReadObjectName(parser, system);
  const std::string quoted = QuoteObject(create->relation);
  parser.Take(Word::kWith);
  Numbering numbering;
  ObjectOptions options;
  while (ReadNumberingOption(parser, &numbering) || ReadObjectOption(parser, &options)) {
    parser.Take(Word::kComma);
  }
  create->options = OptionsOf(numbering);
  Series series(parser);
  series.set_may_end_early(create->if_not_exists);
  if (words.or_replace) series.Add("DROP SEQUENCE IF EXISTS " + quoted);
  series.AddMain(std::move(create));
  AddComment("SEQUENCE " + quoted, options.comment, &series);
  return series.Take();
}

// --- ALTER

// Of a schema or a database. `quoted`: "SCHEMA s".
ast::StatementPtr ReadContainerChange(Parser& parser, const System& system,
                                      const std::string& quoted, bool if_exists, Series& series) {
  const bool is_schema = quoted.starts_with("SCHEMA");
  std::string change;
  if (parser.Take(Word::kRename, Word::kTo)) {
    const SchemaName name = is_schema ? ReadSchemaName(parser, system)
                                      : SchemaName{"", ReadDatabaseName(parser, system)};
    series.RequireDatabase(name.database);
    change = fmt::format("ALTER {} RENAME TO {}", quoted, QuoteIdentifier(name.name));
  } else if (TakeWords(parser, "owner", "to") || TakeWords(parser, "set", "owner")) {
    parser.Take(Word::kTo);
    change = fmt::format("ALTER {} OWNER TO {}", quoted, QuoteIdentifier(parser.ReadName()));
  } else if (TakeWords(parser, "unset", "comment")) {
    change = fmt::format("COMMENT ON {} IS NULL", quoted);
  } else if (parser.Take(Word::kSet)) {
    const ObjectOptions options = ReadOptionsOfContainer(parser);
    if (!AtStatementEnd(parser)) return RefuseWord(parser, "ALTER with SET");
    if (!options.comment.has_value()) return series.Take();
    change = fmt::format("COMMENT ON {} IS {}", quoted, QuoteLiteral(*options.comment));
  } else {
    return RefuseWord(parser, is_schema ? "ALTER SCHEMA with" : "ALTER DATABASE with");
  }
  if (if_exists) {
    change = Block("", fmt::format("{}; EXCEPTION WHEN {} THEN NULL;", change,
                                   is_schema ? "invalid_schema_name" : "invalid_catalog_name"));
  }
  series.AddMain(change);
  return series.Take();
}

ast::StatementPtr ReadAlterSequence(Parser& parser, const System& system) {
  const bool if_exists = TakeIfExists(parser);
  const ast::RelationName name = ReadObjectName(parser, system);
  if (parser.Take(Word::kRename, Word::kTo)) {
    return ReadRename(parser, system, "SEQUENCE", name, if_exists);
  }
  parser.Take(Word::kSet);
  Numbering numbering;
  if (!parser.Is("increment")) return RefuseWord(parser, "ALTER SEQUENCE with");
  ReadNumberingOption(parser, &numbering);
  Series series(parser);
  series.Add(fmt::format("ALTER SEQUENCE {}{} INCREMENT BY {}", IfExists(if_exists),
                         QuoteObject(name), numbering.increment));
  return series.Take();
}

// --- DROP

// `otherwise`: what it is without either word.
bool ReadCascade(Parser& parser, bool otherwise) {
  return parser.Take(Word::kCascade) || (!parser.Take(Word::kRestrict) && otherwise);
}

// "TABLE", "VIEW" or "SEQUENCE"; empty: none of these words is here.
std::string_view TakeRelationWord(Parser& parser, const System& system) {
  if (parser.Take(Word::kTable)) return "TABLE";
  if (parser.Take(Word::kView)) return "VIEW";
  return system.is_snowflake && parser.Take("sequence") ? "SEQUENCE" : "";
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
  const std::string_view kind = TakeRelationWord(parser, system);
  if (kind == "SEQUENCE") return ReadAlterSequence(parser, system);
  if (!kind.empty()) return ReadAlterRelation(parser, system, kind);
  if (IsRoleWord(parser, system)) return ReadAlterRole(parser);
  if (system.is_snowflake && parser.Take("warehouse")) return SkipWarehouse(parser);
  const bool is_schema = TakeSchemaWord(parser, system);
  if (!is_schema && !TakeDatabaseWord(parser, system)) return RefuseWord(parser, "ALTER");
  const bool if_exists = TakeIfExists(parser);
  const SchemaName name =
      is_schema ? ReadSchemaName(parser, system) : SchemaName{"", ReadDatabaseName(parser, system)};
  Series series(parser);
  series.RequireDatabase(name.database);
  return ReadContainerChange(parser, system,
                             (is_schema ? "SCHEMA " : "DATABASE ") + QuoteIdentifier(name.name),
                             if_exists, series);
}

ast::StatementPtr ReadDrop(Parser& parser, const System& system) {
  parser.Expect(Word::kDrop);
  Series series(parser);
  if (const std::string_view kind = TakeRelationWord(parser, system); !kind.empty()) {
    const bool if_exists = TakeIfExists(parser);
    series.Add(fmt::format("DROP {} {}{}", kind, IfExists(if_exists),
                           QuoteObject(ReadObjectName(parser, system))));
    // CASCADE is about foreign keys. It never takes a view along.
    ReadCascade(parser, true);
    parser.Take("purge");
  } else if (TakeSchemaWord(parser, system)) {
    const bool if_exists = TakeIfExists(parser);
    const SchemaName schema = ReadSchemaName(parser, system);
    series.RequireDatabase(schema.database);
    series.AddMain(fmt::format("DROP SCHEMA {}{} {}", IfExists(if_exists),
                               QuoteIdentifier(schema.name),
                               ReadCascade(parser, system.is_snowflake) ? "CASCADE" : "RESTRICT"));
  } else if (TakeDatabaseWord(parser, system)) {
    const bool if_exists = TakeIfExists(parser);
    series.Add(fmt::format("DROP DATABASE {}{} WITH (FORCE)", IfExists(if_exists),
                           QuoteIdentifier(ReadDatabaseName(parser, system))));
    // A session cannot see whether another database is empty.
    if (!ReadCascade(parser, system.is_snowflake))
      parser.Refuse("DROP of a database without CASCADE");
  } else if (parser.Take(Word::kFunction)) {
    const bool if_exists = TakeIfExists(parser);
    const std::string name = ReadFunctionName(parser, system, &series);
    series.AddMain(fmt::format("DROP FUNCTION {}{}", IfExists(if_exists), name));
  } else if (IsRoleWord(parser, system)) {
    parser.Advance();
    const bool if_exists = TakeIfExists(parser);
    series.Add(
        fmt::format("DROP ROLE {}{}", IfExists(if_exists), QuoteIdentifier(parser.ReadName())));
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
  std::string object;
  if (const std::string_view kind = TakeRelationWord(parser, system); !kind.empty()) {
    object = fmt::format("{} {}", kind, QuoteObject(ReadObjectName(parser, system)));
  } else if (parser.Take(Word::kColumn)) {
    ast::NameList names = parser.ReadNames();
    for (size_t i = 0; i + 1 < names.size() && !system.is_snowflake; ++i) {
      names[i] = AsciiLower(names[i]);
      if (i + 3 == names.size() && names[i] == "default") names[i] = "public";
    }
    object = "COLUMN " + QuoteQualifiedName(names);
  } else if (TakeSchemaWord(parser, system)) {
    const SchemaName schema = ReadSchemaName(parser, system);
    series.RequireDatabase(schema.database);
    object = "SCHEMA " + QuoteIdentifier(schema.name);
  } else if (TakeDatabaseWord(parser, system)) {
    object = "DATABASE " + QuoteIdentifier(ReadDatabaseName(parser, system));
  } else if (parser.Take(Word::kFunction)) {
    object = "FUNCTION " + ReadFunctionName(parser, system, &series);
  } else if (IsRoleWord(parser, system)) {
    parser.Advance();
    object = "ROLE " + QuoteIdentifier(parser.ReadName());
  } else {
    return RefuseWord(parser, "COMMENT ON");
  }
  parser.Expect(Word::kIs);
  const std::string text = parser.Take(Word::kNull) ? "" : ReadString(parser);
  const std::string comment = fmt::format("COMMENT ON {} IS {}", object, QuoteLiteral(text));
  series.AddMain(!if_exists ? comment
                            : Block("", comment + "; EXCEPTION WHEN undefined_table OR"
                                                  " undefined_column OR undefined_object OR"
                                                  " undefined_function OR invalid_schema_name OR"
                                                  " invalid_catalog_name THEN NULL;"));
  return series.Take();
}

}  // namespace helios::sql::dialect::warehouse
