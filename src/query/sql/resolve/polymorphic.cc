// Resolver: the actual types behind anyelement and its kin.
//
// anyelement, anyarray, anyrange and anymultirange stand for types that belong together: an array's
// element, a range's subtype, a multirange's range. Arguments tell some of them and the others
// follow. The kin of anycompatible is a family of its own, whose members are cast to a common type.

#include <algorithm>
#include <array>

#include "common/types/polymorphic_type.h"
#include "common/types/range.h"
#include "query/sql/resolve/resolver.h"

namespace helios::sql::binder {

namespace {
namespace t = type_oid;

enum Member : uint8_t { kElement, kArray, kRange, kMultirange, kMemberCount };
constexpr const char* kMemberNames[] = {"anyelement", "anyarray", "anyrange", "anymultirange"};

// Which member of the family of anyelement a declared type is; kMemberCount: none.
Member MemberOf(Oid declared) {
  switch (declared) {
    case t::kAnyElement:
    case t::kAnyNonArray:
    case t::kAnyEnum:
      return kElement;
    case t::kAnyArray:
      return kArray;
    case t::kAnyRange:
      return kRange;
    case t::kAnyMultirange:
      return kMultirange;
    default:
      return kMemberCount;
  }
}

bool IsCompatibleElement(Oid type) {
  return type == t::kAnyCompatible || type == t::kAnyCompatibleNonArray;
}

// The actual types of one family in one call.
class Family {
 public:
  // What does not fit together: two arguments of one kind, or a type and what it is made of.
  struct Conflict {
    Member outer = kMemberCount;
    Member inner = kMemberCount;  // The same as `outer`: arguments are not alike.
    Oid outer_type = kInvalidOid;
    Oid inner_type = kInvalidOid;  // None: `outer_type` is not of the kind of `outer`.
  };

  explicit Family(const TypeRules& types) : types_(types) {}

  Oid Get(Member member) const { return found_[member]; }

  // Takes what the arguments say, and derives the rest as far as it follows.
  bool Collect(std::span<const Oid> actual, std::span<const Oid> declared, Conflict* conflict) {
    for (size_t i = 0; i < actual.size(); ++i) {
      const Member member = MemberOf(declared[i]);
      if (member == kMemberCount || actual[i] == t::kUnknown) continue;
      const Oid type = member == kElement ? actual[i] : types_.BaseType(actual[i]);
      if (!Note(member, member, type, conflict)) return false;
    }
    return Derive(kMultirange, kRange, conflict) && Derive(kRange, kElement, conflict) &&
           Derive(kArray, kElement, conflict);
  }

  // Fills in types that no argument has. An element alone does not tell the range over it.
  void Complete() {
    if (found_[kArray] == kInvalidOid && found_[kElement] != kInvalidOid) {
      found_[kArray] = types_.ArrayOf(found_[kElement]);
    }
    if (found_[kMultirange] == kInvalidOid && found_[kRange] != kInvalidOid) {
      found_[kMultirange] = FindRangeType(found_[kRange], types_.lookup())->multirange;
    }
  }

 private:
  bool Note(Member from, Member member, Oid type, Conflict* conflict) {
    if (found_[member] != kInvalidOid && found_[member] != type) {
      *conflict = {from, member, from == member ? found_[member] : found_[from],
                   from == member ? type : found_[member]};
      return false;
    }
    found_[member] = type;
    return true;
  }

  bool Derive(Member outer, Member inner, Conflict* conflict) {
    const Oid type = found_[outer];
    // Statistics are arrays of whatever their column has.
    if (type == kInvalidOid || type == t::kAnyArray) return true;
    Oid part = kInvalidOid;
    if (outer == kArray) {
      part = types_.Element(type);  // int2vector and oidvector are arrays here.
    } else if (const RangeType* range = FindRangeType(type, types_.lookup())) {
      if (outer == kMultirange && type == range->multirange) part = range->range;
      if (outer == kRange && type == range->range) part = range->subtype;
    }
    if (part == kInvalidOid) {
      *conflict = {outer, inner, type, kInvalidOid};
      return false;
    }
    return Note(outer, inner, part, conflict);
  }

  const TypeRules& types_;
  std::array<Oid, kMemberCount> found_{};
};

Status ErrorOf(const Family::Conflict& conflict, const TypeRules& types, int location) {
  static constexpr const char* kKinds[] = {"", "an array", "a range type", "a multirange type"};
  const char* const outer = kMemberNames[conflict.outer];
  if (conflict.inner_type == kInvalidOid) {
    return Error(ErrorCode::kDatatypeMismatch)
        .Message("argument declared {} is not {} but type {}", outer, kKinds[conflict.outer],
                 types.Name(conflict.outer_type))
        .Position(PositionOf(location));
  }
  const std::string message =
      conflict.outer == conflict.inner
          ? fmt::format("arguments declared \"{}\" are not all alike", outer)
          : fmt::format("argument declared {} is not consistent with argument declared {}", outer,
                        kMemberNames[conflict.inner]);
  return Error(ErrorCode::kDatatypeMismatch)
      .Message("{}", message)
      .Detail("{} versus {}", types.Name(conflict.outer_type), types.Name(conflict.inner_type))
      .Position(PositionOf(location));
}

// The one range type among arguments declared anycompatiblerange and anycompatiblemultirange:
// ranges are not cast to each other. Nothing: they do not agree; kInvalidOid: none says.
std::optional<Oid> CompatibleRange(const TypeRules& types, std::span<const Oid> actual,
                                   std::span<const Oid> declared) {
  Oid found = kInvalidOid;
  for (size_t i = 0; i < actual.size(); ++i) {
    const bool is_multirange = declared[i] == t::kAnyCompatibleMultirange;
    const Oid type = types.BaseType(actual[i]);
    if ((declared[i] != t::kAnyCompatibleRange && !is_multirange) || type == t::kUnknown) continue;
    const RangeType* const range = FindRangeType(type, types.lookup());
    if (range == nullptr || type != (is_multirange ? range->multirange : range->range) ||
        (found != kInvalidOid && found != range->range)) {
      return std::nullopt;
    }
    found = range->range;
  }
  return found;
}
}  // namespace

std::optional<Oid> Resolver::CommonCompatible(std::span<const Oid> actual,
                                              std::span<const Oid> declared) const {
  std::vector<SqlType> members;
  bool seen = false;
  for (size_t i = 0; i < actual.size(); ++i) {
    const Oid base = types_->BaseType(actual[i]);
    if (IsCompatibleElement(declared[i])) {
      seen = true;
      members.push_back({actual[i], -1});
    } else if (declared[i] == t::kAnyCompatibleArray) {
      seen = true;
      if (base == t::kUnknown) continue;
      const Oid element = types_->Element(base);
      if (element == kInvalidOid) return std::nullopt;
      members.push_back({element, -1});
    }
  }
  const std::optional<Oid> range = CompatibleRange(*types_, actual, declared);
  if (!range.has_value()) return std::nullopt;
  const RangeType* const known = FindRangeType(*range, types_->lookup());
  if (known != nullptr) members.push_back({known->subtype, -1});
  if (!seen && *range == kInvalidOid) return kInvalidOid;
  auto common = types_->CommonType(members, {}, "");
  if (!common.ok() || *common == kInvalidOid) return std::nullopt;
  if (known != nullptr && *common != known->subtype) return std::nullopt;
  return *common;
}

bool Resolver::IsConsistent(std::span<const Oid> actual, std::span<const Oid> declared) const {
  Family family(*types_);
  Family::Conflict conflict;
  if (!family.Collect(actual, declared, &conflict)) return false;
  const Oid element = family.Get(kElement);
  if (element != kInvalidOid) {
    if (std::ranges::count(declared, Oid{t::kAnyNonArray}) > 0 && types_->IsArray(element)) {
      return false;
    }
    if (std::ranges::count(declared, Oid{t::kAnyEnum}) > 0 &&
        !types_->IsEnum(types_->BaseType(element))) {
      return false;
    }
  }
  return CommonCompatible(actual, declared).has_value();
}

Result<Oid> Resolver::ResolvePolymorphic(std::span<const Oid> actual, std::vector<Oid>* declared,
                                         Oid result, int location) const {
  const bool any = IsPolymorphicType(result) || std::ranges::any_of(*declared, IsPolymorphicType);
  if (!any) return result;
  Family family(*types_);
  Family::Conflict conflict;
  if (!family.Collect(actual, *declared, &conflict)) {
    return ErrorOf(conflict, *types_, location);
  }
  const bool has_simple =
      std::ranges::any_of(*declared, [](Oid type) { return MemberOf(type) != kMemberCount; });
  if (has_simple && family.Get(kElement) == kInvalidOid && family.Get(kArray) != t::kAnyArray) {
    return Error(ErrorCode::kDatatypeMismatch)
        .Message("could not determine polymorphic type because input has type {}",
                 types_->Name(t::kUnknown));
  }
  family.Complete();
  const std::optional<Oid> compatible = CommonCompatible(actual, *declared);
  if (!compatible.has_value()) {
    return Error(ErrorCode::kDatatypeMismatch)
        .Message("arguments of anycompatible family cannot be cast to a common type")
        .Position(PositionOf(location));
  }
  const Oid compatible_range = *CompatibleRange(*types_, actual, *declared);
  const auto settle = [&](Oid type) -> Oid {
    if (const Member member = MemberOf(type); member != kMemberCount) return family.Get(member);
    if (IsCompatibleElement(type)) return *compatible;
    if (type == t::kAnyCompatibleArray) return types_->ArrayOf(*compatible);
    if (type == t::kAnyCompatibleRange) return compatible_range;
    if (type == t::kAnyCompatibleMultirange) {
      const RangeType* const known = FindRangeType(compatible_range, types_->lookup());
      return known == nullptr ? kInvalidOid : known->multirange;
    }
    return type;
  };
  const auto is_over_range = [](Oid type) {
    return type == t::kAnyRange || type == t::kAnyMultirange || type == t::kAnyCompatibleRange ||
           type == t::kAnyCompatibleMultirange;
  };
  const auto undetermined = [&](Oid type) -> Status {
    return Error(ErrorCode::kDatatypeMismatch)
        .Message("could not determine polymorphic type {} because input has type {}",
                 types_->Name(type), types_->Name(t::kUnknown))
        .Position(PositionOf(location));
  };
  for (Oid& type : *declared) {
    const Oid settled = settle(type);
    if (settled == kInvalidOid && is_over_range(type)) return undetermined(type);
    type = settled;
  }
  const Oid settled = settle(result);
  if (settled == kInvalidOid && is_over_range(result)) return undetermined(result);
  if (settled == kInvalidOid) {
    return Error(ErrorCode::kUndefinedObject)
        .Message("could not find array type for data type {}", types_->Name(family.Get(kElement)))
        .Position(PositionOf(location));
  }
  return settled;
}

}  // namespace helios::sql::binder
