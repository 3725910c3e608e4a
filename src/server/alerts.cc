#include "server/alerts.h"

#include <string_view>

namespace helios::server {
namespace {

struct AlertRule {
  std::string_view name;
  std::string_view severity;
  std::string_view metric;
  char comparison;  // < or >
  double bound;
  std::string_view whole;  // The bound is a share of this metric. Empty: it stands by itself.
  std::string_view message;
};

constexpr AlertRule kAlertRules[] = {
    {"HeliosDBWritesRefused", "critical", "heliosdb_storage_writable", '<', 1, "",
     "Writes are refused: the disk is full or broken."},
    {"HeliosDBNoLeader", "critical", "heliosdb_group_has_leader", '<', 1, "",
     "The group has no leader: nobody can write."},
    {"HeliosDBDataGroupUnreachable", "critical", "heliosdb_data_group_reachable", '<', 1, "",
     "A data group does not answer."},
    {"HeliosDBAuditFails", "critical", "heliosdb_audit_writable", '<', 1, "",
     "The audit log cannot be written."},
    {"HeliosDBArchiveBroken", "critical", "heliosdb_archive_broken", '>', 0, "",
     "The archive lacks commits until it has a new base copy."},
    {"HeliosDBArchiveLags", "warning", "heliosdb_archive_lag_seconds", '>', 60, "",
     "Commits have waited for the archive for more than a minute."},
    {"HeliosDBArchiveUnrestorable", "critical", "heliosdb_archive_restorable", '<', 1, "",
     "The archive has no base copy that can be restored."},
    {"HeliosDBSubscriptionFails", "warning", "heliosdb_subscriptions_failing", '>', 0, "",
     "A subscription fails: helios_subscriptions has the error."},
    {"HeliosDBLongLockWait", "warning", "heliosdb_storage_longest_lock_wait_seconds", '>', 60, "",
     "A session has been blocked for more than a minute."},
    {"HeliosDBSlotLost", "critical", "heliosdb_replication_slots_lost", '>', 0, "",
     "A replication slot has lost changes: its reader must copy the tables again."},
    {"HeliosDBSlotLags", "warning", "heliosdb_replication_slot_lag_bytes", '>', 0.5,
     "heliosdb_replication_slot_limit_bytes",
     "A replication slot holds more than half of its limit."},
    {"HeliosDBGroupDegraded", "warning", "heliosdb_group_degraded", '>', 0, "",
     "A member is missing: one more loss stops the group."},
    {"HeliosDBMachineDown", "warning", "heliosdb_cluster_machines_down", '>', 0, "",
     "A machine of the cluster does not report."},
    {"HeliosDBDiskFills", "warning", "heliosdb_storage_free_disk_bytes", '<', 0.1,
     "heliosdb_storage_disk_bytes", "Less than a tenth of the disk is free."},
    {"HeliosDBOldSnapshot", "warning", "heliosdb_storage_oldest_snapshot_age_seconds", '>', 3600,
     "", "A transaction has kept old versions of rows for more than an hour."},
    {"HeliosDBConnectionsFill", "warning", "heliosdb_pg_connections", '>', 0.9,
     "heliosdb_max_connections", "More than nine tenths of the connections are taken."},
    {"HeliosDBDescriptorsFill", "warning", "process_open_fds", '>', 0.9, "process_max_fds",
     "More than nine tenths of the file descriptors are taken."},
};

std::vector<AlertRule> FiringRules(const sys::MetricsRegistry& metrics) {
  const auto values = metrics.ReadAll();
  std::vector<AlertRule> firing;
  for (const AlertRule& rule : kAlertRules) {
    const auto value = values.find(rule.metric);
    const auto whole = values.find(rule.whole);
    if (value == values.end() || (!rule.whole.empty() && whole == values.end())) continue;
    const double bound = rule.whole.empty() ? rule.bound : rule.bound * whole->second.highest;
    if (rule.comparison == '<' ? value->second.lowest >= bound : value->second.highest <= bound)
      continue;
    firing.push_back(rule);
  }
  return firing;
}

}  // namespace

std::string AlertsField(const sys::MetricsRegistry& metrics) {
  std::string field;
  for (const AlertRule& rule : FiringRules(metrics)) {
    field += field.empty() ? R"(,"alerts":[")" : R"(",")";
    field += rule.name;
  }
  return field.empty() ? field : field + "\"]";
}

std::vector<compute::ServerViewRow> AlertRows(const sys::MetricsRegistry& metrics) {
  std::vector<compute::ServerViewRow> rows;
  for (const AlertRule& rule : FiringRules(metrics)) {
    rows.push_back({{"name", std::string(rule.name)},
                    {"severity", std::string(rule.severity)},
                    {"message", std::string(rule.message)}});
  }
  return rows;
}

}  // namespace helios::server
