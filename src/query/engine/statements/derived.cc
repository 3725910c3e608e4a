// Runs the function of a dialect that derives statements from the catalog: query/sql/derivation.h.
#include "common/base/error_reasons.h"
#include "common/catalog/object_kinds.h"
#include "query/engine/session_impl.h"
#include "query/engine/statements/handlers.h"
#include "query/session/access/name_resolution.h"
#include "query/session/access/privileges.h"
#include "query/session/notices.h"
#include "query/session/transactions/savepoints.h"
#include "query/sql/ast/util.h"
#include "query/sql/derivation.h"

namespace helios::compute {

namespace {

class SessionDerivationHost final : public sql::DerivationHost {
 public:
  SessionDerivationHost(SessionImpl& session, ResultSink& sink)
      : session_(session), catalog_(session.catalog()), sink_(sink) {}

  const catalog::CatalogTypeLookup& lookup() override {
    std::shared_ptr<const catalog::CatalogTypeLookup> now = catalog_.ShareLookup();
    if (shown_.empty() || shown_.back() != now) shown_.push_back(std::move(now));
    return *shown_.back();
  }

  std::shared_ptr<const catalog::Snapshot> ShareSnapshot() override { return catalog_.Current(); }

  Result<const catalog::Table*> FindTable(const ast::RelationName& name) override {
    if (!name.schema.empty() && lookup().SchemaNamed(name.schema) == nullptr) return nullptr;
    HELIOS_TRY(const catalog::Object* const found, LookUpRelation(catalog_, name));
    return found == nullptr ? nullptr : snapshot().FindTable(found->oid);
  }

  Result<const catalog::Table*> LockTable(const ast::RelationName& name) override {
    HELIOS_TRY(const catalog::Table* const table, FindTableOrView(catalog_, name));
    HELIOS_TRY(RequireOwner(catalog_, *table));
    const Oid oid = table->oid;
    HELIOS_TRY(catalog_.LockRelation(oid, hidb::TableLockMode::kAccessExclusive, name.name));
    return snapshot().FindTable(oid);
  }

  Result<const catalog::Role*> FindRole(const ast::RoleName& name) override {
    lookup();
    return FindRoleByName(catalog_, name);
  }

  Result<const catalog::Schema*> CurrentSchema() override {
    const catalog::CatalogTypeLookup& now = lookup();
    for (const Oid oid : now.search_path()) {
      if (oid != catalog::kPgCatalogSchema && oid != catalog_.temporary_schema()) {
        return now.snapshot().FindSchema(oid);
      }
    }
    return Error(ErrorCode::kInvalidSchemaName, ErrorReason::kNoCurrentSchema)
        .Message("no schema has been selected");
  }

  Oid role() override { return catalog_.role(); }
  bool HasPrivilege(const catalog::Object& object, catalog::Privilege privilege) override {
    return compute::HasPrivilege(snapshot(), role(), object, catalog::MaskOf(privilege));
  }
  std::string Setting(std::string_view name) override { return session_.GetSetting(name); }
  Result<std::optional<std::string>> Evaluate(const ast::Expr& value) override {
    auto text = std::make_unique<ast::Cast>();
    text->operand = ast::Clone(value);
    text->type.names = {"pg_catalog", "text"};
    auto query = std::make_unique<ast::SelectStatement>();
    query->targets.emplace_back().expr = std::move(text);
    Portal portal;
    HELIOS_TRY(Start(std::move(query), &portal));
    Chunk row;
    HELIOS_TRY(portal.rows->Next(&row));
    if (row.row_count() == 0 || row.column(0).IsNull(0)) return std::optional<std::string>();
    return std::optional<std::string>(row.column(0).View(0));
  }
  void Warn(const std::string& message) override {
    session_.state().SendNotice(Notice::Severity::kWarning, "01000", message);
  }
  void Skip(const Status& error) override {
    session_.state().SendNotice(SkipNotice("00000", error));
  }

  Status KeepLock(const catalog::Table& table, bool is_exclusive) override {
    if (session_.state().storage().is_follower()) {
      Warn("LOCK TABLES does not stop the changes that a replica receives");
      return Status::Ok();
    }
    std::optional<KeptTableLocks>& locks = session_.state().kept_table_locks();
    if (!locks.has_value()) locks.emplace(session_.state());
    return locks->Add(table.oid, table.name, is_exclusive);
  }
  bool KeepsLocks() override { return session_.state().kept_table_locks().has_value(); }
  void ReleaseKeptLocks() override { session_.state().kept_table_locks().reset(); }

  Status Run(ast::StatementPtr statement) override {
    Portal portal;
    return Start(std::move(statement), &portal);
  }

  Status Try(const ast::Statement& statement) override {
    SubTransaction part(session_.state(), session_.portals());
    Status status = Run(ast::Clone(statement));
    if (!status.ok()) part.Undo();
    part.Release();
    return status;
  }

  Status Defer(sql::DeferredKey key, ast::StatementPtr statement) override {
    return session_.deferred_definitions().Add({role(), key.table, std::move(key.parent)},
                                               std::move(statement));
  }
  size_t CountDeferred(const sql::DeferredKey& key) override {
    return session_.deferred_definitions().Count({role(), key.table, key.parent});
  }
  ast::StatementPtr TakeDeferred(const sql::DeferredKey& key) override {
    return session_.deferred_definitions().Take({role(), key.table, key.parent});
  }

 private:
  Status Start(ast::StatementPtr statement, Portal* portal) {
    portal->prepared = std::make_shared<PreparedStatement>();
    portal->prepared->statement = std::move(statement);
    portal->prepared->rules = &session_.state().rules();
    return session_.StartPortal(*portal, sink_);
  }

  SessionImpl& session_;
  SessionCatalog& catalog_;
  ResultSink& sink_;
  // Shared with the session, so that what the function has seen stays.
  std::vector<std::shared_ptr<const catalog::CatalogTypeLookup>> shown_;
};

}  // namespace

Status RunDerived(SessionImpl& session, const ast::DerivedStatement& statement, ResultSink& sink) {
  SessionDerivationHost host(session, sink);
  return statement.derivation->run(host);
}

}  // namespace helios::compute
