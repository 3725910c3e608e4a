#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

namespace helios::telemetry {

// Names a span in the world.
struct SpanContext {
  uint64_t trace_high = 0, trace_low = 0;  // Together the id of its trace.
  uint64_t span_id = 0;
  bool is_sampled = true;
};

// Reads W3C's `traceparent`, as 00-<32 digits>-<16 digits>-01. None: it is not one.
std::optional<SpanContext> ParseTraceParent(std::string_view text);

// The key lives for ever. Texts are UTF-8.
using Attribute = std::pair<std::string_view, std::variant<std::string, int64_t>>;

// A piece of work with a beginning and an end.
struct Span {
  SpanContext context;
  uint64_t parent_id = 0;      // 0: it begins its trace.
  std::string_view name;       // Lives for ever.
  bool serves_client = false;  // It is the whole of a client's call.
  bool has_failed = false;
  int64_t start_unix_us = 0, end_unix_us = 0;
  std::vector<Attribute> attributes;
};

}  // namespace helios::telemetry
