#pragma once

#include <cstdint>
#include <string_view>

#include "common/catalog/objects.h"

namespace helios::sql::binder {

// What a statement does with the rows of the table that it names.
enum class WriteVerb : uint8_t { kInsert, kUpdate, kDelete, kMerge };

// As messages have it: cannot "insert into" view "v".
constexpr std::string_view WordOf(WriteVerb verb) {
  constexpr std::string_view kWords[] = {"insert into", "update", "delete from", "merge into"};
  return kWords[static_cast<size_t>(verb)];
}

// On the whole table. Requires: not kMerge, which asks for that of each of its actions.
constexpr catalog::Privilege PrivilegeOf(WriteVerb verb) {
  switch (verb) {
    case WriteVerb::kInsert:
      return catalog::Privilege::kInsert;
    case WriteVerb::kUpdate:
      return catalog::Privilege::kUpdate;
    case WriteVerb::kDelete:
    case WriteVerb::kMerge:
      break;
  }
  return catalog::Privilege::kDelete;
}

}  // namespace helios::sql::binder
