#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "common/base/status.h"

namespace helios::cluster {

// Which group of which cluster the data belong to. The file CLUSTER in the data directory holds it,
// so that no data are taken for others. Servers that know no other groups have no such file.
struct ClusterFile {
  std::string cluster;  // The random name of group 0's data; empty: it is not known yet.
  uint32_t group = 0;
  std::string data;  // The random name of this group's data.

  std::string Encode() const;
  // XX001 for anything that Encode did not write.
  static Result<ClusterFile> Decode(std::string_view text);
  // False: there is none.
  static Result<bool> Load(const std::string& directory, ClusterFile* file);
  Status Store(const std::string& directory) const;
};

// A name for a group's data: 32 random hexadecimal digits.
std::string RandomName();

}  // namespace helios::cluster
