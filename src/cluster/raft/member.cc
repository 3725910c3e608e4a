#include "cluster/raft/member.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "cluster/raft/internal/consensus.h"
#include "cluster/raft/internal/log_syncer.h"
#include "cluster/raft/internal/parts.h"
#include "cluster/raft/internal/proposal.h"
#include "cluster/raft/internal/pulse.h"
#include "common/base/check.h"
#include "common/base/hash.h"
#include "common/sys/deadline.h"

namespace helios::raft {
namespace {

// How long readers wait for word that this member still leads. It stops leading long before, if the
// others do not answer; but it may be busy, or they are.
constexpr int64_t kConfirmTicks = 200;
// Of the time in which nobody else can be elected, the leader relies on this part: clocks differ.
constexpr int64_t kLeaseQuarters = 3;
constexpr uint32_t kHeartbeatTicks = 2;
// Who was silent for so long is not waited for when members change.
constexpr int64_t kGoneTicks = 20;
// Messages that a busy member has not read yet; later ones are lost, and come again.
constexpr size_t kReceivedMax = 4096;
constexpr uint64_t kTicksBetweenCuts = 4;
// Records are applied together until they weigh so much: all of them are in memory then.
constexpr size_t kAppliedWeightMax = 8 << 20;

}  // namespace

// What others have left for the member's thread.
struct Member::Input {
  std::vector<Message> received;
  std::vector<Proposal*> proposals;
  std::vector<Change> changes;
  std::optional<std::vector<MemberId>> witnesses;
  std::optional<Result<uint64_t>> synced;
  std::optional<MemberId> successor;
  bool is_stopping = false;
};

Member::Member(MemberOptions options, kv::KvStore& store, StateMachine* machine)
    : options_(std::move(options)),
      store_(store),
      machine_(machine),
      log_(store),
      witnesses_(options_.witnesses) {}

Result<std::unique_ptr<Member>> Member::Open(MemberOptions options, kv::KvStore& store,
                                             StateMachine* machine) {
  HELIOS_CHECK(options.id != 0);  // 0 stands for nobody, in votes too.
  // A member that sends heartbeats too rarely would be deposed at once.
  HELIOS_CHECK(options.election_ticks > kHeartbeatTicks);
  const bool is_witness =
      std::ranges::find(options.witnesses, options.id) != options.witnesses.end();
  HELIOS_CHECK(is_witness == (machine == nullptr));
  std::unique_ptr<Member> member(new Member(std::move(options), store, machine));
  HELIOS_TRY(member->Start());
  return member;
}

Status Member::Start() {
  HELIOS_TRY(log_.Load());
  HELIOS_TRY(StartConsensus());
  next_tick_us_ = options_.clock->MonotonicMicros() + options_.tick_us;
  pulse_ = std::make_unique<Pulse>(*options_.clock, kHeartbeatTicks * options_.tick_us,
                                   options_.bytes_per_second_min, options_.send);
  if (machine_ != nullptr) {
    syncer_ = std::make_unique<LogSyncer>(
        store_, [this](Result<uint64_t> number) { NoteSynced(std::move(number)); });
  }
  thread_ = sys::Thread("group member", [this] { Run(); });
  return Status::Ok();
}

Status Member::StartConsensus() {
  consensus_.reset();
  const Consensus::Options options{.id = options_.id,
                                   .voters = options_.voters,
                                   .election_ticks = options_.election_ticks,
                                   .heartbeat_ticks = kHeartbeatTicks,
                                   .may_lead = machine_ != nullptr};
  HELIOS_TRY(consensus_, Consensus::Create(options, log_));
  consensus_->SetWitnesses(witnesses_);
  now_.term = log_.hard_state().term;
  if (log_.members().empty()) {
    // Who gets a copy of this log later learns from it who the members are.
    const std::unique_ptr<kv::WriteBatch> batch = store_.NewBatch();
    batch->SetFreesSpace();
    log_.AddMembers(consensus_->EncodeMembers(), log_.applied().index, batch.get());
    HELIOS_TRY(store_.Write(batch.get(), /*sync=*/true));
  }
  ReadMembers();
  Draw();
  return Status::Ok();
}

Member::~Member() { (void)Stop(); }

HardState Member::Stop() {
  {
    const sys::MutexLock lock(mutex_);
    is_stopping_ = true;
  }
  input_.notify_all();
  thread_.Join();
  return log_.hard_state();
}

bool Member::Lacks(Position position) const {
  {
    const sys::MutexLock lock(mutex_);
    HELIOS_CHECK(is_stopped_);  // Until then the log belongs to the member's thread.
  }
  return log_.Lacks(position);
}

void Member::Receive(Message message) {
  {
    const sys::MutexLock lock(mutex_);
    if (is_stopped_ || received_.size() >= kReceivedMax) return;
    received_.push_back(std::move(message));
  }
  input_.notify_one();
}

Status Member::ConfirmLead(uint64_t term) {
  const int64_t called_us = options_.clock->MonotonicMicros();
  // Where the answers take longer than the lease, a question counts that came after this call.
  const auto is_confirmed = [&] {
    const bool is_bound =
        options_.clock->MonotonicMicros() < lease_until_us_.load(std::memory_order_acquire);
    return (is_bound || confirmed_us_.load(std::memory_order_acquire) >= called_us) &&
           lease_term_.load(std::memory_order_relaxed) == term;
  };
  if (is_confirmed()) [[likely]]
    return Status::Ok();
  const int64_t deadline_us =
      sys::DeadlineAfter(std::chrono::microseconds(kConfirmTicks * options_.tick_us));
  sys::MutexLock lock(mutex_);
  while (!is_confirmed() && status_.is_serving && status_.term == term && !is_stopped_ &&
         changed_.WaitUntil(lock, deadline_us)) {
  }
  if (is_confirmed()) return Status::Ok();
  return Error(ErrorCode::kAdminShutdown)
      .Message("terminating connection: this server no longer leads its group")
      .Hint("Connect again; clients that know the addresses of all members find the new leader.");
}

bool Member::GiveLead(int64_t deadline_us, MemberId preferred) {
  // The member's clock and that of waits differ in a simulation.
  const int64_t wait_until_us = sys::DeadlineAfter(std::chrono::microseconds(
      std::max<int64_t>(deadline_us - options_.clock->MonotonicMicros(), 0)));
  sys::MutexLock lock(mutex_);
  if (status_.role != Role::kLeader) return true;
  successor_ = preferred;
  input_.notify_one();
  while (status_.role == Role::kLeader && !is_stopped_) {
    if (!changed_.WaitUntil(lock, wait_until_us)) break;
  }
  return status_.role != Role::kLeader || is_stopped_;
}

Status Member::ChangeMembers(MemberId added, bool as_voter, MemberId removed, int64_t deadline_us) {
  const auto is_done = [&](const MemberStatus& status) {
    const auto is_member = [&](MemberId id, bool wants_voter) {
      if (id == options_.id) return true;
      return std::ranges::any_of(status.peers, [&](const MemberStatus::Peer& peer) {
        return peer.id == id && (peer.is_voter || !wants_voter);
      });
    };
    return (added == 0 || is_member(added, as_voter)) &&
           (removed == 0 || !is_member(removed, false));
  };
  const auto await_change = [&](sys::MutexLock& lock, int64_t us) {
    (void)changed_.WaitUntil(lock, sys::DeadlineAfter(std::chrono::microseconds(us)));
  };
  sys::MutexLock lock(mutex_);
  while (!is_done(status_)) {
    if (is_stopped_) return Stopped();
    if (!status_.is_serving) return NotLeading();
    const int64_t left_us = deadline_us - options_.clock->MonotonicMicros();
    if (left_us <= 0) {
      return Error(ErrorCode::kQueryCanceled).Message("the group did not agree on its members");
    }
    // If another change is under way, the member refuses this one. It is asked again then.
    if (changes_.empty()) changes_.push_back({added, as_voter, removed});
    input_.notify_one();
    await_change(lock, std::min(left_us, options_.tick_us * 4));
  }
  // A copy that has not applied the change could lead only with the vote of the removed member. So
  // the caller must not end that one yet.
  const uint64_t applied = status_.applied.index;
  const auto is_known = [&](const MemberStatus& status) {
    return std::ranges::all_of(status.peers, [&](const MemberStatus::Peer& peer) {
      const int64_t silent_us = options_.clock->MonotonicMicros() - peer.heard_us;
      return peer.is_witness || peer.applied >= applied ||
             silent_us > kGoneTicks * options_.tick_us;
    });
  };
  while (!is_stopped_ && status_.is_serving && !is_known(status_) &&
         options_.clock->MonotonicMicros() < deadline_us) {
    await_change(lock, options_.tick_us);
  }
  return Status::Ok();
}

void Member::SetWitnesses(std::vector<MemberId> witnesses) {
  {
    const sys::MutexLock lock(mutex_);
    new_witnesses_ = std::move(witnesses);
  }
  input_.notify_one();
}

void Member::KeepLogFrom(uint64_t index) {
  const sys::MutexLock lock(mutex_);
  kept_from_ = index;
}

MemberStatus Member::status() const {
  const sys::MutexLock lock(mutex_);
  return status_;
}

// --- the member's thread

void Member::Run() {
  Input input;
  Status status;
  do {
    AwaitInput(&input);
    status = Turn(&input);
  } while (status.ok() && !input.is_stopping);
  std::vector<Proposal*> refused;
  {
    const sys::MutexLock lock(mutex_);
    is_stopped_ = true;
    status_.is_serving = false;
    refused.swap(proposals_);
  }
  EndLease();
  pulse_->Set({});
  FailProposals();
  for (Proposal* proposal : refused) proposal->Finish(Stopped());
  // Who opens the log next takes all of it for durable.
  syncer_.reset();
  changed_.notify_all();
  if (!status.ok() && options_.on_failure != nullptr) options_.on_failure(status);
}

bool Member::HasInput() const {
  return is_stopping_ || successor_.has_value() || !received_.empty() || !proposals_.empty() ||
         !changes_.empty() || new_witnesses_.has_value() || synced_.has_value();
}

void Member::AwaitInput(Input* input) {
  *input = {};
  sys::MutexLock lock(mutex_);
  const int64_t tick_us = sys::DeadlineAfter(
      std::chrono::microseconds(next_tick_us_ - options_.clock->MonotonicMicros()));
  while (!HasInput() && input_.WaitUntil(lock, tick_us)) {
  }
  input->received.swap(received_);
  input->proposals.swap(proposals_);
  input->changes.swap(changes_);
  input->witnesses = std::exchange(new_witnesses_, std::nullopt);
  input->synced = std::exchange(synced_, std::nullopt);
  input->successor = std::exchange(successor_, std::nullopt);
  input->is_stopping = is_stopping_;
}

Status Member::Turn(Input* input) {
  if (input->witnesses.has_value()) {
    witnesses_ = std::move(*input->witnesses);
    consensus_->SetWitnesses(witnesses_);
    ReadMembers();
  }
  if (input->synced.has_value()) {
    HELIOS_TRY(const uint64_t number, std::move(*input->synced));
    TakeSynced(number);
  }
  for (const Message& message : input->received) HELIOS_TRY(Accept(message));
  // A message may have ended the term that proposals count on.
  HELIOS_TRY(WorkOff());
  StartProposals(input->proposals);
  for (const Change& change : input->changes) {
    (void)consensus_->ProposeMembers(change.added, change.as_voter, change.removed);
  }
  if (input->successor.has_value() && now_.role == Role::kLeader) {
    const auto rank = [preferred = *input->successor](const MemberStatus::Peer& peer) -> uint64_t {
      if (peer.is_witness || !peer.is_voter || peer.matched == 0) return 0;
      return peer.id == preferred ? UINT64_MAX : peer.matched;
    };
    const auto best = std::ranges::max_element(now_.peers, {}, rank);
    if (best != now_.peers.end() && rank(*best) > 0) {
      // Whoever is asked to may stand at once: from now on nothing is this member's for certain.
      giving_until_us_ =
          options_.clock->MonotonicMicros() + options_.election_ticks * options_.tick_us;
      EndLease();
      consensus_->GiveLead(best->id);
    }
  }
  if (options_.clock->MonotonicMicros() >= next_tick_us_) {
    HELIOS_TRY(AwaitSlowSync());
    Tick();
  }
  HELIOS_TRY(WorkOff());
  Publish();
  return Status::Ok();
}

Status Member::WorkOff() {
  Work work;
  do {
    while (consensus_->Ready(&work)) HELIOS_TRY(DoWork(&work));
    HELIOS_TRY(consensus_->status());
  } while (ProposeParts());
  return Status::Ok();
}

Status Member::Accept(const Message& message) {
  const auto peer = peers_.find(message.from);
  if (peer != peers_.end()) peer->second.heard_us = options_.clock->MonotonicMicros();
  if (message.kind == MessageKind::kNote) {
    AcceptNote(message);
    return Status::Ok();
  }
  if (message.kind == MessageKind::kSnapshot) {
    HELIOS_TRY(const bool is_joined, AcceptSnapshot(message));
    if (!is_joined) return Status::Ok();
  }
  (void)consensus_->Step(message.bytes);
  Draw();
  return Status::Ok();
}

void Member::Tick() {
  const int64_t now_us = options_.clock->MonotonicMicros();
  // A member that slept does not make up for its ticks: others may have heard of a leader.
  next_tick_us_ = now_us + options_.tick_us;
  ++tick_count_;
  consensus_->Tick();
  Draw();
  if (now_.role == Role::kLeader) {
    if (now_us >= giving_until_us_) consensus_->ConfirmLead(static_cast<uint64_t>(now_us));
    JudgeCopies();
  }
  SendNotes();
  if (tick_count_ % kTicksBetweenCuts == 0) (void)TruncateLog().ok();
}

Status Member::DoWork(Work* work) {
  if (work->has_snapshot) {
    return Error(ErrorCode::kInternal)
        .Message("the shared log goes on from data that are not here");
  }
  TakeState(*work);
  size_t byte_count = 0;
  for (const StoredEntry& entry : work->entries) byte_count += entry.bytes.size();
  for (const Committed& entry : work->committed_entries) byte_count += entry.bytes.size();
  pulse_->Expect(byte_count);
  Send(work->messages);
  HELIOS_TRY(const bool is_durable, Persist(*work));
  Send(work->persisted_messages);
  HELIOS_TRY(Apply(work->committed_entries));
  for (const uint64_t asked_us : work->confirmations) {
    const int64_t lease_us = kLeaseQuarters * options_.election_ticks * options_.tick_us / 4;
    if (options_.clock->MonotonicMicros() < giving_until_us_) break;
    lease_term_.store(now_.term, std::memory_order_relaxed);
    lease_until_us_.store(static_cast<int64_t>(asked_us) + lease_us, std::memory_order_release);
    confirmed_us_.store(static_cast<int64_t>(asked_us), std::memory_order_release);
    changed_.notify_all();
  }
  std::vector<MemberId> left_behind;
  const auto note_left_behind = [&] {
    for (const OutgoingMessage& message : work->messages) {
      if (message.kind == MessageKind::kSnapshot) left_behind.push_back(message.to);
    }
  };
  note_left_behind();
  if (is_durable) {
    consensus_->Advance(work);
    note_left_behind();
    Send(work->messages);
    HELIOS_TRY(Apply(work->committed_entries));
  } else {
    const uint64_t number = consensus_->AdvanceUnsynced();
    if (!work->entries.empty()) {
      unsynced_ = number;
      syncer_->Request(unsynced_);
    }
  }
  consensus_->AdvanceApplied();
  for (const MemberId id : left_behind) consensus_->ForgetSnapshot(id);
  return Status::Ok();
}

// Writes the entries and the hard state. Returns whether all of the log is durable: a leader leaves
// the sync of its entries to another thread.
Result<bool> Member::Persist(const Work& work) {
  const HardState hard_state = work.has_hard_state ? work.hard_state : log_.hard_state();
  // What is committed needs no write of its own: it is stored with what is applied.
  const bool has_promise =
      hard_state.term != log_.hard_state().term || hard_state.vote != log_.hard_state().vote;
  const bool has_entries = !work.entries.empty();
  if (now_.role == Role::kLeader && !has_promise && work.persisted_messages.empty()) {
    if (has_entries) HELIOS_TRY(log_.Append(work.entries, hard_state, /*sync=*/false));
    return !has_entries && unsynced_ == 0;
  }
  if (has_entries || has_promise || unsynced_ != 0) {
    HELIOS_TRY(log_.Append(work.entries, hard_state, /*sync=*/true));
  }
  unsynced_ = 0;
  unsynced_at_tick_ = 0;
  return true;
}

// On the syncer's thread.
void Member::NoteSynced(Result<uint64_t> number) {
  {
    const sys::MutexLock lock(mutex_);
    // After a failed sync nobody knows what is durable, whatever a later one says.
    if (!synced_.has_value() || synced_->ok()) synced_ = std::move(number);
  }
  input_.notify_one();
}

void Member::TakeSynced(uint64_t number) {
  consensus_->NoteDurable(number);
  if (number >= unsynced_) unsynced_ = 0;
  if (number >= unsynced_at_tick_) unsynced_at_tick_ = 0;
}

// A leader whose disk hangs must fall silent, so that another one takes over. So this thread waits
// itself for a sync that has taken more than a tick.
Status Member::AwaitSlowSync() {
  if (unsynced_at_tick_ != 0) {
    HELIOS_TRY(store_.Sync());
    TakeSynced(unsynced_);
  }
  unsynced_at_tick_ = unsynced_;
  return Status::Ok();
}

void Member::TakeState(const Work& work) {
  const bool led = now_.role == Role::kLeader;
  // An older term would bring back votes and leases that have ended.
  HELIOS_CHECK(work.term >= now_.term);
  const bool is_new_term = work.term != now_.term;
  now_.role = work.role;
  now_.term = work.term;
  now_.leader = work.leader;
  if (is_new_term) gate_.Begin(log_.last_index());
  if (work.role != Role::kLeader) now_.is_degraded = false;
  if (work.role == Role::kLeader && !led) {
    now_.is_degraded = gate_.sent() > 0;  // Until the other copy has said how far it is.
    is_alone_ = false;
    gate_.SetCopied(0);
    giving_until_us_ = 0;
  }
  if (led && (work.role != Role::kLeader || is_new_term)) {
    EndLease();
    pulse_->Set({});
    {
      // Nobody proposes any more.
      const sys::MutexLock lock(mutex_);
      status_.is_serving = false;
    }
    FailProposals();
  }
}

void Member::EndLease() {
  lease_until_us_.store(0, std::memory_order_release);
  confirmed_us_.store(0, std::memory_order_release);
}

void Member::Send(std::span<const OutgoingMessage> messages) {
  std::vector<Message> heartbeats;
  for (const OutgoingMessage& outgoing : messages) {
    Message message{.from = options_.id,
                    .to = outgoing.to,
                    .kind = outgoing.kind,
                    .last_entry = outgoing.last_entry,
                    .bytes = std::string(outgoing.bytes)};
    if (outgoing.is_heartbeat) heartbeats.push_back(message);
    if (IsUnderWay(message)) continue;
    const auto peer = peers_.find(outgoing.to);
    const bool is_witness = peer != peers_.end() && peer->second.is_witness;
    if (is_witness && now_.role == Role::kLeader && !gate_.Admit(message)) continue;
    options_.send(std::move(message));
  }
  if (!heartbeats.empty()) pulse_->Set(std::move(heartbeats));
}

Status Member::Apply(std::span<const Committed> entries) {
  if (entries.empty()) return Status::Ok();
  size_t first = 0;
  for (size_t index = 0; index < entries.size(); ++index) {
    if (!entries[index].is_membership) continue;
    HELIOS_TRY(ApplyRecords(entries.subspan(first, index - first)));
    HELIOS_TRY(ApplyChange(entries[index]));
    first = index + 1;
  }
  HELIOS_TRY(ApplyRecords(entries.subspan(first)));
  if (now_.role == Role::kLeader && entries.back().position.term == now_.term) {
    const bool begins = std::exchange(serving_term_, now_.term) != now_.term;
    // Otherwise the next tick is soon enough for witnesses.
    if (begins || is_alone_) JudgeCopies();
  }
  FinishProposals(entries);
  ShowNote();
  return Status::Ok();
}

Status Member::ApplyRecords(std::span<const Committed> entries) {
  std::vector<std::string_view> records;
  std::deque<std::string> joined;
  size_t weight = 0;
  for (const Committed& entry : entries) {
    const size_t count_before = records.size();
    HELIOS_TRY(AddRecord(entry, &joined, &records));
    if (records.size() > count_before) weight += machine_->WeightOf(records.back());
    if (weight < kAppliedWeightMax && &entry != &entries.back()) continue;
    const auto write = [&](kv::WriteBatch* batch) {
      batch->SetFreesSpace();  // Refusing it now would part this member from the others.
      log_.AddApplied(entry.position, batch);
      return store_.Write(batch, /*sync=*/false);
    };
    // A short entry may end a long record, or hold a compressed one.
    pulse_->Expect(std::exchange(weight, 0));
    HELIOS_TRY(records.empty() ? write(store_.NewBatch().get()) : machine_->Apply(records, write));
    records.clear();
    joined.clear();
  }
  return Status::Ok();
}

Status Member::AddRecord(const Committed& entry, std::deque<std::string>* joined,
                         std::vector<std::string_view>* records) {
  // Witnesses get no data, and a leader begins with an empty entry.
  if (entry.bytes.empty() || machine_ == nullptr) return Status::Ok();
  if (!IsPart(entry.bytes)) {
    records->push_back(entry.bytes);
    return Status::Ok();
  }
  HELIOS_TRY(const Part part, DecodePart(entry.bytes));
  if (part.is_last) {
    HELIOS_TRY(std::string record, log_.JoinParts(part));
    joined->push_back(std::move(record));
    records->push_back(joined->back());
  }
  log_.NotePart(entry.position.index, part);
  return Status::Ok();
}

Status Member::ApplyChange(const Committed& entry) {
  HELIOS_TRY(std::string members, consensus_->ApplyMembers(entry.bytes));
  const std::unique_ptr<kv::WriteBatch> batch = store_.NewBatch();
  batch->SetFreesSpace();
  log_.AddMembers(std::move(members), entry.position.index, batch.get());
  log_.AddApplied(entry.position, batch.get());
  HELIOS_TRY(store_.Write(batch.get(), /*sync=*/true));
  ReadMembers();
  // Who has left may have been the copy with all that witnesses have.
  if (now_.role == Role::kLeader) JudgeCopies();
  return Status::Ok();
}

void Member::Draw() {
  const uint64_t key[] = {options_.seed, options_.id, now_.term};
  consensus_->Draw(
      static_cast<uint32_t>(HashBytes({reinterpret_cast<const char*>(key), sizeof(key)})));
}

}  // namespace helios::raft
