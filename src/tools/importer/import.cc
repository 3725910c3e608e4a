#include "tools/importer/import.h"

#include "tools/importer/internal/console.h"
#include "tools/importer/internal/move.h"
#include "tools/importer/mysql/migration.h"

namespace helios::importer {

Status RunImport(const Order& order) {
  if (IsMySqlAddress(order.source)) return mysql::Migrate(order);
  Console console;
  Move move(order, console);
  Status status = move.Run();
  if (!status.ok() && move.can_be_abandoned() && order.action != Action::kAbandon) {
    console.Say(
        order.action == Action::kCopyOnly
            ? "The same command resumes the import, and --abandon undoes it."
            : "The same command resumes the import, and --abandon undoes it. Until then the "
              "source keeps its log.");
  }
  return status;
}

}  // namespace helios::importer
