#include "tools/console/internal/statement_work.h"

#include <algorithm>

#include "query/sql/dialect.h"

namespace helios::protocol::console {
namespace {

using Kind = sql::ast::StatementKind;

constexpr size_t kDocumentBytesMax = 4 << 20;  // Of a plan, or of one answer of an estimate.

Status RunText(const Order& order, gateway::QueryRun& run, TranscriptWriter& writer) {
  return run.ExecuteInto(order.text, {}, writer);
}

// The text is parsed by itself first. Behind EXPLAIN, it could otherwise bring options of its own.
Result<Kind> KindToExplain(const Order& order) {
  HELIOS_TRY(const sql::ast::StatementPtr statement,
             sql::PostgreSql().ReadOnlyStatement(order.text, {}));
  if (statement == nullptr) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("a plan is of exactly one statement")
        .Hint("Select the statement in the editor.");
  }
  constexpr Kind kPlanned[] = {Kind::kSelect, Kind::kInsert, Kind::kUpdate, Kind::kDelete,
                               Kind::kMerge};
  if (std::ranges::count(kPlanned, statement->kind) > 0) return statement->kind;
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("only SELECT, INSERT, UPDATE, DELETE and MERGE have a plan");
}

Status ExplainBehind(std::string_view prefix, const Order& order, gateway::QueryRun& run,
                     TranscriptWriter& writer) {
  Status status = run.ExecuteInto(std::string(prefix) + order.text, {&order.parameters, 1}, writer);
  if (!status.ok()) {
    int& position = status.mutable_info().position;
    position = std::max(0, position - static_cast<int>(prefix.size()));
  }
  return status;
}

Status PlanText(const Order& order, gateway::QueryRun& run, TranscriptWriter& writer) {
  HELIOS_TRY(KindToExplain(order));
  return ExplainBehind("EXPLAIN (FORMAT JSON) ", order, run, writer);
}

Status RefuseWriter() {
  return Error(ErrorCode::kReadOnlySqlTransaction)
      .Message("a statement that writes is not run to explain it")
      .Hint("Ask for its plan, which shows the estimates.");
}

Status MeasureText(const Order& order, gateway::QueryRun& run, TranscriptWriter& writer) {
  HELIOS_TRY(const Kind kind, KindToExplain(order));
  if (kind != Kind::kSelect) return RefuseWriter();
  // A query may still write, in a WITH or in a function.
  const bool is_idle = run.session().transaction_status() == compute::TransactionStatus::kIdle;
  HELIOS_TRY(run.ExecutePostgreSql(is_idle ? "BEGIN" : "SAVEPOINT helios_measure"));
  Status status = run.ExecutePostgreSql("SET LOCAL transaction_read_only = on").status();
  if (status.ok()) status = ExplainBehind("EXPLAIN (ANALYZE, FORMAT JSON) ", order, run, writer);
  HELIOS_TRY(run.ExecutePostgreSql(is_idle ? "ROLLBACK" : "ROLLBACK TO helios_measure"));
  if (!is_idle) HELIOS_TRY(run.ExecutePostgreSql("RELEASE helios_measure"));
  return status.Is(ErrorCode::kReadOnlySqlTransaction) ? RefuseWriter() : status;
}

Status EstimateText(const Order& order, gateway::QueryRun& run, TranscriptWriter& writer) {
  const gateway::Parameters parameters = {{.type = type_oid::kText, .text = order.text}};
  return run.ExecuteInto(
      "SELECT share_read, is_exact, elapsed_ms, result FROM pg_catalog.helios_estimate($1)",
      {&parameters, 1}, writer);
}

struct Mode {
  std::string_view name;
  Status (*work)(const Order& order, gateway::QueryRun& run, TranscriptWriter& writer);
  TranscriptWriter::Limits limits;
  bool takes_parameters = false;
};
constexpr TranscriptWriter::Limits kPlanLimits{.row_count_max = SIZE_MAX,
                                               .value_bytes_max = kDocumentBytesMax};
constexpr Mode kModes[] = {
    {"run", RunText, {}},
    {"plan", PlanText, kPlanLimits, true},
    {"measure", MeasureText, kPlanLimits, true},
    {"estimate",
     EstimateText,
     {.row_count_max = SIZE_MAX, .value_bytes_max = kDocumentBytesMax, .keeps_newest = true}},
};

}  // namespace

Result<gateway::Work> MakeWork(Order order, gateway::QueryTable& queries,
                               std::shared_ptr<Transcript> transcript) {
  const Mode* const mode = std::ranges::find(kModes, order.mode, &Mode::name);
  if (mode == std::end(kModes)) {
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("the mode must be run, plan, measure or estimate");
  }
  if (!mode->takes_parameters && !order.parameters.empty()) {
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("the mode {} takes no parameters", mode->name);
  }
  return gateway::Work([mode, order = std::move(order), &queries,
                        transcript = std::move(transcript)](gateway::QueryRun& run) {
    transcript->Add(fmt::format(R"({{"pid":{}}})", run.session().process_id()));
    const int64_t start_us = sys::SystemClock().MonotonicMicros();
    TranscriptWriter writer(run, queries, *transcript, mode->limits);
    Status status = mode->work(order, run, writer);
    transcript->Add(fmt::format(R"({{"transaction":"{}","elapsed_us":{}}})",
                                static_cast<char>(run.session().transaction_status()),
                                sys::SystemClock().MonotonicMicros() - start_us));
    return status;
  });
}

}  // namespace helios::protocol::console
