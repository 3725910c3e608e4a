// The source's tables, and the statements for their rows.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "tools/importer/mysql/client.h"

namespace helios::importer::mysql {

struct Column {
  // What its cells are: texts in UTF-8, digits, or bytes.
  enum class Kind : uint8_t { kText, kJson, kNumber, kFloat, kBits, kBytes };
  std::string name;
  Kind kind = Kind::kText;
  bool is_unsigned = false;
  bool is_generated = false;
  bool is_in_key = false;
  std::string charset;
  std::vector<std::string> labels;  // Of ENUM and SET.
};

struct Table {
  std::string name;
  std::vector<Column> columns;

  bool has_key() const;
  // A query for the cells of all rows. Generated columns are NULL.
  std::string Select() const;
  // Up to VALUES, and one row behind that.
  std::string InsertHead() const;
  std::string Values(const Row& row) const;
  std::string Update(const Row& before, const Row& after) const;
  std::string Delete(const Row& row) const;
  // Equal for equal rows, however a server writes its floats.
  uint64_t Hash(const Row& row) const;
};
using Tables = std::map<std::string, Table, std::less<>>;

// Of the session's database, without views.
Result<Tables> ListTables(Client& source);

}  // namespace helios::importer::mysql
