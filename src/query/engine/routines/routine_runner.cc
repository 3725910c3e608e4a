#include "query/engine/routines/routine_runner.h"

#include <algorithm>
#include <functional>
#include <optional>
#include <utility>

#include "common/base/stack.h"
#include "common/catalog/event_trigger.h"
#include "query/ddl/triggers/built_in_triggers.h"
#include "query/engine/routines/estimates.h"
#include "query/engine/routines/pl_host.h"
#include "query/engine/routines/program_scope.h"
#include "query/engine/session_impl.h"
#include "query/session/acting_as.h"
#include "query/session/settings/routine_settings.h"
#include "query/session/transactions/savepoints.h"

namespace helios::compute {

namespace {

// Bodies that a session keeps. With more, it begins anew.
constexpr size_t kKnownMax = 4096;

// Rows that a function has given, from where they are kept.
class KeptSet : public expr::TableFunctionState {
 public:
  explicit KeptSet(std::shared_ptr<KeptRows> rows) : rows_(std::move(rows)) {}
  Status Next(Chunk* out) override {
    *out = Chunk();
    return rows_->rows().Read(&cursor_, out);
  }

 private:
  std::shared_ptr<KeptRows> rows_;  // Shared with nobody: KeptRows come so.
  exec::ChunkBuffer::Cursor cursor_;
};

std::vector<Value> ValuesOf(std::span<const Vector* const> arguments, size_t row) {
  std::vector<Value> values;
  values.reserve(arguments.size());
  for (const Vector* argument : arguments) {
    values.push_back(Value::FromVector(*argument, row));
    values.back().SetType(argument->type());
  }
  return values;
}

}  // namespace

RoutineRunner::RoutineRunner(SessionImpl& session)
    : session_(session), pl_host_(std::make_unique<PlHost>(session)) {}

RoutineRunner::~RoutineRunner() = default;

RoutineShape ShapeOf(sql::RoutinePtr function, std::vector<SqlType> arguments, SqlType result) {
  RoutineShape shape{std::move(function), std::move(arguments), result, {}, kInvalidOid};
  if (!shape.function->fields.empty()) {
    shape.columns = shape.function->fields;
  } else if (result.oid != type_oid::kVoid) {
    shape.columns = {{shape.routine().name, result}};
  }
  return shape;
}

Result<sql::RoutinePtr> RoutineRunner::Find(Oid oid) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = session_.catalog().Current();
  const catalog::Routine* routine = snapshot->FindRoutine(oid);
  if (routine != nullptr) return sql::FunctionOf(*routine, snapshot);
  return Error(ErrorCode::kUndefinedFunction).Message("function with OID {} does not exist", oid);
}

Result<std::unique_ptr<RoutineBody>> RoutineRunner::MakeBody(RoutineShape shape) {
  const bool is_sql = shape.routine().language == "sql";
  return is_sql ? MakeSqlBody(session_, std::move(shape)) : MakePlBody(session_, std::move(shape));
}

Result<std::shared_ptr<RoutineBody>> RoutineRunner::BodyOf(RoutineShape shape) {
  std::vector<Known>& known = known_[shape.routine().oid];
  // Of a routine that was replaced, nothing is good any more.
  if (!known.empty() && known[0].shape.function->record != shape.function->record) known.clear();
  const auto same = [&shape](const Known& one) {
    return one.shape.result == shape.result && one.shape.arguments == shape.arguments &&
           one.shape.collation == shape.collation;
  };
  const auto found = std::ranges::find_if(known, same);
  if (found != known.end()) return found->body;
  HELIOS_TRY(std::shared_ptr<RoutineBody> body, MakeBody(shape));
  if (++known_count_ > kKnownMax) {
    known_.clear();
    known_count_ = 1;
  }
  known_[shape.routine().oid].push_back({std::move(shape), body});
  return body;
}

Status RoutineRunner::Check(Oid oid) {
  HELIOS_TRY(sql::RoutinePtr function, Find(oid));
  const catalog::Routine& routine = function->routine();
  std::vector<SqlType> types;
  bool is_open = false;  // Polymorphic: the types are those of each call.
  for (const Oid type : routine.InputTypes()) {
    const TypeInfo* info = FindType(type);
    is_open |= info != nullptr && info->is_pseudo;
    types.push_back({type, -1});
  }
  const SqlType result = routine.result;
  RoutineShape shape = ShapeOf(std::move(function), std::move(types), result);
  if (shape.routine().language != "sql") return CheckPlBody(session_, shape);
  return is_open ? MakeSqlBody(session_, std::move(shape)).status() : CheckSqlBody(session_, shape);
}

Status RoutineRunner::Within(const catalog::Routine& routine, RoutineBody& body, RoutineFrame frame,
                             const std::function<Status()>& run) {
  HELIOS_TRY(CheckStack());
  frame.is_read_only = routine.volatility != 'v';
  frame.dialect = body.dialect;
  frame.modes = body.modes;
  frame.caller_role = session_.state().role();
  const Frames::RoutineScope running(session_.state().frames(), frame);
  std::optional<ProgramScope> program;
  if (body.dialect != nullptr) program.emplace(session_.catalog(), routine, &body.in_own_schema);
  std::optional<ActingAs> owner;
  if (routine.security_definer) {
    owner.emplace(session_.state(), routine.owner, ActingAs::Kind::kDefiner);
  }
  const RoutineSettings settings(session_.catalog(), routine, &body.settings);
  HELIOS_TRY(settings.status());
  const exec::TransitionCall* const outer = std::exchange(transitions_, nullptr);
  Status status = run();
  transitions_ = outer;
  return status;
}

Status RoutineRunner::CallFunction(expr::FunctionCall& call,
                                   std::span<const Vector* const> arguments, size_t row,
                                   Vector* out, size_t out_row) {
  if (call.function->oid < kFirstUserOid) {
    if (const SetFunction built_in =
            session_.state().core().options.library->FindSetFunction(call.function->oid)) {
      HELIOS_TRY(const auto rows, StartBuiltInSet(built_in, call.context, ValuesOf(arguments, row),
                                                  {&call.result_type, 1}));
      Chunk only;
      only.AddColumn(Vector(call.result_type, out->physical()));
      HELIOS_TRY(rows->Next(&only));
      out->CopyFrom(out_row, only.column(0), 0);
      return Status::Ok();
    }
  }
  HELIOS_TRY(sql::RoutinePtr function, Find(call.function->oid));
  const sql::RoutinePtr kept = function;
  if (call.result_type.oid == type_oid::kTrigger ||
      call.result_type.oid == catalog::kEventTriggerType) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("trigger functions can only be called as triggers");
  }
  std::vector<Value> values = ValuesOf(arguments, row);
  RoutineShape shape =
      ShapeOf(std::move(function), {call.argument_types.begin(), call.argument_types.end()},
              call.result_type);
  if (call.site != nullptr && call.site->kind == expr::ExprKind::kFunction) {
    shape.collation = expr::As<expr::FunctionExpr>(*call.site).collation;
    // There, output arguments of polymorphic types have actual ones.
    const sql::RoutineFunction* called = sql::RoutineOf(*call.site);
    if (called != nullptr && !called->fields.empty()) shape.columns = called->fields;
  }
  HELIOS_TRY(const std::shared_ptr<RoutineBody> body, BodyOf(std::move(shape)));
  return Within(kept->routine(), *body, {.memory = call.context.memory}, [&]() -> Status {
    HELIOS_TRY(Value value, body->Call(values));
    // An SQL function without a result gives NULL.
    if (call.result_type.oid == type_oid::kVoid && kept->routine().language != "sql") {
      value = Value::Fixed<int32_t>({type_oid::kVoid}, 0);
    }
    value.Store(out, out_row);
    return Status::Ok();
  });
}

bool RoutineRunner::Fires(char enabled) {
  const Settings& settings = session_.state().settings();
  if (replica_generation_ != settings.generation()) {
    is_replica_ = settings.Raw("session_replication_role") == "replica";
    replica_generation_ = settings.generation();
  }
  return enabled == 'A' || enabled == (is_replica_ ? 'R' : 'O');
}

Status RoutineRunner::FireEvent(Oid function, std::string_view event, std::string_view tag) {
  HELIOS_TRY(const sql::RoutinePtr found, Find(function));
  HELIOS_TRY(const std::shared_ptr<RoutineBody> body,
             BodyOf(ShapeOf(found, {}, {catalog::kEventTriggerType, -1})));
  const Value told[] = {Value::Text(std::string(event)), Value::Text(std::string(tag))};
  return Within(found->routine(), *body, {}, [&] { return body->Call(told).status(); });
}

// Rows come by the thousand: what is known of the function is looked up once for each catalog.
Result<RoutineRunner::Fired> RoutineRunner::FindFired(const exec::TriggerCall& call) {
  std::shared_ptr<const catalog::Snapshot> snapshot = session_.catalog().Current();
  const auto known = fired_.find(call.trigger.oid);
  if (known != fired_.end() && known->second.snapshot == snapshot &&
      known->second.function->routine().oid == call.trigger.function) {
    return known->second;
  }
  Fired fired;
  HELIOS_TRY(fired.function, Find(call.trigger.function));
  RoutineShape shape = ShapeOf(fired.function, {}, {type_oid::kTrigger, -1});
  if (exec::HasTransitionTables(call.trigger)) {
    // Its statements are planned for the columns of these tables.
    HELIOS_TRY(fired.body, MakeBody(std::move(shape)));
  } else {
    HELIOS_TRY(fired.body, BodyOf(std::move(shape)));
  }
  fired.snapshot = std::move(snapshot);
  if (fired_.size() >= kKnownMax) fired_.clear();
  fired_.insert_or_assign(call.trigger.oid, fired);
  return fired;
}

Result<Value> RoutineRunner::FireTrigger(const exec::TriggerCall& call) {
  if (!BuiltInTriggerName(call.trigger.function).empty()) {
    const TimeZone* const zone = session_.text_format().zone;
    return FireBuiltInTrigger(session_.catalog().Lookup(), call,
                              session_.state().statement_start_us(),
                              zone == nullptr ? TimeZone::Utc() : *zone);
  }
  HELIOS_TRY(const Fired fired, FindFired(call));
  Value answer;
  const auto run = [&]() -> Status {
    transitions_ = exec::TransitionsOf(call);
    HELIOS_TRY(answer, fired.body->Fire(call));
    return Status::Ok();
  };
  ++trigger_depth_;
  Status status = Within(fired.function->routine(), *fired.body, {}, std::ref(run));
  --trigger_depth_;
  HELIOS_TRY(std::move(status));
  return answer;
}

// It reads what its caller reads, and writes nothing.
Result<std::unique_ptr<expr::TableFunctionState>> RoutineRunner::StartBuiltInSet(
    SetFunction function, expr::EvalContext& context, const std::vector<Value>& arguments,
    std::span<const SqlType> columns) {
  HELIOS_TRY(CheckStack());
  RoutineFrame frame{.is_read_only = true, .memory = context.memory};
  const Frames::RoutineScope running(session_.state().frames(), frame);
  std::shared_ptr<KeptRows> rows = session_.runner().MakeKeptRows();
  const exec::TransitionCall* const outer = std::exchange(transitions_, nullptr);
  Status status = function({session_, arguments, columns, *rows});
  transitions_ = outer;
  HELIOS_TRY(std::move(status));
  return std::make_unique<KeptSet>(std::move(rows));
}

Result<std::unique_ptr<expr::TableFunctionState>> RoutineRunner::StartSet(
    const expr::TableFunction& called, expr::EvalContext& context,
    std::span<const Vector* const> arguments, size_t row, std::span<const SqlType> columns) {
  if (called.oid < kFirstUserOid && called.name == "helios_estimate") {
    return StartEstimate(session_, context, std::string(arguments[0]->View(row)),
                         arguments[1]->At<double>(row));
  }
  if (const SetFunction built_in =
          session_.state().core().options.library->FindSetFunction(called.oid)) {
    // The names in a column definition list come as one more argument.
    const auto declared = arguments.first(called.arguments.size());
    return StartBuiltInSet(built_in, context, ValuesOf(declared, row), columns);
  }
  HELIOS_TRY(sql::RoutinePtr function, Find(called.oid));
  const sql::RoutinePtr kept = function;
  const std::vector<Value> values = ValuesOf(arguments, row);
  std::vector<SqlType> types;
  for (const Vector* argument : arguments) types.push_back(argument->type());
  const SqlType result = columns.size() == 1 ? columns[0] : SqlType{type_oid::kRecord, -1};
  RoutineShape shape = ShapeOf(std::move(function), std::move(types), result);
  shape.collation = called.collation;
  const bool is_row = columns.size() == 1 && columns[0].oid == type_oid::kRecord;
  if (kept->routine().result.oid == type_oid::kRecord && kept->fields.empty() && !is_row) {
    // f() AS (a int, b text)
    shape.columns.assign(columns.size(), {});
  }
  // The actual types of polymorphic columns.
  for (size_t i = 0; i < columns.size() && i < shape.columns.size(); ++i) {
    shape.columns[i].second = columns[i];
  }
  HELIOS_TRY(const std::shared_ptr<RoutineBody> body, BodyOf(std::move(shape)));
  std::shared_ptr<KeptRows> rows = session_.runner().MakeKeptRows();
  HELIOS_TRY(Within(kept->routine(), *body, {.memory = context.memory},
                    [&] { return body->CallSet(values, *rows); }));
  return std::make_unique<KeptSet>(std::move(rows));
}

bool RoutineRunner::MayEndTransaction() const {
  const Frames& frames = session_.state().frames();
  if (frames.statement() != nullptr) return false;
  const RoutineFrame* caller = frames.routine();
  return caller == nullptr ? session_.block().IsAlone() : caller->may_end_transaction;
}

Status RoutineRunner::RunBlock(const sql::ast::DoStatement& statement) {
  RoutineFrame frame{.may_end_transaction = MayEndTransaction()};
  const Frames::RoutineScope running(session_.state().frames(), frame);
  const exec::TransitionCall* const outer = std::exchange(transitions_, nullptr);
  Status status = RunPlBlock(session_, statement.code);
  transitions_ = outer;
  return status;
}

Result<Value> RoutineRunner::CallProcedure(const sql::ProcedureCall& call,
                                           std::span<const Value> parameters) {
  const catalog::Routine& routine = call.procedure->routine();
  expr::EvalContext context = session_.runner().MakeEvalContext();
  context.parameters = parameters;
  std::vector<Value> values;
  std::vector<SqlType> types;
  for (size_t i = 0; i < call.arguments.size(); ++i) {
    if (!routine.arguments[i].is_input()) continue;
    HELIOS_TRY(Value value, expr::EvaluateConstant(*call.arguments[i], context));
    types.push_back(call.arguments[i]->type);
    values.push_back(std::move(value));
  }
  const bool has_outputs = !call.procedure->fields.empty();
  const SqlType result{has_outputs ? Oid{type_oid::kRecord} : Oid{type_oid::kVoid}, -1};
  RoutineShape shape = ShapeOf(call.procedure, std::move(types), result);
  shape.collation = call.collation;
  HELIOS_TRY(const std::shared_ptr<RoutineBody> body, BodyOf(std::move(shape)));
  Value outputs = Value::Null(result);
  const auto run = [&]() -> Status {
    HELIOS_TRY(outputs, body->Call(values));
    return Status::Ok();
  };
  SessionState& state = session_.state();
  const RoutineFrame* const caller = state.frames().routine();
  const bool acts_as_client = body->dialect == &state.dialect() && routine.settings.empty() &&
                              state.frames().statement() == nullptr &&
                              (caller == nullptr || caller->acts_as_client);
  // What it has changed for itself would outlive the transaction.
  const bool may_end = MayEndTransaction() && !routine.security_definer && routine.settings.empty();
  const RoutineFrame frame{.may_end_transaction = may_end, .acts_as_client = acts_as_client};
  if (acts_as_client || !session_.block().UndoesStatements()) {
    HELIOS_TRY(Within(routine, *body, frame, std::ref(run)));
    return outputs;
  }
  // Nobody else undoes a CALL.
  HELIOS_TRY(pl_host_->Within([&] { return Within(routine, *body, frame, std::ref(run)); }));
  return outputs;
}

}  // namespace helios::compute
