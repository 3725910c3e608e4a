#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"

namespace helios {

// The type hstore of the extension of that name: texts, or NULL, by name. At rest a value is its
// canonical text, with the names ascending by length and then by bytes, each once.

struct HstorePair {
  std::string name;
  std::optional<std::string> value;
};

// The pairs of any text of the type. 42601 for a malformed one.
Result<std::vector<HstorePair>> ParseHstore(std::string_view text);
// Those of a value. Requires: a canonical text.
std::vector<HstorePair> ReadHstore(std::string_view value);
// The canonical text of pairs in any order. Of several with one name the first stays.
std::string MakeHstore(std::vector<HstorePair> pairs);

// The wire form: the number of pairs, then each with the length in front of name and value.
Result<std::string> ParseHstoreBinary(std::string_view bytes);
void FormatHstoreBinary(std::string_view value, std::string* out);

}  // namespace helios
