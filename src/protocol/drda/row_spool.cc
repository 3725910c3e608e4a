#include "protocol/drda/row_spool.h"

#include <algorithm>
#include <bit>
#include <utility>

#include "common/types/io.h"
#include "dialect/db2/db2.h"

namespace helios::protocol::drda {
namespace {

constexpr uint32_t kNullCell = UINT32_MAX;
constexpr size_t kInlineBytesMax = sql::dialect::db2::kVarcharLengthMax;
// What pydrda reads of one QRYDTA, less a margin.
constexpr size_t kWholeRowBytesMax = 65'000;

struct Digits {
  bool is_negative = false;
  std::string_view whole;  // Without a leading zero.
  std::string_view fraction;
};

Digits DigitsOf(std::string_view text) {
  const bool is_negative = text.starts_with('-');
  text.remove_prefix(std::min(text.find_first_not_of("-0"), text.size()));
  const size_t point = std::min(text.find('.'), text.size());
  return {is_negative, text.substr(0, point), text.substr(std::min(point + 1, text.size()))};
}

// `may_cut`: digits behind the scale are dropped.
Status AppendPacked(std::string_view text, const Column& column, bool may_cut, std::string* out) {
  const Digits digits = DigitsOf(text);
  const bool has_more = digits.fraction.find_first_not_of('0', column.scale) != std::string::npos;
  if (text.back() > '9' || digits.whole.size() > column.length - column.scale ||
      (has_more && !may_cut)) {
    return Error(ErrorCode::kNumericOutOfRange)
        .Message("a value of column \"{}\" does not fit DECIMAL({},{})", column.name, column.length,
                 column.scale)
        .Hint("Cast the column to a DECIMAL or to DOUBLE.");
  }
  std::string all((column.length | 1) - column.scale - digits.whole.size(), '0');
  all.append(digits.whole).append(digits.fraction).resize(column.length | 1, '0');
  all += static_cast<char>('0' + (digits.is_negative ? 0xd : 0xc));
  for (size_t i = 0; i < all.size(); i += 2) {
    out->push_back(static_cast<char>((all[i] - '0') << 4 | (all[i + 1] - '0')));
  }
  return Status::Ok();
}

// From 2024-02-29 13:14:15.5+01 to 2024-02-29-13.14.15.500000. A time has no fraction.
Status RespellTime(const Column& column, std::string* text) {
  constexpr size_t kFractionAt = 20;
  if (column.type != WireType::kTime && ((*text)[4] != '-' || text->ends_with("BC"))) {
    return Error(ErrorCode::kDatetimeFieldOverflow)
        .Message("{} in column \"{}\" is beyond the years 1 to 9999", *text, column.name);
  }
  if (column.type == WireType::kTimestamp) {
    const bool has_fraction = text->size() > kFractionAt && (*text)[kFractionAt - 1] == '.';
    text->resize(has_fraction ? std::min(text->find_first_of("+-", kFractionAt), text->size())
                              : kFractionAt);
    (*text)[10] = '-';
    (*text)[13] = (*text)[16] = (*text)[19] = '.';
  }
  text->resize(column.length, '0');
  return Status::Ok();
}

}  // namespace

RowSpool::RowSpool(std::vector<Column> columns, ClientForm form)
    : columns_(std::move(columns)), form_(form), extents_(columns_.size()) {}

Status RowSpool::AddCell(const Vector& values, size_t row, size_t index, const TextFormat& format) {
  const Column& column = columns_[index];
  const auto keep = [&](uint64_t bits) { text_ = BytesOf(bits, column.length, form_.order); };
  text_.clear();
  switch (column.type) {
    case WireType::kBoolean:
      keep(values.At<uint8_t>(row));
      break;
    case WireType::kSmallint:
      keep(values.At<int16_t>(row));
      break;
    case WireType::kInteger:
      keep(values.At<int32_t>(row));
      break;
    case WireType::kBigint:
      keep(values.At<int64_t>(row));
      break;
    case WireType::kReal:
      keep(std::bit_cast<uint32_t>(values.At<float>(row)));
      break;
    case WireType::kDouble:
      keep(std::bit_cast<uint64_t>(values.At<double>(row)));
      break;
    case WireType::kBytes:
    case WireType::kBlob:
      text_ = values.View(row);
      break;
    case WireType::kDate:
    case WireType::kTime:
    case WireType::kTimestamp:
      HELIOS_TRY(FormatText(values, row, format, &text_));
      HELIOS_TRY(RespellTime(column, &text_));
      break;
    default:
      HELIOS_TRY(FormatText(values, row, format, &text_));
  }
  if (column.is_open && !is_settled_) {
    Extent& extent = extents_[index];
    const Digits digits = column.type == WireType::kDecimal ? DigitsOf(text_) : Digits();
    extent = {std::max(extent.bytes, text_.size()),
              std::max(extent.whole_digits, digits.whole.size()),
              std::max(extent.scale, digits.fraction.size())};
  }
  cells_ += BytesOf(text_.size(), 4);
  cells_ += text_;
  return Status::Ok();
}

Status RowSpool::Add(const Chunk& rows, const TextFormat& format) {
  TextFormat iso = format;
  iso.date_style = DateStyle::kIso;
  cells_.erase(0, std::exchange(at_, 0));
  for (size_t row = 0; row < rows.row_count(); ++row) {
    const size_t begin = cells_.size();
    for (size_t i = 0; i < columns_.size(); ++i) {
      if (rows.column(i).IsNull(row)) {
        cells_ += BytesOf(kNullCell, 4);
      } else if (Status added = AddCell(rows.column(i), row, i, iso); !added.ok()) {
        cells_.resize(begin);
        return added;
      }
    }
  }
  return Status::Ok();
}

void RowSpool::Settle() {
  is_settled_ = true;
  for (size_t i = 0; i < columns_.size(); ++i) {
    Column& column = columns_[i];
    const Extent& extent = extents_[i];
    const bool is_bytes = column.type == WireType::kBytes || column.type == WireType::kBlob;
    if (column.type == WireType::kDecimal) {
      const size_t room = column.length - std::min<size_t>(column.length, extent.whole_digits);
      if (column.is_open) column.scale = static_cast<uint32_t>(std::min(extent.scale, room));
    } else if (form_.is_newer && column.is_large()) {
      column.type = is_bytes ? WireType::kBytes : WireType::kText;
      column.length = kInlineBytesMax;
    } else if (!form_.is_newer && extent.bytes > kInlineBytesMax) {
      column.type = is_bytes ? WireType::kBlob : WireType::kClob;
    }
  }
}

Status RowSpool::EncodeCell(std::string_view cell, size_t index, std::string* row,
                            std::vector<std::string>* large_objects) const {
  const Column& column = columns_[index];
  if (column.type == WireType::kDecimal) {
    // Where all 31 digits are taken, the others are cut off, as those of a quotient are in DB2.
    return AppendPacked(cell, column, extents_[index].scale > column.scale, row);
  }
  if (column.is_large()) {
    *row += BytesOf(cell.size(), 8);
    if (!cell.empty()) large_objects->emplace_back(1, kIsThere).append(cell);
    return Status::Ok();
  }
  if (column.type == WireType::kText || column.type == WireType::kBytes) {
    if (cell.size() > kInlineBytesMax && !form_.is_newer) {
      return Error(ErrorCode::kStringTooLong)
          .Message("a value of column \"{}\" has more than {} bytes", column.name, kInlineBytesMax)
          .Hint("Cast the column to CLOB.");
    }
    *row += BytesOf(cell.size(), 2);
  }
  *row += cell;
  return Status::Ok();
}

Status RowSpool::TakeRow(std::string* row, std::vector<std::string>* large_objects) {
  const size_t begin = row->size();
  // No SQLCA, and the values.
  *row += {kIsNull, kIsThere};
  Status status;
  for (size_t i = 0; i < columns_.size() && status.ok(); ++i) {
    const uint64_t length = NumberOf(std::string_view(cells_).substr(at_, 4));
    at_ += 4;
    *row += length == kNullCell ? kIsNull : kIsThere;
    if (length == kNullCell) continue;
    status = EncodeCell(std::string_view(cells_).substr(at_, length), i, row, large_objects);
    at_ += length;
  }
  if (status.ok() && form_.is_newer && row->size() - begin > kWholeRowBytesMax) {
    status = Error(ErrorCode::kStringTooLong)
                 .Message("this client cannot read a row of more than {} bytes", kWholeRowBytesMax);
  }
  if (status.ok()) return status;
  row->resize(begin);
  large_objects->clear();
  Clear();
  return status;
}

void RowSpool::Clear() {
  cells_ = std::string();
  at_ = 0;
}

}  // namespace helios::protocol::drda
