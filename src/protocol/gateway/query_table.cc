#include "protocol/gateway/query_table.h"

#include <algorithm>

#include "common/sys/crypto.h"

namespace helios::protocol::gateway {
namespace {

// What a query takes without rows, with an ordinary text.
constexpr uint64_t kQueryBytes = 4096;

}  // namespace

QueryPtr QueryTable::Use(Entries::iterator entry) {
  Entries& entries = accounts_.find(entry->query->role())->second.entries;
  entries.splice(entries.end(), entries, entry);
  entry->used_us = clock_.MonotonicMicros();
  return entry->query;
}

QueryPtr QueryTable::Find(std::string_view id, Oid role) {
  const std::lock_guard lock(mutex_);
  const auto found = entries_.find(id);
  if (found == entries_.end() || found->second->query->role() != role) return nullptr;
  return Use(found->second);
}

QueryPtr QueryTable::FindBySecret(std::string_view id, std::string_view secret) {
  const std::lock_guard lock(mutex_);
  const auto found = entries_.find(id);
  if (found == entries_.end() || !sys::ConstantTimeEqual(found->second->query->secret(), secret)) {
    return nullptr;
  }
  return Use(found->second);
}

void QueryTable::Remove(Entries::iterator entry, std::vector<QueryPtr>* gone) {
  gone->push_back(entry->query);
  const auto account = accounts_.find(entry->query->role());
  for (Room* room : {&used_, &account->second.room}) {
    room->memory_bytes -= entry->room.memory_bytes;
    room->disk_bytes -= entry->room.disk_bytes;
  }
  entries_.erase(entry->query->id());
  account->second.entries.erase(entry);
  if (account->second.entries.empty()) accounts_.erase(account);
}

void QueryTable::Forget(Query& query) {
  query.Cancel();
  std::vector<QueryPtr> gone;
  const std::lock_guard lock(mutex_);
  const auto found = entries_.find(query.id());
  if (found != entries_.end()) Remove(found->second, &gone);
}

Status QueryTable::MakeRoom(uint64_t Room::*kind, uint64_t byte_count,
                            std::vector<QueryPtr>* gone) {
  while (used_.*kind + byte_count > options_.room.*kind) {
    std::optional<Entries::iterator> victim;
    uint64_t largest_share = 0;
    for (auto& [role, account] : accounts_) {
      if (account.room.*kind <= largest_share) continue;
      const auto oldest = std::ranges::find_if(account.entries, [kind](const Entry& entry) {
        return entry.room.*kind > 0 && entry.query->state() >= Query::State::kSucceeded;
      });
      // The user who takes most gets no room from others, not even while all its queries run.
      victim = oldest == account.entries.end() ? std::nullopt : std::optional(oldest);
      largest_share = account.room.*kind;
    }
    if (!victim.has_value()) {
      return Error(ErrorCode::kConfigurationLimitExceeded)
          .Message("there is no room for the result")
          .Detail("Results that wait to be fetched may take {} MiB of {}.",
                  options_.room.*kind >> 20, kind == &Room::disk_bytes ? "disk" : "memory")
          .Hint("Ask for fewer rows, or raise --http-result-limit.");
    }
    Remove(*victim, gone);
  }
  return Status::Ok();
}

Status QueryTable::Add(QueryPtr query, size_t text_bytes) {
  {
    const std::lock_guard lock(mutex_);
    Entries& entries = accounts_[query->role()].entries;
    entries.push_back({.query = query, .used_us = clock_.MonotonicMicros()});
    entries_.emplace(query->id(), std::prev(entries.end()));
  }
  Status charged = Charge(*query, {.memory_bytes = kQueryBytes + text_bytes});
  if (!charged.ok()) Forget(*query);
  return charged;
}

Status QueryTable::Charge(const Query& query, Room room) {
  std::vector<QueryPtr> gone;
  const std::lock_guard lock(mutex_);
  HELIOS_TRY(MakeRoom(&Room::memory_bytes, room.memory_bytes, &gone));
  HELIOS_TRY(MakeRoom(&Room::disk_bytes, room.disk_bytes, &gone));
  const auto found = entries_.find(query.id());
  if (found == entries_.end()) {
    return Error(ErrorCode::kQueryCanceled).Message("the query is closed");
  }
  for (Room* sum : {&used_, &accounts_.find(query.role())->second.room, &found->second->room}) {
    sum->memory_bytes += room.memory_bytes;
    sum->disk_bytes += room.disk_bytes;
  }
  return Status::Ok();
}

void QueryTable::NoteEnd(const Query& query, bool has_results) {
  const std::lock_guard lock(mutex_);
  const auto found = entries_.find(query.id());
  if (found == entries_.end()) return;
  Use(found->second);
  if (has_results) return;
  const uint64_t freed_bytes = std::exchange(found->second->room.disk_bytes, 0);
  accounts_.find(query.role())->second.room.disk_bytes -= freed_bytes;
  used_.disk_bytes -= freed_bytes;
}

void QueryTable::ForgetUnused() {
  std::vector<QueryPtr> gone;
  const std::lock_guard lock(mutex_);
  const int64_t oldest_us = clock_.MonotonicMicros() - options_.unused_us_max;
  std::vector<Entries::iterator> unused;
  for (auto& [role, account] : accounts_) {
    for (auto at = account.entries.begin(); at != account.entries.end(); ++at) {
      if (at->used_us >= oldest_us) break;
      if (at->query->state() >= Query::State::kSucceeded) unused.push_back(at);
    }
  }
  for (const Entries::iterator entry : unused) Remove(entry, &gone);
}

QueryTable::Room QueryTable::used() const {
  const std::lock_guard lock(mutex_);
  return used_;
}

}  // namespace helios::protocol::gateway
