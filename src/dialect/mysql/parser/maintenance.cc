// LOAD DATA, CALL, and statements that take care of tables and of the server.
#include "query/sql/ast/maintenance.h"

#include "common/base/ascii.h"
#include "dialect/common/parser/server_query.h"
#include "dialect/mysql/parser/definitions.h"
#include "dialect/mysql/parser/readers.h"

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
  copy->options.push_back(MakeOption("ends fields", "true"));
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

namespace {

ast::StatementPtr MakeAnalyze(const ast::RelationName& table) {
  auto analyze = Make<ast::VacuumStatement>(table.location);
  analyze->analyze_only = true;
  analyze->targets.push_back({table});
  return analyze;
}

// max(length(ROW(t.*)::text)) reads all columns of all rows.
ast::StatementPtr MakeFullRead(const ast::RelationName& table) {
  auto query = dialect::MakeSelectAll(table);
  ast::ExprPtr& value = query->targets[0].expr;
  ast::As<ast::ColumnRef>(*value).names = {table.name};
  auto row = Make<ast::Row>(-1);
  row->explicit_row = true;
  row->fields.push_back(std::move(value));
  value = dialect::MakeCast(std::move(row), "text", -1);
  for (const char* name : {"length", "max"})
    value = MakeCall({"pg_catalog", name}, -1, std::move(value));
  auto perform = Make<ast::PerformStatement>(table.location);
  perform->query = std::move(query);
  return perform;
}

}  // namespace

// ANALYZE and OPTIMIZE tell the optimizer what is in the tables. CHECK and REPAIR read all rows,
// which verifies their checksums. Each table gets a line in the result.
ast::StatementPtr ReadAnalyze(Parser& parser) {
  const int location = parser.location();
  const std::string operation = AsciiLower(parser.token().text);
  const bool analyzes = parser.Is(Word::kAnalyze) || parser.Is(Word::kOptimize);
  parser.Advance();
  if (!parser.Take(Word::kLocal)) parser.Take(Word::kNoWriteToBinlog);
  if (!parser.Take(Word::kTable)) parser.Expect(Word::kTables);
  auto series = Make<ast::SeriesStatement>(location);
  series->commits = true;
  std::string lines;
  dialect::QueryValues values;
  dialect::ReadList(parser, [&] {
    const ast::RelationName name = parser.ReadRelation();
    series->parts.push_back(analyzes ? MakeAnalyze(name) : MakeFullRead(name));
    lines += fmt::format("{}({} || '.' || {})", lines.empty() ? "" : ", ",
                         name.schema.empty() ? "current_schema()" : values.Add(name.schema),
                         values.Add(name.name));
  });
  series->main = series->parts.size();
  series->parts.push_back(MakeServerQuery(
      parser,
      fmt::format(R"(SELECT *, '{}' AS "Op", 'status' AS "Msg_type", 'OK' AS "Msg_text")"
                  R"( FROM (VALUES {}) AS tables("Table"))",
                  operation, lines),
      values, nullptr, location));
  return series;
}

// FLUSH PRIVILEGES, TABLES and LOGS: nothing is kept that they could refresh.
ast::StatementPtr ReadFlush(Parser& parser) {
  const int location = parser.location();
  parser.Expect(Word::kFlush);
  if (!parser.Take(Word::kLocal)) parser.Take(Word::kNoWriteToBinlog);
  if (parser.Take(Word::kTables) || parser.Take(Word::kTable)) {
    if (parser.IsName()) dialect::ReadList(parser, [&parser] { parser.ReadRelation(); });
  } else if (!parser.Take(Word::kPrivileges)) {
    parser.Take(Word::kBinary);
    if (!parser.Take("logs")) parser.Refuse("this FLUSH");
  }
  if (parser.Is(Word::kWith)) parser.Refuse("FLUSH TABLES WITH READ LOCK");
  return MakePerform(dialect::MakeNull(location));
}

}  // namespace helios::sql::mysql
