#include "storage/node/record.h"

#include "cluster/raft/member.h"
#include "common/base/codec.h"
#include "common/base/compression.h"
#include "common/base/crc32c.h"

namespace helios::storage {
namespace {

constexpr uint8_t kVersion = 1;
constexpr uint8_t kPackedVersion = 3;  // 2 marks the parts of a long record.
constexpr int kPackingLevel = 1;
constexpr size_t kHeaderBytes = 2 + 3 * sizeof(Timestamp);
constexpr uint8_t kFreesSpace = 1;
constexpr size_t kChecksumBytes = 4;
constexpr int kFamilyBits = 4;
static_assert(kv::kFamilyCount <= 1 << kFamilyBits,
              "in the shared log: docs/formats/replication.md");

Status Damaged(std::string_view what) {
  return Error(ErrorCode::kDataCorrupted).Message("a record of the shared log {}", what);
}

}  // namespace

void RecordBatch::Add(Operation::Kind kind, kv::Family family, std::string_view key) {
  operations_.push_back(
      static_cast<char>(static_cast<int>(kind) << kFamilyBits | static_cast<int>(family)));
  AppendLengthPrefixed(&operations_, key);
  ++operation_count_;
}

void RecordBatch::Put(kv::Family family, std::string_view key, std::string_view value) {
  Add(Operation::Kind::kPut, family, key);
  AppendLengthPrefixed(&operations_, value);
}

void RecordBatch::Delete(kv::Family family, std::string_view key) {
  Add(Operation::Kind::kDelete, family, key);
}

void RecordBatch::DeleteRange(kv::Family family, std::string_view begin, std::string_view end) {
  Add(Operation::Kind::kDeleteRange, family, begin);
  AppendLengthPrefixed(&operations_, end);
}

void RecordBatch::Clear() {
  operations_.clear();
  operation_count_ = 0;
}

std::string RecordBatch::Frame(uint8_t version, const CommitLog::Commit& commit,
                               std::string_view body) const {
  std::string bytes;
  bytes.reserve(kHeaderBytes + body.size() + kChecksumBytes);
  bytes.push_back(static_cast<char>(version));
  bytes.push_back(static_cast<char>(frees_space() ? kFreesSpace : 0));
  AppendLittleEndian<uint64_t>(&bytes, commit.timestamp);
  AppendLittleEndian<uint64_t>(&bytes, commit.complete);
  AppendLittleEndian<uint64_t>(&bytes, commit.watermark);
  bytes.append(body);
  AppendLittleEndian<uint32_t>(&bytes, Crc32c(bytes));
  return bytes;
}

std::string RecordBatch::Encode(const CommitLog::Commit& commit) const {
  return Frame(kVersion, commit, operations_);
}

std::string RecordBatch::EncodePacked(const CommitLog::Commit& commit) const {
  // The member refuses what is too long, with the length that the user knows.
  if (kHeaderBytes + operations_.size() + kChecksumBytes > raft::Member::kRecordBytesMax) {
    return Encode(commit);
  }
  std::string body;
  AppendLittleEndian<uint32_t>(&body, static_cast<uint32_t>(operations_.size()));
  body += CompressBlock(BlockCompression::kZstd, kPackingLevel, operations_);
  const bool pays = body.size() <= operations_.size() - operations_.size() / 8;
  return pays ? Frame(kPackedVersion, commit, body) : Encode(commit);
}

Record Record::Over(const RecordBatch& batch) {
  Record record;
  record.operations_ = batch.operations_;
  return record;
}

size_t Record::PlainBytesOf(std::string_view bytes) {
  const bool is_packed =
      bytes.size() >= kHeaderBytes + sizeof(uint32_t) && bytes[0] == kPackedVersion;
  return is_packed ? LoadLittleEndian<uint32_t>(bytes.data() + kHeaderBytes) : bytes.size();
}

Result<Record> Record::Decode(std::string_view bytes) {
  if (bytes.size() < kChecksumBytes) return Damaged("is too short");
  const std::string_view body = bytes.substr(0, bytes.size() - kChecksumBytes);
  if (LoadLittleEndian<uint32_t>(bytes.data() + body.size()) != Crc32c(body)) {
    return Damaged("fails its checksum");
  }
  Record record;
  ByteReader reader(body);
  HELIOS_TRY(const uint8_t version, reader.LittleEndian<uint8_t>());
  if (version != kVersion && version != kPackedVersion) {
    return Damaged("has a version that this server does not know");
  }
  HELIOS_TRY(const uint8_t flags, reader.LittleEndian<uint8_t>());
  record.frees_space_ = (flags & kFreesSpace) != 0;
  HELIOS_TRY(record.timestamp_, reader.LittleEndian<uint64_t>());
  HELIOS_TRY(record.complete_, reader.LittleEndian<uint64_t>());
  HELIOS_TRY(record.watermark_, reader.LittleEndian<uint64_t>());
  if (version == kVersion) {
    record.operations_ = reader.rest();
    return record;
  }
  HELIOS_TRY(const uint32_t plain_bytes, reader.LittleEndian<uint32_t>());
  if (plain_bytes > raft::Member::kRecordBytesMax) return Damaged("has an impossible length");
  HELIOS_TRY(std::string plain,
             DecompressBlock(BlockCompression::kZstd, reader.rest(), plain_bytes));
  record.unpacked_ = std::make_shared<const std::string>(std::move(plain));
  record.operations_ = *record.unpacked_;
  return record;
}

Status Record::ForEach(const std::function<void(const Operation&)>& visit) const {
  ByteReader reader(operations_);
  while (!reader.empty()) {
    Operation operation;
    HELIOS_TRY(const uint8_t code, reader.LittleEndian<uint8_t>());
    const int kind = code >> kFamilyBits;
    const size_t family = code & ((1 << kFamilyBits) - 1);
    if (kind > static_cast<int>(Operation::Kind::kDeleteRange) || family >= kv::kFamilyCount) {
      return Damaged("has an operation that this server does not know");
    }
    operation.kind = static_cast<Operation::Kind>(kind);
    operation.family = static_cast<kv::Family>(family);
    HELIOS_TRY(operation.key, reader.LengthPrefixed());
    if (operation.kind != Operation::Kind::kDelete) {
      HELIOS_TRY(operation.value, reader.LengthPrefixed());
    }
    visit(operation);
  }
  return Status::Ok();
}

}  // namespace helios::storage
