#include "query/engine/statements/adopted_snapshot.h"

#include <utility>

namespace helios::compute {

void AdoptSnapshot(SessionState& state, std::shared_ptr<hidb::SnapshotLease> lease) {
  Transaction& txn = state.txn();
  txn.AdoptSnapshot(std::move(lease));
  // Plans that were made before may use indexes which became ready after the snapshot, and which
  // lack its rows. Under a generation that the settings never had, all plans are made anew.
  constexpr uint64_t kAdopted = uint64_t{1} << 63;
  state.settings().ReturnTo(kAdopted | txn.id().value());
}

}  // namespace helios::compute
