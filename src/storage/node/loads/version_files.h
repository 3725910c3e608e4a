#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include "storage/kv/table_load.h"
#include "storage/node/loads/load_rows.h"
#include "storage/node/loads/staged_row_encoder.h"
#include "storage_api/layout.h"

namespace helios::storage {

// Writes the rows of a table, or the entries of an index, as versions under one staged timestamp
// into table files.
//
// Thread safety: none.
class VersionFiles {
 public:
  // `table` null: entries come. `writer`: the transaction as rows name it.
  VersionFiles(std::unique_ptr<kv::TableLoad> files, hidb::SpaceId space,
               const hidb::TableLayout* table, uint32_t writer, Timestamp timestamp);

  // Requires, of all three: keys that ascend, also from call to call.
  Status AddRows(const LoadRows& rows);
  Status AddDeletions(const LoadRows& rows);
  Status AddEntry(std::string_view key, std::string_view value);
  // What comes next goes into another file: somebody else writes between.
  void EndFile() { file_bytes_ = 0; }

  kv::TableLoad& files() { return *files_; }
  uint64_t byte_count() const { return byte_count_; }
  uint64_t version_count() const { return version_count_; }

 private:
  Status Put(std::string_view key, std::string_view value);

  const std::unique_ptr<kv::TableLoad> files_;
  const kv::Family family_;
  const std::string version_;  // How each stored key ends.
  StagedRowEncoder encoder_;
  std::string key_;  // Begins with the space's prefix.
  std::string value_;
  uint64_t file_bytes_ = 0;  // Of the last file; 0: none has begun.
  uint64_t byte_count_ = 0;
  uint64_t version_count_ = 0;
};

}  // namespace helios::storage
