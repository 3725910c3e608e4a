#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "common/telemetry/span.h"
#include "query/session/queries/portal.h"

namespace helios::compute {

class SessionState;

// One call in which a client has a statement run: its time goes to the statistics and perhaps to a
// trace. While it lives, it is SessionState::run().
//
// Thread safety: none; the session's thread. Lifetime: what the constructor gets outlives it.
class StatementRun {
 public:
  // `text`: the statement alone, as the client wrote it. `trace_parent` may be empty. `before_us`:
  // what earlier calls for the same portal have taken; none: this is the first.
  StatementRun(SessionState& state, PreparedStatement& prepared, std::string_view text,
               std::string_view trace_parent, std::optional<int64_t> before_us = std::nullopt);
  ~StatementRun();
  StatementRun(const StatementRun&) = delete;
  StatementRun& operator=(const StatementRun&) = delete;

  // `row_count`: returned or changed. Returns the microseconds of this call.
  int64_t End(const Status& status, uint64_t row_count);

  std::string_view text() const { return text_; }
  // Of its span; none: it is not traced.
  const std::optional<telemetry::SpanContext>& context() const { return context_; }

  // The audit log has each event once for a statement. It remembers a bounded number.
  bool HasAudited(const std::string& event) const { return audited_.contains(event); }
  void NoteAudited(std::string event);

 private:
  friend class TraceSpan;
  void NoteSlow(const Status& status, int64_t duration_us, uint64_t row_count);
  void EndTrace(const Status& status, int64_t end_unix_us, uint64_t row_count);

  SessionState& state_;
  StatementRun* const outer_;
  PreparedStatement& prepared_;
  const std::string_view text_;
  const std::optional<int64_t> before_us_;
  const int64_t start_unix_us_;
  const Oid role_;  // At its beginning.
  std::optional<telemetry::SpanContext> context_;
  std::vector<telemetry::Span> spans_;  // The first is the statement's.
  uint64_t open_span_id_ = 0;           // Of the innermost span that has not ended.
  std::set<std::string> audited_;
};

// A step of the running statement, from here to the end of the scope. Unless the statement is
// traced, it costs two comparisons.
class TraceSpan {
 public:
  // `name` lives for ever.
  TraceSpan(SessionState& state, std::string_view name);
  ~TraceSpan();
  TraceSpan(const TraceSpan&) = delete;
  TraceSpan& operator=(const TraceSpan&) = delete;

 private:
  StatementRun* run_ = nullptr;  // Null: nothing is recorded.
  size_t index_ = 0;
};

// Counts a statement of a routine that began at `start_unix_us`, and the time for its rows, which
// it returns again. Null: it has none.
std::unique_ptr<RowSource> CountNested(SessionState& state, PreparedStatement& prepared,
                                       int64_t start_unix_us, std::unique_ptr<RowSource> rows);

}  // namespace helios::compute
