#include "cluster/membership/recovery.h"

#include <memory>

#include "cluster/membership/membership.h"
#include "cluster/raft/log_store.h"
#include "storage/node/data_store.h"

namespace helios::cluster {
namespace {

// More terms and ids of members than the lost members can have used without this one.
constexpr uint64_t kUnseenCountMax = 1'000'000;

}  // namespace

Status RecoverAlone(const GroupOptions& options, uint64_t version) {
  Membership membership;
  HELIOS_TRY(const bool is_member, Membership::Load(options.directory, &membership));
  if (!is_member || membership.version >= version) return Status::Ok();
  HELIOS_TRY(const auto data, storage::DataStore::Open({.directory = options.directory,
                                                        .encryption = options.encryption}));
  HELIOS_TRY(data->SkipRowIds());
  raft::LogStore log(data->store());
  HELIOS_TRY(log.Load());
  // A log without members takes those of the file GROUP.
  const std::unique_ptr<kv::WriteBatch> batch = data->store().NewBatch();
  log.AddMembers("", log.applied().index, batch.get());
  HELIOS_TRY(data->store().Write(batch.get(), /*sync=*/false));
  HELIOS_TRY(log.Append(
      {}, {.term = log.hard_state().term + kUnseenCountMax, .commit = log.hard_state().commit},
      /*sync=*/true));
  membership.members = {membership.own()};
  membership.last_id += kUnseenCountMax;
  membership.version = version;
  return membership.Store(options.directory);
}

}  // namespace helios::cluster
