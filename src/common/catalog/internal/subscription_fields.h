// The fields of a subscription in its record, for object_codec.cc.
#pragma once

#include "common/catalog/subscription.h"

namespace helios::catalog {

inline constexpr auto kSubscribedTableFields = [](auto& io, SubscribedTable& entry) {
  io.Field("table", entry.table);
  io.Field("number", entry.number);
  io.Field("copies", entry.copies, true);
};

template <typename Io>
void Fields(Io& io, Subscription& subscription) {
  io.Field("conninfo", subscription.conninfo);
  io.Field("slot", subscription.slot);
  io.Field("publications", subscription.publications);
  io.Field("enabled", subscription.is_enabled, true);
  io.Field("binary", subscription.is_binary);
  io.Field("streaming", subscription.is_streaming);
  io.Field("disable_on_error", subscription.disables_on_error);
  io.Field("run_as_owner", subscription.runs_as_owner);
  io.Field("synchronous_commit", subscription.synchronous_commit, std::string("off"));
  io.Field("skip_lsn", subscription.skip_lsn);
  io.Field("ddl_log", subscription.ddl_log);
  io.List("tables", subscription.tables, kSubscribedTableFields);
  io.Field("last_table_number", subscription.last_table_number);
}

}  // namespace helios::catalog
