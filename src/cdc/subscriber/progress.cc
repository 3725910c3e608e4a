#include "cdc/subscriber/progress.h"

#include <algorithm>

namespace helios::subscriber {

using compute::kStreamPosition;

Progress::Progress(compute::SubscriptionPositions stored) : stored_(std::move(stored)) {
  stored_.try_emplace(kStreamPosition);
  for (const auto& [number, position] : stored_) {
    if (number != kStreamPosition && !position.is_ready) catching_up_.push_back(number);
  }
}

uint64_t Progress::start_lsn() const {
  uint64_t lsn = stream_lsn();
  for (const uint32_t number : catching_up_) lsn = std::min(lsn, stored_.at(number).lsn);
  return lsn;
}

bool Progress::Lacks(const catalog::SubscribedTable& table, uint64_t commit_lsn) const {
  const auto own = stored_.find(table.number);
  if (own == stored_.end()) return !table.copies && commit_lsn >= stream_lsn();
  return commit_lsn >= (own->second.is_ready ? stream_lsn() : own->second.lsn);
}

std::vector<Progress::Move> Progress::MovesTo(uint64_t lsn) const {
  std::vector<Move> moves;
  if (lsn > stream_lsn()) moves.push_back({kStreamPosition, {stream_lsn(), false}, {lsn, false}});
  for (const uint32_t number : catching_up_) {
    const compute::SubscriptionPosition& from = stored_.at(number);
    if (lsn >= from.lsn) moves.push_back({number, from, {lsn, lsn >= stream_lsn()}});
  }
  return moves;
}

bool Progress::ReadiesTable(uint64_t lsn) const {
  return lsn >= stream_lsn() && std::ranges::any_of(catching_up_, [&](uint32_t number) {
           return lsn >= stored_.at(number).lsn;
         });
}

void Progress::Take(const std::vector<Move>& moves) {
  for (const Move& move : moves) {
    stored_[move.number] = move.to;
    if (move.to.is_ready) std::erase(catching_up_, move.number);
  }
}

}  // namespace helios::subscriber
