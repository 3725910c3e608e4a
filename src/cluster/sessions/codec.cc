#include "cluster/sessions/codec.h"

#include "common/base/error_codes.h"

namespace helios::sessions {
namespace {

bool IsErrorCode(uint32_t wanted) {
#define HELIOS_ERROR_CODE(name, number, sqlstate, retryable) number,
  static constexpr uint32_t kNumbers[] = {
#include "common/base/error_codes.def"
  };
#undef HELIOS_ERROR_CODE
  for (const uint32_t number : kNumbers) {
    if (number == wanted) return true;
  }
  return false;
}

}  // namespace

Status Damaged() {
  return Error(ErrorCode::kProtocolViolation).Message("a message between compute nodes is damaged");
}

void Writer::Put(const Status& status) {
  Put(!status.ok());
  if (status.ok()) return;
  const ErrorInfo& info = status.info();
  Put(static_cast<uint32_t>(info.code));
  Put(info.message);
  Put(info.detail);
  Put(info.hint);
}

bool Reader::Take(std::string& text) {
  const Result<std::string_view> bytes = bytes_.LengthPrefixed();
  if (bytes.ok()) text = *bytes;
  return bytes.ok();
}

bool Reader::Take(double& number) {
  const Result<uint64_t> bits = bytes_.LittleEndian<uint64_t>();
  if (bits.ok()) number = std::bit_cast<double>(*bits);
  return bits.ok();
}

bool Reader::Take(Status& status) {
  bool is_error = false;
  if (!Take(is_error)) return false;
  if (!is_error) return true;
  uint32_t code = 0;
  ErrorInfo info;
  if (!Take(code) || !Take(info.message) || !Take(info.detail) || !Take(info.hint)) return false;
  // A later release may have more of them.
  info.code = IsErrorCode(code) ? static_cast<ErrorCode>(code) : ErrorCode::kInternal;
  status = Status(std::move(info));
  return true;
}

}  // namespace helios::sessions
