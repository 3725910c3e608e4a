#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "protocol/drda/row_spool.h"
#include "query/session/session.h"

namespace helios::protocol::drda {

// For statements whose rows nobody wants.
class CountingSink : public compute::ResultSink {
 public:
  Status OnFields(std::span<const compute::FieldDescription>) override { return Status::Ok(); }
  Status OnRows(const Chunk&) override { return Status::Ok(); }
  Status OnComplete(const compute::StatementFacts& facts) override {
    changed_rows_ = facts.affected_rows.value_or(0);
    return Status::Ok();
  }
  Status OnEmptyQuery() override { return Status::Ok(); }
  Status OnNotice(const compute::Notice&) override { return Status::Ok(); }
  // The dialect has no COPY.
  Status OnCopyIn(const compute::CopyFormat&) override { return NoCopy(); }
  Result<bool> ReadCopyData(std::string*) override { return NoCopy(); }
  Status OnCopyOut(const compute::CopyFormat&) override { return NoCopy(); }
  Status OnCopyData(std::string_view) override { return NoCopy(); }
  Status OnCopyOutDone() override { return NoCopy(); }

  uint64_t changed_rows() const { return changed_rows_; }

 private:
  static Status NoCopy() { return Error(ErrorCode::kInternal).Message("unexpected COPY"); }
  uint64_t changed_rows_ = 0;
};

// An open query: a portal, and the rows that have been read ahead of the client. An error of the
// query is kept until the rows before it are fetched.
//
// Thread safety: none. Lifetime: the session and `spooled_bytes` outlive it.
class Cursor final : private CountingSink {
 public:
  // `spooled_bytes` counts for all cursors of the connection. It reads the first rows.
  Cursor(compute::Session& session, compute::PortalPtr portal, std::vector<Column> columns,
         ClientForm form, size_t* spooled_bytes);
  ~Cursor() override;
  Cursor(const Cursor&) = delete;

  // Reads all rows, so that it outlives its transaction.
  void Hold();

  struct Block {
    std::string rows;
    std::vector<std::string> large_objects;
  };
  // Whole rows: one if `is_row_by_row`, else about as many as fill a DSS.
  Block Fetch();

  const std::vector<Column>& columns() const { return spool_.columns(); }
  bool is_row_by_row() const { return is_row_by_row_; }
  // Whether all rows have been fetched.
  bool is_at_end() const { return portal_ == nullptr && spool_.empty() && next_row_.empty(); }
  const Status& error() const { return error_; }
  uint64_t fetched_rows() const { return fetched_rows_; }

 private:
  Status OnRows(const Chunk& rows) override;
  void ReadMore();
  void Recount();

  compute::Session& session_;
  compute::PortalPtr portal_;  // Null: it has no more rows.
  RowSpool spool_;
  size_t* const spooled_bytes_;
  size_t counted_bytes_ = 0;  // This cursor's part of them.
  bool is_row_by_row_ = false;
  std::string next_row_;  // It has not fitted into the last block.
  uint64_t fetched_rows_ = 0;
  Status error_;
};

}  // namespace helios::protocol::drda
