// The predefined collations of MySQL and T-SQL.
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "common/catalog/collation.h"

namespace helios::catalog {

// In the order in which texts of one are converted to another where they meet.
enum class MySqlCharset : uint8_t { kAscii, kLatin1, kUtf8mb3, kUtf8mb4, kBinary };

struct MySqlCollation {
  std::string_view name;    // In the catalog.
  std::string_view locale;  // "C", or one of common/expr/kernel/mysql_letters.h.
  MySqlCharset charset;
  uint16_t id;                       // MySQL's. 0: it is T-SQL's.
  std::string_view other_name = {};  // MySQL's, if that differs.

  std::string_view shown() const { return other_name.empty() ? name : other_name; }
};

// Their OIDs follow each other from this one on. A new one goes to the end, and none changes. Of
// two with one id, new columns get the later one.
inline constexpr Oid kFirstMySqlCollation = 15000;
std::span<const MySqlCollation> MySqlCollations();
// "C" is utf8mb4_bin. Null: it is none of these.
const MySqlCollation* FindMySqlCollation(Oid oid);
// Whether a column with the one is compared under the other when they meet.
bool YieldsTo(Oid one, Oid other);

bool HasBinaryCharset(Oid collation);
bool IsCollationOfFormat5(Oid collation);

}  // namespace helios::catalog
