// The flow of a batch, its errors, and the steps that need no table.
#include <algorithm>

#include "common/base/ascii.h"
#include "common/types/datetime/datetime.h"
#include "common/types/numeric/numeric.h"
#include "dialect/tsql/functions/kernels/conversions.h"
#include "dialect/tsql/procedural/internal/interpreter.h"
#include "dialect/tsql/procedural/internal/objects.h"

namespace helios::tsql {

namespace {

constexpr int32_t kUsersError = 50000;

Value IdentityValue(std::optional<int64_t> identity) {
  const SqlType type{type_oid::kNumeric};
  return identity.has_value() ? Value::Bytes(type, Numeric::FromInt64(*identity).Encode())
                              : Value::Null(type);
}

// 0 for NULL.
Result<int32_t> NumberIn(const Value& value) {
  HELIOS_TRY(const Value number, expr::ConvertAsTSql(value, {type_oid::kInt4}));
  return number.is_null() ? 0 : number.As<int32_t>();
}

Value PartOfError(const std::string& name, const Message* error) {
  const bool is_text = name == "@@error_message" || name == "@@error_procedure";
  if (error == nullptr || (name == "@@error_procedure" && error->procedure.empty())) {
    return Value::Null({is_text ? type_oid::kText : type_oid::kInt4});
  }
  if (is_text) return Value::Text(name == "@@error_message" ? error->text : error->procedure);
  return Value::Int4(name == "@@error_number"     ? error->number
                     : name == "@@error_line"     ? error->line
                     : name == "@@error_severity" ? error->severity
                                                  : error->state);
}

// @@OPTIONS
int32_t BitsOf(const Options& options) {
  constexpr int32_t kAlways = 8 | 16 | 32 | 64 | 256 | 1024 | 4096;
  return kAlways | (options.begins_transactions ? 2 : 0) | (options.counts_rows ? 0 : 512) |
         (options.closes_cursors ? 4 : 0) | (options.aborts_transaction ? 16384 : 0);
}

}  // namespace

Frame::Frame(BatchPtr batch_in, Frame* caller_in)
    : batch(std::move(batch_in)),
      caller(caller_in),
      depth(caller == nullptr ? 0 : caller->depth + 1) {
  for (const auto& [name, type] : program().variables) {
    variables.emplace(name, Value::Null(syntax::StoredType(type)));
  }
}

Status Frame::Set(const std::string& variable, const Value& value) {
  const DataType& type = program().variables.at(variable);
  int32_t bits = type.kind == TypeKind::kTinyInt  ? expr::kTSqlToTinyInt
                 : type.kind == TypeKind::kBinary ? expr::kTSqlPads
                                                  : 0;
  if (type.is_text()) bits |= type.is_national() ? expr::kTSqlUtf16 : expr::kTSqlCodePage;
  if (type.length > 0) bits |= type.length << expr::kTSqlBinaryLengthShift;
  if (value.type() == SqlType{type_oid::kTimestamp, 3}) bits |= expr::kTSqlFromDateTime;
  HELIOS_TRY(Value converted, expr::ConvertAsTSql(value, syntax::StoredType(type), bits));
  converted.SetType(syntax::StoredType(type));
  Value& held = variables[variable];
  variable_bytes += compute::BytesOfRow({&converted, 1}) - compute::BytesOfRow({&held, 1});
  held = std::move(converted);
  return Status::Ok();
}

size_t Interpreter::HeldBytes() const {
  size_t bytes = 0;
  for (const Frame* frame = frame_; frame != nullptr; frame = frame->caller)
    bytes += frame->variable_bytes;
  for (const auto& [name, cursor] : cursors_) {
    bytes +=
        compute::BytesOfRow(cursor.parameters) + (cursor.rows.has_value() ? cursor.row_bytes : 0);
  }
  return bytes;
}

Result<Interpreter::Flow> Interpreter::Run(Frame& frame) {
  const std::vector<syntax::Step>& steps = frame.program().steps;
  while (frame.next < steps.size()) {
    if (engine_session_.host().IsInterrupted()) {
      return Told(
          Error(ErrorCode::kQueryCanceled).Message("canceling statement due to user request"));
    }
    if (const Status canceled = run_->CheckCanceled(); !canceled.ok()) return Fail(canceled);
    frame.step = &steps[frame.next++];
    Result<Flow> flow =
        frame.step->into.has_value()
            ? InsertResults(*frame.step)
            : std::visit([this](const auto& action) { return Do(action); }, frame.step->action);
    if (flow.ok() && *flow == Flow::kOn) {
      if (const Status held = run_->Hold(HeldBytes()); !held.ok()) return Abandon(held);
    }
    if (!flow.ok()) flow = Fail(flow.status());
    if (!flow.ok()) return flow;
    if (*flow == Flow::kThrow && catcher_ == &frame) {
      frame.next = frame.step->handler;
      frame.caught[frame.next] = thrown_;
    } else if (*flow != Flow::kOn) {
      return flow;
    }
  }
  return Flow::kReturn;
}

// --- errors

Result<Interpreter::Flow> Interpreter::Fail(const Status& error) {
  const bool is_canceled =
      error.Is(ErrorCode::kQueryCanceled) && engine_session_.host().IsInterrupted();
  if (is_canceled || error.Is(ErrorCode::kAdminShutdown)) return Told(error);
  HELIOS_TRY(Status(fatal_));
  if (const Status canceled = run_->CheckCanceled(); !canceled.ok()) return Abandon(canceled);
  Message message = MessageOf(error);
  message.line = std::exchange(error_line_, 0);
  // A text that cannot be read ends the EXEC that has it, as a procedure that fails does.
  const Reach reach = message.line > 0 ? Reach::kStatement : ReachOf(message.number);
  return Raise(std::move(message), reach);
}

Result<Interpreter::Flow> Interpreter::Abandon(const Status& error) {
  for (Frame* frame = frame_; frame != nullptr; frame = frame->caller) frame->is_abandoned = true;
  return Raise(MessageOf(error), Reach::kBatch);
}

Result<Interpreter::Flow> Interpreter::Raise(Message message, Reach reach) {
  if (message.line == 0) {
    message.line = frame_ != nullptr && frame_->step != nullptr ? frame_->step->line : 1;
    if (frame_ != nullptr) message.procedure = frame_->program().procedure;
  }
  error_number_ = message.number;
  row_count_ = 0;
  HELIOS_TRY(transactions_.CatchUp());
  if (options_.aborts_transaction && reach != Reach::kNothing) {
    if (reach != Reach::kScope) reach = Reach::kTransaction;
    transactions_.Doom();
  }
  catcher_ = reach == Reach::kScope && frame_ != nullptr ? frame_->caller : frame_;
  while (catcher_ != nullptr && (catcher_->step == nullptr || catcher_->is_abandoned ||
                                 catcher_->step->handler == syntax::Step::kNone)) {
    catcher_ = catcher_->caller;
  }
  if (catcher_ != nullptr) {
    if (reach == Reach::kTransaction) transactions_.Doom();
    if (has_open_result_) HELIOS_TRY(TellDone(Command::kSelect, 0));
    thrown_ = std::move(message);
    return Flow::kThrow;
  }
  has_failed_ = true;
  HELIOS_TRY(Told(sink_->OnMessage(message)));
  const bool ends_all =
      reach == Reach::kTransaction || (options_.aborts_transaction && reach == Reach::kScope);
  if (ends_all && transactions_.count() > 0) HELIOS_TRY(transactions_.Rollback());
  HELIOS_TRY(TellDone(Command::kOther, std::nullopt, /*has_failed=*/true));
  if (ends_all || reach == Reach::kBatch) return Flow::kLeaveBatch;
  return reach == Reach::kScope ? Flow::kLeaveScope : Flow::kOn;
}

const Message* Interpreter::CaughtError() const {
  for (const Frame* frame = frame_; frame != nullptr; frame = frame->caller) {
    if (frame->step == nullptr) continue;
    const auto found = frame->caught.find(frame->step->in_catch);
    if (found != frame->caught.end()) return &found->second;
  }
  return nullptr;
}

Result<Interpreter::Flow> Interpreter::RaiseOwn(const Row& values, bool throws) {
  constexpr int32_t kSeverityMax = 18;
  HELIOS_TRY(const Value text, expr::ConvertAsTSql(values[throws ? 1 : 0], {type_oid::kText}));
  HELIOS_TRY(const int32_t level, NumberIn(values[throws ? 0 : 1]));
  HELIOS_TRY(const int32_t state, NumberIn(values[2]));
  Message message{kUsersError,  16, static_cast<uint8_t>(state < 0 ? 1 : state),
                  TextIn(text), "", 0};
  if (throws) {
    if (level < kUsersError) return syntax::Numbered(35100, "THROW takes numbers from 50000 on.");
    message.number = level;
    return Raise(std::move(message), Reach::kBatch);
  }
  if (values[0].type().oid == type_oid::kInt4) {
    return syntax::Numbered(18054, fmt::format("There is no message number {}.", message.text));
  }
  if (level > kSeverityMax) return syntax::Numbered(2754, "A severity above 18 is not supported.");
  message.severity = static_cast<uint8_t>(level < 0 ? 16 : level);
  HELIOS_TRY(message.text, FormatMessage(message.text, std::span(values).subspan(3)));
  if (message.is_error()) return Raise(std::move(message), Reach::kNothing);
  message.line = frame_->step->line;
  HELIOS_TRY(Told(sink_->OnMessage(message)));
  return Flow::kOn;
}

// --- values

Value Interpreter::ValueOf(const std::string& parameter) const {
  if (parameter.starts_with('#')) return (*frame_->row)[std::stoul(parameter.substr(1)) - 1];
  if (!parameter.starts_with("@@")) return frame_->variables.at(parameter);
  if (parameter.starts_with("@@error_")) return PartOfError(parameter, CaughtError());
  if (parameter == "@@identity") return IdentityValue(identity_);
  if (parameter == "@@scope_identity") return IdentityValue(frame_->identity);
  if (parameter == "@@rowcount_big") return Value::Int8(static_cast<int64_t>(row_count_));
  const std::pair<std::string_view, int32_t> numbers[] = {
      {"@@rowcount", static_cast<int32_t>(std::min<uint64_t>(row_count_, INT32_MAX))},
      {"@@trancount", transactions_.count()},
      {"@@error", error_number_},
      {"@@fetch_status", fetch_status_},
      {"@@nestlevel", frame_->depth},
      {"@@datefirst", options_.date_first},
      {"@@lock_timeout", options_.lock_timeout_ms},
      {"@@textsize", options_.text_bytes_max},
      {"@@options", BitsOf(options_)},
      {"@@isolation", options_.isolation},
      {"@@xact_state", transactions_.is_doomed() ? -1 : std::min(transactions_.count(), 1)},
  };
  const auto* const found =
      std::ranges::find(numbers, parameter, &std::pair<std::string_view, int32_t>::first);
  HELIOS_CHECK(found != std::end(numbers));
  return Value::Int4(found->second);
}

// --- steps

Result<Interpreter::Flow> Interpreter::Do(const syntax::JumpStep& step) {
  // After an error in the condition, neither branch is right.
  const size_t behind = std::exchange(frame_->next, step.target);
  if (step.unless.statement == nullptr) return Flow::kOn;
  Result<Row> row = Evaluate(step.unless);
  if (!row.ok()) {
    HELIOS_TRY(const Flow flow, Fail(row.status()));
    return flow == Flow::kOn ? Flow::kLeaveScope : flow;
  }
  const Value& holds = row->front();
  if (holds.type().oid != type_oid::kBool) {
    return syntax::Numbered(
        4145, "An expression of non-boolean type stands where a condition is expected.");
  }
  if (!holds.is_null() && holds.As<uint8_t>() != 0) frame_->next = behind;
  row_count_ = error_number_ = 0;
  return Flow::kOn;
}

Result<Interpreter::Flow> Interpreter::Do(const syntax::ValueStep& step) {
  using Kind = syntax::ValueStep::Kind;
  if (step.sql.statement == nullptr) {
    if (step.kind == Kind::kReturn) return Flow::kReturn;
    const Message* const caught = CaughtError();
    if (caught == nullptr) return syntax::Numbered(10704, "No error has been caught.");
    return Raise(*caught, Reach::kBatch);
  }
  HELIOS_TRY(const Row values, Evaluate(step.sql));
  row_count_ = error_number_ = 0;
  if (step.kind == Kind::kThrow || step.kind == Kind::kRaiseError) {
    return RaiseOwn(values, step.kind == Kind::kThrow);
  }
  if (step.kind == Kind::kReturn) {
    HELIOS_TRY(frame_->return_code, NumberIn(values[0]));
    return Flow::kReturn;
  }
  if (step.kind == Kind::kWait) {
    HELIOS_TRY(const Value delay, expr::ConvertAsTSql(values[0], {type_oid::kTime}));
    const int64_t delay_us = delay.is_null() ? 0 : delay.As<int64_t>();
    HELIOS_TRY(engine_session_.Execute(fmt::format("SELECT pg_catalog.pg_sleep({}e-6)", delay_us)));
    return Flow::kOn;
  }
  HELIOS_TRY(const Value text, expr::ConvertAsTSql(values[0], {type_oid::kText}));
  if (step.kind == Kind::kPrint) {
    HELIOS_TRY(Told(sink_->OnMessage({.text = TextIn(text), .line = frame_->step->line})));
    return Flow::kOn;
  }
  HELIOS_TRY(const BatchPtr batch, Read(TextIn(text), ""));
  std::optional<int32_t> code;
  HELIOS_TRY(const Flow flow, Enter(batch, {}, &code));
  if (frame_->depth == 0 && flow != Flow::kThrow) HELIOS_TRY(Told(sink_->OnProcedureEnd(code)));
  return flow;
}

Result<Interpreter::Flow> Interpreter::Do(const syntax::TransactionStep& step) {
  using Kind = syntax::TransactionStep::Kind;
  std::string name = step.name;
  if (const auto variable = frame_->variables.find(AsciiLower(name));
      variable != frame_->variables.end()) {
    HELIOS_TRY(const Value text, expr::ConvertAsTSql(variable->second, {type_oid::kText}));
    name = TextIn(text);
  }
  if (step.kind == Kind::kBegin) HELIOS_TRY(transactions_.BeforeStatement());
  HELIOS_TRY(step.kind == Kind::kBegin      ? transactions_.Begin(name)
             : step.kind == Kind::kCommit   ? transactions_.Commit()
             : step.kind == Kind::kRollback ? transactions_.Rollback(name)
                                            : transactions_.Save(name));
  row_count_ = error_number_ = 0;
  return Flow::kOn;
}

Status Interpreter::Use(const std::string& database) {
  HELIOS_TRY(std::string stored, FindDatabase(engine_session_, database));
  if (stored.empty() && EqualsIgnoringCase(database, "master")) stored = home_;
  if (stored.empty()) {
    return syntax::Numbered(911, fmt::format("Database '{}' does not exist.", database));
  }
  const std::string old = database_;
  if (stored != old) {
    // Some drivers keep a transaction open at all times. One that has done nothing can move along.
    const int open_count = transactions_.count();
    std::vector<Row> writes;
    RowSink sink(Collect(&writes));
    HELIOS_TRY(engine_session_.session().ExecuteSimple(
        "SELECT pg_catalog.txid_current_if_assigned()", sink));
    if (!writes[0][0].is_null() || frame_->depth > 0) {
      return Error(ErrorCode::kFeatureNotSupported)
          .Message(
              "USE of another database is not supported in a procedure, or behind a write that "
              "is not committed");
    }
    plans_.clear();
    run_.reset();
    const Status replaced = engine_session_.host().ReplaceSession(stored);
    run_.emplace(engine_session_.session(), TextOfStep());
    HELIOS_TRY(replaced);
    database_ = stored;
    batches_.clear();
    transactions_.ForgetSession();
    HELIOS_TRY(transactions_.ApplyOptions());
    if (open_count > 0) HELIOS_TRY(engine_session_.Execute("BEGIN"));
  }
  return Told(sink_->OnDatabase(old, database_));
}

Result<Interpreter::Flow> Interpreter::Do(const syntax::OptionStep& step) {
  using Option = syntax::OptionStep::Option;
  const bool is_on = step.value != 0;
  const auto number = static_cast<int32_t>(std::clamp<int64_t>(step.value, -1, INT32_MAX));
  if (step.option == Option::kNoCount) options_.counts_rows = !is_on;
  if (step.option == Option::kAbortsTransaction) options_.aborts_transaction = is_on;
  if (step.option == Option::kImplicitTransactions) options_.begins_transactions = is_on;
  if (step.option == Option::kFormatOnly) options_.is_format_only = is_on;
  if (step.option == Option::kClosesCursors) options_.closes_cursors = is_on;
  if (step.option == Option::kRowLimit) options_.row_limit = number;
  // 0 stands for SQL Server's default.
  if (step.option == Option::kTextSize) options_.text_bytes_max = is_on ? number : 4096;
  if (step.option == Option::kDateFirst) options_.date_first = number;
  if (step.option == Option::kLockTimeout) options_.lock_timeout_ms = number;
  if (step.option == Option::kIsolation) options_.isolation = number;
  if (step.option == Option::kDatabase) HELIOS_TRY(Use(step.name.name));
  if (step.option == Option::kIdentityInsert) {
    HELIOS_TRY(const StoredTable table, FindTable(engine_session_, step.name));
    if (std::ranges::none_of(table.columns, &StoredColumn::is_identity)) {
      return syntax::Numbered(
          8106, fmt::format("Table '{}' does not have the identity property.", table.name));
    }
    if (is_on || options_.identity_insert == table.name)
      options_.identity_insert = is_on ? table.name : "";
  }
  HELIOS_TRY(const bool is_applied, transactions_.ApplyOptions());
  if (!is_applied) {
    HELIOS_TRY(Told(
        sink_->OnMessage({.text = "The isolation level holds from the next transaction on."})));
  }
  row_count_ = error_number_ = 0;
  return Flow::kOn;
}

}  // namespace helios::tsql
