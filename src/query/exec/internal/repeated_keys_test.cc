#include "query/exec/internal/repeated_keys.h"

#include <gtest/gtest.h>

#include "common/types/value.h"

namespace helios::exec {
namespace {

constexpr size_t kRows = 1000;

// Entries "a", "b", … and a NULL behind them; row i shows entry i % (count + 1).
Vector Letters(uint32_t count) {
  Vector entries({type_oid::kText});
  for (uint32_t i = 0; i < count; ++i) entries.SetString(i, std::string(1, char('a' + i)));
  entries.SetNull(count);
  auto codes = std::make_shared<Selection>(kRows);
  for (size_t row = 0; row < kRows; ++row) {
    (*codes)[row] = static_cast<SelectionIndex>(row % (count + 1));
  }
  return Vector::OfEntries(entries, count + 1, std::move(codes));
}

// Row i has the number i / repeats.
Vector Numbers(size_t repeats) {
  Vector numbers({type_oid::kInt4});
  for (size_t row = 0; row < kRows; ++row) {
    numbers.Set<int32_t>(row, static_cast<int32_t>(row / repeats));
  }
  return numbers;
}

TEST(RepeatedKeys, CombinationsOfEntries) {
  const Vector two = Letters(2);
  const Vector four = Letters(4);
  const Vector* const keys[] = {&two, &four};
  RepeatedKeys repeated;
  // Twice: nothing of the first chunk stays.
  for (int chunk = 0; chunk < 2; ++chunk) {
    ASSERT_TRUE(repeated.Find(keys, kRows));
    ASSERT_EQ(repeated.first_rows()->size(), 15u);
    for (size_t row = 0; row < kRows; ++row) {
      EXPECT_EQ((*repeated.first_rows())[repeated.places()[row]], row % 15);
    }
    const auto lists = repeated.SplitRows();
    ASSERT_EQ(lists.size(), 15u);
    size_t listed = 0;
    for (size_t place = 0; place < lists.size(); ++place) {
      listed += lists[place]->size();
      for (const SelectionIndex row : *lists[place]) EXPECT_EQ(repeated.places()[row], place);
    }
    EXPECT_EQ(listed, kRows);
  }
}

TEST(RepeatedKeys, RunsOfNumbers) {
  const Vector numbers = Numbers(4);
  const Vector constant = Value::Text("x").ToConstant();
  const Vector* const keys[] = {&numbers, &constant};
  RepeatedKeys repeated;
  ASSERT_TRUE(repeated.Find(keys, kRows));
  ASSERT_EQ(repeated.first_rows()->size(), kRows / 4);
  for (size_t row = 0; row < kRows; ++row) EXPECT_EQ(repeated.places()[row], row / 4);
  EXPECT_TRUE(repeated.SplitRows().empty());
}

TEST(RepeatedKeys, KeysThatDoNotRepeatOrCannotBeCompared) {
  RepeatedKeys repeated;
  const Vector different = Numbers(1);
  const Vector* keys[] = {&different};
  EXPECT_FALSE(repeated.Find(keys, kRows));
  Vector with_null = Numbers(10);
  with_null.SetNull(500);
  keys[0] = &with_null;
  EXPECT_FALSE(repeated.Find(keys, kRows));
  Vector strings({type_oid::kText});
  for (size_t row = 0; row < kRows; ++row) strings.SetString(row, "same");
  keys[0] = &strings;
  EXPECT_FALSE(repeated.Find(keys, kRows));
}

}  // namespace
}  // namespace helios::exec
