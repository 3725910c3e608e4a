#pragma once

#include <memory>

#include "query/exec/spill.h"

namespace helios::server {

// Encrypts what goes to `file` with a key that only memory knows, and that goes with the file.
std::unique_ptr<exec::SpillFile> EncryptSpillFile(std::unique_ptr<exec::SpillFile> file);

// The files of a directory, encrypted in this way if `encrypts`. Thread safety: all calls, from any
// thread.
class ResultSpillArea final : public exec::SpillArea {
 public:
  ResultSpillArea(std::string directory, bool encrypts)
      : files_(std::move(directory)), encrypts_(encrypts) {}
  Result<std::unique_ptr<exec::SpillFile>> Create() override;

 private:
  exec::FileSpillArea files_;
  const bool encrypts_;
};

}  // namespace helios::server
