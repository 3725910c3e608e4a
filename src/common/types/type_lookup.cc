#include "common/types/type_lookup.h"

namespace helios {

PhysicalType PhysicalTypeOf(Oid oid, const TypeLookup* lookup) {
  if (const TypeInfo* type = FindType(oid)) return type->physical;
  const TypeLookup::UserType* user = lookup == nullptr ? nullptr : lookup->FindUserType(oid);
  return user == nullptr ? PhysicalType::kVarlen : user->physical;
}

Oid ElementTypeOf(Oid oid, const TypeLookup* lookup) {
  if (const TypeInfo* type = FindType(oid)) return type->element;
  const TypeLookup::UserType* user = lookup == nullptr ? nullptr : lookup->FindUserType(oid);
  return user == nullptr ? kInvalidOid : user->element;
}

}  // namespace helios
