#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/memory.h"
#include "common/base/status.h"
#include "common/sys/net.h"
#include "common/types/text_format.h"
#include "common/types/type.h"
#include "query/session/settings/log_settings.h"
#include "query/session/settings/server_settings.h"
#include "storage_api/data_groups.h"

namespace helios::compute {

enum class SettingKind : uint8_t { kBool, kInteger, kReal, kString, kEnum };

enum class SettingUnit : uint8_t { kNone, kMilliseconds, kSeconds, kMinutes, kKilobytes, kBlocks };

// Who may change a setting (pg_settings.context).
enum class SettingContext : uint8_t {
  kInternal,
  kServer,            // At the start of the server.
  kReload,            // In the server's configuration, which may be read again.
  kSuperuserBackend,  // When a superuser connects.
  kSuperuser,
  kUser,
};

// One parameter as PostgreSQL's pg_settings lists it.
struct SettingDefinition {
  const char* name;
  SettingKind kind;
  const char* default_value;
  SettingUnit unit = SettingUnit::kNone;
  SettingContext context = SettingContext::kUser;
  bool report = false;  // Clients are told of every change (ParameterStatus).
  double minimum = 0;
  double maximum = 0;
  const char* choices = "";  // kEnum: comma-separated.
  const char* description = "";
};

std::span<const SettingDefinition> AllSettings();
// Case does not matter; null when unknown.
const SettingDefinition* FindSetting(std::string_view name);
std::string LowerSettingName(std::string_view name);

// The settings that every statement asks for, as numbers.
struct RunSettings {
  int64_t lock_timeout_us = 0;
  int64_t statement_timeout_ms = 0;
  int64_t idle_in_transaction_timeout_ms = 0;
  int64_t idle_timeout_ms = 0;
  int64_t transaction_timeout_ms = 0;
  size_t operator_memory_bytes = 0;
  size_t query_memory_bytes = 0;
  size_t vector_rows = 0;
  double parallel_rows_min = 0;
  bool durable_commit = true;
  uint32_t hnsw_ef_search = 0;
  uint32_t ivfflat_probes = 0;
  float hnsw_target_recall = 0;
  float ivfflat_target_recall = 0;
  bool default_read_only = false;
  bool track_activities = true;
  bool tracks_statements = true;
  bool tracks_nested = false;
  bool tracks_utilities = true;
  int64_t slow_statement_us = 0;  // Below 0: none is slow.
  std::string default_isolation;
  // Whether the modes of a transaction stand at the defaults of the session.
  bool modes_are_default = true;
  std::string application_name;
};

// The settings of one session: defaults, then what the server, the role, the start-up packet and
// SET say. Changes inside a transaction go back when it (or the savepoint) is rolled back; SET
// LOCAL ends with it.
//
// Thread safety: none.
class Settings {
 public:
  Settings();

  // Counts the settings that users make up, which may be large. The tracker outlives this object.
  void CountIn(MemoryTracker* memory) { seldom_->memory.emplace(memory); }
  // Where default_tablespace may send new tables besides pg_default. They outlive this object;
  // null: nowhere.
  void UseDataGroups(const hidb::DataGroups* groups) { seldom_->data_groups = groups; }

  // Takes over what the server's configuration says now, where that is new. Between transactions.
  void FollowServer(const ServerSettings& server);
  // Sets a session default over the server's before the session starts (database, role): what RESET
  // returns to.
  Status SetDefault(std::string_view name, std::string_view value);
  // The same for what the start-up packet says: its user must be allowed to. Errors as of Set.
  Status SetAtStart(std::string_view name, std::string_view value, bool is_superuser);
  // `is_superuser` decides on kSuperuser settings. 42704 unknown, 22023 bad value, 55P02 not
  // changeable, 53200 too large.
  Status Set(std::string_view name, std::string_view value, bool local, bool is_superuser);
  // The value as Set would keep it: "on" for "true". Errors as of Set for a bad value.
  Result<std::string> Canonical(std::string_view name, std::string_view value) const;
  Status Reset(std::string_view name, bool local, bool is_superuser);
  void ResetAll();
  // For settings that the session itself computes (is_superuser, session_authorization, ...).
  void SetInternal(std::string_view name, std::string value, bool local = false);

  // The value as SHOW prints it. 42704 unknown.
  Result<std::string> Show(std::string_view name) const;
  const std::string& Raw(std::string_view name) const;
  // The value that RESET would give.
  std::string ResetValue(std::string_view name) const;
  bool Bool(std::string_view name) const;
  // In the setting's own unit: milliseconds, kilobytes, ...
  int64_t Integer(std::string_view name) const;
  // Settings with a dot in their name that SET made ("myapp.user").
  const std::map<std::string, std::string>& custom() const { return custom_; }

  // Those of every statement. Valid until the next change.
  const RunSettings& run() const {
    if (run_change_ != change_count_) RefreshRun();
    return run_;
  }

  // What the session writes to the server's log.
  const LogSettings& log() const { return seldom_->log; }
  // How the connection is watched.
  const sys::KeepaliveOptions& keepalive() const { return keepalive_; }

  // How values read and print, kept in step with the settings.
  const TextFormat& text_format() const { return text_format_; }
  TextFormat& mutable_text_format() { return text_format_; }
  // Its values then read alike at each postgresql_version. Requires: nothing is set yet.
  void set_is_of_other_dialect() { is_of_other_dialect_ = true; }
  // Another number for every state that a plan may depend on: all but the modes of the transaction.
  uint64_t generation() const { return generation_; }
  // The settings are again as they were under that number: what was made from them is good again.
  void ReturnTo(uint64_t generation) { generation_ = generation; }

  // --- transactions
  size_t Mark() const { return log_.size(); }
  void RollbackTo(size_t mark);
  // Whether SET without LOCAL has changed the setting since.
  bool HasLastingChange(size_t mark, std::string_view name) const;
  // Ends what SET LOCAL has done between two marks, but for settings with a lasting change since.
  void EndLocal(size_t from, size_t to);
  // Ends the transaction: SET LOCAL values go, the others stay.
  void Commit();
  void Rollback() { RollbackTo(0); }
  bool in_transaction =
      false;  // Outside, SET takes hold at once and SET LOCAL does nothing lasting.

  // Names of reported settings that changed since the last call.
  std::vector<std::string> TakeReportedChanges();

 private:
  struct Change {
    std::string name;
    std::optional<std::string> before;
    std::optional<std::string> after;
    bool local;
  };

  Status Check(const SettingDefinition& definition, std::string_view value,
               std::string* canonical) const;
  Status Canonicalize(const SettingDefinition& definition, std::string_view value,
                      std::string* canonical) const;
  void Assign(const std::string& name, std::optional<std::string> value);
  void ChangeTo(const std::string& name, std::optional<std::string> value, bool local);
  void Refresh(const std::string& name);
  void RefreshLog();
  void RefreshRun() const;
  // 53200 when a custom value of so many bytes finds no room beside the others.
  Status MakeRoom(size_t value_bytes);
  void CountCustom();

  // What statements seldom look at; the rest lies closer together without it.
  struct Seldom {
    std::map<std::string, std::string, std::less<>> defaults;  // Over server_.
    LogSettings log;
    const hidb::DataGroups* data_groups = nullptr;
    std::optional<MemoryReservation> memory;  // Of custom_, and of its values in log_.
    size_t uncounted_bytes = 0;               // Added since these were counted.
  };
  std::shared_ptr<const ServerSettings::Values> server_;  // Over the definitions' own.
  uint64_t server_version_ = 0;
  std::unique_ptr<Seldom> seldom_ = std::make_unique<Seldom>();
  sys::KeepaliveOptions keepalive_;
  std::map<std::string, std::string, std::less<>> values_;  // Over the defaults.
  std::map<std::string, std::string> custom_;
  std::vector<Change> log_;
  std::vector<std::string> reported_changes_;
  TextFormat text_format_;
  bool is_of_other_dialect_ = false;
  uint64_t generation_ = 1;
  uint64_t last_generation_ = 1;  // That was given out.
  uint64_t change_count_ = 1;
  mutable RunSettings run_;  // As of change number run_change_.
  mutable uint64_t run_change_ = 0;
};

}  // namespace helios::compute
