#include "server/watchers.h"

#include <cstdlib>

#include "common/sys/files.h"
#include "common/sys/machine.h"
#include "common/sys/metrics.h"
#include "common/telemetry/tracer.h"
#include "protocol/http/router.h"
#include "query/session/monitoring/audit_log.h"
#include "server/version.h"

namespace helios::server {
namespace {

// Tells the audit file of the last start that it is no longer written. The file AUDIT in the data
// directory has its path.
Status NoteAuditFile(const std::string& data_dir, const std::string& file) {
  const std::string note = data_dir + "/AUDIT";
  std::string former;
  if (sys::PathExists(note)) {
    HELIOS_TRY(former, sys::ReadFile(note));
  }
  if (former == file) return Status::Ok();
  if (!former.empty()) {
    sys::Log(sys::LogLevel::kWarning,
             file.empty() ? "the audit log is switched off" : "the audit log goes to another file",
             {{"former_file", former}});
    // The file may have gone with its disk. The line above tells the same.
    if (auto log = compute::AuditLog::Open({.file = former}, sys::SystemClock()); log.ok()) {
      const sys::LogField fields[] = {{"file", file}};
      static_cast<void>((*log)->Write(file.empty() ? "off" : "moved", fields).ok());
    }
  }
  return file.empty() ? sys::RemoveFile(note) : sys::WriteFileAtomically(note, file);
}

// OpenTelemetry's variable: name=value by comma, with %20 and the like in values.
Result<std::vector<std::pair<std::string, std::string>>> CollectorHeaders() {
  std::vector<std::pair<std::string, std::string>> headers;
  const char* const variable = std::getenv("OTEL_EXPORTER_OTLP_HEADERS");
  for (std::string_view rest = variable == nullptr ? "" : variable; !rest.empty();) {
    const std::string_view part = rest.substr(0, rest.find(','));
    rest.remove_prefix(std::min(part.size() + 1, rest.size()));
    const size_t sign = part.find('=');
    std::string value;
    if (sign == std::string_view::npos ||
        !protocol::http::PercentDecode(part.substr(sign + 1), &value)) {
      return Error(ErrorCode::kConfigFileError)
          .Message("OTEL_EXPORTER_OTLP_HEADERS is not a list of name=value");
    }
    headers.emplace_back(part.substr(0, sign).substr(part.find_first_not_of(' ')),
                         std::move(value));
  }
  return headers;
}

}  // namespace

Watchers::Watchers() = default;

Watchers::~Watchers() {
  sys::Metrics().RemoveCallbacks(this);
  if (audit_ != nullptr) static_cast<void>(audit_->Write("stop", {}).ok());
}

Status Watchers::Open(const ServerConfig& config, compute::EngineOptions* engine) {
  HELIOS_TRY(OpenAudit(config));
  HELIOS_TRY(OpenTracer(config.watch));
  engine->audit = audit_.get();
  engine->tracer = tracer_.get();
  return Status::Ok();
}

Status Watchers::OpenAudit(const ServerConfig& config) {
  const WatchConfig& watch = config.watch;
  if (watch.audit_file.empty()) return NoteAuditFile(config.data_dir, "");
  const std::string file = sys::AbsolutePath(watch.audit_file);
  HELIOS_TRY(audit_, compute::AuditLog::Open({file, watch.audit_role, watch.audit_refuses_on_error},
                                             sys::SystemClock()));
  const sys::LogField fields[] = {
      {"version", kSourceVersion},
      {"audit_role", watch.audit_role},
      {"on_error", watch.audit_refuses_on_error ? "refuse" : "continue"}};
  HELIOS_TRY(audit_->Write("start", fields));
  const compute::AuditLog& log = *audit_;
  sys::MetricsRegistry& metrics = sys::Metrics();
  metrics.AddCounterCallback("heliosdb_audit_lines_total", "Lines written to the audit log", this,
                             [&log] { return static_cast<double>(log.written_count()); });
  metrics.AddCounterCallback("heliosdb_audit_failures_total", "Lines that could not be written",
                             this, [&log] { return static_cast<double>(log.failed_count()); });
  metrics.AddCallback("heliosdb_audit_writable", "0 when the last line could not be written", this,
                      [&log] { return log.is_writable() ? 1 : 0; });
  return NoteAuditFile(config.data_dir, file);
}

Status Watchers::OpenTracer(const WatchConfig& config) {
  if (config.trace_endpoint.empty()) return Status::Ok();
  telemetry::Tracer::Options options{.url = config.trace_endpoint,
                                     .share = config.trace_share,
                                     .authorities_file = config.trace_authorities_file,
                                     .proxy = config.trace_proxy};
  constexpr std::string_view kPath = "/v1/traces";
  while (options.url.ends_with('/')) options.url.pop_back();
  if (!options.url.ends_with(kPath)) options.url += kPath;
  HELIOS_TRY(options.headers, CollectorHeaders());
  const char* const name = std::getenv("OTEL_SERVICE_NAME");
  options.resource = {{"service.name", name == nullptr ? "heliosdb" : name},
                      {"service.version", kSourceVersion},
                      {"host.name", sys::HostName()},
                      {"process.pid", sys::ProcessId()}};
  tracer_ = std::make_unique<telemetry::Tracer>(std::move(options));
  const telemetry::Tracer& tracer = *tracer_;
  sys::Metrics().AddCounterCallback("heliosdb_trace_sent_spans_total",
                                    "Spans that the collector has taken", this,
                                    [&tracer] { return static_cast<double>(tracer.sent_count()); });
  sys::Metrics().AddCounterCallback(
      "heliosdb_trace_dropped_spans_total", "Spans that it has not got", this,
      [&tracer] { return static_cast<double>(tracer.dropped_count()); });
  return Status::Ok();
}

void Watchers::Reload() {
  if (audit_ == nullptr) return;
  if (const Status status = audit_->Reopen(); !status.ok()) {
    sys::Log(sys::LogLevel::kError, "the audit log is not opened anew",
             {{"reason", status.info().message}});
  }
}

}  // namespace helios::server
