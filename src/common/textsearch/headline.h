#pragma once

#include <atomic>
#include <string>
#include <string_view>

#include "common/base/status.h"
#include "common/textsearch/normalizer.h"

namespace helios::textsearch {

struct HeadlineOptions {
  int32_t words_max = 35;
  int32_t words_min = 15;
  int32_t short_word = 3;     // Letters of words that a headline does not end with.
  int32_t fragments_max = 0;  // 0: one stretch that is chosen by other rules.
  bool whole_text = false;
  std::string start = "<b>";
  std::string stop = "</b>";
  std::string delimiter = " ... ";
};
// "MaxWords=10, StartSel = <i>". 42601 for malformed text, 22023 for unknown or contradicting
// options, 22P02 for what is no number.
Result<HeadlineOptions> ParseHeadlineOptions(std::string_view text);

// The part of the text that shows best how it matches the query, with the found words marked.
// `canceled` may be null.
Result<std::string> MakeHeadline(const Configuration& configuration, std::string_view text,
                                 const QueryNodes& query, const HeadlineOptions& options,
                                 const std::atomic<bool>* canceled, Normalizer* normalizer);

}  // namespace helios::textsearch
