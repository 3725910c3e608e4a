#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "common/sys/metrics.h"
#include "query/session/server_views.h"
#include "server/spill_directory.h"
#include "server/storage_watch.h"
#include "storage/node/node.h"

namespace helios::server {

// Shows the figures of a storage node, and of what queries spill, among the server's metrics, for
// as long as it lives.
//
// Lifetime: what the constructor gets outlives it.
class StorageMetrics {
 public:
  StorageMetrics(const storage::Node& node, const SpillDirectory& spill, const WriteState& writes,
                 const std::string& directory, sys::MetricLabels labels = {});
  ~StorageMetrics();
  StorageMetrics(const StorageMetrics&) = delete;

 private:
  using NodeValue = uint64_t (*)(const storage::NodeMetrics& metrics);
  std::function<double()> ReadingOf(NodeValue value);
  void AddGauge(const char* name, const char* help, NodeValue value);
  void AddCounter(const std::string& name, const char* help, std::function<double()> value);
  void AddCounter(const std::string& name, const char* help, NodeValue value);
  void AddNodeMetrics();

  const storage::Node& node_;
  const sys::MetricLabels labels_;
  bool has_reader_ = false;
  storage::NodeMetrics read_;  // As of the last look; guarded by the registry's lock.
};

// The rows of helios_vector_indexes.
std::vector<compute::ServerViewRow> VectorIndexRows(const storage::Node& node);

}  // namespace helios::server
