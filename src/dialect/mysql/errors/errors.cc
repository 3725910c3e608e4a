#include "dialect/mysql/errors/errors.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>
#include <span>

#include "common/base/error_reasons.h"
#include "common/base/sqlstate.h"
#include "dialect/mysql/parser/partitioning.h"
#include "dialect/mysql/parser/statement_text.h"

namespace helios::sql::mysql {
namespace {

struct Number {
  ErrorCode code;
  uint16_t number;
  std::string_view sqlstate;
};
constexpr Number kNumbers[] = {
#define HELIOS_MYSQL_ERROR(code, number, sqlstate) {ErrorCode::code, number, sqlstate},
#include "dialect/mysql/errors/error_numbers.def"
#undef HELIOS_MYSQL_ERROR
};

constexpr const Number* FindNumber(ErrorCode code) {
  for (const Number& row : kNumbers) {
    if (row.code == code) return &row;
  }
  return nullptr;
}

#define HELIOS_ERROR_CODE(name, number, sqlstate, retryable) \
  static_assert(FindNumber(ErrorCode::name) != nullptr, "missing in error_numbers.def: " #name);
#include "common/base/error_codes.def"
#undef HELIOS_ERROR_CODE

struct Words {
  std::optional<ErrorCode> code;  // Of a row for errors whose reason has no row.
  ErrorReason reason;
  uint16_t number;
  std::string_view sqlstate;
  std::string_view words;
};
constexpr Words kWords[] = {
#define HELIOS_MYSQL_REASON(reason, number, sqlstate, words) \
  {std::nullopt, ErrorReason::reason, number, sqlstate, words},
#define HELIOS_MYSQL_CODE(code, number, sqlstate, words) \
  {ErrorCode::code, ErrorReason::kNone, number, sqlstate, words},
#include "dialect/mysql/errors/error_words.def"
#undef HELIOS_MYSQL_CODE
#undef HELIOS_MYSQL_REASON
};

constexpr std::string_view kWrites[] = {"INSERT", "REPLACE", "UPDATE"};

std::string_view Without(std::string_view prefix, std::string_view name) {
  return name.substr(name.starts_with(prefix) ? prefix.size() : 0);
}

std::string InDatabase(std::string_view name, std::string_view database) {
  return name.contains('.') || database.empty() ? std::string(name)
                                                : fmt::format("{}.{}", database, name);
}

std::string FillIn(std::string_view words, const ErrorInfo& error, const ErrorContext& context) {
  const std::string_view name = error.subject(0);
  std::string out;
  while (true) {
    const size_t dollar = words.find('$');
    out.append(words.substr(0, dollar));
    if (dollar == std::string_view::npos) return out;
    const char letter = words[dollar + 1];
    words.remove_prefix(dollar + 2);
    switch (letter) {
      case 'T':
        out += InDatabase(name, context.database);
        break;
      case 'R':
        out += InDatabase(name.substr(0, name.find('(')), context.database);
        break;
      case 'S':
        out += Without("mysql.", name);
        break;
      case 'V':
        out += FirstWord(context.statement);
        break;
      case 'C':
        out += ClauseAt(context.statement, error.position);
        break;
      case 'A':
        out += context.account;
        break;
      default:
        out += error.subject(static_cast<size_t>(letter - '1'));
        break;
    }
  }
}

WireError Say(const Words& row, const ErrorInfo& error, const ErrorContext& context) {
  return {row.number, row.sqlstate,
          row.words.empty() ? error.message : FillIn(row.words, error, context)};
}

// Where the name that an error is about decides what MySQL says.
std::optional<WireError> DescribeByName(const ErrorInfo& error, const ErrorContext& context) {
  using enum ErrorReason;
  const std::string_view name = error.subject(0);
  const ErrorReason reason = error.reason;
  if (reason == kUnknownRelation && !name.contains('.') && context.database.empty() &&
      !context.account.empty()) {
    return WireError{1046, "3D000", "No database selected"};
  }
  if (reason == kUnknownCollation && name.starts_with("pg_catalog.")) {
    return WireError{1273, "HY000",
                     fmt::format("Unknown collation: '{}'", Without("pg_catalog.", name))};
  }
  // The first one that the engine has no number for.
  if (reason == kUnknownParameter && name == "65536") {
    return WireError{1390, "HY000", "Prepared statement contains too many placeholders"};
  }
  if (reason == kIntegerOverflow && name == "bigint") {
    return WireError{1690, "22003", "BIGINT value is out of range"};
  }
  if (reason == kInvalidDatetimeText && name.starts_with("timestamp")) {
    return WireError{1292, "22007",
                     fmt::format("Incorrect datetime value: '{}'", error.subject(1))};
  }
  return std::nullopt;
}

std::optional<WireError> DescribeByReason(const ErrorInfo& error, const ErrorContext& context) {
  if (error.reason == ErrorReason::kNone) return std::nullopt;
  if (std::optional<WireError> wire = DescribeByName(error, context)) return wire;
  const Words* const row = std::ranges::find(kWords, error.reason, &Words::reason);
  if (row == std::end(kWords)) return std::nullopt;
  return Say(*row, error, context);
}

std::span<const std::string> SubjectsFrom(const ErrorInfo& error, size_t index) {
  return std::span(error.subjects).subspan(std::min(index, error.subjects.size()));
}

std::string DuplicateEntry(const ErrorInfo& error) {
  const std::string_view constraint = error.constraint;
  const std::string_view key = constraint.ends_with("_pkey") ? "PRIMARY" : constraint;
  return fmt::format("Duplicate entry '{}' for key '{}'", fmt::join(SubjectsFrom(error, 1), "-"),
                     InDatabase(key, error.table));
}

// 1451: children are left. 1452: the row's parent is missing.
WireError DescribeForeignKey(const ErrorInfo& error, const ErrorContext& context) {
  const std::string_view database =
      error.schema.empty() ? context.database : std::string_view(error.schema);
  const std::string columns = fmt::format("`{}`", fmt::join(SubjectsFrom(error, 3), "`, `"));
  if (error.reason == ErrorReason::kChildRowsLeft) {
    return {1451, "23000",
            fmt::format("Cannot delete or update a parent row: a foreign key constraint fails "
                        "(`{}`.`{}`, CONSTRAINT `{}` FOREIGN KEY REFERENCES `{}` ({}))",
                        database, error.subject(2), error.subject(1), error.subject(0), columns)};
  }
  return {1452, "23000",
          fmt::format("Cannot add or update a child row: a foreign key constraint fails "
                      "(`{}`.`{}`, CONSTRAINT `{}` FOREIGN KEY ({}) REFERENCES `{}`)",
                      database, error.subject(0), error.subject(1), columns, error.subject(2))};
}

}  // namespace

WireError DescribeError(const ErrorInfo& error, const ErrorContext& context) {
  if (const uint16_t number = psm::SignaledNumber(error); number != 0) {
    return {number, SqlState(error.code), error.message};
  }
  if (error.code == ErrorCode::kCheckViolation && error.constraint == kPartitionCheck)
    return {1526, "HY000", "Table has no partition for the value"};
  if (std::optional<WireError> wire = DescribeByReason(error, context)) return std::move(*wire);
  if (error.reason == ErrorReason::kChildRowsLeft ||
      error.reason == ErrorReason::kParentRowMissing) {
    return DescribeForeignKey(error, context);
  }
  for (const Words& words : kWords) {
    if (words.code == error.code) return Say(words, error, context);
  }
  // Codes that functions of users make up have no row.
  const Number* const row = FindNumber(error.code);
  WireError wire{.number = row == nullptr ? uint16_t{1644} : row->number,
                 .sqlstate = row == nullptr ? SqlState(error.code) : row->sqlstate,
                 .message = error.message};
  if (wire.sqlstate == "2F005") wire.number = 1321;  // A function has ended without RETURN.
  const bool is_stored = error.code == ErrorCode::kCharacterNotInRepertoire &&
                         std::ranges::count(kWrites, FirstWord(context.statement)) != 0;
  if (is_stored) return {1366, "HY000", "Incorrect string value: " + error.message};
  if (error.code == ErrorCode::kSyntaxError && error.position > 0) {
    wire.message = fmt::format(
        "You have an error in your SQL syntax; check the manual that corresponds to your MySQL "
        "server version for the right syntax to use near {}",
        NearText(context.statement, error.position));
  } else if (error.code == ErrorCode::kUniqueViolation) {
    wire.message = DuplicateEntry(error);
  }
  return wire;
}

WireError DescribeNotice(const ErrorInfo& notice) {
  if (const uint16_t number = psm::SignaledNumber(notice); number != 0) {
    return {number, "01000", notice.message};
  }
  // IF EXISTS and IF NOT EXISTS turn errors into notices, which keep their reasons.
  return DescribeByReason(notice, {}).value_or(WireError{1105, "HY000", notice.message});
}

WireError AccessDenied(std::string_view account, bool has_password) {
  return {.number = 1045,
          .sqlstate = "28000",
          .message = fmt::format("Access denied for user {} (using password: {})", account,
                                 has_password ? "YES" : "NO")};
}

}  // namespace helios::sql::mysql
