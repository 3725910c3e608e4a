// The rows of an open query, for the door and for PL/SQL.
#pragma once

#include <deque>
#include <memory>
#include <optional>
#include <vector>

#include "dialect/oracle/conversation.h"
#include "dialect/oracle/procedural/internal/transaction.h"

namespace helios::oracle {

using Row = std::vector<Value>;

std::vector<Column> ColumnsOf(compute::Session& session,
                              const std::vector<compute::FieldDescription>& fields);

// Thread safety: none. Lifetime: the transaction outlives it.
class Rows final : public Cursor {
 public:
  // Starts the query, which so takes its snapshot, and reads its first rows. A short result then
  // needs the session no more. `reads_all`: it locks rows, and all of them now.
  static Result<std::shared_ptr<Rows>> Open(Transaction& transaction, compute::PortalPtr portal,
                                            bool reads_all);
  Rows(Transaction& transaction, compute::PortalPtr portal);
  ~Rows() override;
  Rows(const Rows&) = delete;

  const std::vector<Column>& columns() const override { return columns_; }
  Result<bool> Fetch(size_t row_count_max, const Take& take) override;

  // None: behind the last one.
  Result<std::optional<Row>> Next();
  // How many Next has given.
  int64_t row_count() const { return row_count_; }
  // Reads what is left, and lets go of the session.
  void Hold();
  // No statement runs when a client lets go of it. So it ends the transaction that only it needed.
  void set_is_of_client(bool is_of_client) { is_of_client_ = is_of_client; }

 private:
  // Runs the portal for so many rows; 0: all. An error waits in `error_`.
  void Read(size_t row_count_max, const Take& take);
  void ReadAhead(size_t row_count_max);
  Row TakeKept();
  Chunk TakeChunk(size_t row_count_max);
  void LetGo();

  Transaction& transaction_;
  compute::PortalPtr portal_;  // Null: it has given all, or has failed.
  std::vector<Column> columns_;
  std::deque<Row> kept_;
  Status error_;  // Comes behind the kept rows.
  int64_t row_count_ = 0;
  bool is_of_client_ = false;
};

// Drivers take ORA-01403 for the end of the rows, so a query must not fail with it.
Status ErrorOfQuery(Status error);

}  // namespace helios::oracle
