#include "common/base/compression.h"

#include <lz4frame.h>
#include <zlib.h>
#include <zstd.h>

#include <memory>

#include "common/base/check.h"

namespace helios {
namespace {

constexpr int kGzipWindowBits = 15 + 16;  // The largest window, and a gzip header.

Status Damaged() { return Error(ErrorCode::kDataCorrupted).Message("compressed data are damaged"); }

Result<std::string> Inflate(int window_bits, std::string_view packed, size_t plain_bytes_max) {
  if (packed.size() > UINT32_MAX) return Damaged();
  z_stream stream = {};
  HELIOS_CHECK(inflateInit2(&stream, window_bits) == Z_OK);
  stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(packed.data()));
  stream.avail_in = static_cast<uInt>(packed.size());
  std::string plain;
  char step[16 * 1024];
  int code = Z_OK;
  while (code == Z_OK && plain.size() <= plain_bytes_max) {
    stream.next_out = reinterpret_cast<Bytef*>(step);
    stream.avail_out = sizeof(step);
    code = inflate(&stream, Z_NO_FLUSH);
    plain.append(step, sizeof(step) - stream.avail_out);
    // A file may be several, one behind the other.
    if (code == Z_STREAM_END && stream.avail_in > 0) code = inflateReset(&stream);
  }
  inflateEnd(&stream);
  if (plain.size() > plain_bytes_max) {
    return Error(ErrorCode::kProgramLimitExceeded)
        .Message("compressed data hold more than {} bytes", plain_bytes_max);
  }
  if (code != Z_STREAM_END) return Damaged();
  return plain;
}

}  // namespace

Result<std::string> DecompressZstd(std::string_view packed) {
  const std::unique_ptr<ZSTD_DStream, decltype(&ZSTD_freeDStream)> stream(ZSTD_createDStream(),
                                                                          ZSTD_freeDStream);
  std::string plain;
  std::string step(ZSTD_DStreamOutSize(), '\0');
  ZSTD_inBuffer in = {packed.data(), packed.size(), 0};
  size_t left = 1;  // 0 at the end of a frame.
  while (in.pos < in.size || left != 0) {
    ZSTD_outBuffer out = {step.data(), step.size(), 0};
    const size_t consumed = in.pos;
    left = ZSTD_decompressStream(stream.get(), &out, &in);
    plain.append(step.data(), out.pos);
    const bool is_stuck = left != 0 && in.pos == consumed && out.pos == 0;
    if (ZSTD_isError(left) != 0 || is_stuck) {
      return Damaged();
    }
  }
  return plain;
}

Result<std::string> DecompressGzip(std::string_view packed, size_t plain_bytes_max) {
  return Inflate(kGzipWindowBits, packed, plain_bytes_max);
}

Result<std::string> DecompressDeflate(DeflateFrame frame, std::string_view packed,
                                      size_t plain_bytes_max) {
  return Inflate(frame == DeflateFrame::kZlib ? MAX_WBITS : -MAX_WBITS, packed, plain_bytes_max);
}

std::string CompressGzip(int level, std::string_view plain) {
  HELIOS_CHECK(plain.size() < kGzipBytesMax);
  constexpr int kMemoryLevel = 8;
  z_stream stream = {};
  HELIOS_CHECK(deflateInit2(&stream, level, Z_DEFLATED, kGzipWindowBits, kMemoryLevel,
                            Z_DEFAULT_STRATEGY) == Z_OK);
  std::string packed(deflateBound(&stream, plain.size()), '\0');
  stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(plain.data()));
  stream.avail_in = static_cast<uInt>(plain.size());
  stream.next_out = reinterpret_cast<Bytef*>(packed.data());
  stream.avail_out = static_cast<uInt>(packed.size());
  HELIOS_CHECK(deflate(&stream, Z_FINISH) == Z_STREAM_END);
  packed.resize(stream.total_out);
  deflateEnd(&stream);
  return packed;
}

std::string CompressLz4Frame(std::string_view plain) {
  LZ4F_preferences_t preferences = {};
  preferences.frameInfo.contentSize = plain.size();
  std::string packed(LZ4F_compressFrameBound(plain.size(), &preferences), '\0');
  const size_t byte_count =
      LZ4F_compressFrame(packed.data(), packed.size(), plain.data(), plain.size(), &preferences);
  HELIOS_CHECK(LZ4F_isError(byte_count) == 0);
  packed.resize(byte_count);
  return packed;
}

std::string CompressBlock(BlockCompression method, int level, std::string_view plain) {
  const bool is_zlib = method == BlockCompression::kZlib;
  const auto bytes_max = is_zlib ? compressBound(plain.size()) : ZSTD_compressBound(plain.size());
  std::string packed(bytes_max, '\0');
  if (is_zlib) {
    uLongf byte_count = packed.size();
    HELIOS_CHECK(compress2(reinterpret_cast<Bytef*>(packed.data()), &byte_count,
                           reinterpret_cast<const Bytef*>(plain.data()), plain.size(),
                           level) == Z_OK);
    packed.resize(byte_count);
    return packed;
  }
  const size_t byte_count =
      ZSTD_compress(packed.data(), packed.size(), plain.data(), plain.size(), level);
  HELIOS_CHECK(ZSTD_isError(byte_count) == 0);
  packed.resize(byte_count);
  return packed;
}

Result<std::string> DecompressBlock(BlockCompression method, std::string_view packed,
                                    size_t plain_bytes) {
  std::string plain(plain_bytes, '\0');
  if (method == BlockCompression::kZlib) {
    uLongf byte_count = plain.size();
    const int result = uncompress(reinterpret_cast<Bytef*>(plain.data()), &byte_count,
                                  reinterpret_cast<const Bytef*>(packed.data()), packed.size());
    if (result != Z_OK || byte_count != plain_bytes) return Damaged();
    return plain;
  }
  // An error is a number beyond any length.
  const size_t byte_count =
      ZSTD_decompress(plain.data(), plain.size(), packed.data(), packed.size());
  if (byte_count != plain_bytes) return Damaged();
  return plain;
}

}  // namespace helios
