// For tests: the statements in corpus/, as clients and users of each dialect write them.
#pragma once

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <functional>
#include <iterator>
#include <string>
#include <string_view>

#include "common/base/status.h"

namespace helios::sql::dialect {

// Fails the test unless `read` accepts each statement of a file. A line with a semicolon alone
// parts the statements. One that begins with a line "-- refused: SQLSTATE" must get that error.
inline void ReadCorpus(std::string_view name, const std::function<Status(std::string_view)>& read) {
  constexpr std::string_view kSeparator = "\n;\n";
  constexpr std::string_view kRefused = "-- refused: ";
  // A link that CMake makes. With a path compiled in, no two checkouts could share the object.
  const auto programs = std::filesystem::read_symlink("/proc/self/exe").parent_path();
  std::ifstream file(programs.parent_path() / "dialect_corpus" / name);
  const std::string text(std::istreambuf_iterator<char>(file), {});
  ASSERT_FALSE(text.empty()) << name;
  for (size_t begin = 0; begin < text.size();) {
    std::string statement = text.substr(begin, text.find(kSeparator, begin) - begin);
    begin += statement.size() + kSeparator.size();
    std::string expected = "OK";
    if (statement.starts_with(kRefused)) {
      const size_t line_end = statement.find('\n');
      expected = "ERROR " + statement.substr(kRefused.size(), line_end - kRefused.size());
      statement.erase(0, line_end + 1);
    }
    const std::string found = read(statement).ToString();
    EXPECT_TRUE(found.starts_with(expected))
        << name << ": " << statement << "\nexpected " << expected << ", found " << found;
  }
}

}  // namespace helios::sql::dialect
