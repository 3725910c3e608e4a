// pg_am and pg_opclass: how indexes are made.

#include <optional>

#include "common/catalog/extension_types.h"
#include "common/catalog/index_methods.h"
#include "common/catalog/vector_opclasses.h"
#include "common/expr/function_registry.h"
#include "dialect/pg/system_views/ranges.h"
#include "dialect/pg/system_views/system_catalog.h"
#include "query/sql/inverted_index.h"

namespace helios::compute {

namespace {

void AddMethod(Oid oid, std::string_view name, SystemRowBuilder& rows) {
  rows.Set("oid", oid);
  rows.Set("amname", name);
  rows.Set("amtype", name == "heap" ? 't' : 'i');
  rows.End();
}

struct OpclassRow {
  Oid oid = 0;
  Oid method = 0;
  std::string name;
  Oid schema = catalog::kPgCatalogSchema;
  Oid type = 0;
  bool is_default = true;
};

void AddOpclass(const OpclassRow& row, SystemRowBuilder& rows) {
  rows.Set("oid", row.oid);
  rows.Set("opcmethod", row.method);
  rows.Set("opcname", row.name);
  rows.Set("opcnamespace", row.schema);
  rows.Set("opcowner", catalog::kBootstrapRole);
  rows.Set("opcintype", row.type);
  rows.Set("opcdefault", row.is_default);
  rows.End();
}

// Types that have an order have a class of it, and so have the kinds of types that users make.
void AddClassesByOrder(const catalog::Snapshot& snapshot, Oid method, SystemRowBuilder& rows) {
  for (const TypeInfo* type : AllTypes()) {
    const catalog::Extension* extension = catalog::ExtensionOfType(snapshot, *type);
    if (!type->extension.empty() && extension == nullptr) continue;
    if (type->is_pseudo || expr::LessOperator(type->oid) == nullptr) continue;
    const Oid schema = extension == nullptr ? catalog::kPgCatalogSchema : extension->schema;
    AddOpclass({kBtreeClassBase | type->oid, method, std::string(type->name) + "_ops", schema,
                type->oid, true},
               rows);
  }
  for (const Oid type : kTypesWithClass) {
    std::string_view name = FindType(type)->name;
    if (name.starts_with("any")) name.remove_prefix(3);
    AddOpclass({.oid = kBtreeClassBase | type,
                .method = method,
                .name = std::string(name) + "_ops",
                .type = type},
               rows);
  }
}

void AddClassesOfWords(const catalog::Snapshot& snapshot, Oid method, SystemRowBuilder& rows) {
  for (const sql::EntryOpclass& opclass : sql::EntryOpclasses()) {
    if (catalog::FindIndexMethod(opclass.method)->oid != method) continue;
    const catalog::Extension* extension = snapshot.FindExtension(opclass.extension);
    if (!opclass.extension.empty() && extension == nullptr) continue;
    const Oid schema = extension == nullptr ? catalog::kPgCatalogSchema : extension->schema;
    AddOpclass(
        {opclass.oid, method, std::string(opclass.name), schema, opclass.type, opclass.is_default},
        rows);
  }
}

void AddClassesOfVectors(const catalog::IndexMethod& method, Oid schema, SystemRowBuilder& rows) {
  for (const catalog::VectorOpclass& opclass : catalog::VectorOpclasses()) {
    if (opclass.kind != method.kind) continue;
    AddOpclass({opclass.oid, method.oid, std::string(opclass.name), schema, opclass.type,
                opclass.is_default},
               rows);
  }
}

// Calls `visit` with each method that indexes can have, and the extension that brings it, or null.
template <typename Visit>
void ForEachMethod(const catalog::Snapshot& snapshot, Visit visit) {
  for (const catalog::IndexMethod& method : catalog::IndexMethods()) {
    const catalog::Extension* extension = snapshot.FindExtension(method.extension);
    const bool is_there = method.extension.empty() || extension != nullptr;
    if (is_there) visit(method, extension);
  }
}

}  // namespace

Status FillPgAm(SessionCatalog& catalog, SystemRowBuilder& rows) {
  AddMethod(2, "heap", rows);
  ForEachMethod(*catalog.Current(),
                [&rows](const catalog::IndexMethod& method, const catalog::Extension*) {
                  AddMethod(method.oid, method.name, rows);
                });
  return Status::Ok();
}

Status FillPgOpclass(SessionCatalog& catalog, SystemRowBuilder& rows) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  ForEachMethod(*snapshot,
                [&](const catalog::IndexMethod& method, const catalog::Extension* extension) {
                  if (method.is_ordered) AddClassesByOrder(*snapshot, method.oid, rows);
                  AddClassesOfWords(*snapshot, method.oid, rows);
                  if (method.is_vector()) AddClassesOfVectors(method, extension->schema, rows);
                });
  return Status::Ok();
}

}  // namespace helios::compute
