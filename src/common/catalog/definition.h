// Expressions and queries that the catalog holds: views, defaults, checks and their like.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <vector>

#include "common/base/ids.h"

namespace helios::catalog {

// What a definition means (docs/formats/definitions.md). Only query/sql/definition reads `nodes`.
struct BoundTree {
  // An object that the tree names, or one of its columns or fields.
  struct Use {
    Oid object = kInvalidOid;
    int16_t column = 0;  // 0: the object itself.
    auto operator<=>(const Use&) const = default;
  };
  // A column of the row that an expression is computed for.
  struct RowColumn {
    int16_t number = 0;  // In `table`.
    std::string name;
    bool operator==(const RowColumn&) const = default;
  };

  std::string nodes;
  std::vector<Use> uses;  // Ascending. Each object is there by itself too.
  // Whose numbers `row_columns` has. In a copy for another table, such as a partition, their names
  // count until the copy is saved.
  Oid table = kInvalidOid;
  std::vector<RowColumn> row_columns;
  bool has_dialect_rules = false;  // A part of it is read by the rules of another dialect.

  bool operator==(const BoundTree&) const = default;
};

// Thread safety: as a value type.
struct Definition {
  // Printed from the tree, with the present names. Empty: there is no definition.
  std::string text;
  // Shared by the copies of a record. Null: the text is of an earlier release and does not bind, or
  // it is bound when its statement saves the catalog.
  std::shared_ptr<const BoundTree> tree;

  bool empty() const { return text.empty(); }
  void clear() { *this = Definition(); }

  // Whether it names the object; with a `column`, that column or field of it.
  bool Uses(Oid object, int16_t column = 0) const;
  // The objects that it names, ascending.
  std::vector<Oid> UsedObjects() const;

  // Whether both say the same, for tables that may differ.
  bool operator==(const Definition& other) const { return text == other.text; }
};

}  // namespace helios::catalog
