#include "storage/node/search/sorted_table.h"

#include <algorithm>

namespace helios::storage::search {
namespace {

constexpr uint32_t kBlockEntries = 128;

Status ReadEntry(std::string_view block, uint32_t ordinal, SortedTable::Entry* entry) {
  const size_t place = ordinal % kBlockEntries * sizeof(uint32_t);
  if (place + sizeof(uint32_t) > block.size()) return Malformed();
  const auto offset = LoadLittleEndian<uint32_t>(block.data() + place);
  if (offset > block.size()) return Malformed();
  ByteReader reader(block.substr(offset));
  HELIOS_TRY(entry->key, reader.LengthPrefixed());
  HELIOS_TRY(entry->value, reader.LengthPrefixed());
  return Status::Ok();
}

}  // namespace

Status SortedTable::Open(const BlockFile& file, ByteReader& footer) {
  file_ = &file;
  HELIOS_TRY(size_, footer.LittleEndian<uint32_t>());
  HELIOS_TRY(ReadArray(footer, &extents_));
  if (extents_.size() != (size_t{size_} + kBlockEntries - 1) / kBlockEntries) return Malformed();
  first_keys_.resize(extents_.size());
  for (std::string& key : first_keys_) {
    HELIOS_TRY(key, footer.LengthPrefixed());
  }
  HELIOS_TRY(last_key_, footer.LengthPrefixed());
  return Status::Ok();
}

Result<SortedTable::Entry> SortedTable::At(uint32_t ordinal) const {
  Entry entry;
  HELIOS_TRY(entry.block, file_->Read(extents_[ordinal / kBlockEntries]));
  HELIOS_TRY(ReadEntry(*entry.block, ordinal, &entry));
  return entry;
}

void SortedTable::Prefetch(uint32_t ordinal) const {
  file_->Prefetch(extents_[ordinal / kBlockEntries]);
}

Status SortedTable::Find(std::string_view key,
                         const std::function<void(uint32_t, std::string_view)>& visit) const {
  if (size_ == 0 || key < first_keys_.front() || key > last_key_) return Status::Ok();
  const auto behind = std::lower_bound(first_keys_.begin() + 1, first_keys_.end(), key);
  uint32_t low = static_cast<uint32_t>(behind - first_keys_.begin() - 1) * kBlockEntries;
  HELIOS_TRY(Entry entry, At(low));
  for (uint32_t high = std::min(low + kBlockEntries, size_); low < high;) {
    const uint32_t middle = low + (high - low) / 2;
    HELIOS_TRY(ReadEntry(*entry.block, middle, &entry));
    if (entry.key < key) {
      low = middle + 1;
    } else {
      high = middle;
    }
  }
  for (; low < size_; ++low) {
    if (low % kBlockEntries == 0) {
      HELIOS_TRY(entry, At(low));
    }
    HELIOS_TRY(ReadEntry(*entry.block, low, &entry));
    if (entry.key != key) break;
    visit(low, entry.value);
  }
  return Status::Ok();
}

Status SortedTableWriter::Add(std::string_view key, std::string_view value) {
  if (offsets_.empty()) AppendLengthPrefixed(&first_keys_, key);
  last_key_ = key;
  offsets_.push_back(static_cast<uint32_t>(entries_.size()));
  AppendLengthPrefixed(&entries_, key);
  AppendLengthPrefixed(&entries_, value);
  return ++size_ % kBlockEntries == 0 ? WriteBlock() : Status::Ok();
}

Status SortedTableWriter::WriteBlock() {
  for (uint32_t& offset : offsets_) offset += static_cast<uint32_t>(BytesOf(offsets_).size());
  HELIOS_TRY(extents_.emplace_back(), file_.Add(entries_.insert(0, BytesOf(offsets_))));
  entries_.clear();
  offsets_.clear();
  return Status::Ok();
}

Status SortedTableWriter::Finish(std::string* footer) {
  if (!offsets_.empty()) HELIOS_TRY(WriteBlock());
  AppendLittleEndian(footer, size_);
  AppendLengthPrefixed(footer, BytesOf(extents_));
  footer->append(first_keys_);
  AppendLengthPrefixed(footer, last_key_);
  return Status::Ok();
}

}  // namespace helios::storage::search
