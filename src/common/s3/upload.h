#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "common/s3/client.h"

namespace helios::s3 {

// Writes an object, a large one in parts. It appears with Finish, and not at all without.
//
// Thread safety: none. Lifetime: shorter than the client's.
class Upload {
 public:
  Upload(Client& client, std::string name) : client_(client), name_(std::move(name)) {}
  ~Upload();
  Upload(const Upload&) = delete;
  Upload& operator=(const Upload&) = delete;

  Status Append(std::string_view bytes);
  Status Finish();
  size_t held_bytes() const { return pending_.capacity(); }

 private:
  Status SendPart();

  Client& client_;
  const std::string name_;
  std::string pending_;
  std::string upload_query_;  // Names the upload. Empty: none is under way.
  std::string parts_xml_;
  size_t part_count_ = 0;
};

}  // namespace helios::s3
