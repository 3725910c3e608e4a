#include "protocol/drda/dss.h"

#include <algorithm>
#include <utility>

namespace helios::protocol::drda {
namespace {

constexpr size_t kDssHeadBytes = 6, kObjectHeadBytes = 4;
constexpr size_t kSegmentBytesMax = 0x7fff;
// In the length of a segment: another one follows. In that of an object: a longer length does.
constexpr uint16_t kGoesOn = 0x8000;
constexpr char kMagic = '\xd0';
constexpr uint8_t kRequestDss = 1, kReplyDss = 2, kObjectDss = 3, kTypeBits = 0x0f;
constexpr uint8_t kChained = 0x40, kSameCorrelator = 0x10;
// An object takes much more memory than its four bytes.
constexpr size_t kObjectCountMax = 65'536;

}  // namespace

Status Malformed(std::string_view what) {
  return Error(ErrorCode::kProtocolViolation).Message("malformed {}", what);
}

uint64_t NumberOf(std::string_view bytes, ByteOrder order) {
  uint64_t number = 0;
  for (size_t i = 0; i < bytes.size(); ++i) {
    const size_t index = order == ByteOrder::kBig ? i : bytes.size() - 1 - i;
    number = number << 8 | static_cast<uint8_t>(bytes[index]);
  }
  return number;
}

std::string BytesOf(uint64_t number, size_t byte_count, ByteOrder order) {
  std::string bytes(byte_count, '\0');
  for (size_t i = 0; i < byte_count; ++i, number >>= 8) {
    bytes[order == ByteOrder::kBig ? byte_count - 1 - i : i] = static_cast<char>(number);
  }
  return bytes;
}

Result<std::vector<Object>> DecodeObjects(std::string_view bytes) {
  std::vector<Object> objects;
  while (!bytes.empty()) {
    if (bytes.size() < kObjectHeadBytes) return Malformed("head of an object");
    const uint64_t said = NumberOf(bytes.substr(0, 2));
    const auto code_point = static_cast<CodePoint>(NumberOf(bytes.substr(2, 2)));
    bytes.remove_prefix(kObjectHeadBytes);
    if ((said & ~kGoesOn) < kObjectHeadBytes) return Malformed("length of an object");
    uint64_t length = (said & ~kGoesOn) - kObjectHeadBytes;
    if ((said & kGoesOn) != 0) {
      const size_t length_bytes = length;
      if (length_bytes > 8 || length_bytes > bytes.size()) return Malformed("length of an object");
      length = length_bytes == 0 ? bytes.size() : NumberOf(bytes.substr(0, length_bytes));
      bytes.remove_prefix(length_bytes);
    }
    if (length > bytes.size()) return Malformed("length of an object");
    if (objects.size() == kObjectCountMax) return Malformed("list of objects: it is too long");
    objects.push_back({code_point, std::string(bytes.substr(0, length))});
    bytes.remove_prefix(length);
  }
  return objects;
}

const std::string* FindObject(const std::vector<Object>& objects, CodePoint code_point) {
  const auto found = std::ranges::find(objects, code_point, &Object::code_point);
  return found == objects.end() ? nullptr : &found->data;
}

std::string EncodeObject(CodePoint code_point, std::string_view data) {
  const bool is_long = kObjectHeadBytes + data.size() > kSegmentBytesMax;
  std::string bytes = BytesOf(kObjectHeadBytes + (is_long ? kGoesOn + 4 : data.size()), 2);
  bytes += BytesOf(static_cast<uint16_t>(code_point), 2);
  if (is_long) bytes += BytesOf(data.size(), 4);
  return bytes.append(data);
}

std::string EncodeNumber(CodePoint code_point, uint64_t number, size_t byte_count) {
  return EncodeObject(code_point, BytesOf(number, byte_count));
}

uint64_t Command::Number(CodePoint parameter) const {
  const std::string* const data = FindObject(parameters, parameter);
  return data == nullptr ? 0 : NumberOf(std::string_view(*data).substr(0, 8));
}

void CommandReader::Feed(std::string_view bytes) {
  input_.erase(0, std::exchange(at_, 0));
  input_ += bytes;
}

Result<bool> CommandReader::TakeSegment() {
  const std::string_view rest = std::string_view(input_).substr(at_);
  const size_t head_bytes = is_continued_ ? 2 : kDssHeadBytes;
  if (rest.size() < head_bytes) return false;
  const uint64_t said = NumberOf(rest.substr(0, 2));
  const size_t length = said & ~kGoesOn;
  const bool goes_on = (said & kGoesOn) != 0;
  if (!is_continued_ && rest[2] != kMagic) return Malformed("head of a DSS");
  if (length < head_bytes || (goes_on && length != kSegmentBytesMax)) {
    return Malformed("length of a DSS");
  }
  if (command_bytes_ + length > bytes_max_) {
    return Error(ErrorCode::kProtocolViolation).Message("a command exceeds {} bytes", bytes_max_);
  }
  if (rest.size() < length) return false;
  if (!is_continued_) {
    flags_ = static_cast<uint8_t>(rest[3]);
    correlator_ = static_cast<uint16_t>(NumberOf(rest.substr(4, 2)));
  }
  payload_ += rest.substr(head_bytes, length - head_bytes);
  at_ += length;
  command_bytes_ += length;
  is_continued_ = goes_on;
  return true;
}

Status CommandReader::FinishDss() {
  HELIOS_TRY(std::vector<Object> objects, DecodeObjects(std::exchange(payload_, {})));
  if ((flags_ & (kChained | kSameCorrelator)) == kSameCorrelator) return Malformed("chain");
  if (command_.has_value()) {
    if ((flags_ & kTypeBits) != kObjectDss || correlator_ != command_->correlator ||
        command_->objects.size() + objects.size() > kObjectCountMax) {
      return Malformed("chain");
    }
    for (Object& object : objects) command_->objects.push_back(std::move(object));
  } else {
    if ((flags_ & kTypeBits) != kRequestDss || objects.size() != 1) return Malformed("request");
    HELIOS_TRY(std::vector<Object> parameters, DecodeObjects(objects[0].data));
    command_ = {objects[0].code_point, correlator_, std::move(parameters)};
  }
  command_->ends_chain = (flags_ & kChained) == 0;
  return Status::Ok();
}

Result<std::optional<Command>> CommandReader::Take() {
  while (true) {
    HELIOS_TRY(const bool is_there, TakeSegment());
    if (!is_there) {
      // An idle connection keeps no buffer.
      if (at_ == input_.size()) Feed({});
      if (input_.empty()) input_.shrink_to_fit();
      return std::optional<Command>();
    }
    if (is_continued_) continue;
    HELIOS_TRY(FinishDss());
    if ((flags_ & kSameCorrelator) != 0) continue;
    command_bytes_ = 0;
    return std::exchange(command_, std::nullopt);
  }
}

void ReplyWriter::AddReply(CodePoint code_point, std::string_view parameters) {
  AddDss(kReplyDss, EncodeObject(code_point, parameters));
}

void ReplyWriter::AddObject(CodePoint code_point, std::string_view data, bool is_streamed) {
  if (!is_streamed || data.size() <= kBlockBytes) {
    return AddDss(kObjectDss, EncodeObject(code_point, data));
  }
  std::string object = BytesOf(kGoesOn + kObjectHeadBytes, 2);
  object += BytesOf(static_cast<uint16_t>(code_point), 2);
  AddDss(kObjectDss, object.append(data));
}

void ReplyWriter::AddDss(uint8_t type, std::string_view payload) {
  std::string head = {kMagic, static_cast<char>(type)};
  head += BytesOf(correlator_, 2);
  if (!out_.empty()) {
    const bool is_same = out_.compare(last_at_ + 4, 2, head, 2, 2) == 0;
    out_[last_at_ + 3] |= static_cast<char>(kChained | (is_same ? kSameCorrelator : 0));
  }
  last_at_ = out_.size();
  do {
    const std::string_view piece = payload.substr(0, kSegmentBytesMax - 2 - head.size());
    payload.remove_prefix(piece.size());
    out_ += BytesOf((payload.empty() ? 0 : kGoesOn) | (2 + head.size() + piece.size()), 2);
    out_ += std::exchange(head, {});
    out_ += piece;
  } while (!payload.empty());
}

std::string ReplyWriter::Take() { return std::exchange(out_, {}); }

}  // namespace helios::protocol::drda
