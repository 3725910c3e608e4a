#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>

#include "query/session/queries/portals.h"

namespace helios::compute {

class QueryRunner;
class SessionImpl;

// Rows of a portal or cursor from where it stands, at most `max_rows` (0: all), to `emit`. Returns
// how many.
Result<uint64_t> PumpRows(QueryRunner& runner, Portal& portal, uint64_t max_rows,
                          const std::function<Status(const Chunk&)>& emit);

// Opens a cursor of this name, whose query and parameters are set. 42P03.
Status OpenCursor(SessionImpl& session, Portal cursor);

// 34000: there is none of this name. 24000: the statement that reads it calls this.
Status CloseCursor(Portals& portals, std::string_view name);

// The key of the table's row that a cursor is on; none: no such row. 34000, 24000.
Result<std::optional<std::string>> CurrentRowKey(Portals& portals, const std::string& cursor_name,
                                                 Oid table, std::string_view table_name);

// A cursor for EXECUTE becomes one for the prepared statement, with its arguments.
Status ResolveExecute(SessionImpl& session, Portal* cursor);

}  // namespace helios::compute
