#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "common/base/ids.h"
#include "common/catalog/shared_index.h"
#include "common/types/type.h"

namespace helios::catalog {

// objects.h has them, and the kinds that it does not have say where they are.
enum class ObjectKind : uint8_t;
struct Database;
struct Extension;
struct Index;
struct Object;
struct Role;
struct Routine;
struct Schema;
struct Sequence;
struct Table;
struct UserType;

// Schemas and roles with fixed OIDs, PostgreSQL's where it has them.
inline constexpr Oid kPgCatalogSchema = 11;
inline constexpr Oid kPublicSchema = 2200;
inline constexpr Oid kInformationSchema = 13213;
inline constexpr Oid kToastSchema = 99;
inline constexpr Oid kBootstrapRole = 10;
inline constexpr Oid kPlpgsqlExtension = 13561;
inline constexpr Oid kHeliosDatabase = 16000;
// Temporary tables of session n live in the schema pg_temp_n, which only that session's private
// snapshot holds.

// The row type of a table or view and the type of arrays of it have OIDs made from the relation's,
// above all that are given out.
inline constexpr Oid kRowTypeBase = 0x20000000;
inline constexpr Oid kRowArrayTypeBase = 0x30000000;
inline constexpr Oid RowTypeOf(Oid relation) { return kRowTypeBase | relation; }

// A column of a system table or view.
struct SystemColumn {
  std::string name;
  SqlType type;
  // Where `*` has it at each version of PostgreSQL, from 1. 0: only its name finds it.
  int16_t place_in_15 = 0;
  int16_t place_in_18 = 0;
};
// A table whose rows compute makes from snapshots and live state (pg_class, pg_stat_activity).
struct SystemTable {
  Oid oid = kInvalidOid;
  std::string name;
  Oid schema = kPgCatalogSchema;
  std::vector<SystemColumn> columns;
  bool is_view = false;  // Shown as a view.
  bool grows = false;    // Has rows for each object of the catalog.
  std::string view_sql;  // Non-empty: a view over other system tables (information_schema).
  // Of these columns, by position, the rows with one value are found without making the others.
  uint64_t key_columns = 0;
  bool IsKey(size_t column) const { return column < 64 && (key_columns >> column & 1) != 0; }
};

// Every schema object at one catalog version. Immutable: a plan bound against it stays valid as
// long as the version is current.
//
// Thread safety: any thread. Lifetime: shared by sessions and plans.
class Snapshot {
  struct ByOid {
    template <typename Value>
    Oid operator()(const std::pair<Oid, Value>& entry) const {
      return entry.first;
    }
  };

 public:
  explicit Snapshot(Oid database) : database_(database) {}

  using Objects = SharedIndex<std::pair<Oid, std::shared_ptr<const Object>>, ByOid>;

  uint64_t version() const { return version_; }
  // Whose schemas and what is in them this shows; roles and databases are the same in all.
  Oid database() const { return database_; }

  // By OID; null when absent. The typed forms are null too when the object is of another kind.
  const Object* Find(Oid oid) const;
  const Role* FindRole(Oid oid) const;
  const Database* FindDatabase(Oid oid) const;
  const Schema* FindSchema(Oid oid) const;
  const Table* FindTable(Oid oid) const;
  const Index* FindIndex(Oid oid) const;
  const Sequence* FindSequence(Oid oid) const;
  // By the type's or its array type's OID. Row types of tables and views are found too.
  const UserType* FindUserType(Oid oid) const;
  const SystemTable* FindSystemTable(Oid oid) const;
  const Routine* FindRoutine(Oid oid) const;

  // By name; null when absent. Tables, views, indexes and sequences share one name space a schema.
  const Role* FindRole(std::string_view name) const;
  const Database* FindDatabase(std::string_view name) const;
  const Schema* FindSchema(std::string_view name) const;
  const Object* FindRelation(Oid schema, std::string_view name) const;
  const UserType* FindUserType(Oid schema, std::string_view name) const;
  // Of a user's type, or for "_mood" of the arrays over mood; kInvalidOid when absent.
  Oid FindTypeOid(Oid schema, std::string_view name) const;
  const Extension* FindExtension(std::string_view name) const;
  const SystemTable* FindSystemTable(Oid schema, std::string_view name) const;
  // Of any kind; relations are kTable, and the name of an overloaded object is its signature. What
  // lies in no schema has kInvalidOid.
  const Object* FindNamed(ObjectKind kind, Oid schema, std::string_view name) const;
  // The object that has this one's name, where two cannot have the same; it may be this one. Null:
  // the name is free.
  const Object* FindNamesake(const Object& object) const;
  // Those that share the name, in the order of their signatures.
  std::vector<const Routine*> FindRoutines(Oid schema, std::string_view name) const;

  // All objects in OID order; the system tables apart.
  const Objects& objects() const { return objects_; }
  // In OID order.
  std::vector<const Object*> Schemas() const;
  // The relations and types of this name in any schema, in OID order.
  std::vector<const Object*> Named(std::string_view name) const;
  // The relations, types, routines, operators and extensions of a schema, in OID order.
  std::vector<const Object*> ObjectsIn(Oid schema) const;
  // Objects with this OID in one of their fields, in OID order: the indexes, owned sequences, views
  // and foreign keys of a table, the columns of a type; and the owner of a constraint.
  std::vector<const Object*> UsersOf(Oid oid) const;
  // Objects with a definition that names this OID, in OID order.
  std::vector<const Object*> DefinedWith(Oid oid) const;
  std::span<const SystemTable* const> system_tables() const;
  // OIDs of the extensions by name.
  const std::map<std::string, Oid, std::less<>>& extensions() const { return extensions_; }

 private:
  friend class Editor;

  // Kind (kTable for each relation), schema and name (of a routine its signature). The name lies in
  // the object.
  using Name = std::tuple<ObjectKind, Oid, std::string_view>;
  struct ByName {
    Name operator()(const std::shared_ptr<const Object>& object) const;
  };
  struct ByRelation {
    Oid operator()(const std::shared_ptr<const UserType>& type) const;
  };
  struct BySelf {
    std::pair<Oid, Oid> operator()(const std::pair<Oid, Oid>& entry) const { return entry; }
  };

  static Name NameOf(const Object& object);

  uint64_t version_ = 0;
  Oid database_;
  Objects objects_;
  SharedIndex<std::shared_ptr<const Object>, ByName> names_;
  SharedIndex<std::pair<Oid, Oid>, BySelf> users_;         // (used, user)
  SharedIndex<std::pair<Oid, Oid>, BySelf> defined_with_;  // (named, owner of the definition)
  SharedIndex<std::pair<Oid, Oid>, ByOid> array_types_;    // (array type, element type)
  SharedIndex<std::shared_ptr<const UserType>, ByRelation> row_types_;
  std::map<std::string, Oid, std::less<>> extensions_;
};

// Builds the next snapshot from one: a transaction's DDL, or the load at start.
//
// Thread safety: none. The base is not changed.
class Editor {
 public:
  explicit Editor(std::shared_ptr<const Snapshot> base);

  // Adds or replaces the object with this OID. Requires: an object of the same name in the same
  // name space has the same OID.
  void Put(std::shared_ptr<const Object> object);
  void Remove(Oid oid);
  // The state with the edits so far.
  const Snapshot& current() const { return *next_; }

  // The new snapshot; the editor is empty afterwards.
  std::shared_ptr<const Snapshot> Finish(uint64_t version);

 private:
  std::shared_ptr<Snapshot> next_;
};

// The snapshot of an empty catalog: no objects, the system tables.
std::shared_ptr<const Snapshot> EmptySnapshot(Oid database = kHeliosDatabase);
}  // namespace helios::catalog
