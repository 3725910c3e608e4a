#pragma once

#include <optional>
#include <string>
#include <vector>

#include "common/base/status.h"
#include "common/types/charset.h"
#include "query/sql/ast/dml.h"

namespace helios::compute {

enum class CopyForm : uint8_t { kText, kCsv, kBinary };
enum class CopyHeader : uint8_t { kNone, kPresent, kMatch };
enum class CopyVerbosity : uint8_t { kSilent, kDefault, kVerbose };

// The options of COPY, checked and with their defaults filled in.
struct CopyOptions {
  CopyForm form = CopyForm::kText;
  CopyHeader header = CopyHeader::kNone;
  bool ends_fields = false;  // A delimiter may follow the last field too, as in MySQL's LOAD DATA.
  char delimiter = '\t';
  std::string null = "\\N";
  char quote = '"';
  char escape = '"';
  const Charset* charset = nullptr;           // Of ENCODING; null: the client's.
  std::optional<std::string> default_marker;  // Stands for the column's default.
  bool skips_bad_rows = false;                // Those with a value that its column's type refuses.
  std::optional<uint64_t> reject_limit;
  CopyVerbosity verbosity = CopyVerbosity::kDefault;
  bool force_quote_all = false;
  bool force_null_all = false;
  bool force_not_null_all = false;
  std::vector<std::string> force_quote, force_null, force_not_null;  // Column names.
};

// 42601, 22023 and 0A000 as PostgreSQL has them.
Result<CopyOptions> ReadCopyOptions(const sql::ast::CopyStatement& statement);

}  // namespace helios::compute
