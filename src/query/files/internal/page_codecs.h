#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "query/files/parquet_writer.h"

namespace helios::files {

// Unpacks a page of a Parquet file into exactly `to_size` bytes. `codec` is the format's number:
// SNAPPY, GZIP, BROTLI, LZ4, ZSTD or LZ4_RAW. False when the page is damaged.
//
// Thread safety: any thread.
bool UnpackPage(int32_t codec, const uint8_t* from, size_t from_size, uint8_t* to, size_t to_size);

// CRC-32, as gzip has it.
uint32_t ChecksumOfPage(const uint8_t* page, size_t size);

// Appends the packed page. False: the codec packs nothing.
bool PackPage(ParquetCodec codec, std::string_view page, std::string* out);
// The format's number.
int32_t CodecNumber(ParquetCodec codec);

}  // namespace helios::files
