#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "common/base/status.h"
#include "storage/kv/table_load.h"
#include "storage/node/data_store.h"
#include "storage/node/record.h"

namespace helios::storage {

// Makes a data directory from the parts of a base copy and the records behind it. The result is
// what a crash behind the last record would have left, and knows of no archive.
//
// Thread safety: none. Errors: XX001 for bytes that are no part or record, and those of the disk.
// Without Finish, the directory is left empty.
class Rebuilder {
 public:
  // F0000: the directory is not empty.
  static Result<std::unique_ptr<Rebuilder>> Begin(DataStoreOptions options);
  ~Rebuilder();

  // All parts come first, in their order.
  Status AddPart(std::string_view part);
  // One key, as if a part had it. Requires: the keys of a family ascend.
  Status Put(kv::Family family, std::string_view key, std::string_view value);
  Status AddRecord(std::string_view record);
  Status Finish();

  // Others may keep files below it. They go with Finish, or with this object.
  const std::string& work_path() const { return work_path_; }

 private:
  Rebuilder() = default;
  Status EndFile();
  Status WriteBatch();
  Status DeleteOlder(const Record& record);

  std::string path_;
  std::string work_path_;  // Inside `path_`: the directory until it is whole.
  std::unique_ptr<DataStore> data_;
  std::unique_ptr<kv::TableLoad> file_;  // Null: none is open.
  kv::Family file_family_ = kv::Family::kRows;
  size_t file_bytes_ = 0;
  std::unique_ptr<kv::WriteBatch> batch_;  // Of records that are not written yet.
};

}  // namespace helios::storage
