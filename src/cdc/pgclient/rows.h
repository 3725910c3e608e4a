#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <string_view>

struct pg_result;  // NOLINT(readability-identifier-naming): libpq's.

namespace helios::pgclient {

// The answer to one statement, with values as text. It may outlive its connection.
//
// The other server decides on the shape, so a cell outside of it reads as NULL.
//
// Thread safety: as a value type.
class Rows {
 public:
  Rows() = default;
  // Takes the result over.
  explicit Rows(pg_result* result) : result_(result) {}

  size_t row_count() const;
  size_t column_count() const;
  std::string_view column_name(size_t column) const;
  uint32_t column_type_oid(size_t column) const;

  bool IsNull(size_t row, size_t column) const;
  // Empty for NULL. Valid as long as this object. The bytes are not checked to be UTF-8.
  std::string_view Text(size_t row, size_t column) const;

  // As in "UPDATE 3".
  std::string_view command_tag() const;
  // The 3 of "UPDATE 3"; 0 if the tag has no number.
  uint64_t affected_count() const;

 private:
  struct Release {
    void operator()(pg_result* result) const;
  };
  std::unique_ptr<pg_result, Release> result_;
};

}  // namespace helios::pgclient
