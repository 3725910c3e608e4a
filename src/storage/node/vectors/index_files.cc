#include "storage/node/vectors/index_files.h"

#include <algorithm>
#include <cstdlib>

#include "common/base/codec.h"
#include "common/base/hash.h"
#include "common/sys/cipher_file.h"
#include "common/sys/files.h"
#include "common/sys/mapped_file.h"

namespace helios::storage {
namespace {

constexpr uint32_t kFormat = 1;
constexpr size_t kVersionsBytesMax = size_t{16} << 30;

std::string EncodeOptions(const hidb::VectorIndexOptions& options) {
  std::string bytes;
  AppendLittleEndian(&bytes, static_cast<uint8_t>(options.method));
  AppendLittleEndian(&bytes, options.type);
  AppendLittleEndian(&bytes, options.dimension_count);
  AppendLittleEndian(&bytes, static_cast<uint8_t>(options.metric));
  AppendLittleEndian(&bytes, options.m);
  AppendLittleEndian(&bytes, options.ef_construction);
  AppendLittleEndian(&bytes, options.lists);
  return bytes;
}

// What the manifest says.
struct Manifest {
  std::vector<uint64_t> parts;
  uint64_t versions = 0;       // The number of the file with what the ordinals stand for,
  uint64_t versions_hash = 0;  // and its content.

  std::string Encode(const hidb::VectorIndexOptions& options) const {
    std::string bytes;
    AppendLittleEndian(&bytes, kFormat);
    AppendLengthPrefixed(&bytes, EncodeOptions(options));
    AppendLittleEndian(&bytes, versions);
    AppendLittleEndian(&bytes, versions_hash);
    AppendLittleEndian(&bytes, static_cast<uint32_t>(parts.size()));
    for (const uint64_t part : parts) AppendLittleEndian(&bytes, part);
    AppendLittleEndian(&bytes, HashBytes(bytes));
    return bytes;
  }

  // kDataCorrupted for other bytes, and for an index with other options.
  static Result<Manifest> Decode(std::string_view bytes, const hidb::VectorIndexOptions& options) {
    const auto unusable = [] {
      return Error(ErrorCode::kDataCorrupted).Message("the saved vector index cannot be used");
    };
    if (bytes.size() < sizeof(uint64_t)) return unusable();
    const std::string_view content = bytes.substr(0, bytes.size() - sizeof(uint64_t));
    if (LoadLittleEndian<uint64_t>(bytes.data() + content.size()) != HashBytes(content)) {
      return unusable();
    }
    ByteReader reader(content);
    HELIOS_TRY(const uint32_t format, reader.LittleEndian<uint32_t>());
    if (format != kFormat) return unusable();
    HELIOS_TRY(const std::string_view saved_options, reader.LengthPrefixed());
    if (saved_options != EncodeOptions(options)) return unusable();
    Manifest manifest;
    HELIOS_TRY(manifest.versions, reader.LittleEndian<uint64_t>());
    HELIOS_TRY(manifest.versions_hash, reader.LittleEndian<uint64_t>());
    HELIOS_TRY(const uint32_t part_count, reader.LittleEndian<uint32_t>());
    for (uint32_t part = 0; part < part_count; ++part) {
      HELIOS_TRY(const uint64_t number, reader.LittleEndian<uint64_t>());
      manifest.parts.push_back(number);
    }
    return manifest;
  }
};

Result<std::unique_ptr<sys::CipherFile>> WriteBlocks(const std::string& path,
                                                     const sys::KeyRing* keys,
                                                     const IndexFiles::WritePart& write) {
  HELIOS_TRY(std::unique_ptr<sys::CipherFile> file, sys::CipherFile::Create(path, keys));
  HELIOS_TRY(write([&file](std::span<const std::byte> block) {
    return file->Append({reinterpret_cast<const char*>(block.data()), block.size()});
  }));
  return file;
}

}  // namespace

std::shared_lock<sys::SharedMutex> HoldFiles(const sys::KeyRing* keys) {
  if (keys == nullptr) return {};
  return std::shared_lock(keys->files_mutex());
}

Result<ann::SnapshotPart> IndexFiles::ReadPart(uint64_t number) const {
  if (!are_encrypted()) {
    HELIOS_TRY(sys::PrivateMapping mapping, sys::MapPrivately(PartPath(number)));
    return ann::SnapshotPart{mapping.bytes, std::move(mapping.owner)};
  }
  constexpr size_t kPartAlignment = 4096;
  HELIOS_TRY(const auto file, sys::CipherFile::OpenForRead(PartPath(number), keys_));
  const size_t room = (file->size() / kPartAlignment + 1) * kPartAlignment;
  std::shared_ptr<void> memory(std::aligned_alloc(kPartAlignment, room), std::free);
  if (memory == nullptr) return Error(ErrorCode::kOutOfMemory).Message("out of memory");
  HELIOS_TRY(file->ReadAt(0, file->size(), static_cast<char*>(memory.get())));
  return ann::SnapshotPart{{static_cast<std::byte*>(memory.get()), file->size()}, memory};
}

Result<std::unique_ptr<sys::CipherFile>> IndexFiles::OpenVectors() const {
  HELIOS_CHECK(are_encrypted());
  return sys::CipherFile::OpenForRead(RowsPath(), keys_);
}

Status IndexFiles::Remove() const {
  if (!exist()) return Status::Ok();
  const auto holding = HoldFiles(keys_);
  return sys::RemoveTree(directory_);
}

std::string IndexFiles::PartPath(uint64_t number) const {
  return fmt::format("{}/graph.{}", directory_, number);
}
std::string IndexFiles::VersionsPath(uint64_t number) const {
  return fmt::format("{}/ordinals.{}", directory_, number);
}

Status IndexFiles::Prepare(bool keep_saved) {
  if (!exist()) return Status::Ok();
  if (!keep_saved) HELIOS_TRY(Remove());
  return sys::CreateDirectory(directory_);
}

std::optional<IndexFiles::Saved> IndexFiles::Load(const hidb::VectorIndexOptions& options) {
  if (!exist() || !sys::PathExists(directory_ + "/manifest")) return std::nullopt;
  const auto load = [&]() -> Result<Saved> {
    HELIOS_TRY(const std::string bytes, sys::ReadCipherFile(directory_ + "/manifest", keys_));
    HELIOS_TRY(const Manifest manifest, Manifest::Decode(bytes, options));
    HELIOS_TRY(const std::string versions,
               sys::ReadCipherFile(VersionsPath(manifest.versions), keys_, kVersionsBytesMax));
    if (HashBytes(versions) != manifest.versions_hash) {
      return Error(ErrorCode::kDataCorrupted).Message("the saved vector index is damaged");
    }
    Saved saved;
    HELIOS_TRY(saved.versions, IndexedVersions::Deserialize(versions));
    for (const uint64_t part : manifest.parts) {
      HELIOS_TRY(ann::SnapshotPart read, ReadPart(part));
      (saved.graph.empty() ? first_part_bytes_ : later_part_bytes_) += read.bytes.size();
      saved.graph.push_back(std::move(read));
    }
    parts_ = manifest.parts;
    next_number_ = std::max(manifest.versions, std::ranges::max(manifest.parts)) + 1;
    return saved;
  };
  Result<Saved> saved = load();
  if (saved.ok()) return std::move(saved).value();
  parts_.clear();
  first_part_bytes_ = later_part_bytes_ = 0;
  return std::nullopt;
}

Status IndexFiles::Save(const hidb::VectorIndexOptions& options, bool whole,
                        const WritePart& write_part, const WritePart& write_vectors,
                        const IndexedVersions& versions) {
  HELIOS_CHECK(exist());
  const auto holding = HoldFiles(keys_);
  const uint64_t number = next_number_++;
  HELIOS_TRY(const auto part, WriteBlocks(PartPath(number), keys_, write_part));
  HELIOS_TRY(part->Sync());
  const size_t part_bytes = part->size();
  if (are_encrypted()) {
    // After the graph, which may have grown meanwhile.
    HELIOS_TRY(const auto rows, WriteBlocks(RowsPath() + ".tmp", keys_, write_vectors));
    HELIOS_TRY(rows->SyncAndRename(RowsPath()));
  }
  const std::string ordinals = versions.Serialize();
  HELIOS_TRY(sys::WriteCipherFile(VersionsPath(number), keys_, ordinals));
  Manifest manifest;
  if (!whole) manifest.parts = parts_;
  manifest.parts.push_back(number);
  manifest.versions = number;
  manifest.versions_hash = HashBytes(ordinals);
  HELIOS_TRY(sys::WriteCipherFile(directory_ + "/manifest", keys_, manifest.Encode(options)));
  parts_ = std::move(manifest.parts);
  if (whole) later_part_bytes_ = 0;
  (whole ? first_part_bytes_ : later_part_bytes_) =
      whole ? part_bytes : later_part_bytes_ + part_bytes;
  RemoveUnused();
  return Status::Ok();
}

// What an earlier save has left, also one that was cut short. An error leaves it for the next time.
void IndexFiles::RemoveUnused() const {
  const auto names = sys::ListDirectory(directory_);
  if (!names.ok()) return;
  for (const std::string& name : *names) {
    const std::string path = directory_ + "/" + name;
    const bool is_used =
        name == "rows" || name == "manifest" || path == VersionsPath(parts_.back()) ||
        std::ranges::any_of(parts_, [&](uint64_t part) { return path == PartPath(part); });
    if (!is_used) static_cast<void>(sys::RemoveFile(path).ok());
  }
}

}  // namespace helios::storage
