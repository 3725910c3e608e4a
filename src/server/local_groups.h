#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <span>
#include <string_view>
#include <utility>
#include <vector>

#include "cluster/router/router.h"
#include "cluster/router/space_map.h"
#include "common/base/memory.h"
#include "common/base/status.h"
#include "common/base/thread_annotations.h"
#include "common/sys/mutex.h"
#include "common/sys/thread.h"
#include "storage/node/node.h"
#include "storage_api/data_groups.h"
#include "storage_api/groups.h"

namespace helios::server {

// Several groups in one process, each of one storage node, for tests of HeliosDB itself.
//
// Thread safety: Find from any thread; the others from the one that opens and closes.
class LocalGroups final : public hidb::Groups {
 public:
  // `wish` is a number, so many groups among which new tables go round, or the names of data
  // groups: "g1,g2". `shards` is a number too: each new table that says nothing of shards has so
  // many, in all groups. Empty: it has none.
  static Result<std::unique_ptr<LocalGroups>> Make(std::string_view wish, std::string_view shards);

  size_t count() const { return count_; }
  // Opens the data groups beside group 0, which is `first` and was opened with `options`. They
  // leave maintenance to this object, since one that is being closed must not be called by others.
  // `through_bytes`: calls of data groups become messages, as over a network.
  Status Open(storage::Node& first, storage::NodeOptions options, bool through_bytes);
  // To be called before `first` is closed, which the others ask for the time.
  void Close();

  Result<hidb::StorageService*> Find(hidb::GroupId group) override;
  // All groups as one storage. Requires: they are open.
  hidb::StorageService& router() { return *router_; }
  hidb::DataGroups& tables() { return tables_; }

 private:
  // How a test wants its tables to lie.
  struct Wish {
    uint32_t group_count = 0;  // With group 0.
    uint32_t round = 0;        // So many groups take turns; 0: all new tables lie in group 0.
    uint32_t shard_count = 0;  // Of each new table.
  };

  // Where tables lie.
  class Tables final : public hidb::DataGroups {
   public:
    Tables(std::vector<hidb::DataGroup> list, const Wish& wish)
        : spaces_(std::move(list)), wish_(wish) {}
    const router::SpaceMap& spaces() const { return spaces_; }

    const std::vector<hidb::DataGroup>& List() const override { return spaces_.List(); }
    uint32_t ForNewTable() override { return wish_.round == 0 ? 0 : ++table_count_ % wish_.round; }
    std::vector<uint32_t> ForNewShards() override;
    uint32_t UsualShardCount() const override { return wish_.shard_count; }
    void Place(std::span<const hidb::SpaceId> spaces, uint32_t group) override {
      spaces_.Place(spaces, group);
    }
    void PlaceShards(std::span<const hidb::ShardedSpaces> tables) override {
      spaces_.PlaceShards(tables);
    }
    uint32_t Find(hidb::SpaceId space) const override { return spaces_.Find(space); }
    std::vector<uint32_t> GroupsOf(hidb::SpaceId space) const override {
      return spaces_.GroupsOf(space);
    }
    void Remove(std::span<const hidb::SpaceId> spaces) override { spaces_.Remove(spaces); }

   private:
    router::SpaceMap spaces_;
    const Wish wish_;
    std::atomic<uint32_t> table_count_{0};
  };

  LocalGroups(std::vector<hidb::DataGroup> list, const Wish& wish)
      : count_(wish.group_count), tables_(std::move(list), wish), services_(wish.group_count) {}

  const size_t count_;  // With group 0.
  Tables tables_;
  sys::Mutex mutex_;
  std::vector<hidb::StorageService*> services_ HELIOS_GUARDED_BY(mutex_);  // Null: not open.
  std::vector<std::unique_ptr<storage::Node>> nodes_;                      // Of the data groups.
  MemoryTracker message_memory_{"messages", /*limit_bytes=*/size_t{1} << 30};
  std::vector<std::unique_ptr<hidb::StorageService>> messages_;  // To `nodes_`, if they are used.
  std::unique_ptr<router::Router> router_;
  bool is_closing_ HELIOS_GUARDED_BY(mutex_) = false;
  sys::CondVar closing_;
  sys::Thread maintenance_;
};

}  // namespace helios::server
