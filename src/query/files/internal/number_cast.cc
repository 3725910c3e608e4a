#include "query/files/internal/number_cast.h"

#include "common/types/io.h"
#include "common/types/numeric/numeric.h"

namespace helios::files {
namespace {

bool IsNumber(Oid type) {
  return IsIntegerType(type) || type == type_oid::kNumeric || type == type_oid::kFloat4 ||
         type == type_oid::kFloat8;
}

}  // namespace

bool CanBecome(SqlType from, SqlType to) {
  if (IsNumber(from.oid)) return IsNumber(to.oid) || to.oid == type_oid::kText;
  return from.oid == type_oid::kDate && to.oid == type_oid::kText;
}

Result<Vector> CastExactly(const Vector& values, size_t count, SqlType to,
                           const TextFormat& format) {
  Vector out(to);
  for (size_t row = 0; row < count; ++row) {
    if (values.IsNull(row)) {
      out.SetNull(row);
      continue;
    }
    std::string text;
    HELIOS_TRY(FormatText(values, row, format, &text));
    if (to.oid == type_oid::kText) {
      out.SetString(row, text);
      continue;
    }
    // An integer does not read 1e+15.
    HELIOS_TRY(const Numeric number, Numeric::Parse(text));
    bool is_same = ParseText(to, number.TrimScale().ToString(), format, &out, row).ok();
    if (is_same) {
      std::string changed;
      HELIOS_TRY(FormatText(out, row, format, &changed));
      HELIOS_TRY(const Numeric back, Numeric::Parse(changed));
      is_same = back == number;
    }
    if (!is_same) {
      return Error(ErrorCode::kNumericOutOfRange)
          .Message("{} is no value of the type {}", text, FormatType(to, format.lookup));
    }
  }
  return out;
}

}  // namespace helios::files
