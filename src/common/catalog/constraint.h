// What a table, or a domain, asks of its values.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "common/base/ids.h"
#include "common/catalog/definition.h"

namespace helios::catalog {

// PostgreSQL's letters in pg_constraint.
enum class ConstraintKind : char {
  kCheck = 'c',
  kForeignKey = 'f',
  kPrimary = 'p',
  kUnique = 'u',
  kExclusion = 'x',
};
enum class ForeignKeyAction : char {
  kNoAction = 'a',
  kRestrict = 'r',
  kCascade = 'c',
  kSetNull = 'n',
  kSetDefault = 'd',
};

struct Constraint {
  Oid oid = kInvalidOid;
  std::string name;
  ConstraintKind kind = ConstraintKind::kCheck;
  std::vector<int16_t> columns;  // attnums of this table
  Definition check_sql;          // kCheck: the expression
  // kPrimary, kUnique, kExclusion: its index; kForeignKey: the referenced one.
  Oid index = kInvalidOid;
  std::vector<std::string> operators;  // kExclusion: one for each part of the index: "=", "&&"
  Oid referenced_table = kInvalidOid;  // kForeignKey
  std::vector<int16_t> referenced_columns;
  ForeignKeyAction on_delete = ForeignKeyAction::kNoAction;
  ForeignKeyAction on_update = ForeignKeyAction::kNoAction;
  std::vector<int16_t> on_delete_set_columns;  // SET NULL (a, b)
  // kExclusion that was declared as a key WITHOUT OVERLAPS: kPrimary or kUnique.
  std::optional<ConstraintKind> temporal_key;
  bool has_period = false;  // kForeignKey: ranges of parents must cover that of the last column.
  bool match_full = false;
  bool deferrable = false;
  bool initially_deferred = false;
  bool validated = true;
  bool enforced = true;  // False: writes pass over this check or foreign key. It is not validated.
  bool no_inherit = false;
  bool is_local = true;  // False: a check that is there for a table that this one inherits from.
  std::string comment;
};

}  // namespace helios::catalog
