#include "dialect/pg/functions/writer_functions.h"

#include "common/catalog/partition_tree.h"
#include "query/ddl/indexes/index_build.h"
#include "query/engine/routines/table_use.h"
#include "query/engine/session_impl.h"

namespace helios::compute {
namespace {

Status RoutineMayUseTables(SessionCall& call) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = call.catalog.Current();
  const catalog::Routine* const routine = snapshot->FindRoutine(call.AsOid(0));
  // A built-in function is asked about only if it runs statements.
  return call.ReturnBool(routine == nullptr || MayUseTables(*routine, snapshot));
}

// Where the rows of the referenced table lie, and the entries of the key's index, as
// exec::DeferredChecks writes it.
std::string PlacesOf(const catalog::Snapshot& snapshot, const catalog::Table& parent,
                     const catalog::Constraint& key) {
  std::string places;
  for (const catalog::Table* one : catalog::PartitionTree(snapshot, parent)) {
    if (one->table_kind == catalog::TableKind::kPartitioned) continue;
    const catalog::Index* const index = one == &parent
                                            ? snapshot.FindIndex(key.index)
                                            : catalog::IndexInPartition(snapshot, key.index, *one);
    places += fmt::format("{}/{} ", one->storage_id, index == nullptr ? 0 : index->storage_id);
  }
  return places;
}

Status CheckMovedReference(SessionCall& call) {
  if (call.state.txn().catalog == nullptr) return call.ReturnBool(false);
  const std::shared_ptr<const catalog::Snapshot> snapshot = call.catalog.Current();
  const catalog::Table* const child = snapshot->FindTable(call.AsOid(0));
  const catalog::Constraint* const key =
      child == nullptr ? nullptr : child->FindConstraint(call.Text(1));
  if (key == nullptr) return call.ReturnBool(true);
  const catalog::Table* const parent = snapshot->FindTable(key->referenced_table);
  if (parent == nullptr) return call.ReturnBool(true);
  if (!key->validated || PlacesOf(*snapshot, *parent, *key) == call.Text(2)) {
    return call.ReturnBool(false);
  }
  HELIOS_TRY(ValidateConstraints(call.session.runner(), child->oid, {key->oid}, {}));
  return call.ReturnBool(true);
}

}  // namespace

void AddWriterFunctions(SessionFunctionTable* table) {
  table->insert({{"routine_may_use_tables", RoutineMayUseTables},
                 {"check_moved_reference", CheckMovedReference}});
}

}  // namespace helios::compute
