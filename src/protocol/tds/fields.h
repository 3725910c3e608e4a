// Numbers and texts inside messages. Numbers are little-endian, texts are UTF-16.
#pragma once

#include <concepts>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>

#include "common/base/codec.h"
#include "common/base/status.h"
#include "common/types/utf16.h"

namespace helios::protocol::tds {

// What a client may send in one request, and in one row of a bulk load.
inline constexpr size_t kRequestBytesMax = size_t{256} << 20;

// 08P01.
Status Malformed(std::string_view what);

// Behind a count of units in one byte, or in two. A text is cut to fit, between characters.
void AppendShortText(std::string_view text, std::string* out);
void AppendLongText(std::string_view text, size_t unit_count_max, std::string* out);
// The lowest `byte_count` bytes, at most 8.
void AppendLowBytes(uint64_t value, size_t byte_count, std::string* out);
uint64_t LoadLowBytes(std::string_view bytes);

// Reads a message from front to back. A read past its end is 08P01.
//
// Thread safety: none. Lifetime: the bytes outlive it.
class FieldReader {
 public:
  // Appends the next piece of a message. False: there is no more.
  using Supply = std::function<Result<bool>(std::string*)>;

  explicit FieldReader(std::string_view bytes) : rest_(bytes) {}
  // For a message that is still arriving. It keeps only the bytes of the field that it is at.
  explicit FieldReader(Supply supply) : supply_(std::move(supply)) {}
  FieldReader(const FieldReader&) = delete;

  Result<bool> IsAtEnd();
  // Valid until the next call.
  Result<std::string_view> Bytes(size_t byte_count);
  template <std::integral T>
  Result<T> Int() {
    HELIOS_TRY(const std::string_view bytes, Bytes(sizeof(T)));
    return LoadLittleEndian<T>(bytes.data());
  }
  Result<std::string> Text(size_t unit_count);
  // Behind a count of units in one byte.
  Result<std::string> ShortText();

 private:
  // False: the message ends before so many bytes.
  Result<bool> Await(size_t byte_count);

  std::string_view rest_;
  Supply supply_;
  std::string supplied_;  // `rest_` is its end.
};

}  // namespace helios::protocol::tds
