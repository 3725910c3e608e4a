#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <span>
#include <string>
#include <string_view>

#include "common/base/status.h"
#include "common/base/thread_annotations.h"
#include "common/sys/append_file.h"
#include "common/sys/clock.h"
#include "common/sys/log.h"
#include "common/sys/mutex.h"

namespace helios::compute {

// The file that says who has done what: one line of JSON for each event (docs/security/audit.md).
//
// Thread safety: all calls, from any thread.
class AuditLog {
 public:
  struct Options {
    std::string file;
    std::string role;  // What is granted to it is watched. Empty: no table is.
    // What cannot be written does not take place. Otherwise its line is lost, and counted.
    bool refuses_on_error = true;
  };
  // The clock outlives the log.
  static Result<std::unique_ptr<AuditLog>> Open(Options options, const sys::Clock& clock);

  const Options& options() const { return options_; }
  // An error means that the event must not take place.
  Status Write(std::string_view event, std::span<const sys::LogField> fields);
  // For a file that was moved away. After an error the old one is still written.
  Status Reopen();

  uint64_t written_count() const { return written_count_; }
  uint64_t failed_count() const { return failed_count_; }
  bool is_writable() const { return is_writable_; }  // The last line was written.

 private:
  AuditLog(Options options, const sys::Clock& clock)
      : options_(std::move(options)), clock_(clock) {}

  const Options options_;
  const sys::Clock& clock_;
  std::atomic<uint64_t> written_count_{0}, failed_count_{0};
  std::atomic<bool> is_writable_{true};
  sys::Mutex mutex_;
  std::unique_ptr<sys::AppendFile> file_ HELIOS_GUARDED_BY(mutex_);
  uint64_t untold_count_ HELIOS_GUARDED_BY(mutex_) = 0;  // Failed lines that no line tells of yet.
};

}  // namespace helios::compute
