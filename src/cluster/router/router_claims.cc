// Unique keys of sharded tables. A row's own key belongs to one group. So does a value of a unique
// index if the shard key is a part of it. Any other value may come in all groups:
// 1. All locks are taken in one round of calls, and each group looks for the keys that belong
// there.
//    That works unless somebody else has one of the locks. Then they are given back, and the keys
//    are claimed in turn.
// 2. A second round looks for the other values in all groups. Each may show its newest state:
//    whoever moves a row to another group has the locks on its values too.
//
// While shards move, the second round looks for all keys, and at one moment.
#include <algorithm>
#include <map>
#include <optional>
#include <utility>

#include "cluster/router/gather.h"
#include "cluster/router/gather_reach.h"
#include "cluster/router/internal/group_gate.h"
#include "cluster/router/internal/lock_places.h"
#include "cluster/router/internal/long_waits.h"
#include "cluster/router/internal/transactions.h"
#include "cluster/router/router.h"
#include "common/base/check.h"
#include "common/types/codec/key_codec.h"
#include "storage_api/key_claims.h"

namespace helios::router {

// What is looked for in one group.
struct GroupSearch {
  hidb::GroupId group = 0;
  std::shared_ptr<const hidb::ShardMap> shards;  // Null: the spaces have none.
  std::vector<hidb::KeySearch> searches = {};
  std::vector<size_t> numbers = {};  // Of the searches in the call.
  std::vector<std::optional<std::string>> found = {};
};

namespace {

// What one group is asked of each claim.
struct ClaimShare {
  hidb::GroupId group = 0;
  std::vector<std::vector<std::string>> keys = {};  // By claim.
  std::vector<std::vector<size_t>> places = {};     // Where they are in the claim.
  uint64_t mark = 0;                                // The transaction's locks there without these.
  bool is_refused = false;                          // Somebody else has one.
  hidb::TakenKeys taken = {};
};

// Of a claim on a sharded table, as all of a call are if one is.
std::shared_ptr<const ShardedSpace> SpaceOf(const hidb::KeyClaim& claim, const SpaceMap& spaces) {
  std::shared_ptr<const ShardedSpace> space = spaces.FindShards(claim.space);
  HELIOS_CHECK(space != nullptr);
  return space;
}

std::vector<ClaimShare> DivideClaims(std::span<const hidb::KeyClaim> claims,
                                     const SpaceMap& spaces) {
  std::map<hidb::GroupId, ClaimShare> by_group;
  for (size_t claim = 0; claim < claims.size(); ++claim) {
    const std::shared_ptr<const ShardedSpace> space = SpaceOf(claims[claim], spaces);
    for (size_t i = 0; i < claims[claim].keys.size(); ++i) {
      const std::string& key = claims[claim].keys[i];
      ClaimShare& share = by_group[GroupOfLock(*space, key)];
      share.keys.resize(claims.size());
      share.places.resize(claims.size());
      share.keys[claim].push_back(key);
      share.places[claim].push_back(i);
    }
  }
  std::vector<ClaimShare> shares;
  for (auto& [group, share] : by_group) {
    share.group = group;
    shares.push_back(std::move(share));
  }
  return shares;
}

// The first claim that some group refuses, and all that is taken of it.
hidb::TakenKeys JoinTaken(std::span<const hidb::KeyClaim> claims,
                          const std::vector<ClaimShare>& shares) {
  hidb::TakenKeys taken{claims.size(), {}};
  for (const ClaimShare& share : shares) taken.claim = std::min(taken.claim, share.taken.claim);
  if (taken.claim == claims.size()) return taken;
  taken.keys.assign(claims[taken.claim].keys.size(), false);
  for (const ClaimShare& share : shares) {
    if (share.taken.claim != taken.claim) continue;
    for (size_t i = 0; i < share.taken.keys.size(); ++i) {
      if (share.taken.keys[i]) taken.keys[share.places[taken.claim][i]] = true;
    }
  }
  return taken;
}

// Collects what each group is searched for.
class SearchPlaces {
 public:
  void Add(hidb::GroupId group, const std::shared_ptr<const hidb::ShardMap>& shards,
           const hidb::KeySearch& search, size_t number) {
    auto place = std::ranges::find_if(places_, [&](const GroupSearch& one) {
      if (one.group != group || (one.shards == nullptr) != (shards == nullptr)) return false;
      return one.shards == shards || (one.shards->groups == shards->groups &&
                                      one.shards->next_groups == shards->next_groups);
    });
    if (place == places_.end()) place = places_.insert(places_.end(), GroupSearch{group, shards});
    place->searches.push_back(search);
    place->numbers.push_back(number);
  }
  // `only`: the group that alone can have the key, unless shards move. None: all are asked.
  void Add(const ShardedSpace& space, std::optional<hidb::GroupId> only, Timestamp snapshot,
           const hidb::KeySearch& search, size_t number) {
    if (only.has_value() && space.shards->IsSettledAt(snapshot)) {
      return Add(*only, space.shards, search, number);
    }
    const std::vector<hidb::GroupId> groups = space.shards->GroupsAt(snapshot);
    for (const hidb::GroupId group : groups) Add(group, space.shards, search, number);
    are_in_one_ = are_in_one_ && groups.size() == 1;
  }

  // Whether each search is made in one group.
  bool are_in_one() const { return are_in_one_; }
  std::vector<GroupSearch>& places() { return places_; }

 private:
  std::vector<GroupSearch> places_;
  bool are_in_one_ = true;
};

}  // namespace

Result<hidb::TakenKeys> Router::ClaimKeys(hidb::RowLockRequest lock,
                                          std::span<const hidb::KeyClaim> claims,
                                          const hidb::ReadView& view) {
  Transaction* const txn = transactions_->Find(lock.txn);
  const SpaceMap::Home home = claims.empty() ? SpaceMap::Home() : spaces_.Locate(claims[0].space);
  if (txn != nullptr && home.shards != nullptr) {
    // Nobody else writes to the table.
    if (lock.is_covered) return FindTaken(claims, view);
    HELIOS_TRY(std::optional<hidb::TakenKeys> taken,
               ClaimFree(lock, claims, view, home.shards->shards, txn));
    if (taken.has_value()) return *std::move(taken);
    return hidb::ClaimsInTurn(*this, view).Run(std::move(lock), claims);
  }
  if (txn == nullptr || (home.group == 0 && txn->joined.empty())) {
    return first_.ClaimKeys(std::move(lock), claims, view);
  }
  HELIOS_TRY(hidb::StorageService* const service, Join(txn, home.group));
  const LongWaits::Wait wait(*long_waits_);
  return service->ClaimKeys(std::move(lock), claims, view);
}

// None: somebody else has one of the locks. Then the transaction has none of them.
Result<std::optional<hidb::TakenKeys>> Router::ClaimFree(
    const hidb::RowLockRequest& lock, std::span<const hidb::KeyClaim> claims,
    const hidb::ReadView& view, const std::shared_ptr<const hidb::ShardMap>& shards,
    Transaction* txn) {
  // Claims on values that any group may have.
  std::vector<hidb::KeyClaim> wide(claims.begin(), claims.end());
  std::vector<hidb::KeyClaim> local = wide;
  for (size_t claim = 0; claim < claims.size(); ++claim) {
    const bool is_local =
        !shards->is_moving() && SpaceOf(claims[claim], spaces_)->keys() != nullptr;
    (is_local ? wide : local)[claim].only_locks = true;
  }
  std::vector<ClaimShare> shares = DivideClaims(claims, spaces_);
  for (const ClaimShare& share : shares) HELIOS_TRY(Join(txn, share.group).status());
  HELIOS_TRY(OnEachOf(shares.size(), [&](size_t i) -> Status {
    ClaimShare& share = shares[i];
    HELIOS_TRY(hidb::StorageService* const service, gate_->Find(share.group));
    std::vector<hidb::KeyClaim> own = local;
    for (size_t claim = 0; claim < own.size(); ++claim) own[claim].keys = share.keys[claim];
    hidb::RowLockRequest own_lock = lock;
    own_lock.options.wait = hidb::LockWait::kNoWait;
    hidb::ReadView own_view = view;
    own_view.part = {shards, share.group};
    share.mark = service->LockMark(txn->id);
    Result<hidb::TakenKeys> taken = service->ClaimKeys(std::move(own_lock), own, own_view);
    share.is_refused = taken.status().Is(ErrorCode::kLockNotAvailable);
    if (share.is_refused) return Status::Ok();
    HELIOS_TRY(share.taken, std::move(taken));
    return Status::Ok();
  }));
  if (std::ranges::any_of(shares, &ClaimShare::is_refused)) {
    HELIOS_TRY(OnEachOf(shares.size(), [&](size_t i) -> Status {
      HELIOS_TRY(hidb::StorageService* const service, gate_->Find(shares[i].group));
      service->ReleaseLocks(txn->id, shares[i].mark);
      return Status::Ok();
    }));
    return std::optional<hidb::TakenKeys>();
  }
  hidb::TakenKeys taken = JoinTaken(claims, shares);
  // An earlier claim counts, even if it takes another round to know of it.
  HELIOS_TRY(hidb::TakenKeys found, FindTaken(std::span(wide).first(taken.claim), view));
  const bool is_found = found.claim < taken.claim;
  return std::optional(is_found ? std::move(found) : std::move(taken));
}

// The first claim with a key that is taken. The locks are there already.
Result<hidb::TakenKeys> Router::FindTaken(std::span<const hidb::KeyClaim> claims,
                                          const hidb::ReadView& view) {
  SearchPlaces searches;
  std::vector<std::pair<size_t, size_t>> keys;  // Claims, and what they ask for.
  bool is_moving = false;
  for (size_t claim = 0; claim < claims.size(); ++claim) {
    if (claims[claim].only_locks) continue;
    const std::shared_ptr<const ShardedSpace> space = SpaceOf(claims[claim], spaces_);
    is_moving = is_moving || space->shards->is_moving();
    for (size_t i = 0; i < claims[claim].keys.size(); ++i) {
      const std::string& key = claims[claim].keys[i];
      std::optional<hidb::GroupId> only;
      if (space->keys() != nullptr) only = GroupOfLock(*space, key);
      searches.Add(*space, only, view.timestamp, {claims[claim].space, {key, KeyPrefixEnd(key)}},
                   keys.size());
      keys.emplace_back(claim, i);
    }
  }
  std::unique_ptr<hidb::SnapshotLease> lease;
  hidb::ReadView moment = view;
  if (is_moving) {
    HELIOS_TRY(lease, FixSnapshot(first_, &moment));
  }
  HELIOS_TRY(const std::vector<std::optional<std::string>> found,
             AskForFirst(searches.places(), keys.size(), moment));
  hidb::TakenKeys taken{claims.size(), {}};
  for (size_t i = 0; i < found.size(); ++i) {
    const auto& [claim, key] = keys[i];
    if (!found[i].has_value() || claim > taken.claim) continue;
    taken.claim = claim;
    taken.keys.resize(claims[claim].keys.size());
    taken.keys[key] = true;
  }
  return taken;
}

Result<std::vector<std::optional<std::string>>> Router::FindFirst(
    std::span<const hidb::KeySearch> searches, const hidb::ReadView& view) {
  SearchPlaces places;
  for (size_t i = 0; i < searches.size(); ++i) {
    const SpaceMap::Home home = spaces_.Locate(searches[i].space);
    if (home.shards == nullptr) {
      places.Add(home.group, nullptr, searches[i], i);
      continue;
    }
    std::optional<hidb::GroupId> only;
    if (const hidb::ShardMap* const keys = home.shards->keys()) {
      only = GroupOfRows(searches[i].range, *keys);
    }
    places.Add(*home.shards, only, view.timestamp, searches[i], i);
  }
  std::unique_ptr<hidb::SnapshotLease> lease;
  hidb::ReadView moment = view;
  if (!places.are_in_one()) {
    HELIOS_TRY(lease, FixSnapshot(first_, &moment));
  }
  return AskForFirst(places.places(), searches.size(), moment);
}

// Each group is asked once, side by side.
Result<std::vector<std::optional<std::string>>> Router::AskForFirst(std::span<GroupSearch> places,
                                                                    size_t search_count,
                                                                    const hidb::ReadView& view) {
  HELIOS_TRY(OnEachOf(places.size(), [&](size_t i) -> Status {
    GroupSearch& place = places[i];
    HELIOS_TRY(hidb::StorageService* const service, ReachGroup(place.group));
    hidb::ReadView own_view = view;
    own_view.part = {place.shards, place.group};
    HELIOS_TRY(place.found, service->FindFirst(place.searches, own_view));
    return Status::Ok();
  }));
  HELIOS_TRY(CheckLease());
  std::vector<std::optional<std::string>> first(search_count);
  for (GroupSearch& place : places) {
    for (size_t i = 0; i < place.numbers.size(); ++i) {
      std::optional<std::string>& key = first[place.numbers[i]];
      std::optional<std::string>& found = place.found[i];
      if (found.has_value() && (!key.has_value() || *found < *key)) key = std::move(found);
    }
  }
  return first;
}

}  // namespace helios::router
