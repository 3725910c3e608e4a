#include "common/catalog/user_ranges.h"

#include "common/catalog/routine.h"

namespace helios::catalog {

namespace {

// How values of a type lie that is no domain.
PhysicalType PhysicalOf(const Snapshot& snapshot, Oid type) {
  const UserType* const user = snapshot.FindUserType(type);
  const bool is_enum =
      user != nullptr && user->oid == type && user->type_kind == UserType::TypeKind::kEnum;
  return is_enum ? PhysicalType::kInt64 : PhysicalTypeOf(type);
}

bool IsConstructor(const Object& object) {
  return object.kind() == ObjectKind::kRoutine &&
         static_cast<const Routine&>(object).language == kInternalLanguage;
}

}  // namespace

RangeType DescribeRange(const Snapshot& snapshot, Oid type) {
  RangeType range;
  range.range = IsUserRange(type) ? type : RangeOfUserMultirange(type);
  range.multirange = MultirangeOfUserRange(range.range);
  const UserType* user = snapshot.FindUserType(range.range);
  if (user == nullptr) return range;
  range.subtype = range.order_type = user->base.oid;
  // A domain over arrays of a type is found by its own OID, the arrays by that of the type.
  while ((user = snapshot.FindUserType(range.order_type)) != nullptr &&
         user->oid == range.order_type && user->type_kind == UserType::TypeKind::kDomain) {
    range.order_type = user->base.oid;
  }
  range.physical = PhysicalOf(snapshot, range.order_type);
  return range;
}

std::vector<Oid> PartsOfRange(const Snapshot& snapshot, const Object& object) {
  std::vector<Oid> parts;
  if (object.kind() != ObjectKind::kType || !IsUserRange(object.oid)) return parts;
  const Oid multirange = MultirangeOfUserRange(object.oid);
  if (snapshot.FindUserType(multirange) != nullptr) parts.push_back(multirange);
  for (const Oid type : {object.oid, multirange}) {
    for (const Object* user : snapshot.UsersOf(type)) {
      // Those of multiranges take ranges: each counts by what it makes.
      if (IsConstructor(*user) && static_cast<const Routine&>(*user).result.oid == type) {
        parts.push_back(user->oid);
      }
    }
  }
  return parts;
}

const UserType* RangeOfPart(const Snapshot& snapshot, const Object& part) {
  Oid type = kInvalidOid;
  if (part.kind() == ObjectKind::kType && IsUserMultirange(part.oid)) type = part.oid;
  if (IsConstructor(part)) type = static_cast<const Routine&>(part).result.oid;
  if (type == kInvalidOid) return nullptr;
  return snapshot.FindUserType(IsUserMultirange(type) ? RangeOfUserMultirange(type) : type);
}

}  // namespace helios::catalog
