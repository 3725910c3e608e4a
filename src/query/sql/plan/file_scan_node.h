#pragma once

#include <cstdint>
#include <memory>
#include <utility>
#include <vector>

#include "common/catalog/snapshot.h"
#include "query/files/table.h"
#include "query/sql/plan/node.h"

namespace helios::sql::plan {

// Reads files on the server: read_csv, read_parquet. To the planner they are one more table whose
// rows compute makes, but this one belongs to the plan.
struct FileScanNode : SystemScanNode {
  explicit FileScanNode(std::shared_ptr<const files::Table> file_in) : file(std::move(file_in)) {
    definition.name = file->name();
    for (const files::Column& column : file->columns()) {
      definition.columns.push_back({column.name, column.type});
    }
    table = &definition;
  }

  const std::shared_ptr<const files::Table> file;  // With what has opened it.
  catalog::SystemTable definition;
  // Conjuncts `column comparison constant expression`, which tell a reader what it may leave out;
  // the filter above still holds them.
  struct Hint {
    enum class Comparison : uint8_t { kEqual, kLess, kLessEqual, kGreater, kGreaterEqual };
    uint32_t column = 0;  // Of the file.
    Comparison comparison = Comparison::kEqual;
    expr::ExprPtr value;  // Of the column's type, or both are integers.
  };
  std::vector<Hint> hints;
};

// Null when the node is another one.
inline const FileScanNode* AsFileScan(const Node& node) {
  return node.kind == NodeKind::kSystemScan ? dynamic_cast<const FileScanNode*>(&node) : nullptr;
}
inline FileScanNode* AsFileScan(Node& node) {
  return node.kind == NodeKind::kSystemScan ? dynamic_cast<FileScanNode*>(&node) : nullptr;
}

}  // namespace helios::sql::plan
