#include "dialect/snowflake/statements/context.h"

#include <algorithm>

#include "common/base/ascii.h"
#include "common/base/error_reasons.h"
#include "common/types/text.h"
#include "dialect/snowflake/statements/options.h"

namespace helios::protocol::snowflake {
namespace {

constexpr std::string_view kContextSettings[] = {"role", "search_path", "snowflake.warehouse",
                                                 "TimeZone", "lock_timeout"};

// Parameters that change what expressions mean. The rules read them as settings.
constexpr std::string_view kBoundParameters[] = {
    "DATE_OUTPUT_FORMAT",          "TIME_OUTPUT_FORMAT",
    "TIMESTAMP_LTZ_OUTPUT_FORMAT", "TIMESTAMP_NTZ_OUTPUT_FORMAT",
    "TIMESTAMP_OUTPUT_FORMAT",     "TIMESTAMP_TZ_OUTPUT_FORMAT",
    "WEEK_OF_YEAR_POLICY",         "WEEK_START"};

std::string SettingOf(std::string_view parameter) { return "snowflake." + AsciiLower(parameter); }

// LOCK_TIMEOUT = 0 means not to wait, where HeliosDB's 0 means to wait for ever.
std::string LockTimeoutOf(const SessionParameters& parameters) {
  return std::to_string(std::max<int64_t>(parameters.Number("LOCK_TIMEOUT") * 1000, 1));
}

Status SwitchDatabase(const Scope& scope, const std::string& database, Settings settings) {
  if (database != scope.run.database()) {
    Status used = scope.run.UseDatabase(database);
    if (used.Is(ErrorCode::kActiveSqlTransaction)) used.mutable_info().hint = "COMMIT first.";
    HELIOS_TRY(used);
  }
  return ApplySettings(scope, settings);
}

Settings WithSearchPath(Settings settings, std::string path) {
  std::ranges::find(settings, "search_path", &Settings::value_type::first)->second =
      std::move(path);
  return settings;
}

Status EnterSchema(const Scope& scope, const std::string& database, const std::string& schema) {
  const std::string database_before = scope.run.database();
  const Settings before = SettingsNow(scope);
  HELIOS_TRY(SwitchDatabase(scope, database, before));
  Status used = scope.Execute("USE SCHEMA ?", {NameTokens({schema})}).status();
  if (used.ok()) {
    scope.state.work().has_database = true;
  } else {
    HELIOS_TRY(SwitchDatabase(scope, database_before, before));
  }
  return used;
}

}  // namespace

compute::SessionPolicy PolicyOf(const SessionParameters& parameters) {
  using Policy = compute::SessionPolicy;
  return {.implicit_end = parameters.Bool("AUTOCOMMIT") ? Policy::ImplicitEnd::kStatement
                                                        : Policy::ImplicitEnd::kCommit,
          .error_scope = parameters.Bool("TRANSACTION_ABORT_ON_ERROR")
                             ? Policy::ErrorScope::kTransaction
                             : Policy::ErrorScope::kStatement,
          .takes_several_statements = false,
          .results_may_change = true};
}

Settings SettingsNow(const Scope& scope) {
  Settings settings;
  for (const std::string_view name : kContextSettings) {
    settings.emplace_back(name, scope.run.session().GetSetting(name));
  }
  const SessionParameters parameters = scope.state.parameters();
  for (const std::string_view name : kBoundParameters)
    settings.emplace_back(SettingOf(name), parameters.IsSet(name) ? parameters.Text(name) : "");
  return settings;
}

Settings SettingsOf(const SessionParameters& parameters) {
  Settings settings;
  for (const std::string_view name : kBoundParameters) {
    if (parameters.IsSet(name)) settings.emplace_back(SettingOf(name), parameters.Text(name));
  }
  if (parameters.IsSet("TIMEZONE")) settings.emplace_back("TimeZone", parameters.Text("TIMEZONE"));
  if (parameters.IsSet("LOCK_TIMEOUT")) {
    settings.emplace_back("lock_timeout", LockTimeoutOf(parameters));
  }
  return settings;
}

Status ApplySettings(const Scope& scope, const Settings& settings) {
  for (const auto& [name, value] : settings) {
    if (scope.run.session().GetSetting(name) == value) continue;
    HELIOS_TRY(scope.Ask("SELECT pg_catalog.set_config($1, $2, false)", {name, value}));
  }
  return Status::Ok();
}

std::string CurrentSchema(const Scope& scope) {
  const std::string path = scope.run.session().GetSetting("search_path");
  Parser parser = ParserOf(path);
  while (parser.Is(TokenKind::kWord) || parser.Is(TokenKind::kName)) {
    // The setting is in PostgreSQL's dialect, whose quotes keep the case.
    std::string name =
        parser.Is(TokenKind::kName) ? parser.token().value : AsciiLower(parser.token().text);
    if (name != "$user") return name;
    parser.Advance();
    parser.Take(Word::kComma);
  }
  return "";
}

void NoteContext(const Scope& scope) {
  const compute::Session& session = scope.run.session();
  const std::string role = session.GetSetting("role");
  scope.state.set_context(
      {.database = scope.state.work().has_database ? SwapCase(scope.run.database()) : "",
       .schema = SwapCase(CurrentSchema(scope)),
       .role = SwapCase(role.empty() || role == "none" ? scope.state.user() : role),
       .warehouse = session.GetSetting("snowflake.warehouse")});
  // Drivers show TIMESTAMP_LTZ in this zone, which the server's or the role's settings may give.
  SessionParameters parameters = scope.state.parameters();
  const std::string zone = session.GetSetting("TimeZone");
  if (zone != parameters.Text("TIMEZONE") && parameters.Set("TIMEZONE", zone).ok()) {
    scope.state.set_parameters(std::move(parameters));
  }
}

Status EnterDatabase(const Scope& scope, const std::string& database) {
  HELIOS_TRY(SwitchDatabase(scope, database, WithSearchPath(SettingsNow(scope), "public")));
  scope.state.work().has_database = true;
  return Status::Ok();
}

Status LeaveDatabase(const Scope& scope) {
  HELIOS_TRY(SwitchDatabase(scope, scope.services.options.database,
                            WithSearchPath(SettingsNow(scope), "")));
  scope.state.work().has_database = false;
  return Status::Ok();
}

Status RequireDatabase(const Scope& scope, std::string_view action) {
  if (scope.state.work().has_database) return Status::Ok();
  return Error(ErrorCode::kInvalidCatalogName, ErrorReason::kNoCurrentDatabase)
      .Message(
          "Cannot perform {}. This session does not have a current database. Call 'USE DATABASE', "
          "or use a qualified name.",
          AsciiUpper(action));
}

Result<std::optional<Answer>> RunUse(const Scope& scope, Parser& parser) {
  if (parser.Is("role") || parser.Is("warehouse") || parser.Is("secondary")) {
    return std::optional<Answer>();
  }
  const bool is_schema = parser.Take("schema");
  const bool is_database = !is_schema && parser.Take("database");
  const Names names = ReadObjectName(parser);
  if (names.size() > (is_database ? 1 : 2)) parser.FailBefore();
  HELIOS_TRY(FinishReading(parser));
  if (names.size() == 2) {
    HELIOS_TRY(EnterSchema(scope, names[0], names[1]));
  } else if (is_schema) {
    HELIOS_TRY(RequireDatabase(scope, "use schema"));
    return std::optional<Answer>();
  } else {
    HELIOS_TRY(EnterDatabase(scope, names[0]));
  }
  HELIOS_TRY(Answer answer, scope.Say(StatementType::kUse));
  return std::optional(std::move(answer));
}

Result<Answer> RunAlterSession(const Scope& scope, Parser& parser) {
  const SessionParameters before = scope.state.parameters();
  SessionParameters after = before;
  Options values;
  if (parser.Take("unset")) {
    sql::dialect::ReadList(parser, [&] { values[AsciiUpper(parser.ReadLabel())] = {}; });
  } else {
    parser.Expect("set");
    values = ReadOptions(parser);
    if (values.empty()) parser.Fail();
  }
  HELIOS_TRY(FinishReading(parser));
  for (const auto& [name, value] : values) {
    HELIOS_TRY(after.Set(name, value.empty() ? std::nullopt : std::optional(value.front())));
  }
  if (values.contains("AUTOCOMMIT") && scope.IsInTransaction()) {
    HELIOS_TRY(scope.run.ExecutePostgreSql("COMMIT"));
  }
  Settings settings;
  for (const std::string_view name : kBoundParameters)
    settings.emplace_back(SettingOf(name), after.IsSet(name) ? after.Text(name) : "");
  if (values.contains("TIMEZONE")) settings.emplace_back("TimeZone", after.Text("TIMEZONE"));
  if (values.contains("LOCK_TIMEOUT")) settings.emplace_back("lock_timeout", LockTimeoutOf(after));
  HELIOS_TRY(ApplySettings(scope, settings));
  scope.state.set_parameters(std::move(after));
  return scope.Say(StatementType::kSet);
}

Result<Answer> RunShowParameters(const Scope& scope, Parser& parser) {
  std::vector<TextRow> rows = scope.state.parameters().Show();
  ReadLike(parser, 0, &rows);
  if ((parser.Take("in") || parser.Take("for")) && !parser.Take("session")) {
    parser.Refuse("SHOW PARAMETERS of anything but the session");
  }
  HELIOS_TRY(FinishReading(parser));
  constexpr Oid kText = type_oid::kText;
  return scope.Table(StatementType::kShow,
                     {{"key", kText},
                      {"value", kText},
                      {"default", kText},
                      {"level", kText},
                      {"description", kText},
                      {"type", kText}},
                     rows);
}

}  // namespace helios::protocol::snowflake
