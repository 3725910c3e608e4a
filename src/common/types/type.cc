#include "common/types/type.h"

#include <algorithm>
#include <array>
#include <string>
#include <unordered_map>
#include <vector>

namespace helios {

namespace {

constexpr TypeInfo kTypes[] = {
#define HELIOS_TYPE(oid, name, sql_name, physical, category, preferred, length, by_value, align, \
                    storage, element, array, is_pseudo, input_function)                          \
  {oid,                                                                                          \
   name,                                                                                         \
   sql_name,                                                                                     \
   PhysicalType::physical,                                                                       \
   TypeCategory::category,                                                                       \
   preferred,                                                                                    \
   length,                                                                                       \
   by_value,                                                                                     \
   align,                                                                                        \
   storage,                                                                                      \
   element,                                                                                      \
   array,                                                                                        \
   is_pseudo,                                                                                    \
   input_function,                                                                               \
   ""},
#include "common/types/type_table.def"
#undef HELIOS_TYPE
#define HELIOS_EXTENSION_TYPE(extension, oid, name, sql_name, category, storage, element, array, \
                              input_function)                                                    \
  {oid,                                                                                          \
   name,                                                                                         \
   sql_name,                                                                                     \
   PhysicalType::kVarlen,                                                                        \
   TypeCategory::category,                                                                       \
   false,                                                                                        \
   -1,                                                                                           \
   false,                                                                                        \
   'i',                                                                                          \
   storage,                                                                                      \
   element,                                                                                      \
   array,                                                                                        \
   false,                                                                                        \
   input_function,                                                                               \
   extension},
#include "common/types/extension_types.def"
#undef HELIOS_EXTENSION_TYPE
};
constexpr size_t kTypeCount = sizeof(kTypes) / sizeof(kTypes[0]);

// Positions in kTypes, plus 1, by OID. Types are looked up for every value that is made.
constexpr Oid kFixedOidsEnd = 1 << 13;
constexpr auto kPositions = [] {
  std::array<uint16_t, kFixedOidsEnd> positions{};
  for (size_t position = 0; position < kTypeCount; ++position) {
    const Oid oid = kTypes[position].oid;
    if (oid < kFixedOidsEnd) positions[oid] = static_cast<uint16_t>(position + 1);
  }
  return positions;
}();

struct TypeIndex {
  std::vector<const TypeInfo*> by_oid;
  std::unordered_map<std::string_view, const TypeInfo*> by_name;

  TypeIndex() {
    for (const TypeInfo& type : kTypes) {
      by_oid.push_back(&type);
      if (!type.extension.empty()) continue;
      by_name.emplace(type.name, &type);
      by_name.emplace(type.sql_name, &type);
    }
  }
};

const TypeIndex& Index() {
  static const TypeIndex index;
  return index;
}

}  // namespace

const TypeInfo* FindType(Oid oid) {
  if (oid < kFixedOidsEnd) {
    const uint16_t position = kPositions[oid];
    return position == 0 ? nullptr : &kTypes[position - 1];
  }
  const TypeInfo* found =
      std::lower_bound(kTypes, kTypes + kTypeCount, oid,
                       [](const TypeInfo& type, Oid wanted) { return type.oid < wanted; });
  return found != kTypes + kTypeCount && found->oid == oid ? found : nullptr;
}

const TypeInfo* FindTypeByName(std::string_view name) {
  const auto found = Index().by_name.find(name);
  return found == Index().by_name.end() ? nullptr : found->second;
}

TypeList AllTypes() {
  const std::vector<const TypeInfo*>& list = Index().by_oid;
  return {list.data(), list.data() + list.size()};
}

TypeList ExtensionTypes() {
  // They come last.
  static const size_t first = static_cast<size_t>(
      std::find_if(kTypes, kTypes + kTypeCount,
                   [](const TypeInfo& type) { return !type.extension.empty(); }) -
      kTypes);
  const std::vector<const TypeInfo*>& list = Index().by_oid;
  return {list.data() + first, list.data() + list.size()};
}

PhysicalType PhysicalTypeOf(Oid oid) {
  const TypeInfo* type = FindType(oid);
  return type == nullptr ? PhysicalType::kVarlen : type->physical;
}

}  // namespace helios
