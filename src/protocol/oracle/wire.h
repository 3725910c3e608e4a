// Numbers and bytes inside messages.
//
//   number   a byte with the count of big-endian bytes that follow; 0x80 in it: negative
//   bytes    a length of up to 252, or fe and chunks: each a number and its bytes, then 0
//   text     a number with the length, then, unless that is 0, the bytes as above
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>

#include "common/base/status.h"

namespace helios::protocol::oracle {

// The first byte of a message.
enum class MessageType : uint8_t {
  kProtocol = 1,
  kDataTypes = 2,
  kCall = 3,
  kEnding = 4,
  kRowHeader = 6,
  kRow = 7,
  kParameters = 8,
  kStatus = 9,
  kDirections = 11,
  kLobData = 14,
  kDescription = 16,
  kPiggyback = 17,  // A call without an answer, before another one.
  kNetworkServices = 0xde,
};

inline constexpr uint16_t kUtf8Charset = 873, kUtf16Charset = 2000;

// What a client has said of the forms that it reads and writes.
struct ClientForm {
  // The user's name and SQL have a length of their own before them.
  bool counts_texts = true;
  // A signed byte, as the scale of a column, is one byte. Otherwise it is a number.
  bool has_raw_scale = true;

  // What else is known of the two families of drivers that this tells apart.
  bool obeys_directions() const { return has_raw_scale; }
  bool parses_again_without_cursor() const { return has_raw_scale; }
  bool cuts_long_texts() const { return !has_raw_scale; }
};

// 08P01.
Status Malformed(std::string_view what);
// ORA-03115, "… is not supported".
Status Unsupported(std::string_view what);

// Takes fields off a message, which has no length: only its fields tell where it ends. After the
// first failure all fields are zero or empty.
//
// Thread safety: none. Lifetime: the message outlives it.
class Reader {
 public:
  // `read_more` appends to the message. False, or null: there is no more.
  explicit Reader(const std::string& message, std::function<bool()> read_more = nullptr)
      : message_(message), read_more_(std::move(read_more)) {}

  uint8_t Byte();
  // Only says whether something follows later.
  bool Pointer() { return Byte() != 0; }
  // A negative one gives its amount.
  uint64_t Number();
  // For counts. Fails beyond `max`.
  uint32_t NumberUpTo(uint32_t max);
  uint16_t BigEndian16();
  // Valid until the next call.
  std::string_view Raw(size_t byte_count);
  void AppendBytes(std::string* out);
  std::string Bytes();
  std::string Text();
  // A text whose length an earlier field has given.
  std::string Characters(size_t byte_count, ClientForm form);
  // Skips fields: 'p' stands for a byte, and 'n' for a number.
  void Skip(std::string_view fields);
  void Expect(MessageType type);

  void Fail(Status status);
  bool ok() const { return status_.ok(); }
  const Status& status() const { return status_; }
  // Whether it has failed because the message ends too soon.
  bool is_short() const { return is_short_; }
  // The status, or an error if bytes are left.
  Status Finish();

 private:
  const std::string& message_;
  const std::function<bool()> read_more_;
  size_t at_ = 0;
  Status status_;
  bool is_short_ = false;
};

inline void AppendByte(uint64_t byte, std::string* out) { out->push_back(static_cast<char>(byte)); }
inline void AppendType(MessageType type, std::string* out) { *out += static_cast<char>(type); }
void AppendBigEndian(uint64_t number, size_t byte_count, std::string* out);
uint64_t BigEndianOf(std::string_view bytes);
void AppendNumber(uint64_t number, std::string* out);
void AppendSigned(int64_t number, std::string* out);
// Empty bytes are NULL.
void AppendBytes(std::string_view bytes, std::string* out);
void AppendText(std::string_view text, std::string* out);

// National texts and the contents of CLOBs are big-endian UTF-16.
std::string ToNational(std::string_view text);
Result<std::string> FromNational(std::string bytes);

}  // namespace helios::protocol::oracle
