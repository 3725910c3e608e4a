#include "storage/txn/internal/locked_ranges.h"

#include <algorithm>

namespace helios::txn {

namespace {

constexpr size_t kPiecesBeforeEscalation = 50'000;

bool IsBeforeEnd(const std::string& key, const std::string& end) {
  return end.empty() || key < end;
}

}  // namespace

LockedRanges::Pieces::const_iterator LockedRanges::Seek(const Pieces& pieces,
                                                        const std::string& key) {
  const auto next = pieces.upper_bound(key);
  return next != pieces.begin() && IsBeforeEnd(key, std::prev(next)->second.end) ? std::prev(next)
                                                                                 : next;
}

std::vector<hidb::KeyRange> LockedRanges::FindGaps(const Pieces& pieces, hidb::KeyRange range) {
  std::vector<hidb::KeyRange> gaps;
  for (auto at = Seek(pieces, range.begin); at != pieces.end() && IsBeforeEnd(at->first, range.end);
       ++at) {
    if (range.begin < at->first) gaps.push_back({range.begin, at->first});
    if (at->second.end.empty() || !IsBeforeEnd(at->second.end, range.end)) return gaps;
    range.begin = at->second.end;
  }
  gaps.push_back(std::move(range));
  return gaps;
}

const std::string* LockedRanges::FindObstacle(const Space& space, const Request& request) {
  const hidb::KeyRange& range = request.keys.range;
  if (!space.holders.contains(request.txn)) {
    // The nearest one in front, so that a release wakes one waiter.
    for (auto at = std::ranges::find(space.queue, request.txn, &Request::txn);
         at != space.queue.begin();) {
      --at;
      if ((at->is_exclusive || request.is_exclusive) &&
          IsBeforeEnd(range.begin, at->keys.range.end) &&
          IsBeforeEnd(at->keys.range.begin, range.end))
        return &at->lock;
    }
  }
  for (const auto& [txn, by_mode] : space.holders) {
    if (txn == request.txn) continue;
    for (const Pieces& pieces : std::span(by_mode).subspan(request.is_exclusive ? 0 : 1)) {
      const auto at = Seek(pieces, range.begin);
      if (at != pieces.end() && IsBeforeEnd(at->first, range.end)) return &at->second.lock;
    }
  }
  return nullptr;
}

LockedRanges::Need LockedRanges::FindNeed(const Request& request) const {
  const sys::MutexLock lock(mutex_);
  const auto space = spaces_.find(request.keys.space);
  if (space == spaces_.end()) return Need::kRange;
  const auto own = space->second.holders.find(request.txn);
  if (own == space->second.holders.end()) return Need::kRange;
  const auto enough = std::span(own->second).subspan(request.is_exclusive ? 1 : 0);
  for (const Pieces& pieces : enough) {
    if (FindGaps(pieces, request.keys.range).empty()) return Need::kNothing;
  }
  return enough[0].size() >= kPiecesBeforeEscalation && space->second.holders.size() == 1
             ? Need::kSpace
             : Need::kRange;
}

std::string LockedRanges::Grant(const Request& request) {
  const sys::MutexLock lock(mutex_);
  Space& space = spaces_[request.keys.space];
  const auto queued = std::ranges::find(space.queue, request.txn, &Request::txn);
  if (const std::string* const obstacle = FindObstacle(space, request)) {
    std::string awaited = *obstacle;
    if (queued == space.queue.end()) space.queue.push_back(request);
    return awaited;
  }
  if (queued != space.queue.end()) space.queue.erase(queued);
  Pieces& pieces = space.holders[request.txn][request.is_exclusive ? 1 : 0];
  for (hidb::KeyRange& gap : FindGaps(pieces, request.keys.range)) {
    pieces.emplace(std::move(gap.begin), Piece{std::move(gap.end), request.lock});
  }
  return {};
}

void LockedRanges::Remove(const Request& request) {
  const sys::MutexLock lock(mutex_);
  const auto found = spaces_.find(request.keys.space);
  if (found == spaces_.end()) return;
  Space& space = found->second;
  std::erase_if(space.queue, [&request](const Request& one) { return one.txn == request.txn; });
  if (const auto own = space.holders.find(request.txn); own != space.holders.end()) {
    Pieces& pieces = own->second[request.is_exclusive ? 1 : 0];
    const hidb::KeyRange& range = request.keys.range;
    for (auto at = pieces.lower_bound(range.begin);
         at != pieces.end() && IsBeforeEnd(at->first, range.end);) {
      at = at->second.lock == request.lock ? pieces.erase(at) : std::next(at);
    }
    if (std::ranges::all_of(own->second, &Pieces::empty)) space.holders.erase(own);
  }
  if (space.holders.empty() && space.queue.empty()) spaces_.erase(found);
}

}  // namespace helios::txn
