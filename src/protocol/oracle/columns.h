// How the columns of a result are described to a client.
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <vector>

#include "dialect/oracle/conversation.h"
#include "protocol/oracle/values.h"
#include "protocol/oracle/wire.h"

namespace helios::protocol::oracle {

struct WireColumn {
  std::string name;
  WireFormat format;
  uint32_t characters_max = 0;
  int8_t precision = 0;
  int8_t scale = 0;
  bool is_nullable = true;

  bool operator==(const WireColumn&) const = default;
};

// A type that Oracle lacks goes as its text, and a boolean as NUMBER(1).
std::vector<WireColumn> DescribeColumns(std::span<const helios::oracle::Column> columns);

// Without the type of a message: the value of a REF CURSOR has it too.
void AppendColumns(std::span<const WireColumn> columns, ClientForm form, std::string* out);
// The whole answer to Function::kDescribe, but for its ending.
void AppendColumnsAlone(std::span<const WireColumn> columns, ClientForm form, std::string* out);
// The same for Function::kDescribeObject, which JDBC calls for generated keys.
void AppendTable(std::span<const WireColumn> columns, std::string* out);

}  // namespace helios::protocol::oracle
