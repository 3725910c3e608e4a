// What follows the parenthesis of CREATE TABLE: ENGINE = InnoDB DEFAULT CHARSET = utf8mb4.
#include "common/base/ascii.h"
#include "common/catalog/field_options.h"
#include "dialect/mysql/parser/definitions.h"

namespace helios::sql::mysql {

namespace {

// How InnoDB lays out its files. It has no bearing on what a table holds.
constexpr Word kOfFiles[] = {
    Word::kRowFormat,       Word::kKeyBlockSize,    Word::kAvgRowLength,     Word::kMaxRows,
    Word::kMinRows,         Word::kChecksum,        Word::kDelayKeyWrite,    Word::kPackKeys,
    Word::kStatsAutoRecalc, Word::kStatsPersistent, Word::kStatsSamplePages, Word::kCompression,
};

void ReadEngine(Parser& parser, Definition* definition) {
  parser.Take(Word::kEquals);
  const std::string engine = parser.ReadText();
  if (EqualsIgnoringCase(engine, "InnoDB")) return;
  definition->Warn("ENGINE " + engine + " is read as InnoDB");
}

// A number, a word or a text.
void SkipValue(Parser& parser) {
  parser.Take(Word::kEquals);
  if (parser.Is(TokenKind::kInteger)) {
    parser.Advance();
  } else if (!parser.Take(Word::kDefault)) {
    parser.ReadText();
  }
}

bool ReadOption(Parser& parser, Definition* definition) {
  const int location = parser.location();
  const bool has_default = parser.Take(Word::kDefault);
  if (ReadDefaultCollation(parser, &definition->collation)) return true;
  if (has_default) {
    parser.Fail();
  } else if (parser.Take(Word::kEngine)) {
    ReadEngine(parser, definition);
  } else if (parser.Take(Word::kAutoIncrement)) {
    parser.Take(Word::kEquals);
    definition->next_number = parser.ReadWholeNumber();
  } else if (parser.Take(Word::kComment)) {
    parser.Take(Word::kEquals);
    ast::NameList names = {definition->table().name};
    if (!definition->table().schema.empty()) {
      names.insert(names.begin(), definition->table().schema);
    }
    definition->AddAfter(
        MakeComment(ast::ObjectType::kTable, std::move(names), parser.ReadText(), location));
  } else if (std::ranges::find(kOfFiles, parser.token().word) != std::end(kOfFiles)) {
    parser.Advance();
    SkipValue(parser);
  } else {
    return false;
  }
  return true;
}

}  // namespace

void ReadTableOptions(Parser& parser, Definition* definition) {
  while (ReadOption(parser, definition)) {
    // Options may have commas between them. In ALTER TABLE something else may follow one.
    const bool goes_on = parser.Is(Word::kComma) && !definition->is_alter;
    if (goes_on) parser.Advance();
  }
}

void SkipAlgorithm(Parser& parser) {
  while (parser.Take(Word::kAlgorithm) || parser.Take(Word::kLock)) SkipValue(parser);
}

bool ReadDefaultCollation(Parser& parser, std::string* collation) {
  const bool is_collation = parser.Take(Word::kCollate);
  if (!is_collation && !parser.Take(Word::kCharset) && !parser.Take(Word::kCharacter, Word::kSet)) {
    return false;
  }
  parser.Take(Word::kEquals);
  const std::string name = ReadCharsetName(parser);
  // All texts are UTF-8, so a character set only chooses the collation.
  if (is_collation) {
    *collation = CollationOf(name).back();
  } else if (collation->empty()) {
    *collation = DefaultCollationOf(name).back();
  }
  return true;
}

ast::Option MakeCollationOption(const std::string& collation) {
  return dialect::MakeOption(catalog::kDefaultCollationOption,
                             collation == kDefaultCollation ? "" : collation);
}

std::vector<ast::Option> MakeTableOptions(const Definition& definition) {
  std::vector<ast::Option> options = {dialect::MakeOption(catalog::kRangeLocksOption, "on")};
  if (!definition.collation.empty()) options.push_back(MakeCollationOption(definition.collation));
  return options;
}

}  // namespace helios::sql::mysql
