// How an index on disk is built, saved and recovered (docs/formats/search-segments.md).
#include <algorithm>
#include <array>
#include <bit>
#include <charconv>
#include <cstring>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/canceled.h"
#include "common/base/crc32c.h"
#include "common/sys/thread.h"
#include "storage/node/search/disk_index.h"
#include "storage/node/vectors/index_files.h"

namespace helios::storage::search {
namespace {

constexpr uint8_t kManifestFormat = 1;
constexpr size_t kManifestBytesMax = size_t{4} << 30;
constexpr size_t kCatchUpBacklog = 256;
constexpr uint64_t kProgressStep = 4096;

std::string ManifestIn(const std::string& directory) { return directory + "/manifest"; }

// Without its format and its checksum.
Result<std::string> ReadManifest(const std::string& directory, const FileAccess& access) {
  HELIOS_TRY(std::string bytes,
             sys::ReadCipherFile(ManifestIn(directory), access.keys, kManifestBytesMax));
  ByteReader reader(bytes);
  HELIOS_TRY(const uint8_t format, reader.LittleEndian<uint8_t>());
  HELIOS_TRY(const uint32_t checksum, reader.LittleEndian<uint32_t>());
  if (format != kManifestFormat || checksum != Crc32c(reader.rest())) return Malformed();
  return std::string(reader.rest());
}

Status WriteManifest(const std::string& directory, const FileAccess& access,
                     std::string_view content) {
  std::string bytes(1, kManifestFormat);
  AppendLittleEndian(&bytes, Crc32c(content));
  return sys::WriteCipherFile(ManifestIn(directory), access.keys, bytes.append(content));
}

Result<bool> IsAnyStored(const SearchSegment& segment, std::span<const Visibility::Run> runs,
                         StoredEntries& stored) {
  for (const auto [begin, end] : runs) {
    for (uint32_t ordinal = begin; ordinal < end; ++ordinal) {
      HELIOS_TRY(const EntryVersion entry, segment.At(ordinal));
      HELIOS_TRY(const auto value, stored.Find(entry));
      if (value.has_value()) return true;
    }
  }
  return false;
}

}  // namespace

std::string EncodeOptions(const hidb::VectorIndexOptions& options) {
  const std::vector<uint32_t> fields = {static_cast<uint32_t>(options.method),
                                        options.type,
                                        options.dimension_count,
                                        static_cast<uint32_t>(options.metric),
                                        std::bit_cast<uint32_t>(options.k1),
                                        std::bit_cast<uint32_t>(options.b)};
  return std::string(BytesOf(fields));
}

Result<hidb::VectorIndexOptions> DecodeOptions(std::string_view bytes) {
  using Method = hidb::VectorIndexOptions::Method;
  std::array<uint32_t, 6> fields{};
  if (bytes.size() != sizeof(fields)) return Malformed();
  std::memcpy(fields.data(), bytes.data(), sizeof(fields));
  const auto [method, type, dimension_count, metric, k1, b] = fields;
  if (method > static_cast<uint32_t>(Method::kBm25) ||
      metric > static_cast<uint32_t>(ann::Metric::kJaccard))
    return Malformed();
  return hidb::VectorIndexOptions{.method = static_cast<Method>(method),
                                  .type = type,
                                  .dimension_count = dimension_count,
                                  .metric = static_cast<ann::Metric>(metric),
                                  .k1 = std::bit_cast<float>(k1),
                                  .b = std::bit_cast<float>(b)};
}

DiskIndex::DiskIndex(const IndexEnvironment& environment, BlockCache& cache, hidb::SpaceId space,
                     const hidb::VectorIndexOptions& options, std::string directory)
    : environment_(environment),
      access_{environment.keys, cache},
      space_(space),
      options_(options),
      directory_(std::move(directory)),
      has_manifest_(sys::PathExists(ManifestIn(directory_))) {}

Result<hidb::VectorIndexOptions> DiskIndex::SavedOptions(const std::string& directory,
                                                         const FileAccess& access) {
  HELIOS_TRY(const std::string manifest, ReadManifest(directory, access));
  HELIOS_TRY(const std::string_view options, ByteReader(manifest).LengthPrefixed());
  return DecodeOptions(options);
}

Status DiskIndex::Open(const hidb::VectorIndexBuild& build) {
  if (is_open_) return Status::Ok();
  const sys::MutexLock opening(open_mutex_);
  if (is_open_) return Status::Ok();
  const auto set_queueing = [this](bool is_queueing) {
    const sys::MutexLock lock(queue_mutex_);
    is_queueing_ = is_queueing;
    queue_.clear();
    queued_load_ = 0;
  };
  // What is stored from now on is queued, and what was stored before is read.
  set_queueing(true);
  Status status = Recover();
  if (!status.ok() && !is_stopped_ && !status.Is(ErrorCode::kDiskFull)) status = Build(build);
  if (!status.ok()) {
    set_queueing(false);
    return status;
  }
  has_manifest_ = true;
  is_open_ = true;
  // Searches work without it, also on a full disk.
  static_cast<void>(Save(/*advances=*/false).ok());
  return Status::Ok();
}

Status DiskIndex::Build(const hidb::VectorIndexBuild& build) {
  HELIOS_TRY(IndexFiles(directory_, access_.keys).Prepare(/*keep_saved=*/false));
  has_manifest_ = false;
  BuildLimits limits = Limits();
  limits.thread_count = sys::ProcessorCount();
  limits.check = [&] {
    return is_stopped_ || (build.canceled != nullptr && *build.canceled) ? Canceled()
                                                                         : Status::Ok();
  };
  Parts parts;
  uint64_t number = 0;
  std::optional<SearchSegmentWriter> writer;
  const auto finish = [&]() -> Status {
    HELIOS_TRY(parts[number].segment, writer->Finish());
    writer.reset();
    return Status::Ok();
  };
  const Timestamp watermark = environment_.watermark();
  Timestamp newest = 0;
  uint64_t done_count = 0;
  StoredEntries stored(environment_.store, space_, environment_.KnownStates());
  HELIOS_TRY(stored.ForEachKey(watermark, [&](const std::string& key, auto versions) -> Status {
    for (size_t at = 0; at < versions.size(); ++at) {
      const auto& [timestamp, value] = versions[at];
      newest = std::max(newest, timestamp);
      if (value.empty()) continue;
      if (!writer.has_value()) {
        number = next_number_++;
        writer.emplace(PathOf(number), access_, options_, limits);
      }
      Visibility& visibility = parts[number].visibility;
      if (timestamp > watermark) visibility.NoteCreated(writer->size(), timestamp);
      for (const auto& later : versions.subspan(at + 1))
        visibility.NoteEnded(writer->size(), later.timestamp);
      HELIOS_TRY(writer->Add({key, timestamp}, value));
      if (writer->is_full()) HELIOS_TRY(finish());
    }
    if (++done_count % kProgressStep == 0 && build.progress) build.progress(done_count, 0);
    return Status::Ok();
  }));
  if (writer.has_value()) HELIOS_TRY(finish());
  const sys::MutexLock lock(mutex_);
  parts_ = std::move(parts);
  pending_ = {};
  NotePending();
  complete_ = environment_.await_writes ? 0 : watermark;
  newest_ = newest;
  is_saved_ = false;
  return Status::Ok();
}

Status DiskIndex::Recover() {
  HELIOS_TRY(const std::string manifest, ReadManifest(directory_, access_));
  ByteReader reader(manifest);
  HELIOS_TRY(reader.LengthPrefixed().status());
  HELIOS_TRY(const Timestamp complete, reader.LittleEndian<Timestamp>());
  HELIOS_TRY(const Timestamp newest, reader.LittleEndian<Timestamp>());
  Parts parts;
  while (!reader.empty()) {
    HELIOS_TRY(const uint64_t number, reader.Varint());
    Part& part = parts[number];
    HELIOS_TRY(part.segment, SearchSegment::Open(PathOf(number), access_, options_));
    HELIOS_TRY(part.visibility, Visibility::Decode(reader, part.segment->size()));
    HELIOS_TRY(Verify(part));
    next_number_ = number + 1;
  }
  HELIOS_TRY(const std::vector<std::string> names, sys::ListDirectory(directory_));
  for (const std::string& name : names) {
    uint64_t number = 0;
    std::from_chars(name.data(), name.data() + name.size(), number);
    const auto holding = HoldFiles(access_.keys);
    if (number != 0 && !parts.contains(number)) SearchSegment::RemoveFiles(PathOf(number));
  }
  {
    const sys::MutexLock lock(mutex_);
    parts_ = std::move(parts);
    pending_ = {};
    complete_ = complete;
    newest_ = newest;
  }
  return CatchUp(complete);
}

// The manifest has timestamps whose outcome was open. The store tells which were rolled back.
Status DiskIndex::Verify(Part& part) const {
  StoredEntries stored(environment_.store, space_, environment_.KnownStates());
  const Visibility::ByVersion ended = part.visibility.TakeEnded();
  for (const auto& [version, runs] : Visibility::ByVersion(part.visibility.created())) {
    HELIOS_TRY(const bool is_stored, IsAnyStored(*part.segment, runs, stored));
    if (!is_stored) part.visibility.Undo(version);
  }
  for (const auto& [version, runs] : ended) {
    for (const auto [begin, end] : runs) {
      for (uint32_t ordinal = begin; ordinal < end; ++ordinal) {
        HELIOS_TRY(const EntryVersion entry, part.segment->At(ordinal));
        HELIOS_TRY(const auto newer, stored.Find({entry.key, version}));
        HELIOS_TRY(const auto own, stored.Find(entry));
        if (newer.has_value()) part.visibility.NoteEnded(ordinal, version);
        if (!own.has_value()) part.visibility.NoteDead(ordinal);
      }
    }
  }
  return Status::Ok();
}

Status DiskIndex::CatchUp(Timestamp complete) {
  StoredEntries stored(environment_.store, space_, environment_.KnownStates(), complete);
  return stored.ForEachKey(complete, [this](const std::string& key, auto versions) -> Status {
    if (is_stopped_) return Canceled();
    for (const auto& [timestamp, value] : versions) {
      const sys::MutexLock lock(mutex_);
      HELIOS_TRY(
          Apply({.entry = {key, timestamp}, .value_bytes = value.size()}, /*is_final=*/false));
      NotePending();
    }
    return backlog() >= kCatchUpBacklog && pending_load_ > queued_load_ ? Flush() : Status::Ok();
  });
}

Status DiskIndex::Save(bool advances) {
  Timestamp watermark = advances ? environment_.watermark() : 0;
  if (advances && environment_.await_writes && !environment_.await_writes(space_, watermark).ok())
    watermark = 0;
  const sys::MutexLock saving(save_mutex_);
  const auto holding = HoldFiles(access_.keys);
  sys::MutexLock lock(mutex_);
  // Then the next start builds the index.
  if (!Drain().ok()) return sys::RemoveFile(ManifestIn(directory_));
  const Timestamp complete = std::max(complete_, std::min(watermark, pending_.oldest() - 1));
  if (is_saved_ && (complete == complete_ || complete_ >= newest_)) return Status::Ok();
  complete_ = complete;
  std::string manifest;
  AppendLengthPrefixed(&manifest, EncodeOptions(options_));
  AppendLittleEndian(&manifest, complete_);
  AppendLittleEndian(&manifest, newest_);
  for (auto& [number, part] : parts_) {
    part.visibility.Settle(complete_);
    AppendVarint(&manifest, number);
    part.visibility.Encode(&manifest);
  }
  const std::vector<uint64_t> unused = merged_;
  is_saved_ = true;
  lock.Unlock();
  // The manifest must not know of changes that a crash takes from the store.
  Status status = environment_.store.Sync();
  if (status.ok()) status = WriteManifest(directory_, access_, manifest);
  if (status.ok()) {
    for (const uint64_t number : unused) SearchSegment::RemoveFiles(PathOf(number));
  }
  lock.Lock();
  if (status.ok()) merged_.erase(merged_.begin(), merged_.begin() + std::ssize(unused));
  is_saved_ = is_saved_ && status.ok();
  return status;
}

}  // namespace helios::storage::search
