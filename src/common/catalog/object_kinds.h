// What is true of all objects of a kind: a row for each ObjectKind.
//
// The code that used to ask "which kind is it?" asks the row. What statements do with an object is
// in query/ddl/objects/kind_actions.h.
#pragma once

#include <array>
#include <memory>
#include <string_view>

#include "common/base/error_codes.h"
#include "common/catalog/acl.h"
#include "common/catalog/objects.h"

namespace helios::catalog {

// The objects among which a name is unique.
enum class NameScope : uint8_t {
  kKind,       // All of the kind.
  kSchema,     // Those of the kind in a schema.
  kSignature,  // The same, but several may share a name if their types differ.
  kRelations,  // Tables, views, indexes and sequences of a schema.
};

struct KindTraits {
  ObjectKind kind;
  std::string_view name;  // As messages call it: "event trigger".
  // The system catalog that has a row for each object of the kind.
  Oid catalog;
  std::string_view catalog_name;
  NameScope scope = NameScope::kKind;
  ErrorCode missing = ErrorCode::kUndefinedObject;  // There is none of this name.
  ErrorCode taken = ErrorCode::kDuplicateObject;    // There is one already.
  // What an acl may give, and what everybody has while there is no acl. 0: the kind has no acls.
  PrivilegeMask privileges = 0;
  PrivilegeMask public_privileges = 0;
  char default_acl = 0;    // pg_default_acl.defaclobjtype; 0: there are no default privileges.
  bool is_shared = false;  // All databases have the same ones.
  bool has_owner = true;
};

template <typename... Privileges>
constexpr PrivilegeMask MaskOf(Privileges... privileges) {
  return static_cast<PrivilegeMask>((static_cast<PrivilegeMask>(privileges) | ...));
}

// In the order of ObjectKind.
inline constexpr auto kObjectKinds = std::to_array<KindTraits>({
    {.kind = ObjectKind::kRole,
     .name = "role",
     .catalog = 1260,
     .catalog_name = "pg_authid",
     .is_shared = true,
     .has_owner = false},
    {.kind = ObjectKind::kDatabase,
     .name = "database",
     .catalog = 1262,
     .catalog_name = "pg_database",
     .missing = ErrorCode::kInvalidCatalogName,
     .taken = ErrorCode::kDuplicateDatabase,
     .privileges = MaskOf(Privilege::kCreate, Privilege::kTemporary, Privilege::kConnect),
     .public_privileges = MaskOf(Privilege::kTemporary, Privilege::kConnect),
     .is_shared = true},
    {.kind = ObjectKind::kSchema,
     .name = "schema",
     .catalog = 2615,
     .catalog_name = "pg_namespace",
     .missing = ErrorCode::kInvalidSchemaName,
     .taken = ErrorCode::kDuplicateSchema,
     .privileges = MaskOf(Privilege::kUsage, Privilege::kCreate),
     .default_acl = 'n'},
    {.kind = ObjectKind::kTable,
     .name = "table",
     .catalog = 1259,
     .catalog_name = "pg_class",
     .scope = NameScope::kRelations,
     .missing = ErrorCode::kUndefinedTable,
     .taken = ErrorCode::kDuplicateTable,
     .privileges =
         MaskOf(Privilege::kInsert, Privilege::kSelect, Privilege::kUpdate, Privilege::kDelete,
                Privilege::kTruncate, Privilege::kReferences, Privilege::kTrigger),
     .default_acl = 'r'},
    {.kind = ObjectKind::kIndex,
     .name = "index",
     .catalog = 1259,
     .catalog_name = "pg_class",
     .scope = NameScope::kRelations,
     .taken = ErrorCode::kDuplicateTable},
    {.kind = ObjectKind::kSequence,
     .name = "sequence",
     .catalog = 1259,
     .catalog_name = "pg_class",
     .scope = NameScope::kRelations,
     .missing = ErrorCode::kUndefinedTable,
     .taken = ErrorCode::kDuplicateTable,
     .privileges = MaskOf(Privilege::kSelect, Privilege::kUpdate, Privilege::kUsage),
     .default_acl = 'S'},
    {.kind = ObjectKind::kType,
     .name = "type",
     .catalog = 1247,
     .catalog_name = "pg_type",
     .scope = NameScope::kSchema,
     .privileges = MaskOf(Privilege::kUsage),
     .public_privileges = MaskOf(Privilege::kUsage),
     .default_acl = 'T'},
    {.kind = ObjectKind::kExtension,
     .name = "extension",
     .catalog = 3079,
     .catalog_name = "pg_extension"},
    {.kind = ObjectKind::kWrapper,
     .name = "foreign-data wrapper",
     .catalog = 2328,
     .catalog_name = "pg_foreign_data_wrapper",
     .privileges = MaskOf(Privilege::kUsage)},
    {.kind = ObjectKind::kServer,
     .name = "server",
     .catalog = 1417,
     .catalog_name = "pg_foreign_server",
     .privileges = MaskOf(Privilege::kUsage)},
    {.kind = ObjectKind::kUserMapping,
     .name = "user mapping",
     .catalog = 1418,
     .catalog_name = "pg_user_mapping",
     .has_owner = false},
    {.kind = ObjectKind::kRoutine,
     .name = "function",
     .catalog = 1255,
     .catalog_name = "pg_proc",
     .scope = NameScope::kSignature,
     .missing = ErrorCode::kUndefinedFunction,
     .taken = ErrorCode::kDuplicateFunction,
     .privileges = MaskOf(Privilege::kExecute),
     .public_privileges = MaskOf(Privilege::kExecute),
     .default_acl = 'f'},
    {.kind = ObjectKind::kCast,
     .name = "cast",
     .catalog = 2605,
     .catalog_name = "pg_cast",
     .has_owner = false},
    {.kind = ObjectKind::kCollation,
     .name = "collation",
     .catalog = 3456,
     .catalog_name = "pg_collation",
     .scope = NameScope::kSchema},
    {.kind = ObjectKind::kEventTrigger,
     .name = "event trigger",
     .catalog = 3466,
     .catalog_name = "pg_event_trigger"},
    {.kind = ObjectKind::kOperator,
     .name = "operator",
     .catalog = 2617,
     .catalog_name = "pg_operator",
     .scope = NameScope::kSignature,
     .missing = ErrorCode::kUndefinedFunction,
     .taken = ErrorCode::kDuplicateFunction},
    {.kind = ObjectKind::kStatistics,
     .name = "statistics object",
     .catalog = 3381,
     .catalog_name = "pg_statistic_ext",
     .scope = NameScope::kSchema},
    {.kind = ObjectKind::kPublication,
     .name = "publication",
     .catalog = 6104,
     .catalog_name = "pg_publication"},
    {.kind = ObjectKind::kPublishedTable,
     .name = "publication relation",
     .catalog = 6106,
     .catalog_name = "pg_publication_rel",
     .has_owner = false},
    {.kind = ObjectKind::kPublishedSchema,
     .name = "publication namespace",
     .catalog = 6237,
     .catalog_name = "pg_publication_namespace",
     .has_owner = false},
    {.kind = ObjectKind::kSubscription,
     .name = "subscription",
     .catalog = 6100,
     .catalog_name = "pg_subscription"},
    {.kind = ObjectKind::kSearchConfiguration,
     .name = "text search configuration",
     .catalog = 3602,
     .catalog_name = "pg_ts_config",
     .scope = NameScope::kSchema,
     .taken = ErrorCode::kUniqueViolation},
    {.kind = ObjectKind::kSearchDictionary,
     .name = "text search dictionary",
     .catalog = 3600,
     .catalog_name = "pg_ts_dict",
     .scope = NameScope::kSchema,
     .taken = ErrorCode::kUniqueViolation},
    {.kind = ObjectKind::kRule,
     .name = "rule",
     .catalog = 2618,
     .catalog_name = "pg_rewrite",
     .has_owner = false},
});

constexpr const KindTraits& TraitsOf(ObjectKind kind) {
  return kObjectKinds[static_cast<size_t>(kind)];
}

// A copy to be changed.
std::shared_ptr<Object> CopyOf(const Object& object);

// The table that an index, a statistics object or the sequence of a column belongs to and goes
// with. kInvalidOid: the object stands for itself.
Oid TableOf(const Object& object);

}  // namespace helios::catalog
