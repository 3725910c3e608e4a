// Transactions, their locks and their ends at storage on another machine.
#include <algorithm>
#include <optional>
#include <utility>

#include "storage_api/internal/claim_codec.h"
#include "storage_api/internal/commit_codec.h"
#include "storage_api/internal/get_codec.h"
#include "storage_api/internal/lock_codec.h"
#include "storage_api/internal/remote_lease.h"
#include "storage_api/internal/remote_prepared.h"
#include "storage_api/internal/requester.h"
#include "storage_api/internal/state_codec.h"
#include "storage_api/internal/value_codec.h"
#include "storage_api/internal/write_codec.h"
#include "storage_api/remote_storage.h"
#include "storage_api/statements.h"

namespace helios::hidb {
namespace {

bool ChangesNothing(const CommitRequest& request) {
  return (request.writes == nullptr || request.writes->empty()) && request.catalog.empty() &&
         request.dropped_spaces.empty() && request.dropped_columns.empty() &&
         request.temporary_spaces.empty();
}

void EncodeTableLock(SpaceId object, TableLockMode mode, const LockOptions& options,
                     messages::TableLockRequest* out) {
  out->set_object(object);
  out->set_mode(static_cast<uint32_t>(mode));
  EncodeOptions(options, out->mutable_options());
}

}  // namespace

// --- locks

TxnId RemoteStorage::BeginTransaction(uint64_t owner) {
  messages::Request request = requester_->NewRequest();
  request.mutable_begin()->set_owner(owner);
  const Result<std::unique_ptr<AnswerReader>> answers = requester_->Send(request);
  if (!answers.ok()) return {};
  Result<messages::Answer> answer = (*answers)->Next();
  if ((*answers)->is_lost()) requester_->ReleaseRequest(request.number());
  if (!answer.ok()) return {};
  const TxnId txn(answer->begun().transaction());
  if (txn.valid()) requester_->transactions().Begin(txn, answer->begun().term());
  return txn;
}

Result<BegunStatement> RemoteStorage::BeginStatement(const StatementRequest& request) {
  if (requester_->version() < 4) return StorageService::BeginStatement(request);
  KnownTransactions& known = requester_->transactions();
  messages::Request message = requester_->NewRequest(request.txn);
  message.set_version(4);
  messages::StatementRequest* const to = message.mutable_begin_statement();
  to->set_owner(request.owner);
  to->set_horizon(static_cast<uint32_t>(request.horizon));
  to->set_snapshot_number(requester_->NewNumber());
  auto strongest = TableLockMode::kAccessShare;
  for (const StatementRequest::Lock& lock : request.locks) {
    EncodeTableLock(lock.object, lock.mode, lock.options, to->add_locks());
    strongest = std::max(strongest, lock.mode);
  }
  known.NoteStatement(request.txn, strongest, /*is_new=*/false);
  HELIOS_TRY(const std::unique_ptr<AnswerReader> answers,
             requester_->Send(message,
                              request.locks.empty() ? nullptr : request.locks[0].options.canceled));
  Result<messages::Answer> answer = answers->Next();
  if (answers->is_lost()) {
    requester_->ReleaseRequest(message.number());
    requester_->ReleaseRequest(to->snapshot_number());
  }
  HELIOS_TRY(answer.status());
  if (!answer->has_begun_statement()) return MissingResult();
  const messages::BegunStatement& from = answer->begun_statement();
  BegunStatement begun{request.txn, std::make_unique<RemoteLease>(
                                        *requester_, to->snapshot_number(), from.snapshot())};
  if (!from.has_begun()) return begun;
  begun.txn = TxnId(from.begun().transaction());
  messages::TransactionState state;
  state.set_term(from.begun().term());
  state.set_lock_mark(from.lock_mark());
  known.Begin(begun.txn, state.term());
  known.Update(begun.txn, state);
  known.NoteStatement(begun.txn, strongest, /*is_new=*/true);
  return begun;
}

Result<std::vector<RowLockOutcome>> RemoteStorage::LockRows(const RowLockRequest& request) {
  messages::Request message = requester_->NewRequest(request.txn);
  EncodeRowLocks(request, message.mutable_lock_rows());
  HELIOS_TRY(const messages::Answer answer, requester_->Ask(message, request.options.canceled));
  return DecodeOutcomes(answer.row_locks(), request.keys.size());
}

Status RemoteStorage::LockAndGet(const RowLockRequest& lock, const GetRequest& read,
                                 LockedRows* out) {
  messages::Request message = requester_->NewRequest(lock.txn);
  RowLockRequest without_keys = lock;
  without_keys.keys = {};
  EncodeRowLocks(without_keys, message.mutable_lock_and_get()->mutable_lock());
  EncodeGet(read, message.mutable_lock_and_get()->mutable_read());
  HELIOS_TRY(messages::Answer answer, requester_->Ask(message, lock.options.canceled));
  messages::LockedRows& locked = *answer.mutable_locked_rows();
  HELIOS_TRY(out->outcomes, DecodeOutcomes(locked.locks(), read.row_keys.size()));
  return DecodeFound(read, locked.mutable_rows(), &out->rows, &out->found);
}

Result<TakenKeys> RemoteStorage::ClaimKeys(RowLockRequest lock, std::span<const KeyClaim> claims,
                                           const ReadView& view) {
  messages::Request message = requester_->NewRequest(lock.txn);
  EncodeClaims(lock, claims, view, message.mutable_claim_keys());
  HELIOS_TRY(const messages::Answer answer, requester_->Ask(message, lock.options.canceled));
  if (!answer.has_taken_keys()) return MissingResult();
  return DecodeTaken(answer.taken_keys(), claims);
}

Status RemoteStorage::LockTable(TxnId txn, SpaceId object, TableLockMode mode,
                                const LockOptions& options) {
  // Transactions that have ended here are not to be in its way.
  if (mode > TableLockMode::kShareUpdateExclusive) requester_->FlushReleases();
  messages::Request request = requester_->NewRequest(txn);
  EncodeTableLock(object, mode, options, request.mutable_lock_table());
  return requester_->Ask(request, options.canceled).status();
}

Status RemoteStorage::AwaitTableHolders(TxnId txn, SpaceId object, TableLockMode mode,
                                        const LockOptions& options) {
  messages::Request request = requester_->NewRequest(txn);
  EncodeTableLock(object, mode, options, request.mutable_await_table_holders());
  return requester_->Ask(request, options.canceled).status();
}

std::vector<LockState> RemoteStorage::Locks(LockScope scope) {
  requester_->FlushReleases();
  messages::Request request = requester_->NewRequest();
  request.mutable_list_locks()->set_scope(static_cast<uint32_t>(scope));
  Result<messages::Answer> answer = requester_->Ask(request);
  if (!answer.ok()) return {};
  Result<std::vector<LockState>> locks = DecodeLocks(answer->locks());
  return locks.ok() ? *std::move(locks) : std::vector<LockState>();
}

uint64_t RemoteStorage::LockMark(TxnId txn) {
  const KnownTransactions& transactions = requester_->transactions();
  if (const std::optional<uint64_t> mark = transactions.LockMark(txn)) return *mark;
  messages::Request request = requester_->NewRequest(txn);
  request.mutable_lock_mark();
  static_cast<void>(requester_->Ask(request).ok());
  // Too many locks do no harm, too few would.
  return transactions.LockMark(txn).value_or(UINT64_MAX);
}

void RemoteStorage::ReleaseLocks(TxnId txn, uint64_t mark) {
  const std::optional<uint64_t> newest = requester_->transactions().LockMark(txn);
  if (mark >= newest.value_or(UINT64_MAX)) return;
  messages::Request request = requester_->NewRequest(txn);
  request.mutable_release_locks()->set_mark(mark);
  // Otherwise they go at the end of the transaction.
  static_cast<void>(requester_->Ask(request).ok());
}

OpenTransactions RemoteStorage::ListOpenTransactions() {
  messages::Request request = requester_->NewRequest();
  request.mutable_list_open_transactions();
  Result<messages::Answer> answer = requester_->Ask(request);
  // Without an answer, `next` is 0: no transaction is known to have ended.
  OpenTransactions transactions;
  if (!answer.ok()) return transactions;
  for (const uint64_t txn : answer->open_transactions().open()) {
    transactions.open.emplace_back(txn);
  }
  transactions.next = TxnId(answer->open_transactions().next());
  return transactions;
}

// --- writes and ends

Result<Timestamp> RemoteStorage::Commit(const CommitRequest& request) {
  // Who has a stronger lock may have taken values of sequences, which a commit makes durable.
  const auto weak = request.is_decided ? TableLockMode::kRowExclusive : TableLockMode::kAccessShare;
  if (ChangesNothing(request) && requester_->transactions().HasOnlyLocked(request.txn, weak)) {
    requester_->transactions().End(request.txn);
    requester_->ReleaseCommitted(request.txn);
    return Timestamp{0};
  }

  messages::Request message = requester_->NewRequest(request.txn);
  EncodeCommit(request, message.mutable_commit());
  HELIOS_TRY(const messages::Answer answer, requester_->AskForOutcome(message));
  requester_->transactions().End(request.txn);
  return answer.committed().timestamp();
}

void RemoteStorage::Abort(TxnId txn) {
  messages::Request request = requester_->NewRequest(txn);
  request.mutable_abort();
  switch (requester_->transactions().End(txn)) {
    case KnownTransactions::Rest::kNothing:
      return;
    case KnownTransactions::Rest::kUnknown:
      return requester_->ReleaseTransaction(txn);
    case KnownTransactions::Rest::kTrifles:
      return requester_->ReleaseTrifle(txn);
    case KnownTransactions::Rest::kMuch:
      break;
  }
  const Result<std::unique_ptr<AnswerReader>> answers = requester_->Send(request);
  if (answers.ok()) static_cast<void>((*answers)->Next().ok());
  if (!answers.ok() || (*answers)->is_lost()) requester_->ReleaseTransaction(txn);
}

Status RemoteStorage::StageWrites(TxnId txn, WriteSet* writes) {
  messages::Request request = requester_->NewRequest(txn);
  EncodeCommands(*writes, request.mutable_stage()->mutable_writes());
  const messages::ReplicationDataStream& sent = request.stage().writes();
  if (sent.commands().empty()) return Status::Ok();
  HELIOS_TRY(const messages::Answer answer, requester_->Ask(request));
  HELIOS_TRY(const WriteSet::StagedList staged, DecodeStaged(answer.staged()));
  // One for each command, behind those that were there.
  const auto earlier = writes->staged();
  const bool is_later =
      earlier == nullptr || staged.empty() || earlier->back().timestamp < staged.front().timestamp;
  if (staged.size() != static_cast<size_t>(sent.commands_size()) || !is_later) {
    return MissingResult();
  }
  for (size_t i = 0; i < staged.size(); ++i) {
    if (staged[i].command != sent.commands(static_cast<int>(i)).command()) return MissingResult();
  }
  requester_->transactions().NoteStaged(txn);
  writes->ReplaceByStaged(staged);
  return Status::Ok();
}

Status RemoteStorage::FillIndex(SpaceId index, std::span<const IndexEntry> entries) {
  messages::Request request = requester_->NewRequest();
  request.mutable_fill_index()->set_index(index);
  for (const IndexEntry& entry : entries) {
    messages::FillIndexRequest::Entry* const to = request.mutable_fill_index()->add_entries();
    to->set_key(entry.key);
    to->set_value(entry.value);
    to->set_version(entry.version);
    to->set_slot(entry.slot);
  }
  return requester_->Ask(request).status();
}

Status RemoteStorage::KeepOutcome(TxnId txn) {
  messages::Request request = requester_->NewRequest(txn);
  request.mutable_keep_outcome();
  return requester_->Ask(request).status();
}

Result<TransactionOutcome> RemoteStorage::OutcomeOf(TxnId txn) {
  messages::Request request = requester_->NewRequest();
  request.mutable_outcome_of()->set_transaction(txn.value());
  HELIOS_TRY(const messages::Answer answer, requester_->Ask(request));
  if (!answer.has_outcome()) return MissingResult();
  return ToEnum(answer.outcome().outcome(), TransactionOutcome::kAborted);
}

// --- two phases

Status RemotePrepared::Prepare(const PrepareRequest& request) {
  messages::Request message = requester_.NewRequest(request.txn);
  messages::PrepareRequest* const to = message.mutable_prepare();
  to->set_owner(request.owner);
  to->set_gid(request.gid);
  to->set_note(request.note);
  EncodeFinalWrites(*request.writes, to->mutable_writes());
  if (request.reads != nullptr) {
    EncodeReads(*request.reads, request.snapshot, to->mutable_reads());
  }
  to->set_count_max(request.count_max);
  to->mutable_branches()->Add(request.branches.begin(), request.branches.end());
  if (!request.branches.empty())
    HELIOS_TRY(requester_.RequireVersion4("PREPARE TRANSACTION", &message));
  HELIOS_TRY(requester_.AskForOutcome(message));
  requester_.transactions().End(request.txn);
  return Status::Ok();
}

Result<std::vector<PreparedTransaction>> RemotePrepared::List() {
  messages::Request request = requester_.NewRequest();
  request.mutable_list_prepared();
  HELIOS_TRY(const messages::Answer answer, requester_.Ask(request));
  std::vector<PreparedTransaction> listed;
  for (const auto& from : answer.prepared().transactions()) {
    listed.push_back({TxnId(from.transaction()),
                      from.gid(),
                      from.note(),
                      {from.branches().begin(), from.branches().end()}});
  }
  return listed;
}

Status RemotePrepared::Commit(TxnId txn) {
  messages::Request request = requester_.NewRequest();
  request.mutable_commit_prepared()->set_transaction(txn.value());
  return requester_.AskForOutcome(request).status();
}

Status RemotePrepared::Rollback(TxnId txn) {
  messages::Request request = requester_.NewRequest();
  request.mutable_rollback_prepared()->set_transaction(txn.value());
  return requester_.AskForOutcome(request).status();
}

}  // namespace helios::hidb
