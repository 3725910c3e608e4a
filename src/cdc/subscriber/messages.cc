#include "cdc/subscriber/messages.h"

#include <utility>

#include "common/base/codec.h"
#include "common/base/utf8.h"

namespace helios::subscriber {
namespace {

// Reads zeros once it has failed, so that a decoder asks only at its end.
class FieldReader {
 public:
  explicit FieldReader(std::string_view bytes) : rest_(bytes) {}

  bool has_failed() const { return has_failed_; }
  bool has_read_all() const { return !has_failed_ && rest_.empty(); }
  void Fail() {
    has_failed_ = true;
    rest_ = {};
  }

  std::string_view Bytes(size_t count) {
    if (count > rest_.size()) Fail();
    const std::string_view bytes = rest_.substr(0, count);
    rest_.remove_prefix(bytes.size());
    return bytes;
  }
  std::string_view Rest() { return Bytes(rest_.size()); }
  template <typename T>
  T Number() {
    const std::string_view bytes = Bytes(sizeof(T));
    return has_failed_ ? T{0} : LoadBigEndian<T>(bytes.data());
  }
  char Letter() { return static_cast<char>(Number<uint8_t>()); }
  std::string Name() {
    const std::string_view name = Bytes(rest_.find('\0'));
    Bytes(1);
    if (FindInvalidUtf8(name) < name.size()) Fail();
    return std::string(name);
  }

 private:
  std::string_view rest_;
  bool has_failed_ = false;
};

CommitMessage ReadCommit(FieldReader& in) {
  in.Letter();  // Flags: none are defined.
  return {in.Number<uint64_t>(), in.Number<uint64_t>(), in.Number<int64_t>()};
}

RelationMessage ReadRelation(FieldReader& in) {
  RelationMessage relation = {in.Number<uint32_t>(), in.Name(), in.Name(), in.Letter() == 'f', {}};
  if (relation.schema.empty()) relation.schema = "pg_catalog";
  for (auto count = in.Number<uint16_t>(); count > 0 && !in.has_failed(); --count) {
    const bool is_identity = (in.Number<uint8_t>() & 1) != 0;
    relation.columns.push_back({in.Name(), is_identity});
    in.Bytes(8);  // Type and modifier: values are read as the local column's type.
  }
  return relation;
}

std::vector<Field> ReadRow(FieldReader& in) {
  std::vector<Field> row;
  for (auto count = in.Number<uint16_t>(); count > 0 && !in.has_failed(); --count) {
    const char letter = in.Letter();
    if (letter == 'n' || letter == 'u') {
      row.push_back({static_cast<Field::Kind>(letter), {}});
    } else if (letter == 't' || letter == 'b') {
      row.push_back({static_cast<Field::Kind>(letter), in.Bytes(in.Number<uint32_t>())});
    } else {
      in.Fail();
    }
  }
  return row;
}

RowMessage ReadChange(RowMessage::Kind kind, FieldReader& in) {
  RowMessage change;
  change.kind = kind;
  change.relation = in.Number<uint32_t>();
  char part = in.Letter();
  change.has_old = kind != RowMessage::Kind::kInsert && (part == 'K' || part == 'O');
  if (change.has_old) {
    change.old_row = ReadRow(in);
    if (kind == RowMessage::Kind::kDelete) return change;
    part = in.Letter();
  }
  if (part != 'N' || kind == RowMessage::Kind::kDelete) in.Fail();
  change.new_row = ReadRow(in);
  return change;
}

TruncateMessage ReadTruncate(FieldReader& in) {
  TruncateMessage truncate;
  auto count = in.Number<uint32_t>();
  truncate.restarts_identity = (in.Number<uint8_t>() & 2) != 0;
  for (; count > 0 && !in.has_failed(); --count) {
    truncate.relations.push_back(in.Number<uint32_t>());
  }
  return truncate;
}

void ReadBody(char type, FieldReader& in, Message* message) {
  switch (type) {
    case 'B': {
      const auto commit_lsn = in.Number<uint64_t>();
      in.Bytes(8);  // The time, which the commit repeats.
      message->body = BeginMessage{commit_lsn, in.Number<uint32_t>()};
      break;
    }
    case 'C':
      message->body = ReadCommit(in);
      break;
    case 'R':
      message->body = ReadRelation(in);
      break;
    case 'I':
    case 'U':
    case 'D':
      message->body = ReadChange(static_cast<RowMessage::Kind>(type), in);
      break;
    case 'T':
      message->body = ReadTruncate(in);
      break;
    case 'S':
      message->body = PieceStartMessage{in.Number<uint32_t>(), in.Letter() == 1};
      break;
    case 'E':
      message->body = PieceStopMessage{};
      break;
    case 'c':
      message->body = PiecesCommitMessage{in.Number<uint32_t>(), ReadCommit(in)};
      break;
    case 'A':
      message->body = PiecesAbortMessage{in.Number<uint32_t>(), in.Number<uint32_t>()};
      break;
    case 'O':
    case 'Y':
    case 'M':
      in.Rest();
      break;
    default:
      in.Fail();
  }
}

Status Malformed(std::string_view bytes) {
  return Violation(fmt::format("malformed message of type {} with {} bytes",
                               bytes.empty() ? 0 : static_cast<uint8_t>(bytes[0]), bytes.size()));
}

}  // namespace

Status Violation(std::string_view what) {
  return Error(ErrorCode::kProtocolViolation).Message("invalid stream of changes: {}", what);
}

Result<Frame> DecodeFrame(std::string_view bytes) {
  FieldReader in(bytes);
  const char type = in.Letter();
  Frame frame;
  frame.is_keepalive = type == 'k';
  frame.lsn = in.Number<uint64_t>();
  if (!frame.is_keepalive) in.Bytes(8);  // The end of the publisher's log.
  frame.send_us = in.Number<int64_t>();
  if (frame.is_keepalive) frame.wants_reply = in.Letter() != 0;
  if (type == 'w') frame.message = in.Rest();
  if ((type != 'k' && type != 'w') || !in.has_read_all()) return Malformed(bytes);
  return frame;
}

std::string EncodeFeedback(const Feedback& feedback) {
  std::string bytes = "r";
  AppendBigEndian(&bytes, feedback.received_lsn);
  AppendBigEndian(&bytes, feedback.confirmed_lsn);  // Flushed,
  AppendBigEndian(&bytes, feedback.confirmed_lsn);  // and applied.
  AppendBigEndian(&bytes, feedback.now_us);
  bytes += feedback.wants_reply ? '\1' : '\0';
  return bytes;
}

Result<Message> DecodeMessage(std::string_view bytes, bool is_in_piece) {
  FieldReader in(bytes);
  const char type = in.Letter();
  Message message;
  if (is_in_piece && std::string_view("RYIUDTM").find(type) != std::string_view::npos) {
    message.xid = in.Number<uint32_t>();
  }
  ReadBody(type, in, &message);
  if (!in.has_read_all()) return Malformed(bytes);
  return message;
}

}  // namespace helios::subscriber
