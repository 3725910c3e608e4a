#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/types/json/json.h"
#include "common/types/vector.h"
#include "storage/column/segment_writer.h"
#include "storage/node/segments/segment_record.h"

namespace helios::storage {

// Field i of a segment has two columns. The typed one has its numbers as numeric, or its strings as
// text. The other has all remaining values as jsonb. Where the field is absent, both are NULL.
constexpr ColumnId TypedColumnOf(size_t field) {
  return static_cast<ColumnId>((size_t{1} << 18) + 2 * field);
}
constexpr ColumnId UntypedColumnOf(size_t field) { return TypedColumnOf(field) + 1; }

// Copies the frequent fields of jsonb columns into columns of their own, for one segment (ADR 108).
//
// Thread safety: none.
class FieldShredder {
 public:
  // Chooses the fields by some rows with these columns.
  FieldShredder(std::span<const column::ColumnSpec> columns, const Chunk& sample);

  const std::vector<ShreddedField>& fields() const { return fields_; }
  const std::vector<column::ColumnSpec>& specs() const { return specs_; }
  // Appends the columns of specs(). They show strings of the documents.
  void Shred(Chunk* rows);

 private:
  // A node in the tree of the paths of one column.
  struct PathNode {
    std::string key;
    std::optional<size_t> field = std::nullopt;
    std::vector<PathNode> children = {};
    std::vector<JsonMember> members = {};  // Of the object at hand.
  };
  void AddField(ColumnId column, const std::vector<std::string>& path, Oid type, PathNode* root);
  void ShredObject(std::string_view object, PathNode& node, size_t row, Vector* columns);

  std::vector<ShreddedField> fields_;
  std::vector<column::ColumnSpec> specs_;
  std::vector<PathNode> roots_;  // By column of the rows.
};

}  // namespace helios::storage
