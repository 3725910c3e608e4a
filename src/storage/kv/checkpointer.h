#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/base/status.h"
#include "common/sys/key_ring.h"

namespace helios::kv {

// The files of a store as they were at one moment. A directory with them opens as that store.
struct Checkpoint {
  struct File {
    std::string name;
    uint64_t size = 0;  // Of its content. The file may have grown since.
    // Of a file that the store goes on to change. The others have a hard link.
    std::optional<std::string> content;
  };
  std::vector<File> files;
  std::shared_ptr<sys::KeyRing> keys;  // Of the linked files; null: all are plain.
};

// What a store is too if it can keep its files as they are without copying them.
//
// Thread safety: all calls, from any thread.
class Checkpointer {
 public:
  // Makes the links in `directory`, which is empty. They keep their files on disk until the caller
  // removes them. 0A000: the file system cannot link them there.
  virtual Result<Checkpoint> MakeCheckpoint(const std::string& directory) = 0;

 protected:
  ~Checkpointer() = default;
};

}  // namespace helios::kv
