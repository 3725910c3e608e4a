#include "query/sql/stored/extension_functions.h"

#include <algorithm>

#include "common/catalog/objects.h"
#include "common/expr/function_library.h"
#include "common/expr/function_registry.h"

namespace helios::sql {

const catalog::Extension* ExtensionOfFunction(const ast::NameList& name,
                                              const catalog::CatalogTypeLookup& lookup) {
  const std::string& function = name.back();
  const std::string schema = name.size() < 2 ? "" : name[name.size() - 2];
  const bool is_built_in =
      !expr::ScalarFunctionsNamed(function).empty() || !expr::TableFunctionsNamed(function).empty();
  if (schema.empty() && is_built_in) return nullptr;
  const std::vector<Oid>& path = lookup.search_path();
  for (const auto& [extension_name, oid] : lookup.snapshot().extensions()) {
    const std::string registered = extension_name + "." + function;
    if (expr::ScalarFunctionsNamed(registered).empty() &&
        expr::TableFunctionsNamed(registered).empty()) {
      continue;
    }
    const catalog::Extension* extension = lookup.snapshot().FindExtension(extension_name);
    const catalog::Schema* lies_in = lookup.snapshot().FindSchema(extension->schema);
    const bool found = schema.empty()
                           ? std::find(path.begin(), path.end(), extension->schema) != path.end()
                           : schema == extension_name || schema == lies_in->name;
    if (found) return extension;
  }
  return nullptr;
}

namespace {

bool LiesIn(std::string_view extension_name, std::string_view schema,
            const catalog::CatalogTypeLookup& lookup) {
  if (extension_name.empty()) return false;
  const catalog::Extension* extension = lookup.snapshot().FindExtension(extension_name);
  return extension != nullptr && lookup.snapshot().FindSchema(extension->schema)->name == schema;
}

}  // namespace

bool HasExtensionOperator(std::string_view schema, std::string_view name,
                          const catalog::CatalogTypeLookup& lookup) {
  return std::ranges::any_of(expr::OperatorsNamed(name), [&](const expr::Operator* op) {
    return LiesIn(op->extension, schema, lookup);
  });
}

bool HasExtensionAggregate(std::string_view schema, std::string_view name,
                           const catalog::CatalogTypeLookup& lookup) {
  return std::ranges::any_of(expr::AggregatesNamed(name),
                             [&](const expr::AggregateFunction* aggregate) {
                               return LiesIn(aggregate->extension, schema, lookup);
                             });
}

std::string RegisteredName(const ast::NameList& name, const catalog::CatalogTypeLookup& lookup) {
  const catalog::Extension* extension = ExtensionOfFunction(name, lookup);
  if (extension != nullptr) return extension->name + "." + name.back();
  if (name.back().starts_with("syntax.")) return "";  // Their arguments are the binder's to make.

  if (name.size() < 2 || name[name.size() - 2] == "pg_catalog" ||
      HasExtensionAggregate(name[name.size() - 2], name.back(), lookup)) {
    return name.back();
  }
  // Nothing else is built in than what the information schema has, and dialects under their names.
  const std::string& schema = name[name.size() - 2];
  const bool is_built_in = schema == "information_schema" || expr::IsLibrarySchema(schema);
  return is_built_in ? schema + "." + name.back() : "";
}

void NameByExtension(const catalog::CatalogTypeLookup& lookup, ast::FunctionCall* call) {
  const catalog::Extension* extension = ExtensionOfFunction(call->name, lookup);
  if (extension != nullptr) call->name = {extension->name, call->name.back()};
}

void NameBySearchPath(const catalog::CatalogTypeLookup& lookup, ast::FunctionCall* call) {
  const catalog::Extension* extension = ExtensionOfFunction(call->name, lookup);
  if (extension == nullptr) return;
  const std::string function = call->name.back();
  call->name = {function};
  if (ExtensionOfFunction(call->name, lookup) == extension) return;
  call->name = {lookup.snapshot().FindSchema(extension->schema)->name, function};
}

}  // namespace helios::sql
