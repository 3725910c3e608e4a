// What a member knows of the others and tells them beside the consensus.
#include <algorithm>
#include <utility>

#include "cluster/raft/internal/consensus.h"
#include "cluster/raft/internal/pulse.h"
#include "cluster/raft/member.h"
#include "common/base/check.h"

namespace helios::raft {
namespace {

// A copy that was silent for so many ticks is taken for lost: commits go on without it.
constexpr int64_t kSilentTicks = 6;
// A member that no leader has called for so many ticks may have been replaced.
constexpr int64_t kForgottenTicks = 30;
// Messages that take longer than a heartbeat, and how fast they should arrive.
constexpr size_t kLongBytes = 2 << 20;
constexpr size_t kLongBytesPerMicro = 32;

}  // namespace

// Says where the sender's log begins. This one may end before that, or go another way there: a
// leader that was deposed has entries of its own. False: the data must come from elsewhere first.
Result<bool> Member::AcceptSnapshot(const Message& message) {
  // Earlier messages may have brought what is missing.
  HELIOS_TRY(WorkOff());
  auto beginning = consensus_->ReadSnapshot(message.bytes);
  if (!beginning.ok()) return false;
  if (!log_.Lacks(beginning->position)) return true;
  if (machine_ != nullptr) {
    if (options_.on_left_behind != nullptr) options_.on_left_behind(message.from);
    return false;
  }
  HELIOS_TRY(log_.Restart(beginning->position, std::move(beginning->members)));
  HELIOS_TRY(StartConsensus());
  return true;
}

// The consensus sends entries again after each heartbeat that a member has answered, while it does
// not know how far that one is. Heartbeats are faster than long entries, whose copies would pile
// up.
bool Member::IsUnderWay(const Message& message) {
  const auto peer = peers_.find(message.to);
  if (message.kind != MessageKind::kAppend || message.bytes.size() < kLongBytes) return false;
  if (peer == peers_.end()) return false;
  const int64_t now_us = options_.clock->MonotonicMicros();
  PeerState& state = peer->second;
  if (state.long_entry == message.last_entry && now_us < state.long_until_us) return true;
  state.long_entry = message.last_entry;
  state.long_until_us = now_us + static_cast<int64_t>(message.bytes.size() / kLongBytesPerMicro);
  return false;
}

void Member::AcceptNote(const Message& message) {
  if (message.bytes.empty()) {
    const auto peer = peers_.find(message.from);
    if (peer != peers_.end()) peer->second.applied = message.last_entry;
    return;
  }
  note_ = {message.last_entry, message.bytes};
  ShowNote();
}

void Member::ShowNote() {
  if (note_.second.empty() || log_.applied().index < note_.first || machine_ == nullptr) return;
  if (now_.role != Role::kLeader) machine_->TakeNote(note_.second);
  note_.second.clear();
}

// Finds out whether there is another copy of the data to wait for. While there is, no commit waits
// for a witness. Once in a tick, the witness gets what the copy has, and stores it with one sync.
void Member::JudgeCopies() {
  HELIOS_CHECK(now_.role == Role::kLeader);  // Nobody else knows how far the copies are.
  const int64_t now_us = options_.clock->MonotonicMicros();
  bool is_reachable = false;
  uint64_t copied = 0;
  for (const MemberStatus::Peer& copy : now_.peers) {
    // A copy without a vote could not lead with what the witness has.
    if (copy.is_witness || !copy.is_voter) continue;
    const int64_t heard_us = peers_.at(copy.id).heard_us;
    if (heard_us != 0 && now_us - heard_us <= kSilentTicks * options_.tick_us) is_reachable = true;
    copied = std::max(copied, consensus_->Matched(copy.id));
  }
  // Once alone, until a copy has caught up.
  is_alone_ = !is_reachable || (is_alone_ && copied < log_.applied().index);
  gate_.SetCopied(is_alone_ ? UINT64_MAX : copied);
  for (Message& message : gate_.TakeReleased()) options_.send(std::move(message));
  // A copy that lacks what a witness has would not be let lead.
  now_.is_degraded = is_alone_ || copied < gate_.sent();
}

void Member::SendNotes() {
  if (machine_ == nullptr) return;
  const auto note = [&](MemberId to, std::string bytes) {
    return Message{.from = options_.id,
                   .to = to,
                   .kind = MessageKind::kNote,
                   .last_entry = log_.applied().index,
                   .bytes = std::move(bytes)};
  };
  if (now_.role != Role::kLeader) {
    if (now_.leader == 0 || now_.leader == options_.id) return pulse_->Set({});
    options_.send(note(now_.leader, ""));
    pulse_->Set({note(now_.leader, "")});
    return;
  }
  const std::string word = serving_term_ == now_.term ? machine_->MakeNote() : "";
  if (word.empty()) return;
  for (const auto& [id, peer] : peers_) {
    if (!peer.is_witness) options_.send(note(id, word));
  }
}

// Entries stay for members that are away, up to a limit, and for who is being copied to.
Status Member::TruncateLog() {
  if (log_.byte_count() <= options_.log_bytes_min) return Status::Ok();
  uint64_t needed = log_.applied().index;
  {
    const sys::MutexLock lock(mutex_);
    if (kept_from_ != 0) needed = std::min(needed, kept_from_);
  }
  if (now_.role == Role::kLeader && log_.byte_count() <= options_.log_bytes_max) {
    for (const auto& [id, peer] : peers_) needed = std::min(needed, consensus_->Matched(id));
  }
  // Half of it at a time: what is left serves those who were away for a moment.
  const uint64_t half = log_.begin().index + (log_.last_index() - log_.begin().index) / 2;
  return log_.Truncate(std::min(needed, half));
}

void Member::ReadMembers() {
  const Consensus::Members members = consensus_->GetMembers();
  std::map<MemberId, PeerState> peers;
  now_.peers.clear();
  const auto add = [&](MemberId id, bool is_voter) {
    if (id == options_.id) return;
    PeerState& peer = peers[id];
    if (const auto known = peers_.find(id); known != peers_.end()) peer = known->second;
    peer.is_witness = std::ranges::find(witnesses_, id) != witnesses_.end();
    now_.peers.push_back({.id = id, .is_witness = peer.is_witness, .is_voter = is_voter});
  };
  for (const MemberId id : members.voters) add(id, true);
  for (const MemberId id : members.learners) add(id, false);
  peers_ = std::move(peers);
}

void Member::Publish() {
  // A proposal that waits at a member that does not lead would wait forever.
  HELIOS_CHECK(now_.role == Role::kLeader || proposed_.empty());
  HELIOS_CHECK(now_.role == Role::kLeader || long_proposals_.empty());
  now_.is_serving = now_.role == Role::kLeader && serving_term_ == now_.term;
  now_.last = log_.last();
  now_.applied = log_.applied();
  now_.proposal_count = proposal_count_.load(std::memory_order_relaxed);
  now_.proposal_us = proposal_us_.load(std::memory_order_relaxed);
  const auto leader = peers_.find(now_.leader);
  now_.is_called =
      now_.role == Role::kLeader || (leader != peers_.end() && leader->second.heard_us != 0 &&
                                     options_.clock->MonotonicMicros() - leader->second.heard_us <=
                                         kForgottenTicks * options_.tick_us);
  for (MemberStatus::Peer& peer : now_.peers) {
    const auto state = peers_.find(peer.id);
    HELIOS_CHECK(state != peers_.end());  // ReadMembers fills both.
    peer.heard_us = state->second.heard_us;
    peer.applied = state->second.applied;
    peer.matched = now_.role == Role::kLeader ? consensus_->Matched(peer.id) : 0;
  }
  bool is_news = false;
  {
    const sys::MutexLock lock(mutex_);
    is_news = status_.role != now_.role || status_.term != now_.term ||
              status_.leader != now_.leader || status_.is_serving != now_.is_serving ||
              status_.is_degraded != now_.is_degraded || status_.peers.size() != now_.peers.size();
    status_ = now_;
  }
  if (!is_news) return;
  changed_.notify_all();
  if (options_.on_change != nullptr) options_.on_change(now_);
}

}  // namespace helios::raft
