#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "common/types/range_type.h"
#include "common/types/type.h"

namespace helios {

// What is known of types that a user made, and of names that stand for OIDs. The catalog implements
// it over one of its snapshots.
//
// Thread safety: all calls, from any thread.
class TypeLookup {
 public:
  // kRange: of ranges or of multiranges.
  enum class UserKind : uint8_t { kEnum, kComposite, kDomain, kArray, kRange };
  struct UserType {
    UserKind kind = UserKind::kEnum;
    std::string sql_name;  // As format_type prints it, quoted where needed.
    PhysicalType physical = PhysicalType::kVarlen;
    Oid element = kInvalidOid;             // Of an array.
    Oid array = kInvalidOid;               // The array over this type.
    SqlType base;                          // Of a domain.
    std::vector<SqlType> field_types;      // Of a composite.
    std::vector<std::string> field_names;  // Of a composite, as many as types.
    RangeType range;                       // Of a range type and that of its multiranges.
  };

  virtual ~TypeLookup() = default;
  // Null when there is no such user type. The result lives as long as this object.
  virtual const UserType* FindUserType(Oid oid) const = 0;
  virtual std::optional<int64_t> EnumKey(Oid type, std::string_view label) const = 0;
  virtual std::optional<std::string> EnumLabel(Oid type, int64_t key) const = 0;
  // The keys of all labels, ascending; empty when `type` is no enum.
  virtual std::vector<int64_t> EnumKeys([[maybe_unused]] Oid type) const { return {}; }
  // Text of a reg type (regclass, regtype, regproc, …) to its OID. 42P01, 42704, 42883 when
  // unknown. Numbers and "-" are handled before this is asked.
  virtual Result<Oid> ResolveName(Oid reg_type, std::string_view text) const = 0;
  // The name that a reg type shows for `oid`; nothing when unknown: the number is shown then.
  virtual std::optional<std::string> NameOf(Oid reg_type, Oid oid) const = 0;
  // The name of an extension's type, after its schema where it is not found without.
  virtual std::string ExtensionTypeName(const TypeInfo& type) const {
    return std::string(type.sql_name);
  }
};

// How values of `oid` lie, user types included.
PhysicalType PhysicalTypeOf(Oid oid, const TypeLookup* lookup);
// The element type of an array type, user types included; kInvalidOid when it is not an array.
Oid ElementTypeOf(Oid oid, const TypeLookup* lookup);

}  // namespace helios
