// The arguments of the procedures that the protocol answers itself.
#pragma once

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <utility>

#include "common/base/status.h"
#include "protocol/tds/reply.h"
#include "protocol/tds/requests.h"

namespace helios::protocol::tds {

inline constexpr tsql::Outcome kCallSucceeded{.return_code = 0};
inline constexpr tsql::Outcome kCallFailed{.has_failed = true};

inline Status WrongArgument(const Call& call, size_t at, std::string_view kind) {
  return Error(ErrorCode::kDatatypeMismatch)
      .Message("parameter {} of {} must be {}", at + 1, call.name, kind);
}

// `absent`: for one that is missing or NULL.
inline Result<int32_t> IntegerAt(const Call& call, size_t at, int32_t absent = 0) {
  if (at >= call.arguments.size() || call.arguments[at].value.is_null()) return absent;
  const Value& value = call.arguments[at].value;
  const Oid oid = value.type().oid;
  if (oid == type_oid::kInt2) return value.As<int16_t>();
  if (oid == type_oid::kInt4) return value.As<int32_t>();
  if (oid == type_oid::kInt8 && std::in_range<int32_t>(value.As<int64_t>())) {
    return static_cast<int32_t>(value.As<int64_t>());
  }
  return WrongArgument(call, at, "an int");
}

// Empty for one that is missing or NULL.
inline Result<std::string_view> TextAt(const Call& call, size_t at) {
  if (at >= call.arguments.size() || call.arguments[at].value.is_null()) return std::string_view();
  const Value& value = call.arguments[at].value;
  if (value.type().oid != type_oid::kText) return WrongArgument(call, at, "a text");
  return std::string_view(value.bytes());
}

// Does nothing where the client has sent none.
inline void SetInteger(Call& call, size_t at, int64_t number) {
  if (at >= call.arguments.size()) return;
  call.arguments[at].value = Value::Int4(static_cast<int32_t>(number));
  call.arguments[at].type = {.kind = tsql::TypeKind::kInt};
}

inline std::span<tsql::Argument> ArgumentsFrom(Call& call, size_t at) {
  return std::span(call.arguments).subspan(std::min(at, call.arguments.size()));
}

// For errors that drivers know by their number.
inline Result<tsql::Outcome> FailCall(int32_t number, std::string text, Reply& reply) {
  HELIOS_TRY(reply.OnMessage({.number = number, .severity = 16, .text = std::move(text)}));
  return kCallFailed;
}

}  // namespace helios::protocol::tds
