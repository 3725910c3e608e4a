#include "query/files/internal/page_codecs.h"

#include <brotli/decode.h>
#include <lz4.h>
#include <snappy-c.h>
#include <zlib.h>
#include <zstd.h>

#include <limits>

#include "common/base/check.h"

namespace helios::files {
namespace {

bool UnpackSnappy(const uint8_t* from, size_t from_size, uint8_t* to, size_t to_size) {
  const auto* const packed = reinterpret_cast<const char*>(from);
  size_t size = 0;
  if (snappy_uncompressed_length(packed, from_size, &size) != SNAPPY_OK || size != to_size) {
    return false;
  }
  return snappy_uncompress(packed, from_size, reinterpret_cast<char*>(to), &size) == SNAPPY_OK;
}

// A page may be several gzip files, one behind the other.
bool UnpackGzip(const uint8_t* from, size_t from_size, uint8_t* to, size_t to_size) {
  constexpr int kAnyHeader = 15 + 32;
  constexpr size_t kSizeMax = std::numeric_limits<uInt>::max();
  if (from_size > kSizeMax || to_size > kSizeMax) return false;
  z_stream stream = {};
  if (inflateInit2(&stream, kAnyHeader) != Z_OK) return false;
  stream.next_in = const_cast<Bytef*>(from);
  stream.avail_in = static_cast<uInt>(from_size);
  stream.next_out = to;
  stream.avail_out = static_cast<uInt>(to_size);
  int code = Z_OK;
  do {
    code = inflate(&stream, Z_FINISH);
  } while (code == Z_STREAM_END && stream.avail_in > 0 && inflateReset(&stream) == Z_OK);
  inflateEnd(&stream);
  return code == Z_STREAM_END && stream.avail_out == 0;
}

bool UnpackBrotli(const uint8_t* from, size_t from_size, uint8_t* to, size_t to_size) {
  size_t size = to_size;
  return BrotliDecoderDecompress(from_size, from, &size, to) == BROTLI_DECODER_RESULT_SUCCESS &&
         size == to_size;
}

bool UnpackBlock(const uint8_t* from, size_t from_size, uint8_t* to, size_t to_size) {
  constexpr size_t kSizeMax = std::numeric_limits<int>::max();
  if (from_size > kSizeMax || to_size > kSizeMax) return false;
  const int size =
      LZ4_decompress_safe(reinterpret_cast<const char*>(from), reinterpret_cast<char*>(to),
                          static_cast<int>(from_size), static_cast<int>(to_size));
  return size >= 0 && static_cast<size_t>(size) == to_size;
}

size_t BigEndian32(const uint8_t* at) {
  return size_t{at[0]} << 24 | size_t{at[1]} << 16 | size_t{at[2]} << 8 | at[3];
}

// As Hadoop writes them: before each block stand its sizes, unpacked and packed.
bool UnpackHadoopBlocks(const uint8_t* from, size_t from_size, uint8_t* to, size_t to_size) {
  constexpr size_t kSizesBytes = 8;
  while (from_size >= kSizesBytes) {
    const size_t size = BigEndian32(from);
    const size_t packed_size = BigEndian32(from + 4);
    from += kSizesBytes;
    from_size -= kSizesBytes;
    if (packed_size > from_size || size > to_size || !UnpackBlock(from, packed_size, to, size)) {
      return false;
    }
    from += packed_size;
    from_size -= packed_size;
    to += size;
    to_size -= size;
  }
  return from_size == 0 && to_size == 0;
}

}  // namespace

bool UnpackPage(int32_t codec, const uint8_t* from, size_t from_size, uint8_t* to, size_t to_size) {
  switch (codec) {
    case 1:
      return UnpackSnappy(from, from_size, to, to_size);
    case 2:
      return UnpackGzip(from, from_size, to, to_size);
    case 4:
      return UnpackBrotli(from, from_size, to, to_size);
    case 5:
      // Other programs leave the sizes out under the same number.
      return UnpackHadoopBlocks(from, from_size, to, to_size) ||
             UnpackBlock(from, from_size, to, to_size);
    case 6:
      return ZSTD_decompress(to, to_size, from, from_size) == to_size;
    case 7:
      return UnpackBlock(from, from_size, to, to_size);
    default:
      return false;
  }
}

uint32_t ChecksumOfPage(const uint8_t* page, size_t size) {
  return static_cast<uint32_t>(crc32_z(0, page, size));
}

bool PackPage(ParquetCodec codec, std::string_view page, std::string* out) {
  const size_t begin = out->size();
  switch (codec) {
    case ParquetCodec::kNone:
      return false;
    case ParquetCodec::kSnappy: {
      size_t size = snappy_max_compressed_length(page.size());
      out->resize(begin + size);
      HELIOS_CHECK(snappy_compress(page.data(), page.size(), out->data() + begin, &size) ==
                   SNAPPY_OK);
      out->resize(begin + size);
      return true;
    }
    case ParquetCodec::kZstd: {
      constexpr int kLevel = 3;
      const size_t size_max = ZSTD_compressBound(page.size());
      out->resize(begin + size_max);
      const size_t size =
          ZSTD_compress(out->data() + begin, size_max, page.data(), page.size(), kLevel);
      HELIOS_CHECK(ZSTD_isError(size) == 0);
      out->resize(begin + size);
      return true;
    }
  }
  return false;
}

int32_t CodecNumber(ParquetCodec codec) {
  switch (codec) {
    case ParquetCodec::kNone:
      return 0;
    case ParquetCodec::kSnappy:
      return 1;
    case ParquetCodec::kZstd:
      return 6;
  }
  return 0;
}

}  // namespace helios::files
