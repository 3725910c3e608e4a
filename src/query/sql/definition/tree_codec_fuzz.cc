// Any bytes are refused, or give trees whose encoding reads back as the same.
#include <cstddef>
#include <cstdint>

#include "query/sql/definition/tree.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  namespace definition = helios::sql::definition;
  const auto trees = definition::DecodeTrees({reinterpret_cast<const char*>(data), size});
  if (!trees.ok()) return 0;
  for (const definition::Tree& tree : *trees) {
    const std::string nodes = definition::EncodeTree(tree);
    const auto again = definition::DecodeTrees(nodes);
    HELIOS_CHECK(again.ok() && definition::EncodeTree(again->front()) == nodes);
  }
  return 0;
}
