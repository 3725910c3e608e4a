#include "storage/node/internal/switchover_record.h"

#include "common/base/codec.h"
#include "storage/node/internal/prepared_record.h"

namespace helios::storage {

namespace {

constexpr uint64_t kFormat = 1;

template <typename Number>
void AppendList(const std::vector<Number>& list, std::string* bytes) {
  AppendVarint(bytes, list.size());
  for (const Number number : list) AppendVarint(bytes, number);
}

template <typename Number>
Status Read(ByteReader* from, Number* number) {
  HELIOS_TRY(const uint64_t value, from->Varint());
  *number = static_cast<Number>(value);
  return Status::Ok();
}

template <typename Number>
Status ReadList(ByteReader* from, std::vector<Number>* list) {
  HELIOS_TRY(const uint64_t count, from->Varint());
  while (list->size() < count) HELIOS_TRY(Read(from, &list->emplace_back()));
  return Status::Ok();
}

}  // namespace

std::string EncodeSwitchover(const SwitchoverRecord& record) {
  std::string bytes;
  AppendVarint(&bytes, kFormat);
  AppendVarint(&bytes, record.term);
  AppendVarint(&bytes, record.first_txn.value());
  AppendVarint(&bytes, record.oldest_snapshot);
  AppendVarint(&bytes, record.transactions.size());
  for (const SwitchoverRecord::Transaction& txn : record.transactions) {
    AppendVarint(&bytes, txn.id.value());
    AppendVarint(&bytes, txn.owner);
    AppendVarint(&bytes, txn.committing_group);
    AppendLocks(txn.locks, &bytes);
    AppendList(txn.staged, &bytes);
  }
  AppendList(record.temporary_spaces, &bytes);
  AppendLengthPrefixed(&bytes, record.note);
  return bytes;
}

Result<SwitchoverRecord> DecodeSwitchover(std::string_view bytes) {
  ByteReader from(bytes);
  SwitchoverRecord record;
  HELIOS_TRY(const uint64_t format, from.Varint());
  if (format != kFormat)
    return Error(ErrorCode::kDataCorrupted)
        .Message("the record of a switchover has format {}", format);
  HELIOS_TRY(Read(&from, &record.term));
  HELIOS_TRY(Read(&from, &record.first_txn));
  HELIOS_TRY(Read(&from, &record.oldest_snapshot));
  HELIOS_TRY(const uint64_t count, from.Varint());
  while (record.transactions.size() < count) {
    SwitchoverRecord::Transaction& txn = record.transactions.emplace_back();
    HELIOS_TRY(Read(&from, &txn.id));
    HELIOS_TRY(Read(&from, &txn.owner));
    HELIOS_TRY(Read(&from, &txn.committing_group));
    HELIOS_TRY(ReadLocks(&from, &txn.locks));
    HELIOS_TRY(ReadList(&from, &txn.staged));
  }
  HELIOS_TRY(ReadList(&from, &record.temporary_spaces));
  HELIOS_TRY(record.note, from.LengthPrefixed());
  return record;
}

}  // namespace helios::storage
