#include "common/expr/kernel/find_text.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <vector>

namespace helios::expr {
namespace {

// Each text has a buffer of its own size, so that a sanitizer sees a read past its end.
TEST(FindTextTest, APartIsFoundAtEveryPlaceOfEveryLength) {
  for (const std::string_view part : {"x", "xy", "xaay", "xaaaaaaaaaaaaaaaaaay"}) {
    for (size_t length = 0; length <= 64; ++length) {
      for (size_t place = 0; place <= length; ++place) {
        std::vector<char> bytes(length);
        // First and last bytes of the parts, which lead to comparisons that fail.
        for (size_t i = 0; i < length; ++i) bytes[i] = "xbby"[i % 4];
        std::copy_n(part.begin(), std::min(part.size(), length - place), bytes.data() + place);
        const std::string_view text(bytes.data(), length);
        ASSERT_EQ(FindText(text, part), text.find(part)) << text << " " << part;
      }
    }
  }
}

}  // namespace
}  // namespace helios::expr
