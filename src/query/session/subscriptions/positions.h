// How far subscriptions have come, as rows that commit with the changes that they account for
// (docs/formats/subscriptions.md).
#pragma once

#include <cstdint>
#include <map>
#include <string>

#include "common/base/ids.h"
#include "common/base/status.h"
#include "storage_api/layout.h"

namespace helios::compute {

class SessionState;

// PostgreSQL's OID of pg_replication_origin. No table has this space; all databases share it.
inline constexpr hidb::SpaceId kSubscriptionSpace = 6000;

// The number of the position of the stream. Those of tables are catalog::SubscribedTable::number.
inline constexpr uint32_t kStreamPosition = 0;

// A table that is still to be copied has none.
struct SubscriptionPosition {
  // Of the publisher. All transactions that committed before it are here.
  uint64_t lsn = 0;
  // Of a table: it has caught up with the stream, whose position counts from then on.
  bool is_ready = false;
  bool operator==(const SubscriptionPosition&) const = default;
};
using SubscriptionPositions = std::map<uint32_t, SubscriptionPosition>;

// All of these require a transaction.

Result<SubscriptionPositions> ReadPositions(SessionState& state, Oid subscription);
// Locks the position until the transaction ends. 40001 unless it is `expected` now, where a missing
// one counts as the default: so of two workers, only one can account for the same changes.
Status MovePosition(SessionState& state, Oid subscription, uint32_t number,
                    const SubscriptionPosition& expected, const SubscriptionPosition& next);
Status ErasePosition(SessionState& state, Oid subscription, uint32_t number);

// As pg_lsn is written: "16/B374D848".
std::string LsnToText(uint64_t lsn);

}  // namespace helios::compute
