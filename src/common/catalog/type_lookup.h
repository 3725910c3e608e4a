#pragma once

#include <memory>
#include <mutex>
#include <unordered_map>
#include <vector>

#include "common/catalog/snapshot.h"
#include "common/textsearch/configuration.h"
#include "common/types/type_lookup.h"

namespace helios::catalog {

// Functions in the temporary schema of a session are found only by `pg_temp`.
bool IsTemporarySchema(const Snapshot& snapshot, Oid oid);

// User-defined types and names-for-OIDs as one session sees them: a snapshot and a search path.
//
// Thread safety: any thread. Lifetime: holds its snapshot.
class CatalogTypeLookup : public TypeLookup, public textsearch::UserDefinitions {
 public:
  // `search_path`: schema OIDs in order; pg_catalog is searched first unless it is listed.
  CatalogTypeLookup(std::shared_ptr<const Snapshot> snapshot, std::vector<Oid> search_path);

  const UserType* FindUserType(Oid oid) const override;
  std::optional<int64_t> EnumKey(Oid type, std::string_view label) const override;
  std::optional<std::string> EnumLabel(Oid type, int64_t key) const override;
  std::vector<int64_t> EnumKeys(Oid type) const override;
  Result<Oid> ResolveName(Oid reg_type, std::string_view text) const override;
  std::optional<std::string> NameOf(Oid reg_type, Oid oid) const override;
  std::string ExtensionTypeName(const TypeInfo& type) const override;
  std::optional<textsearch::Configuration> FindSearchConfiguration(Oid oid) const override;
  std::optional<textsearch::Dictionary> FindSearchDictionary(Oid oid) const override;

  const Snapshot& snapshot() const { return *snapshot_; }
  const std::vector<Oid>& search_path() const { return search_path_; }
  // Whether the path names pg_catalog behind this schema, so that names there hide built-in ones.
  bool ComesBeforeBuiltIns(Oid schema) const;
  // The type that an unqualified name finds in such a schema; kInvalidOid: there is none.
  Oid FindTypeBeforeBuiltIns(std::string_view name) const;
  // By its name, or for `pg_temp` the session's own temporary schema; null when absent.
  const Schema* SchemaNamed(std::string_view name) const;
  // The first relation or type of this name on the search path, system tables apart; null: none.
  const Object* FindRelation(std::string_view name) const;
  const catalog::UserType* FindUserTypeNamed(std::string_view name) const;
  // The extension's type that a name means, perhaps after a schema or, as in stored expressions,
  // after the extension's name; null: it means another type or none.
  const TypeInfo* ResolveExtensionType(const std::vector<std::string>& names) const;
  // Whether an unqualified `name` finds exactly this object (pg_table_is_visible).
  bool IsVisible(const Object& object) const;

 private:
  const TypeInfo* FindExtensionTypeNamed(std::string_view name) const;
  Result<Oid> ResolveRelation(std::string_view text) const;
  Result<Oid> ResolveType(std::string_view text) const;
  Result<Oid> FindTypeOid(std::string_view text) const;

  const std::shared_ptr<const Snapshot> snapshot_;
  const std::vector<Oid> search_path_;
  mutable std::mutex mutex_;
  mutable std::unordered_map<Oid, std::unique_ptr<UserType>> types_;  // Guarded by mutex_.
};

}  // namespace helios::catalog
