// The parameters in WITH, SET and SKIP of statements about subscriptions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "common/base/status.h"
#include "common/types/type.h"
#include "query/sql/ast/subscription.h"

namespace helios::compute {

// What a statement leaves out is absent.
struct SubscriptionOptions {
  std::optional<bool> connect;
  std::optional<bool> enabled;
  std::optional<bool> create_slot;
  std::optional<bool> copy_data;
  std::optional<bool> refresh;
  std::optional<bool> binary;
  std::optional<bool> streaming;
  std::optional<bool> two_phase;
  std::optional<bool> disable_on_error;
  std::optional<bool> run_as_owner;
  std::optional<std::string> slot_name;  // Empty: NONE.
  std::optional<std::string> synchronous_commit;
  std::optional<Oid> ddl_log;
  std::optional<uint64_t> lsn;  // 0: NONE.
};

// 42601 for a parameter that this kind of statement does not take, and for those that contradict
// each other. For CREATE, `connect`, `enabled`, `create_slot` and `copy_data` are all set.
Result<SubscriptionOptions> ReadSubscriptionOptions(
    const sql::ast::SubscriptionStatement& statement);

// 42602 or 42622 unless a replication slot may have the name.
Status CheckRemoteSlotName(const std::string& name);

}  // namespace helios::compute
