// Tables of the catalog as MySQL describes them: in SHOW and in information_schema.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/catalog/objects.h"
#include "common/catalog/type_lookup.h"

namespace helios::sql::mysql {

struct ShownColumn {
  std::string type;  // "int unsigned", "enum('a','b')"
  std::optional<std::string> collation;
  bool is_nullable = true;
  std::optional<std::string> default_value;
  bool default_is_expression = false;
  std::string generated;  // The expression.
  std::string on_update;  // "CURRENT_TIMESTAMP(3)"
  std::string extra;
  std::string comment;
};

struct ShownKey {
  struct Part {
    std::string column;  // Empty: it is an expression.
    std::string expression;
    int64_t length = 0;  // Of the prefix; 0: all.
    bool is_descending = false;
    bool is_nullable = false;
  };
  std::string name;
  std::string kind;  // "BTREE", "FULLTEXT"
  bool is_unique = false;
  std::vector<Part> parts;
};

// Thread safety: any thread. Lifetime: the table and the lookup outlive it.
class ShownTable {
 public:
  ShownTable(const catalog::Table& table, const catalog::CatalogTypeLookup& lookup)
      : table_(table), lookup_(lookup) {}

  // In the order in which they are shown.
  std::vector<const catalog::Column*> Columns() const;
  ShownColumn Column(const catalog::Column& column) const;
  // "PRI", "UNI", "MUL", or empty.
  std::string KeyOf(const catalog::Column& column) const;
  // The primary key first, then the unique ones.
  std::vector<ShownKey> Keys() const;
  // The default for new columns.
  std::string Collation() const;

  // `next_number`: of AUTO_INCREMENT.
  std::string CreateTable(int64_t next_number) const;
  std::string ViewQuery() const;
  std::string CreateView() const;

 private:
  std::optional<std::string> CollationOf(const catalog::Column& column) const;
  ShownKey Key(const catalog::Index& index) const;
  std::string ColumnLine(const catalog::Column& column, const std::string& collation) const;
  std::string ForeignKeyLine(const catalog::Constraint& key) const;

  const catalog::Table& table_;
  const catalog::CatalogTypeLookup& lookup_;
};

std::string ShowType(SqlType type, const catalog::CatalogTypeLookup& lookup);
std::string ShowType(const catalog::Column& column, const catalog::CatalogTypeLookup& lookup);
// Of a collation of the engine. Empty: the server's default.
std::string ShowCollation(const std::string& name);
// Of a collation as that shows it.
inline std::string CharsetOf(const std::string& collation) {
  return collation.substr(0, collation.find('_'));
}
// DEFINER=`app`@`%`
std::string ShowDefiner(const catalog::Object& object, const catalog::Snapshot& snapshot);

}  // namespace helios::sql::mysql
