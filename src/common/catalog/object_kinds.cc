#include "common/catalog/object_kinds.h"

#include "common/catalog/publication.h"
#include "common/catalog/rule.h"
#include "common/catalog/statistics_object.h"

namespace helios::catalog {

namespace {

constexpr bool AreInOrder() {
  for (size_t i = 0; i < kObjectKinds.size(); ++i) {
    if (static_cast<size_t>(kObjectKinds[i].kind) != i) return false;
  }
  return true;
}
static_assert(AreInOrder(), "TraitsOf finds a row by the number of its kind");

// Compilers spell a value that has no enumerator as a cast: "(ObjectKind)14".
template <ObjectKind kind>
constexpr bool HasEnumerator() {
  return std::string_view(__PRETTY_FUNCTION__).find("= (") == std::string_view::npos;
}
static_assert(HasEnumerator<ObjectKind::kRole>());
static_assert(!HasEnumerator<static_cast<ObjectKind>(kObjectKinds.size())>(),
              "the last kind has no row");

}  // namespace

Oid TableOf(const Object& object) {
  switch (object.kind()) {
    case ObjectKind::kIndex:
      return static_cast<const Index&>(object).table;
    case ObjectKind::kSequence:
      return static_cast<const Sequence&>(object).owned_by_table;
    case ObjectKind::kStatistics:
      return static_cast<const StatisticsObject&>(object).table;
    case ObjectKind::kRule:
      return static_cast<const Rule&>(object).table;
    case ObjectKind::kPublishedTable:
      return static_cast<const PublishedTable&>(object).table;
    default:
      return kInvalidOid;
  }
}

}  // namespace helios::catalog
