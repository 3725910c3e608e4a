// What a writer reads beyond its own needs for who listens to its changes.
#include <string>
#include <vector>

#include "common/base/check.h"
#include "query/exec/change_listener.h"
#include "query/exec/internal/write/table_writer.h"

namespace helios::exec {

bool TableWriter::UpdatesWholeRows() {
  ChangeListener* const listener = query_.context.changes;
  return is_moving() || (listener != nullptr && listener->WantsWholeRows(target_));
}

// Requires: the rows are still there.
Status TableWriter::NoteDeleted(const Chunk& rows, const std::vector<std::string>& keys,
                                const StoredColumns& stored) {
  ChangeListener& listener = *query_.context.changes;
  if (stored.old_rows.empty() || !listener.WantsWholeRows(target_)) {
    return listener.NoteDelete(target_, {rows, stored.old_rows});
  }
  std::vector<std::string> found = keys;
  Chunk whole;
  HELIOS_TRY(FetchNewest(&found, &whole));
  HELIOS_CHECK(found.size() == keys.size());  // They are locked.
  return listener.NoteDelete(target_, {whole});
}

}  // namespace helios::exec
