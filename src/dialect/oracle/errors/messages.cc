#include "dialect/oracle/errors/messages.h"

#include <fmt/format.h>

#include <algorithm>
#include <optional>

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

// The name that a message of the engine is about, as Oracle's clients know it.
std::string NameIn(std::string_view message) {
  message = message.substr(0, std::min(message.find(" of relation"), message.find('(')));
  const size_t open = message.find('"');
  if (open != std::string_view::npos) {
    return SwapCase(message.substr(open + 1, message.find('"', open + 1) - open - 1));
  }
  message.remove_prefix(message.find(' ') + 1);
  std::string name = SwapCase(message.substr(0, message.find(' ')));
  if (name.starts_with("PG_ORACLE.")) name.erase(0, name.find('.') + 1);
  if (const size_t dot = name.find('.'); dot != std::string::npos) name.replace(dot, 1, "\".\"");
  return name;
}

// Where the code of an error says too little, or the words have names in them.
std::optional<Wording> SpecialWording(const ErrorInfo& info) {
  using enum ErrorCode;
  const std::string_view message = info.message;
  const std::string constraint = SwapCase(info.schema) + "." + SwapCase(info.constraint);
  const auto is = [&](ErrorCode code, std::string_view part = "") {
    return info.code == code && message.contains(part);
  };
  if (is(kUniqueViolation, "could not create")) {
    return Wording{1452, "cannot CREATE UNIQUE INDEX; duplicate keys found"};
  }
  if (is(kUniqueViolation)) {
    return Wording{1, fmt::format("unique constraint ({}) violated", constraint)};
  }
  if (is(kForeignKeyViolation)) {
    const bool is_of_parent = message.starts_with("update or delete");
    return Wording{is_of_parent ? 2292 : 2291,
                   fmt::format("integrity constraint ({}) violated - {}", constraint,
                               is_of_parent ? "child record found" : "parent key not found")};
  }
  if (is(kCheckViolation)) {
    return Wording{2290, fmt::format("check constraint ({}) violated", constraint)};
  }
  if (is(kNotNullViolation, "contains null")) {
    return Wording{2296, "cannot enable NOT NULL - null values found"};
  }
  if (is(kNotNullViolation)) {
    return Wording{1400,
                   fmt::format(R"(cannot insert NULL into ("{}"."{}"."{}"))", SwapCase(info.schema),
                               SwapCase(info.table), SwapCase(info.column))};
  }
  if (is(kUndefinedColumn) || is(kUndefinedTable, "missing FROM-clause") ||
      (is(kUndefinedFunction) && message.starts_with("function"))) {
    return Wording{904, fmt::format(R"("{}": invalid identifier)", NameIn(message))};
  }
  if (is(kUndefinedFunction, "operator")) return Wording{932, "inconsistent datatypes"};
  if (is(kUndefinedTable) && message.starts_with("sequence")) {
    return Wording{2289, "sequence does not exist"};
  }
  if (is(kUndefinedObject) && message.starts_with("index")) {
    return Wording{1418, "specified index does not exist"};
  }
  if (is(kUndefinedObject) && message.starts_with("constraint")) {
    return Wording{2443, "Cannot drop constraint - nonexistent constraint"};
  }
  if (is(kUndefinedObject) && message.starts_with("type")) return Wording{902, "invalid datatype"};
  if (is(kDuplicateColumn, "already exists")) {
    return Wording{1430, "column being added already exists in table"};
  }
  if (is(kSyntaxError, "more expressions than")) return Wording{913, "too many values"};
  if (is(kSyntaxError, "more target columns")) return Wording{947, "not enough values"};
  return std::nullopt;
}

Wording WordingOf(const ErrorInfo& info) {
  if (std::optional<Wording> special = SpecialWording(info)) return std::move(*special);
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
