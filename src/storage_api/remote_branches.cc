// Transactions over several groups, at storage on another machine.
#include "storage_api/internal/remote_branches.h"

#include <memory>
#include <utility>

#include "storage_api/internal/commit_codec.h"
#include "storage_api/internal/state_codec.h"
#include "storage_api/internal/value_codec.h"
#include "storage_api/internal/write_codec.h"

namespace helios::hidb {

Result<TimestampBlock> RemoteBranches::DrawTimestamps(const TimestampRequest& request) {
  messages::Request message = requester_.NewRequest();
  messages::DrawRequest* const to = message.mutable_draw_timestamps();
  to->set_count(request.count);
  // An older group 0 has no compute nodes beside it.
  if (message.version() >= 3) {
    to->set_group(request.group);
    for (const TxnId txn : request.commits) to->add_commits(txn.value());
  }
  HELIOS_TRY(const messages::Answer answer, requester_.Ask(message));
  if (answer.timestamps().first() == 0) return MissingResult();
  TimestampBlock block{answer.timestamps().first(), answer.timestamps().watermark()};
  for (const uint64_t txn : answer.timestamps().lost()) block.lost.emplace_back(txn);
  return block;
}

Result<LeaderState> RemoteBranches::AskLeader() {
  messages::Request request = requester_.NewRequest();
  request.mutable_ask_leader();
  HELIOS_TRY(const messages::Answer answer, requester_.Ask(request));
  if (answer.leader().first_transaction() == 0) return MissingResult();
  return LeaderState{TxnId(answer.leader().first_transaction()),
                     answer.leader().keeps_only_metadata()};
}

Result<CatalogNews> RemoteBranches::ReadCatalog(uint64_t known_version) {
  messages::Request request = requester_.NewRequest();
  request.mutable_read_catalog()->set_known_version(known_version);
  HELIOS_TRY(const messages::Answer answer, requester_.Ask(request));
  if (!answer.has_catalog_news()) return MissingResult();
  const messages::CatalogNews& from = answer.catalog_news();
  CatalogNews news{from.version(), from.is_whole()};
  for (const messages::CatalogNews::Commit& commit : from.commits()) {
    CatalogCommit& to = news.commits.emplace_back();
    to.timestamp = commit.timestamp();
    for (const messages::CatalogRecord& record : commit.records()) {
      to.records.push_back(DecodeRecord(record));
    }
  }
  const uint64_t count = news.is_whole ? 1 : news.version - known_version;
  if (news.commits.size() != count) return MissingResult();
  return news;
}

Result<std::string> RemoteBranches::RegisterData(const DataName& data) {
  messages::Request request = requester_.NewRequest();
  request.mutable_register_data()->set_group(data.group);
  request.mutable_register_data()->set_name(data.name);
  request.mutable_register_data()->set_lost(data.lost);
  HELIOS_TRY(messages::Answer answer, requester_.Ask(request));
  if (!answer.has_data_name()) return MissingResult();
  return std::move(*answer.mutable_data_name()->mutable_name());
}

Status RemoteBranches::Join(TxnId txn, uint64_t owner) {
  requester_.transactions().Join(txn, owner);
  return Status::Ok();
}

Status RemoteBranches::EndBefore(TxnId first) {
  messages::Request request = requester_.NewRequest();
  request.mutable_end_before()->set_transaction(first.value());
  return requester_.Ask(request).status();
}

void RemoteBranches::FailWait(TxnId txn) {
  messages::Request request = requester_.NewRequest();
  request.mutable_fail_wait()->set_transaction(txn.value());
  // Whoever looks for deadlocks comes again.
  static_cast<void>(requester_.Ask(request).ok());
}

Status RemoteBranches::Prepare(const BranchRequest& request) {
  messages::Request message = requester_.NewRequest(request.txn);
  messages::BranchRequest* const to = message.mutable_prepare_branch();
  to->set_decider(request.decider);
  to->mutable_branches()->Add(request.branches.begin(), request.branches.end());
  if (request.writes != nullptr) EncodeFinalWrites(*request.writes, to->mutable_writes());
  to->mutable_dropped_spaces()->Add(request.dropped_spaces.begin(), request.dropped_spaces.end());
  for (const DroppedColumn& dropped : request.dropped_columns) {
    EncodeDropped(dropped, to->add_dropped_columns());
  }
  if (request.reads != nullptr) EncodeReads(*request.reads, request.snapshot, to->mutable_reads());
  HELIOS_TRY(requester_.AskForOutcome(message));
  requester_.transactions().End(request.txn);
  return Status::Ok();
}

Result<Timestamp> RemoteBranches::Decide(const CommitRequest& request,
                                         const std::vector<GroupId>& branches) {
  messages::Request message = requester_.NewRequest(request.txn);
  // An older group validates no reads unless it has writes.
  if (request.reads != nullptr && request.writes == nullptr)
    HELIOS_TRY(requester_.RequireVersion4("SERIALIZABLE over several groups", &message));
  messages::DecideRequest* const to = message.mutable_decide();
  EncodeCommit(request, to->mutable_commit());
  to->mutable_branches()->Add(branches.begin(), branches.end());
  HELIOS_TRY(const messages::Answer answer, requester_.AskForOutcome(message));
  requester_.transactions().End(request.txn);
  return answer.committed().timestamp();
}

Result<Decision> RemoteBranches::AskOutcome(TxnId txn, Timestamp reader) {
  messages::Request request = requester_.NewRequest();
  request.mutable_ask_outcome()->set_transaction(txn.value());
  request.mutable_ask_outcome()->set_reader(reader);
  HELIOS_TRY(const messages::Answer answer, requester_.Ask(request));
  // Without it, a lost answer would read as "undecided".
  if (!answer.has_decision()) return MissingResult();
  Decision decision;
  HELIOS_TRY(decision.outcome, ToEnum(answer.decision().outcome(), Decision::Outcome::kRolledBack));
  decision.timestamp = answer.decision().timestamp();
  return decision;
}

Status RemoteBranches::End(TxnId txn, const Decision& decision) {
  messages::Request request = requester_.NewRequest();
  messages::EndBranchRequest* const to = request.mutable_end_branch();
  to->set_transaction(txn.value());
  to->mutable_decision()->set_outcome(static_cast<uint32_t>(decision.outcome));
  to->mutable_decision()->set_timestamp(decision.timestamp);
  return requester_.Ask(request).status();
}

Result<TxnId> RemoteBranches::OldestBranch() {
  messages::Request request = requester_.NewRequest();
  request.mutable_oldest_branch();
  HELIOS_TRY(const messages::Answer answer, requester_.Ask(request));
  if (!answer.has_oldest_branch()) return MissingResult();
  return TxnId(answer.oldest_branch().transaction());
}

Result<std::vector<InDoubtBranch>> RemoteBranches::ListBranches() {
  messages::Request request = requester_.NewRequest();
  request.mutable_list_branches();
  HELIOS_TRY(const messages::Answer answer, requester_.Ask(request));
  if (!answer.has_branch_list()) return MissingResult();
  std::vector<InDoubtBranch> branches;
  for (const auto& one : answer.branch_list().branches()) {
    branches.push_back({TxnId(one.transaction()), one.group(), one.decider(), one.age_us()});
  }
  return branches;
}

}  // namespace helios::hidb
