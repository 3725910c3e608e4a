#pragma once

#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "query/files/internal/csv_fields.h"
#include "query/files/internal/date_format.h"
#include "query/files/internal/local_format.h"
#include "query/files/internal/value_kind.h"
#include "query/files/table.h"

namespace helios::files {

// A column of a CSV file, and how its texts become values.
struct CsvColumn {
  std::string name;
  SqlType type;
  // What the sample has shown: a value of another kind is an error. Nothing when the statement says
  // the type, which then decides what it takes.
  std::optional<ValueKind> kind;
  std::optional<DateFormat> date_format;  // Of a column of dates.
};

// What the columns of a file have in common.
struct CsvContext {
  std::vector<std::string> null_strings;
  size_t sample_rows = 0;
  std::optional<LocalFormat> locale;
};

// Reads one column of many rows.
//
// Thread safety: none. Lifetime: what the constructor gets outlives it.
class CsvColumnReader {
 public:
  CsvColumnReader(const CsvColumn& column, size_t index, const CsvContext& context,
                  const TextFormat& format, bool takes_scaled)
      : column_(column),
        index_(index),
        context_(context),
        format_(format),
        takes_scaled_(takes_scaled) {}

  // The values of the rows that `rows` has found last. 22P02 for one that does not fit the column,
  // with its line and what to do. Texts stay where they lie in `part`.
  Status Read(const CsvPart& part, const CsvRows& rows, size_t row_count, Vector* out) const;

 private:
  template <typename T, typename Parse>
  Status ReadFixed(const CsvPart& part, const CsvRows& rows, size_t row_count, Parse parse,
                   Vector* out) const;
  Status ReadNumerics(const CsvPart& part, const CsvRows& rows, size_t row_count,
                      Vector* out) const;
  Status ReadTexts(const CsvPart& part, const CsvRows& rows, size_t row_count, Vector* out) const;
  // Whatever a loop does not know: NULL, escapes, unusual spellings, errors.
  Status ReadOne(const CsvPart& part, const CsvRows& rows, size_t row, Vector* out) const;
  bool IsNull(const CsvField& field) const;
  Status Misfit(const CsvPart& part, const CsvRows& rows, size_t row, std::string_view value,
                const Status& reason) const;

  const CsvColumn& column_;
  const size_t index_;
  const CsvContext& context_;
  const TextFormat& format_;
  const bool takes_scaled_;
};

}  // namespace helios::files
