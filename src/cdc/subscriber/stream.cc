#include "cdc/subscriber/stream.h"

#include <algorithm>
#include <string>
#include <utility>
#include <variant>

#include "cdc/pgclient/quote.h"
#include "common/base/canceled.h"
#include "common/types/datetime/epoch.h"
#include "query/ddl/replication/publisher.h"

namespace helios::subscriber {
namespace {

using CopyKind = pgclient::Connection::CopyData::Kind;

constexpr int64_t kIdleWaitUs = 50 * sys::kMicrosPerMilli;
constexpr int64_t kReportIntervalUs = sys::kMicrosPerSecond;
// While transactions that change nothing here pass by without a pause.
constexpr int64_t kBusyReportIntervalUs = 100 * sys::kMicrosPerMilli;
constexpr int kFirstWithPieces = 140000;  // And with binary values.
// Each has a file.
constexpr size_t kSpoolCountMax = 1000;

std::string StartCommand(const catalog::Subscription& subscription, uint64_t lsn, int version) {
  std::string names;
  for (const std::string& name : subscription.publications) {
    names += (names.empty() ? "" : ",") + pgclient::QuoteName(name);
  }
  const bool has_pieces = subscription.is_streaming && version >= kFirstWithPieces;
  const bool is_binary = subscription.is_binary && version >= kFirstWithPieces;
  return fmt::format(
      "START_REPLICATION SLOT {} LOGICAL {} (proto_version {}, publication_names {}{})",
      pgclient::QuoteName(subscription.slot), compute::LsnToText(lsn),
      has_pieces ? "'2', streaming 'on'" : "'1'", pgclient::QuoteReplicationText(names),
      is_binary ? ", binary 'true'" : "");
}

}  // namespace

Status Stream::NoteRemote(Status status) {
  is_error_remote_ = !status.ok();
  return status;
}

Status Stream::Start() {
  HELIOS_TRY(publisher_, local_.Connect());
  const std::string command =
      StartCommand(*job_.subscription, applier_.durable_lsn(), publisher_->server_version());
  return compute::WithPreface(publisher_->Query(command).status(),
                              "could not start the stream of changes");
}

Status Stream::Run(uint64_t failed_lsn) {
  failed_lsn_ = failed_lsn;
  timeout_us_ = ServerSetting(*job_.core, "wal_receiver_timeout") * sys::kMicrosPerMilli;
  HELIOS_TRY(NoteRemote(Start()));
  heard_us_ = job_.core->clock.MonotonicMicros();
  int64_t wait_us = 0;
  while (!local_.session().state().canceled().load()) {
    const auto data = publisher_->ReadCopy(wait_us);
    HELIOS_TRY(NoteRemote(data.status()));
    if (data->kind == CopyKind::kEnd) {
      return NoteRemote(Error(ErrorCode::kConnectionFailure)
                            .Message("the publisher has ended the stream of changes"));
    }
    const bool is_idle = data->kind == CopyKind::kTimeout;
    if (!is_idle) HELIOS_TRY(Receive(data->bytes));
    // Only a wait that has brought nothing says that the publisher is silent.
    if (is_idle && wait_us > 0) HELIOS_TRY(NoteRemote(CheckSilence()));
    wait_us = is_idle ? kIdleWaitUs : 0;
    if (!is_idle && heard_us_ - reported_us_ < kBusyReportIntervalUs) continue;
    if (is_idle) HELIOS_TRY(applier_.Flush());
    HELIOS_TRY(NoteRemote(Report()));
    if (copies_.WantsNewStream()) return applier_.Flush();
  }
  return Canceled();
}

Status Stream::CheckSilence() {
  const int64_t silent_us = job_.core->clock.MonotonicMicros() - heard_us_;
  if (timeout_us_ == 0 || silent_us < timeout_us_ / 2) return Status::Ok();
  wants_reply_ = true;
  if (silent_us < timeout_us_) return Status::Ok();
  return Error(ErrorCode::kConnectionFailure)
      .Message("the publisher has been silent for longer than wal_receiver_timeout");
}

Status Stream::Report() {
  compute::SubscriptionWorker& shown = local_.shown();
  // In this order: a copy that begins after the second look has a later snapshot.
  const uint64_t durable_lsn = applier_.durable_lsn();
  const uint64_t confirmed_lsn = copies_.HoldsSlot() ? shown.reported_lsn : durable_lsn;
  if (!has_recovered_ && has_heard_ && durable_lsn > failed_lsn_) {
    has_recovered_ = true;
    ClearFailure(job_, kInvalidOid);
  }
  const int64_t now_us = job_.core->clock.MonotonicMicros();
  const int64_t interval_us = wants_reply_ ? kBusyReportIntervalUs : kReportIntervalUs;
  if (!owes_reply_ && confirmed_lsn == shown.reported_lsn && now_us - reported_us_ < interval_us) {
    return Status::Ok();
  }
  shown.reported_lsn = confirmed_lsn;
  shown.reported_us = job_.core->clock.UnixMicros();
  local_.Show();
  reported_us_ = now_us;
  owes_reply_ = false;
  return publisher_->WriteCopy(
      EncodeFeedback({.received_lsn = std::max(shown.received_lsn, durable_lsn),
                      .confirmed_lsn = confirmed_lsn,
                      .now_us = shown.reported_us - kSqlEpochUnixMicros,
                      .wants_reply = std::exchange(wants_reply_, false)}));
}

Status Stream::Receive(std::string_view bytes) {
  HELIOS_TRY(const Frame frame, DecodeFrame(bytes));
  compute::SubscriptionWorker& shown = local_.shown();
  shown.received_lsn = std::max(shown.received_lsn, frame.lsn);
  shown.send_us = std::clamp<int64_t>(frame.send_us, 0, INT64_MAX / 2) + kSqlEpochUnixMicros;
  shown.receipt_us = job_.core->clock.UnixMicros();
  has_heard_ = true;
  if (frame.is_keepalive) {
    applier_.Pass(frame.lsn);
    owes_reply_ = true;
  } else {
    HELIOS_TRY(Route(frame.message));
  }
  // Behind the work: the time that it took is no silence of the publisher.
  heard_us_ = job_.core->clock.MonotonicMicros();
  return Status::Ok();
}

Status Stream::Route(std::string_view bytes) {
  HELIOS_TRY(const Message message, DecodeMessage(bytes, piece_ != nullptr));
  if (piece_ != nullptr) {
    if (!std::holds_alternative<PieceStopMessage>(message.body)) return piece_->Add(bytes);
    return std::exchange(piece_, nullptr)->EndPiece();
  }
  if (const auto* begin = std::get_if<BeginMessage>(&message.body)) return applier_.Begin(*begin);
  if (const auto* end = std::get_if<CommitMessage>(&message.body)) return applier_.Commit(*end);
  if (const auto* start = std::get_if<PieceStartMessage>(&message.body)) return StartPiece(*start);
  if (const auto* end = std::get_if<PiecesCommitMessage>(&message.body)) return CommitPieces(*end);
  if (const auto* abort = std::get_if<PiecesAbortMessage>(&message.body)) {
    const auto spool = spools_.find(abort->xid);
    if (spool == spools_.end()) return Status::Ok();
    spool->second.AbortSubtransaction(abort->aborted_xid);
    if (abort->aborted_xid == abort->xid) spools_.erase(spool);
    return Status::Ok();
  }
  return applier_.Apply(message);
}

Status Stream::StartPiece(const PieceStartMessage& start) {
  if (start.is_first == spools_.contains(start.xid)) {
    return Violation("the pieces of a transaction are out of order");
  }
  // The batch must not wait for all of them.
  HELIOS_TRY(applier_.Flush());
  if (start.is_first) {
    exec::SpillArea* const spill = job_.core->options.spill;
    if (spill == nullptr || spools_.size() == kSpoolCountMax) {
      return Error(ErrorCode::kProgramLimitExceeded)
          .Message("no room for another streamed transaction")
          .Detail("A subscription with streaming = false needs none.");
    }
    HELIOS_TRY(auto file, spill->Create());
    spools_.emplace(start.xid, std::move(file));
  }
  piece_ = &spools_.at(start.xid);
  return Status::Ok();
}

Status Stream::CommitPieces(const PiecesCommitMessage& commit) {
  auto spool = spools_.extract(commit.xid);
  if (spool.empty()) return Violation("a transaction commits that was never sent");
  HELIOS_TRY(applier_.Begin({.commit_lsn = commit.commit.commit_lsn, .xid = commit.xid}));
  uint64_t message_count = 0;
  HELIOS_TRY(spool.mapped().Replay([&](const Message& message) -> Status {
    // The publisher gives up on a subscriber that is silent for long.
    if (++message_count % 1024 == 0) HELIOS_TRY(NoteRemote(Report()));
    return applier_.Apply(message);
  }));
  return applier_.Commit(commit.commit);
}

}  // namespace helios::subscriber
