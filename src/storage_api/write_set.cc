#include "storage_api/write_set.h"

#include <algorithm>
#include <deque>
#include <mutex>

#include "common/base/check.h"
#include "storage_api/internal/sorted_writes.h"

namespace helios::hidb {
namespace {

// A write, its log entry and its place in the order, with room to grow and to sort.
constexpr size_t kWriteOverheadBytes = 160;
// The tracker is asked in steps, so that small transactions touch its shared counters seldom.
constexpr size_t kReservationStepBytes = 16 << 10;

size_t RoundUp(size_t bytes) {
  return (bytes + kReservationStepBytes - 1) / kReservationStepBytes * kReservationStepBytes;
}

size_t BytesOf(std::string_view key, std::optional<std::string_view> value) {
  return key.size() + (value ? value->size() : 0) + kWriteOverheadBytes;
}

}  // namespace

struct WriteSet::Buffer::Contents {
  std::deque<BufferedWrite> writes;        // In the order of writing; they never move.
  std::map<SpaceId, SortedWrites> spaces;  // None is empty.
};

WriteSet::Buffer::Buffer() = default;
WriteSet::Buffer::~Buffer() = default;

template <typename Read>
void WriteSet::Buffer::Search(SpaceId space, const Read& read) const {
  const auto find = [&]() -> SortedWrites* {
    if (contents_ == nullptr) return nullptr;
    const auto found = contents_->spaces.find(space);
    return found == contents_->spaces.end() ? nullptr : &found->second;
  };
  {
    const std::shared_lock lock(mutex_);
    const SortedWrites* const writes = find();
    if (writes == nullptr) return;
    if (writes->is_searchable()) return read(*writes);
  }
  const std::unique_lock lock(mutex_);
  if (SortedWrites* const writes = find()) {
    writes->MakeSearchable();
    read(*writes);
  }
}

// Without a writer nothing moves once all is merged, so `read` may itself search the buffer.
template <typename Read>
void WriteSet::Buffer::ReadAll(const Read& read) const {
  if (contents_ == nullptr) return;
  {
    const std::unique_lock lock(mutex_);
    for (auto& [space, writes] : contents_->spaces) writes.MergeAll();
  }
  for (const auto& [space, writes] : contents_->spaces) read(space, writes);
}

WriteSet::WriteSet(MemoryTracker* tracker)
    : buffer_(std::make_shared<Buffer>()), reservation_(tracker) {}
WriteSet::~WriteSet() = default;

Status WriteSet::Put(SpaceId space, std::string_view key, std::string_view value, CommandId command,
                     Slot slot) {
  return Add(space, key, value, command, slot);
}

Status WriteSet::Delete(SpaceId space, std::string_view key, CommandId command, Slot slot) {
  return Add(space, key, std::nullopt, command, slot);
}

Status WriteSet::Add(SpaceId space, std::string_view key, std::optional<std::string_view> value,
                     CommandId command, Slot slot) {
  std::unique_lock lock(mutex_);
  HELIOS_CHECK(log_.empty() || log_.back().command <= command);
  const size_t bytes = bytes_ + BytesOf(key, value);
  if (bytes > reservation_.bytes()) HELIOS_TRY(reservation_.Resize(RoundUp(bytes)));

  std::unique_lock buffer_lock(buffer_->mutex_);
  if (buffer_->contents_ == nullptr) buffer_->contents_ = std::make_unique<Buffer::Contents>();
  Buffer::Contents& contents = *buffer_->contents_;
  contents.writes.push_back({std::string(key), std::nullopt, command, slot});
  BufferedWrite& write = contents.writes.back();
  if (value) write.value.emplace(*value);
  contents.spaces[space].Add(&write);
  log_.push_back({command, space, &write});
  bytes_ = bytes;
  return Status::Ok();
}

std::optional<WriteSet::Write> WriteSet::Buffer::Find(SpaceId space, std::string_view key,
                                                      CommandId before) const {
  std::optional<Write> found;
  Search(space, [&](const SortedWrites& writes) {
    const BufferedWrite* const write = writes.Find(key, before);
    if (write != nullptr) found = Write{write->key, write->value};
  });
  return found;
}

std::vector<WriteSet::Write> WriteSet::Buffer::Range(SpaceId space, std::string_view begin,
                                                     std::string_view end, bool reverse,
                                                     size_t count_max, CommandId before,
                                                     const GroupPart& part) const {
  std::vector<Write> found;
  if (count_max == 0) return found;
  Search(space, [&](const SortedWrites& writes) {
    writes.Walk({begin, end, reverse, before}, [&](const BufferedWrite& write) {
      if (part.Has(write.slot)) {
        found.push_back({write.key, write.value});
      } else if (part.Loses(write.slot)) {
        found.push_back({write.key, std::nullopt});
      }
      return found.size() < count_max;
    });
  });
  return found;
}

bool WriteSet::Buffer::HasWrites(SpaceId space) const {
  std::shared_lock lock(mutex_);
  return contents_ != nullptr && contents_->spaces.contains(space);
}

bool WriteSet::empty() const {
  std::shared_lock lock(mutex_);
  return log_.empty() && staged_ == nullptr;
}

size_t WriteSet::bytes() const {
  std::shared_lock lock(mutex_);
  return bytes_;
}

void WriteSet::AddRowCount(SpaceId table, int64_t delta, CommandId command) {
  std::unique_lock lock(mutex_);
  if (!row_counts_.empty()) {
    RowCount& last = row_counts_.back();
    if (last.command == command && last.table == table) {
      last.delta += delta;
      return;
    }
  }
  row_counts_.push_back({command, table, delta});
}

std::map<SpaceId, int64_t> WriteSet::RowCountDeltas() const {
  std::shared_lock lock(mutex_);
  std::map<SpaceId, int64_t> deltas;
  for (const RowCount& count : row_counts_) deltas[count.table] += count.delta;
  return deltas;
}

void WriteSet::RollbackTo(CommandId first) {
  ++rollback_count_;
  std::unique_lock lock(mutex_);
  std::unique_lock buffer_lock(buffer_->mutex_);
  std::map<SpaceId, size_t> undone_counts;
  for (; !log_.empty() && log_.back().command >= first; log_.pop_back()) {
    ++undone_counts[log_.back().space];
    bytes_ -= BytesOf(log_.back().write->key, log_.back().write->value);
  }
  for (const auto& [space, count] : undone_counts) {
    SortedWrites& writes = buffer_->contents_->spaces.at(space);
    writes.RemoveNewest(count, first);
    if (writes.empty()) buffer_->contents_->spaces.erase(space);
  }
  if (!undone_counts.empty()) buffer_->contents_->writes.resize(log_.size());
  std::erase_if(row_counts_, [&](const RowCount& count) { return count.command >= first; });
  const auto is_undone = [first](const Staged& staged) { return staged.command >= first; };
  if (staged_ != nullptr && std::ranges::any_of(*staged_, is_undone)) {
    auto kept = std::make_shared<StagedList>(*staged_);
    std::erase_if(*kept, is_undone);
    SetStaged(std::move(kept));
  }
  // Shrinking cannot fail.
  static_cast<void>(reservation_.Resize(RoundUp(bytes_)).ok());
}

void WriteSet::DropBuffered() {
  // Readers keep what they hold.
  if (!log_.empty()) buffer_ = std::make_shared<Buffer>();
  log_.clear();
  bytes_ = 0;
  reservation_.ReleaseAll();
}

void WriteSet::SetStaged(std::shared_ptr<const StagedList> staged) {
  staged_ = staged == nullptr || staged->empty() ? nullptr : std::move(staged);
  has_staged_.store(staged_ != nullptr, std::memory_order_release);
}

void WriteSet::Clear() {
  std::unique_lock lock(mutex_);
  DropBuffered();
  row_counts_.clear();
  SetStaged(nullptr);
}

void WriteSet::ForEach(const Visit& visit) const {
  buffer_->ReadAll([&](SpaceId space, const SortedWrites& writes) {
    writes.ForEachNewest([&](const BufferedWrite& write) { visit(space, write.key, write.value); });
  });
}

void WriteSet::ForEachWithSlot(const VisitWithSlot& visit) const {
  buffer_->ReadAll([&](SpaceId space, const SortedWrites& writes) {
    writes.ForEachNewest(
        [&](const BufferedWrite& write) { visit(space, write.slot, write.key, write.value); });
  });
}

void WriteSet::ForEachSlot(SpaceId space, const std::function<void(Slot)>& visit) const {
  buffer_->ReadAll([&](SpaceId each, const SortedWrites& writes) {
    if (each == space) writes.ForEachNewest([&](const BufferedWrite& write) { visit(write.slot); });
  });
}

std::vector<SpaceId> WriteSet::Spaces() const {
  std::vector<SpaceId> spaces;
  std::shared_lock lock(mutex_);
  if (buffer_->contents_ == nullptr) return spaces;
  spaces.reserve(buffer_->contents_->spaces.size());
  for (const auto& [space, writes] : buffer_->contents_->spaces) spaces.push_back(space);
  return spaces;
}

std::shared_ptr<const WriteSet::StagedList> WriteSet::staged() const {
  std::shared_lock lock(mutex_);
  return staged_;
}

WriteSet::Own WriteSet::Capture() const {
  std::shared_lock lock(mutex_);
  return {buffer_, staged_};
}

std::vector<WriteSet::CommandWrites> WriteSet::ByCommand() const {
  std::shared_lock lock(mutex_);
  std::vector<CommandWrites> commands;
  if (log_.empty()) return commands;
  {
    std::unique_lock buffer_lock(buffer_->mutex_);
    for (auto& [space, writes] : buffer_->contents_->spaces) {
      writes.MergeAll();
      writes.MarkReplaced();
    }
  }
  for (size_t begin = 0; begin < log_.size();) {
    size_t end = begin + 1;
    while (end < log_.size() && log_[end].command == log_[begin].command) ++end;
    commands.push_back(CommandWrites(std::span(log_).subspan(begin, end - begin)));
    begin = end;
  }
  return commands;
}

void WriteSet::CommandWrites::ForEach(const Visit& visit) const {
  for (const LogEntry& entry : log_) {
    if (!entry.write->is_replaced) visit(entry.space, entry.write->key, entry.write->value);
  }
}

void WriteSet::CommandWrites::ForEachWithSlot(const VisitWithSlot& visit) const {
  for (const LogEntry& entry : log_) {
    const BufferedWrite& write = *entry.write;
    if (!write.is_replaced) visit(entry.space, write.slot, write.key, write.value);
  }
}

void WriteSet::ReplaceByStaged(const StagedList& staged) {
  std::unique_lock lock(mutex_);
  DropBuffered();
  auto all = std::make_shared<StagedList>();
  if (staged_ != nullptr) *all = *staged_;
  all->insert(all->end(), staged.begin(), staged.end());
  HELIOS_CHECK(std::ranges::is_sorted(*all, {}, &Staged::timestamp));
  SetStaged(std::move(all));
}

}  // namespace helios::hidb
