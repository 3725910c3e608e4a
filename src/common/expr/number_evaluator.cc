// How values go to registers and back, and the evaluator of single expressions.
#include <string>

#include "common/expr/number_builder.h"
#include "common/expr/number_program.h"
#include "common/types/numeric/numeric.h"
#include "common/types/numeric/scaled.h"
#include "common/types/sized_types.h"

namespace helios::expr {

using Op = NumberProgram::Op;

bool HasNumbers(SqlType type) {
  return IsIntegerType(type.oid) || type.oid == type_oid::kBool || type.oid == type_oid::kFloat8 ||
         type.oid == type_oid::kNumeric;
}

uint8_t IntegerShift(SqlType type) {
  return type.oid == type_oid::kInt2 ? 48 : (type.oid == type_oid::kInt4 ? 32 : 0);
}

bool NumberOf(const Value& value, SqlType type, Number* out) {
  out->is_null = value.is_null();
  if (out->is_null) return true;
  out->scale = 0;
  const PhysicalType physical = value.physical();
  switch (type.oid) {
    case type_oid::kBool:
      if (physical != PhysicalType::kBool) return false;
      out->bits = value.As<uint8_t>() != 0 ? 1 : 0;
      return true;
    case type_oid::kInt2:
      if (physical != PhysicalType::kInt16) return false;
      out->bits = value.As<int16_t>();
      return true;
    case type_oid::kInt4:
      if (physical != PhysicalType::kInt32) return false;
      out->bits = value.As<int32_t>();
      return true;
    case type_oid::kInt8:
      if (physical != PhysicalType::kInt64) return false;
      out->bits = value.As<int64_t>();
      return true;
    case type_oid::kFloat8:
      if (physical != PhysicalType::kFloat64) return false;
      out->bits = value.As<int64_t>();  // The same 64 bits.
      return true;
    default: {
      SmallNumeric small;
      if (type.oid != type_oid::kNumeric || physical != PhysicalType::kVarlen ||
          !DecodeSmallNumeric(StringRef(value.bytes()), &small) || small.scale > kScaledScaleMax) {
        return false;
      }
      out->bits = small.coefficient;
      out->scale = small.scale;
      return true;
    }
  }
}

Value ValueOf(const Number& number, SqlType type) {
  if (number.is_null) return Value::Null(type);
  switch (type.oid) {
    case type_oid::kBool:
      return Value::Fixed(type, static_cast<uint8_t>(number.bits));
    case type_oid::kInt2:
      return Value::Fixed(type, static_cast<int16_t>(number.bits));
    case type_oid::kInt4:
      return Value::Fixed(type, static_cast<int32_t>(number.bits));
    case type_oid::kNumeric:
      return Value::Bytes(type, std::string(EncodeSmallNumeric(number.bits, number.scale).view()));
    default:
      return Value::Fixed(type, number.bits);  // bigint, and the bits of double precision.
  }
}

std::optional<NumberProgram::Step> FindConversion(SqlType from, SqlType to) {
  NumberProgram::Step step;
  step.op = Op::kMove;
  step.shift = IntegerShift(to);
  if (!HasNumbers(from) || !HasNumbers(to)) return std::nullopt;
  if (from == to || (from.oid == to.oid && to.typmod == -1)) return step;
  if (from.oid == type_oid::kBool || to.oid == type_oid::kBool) return std::nullopt;
  // No step checks the ranges and digits that other dialects declare.
  if (PostgreSqlTypmod(to) != to.typmod) return std::nullopt;
  if (to.oid == type_oid::kNumeric && to.typmod != -1) {
    const int32_t scale = NumericTypmodScale(to.typmod);
    if (from.oid == type_oid::kFloat8 || scale < 0) return std::nullopt;
    step.op = Op::kNumericFit;
    step.b = static_cast<NumberProgram::Register>(scale);
    step.target = static_cast<uint32_t>(NumericTypmodPrecision(to.typmod));
    return step;
  }
  if (IsIntegerType(from.oid)) {
    if (to.oid == type_oid::kFloat8) step.op = Op::kIntegerToFloat;
    if (IsIntegerType(to.oid) && IntegerShift(to) > IntegerShift(from)) step.op = Op::kNarrow;
    return step;
  }
  if (!IsIntegerType(to.oid)) return std::nullopt;
  step.op = from.oid == type_oid::kFloat8 ? Op::kFloatToInteger : Op::kNumericToInteger;
  return step;
}

namespace {

// After so many failures in a row, the values are not of the kind that a program can take.
constexpr int kFailuresMax = 16;

}  // namespace

std::unique_ptr<NumberEvaluator> NumberEvaluator::Make(const Expr& expr) {
  NumberBuilder builder;
  const std::optional<NumberBuilder::Operand> result = builder.Add(expr);
  if (!result) return nullptr;
  auto made = std::make_unique<NumberEvaluator>();
  made->result_ = result->at;
  made->type_ = result->type;
  made->failures_left_ = kFailuresMax;
  builder.Append({.op = Op::kDone});
  if (builder.is_too_large()) return nullptr;
  made->program_ = builder.Finish();
  made->registers_ = made->program_.MakeRegisters();
  return made;
}

bool NumberEvaluator::Evaluate(std::span<const Value> parameters, Value* out) {
  if (failures_left_ == 0) return false;
  NumberProgram::Place place;
  if (!program_.Load(parameters, &registers_) ||
      program_.Run(&registers_, &place) != NumberProgram::Outcome::kDone) {
    --failures_left_;
    return false;
  }
  failures_left_ = kFailuresMax;
  *out = ValueOf(registers_[result_], type_);
  return true;
}

}  // namespace helios::expr
