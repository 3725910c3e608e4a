// GRANT and REVOKE. MySQL's privileges that change definitions are those of an owner here: the role
// `shop.*` owns the database `shop` and its tables, and ALL on `shop`.* makes a user its member.
#include <fmt/ranges.h>

#include <set>

#include "common/base/ascii.h"
#include "common/types/text.h"
#include "dialect/mysql/errors/errors.h"
#include "dialect/mysql/parser/definitions.h"
#include "dialect/mysql/parser/scripts.h"
#include "dialect/mysql/parser/users.h"
#include "query/sql/deparse/deparse.h"

namespace helios::sql::mysql {

namespace {

constexpr std::string_view kOfTables[] = {"delete", "insert",  "references",
                                          "select", "trigger", "update"};
constexpr std::string_view kOfCreators[] = {"create", "create routine", "create view", "event"};
constexpr std::string_view kOfOwners[] = {"alter", "alter routine", "drop", "index"};
// Every user may do that here.
constexpr std::string_view kOfAll[] = {"create temporary tables", "lock tables", "reload",
                                       "show databases",          "show view",   "usage"};

struct Privileges {
  bool all = false;
  bool has_columns = false;
  std::set<std::string, std::less<>> named;
  std::vector<std::string> of_tables;  // As PostgreSQL reads them, with their columns.

  bool Has(std::string_view name) const { return all || named.contains(name); }
  bool HasAny(std::span<const std::string_view> names) const {
    return std::ranges::any_of(names, [this](std::string_view name) { return Has(name); });
  }
  // An owner can do no more.
  bool AreAnOwners() const {
    return Has("select") && Has("insert") && Has("update") && Has("delete") && Has("create") &&
           Has("drop") && Has("alter");
  }
  std::string ForTables() const {
    return all ? "ALL" : fmt::format("{}", fmt::join(of_tables, ", "));
  }
};

void ReadPrivilege(Parser& parser, Privileges* privileges) {
  const int location = parser.location();
  std::string name, columns;
  while (parser.Is(TokenKind::kWord) && !parser.Is(Word::kOn)) {
    name += (name.empty() ? "" : " ") + AsciiLower(parser.token().text);
    parser.Advance();
  }
  for (const std::string& column : parser.ReadOptionalNameList()) {
    columns += (columns.empty() ? " (" : ", ") + QuoteIdentifier(column);
  }
  const auto is_among = [&](std::span<const std::string_view> names) {
    return std::ranges::count(names, name) != 0;
  };
  privileges->has_columns |= !columns.empty();
  if (is_among(kOfTables)) {
    privileges->of_tables.push_back(name + (columns.empty() ? "" : columns + ")"));
  } else if (!is_among(kOfCreators) && !is_among(kOfOwners) && !is_among(kOfAll) &&
             name != "execute" && name != "process") {
    name.empty() ? parser.Fail() : parser.Refuse("privilege " + AsciiUpper(name), location);
  }
  privileges->named.insert(std::move(name));
}

// What privileges are about: *.*, shop.*, a table or a routine.
struct Level {
  std::string kind = "TABLE";
  std::string database;  // Without quotes. Empty: all, or the current one.
  std::string object;    // Quoted, with its database. Empty: all.
};

Level ReadLevel(Parser& parser) {
  Level level;
  if (parser.Take(Word::kProcedure) || parser.Take(Word::kFunction)) level.kind = "ROUTINE";
  parser.Take(Word::kTable);
  if (parser.Take(Word::kStar)) {
    if (!parser.Take(Word::kDot, Word::kStar)) parser.Refuse("a privilege on *");
    return level;
  }
  const int location = parser.location();
  std::string name = parser.ReadName();
  if (!parser.Take(Word::kDot)) {
    level.object = QuoteIdentifier(name);
    return level;
  }
  if (parser.Take(Word::kStar)) {
    if (name.find('%') != name.npos) parser.Refuse("a pattern of databases", location);
    std::erase(name, '\\');  // `my\_shop`
  } else {
    level.object = QuoteQualifiedName({name, parser.ReadName()});
  }
  level.database = std::move(name);
  return level;
}

class Granter {
 public:
  Granter(Parser& parser, bool grants, const Privileges& privileges)
      : parser_(parser), grants_(grants), privileges_(privileges) {
    parser.Expect(grants ? Word::kTo : Word::kFrom);
    dialect::ReadList(parser, [&] {
      users_.push_back(QuoteIdentifier(accounts_.emplace_back(ReadUser(parser)).name));
    });
    with_option_ = grants && parser.Take(Word::kWith);
    if (with_option_) parser.Expect(Word::kGrant, Word::kOption);
  }

  std::string RequireUsers() const {
    return FailWhere("account IS NULL", RaiseOptions("42000", 1133),
                     "Can't find any matching row in the user table");
  }
  std::string RevokeEverything() const;
  std::string OnServer() const;
  std::string OnDatabase(const std::string& database) const;
  std::string OnObject(const Level& level) const;
  std::string Role(std::string_view role) const { return Statement(role, "ADMIN"); }

 private:
  std::string Statement(std::string_view what, std::string_view option = "GRANT") const {
    return fmt::format("{} {} {} {}{};", grants_ ? "GRANT" : "REVOKE", what,
                       grants_ ? "TO" : "FROM", fmt::join(users_, ", "),
                       with_option_ ? fmt::format(" WITH {} OPTION", option) : "");
  }
  std::string Ownership(const std::string& database) const;
  // Fails if the condition holds for a user, whose OID it calls `account`.
  std::string FailWhere(std::string_view condition, std::string_view options,
                        std::string_view message) const;
  // ALL is one right here, of which no part can be taken.
  std::string RefusePartOfAll(std::string_view has_all) const {
    return FailWhere(has_all, "ERRCODE = 'feature_not_supported'",
                     "REVOKE of a part of ALL PRIVILEGES is not supported: revoke ALL, then grant "
                     "what is to stay");
  }

  Parser& parser_;
  const bool grants_;
  const Privileges& privileges_;
  std::vector<ast::RoleName> accounts_;
  std::vector<std::string> users_;  // Their quoted names.
  bool with_option_ = false;
};

std::string Granter::FailWhere(std::string_view condition, std::string_view options,
                               std::string_view message) const {
  std::string script;
  for (const ast::RoleName& account : accounts_) {
    script += Block(fmt::format("account oid := {};", OidOfUser(account)),
                    fmt::format("IF {} THEN RAISE EXCEPTION USING {}, MESSAGE = {}; END IF;",
                                condition, options, QuoteLiteral(message)));
    script += ';';
  }
  return script;
}

std::string Granter::RevokeEverything() const {
  std::string script = OnServer();
  for (const ast::RoleName& account : accounts_) {
    script += Block(
        "owner text;",
        fmt::format("FOR owner IN SELECT pg_get_userbyid(roleid) FROM pg_catalog.pg_auth_members"
                    " WHERE member = {} AND pg_get_userbyid(roleid) LIKE '%.*' LOOP"
                    " EXECUTE format('REVOKE %I FROM %I', owner, {}); END LOOP;",
                    OidOfUser(account), QuoteLiteral(account.name)));
    script += ";" + RevokeAllScript(account, /*is_required=*/true) + ";";
  }
  return script;
}

std::string Granter::OnServer() const {
  std::string script;
  if (!grants_ && !privileges_.all) {
    script = RefusePartOfAll("(SELECT rolsuper FROM pg_catalog.pg_roles WHERE oid = account)");
  }
  if (privileges_.all) {
    for (const std::string& user : users_) {
      script += fmt::format("ALTER ROLE {} {}SUPERUSER;", user, grants_ ? "" : "NO");
    }
    if (grants_) return script;
  }
  const int writes =
      privileges_.Has("insert") + privileges_.Has("update") + privileges_.Has("delete");
  const bool is_more = privileges_.HasAny(kOfCreators) || privileges_.HasAny(kOfOwners) ||
                       privileges_.Has("execute") || writes % 3 != 0;
  if (is_more && !privileges_.all) parser_.Refuse("this choice of privileges on *.*");
  if (privileges_.Has("select")) script += Role("pg_read_all_data");
  if (writes > 0) script += Role("pg_write_all_data");
  if (privileges_.Has("process")) script += Role("pg_read_all_stats");
  return script;
}

// The role takes over what belongs to the database's owner. Routines keep their definers.
std::string Granter::Ownership(const std::string& database) const {
  const std::string role = database + ".*";
  const std::string is_there = fmt::format(
      "EXISTS (SELECT FROM pg_catalog.pg_roles WHERE rolname = {})", QuoteLiteral(role));
  const std::string membership = Role(QuoteIdentifier(role));
  if (!grants_) return Block("", fmt::format("IF {} THEN {} END IF;", is_there, membership)) + ";";
  return Block(
             "found record; former oid;",
             fmt::format(
                 "IF NOT {0} THEN CREATE ROLE {1}; END IF; {2}"
                 " SELECT nspowner INTO former FROM pg_catalog.pg_namespace WHERE nspname = {3};"
                 " IF former IS NULL THEN RETURN; END IF; ALTER SCHEMA {4} OWNER TO {1};"
                 " FOR found IN SELECT oid::regclass AS name FROM pg_catalog.pg_class"
                 " WHERE relnamespace = {5}::regnamespace AND relkind IN ('r', 'p', 'v', 'm') LOOP"
                 " EXECUTE format('ALTER TABLE %s OWNER TO %I', found.name, {6}); END LOOP;"
                 " GRANT EXECUTE ON ALL ROUTINES IN SCHEMA {4} TO {1};",
                 is_there, QuoteIdentifier(role), membership, QuoteLiteral(database),
                 QuoteIdentifier(database), QuoteLiteral(QuoteIdentifier(database)),
                 QuoteLiteral(role))) +
         ";";
}

// What is granted on a database goes for its later tables too.
std::string Granter::OnDatabase(const std::string& database) const {
  const std::string schema = QuoteIdentifier(database);
  std::string script;
  if (grants_ && privileges_.AreAnOwners()) return Ownership(database);
  if (privileges_.Has("process") && !privileges_.all) parser_.Refuse("PROCESS on a database");
  if (!grants_ && privileges_.AreAnOwners()) {
    script = Ownership(database);
  } else if (!grants_) {
    script =
        RefusePartOfAll(fmt::format("EXISTS (SELECT FROM pg_catalog.pg_auth_members"
                                    " WHERE member = account AND pg_get_userbyid(roleid) = {})",
                                    QuoteLiteral(database + ".*")));
  } else if (privileges_.HasAny(kOfOwners)) {
    script =
        Block("", "RAISE WARNING 'ALTER, DROP and INDEX come only with ALL on a database';") + ";";
  }
  if (grants_ || privileges_.all) script += Statement("USAGE ON SCHEMA " + schema);
  if (privileges_.HasAny(kOfCreators)) script += Statement("CREATE ON SCHEMA " + schema);
  const auto on_all = [&](const std::string& list, std::string_view kind) {
    script += Statement(fmt::format("{} ON ALL {} IN SCHEMA {}", list, kind, schema));
    script += fmt::format("ALTER DEFAULT PRIVILEGES IN SCHEMA {} {}", schema,
                          Statement(fmt::format("{} ON {}", list, kind)));
  };
  if (privileges_.HasAny(kOfTables)) on_all(privileges_.ForTables(), "TABLES");
  if (privileges_.Has("execute")) on_all("EXECUTE", "ROUTINES");
  return script;
}

std::string Granter::OnObject(const Level& level) const {
  const std::string list = level.kind == "TABLE" ? privileges_.ForTables() : "EXECUTE";
  if (list.empty() || (level.kind == "ROUTINE" && !privileges_.Has("execute"))) {
    parser_.Refuse("a privilege that only the owner has");
  }
  std::string script = Statement(fmt::format("{} ON {} {}", list, level.kind, level.object));
  if (!grants_ && level.kind == "TABLE") {
    return RefusePartOfAll(
               fmt::format("EXISTS (SELECT FROM pg_catalog.pg_class WHERE oid = {}::regclass"
                           " AND pg_has_role(account, relowner, 'USAGE')"
                           " AND account NOT IN (SELECT grantee FROM aclexplode(relacl)))",
                           QuoteLiteral(level.object))) +
           script;
  }
  if (!grants_) return script;
  const std::string schema =
      level.database.empty() ? "current_schema()" : QuoteLiteral(level.database);
  return script +
         Block("", fmt::format("EXECUTE format('GRANT USAGE ON SCHEMA %I TO %s', {}, {});", schema,
                               QuoteLiteral(fmt::format("{}", fmt::join(users_, ", ")))));
}

// GRANT reader TO app
bool BeginsRoles(Parser& parser) {
  return !parser.Is(TokenKind::kWord) || parser.IsAhead(Word::kTo) || parser.IsAhead(Word::kFrom);
}

std::string ReadPrivilegeScript(Parser& parser, bool grants) {
  Privileges privileges;
  privileges.all = parser.Take(Word::kAll);
  if (privileges.all) {
    parser.Take(Word::kPrivileges);
  } else {
    dialect::ReadList(parser, [&] { ReadPrivilege(parser, &privileges); });
  }
  if (!grants && privileges.all && parser.Take(Word::kComma)) {
    parser.Expect(Word::kGrant, Word::kOption);
    const Granter granter(parser, grants, privileges);
    return granter.RequireUsers() + granter.RevokeEverything();
  }
  const auto is_of_all = [](const std::string& name) {
    return name != "usage" && std::ranges::count(kOfAll, name) > 0;
  };
  if (!grants && !privileges.all && std::ranges::all_of(privileges.named, is_of_all)) {
    parser.Refuse("REVOKE of a privilege that every user has");
  }
  parser.Expect(Word::kOn);
  const Level level = ReadLevel(parser);
  if (privileges.has_columns && level.object.empty())
    parser.Refuse("a privilege on columns of all tables");
  const Granter granter(parser, grants, privileges);
  return granter.RequireUsers() + (!level.object.empty()     ? granter.OnObject(level)
                                   : !level.database.empty() ? granter.OnDatabase(level.database)
                                                             : granter.OnServer());
}

ast::StatementPtr ReadPrivilegeStatement(Parser& parser, bool grants) {
  auto series = Make<ast::SeriesStatement>(parser.location());
  series->commits = true;
  parser.Advance();
  std::string script;
  if (BeginsRoles(parser)) {
    const Privileges privileges;
    const std::string role = QuoteIdentifier(ReadUser(parser).name);
    const Granter granter(parser, grants, privileges);
    script = granter.RequireUsers() + granter.Role(role);
  } else {
    script = ReadPrivilegeScript(parser, grants);
  }
  if (!parser.has_failed()) AppendScript(parser, script, &series->parts);
  if (series->parts.empty()) series->parts.push_back(MakePerform(dialect::MakeNull(-1)));
  return series;
}

}  // namespace

ast::StatementPtr ReadGrant(Parser& parser) {
  return ReadPrivilegeStatement(parser, /*grants=*/true);
}
ast::StatementPtr ReadRevoke(Parser& parser) {
  return ReadPrivilegeStatement(parser, /*grants=*/false);
}

}  // namespace helios::sql::mysql
