#include "common/catalog/view_options.h"

#include "common/types/io.h"

namespace helios::catalog {

bool HasFlag(const Table& view, const std::string& option) {
  const auto found = view.options.find(option);
  if (found == view.options.end()) return false;
  const Result<bool> value = ParseBool(found->second);
  return !value.ok() || *value;
}

Oid ReadsAs(const Table& view) {
  return HasFlag(view, "security_invoker") ? kInvalidOid : view.owner;
}

}  // namespace helios::catalog
