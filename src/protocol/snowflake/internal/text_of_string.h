#pragma once

#include <string>
#include <string_view>

#include "query/files/text_source.h"

namespace helios::protocol::snowflake {

// For tests and fuzzers: gives a text three bytes at a time, so that every token meets a boundary.
// Thread safety: none. Lifetime: the text outlives it.
class TextOfString final : public files::TextSource {
 public:
  explicit TextOfString(std::string_view text) : rest_(text) {}

  Result<bool> Read(size_t, std::string* out) override {
    const std::string_view piece = rest_.substr(0, 3);
    out->append(piece);
    rest_.remove_prefix(piece.size());
    return !piece.empty();
  }

 private:
  std::string_view rest_;
};

}  // namespace helios::protocol::snowflake
