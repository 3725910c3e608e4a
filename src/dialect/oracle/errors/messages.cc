#include "dialect/oracle/errors/messages.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

#include "common/base/error_reasons.h"
#include "dialect/oracle/errors/error_numbers.h"
#include "dialect/oracle/errors/errors.h"
#include "query/sql/lexer/lexer.h"

namespace helios::oracle {
namespace {

using sql::dialect::SwapCase;
using sql::dialect::oracle::KnownError;

struct Wording {
  int32_t number = 0;
  std::string text;
};

// `written` may be qualified, and a function's has the types of its arguments.
Wording InvalidIdentifier(std::string_view written) {
  std::string name = SwapCase(written.substr(0, written.find('(')));
  if (name.starts_with("PG_ORACLE.")) name.erase(0, name.find('.') + 1);
  if (const size_t dot = name.find('.'); dot != std::string::npos) name.replace(dot, 1, "\".\"");
  return {904, fmt::format(R"("{}": invalid identifier)", name)};
}

// Where the code of an error says too little.
std::optional<Wording> WordingOfReason(const ErrorInfo& info) {
  using enum ErrorReason;
  switch (info.reason) {
    case kDuplicateKeyInNewIndex:
      return Wording{1452, "cannot CREATE UNIQUE INDEX; duplicate keys found"};
    case kNullInExistingRow:
      return Wording{2296, "cannot enable NOT NULL - null values found"};
    case kUnknownColumn:
    case kUnknownColumnOfTable:
    case kTableNotInFrom:
      return Wording{904, fmt::format(R"("{}": invalid identifier)", SwapCase(info.subject(0)))};
    case kUnknownQualifiedColumn:
      return InvalidIdentifier(fmt::format("{}.{}", info.subject(0), info.subject(1)));
    case kUnknownFunction:
      return InvalidIdentifier(info.subject(0));
    case kUnknownOperator:
      return Wording{932, "inconsistent datatypes"};
    case kNoSequenceToDrop:
      return Wording{2289, "sequence does not exist"};
    case kUnknownIndex:
      return Wording{1418, "specified index does not exist"};
    case kUnknownConstraint:
      return Wording{2443, "Cannot drop constraint - nonexistent constraint"};
    case kUnknownType:
      return Wording{902, "invalid datatype"};
    case kDuplicateColumn:
      return Wording{1430, "column being added already exists in table"};
    case kTooManyValues:
      return Wording{913, "too many values"};
    case kTooFewValues:
      return Wording{947, "not enough values"};
    default:
      return std::nullopt;
  }
}

// The words for a violated constraint have names in them.
std::optional<Wording> WordingOfViolation(const ErrorInfo& info) {
  const std::string constraint = SwapCase(info.schema) + "." + SwapCase(info.constraint);
  const bool is_of_parent = info.reason == ErrorReason::kChildRowsLeft;
  switch (info.code) {
    case ErrorCode::kUniqueViolation:
      return Wording{1, fmt::format("unique constraint ({}) violated", constraint)};
    case ErrorCode::kForeignKeyViolation:
      return Wording{is_of_parent ? 2292 : 2291,
                     fmt::format("integrity constraint ({}) violated - {}", constraint,
                                 is_of_parent ? "child record found" : "parent key not found")};
    case ErrorCode::kCheckViolation:
      if (info.reason != ErrorReason::kCheckFailed && !info.constraint.empty()) {
        return Wording{2293,
                       fmt::format("cannot validate ({}) - check constraint violated", constraint)};
      }
      return Wording{2290, fmt::format("check constraint ({}) violated", constraint)};
    case ErrorCode::kNotNullViolation:
      return Wording{
          1400, fmt::format(R"(cannot insert NULL into ("{}"."{}"."{}"))", SwapCase(info.schema),
                            SwapCase(info.table), SwapCase(info.column))};
    default:
      return std::nullopt;
  }
}

Wording WordingOf(const ErrorInfo& info) {
  if (std::optional<Wording> special = WordingOfReason(info)) return std::move(*special);
  if (std::optional<Wording> special = WordingOfViolation(info)) return std::move(*special);
  const auto* const known = std::ranges::find(sql::dialect::oracle::kKnownErrors,
                                              SqlState(info.code), &KnownError::sqlstate);
  if (known == std::end(sql::dialect::oracle::kKnownErrors)) {
    return {sql::dialect::oracle::kOtherError, info.message};
  }
  // Programs compare the words of these. In all others the engine's words tell what is meant.
  constexpr int32_t kBare[] = {18,   54,   60,   942,  955,  1013, 1017,
                               1403, 1422, 1427, 1476, 1722, 6592, 8177};
  if (std::ranges::count(kBare, known->number) > 0)
    return {known->number, std::string(known->text)};
  return {known->number, fmt::format("{}: {}", known->text, info.message)};
}

}  // namespace

Message MessageOf(const Status& error) {
  const ErrorInfo& info = error.info();
  Message message{.number = sql::dialect::oracle::NumberOf(error),
                  .text = info.message,
                  .offset = std::max(info.position - 1, 0)};
  if (message.number == 0) {
    const Wording wording = WordingOf(info);
    message.number = wording.number;
    message.text = fmt::format("ORA-{:05}: {}", wording.number, wording.text);
  }
  // The lines that this module has added to the context.
  for (std::string_view rest = info.context; !rest.empty();) {
    const std::string_view line = rest.substr(0, rest.find('\n'));
    if (line.starts_with("ORA-")) message.text.append("\n").append(line);
    rest.remove_prefix(std::min(line.size() + 1, rest.size()));
  }
  return message;
}

}  // namespace helios::oracle
