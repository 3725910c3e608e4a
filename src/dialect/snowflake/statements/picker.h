#pragma once

#include <optional>
#include <span>
#include <string>
#include <vector>

#include "dialect/snowflake/statements/copy_statement.h"
#include "dialect/snowflake/statements/file_rows.h"

namespace helios::protocol::snowflake {

// Takes the values that COPY wants out of the rows of one file.
//
// Thread safety: as a value type. Lifetime: the picks and the rows outlive it.
class Picker {
 public:
  using Cells = gateway::QueryRun::TextRow;
  Picker(std::span<const Pick> picks, const FileRows& rows, FileFormat::Type type,
         std::string file_name);

  // Of each pick.
  const std::vector<SqlType>& types() const { return types_; }
  // What the file lacks is NULL. `row_number` is from 1.
  void Take(const Cells& row, uint64_t row_number, Cells* out) const;
  // Turns what Take has given into the text that a column of this type reads.
  Status Convert(size_t pick, Oid to, std::optional<std::string>* cell) const;

 private:
  std::string ObjectOf(const Cells& row) const;

  const std::span<const Pick> picks_;
  const FileRows& rows_;
  const FileFormat::Type type_;
  const std::string file_name_;
  std::vector<size_t> positions_;  // In the file's rows.
  std::vector<SqlType> types_;
};

}  // namespace helios::protocol::snowflake
