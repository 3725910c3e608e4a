#include "query/pl/internal/test_host.h"

#include <algorithm>

#include "common/types/io.h"
#include "query/pl/internal/test_sql.h"

namespace helios::pl {
namespace {

class TestRows : public Rows {
 public:
  TestRows(RowShapePtr shape, TestHost::Rowset rows, int64_t changed)
      : shape_(std::move(shape)), rows_(std::move(rows)), changed_(changed) {}

  const RowShapePtr& shape() const override { return shape_; }
  int64_t affected_row_count() const override { return changed_; }
  Result<const Chunk*> Next(size_t row_count_max) override {
    const size_t count = std::min({row_count_max, rows_.size() - next_, kVectorRowsMax});
    if (count == 0) return nullptr;
    chunk_ = Chunk(shape_->types);
    for (size_t i = 0; i < count; ++i, ++next_) {
      for (size_t column = 0; column < rows_[next_].size(); ++column) {
        rows_[next_][column].Store(&chunk_.column(column), i);
      }
    }
    chunk_.SetRowCount(count);
    return &chunk_;
  }

 private:
  const RowShapePtr shape_;
  const TestHost::Rowset rows_;
  const int64_t changed_;
  size_t next_ = 0;
  Chunk chunk_;
};

constexpr Oid kFirstUserType = 20000;
constexpr Oid kFirstDomain = 21000;

}  // namespace

const TypeLookup::UserType* TestHost::Lookup::FindUserType(Oid oid) const {
  for (Oid next = kFirstUserType; const auto& [name, shape] : host_.types) {
    if (next++ != oid) continue;
    UserType& type = known_[oid];
    type.kind = UserKind::kComposite;
    type.sql_name = name;
    type.field_names = shape->names;
    type.field_types = shape->types;
    return &type;
  }
  for (Oid next = kFirstDomain; const auto& [name, base] : host_.domains) {
    if (next++ != oid) continue;
    UserType& type = known_[oid];
    type.kind = UserKind::kDomain;
    type.sql_name = name;
    type.base = base;
    return &type;
  }
  return nullptr;
}

const TextFormat& TestHost::text_format() {
  format_.lookup = &lookup_;
  return format_;
}

Result<SqlType> TestHost::ResolveType(std::string_view text) {
  for (Oid next = kFirstUserType; const auto& [name, shape] : types) {
    const SqlType type = {next++};
    if (text == name || text == name + "%ROWTYPE") return type;
  }
  for (Oid next = kFirstDomain; const auto& [name, base] : domains) {
    const SqlType type = {next++};
    if (text == name) return type;
  }
  if (const size_t bracket = text.find('('); bracket != std::string_view::npos) {
    const TypeInfo* const info = FindTypeByName(text.substr(0, bracket));
    HELIOS_TRY(const int32_t size, ParseInt32(text.substr(bracket + 1, text.size() - bracket - 2)));
    HELIOS_TRY(const int32_t typmod, MakeTypmod(info->oid, {size}));
    return SqlType{info->oid, typmod};
  }
  if (text == "int") return SqlType{type_oid::kInt4};
  if (text == "int[]") return SqlType{type_oid::kInt4Array};
  const TypeInfo* const info = FindTypeByName(text);
  if (info != nullptr) return SqlType{info->oid};
  return Error(ErrorCode::kUndefinedObject).Message("type \"{}\" does not exist", text);
}

Status TestHost::Cast(SqlType type, Value* value) {
  if (type.oid >= kFirstDomain) {
    if (!value->is_null()) return Status::Ok();
    return Error(ErrorCode::kNotNullViolation).Message("domain does not allow null values");
  }
  if (value->is_null()) {
    *value = Value::Null(type);
    return Status::Ok();
  }
  HELIOS_TRY(const std::string text, FormatTextValue(*value, text_format()));
  HELIOS_TRY(*value, ParseTextValue(type, text, text_format()));
  return Status::Ok();
}

Result<std::unique_ptr<Query>> TestHost::Prepare(const QueryText& text, const Scope& scope) {
  ++prepared_count;
  return TestBinder(*this, text, scope).Bind();
}

Status TestHost::Evaluate(Query& query, std::span<const Value> values, Value* out) {
  if (std::exchange(goes_stale, false)) return Error(ErrorCode::kStalePlan).Message("stale");
  HELIOS_TRY(*out, static_cast<TestQuery&>(query).value.node({values, {}}));
  return Status::Ok();
}

Result<std::unique_ptr<Rows>> TestHost::Start(Query& query, std::span<const Value> values) {
  const auto& bound = static_cast<TestQuery&>(query);
  Rowset rows;
  int64_t changed = 0;
  HELIOS_TRY(bound.run(values, &rows, &changed));
  return std::make_unique<TestRows>(bound.shape, std::move(rows), changed);
}

Status TestHost::Within(const std::function<Status()>& body) {
  const std::vector<int32_t> before = table;
  Status status = body();
  if (!status.ok()) table = before;
  return status;
}

Status TestHost::EndTransaction(bool commit, bool chain) {
  transactions.push_back(std::string(commit ? "COMMIT" : "ROLLBACK") + (chain ? " AND CHAIN" : ""));
  return Status::Ok();
}

Status TestHost::CheckInterrupts() {
  if (--steps_left > 0) return Status::Ok();
  return Error(ErrorCode::kQueryCanceled).Message("canceling statement due to user request");
}

Status TestHost::Report(Severity severity, std::string_view sqlstate, const ErrorInfo& info) {
  constexpr std::string_view kNames[] = {"DEBUG", "LOG", "INFO", "NOTICE", "WARNING"};
  messages.push_back(
      fmt::format("{} {} {}", kNames[static_cast<int>(severity)], sqlstate, info.message));
  contexts.push_back(info.context);
  return Status::Ok();
}

Result<std::string> TestHost::OpenCursor(const CursorOptions& options, Query& query,
                                         std::span<const Value> values) {
  const std::string name =
      options.name.empty() ? fmt::format("<unnamed portal {}>", cursors_.size() + 1) : options.name;
  if (cursors_.contains(name)) {
    return Error(ErrorCode::kDuplicateCursor).Message("cursor \"{}\" already in use", name);
  }
  const auto& bound = static_cast<TestQuery&>(query);
  Cursor cursor;
  cursor.shape = bound.shape;
  int64_t changed = 0;
  HELIOS_TRY(bound.run(values, &cursor.rows, &changed));
  cursors_.emplace(name, std::move(cursor));
  return name;
}

Result<TestHost::Rowset> TestHost::Step(std::string_view name, CursorStep step,
                                        RowShapePtr* shape) {
  const auto found = cursors_.find(name);
  if (found == cursors_.end()) {
    return Error(ErrorCode::kInvalidCursorName).Message("cursor \"{}\" does not exist", name);
  }
  Cursor& cursor = found->second;
  *shape = cursor.shape;
  const auto size = static_cast<int64_t>(cursor.rows.size());
  const bool is_absolute = step.kind == CursorStep::Kind::kAbsolute;
  if (is_absolute || step.kind == CursorStep::Kind::kRelative) {
    const int64_t base = is_absolute ? (step.count < 0 ? size + 1 : 0) : cursor.position;
    cursor.position = std::clamp<int64_t>(base + step.count, 0, size + 1);
    const bool is_row = cursor.position > 0 && cursor.position <= size;
    return is_row ? Rowset{cursor.rows[static_cast<size_t>(cursor.position - 1)]} : Rowset();
  }
  const int64_t sign = step.kind == CursorStep::Kind::kForward ? 1 : -1;
  Rowset rows;
  for (int64_t i = 0; i < step.count; ++i) {
    cursor.position = std::clamp<int64_t>(cursor.position + sign, 0, size + 1);
    if (cursor.position == 0 || cursor.position > size) break;
    rows.push_back(cursor.rows[static_cast<size_t>(cursor.position - 1)]);
  }
  return rows;
}

Result<std::unique_ptr<Rows>> TestHost::FetchCursor(std::string_view name, CursorStep step) {
  RowShapePtr shape;
  HELIOS_TRY(Rowset rows, Step(name, step, &shape));
  return std::make_unique<TestRows>(shape, std::move(rows), 0);
}

Result<int64_t> TestHost::MoveCursor(std::string_view name, CursorStep step) {
  RowShapePtr shape;
  HELIOS_TRY(const Rowset rows, Step(name, step, &shape));
  return static_cast<int64_t>(rows.size());
}

Status TestHost::CloseCursor(std::string_view name) {
  const auto found = cursors_.find(name);
  if (found == cursors_.end()) {
    return Error(ErrorCode::kInvalidCursorName).Message("cursor \"{}\" does not exist", name);
  }
  cursors_.erase(found);
  return Status::Ok();
}

std::string Show(const Value& value, TestHost& host) {
  return value.is_null() ? "NULL" : *FormatTextValue(value, host.text_format());
}

std::unique_ptr<Routine> MakeRoutine(TestHost& host, std::string_view body,
                                     const Signature& signature) {
  auto program = Parse(body, signature);
  HELIOS_CHECK(program.ok());
  return std::make_unique<Routine>(std::move(program).value(), host);
}

namespace {

std::string Describe(const Status& status) {
  return fmt::format("{} {}", SqlState(status.code()), status.info().message);
}

}  // namespace

std::string RunFunction(TestHost& host, std::string_view body, SqlType result,
                        std::vector<Argument> arguments, std::vector<Value> values) {
  Signature signature;
  signature.name = "f";
  signature.description = "f()";
  signature.arguments = std::move(arguments);
  signature.result = result;
  const auto program = Parse(body, signature);
  if (!program.ok()) return Describe(program.status());
  Routine routine(*program, host);
  Call call;
  call.arguments = values;
  const auto returned = routine.Run(call);
  return returned.ok() ? Show(*returned, host) : Describe(returned.status());
}

std::string RunBlock(TestHost& host, std::string_view body) {
  Signature signature;
  signature.kind = RoutineKind::kBlock;
  std::string answer;
  const auto program = Parse(body, signature);
  Status status = program.ok() ? Status::Ok() : program.status();
  if (program.ok()) {
    Routine routine(*program, host);
    const auto returned = routine.Run(Call());
    if (!returned.ok()) status = returned.status();
  }
  for (const std::string& message : std::exchange(host.messages, {})) {
    // What nearly all tests write with.
    constexpr std::string_view kPlain = "NOTICE 00000 ";
    answer += message.starts_with(kPlain) ? message.substr(kPlain.size()) : message;
    answer += '\n';
  }
  if (!status.ok()) answer += Describe(status) + "\n";
  return answer;
}

std::string RunBlock(std::string_view body) {
  TestHost host;
  return RunBlock(host, body);
}

}  // namespace helios::pl
