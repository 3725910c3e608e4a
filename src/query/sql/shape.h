// What statements have in common that differ only in their constants.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "query/sql/dialect.h"

namespace helios::sql {

struct Shape {
  // The same for texts that differ in constants, parameters, blanks, comments, the case of words,
  // and in how often a list (IN, ARRAY, VALUES) repeats an element. Never 0.
  uint64_t id = 0;
  // The text with $n for each constant, and without those repetitions. A long one ends in " ...".
  std::string text;
};

struct ShapeOptions {
  bool keeps_comments = false;  // Then blanks stay as they are, too.
  size_t text_bytes_max = 4096;
};

// Reads the text once, without parsing it, so it takes any bytes. What does not end, as a text
// without its closing quote, takes the rest.
Shape ShapeOf(std::string_view text, const Quoting& quoting, const ShapeOptions& options = {});

}  // namespace helios::sql
