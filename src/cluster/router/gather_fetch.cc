#include "cluster/router/gather_fetch.h"

#include <algorithm>
#include <chrono>
#include <deque>
#include <utility>

#include "common/base/canceled.h"
#include "common/base/check.h"
#include "common/sys/deadline.h"
#include "common/sys/mutex.h"

namespace helios::router {
namespace {

constexpr size_t kWaitingChunksMax = 2;
// How often a waiting reader looks at his cancel flag.
constexpr std::chrono::milliseconds kPollInterval(10);

enum class Call : uint8_t {
  kNone,
  kAwaitsThread,
  kUnderWay,
};

enum class Opening : uint8_t {
  kPending,
  kOpen,
  kRefused,
};

struct Source {
  explicit Source(RowFetcher::Scan scan_in) : scan(std::move(scan_in)) {
    report.calls.group = scan.group;
  }

  // Whether more may be fetched ahead.
  bool HasRoom() const {
    if (has_ended) return false;
    return waiting.empty() || (waiting.size() < kWaitingChunksMax && is_counted);
  }

  // Of the thread that makes the call.
  RowFetcher::Scan scan;
  std::unique_ptr<hidb::ScanStream> stream;
  // Under the mutex of all sources.
  Call call = Call::kNone;
  Opening opening = Opening::kPending;
  std::deque<HeldRows> waiting;
  bool is_counted = true;  // There was memory for the last of them.
  bool has_ended = false;
  Status end;  // An error has ended it.
  FetchReport report;
};

}  // namespace

struct RowFetcher::State {
  State(std::vector<Scan> scans, Options options_in) : options(std::move(options_in)) {
    for (Scan& scan : scans) sources.emplace_back(std::move(scan));
  }

  // What a reader finds who wants rows.
  struct Finding {
    bool has_answer = false;     // Rows, or the end.
    std::optional<size_t> idle;  // A source that nobody fetches, and somebody should.
  };
  // Takes rows of one source, or of any. Waits a while if there are none.
  Result<Finding> Look(std::optional<size_t> wanted, HeldRows* out);
  // Takes rows of a source, if there are some.
  bool Take(size_t number, HeldRows* out, Finding* finding) HELIOS_REQUIRES(mutex);

  // Makes the next call for a source. Requires: its call is under way, by this thread.
  void Fetch(Source& source, const std::atomic<bool>* canceled);
  void Keep(Source& source, HeldRows fetched, Status status, int64_t call_us);
  // The work of a thread: calls until enough rows wait.
  void Run(size_t number);

  const Options options;
  std::atomic<bool> is_closing{false};
  sys::Mutex mutex;
  sys::CondVar changed;
  std::deque<Source> sources;  // As many as there were scans.
  size_t last_taken = 0;       // Of the reader.
};

// --- calls

void RowFetcher::State::Fetch(Source& source, const std::atomic<bool>* canceled) {
  const int64_t begun_us = options.clock->MonotonicMicros();
  HeldRows fetched;
  const auto call = [&]() -> Status {
    if (source.stream == nullptr) {
      HELIOS_TRY(source.stream, source.scan.open(canceled));
      const sys::MutexLock lock(mutex);
      source.opening = source.stream != nullptr ? Opening::kOpen : Opening::kRefused;
      changed.notify_all();
    }
    return source.stream != nullptr ? source.stream->Next(&fetched.rows) : Status::Ok();
  };
  Status status = call();
  if (!status.ok()) fetched.rows = Chunk();
  Keep(source, std::move(fetched), std::move(status), options.clock->MonotonicMicros() - begun_us);
}

void RowFetcher::State::Keep(Source& source, HeldRows fetched, Status status, int64_t call_us) {
  const size_t row_count = fetched.rows.row_count();
  const size_t byte_count = fetched.rows.ApproximateBytes();
  bool is_counted = true;
  if (row_count > 0 && options.memory != nullptr) {
    MemoryReservation memory(options.memory);
    is_counted = memory.Resize(byte_count).ok();
    if (is_counted) fetched.memory.emplace(std::move(memory));
  }
  FetchReport report;
  if (source.stream != nullptr) {
    report.segments = source.stream->segment_report();
    report.nearest = source.stream->nearest_report();
    report.exchanges = source.stream->group_reports();
  }
  for (const hidb::RowFilter* const filter : source.scan.row_filters) {
    report.dropped_counts.push_back(filter == nullptr ? 0 : filter->dropped_count());
  }
  // What the group has for it goes now, and not when the last group is done.
  if (row_count == 0) source.stream.reset();

  const sys::MutexLock lock(mutex);
  report.calls = source.report.calls;
  report.calls.row_count += row_count;
  report.calls.byte_count += byte_count;
  report.calls.call_us += call_us;
  source.report = std::move(report);
  if (row_count > 0) {
    source.waiting.push_back(std::move(fetched));
    source.is_counted = is_counted;
  } else {
    source.has_ended = true;
    source.end = std::move(status);
  }
  changed.notify_all();
}

void RowFetcher::State::Run(size_t number) {
  Source& source = sources[number];
  {
    const sys::MutexLock lock(mutex);
    if (is_closing.load()) return;
    source.call = Call::kUnderWay;
  }
  while (true) {
    Fetch(source, &is_closing);
    const sys::MutexLock lock(mutex);
    if (source.HasRoom() && !is_closing.load()) continue;
    source.call = Call::kNone;
    changed.notify_all();
    return;
  }
}

// --- the reader

bool RowFetcher::State::Take(size_t number, HeldRows* out, Finding* finding) {
  Source& source = sources[number];
  if (source.waiting.empty()) return false;
  *out = std::move(source.waiting.front());
  source.waiting.pop_front();
  last_taken = number;
  finding->has_answer = true;
  finding->idle.reset();
  if (source.call == Call::kNone && source.HasRoom()) {
    source.call = Call::kAwaitsThread;
    finding->idle = number;
  }
  return true;
}

Result<RowFetcher::State::Finding> RowFetcher::State::Look(std::optional<size_t> wanted,
                                                           HeldRows* out) {
  const size_t count = wanted.has_value() ? 1 : sources.size();
  // In turn, so that no group has to wait until another has given all rows.
  const size_t first = wanted.value_or(last_taken + 1);
  Finding finding;
  sys::MutexLock lock(mutex);
  size_t ended_count = 0;
  for (size_t i = 0; i < count; ++i) {
    const size_t number = (first + i) % sources.size();
    if (Take(number, out, &finding)) return finding;
    const Source& source = sources[number];
    if (source.has_ended) {
      HELIOS_TRY(source.end);
      ++ended_count;
    } else if (source.call == Call::kNone) {
      finding.idle = number;
    }
  }
  finding.has_answer = ended_count == count;
  if (finding.idle.has_value()) {
    sources[*finding.idle].call = Call::kUnderWay;
  } else if (!finding.has_answer) {
    (void)changed.WaitUntil(lock, sys::DeadlineAfter(kPollInterval));
  }
  return finding;
}

RowFetcher::RowFetcher(std::vector<Scan> scans, Options options)
    : state_(std::make_shared<State>(std::move(scans), std::move(options))) {
  HELIOS_CHECK(state_->options.clock != nullptr && state_->options.run_beside != nullptr);
  for (Source& source : state_->sources) source.call = Call::kAwaitsThread;
  for (size_t scan = 0; scan < state_->sources.size(); ++scan) Start(scan);
}

RowFetcher::~RowFetcher() { Close(); }

// Requires: the source awaits a thread.
void RowFetcher::Start(size_t scan) {
  if (state_->options.run_beside([state = state_, scan] { state->Run(scan); })) return;
  const sys::MutexLock lock(state_->mutex);
  state_->sources[scan].call = Call::kNone;
}

Status RowFetcher::Next(size_t scan, HeldRows* out) { return Receive(scan, out); }

Status RowFetcher::NextOfAny(HeldRows* out) { return Receive(std::nullopt, out); }

Status RowFetcher::CheckCanceled() const {
  const std::atomic<bool>* const canceled = state_->options.canceled;
  return canceled != nullptr && canceled->load() ? Canceled() : Status::Ok();
}

// Where there is no thread for a call that is marked as under way. Nobody could tell this one of a
// cancellation, so the call has to look.
void RowFetcher::FetchHere(size_t scan) {
  Source& source = state_->sources[scan];
  const std::atomic<bool>* const canceled = state_->options.canceled;
  state_->Fetch(source, canceled != nullptr ? canceled : &state_->is_closing);
  const sys::MutexLock lock(state_->mutex);
  source.call = Call::kNone;
}

Status RowFetcher::Receive(std::optional<size_t> wanted, HeldRows* out) {
  *out = HeldRows();
  while (true) {
    HELIOS_TRY(CheckCanceled());
    HELIOS_TRY(const State::Finding finding, state_->Look(wanted, out));
    if (finding.has_answer) {
      if (finding.idle.has_value()) Start(*finding.idle);
      return Status::Ok();
    }
    if (finding.idle.has_value()) FetchHere(*finding.idle);
  }
}

Result<bool> RowFetcher::AwaitOpen() {
  while (true) {
    HELIOS_TRY(CheckCanceled());
    std::optional<size_t> idle;
    {
      sys::MutexLock lock(state_->mutex);
      bool are_open = true;
      // All are looked at each time: one may wait for another that has failed.
      for (size_t scan = 0; scan < state_->sources.size(); ++scan) {
        const Source& source = state_->sources[scan];
        if (source.opening == Opening::kRefused) return false;
        if (source.has_ended && !source.end.ok()) return true;
        if (source.opening == Opening::kOpen) continue;
        are_open = false;
        if (source.call == Call::kNone && !idle.has_value()) idle = scan;
      }
      if (are_open) return true;
      if (!idle.has_value()) {
        (void)state_->changed.WaitUntil(lock, sys::DeadlineAfter(kPollInterval));
        continue;
      }
      state_->sources[*idle].call = Call::kUnderWay;
    }
    FetchHere(*idle);
  }
}

bool RowFetcher::IsReady(size_t scan) const {
  const sys::MutexLock lock(state_->mutex);
  const Source& source = state_->sources[scan];
  return !source.waiting.empty() || (source.has_ended && source.end.ok());
}

void RowFetcher::Cancel() { state_->is_closing.store(true); }

void RowFetcher::Close() {
  Cancel();
  {
    sys::MutexLock lock(state_->mutex);
    const auto is_calling = [](const Source& source) { return source.call == Call::kUnderWay; };
    while (std::ranges::any_of(state_->sources, is_calling)) state_->changed.Wait(lock);
  }
  // Tasks that have not begun will not look at them.
  for (Source& source : state_->sources) {
    source.stream.reset();
    source.scan.open = nullptr;
    source.scan.row_filters.clear();
    source.waiting.clear();
  }
}

std::vector<FetchReport> RowFetcher::Reports() const {
  const sys::MutexLock lock(state_->mutex);
  std::vector<FetchReport> reports;
  reports.reserve(state_->sources.size());
  for (const Source& source : state_->sources) reports.push_back(source.report);
  return reports;
}

}  // namespace helios::router
