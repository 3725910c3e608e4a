#include "sql/dialect/mysql/users.h"

#include "base/ascii.h"
#include "sql/deparse/deparse.h"
#include "sql/dialect/mysql/definitions.h"
#include "types/text.h"

namespace helios::sql::mysql {

namespace {

ast::Option MakeOption(const char* name, bool value) {
  ast::Option option;
  option.name = name;
  option.value_kind = ast::OptionValueKind::kBoolean;
  option.boolean = value;
  option.text = value ? "true" : "false";
  return option;
}

// IDENTIFIED WITH caching_sha2_password BY 'secret'
void ReadPassword(Parser& parser, std::vector<ast::Option>* options) {
  if (!parser.Take(Word::kIdentified)) return;
  if (parser.Take(Word::kWith)) {
    parser.ReadText();
    // A proof in MySQL's form is none in HeliosDB's.
    if (parser.Is(Word::kAs)) parser.Refuse("IDENTIFIED WITH ... AS");
  }
  if (!parser.Take(Word::kBy)) return;
  if (!parser.Is(TokenKind::kText)) parser.Fail();
  ast::Option& password = options->emplace_back();
  password.name = "password";
  password.value_kind = ast::OptionValueKind::kString;
  password.text = parser.ReadText();
}

// What else an account has in MySQL. The words for what every role has here may stand.
void ReadAccountOptions(Parser& parser, std::vector<ast::Option>* options) {
  if (parser.Take(Word::kRequire) && !parser.Take(Word::kNone)) {
    parser.Refuse("REQUIRE for a user");  // tls.mode says it for all.
  }
  while (parser.Take(Word::kPassword)) {
    parser.Expect(Word::kExpire);
    if (!parser.Take(Word::kNever) && !parser.Take(Word::kDefault)) {
      parser.Refuse("PASSWORD EXPIRE");
    }
  }
  if (!parser.Take(Word::kAccount)) return;
  const bool is_locked = parser.Take(Word::kLock);
  if (!is_locked) parser.Expect(Word::kUnlock);
  std::erase_if(*options, [](const ast::Option& option) { return option.name == "canlogin"; });
  options->push_back(MakeOption("canlogin", !is_locked));
}

// --- GRANT

struct PrivilegeWord {
  std::string_view written;
  std::string_view of_tables;   // PostgreSQL's for tables; empty: it has none.
  std::string_view of_schemas;  // And for schemas.
};
constexpr PrivilegeWord kPrivileges[] = {
    {"alter", "", ""},
    {"alter routine", "", ""},
    {"create", "", "CREATE"},
    {"create routine", "", "CREATE"},
    {"create temporary tables", "", ""},
    {"create view", "", "CREATE"},
    {"delete", "DELETE", ""},
    {"drop", "TRUNCATE", ""},
    {"event", "", ""},
    {"execute", "", ""},
    {"index", "", ""},
    {"insert", "INSERT", ""},
    {"lock tables", "", ""},
    {"references", "REFERENCES", ""},
    {"select", "SELECT", ""},
    {"show view", "", ""},
    {"trigger", "TRIGGER", ""},
    {"update", "UPDATE", ""},
};

struct Privileges {
  bool all = false;
  std::vector<std::string_view> of_tables, of_schemas;

  std::string ForTables() const {
    if (all) return "ALL";
    std::string list;
    for (const std::string_view privilege : of_tables) {
      if (!list.empty()) list += ", ";
      list += privilege;
    }
    return list;
  }
  std::string ForSchemas() const {
    if (all) return "ALL";
    return of_schemas.empty() ? "USAGE" : "USAGE, CREATE";
  }
};

Privileges ReadPrivileges(Parser& parser) {
  Privileges privileges;
  if (parser.Take(Word::kAll)) {
    parser.Take(Word::kPrivileges);
    privileges.all = true;
    return privileges;
  }
  dialect::ReadList(parser, [&] {
    const int location = parser.location();
    std::string written;
    while (!parser.AtEnd() && !parser.Is(Word::kComma) && !parser.Is(Word::kOn)) {
      if (parser.Is(Word::kLeftParen)) parser.Refuse("privileges on columns");
      if (!written.empty()) written += ' ';
      written += AsciiLower(parser.token().text);
      parser.Advance();
    }
    if (written == "usage") return;
    const auto* const found =
        std::ranges::lower_bound(kPrivileges, written, {}, &PrivilegeWord::written);
    if (found == std::end(kPrivileges) || found->written != written) {
      parser.Refuse("privilege " + AsciiUpper(written), location);
      return;
    }
    if (!found->of_tables.empty()) privileges.of_tables.push_back(found->of_tables);
    if (!found->of_schemas.empty()) privileges.of_schemas.push_back(found->of_schemas);
  });
  return privileges;
}

// What privileges are about: shop.*, or one table.
struct Level {
  std::string schema, table;  // Quoted. Empty: the current one, and all tables.
};

Level ReadLevel(Parser& parser) {
  Level level;
  parser.Take(Word::kTable);
  if (parser.Is(Word::kStar)) {
    parser.Refuse(parser.IsAhead(Word::kDot) ? "a privilege on *.*" : "a privilege on *");
    return level;
  }
  level.schema = QuoteIdentifier(parser.ReadName());
  if (!parser.Take(Word::kDot)) {
    level.table = std::move(level.schema);
    level.schema.clear();
  } else if (!parser.Take(Word::kStar)) {
    level.table = level.schema + "." + QuoteIdentifier(parser.ReadName());
  }
  return level;
}

std::string ReadUsers(Parser& parser) {
  std::string users;
  dialect::ReadList(parser, [&] {
    if (!users.empty()) users += ", ";
    users += QuoteIdentifier(ReadUser(parser));
  });
  return users;
}

// What is granted on a database goes for its later tables too.
std::string GrantScript(const Privileges& privileges, const Level& level, std::string_view users,
                        bool grants, bool with_option) {
  const std::string verb = grants ? "GRANT" : "REVOKE";
  const std::string to = fmt::format("{} {}{}", grants ? "TO" : "FROM", users,
                                     with_option ? " WITH GRANT OPTION" : "");
  const std::string tables = privileges.ForTables();
  if (!level.table.empty()) return fmt::format("{} {} ON {} {}", verb, tables, level.table, to);
  std::string script =
      fmt::format("{} {} ON SCHEMA {} {};", verb, privileges.ForSchemas(), level.schema, to);
  if (tables.empty()) return script;
  script += fmt::format("{} {} ON ALL TABLES IN SCHEMA {} {};", verb, tables, level.schema, to);
  script += fmt::format("ALTER DEFAULT PRIVILEGES IN SCHEMA {} {} {} ON TABLES {};", level.schema,
                        verb, tables, to);
  return script;
}

ast::StatementPtr ReadPrivilegeStatement(Parser& parser, bool grants) {
  auto series = Make<ast::SeriesStatement>(parser.location());
  series->commits = true;
  parser.Advance();
  const Privileges privileges = ReadPrivileges(parser);
  parser.Expect(Word::kOn);
  const Level level = ReadLevel(parser);
  parser.Expect(grants ? Word::kTo : Word::kFrom);
  const std::string users = ReadUsers(parser);
  const bool with_option = grants && parser.Take(Word::kWith);
  if (with_option) {
    parser.Expect(Word::kGrant);
    parser.Expect(Word::kOption);
  }
  if (parser.has_failed()) return series;
  if (!level.table.empty() && privileges.ForTables().empty()) {
    parser.Refuse("a privilege on a table that only its owner has");
  }
  AppendScript(parser, GrantScript(privileges, level, users, grants, with_option), &series->parts);
  return series;
}

}  // namespace

std::string ReadUser(Parser& parser) {
  const int location = parser.location();
  if (parser.Take(Word::kCurrentUser)) {
    if (parser.Take(Word::kLeftParen)) parser.Expect(Word::kRightParen);
    parser.Refuse("CURRENT_USER here", location);
    return "";
  }
  std::string name = parser.ReadText();
  // The lexer reads @'%' and @localhost as a variable.
  if (!parser.Is(TokenKind::kVariable)) return name;
  if (parser.token().value != "%") parser.Refuse("a user of some hosts alone");
  parser.Advance();
  return name;
}

void TakeDefiner(Parser& parser) {
  if (!parser.Take(Word::kDefiner)) return;
  parser.Expect(Word::kEquals);
  if (parser.Take(Word::kCurrentUser)) {
    if (parser.Take(Word::kLeftParen)) parser.Expect(Word::kRightParen);
    return;
  }
  // Dumps name who made an object on another server.
  parser.ReadText();
  if (parser.Is(TokenKind::kVariable)) parser.Advance();
}

ast::StatementPtr ReadCreateUser(Parser& parser) {
  const bool may_log_in = parser.Is(Word::kUser);
  auto series = Make<ast::SeriesStatement>(parser.location());
  series->commits = true;
  parser.Advance();
  const bool if_not_exists = parser.Take(Word::kIf);
  if (if_not_exists) parser.Expect(Word::kNot, Word::kExists);
  dialect::ReadList(parser, [&] {
    auto create = Make<ast::CreateRoleStatement>(parser.location());
    create->if_not_exists = if_not_exists;
    create->name = ReadUser(parser);
    create->options.push_back(MakeOption("canlogin", may_log_in));
    ReadPassword(parser, &create->options);
    ReadAccountOptions(parser, &create->options);
    series->parts.push_back(std::move(create));
  });
  return series;
}

ast::StatementPtr ReadAlterUser(Parser& parser) {
  auto series = Make<ast::SeriesStatement>(parser.location());
  series->commits = true;
  parser.Advance();
  dialect::ReadList(parser, [&] {
    auto alter = Make<ast::AlterRoleStatement>(parser.location());
    alter->role.name = ReadUser(parser);
    ReadPassword(parser, &alter->options);
    ReadAccountOptions(parser, &alter->options);
    if (alter->options.empty()) parser.Fail();
    series->parts.push_back(std::move(alter));
  });
  return series;
}

ast::StatementPtr ReadDropUser(Parser& parser) {
  auto series = Make<ast::SeriesStatement>(parser.location());
  series->commits = true;
  parser.Advance();
  auto drop = Make<ast::DropRoleStatement>(series->location);
  if (parser.Take(Word::kIf)) {
    parser.Expect(Word::kExists);
    drop->if_exists = true;
  }
  dialect::ReadList(parser, [&] { drop->roles.emplace_back().name = ReadUser(parser); });
  series->parts.push_back(std::move(drop));
  return series;
}

ast::StatementPtr ReadGrant(Parser& parser) {
  return ReadPrivilegeStatement(parser, /*grants=*/true);
}
ast::StatementPtr ReadRevoke(Parser& parser) {
  return ReadPrivilegeStatement(parser, /*grants=*/false);
}

}  // namespace helios::sql::mysql
