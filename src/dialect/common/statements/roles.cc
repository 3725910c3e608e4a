// Snowflake's users and roles. A user is a role that can log in.
#include <algorithm>

#include "common/base/ascii.h"
#include "common/types/text.h"
#include "dialect/common/statements/definitions.h"

namespace helios::sql::dialect::warehouse {

namespace {

// The setting of the role that keeps the property; empty: there is none.
std::string SettingOfProperty(const std::string& property) {
  constexpr std::string_view kKept[] = {"rsa_public_key", "rsa_public_key_2", "display_name",
                                        "first_name",     "last_name",        "email"};
  if (property == "default_role") return "role";
  if (property == "default_warehouse") return "snowflake.warehouse";
  return std::ranges::count(kKept, property) > 0 ? "snowflake." + property : "";
}

ast::StatementPtr MakeAlterRole(const ast::RoleName& role, ast::Option option) {
  auto alter = std::make_unique<ast::AlterRoleStatement>();
  alter->role = role;
  alter->options.push_back(std::move(option));
  return alter;
}

// `is_set`: a value follows. Else the property is taken away.
void ReadRoleProperty(Parser& parser, const ast::RoleName& role, bool is_set, Series* series) {
  const int location = parser.location();
  const std::string property = AsciiLower(parser.ReadLabel());
  if (is_set) parser.Expect(Word::kEquals);
  const bool has_value = is_set && !parser.Take(Word::kNull);
  const bool is_text = parser.Is(TokenKind::kText);
  std::string value = has_value ? ReadValue(parser) : "";
  const std::string setting = SettingOfProperty(property);
  // A role is named as it is stored, and a warehouse as it is shown.
  if (property == "default_role" && is_text) value = AsciiLower(value);
  if (property == "default_warehouse") value = is_text ? AsciiUpper(value) : SwapCase(value);
  const bool is_true = EqualsIgnoringCase(value, "true");
  if (property == "password") {
    series->Add(MakeAlterRole(
        role, has_value ? MakeOption(property, value) : ast::Option{.name = property}));
  } else if (property == "disabled") {
    series->Add(MakeAlterRole(role, MakeFlagOption("canlogin", !is_true)));
  } else if (property == "comment" && !role.name.empty()) {
    AddComment(ast::ObjectType::kRole, ObjectNamed({role.name}), value, series);
  } else if (!setting.empty()) {
    auto alter = Make<ast::AlterSettingStatement>(location);
    alter->role = std::make_unique<ast::RoleName>(role);
    alter->set = MakeSet(setting, has_value ? std::optional(value) : std::nullopt);
    series->Add(std::move(alter));
  } else if (property != "must_change_password" || is_true) {
    parser.Refuse("the property " + AsciiUpper(property), location);
  }
}

void ReadRoleProperties(Parser& parser, const ast::RoleName& role, bool is_set, Series* series) {
  while (!AtStatementEnd(parser)) {
    ReadRoleProperty(parser, role, is_set, series);
    parser.Take(Word::kComma);
  }
}

}  // namespace

std::string ReadNewRoleName(Parser& parser) {
  std::string name = parser.ReadName();
  if (name == "public" || name == "none") {
    parser.Fail(Error(ErrorCode::kReservedName).Message("role name \"{}\" is reserved", name));
  }
  return name;
}

ast::StatementPtr ReadCreateRole(Parser& parser, const CreateWords& words) {
  const bool is_user = parser.Is(Word::kUser);
  parser.Advance();
  const bool if_not_exists = !words.or_replace && TakeIfNotExists(parser);
  auto create = Make<ast::CreateRoleStatement>(parser.location());
  create->form = is_user ? ast::RoleForm::kUser : ast::RoleForm::kRole;
  create->name = ReadNewRoleName(parser);
  const ast::RoleName role = RoleNamed(create->name);
  Series series(parser);
  if (words.or_replace) series.Add(MakeDropRole(role.name, /*if_exists=*/true));
  series.AddMain(std::move(create));
  series.set_skips_duplicate(if_not_exists);
  parser.Take(Word::kWith);
  ReadRoleProperties(parser, role, /*is_set=*/true, &series);
  return series.Take();
}

ast::StatementPtr ReadAlterRole(Parser& parser) {
  parser.Advance();
  if (parser.Is(Word::kIf)) parser.Refuse("ALTER of a user or role with IF EXISTS");
  const bool is_own = parser.Is(Word::kSet) || parser.Is("unset");
  const ast::RoleName role =
      is_own ? ast::RoleName{.role = ast::RoleKind::kSessionUser} : RoleNamed(parser.ReadName());
  Series series(parser);
  if (parser.Take(Word::kRename, Word::kTo)) {
    series.Add(MakeRename(ast::ObjectType::kRole, role.name, ReadNewRoleName(parser)));
    return series.Take();
  }
  const bool is_set = parser.Take(Word::kSet);
  if (!is_set && !parser.Take("unset")) return RefuseWord(parser, "ALTER of a user or role with");
  if (AtStatementEnd(parser)) parser.Fail();
  ReadRoleProperties(parser, role, is_set, &series);
  return series.Take();
}

}  // namespace helios::sql::dialect::warehouse
