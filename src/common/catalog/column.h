// A column of a table, or a field of a composite type.
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/base/ids.h"
#include "common/catalog/acl.h"
#include "common/catalog/definition.h"
#include "common/types/type.h"

namespace helios::catalog {

struct ColumnStatistics;  // column_statistics.h

enum class Identity : uint8_t { kNone, kAlways, kByDefault };

struct Column {
  int16_t number = 0;  // attnum, from 1, never reused.
  std::string name;
  SqlType type;
  bool not_null = false;
  bool refuses_new_nulls = false;  // NOT NULL ... NOT VALID: older rows may have some.
  std::string not_null_name;       // Of that constraint. Empty: as not_null.h makes it.
  Definition default_sql;          // The default, or the expression of a generated column.
  std::string default_name;        // In dialects where a default is a constraint.
  std::string default_source;      // With a name: the expression as that dialect has written it.
  bool generated = false;          // GENERATED ALWAYS AS (default_sql) STORED
  bool is_virtual = false;         // Generated, and declared VIRTUAL. It is stored all the same.
  Identity identity = Identity::kNone;
  Oid sequence = kInvalidOid;      // The sequence that serial or identity made.
  Oid collation = kInvalidOid;     // kInvalidOid: the type's default.
  bool dropped = false;            // Keeps its number; all else is meaningless.
  bool is_local = true;            // False: it is there for a table that this one inherits from.
  int16_t statistics_target = -1;  // SET STATISTICS; -1: the default.
  char storage = 0;                // ALTER COLUMN SET STORAGE; 0: the type's default.
  // ADD COLUMN with a constant default: what older rows show, as a text literal.
  std::optional<std::string> missing_text;
  std::optional<Acl> acl;
  std::shared_ptr<const ColumnStatistics> statistics;  // Null: nobody has analysed the table.
  std::string declared_type;  // Another dialect's name, where `type` does not tell: "OBJECT".
  std::map<std::string, std::string> options;  // ALTER COLUMN SET (n_distinct = ...)
  std::vector<std::string> foreign_options;    // Of a foreign table: common/catalog/foreign_data.h.
};

}  // namespace helios::catalog
