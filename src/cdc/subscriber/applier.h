#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>

#include "cdc/subscriber/job.h"
#include "cdc/subscriber/messages.h"
#include "cdc/subscriber/progress.h"
#include "cdc/subscriber/table_writer.h"
#include "cdc/subscriber/worker_session.h"
#include "common/base/status.h"

namespace helios::subscriber {

// Applies whole transactions of the publisher, in their order. Several of them make a *batch*: one
// local transaction, which also moves the positions.
//
// Thread safety: none. Lifetime: job and session outlive it. It is of no use after an error.
class Applier {
 public:
  // Each transaction that commits up to `single_until_lsn` is a batch of its own.
  Applier(const Job& job, WorkerSession& local, Progress progress, uint64_t single_until_lsn);

  Status Begin(const BeginMessage& begin);
  // Relations, rows and TRUNCATE.
  Status Apply(const Message& message);
  // Commits the batch if it is large or old enough.
  Status Commit(const CommitMessage& commit);
  // The publisher has sent all that committed before `lsn`.
  void Pass(uint64_t lsn);
  // Commits the batch. Does nothing in the middle of a transaction of the publisher.
  Status Flush();

  // All that committed before it is applied and durable.
  uint64_t durable_lsn() const { return durable_lsn_; }

  // After an error: the commit of the last transaction with changes in the batch, or 0.
  uint64_t failed_lsn() const { return batch_.last_commit_lsn; }
  // Whether others were lost with it. Then it is open which of them was at fault.
  bool has_lost_others() const { return batch_.transaction_count > 1; }

 private:
  struct Target {
    RelationMessage remote;
    // The catalog that the rest was found in. Null: nobody has looked.
    std::shared_ptr<const catalog::Snapshot> snapshot;
    const catalog::Table* table = nullptr;
    Oid role = kInvalidOid;                           // WorkerSession::WriterOf the table.
    const catalog::SubscribedTable* entry = nullptr;  // Null: the table is not subscribed.
    std::unique_ptr<TableWriter> writer;              // Null until it is needed.
  };
  struct Batch {
    bool is_open = false;
    bool has_ddl = false;  // It may have changed the subscription, and holds locks on tables.

    uint64_t transaction_count = 0;
    uint64_t change_count = 0;
    uint64_t missing_row_count = 0;
    uint64_t last_commit_lsn = 0;
    int64_t start_us = 0;
    int64_t first_commit_us = 0;  // By the publisher's clock.
  };

  // Null: the table does not take the current transaction.
  Result<Target*> FindTarget(uint32_t relation);
  Status Resolve(Target* target);
  Status OpenBatch();
  // Counts the current transaction as part of the batch.
  Status Join();
  Status ApplyRow(const RowMessage& change);
  Status ApplyTruncate(const TruncateMessage& truncate);
  Status EndSkipping(uint64_t commit_lsn);
  std::string Describe(const Message& message) const;

  const Job& job_;
  WorkerSession& local_;
  Progress progress_;
  const uint64_t single_until_lsn_;
  std::map<uint32_t, Target> targets_;  // By the publisher's number.
  std::optional<BeginMessage> current_;
  Batch batch_;
  uint64_t passed_lsn_;  // All before it is durable, or in the batch.
  uint64_t durable_lsn_;
};

}  // namespace helios::subscriber
