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
  kWrapper,  // Foreign-data wrappers: catalog/foreign_data.h, like the next two.
  kServer,
  kUserMapping,
  kRoutine,       // Functions and procedures of users: catalog/routine.h.
  kCast,          // catalog/cast.h
  kCollation,     // catalog/collation.h
  kEventTrigger,  // catalog/event_trigger.h
  kOperator,      // catalog/user_operator.h
  kStatistics,    // Extended ones: catalog/statistics_object.h
  kPublication,   // catalog/publication.h, like the next two
  kPublishedTable,
  kPublishedSchema,
  kSubscription,  // catalog/subscription.h
};

}  // namespace helios::catalog
