#include "server/storage_metrics.h"

#include <fmt/core.h>

#include <utility>

#include "common/sys/files.h"
#include "common/sys/metrics.h"
#include "common/sys/process_usage.h"

namespace helios::server {

StorageMetrics::StorageMetrics(const storage::Node& node, const SpillDirectory& spill,
                               const WriteState& writes, const std::string& directory,
                               sys::MetricLabels labels)
    : node_(node), labels_(std::move(labels)) {
  AddNodeMetrics();
  AddCounter("heliosdb_spilled_bytes", "Bytes that queries wrote to disk for want of memory",
             [&spill] { return static_cast<double>(spill.spilled_bytes()); });
  sys::Metrics().AddCallback(
      "heliosdb_storage_writable", "1 while writes are taken, 0 when the disk is full or broken",
      this, [&writes] { return writes.Obstacle().empty() ? 1 : 0; }, labels_);
  sys::Metrics().AddCallback(
      "heliosdb_storage_longest_lock_wait_seconds",
      "The longest wait for a row or a table that goes on now", this,
      [&writes] { return static_cast<double>(writes.longest_wait_s()); }, labels_);
  sys::Metrics().AddCallback(
      "heliosdb_storage_disk_bytes", "Size of the disk where the data directory lies", this,
      [directory] { return static_cast<double>(sys::DiskBytes(directory)); }, labels_);
  sys::Metrics().AddCallback(
      "heliosdb_storage_free_disk_bytes", "Free space where the data directory lies", this,
      [directory] {
        const auto free = sys::FreeDiskBytes(directory);
        return free.ok() ? static_cast<double>(*free) : 0;
      },
      labels_);
}

StorageMetrics::~StorageMetrics() { sys::Metrics().RemoveCallbacks(this); }

// The registry asks for one after the other, in the order of their coming: the first one reads for
// all.
std::function<double()> StorageMetrics::ReadingOf(NodeValue value) {
  const bool is_first = !std::exchange(has_reader_, true);
  return [this, is_first, value] {
    if (is_first) read_ = node_.GetMetrics();
    return static_cast<double>(value(read_));
  };
}

void StorageMetrics::AddGauge(const char* name, const char* help, NodeValue value) {
  sys::Metrics().AddCallback(name, help, this, ReadingOf(value), labels_);
}

// Under its own name, and under the one without _total that dashboards may know: a gauge.
void StorageMetrics::AddCounter(const std::string& name, const char* help,
                                std::function<double()> value) {
  sys::Metrics().AddCounterCallback(name + "_total", help, this, value, labels_);
  sys::Metrics().AddCallback(name, fmt::format("The same as {}_total", name), this, value, labels_);
}

void StorageMetrics::AddCounter(const std::string& name, const char* help, NodeValue value) {
  AddCounter(name, help, ReadingOf(value));
}

void StorageMetrics::AddNodeMetrics() {
  using Metrics = const storage::NodeMetrics&;
  AddGauge("heliosdb_storage_table_file_bytes", "Bytes of the table files",
           [](Metrics m) { return m.kv.table_file_bytes; });
  AddCounter("heliosdb_storage_commits", "Transactions committed",
             [](Metrics m) { return m.commits; });
  AddCounter("heliosdb_storage_aborts", "Transactions undone", [](Metrics m) { return m.aborts; });
  AddCounter("heliosdb_storage_rows_written", "Row versions written",
             [](Metrics m) { return m.rows_written; });
  AddCounter("heliosdb_storage_scans", "Scans begun", [](Metrics m) { return m.scans; });
  AddCounter("heliosdb_storage_point_reads", "Rows looked up by key",
             [](Metrics m) { return m.point_reads; });
  AddCounter("heliosdb_storage_outside_reads", "Large values read that lie outside their rows",
             [](Metrics m) { return m.outside_reads; });
  AddCounter("heliosdb_storage_row_cache_hits", "Rows looked up by key and found in the row cache",
             [](Metrics m) { return m.row_cache_hits; });
  AddCounter("heliosdb_storage_lock_waits", "Waits for a lock",
             [](Metrics m) { return m.lock_waits; });
  AddCounter("heliosdb_storage_deadlocks", "Deadlocks broken",
             [](Metrics m) { return m.deadlocks; });
  AddCounter("heliosdb_storage_versions_collected", "Old row versions removed",
             [](Metrics m) { return m.versions_collected; });
  AddGauge("heliosdb_storage_row_cache_bytes", "Memory of the row cache",
           [](Metrics m) { return m.row_cache_bytes; });
  AddGauge("heliosdb_storage_vector_memory_bytes", "Memory of vector indexes", [](Metrics m) {
    uint64_t bytes = 0;
    for (const storage::VectorIndexMetrics& index : m.vector_indexes) bytes += index.memory_bytes;
    return bytes;
  });
  AddGauge("heliosdb_storage_vector_memory_limit_bytes", "Memory that vector indexes may take",
           [](Metrics m) { return m.vector_memory_bytes_max; });
  AddGauge("heliosdb_storage_locks", "Locks held now", [](Metrics m) { return m.locks_held; });
  AddGauge("heliosdb_storage_active_transactions", "Transactions under way",
           [](Metrics m) { return m.active_transactions; });
  AddGauge("heliosdb_storage_oldest_snapshot_age_milliseconds", "Age of the oldest snapshot in use",
           [](Metrics m) { return m.oldest_snapshot_age_ms; });
  AddGauge("heliosdb_storage_oldest_snapshot_age_seconds", "The same in Prometheus' unit",
           [](Metrics m) { return m.oldest_snapshot_age_ms / 1000; });
}

std::vector<compute::ServerViewRow> VectorIndexRows(const storage::Node& node) {
  const storage::NodeMetrics metrics = node.GetMetrics();
  std::vector<compute::ServerViewRow> rows;
  rows.reserve(metrics.vector_indexes.size());
  for (const storage::VectorIndexMetrics& index : metrics.vector_indexes) {
    rows.push_back({{"relfilenode", std::to_string(index.space)},
                    {"vectors", std::to_string(index.vector_count)},
                    {"unlinked_vectors", std::to_string(index.unlinked_count)},
                    {"memory_bytes", std::to_string(index.memory_bytes)},
                    {"on_disk", index.is_on_disk ? "t" : "f"},
                    {"segments", std::to_string(index.segment_count)},
                    {"segment_bytes", std::to_string(index.disk_bytes)}});
    if (index.effort == 0) continue;
    rows.back().insert(rows.back().end(), {"effort", std::to_string(index.effort)});
    rows.back().insert(rows.back().end(),
                       {"estimated_recall", fmt::format("{:.3f}", index.recall)});
  }
  return rows;
}

}  // namespace helios::server
