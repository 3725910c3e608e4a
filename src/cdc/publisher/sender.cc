// One thread reads the log, writes to the client and reads its replies, and never waits long for
// any of them. So a client that takes no more data is still heard, and one that is silent is
// noticed.

#include "cdc/publisher/sender.h"

#include <algorithm>
#include <memory>
#include <string>

#include "cdc/publisher/decoder.h"
#include "cdc/publisher/lag_tracker.h"
#include "cdc/publisher/stream_messages.h"
#include "common/sys/clock.h"
#include "query/session/session_catalog.h"

namespace helios::publisher {

namespace {

using compute::ReplicationClient;
using compute::SenderProgress;

// Of one round, between two looks at the client's replies.
constexpr size_t kRoundBytesMax = size_t{128} << 10;
constexpr size_t kRoundChangesMax = 4096;
constexpr size_t kRoundRepliesMax = 256;
// Clients take no longer message than 1 GiB.
constexpr size_t kMessageBytesMax = (size_t{1} << 30) - 64;
// Each move of a slot is a commit.
constexpr int64_t kConfirmPauseUs = 100 * sys::kMicrosPerMilli;
constexpr int64_t kBlockedPauseUs = 2 * sys::kMicrosPerMilli;

class Sender {
 public:
  Sender(compute::SessionCatalog& catalog, ReplicationClient& client, SenderProgress& progress)
      : catalog_(catalog),
        state_(catalog.state()),
        client_(client),
        progress_(progress),
        timeout_us_(state_.settings().Integer("wal_sender_timeout") * sys::kMicrosPerMilli) {}

  Status Run(const Command& command) {
    const auto write = [this](const compute::Change& change, std::string_view message,
                              bool describes) -> Status {
      if (message.size() > kMessageBytesMax) {
        return Error(ErrorCode::kProgramLimitExceeded)
            .Message("change is too large for one message");
      }
      // A client must not take the position of a change for done when it has only heard of its
      // table.
      client_.Send(EncodeDataHead(describes ? 0 : change.lsn, state_.NowMicros()), message);
      return Status::Ok();
    };
    HELIOS_TRY(decoder_,
               Decoder::Open(catalog_, command.slot, command.start, command.options, write));
    HELIOS_TRY(client_.BeginStream());
    progress_.state = SenderProgress::State::kCatchup;
    heard_us_ = Now();
    const Status streamed = Stream();
    progress_.state = SenderProgress::State::kStartup;
    // Also for a client that has left right behind its last report.
    const Status confirmed = Confirm();
    HELIOS_TRY(streamed);
    HELIOS_TRY(confirmed);
    client_.EndStream();
    return Status::Ok();
  }

 private:
  int64_t Now() const { return state_.core().clock.MonotonicMicros(); }

  Status Stream() {
    int64_t pause_us = 0;
    while (true) {
      HELIOS_TRY(const bool is_done, TakeReplies(pause_us));
      if (is_done) return Status::Ok();
      if (state_.canceled().load()) {
        return Error(ErrorCode::kQueryCanceled).Message("canceling statement due to user request");
      }
      if (Now() >= confirmed_us_ + kConfirmPauseUs) HELIOS_TRY(Confirm());
      HELIOS_TRY(WatchSilence());
      HELIOS_TRY(const bool is_idle, SendChanges());
      // The client learns that nothing else comes up to here, and can confirm it.
      if (is_idle && decoder_->position() > std::max(announced_, flushed_)) SendKeepalive(false);
      HELIOS_TRY(client_.Flush());
      pause_us = is_idle ? compute::ChangeReader::kPauseMicros : 0;
      if (client_.unsent_bytes() > 0) pause_us = kBlockedPauseUs;
    }
  }

  // True: the log has no more.
  Result<bool> SendChanges() {
    bool is_idle = false;
    for (size_t i = 0; i < kRoundChangesMax && client_.unsent_bytes() < kRoundBytesMax; ++i) {
      HELIOS_TRY(const compute::Change* change, decoder_->Read());
      is_idle = change == nullptr;
      if (is_idle) break;
      HELIOS_TRY(decoder_->Write());
      if (change->kind != compute::Change::Kind::kCommit) continue;
      for (LagTracker* lag : {&write_lag_, &flush_lag_, &apply_lag_}) {
        lag->NoteSent(change->end_lsn, change->commit_us);
      }
    }
    progress_.sent = decoder_->position();
    if (is_idle) progress_.state = SenderProgress::State::kStreaming;
    return is_idle;
  }

  // True: the client wants no more.
  Result<bool> TakeReplies(int64_t wait_us) {
    std::string message;
    bool owes_reply = false;
    for (size_t i = 0; i < kRoundRepliesMax; ++i) {
      HELIOS_TRY(const ReplicationClient::Reply reply,
                 client_.Receive(i == 0 ? wait_us : 0, &message));
      if (reply == ReplicationClient::Reply::kDone) return true;
      if (reply == ReplicationClient::Reply::kNone) break;
      heard_us_ = Now();
      has_asked_ = false;
      HELIOS_TRY(const std::optional<StatusUpdate> status, DecodeReply(message));
      if (!status.has_value()) continue;
      Show(*status);
      // A client cannot have what was not read yet. A wrong report must not lose it.
      flushed_ = std::max(flushed_, std::min(status->flushed, decoder_->position()));
      owes_reply |= status->wants_reply;
    }
    // Not for a client that reads nothing: its answers would pile up.
    if (owes_reply && client_.unsent_bytes() < kRoundBytesMax) SendKeepalive(false);
    return false;
  }

  void Show(const StatusUpdate& status) {
    // A client says 0 for what it does not tell.
    const auto measure = [now_us = state_.NowMicros()](LagTracker& lag, compute::Lsn lsn) {
      return lsn == 0 ? LagTracker::kNoLag : lag.NoteReport(lsn, now_us);
    };
    progress_.write_lag_us = measure(write_lag_, status.written);
    progress_.flush_lag_us = measure(flush_lag_, status.flushed);
    progress_.apply_lag_us = measure(apply_lag_, status.applied);
    progress_.written = status.written;
    progress_.flushed = status.flushed;
    progress_.applied = status.applied;
    progress_.reply_us = status.time_us;
  }

  Status WatchSilence() {
    if (timeout_us_ == 0) return Status::Ok();
    const int64_t silent_us = Now() - heard_us_;
    if (silent_us >= timeout_us_) {
      return Error(ErrorCode::kConnectionFailure)
          .Message("terminating walsender process due to replication timeout");
    }
    if (silent_us >= timeout_us_ / 2 && !has_asked_) {
      has_asked_ = true;
      SendKeepalive(true);
    }
    return Status::Ok();
  }

  void SendKeepalive(bool wants_reply) {
    announced_ = decoder_->position();
    client_.Send(EncodeKeepalive(announced_, state_.NowMicros(), wants_reply), "");
  }

  Status Confirm() {
    if (flushed_ <= decoder_->slot().slot().confirmed) return Status::Ok();
    confirmed_us_ = Now();
    return decoder_->slot().Confirm(flushed_);
  }

  compute::SessionCatalog& catalog_;
  compute::SessionState& state_;
  ReplicationClient& client_;
  SenderProgress& progress_;
  const int64_t timeout_us_;  // 0: none.
  std::unique_ptr<Decoder> decoder_;

  compute::Lsn flushed_ = 0;    // As the client says.
  compute::Lsn announced_ = 0;  // By the last keepalive.
  int64_t heard_us_ = 0;
  int64_t confirmed_us_ = 0;
  bool has_asked_ = false;  // For a sign of life, since the last one.
  LagTracker write_lag_;
  LagTracker flush_lag_;
  LagTracker apply_lag_;
};

}  // namespace

Status StreamChanges(compute::SessionCatalog& catalog, const Command& command,
                     ReplicationClient& client, SenderProgress& progress) {
  return Sender(catalog, client, progress).Run(command);
}

}  // namespace helios::publisher
