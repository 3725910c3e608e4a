#pragma once

#include <rocksdb/file_system.h>

#include <memory>
#include <string>

#include "storage/kv/internal/watched_file_system.h"

namespace helios::kv {

// What RocksDB is told when a file that it needs cannot be begun.

// A log or a manifest did not fit on the device.
rocksdb::IOStatus NoRoomForFile(const std::string& path, FileSystemWatch::Kept kind);

// For a log that the disk does not take. RocksDB 7.8 does not survive that. It has counted
// references to all families whose memtables are full, returns the first one alone, and aborts when
// it is closed. So it gets a file that stores nothing, and the answer OK. The next write fails, and
// so does every later sync.
rocksdb::IOStatus LoseLog(FileSystemWatch& watch, rocksdb::IOStatus cause,
                          std::unique_ptr<rocksdb::FSWritableFile>* result);

}  // namespace helios::kv
