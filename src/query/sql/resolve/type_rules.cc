#include "query/sql/resolve/type_rules.h"

#include <algorithm>

#include "common/base/stack.h"
#include "common/catalog/cast.h"
#include "common/types/polymorphic_type.h"
#include "common/types/range_type.h"
#include "query/sql/resolve/cast_function.h"

namespace helios::sql::binder {

namespace {
namespace t = type_oid;
}  // namespace

Status AtLocation(Status status, int location) {
  if (!status.ok() && status.info().position == 0 && location >= 0) {
    status.mutable_info().position = location + 1;
  }
  return status;
}

TypeCategory TypeRules::Category(Oid type) const {
  if (const TypeInfo* info = FindType(type)) return info->category;
  if (const auto* user = lookup_->FindUserType(type)) {
    switch (user->kind) {
      case TypeLookup::UserKind::kEnum:
        return TypeCategory::kEnum;
      case TypeLookup::UserKind::kComposite:
        return TypeCategory::kComposite;
      case TypeLookup::UserKind::kArray:
        return TypeCategory::kArray;
      case TypeLookup::UserKind::kDomain:
        return Category(user->base.oid);
      case TypeLookup::UserKind::kRange:
        return TypeCategory::kRange;
    }
  }
  return TypeCategory::kUser;
}

bool TypeRules::IsPreferred(Oid type) const {
  const TypeInfo* info = FindType(type);
  return info != nullptr && info->preferred;
}

Oid TypeRules::BaseType(Oid type) const { return BaseType(SqlType{type, -1}).oid; }

SqlType TypeRules::BaseType(SqlType type) const {
  while (type.oid >= kFirstUserOid) {
    const auto* user = lookup_->FindUserType(type.oid);
    if (user == nullptr || user->kind != TypeLookup::UserKind::kDomain) break;
    type = user->base;
  }
  return type;
}

Oid TypeRules::Element(Oid type) const {
  if (type == t::kInt2Vector || type == t::kOidVector) {
    return type == t::kInt2Vector ? t::kInt2 : t::kOid;
  }
  return ElementTypeOf(type, lookup_);
}

Oid TypeRules::ArrayOf(Oid type) const {
  if (const TypeInfo* info = FindType(type)) return info->array;
  if (const auto* user = lookup_->FindUserType(type)) return user->array;
  return kInvalidOid;
}

bool TypeRules::IsEnum(Oid type) const {
  const auto* user = type >= kFirstUserOid ? lookup_->FindUserType(type) : nullptr;
  return user != nullptr && user->kind == TypeLookup::UserKind::kEnum;
}
bool TypeRules::IsDomain(Oid type) const {
  const auto* user = type >= kFirstUserOid ? lookup_->FindUserType(type) : nullptr;
  return user != nullptr && user->kind == TypeLookup::UserKind::kDomain;
}
bool TypeRules::IsComposite(Oid type) const {
  const auto* user = type >= kFirstUserOid ? lookup_->FindUserType(type) : nullptr;
  return user != nullptr && user->kind == TypeLookup::UserKind::kComposite;
}

ExprPtr TypeRules::Typed(ExprPtr expr) const {
  if (expr->type.oid >= kFirstUserOid) expr->physical = Physical(expr->type.oid);
  return expr;
}

bool TypeRules::IsBinaryCoercible(Oid source, Oid target) const {
  if (expr::IsBinaryCoercible(source, target, lookup_)) return true;
  const catalog::Cast* made = catalog::FindCast(lookup_->snapshot(), BaseType(source), target);
  return made != nullptr && made->method == 'b' && made->context == 'i';
}

TypeRules::Path TypeRules::FindPath(Oid source, Oid target, CastContext context,
                                    const expr::Cast** cast) const {
  *cast = nullptr;
  source = BaseType(source);
  target = BaseType(target);
  if (source == target) return Path::kRelabel;
  const auto allows = [&](CastContext needed) {
    if (context == CastContext::kExplicit) return true;
    if (context == CastContext::kAssignment) return needed != CastContext::kExplicit;
    return needed == CastContext::kImplicit;
  };
  if (const expr::Cast* found = rules().FindCast(source, target)) {
    if (!allows(found->context)) return Path::kNone;
    *cast = found;
    if (found->method == expr::CastMethod::kFunction) return Path::kFunction;
    if (found->method == expr::CastMethod::kBinary) return Path::kRelabel;
    return IsEnum(source) || IsEnum(target) ? Path::kEnum : Path::kText;
  }
  if (const catalog::Cast* made = catalog::FindCast(lookup_->snapshot(), source, target)) {
    if (!allows(static_cast<CastContext>(made->context))) return Path::kNone;
    *cast = DescribeCast(*made);
    if (made->method == 'f') return Path::kFunction;
    if (made->method == 'b') return Path::kRelabel;
    return IsEnum(source) || IsEnum(target) ? Path::kEnum : Path::kText;
  }
  const Oid source_element = Element(source);
  const Oid target_element = Element(target);
  if (target != t::kInt2Vector && target != t::kOidVector && source_element != kInvalidOid &&
      target_element != kInvalidOid) {
    const expr::Cast* element_cast = nullptr;
    const Path path = FindPath(source_element, target_element, context, &element_cast);
    if (path == Path::kNone) return Path::kNone;
    return Path::kArray;
  }
  if (context == CastContext::kImplicit) return Path::kNone;
  if (FindType(source) != nullptr && FindType(source)->is_pseudo) {
    if (source != t::kRecord && source != t::kUnknown && source != t::kCstring &&
        source != t::kVoid && source != t::kAnyArray) {
      return Path::kNone;
    }
  }
  if (FindType(target) != nullptr && FindType(target)->is_pseudo && target != t::kCstring) {
    return Path::kNone;
  }
  // Through the text form: into the string category on assignment, out of it only explicitly.
  const bool into_text = Category(target) == TypeCategory::kString;
  const bool out_of_text =
      context == CastContext::kExplicit && Category(source) == TypeCategory::kString;
  if (!into_text && !out_of_text) return Path::kNone;
  return IsEnum(source) || IsEnum(target) ? Path::kEnum : Path::kText;
}

bool TypeRules::CanCoerce(Oid source, Oid target, CastContext context) const {
  if (source == target || target == t::kAny || source == t::kUnknown) return true;
  if (IsPolymorphicType(target)) {
    // int2vector and oidvector are arrays here: unnest(indkey).
    if (target == t::kAnyArray || target == t::kAnyCompatibleArray) {
      return Element(BaseType(source)) != kInvalidOid;
    }
    return IsBinaryCoercible(source, target);
  }
  const expr::Cast* cast = nullptr;
  if (FindPath(source, target, context, &cast) != Path::kNone) return true;
  if (source == t::kRecord && IsComposite(BaseType(target))) return true;
  if (target == t::kRecord && IsComposite(BaseType(source))) return true;
  return false;
}

Result<Oid> TypeRules::CommonType(std::span<const ExprPtr> exprs, std::string_view context) const {
  std::vector<SqlType> types;
  std::vector<int> locations;
  for (const ExprPtr& expr : exprs) {
    types.push_back(expr->type);
    locations.push_back(expr->location);
  }
  return CommonType(types, locations, context);
}

Result<Oid> TypeRules::CommonType(std::span<const SqlType> types, std::span<const int> locations,
                                  std::string_view context) const {
  return rules().CommonType(*this, types, locations, context);
}

Result<ExprPtr> TypeRules::CoerceToCommon(ExprPtr expr, Oid type, std::string_view context) {
  const Oid source = expr->type.oid;
  const int location = expr->location;
  if (source == type) return expr;
  if (!CanCoerce(source, type, CastContext::kImplicit)) {
    return Error(ErrorCode::kCannotCoerce)
        .Message("{} could not convert type {} to {}", context, Name(source), Name(type))
        .Position(PositionOf(location));
  }
  return CoerceArgument(std::move(expr), type);
}

int32_t TypeRules::CommonTypmod(std::span<const ExprPtr> exprs, Oid type) {
  if (exprs.empty()) return -1;
  const int32_t typmod = exprs[0]->type.typmod;
  for (const ExprPtr& expr : exprs) {
    if (expr->type.oid != type || expr->type.typmod != typmod) return -1;
  }
  return typmod;
}

bool TypeRules::EachFieldHas(const expr::Operator* (TypeRules::*find)(Oid) const, Oid type) const {
  // Catalogs of earlier releases may have views whose rows hold rows of the view.
  if (StackIsLow()) return false;
  const std::vector<SqlType>& fields = lookup_->FindUserType(type)->field_types;
  return std::ranges::all_of(
      fields, [&](const SqlType& field) { return (this->*find)(field.oid) != nullptr; });
}

const expr::Operator* TypeRules::Equality(Oid type) const {
  type = BaseType(type);
  // Of the types that users made, `expr` cannot tell the kind.
  if (IsEnum(type)) return expr::EqualityOperator(t::kAnyEnum);
  if (IsComposite(type)) {
    return EachFieldHas(&TypeRules::Equality, type) ? expr::EqualityOperator(t::kRecord) : nullptr;
  }
  if (type < kFirstUserOid || HoldsRanges(type)) {
    if (const expr::Operator* found = expr::EqualityOperator(type)) return found;
  }
  const Oid element = Element(type);
  if (element == kInvalidOid || Equality(element) == nullptr) return nullptr;
  return expr::EqualityOperator(t::kAnyArray);
}

const expr::Operator* TypeRules::Less(Oid type) const {
  type = BaseType(type);
  // Of the types that users made, `expr` cannot tell the kind.
  if (IsEnum(type)) return expr::LessOperator(t::kAnyEnum);
  if (IsComposite(type)) {
    return EachFieldHas(&TypeRules::Less, type) ? expr::LessOperator(t::kRecord) : nullptr;
  }
  if (type < kFirstUserOid || HoldsRanges(type)) {
    if (const expr::Operator* found = expr::LessOperator(type)) return found;
  }
  const Oid element = Element(type);
  if (element == kInvalidOid || Less(element) == nullptr) return nullptr;
  return expr::LessOperator(t::kAnyArray);
}

}  // namespace helios::sql::binder
