// Sends the DDL of the source along with its rows: event triggers write each statement to a
// published table, and the subscription replays it (docs/adr/0097-ddl-travels-with-the-rows.md).
#pragma once

#include "tools/importer/internal/feed.h"

namespace helios::importer {

// Why the source's DDL cannot be sent. Empty: it can.
Result<std::string> WhyDdlStaysBehind(Site& source, bool has_owners);

// Whether the site has the log table, and whether event triggers write to it.
Result<bool> HasDdlLog(Site& site);
Result<bool> IsCapturingDdl(Site& site);

// Requires: the feed is enabled, and !IsCapturingDdl.
Status StartDdlCapture(Feed& feed, Console& console);
Status RemoveDdlCapture(Site& site);

// An error that lists the statements which the target has refused.
Status CheckReplayedDdl(Site& target);

}  // namespace helios::importer
