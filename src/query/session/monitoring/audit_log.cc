#include "query/session/monitoring/audit_log.h"

#include "common/sys/json_line.h"

namespace helios::compute {
namespace {

std::string AuditLine(int64_t unix_us, std::string_view event,
                      std::span<const sys::LogField> fields) {
  constexpr size_t kUsualBytes = 512;
  std::string line;
  line.reserve(kUsualBytes);
  line.append(R"({"time":")").append(sys::FormatLogTime(unix_us));
  line.append(R"(","event":")").append(event).append("\"");
  sys::AppendJsonFields(fields, &line);
  line += "}\n";
  return line;
}

}  // namespace

Result<std::unique_ptr<AuditLog>> AuditLog::Open(Options options, const sys::Clock& clock) {
  std::unique_ptr<AuditLog> log(new AuditLog(std::move(options), clock));
  HELIOS_TRY(log->Reopen());
  return log;
}

Status AuditLog::Reopen() {
  HELIOS_TRY(std::unique_ptr<sys::AppendFile> file, sys::AppendFile::Open(options_.file));
  const sys::MutexLock lock(mutex_);
  file_ = std::move(file);
  return Status::Ok();
}

Status AuditLog::Write(std::string_view event, std::span<const sys::LogField> fields) {
  const int64_t unix_us = clock_.UnixMicros();
  const std::string line = AuditLine(unix_us, event, fields);
  const sys::MutexLock lock(mutex_);
  Status status;
  if (untold_count_ > 0) {
    const sys::LogField gap[] = {{"count", untold_count_}, {"refused", options_.refuses_on_error}};
    status = file_->AppendLine(AuditLine(unix_us, "gap", gap));
    if (status.ok()) untold_count_ = 0;
  }
  if (status.ok()) status = file_->AppendLine(line);
  if (is_writable_.exchange(status.ok()) != status.ok()) {
    if (status.ok()) {
      sys::Log(sys::LogLevel::kWarning, "the audit log is written again");
    } else {
      sys::Log(sys::LogLevel::kError, "the audit log cannot be written",
               {{"reason", status.info().message}});
    }
  }
  ++(status.ok() ? written_count_ : failed_count_);
  if (status.ok()) return status;
  ++untold_count_;
  if (!options_.refuses_on_error) return Status::Ok();
  return Error(status.code())
      .Message("the audit log cannot be written")
      .Hint("The server's log has the reason.");
}

}  // namespace helios::compute
