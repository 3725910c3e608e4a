// GRANT and REVOKE. MySQL's privileges that change definitions are those of an owner here: the role
// `shop.*` owns the database `shop` and its tables, and ALL on `shop`.* makes a user its member.
#include <set>

#include "common/base/ascii.h"
#include "dialect/mysql/errors/errors.h"
#include "dialect/mysql/parser/definitions.h"
#include "dialect/mysql/parser/users.h"
#include "query/session/access/privileges.h"
#include "query/sql/ast/util.h"
#include "query/sql/derivation.h"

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
  std::vector<ast::Privilege> of_tables;  // Empty with `all`.

  bool Has(std::string_view name) const { return all || named.contains(name); }
  bool HasAny(std::span<const std::string_view> names) const {
    return std::ranges::any_of(names, [this](std::string_view name) { return Has(name); });
  }
  // An owner can do no more.
  bool AreAnOwners() const {
    return Has("select") && Has("insert") && Has("update") && Has("delete") && Has("create") &&
           Has("drop") && Has("alter");
  }
};

void ReadPrivilege(Parser& parser, Privileges* privileges) {
  const int location = parser.location();
  std::string name;
  while (parser.Is(TokenKind::kWord) && !parser.Is(Word::kOn)) {
    name += (name.empty() ? "" : " ") + AsciiLower(parser.token().text);
    parser.Advance();
  }
  const ast::NameList columns = parser.ReadOptionalNameList();
  const auto is_among = [&](std::span<const std::string_view> names) {
    return std::ranges::count(names, name) != 0;
  };
  privileges->has_columns |= !columns.empty();
  if (is_among(kOfTables)) {
    privileges->of_tables.push_back({name, columns});
  } else if (!is_among(kOfCreators) && !is_among(kOfOwners) && !is_among(kOfAll) &&
             name != "execute" && name != "process") {
    name.empty() ? parser.Fail() : parser.Refuse("privilege " + AsciiUpper(name), location);
  }
  privileges->named.insert(std::move(name));
}

// What privileges are about: *.*, shop.*, a table or a routine.
struct Level {
  ast::ObjectType kind = ast::ObjectType::kTable;
  std::string database;  //  Empty: all, or the current one.
  ast::NameList object;  // With its database. Empty: all.
};

Level ReadLevel(Parser& parser) {
  Level level;
  if (parser.Take(Word::kProcedure) || parser.Take(Word::kFunction)) {
    level.kind = ast::ObjectType::kRoutine;
  }
  parser.Take(Word::kTable);
  if (parser.Take(Word::kStar)) {
    if (!parser.Take(Word::kDot, Word::kStar)) parser.Refuse("a privilege on *");
    return level;
  }
  const int location = parser.location();
  std::string name = parser.ReadName();
  if (!parser.Take(Word::kDot)) {
    level.object = {name};
    return level;
  }
  if (parser.Take(Word::kStar)) {
    if (name.find('%') != name.npos) parser.Refuse("a pattern of databases", location);
    std::erase(name, '\\');  // `my\_shop`
  } else {
    level.object = {name, parser.ReadName()};
  }
  level.database = std::move(name);
  return level;
}

constexpr std::string_view kOwnerRoleSuffix = ".*";

std::string OwnerRoleOf(const std::string& database) {
  return database + std::string(kOwnerRoleSuffix);
}

// Who gets or loses something.
struct Grantees {
  bool grants = true;
  std::vector<ast::RoleName> users;
  bool with_option = false;

  ast::StatementPtr Role(const std::string& role) const {
    auto grant = std::make_unique<ast::GrantRoleStatement>();
    grant->grant = grants;
    grant->roles = {role};
    grant->grantees = users;
    grant->admin_option = with_option;
    return grant;
  }

  std::unique_ptr<ast::GrantStatement> On(
      ast::ObjectType type, ast::NameList object, std::vector<ast::Privilege> privileges,
      ast::GrantTarget target = ast::GrantTarget::kObjects) const {
    auto grant = std::make_unique<ast::GrantStatement>();
    grant->grant = grants;
    grant->target = target;
    grant->object_type = type;
    if (!object.empty()) grant->objects.push_back(dialect::ObjectNamed(std::move(object)));
    grant->privileges = std::move(privileges);
    grant->grantees = users;
    grant->grant_option = with_option;
    return grant;
  }
};

// ALL is one right here, of which no part can be taken.
Status RefusePartOfAll(bool has_all) {
  if (!has_all) return Status::Ok();
  return Error(ErrorCode::kFeatureNotSupported)
      .Message(
          "REVOKE of a part of ALL PRIVILEGES is not supported: revoke ALL, then grant what is to "
          "stay");
}

// The role takes over what belongs to the database's owner. Routines keep their definers.
Status ShareOwnership(DerivationHost& host, const Grantees& grantees, const std::string& database) {
  const ast::RoleName role = {.name = OwnerRoleOf(database)};
  if (host.snapshot().FindRole(role.name) == nullptr) {
    if (!grantees.grants) return Status::Ok();
    auto create = std::make_unique<ast::CreateRoleStatement>();
    create->name = role.name;
    HELIOS_TRY(host.Run(std::move(create)));
  }
  HELIOS_TRY(host.Run(grantees.Role(role.name)));
  const catalog::Schema* const schema = host.snapshot().FindSchema(database);
  if (!grantees.grants || schema == nullptr) return Status::Ok();
  HELIOS_TRY(host.Run(
      dialect::MakeChangeOwner(ast::ObjectType::kSchema, dialect::ObjectNamed({database}), role)));
  const catalog::Snapshot& snapshot = host.snapshot();
  for (const catalog::Object* const object : snapshot.ObjectsIn(schema->oid)) {
    const catalog::Table* const table = snapshot.FindTable(object->oid);
    if (table == nullptr || table->table_kind == catalog::TableKind::kForeign) continue;
    HELIOS_TRY(host.Run(dialect::MakeChangeOwner(
        ast::ObjectType::kTable, dialect::ObjectNamed({database, table->name}), role)));
  }
  return host.Run(Grantees{.users = {role}}.On(ast::ObjectType::kRoutine, {database}, {{"execute"}},
                                               ast::GrantTarget::kAllInSchema));
}

// Reads the users, and adds the parts of the statement to a series.
//
// Thread safety: none. Lifetime: what it is made of outlives it.
class Granter {
 public:
  Granter(Parser& parser, bool grants, const Privileges& privileges, ast::SeriesStatement* series)
      : parser_(parser), privileges_(privileges), series_(*series), to_{.grants = grants} {
    parser.Expect(grants ? Word::kTo : Word::kFrom);
    dialect::ReadList(parser, [&] { to_.users.push_back(ReadUser(parser)); });
    to_.with_option = grants && parser.Take(Word::kWith);
    if (to_.with_option) parser.Expect(Word::kGrant, Word::kOption);
    ForEachUser([](DerivationHost&, const catalog::Role&) { return Status::Ok(); });
  }

  void RevokeEverything();
  void OnServer();
  void OnDatabase(const std::string& database);
  void OnObject(const Level& level);
  void OnRole(const std::string& role) { Add(to_.Role(role)); }

 private:
  void Add(ast::StatementPtr part) { series_.parts.push_back(std::move(part)); }
  void Derive(ast::Derivation::Steps steps) {
    Add(MakeDerived(to_.grants ? "GRANT" : "REVOKE", std::move(steps)));
  }
  // 1133 if one of them is not there.
  void ForEachUser(std::function<Status(DerivationHost&, const catalog::Role&)> step) {
    Derive([users = to_.users, step = std::move(step)](DerivationHost& host) -> Status {
      for (const ast::RoleName& name : users) {
        const Result<const catalog::Role*> user = host.FindRole(name);
        if (!user.ok()) {
          return Signaled("42000", 1133, "Can't find any matching row in the user table");
        }
        HELIOS_TRY(step(host, **user));
      }
      return Status::Ok();
    });
  }
  // What is granted on a database goes for its later objects too.
  void OnAllIn(const std::string& database, ast::ObjectType type,
               const std::vector<ast::Privilege>& privileges) {
    Add(to_.On(type, {database}, privileges, ast::GrantTarget::kAllInSchema));
    auto later = std::make_unique<ast::AlterDefaultPrivilegesStatement>();
    later->schemas = {database};
    later->action = to_.On(type == ast::ObjectType::kRoutine ? ast::ObjectType::kFunction : type,
                           {}, privileges, ast::GrantTarget::kDefaults);
    Add(std::move(later));
  }

  Parser& parser_;
  const Privileges& privileges_;
  ast::SeriesStatement& series_;
  Grantees to_;
};

void Granter::RevokeEverything() {
  OnServer();
  ForEachUser([](DerivationHost& host, const catalog::Role& user) -> Status {
    const Grantees from = {.grants = false, .users = {{.name = user.name}}};
    for (const Oid oid : user.member_of) {
      const catalog::Role* const role = host.snapshot().FindRole(oid);
      if (role != nullptr && role->name.ends_with(kOwnerRoleSuffix)) {
        HELIOS_TRY(host.Run(from.Role(role->name)));
      }
    }
    return host.Run(MakeRevokeAll(from.users[0]));
  });
}

void Granter::OnServer() {
  if (privileges_.all) {
    for (const ast::RoleName& user : to_.users) {
      auto alter = std::make_unique<ast::AlterRoleStatement>();
      alter->role = user;
      alter->options = {dialect::MakeFlagOption("superuser", to_.grants)};
      Add(std::move(alter));
    }
    if (to_.grants) return;
  } else if (!to_.grants) {
    ForEachUser(
        [](DerivationHost&, const catalog::Role& user) { return RefusePartOfAll(user.superuser); });
  }
  const int writes =
      privileges_.Has("insert") + privileges_.Has("update") + privileges_.Has("delete");
  const bool is_more = privileges_.HasAny(kOfCreators) || privileges_.HasAny(kOfOwners) ||
                       privileges_.Has("execute") || writes % 3 != 0;
  if (is_more && !privileges_.all) parser_.Refuse("this choice of privileges on *.*");
  if (privileges_.Has("select")) OnRole("pg_read_all_data");
  if (writes > 0) OnRole("pg_write_all_data");
  if (privileges_.Has("process")) OnRole("pg_read_all_stats");
}

void Granter::OnDatabase(const std::string& database) {
  if (privileges_.AreAnOwners()) {
    Derive(
        [to = to_, database](DerivationHost& host) { return ShareOwnership(host, to, database); });
    if (to_.grants) return;
  } else if (!to_.grants) {
    ForEachUser([database](DerivationHost& host, const catalog::Role& user) {
      const catalog::Role* const owner = host.snapshot().FindRole(OwnerRoleOf(database));
      return RefusePartOfAll(owner != nullptr &&
                             std::ranges::count(user.member_of, owner->oid) != 0);
    });
  } else if (privileges_.HasAny(kOfOwners)) {
    Derive([](DerivationHost& host) {
      host.Warn("ALTER, DROP and INDEX come only with ALL on a database");
      return Status::Ok();
    });
  }
  if (privileges_.Has("process") && !privileges_.all) parser_.Refuse("PROCESS on a database");
  using enum ast::ObjectType;
  if (to_.grants || privileges_.all) Add(to_.On(ast::ObjectType::kSchema, {database}, {{"usage"}}));
  if (privileges_.HasAny(kOfCreators))
    Add(to_.On(ast::ObjectType::kSchema, {database}, {{"create"}}));
  if (privileges_.HasAny(kOfTables)) OnAllIn(database, kTable, privileges_.of_tables);
  if (privileges_.Has("execute")) OnAllIn(database, kRoutine, {{"execute"}});
}

void Granter::OnObject(const Level& level) {
  const bool is_table = level.kind == ast::ObjectType::kTable;
  if (is_table ? !privileges_.HasAny(kOfTables) : !privileges_.Has("execute")) {
    parser_.Refuse("a privilege that only the owner has");
  }
  if (!to_.grants && is_table) {
    ForEachUser([name = dialect::RelationNamed(level.object)](DerivationHost& host,
                                                              const catalog::Role& user) -> Status {
      HELIOS_TRY(const catalog::Table* const table, host.FindTable(name));
      return RefusePartOfAll(table != nullptr &&
                             compute::IsOwner(host.snapshot(), user.oid, *table) &&
                             std::ranges::count(table->acl.value_or(catalog::Acl()), user.oid,
                                                &catalog::AclEntry::grantee) == 0);
    });
  }
  Add(to_.On(level.kind, level.object,
             is_table ? privileges_.of_tables : std::vector<ast::Privilege>{{"execute"}}));
  if (!to_.grants) return;
  Derive([to = Grantees{.users = to_.users},
          database = level.database](DerivationHost& host) -> Status {
    std::string name = database;
    if (name.empty()) {
      HELIOS_TRY(const catalog::Schema* const current, host.CurrentSchema());
      name = current->name;
    }
    return host.Run(to.On(ast::ObjectType::kSchema, {name}, {{"usage"}}));
  });
}

// GRANT reader TO app
bool BeginsRoles(Parser& parser) {
  return !parser.Is(TokenKind::kWord) || parser.IsAhead(Word::kTo) || parser.IsAhead(Word::kFrom);
}

void ReadPrivileges(Parser& parser, bool grants, ast::SeriesStatement* series) {
  Privileges privileges;
  privileges.all = parser.Take(Word::kAll);
  if (privileges.all) {
    parser.Take(Word::kPrivileges);
  } else {
    dialect::ReadList(parser, [&] { ReadPrivilege(parser, &privileges); });
  }
  if (!grants && privileges.all && parser.Take(Word::kComma)) {
    parser.Expect(Word::kGrant, Word::kOption);
    Granter(parser, grants, privileges, series).RevokeEverything();
    return;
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
  Granter granter(parser, grants, privileges, series);
  if (!level.object.empty()) {
    granter.OnObject(level);
  } else if (!level.database.empty()) {
    granter.OnDatabase(level.database);
  } else {
    granter.OnServer();
  }
}

ast::StatementPtr ReadPrivilegeStatement(Parser& parser, bool grants) {
  auto series = Make<ast::SeriesStatement>(parser.location());
  series->commits = true;
  parser.Advance();
  if (BeginsRoles(parser)) {
    const std::string role = ReadUser(parser).name;
    Granter(parser, grants, {}, series.get()).OnRole(role);
  } else {
    ReadPrivileges(parser, grants, series.get());
  }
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
