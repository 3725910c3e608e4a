// Types and values as clients send them: parameters, and the rows of bulk loads.
#pragma once

#include <cstdint>

#include "common/base/status.h"
#include "common/types/value.h"
#include "protocol/tds/fields.h"
#include "protocol/tds/wire_types.h"

namespace helios::protocol::tds {

struct ClientType {
  // How a value says where it ends.
  enum class Framing : uint8_t { kFixed, kOneByte, kTwoBytes, kFourBytes, kChunks };
  enum class CodePage : uint8_t { kLatin, kUtf8, kOther };

  WireType wire = WireType::kNull;  // Of the types that have two forms, the one with N.
  Framing framing = Framing::kFixed;
  uint8_t byte_count = 0;  // Of numbers: the most that a value has.
  uint8_t scale = 0;
  CodePage code_page = CodePage::kLatin;
};

// 08P01; 0A000 for sql_variant, tables and types of users.
Result<ClientType> ReadClientType(FieldReader& reader);

// In the type of the engine that holds it. Times lose their seventh digit. In rows, values of text,
// ntext and image have a pointer before them. 08P01, and 22021 or 22008 for a value that the type
// does not have.
enum class ValuePlace : uint8_t { kParameter, kRow };
Result<Value> ReadClientValue(FieldReader& reader, const ClientType& type, ValuePlace place);
Value NullOf(const ClientType& type);

}  // namespace helios::protocol::tds
