#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "common/types/type.h"
#include "query/files/internal/arrow_interface.h"

namespace helios::files {

// A type of Arrow, and the SQL type that its values become.
struct ArrowType {
  enum class Kind : uint8_t {
    kUnsupported,  // `reason` says why.
    kNull,
    kBool,
    kSigned,  // Of `width` bytes, as are the next two.
    kUnsigned,
    kFloat,
    kDecimal,  // Of `width` bytes, with `scale`.
    kDate,     // Days.
    kTime,     // `per_second` units, in 4 or 8 bytes. So is the next.
    kTimestamp,
    kText,  // Offsets of `width` bytes, as binary, lists and maps have them.
    kBinary,
    kFixedBinary,  // Of `width` bytes.
    kFormatted,    // `sql_type` in its text form, in offsets of `width` bytes.
    kUuid,
    kList,
    kStruct,
    kMap,  // Its child is a struct of key and value.
  };

  Kind kind = Kind::kUnsupported;
  SqlType sql_type{type_oid::kText};
  uint32_t width = 0;
  int32_t scale = 0;
  int64_t per_second = 0;
  std::string name;    // Of the column or field.
  std::string reason;  // Whole words: "type interval".
  std::vector<ArrowType> children;

  bool is_nested() const {
    return kind == Kind::kList || kind == Kind::kStruct || kind == Kind::kMap;
  }
};

// Lists of simple values become arrays, and everything else that is nested becomes jsonb. A part
// that is not supported makes the whole so.
ArrowType ReadArrowType(const ArrowSchema& schema);

}  // namespace helios::files
