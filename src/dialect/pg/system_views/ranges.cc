// pg_range, and the operators of exclusion constraints.

#include "dialect/pg/system_views/ranges.h"

#include "common/catalog/collation.h"
#include "common/catalog/routine.h"
#include "common/catalog/user_ranges.h"
#include "common/expr/function_registry.h"
#include "common/types/range_type.h"

namespace helios::compute {

namespace {

// The operator class for btree by which the bounds of a user's range compare.
Oid OpclassOf(const catalog::Snapshot& snapshot, Oid type) {
  if (FindType(type) != nullptr) return kBtreeClassBase | type;
  if (IsRangeType(type)) return kBtreeClassBase | type_oid::kAnyRange;
  if (IsMultirangeType(type)) return kBtreeClassBase | type_oid::kAnyMultirange;
  const catalog::UserType* const user = snapshot.FindUserType(type);
  if (user == nullptr) return kInvalidOid;
  if (user->array_oid == type) return kBtreeClassBase | type_oid::kAnyArray;
  const bool is_enum = user->type_kind == catalog::UserType::TypeKind::kEnum;
  return kBtreeClassBase | (is_enum ? Oid{type_oid::kAnyEnum} : Oid{type_oid::kRecord});
}

void AddRangeOfUser(const catalog::Snapshot& snapshot, const catalog::UserType& type,
                    SystemRowBuilder& rows) {
  if (!rows.Wants("rngtypid", type.oid)) return;
  const RangeType range = catalog::DescribeRange(snapshot, type.oid);
  rows.Set("rngtypid", range.range);
  rows.Set("rngsubtype", range.subtype);
  rows.Set("rngmultitypid", range.multirange);
  rows.Set("rngcollation", type.collation != kInvalidOid
                               ? type.collation
                               : catalog::CollationOf(snapshot, range.subtype));
  rows.Set("rngsubopc", OpclassOf(snapshot, range.order_type));
  rows.Set("rngcanonical", kInvalidOid);
  rows.Set("rngsubdiff", type.subtype_diff);
  rows.End();
}

template <typename Use>
void ForEachRangeOfUsers(const catalog::Snapshot& snapshot, const Use& use) {
  // Their OIDs follow each other.
  for (auto at = snapshot.objects().lower_bound(kUserRangeBase);
       at != snapshot.objects().end() && IsUserRange(at->first); ++at) {
    use(static_cast<const catalog::UserType&>(*at->second));
  }
}

// Number of the cast from a user's range type to its multiranges.
Oid CastOid(Oid range) { return 0x60000000u | (range & ~kUserRangeMask); }

}  // namespace

Status FillPgRange(SessionCatalog& catalog, SystemRowBuilder& rows) {
  const auto function_of = [&catalog](const RangeType& type, std::string_view what) {
    const std::string name = fmt::format("{}_{}", FindType(type.range)->name, what);
    const Result<Oid> oid = catalog.Lookup().ResolveName(type_oid::kRegproc, name);
    return oid.ok() ? *oid : kInvalidOid;
  };
  for (const RangeType& type : kRangeTypes) {
    if (!rows.Wants("rngtypid", type.range)) continue;
    rows.Set("rngtypid", type.range);
    rows.Set("rngsubtype", type.subtype);
    rows.Set("rngmultitypid", type.multirange);
    rows.Set("rngcollation", kInvalidOid);
    rows.Set("rngsubopc", kBtreeClassBase | type.subtype);
    rows.Set("rngcanonical", type.is_discrete ? function_of(type, "canonical") : kInvalidOid);
    rows.Set("rngsubdiff", function_of(type, "subdiff"));
    rows.End();
  }
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  ForEachRangeOfUsers(
      *snapshot, [&](const catalog::UserType& type) { AddRangeOfUser(*snapshot, type, rows); });
  return Status::Ok();
}

void AddRangeCasts(const catalog::Snapshot& snapshot, SystemRowBuilder& rows) {
  ForEachRangeOfUsers(snapshot, [&](const catalog::UserType& type) {
    const Oid multirange = MultirangeOfUserRange(type.oid);
    rows.Set("oid", CastOid(type.oid));
    rows.Set("castsource", type.oid);
    rows.Set("casttarget", multirange);
    for (const Oid part : catalog::PartsOfRange(snapshot, type)) {
      const catalog::Routine* const routine = snapshot.FindRoutine(part);
      if (routine == nullptr || routine->body != "multirange_constructor1") continue;
      rows.Set("castfunc", routine->oid);
    }
    rows.Set("castcontext", 'e');
    rows.Set("castmethod", 'f');
    rows.End();
  });
}

std::vector<Oid> ExclusionOperators(const catalog::Snapshot& snapshot,
                                    const catalog::Constraint& constraint) {
  std::vector<Oid> operators;
  const catalog::Index* const index = snapshot.FindIndex(constraint.index);
  for (size_t i = 0; index != nullptr && i < constraint.operators.size(); ++i) {
    const expr::Operator* const equality = expr::EqualityOperator(index->keys[i].type.oid);
    Oid found = equality == nullptr ? kInvalidOid : equality->oid;
    for (const expr::Operator* other : expr::OperatorsNamed(constraint.operators[i])) {
      // All operators of a type that can exclude take the same types as its =.
      if (equality != nullptr && other->left == equality->left && other->right == equality->right) {
        found = other->oid;
      }
    }
    operators.push_back(found);
  }
  return operators;
}

}  // namespace helios::compute
