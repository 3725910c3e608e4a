#include "common/telemetry/span.h"

#include <charconv>

namespace helios::telemetry {

std::optional<SpanContext> ParseTraceParent(std::string_view text) {
  constexpr size_t kLength = 55;
  if (text.size() < kLength || text[2] != '-' || text[35] != '-' || text[52] != '-') {
    return std::nullopt;
  }
  bool is_valid = true;
  const auto read = [&is_valid, text](size_t at, size_t digit_count) {
    uint64_t number = 0;
    const char* const end = text.data() + at + digit_count;
    is_valid = is_valid && std::from_chars(text.data() + at, end, number, 16).ptr == end;
    return number;
  };
  const uint64_t version = read(0, 2);
  const SpanContext context{.trace_high = read(3, 16),
                            .trace_low = read(19, 16),
                            .span_id = read(36, 16),
                            .is_sampled = (read(53, 2) & 1) != 0};
  // Later versions may add fields.
  const bool ends_well = text.size() == kLength || (version != 0 && text[kLength] == '-');
  const bool has_ids = (context.trace_high | context.trace_low) != 0 && context.span_id != 0;
  return is_valid && version != 0xff && ends_well && has_ids ? std::optional(context)
                                                             : std::nullopt;
}

}  // namespace helios::telemetry
