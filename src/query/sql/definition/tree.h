// A definition in memory: its syntax tree, whose nodes have an ast::Binding, and the relations that
// these count in. docs/formats/definitions.md specifies both.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/ids.h"
#include "common/base/status.h"
#include "query/sql/ast/select.h"

namespace helios::sql::definition {

// Binding::object of a column reference that is of no range.
inline constexpr uint32_t kOwnRow = 0xffffffff;      // The row that the expression is computed for.
inline constexpr uint32_t kOwnRoutine = 0xfffffffe;  // An argument, behind its routine's name.
// Binding::part of a column reference, besides the positions from 1.
inline constexpr uint32_t kWholeRow = 0;
inline constexpr uint32_t kFixedName = 0xffffffff;  // A column whose name never changes.

// A column of a range, as the definition has seen it.
struct RangeColumn {
  Oid row_type = kInvalidOid;  // Whose field it is; kInvalidOid: nobody's, as WITH ORDINALITY's.
  int16_t number = 0;
  std::string name;

  HELIOS_AST_FIELDS(RangeColumn, row_type, number, name)
};

// A table, sub-select or function in FROM.
struct Range {
  std::string name;
  std::vector<RangeColumn> columns;  // Empty: no change of the catalog adds or renames any.
  bool follows_order = false;        // They stand as ColumnOrderOf has them.
  // Something counts on exactly these columns: the alias of a join, or a `*` that has stayed.
  bool keeps_columns = false;
  bool is_target = false;  // The table that a statement writes, which is no item of FROM.

  HELIOS_AST_FIELDS(Range, name, columns, follows_order, keeps_columns, is_target)
};

struct Tree {
  ast::ExprPtr root;  // A query stands in an ast::Subquery.
  std::vector<Range> ranges;
  bool is_query = false;
  bool is_of_trigger = false;  // The own row is there twice, as `old` and `new`.

  HELIOS_AST_FIELDS(Tree, root, ranges, is_query, is_of_trigger)
};

// BoundTree::nodes. The encodings of several trees may stand one behind the other.
std::string EncodeTree(const Tree& tree);
// Each node gets a location of its own. XX001 for what is no encoding; 0A000 for a later version.
Result<std::vector<Tree>> DecodeTrees(std::string_view nodes);

}  // namespace helios::sql::definition
