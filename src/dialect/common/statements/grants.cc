// GRANT and REVOKE, as PostgreSQL's privileges.
#include <algorithm>

#include "common/base/ascii.h"
#include "common/types/text.h"
#include "dialect/common/statements/definitions.h"

namespace helios::sql::dialect::warehouse {

namespace {

// What privileges are about.
struct Securable {
  std::string kind;    // "TABLE", "SEQUENCE", "FUNCTION", "SCHEMA", "DATABASE" or "WAREHOUSE"
  std::string quoted;  // The object; with `is_all` or `is_future` its schema.
  bool is_all = false;
  bool is_future = false;
  ast::GrantStatement::Relations relations = ast::GrantStatement::Relations::kAll;
};

struct PrivilegeWords {
  std::string_view kind, written, stored;
};
constexpr std::string_view kModify = "INSERT, UPDATE, DELETE, TRUNCATE";
constexpr PrivilegeWords kPrivilegeWords[] = {{"TABLE", "select", "SELECT"},
                                              {"TABLE", "insert", "INSERT"},
                                              {"TABLE", "update", "UPDATE"},
                                              {"TABLE", "delete", "DELETE"},
                                              {"TABLE", "truncate", "TRUNCATE"},
                                              {"TABLE", "references", "REFERENCES"},
                                              {"TABLE", "modify", kModify},
                                              {"SEQUENCE", "usage", "USAGE"},
                                              {"FUNCTION", "usage", "EXECUTE"},
                                              {"FUNCTION", "execute", "EXECUTE"},
                                              {"SCHEMA", "usage", "USAGE"},
                                              {"SCHEMA", "use schema", "USAGE"},
                                              {"SCHEMA", "create table", "CREATE"},
                                              {"SCHEMA", "create view", "CREATE"},
                                              {"SCHEMA", "create sequence", "CREATE"},
                                              {"SCHEMA", "create function", "CREATE"},
                                              {"DATABASE", "usage", "CONNECT"},
                                              {"DATABASE", "use catalog", "CONNECT"},
                                              {"DATABASE", "create schema", "CREATE"}};

// Each in lower case, with blanks between its words.
ast::NameList ReadPrivilegeNames(Parser& parser) {
  ast::NameList names;
  ReadList(parser, [&] {
    std::string name;
    do {
      name += (name.empty() ? "" : " ") + AsciiLower(parser.ReadLabel());
    } while (parser.Is(TokenKind::kWord) && !parser.Is(Word::kOn));
    std::ranges::replace(name, '_', ' ');
    names.push_back(name == "all privileges" ? "all" : name);
  });
  return names;
}

// Behind ALL or FUTURE: TABLES IN SCHEMA s.
void ReadSecurables(Parser& parser, const System& system, Series* series, Securable* on) {
  using enum ast::GrantStatement::Relations;
  if (const bool is_views = parser.Take("views"); is_views || parser.Take("tables")) {
    on->kind = "TABLE";
    on->relations = is_views ? kViews : kTables;
  } else if (parser.Take("sequences")) {
    on->kind = "SEQUENCE";
  } else if (parser.Take("functions")) {
    on->kind = "FUNCTION";
  } else {
    RefuseWord(parser, "a privilege on");
  }
  parser.Expect(Word::kIn);
  if (!parser.Take(Word::kSchema)) RefuseWord(parser, "a privilege on all objects of a");
  const SchemaName schema = ReadSchemaName(parser, system);
  series->RequireDatabase(schema.database);
  on->quoted = QuoteIdentifier(schema.name);
}

Securable ReadSecurable(Parser& parser, const System& system, Series* series) {
  Securable on;
  on.is_all = parser.Take(Word::kAll);
  on.is_future = system.is_snowflake && !on.is_all && parser.Take("future");
  if (on.is_all || on.is_future) {
    ReadSecurables(parser, system, series, &on);
  } else if (parser.Take(Word::kSchema) || (!system.is_snowflake && parser.Take(Word::kDatabase))) {
    const SchemaName schema = ReadSchemaName(parser, system);
    series->RequireDatabase(schema.database);
    on = {"SCHEMA", QuoteIdentifier(schema.name)};
  } else if (parser.Take(Word::kDatabase) || parser.Take("catalog")) {
    on = {"DATABASE", QuoteIdentifier(ReadDatabaseName(parser, system))};
  } else if (parser.Take(Word::kFunction)) {
    on = {"FUNCTION", ReadFunctionName(parser, system, series)};
  } else if (system.is_snowflake && parser.Take("warehouse")) {
    on = {"WAREHOUSE", parser.ReadName()};
  } else {
    const bool is_sequence = system.is_snowflake && parser.Take("sequence");
    const bool has_word = is_sequence || parser.Take(Word::kTable) || parser.Take(Word::kView);
    const bool is_name =
        parser.IsAhead(Word::kDot) || parser.IsAhead(Word::kTo) || parser.IsAhead(Word::kFrom);
    if (!has_word && (!is_name || parser.Is("account") || parser.Is("metastore"))) {
      RefuseWord(parser, "a privilege on");
    }
    on = {is_sequence ? "SEQUENCE" : "TABLE", QuoteObject(ReadObjectName(parser, system))};
  }
  return on;
}

std::string ReadGrantee(Parser& parser, const System& system) {
  if (system.is_snowflake && !parser.Take(Word::kRole)) parser.Take(Word::kUser);
  const std::string name = parser.ReadName();
  const bool is_everyone = name == (system.is_snowflake ? "public" : "account users");
  return is_everyone ? "PUBLIC" : QuoteIdentifier(name);
}

// One statement's words around its privileges and its object.
struct GrantWords {
  std::string front;  // "GRANT", "REVOKE GRANT OPTION FOR"
  std::string back;   // "TO analyst WITH GRANT OPTION"
};

void AddGrant(const GrantWords& words, std::string_view privilege, const Securable& on,
              Series* series) {
  if (on.is_future) {
    series->AddMain(fmt::format("ALTER DEFAULT PRIVILEGES IN SCHEMA {} {} {} ON {}S {}", on.quoted,
                                words.front, privilege, on.kind, words.back));
    if (auto* const later = ast::TryAs<ast::AlterDefaultPrivilegesStatement>(series->last())) {
      later->action->relations = on.relations;
    }
  }
  if (on.is_future && !on.is_all) return;
  const std::string kind = on.is_all ? fmt::format("ALL {}S IN SCHEMA", on.kind) : on.kind;
  series->AddMain(
      fmt::format("{} {} ON {} {} {}", words.front, privilege, kind, on.quoted, words.back));
  if (auto* const grant = ast::TryAs<ast::GrantStatement>(series->last())) {
    grant->relations = on.relations;
  }
}

// False: the object has no such privilege here.
bool AddPrivilege(const System& system, const GrantWords& words, const std::string& name,
                  const Securable& on, Series* series) {
  // A privilege on Databricks' schema holds for its tables too, also for later ones.
  const bool is_inherited = !system.is_snowflake && on.kind == "SCHEMA" &&
                            (name == "select" || name == "modify" || name == "all");
  if (is_inherited) AddPrivilege(system, words, name, {"TABLE", on.quoted, true, true}, series);
  if (name == "all") {
    AddGrant(words, "ALL", on, series);
    return true;
  }
  for (const PrivilegeWords& known : kPrivilegeWords) {
    if (known.kind != on.kind || known.written != name) continue;
    AddGrant(words, known.stored, on, series);
    return true;
  }
  return is_inherited;
}

// Behind ROLE.
ast::StatementPtr ReadRoleGrant(Parser& parser, const System& system, bool grants) {
  ast::NameList roles;
  ReadList(parser, [&] { roles.push_back(parser.ReadName()); });
  parser.Expect(grants ? Word::kTo : Word::kFrom);
  Series series(parser);
  series.Add(fmt::format("{} {} {} {}", grants ? "GRANT" : "REVOKE", ListOf(roles, QuoteIdentifier),
                         grants ? "TO" : "FROM", ReadGrantee(parser, system)));
  return series.Take();
}

}  // namespace

ast::StatementPtr ReadGrant(Parser& parser, const System& system) {
  const int location = parser.location();
  const bool grants = parser.Is(Word::kGrant);
  parser.Advance();
  if (system.is_snowflake && parser.Take(Word::kRole)) return ReadRoleGrant(parser, system, grants);
  GrantWords words{grants ? "GRANT" : "REVOKE", ""};
  if (!grants && TakeWords(parser, "grant", "option")) {
    parser.Expect(Word::kFor);
    words.front += " GRANT OPTION FOR";
  }
  const ast::NameList privileges = ReadPrivilegeNames(parser);
  parser.Expect(Word::kOn);
  Series series(parser);
  const Securable on = ReadSecurable(parser, system, &series);
  parser.Expect(grants ? Word::kTo : Word::kFrom);
  const std::string grantee = ReadGrantee(parser, system);
  words.back = (grants ? "TO " : "FROM ") + grantee;
  if (grants && TakeWords(parser, "with", "grant")) {
    parser.Expect(Word::kOption);
    words.back += " WITH GRANT OPTION";
  }
  if (!grants && !parser.Take(Word::kRestrict) && parser.Take(Word::kCascade)) {
    words.back += " CASCADE";
  }
  if (on.kind == "WAREHOUSE") {
    // Every role may name every warehouse. So nobody must believe that this keeps one out.
    if (!grants) parser.Refuse("REVOKE on a warehouse", location);
    return series.Take();
  }
  if (grants && privileges == ast::NameList{"ownership"} && !on.is_all && !on.is_future) {
    if (TakeWords(parser, "copy", "current")) parser.Expect("grants");
    if (parser.Is(Word::kRevoke)) parser.Refuse("REVOKE CURRENT GRANTS");
    series.AddMain(fmt::format("ALTER {} {} OWNER TO {}", on.kind, on.quoted, grantee));
    return series.Take();
  }
  for (const std::string& name : privileges) {
    if (AddPrivilege(system, words, name, on, &series)) continue;
    parser.Refuse(fmt::format("the privilege {} on this kind of object", AsciiUpper(name)),
                  location);
  }
  return series.Take();
}

}  // namespace helios::sql::dialect::warehouse
