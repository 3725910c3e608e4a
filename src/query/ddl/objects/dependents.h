#pragma once

#include <string>
#include <vector>

#include "common/catalog/definition.h"
#include "query/session/session_catalog.h"

namespace helios::compute {

class DdlEditor;
class QueryRunner;

// Something that depends on a dropped object: a whole object, or a part of a table or domain.
struct Dependent {
  Oid object = kInvalidOid;
  std::string constraint;  // Non-empty: only this constraint of `object`.
  int16_t column = 0;      // Non-zero: only this column (or its default).
  bool default_only = false;
  std::string description;
  std::string trigger = "";  // Non-empty: only this trigger of `object`.
  std::string policy = "";   // Non-empty: only this policy of `object`.
  bool is_whole() const {
    return constraint.empty() && column == 0 && trigger.empty() && policy.empty();
  }
  bool operator==(const Dependent&) const = default;
};

// What must go before the object can, or with it: views, foreign keys of other tables, columns of a
// dropped type, what calls functions of an extension.
std::vector<Dependent> FindDependents(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                                      const catalog::Object& object);
// The same for one kind of object: KindActions::find_dependents.
void FindDependentsOfTable(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                           const catalog::Object& table, std::vector<Dependent>* dependents);
void FindDependentsOfIndex(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                           const catalog::Object& index, std::vector<Dependent>* dependents);
void FindDependentsOfSequence(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                              const catalog::Object& sequence, std::vector<Dependent>* dependents);
void FindDependentsOfType(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                          const catalog::Object& type, std::vector<Dependent>* dependents);
void FindDependentsOfSchema(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                            const catalog::Object& schema, std::vector<Dependent>* dependents);
void FindDependentsOfExtension(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                               const catalog::Object& extension,
                               std::vector<Dependent>* dependents);
void FindDependentsOfRoutine(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                             const catalog::Object& routine, std::vector<Dependent>* dependents);
void FindDependentsOfCollation(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                               const catalog::Object& collation,
                               std::vector<Dependent>* dependents);
void FindDependentsOfOperator(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                              const catalog::Object& object, std::vector<Dependent>* dependents);

// Appends what has a definition that names the object, or its column: views, defaults, checks and
// their like. Parts of the object itself do not count.
void FindDefinitions(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                     catalog::BoundTree::Use used, std::vector<Dependent>* dependents);

// Drops what depends on `what`, a part of an object that stays. Without `cascade`, 2BP01.
Status DropDependents(QueryRunner& runner, DdlEditor& editor,
                      const std::vector<Dependent>& dependents, const std::string& what,
                      bool cascade);

// Foreign keys to tables that the table is a partition of: some of their keys go with it.
std::vector<Dependent> FindKeysAbove(SessionCatalog& catalog, const catalog::Snapshot& snapshot,
                                     const catalog::Table& partition);

}  // namespace helios::compute
