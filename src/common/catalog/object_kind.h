// The kinds of objects in the catalog. object_kinds.h says what is true of each.
#pragma once

#include <cstdint>

namespace helios::catalog {

enum class ObjectKind : uint8_t {
  kRole,
  kDatabase,
  kSchema,
  kTable,  // Also views.
  kIndex,
  kSequence,
  kType,  // Enums and domains.
  kExtension,
  kWrapper,  // Foreign-data wrappers: common/catalog/foreign_data.h, like the next two.
  kServer,
  kUserMapping,
  kRoutine,       // Functions and procedures of users: common/catalog/routine.h.
  kCast,          // common/catalog/cast.h
  kCollation,     // common/catalog/collation.h
  kEventTrigger,  // common/catalog/event_trigger.h
  kOperator,      // common/catalog/user_operator.h
  kStatistics,    // Extended ones: common/catalog/statistics_object.h
  kPublication,   // common/catalog/publication.h, like the next two
  kPublishedTable,
  kPublishedSchema,
  kSubscription,         // common/catalog/subscription.h
  kSearchConfiguration,  // common/catalog/text_search.h, like the next
  kSearchDictionary,
  kRule,  // common/catalog/rule.h
};

}  // namespace helios::catalog
