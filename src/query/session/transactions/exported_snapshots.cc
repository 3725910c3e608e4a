#include "query/session/transactions/exported_snapshots.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

namespace helios::compute {

std::string ExportedSnapshots::Export(int32_t process_id, Oid database,
                                      const std::shared_ptr<hidb::SnapshotLease>& lease) {
  std::lock_guard lock(mutex_);
  std::erase_if(snapshots_, [](const auto& named) { return named.second.lease.expired(); });
  std::string name = fmt::format("{:08X}-{:08X}-1", process_id, next_number_++);
  snapshots_.emplace(name, Exported{database, lease});
  return name;
}

Result<std::shared_ptr<hidb::SnapshotLease>> ExportedSnapshots::Find(const std::string& name,
                                                                     Oid database) {
  std::lock_guard lock(mutex_);
  const auto found = snapshots_.find(name);
  std::shared_ptr<hidb::SnapshotLease> lease =
      found == snapshots_.end() ? nullptr : found->second.lease.lock();
  if (lease == nullptr) {
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("invalid snapshot identifier: \"{}\"", name);
  }
  if (found->second.database != database) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("cannot import a snapshot from a different database");
  }
  return lease;
}

int32_t ExportedSnapshots::ExporterOf(const std::string& name) {
  int32_t process_id = 0;  // Stays so unless the name begins with a number.
  std::from_chars(name.data(), name.data() + name.size(), process_id, /*base=*/16);
  return process_id;
}

bool ExportedSnapshots::IsExported(const std::shared_ptr<hidb::SnapshotLease>& lease) {
  std::lock_guard lock(mutex_);
  return std::ranges::any_of(snapshots_,
                             [&](const auto& named) { return named.second.lease.lock() == lease; });
}

}  // namespace helios::compute
