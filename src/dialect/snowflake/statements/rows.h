// Columns and rows as Snowflake's drivers read them.
#pragma once

#include <span>
#include <string>

#include "protocol/gateway/page.h"

namespace helios::protocol::snowflake {

struct RowStyle {
  bool is_arrow = false;
  int json_indent = 2;  // Of VARIANTs.
};

// As Snowflake's SQL writes the type: NUMBER(10,2).
std::string TypeTextOf(const gateway::Column& column);
// The array "rowtype".
std::string RowTypeOf(std::span<const gateway::Column> columns);
// An Arrow stream, or JSON arrays with commas between them and no brackets around them.
std::string EncodeRows(std::span<const gateway::Column> columns, const gateway::Page& page,
                       RowStyle style);

}  // namespace helios::protocol::snowflake
