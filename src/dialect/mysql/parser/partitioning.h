// MySQL's partitions are conditions on the rows of one table
// (docs/adr/0105-mysql-partitions-and-events.md).
#pragma once

#include <string>
#include <vector>

#include "common/catalog/objects.h"
#include "dialect/mysql/parser/definitions.h"

namespace helios::sql::mysql {

// The check that keeps out rows without a partition. MySQL's clients do not see it.
inline constexpr char kPartitionCheck[] = "(partitions)";

struct Partition {
  std::string name;
  std::string written;   // Between the parentheses behind LESS THAN or IN.
  ast::ExprList values;  // Of a range: up to the first MAXVALUE.
};

struct Partitioning {
  enum class Method : uint8_t { kNone, kRange, kList, kHash };
  Method method = Method::kNone;
  std::string written_method;  // "RANGE COLUMNS", "LINEAR KEY"
  std::string written_key;
  ast::ExprList key;
  std::vector<Partition> partitions;

  // What stands behind PARTITION BY.
  std::string Show() const;
  // Whether a row lies in one of the partitions from `first` up to `end`. Never NULL. Requires: by
  // range or by list.
  ast::ExprPtr Holds(size_t first, size_t end) const;
  // Whether the bounds ascend, or no value is listed twice.
  ast::ExprPtr IsSound() const;
};

// Behind PARTITION BY.
Partitioning ReadPartitioning(Parser& parser);
// (PARTITION a VALUES LESS THAN (5), …). Returns the method that their words are of.
Partitioning::Method ReadPartitions(Parser& parser, std::vector<Partition>* partitions);
Result<Partitioning> PartitioningOf(const catalog::Table& table);

// --- partition_changes.cc

// PARTITION BY, and what ALTER TABLE does to partitions. False: nothing of it is here.
bool ReadPartitionChange(Parser& parser, Definition* definition);
// After columns are dropped or renamed: the partitions must still have theirs.
ast::StatementPtr MakePartitionKeyCheck(const ast::RelationName& table);

}  // namespace helios::sql::mysql
