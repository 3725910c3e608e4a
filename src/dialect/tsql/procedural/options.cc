// SET of options.
#include <algorithm>

#include "common/base/ascii.h"
#include "dialect/tsql/parser/readers.h"

namespace helios::sql::dialect::tsql {

namespace {

using Option = OptionStep::Option;

bool ReadOnOrOff(Parser& parser) {
  if (parser.Take(Word::kOn)) return true;
  parser.Expect("off");
  return false;
}

int64_t ReadIsolationLevel(Parser& parser) {
  parser.Expect(Word::kIsolation, Word::kLevel);
  if (parser.Take(Word::kRead, Word::kUncommitted)) return 1;
  if (parser.Take(Word::kRead, Word::kCommitted)) return 2;
  if (parser.Take(Word::kRepeatable, Word::kRead)) return 3;
  if (parser.Take(Word::kSerializable)) return 4;
  parser.Expect(Word::kSnapshot);
  return 5;
}

void AddSwitch(Parser& parser, const std::string& name, bool is_on, int location,
               std::vector<OptionStep>* steps) {
  constexpr std::pair<std::string_view, Option> kSwitches[] = {
      {"nocount", Option::kNoCount},
      {"xact_abort", Option::kAbortsTransaction},
      {"implicit_transactions", Option::kImplicitTransactions},
      {"ansi_defaults", Option::kImplicitTransactions},
      {"fmtonly", Option::kFormatOnly},
      {"cursor_close_on_commit", Option::kClosesCursors},
  };
  constexpr std::string_view kAlwaysOn[] = {"ansi_nulls",        "ansi_padding",
                                            "ansi_warnings",     "ansi_null_dflt_on",
                                            "quoted_identifier", "concat_null_yields_null"};
  constexpr std::string_view kAlwaysOff[] = {
      "numeric_roundabort", "arithignore",   "ansi_null_dflt_off", "noexec",         "parseonly",
      "showplan_all",       "showplan_text", "showplan_xml",       "no_browsetable", "forceplan"};
  const auto* const known =
      std::ranges::find(kSwitches, name, &std::pair<std::string_view, Option>::first);
  if (known != std::end(kSwitches) && (is_on || name != "ansi_defaults")) {
    steps->push_back({known->second, is_on});
    return;
  }
  // While ANSI_WARNINGS is on, both values mean the same in SQL Server too.
  if (name == "arithabort") return;
  const std::span<const std::string_view> as_it_is =
      is_on ? std::span<const std::string_view>(kAlwaysOn) : kAlwaysOff;
  if (std::ranges::find(as_it_is, name) != as_it_is.end()) return;
  parser.Refuse(fmt::format("SET {} {}", AsciiUpper(name), is_on ? "ON" : "OFF"), location);
}

// One of the values has to follow.
void ExpectSetting(Parser& parser, std::string_view what,
                   std::initializer_list<std::string_view> values) {
  const int location = parser.location();
  const std::string value =
      AsciiLower(parser.Is(TokenKind::kWord) ? parser.token().text : parser.token().value);
  parser.Advance();
  if (std::ranges::find(values, value) != values.end()) return;
  parser.Refuse(fmt::format("SET {} {}", what, value), location);
}

}  // namespace

std::vector<OptionStep> ReadOptions(Parser& parser) {
  const int location = parser.location();
  if (parser.Take(Word::kTransaction) || parser.Take("tran")) {
    return {{Option::kIsolation, ReadIsolationLevel(parser)}};
  }
  if (parser.Take("lock_timeout")) return {{Option::kLockTimeout, ReadSignedNumber(parser)}};
  if (parser.Take("textsize")) return {{Option::kTextSize, ReadSignedNumber(parser)}};
  if (parser.Take("rowcount")) {
    if (!parser.Is(TokenKind::kInteger)) parser.Refuse("SET ROWCOUNT without a number", location);
    return {{Option::kRowLimit, parser.ReadWholeNumber()}};
  }
  if (parser.Take("datefirst")) {
    const int64_t day = parser.ReadWholeNumber();
    if (day < 1 || day > 7) FailWith(parser, 2742, "SET DATEFIRST is out of range.", location);
    return {{Option::kDateFirst, day}};
  }
  if (parser.Take("identity_insert")) {
    ast::RelationName table = ReadTableName(parser);
    return {{Option::kIdentityInsert, ReadOnOrOff(parser), std::move(table)}};
  }
  std::vector<OptionStep> steps;
  if (parser.Take("language")) {
    ExpectSetting(parser, "LANGUAGE", {"us_english", "english"});
  } else if (parser.Take("dateformat")) {
    // Both read a year of four digits wherever it stands, and the month before the day.
    ExpectSetting(parser, "DATEFORMAT", {"mdy", "ymd"});
  } else {
    ast::NameList names;
    ReadList(parser, [&] { names.push_back(ReadLowerWord(parser)); });
    if (!parser.Is(Word::kOn) && !parser.Is("off")) {
      parser.Refuse(fmt::format("SET {}", AsciiUpper(names[0])), location);
    }
    const bool is_on = ReadOnOrOff(parser);
    for (const std::string& name : names) AddSwitch(parser, name, is_on, location, &steps);
  }
  return steps;
}

}  // namespace helios::sql::dialect::tsql
