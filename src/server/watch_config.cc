#include "server/watch_config.h"

#include <charconv>

#include "common/sys/http_client.h"
#include "server/config.h"

namespace helios::server {
namespace {

Status SetAuditFile(std::string_view text, ServerConfig* config) {
  // An empty text, as from a variable that is not set, must not switch it off.
  if (text.empty()) return Error(ErrorCode::kConfigFileError).Message("the path is empty");
  config->watch.audit_file = text;
  return Status::Ok();
}

Status SetAuditRole(std::string_view text, ServerConfig* config) {
  config->watch.audit_role = text;
  return Status::Ok();
}

Status SetAuditOnError(std::string_view text, ServerConfig* config) {
  config->watch.audit_refuses_on_error = text == "refuse";
  if (text == "refuse" || text == "continue") return Status::Ok();
  return Error(ErrorCode::kConfigFileError).Message("\"{}\" is not one of: refuse, continue", text);
}

Status SetTraceEndpoint(std::string_view text, ServerConfig* config) {
  config->watch.trace_endpoint = text;
  if (sys::IsHttpUrl(text)) return Status::Ok();
  return Error(ErrorCode::kConfigFileError)
      .Message("it does not begin with http:// or https://")
      .Hint("Collectors usually take OTLP over HTTP on port 4318.");
}

template <std::string WatchConfig::*kField>
Status SetWatchText(std::string_view text, ServerConfig* config) {
  config->watch.*kField = text;
  return Status::Ok();
}

Status SetTraceShare(std::string_view text, ServerConfig* config) {
  double& share = config->watch.trace_share;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), share);
  if (error == std::errc() && end == text.data() + text.size() && share >= 0 && share <= 1) {
    return Status::Ok();
  }
  return Error(ErrorCode::kConfigFileError).Message("\"{}\" is not a number from 0 to 1", text);
}

}  // namespace

void AddWatchSettings(std::vector<Setting>* settings) {
  settings->push_back({"audit.file", "--audit-file", "FILE",
                       "Audit log: a line for each login, change of schema or rights, and refused "
                       "attempt (default none)",
                       SetAuditFile});
  settings->push_back({"audit.role", "--audit-role", "NAME",
                       "Access to what is granted to this role is audited too", SetAuditRole});
  settings->push_back({"audit.on_error", "--audit-on-error", "refuse|continue",
                       "What happens to work whose line cannot be written (default refuse)",
                       SetAuditOnError});
  settings->push_back({"traces.endpoint", "--trace-endpoint", "URL",
                       "An OpenTelemetry collector that gets traces of statements (default none)",
                       SetTraceEndpoint});
  settings->push_back(
      {"traces.share", "--trace-share", "NUMBER",
       "Share of the statements without a traceparent that are traced (default 0.01)",
       SetTraceShare});
  settings->push_back({"traces.ca_file", "--trace-ca-file", "FILE",
                       "Authorities that sign the collector's certificate (default: the system's)",
                       SetWatchText<&WatchConfig::trace_authorities_file>});
  settings->push_back({"traces.proxy", "--trace-proxy", "URL",
                       "The proxy through which the collector is reached (default none)",
                       SetWatchText<&WatchConfig::trace_proxy>});
}

Status CheckWatchConfig(const ServerConfig& config) {
  constexpr std::pair<std::string_view, std::string_view> kNeeds[] = {
      {"audit.role", "audit.file"},
      {"audit.on_error", "audit.file"},
      {"traces.share", "traces.endpoint"},
      {"traces.ca_file", "traces.endpoint"},
      {"traces.proxy", "traces.endpoint"}};
  for (const auto& [key, needed] : kNeeds) {
    if (config.given.contains(key) && !config.given.contains(needed)) {
      return Error(ErrorCode::kConfigFileError).Message("{} does nothing without {}", key, needed);
    }
    if (config.only_stores && config.given.contains(needed)) {
      return Error(ErrorCode::kConfigFileError)
          .Message("{} does nothing on a server without SQL", needed);
    }
  }
  return Status::Ok();
}

}  // namespace helios::server
