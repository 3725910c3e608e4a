#include "storage/txn/timestamp_oracle.h"

#include <algorithm>
#include <utility>

#include "common/base/check.h"

namespace helios::txn {
namespace {

// How far ahead of the clock the stored bound lies: one write to the log in this time.
constexpr Timestamp kBoundAhead = Timestamp{10'000} << TimestampOracle::kCounterBits;

}  // namespace

TimestampOracle::TimestampOracle(const sys::Clock& clock, Timestamp bound, StoreBound store_bound,
                                 TimestampSource* source)
    : clock_(clock),
      store_bound_(std::move(store_bound)),
      source_(source),
      last_(std::max<Timestamp>(bound, 1)),
      bound_(bound),
      stored_(last_),
      visible_(last_) {
  HELIOS_CHECK(store_bound_ != nullptr);
}

Result<Timestamp> TimestampOracle::Begin(uint64_t count) {
  if (source_ != nullptr) return BeginDrawn(count);
  const sys::MutexLock lock(mutex_);
  HELIOS_TRY(const Timestamp first, Take(count));
  AddFlights(first, count);
  return first;
}

// Counts on.
Result<Timestamp> TimestampOracle::Take(uint64_t count) {
  HELIOS_CHECK(count > 0);
  const Timestamp now = FromUnixMicros(clock_.UnixMicros());
  const Timestamp first = std::max(last_ + 1, now);
  const Timestamp last = first + count - 1;
  if (last >= bound_) {
    const Timestamp bound = last + kBoundAhead;
    HELIOS_TRY(store_bound_(bound));
    bound_ = bound;
  }
  HELIOS_CHECK(first > last_);
  HELIOS_CHECK(last < bound_);
  last_ = last;
  return first;
}

void TimestampOracle::AddFlights(Timestamp first, uint64_t count) {
  HELIOS_CHECK(first > visible());
  for (uint64_t i = 0; i < count; ++i) flights_.push_back({first + i, State::kBegun});
}

// The first who finds no draw under way draws for all who wait.
Result<Timestamp> TimestampOracle::BeginDrawn(uint64_t count) {
  DrawCall call{.count = count};
  sys::MutexLock lock(mutex_);
  draw_calls_.push_back(&call);
  while (!call.is_done) {
    if (is_drawing_) {
      drawn_.Wait(lock);
      continue;
    }
    const std::vector<DrawCall*> calls = std::exchange(draw_calls_, {});
    uint64_t total = 0;
    for (const DrawCall* other : calls) total += other->count;
    is_drawing_ = true;
    lock.Unlock();
    const Result<Timestamp> first = source_->Draw(total);
    lock.Lock();
    is_drawing_ = false;
    ++draw_count_;
    FinishDraw(first, calls);
    drawn_.notify_all();
  }
  HELIOS_TRY(std::move(call.status));
  return call.first;
}

void TimestampOracle::FinishDraw(const Result<Timestamp>& first, std::span<DrawCall* const> calls) {
  Status status = first.status();
  // Who gives the time has been replaced, and does not know that yet.
  if (status.ok() && *first <= last_) {
    status = Error(ErrorCode::kSerializationFailure)
                 .Message("could not get a timestamp: another server gives them now")
                 .Hint("The transaction might succeed if retried.");
  }
  Timestamp next = status.ok() ? *first : 0;
  for (DrawCall* call : calls) {
    call->is_done = true;
    call->status = status;
    if (!status.ok()) continue;
    call->first = next;
    AddFlights(next, call->count);
    next += call->count;
    last_ = next - 1;
  }
}

Result<TimestampOracle::Given> TimestampOracle::Give(uint64_t count) {
  HELIOS_CHECK(source_ == nullptr);
  const sys::MutexLock lock(mutex_);
  HELIOS_TRY(const Timestamp first, Take(count));
  // Before anybody can commit under them: a later snapshot has to show those commits.
  given_.store(last_, std::memory_order_release);
  return Given{first, bound_};
}

bool TimestampOracle::AwaitComplete(Timestamp timestamp) {
  if (visible() >= timestamp) return true;
  PassOver(timestamp);
  {
    sys::MutexLock lock(mutex_);
    while (!stopped_ && !flights_.empty() && flights_.front().timestamp <= timestamp) {
      advanced_.Wait(lock);
    }
    if (stopped_) return visible() >= timestamp;
    // Nothing at or below it is in flight, or will ever be.
    HELIOS_CHECK(last_ >= timestamp);
    stored_.store(std::max(stored(), timestamp), std::memory_order_release);
    visible_.store(std::max(visible(), timestamp), std::memory_order_release);
  }
  advanced_.notify_all();
  return true;
}

void TimestampOracle::PassOver(Timestamp timestamp) {
  sys::MutexLock lock(mutex_);
  // The draw under way may bring less than `timestamp`. Later ones bring more.
  const uint64_t ended_count = draw_count_;
  while (is_drawing_ && draw_count_ == ended_count) drawn_.Wait(lock);
  last_ = std::max(last_, timestamp);
}

void TimestampOracle::AwaitBegun() {
  sys::MutexLock lock(mutex_);
  const uint64_t ended_count = draw_count_;
  while (is_drawing_ && draw_count_ == ended_count) drawn_.Wait(lock);
  if (flights_.empty()) return;
  const Timestamp last = flights_.back().timestamp;
  while (!stopped_ && stored() < last) advanced_.Wait(lock);
}

void TimestampOracle::MarkStored(Timestamp timestamp) { Advance({&timestamp, 1}, State::kStored); }

void TimestampOracle::Publish(Timestamp timestamp) { Advance({&timestamp, 1}, State::kPublished); }

void TimestampOracle::PublishAll(std::span<const Timestamp> timestamps) {
  Advance(timestamps, State::kPublished);
}

void TimestampOracle::Advance(std::span<const Timestamp> timestamps, State state) {
  {
    const sys::MutexLock lock(mutex_);
    for (const Timestamp timestamp : timestamps) {
      const auto flight = std::lower_bound(
          flights_.begin(), flights_.end(), timestamp,
          [](const Flight& flight, Timestamp sought) { return flight.timestamp < sought; });
      HELIOS_CHECK(flight != flights_.end() && flight->timestamp == timestamp);
      HELIOS_CHECK(flight->state < state);
      flight->state = state;
    }
    // After Stop only what has no writes is published, and nobody waits for it.
    if (stopped_) return;
    Timestamp stored = stored_.load(std::memory_order_relaxed);
    for (const Flight& next : flights_) {
      if (next.state == State::kBegun) break;
      stored = next.timestamp;
    }
    HELIOS_CHECK(stored >= visible());
    stored_.store(stored, std::memory_order_release);
    while (!flights_.empty() && flights_.front().state == State::kPublished) {
      visible_.store(flights_.front().timestamp, std::memory_order_release);
      flights_.pop_front();
    }
  }
  advanced_.notify_all();
}

void TimestampOracle::Stop() {
  {
    const sys::MutexLock lock(mutex_);
    stopped_ = true;
    stored_.store(visible(), std::memory_order_release);
  }
  advanced_.notify_all();
}

void TimestampOracle::AwaitStored(Timestamp timestamp) {
  if (stored() >= timestamp) return;
  sys::MutexLock lock(mutex_);
  while (!stopped_ && stored() < timestamp) advanced_.Wait(lock);
}

bool TimestampOracle::AwaitVisible(Timestamp timestamp) {
  if (visible() >= timestamp) return true;
  sys::MutexLock lock(mutex_);
  while (!stopped_ && visible() < timestamp) advanced_.Wait(lock);
  return visible() >= timestamp;
}

void TimestampOracle::AwaitTurn(Timestamp timestamp) {
  sys::MutexLock lock(mutex_);
  HELIOS_CHECK(!flights_.empty());
  HELIOS_CHECK(flights_.back().timestamp >= timestamp);
  while (!stopped_ && flights_.front().timestamp < timestamp) advanced_.Wait(lock);
}

void TimestampOracle::ShowUpTo(Timestamp timestamp) {
  {
    const sys::MutexLock lock(mutex_);
    HELIOS_CHECK(flights_.empty());
    last_ = std::max(last_, timestamp);
    stored_.store(last_, std::memory_order_release);
    visible_.store(last_, std::memory_order_release);
  }
  advanced_.notify_all();
}

bool TimestampOracle::AwaitAllStored() {
  sys::MutexLock lock(mutex_);
  const Timestamp last = stored();
  while (!stopped_ && visible() < last) advanced_.Wait(lock);
  return !stopped_;
}

}  // namespace helios::txn
