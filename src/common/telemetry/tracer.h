#pragma once

#include <atomic>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "common/base/status.h"
#include "common/base/thread_annotations.h"
#include "common/sys/http_client.h"
#include "common/sys/mutex.h"
#include "common/sys/thread.h"
#include "common/telemetry/span.h"

namespace helios::telemetry {

// Chooses what is traced, and sends spans to a collector. Nobody waits for the collector: what it
// does not take, or what finds no room in the queue, is dropped and counted.
//
// Thread safety: all calls, from any thread.
class Tracer {
 public:
  static constexpr size_t kQueuedSpanCountMax = 16'384;

  struct Options {
    std::string url;                                           // Of the collector, with its path.
    std::vector<std::pair<std::string, std::string>> headers;  // For each request.
    double share = 0;                 // Of the work that no client's trace says anything about.
    std::vector<Attribute> resource;  // What the server is.
    std::string authorities_file;     // Empty: those of the system.
    std::string proxy;                // Its URL. Empty: none.
  };
  explicit Tracer(Options options);
  // Tries for a second to send what is queued.
  ~Tracer();

  // The context of a new span; none: this work is not traced. If there is a `parent`, it decides.
  std::optional<SpanContext> Sample(const std::optional<SpanContext>& parent);
  // A new span in the same trace.
  SpanContext ChildOf(const SpanContext& parent);
  // Takes finished spans, all or none.
  void Add(std::vector<Span> spans);

  uint64_t sent_count() const { return sent_count_; }
  uint64_t dropped_count() const { return dropped_count_; }

 private:
  uint64_t NextRandom();
  void SendUntilStopped();
  // Gives the number of spans that the collector has accepted.
  Result<size_t> Send(const std::vector<Span>& spans);

  const Options options_;
  std::atomic<uint64_t> random_state_;
  std::atomic<uint64_t> sent_count_{0}, dropped_count_{0};
  std::atomic<int64_t> stop_us_{sys::kNoDeadline};  // On the monotonic clock.
  sys::HttpClient client_;                          // The sender's.
  sys::Mutex mutex_;
  sys::CondVar wake_;
  std::vector<Span> queue_ HELIOS_GUARDED_BY(mutex_);
  sys::Thread sender_;
};

}  // namespace helios::telemetry
