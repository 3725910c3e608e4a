#pragma once

#include <cstdint>
#include <deque>
#include <mutex>
#include <string>
#include <string_view>

#include "common/base/json_writer.h"
#include "protocol/gateway/query_run.h"
#include "protocol/gateway/query_table.h"

namespace helios::protocol::console {

// {"error": {"code", "message", "detail", "hint", "context", "position"}}
std::string ErrorJson(const Status& error);

// What statements give, as JSON objects that a browser fetches while they still run. The events are
// numbered from 0, and README.md lists their kinds.
//
// Thread safety: all calls, from any thread.
class Transcript {
 public:
  // Returns the bytes that are held now.
  size_t Add(std::string event);
  // Forgets the oldest events until so many bytes are left. The newest one stays.
  void Shrink(size_t byte_count);
  // A JSON array of the events from this number on. Earlier ones are forgotten. `number` becomes
  // that of the next event.
  std::string ReadFrom(uint64_t* number);

 private:
  // Requires: the mutex is held.
  void ForgetOldest();

  std::mutex mutex_;  // Guards all below.
  std::deque<std::string> events_;
  uint64_t first_number_ = 0;
  size_t byte_count_ = 0;
};

// Writes the results of a query's statements into a transcript, within limits, and counts their
// room for the query. Rows beyond the limits are only counted. COPY with the client is refused.
//
// Thread safety: the thread of the query's work. Lifetime: all arguments outlive it.
class TranscriptWriter final : public compute::ResultSink {
 public:
  struct Limits {
    size_t row_count_max = 1000;        // Of each statement.
    size_t value_bytes_max = 16 << 10;  // A longer value is cut, and ends in an ellipsis.
    size_t bytes_max = 4 << 20;         // Of all rows and notices.
    // Each row supersedes those before it, so at `bytes_max` the oldest give way.
    bool keeps_newest = false;
  };
  TranscriptWriter(gateway::QueryRun& run, gateway::QueryTable& queries, Transcript& transcript,
                   Limits limits)
      : run_(run), queries_(queries), transcript_(transcript), limits_(limits) {}

  Status OnFields(std::span<const compute::FieldDescription> fields) override;
  Status OnRows(const Chunk& rows) override;
  Status OnComplete(const compute::StatementFacts& facts) override;
  Status OnEmptyQuery() override { return Status::Ok(); }
  Status OnNotice(const compute::Notice& notice) override;
  Status OnCopyIn(const compute::CopyFormat&) override { return RefuseCopy(); }
  Result<bool> ReadCopyData(std::string*) override { return RefuseCopy(); }
  Status OnCopyOut(const compute::CopyFormat&) override { return RefuseCopy(); }
  Status OnCopyData(std::string_view) override { return RefuseCopy(); }
  Status OnCopyOutDone() override { return RefuseCopy(); }

 private:
  static Status RefuseCopy();
  bool HasRoomFor(size_t byte_count) const;
  Status AppendRow(const Chunk& rows, size_t row, std::string* out);
  Status Write(std::string event);

  gateway::QueryRun& run_;
  gateway::QueryTable& queries_;
  Transcript& transcript_;
  const Limits limits_;
  size_t row_count_ = 0;  // Written, of the running statement.
  size_t written_bytes_ = 0;
  size_t charged_bytes_ = 0;
};

}  // namespace helios::protocol::console
