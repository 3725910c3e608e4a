// Sorted runs, as in a log-structured merge tree. A read sorts what was added since the last one
// into a new run. Neighbouring runs are merged until each is more than twice as long as the next,
// so that there are few to search. Many writes are sorted by radix, 8 bytes of their keys at a
// time.
#include "storage_api/internal/sorted_writes.h"

#include <algorithm>
#include <array>
#include <cstring>
#include <span>
#include <utility>

#include "common/base/check.h"
#include "common/base/codec.h"

namespace helios::hidb {
namespace {

using Place = SortedWrites::Place;
using Places = std::span<const Place>;

constexpr size_t kPrefixBytes = sizeof(uint64_t);
// Fewer places are sorted faster by comparing them.
constexpr size_t kRadixCountMin = 96;
// So are keys that agree in this many bytes. It bounds the recursion.
constexpr size_t kRadixBytesMax = 64;

// The bytes from `offset` on, filled up with zeros. Where two differ, they are ordered as the keys.
uint64_t PrefixOf(std::string_view key, size_t offset = 0) {
  if (key.size() >= offset + kPrefixBytes) return LoadBigEndian<uint64_t>(key.data() + offset);
  uint64_t prefix = 0;
  for (size_t i = offset; i < key.size(); ++i) {
    prefix |= uint64_t{static_cast<uint8_t>(key[i])} << 8 * (kPrefixBytes - 1 - (i - offset));
  }
  return prefix;
}

constexpr auto kKeyIsLess = [](const Place& a, const Place& b) {
  return a.prefix != b.prefix ? a.prefix < b.prefix : a.write->key < b.write->key;
};

// A key to search for.
struct Sought {
  explicit Sought(std::string_view sought) : key(sought), prefix(PrefixOf(sought)) {}
  // Below 0: the place has a lower key.
  int Compare(const Place& place) const {
    if (place.prefix != prefix) return place.prefix < prefix ? -1 : 1;
    return std::string_view(place.write->key).compare(key);
  }
  Places::iterator LowerBound(Places run) const {
    return std::ranges::partition_point(run, [&](const Place& at) { return Compare(at) < 0; });
  }

  std::string_view key;
  uint64_t prefix;
};

// Stable. Bytes in which all prefixes agree cost no pass.
void SortByPrefix(std::span<Place> places, std::span<Place> scratch) {
  uint64_t differing_bits = 0;
  for (const Place& place : places) differing_bits |= place.prefix ^ places[0].prefix;
  std::span<Place> from = places;
  std::span<Place> to = scratch.first(places.size());
  for (size_t shift = 0; shift < 8 * kPrefixBytes; shift += 8) {
    if ((differing_bits >> shift & 0xff) == 0) continue;
    std::array<size_t, 256> next{};
    for (const Place& place : from) ++next[place.prefix >> shift & 0xff];
    size_t sum = 0;
    for (size_t& count : next) sum += std::exchange(count, sum);
    for (const Place& place : from) to[next[place.prefix >> shift & 0xff]++] = place;
    std::swap(from, to);
  }
  if (from.data() != places.data()) std::ranges::copy(from, places.begin());
}

// Stable. Requires: the keys agree before `offset`, and the prefixes are of the bytes from there.
void SortByKey(std::span<Place> places, size_t offset, std::span<Place> scratch) {
  if (std::ranges::is_sorted(places, kKeyIsLess)) return;
  if (places.size() < kRadixCountMin || offset >= kRadixBytesMax) {
    std::ranges::stable_sort(places, kKeyIsLess);
    return;
  }
  SortByPrefix(places, scratch);
  for (size_t begin = 0, end = 0; begin < places.size(); begin = end) {
    const uint64_t prefix = places[begin].prefix;
    while (end < places.size() && places[end].prefix == prefix) ++end;
    if (end - begin == 1) continue;
    const std::span<Place> alike = places.subspan(begin, end - begin);
    for (Place& place : alike) place.prefix = PrefixOf(place.write->key, offset + kPrefixBytes);
    SortByKey(alike, offset + kPrefixBytes, scratch);
    for (Place& place : alike) place.prefix = prefix;
  }
}

// Takes the writes to the key at one end off a run. One key may have very many.
Places TakeKey(Places* run, bool from_back) {
  const Place& edge = from_back ? run->back() : run->front();
  const auto has_key = [&edge](const Place& place) { return place.HasKeyOf(edge); };
  size_t count = 1;
  if (run->size() > 1 && has_key((*run)[from_back ? run->size() - 2 : 1])) {
    count = static_cast<size_t>(
        from_back ? std::partition_point(run->rbegin(), run->rend(), has_key) - run->rbegin()
                  : std::ranges::partition_point(*run, has_key) - run->begin());
  }
  const Places taken = from_back ? run->last(count) : run->first(count);
  *run = from_back ? run->first(run->size() - count) : run->subspan(count);
  return taken;
}

}  // namespace

void SortedWrites::Add(BufferedWrite* write) { places_.push_back({PrefixOf(write->key), write}); }

// Costs as much as lies behind the first of them: a savepoint for each row must not be quadratic.
void SortedWrites::RemoveNewest(size_t count, CommandId first) {
  HELIOS_CHECK(count <= places_.size());
  const auto is_undone = [first](const Place& place) { return place.write->command >= first; };
  const size_t kept_count = places_.size() - count;
  auto from = places_.end();
  for (size_t found = 0; found < count;) found += is_undone(*--from) ? 1 : 0;
  places_.erase(std::remove_if(from, places_.end(), is_undone), places_.end());
  while (!run_ends_.empty() && RunBegin(run_ends_.size() - 1) >= kept_count) run_ends_.pop_back();
  if (!run_ends_.empty()) run_ends_.back() = std::min(run_ends_.back(), kept_count);
}

void SortedWrites::MakeSearchable() {
  if (is_searchable()) return;
  const size_t begin = RunBegin(run_ends_.size());
  const std::span<Place> added = std::span(places_).subspan(begin);
  if (!std::ranges::is_sorted(added, kKeyIsLess)) {
    std::vector<Place> scratch(added.size() < kRadixCountMin ? 0 : added.size());
    SortByKey(added, 0, scratch);
  }
  if (begin > 0 && !kKeyIsLess(added.front(), places_[begin - 1])) {
    run_ends_.back() = places_.size();
  } else {
    run_ends_.push_back(places_.size());
  }
  const auto size_of = [this](size_t run) { return run_ends_[run] - RunBegin(run); };
  while (run_ends_.size() > 1 &&
         size_of(run_ends_.size() - 2) <= 2 * size_of(run_ends_.size() - 1)) {
    MergeLastRuns();
  }
}

void SortedWrites::MergeLastRuns() {
  const size_t earlier = run_ends_.size() - 2;
  Place* const places = places_.data();
  std::inplace_merge(places + RunBegin(earlier), places + run_ends_[earlier],
                     places + run_ends_.back(), kKeyIsLess);
  run_ends_[earlier] = run_ends_.back();
  run_ends_.pop_back();
}

void SortedWrites::MergeAll() {
  MakeSearchable();
  while (run_ends_.size() > 1) MergeLastRuns();
}

void SortedWrites::MarkReplaced() {
  for (size_t i = 1; i < places_.size(); ++i) {
    BufferedWrite& earlier = *places_[i - 1].write;
    if (!places_[i].HasKeyOf(places_[i - 1])) continue;
    // Written once: another caller may be reading the marks.
    if (places_[i].write->command == earlier.command && !earlier.is_replaced) {
      earlier.is_replaced = true;
    }
  }
}

const BufferedWrite* SortedWrites::Find(std::string_view key, CommandId before) const {
  const Sought sought(key);
  for (size_t run = run_ends_.size(); run-- > 0;) {
    const Places places(places_.data() + RunBegin(run), places_.data() + run_ends_[run]);
    const auto after = std::ranges::partition_point(places, [&](const Place& place) {
      const int order = sought.Compare(place);
      return order < 0 || (order == 0 && place.write->command < before);
    });
    if (after != places.begin() && sought.Compare(after[-1]) == 0) return after[-1].write;
  }
  return nullptr;
}

void SortedWrites::Walk(const Bounds& bounds,
                        const std::function<bool(const BufferedWrite&)>& visit) const {
  const Sought begin(bounds.begin);
  const Sought end(bounds.end);
  std::vector<Places>
      runs;  // What is left of each within the bounds, none empty; the oldest first.
  for (size_t run = 0; run < run_ends_.size(); ++run) {
    Places places(places_.data() + RunBegin(run), places_.data() + run_ends_[run]);
    places = Places(begin.LowerBound(places), places.end());
    if (!end.key.empty()) places = Places(places.begin(), end.LowerBound(places));
    if (!places.empty()) runs.push_back(places);
  }
  const auto edge_of = [&](Places run) { return bounds.reverse ? run.back() : run.front(); };
  const auto is_seen = [&](const Place& place) { return place.write->command < bounds.before; };
  while (!runs.empty()) {
    Place next = edge_of(runs[0]);
    for (size_t run = 1; run < runs.size(); ++run) {
      const Place edge = edge_of(runs[run]);
      if (bounds.reverse ? kKeyIsLess(next, edge) : kKeyIsLess(edge, next)) next = edge;
    }
    const BufferedWrite* newest = nullptr;
    for (Places& run : runs) {
      if (!edge_of(run).HasKeyOf(next)) continue;
      const Places versions = TakeKey(&run, bounds.reverse);
      const auto after = std::ranges::partition_point(versions, is_seen);
      if (after != versions.begin()) newest = after[-1].write;
    }
    if (newest != nullptr && !visit(*newest)) return;
    std::erase_if(runs, [](Places run) { return run.empty(); });
  }
}

}  // namespace helios::hidb
