#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "protocol/mysql/messages.h"
#include "protocol/mysql/parameters.h"
#include "query/session/session.h"

namespace helios::protocol::mysql {

// A statement that a client has prepared, with what it has sent for the next execution.
struct ClientStatement {
  uint32_t id = 0;
  // With the types that the statement itself asks for.
  compute::PreparedPtr prepared;
  // Values of other types mean something else: each list of types has a plan of its own.
  std::map<std::vector<Oid>, compute::PreparedPtr> variants;
  std::vector<ParameterType> types;  // Of the last execution; a client need not repeat them.
  std::map<uint16_t, std::string> long_data;  // By parameter.
  size_t long_bytes = 0;                      // Of all these, as far as they were taken.
  std::string cursor;                         // Its name in the session; empty: none is open.
  std::vector<compute::FieldDescription> cursor_fields;
};

}  // namespace helios::protocol::mysql
