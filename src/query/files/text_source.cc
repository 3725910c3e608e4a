#include "query/files/text_source.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "query/files/internal/unpacker.h"

namespace helios::files {
namespace {

constexpr std::string_view kUtf8Mark = "\xef\xbb\xbf";

class UnpackedBytes : public TextSource {
 public:
  UnpackedBytes(std::unique_ptr<Unpacker> unpacker, std::unique_ptr<TextSource> packed)
      : packed_(std::move(packed)), unpacker_(std::move(unpacker)) {}

  Result<bool> Read(size_t byte_count, std::string* out) override {
    const size_t begin = out->size();
    while (out->size() == begin) {
      if (unpacker_->needs_input()) {
        std::string bytes;
        HELIOS_TRY(const bool more, packed_->Read(byte_count, &bytes));
        if (!more) {
          HELIOS_TRY(unpacker_->Finish());
          return false;
        }
        unpacker_->Feed(std::move(bytes));
      }
      HELIOS_TRY(unpacker_->Unpack(byte_count, out));
    }
    return true;
  }

 private:
  std::unique_ptr<TextSource> packed_;
  const std::unique_ptr<Unpacker> unpacker_;
};

// Any line end as '\n'.
class PlainLines : public TextSource {
 public:
  explicit PlainLines(std::unique_ptr<TextSource> text) : text_(std::move(text)) {}

  Result<bool> Read(size_t byte_count, std::string* out) override {
    const size_t begin = out->size();
    while (out->size() == begin) {
      HELIOS_TRY(const bool more, text_->Read(byte_count, out));
      if (!more) return false;
      size_t to = begin;
      for (size_t at = begin; at < out->size(); ++at) {
        const char c = (*out)[at];
        // Of a pair, the first has become the line end.
        if (c != '\n' || !ended_in_return_) (*out)[to++] = c == '\r' ? '\n' : c;
        ended_in_return_ = c == '\r';
      }
      out->resize(to);
    }
    return true;
  }

 private:
  const std::unique_ptr<TextSource> text_;
  bool ended_in_return_ = false;
};

// Text of another encoding.
class RecodedText : public TextSource {
 public:
  RecodedText(std::string path, const Charset& charset, std::unique_ptr<TextSource> bytes)
      : path_(std::move(path)), charset_(charset), bytes_(std::move(bytes)) {}

  Result<bool> Read(size_t byte_count, std::string* out) override {
    const size_t begin = out->size();
    while (out->size() == begin) {
      HELIOS_TRY(const bool more, bytes_->Read(byte_count, &raw_));
      if (!more && raw_.empty()) return false;
      size_t rest = 0;
      Status status = charset_.Decode(raw_, out, more ? &rest : nullptr);
      if (!status.ok()) {
        status.mutable_info().context = path_;
        return status;
      }
      raw_.erase(0, raw_.size() - rest);
    }
    return true;
  }

 private:
  const std::string path_;
  const Charset& charset_;
  std::unique_ptr<TextSource> bytes_;
  std::string raw_;
};

void AppendUtf8(uint32_t c, std::string* out) {
  const auto tail = [c](int shift) { return static_cast<char>(0x80 | (c >> shift & 0x3f)); };
  if (c < 0x80) {
    out->push_back(static_cast<char>(c));
  } else if (c < 0x800) {
    *out += {static_cast<char>(0xc0 | c >> 6), tail(0)};
  } else if (c < 0x10000) {
    *out += {static_cast<char>(0xe0 | c >> 12), tail(6), tail(0)};
  } else {
    *out += {static_cast<char>(0xf0 | c >> 18), tail(12), tail(6), tail(0)};
  }
}

class Utf16Text : public TextSource {
 public:
  Utf16Text(std::string path, bool is_big_endian, std::unique_ptr<TextSource> bytes)
      : path_(std::move(path)), is_big_endian_(is_big_endian), bytes_(std::move(bytes)) {}

  Result<bool> Read(size_t byte_count, std::string* out) override {
    const size_t begin = out->size();
    while (out->size() == begin) {
      HELIOS_TRY(const bool more, bytes_->Read(byte_count, &raw_));
      if (!more) {
        if (raw_.empty()) return false;
        return Malformed();
      }
      HELIOS_TRY(Decode(out));
    }
    return true;
  }

 private:
  uint32_t UnitAt(size_t at) const {
    const auto first = static_cast<uint8_t>(raw_[at]);
    const auto second = static_cast<uint8_t>(raw_[at + 1]);
    return is_big_endian_ ? first << 8 | second : second << 8 | first;
  }

  Status Decode(std::string* out) {
    size_t at = 0;
    while (at + 2 <= raw_.size()) {
      const uint32_t unit = UnitAt(at);
      if (unit < 0xd800 || unit > 0xdfff) {
        AppendUtf8(unit, out);
        at += 2;
        continue;
      }
      if (at + 4 > raw_.size()) break;
      const uint32_t low = UnitAt(at + 2);
      if (unit > 0xdbff || low < 0xdc00 || low > 0xdfff) return Malformed();
      AppendUtf8(0x10000 + ((unit - 0xd800) << 10) + (low - 0xdc00), out);
      at += 4;
    }
    raw_.erase(0, at);
    return Status::Ok();
  }

  Status Malformed() const {
    return Error(ErrorCode::kCharacterNotInRepertoire)
        .Message("file \"{}\" is no valid UTF-16", path_);
  }

  const std::string path_;
  const bool is_big_endian_;
  std::unique_ptr<TextSource> bytes_;
  std::string raw_;
};

// Lets others look at the first bytes before they are read.
class PeekedBytes : public TextSource {
 public:
  explicit PeekedBytes(std::unique_ptr<TextSource> bytes) : bytes_(std::move(bytes)) {}

  // Fewer only if there are no more.
  Result<std::string_view> Peek(size_t byte_count) {
    while (head_.size() < byte_count) {
      HELIOS_TRY(const bool more, bytes_->Read(byte_count - head_.size(), &head_));
      if (!more) break;
    }
    return std::string_view(head_);
  }
  void Drop(size_t byte_count) { head_.erase(0, byte_count); }

  Result<bool> Read(size_t byte_count, std::string* out) override {
    const bool has_head = !head_.empty();
    *out += std::exchange(head_, "");
    HELIOS_TRY(const bool more, bytes_->Read(byte_count, out));
    return has_head || more;
  }

 private:
  std::unique_ptr<TextSource> bytes_;
  std::string head_;
};

// What a file is that is no text, by its first bytes.
Status RefuseOtherKinds(const std::string& path, std::string_view head) {
  const auto refuse = [&](std::string_view kind, std::string_view hint) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("file \"{}\" is {}, not a text", path, kind)
        .Hint("{}", hint)
        .ToStatus();
  };
  if (head.starts_with("PAR1")) return refuse("a Parquet file", "Read it with read_parquet.");
  if (head.starts_with("PK\x03\x04")) {
    return refuse("a ZIP archive or a workbook", "Unpack it, or save its sheet as CSV.");
  }
  const std::string_view unpack =
      "Unpack it first. Files packed by gzip or zstd can be read as they are.";
  if (head.starts_with("BZh")) return refuse("packed by bzip2", unpack);
  if (head.starts_with(std::string_view("\xfd\x37zXZ\0", 6))) return refuse("packed by xz", unpack);
  return Status::Ok();
}

enum class Utf16 : uint8_t { kNo, kLittle, kBig };

// Without a mark, it shows by the zero bytes of ASCII characters: UTF-8 has none.
Utf16 FindUtf16(std::string_view head) {
  if (head.starts_with("\xff\xfe")) return Utf16::kLittle;
  if (head.starts_with("\xfe\xff")) return Utf16::kBig;
  if (head.size() < 4) return Utf16::kNo;
  const auto is_zero = [head](size_t at) { return head[at] == 0; };
  if (is_zero(1) && is_zero(3) && !is_zero(0) && !is_zero(2)) return Utf16::kLittle;
  if (is_zero(0) && is_zero(2) && !is_zero(1) && !is_zero(3)) return Utf16::kBig;
  return Utf16::kNo;
}

}  // namespace

std::unique_ptr<TextSource> WithPlainLines(std::unique_ptr<TextSource> text) {
  return std::make_unique<PlainLines>(std::move(text));
}

Result<std::unique_ptr<TextSource>> TextSource::Open(const FilePath& file,
                                                     const Encoding& encoding) {
  constexpr size_t kHeadBytes = 8;
  const std::string& path = file.text;
  HELIOS_TRY(std::unique_ptr<TextSource> stored, OpenBytes(file));
  auto bytes = std::make_unique<PeekedBytes>(std::move(stored));
  HELIOS_TRY(std::string_view head, bytes->Peek(kHeadBytes));
  if (auto unpacker = Unpacker::Find(head, path)) {
    bytes = std::make_unique<PeekedBytes>(
        std::make_unique<UnpackedBytes>(std::move(unpacker), std::move(bytes)));
    HELIOS_TRY(head, bytes->Peek(kHeadBytes));
  }
  HELIOS_TRY(RefuseOtherKinds(path, head));
  const Utf16 utf16 = FindUtf16(head);
  if (encoding.is_utf16 || (encoding.charset == nullptr && utf16 != Utf16::kNo)) {
    if (head.starts_with("\xff\xfe") || head.starts_with("\xfe\xff")) bytes->Drop(2);
    return std::make_unique<Utf16Text>(path, utf16 == Utf16::kBig, std::move(bytes));
  }
  if (head.starts_with(kUtf8Mark)) bytes->Drop(kUtf8Mark.size());
  if (encoding.charset == nullptr || encoding.charset->is_utf8()) return bytes;
  return std::make_unique<RecodedText>(path, *encoding.charset, std::move(bytes));
}

}  // namespace helios::files
