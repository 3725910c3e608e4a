// What the calls share: the SQL that chooses and shows records, and the reading of its rows.
//
// Thread safety: one thread at a time.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "protocol/pinecone/calls.h"

namespace helios::protocol::pinecone {

// The condition for the records of a namespace that pass a filter, which may be empty.
Result<std::string> RecordsCondition(const Index& index, std::string_view space,
                                     std::string_view filter, Parameters* parameters);
// A text that sorts behind all ids with this prefix, and before all greater ones.
Result<std::string> LastWithPrefix(std::string prefix);

// A token for the page behind this key, and the key again. 22023 for a foreign token.
std::string TokenAfter(std::string_view key);
Result<std::string> KeyOfToken(std::string_view token);
// The length of a page; 100 unless the client has asked for one.
Result<uint32_t> PageLength(std::optional<uint32_t> limit);

// 42703, for rows whose types SQL has altered.
Status AlteredColumn();

// Reads records from the rows of a statement that selects columns().
//
// Lifetime: the index outlives it.
class RecordReader {
 public:
  RecordReader(const Index& index, const Projection& projection);

  const std::string& columns() const { return columns_; }
  size_t column_count() const { return column_count_; }
  // Adds one to records(). 54000 once they are too large for an answer.
  Status Read(const Chunk& rows, size_t row);
  std::vector<Record>& records() { return records_; }

 private:
  std::vector<std::pair<std::string, const Field*>> fields_;  // With the names that were asked for.
  bool with_metadata_;
  std::string columns_ = "id";
  size_t column_count_ = 1;
  std::vector<Record> records_;
  size_t byte_count_ = 0;
};

}  // namespace helios::protocol::pinecone
