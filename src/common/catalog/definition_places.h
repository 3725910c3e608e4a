// Where the records of the catalog hold definitions.
#pragma once

#include <cstdint>
#include <functional>
#include <string_view>

#include "common/catalog/definition.h"
#include "common/catalog/objects.h"

namespace helios::catalog {

// What a definition is for, within its object.
struct DefinitionPlace {
  enum class Kind : uint8_t {
    kView,
    kDefault,
    kGenerated,
    kCheck,
    kTriggerWhen,
    kPolicy,
    kPartitionKey,
    kIndexKey,
    kIndexPredicate,
    kStatistics,
    kRowFilter,
    kDomainDefault,
    kDomainCheck,
    kArgumentDefault,
    kRoutineBody,
    kRule,
  };

  Kind kind;
  std::string_view name = {};  // Of the column, constraint, trigger, policy or argument.
  int16_t column = 0;          // kDefault, kGenerated
  SqlType type = {};           // That the value is assigned to; invalid: none.
};

// Calls `visit` with each definition that the object has.
void ForEachDefinition(const Object& object,
                       const std::function<void(const DefinitionPlace&, const Definition&)>& visit);
void ChangeDefinitions(Object& object,
                       const std::function<void(const DefinitionPlace&, Definition&)>& change);

}  // namespace helios::catalog
