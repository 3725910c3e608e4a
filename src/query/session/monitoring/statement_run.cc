#include "query/session/monitoring/statement_run.h"

#include <algorithm>

#include "common/base/utf8.h"
#include "common/telemetry/tracer.h"
#include "query/session/monitoring/audit_events.h"
#include "query/session/monitoring/statement_statistics.h"
#include "query/session/session_state.h"
#include "query/session/statement_log.h"
#include "query/session/statement_names.h"
#include "query/sql/ast/maintenance.h"
#include "query/sql/ast/utility.h"
#include "query/sql/shape.h"

namespace helios::compute {
namespace {

constexpr size_t kSpanCountMax = 128;
constexpr size_t kAuditedCountMax = 1024;
constexpr size_t kSlowTextBytesMax = 8 << 10;

sql::Quoting QuotingNow(SessionState& state) {
  const RoutineFrame* const routine = state.frames().routine();
  if (routine == nullptr) return state.dialect().QuotingOf(state.modes());
  return routine->dialect == nullptr ? sql::Quoting() : routine->dialect->QuotingOf(routine->modes);
}

// Null: such statements are not counted. A statement that comes again reads its text only once.
StatementTotals* TotalsOf(SessionState& state, PreparedStatement& prepared, std::string_view text,
                          Oid role, bool is_top_level) {
  const RunSettings& settings = state.settings().run();
  if (!settings.tracks_statements ||
      (!settings.tracks_utilities && !IsPlannable(*prepared.statement))) {
    return nullptr;
  }
  const StatementTotals* const known = prepared.totals.get();
  if (known == nullptr || known->is_dropped() || known->key().role != role ||
      known->key().is_top_level != is_top_level) {
    const sql::Shape shape = sql::ShapeOf(text, QuotingNow(state), {.keeps_comments = true});
    prepared.totals = state.core().statement_statistics->Find(
        {role, state.database_oid(), shape.id, is_top_level}, MendUtf8(shape.text));
  }
  return prepared.totals.get();
}

// For pg_stat_database. Null: such rows are not counted.
std::atomic<uint64_t>* RowCounterOf(const sql::ast::Statement& statement, DatabaseCounts& counts) {
  using Kind = sql::ast::StatementKind;
  switch (statement.kind) {
    case Kind::kSelect:
    case Kind::kFetch:
      return &counts.returned_rows;
    case Kind::kInsert:
      return &counts.inserted_rows;
    case Kind::kUpdate:
    case Kind::kMerge:
      return &counts.updated_rows;
    case Kind::kDelete:
      return &counts.deleted_rows;
    case Kind::kCopy:
      return sql::ast::As<sql::ast::CopyStatement>(statement).from ? &counts.inserted_rows
                                                                   : &counts.returned_rows;
    default:
      return nullptr;
  }
}

// Adds the time in which a routine reads the rows of a statement to that statement.
class TimedRows final : public RowSource {
 public:
  TimedRows(const sys::Clock& clock, std::shared_ptr<StatementTotals> totals, int64_t before_us,
            std::unique_ptr<RowSource> rows)
      : clock_(clock), totals_(std::move(totals)), before_us_(before_us), rows_(std::move(rows)) {}

  Status Next(Chunk* out) override {
    const int64_t start_us = clock_.MonotonicMicros();
    HELIOS_TRY(rows_->Next(out));
    const int64_t duration_us = clock_.MonotonicMicros() - start_us;
    // Rows that it has changed are counted already.
    totals_->CountMore(before_us_, duration_us, affected_rows() > 0 ? 0 : out->row_count());
    before_us_ += duration_us;
    return Status::Ok();
  }
  uint64_t affected_rows() const override { return rows_->affected_rows(); }
  std::shared_ptr<MemoryTracker> memory() const override { return rows_->memory(); }

 private:
  const sys::Clock& clock_;
  const std::shared_ptr<StatementTotals> totals_;  // Shared with the engine's statistics.
  int64_t before_us_;
  const std::unique_ptr<RowSource> rows_;
};

}  // namespace

StatementRun::StatementRun(SessionState& state, PreparedStatement& prepared, std::string_view text,
                           std::string_view trace_parent, std::optional<int64_t> before_us)
    : state_(state),
      outer_(state.run()),
      prepared_(prepared),
      text_(text),
      before_us_(before_us),
      start_unix_us_(state.core().clock.UnixMicros()),
      role_(state.role()) {
  state.set_run(this);
  telemetry::Tracer* const tracer = state.core().options.tracer;
  if (tracer == nullptr || state.is_background() || prepared.statement == nullptr) return;
  const std::optional<telemetry::SpanContext> parent = telemetry::ParseTraceParent(trace_parent);
  context_ = tracer->Sample(parent);
  if (!context_.has_value()) return;
  open_span_id_ = context_->span_id;
  spans_.push_back({.context = *context_,
                    .parent_id = parent.has_value() ? parent->span_id : 0,
                    .name = StatementName(*prepared.statement),
                    .serves_client = true,
                    .start_unix_us = start_unix_us_});
}

StatementRun::~StatementRun() { state_.set_run(outer_); }

int64_t StatementRun::End(const Status& status, uint64_t row_count) {
  // A stale plan has done nothing, and its statement runs again.
  if (prepared_.statement == nullptr || state_.is_background() || status.Is(ErrorCode::kStalePlan))
    return 0;
  const int64_t end_unix_us = std::max(state_.core().clock.UnixMicros(), start_unix_us_);
  const int64_t duration_us = end_unix_us - start_unix_us_;
  if (!status.ok()) {
    AuditError(state_, status);
    if (status.Is(ErrorCode::kDeadlockDetected)) ++state_.counts().deadlocks;
  } else if (StatementTotals* const totals = TotalsOf(state_, prepared_, text_, role_, true)) {
    before_us_.has_value() ? totals->CountMore(*before_us_, duration_us, row_count)
                           : totals->CountRun(duration_us, row_count);
  }
  if (std::atomic<uint64_t>* const rows = RowCounterOf(*prepared_.statement, state_.counts())) {
    rows->fetch_add(row_count, std::memory_order_relaxed);
  }
  const int64_t slow_us = state_.settings().run().slow_statement_us;
  if (slow_us >= 0 && duration_us >= slow_us) NoteSlow(status, duration_us, row_count);
  if (context_.has_value()) EndTrace(status, end_unix_us, row_count);
  return duration_us;
}

void StatementRun::NoteSlow(const Status& status, int64_t duration_us, uint64_t row_count) {
  if (!state_.settings().run().track_activities) return;
  const sql::Shape shape =
      sql::ShapeOf(text_, QuotingNow(state_), {.text_bytes_max = kSlowTextBytesMax});
  const bool keeps_constants =
      text_.size() <= kSlowTextBytesMax && !MayHoldSecret(text_, QuotingNow(state_));
  state_.core().statement_statistics->AddSlow(
      {.process_id = state_.process_id(),
       .key = {role_, state_.database_oid(), shape.id},
       .start_unix_us = start_unix_us_,
       .duration_us = duration_us,
       .row_count = row_count,
       .sqlstate = std::string(status.ok() ? "" : SqlState(status.code())),
       .text = MendUtf8(keeps_constants ? text_ : shape.text)});
}

// The names are OpenTelemetry's for databases. Spans leave the server, so they get no constants,
// and no messages of errors, which may quote rows.
void StatementRun::EndTrace(const Status& status, int64_t end_unix_us, uint64_t row_count) {
  constexpr size_t kTracedTextBytesMax = 2048;
  const sql::Shape shape =
      sql::ShapeOf(text_, QuotingNow(state_), {.text_bytes_max = kTracedTextBytesMax});
  const SessionOptions& client = state_.options();
  telemetry::Span& span = spans_[0];
  span.end_unix_us = end_unix_us;
  span.has_failed = !status.ok();
  span.attributes = {{"db.system.name", "heliosdb"},
                     {"db.namespace", client.database},
                     {"db.operation.name", std::string(span.name)},
                     {"db.query.text", MendUtf8(shape.text)},
                     {"db.response.returned_rows", static_cast<int64_t>(row_count)},
                     {"user.name", client.user},
                     {"heliosdb.pid", int64_t{state_.process_id()}},
                     {"heliosdb.queryid", static_cast<int64_t>(shape.id)}};
  if (!client.client_host.empty())
    span.attributes.emplace_back("client.address", client.client_host);
  if (!status.ok()) {
    span.attributes.emplace_back("db.response.status_code", std::string(SqlState(status.code())));
  }
  state_.core().options.tracer->Add(std::move(spans_));
}

void StatementRun::NoteAudited(std::string event) {
  if (audited_.size() < kAuditedCountMax) audited_.insert(std::move(event));
}

TraceSpan::TraceSpan(SessionState& state, std::string_view name) {
  StatementRun* const run = state.run();
  if (run == nullptr || run->spans_.empty() || run->spans_.size() == kSpanCountMax) return;
  run_ = run;
  index_ = run->spans_.size();
  const telemetry::SpanContext context =
      state.core().options.tracer->ChildOf(run->spans_[0].context);
  run->spans_.push_back({.context = context,
                         .parent_id = std::exchange(run->open_span_id_, context.span_id),
                         .name = name,
                         .start_unix_us = state.core().clock.UnixMicros()});
}

TraceSpan::~TraceSpan() {
  if (run_ == nullptr) return;
  telemetry::Span& span = run_->spans_[index_];
  span.end_unix_us = std::max(run_->state_.core().clock.UnixMicros(), span.start_unix_us);
  run_->open_span_id_ = span.parent_id;
}

std::unique_ptr<RowSource> CountNested(SessionState& state, PreparedStatement& prepared,
                                       int64_t start_unix_us, std::unique_ptr<RowSource> rows) {
  if (prepared.text.empty() ||
      TotalsOf(state, prepared, prepared.text, state.role(), false) == nullptr) {
    return rows;
  }
  const sys::Clock& clock = state.core().clock;
  const int64_t duration_us = std::max<int64_t>(clock.UnixMicros() - start_unix_us, 0);
  prepared.totals->CountRun(duration_us, rows == nullptr ? 0 : rows->affected_rows());
  if (rows == nullptr) return rows;
  return std::make_unique<TimedRows>(clock, prepared.totals, duration_us, std::move(rows));
}

}  // namespace helios::compute
