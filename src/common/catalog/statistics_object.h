// Extended statistics: CREATE STATISTICS, and what ANALYZE has found out about several columns or
// expressions of a table together.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/catalog/column_statistics.h"
#include "common/catalog/definition.h"
#include "common/catalog/objects.h"
#include "common/catalog/snapshot.h"

namespace helios::catalog {

// Members are the columns of the object, then its expressions. A set of them has a bit for each by
// its position.
struct JointStatistics {
  // How many different combinations the members of a set have.
  struct Distinct {
    uint32_t members = 0;
    double count = 0;
  };
  // The fraction of rows whose values of `from` decide that of the member `to`.
  struct Dependency {
    uint32_t from = 0;
    uint32_t to = 0;  // A position.
    double degree = 0;
  };
  // One of the most common combinations of all members: keys (common/types/codec/key_codec.h), of
  // which empty ones are NULL.
  struct Common {
    std::vector<std::string> values;
    double fraction = 0;       // Of the table's rows.
    double base_fraction = 0;  // What it would be if the members were independent.
  };

  uint64_t row_count = 0;  // Of the table; 0: nobody has analysed it.
  std::vector<Distinct> distinct;
  std::vector<Dependency> dependencies;
  std::vector<Common> common;  // Largest first.
  std::vector<ColumnStatistics> expressions;
};

struct StatisticsObject : Object {
  ObjectKind kind() const override { return ObjectKind::kStatistics; }

  // PostgreSQL's letters in pg_statistic_ext.stxkind: distinct combinations, functional
  // dependencies, most common values, expressions.
  bool Collects(char letter) const { return kinds.find(letter) != std::string::npos; }
  size_t member_count() const { return columns.size() + expressions.size(); }
  // Drops the facts unless they are about as many members and values as there are. A record may
  // hold keys that no release can read any more; the next ANALYZE makes new ones.
  void CheckFacts();

  struct Expression {
    Definition sql;
    SqlType type;
  };

  Oid table = kInvalidOid;
  std::vector<int16_t> columns;  // By number, ascending.
  std::vector<Expression> expressions;
  std::string kinds;
  int32_t target = -1;  // SET STATISTICS; -1: the default, 0: nothing is collected.
  JointStatistics facts;
};

inline constexpr size_t kStatisticsMembersMax = 8;

// The OID of the catalog itself; Snapshot::UsersOf finds all statistics objects by it.
inline constexpr Oid kPgStatisticExt = 3381;

// In OID order.
std::vector<const StatisticsObject*> StatisticsObjects(const Snapshot& snapshot);
// Those of a table. Cheap when it has none.
std::vector<const StatisticsObject*> StatisticsOf(const Snapshot& snapshot, Oid table);
// Null when absent.
const StatisticsObject* FindStatistics(const Snapshot& snapshot, Oid oid);
const StatisticsObject* FindStatistics(const Snapshot& snapshot, Oid schema, std::string_view name);

}  // namespace helios::catalog
