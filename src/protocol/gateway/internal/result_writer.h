#pragma once

#include <memory>
#include <optional>

#include "protocol/gateway/internal/page_builder.h"
#include "protocol/gateway/query_run.h"
#include "protocol/gateway/query_table.h"
#include "query/session/session.h"

namespace helios::protocol::gateway {

// Stores what a statement gives, and counts its room for the query. Of several results it keeps the
// last. COPY to the client is refused, and COPY FROM STDIN too unless it has a source.
//
// Thread safety: none. Lifetime: all arguments outlive it.
class ResultWriter final : public compute::ResultSink {
 public:
  ResultWriter(compute::Session& session, const Query& query, QueryTable& queries,
               CopySource copy_source = nullptr)
      : session_(session), query_(query), queries_(queries), copy_source_(std::move(copy_source)) {}

  // Requires: no call has failed.
  Result<ResultPtr> Finish();

  Status OnFields(std::span<const compute::FieldDescription> fields) override;
  Status OnRows(const Chunk& rows) override;
  // The affected rows of several statements add up.
  Status OnComplete(const compute::StatementFacts& facts) override;
  Status OnEmptyQuery() override { return Status::Ok(); }
  // What IF [NOT] EXISTS has skipped counts as a warning, so that an API can tell its client.
  Status OnNotice(const compute::Notice& notice) override {
    if (notice.is_skip) ++skipped_count_;
    return Status::Ok();
  }
  Status OnCopyIn(const compute::CopyFormat&) override {
    return copy_source_ == nullptr ? RefuseCopy() : Status::Ok();
  }
  Result<bool> ReadCopyData(std::string* data) override { return copy_source_(data); }
  Status OnCopyOut(const compute::CopyFormat&) override { return RefuseCopy(); }
  Status OnCopyData(std::string_view) override { return RefuseCopy(); }
  Status OnCopyOutDone() override { return RefuseCopy(); }

 private:
  static Status RefuseCopy();
  Status StorePage();

  compute::Session& session_;
  const Query& query_;
  QueryTable& queries_;
  const CopySource copy_source_;
  std::shared_ptr<StoredResult> result_ = std::make_shared<StoredResult>();
  std::optional<PageBuilder> builder_;  // None: the statement gives no rows.
  std::string page_bytes_;
  uint32_t skipped_count_ = 0;
};

}  // namespace helios::protocol::gateway
