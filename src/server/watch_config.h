// The settings of the audit log and of traces (docs/security/audit.md, docs/operate/tracing.md).
#pragma once

#include <string>
#include <vector>

#include "common/base/status.h"

namespace helios::server {

struct WatchConfig {
  std::string audit_file;  // Empty: nothing is audited.
  std::string audit_role;
  bool audit_refuses_on_error = true;
  std::string trace_endpoint;  // Empty: nothing is traced.
  double trace_share = 0.01;
  std::string trace_authorities_file;
  std::string trace_proxy;
};

struct ServerConfig;
struct Setting;
void AddWatchSettings(std::vector<Setting>* settings);
// F0000 for a setting that would do nothing beside the others.
Status CheckWatchConfig(const ServerConfig& config);

}  // namespace helios::server
