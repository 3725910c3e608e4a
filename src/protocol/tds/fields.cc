#include "protocol/tds/fields.h"

#include "common/base/utf8.h"
#include "common/types/text.h"

namespace helios::protocol::tds {
namespace {

// Returns the count of units.
size_t AppendCut(std::string_view text, size_t unit_count_max, std::string* out) {
  const size_t begin = out->size();
  // A unit never takes more than three bytes.
  AppendUtf16(text.substr(0, 3 * unit_count_max + 4), out);
  size_t unit_count = (out->size() - begin) / 2;
  if (unit_count <= unit_count_max) return unit_count;
  unit_count = unit_count_max;
  const auto first_cut = LoadLittleEndian<uint16_t>(out->data() + begin + 2 * unit_count);
  if (IsLowSurrogate(first_cut)) --unit_count;
  out->resize(begin + 2 * unit_count);
  return unit_count;
}

}  // namespace

Status Malformed(std::string_view what) {
  return Error(ErrorCode::kProtocolViolation).Message("malformed TDS message: {}", what);
}

void AppendShortText(std::string_view text, std::string* out) {
  const size_t begin = out->size();
  out->push_back('\0');
  const size_t unit_count = AppendCut(text, UINT8_MAX, out);
  (*out)[begin] = static_cast<char>(unit_count);
}

void AppendLongText(std::string_view text, size_t unit_count_max, std::string* out) {
  const size_t begin = out->size();
  out->append(2, '\0');
  const size_t unit_count = AppendCut(text, unit_count_max, out);
  (*out)[begin] = static_cast<char>(unit_count);
  (*out)[begin + 1] = static_cast<char>(unit_count >> 8);
}

void AppendLowBytes(uint64_t value, size_t byte_count, std::string* out) {
  char bytes[sizeof(value)];
  for (char& byte : bytes) {
    byte = static_cast<char>(value);
    value >>= 8;
  }
  out->append(bytes, byte_count);
}

uint64_t LoadLowBytes(std::string_view bytes) {
  uint64_t value = 0;
  for (size_t i = bytes.size(); i > 0; --i) {
    value = value << 8 | static_cast<unsigned char>(bytes[i - 1]);
  }
  return value;
}

Result<bool> FieldReader::Await(size_t byte_count) {
  if (supply_ == nullptr || byte_count > kRequestBytesMax) return false;
  supplied_.erase(0, supplied_.size() - rest_.size());
  Result<bool> has_more = true;
  while (supplied_.size() < byte_count && has_more.ok() && *has_more) {
    has_more = supply_(&supplied_);
  }
  rest_ = supplied_;
  HELIOS_TRY(has_more.status());
  return rest_.size() >= byte_count;
}

Result<bool> FieldReader::IsAtEnd() {
  if (!rest_.empty()) return false;
  HELIOS_TRY(const bool has_more, Await(1));
  return !has_more;
}

Result<std::string_view> FieldReader::Bytes(size_t byte_count) {
  if (rest_.size() < byte_count) {
    HELIOS_TRY(const bool has_come, Await(byte_count));
    if (!has_come) return Malformed("a field goes beyond its end");
  }
  const std::string_view bytes = rest_.substr(0, byte_count);
  rest_.remove_prefix(byte_count);
  return bytes;
}

Result<std::string> FieldReader::Text(size_t unit_count) {
  HELIOS_TRY(const std::string_view bytes, Bytes(2 * unit_count));
  return DecodeUtf16(bytes);
}

Result<std::string> FieldReader::ShortText() {
  HELIOS_TRY(const auto unit_count, Int<uint8_t>());
  return Text(unit_count);
}

}  // namespace helios::protocol::tds
