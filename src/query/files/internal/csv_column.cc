#include "query/files/internal/csv_column.h"

#include <algorithm>

#include "common/types/fast_parse.h"
#include "common/types/io.h"
#include "common/types/numeric/numeric.h"
#include "common/types/numeric/scaled.h"
#include "common/types/text.h"

namespace helios::files {
namespace {

constexpr size_t kShownBytesMax = 60;

bool IsWrittenLocally(Oid type) {
  constexpr Oid kOthers[] = {type_oid::kNumeric,    type_oid::kFloat4, type_oid::kFloat8,
                             type_oid::kDate,       type_oid::kTime,   type_oid::kTimestamp,
                             type_oid::kTimestamptz};
  return IsIntegerType(type) || std::ranges::count(kOthers, type) > 0;
}

std::string Shown(std::string_view value) {
  if (value.size() <= kShownBytesMax) return std::string(value);
  // Not within a character.
  size_t end = kShownBytesMax;
  while (end > 0 && (static_cast<uint8_t>(value[end]) & 0xc0) == 0x80) --end;
  return std::string(value.substr(0, end)) + "...";
}

}  // namespace

Status CsvColumnReader::Read(const CsvPart& part, const CsvRows& rows, size_t row_count,
                             Vector* out) const {
  *out = Vector(column_.type);
  // The loops would take a nullstr such as -999 for a value.
  const bool has_null_number =
      std::ranges::any_of(context_.null_strings, [](const std::string& null) {
        return null.find_first_of("0123456789") != std::string::npos;
      });
  // With a modifier a value may be changed or refused.
  const bool is_plain =
      column_.type.typmod == -1 &&
      (column_.type.oid == type_oid::kText || !(context_.locale.has_value() || has_null_number));
  switch (is_plain ? column_.type.oid : kInvalidOid) {
    case type_oid::kInt8:
      return ReadFixed<int64_t>(part, rows, row_count, ParsePlainInteger, out);
    case type_oid::kNumeric:
      return ReadNumerics(part, rows, row_count, out);
    case type_oid::kDate:
      if (column_.date_format.has_value()) break;
      return ReadFixed<int32_t>(part, rows, row_count, ParsePlainDate, out);
    case type_oid::kTimestamp:
      return ReadFixed<int64_t>(part, rows, row_count, ParsePlainTimestamp, out);
    case type_oid::kText:
      return ReadTexts(part, rows, row_count, out);
    default:
      break;
  }
  for (size_t row = 0; row < row_count; ++row) HELIOS_TRY(ReadOne(part, rows, row, out));
  return Status::Ok();
}

template <typename T, typename Parse>
Status CsvColumnReader::ReadFixed(const CsvPart& part, const CsvRows& rows, size_t row_count,
                                  Parse parse, Vector* out) const {
  T* const values = out->Data<T>();
  for (size_t row = 0; row < row_count; ++row) {
    const CsvField field = rows.Field(row, index_);
    if (!field.has_escapes && parse(field.text, &values[row])) [[likely]]
      continue;
    HELIOS_TRY(ReadOne(part, rows, row, out));
  }
  return Status::Ok();
}

// In scaled form as long as all numbers have the same scale.
Status CsvColumnReader::ReadNumerics(const CsvPart& part, const CsvRows& rows, size_t row_count,
                                     Vector* out) const {
  int64_t coefficients[kVectorRowsMax];
  int32_t scale = -1;
  size_t row = 0;
  if (takes_scaled_) {
    for (; row < row_count; ++row) {
      const CsvField field = rows.Field(row, index_);
      int32_t own_scale;
      if (field.has_escapes || !ParsePlainDecimal(field.text, &coefficients[row], &own_scale)) {
        break;
      }
      if (scale == -1) scale = own_scale;
      if (own_scale != scale) break;
    }
    if (row == row_count && row_count > 0) {
      *out = Vector(ScaledType(scale), PhysicalType::kInt64);
      std::copy_n(coefficients, row_count, out->Data<int64_t>());
      return Status::Ok();
    }
  }
  StringRef* const values = out->Data<StringRef>();
  for (row = 0; row < row_count; ++row) {
    const CsvField field = rows.Field(row, index_);
    int64_t coefficient;
    if (!field.has_escapes && ParsePlainDecimal(field.text, &coefficient, &scale)) [[likely]] {
      values[row] = EncodeSmallNumeric(coefficient, scale);
    } else {
      HELIOS_TRY(ReadOne(part, rows, row, out));
    }
  }
  return Status::Ok();
}

Status CsvColumnReader::ReadTexts(const CsvPart& part, const CsvRows& rows, size_t row_count,
                                  Vector* out) const {
  StringRef* const values = out->Data<StringRef>();
  for (size_t row = 0; row < row_count; ++row) {
    const CsvField field = rows.Field(row, index_);
    if (!field.is_quoted && IsNull(field)) {
      out->SetNull(row);
    } else if (field.has_escapes) {
      out->SetString(row, rows.Unescape(field));
    } else {
      values[row] = StringRef(field.text);
    }
  }
  out->ReferenceHeap(part.text);
  return Status::Ok();
}

bool CsvColumnReader::IsNull(const CsvField& field) const {
  return std::ranges::any_of(context_.null_strings,
                             [&](const std::string& null) { return field.text == null; });
}

Status CsvColumnReader::ReadOne(const CsvPart& part, const CsvRows& rows, size_t row,
                                Vector* out) const {
  const CsvField field = rows.Field(row, index_);
  const std::string unescaped = field.has_escapes ? rows.Unescape(field) : std::string();
  const std::string_view text = field.has_escapes ? std::string_view(unescaped) : field.text;
  // "" and blanks are texts, and no values of other types.
  const bool is_text = IsStringType(column_.type.oid);
  const bool is_null =
      (!field.is_quoted && IsNull(field)) || (!is_text && TrimSpaces(text).empty());
  if (is_null) {
    out->SetNull(row);
    return Status::Ok();
  }
  if (column_.date_format.has_value()) {
    const std::optional<int32_t> date = column_.date_format->Parse(text);
    if (!date.has_value()) return Misfit(part, rows, row, text, Status::Ok());
    out->Set<int32_t>(row, *date);
    return Status::Ok();
  }
  std::optional<std::string> translated;
  if (context_.locale.has_value() && IsWrittenLocally(column_.type.oid)) {
    translated = context_.locale->Translate(TrimSpaces(text));
    if (!translated.has_value()) return Misfit(part, rows, row, text, Status::Ok());
  }
  const std::string_view value = translated.has_value() ? *translated : text;
  if (column_.kind.has_value() && !Takes(*column_.kind, KindOf(TrimSpaces(value))))
    return Misfit(part, rows, row, text, Status::Ok());
  const Status parsed = ParseText(column_.type, value, format_, out, row);
  return parsed.ok() ? parsed : Misfit(part, rows, row, text, parsed);
}

Status CsvColumnReader::Misfit(const CsvPart& part, const CsvRows& rows, size_t row,
                               std::string_view value, const Status& reason) const {
  const std::string type = FormatType(column_.type, format_.lookup);
  const size_t line = rows.LineOf(row);
  Status status = Error(reason.ok() ? ErrorCode::kInvalidTextRepresentation : reason.code())
                      .Message("column \"{}\" has the type {}, and line {} of \"{}\" has \"{}\"",
                               column_.name, type, line, *part.path, Shown(value));
  ErrorInfo& info = status.mutable_info();
  if (!reason.ok()) info.detail = reason.info().message + ".";
  std::string other_type = "text";
  if (column_.kind.has_value()) {
    info.detail = fmt::format("The type is that of the first {} rows, which were read as a sample.",
                              context_.sample_rows);
    other_type =
        FormatType(TypeOf(Merge(*column_.kind, context_.locale.has_value()
                                                   ? context_.locale->KindOfLocal(TrimSpaces(value))
                                                   : KindOf(TrimSpaces(value)))),
                   format_.lookup);
  }
  const std::string types = fmt::format("types => '{{\"{}\": \"{}\"}}'", column_.name, other_type);
  info.hint =
      other_type == "text"
          ? fmt::format(
                "Say {} to read the column as text, or nullstr => '...' if this "
                "value stands for NULL.",
                types)
          : fmt::format("Say {}, or sample_size => -1 to find the types of all rows first.", types);
  info.column = column_.name;
  return status;
}

}  // namespace helios::files
