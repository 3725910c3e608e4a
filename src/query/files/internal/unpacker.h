#pragma once

#include <cstddef>
#include <memory>
#include <string>

#include "common/base/status.h"

namespace helios::files {

// Unpacks a packed file, also several of them one behind the other.
//
// Thread safety: none.
class Unpacker {
 public:
  // By the first bytes of a file; null: nothing that is known here has packed it. `path` is for
  // messages.
  static std::unique_ptr<Unpacker> Find(std::string_view head, std::string path);
  virtual ~Unpacker() = default;

  virtual bool needs_input() const = 0;
  // Requires: needs_input().
  virtual void Feed(std::string bytes) = 0;
  // Appends at most `byte_count` bytes, perhaps none. XX001 when the data is damaged.
  virtual Status Unpack(size_t byte_count, std::string* out) = 0;
  // There is no more input. XX001 when it ended too early.
  virtual Status Finish() const = 0;

 protected:
  explicit Unpacker(std::string path) : path_(std::move(path)) {}
  Status Damaged(std::string_view reason) const;

 private:
  const std::string path_;
};

}  // namespace helios::files
