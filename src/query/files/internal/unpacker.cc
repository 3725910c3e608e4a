#include "query/files/internal/unpacker.h"

#include <zlib.h>
#include <zstd.h>

#include <algorithm>
#include <limits>

#include "common/base/check.h"

namespace helios::files {
namespace {

class GzipUnpacker : public Unpacker {
 public:
  explicit GzipUnpacker(std::string path) : Unpacker(std::move(path)) {
    constexpr int kGzipWindowBits = 15 + 16;  // The largest window, and a gzip header.
    HELIOS_CHECK(inflateInit2(&stream_, kGzipWindowBits) == Z_OK);
  }
  ~GzipUnpacker() override { inflateEnd(&stream_); }

  bool needs_input() const override { return stream_.avail_in == 0; }

  void Feed(std::string bytes) override {
    HELIOS_CHECK(needs_input());
    HELIOS_CHECK(bytes.size() <= std::numeric_limits<uInt>::max());
    input_ = std::move(bytes);
    stream_.next_in = reinterpret_cast<Bytef*>(input_.data());
    stream_.avail_in = static_cast<uInt>(input_.size());
  }

  Status Unpack(size_t byte_count, std::string* out) override {
    if (has_ended_) {
      // Some programs fill the last block with zeros.
      while (stream_.avail_in > 0 && *stream_.next_in == 0) {
        ++stream_.next_in;
        --stream_.avail_in;
      }
      if (stream_.avail_in == 0) return Status::Ok();
      if (inflateReset(&stream_) != Z_OK) return Damaged("it cannot be read on");
      has_ended_ = false;
    }
    const size_t begin = out->size();
    const size_t room = std::min<size_t>(byte_count, std::numeric_limits<uInt>::max());
    out->resize(begin + room);
    stream_.next_out = reinterpret_cast<Bytef*>(out->data() + begin);
    stream_.avail_out = static_cast<uInt>(room);
    const int code = inflate(&stream_, Z_NO_FLUSH);
    out->resize(out->size() - stream_.avail_out);
    has_ended_ = code == Z_STREAM_END;
    if (code == Z_OK || code == Z_STREAM_END || code == Z_BUF_ERROR) return Status::Ok();
    return Damaged(stream_.msg != nullptr ? stream_.msg : "its data is damaged");
  }

  Status Finish() const override {
    return has_ended_ ? Status::Ok() : Damaged("it ends too early");
  }

 private:
  z_stream stream_ = {};
  std::string input_;
  bool has_ended_ = false;  // A packed file, behind which another may begin.
};

class ZstdUnpacker : public Unpacker {
 public:
  explicit ZstdUnpacker(std::string path) : Unpacker(std::move(path)) {}

  // What it has read may have more in it than there was room for.
  bool needs_input() const override { return next_.pos == next_.size && !has_more_; }

  void Feed(std::string bytes) override {
    HELIOS_CHECK(needs_input());
    input_ = std::move(bytes);
    next_ = {input_.data(), input_.size(), 0};
  }

  Status Unpack(size_t byte_count, std::string* out) override {
    const size_t begin = out->size();
    out->resize(begin + byte_count);
    ZSTD_outBuffer to = {out->data() + begin, byte_count, 0};
    const size_t left = ZSTD_decompressStream(stream_.get(), &to, &next_);
    out->resize(begin + to.pos);
    if (ZSTD_isError(left) != 0) return Damaged(ZSTD_getErrorName(left));
    has_ended_ = left == 0;
    has_more_ = to.pos == to.size && !has_ended_;
    return Status::Ok();
  }

  Status Finish() const override {
    return has_ended_ ? Status::Ok() : Damaged("it ends too early");
  }

 private:
  const std::unique_ptr<ZSTD_DStream, size_t (*)(ZSTD_DStream*)> stream_{ZSTD_createDStream(),
                                                                         ZSTD_freeDStream};
  std::string input_;
  ZSTD_inBuffer next_ = {nullptr, 0, 0};
  bool has_more_ = false;
  bool has_ended_ = false;  // A frame, behind which another may begin.
};

}  // namespace

std::unique_ptr<Unpacker> Unpacker::Find(std::string_view head, std::string path) {
  if (head.starts_with("\x1f\x8b")) return std::make_unique<GzipUnpacker>(std::move(path));
  if (head.starts_with("\x28\xb5\x2f\xfd")) return std::make_unique<ZstdUnpacker>(std::move(path));
  return nullptr;
}

Status Unpacker::Damaged(std::string_view reason) const {
  return Error(ErrorCode::kDataCorrupted)
      .Message("could not unpack file \"{}\": {}", path_, reason);
}

}  // namespace helios::files
