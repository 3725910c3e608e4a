#include "common/base/boxed.h"

#include <gtest/gtest.h>

#include <string>

namespace helios {
namespace {

// As a header has it that knows no more of the value than its name.
struct Part;
struct Whole {
  Whole();
  Whole(const Whole&);
  Whole& operator=(const Whole&);
  ~Whole();
  Boxed<Part> part;
};

struct Part {
  std::string name;
};
Whole::Whole() = default;
Whole::Whole(const Whole&) = default;
Whole& Whole::operator=(const Whole&) = default;
Whole::~Whole() = default;

TEST(BoxedTest, CopiesAreDeep) {
  Whole whole;
  EXPECT_FALSE(whole.part.has_value());
  whole.part = Part{"old"};

  Whole copy = whole;
  copy.part->name = "new";
  EXPECT_EQ(whole.part->name, "old");

  whole = copy;
  copy.part.reset();
  ASSERT_TRUE(whole.part.has_value());
  EXPECT_EQ(whole.part->name, "new");
}

}  // namespace
}  // namespace helios
