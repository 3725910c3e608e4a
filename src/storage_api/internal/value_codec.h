#pragma once

#include "common/base/status.h"
#include "common/types/type_lookup.h"
#include "common/types/value.h"
#include "fragment.pb.h"
#include "storage_api/scan_columns.h"

namespace helios::hidb {

// Everything that a decoder refuses is kDataCorrupted: what arrives has a checksum, so that it can
// only have been made wrongly.
Status Malformed(std::string_view what);

// The enumerator with this number. Requires of the enumeration: numbers from 0 to `last`.
template <typename Enum>
Result<Enum> ToEnum(uint32_t number, Enum last) {
  if (number > static_cast<uint32_t>(last)) return Malformed("enumerator");
  return static_cast<Enum>(number);
}

void EncodeType(SqlType type, PhysicalType physical, messages::Type* out);
Result<TypeForm> DecodeType(const messages::Type& type);

void EncodeValue(const Value& value, messages::Value* out);
// `lookup` knows the types of users.
Result<Value> DecodeValue(const messages::Value& value, const TypeLookup* lookup);

// Requires: an error.
void EncodeError(const Status& status, messages::Error* out);
// Never Ok.
Status DecodeError(const messages::Error& error);

}  // namespace helios::hidb
