// A parser cannot see the catalog, but some statements depend on it: MySQL's DROP KEY drops a
// constraint if one owns the index. The dialect then hands the engine a function, which reads the
// catalog and runs other statements as trees (docs/adr/0093-dialects-build-trees.md).
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "common/base/status.h"
#include "common/catalog/objects.h"
#include "common/catalog/type_lookup.h"
#include "query/sql/ast/utility.h"

namespace helios::sql {

// Which table a deferred statement is about, and for which one it waits. In a search, a part that
// is not set matches all.
struct DeferredKey {
  Oid table = kInvalidOid;
  std::string parent;
};

// The session, as such a function sees it. All it does has the rights of the current role.
//
// Thread safety: none. Lifetime: until the function returns, like all catalog objects that it has
// shown. These do not follow later steps.
class DerivationHost {
 public:
  virtual ~DerivationHost() = default;

  // --- the catalog, as the steps so far have left it
  virtual const catalog::CatalogTypeLookup& lookup() = 0;
  const catalog::Snapshot& snapshot() { return lookup().snapshot(); }
  // For whoever keeps it longer, or loads definitions.
  virtual std::shared_ptr<const catalog::Snapshot> ShareSnapshot() = 0;
  // A table or view. Null: there is none.
  virtual Result<const catalog::Table*> FindTable(const ast::RelationName& name) = 0;
  // The same with the lock of ALTER TABLE. 42P01: there is none. 42501: the role does not own it.
  virtual Result<const catalog::Table*> LockTable(const ast::RelationName& name) = 0;
  // 42704: there is none.
  virtual Result<const catalog::Role*> FindRole(const ast::RoleName& name) = 0;
  // The first one of the search path. 3F000: there is none.
  virtual Result<const catalog::Schema*> CurrentSchema() = 0;

  // --- the session
  virtual Oid role() = 0;
  virtual bool HasPrivilege(const catalog::Object& object, catalog::Privilege privilege) = 0;
  // Empty: there is no such setting.
  virtual std::string Setting(std::string_view name) = 0;
  // An expression without columns, as the dialect casts it to a text. None: NULL.
  virtual Result<std::optional<std::string>> Evaluate(const ast::Expr& value) = 0;
  virtual void Warn(const std::string& message) = 0;
  // Tells the client of an error that IF EXISTS has passed over.
  virtual void Skip(const Status& error) = 0;

  // --- locks that outlast transactions (query/session/locks/kept_table_locks.h). No right is
  // checked.
  virtual Status KeepLock(const catalog::Table& table, bool is_exclusive) = 0;
  virtual bool KeepsLocks() = 0;
  virtual void ReleaseKeptLocks() = 0;

  // --- steps. After an error of Run, the function has to return it.
  virtual Status Run(ast::StatementPtr statement) = 0;
  // After an error, the statement is undone and the function may go on.
  virtual Status Try(const ast::Statement& statement) = 0;

  // --- statements that the session keeps for later, each for the role that has deferred it
  virtual Status Defer(DeferredKey key, ast::StatementPtr statement) = 0;
  virtual size_t CountDeferred(const DeferredKey& key) = 0;
  // The oldest one. Null: there is none.
  virtual ast::StatementPtr TakeDeferred(const DeferredKey& key) = 0;
};

struct ast::Derivation {
  // It may run any number of times.
  using Steps = std::move_only_function<Status(DerivationHost&) const>;
  Steps run;
};

// `name`: as of ast::DerivedStatement.
inline std::unique_ptr<ast::DerivedStatement> MakeDerived(std::string_view name,
                                                          ast::Derivation::Steps steps) {
  auto statement = std::make_unique<ast::DerivedStatement>();
  statement->name = name;
  statement->derivation = std::make_shared<ast::Derivation>(std::move(steps));
  return statement;
}

}  // namespace helios::sql
