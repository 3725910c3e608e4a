// LOAD DATA, CALL, and statements that take care of tables and of the server.
#include "sql/ast/maintenance.h"

#include "base/ascii.h"
#include "sql/dialect/mysql/readers.h"

namespace helios::sql::mysql {

using dialect::MakeCall;
using dialect::MakeText;

namespace {

ast::Option MakeOption(const char* name, std::string value) {
  ast::Option option;
  option.name = name;
  option.value_kind = ast::OptionValueKind::kString;
  option.text = std::move(value);
  return option;
}

// How LOAD DATA finds fields: FIELDS TERMINATED BY ',' OPTIONALLY ENCLOSED BY '"' ESCAPED BY '\\'
struct FileFormat {
  std::string delimiter = "\t", quote, escape = "\\";
};

void ReadFields(Parser& parser, FileFormat* format) {
  if (!parser.Take(Word::kFields) && !parser.Take(Word::kColumns)) return;
  while (true) {
    if (parser.Take(Word::kTerminated)) {
      parser.Expect(Word::kBy);
      format->delimiter = parser.ReadText();
    } else if (parser.Take(Word::kEscaped)) {
      parser.Expect(Word::kBy);
      format->escape = parser.ReadText();
    } else if (parser.Take(Word::kOptionally) || parser.Is(Word::kEnclosed)) {
      parser.Expect(Word::kEnclosed);
      parser.Expect(Word::kBy);
      format->quote = parser.ReadText();
    } else {
      return;
    }
  }
}

void ReadLines(Parser& parser) {
  if (!parser.Take(Word::kLines)) return;
  if (parser.Is(Word::kStarting)) parser.Refuse("LINES STARTING BY");
  if (!parser.Take(Word::kTerminated)) return;
  parser.Expect(Word::kBy);
  const int location = parser.location();
  const std::string end = parser.ReadText();
  if (end != "\n" && end != "\r\n" && end != "\r") parser.Refuse("this end of lines", location);
}

// Without quotes it is PostgreSQL's text format, with them its CSV.
void SetFormat(Parser& parser, const FileFormat& format, int location, ast::CopyStatement* copy) {
  const bool is_csv = !format.quote.empty() || format.escape != "\\";
  copy->options.push_back(MakeOption("format", is_csv ? "csv" : "text"));
  copy->options.push_back(MakeOption("delimiter", format.delimiter));
  copy->options.push_back(MakeOption("null", "\\N"));
  if (!is_csv) return;
  const std::string quote = format.quote.empty() ? "\"" : format.quote;
  copy->options.push_back(MakeOption("quote", quote));
  copy->options.push_back(MakeOption("escape", format.escape.empty() ? quote : format.escape));
  if (format.delimiter.size() != 1) parser.Refuse("this delimiter", location);
}

ast::NameList ReadLoadColumns(Parser& parser) {
  ast::NameList columns;
  if (!parser.Is(Word::kLeftParen)) return columns;
  dialect::ReadListInParentheses(parser, [&] {
    if (parser.Is(TokenKind::kVariable)) parser.Refuse("a variable in place of a column");
    columns.push_back(parser.ReadName());
  });
  return columns;
}

}  // namespace

ast::StatementPtr ReadLoad(Parser& parser) {
  auto copy = Make<ast::CopyStatement>(parser.location());
  copy->from = true;
  parser.Expect(Word::kLoad);
  parser.Expect(Word::kData);
  if (!parser.Take(Word::kLowPriority)) parser.Take(Word::kConcurrent);
  const bool is_local = parser.Take(Word::kLocal);
  parser.Expect(Word::kInfile);
  std::string file = parser.ReadText();
  if (!is_local) copy->file = std::move(file);  // Else the protocol has the client send it.
  if (parser.Is(Word::kReplace) || parser.Is(Word::kIgnore)) {
    parser.Refuse("LOAD DATA with REPLACE or IGNORE");
  }
  parser.Expect(Word::kInto, Word::kTable);
  copy->relation = std::make_unique<ast::RelationName>(parser.ReadRelation());
  if (parser.Take(Word::kCharacter, Word::kSet) || parser.Take(Word::kCharset)) {
    const int location = parser.location();
    if (!AsciiLower(parser.ReadText()).starts_with("utf8")) {
      parser.Refuse("a file in this character set", location);
    }
  }
  const int location = parser.location();
  FileFormat format;
  ReadFields(parser, &format);
  ReadLines(parser);
  if (parser.Take(Word::kIgnore)) {
    const int count_location = parser.location();
    const int64_t count = parser.ReadWholeNumber();
    if (!parser.Take(Word::kLines)) parser.Expect(Word::kRows);
    if (count > 1) parser.Refuse("IGNORE of several lines", count_location);
    if (count == 1) copy->options.push_back(MakeOption("header", "true"));
  }
  SetFormat(parser, format, location, copy.get());
  copy->columns = ReadLoadColumns(parser);
  if (parser.Is(Word::kSet)) parser.Refuse("LOAD DATA with SET");
  return copy;
}

ast::StatementPtr ReadCallStatement(Parser& parser) {
  auto statement = Make<ast::CallStatement>(parser.location());
  parser.Expect(Word::kCall);
  const int location = parser.location();
  ast::NameList name = parser.ReadNames();
  if (parser.Take(Word::kLeftParen)) {
    statement->call = dialect::ReadCall(parser, std::move(name), location);
  } else {
    statement->call = MakeCall(std::move(name), location);
  }
  return statement;
}

// ANALYZE TABLE t: the optimizer learns what is in it.
ast::StatementPtr ReadAnalyze(Parser& parser) {
  auto analyze = Make<ast::VacuumStatement>(parser.location());
  analyze->analyze_only = true;
  parser.Expect(Word::kAnalyze);
  if (!parser.Take(Word::kLocal)) parser.Take(Word::kNoWriteToBinlog);
  if (!parser.Take(Word::kTable)) parser.Expect(Word::kTables);
  dialect::ReadList(parser,
                    [&] { analyze->targets.emplace_back().relation = parser.ReadRelation(); });
  return analyze;
}

// FLUSH PRIVILEGES and TABLES: nothing is kept that they could refresh.
ast::StatementPtr ReadFlush(Parser& parser) {
  const int location = parser.location();
  parser.Expect(Word::kFlush);
  if (!parser.Take(Word::kPrivileges) && !parser.Take(Word::kTables)) {
    parser.Refuse("this FLUSH");
  }
  if (parser.Is(Word::kWith)) parser.Refuse("FLUSH TABLES WITH READ LOCK");
  return MakePerform(dialect::MakeNull(location));
}

// Dumps lock the tables that they fill. Here a statement locks what it needs.
ast::StatementPtr ReadLock(Parser& parser) {
  const int location = parser.location();
  parser.Expect(Word::kLock);
  if (!parser.Take(Word::kTables)) parser.Expect(Word::kTable);
  dialect::ReadList(parser, [&] {
    parser.ReadRelation();
    if (parser.Take(Word::kAs) || parser.IsName()) parser.ReadName();
    if (parser.Take(Word::kRead)) {
      parser.Take(Word::kLocal);
    } else {
      parser.Take(Word::kLowPriority);
      parser.Expect(Word::kWrite);
    }
  });
  return MakePerform(MakeCall({kSchema, "warn"}, location,
                              MakeText("LOCK TABLES keeps no other session out", location)));
}

ast::StatementPtr ReadUnlock(Parser& parser) {
  const int location = parser.location();
  parser.Expect(Word::kUnlock);
  if (!parser.Take(Word::kTables)) parser.Expect(Word::kTable);
  return MakePerform(dialect::MakeNull(location));
}

}  // namespace helios::sql::mysql
