// GRANT and REVOKE, as PostgreSQL's privileges.
#include <algorithm>

#include "common/base/ascii.h"
#include "dialect/common/statements/definitions.h"
#include "query/sql/ast/util.h"

namespace helios::sql::dialect::warehouse {

namespace {

using enum ast::ObjectType;

// What privileges are about.
struct Securable {
  ast::ObjectType kind = kNone;  // kNone: a warehouse.
  ast::ObjectName object;        // With `is_all` or `is_future` the schema.
  bool is_all = false;
  bool is_future = false;
  ast::GrantStatement::Relations relations = ast::GrantStatement::Relations::kAll;
};

struct PrivilegeWords {
  ast::ObjectType kind;
  std::string_view written, stored;
};
constexpr PrivilegeWords kPrivilegeWords[] = {
    {kTable, "select", "select"},           {kTable, "insert", "insert"},
    {kTable, "update", "update"},           {kTable, "delete", "delete"},
    {kTable, "truncate", "truncate"},       {kTable, "references", "references"},
    {kTable, "modify", "insert"},           {kTable, "modify", "update"},
    {kTable, "modify", "delete"},           {kTable, "modify", "truncate"},
    {kSequence, "usage", "usage"},          {kFunction, "usage", "execute"},
    {kFunction, "execute", "execute"},      {kSchema, "usage", "usage"},
    {kSchema, "use schema", "usage"},       {kSchema, "create table", "create"},
    {kSchema, "create view", "create"},     {kSchema, "create sequence", "create"},
    {kSchema, "create function", "create"}, {kDatabase, "usage", "connect"},
    {kDatabase, "use catalog", "connect"},  {kDatabase, "create schema", "create"}};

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
    on->kind = kTable;
    on->relations = is_views ? kViews : kTables;
  } else if (parser.Take("sequences")) {
    on->kind = kSequence;
  } else if (parser.Take("functions")) {
    on->kind = kFunction;
  } else {
    RefuseWord(parser, "a privilege on");
  }
  parser.Expect(Word::kIn);
  if (!parser.Take(Word::kSchema)) RefuseWord(parser, "a privilege on all objects of a");
  const SchemaName schema = ReadSchemaName(parser, system);
  series->RequireDatabase(schema.database);
  on->object.names = {schema.name};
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
    on = {kSchema, ObjectNamed({schema.name})};
  } else if (parser.Take(Word::kDatabase) || parser.Take("catalog")) {
    on = {kDatabase, ObjectNamed({ReadDatabaseName(parser, system)})};
  } else if (parser.Take(Word::kFunction)) {
    on = {kFunction, ReadFunctionName(parser, system, series)};
  } else if (system.is_snowflake && parser.Take("warehouse")) {
    parser.ReadName();
  } else {
    const bool is_sequence = system.is_snowflake && parser.Take("sequence");
    const bool has_word = is_sequence || parser.Take(Word::kTable) || parser.Take(Word::kView);
    const bool is_name =
        parser.IsAhead(Word::kDot) || parser.IsAhead(Word::kTo) || parser.IsAhead(Word::kFrom);
    if (!has_word && (!is_name || parser.Is("account") || parser.Is("metastore"))) {
      RefuseWord(parser, "a privilege on");
    }
    on = {is_sequence ? kSequence : kTable, ObjectNamed(NamesOf(ReadObjectName(parser, system)))};
  }
  return on;
}

ast::RoleName ReadGrantee(Parser& parser, const System& system) {
  if (system.is_snowflake && !parser.Take(Word::kRole)) parser.Take(Word::kUser);
  const std::string name = parser.ReadName();
  return RoleNamed(!system.is_snowflake && name == "account users" ? "public" : name);
}

// `model` has who gets or loses them, and how. No privileges: all.
void AddGrant(const ast::GrantStatement& model, const std::vector<ast::Privilege>& privileges,
              const Securable& on, Series* series) {
  const auto make = [&](ast::GrantTarget target) {
    std::unique_ptr<ast::GrantStatement> grant(
        &ast::As<ast::GrantStatement>(*ast::Clone(model).release()));
    grant->target = target;
    grant->object_type = on.kind;
    grant->privileges = privileges;
    grant->relations = on.relations;
    return grant;
  };
  if (on.is_future) {
    auto later = std::make_unique<ast::AlterDefaultPrivilegesStatement>();
    later->schemas = on.object.names;
    later->action = make(ast::GrantTarget::kDefaults);
    series->AddMain(std::move(later));
  }
  if (on.is_future && !on.is_all) return;
  auto grant = make(on.is_all ? ast::GrantTarget::kAllInSchema : ast::GrantTarget::kObjects);
  ast::ObjectName& object = grant->objects.emplace_back(ObjectNamed(on.object.names));
  object.has_args = on.object.has_args;
  for (const auto& argument : on.object.args) {
    object.args.emplace_back().type = ast::Clone(argument.type);
  }
  series->AddMain(std::move(grant));
}

// False: the object has no such privilege here.
bool AddPrivilege(const System& system, const ast::GrantStatement& model, const std::string& name,
                  const Securable& on, Series* series) {
  // A privilege on Databricks' schema holds for its tables too, also for later ones.
  const bool is_inherited = !system.is_snowflake && on.kind == kSchema &&
                            (name == "select" || name == "modify" || name == "all");
  if (is_inherited) {
    const Securable tables{kTable, ObjectNamed(on.object.names), true, true};
    AddPrivilege(system, model, name, tables, series);
  }
  std::vector<ast::Privilege> privileges;
  for (const PrivilegeWords& known : kPrivilegeWords) {
    if (known.kind != on.kind || known.written != name) continue;
    privileges.push_back({.name = std::string(known.stored)});
  }
  if (privileges.empty() && name != "all") return is_inherited;
  AddGrant(model, privileges, on, series);
  return true;
}

// Behind ROLE.
ast::StatementPtr ReadRoleGrant(Parser& parser, const System& system, bool grants) {
  auto grant = Make<ast::GrantRoleStatement>(parser.location());
  grant->grant = grants;
  ReadList(parser, [&] { grant->roles.push_back(parser.ReadName()); });
  parser.Expect(grants ? Word::kTo : Word::kFrom);
  grant->grantees.push_back(ReadGrantee(parser, system));
  Series series(parser);
  series.Add(std::move(grant));
  return series.Take();
}

}  // namespace

ast::StatementPtr ReadGrant(Parser& parser, const System& system) {
  const int location = parser.location();
  const bool grants = parser.Is(Word::kGrant);
  parser.Advance();
  if (system.is_snowflake && parser.Take(Word::kRole)) return ReadRoleGrant(parser, system, grants);
  ast::GrantStatement model;
  model.grant = grants;
  if (!grants && TakeWords(parser, "grant", "option")) {
    parser.Expect(Word::kFor);
    model.grant_option = true;
  }
  const ast::NameList privileges = ReadPrivilegeNames(parser);
  parser.Expect(Word::kOn);
  Series series(parser);
  Securable on = ReadSecurable(parser, system, &series);
  parser.Expect(grants ? Word::kTo : Word::kFrom);
  model.grantees = {ReadGrantee(parser, system)};
  if (grants && TakeWords(parser, "with", "grant")) {
    parser.Expect(Word::kOption);
    model.grant_option = true;
  }
  if (!grants && !parser.Take(Word::kRestrict) && parser.Take(Word::kCascade)) {
    model.behavior = ast::DropBehavior::kCascade;
  }
  if (on.kind == kNone) {
    // Every role may name every warehouse. So nobody must believe that this keeps one out.
    if (!grants) parser.Refuse("REVOKE on a warehouse", location);
    return series.Take();
  }
  if (grants && privileges == ast::NameList{"ownership"} && !on.is_all && !on.is_future) {
    if (TakeWords(parser, "copy", "current")) parser.Expect("grants");
    if (parser.Is(Word::kRevoke)) parser.Refuse("REVOKE CURRENT GRANTS");
    series.AddMain(MakeChangeOwner(on.kind, std::move(on.object), model.grantees[0]));
    return series.Take();
  }
  for (const std::string& name : privileges) {
    if (AddPrivilege(system, model, name, on, &series)) continue;
    parser.Refuse(fmt::format("the privilege {} on this kind of object", AsciiUpper(name)),
                  location);
  }
  return series.Take();
}

}  // namespace helios::sql::dialect::warehouse
