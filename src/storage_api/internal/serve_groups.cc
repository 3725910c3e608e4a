// What storage does for transactions that reach beyond its group.
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "storage_api/groups.h"
#include "storage_api/internal/commit_codec.h"
#include "storage_api/internal/served_call.h"
#include "storage_api/internal/state_codec.h"
#include "storage_api/internal/value_codec.h"
#include "storage_api/internal/write_codec.h"

namespace helios::hidb {
namespace {

Status ServeBranch(ServedCall& call) {
  const messages::BranchRequest& from = call.request.prepare_branch();
  std::optional<WriteSet> writes;
  BranchRequest request;
  request.txn = call.txn();
  request.decider = from.decider();
  request.branches.assign(from.branches().begin(), from.branches().end());
  if (from.has_writes()) {
    writes.emplace(call.memory);
    HELIOS_TRY(DecodeOwnWrites(from.writes(), call.txn(), call.held, &*writes));
    request.writes = &*writes;
  }
  request.dropped_spaces.assign(from.dropped_spaces().begin(), from.dropped_spaces().end());
  for (const messages::CommitRequest::DroppedColumn& dropped : from.dropped_columns()) {
    HELIOS_TRY(const DroppedColumn column, DecodeDropped(dropped));
    request.dropped_columns.push_back(column);
  }
  ReadSet reads;
  if (from.has_reads()) {
    HELIOS_TRY(DecodeReads(from.reads(), &reads));
    request.reads = &reads;
    request.snapshot = from.reads().snapshot();
  }
  HELIOS_TRY(call.storage.across_groups().Prepare(request));
  // From now on it outlives its server.
  call.held.ForgetTransaction(call.txn());
  return Status::Ok();
}

Status ServeDecide(ServedCall& call) {
  const messages::DecideRequest& from = call.request.decide();
  ReceivedCommit received(call.memory);
  HELIOS_TRY(received.Decode(from.commit(), call.txn(), call.held));
  const std::vector<GroupId> branches(from.branches().begin(), from.branches().end());
  HELIOS_TRY(const Timestamp timestamp,
             call.storage.across_groups().Decide(received.request(), branches));
  call.held.NoteCommit(received.request());
  call.held.ForgetTransaction(call.txn());
  call.last.mutable_committed()->set_timestamp(timestamp);
  return Status::Ok();
}

Status ServeOutcome(ServedCall& call) {
  const messages::OutcomeRequest& from = call.request.ask_outcome();
  HELIOS_TRY(const Decision decision,
             call.storage.across_groups().AskOutcome(TxnId(from.transaction()), from.reader()));
  call.last.mutable_decision()->set_outcome(static_cast<uint32_t>(decision.outcome));
  call.last.mutable_decision()->set_timestamp(decision.timestamp);
  return Status::Ok();
}

Status ServeEnd(ServedCall& call) {
  const messages::EndBranchRequest& from = call.request.end_branch();
  Decision decision;
  HELIOS_TRY(decision.outcome, ToEnum(from.decision().outcome(), Decision::Outcome::kRolledBack));
  decision.timestamp = from.decision().timestamp();
  return call.storage.across_groups().End(TxnId(from.transaction()), decision);
}

Status ServeDraw(ServedCall& call) {
  const messages::DrawRequest& from = call.request.draw_timestamps();
  TimestampRequest request{.count = from.count(), .group = from.group()};
  for (const uint64_t txn : from.commits()) request.commits.emplace_back(txn);
  if (request.group == 0 && !request.commits.empty()) return Malformed("request");
  HELIOS_TRY(const TimestampBlock block, call.storage.across_groups().DrawTimestamps(request));
  messages::TimestampBlock* const out = call.last.mutable_timestamps();
  out->set_first(block.first);
  out->set_watermark(block.watermark);
  for (const TxnId txn : block.lost) out->add_lost(txn.value());
  return Status::Ok();
}

Status ServeLeader(ServedCall& call) {
  HELIOS_TRY(const LeaderState leader, call.storage.across_groups().AskLeader());
  call.last.mutable_leader()->set_first_transaction(leader.first_txn.value());
  call.last.mutable_leader()->set_keeps_only_metadata(leader.keeps_only_metadata);
  return Status::Ok();
}

Status ServeCatalogNews(ServedCall& call) {
  HELIOS_TRY(const CatalogNews news,
             call.storage.across_groups().ReadCatalog(call.request.read_catalog().known_version()));
  messages::CatalogNews* const out = call.last.mutable_catalog_news();
  out->set_version(news.version);
  out->set_is_whole(news.is_whole);
  for (const CatalogCommit& commit : news.commits) {
    messages::CatalogNews::Commit* const to = out->add_commits();
    to->set_timestamp(commit.timestamp);
    for (const CatalogRecord& record : commit.records) EncodeRecord(record, to->add_records());
  }
  return Status::Ok();
}

Status ServeBranchList(ServedCall& call) {
  HELIOS_TRY(const std::vector<InDoubtBranch> branches,
             call.storage.across_groups().ListBranches());
  messages::BranchList* const out = call.last.mutable_branch_list();
  for (const InDoubtBranch& branch : branches) {
    messages::BranchList::Branch* const to = out->add_branches();
    to->set_transaction(branch.txn.value());
    to->set_group(branch.group);
    to->set_decider(branch.decider);
    to->set_age_us(branch.age_us);
  }
  return Status::Ok();
}

}  // namespace

Status ServeGroup(ServedCall& call) {
  using messages::Request;
  GroupTransactions& groups = call.storage.across_groups();
  switch (call.request.call_case()) {
    case Request::kDrawTimestamps:
      return ServeDraw(call);
    case Request::kAskLeader:
      return ServeLeader(call);
    case Request::kReadCatalog:
      return ServeCatalogNews(call);
    case Request::kEndBefore:
      return groups.EndBefore(TxnId(call.request.end_before().transaction()));
    case Request::kFailWait:
      groups.FailWait(TxnId(call.request.fail_wait().transaction()));
      return Status::Ok();
    case Request::kRegisterData: {
      const messages::DataName& from = call.request.register_data();
      HELIOS_TRY(std::string known, groups.RegisterData({from.group(), from.name(), from.lost()}));
      call.last.mutable_data_name()->set_name(std::move(known));
      return Status::Ok();
    }
    case Request::kAskOutcome:
      return ServeOutcome(call);
    case Request::kEndBranch:
      return ServeEnd(call);
    case Request::kListBranches:
      return ServeBranchList(call);
    case Request::kOldestBranch: {
      HELIOS_TRY(const TxnId oldest, groups.OldestBranch());
      call.last.mutable_oldest_branch()->set_transaction(oldest.value());
      return Status::Ok();
    }
    default:
      break;
  }
  if (!call.txn().valid()) return Malformed("request without a transaction");
  switch (call.request.call_case()) {
    case Request::kPrepareBranch:
      return ServeBranch(call);
    case Request::kDecide:
      return ServeDecide(call);
    default:
      return UnknownCall();
  }
}

}  // namespace helios::hidb
