// MySQL's functions and operators over arguments that are bound.
#pragma once

#include <span>

#include "dialect/mysql/rules/converter.h"

namespace helios::sql::mysql {

// A function that is more than a row of the registry with arguments of fixed types.
struct TypedCall {
  using Make = Result<ExprPtr> (*)(const Converter& converter, Operands& arguments);
  static constexpr uint16_t kAnyCount = UINT16_MAX;

  std::string_view name;
  uint16_t least, most;  // Of arguments.
  // What they become, a letter for each: t text, b bytes, i integer, u 64 bits, d double,
  // T date and time, J document, j value in a document, v vector, ? as it is. The letters behind a
  // star repeat.
  std::string_view letters;
  Make make = nullptr;  // Null: a call of the registry's function with this name.
};

// --- typed_calls.cc. `name` has no schema.
bool IsTypedCall(std::string_view name);
// Converts the arguments, and chooses among overloads. Requires: IsTypedCall.
Result<ExprPtr> MakeTypedCall(const Converter& converter, std::string_view name,
                              Operands arguments);
// Of the registry's functions with the name, that which loses least of the arguments.
Result<ExprPtr> CallClosest(const Converter& converter, std::string_view name, Operands& arguments);

// --- typed_numbers.cc, typed_dates.cc
std::span<const TypedCall> TypedNumberCalls();
std::span<const TypedCall> TypedDateCalls();

// --- typed_operators.cc
// Arithmetic, and LIKE of binary strings. Null: the operands are left to PostgreSQL's operator.
Result<ExprPtr> MakeTypedOperator(const Converter& converter, std::string_view name, ExprPtr* left,
                                  ExprPtr* right);
// Gives the operands types that PostgreSQL compares as MySQL does. 22000 for a constant that must
// be a date and is none.
Status MakeComparable(const Converter& converter, bool is_equality, ExprPtr* left, ExprPtr* right);

}  // namespace helios::sql::mysql
