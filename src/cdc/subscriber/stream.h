#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string_view>

#include "cdc/pgclient/connection.h"
#include "cdc/subscriber/applier.h"
#include "cdc/subscriber/copy_pool.h"
#include "cdc/subscriber/job.h"
#include "cdc/subscriber/messages.h"
#include "cdc/subscriber/spool.h"
#include "cdc/subscriber/worker_session.h"
#include "common/base/status.h"

namespace helios::subscriber {

// One connection to the subscription's slot: reads its messages, has them applied, and tells the
// publisher what is durable.
//
// Thread safety: none. Lifetime: what the constructor gets outlives it.
class Stream {
 public:
  Stream(const Job& job, WorkerSession& local, CopyPool& copies, Applier& applier)
      : job_(job), local_(local), copies_(copies), applier_(applier) {}

  // Returns OK when finished copies call for a new stream. `failed_lsn`: of the transaction that
  // could not be applied last time, or 0.
  Status Run(uint64_t failed_lsn);

  // Whether the error of Run came from the publisher or the way there.
  bool is_error_remote() const { return is_error_remote_; }
  // Whether it has got past what made the last one fail.
  bool has_recovered() const { return has_recovered_; }

 private:
  Status Start();
  Status NoteRemote(Status status);
  Status Receive(std::string_view bytes);
  Status Route(std::string_view bytes);
  Status StartPiece(const PieceStartMessage& start);
  Status CommitPieces(const PiecesCommitMessage& commit);
  // Tells the publisher if there is news, or if it is time to.
  Status Report();
  Status CheckSilence();

  const Job& job_;
  WorkerSession& local_;
  CopyPool& copies_;
  Applier& applier_;
  std::unique_ptr<pgclient::Connection> publisher_;
  std::map<uint32_t, Spool> spools_;  // By transaction.
  Spool* piece_ = nullptr;            // Null: between pieces.

  int64_t timeout_us_ = 0;  // 0: none.
  int64_t heard_us_ = 0;    // On the monotonic clock, like the next.
  int64_t reported_us_ = 0;
  bool owes_reply_ = true;
  bool wants_reply_ = true;
  bool has_heard_ = false;
  uint64_t failed_lsn_ = 0;
  bool is_error_remote_ = false;
  bool has_recovered_ = false;
};

}  // namespace helios::subscriber
