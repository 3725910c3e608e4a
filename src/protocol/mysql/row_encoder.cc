#include "protocol/mysql/row_encoder.h"

#include <algorithm>
#include <charconv>

#include "common/types/io.h"
#include "dialect/mysql/declared_types.h"
#include "protocol/mysql/payload.h"
#include "protocol/mysql/value_text.h"

namespace helios::protocol::mysql {
namespace {

constexpr char kNullByte = '\xfb';
// NULLs of binary rows have their bits behind two that are never used.
constexpr size_t kFirstNullBit = 2;
// As the largest value of max_allowed_packet.
constexpr size_t kRowBytesMax = size_t{1} << 30;

const TimeZone& ZoneOf(const TextFormat& format) {
  return format.zone == nullptr ? TimeZone::Utc() : *format.zone;
}

template <typename T>
void AppendDigits(T value, std::string* out) {
  char digits[24];
  const auto end = std::to_chars(digits, digits + sizeof(digits), value).ptr;
  out->push_back(static_cast<char>(end - digits));
  out->append(digits, end);
}

// The lowest bytes, which have all of it.
void AppendInteger(int64_t value, uint8_t byte_count, std::string* out) {
  char bytes[sizeof(value)];
  for (char& byte : bytes) {
    byte = static_cast<char>(value);
    value >>= 8;
  }
  out->append(bytes, byte_count);
}

// A number whose type says how many digits it shows.
Status AppendWithDigits(const Vector& values, size_t row, const ColumnFormat& column,
                        std::string* out) {
  if (column.zero_fill == 0) {
    AppendText(
        fmt::format("{:.{}f}",
                    column.way == Way::kFloat ? values.At<float>(row) : values.At<double>(row),
                    column.decimals),
        out);
    return Status::Ok();
  }
  std::string digits;
  HELIOS_TRY(FormatText(values, row, {}, &digits));
  AppendText(fmt::format("{:0>{}}", digits, column.zero_fill), out);
  return Status::Ok();
}

bool IsAscii(std::string_view text) {
  return std::ranges::all_of(text, [](char c) { return static_cast<unsigned char>(c) < 0x80; });
}

}  // namespace

RowEncoder::RowEncoder(RowKind kind, std::span<const compute::FieldDescription> fields)
    : kind_(kind) {
  columns_.reserve(fields.size());
  for (const compute::FieldDescription& field : fields) {
    columns_.push_back(FormatOf(field));
    columns_.back().zero_fill = sql::mysql::ZeroFillOf(field.declared_type);
  }
}

Status RowEncoder::MakeText(const Vector& values, size_t row, Way way, const TextFormat& format) {
  value_.clear();
  switch (way) {
    case Way::kFloat:
      AppendFloat(values.At<float>(row), &value_);
      return Status::Ok();
    case Way::kDouble:
      AppendDouble(values.At<double>(row), &value_);
      return Status::Ok();
    case Way::kBits:
      value_ = PackBitString(values.View(row));
      return Status::Ok();
    case Way::kDecimal:
    case Way::kUnsigned64:
      return FormatText(values, row, format, &value_);
    case Way::kPadded:
      HELIOS_TRY(FormatText(values, row, format, &value_));
      value_.resize(value_.find_last_not_of(' ') + 1);
      break;
    default:
      HELIOS_TRY(FormatText(values, row, format, &value_));
      break;
  }
  if (charset_ != nullptr && !IsAscii(value_)) value_ = charset_->EncodeLossy(value_);
  return Status::Ok();
}

Status RowEncoder::AppendAsText(const Vector& values, size_t row, const ColumnFormat& column,
                                const TextFormat& format, std::string* out) {
  if (column.zero_fill != 0 || (column.decimals != ColumnFormat::kAsNeeded &&
                                (column.way == Way::kFloat || column.way == Way::kDouble)))
    return AppendWithDigits(values, row, column, out);
  switch (column.way) {
    case Way::kBool:
      out->push_back('\x01');
      out->push_back(values.At<uint8_t>(row) != 0 ? '1' : '0');
      return Status::Ok();
    case Way::kInt16:
      AppendDigits(values.At<int16_t>(row), out);
      return Status::Ok();
    case Way::kYear:
      AppendText(fmt::format("{:04}", values.At<int16_t>(row)), out);
      return Status::Ok();
    case Way::kInt32:
      AppendDigits(values.At<int32_t>(row), out);
      return Status::Ok();
    case Way::kInt64:
      AppendDigits(values.At<int64_t>(row), out);
      return Status::Ok();
    case Way::kUnsigned32:
      AppendDigits(values.At<uint32_t>(row), out);
      return Status::Ok();
    case Way::kBytes:
      AppendText(values.View(row), out);
      return Status::Ok();
    case Way::kLetters:
      if (charset_ != nullptr) break;
      AppendText(values.View(row), out);
      return Status::Ok();
    case Way::kDate:
      value_.clear();
      AppendDate(DateTimeOfDate(values.At<int32_t>(row)), &value_);
      AppendText(value_, out);
      return Status::Ok();
    case Way::kTimestamp:
    case Way::kTimestamptz: {
      const auto timestamp = values.At<int64_t>(row);
      value_.clear();
      AppendDatetime(column.way == Way::kTimestamp
                         ? DateTimeOfTimestamp(timestamp)
                         : DateTimeOfTimestamptz(timestamp, ZoneOf(format)),
                     column.decimals, &value_);
      AppendText(value_, out);
      return Status::Ok();
    }
    case Way::kTime:
    case Way::kInterval:
      value_.clear();
      AppendTime(column.way == Way::kTime ? values.At<int64_t>(row)
                                          : MicrosecondsOf(values.At<Interval>(row)),
                 column.decimals, &value_);
      AppendText(value_, out);
      return Status::Ok();
    default:
      break;
  }
  HELIOS_TRY(MakeText(values, row, column.way, format));
  AppendText(value_, out);
  return Status::Ok();
}

Status RowEncoder::AppendInBinary(const Vector& values, size_t row, const ColumnFormat& column,
                                  const TextFormat& format, std::string* out) {
  switch (column.way) {
    case Way::kBool:
      AppendInteger(values.At<uint8_t>(row) != 0 ? 1 : 0, column.byte_count, out);
      return Status::Ok();
    case Way::kInt16:
    case Way::kYear:
      AppendInteger(values.At<int16_t>(row), column.byte_count, out);
      return Status::Ok();
    case Way::kInt32:
      AppendInteger(values.At<int32_t>(row), column.byte_count, out);
      return Status::Ok();
    case Way::kInt64:
      AppendInteger(values.At<int64_t>(row), column.byte_count, out);
      return Status::Ok();
    case Way::kUnsigned32:
      AppendLittleEndian(out, values.At<uint32_t>(row));
      return Status::Ok();
    case Way::kUnsigned64: {
      HELIOS_TRY(MakeText(values, row, column.way, format));
      uint64_t number = 0;
      std::from_chars(value_.data(), value_.data() + value_.size(), number);
      AppendLittleEndian(out, number);
      return Status::Ok();
    }
    case Way::kFloat:
      AppendLittleEndian(out, std::bit_cast<uint32_t>(values.At<float>(row)));
      return Status::Ok();
    case Way::kDouble:
      AppendLittleEndian(out, std::bit_cast<uint64_t>(values.At<double>(row)));
      return Status::Ok();
    case Way::kDate:
      AppendBinaryDate(DateTimeOfDate(values.At<int32_t>(row)), out);
      return Status::Ok();
    case Way::kTimestamp:
      AppendBinaryDatetime(DateTimeOfTimestamp(values.At<int64_t>(row)), out);
      return Status::Ok();
    case Way::kTimestamptz:
      AppendBinaryDatetime(DateTimeOfTimestamptz(values.At<int64_t>(row), ZoneOf(format)), out);
      return Status::Ok();
    case Way::kTime:
      AppendBinaryTime(values.At<int64_t>(row), out);
      return Status::Ok();
    case Way::kInterval:
      AppendBinaryTime(MicrosecondsOf(values.At<Interval>(row)), out);
      return Status::Ok();
    default:
      // What goes as a text looks the same in both kinds of rows.
      return AppendAsText(values, row, column, format, out);
  }
}

Status RowEncoder::AppendRow(const Chunk& rows, size_t row, const TextFormat& format,
                             const Charset* charset, std::string* out) {
  charset_ = charset;
  const bool is_binary = kind_ == RowKind::kBinary;
  const size_t begin = out->size();
  const size_t null_bits = begin + 1;
  if (is_binary) out->append(1 + (columns_.size() + kFirstNullBit + 7) / 8, '\0');
  for (size_t i = 0; i < columns_.size(); ++i) {
    const Vector& values = rows.column(i);
    if (values.IsNull(row)) {
      const size_t bit = i + kFirstNullBit;
      if (is_binary) {
        (*out)[null_bits + bit / 8] |= static_cast<char>(1 << bit % 8);
      } else {
        out->push_back(kNullByte);
      }
      continue;
    }
    HELIOS_TRY(is_binary ? AppendInBinary(values, row, columns_[i], format, out)
                         : AppendAsText(values, row, columns_[i], format, out));
    // Before further columns take memory.
    if (out->size() - begin > kRowBytesMax) {
      return Error(ErrorCode::kProgramLimitExceeded).Message("row is too large to be sent");
    }
  }
  return Status::Ok();
}

Status RowEncoder::Send(const Chunk& rows, const TextFormat& format, const Charset* charset,
                        Channel& channel) {
  for (size_t row = 0; row < rows.row_count() && rows_left_ > 0; ++row, --rows_left_) {
    const size_t packet = channel.BeginPacket();
    const Status status = AppendRow(rows, row, format, charset, &channel.out());
    if (!status.ok()) {
      channel.DropPacket(packet);
      return status;
    }
    channel.EndPacket(packet);
    HELIOS_TRY(channel.FlushIfLarge());
  }
  return Status::Ok();
}

}  // namespace helios::protocol::mysql
