#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "protocol/gateway/query_run.h"

namespace helios::protocol::databricks {

// A parameter as Thrift and REST bring it.
struct SparkParameter {
  std::string name;  // Empty: it goes by position.
  std::string type;  // "INT", "DECIMAL(4,2)", "ARRAY". Empty: STRING.
  std::optional<std::string> value;
  std::vector<SparkParameter> parts;  // Of an ARRAY its elements, of a MAP keys and values in turn.
};

// In the order of the statement's markers. 42P02 when a name has no value; a value that no marker
// asks for is left out.
Result<gateway::Parameters> BindParameters(std::string_view sql,
                                           std::span<const SparkParameter> given);

}  // namespace helios::protocol::databricks
