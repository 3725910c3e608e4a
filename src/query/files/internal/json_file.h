#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "query/files/text_source.h"

namespace helios::files {

// Some values of a JSON file. They are not validated yet.
struct JsonPart {
  struct Span {
    size_t begin;
    size_t end;
  };
  std::string text;
  std::vector<Span> values;
  size_t first_line = 1;

  std::string_view ValueAt(size_t index) const {
    return std::string_view(text).substr(values[index].begin,
                                         values[index].end - values[index].begin);
  }
  size_t LineAt(size_t position) const;
};

// Cuts a file into its values: one after the other, as in JSON Lines, or the elements of one array.
//
// Thread safety: none.
class JsonFile {
 public:
  JsonFile(std::string path, std::unique_ptr<TextSource> source)
      : path_(std::move(path)), source_(std::move(source)) {}

  // Without values: the end. 22P04 if the file ends too early, or has something else between them.
  Result<JsonPart> NextPart();

 private:
  enum class Place : uint8_t {
    kStart,
    kSequence,
    kAfterBracket,
    kAfterElement,
    kAfterComma,
    kAfterArray
  };

  // Goes on from `*at`, up to a value that is not whole.
  Status Split(JsonPart* part, size_t* at);

  const std::string path_;
  const std::unique_ptr<TextSource> source_;
  std::string rest_;
  size_t next_line_ = 1;
  Place place_ = Place::kStart;
};

}  // namespace helios::files
