#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <shared_mutex>
#include <string>
#include <vector>

#include "common/sys/shared_mutex.h"
#include "storage/ann/snapshot.h"
#include "storage/node/vectors/indexed_versions.h"
#include "storage_api/vector_index.h"

namespace helios::sys {
class CipherFile;
class KeyRing;
}  // namespace helios::sys

namespace helios::storage {

// Keeps files from being replaced by copies with a newer key. `keys` may be null.
std::shared_lock<sys::SharedMutex> HoldFiles(const sys::KeyRing* keys);

// The files of one vector index (docs/formats/vectors.md): its full vectors, its saved graph in
// parts, and what the ordinals stand for. They spare a start the building of the graph; whatever is
// missing or does not fit is made anew from the entries.
//
// Thread safety: none.
class IndexFiles {
 public:
  // With an empty path there are none, and nothing is saved. `keys` encrypt them, and outlive the
  // object; null: they are plain.
  explicit IndexFiles(std::string directory, const sys::KeyRing* keys = nullptr)
      : directory_(std::move(directory)), keys_(keys) {}

  bool exist() const { return !directory_.empty(); }
  // Such files are neither mapped nor written in place: the full vectors are in memory, and each
  // save writes all of them.
  bool are_encrypted() const { return exist() && keys_ != nullptr; }
  // Of the full vectors, to be mapped. Empty: they are in memory.
  std::string VectorsPath() const { return exist() && !are_encrypted() ? RowsPath() : ""; }
  // The full vectors as they were saved. Requires: are_encrypted.
  Result<std::unique_ptr<sys::CipherFile>> OpenVectors() const;
  // Makes the directory. An index that is built anew begins without what was saved.
  Status Prepare(bool keep_saved);
  Status Remove() const;

  struct Saved {
    std::vector<ann::SnapshotPart> graph;  // Oldest first.
    IndexedVersions versions;
  };
  // Nothing when none was saved with these options, or a file is damaged.
  std::optional<Saved> Load(const hidb::VectorIndexOptions& options);

  // Writes a further part, or, with `whole`, the first one of a new series. `write_part` gives the
  // part's blocks, and `write_vectors` the full vectors if they are to be encrypted. The files take
  // effect together, or not at all.
  using WritePart = std::function<Status(const ann::BlockSink& sink)>;
  Status Save(const hidb::VectorIndexOptions& options, bool whole, const WritePart& write_part,
              const WritePart& write_vectors, const IndexedVersions& versions);
  // Bytes of the first part and of all later ones.
  size_t first_part_bytes() const { return first_part_bytes_; }
  size_t later_part_bytes() const { return later_part_bytes_; }

 private:
  std::string RowsPath() const { return directory_ + "/rows"; }
  Result<ann::SnapshotPart> ReadPart(uint64_t number) const;
  std::string PartPath(uint64_t number) const;
  std::string VersionsPath(uint64_t number) const;
  void RemoveUnused() const;

  const std::string directory_;
  const sys::KeyRing* const keys_;
  std::vector<uint64_t> parts_;  // Their numbers, oldest first.
  uint64_t next_number_ = 1;
  size_t first_part_bytes_ = 0;
  size_t later_part_bytes_ = 0;
};

}  // namespace helios::storage
