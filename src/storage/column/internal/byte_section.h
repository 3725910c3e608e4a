#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <initializer_list>
#include <memory>
#include <string>
#include <string_view>

#include "common/base/codec.h"
#include "common/base/status.h"
#include "storage/column/segment_writer.h"

namespace helios::column {

// Byte strings inside a page, compressed where that pays: docs/formats/segment.md, "Sections".
enum class SectionCodec : uint8_t { kPlain = 0, kLz4 = 1, kZstd = 2 };

// Compresses sections as a mode wants them.
//
// Thread safety: none.
class SectionWriter {
 public:
  explicit SectionWriter(CompressionMode mode);
  ~SectionWriter();

  // Whether general compression is the rule, so that values are best laid out for it.
  bool uses_zstd() const { return level_ > 0; }
  CompressionMode mode() const { return mode_; }

  void Append(std::string_view bytes, std::string* out);
  // For bytes that are symbols rather than text: their frequencies may say more than repetitions.
  void AppendSymbols(std::string_view bytes, std::string* out);

  // What the best one of the candidates returns, each of which encodes the same values with this
  // writer. The smallest wins; in query modes, one that comes later has to save an eighth, since it
  // is read more slowly. Costly levels of ZSTD are spent on the winner alone.
  std::string EncodeSmallest(std::initializer_list<std::function<std::string()>> candidates);

 private:
  struct Zstd;
  bool Pays(size_t packed_bytes, size_t plain_bytes) const;
  std::string Compress(std::string_view bytes);
  std::string CompressZstd(std::string_view bytes, bool without_repetitions);
  void AppendBest(std::string_view bytes, std::string_view packed, std::string* out) const;

  CompressionMode mode_;
  int level_ = 0;          // Of ZSTD; 0 without.
  bool is_draft_ = false;  // Only sizes are wanted, and roughly.
  std::unique_ptr<Zstd> zstd_;
};

// The plain bytes of a section, and what keeps them alive.
struct Section {
  std::string_view bytes;
  std::shared_ptr<const void> owner;
};

// Reads sections of pages that lie in a block. Keeps a decompressor between them.
//
// Thread safety: none.
class SectionReader {
 public:
  SectionReader();
  ~SectionReader();

  // `owner` keeps the bytes of `from` alive. XX001 when the section is damaged.
  Result<Section> Read(ByteReader* from, const std::shared_ptr<const void>& owner);
  // The same, and XX001 when there are not so many plain bytes.
  Result<Section> Read(ByteReader* from, const std::shared_ptr<const void>& owner,
                       size_t plain_bytes);

 private:
  struct Zstd;
  Status Decompress(SectionCodec codec, std::string_view packed, char* to, size_t plain_bytes);

  std::unique_ptr<Zstd> zstd_;  // Made for the first section that needs it.
};

// What every decoder of this module answers to bytes that nobody wrote.
Status DamagedPage(std::string_view what);

}  // namespace helios::column
