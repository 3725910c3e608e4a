#include "dialect/mysql/parser/users.h"

#include "dialect/mysql/parser/definitions.h"
#include "query/session/access/account_hosts.h"
#include "query/sql/derivation.h"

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

// Where that is not possible, DROP ROLE says what is in the way.
ast::StatementPtr MakeRevokeBeforeDrop(const ast::RoleName& user) {
  return MakeDerived("REVOKE", [user](DerivationHost& host) {
    if (!host.FindRole(user).ok()) return Status::Ok();
    Status revoked = host.Try(*MakeRevokeAll(user));
    const bool is_refused = revoked.Is(ErrorCode::kInsufficientPrivilege) ||
                            revoked.Is(ErrorCode::kFeatureNotSupported);
    return is_refused ? Status::Ok() : std::move(revoked);
  });
}

}  // namespace

ast::StatementPtr MakeRevokeAll(const ast::RoleName& user) {
  auto revoke = std::make_unique<ast::DropOwnedStatement>();
  revoke->roles = {user};
  revoke->refuses_owners = true;
  return revoke;
}

ast::RoleName ReadUser(Parser& parser) {
  const int location = parser.location();
  if (parser.Take(Word::kCurrentUser)) {
    if (parser.Take(Word::kLeftParen)) parser.Expect(Word::kRightParen);
    parser.Refuse("CURRENT_USER here", location);
    return {};
  }
  ast::RoleName name{.name = parser.ReadText()};
  // The lexer reads @'%' and @localhost as a variable.
  if (!parser.Is(TokenKind::kVariable)) return name;
  const std::string& host = parser.token().value;
  const bool is_own = host == "localhost" || host == "127.0.0.1" || host == "::1";
  if (!compute::IsAccountHost(host)) parser.Refuse("a host by its name");
  name.host = is_own ? "localhost" : host;
  parser.Advance();
  return name;
}

std::string ReadDefiner(Parser& parser) {
  if (!parser.Take(Word::kDefiner)) return "";
  parser.Expect(Word::kEquals);
  if (parser.Take(Word::kCurrentUser)) {
    if (parser.Take(Word::kLeftParen)) parser.Expect(Word::kRightParen);
    return "";
  }
  std::string name = parser.ReadText();
  if (parser.Is(TokenKind::kVariable)) parser.Advance();
  return name;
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
    const ast::RoleName user = ReadUser(parser);
    create->name = user.name;
    create->options.push_back(MakeOption("canlogin", may_log_in));
    ReadPassword(parser, &create->options);
    ReadAccountOptions(parser, &create->options);
    auto steps = Make<ast::SeriesStatement>(create->location);
    steps->may_end_early = if_not_exists;
    steps->parts.push_back(std::move(create));
    if (!user.host.empty() && user.host != "%") {
      auto local = Make<ast::AlterSettingStatement>(-1);
      local->role = std::make_unique<ast::RoleName>(ast::RoleName{.name = user.name});
      local->set = dialect::MakeSet("mysql.host", user.host);
      steps->parts.push_back(std::move(local));
    }
    series->parts.push_back(std::move(steps));
  });
  return series;
}

ast::StatementPtr ReadAlterUser(Parser& parser) {
  auto series = Make<ast::SeriesStatement>(parser.location());
  series->commits = true;
  parser.Advance();
  const bool if_exists = TakeIfExists(parser);
  dialect::ReadList(parser, [&] {
    auto alter = Make<ast::AlterRoleStatement>(parser.location());
    alter->if_exists = if_exists;
    alter->role = ReadUser(parser);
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
  dialect::ReadList(parser, [&] {
    const ast::RoleName& user = drop->roles.emplace_back(ReadUser(parser));
    series->parts.push_back(MakeRevokeBeforeDrop(user));
  });
  series->main = series->parts.size();
  series->parts.push_back(std::move(drop));
  return series;
}

}  // namespace helios::sql::mysql
