#include "server/local_groups.h"

#include <algorithm>
#include <charconv>
#include <chrono>
#include <numeric>
#include <optional>
#include <string>

#include "common/base/check.h"
#include "common/sys/deadline.h"
#include "common/sys/files.h"
#include "storage_api/local_transport.h"

namespace helios::server {

namespace {

constexpr uint32_t kGroupsMax = 16;
constexpr uint32_t kShardsMax = 64;
constexpr std::chrono::seconds kMaintenanceInterval(1);

// Nothing: it is no number from `min` to `max`.
std::optional<uint32_t> ParseCount(std::string_view digits, uint32_t min, uint32_t max) {
  uint32_t count = 0;
  const char* const end = digits.data() + digits.size();
  const bool is_whole = std::from_chars(digits.data(), end, count).ptr == end;
  return is_whole && count >= min && count <= max ? std::optional(count) : std::nullopt;
}

Status BadWish(std::string_view variable, std::string_view wish, std::string_view allowed) {
  return Error(ErrorCode::kConfigFileError)
      .Message("{} is \"{}\", and can be {}", variable, wish, allowed)
      .Hint("It is for tests of HeliosDB itself. Leave it out.");
}

Status MakeDirectory(const std::string& path) {
  return sys::PathExists(path) ? Status::Ok() : sys::CreateDirectory(path);
}

}  // namespace

Result<std::unique_ptr<LocalGroups>> LocalGroups::Make(std::string_view wish,
                                                       std::string_view shards) {
  Wish numbers;
  if (!shards.empty()) {
    const std::optional<uint32_t> shard_count = ParseCount(shards, 1, kShardsMax);
    if (!shard_count.has_value()) {
      return BadWish("HELIOSDB_SHARDS", shards, "a number from 1 to 64");
    }
    numbers.shard_count = *shard_count;
  }
  if (const std::optional<uint32_t> group_count = ParseCount(wish, 2, kGroupsMax)) {
    numbers.group_count = numbers.round = *group_count;
    return std::unique_ptr<LocalGroups>(new LocalGroups({}, numbers));
  }
  std::vector<hidb::DataGroup> list;
  for (size_t begin = 0; begin <= wish.size() && list.size() < kGroupsMax;) {
    const size_t comma = std::min(wish.find(',', begin), wish.size());
    const std::string_view name = wish.substr(begin, comma - begin);
    begin = comma + 1;
    if (name.empty() || (name.front() >= '0' && name.front() <= '9')) {
      return BadWish("HELIOSDB_GROUPS", wish, "a number from 2 to 16, or names");
    }
    list.push_back({static_cast<uint32_t>(list.size() + 1), std::string(name)});
  }
  numbers.group_count = static_cast<uint32_t>(list.size() + 1);
  return std::unique_ptr<LocalGroups>(new LocalGroups(std::move(list), numbers));
}

std::vector<uint32_t> LocalGroups::Tables::ForNewShards() {
  // Statements that name no group are to reach all of them.
  if (wish_.round == 0 && wish_.shard_count == 0) return spaces_.ForNewShards();
  std::vector<uint32_t> groups(wish_.group_count);
  std::iota(groups.begin(), groups.end(), uint32_t{0});
  return groups;
}

Status LocalGroups::Open(storage::Node& first, storage::NodeOptions options, bool through_bytes) {
  HELIOS_CHECK(!options.background_maintenance);
  {
    const sys::MutexLock lock(mutex_);
    services_[0] = &first;
  }
  const std::string directory = options.directory + "/groups";
  HELIOS_TRY(MakeDirectory(directory));
  for (hidb::GroupId group = 1; group < count_; ++group) {
    options.group = group;
    options.directory = directory + "/" + std::to_string(group);
    options.reserved_disk_bytes = 0;
    HELIOS_TRY(MakeDirectory(options.directory));
    HELIOS_TRY(nodes_.emplace_back(), storage::OpenNode(options));
    hidb::StorageService* service = nodes_.back().get();
    if (through_bytes) {
      HELIOS_TRY(messages_.emplace_back(),
                 hidb::StorageThroughBytes(*service, &message_memory_, group));
      service = messages_.back().get();
    }
    const sys::MutexLock lock(mutex_);
    services_[group] = service;
  }
  router::RouterOptions routing;
  routing.groups = this;
  routing.spaces = &tables_.spaces();
  HELIOS_TRY(router_, router::Router::Open(routing));
  maintenance_ = sys::Thread("groups", [this, &first] {
    sys::MutexLock lock(mutex_);
    while (!is_closing_) {
      const int64_t deadline_us = sys::DeadlineAfter(kMaintenanceInterval);
      while (!is_closing_ && closing_.WaitUntil(lock, deadline_us)) {
      }
      if (is_closing_) return;
      lock.Unlock();
      first.RunMaintenance();
      for (const auto& node : nodes_) node->RunMaintenance();
      lock.Lock();
    }
  });
  return Status::Ok();
}

void LocalGroups::Close() {
  {
    const sys::MutexLock lock(mutex_);
    is_closing_ = true;
  }
  closing_.notify_all();
  maintenance_.Join();
  router_.reset();
  while (!nodes_.empty()) {
    {
      const sys::MutexLock lock(mutex_);
      services_[nodes_.size()] = nullptr;
    }
    if (messages_.size() == nodes_.size()) messages_.pop_back();
    nodes_.pop_back();
  }
}

Result<hidb::StorageService*> LocalGroups::Find(hidb::GroupId group) {
  const sys::MutexLock lock(mutex_);
  if (group < services_.size() && services_[group] != nullptr) return services_[group];
  return Error(ErrorCode::kConnectionFailure).Message("group {} cannot be reached", group);
}

}  // namespace helios::server
