#include "common/types/datetime/zone_file.h"

#include <fstream>
#include <iterator>

namespace helios {

namespace {
// Where the date library finds its zones as well.
constexpr const char* kZoneFolder = "/usr/share/zoneinfo/";
}  // namespace

std::string LastRuleOfZone(const std::string& zone) {
  std::ifstream file(kZoneFolder + zone, std::ios::binary);
  const std::string bytes((std::istreambuf_iterator<char>(file)), {});
  // Files of the first version end without a rule. In later ones it is the last line.
  constexpr size_t kVersionAt = 4;
  if (!bytes.starts_with("TZif") || bytes.size() <= kVersionAt || bytes[kVersionAt] < '2')
    return {};
  if (bytes.back() != '\n') return {};
  const size_t end = bytes.size() - 1;
  const size_t begin = bytes.rfind('\n', end - 1);
  return begin == std::string::npos ? std::string() : bytes.substr(begin + 1, end - begin - 1);
}

}  // namespace helios
