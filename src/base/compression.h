#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/status.h"

namespace helios {

// The contents of a file in Zstandard's format. XX001 when it is none, or is damaged.
Result<std::string> DecompressZstd(std::string_view packed);

// --- single blocks, whose plain length travels beside them
enum class BlockCompression : uint8_t { kZlib, kZstd };
// `level` as the library counts: 1 is the fastest.
std::string CompressBlock(BlockCompression method, int level, std::string_view plain);
// XX001 unless the block gives exactly `plain_bytes`. Memory is taken for no more than that.
Result<std::string> DecompressBlock(BlockCompression method, std::string_view packed,
                                    size_t plain_bytes);

}  // namespace helios
