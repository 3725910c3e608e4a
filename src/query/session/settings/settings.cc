#include "query/session/settings/settings.h"

#include <algorithm>
#include <cmath>
#include <cstdlib>
#include <set>

#include "common/base/error_reasons.h"
#include "common/textsearch/configuration.h"
#include "common/types/charset.h"
#include "common/types/datetime/io.h"
#include "common/types/datetime/zone.h"
#include "common/types/io.h"
#include "query/session/settings/supported_values.h"

namespace helios::compute {

namespace {

std::string Lower(std::string_view text) { return LowerSettingName(text); }

std::string_view Trim(std::string_view text) {
  while (!text.empty() && text.front() == ' ') text.remove_prefix(1);
  while (!text.empty() && text.back() == ' ') text.remove_suffix(1);
  return text;
}

Status Unrecognized(std::string_view name) {
  return Error(ErrorCode::kUndefinedObject, ErrorReason::kUnknownSetting)
      .Message("unrecognized configuration parameter \"{}\"", name);
}

Status Invalid(const SettingDefinition& definition, std::string_view value) {
  return Error(ErrorCode::kInvalidParameterValue, ErrorReason::kInvalidSettingValue)
      .Message("invalid value for parameter \"{}\": \"{}\"", definition.name, value);
}

struct UnitName {
  SettingUnit unit;
  const char* name;
  double factor;  // How many of the setting's own unit one of these is.
};
constexpr UnitName kUnits[] = {
    {SettingUnit::kMilliseconds, "us", 0.001},
    {SettingUnit::kMilliseconds, "ms", 1},
    {SettingUnit::kMilliseconds, "s", 1000},
    {SettingUnit::kMilliseconds, "min", 60000},
    {SettingUnit::kMilliseconds, "h", 3600000},
    {SettingUnit::kMilliseconds, "d", 86400000},
    {SettingUnit::kSeconds, "ms", 0.001},
    {SettingUnit::kSeconds, "s", 1},
    {SettingUnit::kSeconds, "min", 60},
    {SettingUnit::kSeconds, "h", 3600},
    {SettingUnit::kSeconds, "d", 86400},
    {SettingUnit::kMinutes, "min", 1},
    {SettingUnit::kMinutes, "h", 60},
    {SettingUnit::kMinutes, "d", 1440},
    {SettingUnit::kKilobytes, "B", 1.0 / 1024},
    {SettingUnit::kKilobytes, "kB", 1},
    {SettingUnit::kKilobytes, "MB", 1024},
    {SettingUnit::kKilobytes, "GB", 1048576},
    {SettingUnit::kKilobytes, "TB", 1073741824},
    {SettingUnit::kBlocks, "kB", 1.0 / 8},
    {SettingUnit::kBlocks, "MB", 128},
    {SettingUnit::kBlocks, "GB", 131072},
    {SettingUnit::kBlocks, "TB", 134217728},
};

// A number with an optional unit, in the setting's own unit. NaN when it is neither.
double ParseNumber(SettingUnit unit, std::string_view text) {
  const std::string copy(Trim(text));
  char* end = nullptr;
  const double number = std::strtod(copy.c_str(), &end);
  if (end == copy.c_str()) return NAN;
  const std::string_view suffix = Trim(std::string_view(end));
  if (suffix.empty()) return number;
  for (const UnitName& candidate : kUnits) {
    if (candidate.unit == unit && suffix == candidate.name) return number * candidate.factor;
  }
  return NAN;
}

// The largest unit that divides the value: how SHOW prints it.
std::string FormatWithUnit(SettingUnit unit, int64_t value) {
  if (value <= 0 || unit == SettingUnit::kNone) return std::to_string(value);
  const UnitName* best = nullptr;
  for (const UnitName& candidate : kUnits) {
    if (candidate.unit != unit || candidate.factor < 1) continue;
    if (value % static_cast<int64_t>(candidate.factor) != 0) continue;
    if (best == nullptr || candidate.factor > best->factor) best = &candidate;
  }
  if (best == nullptr) return std::to_string(value * 8) + "kB";  // Blocks of 8 kB.
  return std::to_string(value / static_cast<int64_t>(best->factor)) + best->name;
}

bool InChoices(std::string_view choices, std::string_view value) {
  while (!choices.empty()) {
    const size_t comma = std::min(choices.find(','), choices.size());
    if (choices.substr(0, comma) == value) return true;
    choices.remove_prefix(std::min(comma + 1, choices.size()));
  }
  return false;
}

std::string_view UnitLabel(SettingUnit unit) {
  switch (unit) {
    case SettingUnit::kMilliseconds:
      return " ms";
    case SettingUnit::kSeconds:
      return " s";
    case SettingUnit::kMinutes:
      return " min";
    case SettingUnit::kKilobytes:
      return " kB";
    case SettingUnit::kBlocks:
      return " 8kB";
    case SettingUnit::kNone:
      break;
  }
  return "";
}

Status CheckNumber(const SettingDefinition& definition, std::string_view value,
                   std::string* canonical) {
  const double number = ParseNumber(definition.unit, value);
  if (std::isnan(number)) return Invalid(definition, value);
  const bool whole = definition.kind == SettingKind::kInteger;
  const double rounded = whole ? std::nearbyint(number) : number;
  const bool bounded = definition.minimum < definition.maximum;
  if (bounded && (rounded < definition.minimum || rounded > definition.maximum)) {
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("{}{} is outside the valid range for parameter \"{}\" ({} .. {})",
                 whole ? std::to_string(static_cast<int64_t>(rounded)) : std::string(value),
                 UnitLabel(definition.unit), definition.name,
                 static_cast<int64_t>(definition.minimum),
                 static_cast<int64_t>(definition.maximum));
  }
  *canonical = whole ? std::to_string(static_cast<int64_t>(rounded)) : std::string(Trim(value));
  return Status::Ok();
}

Status CheckString(const SettingDefinition& definition, std::string_view value,
                   const TextFormat& format, std::string* canonical) {
  const std::string name = Lower(definition.name);
  *canonical = value;
  if (name == "datestyle") {
    DateStyle style = format.date_style;
    DateOrder order = format.date_order;
    if (Lower(Trim(value)) == "default") {
      style = DateStyle::kIso;
      order = DateOrder::kMdy;
    } else if (Status status = ParseDateStyle(value, &style, &order); !status.ok()) {
      return Invalid(definition, value);
    }
    *canonical = DateStyleName(style, order);
  } else if (name == "timezone") {
    const std::string_view wanted = Lower(value) == "default" ? "UTC" : value;
    const TimeZone* zone = TimeZone::Find(wanted);
    if (zone == nullptr) return Invalid(definition, value);
    *canonical = zone->name();
  } else if (name == "client_encoding") {
    const Charset* charset = Charset::Find(Lower(Trim(value)) == "default" ? "UTF8" : value);
    if (charset == nullptr) return Invalid(definition, value);
    *canonical = charset->name();
  } else if (name == "default_text_search_config") {
    constexpr std::string_view kSchema = "pg_catalog.";
    const std::string_view plain =
        value.starts_with(kSchema) ? value.substr(kSchema.size()) : value;
    const std::string folded = Lower(plain);
    if (textsearch::FindConfigurationNamed(folded) != nullptr) {
      *canonical = std::string(kSchema) + folded;
    } else if (plain.find('.') == std::string_view::npos) {  // A user's stands behind its schema.
      return Invalid(definition, value);
    }
  } else if (name == "application_name") {
    for (char& c : *canonical) {
      if (c < 32 || c > 126) c = '?';
    }
    if (canonical->size() > 63) canonical->resize(63);
  }
  return Status::Ok();
}

bool IsTransactionMode(std::string_view name) {
  return name == "transaction_isolation" || name == "transaction_read_only" ||
         name == "transaction_deferrable";
}

// Searches of vector indexes ask for them when they run: no plan depends on them.
bool IsReserved(std::string_view name) {
  return name.starts_with("hnsw.") || name.starts_with("ivfflat.");
}

// Whether a session may change the setting, at its start or later.
Status CheckContext(const SettingDefinition& definition, bool at_start, bool is_superuser) {
  const auto refuse = [&definition](std::string_view reason) {
    return Error(ErrorCode::kCannotChangeRuntimeParameter, ErrorReason::kReadOnlySetting)
        .Message("parameter \"{}\" cannot be {}", definition.name, reason)
        .ToStatus();
  };
  switch (definition.context) {
    case SettingContext::kInternal:
      return refuse("changed");
    case SettingContext::kServer:
      return refuse("changed without restarting the server");
    case SettingContext::kReload:
      return refuse("changed now");
    case SettingContext::kSuperuserBackend:
      if (!at_start) return refuse("set after connection start");
      break;
    case SettingContext::kSuperuser:
      break;
    case SettingContext::kUser:
      return Status::Ok();
  }
  if (is_superuser) return Status::Ok();
  return Error(ErrorCode::kInsufficientPrivilege)
      .Message("permission denied to set parameter \"{}\"", definition.name);
}

}  // namespace

std::string LowerSettingName(std::string_view name) {
  std::string lower(name);
  for (char& c : lower) {
    if (c >= 'A' && c <= 'Z') c = static_cast<char>(c - 'A' + 'a');
  }
  return lower;
}

Settings::Settings() {
  Refresh("timezone");
  Refresh("datestyle");
}

Status Settings::Check(const SettingDefinition& definition, std::string_view value,
                       std::string* canonical) const {
  HELIOS_TRY(Canonicalize(definition, value, canonical));
  return CheckSupported(definition, *canonical, seldom_->data_groups);
}

Status Settings::Canonicalize(const SettingDefinition& definition, std::string_view value,
                              std::string* canonical) const {
  switch (definition.kind) {
    case SettingKind::kBool: {
      Result<bool> parsed = ParseBool(Trim(value));
      if (!parsed.ok()) {
        return Error(ErrorCode::kInvalidParameterValue)
            .Message("parameter \"{}\" requires a Boolean value", definition.name);
      }
      *canonical = *parsed ? "on" : "off";
      return Status::Ok();
    }
    case SettingKind::kInteger:
    case SettingKind::kReal:
      return CheckNumber(definition, value, canonical);
    case SettingKind::kEnum: {
      const std::string lower = Lower(Trim(value));
      if (!InChoices(definition.choices, lower)) {
        std::string shown(definition.choices);
        for (size_t at = 0; (at = shown.find(',', at)) != std::string::npos; at += 2) {
          shown.replace(at, 1, ", ");
        }
        return Error(ErrorCode::kInvalidParameterValue, ErrorReason::kInvalidSettingValue)
            .Message("invalid value for parameter \"{}\": \"{}\"", definition.name, value)
            .Hint("Available values: {}.", shown);
      }
      *canonical = lower;
      return Status::Ok();
    }
    case SettingKind::kString:
      return CheckString(definition, value, text_format_, canonical);
  }
  return Status::Ok();
}

Result<std::string> Settings::Canonical(std::string_view name, std::string_view value) const {
  const SettingDefinition* definition = FindSetting(name);
  if (definition == nullptr) return Unrecognized(name);
  std::string canonical;
  HELIOS_TRY(Check(*definition, value, &canonical));
  return canonical;
}

Status Settings::SetDefault(std::string_view name, std::string_view value) {
  const SettingDefinition* definition = FindSetting(name);
  if (definition == nullptr) {
    const bool is_role = Lower(name) == "role";  // No list has it, but RESET returns to it.
    if (!is_role && name.find('.') == std::string_view::npos) return Unrecognized(name);
    custom_[Lower(name)] = value;
    if (is_role) seldom_->defaults["role"] = value;
    return Status::Ok();
  }
  std::string canonical;
  HELIOS_TRY(Check(*definition, value, &canonical));
  const std::string key = Lower(definition->name);
  seldom_->defaults[key] = canonical;
  ++change_count_;
  Refresh(key);
  return Status::Ok();
}

Status Settings::SetAtStart(std::string_view name, std::string_view value, bool is_superuser) {
  const SettingDefinition* definition = FindSetting(name);
  if (definition != nullptr) HELIOS_TRY(CheckContext(*definition, true, is_superuser));
  return SetDefault(name, value);
}

void Settings::FollowServer(const ServerSettings& server) {
  const uint64_t version = server.version();
  if (version == server_version_) return;
  server_version_ = version;
  const std::shared_ptr<const ServerSettings::Values> next = server.Current();
  std::map<std::string, std::string> before;
  for (const auto& values : {server_, next}) {
    if (values == nullptr) continue;
    for (const auto& [name, value] : *values) before.try_emplace(name, Raw(name));
  }
  server_ = next;
  for (const auto& [name, value] : before) {
    if (Raw(name) == value) continue;
    ++change_count_;
    generation_ = ++last_generation_;
    const SettingDefinition* definition = FindSetting(name);
    if (definition->report) reported_changes_.push_back(definition->name);
    Refresh(name);
  }
}

Status Settings::Set(std::string_view name, std::string_view value, bool local, bool is_superuser) {
  const SettingDefinition* definition = FindSetting(name);
  if (definition == nullptr) {
    // A name with a dot is an application's own, but for prefixes that have settings here.
    if (name.find('.') == std::string_view::npos) return Unrecognized(name);
    if (IsReserved(name)) {
      return Error(ErrorCode::kInvalidName)
          .Message("invalid configuration parameter name \"{}\"", name)
          .Detail("\"{}\" is a reserved prefix.", name.substr(0, name.find('.')));
    }
    HELIOS_TRY(MakeRoom(value.size()));
    ChangeTo(Lower(name), std::string(value), local);
    return Status::Ok();
  }
  HELIOS_TRY(CheckContext(*definition, false, is_superuser));
  std::string canonical;
  HELIOS_TRY(Check(*definition, value, &canonical));
  ChangeTo(Lower(definition->name), canonical, local);
  return Status::Ok();
}

Status Settings::Reset(std::string_view name, bool local, bool is_superuser) {
  const SettingDefinition* definition = FindSetting(name);
  if (definition == nullptr) {
    const std::string key = Lower(name);
    if (custom_.find(key) == custom_.end()) return Unrecognized(name);
    ChangeTo(key, "", local);
    return Status::Ok();
  }
  HELIOS_TRY(CheckContext(*definition, false, is_superuser));
  ChangeTo(Lower(definition->name), std::nullopt, local);
  return Status::Ok();
}

void Settings::ResetAll() {
  std::vector<std::string> names;
  for (const auto& [name, value] : values_) {
    const SettingDefinition* definition = FindSetting(name);
    if (definition == nullptr || definition->context == SettingContext::kInternal) continue;
    if (IsTransactionMode(name)) continue;
    names.push_back(name);
  }
  for (const std::string& name : names) ChangeTo(name, std::nullopt, false);
}

void Settings::SetInternal(std::string_view name, std::string value, bool local) {
  ChangeTo(Lower(name), std::move(value), local);
}

const std::string& Settings::Raw(std::string_view name) const {
  const std::string key = Lower(name);
  if (const auto value = values_.find(key); value != values_.end()) return value->second;
  const auto& defaults = seldom_->defaults;
  if (const auto value = defaults.find(key); value != defaults.end()) return value->second;
  if (server_ != nullptr) {
    if (const auto value = server_->find(key); value != server_->end()) return value->second;
  }
  if (const auto value = custom_.find(key); value != custom_.end()) return value->second;
  static const auto* const kDefaults = [] {
    auto* map = new std::map<std::string, std::string>;
    for (const SettingDefinition& definition : AllSettings()) {
      (*map)[Lower(definition.name)] = definition.default_value;
    }
    return map;
  }();
  const auto found = kDefaults->find(key);
  static const std::string* const kEmpty = new std::string;
  return found == kDefaults->end() ? *kEmpty : found->second;
}

std::string Settings::ResetValue(std::string_view name) const {
  const std::string key = Lower(name);
  const auto& defaults = seldom_->defaults;
  if (const auto value = defaults.find(key); value != defaults.end()) return value->second;
  if (server_ != nullptr) {
    if (const auto value = server_->find(key); value != server_->end()) return value->second;
  }
  const SettingDefinition* definition = FindSetting(name);
  return definition == nullptr ? "" : definition->default_value;
}

Result<std::string> Settings::Show(std::string_view name) const {
  const SettingDefinition* definition = FindSetting(name);
  if (definition == nullptr) {
    const auto found = custom_.find(Lower(name));
    if (found == custom_.end()) return Unrecognized(name);
    return found->second;
  }
  const std::string& raw = Raw(name);
  if (definition->kind == SettingKind::kInteger) {
    return FormatWithUnit(definition->unit, std::strtoll(raw.c_str(), nullptr, 10));
  }
  return raw;
}

bool Settings::Bool(std::string_view name) const { return Raw(name) == "on"; }

int64_t Settings::Integer(std::string_view name) const {
  return std::strtoll(Raw(name).c_str(), nullptr, 10);
}

void Settings::ChangeTo(const std::string& name, std::optional<std::string> value, bool local) {
  const bool custom = FindSetting(name) == nullptr;
  std::optional<std::string> before;
  if (custom) {
    if (const auto found = custom_.find(name); found != custom_.end()) before = found->second;
  } else if (const auto found = values_.find(name); found != values_.end()) {
    before = found->second;
  }
  if (in_transaction) log_.push_back({name, before, value, local});
  // SET LOCAL outside a transaction has no effect.
  if (local && !in_transaction) return;
  Assign(name, std::move(value));
}

void Settings::Assign(const std::string& name, std::optional<std::string> value) {
  const SettingDefinition* definition = FindSetting(name);
  if (definition == nullptr) {
    if (value.has_value()) {
      custom_[name] = *value;
    } else {
      custom_.erase(name);
    }
    return;
  }
  const std::string before = Raw(name);
  if (value.has_value()) {
    values_[name] = *value;
  } else {
    values_.erase(name);
  }
  if (Raw(name) == before && !IsReserved(name)) return;
  ++change_count_;
  if (!IsTransactionMode(name) && !IsReserved(name)) generation_ = ++last_generation_;
  if (definition->report) reported_changes_.push_back(definition->name);
  Refresh(name);
}

void Settings::RefreshRun() const {
  run_change_ = change_count_;
  run_.lock_timeout_us = Integer("lock_timeout") * 1000;
  run_.statement_timeout_ms = Integer("statement_timeout");
  run_.idle_in_transaction_timeout_ms = Integer("idle_in_transaction_session_timeout");
  run_.idle_timeout_ms = Integer("idle_session_timeout");
  run_.transaction_timeout_ms = Integer("transaction_timeout");
  run_.hnsw_ef_search = static_cast<uint32_t>(Integer("hnsw.ef_search"));
  run_.ivfflat_probes = static_cast<uint32_t>(Integer("ivfflat.probes"));
  const auto is_set = [this](const std::string& name) {
    return values_.contains(name) || seldom_->defaults.contains(name) ||
           (server_ != nullptr && server_->contains(name));
  };
  // Whoever sets the effort alone gets that effort.
  const auto target = [&](const std::string& effort, const std::string& recall) {
    return is_set(effort) && !is_set(recall) ? 0 : std::strtof(Raw(recall).c_str(), nullptr);
  };
  run_.hnsw_target_recall = target("hnsw.ef_search", "hnsw.target_recall");
  run_.ivfflat_target_recall = target("ivfflat.probes", "ivfflat.target_recall");
  run_.operator_memory_bytes = static_cast<size_t>(Integer("work_mem")) * 1024;
  run_.query_memory_bytes = static_cast<size_t>(Integer("query_memory_limit")) * 1024;
  run_.vector_rows = static_cast<size_t>(Integer("vector_rows"));
  run_.parallel_rows_min = static_cast<double>(Integer("parallel_rows_min"));
  const std::string& synchronous = Raw("synchronous_commit");
  run_.durable_commit =
      synchronous != "off" && synchronous != "false" && synchronous != "no" && synchronous != "0";
  run_.default_read_only = Bool("default_transaction_read_only");
  run_.track_activities = Bool("track_activities");
  run_.tracks_statements = Raw("pg_stat_statements.track") != "none";
  run_.tracks_nested = Raw("pg_stat_statements.track") == "all";
  run_.tracks_utilities = Bool("pg_stat_statements.track_utility");
  run_.slow_statement_us = Integer("slow_statement_duration") * 1000;
  run_.default_isolation = Raw("default_transaction_isolation");
  run_.modes_are_default = Raw("transaction_isolation") == run_.default_isolation &&
                           Bool("transaction_read_only") == run_.default_read_only &&
                           Bool("transaction_deferrable") == Bool("default_transaction_deferrable");
  run_.application_name = Raw("application_name");
}

void Settings::RollbackTo(size_t mark) {
  while (log_.size() > mark) {
    Change change = std::move(log_.back());
    log_.pop_back();
    Assign(change.name, std::move(change.before));
  }
  CountCustom();
}

bool Settings::HasLastingChange(size_t mark, std::string_view name) const {
  const std::string key = Lower(name);
  return std::any_of(log_.begin() + static_cast<ptrdiff_t>(std::min(mark, log_.size())), log_.end(),
                     [&key](const Change& change) { return !change.local && change.name == key; });
}

void Settings::EndLocal(size_t from, size_t to) {
  std::set<std::string> done;
  for (size_t at = from; at < to; ++at) {
    const Change change = log_[at];  // The log grows.
    if (!done.insert(change.name).second || HasLastingChange(to, change.name)) continue;
    ChangeTo(change.name, change.before, /*local=*/true);
  }
}

void Settings::Commit() {
  // The lasting value of a name is the last one set without LOCAL, else what stood before.
  std::vector<Change> log = std::move(log_);
  log_.clear();
  std::map<std::string, std::optional<std::string>> lasting;
  std::map<std::string, bool> has_local;
  for (Change& change : log) {
    if (lasting.find(change.name) == lasting.end()) lasting[change.name] = change.before;
    has_local[change.name] |= change.local;
    if (!change.local) lasting[change.name] = change.after;
  }
  for (auto& [name, value] : lasting) {
    if (has_local[name]) Assign(name, std::move(value));
  }
  CountCustom();
}

void Settings::Refresh(const std::string& name) {
  if (name == "datestyle") {
    // Stored values were checked when they were set.
    static_cast<void>(
        ParseDateStyle(Raw(name), &text_format_.date_style, &text_format_.date_order).ok());
  } else if (name == "intervalstyle") {
    Result<IntervalStyle> style = ParseIntervalStyle(Raw(name));
    if (style.ok()) text_format_.interval_style = *style;
  } else if (name == "timezone") {
    text_format_.zone = TimeZone::Find(Raw(name));
  } else if (name == "postgresql_version") {
    text_format_.is_version_18 = !is_of_other_dialect_ && Raw(name) == "18";
    seldom_->defaults["server_version"] = Raw(name) == "18" ? "18.1" : "15.8";
    seldom_->defaults["server_version_num"] = Raw(name) == "18" ? "180001" : "150008";
    reported_changes_.emplace_back("server_version");
  } else if (name == "bytea_output") {
    text_format_.bytea_output = Raw(name) == "hex" ? ByteaOutput::kHex : ByteaOutput::kEscape;
  } else if (name == "extra_float_digits") {
    text_format_.extra_float_digits = static_cast<int32_t>(Integer(name));
  } else if (name.starts_with("log_") || name == "deadlock_timeout") {
    RefreshLog();
  } else if (name.starts_with("tcp_")) {
    const sys::KeepaliveOptions standard;
    const auto probe = [this](std::string_view setting, int otherwise) {
      const int64_t value = Integer(setting);
      return value == 0 ? otherwise : static_cast<int>(value);
    };
    keepalive_.idle_seconds = probe("tcp_keepalives_idle", standard.idle_seconds);
    keepalive_.interval_seconds = probe("tcp_keepalives_interval", standard.interval_seconds);
    keepalive_.count = probe("tcp_keepalives_count", standard.count);
    keepalive_.user_timeout_ms = static_cast<int>(Integer("tcp_user_timeout"));
  }
}

std::vector<std::string> Settings::TakeReportedChanges() {
  std::vector<std::string> changes = std::move(reported_changes_);
  reported_changes_.clear();
  std::sort(changes.begin(), changes.end());
  changes.erase(std::unique(changes.begin(), changes.end()), changes.end());
  return changes;
}

}  // namespace helios::compute
