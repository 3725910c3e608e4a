#include "storage/column/internal/byte_section.h"

#include <lz4.h>
#include <zstd.h>

#include <algorithm>
#include <utility>

#include "common/base/check.h"

namespace helios::column {
namespace {

constexpr int kWarehouseLevel = 3;
constexpr int kArchiveLowLevel = 9;
constexpr int kArchiveHighLevel = 19;
constexpr int kDraftLevel = 3;

// Below this, frames cost more than they save.
constexpr size_t kBytesMin = 32;

// A frame cannot hold more: a block of 128 KB takes at least 4 bytes. Protects from allocating what
// a damaged size asks for.
constexpr size_t kRatioMax = 32768;

int LevelOf(CompressionMode mode) {
  switch (mode) {
    case CompressionMode::kQueryLow:
    case CompressionMode::kQueryHigh:
      return 0;
    case CompressionMode::kWarehouseOptimized:
      return kWarehouseLevel;
    case CompressionMode::kArchiveLow:
      return kArchiveLowLevel;
    case CompressionMode::kArchiveHigh:
      return kArchiveHighLevel;
  }
  return 0;
}

}  // namespace

Status DamagedPage(std::string_view what) {
  return Error(ErrorCode::kDataCorrupted).Message("column data are damaged: {}", what);
}

struct SectionWriter::Zstd {
  Zstd() { HELIOS_CHECK(context != nullptr); }
  ~Zstd() { ZSTD_freeCCtx(context); }
  ZSTD_CCtx* const context = ZSTD_createCCtx();
};

SectionWriter::SectionWriter(CompressionMode mode) : mode_(mode), level_(LevelOf(mode)) {
  if (uses_zstd()) zstd_ = std::make_unique<Zstd>();
}
SectionWriter::~SectionWriter() = default;

bool SectionWriter::Pays(size_t packed_bytes, size_t plain_bytes) const {
  switch (mode_) {
    case CompressionMode::kQueryLow:
      return false;
    case CompressionMode::kQueryHigh:
      return packed_bytes < plain_bytes / 5 * 4;
    case CompressionMode::kWarehouseOptimized:
      return packed_bytes < plain_bytes - plain_bytes / 32;
    case CompressionMode::kArchiveLow:
    case CompressionMode::kArchiveHigh:
      return packed_bytes < plain_bytes;
  }
  return false;
}

std::string SectionWriter::CompressZstd(std::string_view bytes, bool without_repetitions) {
  ZSTD_CCtx* const context = zstd_->context;
  ZSTD_CCtx_reset(context, ZSTD_reset_session_and_parameters);
  const int level = is_draft_ ? std::min(level_, kDraftLevel) : level_;
  ZSTD_CCtx_setParameter(context, ZSTD_c_compressionLevel, without_repetitions ? 1 : level);
  ZSTD_CCtx_setParameter(context, ZSTD_c_contentSizeFlag, 0);
  if (without_repetitions) {
    // Only long repetitions are worth a break in the stream of symbols.
    ZSTD_CCtx_setParameter(context, ZSTD_c_strategy, ZSTD_fast);
    ZSTD_CCtx_setParameter(context, ZSTD_c_minMatch, 7);
  }
  std::string packed(ZSTD_compressBound(bytes.size()), '\0');
  const size_t packed_bytes =
      ZSTD_compress2(context, packed.data(), packed.size(), bytes.data(), bytes.size());
  HELIOS_CHECK(ZSTD_isError(packed_bytes) == 0);
  packed.resize(packed_bytes);
  return packed;
}

std::string SectionWriter::Compress(std::string_view bytes) {
  if (uses_zstd()) return CompressZstd(bytes, false);
  std::string packed(static_cast<size_t>(LZ4_compressBound(static_cast<int>(bytes.size()))), '\0');
  const int packed_bytes = LZ4_compress_default(
      bytes.data(), packed.data(), static_cast<int>(bytes.size()), static_cast<int>(packed.size()));
  HELIOS_CHECK(packed_bytes > 0);
  packed.resize(static_cast<size_t>(packed_bytes));
  return packed;
}

void SectionWriter::AppendBest(std::string_view bytes, std::string_view packed,
                               std::string* out) const {
  AppendVarint(out, bytes.size());
  if (packed.empty() || !Pays(packed.size(), bytes.size())) {
    out->push_back(static_cast<char>(SectionCodec::kPlain));
    out->append(bytes);
    return;
  }
  out->push_back(static_cast<char>(uses_zstd() ? SectionCodec::kZstd : SectionCodec::kLz4));
  AppendLengthPrefixed(out, packed);
}

void SectionWriter::Append(std::string_view bytes, std::string* out) {
  const bool is_tried = mode_ != CompressionMode::kQueryLow && bytes.size() >= kBytesMin &&
                        bytes.size() <= LZ4_MAX_INPUT_SIZE;
  AppendBest(bytes, is_tried ? Compress(bytes) : std::string(), out);
}

void SectionWriter::AppendSymbols(std::string_view bytes, std::string* out) {
  if (!uses_zstd() || bytes.size() < kBytesMin) return Append(bytes, out);
  std::string packed = CompressZstd(bytes, true);
  std::string other = CompressZstd(bytes, false);
  if (other.size() < packed.size()) packed.swap(other);
  AppendBest(bytes, packed, out);
}

std::string SectionWriter::EncodeSmallest(
    std::initializer_list<std::function<std::string()>> candidates) {
  HELIOS_DCHECK(candidates.size() > 0);
  if (candidates.size() == 1) return (*candidates.begin())();
  // Candidates may have candidates themselves.
  const bool was_draft = std::exchange(is_draft_, true);
  const std::function<std::string()>* winner = nullptr;
  std::string smallest;
  for (const std::function<std::string()>& candidate : candidates) {
    std::string encoded = candidate();
    const size_t bytes_max = uses_zstd() ? smallest.size() : smallest.size() / 8 * 7;
    if (winner != nullptr && encoded.size() >= bytes_max) continue;
    winner = &candidate;
    smallest.swap(encoded);
  }
  is_draft_ = was_draft;
  const bool is_final = is_draft_ || level_ <= kDraftLevel;
  return is_final ? smallest : (*winner)();
}

struct SectionReader::Zstd {
  Zstd() { HELIOS_CHECK(context != nullptr); }
  ~Zstd() { ZSTD_freeDCtx(context); }
  ZSTD_DCtx* const context = ZSTD_createDCtx();
};

SectionReader::SectionReader() = default;
SectionReader::~SectionReader() = default;

Result<Section> SectionReader::Read(ByteReader* from, const std::shared_ptr<const void>& owner) {
  HELIOS_TRY(const uint64_t plain_bytes, from->Varint());
  HELIOS_TRY(const uint8_t codec, from->LittleEndian<uint8_t>());
  if (codec == static_cast<uint8_t>(SectionCodec::kPlain)) {
    HELIOS_TRY(const std::string_view bytes, from->Bytes(plain_bytes));
    return Section{bytes, owner};
  }
  if (codec > static_cast<uint8_t>(SectionCodec::kZstd)) return DamagedPage("unknown codec");
  HELIOS_TRY(const std::string_view packed, from->LengthPrefixed());
  if (plain_bytes / kRatioMax > packed.size()) return DamagedPage("impossible size");
  const std::shared_ptr<char[]> plain = std::make_shared_for_overwrite<char[]>(plain_bytes);
  HELIOS_TRY(Decompress(static_cast<SectionCodec>(codec), packed, plain.get(), plain_bytes));
  return Section{{plain.get(), plain_bytes}, plain};
}

Result<Section> SectionReader::Read(ByteReader* from, const std::shared_ptr<const void>& owner,
                                    size_t plain_bytes) {
  // The size comes first, so that a wrong one costs no memory.
  HELIOS_TRY(const uint64_t stated_bytes, ByteReader(*from).Varint());
  if (stated_bytes != plain_bytes) return DamagedPage("section of another size");
  return Read(from, owner);
}

Status SectionReader::Decompress(SectionCodec codec, std::string_view packed, char* to,
                                 size_t plain_bytes) {
  if (codec == SectionCodec::kLz4) {
    if (packed.size() > LZ4_MAX_INPUT_SIZE || plain_bytes > LZ4_MAX_INPUT_SIZE) {
      return DamagedPage("impossible size");
    }
    const int written = LZ4_decompress_safe(packed.data(), to, static_cast<int>(packed.size()),
                                            static_cast<int>(plain_bytes));
    if (written < 0 || static_cast<size_t>(written) != plain_bytes) return DamagedPage("LZ4");
    return Status::Ok();
  }
  if (zstd_ == nullptr) zstd_ = std::make_unique<Zstd>();
  const size_t written =
      ZSTD_decompressDCtx(zstd_->context, to, plain_bytes, packed.data(), packed.size());
  if (written != plain_bytes) return DamagedPage("ZSTD");  // An error code is never that small.
  return Status::Ok();
}

}  // namespace helios::column
