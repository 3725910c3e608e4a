#include "storage_api/change_log.h"

#include <utility>

#include "common/base/codec.h"
#include "common/types/codec/row_codec.h"

namespace helios::hidb {

namespace {

constexpr SqlType kChangeRecordType{type_oid::kBytea, -1};
constexpr uint8_t kCommitIsDurable = 1;
constexpr uint8_t kCommitHasPartsApart = 2;

}  // namespace

std::shared_ptr<const TableLayout> ChangeLayout(SpaceId space) {
  auto layout = std::make_shared<TableLayout>();
  layout->space = space;
  layout->columns.push_back(
      {.id = 1, .type = kChangeRecordType, .physical = PhysicalType::kVarlen, .missing = {}});
  layout->has_segments = false;
  return layout;
}

std::string EncodeChangeRecord(std::string bytes) {
  thread_local RowEncoder small({1});
  // An encoder keeps the memory of its largest row.
  constexpr size_t kSmallBytesMax = 4096;
  const bool is_small = bytes.size() <= kSmallBytesMax;
  const Value value = Value::Bytes(kChangeRecordType, std::move(bytes));
  std::string record;
  if (is_small) {
    small.Encode({&value, 1}, &record);
  } else {
    RowEncoder({1}).Encode({&value, 1}, &record);
  }
  return record;
}

Result<std::string> DecodeChangeRecord(std::string_view record) {
  thread_local RowDecoder decoder({{.id = 1,
                                    .type = kChangeRecordType,
                                    .physical = PhysicalType::kVarlen,
                                    .missing_value = {}}});
  Vector column(kChangeRecordType, PhysicalType::kVarlen, 1);
  Vector* const out = &column;
  HELIOS_TRY(decoder.Decode(record, {&out, 1}, 0));
  if (column.IsNull(0)) {
    return Error(ErrorCode::kDataCorrupted).Message("a record of the change log is empty");
  }
  return std::string(column.View(0));
}

std::string PositionKey(uint64_t position) {
  std::string key;
  AppendBigEndian(&key, position);
  return key;
}

Result<uint64_t> PositionOfKey(std::string_view key) {
  if (key.size() > sizeof(uint64_t)) key.remove_prefix(key.size() - sizeof(uint64_t));
  return ByteReader(key).BigEndian<uint64_t>();
}

std::string PartKey(TxnId txn, uint64_t offset) {
  std::string key = PositionKey(txn.value());
  AppendBigEndian(&key, offset);
  return key;
}

std::string EncodeLoggedCommit(const LoggedCommit& commit) {
  std::string bytes;
  bytes.push_back(static_cast<char>((commit.is_durable ? kCommitIsDurable : 0) |
                                    (commit.has_parts_apart ? kCommitHasPartsApart : 0)));
  AppendVarint(&bytes, commit.txn.value());
  AppendVarint(&bytes, commit.width);
  AppendLittleEndian(&bytes, commit.unix_us);
  AppendLengthPrefixed(&bytes, commit.seal);
  bytes.append(commit.parts);
  return bytes;
}

Result<LoggedCommit> DecodeLoggedCommit(std::string_view bytes) {
  ByteReader reader(bytes);
  LoggedCommit commit;
  HELIOS_TRY(const uint8_t flags, reader.BigEndian<uint8_t>());
  commit.is_durable = (flags & kCommitIsDurable) != 0;
  commit.has_parts_apart = (flags & kCommitHasPartsApart) != 0;
  HELIOS_TRY(const uint64_t txn, reader.Varint());
  commit.txn = TxnId(txn);
  HELIOS_TRY(commit.width, reader.Varint());
  HELIOS_TRY(commit.unix_us, reader.LittleEndian<int64_t>());
  HELIOS_TRY(commit.seal, reader.LengthPrefixed());
  commit.parts = reader.rest();
  return commit;
}

}  // namespace helios::hidb
