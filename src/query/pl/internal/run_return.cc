// RETURN in all its forms, and what a call gives back.
#include "common/base/sqlstate.h"
#include "common/types/io.h"
#include "query/pl/internal/conditions.h"
#include "query/pl/internal/frame.h"

namespace helios::pl {
namespace {

// Rows of RETURN NEXT are handed over once they hold so much.
constexpr size_t kRowsBytesMax = size_t{1} << 20;

Status NotComposite() {
  return Error(ErrorCode::kDatatypeMismatch)
      .Message("cannot return non-composite value from function returning composite type");
}

}  // namespace

Status Frame::CheckShape(const RowShape& given, const RowShape& expected,
                         std::string_view mismatch) const {
  if (given.types.size() != expected.types.size()) {
    return Error(ErrorCode::kDatatypeMismatch)
        .Message("{}", mismatch)
        .Detail("Number of returned columns ({}) does not match expected column count ({}).",
                given.types.size(), expected.types.size());
  }
  const TypeLookup* const lookup = host_.text_format().lookup;
  for (size_t i = 0; i < given.types.size(); ++i) {
    const SqlType want = expected.types[i];
    const SqlType have = given.types[i];
    if (have.oid == want.oid && (want.typmod == -1 || have.typmod == want.typmod)) continue;
    return Error(ErrorCode::kDatatypeMismatch)
        .Message("{}", mismatch)
        .Detail("Returned type {} does not match expected type {} in column {}.",
                FormatType(have, lookup), FormatType(want, lookup), i + 1);
  }
  return Status::Ok();
}

std::vector<Value> Frame::Outputs() const {
  std::vector<Value> row;
  for (const VariableId output : tree_.outputs) row.push_back(values_[output]);
  return row;
}

Status Frame::Run(const Return& statement) {
  if (statement.value.exists()) {
    HELIOS_TRY(Evaluate(statement.value, &result_));
    if (statement.through != kNone) {
      HELIOS_TRY(ConvertResult(statement.value, {.variable = statement.through}, &result_));
      HELIOS_TRY(SetVariable(statement.through, &result_));
      result_ = values_[statement.through];
    }
    const VariableId variable = statement.value.variable;
    returned_shape_ = variable == kNone ? nullptr : shapes_[variable];
  }
  has_returned_ = true;
  flow_ = Flow::kReturn;
  return Status::Ok();
}

Result<Value> Frame::Finish() {
  const Signature& signature = tree_.signature;
  const bool is_trigger = signature.kind == RoutineKind::kTrigger;
  if (signature.returns_set) {
    HELIOS_TRY(FlushRows());
    return Value::Null(routine_.result_type());
  }
  const SqlType type = routine_.result_type();
  const bool is_function = signature.kind == RoutineKind::kFunction || is_trigger;
  if (tree_.outputs.empty() && (!is_function || type.oid == type_oid::kVoid)) {
    return Value::Null({type_oid::kVoid});
  }
  if (tree_.outputs.empty() && !has_returned_) {
    HELIOS_TRY(const ErrorCode code, ErrorCodeOf(kNoReturnStatement));
    return Error(code).Message("control reached end of {} without RETURN",
                               is_trigger ? "trigger procedure" : "function");
  }
  phase_ = "while casting return value to function's return type";
  if (is_trigger) {
    const Value& row = call_.new_row.is_null() ? call_.old_row : call_.new_row;
    if (tree_.is_psm && call_.new_row.is_null()) return row;
    return FinishRecord(row.type(), call_.event == nullptr ? nullptr : call_.event->shape,
                        "returned row structure does not match the structure of the triggering "
                        "table");
  }
  if (tree_.outputs.size() > 1 || (!tree_.outputs.empty() && !is_function)) {
    return MakeRecord(type, *result_shape_, Outputs());
  }
  if (!tree_.outputs.empty()) result_ = values_[tree_.outputs[0]];
  if (routine_.returns_record()) {
    return FinishRecord(type, result_shape_,
                        "returned record type does not match expected record type");
  }
  HELIOS_TRY(Convert(type, &result_));
  return std::move(result_);
}

Result<Value> Frame::FinishRecord(SqlType type, const RowShapePtr& expected,
                                  std::string_view mismatch) {
  if (result_.is_null()) return routine_.NullOf(type);
  // The usual ends: the row of a trigger, perhaps changed, or a record of the right type.
  const bool has_its_shape = expected != nullptr && returned_shape_ == expected;
  const bool has_its_type = result_.type().oid == type.oid && type.oid != type_oid::kRecord;
  if (has_its_shape || has_its_type) return std::move(result_);
  const RowShapePtr shape =
      returned_shape_ != nullptr ? returned_shape_ : routine_.ShapeOf(result_);
  if (shape == nullptr) return NotComposite();
  if (expected == nullptr) return std::move(result_);
  HELIOS_TRY(CheckShape(*shape, *expected, mismatch));
  return MakeRecord(type, *expected, FieldsOf(result_, *shape));
}

Status Frame::Run(const ReturnNext& statement) {
  if (!statement.value.exists()) return AddResultRow(Outputs());
  HELIOS_TRY(Evaluate(statement.value, &scratch_));
  if (!routine_.returns_record()) {
    HELIOS_TRY(Convert(routine_.result_type(), &scratch_));
    return AddResultRow(std::span(&scratch_, 1));
  }
  const VariableId variable = statement.value.variable;
  if (variable != kNone && !IsFixed(variable) && shapes_[variable] == nullptr) {
    return NotAssigned(tree_.variables[variable].name);
  }
  const RowShapePtr expected = result_shape_;
  if (scratch_.is_null() && expected != nullptr) {
    std::vector<Value> nulls;
    for (const SqlType type : expected->types) nulls.push_back(routine_.NullOf(type));
    return AddResultRow(nulls);
  }
  // A variable knows the types of its fields better than the record does.
  RowShapePtr shape = variable == kNone ? nullptr : shapes_[variable];
  if (shape == nullptr && !scratch_.is_null()) shape = routine_.ShapeOf(scratch_);
  if (shape == nullptr) return NotComposite();
  if (expected == nullptr) {
    result_shape_ = shape;
  } else if (shape != expected) {
    HELIOS_TRY(CheckShape(*shape, *expected,
                          variable == kNone
                              ? "returned record type does not match expected record type"
                              : "wrong record type supplied in RETURN NEXT"));
  }
  return AddResultRow(FieldsOf(scratch_, *shape));
}

Status Frame::AddResultRow(std::span<const Value> row) {
  if (!rows_) {
    rows_.emplace();
    for (const SqlType type : result_shape_->types) {
      rows_->AddColumn(Vector(type, routine_.NullOf(type).physical()));
    }
  }
  const size_t index = rows_->row_count();
  for (size_t i = 0; i < row.size(); ++i) {
    row[i].Store(&rows_->column(i), index);
    rows_bytes_ += row[i].is_null() ? 0 : row[i].bytes().size();
  }
  rows_->SetRowCount(index + 1);
  return index + 1 == kVectorRowsMax || rows_bytes_ > kRowsBytesMax ? FlushRows() : Status::Ok();
}

Status Frame::FlushRows() {
  if (!rows_) return Status::Ok();
  const Chunk rows = std::move(*rows_);
  rows_.reset();
  rows_bytes_ = 0;
  return call_.rows->Add(rows);
}

Status Frame::Run(const ReturnQuery& statement) {
  HELIOS_TRY(FlushRows());
  if (statement.query.exists()) {
    HELIOS_TRY(Running running, Start(statement.query));
    return ReturnRows(running);
  }
  HELIOS_TRY(MadeQuery made, Make(statement.text, statement.parameters));
  HELIOS_TRY(Running running, StartMade(made));
  return ReturnRows(running);
}

Status Frame::ReturnRows(Running& running) {
  const RowShapePtr shape = running.rows->shape();
  if (shape == nullptr) {
    return Error(ErrorCode::kSyntaxError).Message("query does not return tuples");
  }
  if (result_shape_ == nullptr) result_shape_ = shape;
  // A query shows the base type of a domain.
  RowShape bare = *result_shape_;
  for (SqlType& type : bare.types) {
    if (const SqlType base = routine_.BaseOf(type); base.valid()) type = base;
  }
  const bool has_domains = bare.types != result_shape_->types;
  HELIOS_TRY(CheckShape(*shape, bare, "structure of query does not match function result type"));
  row_count_ = 0;
  for (;;) {
    HELIOS_TRY(host_.CheckInterrupts());
    HELIOS_TRY(const Chunk* const chunk, Next(running, kVectorRowsMax));
    if (chunk == nullptr) break;
    row_count_ += static_cast<int64_t>(chunk->row_count());
    if (!has_domains) {
      HELIOS_TRY(call_.rows->Add(*chunk));
      continue;
    }
    for (size_t row = 0; row < chunk->row_count(); ++row) {
      std::vector<Value> values;
      for (size_t i = 0; i < chunk->column_count(); ++i) {
        values.push_back(Value::FromVector(chunk->column(i), row));
        HELIOS_TRY(Convert(result_shape_->types[i], &values.back()));
      }
      HELIOS_TRY(AddResultRow(values));
    }
  }
  SetFound(row_count_ > 0);
  return Status::Ok();
}

}  // namespace helios::pl
