#include "dialect/mysql/functions/system_variables.h"

#include <algorithm>
#include <charconv>

#include "common/base/ascii.h"
#include "common/base/error_reasons.h"
#include "common/types/datetime/fields.h"
#include "common/types/datetime/zone.h"
#include "dialect/mysql/modes.h"
#include "dialect/mysql/mysql.h"
#include "dialect/mysql/system_views/shown_table.h"
#include "dialect/mysql/system_views/variables.h"
#include "query/engine/session_impl.h"
#include "query/session/settings/session_settings.h"
#include "query/session/transactions/isolation.h"

namespace helios::compute {

namespace mysql = sql::mysql;

namespace {

Error WrongValue(std::string_view name, std::string_view value) {
  return Error(ErrorCode::kInvalidParameterValue, ErrorReason::kInvalidSettingValue)
      .Message("Variable '{}' can't be set to the value of '{}'", name, value);
}

}  // namespace

// --- what the session keeps

int64_t MySqlVariables::found_rows() const {
  return found_rows_statement_ == state_.facts_count()
             ? found_rows_
             : static_cast<int64_t>(state_.last_facts().returned_rows);
}
void MySqlVariables::set_found_rows(int64_t count) {
  found_rows_ = count;
  found_rows_statement_ = state_.facts_count() + 1;
}

int64_t MySqlVariables::last_insert_id() const { return state_.last_generated_id(); }
void MySqlVariables::set_last_insert_id(int64_t id) {
  state_.last_generated_id() = id;
  state_.effects().given_id = id;
  state_.effects().generated_id.reset();
}

MySqlVariables& VariablesOf(SessionImpl& session) {
  std::unique_ptr<DialectData>& data = session.state().dialect_data();
  if (data == nullptr) data = std::make_unique<MySqlVariables>(session.state());
  return static_cast<MySqlVariables&>(*data);
}

LastingChange::LastingChange(SessionImpl& session)
    : settings_(session.state().settings()),
      was_in_transaction_(std::exchange(settings_.in_transaction, false)) {}
LastingChange::~LastingChange() { settings_.in_transaction = was_in_transaction_; }

namespace {

std::string SettingOf(std::string_view variable) { return fmt::format("mysql.{}", variable); }

// An empty text would be that of a variable that nobody has set.
constexpr std::string_view kEmpty = " ";

Status Keep(SessionImpl& session, std::string_view variable, std::string_view value) {
  return SetSetting(session.catalog(), SettingOf(variable),
                    std::string(value.empty() ? kEmpty : value), /*local=*/false);
}
// Null: nobody has set it.
const std::string* FindKept(const SessionImpl& session, std::string_view variable) {
  const std::map<std::string, std::string>& custom = session.state().settings().custom();
  const auto found = custom.find(SettingOf(variable));
  return found == custom.end() ? nullptr : &found->second;
}

// --- settings of HeliosDB under other names

// "READ COMMITTED" is "read committed" in one and "READ-COMMITTED" in the other.
std::string ReplaceAll(std::string text, char from, char to) {
  std::ranges::replace(text, from, to);
  return text;
}

std::optional<bool> ReadSwitch(std::string_view value) {
  if (EqualsIgnoringCase(value, "on") || EqualsIgnoringCase(value, "true") || value == "1") {
    return true;
  }
  if (EqualsIgnoringCase(value, "off") || EqualsIgnoringCase(value, "false") || value == "0") {
    return false;
  }
  return std::nullopt;
}

Status SetAutocommit(SessionImpl& session, std::string_view value) {
  const std::optional<bool> on = ReadSwitch(value);
  if (!on.has_value()) return WrongValue("autocommit", value);
  SessionPolicy policy = session.state().policy();
  policy.implicit_end =
      *on ? SessionPolicy::ImplicitEnd::kStatement : SessionPolicy::ImplicitEnd::kCommit;
  session.SetPolicy(policy);
  return Keep(session, "autocommit", *on ? "ON" : "OFF");
}

Status SetMode(SessionImpl& session, std::string_view value) {
  HELIOS_TRY(const sql::Modes modes, mysql::ReadModes(value));
  SessionPolicy policy = session.state().policy();
  policy.dialect_modes = modes.bits;
  session.SetPolicy(policy);
  return Keep(session, "sql_mode", mysql::NamesOf(modes));
}

// '+02:00' is two hours east, which PostgreSQL's setting calls '<+02>-02'.
Status SetTimeZone(SessionImpl& session, const std::string& value) {
  std::string zone = value;
  if (const std::optional<int32_t> offset = ParseZoneOffset(value)) {
    zone = TimeZone::Fixed(*offset).name();
  } else if (value == "SYSTEM") {
    return ResetSetting(session.catalog(), "TimeZone");
  } else if (TimeZone::Find(value) == nullptr) {
    return Error(ErrorCode::kInvalidParameterValue, ErrorReason::kUnknownTimeZone)
        .Message("Unknown or incorrect time zone: '{}'", value);
  }
  return SetSetting(session.catalog(), "TimeZone", zone, /*local=*/false);
}

Status SetSeconds(SessionImpl& session, const std::string& setting, std::string_view name,
                  std::string_view value) {
  int64_t seconds = 0;
  const auto read = std::from_chars(value.data(), value.data() + value.size(), seconds);
  if (read.ec != std::errc() || seconds < 0) return WrongValue(name, value);
  constexpr int64_t kSecondsMax = 2147483;  // In milliseconds, the most that the setting takes.
  return SetSetting(session.catalog(), setting,
                    std::to_string(std::min(seconds, kSecondsMax) * 1000), /*local=*/false);
}

Status SetIsolation(SessionImpl& session, const std::string& value, std::string_view scope) {
  const std::string level = AsciiLower(ReplaceAll(value, '-', ' '));
  if (scope == "next") {
    HELIOS_TRY(const std::string canonical,
               session.state().settings().Canonical("transaction_isolation", level));
    session.block().next_modes().isolation = IsolationLevelOf(canonical);
    return Status::Ok();
  }
  return SetSetting(session.catalog(), "default_transaction_isolation", level, /*local=*/false);
}

Status SetReadOnly(SessionImpl& session, std::string_view value, std::string_view scope) {
  const std::optional<bool> on = ReadSwitch(value);
  if (!on.has_value()) return WrongValue("transaction_read_only", value);
  if (scope == "next") {
    session.block().next_modes().read_only = *on ? sql::ast::Choice::kYes : sql::ast::Choice::kNo;
    return Status::Ok();
  }
  return SetSetting(session.catalog(), "default_transaction_read_only", *on ? "on" : "off",
                    /*local=*/false);
}

// --- the others

// Those that would change results, and have one value here.
bool IsFixed(std::string_view name) {
  constexpr std::string_view kNames[] = {
      "auto_increment_increment",
      "auto_increment_offset",
      "completion_type",
      "default_week_format",
      "div_precision_increment",
      "insert_id",
      "lc_time_names",
      "sql_auto_is_null",
      "sql_safe_updates",

      "timestamp",
  };
  return std::ranges::binary_search(kNames, name);
}

// What PostgreSQL calls a character set of MySQL.
struct CharacterSet {
  std::string_view name, encoding;
};
constexpr CharacterSet kCharacterSets[] = {
    {"ascii", "UTF8"},     {"big5", "BIG5"},        {"binary", "UTF8"},       {"cp1250", "WIN1250"},
    {"cp1251", "WIN1251"}, {"cp1256", "WIN1256"},   {"cp1257", "WIN1257"},    {"cp866", "WIN866"},
    {"cp932", "SJIS"},     {"euckr", "EUC_KR"},     {"gb18030", "GB18030"},   {"gb2312", "EUC_CN"},
    {"gbk", "GBK"},        {"greek", "ISO_8859_7"}, {"hebrew", "ISO_8859_8"}, {"koi8r", "KOI8R"},
    {"koi8u", "KOI8U"},    {"latin1", "WIN1252"},   {"latin2", "LATIN2"},     {"latin5", "LATIN5"},
    {"latin7", "LATIN7"},  {"sjis", "SJIS"},        {"ujis", "EUC_JP"},       {"utf8", "UTF8"},
    {"utf8mb3", "UTF8"},   {"utf8mb4", "UTF8"},
};
static_assert(std::ranges::is_sorted(kCharacterSets, {}, &CharacterSet::name));

// The protocol reads and writes texts in the client's own; the server knows UTF-8 alone.
Status SetCharacterSet(SessionImpl& session, std::string_view variable, std::string_view value) {
  const std::string lower = AsciiLower(value);
  const auto* const found =
      std::ranges::lower_bound(kCharacterSets, std::string_view(lower), {}, &CharacterSet::name);
  if (found == std::end(kCharacterSets) || found->name != lower) {
    return Error(ErrorCode::kInvalidParameterValue, ErrorReason::kUnknownCharacterSet)
        .Message("Unknown character set: '{}'", value);
  }
  if (variable == "character_set_client") {
    HELIOS_TRY(SetSetting(session.catalog(), "client_encoding", std::string(found->encoding),
                          /*local=*/false));
  }
  return Keep(session, variable, lower);
}

// As the variable shows it: ON for 1.
Result<std::string> Canonical(const mysql::SystemVariable& variable, const std::string& value) {
  const std::optional<bool> on = ReadSwitch(value);
  switch (variable.kind) {
    case mysql::VariableKind::kSwitch:
      if (!on.has_value()) return WrongValue(variable.name, value);
      return std::string(*on ? "ON" : "OFF");
    case mysql::VariableKind::kNumber:
    case mysql::VariableKind::kReal:
      if (value.find_first_not_of("-.0123456789") != std::string::npos || value.empty()) {
        return Error(ErrorCode::kDatatypeMismatch, ErrorReason::kWrongSettingType)
            .Message("Incorrect argument type to variable '{}'", variable.name);
      }
      return value;
    case mysql::VariableKind::kText:
      return value;
  }
  return value;
}

Status SetOther(SessionImpl& session, const mysql::SystemVariable& variable,
                const std::optional<std::string>& value) {
  if (!value.has_value()) {
    // NULL: results go out as they are.
    if (variable.name != "character_set_results") return WrongValue(variable.name, "NULL");
    return Keep(session, variable.name, "");
  }
  if (variable.name.starts_with("character_set_")) {
    return SetCharacterSet(session, variable.name, *value);
  }
  HELIOS_TRY(std::string canonical, Canonical(variable, *value));
  if (IsFixed(variable.name) && canonical != variable.value) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("variable '{}' can only be '{}'", variable.name, variable.value);
  }
  if (variable.name == "foreign_key_checks")
    session.state().checks_foreign_keys() = canonical == "ON";
  return Keep(session, variable.name, canonical);
}

std::string CollationOfDatabase(SessionCatalog& catalog) {
  for (const Oid oid : catalog.SearchPath()) {
    if (oid != catalog::kPgCatalogSchema && oid != catalog.temporary_schema()) {
      return mysql::ShowCollation(catalog.Glance().FindSchema(oid)->default_collation);
    }
  }
  return mysql::ShowCollation("");
}

}  // namespace

Result<std::optional<std::string>> GetSystemVariable(SessionImpl& session, std::string_view name,
                                                     std::string_view scope) {
  SessionState& state = session.state();
  const Settings& settings = state.settings();
  const mysql::SystemVariable* const variable = mysql::FindSystemVariable(name);
  if (variable == nullptr) {
    return Error(ErrorCode::kUndefinedObject, ErrorReason::kUnknownSetting)
        .Message("Unknown system variable '{}'", name);
  }
  const auto as_switch = [](bool on) { return std::optional<std::string>(on ? "ON" : "OFF"); };
  if (name == "version") return std::optional<std::string>(mysql::kServerVersion);
  if (name == "port")
    return std::optional<std::string>(std::to_string(state.options().server_port));
  if (scope == "global") return std::optional<std::string>(variable->value);
  if (name == "autocommit") {
    return as_switch(state.policy().implicit_end != SessionPolicy::ImplicitEnd::kCommit);
  }
  if (name == "collation_database") return std::optional(CollationOfDatabase(session.catalog()));
  if (name == "sql_mode") return std::optional<std::string>(mysql::NamesOf(state.modes()));
  if (name == "transaction_isolation") {
    return std::optional<std::string>(
        AsciiUpper(ReplaceAll(settings.Raw("default_transaction_isolation"), ' ', '-')));
  }
  if (name == "transaction_read_only") {
    return as_switch(settings.Bool("default_transaction_read_only"));
  }
  if (name == "pseudo_thread_id") {
    return std::optional<std::string>(std::to_string(session.process_id()));
  }
  if (name == "last_insert_id" || name == "identity") {
    return std::optional<std::string>(std::to_string(VariablesOf(session).last_insert_id()));
  }
  if (name == "warning_count") {
    return std::optional<std::string>(std::to_string(state.last_facts().warning_count));
  }
  const std::string* const kept = FindKept(session, name);
  if (kept == nullptr) return std::optional<std::string>(variable->value);
  if (*kept != kEmpty) return std::optional<std::string>(*kept);
  return name == "character_set_results" ? std::nullopt : std::optional<std::string>("");
}

Status SetSystemVariable(SessionImpl& session, std::string_view name,
                         const std::optional<std::string>& value, std::string_view scope) {
  const mysql::SystemVariable* const variable = mysql::FindSystemVariable(name);
  if (variable == nullptr) {
    return Error(ErrorCode::kUndefinedObject, ErrorReason::kUnknownSetting)
        .Message("Unknown system variable '{}'", name);
  }
  if (scope == "global" || scope.starts_with("persist")) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("SET GLOBAL is not supported")
        .Hint("The server's configuration file has what holds for all sessions.");
  }
  if (variable->scope == mysql::VariableScope::kGlobal) {
    return Error(ErrorCode::kInvalidParameterValue, ErrorReason::kSettingIsGlobal)
        .Message("Variable '{}' is a GLOBAL variable and should be set with SET GLOBAL", name);
  }
  const LastingChange lasting(session);
  if (!value.has_value()) return SetOther(session, *variable, value);
  if (name == "autocommit") return SetAutocommit(session, *value);
  if (name == "sql_mode") return SetMode(session, *value);
  if (name == "transaction_isolation") return SetIsolation(session, *value, scope);
  if (name == "transaction_read_only") return SetReadOnly(session, *value, scope);
  if (name == "time_zone") {
    HELIOS_TRY(SetTimeZone(session, *value));
  } else if (name == "innodb_lock_wait_timeout") {
    HELIOS_TRY(SetSeconds(session, "lock_timeout", name, *value));
  } else if (name == "max_execution_time") {
    HELIOS_TRY(SetSetting(session.catalog(), "statement_timeout", *value, /*local=*/false));
  }
  return SetOther(session, *variable, value);
}

Status ResetSystemVariable(SessionImpl& session, std::string_view name, std::string_view scope) {
  const mysql::SystemVariable* const variable = mysql::FindSystemVariable(name);
  if (variable == nullptr) {
    return Error(ErrorCode::kUndefinedObject, ErrorReason::kUnknownSetting)
        .Message("Unknown system variable '{}'", name);
  }
  const LastingChange lasting(session);
  if (name == "transaction_isolation") {
    return ResetSetting(session.catalog(), "default_transaction_isolation");
  }
  return SetSystemVariable(session, name, std::string(variable->value), scope);
}

}  // namespace helios::compute
