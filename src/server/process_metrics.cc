#include "server/process_metrics.h"

#include "common/sys/clock.h"
#include "common/sys/metrics.h"
#include "common/sys/process_usage.h"
#include "server/version.h"

namespace helios::server {

void AddProcessMetrics(const ServerConfig& config) {
  sys::MetricsRegistry& metrics = sys::Metrics();
  const auto add = [&metrics](std::string_view name, std::string_view help, uint64_t (*read)()) {
    metrics.AddCallback(name, help, &metrics, [read] { return static_cast<double>(read()); });
  };
  metrics.AddCounterCallback("process_cpu_seconds_total", "Processor time, of user and system",
                             &metrics, sys::ProcessorSeconds);
  add("process_resident_memory_bytes", "Memory that the process has", sys::ResidentMemoryBytes);
  add("process_virtual_memory_bytes", "Addresses that it has reserved", sys::VirtualMemoryBytes);
  add("process_open_fds", "Open file descriptors", sys::OpenDescriptorCount);
  add("process_max_fds", "File descriptors that it may open", sys::DescriptorCountMax);
  add("process_threads", "Threads", sys::ProcessThreadCount);
  metrics.AddGauge("process_start_time_seconds", "When it started, since 1970")
      .Set(sys::SystemClock().UnixMicros() / sys::kMicrosPerSecond);
  metrics.AddGauge("heliosdb_build_info", "1, with the version", {{"version", kSourceVersion}})
      .Set(1);
  metrics.AddGauge("heliosdb_max_connections", "Clients that may be connected at a time")
      .Set(static_cast<int64_t>(config.connection_count_max));
  metrics.AddGauge("heliosdb_memory_limit_bytes", "Memory for data and queries")
      .Set(static_cast<int64_t>(config.memory_limit_bytes));
}

}  // namespace helios::server
