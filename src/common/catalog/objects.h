#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/base/boxed.h"
#include "common/base/ids.h"
#include "common/base/status.h"
#include "common/catalog/access_token.h"
#include "common/catalog/acl.h"
#include "common/catalog/column.h"
#include "common/catalog/constraint.h"
#include "common/catalog/definition.h"
#include "common/catalog/index_key.h"
#include "common/catalog/object_kind.h"
#include "common/catalog/shard_move.h"
#include "common/types/type.h"

namespace helios::catalog {

struct PartitionBound;  // partition.h
struct PartitionKey;    // partition.h
struct Policy;          // policy.h
struct Trigger;         // trigger.h

// What every object has. Objects are immutable once in a snapshot.
struct Object {
  virtual ~Object() = default;
  virtual ObjectKind kind() const = 0;
  Oid oid = kInvalidOid;
  std::string name;
  Oid schema = kInvalidOid;  // kInvalidOid for roles, databases and schemas.
  Oid owner = kInvalidOid;
  std::optional<Acl> acl;  // Absent: the kind's default (the owner has everything).
  std::map<int32_t, std::string> comments;  // By column; 0: of the object itself.
};

struct Role : Object {
  ObjectKind kind() const override { return ObjectKind::kRole; }
  bool superuser = false;
  bool inherit = true;
  bool create_role = false;
  bool create_db = false;
  bool can_login = false;
  bool replication = false;
  bool bypass_rls = false;
  int32_t connection_limit = -1;
  std::string password;  // A SCRAM verifier in PostgreSQL's text form; empty: none.
  std::optional<int64_t> valid_until_us;
  std::vector<Oid> member_of;         // Roles whose privileges this role has.
  std::vector<Oid> admin_of;          // The subset it may grant on.
  std::vector<Oid> cannot_set;        // The subset that SET ROLE refuses.
  std::map<Oid, bool> inherits_from;  // GRANT ... WITH INHERIT, which overrides `inherit`.
  std::map<std::string, std::string> settings;  // ALTER ROLE ... SET
  std::vector<AccessToken> tokens;
};

struct Extension : Object {  // While it is there, its built-in functions are found in its schema.
  ObjectKind kind() const override { return ObjectKind::kExtension; }
  // The fields are for those that come from files.
  std::string version;  // Empty: it is built in.
  bool is_relocatable = false;
  bool is_installing = false;                // Its script is running.
  std::vector<Oid> required;                 // Other extensions.
  std::vector<Oid> members;                  // Ascending.
  std::map<Oid, std::string> dumped_tables;  // Whose rows pg_dump writes, each with its WHERE.
};

struct Database : Object {
  ObjectKind kind() const override { return ObjectKind::kDatabase; }
  std::string locale;        // As CREATE DATABASE has named it. Empty: texts sort by code points.
  bool is_template = false;  // Whoever may make databases may copy it.
  bool allows_connections = true;
  bool logs_changes = false;  // It has replication slots, so commits add to the change log.
  int32_t connection_limit = -1;
  std::map<std::string, std::string> settings;
  // For every schema: these stand in for what such objects begin with otherwise.
  std::vector<DefaultPrivileges> default_privileges;
};

struct Schema : Object {
  ObjectKind kind() const override { return ObjectKind::kSchema; }
  std::vector<DefaultPrivileges> default_privileges;  // On top of the database's.
  std::string default_collation;  // New tables take it as theirs, in dialects that have one.
};

enum class TableKind : char {
  kTable = 'r',
  kView = 'v',
  kMaterializedView = 'm',
  kPartitioned = 'p',  // It holds no rows itself.
  kForeign = 'f',      // Its rows lie in another database, or in a file.
};

// What tells a subscriber which row has changed: PostgreSQL's letters in pg_class.relreplident.
enum class ReplicaIdentity : char { kDefault = 'd', kNothing = 'n', kFull = 'f', kIndex = 'i' };

// A table or a view.
struct Table : Object {
  Table();  // Like the next three in objects.cc, where the types of all members are known.
  Table(const Table& other);
  Table& operator=(const Table& other);
  ~Table() override;
  ObjectKind kind() const override { return ObjectKind::kTable; }
  TableKind table_kind = TableKind::kTable;
  bool temporary = false;
  bool unlogged = false;  // As declared. Its rows are logged and replicated like all others.
  enum class OnCommit : uint8_t { kPreserve, kDelete, kDrop } on_commit = OnCommit::kPreserve;
  uint32_t storage_id = 0;  // hidb::SpaceId; 0 for views, and materialized ones without rows.
  // hidb::DataGroup: it has the rows, and the entries of all indexes. 0: the group that runs SQL.
  // Of a partitioned table: where new partitions go.
  uint32_t group = 0;
  // The group of each shard, by its number: `group` is 0 then. Empty: the table has no shards.
  std::vector<uint32_t> shard_groups;
  ShardMove shard_move;
  std::vector<Column> columns;  // In attnum order, dropped ones included.
  std::vector<Constraint> constraints;
  std::vector<Trigger> triggers;          // By name, in which order they fire.
  std::vector<Policy> policies;           // By name.
  bool has_row_security = false;          // ENABLE ROW LEVEL SECURITY
  bool forces_row_security = false;       // FORCE: for its owner too.
  Boxed<PartitionKey> partition_key;      // kPartitioned
  std::vector<Oid> partitions;            // kPartitioned, in the order of their bounds.
  Oid partition_of = kInvalidOid;         // The partitioned table that this is a part of,
  Boxed<PartitionBound> partition_bound;  // and which rows belong here.
  // The tables of INHERITS, by their numbers in pg_inherits; kInvalidOid: there is none any more.
  // inheritance.h finds those that inherit.
  std::vector<Oid> inherits;
  std::vector<Oid> indexes;
  std::vector<Oid> referenced_by;  // Tables whose foreign keys point here (this one included).
  Definition view_sql;             // The view's SELECT.
  std::vector<Oid> depends_on;     // Views: tables, views, types and sequences that they use.
  std::string view_dialect;        // By whose rules the view is read. Empty: PostgreSQL's.
  bool binds_late = false;         // The view finds its tables by name, each time it is read.
  // A predefined collation, for new columns that ask for their table's. Empty: their dialect's.
  std::string default_collation;
  std::map<std::string, std::string> options;  // WITH (...)
  Oid foreign_server = kInvalidOid;            // kForeign
  std::vector<std::string> foreign_options;
  std::vector<int16_t> primary_key;  // By attnum, in key order. Empty: a hidden row id is the key.
  uint64_t analyzed_rows = 0;        // How many there were when ANALYZE looked.
  ReplicaIdentity replica_identity = ReplicaIdentity::kDefault;
  Oid identity_index = kInvalidOid;  // Of kIndex; it may have been dropped.

  // The live column of this name, or null.
  const Column* FindColumn(std::string_view column_name) const;
  const Column* FindColumn(int16_t number) const;
  const Constraint* FindConstraint(std::string_view constraint_name) const;
  const Constraint* PrimaryKey() const;
};

inline constexpr char kDefaultIndexMethod[] = "btree";  // Of those in index_methods.h.

struct Index : Object {
  ObjectKind kind() const override { return ObjectKind::kIndex; }
  std::string local_name;  // Its name within its table (index_names.h). Empty: `name`.
  Oid table = kInvalidOid;
  uint32_t storage_id = 0;  // 0: the primary key, which is the order of the rows themselves.
  bool unique = false;
  bool primary = false;
  bool nulls_distinct = true;
  std::string method = kDefaultIndexMethod;
  bool has_cells = false;  // A GiST index that is inverted. Else it is in the order of its values.
  std::vector<IndexKey> keys;
  std::vector<int16_t> included;  // INCLUDE columns
  Definition predicate_sql;       // Partial index; empty: all rows.
  // Writers maintain an index from kBuilding on; readers use it when kReady.
  enum class State : uint8_t { kBuilding, kReady } state = State::kReady;
  Oid constraint = kInvalidOid;  // The constraint that owns it, if any.
  // Of a partition: the index of the partitioned table that this one belongs to.
  Oid partition_of = kInvalidOid;
  std::map<std::string, std::string> options;
};

struct Sequence : Object {
  ObjectKind kind() const override { return ObjectKind::kSequence; }
  Oid type = type_oid::kInt8;
  int64_t start = 1;
  int64_t increment = 1;
  int64_t minimum = 1;
  int64_t maximum = INT64_MAX;
  int64_t cache = 1;
  bool cycle = false;
  Oid owned_by_table = kInvalidOid;
  int16_t owned_by_column = 0;
  bool identity = false;
  uint32_t storage_id = 0;  // Key of its counter; changes with RESTART in a transaction.
};

struct EnumLabel {
  int64_t sort_key = 0;  // How values lie in rows; labels compare by it.
  Oid oid = kInvalidOid;
  std::string label;
};

struct UserType : Object {
  ObjectKind kind() const override { return ObjectKind::kType; }
  // PostgreSQL's letters in pg_type.typtype.
  enum class TypeKind : char {
    kEnum = 'e',
    kDomain = 'd',
    kComposite = 'c',
    kRange = 'r',
    kMultirange = 'm'
  };
  TypeKind type_kind = TypeKind::kEnum;
  Oid array_oid = kInvalidOid;
  std::vector<EnumLabel> labels;  // In sort order.
  SqlType base;                   // Domains; of ranges the subtype.
  bool not_null = false;
  Definition default_sql;
  std::vector<Constraint> checks;
  std::vector<std::string> set_members;  // Of the domain of a SET column, in their order.
  std::vector<Column> fields;            // Composites.
  // Ranges.
  Oid collation = kInvalidOid;     // None: that of the subtype.
  Oid subtype_diff = kInvalidOid;  // A function, built in or a user's; shown only.
  // The table or view whose row type this is (Snapshot makes these, nothing stores them), or none.
  Oid relation = kInvalidOid;
};

// A catalog object as bytes (JSON, docs/formats/catalog.md) and back. Decoding checks everything:
// kDataCorrupted names the record.
std::string EncodeObject(const Object& object);
Result<std::shared_ptr<const Object>> DecodeObject(std::string_view bytes);

}  // namespace helios::catalog
