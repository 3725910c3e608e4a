// For tests: arguments of calls as text.
#pragma once

#include <fmt/core.h>

#include <limits>
#include <string>

#include "storage_api/storage_service.h"

namespace helios::hidb {

inline std::string CallText(const LockOptions& options) {
  return fmt::format("({} {} {})", static_cast<int>(options.wait), options.timeout_us,
                     options.relation);
}

inline std::string CallText(const SequenceOptions& options) {
  return fmt::format("({} {} {} {} {} {})", options.start, options.increment, options.minimum,
                     options.maximum, options.cycle, options.name);
}

// Final writes, staged ones and counts of rows. Commands keep their order, not their numbers.
inline std::string CallText(const WriteSet& writes) {
  std::string text;
  writes.ForEach([&](SpaceId space, std::string_view key, const std::optional<std::string>& value) {
    text += fmt::format("{}.{}={} ", space, key, value.value_or("-"));
  });
  if (const auto staged = writes.staged(); staged != nullptr) {
    for (const WriteSet::Staged& one : *staged) text += fmt::format("@{} ", one.timestamp);
  }
  for (const auto& [table, delta] : writes.RowCountDeltas()) {
    text += fmt::format("{}:{:+} ", table, delta);
  }
  return text;
}

// What a view sees of the transaction's writes to one key.
inline std::string CallText(const ReadView& view, SpaceId space, const std::string& key) {
  std::string text = std::to_string(view.timestamp);
  if (view.writes == nullptr) return text;
  const auto write = view.writes->Capture().buffer->Find(space, key, view.before_command);
  // Writes elsewhere are not seen, and do not travel.
  return write.has_value() ? text + " " + write->value.value_or("deleted") : text;
}

}  // namespace helios::hidb
