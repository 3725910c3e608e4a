#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"

namespace helios::protocol::pinecone {

// A part of a full-text query: some text, or a group of parts. A document matches a group if it
// matches all parts that are required and none that is forbidden. If none is required, it must
// match one that is optional.
//
// Thread safety: as a value type.
struct TextClause {
  enum class Need : uint8_t { kOptional, kRequired, kForbidden };
  Need need = Need::kOptional;
  double boost = 1;
  std::string field;  // Empty: that of the group around it, or else all text fields.
  std::string text;   // Any of its words, or all in their order if it is a phrase.
  bool is_phrase = false;
  std::vector<TextClause> parts;  // Not empty: it is a group.
};

// Reads Lucene's syntax: words, "phrases", (groups), field:, +, -, AND, OR, NOT and ^boosts. 22023
// for a malformed query, 0A000 for wildcards, ranges, regular expressions and ~.
Result<TextClause> ParseQueryString(std::string_view query);

}  // namespace helios::protocol::pinecone
