#include "common/types/hstore.h"

#include <algorithm>

#include "common/base/ascii.h"
#include "common/base/codec.h"
#include "common/types/text.h"

namespace helios {
namespace {

// What PostgreSQL's can say of a length.
constexpr size_t kPartBytesMax = 0x3fffffff;

class PairReader {
 public:
  explicit PairReader(std::string_view text) : text_(text) {}

  Result<std::vector<HstorePair>> Run() {
    std::vector<HstorePair> pairs;
    for (Skip(); at_ < text_.size(); Skip()) {
      HELIOS_TRY(Word name, Read("=,"));
      Skip();
      if (!text_.substr(at_).starts_with("=>")) return Unexpected();
      at_ += 2;
      Skip();
      HELIOS_TRY(Word value, Read(","));
      const bool is_null = !value.is_quoted && EqualsIgnoringCase(value.text, "null");
      pairs.push_back({std::move(name.text), std::nullopt});
      if (!is_null) pairs.back().value = std::move(value.text);
      Skip();
      if (at_ == text_.size()) break;
      if (text_[at_] != ',') return Unexpected();
      ++at_;
    }
    return pairs;
  }

 private:
  struct Word {
    std::string text;
    bool is_quoted = false;
  };

  void Skip() {
    while (at_ < text_.size() && IsSpace(text_[at_])) ++at_;
  }
  Status Unexpected() const {
    if (at_ >= text_.size()) {
      return Error(ErrorCode::kSyntaxError)
          .Message("syntax error in hstore: unexpected end of string");
    }
    return Error(ErrorCode::kSyntaxError)
        .Message("syntax error in hstore, near \"{}\" at position {}",
                 text_.substr(at_, Utf8CharBytes(static_cast<unsigned char>(text_[at_]))), at_);
  }

  // Up to a blank or one of the ends, or in quotes. A backslash takes the next character as it is.
  Result<Word> Read(std::string_view ends) {
    Word word;
    word.is_quoted = at_ < text_.size() && text_[at_] == '"';
    if (word.is_quoted) ++at_;
    const size_t begin = at_;
    for (; at_ < text_.size(); ++at_) {
      const char c = text_[at_];
      if (word.is_quoted && c == '"') {
        ++at_;
        return word;
      }
      if (!word.is_quoted && (IsSpace(c) || ends.find(c) != std::string_view::npos)) break;
      if (c == '\\' && ++at_ == text_.size()) return Unexpected();
      word.text.push_back(text_[at_]);
    }
    if (word.is_quoted || at_ == begin) return Unexpected();
    return word;
  }

  const std::string_view text_;
  size_t at_ = 0;
};

void AppendQuoted(std::string_view text, std::string* out) {
  out->push_back('"');
  for (const char c : text) {
    if (c == '"' || c == '\\') out->push_back('\\');
    out->push_back(c);
  }
  out->push_back('"');
}

bool IsBefore(const HstorePair& left, const HstorePair& right) {
  if (left.name.size() != right.name.size()) return left.name.size() < right.name.size();
  return left.name < right.name;
}

}  // namespace

Result<std::vector<HstorePair>> ParseHstore(std::string_view text) {
  return PairReader(text).Run();
}

std::vector<HstorePair> ReadHstore(std::string_view value) {
  auto pairs = PairReader(value).Run();
  HELIOS_CHECK(pairs.ok());
  return std::move(pairs).value();
}

std::string MakeHstore(std::vector<HstorePair> pairs) {
  std::ranges::stable_sort(pairs, IsBefore);
  const auto repeated = std::ranges::unique(pairs, {}, &HstorePair::name);
  pairs.erase(repeated.begin(), repeated.end());
  std::string text;
  for (const HstorePair& pair : pairs) {
    if (!text.empty()) text += ", ";
    AppendQuoted(pair.name, &text);
    text += "=>";
    if (pair.value.has_value()) {
      AppendQuoted(*pair.value, &text);
    } else {
      text += "NULL";
    }
  }
  return text;
}

Result<std::string> ParseHstoreBinary(std::string_view bytes) {
  ByteReader reader(bytes);
  const auto read_text = [&reader](int32_t length) -> Result<std::string> {
    if (length < 0 || static_cast<size_t>(length) > kPartBytesMax) {
      return Error(ErrorCode::kNullNotAllowed).Message("null value not allowed for hstore key");
    }
    HELIOS_TRY(const std::string_view text, reader.Bytes(static_cast<size_t>(length)));
    HELIOS_TRY(ValidateUtf8(text));
    return std::string(text);
  };
  HELIOS_TRY(const int32_t count, reader.BigEndian<int32_t>());
  std::vector<HstorePair> pairs;
  for (int32_t i = 0; i < count; ++i) {
    HELIOS_TRY(const int32_t name_bytes, reader.BigEndian<int32_t>());
    HELIOS_TRY(std::string name, read_text(name_bytes));
    HELIOS_TRY(const int32_t value_bytes, reader.BigEndian<int32_t>());
    pairs.push_back({std::move(name), std::nullopt});
    if (value_bytes < 0) continue;
    HELIOS_TRY(pairs.back().value, read_text(value_bytes));
  }
  return MakeHstore(std::move(pairs));
}

void FormatHstoreBinary(std::string_view value, std::string* out) {
  const std::vector<HstorePair> pairs = ReadHstore(value);
  AppendBigEndian(out, static_cast<int32_t>(pairs.size()));
  for (const HstorePair& pair : pairs) {
    AppendBigEndian(out, static_cast<int32_t>(pair.name.size()));
    out->append(pair.name);
    AppendBigEndian(out, pair.value.has_value() ? static_cast<int32_t>(pair.value->size()) : -1);
    if (pair.value.has_value()) out->append(*pair.value);
  }
}

}  // namespace helios
