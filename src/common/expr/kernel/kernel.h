#pragma once

#include <concepts>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

#include "common/base/bounded_work.h"
#include "common/expr/evaluator.h"
#include "common/expr/function.h"
#include "common/types/numeric/numeric.h"
#include "common/types/vector.h"

namespace helios::expr {

using Arguments = std::span<const Vector* const>;

// Reads and writes of one value of a vector by its C++ type. Strings are views into the vector,
// numerics are decoded.
template <typename T>
struct ValueTraits {
  static T Load(const Vector& vector, size_t row) { return vector.At<T>(row); }
  static void Store(const T& value, Vector* out, size_t row) { out->Data<T>()[row] = value; }
};
template <>
struct ValueTraits<bool> {
  static bool Load(const Vector& vector, size_t row) { return vector.At<uint8_t>(row) != 0; }
  static void Store(bool value, Vector* out, size_t row) {
    out->Data<uint8_t>()[row] = value ? 1 : 0;
  }
};
template <>
struct ValueTraits<std::string_view> {
  static std::string_view Load(const Vector& vector, size_t row) { return vector.View(row); }
  static void Store(std::string_view value, Vector* out, size_t row) { out->SetString(row, value); }
};
template <>
struct ValueTraits<std::string> {
  static void Store(const std::string& value, Vector* out, size_t row) {
    out->SetString(row, value);
  }
};
template <>
struct ValueTraits<Numeric> {
  static Numeric Load(const Vector& vector, size_t row) {
    return Numeric::Decode(vector.View(row));
  }
  static void Store(const Numeric& value, Vector* out, size_t row) {
    out->SetString(row, value.Encode());
  }
};

template <typename T>
Status StoreResult(const T& value, Vector* out, size_t row) {
  ValueTraits<T>::Store(value, out, row);
  return Status::Ok();
}
template <typename T>
Status StoreResult(const std::optional<T>& value, Vector* out, size_t row) {
  if (value.has_value()) {
    ValueTraits<T>::Store(*value, out, row);
  } else {
    out->SetNull(row);
  }
  return Status::Ok();
}
// Long strings become part of the vector as they are: a copy of a gigabyte takes time and memory.
void AdoptString(std::string value, Vector* out, size_t row);
inline Status StoreResult(std::string&& value, Vector* out, size_t row) {
  constexpr size_t kLongBytes = 1 << 20;
  if (value.size() < kLongBytes) {
    out->SetString(row, value);
  } else {
    AdoptString(std::move(value), out, row);
  }
  return Status::Ok();
}
template <typename T>
Status StoreResult(Result<T>&& value, Vector* out, size_t row) {
  if (!value.ok()) return std::move(value).status();
  return StoreResult(std::move(value).value(), out, row);
}

namespace internal {

// Reading a value's bytes is the work that most functions do at least.
template <typename T>
size_t StepsOf(const T&) {
  return 0;
}
template <>
inline size_t StepsOf(const std::string_view& bytes) {
  return bytes.size();
}

// The rows that hold values: `store` computes one, and adds its steps.
template <typename Store>
Status ForValidRows(size_t row_count, const Vector& out, Store store) {
  const bool all_valid = out.validity().AllValid();
  StepCounter steps;
  for (size_t row = 0; row < row_count; ++row) {
    if (!all_valid && !out.validity().IsValid(row)) continue;
    HELIOS_TRY(store(row, &steps));
  }
  return Status::Ok();
}

template <auto F, typename R, typename... A, size_t... I>
Status MapRows(FunctionCall&, [[maybe_unused]] Arguments arguments, size_t row_count, Vector* out,
               R (*)(A...), std::index_sequence<I...>) {
  return ForValidRows(row_count, *out, [&](size_t row, [[maybe_unused]] StepCounter* steps) {
    return [&](const std::remove_cvref_t<A>&... values) {
      (steps->Add(StepsOf(values)), ...);
      return StoreResult(F(values...), out, row);
    }(ValueTraits<std::remove_cvref_t<A>>::Load(*arguments[I], row)...);
  });
}
template <auto F, typename R, typename... A, size_t... I>
Status MapRows(FunctionCall& call, [[maybe_unused]] Arguments arguments, size_t row_count,
               Vector* out, R (*)(FunctionCall&, A...), std::index_sequence<I...>) {
  return ForValidRows(row_count, *out, [&](size_t row, [[maybe_unused]] StepCounter* steps) {
    return [&](const std::remove_cvref_t<A>&... values) {
      (steps->Add(StepsOf(values)), ...);
      return StoreResult(F(call, values...), out, row);
    }(ValueTraits<std::remove_cvref_t<A>>::Load(*arguments[I], row)...);
  });
}

template <typename R, typename... A>
constexpr size_t ArityOf(R (*)(A...)) {
  return sizeof...(A);
}
template <typename R, typename... A>
constexpr size_t ArityOf(R (*)(FunctionCall&, A...)) {
  return sizeof...(A);
}

}  // namespace internal

// The kernel of a strict function from a plain function of one row: `F` takes values (fixed types,
// std::string_view, Numeric), with a FunctionCall& first if it needs one, and returns a value, a
// std::optional of one (empty: NULL), or a Result of either.
template <auto F>
Status Map(FunctionCall& call, Arguments arguments, size_t row_count, Vector* out) {
  return internal::MapRows<F>(call, arguments, row_count, out, +F,
                              std::make_index_sequence<internal::ArityOf(+F)>());
}

// The state that a call site keeps between chunks, made when first asked for.
template <typename T>
T& CallState(FunctionCall& call) {
  if (call.state == nullptr) call.state = std::make_shared<T>();
  return *static_cast<T*>(call.state.get());
}

inline bool AnyNull(Arguments arguments, size_t row) {
  for (const Vector* argument : arguments) {
    if (argument->IsNull(row)) return true;
  }
  return false;
}

// One kernel of the tables in tables/generated/functions.def, found by its key.
struct KernelEntry {
  std::string_view key;
  ScalarKernel kernel;
  SelectKernel select = nullptr;
};

using TableFunctionStart = Result<std::unique_ptr<TableFunctionState>> (*)(
    EvalContext& context, std::span<const Vector* const> arguments, size_t row,
    std::span<const SqlType> column_types);
struct TableKernelEntry {
  std::string_view key;
  TableFunctionStart start;
};

}  // namespace helios::expr
