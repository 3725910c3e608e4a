#include "common/expr/function_library.h"

#include <algorithm>

#include "common/base/check.h"

namespace helios::expr {
namespace {

struct LibraryMakers {
  std::vector<FunctionLibrary (*)()> all;
  bool are_used = false;
};

LibraryMakers& TheMakers() {
  static auto* const makers = new LibraryMakers();
  return *makers;
}

}  // namespace

void RegisterFunctions(FunctionLibrary (*make)()) {
  HELIOS_CHECK(!TheMakers().are_used);
  TheMakers().all.push_back(make);
}

std::span<const FunctionLibrary> FunctionLibraries() {
  static const auto* const libraries = [] {
    TheMakers().are_used = true;
    auto* const made = new std::vector<FunctionLibrary>();
    for (const auto make : TheMakers().all) made->push_back(make());
    return made;
  }();
  return *libraries;
}

bool IsLibrarySchema(std::string_view schema) {
  return std::ranges::count(FunctionLibraries(), schema, &FunctionLibrary::schema) > 0;
}

}  // namespace helios::expr
