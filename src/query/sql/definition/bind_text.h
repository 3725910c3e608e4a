// Definitions that are only text: those of earlier releases, and some that the server writes.
#pragma once

#include <memory>

#include "common/catalog/definition_places.h"
#include "common/catalog/snapshot.h"

namespace helios::sql {

// What the text at this place of the object means in the snapshot, which has the object's table.
Result<catalog::Definition> BindText(const std::string& text, const catalog::DefinitionPlace& place,
                                     const catalog::Object& object,
                                     const std::shared_ptr<const catalog::Snapshot>& snapshot);

// The table or routine whose columns or arguments the definitions of the object name; null: none.
const catalog::Object* OwnerOfDefinitions(const catalog::Snapshot& snapshot,
                                          const catalog::Object& object);

}  // namespace helios::sql
