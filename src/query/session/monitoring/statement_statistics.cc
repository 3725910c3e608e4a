#include "query/session/monitoring/statement_statistics.h"

#include <algorithm>

namespace helios::compute {
namespace {

constexpr size_t kDroppedKeyCount = StatementStatistics::kKeyCountMax / 20;
constexpr double kWeightDecay = 0.99;
// So much time weighs as one call: a rare report outlives a flood of short statements.
constexpr double kMicrosOfOneCall = 10'000;

double SquareOf(int64_t us) { return static_cast<double>(us) * static_cast<double>(us); }

}  // namespace

void StatementTotals::CountRun(int64_t duration_us, uint64_t row_count) {
  const sys::MutexLock lock(mutex_);
  sums_.shortest_us =
      sums_.call_count == 0 ? duration_us : std::min(sums_.shortest_us, duration_us);
  sums_.longest_us = std::max(sums_.longest_us, duration_us);
  ++sums_.call_count;
  sums_.row_count += row_count;
  sums_.total_us += duration_us;
  sums_.squares += SquareOf(duration_us);
}

void StatementTotals::CountMore(int64_t before_us, int64_t more_us, uint64_t row_count) {
  const sys::MutexLock lock(mutex_);
  if (sums_.call_count == 0) return;  // Its beginning was dropped.
  if (sums_.call_count == 1) sums_.shortest_us += more_us;
  sums_.longest_us = std::max(sums_.longest_us, before_us + more_us);
  sums_.row_count += row_count;
  sums_.total_us += more_us;
  sums_.squares += SquareOf(before_us + more_us) - SquareOf(before_us);
}

StatementTotals::Sums StatementTotals::Read() const {
  const sys::MutexLock lock(mutex_);
  return sums_;
}

StatementStatistics::TotalsPtr StatementStatistics::Find(const StatementKey& key,
                                                         std::string text) {
  const sys::MutexLock lock(mutex_);
  if (const auto found = entries_.find(key); found != entries_.end()) return found->second.totals;
  if (entries_.size() == kKeyCountMax) DropLightest();
  text.shrink_to_fit();
  return entries_[key].totals = std::make_shared<StatementTotals>(key, std::move(text));
}

void StatementStatistics::DropLightest() {
  std::vector<std::pair<double, StatementKey>> weights;
  weights.reserve(entries_.size());
  for (auto& [key, entry] : entries_) {
    const StatementTotals::Sums sums = entry.totals->Read();
    const double use = static_cast<double>(sums.call_count) +
                       static_cast<double>(sums.total_us) / kMicrosOfOneCall;
    entry.weight = entry.weight * kWeightDecay + (use - entry.weighed_use);
    entry.weighed_use = use;
    weights.emplace_back(entry.weight, key);
  }
  std::nth_element(weights.begin(), weights.begin() + kDroppedKeyCount, weights.end());
  for (size_t index = 0; index < kDroppedKeyCount; ++index) {
    entries_.extract(weights[index].second).mapped().totals->is_dropped_ = true;
  }
  ++facts_.round_count;
  facts_.dropped_count += kDroppedKeyCount;
}

std::vector<StatementStatistics::TotalsPtr> StatementStatistics::List() const {
  const sys::MutexLock lock(mutex_);
  std::vector<TotalsPtr> all;
  all.reserve(entries_.size());
  for (const auto& [key, entry] : entries_) all.push_back(entry.totals);
  return all;
}

void StatementStatistics::Reset(const StatementKey& wanted, int64_t unix_us) {
  const auto is_wanted = [&wanted](const StatementKey& key) {
    return (wanted.role == kInvalidOid || wanted.role == key.role) &&
           (wanted.database == kInvalidOid || wanted.database == key.database) &&
           (wanted.shape_id == 0 || wanted.shape_id == key.shape_id);
  };
  const sys::MutexLock lock(mutex_);
  std::erase_if(entries_, [&is_wanted](const auto& entry) {
    if (!is_wanted(entry.first)) return false;
    entry.second.totals->is_dropped_ = true;
    return true;
  });
  std::erase_if(slow_, [&is_wanted](const SlowStatement& run) { return is_wanted(run.key); });
  if (wanted == StatementKey()) facts_ = {.reset_unix_us = unix_us};
}

StatementStatistics::Facts StatementStatistics::facts() const {
  const sys::MutexLock lock(mutex_);
  return facts_;
}

void StatementStatistics::AddSlow(SlowStatement run) {
  const sys::MutexLock lock(mutex_);
  run.id = ++last_slow_id_;
  if (slow_.size() == kSlowCountMax) slow_.pop_front();
  slow_.push_back(std::move(run));
}

std::vector<SlowStatement> StatementStatistics::ListSlow() const {
  const sys::MutexLock lock(mutex_);
  return {slow_.begin(), slow_.end()};
}

}  // namespace helios::compute
