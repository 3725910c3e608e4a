// The requests of a door.
#include "dialect/tsql/conversation.h"

#include <algorithm>

#include "common/base/bounded_result.h"
#include "common/types/text.h"
#include "dialect/tsql/procedural/internal/interpreter.h"
#include "dialect/tsql/tsql.h"
#include "query/session/program_support.h"
#include "query/sql/ast/dml.h"

namespace helios::tsql {

void ConfigureSession(compute::SessionOptions* options) {
  options->dialect = &sql::TSql();
  options->policy.implicit_end = compute::SessionPolicy::ImplicitEnd::kStatement;
  options->policy.error_scope = compute::SessionPolicy::ErrorScope::kStatement;
  options->policy.results_may_change = true;
  options->policy.readers_define_temporary_tables = true;
  options->settings.emplace_back("TimeZone", "UTC");
}

std::unique_ptr<Conversation> Conversation::Open(SessionHost& host, std::string database,
                                                 std::string home) {
  return std::make_unique<Interpreter>(host, std::move(database), std::move(home));
}

Interpreter::Interpreter(SessionHost& host, std::string database, std::string home)
    : engine_session_(host),
      transactions_(engine_session_, options_,
                    [this](TransactionChange change) { return OnTransaction(change); }),
      database_(std::move(database)),
      home_(std::move(home)) {}

Status Interpreter::OnTransaction(TransactionChange change) {
  if (options_.closes_cursors && change != TransactionChange::kBegin) {
    for (auto& [name, cursor] : cursors_) cursor.rows.reset();
  }
  return Told(sink_->OnTransaction(change));
}

Status Interpreter::Told(Status status) {
  if (!status.ok() && fatal_.ok()) fatal_ = status;
  return status;
}

Status Interpreter::TellDone(Command command, std::optional<uint64_t> row_count, bool has_failed) {
  has_open_result_ = false;
  return Told(sink_->OnDone({.command = command,
                             .row_count = options_.counts_rows ? row_count : std::nullopt,
                             .has_failed = has_failed,
                             .is_in_procedure = frame_->depth > 0}));
}

Result<BatchPtr> Interpreter::Read(std::string_view text, std::string_view parameters,
                                   bool is_procedure) {
  // What a view of `sys` is worth as a text.
  constexpr size_t kKeptBytesMax = 512 << 10, kExpansionBytes = 8 << 10;
  const bool is_kept = text.size() + parameters.size() <= kKeptTextBytesMax;
  std::string key;
  if (is_kept) {
    key = fmt::format("{}:{}{}", is_procedure ? -1 : std::ssize(parameters), parameters, text);
    if (const auto known = batches_.find(key); known != batches_.end()) return known->second;
  }
  // The engine's texts end at a zero byte.
  Result<syntax::Program> program = ComputeBounded({}, [&]() -> Result<syntax::Program> {
    return text.contains('\0') ? syntax::Numbered(102, "A batch cannot hold the character U+0000.")
           : is_procedure      ? syntax::ReadProcedure(text, database_)
                               : syntax::ReadBatch(text, parameters, database_);
  });
  if (!program.ok()) {
    const size_t end = Utf8Offset(text, std::max(program.status().info().position, 1) - 1);
    error_line_ = static_cast<int32_t>(1 + std::ranges::count(text.substr(0, end), '\n'));
    engine_session_.session().LogError(program.status(), text);
    return std::move(program).status();
  }
  auto batch = std::make_shared<const Batch>(std::move(*program));
  if (!is_kept) return batch;
  batch_bytes_ += key.size() + batch->program.expansion_count * kExpansionBytes;
  if (batch_bytes_ > kKeptBytesMax) {
    batches_.clear();
    batch_bytes_ = key.size();
  }
  batches_.emplace(std::move(key), batch);
  return batch;
}

Result<Outcome> Interpreter::Serve(std::string_view text, BatchSink& sink,
                                   const std::function<Result<Flow>(Outcome*)>& request) {
  static const auto nothing = std::make_shared<const Batch>(syntax::Program());
  run_.emplace(engine_session_.session(), text);
  Frame client(nothing, nullptr);
  frame_ = &client;
  sink_ = &sink;
  fatal_ = Status::Ok();
  has_failed_ = has_open_result_ = false;
  bulk_.reset();
  Outcome outcome;
  Result<Flow> flow = request(&outcome);
  frame_ = &client;
  if (!flow.ok()) flow = Fail(flow.status());
  if (flow.ok() && transactions_.is_doomed()) {
    flow = Raise({3998, 16, 1,
                  "Uncommittable transaction is detected at the end of the batch. "
                  "The transaction is rolled back."},
                 Reach::kTransaction);
  }
  if (!flow.ok()) {
    // The request has its own error already.
    static_cast<void>(transactions_.CatchUp().ok());
    const bool rolls_back = options_.aborts_transaction || transactions_.is_doomed();
    if (rolls_back && transactions_.count() > 0) static_cast<void>(transactions_.Rollback().ok());
  }
  run_.reset();
  frame_ = nullptr;
  if (!flow.ok()) return std::move(flow).status();
  outcome.has_failed = has_failed_;
  return outcome;
}

Result<Outcome> Interpreter::RunBatch(std::string_view text, BatchSink& sink) {
  return Serve(text, sink, [&](Outcome*) -> Result<Flow> {
    HELIOS_TRY(BatchPtr batch, Read(text, ""));
    Frame frame(std::move(batch), nullptr);
    frame.identity = batch_identity_;
    frame_ = &frame;
    Result<Flow> flow = Run(frame);
    batch_identity_ = frame.identity;
    Leave(frame);
    return flow;
  });
}

Result<Outcome> Interpreter::CallProcedure(std::string_view name, std::span<Argument> arguments,
                                           BatchSink& sink) {
  return Serve(name, sink,
               [&](Outcome* outcome) { return Call(name, arguments, &outcome->return_code); });
}

Result<BatchPtr> Interpreter::Prepare(std::string_view text, std::string_view parameters,
                                      BatchSink& sink) {
  BatchPtr batch;
  HELIOS_TRY(Serve(text, sink, [&](Outcome*) -> Result<Flow> {
    HELIOS_TRY(batch, Read(text, parameters));
    return Flow::kOn;
  }));
  return batch;
}

Result<Outcome> Interpreter::Execute(const BatchPtr& batch, std::span<Argument> arguments,
                                     BatchSink& sink) {
  return Serve(batch->program.text, sink,
               [&](Outcome* outcome) { return Enter(batch, arguments, &outcome->return_code); });
}

Result<std::vector<Column>> Interpreter::Describe(const BatchPtr& batch) {
  Frame frame(batch, nullptr);
  std::vector<Column> columns;
  for (const syntax::Step& step : batch->program.steps) {
    const auto* const run = std::get_if<syntax::RunStep>(&step.action);
    if (run == nullptr) continue;
    frame.step = &step;
    frame_ = &frame;
    Row parameters;
    const Result<compute::PreparedPtr> prepared = PrepareSql(run->sql, &parameters);
    frame_ = nullptr;
    if (!prepared.ok()) return prepared.status();
    const auto& fields = (*prepared)->description.fields;
    if (fields.has_value()) columns = ColumnsOf(*fields, run->sql.statement.get());
    HELIOS_TRY(engine_session_.EndStatement());
    if (!columns.empty()) break;
  }
  return columns;
}

// Each statement has many rows, as parameters.
Status Interpreter::InsertRows(const Bulk& bulk, RowSource& rows, uint64_t* count) {
  constexpr size_t kValuesMax = 4000, kBytesMax = 4 << 20;
  for (bool has_more = true; has_more;) {
    auto insert = std::make_unique<ast::InsertStatement>();
    insert->relation = bulk.step.table;
    if (bulk.step.gives_identities) insert->overriding = ast::Overriding::kSystem;
    for (const std::string& name : bulk.step.columns) insert->columns.push_back({.name = name});
    insert->source = std::make_unique<ast::SelectStatement>();
    Row parameters, row;
    std::vector<Oid> types;
    for (size_t values = 0, bytes = 0; values < kValuesMax && bytes < kBytesMax;
         values += row.size()) {
      row.clear();
      const Result<bool> next = rows.Next(&row);
      if (!next.ok()) return Told(next.status());
      has_more = *next;
      if (!has_more) break;
      ast::ExprList& items = insert->source->values.emplace_back();
      for (Value& value : row) {
        if (value.is_null()) {
          items.push_back(bulk.step.keeps_nulls ? ast::ExprPtr(std::make_unique<ast::Constant>())
                                                : std::make_unique<ast::Default>());
          continue;
        }
        if (value.physical() == PhysicalType::kVarlen) bytes += value.bytes().size();
        types.push_back(parameters.emplace_back(std::move(value)).type().oid);
        auto parameter = std::make_unique<ast::Parameter>();
        parameter->number = static_cast<int>(types.size());
        items.push_back(std::move(parameter));
      }
    }
    if (insert->source->values.empty()) break;
    *count += insert->source->values.size();
    const compute::OwnershipChain chain(engine_session_.session(), frame_->chain_owner);
    HELIOS_TRY(const compute::PreparedPtr prepared,
               engine_session_.session().Prepare(std::move(insert),
                                                 "INSERT BULK " + bulk.step.table.name, types));
    RowSink nothing;
    HELIOS_TRY(engine_session_.Run(prepared, std::move(parameters), nothing));
  }
  return Status::Ok();
}

Result<Interpreter::Flow> Interpreter::InsertAll(const Bulk& bulk, RowSource& rows) {
  HELIOS_TRY(transactions_.BeforeStatement());
  const bool is_inside = transactions_.count() > 0;
  HELIOS_TRY(engine_session_.Execute(is_inside ? "SAVEPOINT \"(bulk)\"" : "BEGIN"));
  uint64_t count = 0;
  if (Status status = InsertRows(bulk, rows, &count); !status.ok()) {
    // The engine may have rolled back more than that already.
    static_cast<void>(
        engine_session_.Execute(is_inside ? "ROLLBACK TO \"(bulk)\"" : "ROLLBACK").ok());
    return status;
  }
  HELIOS_TRY(engine_session_.Execute(is_inside ? "RELEASE \"(bulk)\"" : "COMMIT"));
  row_count_ = count;
  // A bulk load belongs to no step. Its client needs the count whatever NOCOUNT says.
  HELIOS_TRY(frame_->step == nullptr
                 ? Told(sink_->OnDone({.command = Command::kInsert, .row_count = count}))
                 : TellDone(Command::kInsert, count));
  return Flow::kOn;
}

Result<Outcome> Interpreter::InsertBulk(RowSource& rows, BatchSink& sink) {
  HELIOS_CHECK(bulk_.has_value());
  const Bulk bulk = *bulk_;
  return Serve("INSERT BULK", sink, [&](Outcome*) { return InsertAll(bulk, rows); });
}

}  // namespace helios::tsql
