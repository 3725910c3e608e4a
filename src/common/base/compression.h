#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "common/base/status.h"

namespace helios {

// The contents of a file in Zstandard's format. XX001 when it is none, or is damaged.
Result<std::string> DecompressZstd(std::string_view packed);

// The contents of a file in gzip's format. XX001 as above; 54000 when they are longer than this.
Result<std::string> DecompressGzip(std::string_view packed, size_t plain_bytes_max);
// The same for a stream of deflate.
enum class DeflateFrame : uint8_t { kNone, kZlib };
Result<std::string> DecompressDeflate(DeflateFrame frame, std::string_view packed,
                                      size_t plain_bytes_max);
inline constexpr size_t kGzipBytesMax = size_t{4000} << 20;
// Requires: fewer bytes than that.
std::string CompressGzip(int level, std::string_view plain);
// A file in LZ4's frame format.
std::string CompressLz4Frame(std::string_view plain);

// --- single blocks, whose plain length travels beside them
enum class BlockCompression : uint8_t { kZlib, kZstd };
// `level` as the library counts: 1 is the fastest.
std::string CompressBlock(BlockCompression method, int level, std::string_view plain);
// XX001 unless the block gives exactly `plain_bytes`. Memory is taken for no more than that.
Result<std::string> DecompressBlock(BlockCompression method, std::string_view packed,
                                    size_t plain_bytes);

}  // namespace helios
