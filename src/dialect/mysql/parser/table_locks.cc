// LOCK TABLES and UNLOCK TABLES.
#include <map>

#include "dialect/mysql/errors/errors.h"
#include "dialect/mysql/parser/definitions.h"
#include "dialect/mysql/parser/readers.h"
#include "query/sql/derivation.h"

namespace helios::sql::mysql {

namespace {

struct WantedLock {
  ast::RelationName table;
  bool is_written = false;
};

bool MayLock(DerivationHost& host, const catalog::Table& table, bool is_written) {
  using enum catalog::Privilege;
  const auto has = [&](catalog::Privilege right) { return host.HasPrivilege(table, right); };
  return is_written ? has(kInsert) || has(kUpdate) || has(kDelete) : has(kSelect);
}

// With its partitions, and with what a view reads, as far as the role could lock that by name.
void AddLockedTable(DerivationHost& host, const catalog::Table& table, bool is_written,
                    std::map<Oid, bool>* locks) {
  const auto known = locks->find(table.oid);
  if (known != locks->end() && (known->second || !is_written)) return;
  (*locks)[table.oid] = is_written;
  for (const Oid oid :
       table.table_kind == catalog::TableKind::kView ? table.depends_on : table.partitions) {
    const catalog::Table* const below = host.snapshot().FindTable(oid);
    if (below != nullptr && MayLock(host, *below, is_written))
      AddLockedTable(host, *below, is_written, locks);
  }
}

// In one order for all sessions.
Status LockTables(DerivationHost& host, const std::vector<WantedLock>& wanted) {
  std::map<Oid, bool> locks;
  for (const auto& [name, is_written] : wanted) {
    HELIOS_TRY(const catalog::Table* const table, host.FindTable(name));
    if (table == nullptr)
      return Signaled("42S02", 1146, fmt::format("Table '{}' doesn't exist", name.name));
    if (!MayLock(host, *table, is_written))
      return Signaled("42000", 1142,
                      fmt::format("LOCK TABLES command denied for table '{}'", name.name));
    AddLockedTable(host, *table, is_written, &locks);
  }
  const catalog::Snapshot& snapshot = host.snapshot();
  for (const auto& [oid, is_written] : locks) {
    if (const catalog::Table* const table = snapshot.FindTable(oid))
      HELIOS_TRY(host.KeepLock(*table, is_written));
  }
  return Status::Ok();
}

ast::StatementPtr MakeLockTables(std::vector<WantedLock> wanted, int location) {
  auto series = Make<ast::SeriesStatement>(location);
  series->commits = true;
  series->parts.push_back(
      MakeDerived("LOCK TABLE", [wanted = std::move(wanted)](DerivationHost& host) {
        host.ReleaseKeptLocks();
        Status locked = LockTables(host, wanted);
        if (!locked.ok()) host.ReleaseKeptLocks();
        return locked;
      }));
  return series;
}

}  // namespace

ast::StatementPtr ReadLock(Parser& parser) {
  const int location = parser.location();
  parser.Expect(Word::kLock);
  if (!parser.Take(Word::kTables)) parser.Expect(Word::kTable);
  std::vector<WantedLock> wanted;
  dialect::ReadList(parser, [&] {
    wanted.push_back({parser.ReadRelation()});
    if (parser.Take(Word::kAs) || parser.IsName()) parser.ReadName();
    if (parser.Take(Word::kRead)) {
      parser.Take(Word::kLocal);
    } else {
      parser.Take(Word::kLowPriority);
      parser.Expect(Word::kWrite);
      wanted.back().is_written = true;
    }
  });
  return MakeLockTables(std::move(wanted), location);
}

// It commits only if there are locks: mysqldump sends it within its transaction.
ast::StatementPtr ReadUnlock(Parser& parser) {
  parser.Expect(Word::kUnlock);
  if (!parser.Take(Word::kTables)) parser.Expect(Word::kTable);
  return MakeDerived("UNLOCK TABLES", [](DerivationHost& host) {
    return host.KeepsLocks() ? host.Run(MakeLockTables({}, -1)) : Status::Ok();
  });
}

}  // namespace helios::sql::mysql
