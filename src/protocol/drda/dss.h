// The framing of DRDA. A DSS (data stream structure) has six bytes: its length, d0, flags, and the
// number of its request. It holds objects of DDM: a length, a code point, and data or more objects.
//
// Malformed bytes are 08P01.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "protocol/drda/code_points.h"

namespace helios::protocol::drda {

// What an object may hold that fits into one DSS.
inline constexpr size_t kBlockBytes = 32'757;

// Of numbers in SQL data, which the client chooses. Those of the framing are big-endian.
enum class ByteOrder : uint8_t { kBig, kLittle };

Status Malformed(std::string_view what);
// Requires: at most 8 bytes.
uint64_t NumberOf(std::string_view bytes, ByteOrder order = ByteOrder::kBig);
std::string BytesOf(uint64_t number, size_t byte_count, ByteOrder order = ByteOrder::kBig);

struct Object {
  CodePoint code_point;
  std::string data;
};
Result<std::vector<Object>> DecodeObjects(std::string_view bytes);
// Null: there is none.
const std::string* FindObject(const std::vector<Object>& objects, CodePoint code_point);
std::string EncodeObject(CodePoint code_point, std::string_view data);
std::string EncodeNumber(CodePoint code_point, uint64_t number, size_t byte_count);

struct Command {
  CodePoint code_point = {};
  uint16_t correlator = 0;
  std::vector<Object> parameters;
  std::vector<Object> objects;  // That follow it under the same correlator.
  bool ends_chain = false;      // The client waits for all replies now.

  // 0 if the parameter is missing.
  uint64_t Number(CodePoint parameter) const;
};

// Puts commands together from bytes, however they arrive.
//
// Thread safety: none.
class CommandReader {
 public:
  // Of one command with its objects.
  void set_bytes_max(size_t bytes_max) { bytes_max_ = bytes_max; }
  void Feed(std::string_view bytes);
  // None: more bytes are needed. After an error, the next command cannot be found.
  Result<std::optional<Command>> Take();

 private:
  // False: it is not all there.
  Result<bool> TakeSegment();
  Status FinishDss();

  size_t bytes_max_ = 16 * 1024;
  std::string input_;
  size_t at_ = 0;  // In input_.
  bool is_continued_ = false;
  uint8_t flags_ = 0;  // Of the DSS that is being read, as are the next two.
  uint16_t correlator_ = 0;
  std::string payload_;
  std::optional<Command> command_;
  size_t command_bytes_ = 0;
};

// Collects the replies to one chain of commands.
//
// Thread safety: none.
class ReplyWriter {
 public:
  void set_correlator(uint16_t correlator) { correlator_ = correlator; }
  void AddReply(CodePoint code_point, std::string_view parameters);
  // `is_streamed`: a long object does not say its length, and ends with its DSS.
  void AddObject(CodePoint code_point, std::string_view data, bool is_streamed = false);
  size_t byte_count() const { return out_.size(); }
  // Ends the chain.
  std::string Take();

 private:
  void AddDss(uint8_t type, std::string_view payload);

  std::string out_;
  size_t last_at_ = 0;  // Where the last DSS begins.
  uint16_t correlator_ = 0;
};

}  // namespace helios::protocol::drda
