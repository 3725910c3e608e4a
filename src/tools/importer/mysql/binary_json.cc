// MySQL's binary JSON, as row images hold it.
#include <fmt/format.h>
#include <mariadb/mysql.h>

#include <bit>

#include "common/sys/crypto.h"
#include "common/sys/json_line.h"
#include "tools/importer/mysql/binlog_values.h"

namespace helios::importer::mysql {

namespace {

enum class JsonType : uint8_t {
  kSmallObject,
  kLargeObject,
  kSmallArray,
  kLargeArray,
  kLiteral,
  kInt16,
  kUint16,
  kInt32,
  kUint32,
  kInt64,
  kUint64,
  kDouble,
  kString,
  kOpaque = 15
};

class JsonPrinter {
 public:
  // Entries may point to the same bytes, so the text needs a bound.
  explicit JsonPrinter(size_t byte_count) : bytes_max_(16 * byte_count + 64) {}

  Status Print(JsonType type, std::string_view bytes, int depth) {
    using enum JsonType;
    constexpr int kDepthMax = 200;
    if (depth > kDepthMax || text_.size() > bytes_max_) return MalformedEvent();
    if (type <= kLargeArray) return PrintMembers(type, bytes, depth);
    ByteReader from(bytes);
    if (type == kOpaque) return PrintOpaque(&from);
    if (type == kString) {
      HELIOS_TRY(const std::string_view text, from.LengthPrefixed());
      sys::AppendJsonString(text, &text_);
      return Status::Ok();
    }
    if (type > kDouble) return MalformedEvent();
    const size_t byte_count = BytesOf(type);
    HELIOS_TRY(const uint64_t bits, ReadLittle(byte_count, &from));
    if (type == kLiteral) {
      text_ += bits == 0 ? "null" : bits == 1 ? "true" : "false";
    } else if (type == kDouble) {
      const std::string digits = fmt::format("{}", std::bit_cast<double>(bits));
      text_ += digits.find_first_of(".e") == std::string::npos ? digits + ".0" : digits;
    } else {
      const size_t unused = 64 - 8 * byte_count;
      text_ += type == kInt16 || type == kInt32 || type == kInt64
                   ? std::to_string(static_cast<int64_t>(bits << unused) >> unused)
                   : std::to_string(bits);
    }
    return Status::Ok();
  }
  std::string Take() { return std::move(text_); }

 private:
  static size_t BytesOf(JsonType scalar) {
    return scalar == JsonType::kLiteral  ? 1
           : scalar <= JsonType::kUint16 ? 2
           : scalar <= JsonType::kUint32 ? 4
                                         : 8;
  }

  // A count, a size, the entries of the keys, and those of the values. A value that fits stands in
  // place of its offset.
  Status PrintMembers(JsonType type, std::string_view bytes, int depth) {
    const bool is_object = type <= JsonType::kLargeObject;
    const size_t width = type == JsonType::kLargeObject || type == JsonType::kLargeArray ? 4 : 2;
    ByteReader values(bytes);
    HELIOS_TRY(const uint64_t count, ReadLittle(width, &values));
    HELIOS_TRY(values.Bytes(width));
    ByteReader keys = values;
    if (is_object) HELIOS_TRY(values.Bytes(count * (width + 2)));
    text_ += is_object ? '{' : '[';
    for (uint64_t i = 0; i < count; ++i) {
      if (i > 0) text_ += ", ";
      if (is_object) {
        HELIOS_TRY(const uint64_t at, ReadLittle(width, &keys));
        HELIOS_TRY(const uint64_t length, ReadLittle(2, &keys));
        if (at + length > bytes.size()) return MalformedEvent();
        sys::AppendJsonString(bytes.substr(at, length), &text_);
        text_ += ": ";
      }
      HELIOS_TRY(const uint64_t code, ReadLittle(1, &values));
      const auto own = static_cast<JsonType>(code);
      const std::string_view entry = values.rest();
      HELIOS_TRY(const uint64_t offset, ReadLittle(width, &values));
      const bool is_inline = own >= JsonType::kLiteral && BytesOf(own) <= width;
      HELIOS_TRY(Print(own,
                       is_inline ? entry : bytes.substr(std::min<size_t>(offset, bytes.size())),
                       depth + 1));
    }
    text_ += is_object ? '}' : ']';
    return Status::Ok();
  }

  // A value of one of SQL's types.
  Status PrintOpaque(ByteReader* from) {
    HELIOS_TRY(const uint64_t type, ReadLittle(1, from));
    HELIOS_TRY(const std::string_view bytes, from->LengthPrefixed());
    ByteReader value(bytes);
    if (type == MYSQL_TYPE_NEWDECIMAL) {
      HELIOS_TRY(const uint16_t digits, value.LittleEndian<uint16_t>());
      HELIOS_TRY(const std::string number, ReadDecimal(digits & 0xff, digits >> 8, &value));
      text_ += number;
      return Status::Ok();
    }
    if (type != MYSQL_TYPE_DATE && type != MYSQL_TYPE_TIME && type != MYSQL_TYPE_DATETIME &&
        type != MYSQL_TYPE_TIMESTAMP) {
      std::string encoded = sys::Base64Encode(bytes);
      for (size_t at = 76; at < encoded.size(); at += 78) encoded.insert(at, "\\n");
      text_ += fmt::format(R"("base64:type{}:{}")", type, encoded);
      return Status::Ok();
    }
    HELIOS_TRY(const uint64_t bits, ReadLittle(8, &value));
    const uint64_t size = bits >> 63 != 0 ? -bits : bits;
    const uint64_t whole = size >> 24;
    const std::string seconds = type == MYSQL_TYPE_TIME
                                    ? (size != bits ? "-" : "") + ClockText(whole)
                                    : DateText(whole) + " " + ClockText(whole & 0x1ffff);
    sys::AppendJsonString(type == MYSQL_TYPE_DATE
                              ? DateText(whole)
                              : fmt::format("{}.{:06}", seconds, size & 0xffffff),
                          &text_);
    return Status::Ok();
  }

  const size_t bytes_max_;
  std::string text_;
};

}  // namespace

Result<std::string> JsonText(std::string_view document) {
  if (document.empty()) return std::string("null");
  JsonPrinter printer(document.size());
  HELIOS_TRY(printer.Print(static_cast<JsonType>(document[0]), document.substr(1), 0));
  return printer.Take();
}

}  // namespace helios::importer::mysql
