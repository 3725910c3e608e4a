#include "common/catalog/extension_types.h"

#include "common/catalog/objects.h"

namespace helios::catalog {

const TypeInfo* FindExtensionType(const Snapshot& snapshot, Oid schema, std::string_view name) {
  if (snapshot.extensions().empty()) return nullptr;
  for (const TypeInfo* type : ExtensionTypes()) {
    if (type->name != name) continue;
    const Extension* extension = ExtensionOfType(snapshot, *type);
    if (extension != nullptr && extension->schema == schema) return type;
  }
  return nullptr;
}

const Extension* ExtensionOfType(const Snapshot& snapshot, const TypeInfo& type) {
  return type.extension.empty() ? nullptr : snapshot.FindExtension(type.extension);
}

}  // namespace helios::catalog
