#include "common/expr/identity_values.h"

#include <optional>
#include <utility>

#include "common/expr/kernel/families.h"
#include "common/types/value.h"

namespace helios::expr {

namespace {

// Calls in the order of the rows: what is given behind a number decides on the next one. Rows that
// follow each other ask the session once, for the greatest of them.
Status TakeValues(FunctionCall& call, Arguments arguments, size_t row_count, Vector* out) {
  SessionServices* const session = call.context.session;
  if (session == nullptr) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("an identity column cannot take a value in this place");
  }
  const Vector& given = *arguments[1];
  const Vector& takes_zero = *arguments[2];
  std::optional<size_t> greatest;
  const auto follow = [&]() -> Status {
    if (!greatest.has_value()) return Status::Ok();
    const size_t row = *std::exchange(greatest, std::nullopt);
    return session->Call("follow_identity_value", arguments, row, out, row);
  };
  for (size_t row = 0; row < row_count; ++row) {
    if (takes_zero.IsNull(row) && given.IsNull(row)) {
      out->SetNull(row);
      continue;
    }
    const bool is_given =
        !given.IsNull(row) &&
        (given.At<int64_t>(row) != 0 || takes_zero.IsNull(row) || takes_zero.At<uint8_t>(row) != 0);
    if (!is_given) {
      HELIOS_TRY(follow());
      HELIOS_TRY(session->Call("next_identity_value", arguments, row, out, row));
      continue;
    }
    const auto value = given.At<int64_t>(row);
    out->Set<int64_t>(row, value);
    if (!greatest.has_value() || value > given.At<int64_t>(*greatest)) greatest = row;
  }
  return follow();
}

}  // namespace

const ScalarFunction* TakeIdentityValue() {
  static const ScalarFunction function = [] {
    ScalarFunction take;
    take.oid = kInvalidOid;
    take.name = "take_identity_value";
    take.arguments = {type_oid::kRegclass, type_oid::kInt8, type_oid::kBool};
    take.result = type_oid::kInt8;
    take.volatility = Volatility::kVolatile;
    take.strict = false;
    take.needs_session = true;
    take.kernel = TakeValues;
    return take;
  }();
  return &function;
}

const ScalarFunction* NextIdentityValue() {
  static const ScalarFunction function = [] {
    ScalarFunction next;
    next.oid = kInvalidOid;
    next.name = "next_identity_value";
    next.arguments = {type_oid::kRegclass};
    next.result = type_oid::kInt8;
    next.volatility = Volatility::kVolatile;
    next.needs_session = true;
    next.kernel = CallSession;
    return next;
  }();
  return &function;
}

Status AnnounceSequenceValues(SessionServices& session, const Vector& sequences, size_t row_count) {
  for (size_t row = 0; row < row_count; ++row) {
    if (sequences.IsNull(row) || sequences.At<int32_t>(row) != sequences.At<int32_t>(0))
      return Status::Ok();
  }
  const Vector count = Value::Int4(static_cast<int32_t>(row_count)).ToConstant();
  const Vector* const arguments[] = {&count};
  return session.Call("expect_sequence_values", arguments, 0, nullptr, 0);
}

}  // namespace helios::expr
