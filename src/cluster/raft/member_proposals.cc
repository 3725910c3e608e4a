// How a record gets into the log: from the caller of Propose to the entry that is applied.
#include <algorithm>
#include <utility>

#include "cluster/raft/internal/consensus.h"
#include "cluster/raft/internal/parts.h"
#include "cluster/raft/internal/proposal.h"
#include "cluster/raft/internal/pulse.h"
#include "cluster/raft/member.h"
#include "common/base/check.h"
#include "common/base/error_reasons.h"

namespace helios::raft {
namespace {

// Parts of one record that are on their way at the same time. Other records come between them.
constexpr int kPartsUnderWayMax = 2;

Status LeadLost() {
  return Error(ErrorCode::kStatementCompletionUnknown)
      .Message("it is unknown whether the transaction was committed: this server lost the lead")
      .Hint("pg_xact_status tells, if the transaction has asked for its number.");
}

}  // namespace

Status NotLeading() {
  return Error(ErrorCode::kReadOnlySqlTransaction, ErrorReason::kServerIsReadOnly)
      .Message("cannot write: another server leads this group")
      .Hint("Connect with target_session_attrs=read-write and the addresses of all members.");
}

Status Stopped() {
  return Error(ErrorCode::kAdminShutdown).Message("this member of the group has stopped");
}

Status Member::Propose(std::string record, uint64_t term) {
  if (record.size() > kRecordBytesMax) {
    return Error(ErrorCode::kProgramLimitExceeded)
        .Message("a value is too large for a group of servers")
        .Detail("It takes {} bytes with what is written beside it; {} are possible.", record.size(),
                kRecordBytesMax);
  }
  const int64_t begun_us = options_.clock->MonotonicMicros();
  Proposal proposal{.record = std::move(record), .term = term};
  {
    const sys::MutexLock lock(mutex_);
    if (is_stopped_ || is_stopping_) return Stopped();
    if (!status_.is_serving || status_.term != term) return NotLeading();
    proposals_.push_back(&proposal);
  }
  input_.notify_one();
  proposal.done.Acquire();
  proposal_count_.fetch_add(1, std::memory_order_relaxed);
  proposal_us_.fetch_add(options_.clock->MonotonicMicros() - begun_us, std::memory_order_relaxed);
  return proposal.status;
}

void Member::StartProposals(std::span<Proposal* const> proposals) {
  size_t byte_count = 0;
  for (const Proposal* proposal : proposals) byte_count += proposal->record.size();
  pulse_->Expect(byte_count);
  for (Proposal* proposal : proposals) {
    if (proposal->record.size() > options_.part_bytes &&
        (options_.knows_parts == nullptr || options_.knows_parts())) {
      long_proposals_.push_back(proposal);
      continue;
    }
    const uint64_t index = proposal->term == now_.term ? consensus_->Propose(proposal->record) : 0;
    if (index == 0) {
      proposal->Finish(NotLeading());
      continue;
    }
    AwaitEntry(index, proposal, &proposed_);
  }
}

// Only one proposal waits for each place. Another one there would never hear of its end.
void Member::AwaitEntry(uint64_t index, Proposal* proposal,
                        std::map<uint64_t, Proposal*>* waiting) {
  const bool is_new = waiting->emplace(index, proposal).second;
  HELIOS_CHECK(is_new);
}

// True: there is work again.
bool Member::ProposeParts() {
  bool is_any = false;
  const auto send = [&](Proposal* proposal) {
    while (proposal->under_way_count < kPartsUnderWayMax) {
      HELIOS_CHECK(proposal->sent_bytes < proposal->record.size());
      const std::string_view rest = std::string_view(proposal->record).substr(proposal->sent_bytes);
      const Part part{.previous = proposal->last_part,
                      .is_last = rest.size() <= options_.part_bytes,
                      .bytes = rest.substr(0, options_.part_bytes)};
      const uint64_t index =
          proposal->term == now_.term ? consensus_->Propose(EncodePart(part)) : 0;
      if (index == 0) {
        std::erase_if(parts_, [proposal](const auto& sent) { return sent.second == proposal; });
        proposal->Finish(NotLeading());
        return true;
      }
      is_any = true;
      AwaitEntry(index, proposal, part.is_last ? &proposed_ : &parts_);
      if (part.is_last) return true;
      proposal->sent_bytes += part.bytes.size();
      proposal->last_part = index;
      ++proposal->under_way_count;
    }
    return false;
  };
  std::erase_if(long_proposals_, send);
  return is_any;
}

void Member::FinishProposals(std::span<const Committed> entries) {
  for (const Committed& entry : entries) {
    if (const auto part = parts_.find(entry.position.index); part != parts_.end()) {
      HELIOS_CHECK(part->second->under_way_count > 0);
      --part->second->under_way_count;
      parts_.erase(part);
    }
    const auto found = proposed_.find(entry.position.index);
    if (found == proposed_.end()) continue;
    Proposal* const proposal = found->second;
    proposed_.erase(found);
    // If another term's entry stands at this place, the proposal is in no log.
    proposal->Finish(proposal->term == entry.position.term ? Status::Ok() : NotLeading());
  }
}

void Member::FailProposals() {
  // The next leader may still commit what is in the log.
  for (const auto& [index, proposal] : proposed_) proposal->Finish(LeadLost());
  proposed_.clear();
  // Nobody applies a record without its last part.
  for (Proposal* proposal : long_proposals_) proposal->Finish(NotLeading());
  long_proposals_.clear();
  parts_.clear();
}

}  // namespace helios::raft
