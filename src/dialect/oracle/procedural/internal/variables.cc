// The variables of a frame: their types, what reads them, and what assigns to them.
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "common/types/datetime/datetime.h"
#include "dialect/oracle/errors/errors.h"
#include "dialect/oracle/errors/messages.h"
#include "dialect/oracle/oracle.h"
#include "dialect/oracle/procedural/internal/frame.h"
#include "dialect/oracle/procedural/parser/stored.h"
#include "query/session/taking_sink.h"
#include "query/sql/lexer/lexer.h"

namespace helios::oracle {
namespace {

using VariableKind = plsql::Variable::Kind;

constexpr char kWrongType[] = "PLS-00382: expression is of wrong type";

// Outside of SQL, a value that does not convert is a VALUE_ERROR.
Status AsValueError(Status error) {
  switch (MessageOf(error).number) {
    case 1722:
      return ValueError("character to number conversion error");
    case 1438:
      return ValueError("number precision too large");
    case 12899:
      return ValueError("character string buffer too small");
    default:
      return error;
  }
}

// SQLCODE or SQLERRM.
Value DescribeError(const Status& error, bool gives_text) {
  if (error.ok()) {
    return gives_text ? Value::Text("ORA-0000: normal, successful completion") : Value::Int4(0);
  }
  Status bare = error;
  bare.mutable_info().context.clear();
  const Message message = MessageOf(bare);
  const bool is_of_user = message.number == plsql::kUserException;
  if (gives_text) return Value::Text(is_of_user ? "User-Defined Exception" : message.text);
  return Value::Int4(is_of_user ? 1 : message.number == 1403 ? 100 : -message.number);
}

}  // namespace

void AddField(const compute::FieldDescription& column, Datum* record) {
  const bool has_whole_seconds =
      column.type == SqlType{type_oid::kTimestamp, 0} &&
      column.declared_type.starts_with(sql::dialect::oracle::kWholeSeconds);
  record->names.push_back(column.name);
  // Without digits statements would take it for a DATE.
  record->fields.push_back(
      Value::Null(has_whole_seconds ? SqlType{type_oid::kTimestamp, 6} : column.type));
  record->has_whole_seconds.push_back(has_whole_seconds);
}

Status ValueError(std::string_view what) {
  return sql::dialect::oracle::Numbered(
      6502, fmt::format("PL/SQL: numeric or value error{}{}", what.empty() ? "" : ": ", what));
}

Status CheckValueCount(size_t value_count, size_t target_count) {
  if (value_count == target_count) return Status::Ok();
  return value_count > target_count ? sql::dialect::oracle::Numbered(947, "not enough values")
                                    : sql::dialect::oracle::Numbered(913, "too many values");
}

Status Frame::Broken(std::string_view what) {
  is_broken_ = true;
  if (!text_.empty()) return plsql::CompileError(text_, step_->location, what);
  return sql::dialect::oracle::Numbered(
      6550, fmt::format("line {} of {}:\n{}", step_->line, unit_.name, what));
}

Status Frame::Checked(Status error) {
  if (error.ok() || !SqlState(error.code()).starts_with("42") ||
      error.Is(ErrorCode::kInsufficientPrivilege) || error.Is(ErrorCode::kGeneratedAlways)) {
    return error;
  }
  return Broken("PL/SQL: " + MessageOf(error).text);
}

Status Frame::Reset(plsql::VariableId id) {
  const plsql::Variable& variable = program_.variables[id];
  Datum& datum = data_[id] = Datum();
  if (variable.kind == VariableKind::kCursor || variable.kind == VariableKind::kRefCursor) {
    datum.kind = Datum::Kind::kCursor;
    for (const plsql::VariableId parameter : variable.parameters) HELIOS_TRY(Reset(parameter));
    return Status::Ok();
  }
  HELIOS_TRY(Call sample, MakeCall(variable.sample));
  const Result<std::vector<compute::FieldDescription>> fields =
      engine_session_.Describe(std::move(sample));
  if (!fields.ok()) return Checked(fields.status());
  for (const compute::FieldDescription& field : *fields) AddField(field, &datum);
  if (variable.kind == VariableKind::kRecord) {
    datum.kind = Datum::Kind::kRecord;
  } else {
    datum = {.value = datum.fields.at(0), .has_whole_seconds = datum.has_whole_seconds};
  }
  return Status::Ok();
}

Status Frame::Declare(plsql::VariableId id) {
  HELIOS_TRY(Reset(id));
  if (program_.variables[id].initial == plsql::kNone) return Status::Ok();
  HELIOS_TRY(Datum initial, Evaluate(program_.variables[id].initial));
  return Store({id}, std::move(initial));
}

Result<Value*> Frame::FindField(const plsql::Place& place) {
  Datum& record = data_[place.variable];
  const auto found = std::ranges::find(record.names, place.field);
  if (found != record.names.end()) return &record.fields[found - record.names.begin()];
  return Broken(fmt::format("PLS-00302: component '{}' must be declared",
                            sql::dialect::SwapCase(place.field)));
}

Result<Value> Frame::ReadAttribute(const plsql::Place& place) const {
  const Datum& cursor = data_[place.variable];
  if (place.field == "%isopen") return Value::Bool(cursor.rows != nullptr);
  std::optional<int64_t> count = row_count_;
  std::optional<bool> has_found = count.has_value() ? std::optional(*count > 0) : std::nullopt;
  if (place.variable != plsql::kSqlCursor) {
    if (cursor.rows == nullptr) return plsql::ErrorOfException(1001);
    count = cursor.rows->row_count();
    has_found = cursor.has_found;
  }
  if (place.field == "%rowcount") {
    return count.has_value() ? Value::Int8(*count) : Value::Null({type_oid::kInt8});
  }
  if (!has_found.has_value()) return Value::Null({type_oid::kBool});
  return Value::Bool(*has_found == (place.field == "%found"));
}

Result<Datum> Frame::Read(const plsql::Place& place) {
  if (place.variable == plsql::kSqlCode || place.variable == plsql::kSqlMessage) {
    return Datum{.value = DescribeError(handled_, place.variable == plsql::kSqlMessage)};
  }
  if (place.field.empty()) return data_[place.variable];
  if (place.field.starts_with('%')) {
    HELIOS_TRY(Value attribute, ReadAttribute(place));
    return Datum{.value = std::move(attribute)};
  }
  HELIOS_TRY(const Value* const field, FindField(place));
  return Datum{.value = *field};
}

Result<Call> Frame::MakeCall(plsql::SqlId id) {
  Call call{program_.sqls[id], unit_.plans[id]};
  call.values.reserve(call.sql.inputs.size());
  for (const plsql::Input& input : call.sql.inputs) {
    HELIOS_TRY(Datum datum, Read(input.place));
    if (datum.kind != Datum::Kind::kValue) return Broken(kWrongType);
    call.values.push_back(std::move(datum.value));
  }
  return call;
}

Result<Datum> Frame::Evaluate(plsql::SqlId id) {
  if (program_.sqls[id].is_copy) return Read(program_.sqls[id].inputs[0].place);
  HELIOS_TRY(Call call, MakeCall(id));
  Result<std::vector<Row>> rows = engine_session_.Select(std::move(call), 0);
  if (rows.status().Is(ErrorCode::kUndefinedColumn)) {
    const std::string text = MessageOf(rows.status()).text;
    const size_t begin = text.find('"') + 1;
    return Broken(fmt::format("PLS-00201: identifier '{}' must be declared",
                              text.substr(begin, text.rfind('"') - begin)));
  }
  if (!rows.ok()) return AsValueError(Checked(std::move(rows).status()));
  if (rows->size() != 1 || rows->front().size() != 1) return Broken(kWrongType);
  return Datum{.value = std::move(rows->front().front())};
}

Result<Value> Frame::EvaluateAs(plsql::SqlId id, Oid type) {
  HELIOS_TRY(Datum datum, Evaluate(id));
  if (datum.kind != Datum::Kind::kValue) return Broken(kWrongType);
  Value value = Value::Null({type});
  HELIOS_TRY(StoreValue(std::move(datum.value), &value));
  return value;
}

Result<std::string> Frame::EvaluateText(plsql::SqlId id) {
  HELIOS_TRY(const Value text, EvaluateAs(id, type_oid::kText));
  return text.is_null() ? std::string() : text.bytes();
}

Result<bool> Frame::Holds(plsql::SqlId id) {
  if (id == plsql::kNone) return true;
  HELIOS_TRY(const Value truth, EvaluateAs(id, type_oid::kBool));
  return !truth.is_null() && truth.As<uint8_t>() != 0;
}

Status Frame::NoteStored(const Value& value) {
  constexpr size_t kUncountedBytesMax = 64 << 10;
  stored_bytes_ += compute::BytesOfRow({&value, 1});
  if (stored_bytes_ < kUncountedBytesMax) return Status::Ok();
  stored_bytes_ = 0;
  int64_t bytes = 0;
  for (const Datum& datum : data_) {
    bytes += static_cast<int64_t>(compute::BytesOfRow({&datum.value, 1}) +
                                  compute::BytesOfRow(datum.fields));
  }
  runner_.CountBytes(bytes - std::exchange(counted_bytes_, bytes));
  return runner_.CheckInterrupts();
}

Status Frame::StoreValue(Value value, Value* target) {
  Result<Value> converted = engine_session_.Convert(std::move(value), target->type());
  if (converted.ok()) {
    *target = std::move(*converted);
    return NoteStored(*target);
  }
  if (MessageOf(converted.status()).number == 932) return Broken(kWrongType);
  return AsValueError(std::move(converted).status());
}

Status Frame::StorePart(Value value, Datum* target, size_t index) {
  Value& part = target->kind == Datum::Kind::kRecord ? target->fields[index] : target->value;
  HELIOS_TRY(StoreValue(std::move(value), &part));
  if (index >= target->has_whole_seconds.size() || !target->has_whole_seconds[index] ||
      part.is_null() || !IsFiniteTimestamp(part.As<int64_t>())) {
    return Status::Ok();
  }
  constexpr int64_t kSecondUs = 1'000'000;
  const int64_t later_us = part.As<int64_t>() + kSecondUs / 2;
  part = Value::Fixed(part.type(), later_us - TimeOfTimestamp(later_us) % kSecondUs);
  return Status::Ok();
}

Status Frame::Store(const plsql::Place& place, Datum datum) {
  const plsql::Variable& variable = program_.variables[place.variable];
  Datum& target = data_[place.variable];
  const bool is_null = datum.kind == Datum::Kind::kValue && datum.value.is_null();
  if (!place.field.empty()) {
    if (datum.kind != Datum::Kind::kValue) return Broken(kWrongType);
    HELIOS_TRY(const Value* const field, FindField(place));
    return StorePart(std::move(datum.value), &target, field - target.fields.data());
  }
  if (is_null && target.kind == Datum::Kind::kRecord) datum.fields.resize(target.fields.size());
  if (!is_null && datum.kind != target.kind) return Broken(kWrongType);
  if (datum.fields.size() != target.fields.size()) return Broken(kWrongType);
  if (is_null && variable.is_not_null) return ValueError("");
  for (size_t i = 0; i < datum.fields.size(); ++i) {
    HELIOS_TRY(StorePart(std::move(datum.fields[i]), &target, i));
  }
  if (target.kind == Datum::Kind::kValue) {
    HELIOS_TRY(StorePart(std::move(datum.value), &target, 0));
  }
  target.rows = std::move(datum.rows);
  target.has_found = datum.has_found;
  if (variable.kind != VariableKind::kBind) return Status::Ok();
  Bind& bind = binds_[std::ranges::find(program_.binds, place.variable) - program_.binds.begin()];
  bind.is_output = true;
  bind.cursor = target.rows;
  if (!bind.is_cursor) {
    HELIOS_TRY(bind.value, FitToBind(engine_session_, target.value, bind));
  }
  return Status::Ok();
}

Status Frame::StoreRow(std::span<const plsql::Place> targets, Row row) {
  const bool is_whole = targets.size() == 1 && targets[0].field.empty() &&
                        data_[targets[0].variable].kind == Datum::Kind::kRecord;
  const size_t target_count = is_whole ? data_[targets[0].variable].fields.size() : targets.size();
  if (const Status counted = CheckValueCount(row.size(), target_count); !counted.ok()) {
    return Broken("PL/SQL: " + counted.info().message);
  }
  if (is_whole) return Store(targets[0], {.kind = Datum::Kind::kRecord, .fields = std::move(row)});
  for (size_t i = 0; i < row.size(); ++i) {
    HELIOS_TRY(Store(targets[i], {.value = std::move(row[i])}));
  }
  return Status::Ok();
}

Result<plsql::Place> Frame::PlaceOf(const plsql::Argument& argument) {
  const plsql::Sql& sql = program_.sqls[argument.value];
  if (sql.is_copy && !program_.variables[sql.inputs[0].place.variable].is_constant &&
      !sql.inputs[0].place.field.starts_with('%')) {
    return sql.inputs[0].place;
  }
  return Broken("PLS-00363: expression cannot be used as an assignment target");
}

}  // namespace helios::oracle
