#pragma once

#include <cstdint>
#include <string_view>

#include "common/base/status.h"
#include "common/types/type.h"
#include "common/types/type_lookup.h"

namespace helios::hidb {

// What lies in the bytes of a variable-length value, for code that reads them without checks.
enum class Content : uint8_t {
  kPlain,  // Any bytes will do.
  kNumeric,
  kTid,
  kVector,
  kHalfvec,
  kSparsevec,
  kArray,
  kRecord,
  kRange,  // Of a user's range type, or several of them.
};

// `lookup` knows the types of users; it may be null.
Content ContentOf(Oid type, const TypeLookup* lookup);

// kDataCorrupted when the bytes are no such value. 54001 for values that lie too deep in others.
Status CheckContent(Content content, std::string_view bytes);

}  // namespace helios::hidb
