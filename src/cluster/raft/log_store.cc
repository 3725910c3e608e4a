#include "cluster/raft/log_store.h"

#include <algorithm>
#include <iterator>

#include "cluster/raft/internal/parts.h"
#include "common/base/check.h"
#include "common/base/codec.h"

namespace helios::raft {
namespace {

constexpr kv::Family kFamily = kv::Family::kRaft;
constexpr std::string_view kAppliedKey = "a";
constexpr std::string_view kBeginKey = "b";
constexpr std::string_view kEntryPrefix = "e";
constexpr std::string_view kMembersKey = "m";
constexpr std::string_view kOpenKey = "o";
constexpr std::string_view kHardStateKey = "p";
constexpr size_t kRecentBytesMax = 16 << 20;
// A record that has outgrown the first gets room for the second: the longest that members propose.
constexpr size_t kShortRecordBytes = 4 << 20;
constexpr size_t kLongRecordBytes = 64 << 20;

std::string EntryKey(uint64_t index) {
  std::string key(kEntryPrefix);
  AppendBigEndian<uint64_t>(&key, index);
  return key;
}
std::string EntriesEnd() { return "f"; }

std::string EncodePosition(Position position) {
  std::string bytes;
  AppendLittleEndian<uint64_t>(&bytes, position.index);
  AppendLittleEndian<uint64_t>(&bytes, position.term);
  return bytes;
}

Result<Position> DecodePosition(std::string_view bytes) {
  ByteReader reader(bytes);
  Position position;
  HELIOS_TRY(position.index, reader.LittleEndian<uint64_t>());
  HELIOS_TRY(position.term, reader.LittleEndian<uint64_t>());
  return position;
}

std::string EncodeHardState(const HardState& hard_state) {
  std::string bytes = EncodePosition({hard_state.term, hard_state.vote});
  AppendLittleEndian<uint64_t>(&bytes, hard_state.commit);
  return bytes;
}

// An entry is stored behind its term.
constexpr size_t kTermBytes = 8;

Status Missing(uint64_t index) {
  return Error(ErrorCode::kDataCorrupted).Message("entry {} of the shared log is missing", index);
}

}  // namespace

Status LogStore::Load() {
  kv::PinnedValue value;
  const auto read_position = [&](std::string_view key, Position* to) -> Status {
    HELIOS_TRY(const bool is_stored, store_.Get(kFamily, key, &value));
    if (is_stored) {
      HELIOS_TRY(*to, DecodePosition(value.view()));
    }
    return Status::Ok();
  };
  HELIOS_TRY(read_position(kBeginKey, &begin_));
  HELIOS_TRY(read_position(kAppliedKey, &applied_));
  HELIOS_TRY(const bool has_members, store_.Get(kFamily, kMembersKey, &value));
  if (has_members) members_ = value.view();
  // Both are stored in one batch. Whether they have changed before, is not known any more.
  members_index_ = applied_.index;
  HELIOS_TRY(const bool has_hard_state, store_.Get(kFamily, kHardStateKey, &value));
  if (has_hard_state) {
    ByteReader reader(value.view());
    HELIOS_TRY(hard_state_.term, reader.LittleEndian<uint64_t>());
    HELIOS_TRY(hard_state_.vote, reader.LittleEndian<uint64_t>());
    HELIOS_TRY(hard_state_.commit, reader.LittleEndian<uint64_t>());
  }
  open_records_.clear();
  joined_.clear();
  HELIOS_TRY(const bool has_open, store_.Get(kFamily, kOpenKey, &value));
  stored_open_ = has_open ? value.view() : "";
  if (has_open) {
    ByteReader reader(value.view());
    while (!reader.empty()) {
      HELIOS_TRY(const uint64_t newest, reader.LittleEndian<uint64_t>());
      HELIOS_TRY(open_records_[newest], reader.LittleEndian<uint64_t>());
    }
  }
  terms_ = {begin_};
  last_ = begin_;
  const std::string first = EntryKey(first_index());
  const std::string end = EntriesEnd();
  {
    const auto iterator = store_.NewIterator(kFamily, {.lower = first, .upper = end});
    iterator->SeekToLast();
    HELIOS_TRY(iterator->status());
    if (!iterator->Valid()) return Status::Ok();
    HELIOS_TRY(last_.index, ByteReader(iterator->key().substr(1)).BigEndian<uint64_t>());
    HELIOS_TRY(last_.term, ByteReader(iterator->value()).LittleEndian<uint64_t>());
  }
  const kv::KeyRangeView range{first, end};
  byte_count_ = store_.ApproximateSizes(kFamily, {&range, 1})[0];
  // Terms only rise: each begins where a search by halves says.
  const auto stored_term = [&](uint64_t index) -> Result<uint64_t> {
    HELIOS_TRY(const bool is_stored, store_.Get(kFamily, EntryKey(index), &value));
    if (!is_stored) return Missing(index);
    return ByteReader(value.view()).LittleEndian<uint64_t>();
  };
  uint64_t next = first_index();
  while (next <= last_.index) {
    HELIOS_TRY(const uint64_t term, stored_term(next));
    NoteTerm({next, term});
    uint64_t inside = next;
    uint64_t outside = last_.index + 1;
    while (outside - inside > 1) {
      const uint64_t middle = inside + (outside - inside) / 2;
      HELIOS_TRY(const uint64_t found, stored_term(middle));
      (found == term ? inside : outside) = middle;
    }
    next = outside;
  }
  return Status::Ok();
}

void LogStore::NoteTerm(Position position) {
  if (terms_.back().term != position.term) terms_.push_back(position);
}

uint64_t LogStore::TermOf(uint64_t index) const {
  if (index < begin_.index || index > last_.index) return 0;
  const auto after = std::ranges::upper_bound(terms_, index, {}, &Position::index);
  return std::prev(after)->term;
}

Status LogStore::Read(uint64_t low, uint64_t high, uint64_t byte_count_max,
                      const std::function<void(std::string_view)>& add) const {
  HELIOS_CHECK(low > begin_.index && high <= last_.index + 1 && low < high);
  uint64_t byte_count = 0;
  const auto take = [&](std::string_view bytes) {
    byte_count += bytes.size();
    if (byte_count > byte_count_max && byte_count != bytes.size()) return false;
    add(bytes);
    return true;
  };
  if (!recent_.empty() && low >= recent_.front().position.index) {
    for (uint64_t index = low; index < high; ++index) {
      if (!take(recent_[index - recent_.front().position.index].bytes)) break;
    }
    return Status::Ok();
  }
  const auto iterator =
      store_.NewIterator(kFamily, {.lower = EntryKey(low), .upper = EntryKey(high)});
  uint64_t index = low;
  for (iterator->SeekToFirst(); iterator->Valid(); iterator->Next(), ++index) {
    if (iterator->key() != EntryKey(index)) return Missing(index);
    if (!take(iterator->value().substr(kTermBytes))) return Status::Ok();
  }
  HELIOS_TRY(iterator->status());
  return index == high ? Status::Ok() : Missing(index);
}

void LogStore::CutRecent(uint64_t index) {
  while (!recent_.empty() && recent_.back().position.index >= index) {
    recent_bytes_ -= recent_.back().bytes.size();
    recent_.pop_back();
  }
}

Status LogStore::Append(std::span<const StoredEntry> entries, const HardState& hard_state,
                        bool sync) {
  // Otherwise the member could vote twice in one term, after a crash or without one.
  HELIOS_CHECK(hard_state.term >= hard_state_.term);
  const bool is_new_term = hard_state.term > hard_state_.term;
  HELIOS_CHECK(is_new_term || hard_state_.vote == 0 || hard_state.vote == hard_state_.vote);
  const std::unique_ptr<kv::WriteBatch> batch = store_.NewBatch();
  batch->SetFreesSpace();  // Whether there is room, the leader asks before it proposes.
  if (!entries.empty()) {
    const uint64_t first = entries.front().position.index;
    HELIOS_CHECK(first > begin_.index && first <= last_.index + 1);
    if (first <= last_.index) {
      HELIOS_CHECK(first > applied_.index);
      batch->DeleteRange(kFamily, EntryKey(first), EntriesEnd());
      CutRecent(first);
      std::erase_if(terms_, [first](Position begin) { return begin.index >= first; });
    }
    std::string value;
    for (const StoredEntry& entry : entries) {
      value.clear();
      AppendLittleEndian<uint64_t>(&value, entry.position.term);
      value.append(entry.bytes);
      batch->Put(kFamily, EntryKey(entry.position.index), value);
      byte_count_ += value.size();
    }
  }
  batch->Put(kFamily, kHardStateKey, EncodeHardState(hard_state));
  HELIOS_TRY(store_.Write(batch.get(), sync));
  hard_state_ = hard_state;
  for (const StoredEntry& entry : entries) {
    NoteTerm(entry.position);
    recent_bytes_ += entry.bytes.size();
    recent_.push_back({entry.position, std::string(entry.bytes)});
    last_ = entry.position;
  }
  while (recent_bytes_ > kRecentBytesMax && recent_.size() > 1) {
    recent_bytes_ -= recent_.front().bytes.size();
    recent_.pop_front();
  }
  return Status::Ok();
}

void LogStore::AddApplied(Position applied, kv::WriteBatch* batch) {
  batch->Put(kFamily, kAppliedKey, EncodePosition(applied));
  // Nobody goes on with what a leader of an earlier term has begun.
  if (applied.term != applied_.term) {
    std::erase_if(open_records_,
                  [&](const auto& record) { return TermOf(record.first) != applied.term; });
  }
  std::erase_if(joined_, [&](const auto& record) { return !open_records_.contains(record.first); });
  applied_ = applied;
  std::string open;
  for (const auto& [newest, first] : open_records_) {
    AppendLittleEndian<uint64_t>(&open, newest);
    AppendLittleEndian<uint64_t>(&open, first);
  }
  if (open == stored_open_) return;
  batch->Put(kFamily, kOpenKey, open);
  stored_open_ = std::move(open);
}

void LogStore::NotePart(uint64_t index, const Part& part) {
  uint64_t first = index;
  if (const auto before = open_records_.find(part.previous); before != open_records_.end()) {
    first = before->second;
    open_records_.erase(before);
  }
  if (part.is_last) return;
  open_records_[index] = first;
  auto before = joined_.extract(part.previous);
  if (before.empty() && part.previous != 0) return;
  std::string& bytes = joined_[index];
  if (!before.empty()) bytes = std::move(before.mapped());
  // Growing step by step would copy all of it again. Pages that stay unused cost no memory.
  if (bytes.size() >= kShortRecordBytes) bytes.reserve(kLongRecordBytes);
  bytes.append(part.bytes);
}

Result<std::string> LogStore::JoinParts(const Part& last) {
  if (auto before = joined_.extract(last.previous); !before.empty()) {
    return std::move(before.mapped().append(last.bytes));
  }
  std::vector<std::string> parts;  // From the end on.
  parts.emplace_back(last.bytes);
  for (uint64_t index = last.previous; index != 0;) {
    if (index <= begin_.index || index > last_.index) return Missing(index);
    std::string entry;
    HELIOS_TRY(Read(index, index + 1, 0, [&entry](std::string_view bytes) { entry = bytes; }));
    HELIOS_TRY(const std::string_view data, DataOfEntry(entry));
    HELIOS_TRY(const Part part, DecodePart(data));
    parts.emplace_back(part.bytes);
    index = part.previous;
  }
  std::string record;
  for (auto part = parts.rbegin(); part != parts.rend(); ++part) record += *part;
  return record;
}

uint64_t LogStore::OpenBegin() const {
  uint64_t begin = applied_.index;
  for (const auto& [newest, first] : open_records_) begin = std::min(begin, first - 1);
  return begin;
}

void LogStore::AddMembers(std::string members, uint64_t index, kv::WriteBatch* batch) {
  batch->Put(kFamily, kMembersKey, members);
  members_ = std::move(members);
  members_index_ = index;
}

Status LogStore::Truncate(uint64_t index) {
  index = std::min(index, std::max(OpenBegin(), begin_.index));
  if (index <= begin_.index) return Status::Ok();
  HELIOS_CHECK(index <= applied_.index);
  const Position begin{index, TermOf(index)};
  const uint64_t entry_count = last_.index - begin_.index;
  const std::unique_ptr<kv::WriteBatch> batch = store_.NewBatch();
  batch->SetFreesSpace();
  batch->DeleteRange(kFamily, EntryKey(first_index()), EntryKey(index + 1));
  batch->Put(kFamily, kBeginKey, EncodePosition(begin));
  HELIOS_TRY(store_.Write(batch.get(), false));
  byte_count_ -= byte_count_ / entry_count * (index - begin_.index);
  begin_ = begin;
  // The term that holds the new beginning begins there.
  while (terms_.size() > 1 && terms_[1].index <= index) terms_.erase(terms_.begin());
  terms_.front() = begin;
  while (!recent_.empty() && recent_.front().position.index <= index) {
    recent_bytes_ -= recent_.front().bytes.size();
    recent_.pop_front();
  }
  return Status::Ok();
}

Status LogStore::Restart(Position begin, std::string members) {
  const std::unique_ptr<kv::WriteBatch> batch = store_.NewBatch();
  open_records_.clear();
  AddApplied(begin, batch.get());
  AddMembers(std::move(members), begin.index, batch.get());
  return BeginAtApplied(hard_state_, batch.get());
}

Status LogStore::Adopt(const HardState& own) {
  return BeginAtApplied(own, store_.NewBatch().get());
}

// With what the batch holds, or not at all: a log that ends before what is applied cannot be
// opened.
Status LogStore::BeginAtApplied(const HardState& own, kv::WriteBatch* batch) {
  batch->SetFreesSpace();  // The log that was there goes.
  const uint64_t begin = OpenBegin();
  batch->DeleteRange(kFamily, EntryKey(0), EntryKey(begin + 1));
  batch->DeleteRange(kFamily, EntryKey(applied_.index + 1), EntriesEnd());
  batch->Put(kFamily, kBeginKey,
             EncodePosition(begin == applied_.index ? applied_ : Position{begin, TermOf(begin)}));
  HardState hard_state = own;
  if (applied_.term > hard_state.term) hard_state = {applied_.term, 0, 0};
  hard_state.commit = applied_.index;
  batch->Put(kFamily, kHardStateKey, EncodeHardState(hard_state));
  HELIOS_TRY(store_.Write(batch, /*sync=*/true));
  recent_.clear();
  recent_bytes_ = 0;
  byte_count_ = 0;
  return Load();
}

}  // namespace helios::raft
