#pragma once

#include <concepts>
#include <cstdint>
#include <string>
#include <string_view>

#include "common/base/codec.h"
#include "common/base/status.h"

namespace helios::protocol::mysql {

// The numbers and strings that MySQL's packets are made of ("Protocol Basics" in the documentation
// of its source). Fixed integers are little-endian: common/base/codec.h.

// An integer in 1, 3, 4 or 9 bytes.
void AppendLengthEncoded(uint64_t value, std::string* out);
// A string behind its length.
void AppendText(std::string_view text, std::string* out);
// The bytes that AppendLengthEncoded takes.
size_t LengthEncodedBytes(uint64_t value);

// Reads a payload from front to back. What would pass its end is 08P01; nothing is allocated.
class PayloadReader {
 public:
  explicit PayloadReader(std::string_view payload) : rest_(payload) {}

  bool empty() const { return rest_.empty(); }
  std::string_view rest() const { return rest_; }

  template <std::integral T>
  Result<T> Int() {
    if (rest_.size() < sizeof(T)) return Malformed();
    const T value = LoadLittleEndian<T>(rest_.data());
    rest_.remove_prefix(sizeof(T));
    return value;
  }
  Result<uint64_t> LengthEncoded();
  Result<std::string_view> Bytes(uint64_t byte_count);
  // Behind its length.
  Result<std::string_view> Text();
  // Up to a zero byte, which goes too.
  Result<std::string_view> TerminatedText();

  // What clients hear of a packet that is not what it says.
  static Status Malformed();

 private:
  std::string_view rest_;
};

}  // namespace helios::protocol::mysql
