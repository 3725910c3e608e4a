#include "dialect/mysql/errors/errors.h"

#include <algorithm>
#include <array>
#include <charconv>
#include <optional>
#include <span>

#include "common/base/ascii.h"
#include "common/base/sqlstate.h"
#include "dialect/mysql/parser/statement_text.h"
#include "dialect/mysql/procedural/program.h"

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
  ErrorCode code;
  std::string_view message;
  uint16_t number;
  std::string_view sqlstate;
  std::string_view words;
};
constexpr Words kWords[] = {
#define HELIOS_MYSQL_WORDS(code, message, number, sqlstate, words) \
  {ErrorCode::code, message, number, sqlstate, words},
#include "dialect/mysql/errors/error_words.def"
#undef HELIOS_MYSQL_WORDS
};

constexpr uint16_t kNoSuchTable = 1146;
constexpr std::string_view kWrites[] = {"INSERT", "REPLACE", "UPDATE"};
constexpr size_t kTextsMax = 3;
using Texts = std::array<std::string_view, kTextsMax>;

// The texts that the stars of `pattern` stand for, each as short as can be. None: it does not fit.
std::optional<Texts> Match(std::string_view pattern, std::string_view message) {
  Texts texts;
  size_t star = pattern.find('*');
  if (star == std::string_view::npos) {
    return pattern == message ? std::optional(texts) : std::nullopt;
  }
  if (!message.starts_with(pattern.substr(0, star))) return std::nullopt;
  message.remove_prefix(star);
  for (size_t count = 0; star != std::string_view::npos; ++count) {
    pattern.remove_prefix(star + 1);
    star = pattern.find('*');
    const std::string_view behind = pattern.substr(0, star);
    const bool is_last = star == std::string_view::npos;
    if (is_last && !message.ends_with(behind)) return std::nullopt;
    const size_t end = is_last ? message.size() - behind.size() : message.find(behind);
    if (end == std::string_view::npos) return std::nullopt;
    if (count < kTextsMax) texts[count] = message.substr(0, end);
    message.remove_prefix(end + behind.size());
  }
  return texts;
}

std::string InDatabase(std::string_view name, std::string_view database) {
  const bool is_qualified = name.find('.') != std::string_view::npos;
  return is_qualified || database.empty() ? std::string(name)
                                          : fmt::format("{}.{}", database, name);
}

std::string FillIn(std::string_view words, const Texts& texts, const ErrorInfo& error,
                   const ErrorContext& context) {
  std::string out;
  while (true) {
    const size_t dollar = words.find('$');
    out.append(words.substr(0, dollar));
    if (dollar == std::string_view::npos) return out;
    const char letter = words[dollar + 1];
    words.remove_prefix(dollar + 2);
    switch (letter) {
      case 'T':
        out += InDatabase(texts[0], context.database);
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
        out += texts[static_cast<size_t>(letter - '1')];
        break;
    }
  }
}

// The parts of "Key (a, b)=(1, x) already exists.".
struct KeyDetail {
  std::string_view columns;
  std::string_view values;
};
KeyDetail ReadKey(std::string_view detail) {
  constexpr std::string_view kBegin = "Key (";
  constexpr std::string_view kMiddle = ")=(";
  const size_t middle = detail.find(kMiddle);
  const size_t end = detail.rfind(") ");
  if (!detail.starts_with(kBegin) || middle == std::string_view::npos ||
      end == std::string_view::npos || end < middle + kMiddle.size()) {
    return {};
  }
  const size_t values = middle + kMiddle.size();
  return {detail.substr(kBegin.size(), middle - kBegin.size()),
          detail.substr(values, end - values)};
}

std::string Replaced(std::string_view text, std::string_view what, std::string_view with) {
  std::string out;
  while (true) {
    const size_t at = text.find(what);
    out.append(text.substr(0, at));
    if (at == std::string_view::npos) return out;
    out.append(with);
    text.remove_prefix(at + what.size());
  }
}

std::string DuplicateEntry(const ErrorInfo& error) {
  const std::string_view constraint = error.constraint;
  const std::string_view key = constraint.ends_with("_pkey") ? "PRIMARY" : constraint;
  return fmt::format("Duplicate entry '{}' for key '{}'",
                     Replaced(ReadKey(error.detail).values, ", ", "-"),
                     InDatabase(key, error.table));
}

std::string Quoted(std::string_view names) {
  return fmt::format("`{}`", Replaced(names, ", ", "`, `"));
}

// 1452: the row's parent is missing. 1451: children are left.
void DescribeForeignKey(const ErrorInfo& error, const ErrorContext& context, WireError* wire) {
  const std::string database =
      Quoted(error.schema.empty() ? context.database : std::string_view(error.schema));
  const std::string columns = Quoted(ReadKey(error.detail).columns);
  if (const auto texts = Match(
          "update or delete on table \"*\" violates foreign key constraint \"*\" on table \"*\"",
          error.message)) {
    const auto& [parent, constraint, child] = *texts;
    wire->number = 1451;
    wire->message = fmt::format(
        "Cannot delete or update a parent row: a foreign key constraint fails ({}.{}, CONSTRAINT "
        "{} FOREIGN KEY REFERENCES {} ({}))",
        database, Quoted(child), Quoted(constraint), Quoted(parent), columns);
    return;
  }
  const auto texts =
      Match("insert or update on table \"*\" violates foreign key constraint \"*\"", error.message);
  const auto parent = Match("* is not present in table \"*\".", error.detail);
  if (!texts.has_value() || !parent.has_value()) return;
  wire->message = fmt::format(
      "Cannot add or update a child row: a foreign key constraint fails ({}.{}, CONSTRAINT {} "
      "FOREIGN KEY ({}) REFERENCES {})",
      database, Quoted((*texts)[0]), Quoted((*texts)[1]), columns, Quoted((*parent)[1]));
}

}  // namespace

WireError DescribeError(const ErrorInfo& error, const ErrorContext& context) {
  if (const uint16_t number = psm::SignaledNumber(error); number != 0) {
    return {number, SqlState(error.code), error.message};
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
  for (const Words& words : kWords) {
    if (words.code != error.code) continue;
    const auto texts = Match(words.message, error.message);
    if (!texts.has_value()) continue;
    wire.number = words.number;
    wire.sqlstate = words.sqlstate;
    if (!words.words.empty()) wire.message = FillIn(words.words, *texts, error, context);
    if (wire.number == kNoSuchTable && context.database.empty() && !context.account.empty() &&
        texts->front().find('.') == std::string_view::npos) {
      return {.number = 1046, .sqlstate = "3D000", .message = "No database selected"};
    }
    return wire;
  }
  if (error.code == ErrorCode::kSyntaxError && error.position > 0) {
    wire.message = fmt::format(
        "You have an error in your SQL syntax; check the manual that corresponds to your MySQL "
        "server version for the right syntax to use near {}",
        NearText(context.statement, error.position));
  } else if (error.code == ErrorCode::kUniqueViolation) {
    wire.message = DuplicateEntry(error);
  } else if (error.code == ErrorCode::kForeignKeyViolation) {
    DescribeForeignKey(error, context, &wire);
  }
  return wire;
}

WireError DescribeNotice(const ErrorInfo& notice) {
  if (const uint16_t number = psm::SignaledNumber(notice); number != 0) {
    return {number, "01000", notice.message};
  }
  if (notice.message == kNoData) return {1329, "02000", notice.message};
  // IF EXISTS and IF NOT EXISTS turn errors into notices.
  constexpr std::string_view kSkipping = ", skipping";
  ErrorInfo error;
  error.message = notice.message;
  if (notice.message.ends_with(kSkipping)) {
    error.message.resize(error.message.size() - kSkipping.size());
    for (const Words& words : kWords) {
      const auto texts = words.message == "*" ? std::nullopt : Match(words.message, error.message);
      if (!texts.has_value()) continue;
      return {words.number, words.sqlstate, FillIn(words.words, *texts, error, {})};
    }
  }
  if (notice.message == "Trigger does not exist") return {1360, "HY000", notice.message};
  return {1105, "HY000", notice.message};
}

WireError AccessDenied(std::string_view account, bool has_password) {
  return {.number = 1045,
          .sqlstate = "28000",
          .message = fmt::format("Access denied for user {} (using password: {})", account,
                                 has_password ? "YES" : "NO")};
}

}  // namespace helios::sql::mysql
