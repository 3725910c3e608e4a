// The objects of an archive: their names and their bytes (docs/formats/archive.md). Decoders give
// XX001 for bytes that no encoder has written.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"

namespace helios::archive {

inline constexpr std::string_view kIdentityName = "ARCHIVE";
inline constexpr std::string_view kEndName = "END";
inline constexpr std::string_view kLogFolder = "log";
inline constexpr std::string_view kBaseFolder = "base";
inline constexpr std::string_view kPartFolder = "parts";

// Names sort as their numbers do. A base copy is named by its time.
std::string LogName(uint64_t number);
std::string BaseName(int64_t time_us);
std::string PartName(int64_t base_time_us, uint64_t index);
// The number of a log object, or the time of a base copy. Nothing: it is another file.
std::optional<uint64_t> NumberOf(std::string_view name);

// The object ARCHIVE, which is text. F0000: a newer server has made it.
std::string EncodeIdentity(uint64_t history);
Result<uint64_t> DecodeIdentity(std::string_view text);

// Every other object says whose it is and how it is named, and ends in a checksum. F0000: a newer
// server has written it.
std::string Wrap(uint64_t history, std::string_view name, std::string_view body);
Result<std::string_view> Unwrap(uint64_t history, std::string_view name, std::string_view bytes);

// How far the log reaches with one of its objects. It is also the body of END.
struct Progress {
  uint64_t number = 0;  // Of the object.
  int64_t era_us = 0;
  uint64_t position = 0;  // Of its last record.
  uint64_t chain = 0;     // Behind that.
  int64_t until_us = 0;   // No later object has a record up to this time.
};
std::string EncodeProgress(const Progress& progress);
// Also of a log object, which begins with it.
Result<Progress> DecodeProgress(std::string_view body);

struct LogObject {
  struct Entry {
    int64_t time_us = 0;
    std::string record;
  };
  Progress end;
  uint64_t chain_before = 0;
  std::vector<Entry> entries;

  uint64_t position_before() const { return end.position - entries.size(); }
};
// Adds an entry to the bytes that EncodeLog takes.
void AppendEntry(int64_t time_us, std::string_view record, std::string* entries);
std::string EncodeLog(const Progress& end, uint64_t chain_before, std::string_view entries);
// Checks that the entries lead from one chain to the other.
Result<LogObject> DecodeLog(std::string_view body);

// What is written last of a base copy.
struct Manifest {
  int64_t time_us = 0;  // The first moment that it can be restored to.
  int64_t era_us = 0;
  uint64_t position = 0;  // It has the effect of the records up to here.
  uint64_t chain = 0;
  uint64_t first_log = 0;  // This object, which is of the era, ends at or before `position`.
  uint64_t part_count = 0;
  uint64_t byte_count = 0;
};
std::string EncodeManifest(const Manifest& manifest);
Result<Manifest> DecodeManifest(std::string_view body);

}  // namespace helios::archive
