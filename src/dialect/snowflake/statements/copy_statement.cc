#include "dialect/snowflake/statements/copy_statement.h"

#include "common/base/ascii.h"
#include "common/types/io.h"
#include "dialect/snowflake/statements/locations.h"

namespace helios::protocol::snowflake {
namespace {

// Behind the parenthesis: SELECT list FROM @stage [alias] )
void ReadCopyQuery(Parser& parser, CopyStatement* copy) {
  parser.Expect("select");
  for (int depth = 0; !parser.AtEnd() && (depth > 0 || !parser.Is("from")); parser.Advance()) {
    depth += parser.Is(Word::kLeftParen) ? 1 : parser.Is(Word::kRightParen) ? -1 : 0;
    copy->select_list.push_back(parser.token());
  }
  if (copy->select_list.empty()) parser.Fail();
  parser.Expect("from");
  copy->location = ReadLocationText(parser);
  if (parser.Take("as") || parser.IsAlias()) parser.ReadName();
  if (!parser.AtEnd() && !parser.Is(Word::kRightParen)) {
    parser.Refuse("anything behind the stage in the query of COPY");
  }
  parser.Expect(Word::kRightParen);
}

Status ReadCopyOptions(Options options, CopyStatement* copy) {
  using OnError = CopyStatement::OnError;
  using Match = CopyStatement::Match;
  copy->format = TakeFormatOptions(&options);
  OptionReader reader(std::move(options), "COPY INTO");
  copy->files = reader.List("FILES").value_or(copy->files);
  copy->pattern = reader.Text("PATTERN");
  copy->purges = reader.Bool("PURGE", false);
  copy->forces = reader.Bool("FORCE", false);
  const std::string on_error =
      reader.Choice("ON_ERROR", {"ABORT_STATEMENT", "SKIP_FILE", "CONTINUE"});
  if (on_error == "SKIP_FILE") copy->on_error = OnError::kSkipFile;
  if (on_error == "CONTINUE") copy->on_error = OnError::kContinue;
  const std::string match =
      reader.Choice("MATCH_BY_COLUMN_NAME", {"NONE", "CASE_SENSITIVE", "CASE_INSENSITIVE"});
  if (match == "CASE_SENSITIVE") copy->match = Match::kByName;
  if (match == "CASE_INSENSITIVE") copy->match = Match::kByNameInAnyCase;
  reader.Choice("TRUNCATECOLUMNS", {"FALSE"});
  reader.Choice("ENFORCE_LENGTH", {"TRUE"});
  reader.Choice("RETURN_FAILED_ONLY", {"FALSE"});
  HELIOS_TRY(reader.Finish());
  if (copy->match == Match::kByPosition || copy->select_list.empty()) return Status::Ok();
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("MATCH_BY_COLUMN_NAME with a query is not supported");
}

// None: the word is no $1 and no METADATA$ column.
std::optional<Pick> PickOfWord(const sql::dialect::Token& token) {
  if (token.kind != TokenKind::kWord) return std::nullopt;
  if (EqualsIgnoringCase(token.text, "metadata$filename")) return Pick{Pick::Kind::kFileName};
  if (EqualsIgnoringCase(token.text, "metadata$file_row_number")) {
    return Pick{Pick::Kind::kRowNumber};
  }
  const Result<int16_t> number = ParseInt16(token.text.substr(1));
  if (!token.text.starts_with('$') || !number.ok() || *number < 1) return std::nullopt;
  return Pick{.position = static_cast<size_t>(*number - 1)};
}

// Of $1:name and $1['name'] in a Parquet file, so that the value keeps its column's type.
void ReadParquetField(Parser& parser, Pick* pick) {
  pick->kind = Pick::Kind::kWholeRow;
  const bool has_bracket = parser.Is(Word::kLeftBracket) && parser.Ahead().kind == TokenKind::kText;
  if (!has_bracket && !parser.Is(Word::kColon)) return;
  parser.Advance();
  pick->kind = Pick::Kind::kField;
  pick->field = parser.Is(TokenKind::kWord) ? parser.token().text : parser.token().value;
  parser.Advance();
  if (has_bracket) parser.Take(Word::kRightBracket);
}

}  // namespace

Result<CopyStatement> ReadCopyStatement(Parser& parser) {
  CopyStatement copy;
  parser.Expect("into");
  if (parser.Is(TokenKind::kStage) || parser.Is(TokenKind::kText)) {
    parser.Refuse("COPY INTO a location");
  }
  copy.table = ReadObjectName(parser);
  copy.columns = parser.ReadOptionalNameList();
  if (!parser.Take("from")) {
    Names schema(copy.table.begin(), copy.table.end() - 1);
    copy.location = fmt::format("@{}{}%{}", QuotedNames(schema), schema.empty() ? "" : ".",
                                QuotedName(copy.table.back()));
  } else if (parser.Take(Word::kLeftParen)) {
    ReadCopyQuery(parser, &copy);
  } else {
    copy.location = ReadLocationText(parser);
  }
  Options options = ReadOptions(parser);
  HELIOS_TRY(FinishReading(parser));
  HELIOS_TRY(ReadCopyOptions(std::move(options), &copy));
  return copy;
}

Selection ReadSelection(const Tokens& select_list, FileFormat::Type type) {
  Selection selection;
  bool is_plain = true;  // Picks and commas have taken turns.
  bool wants_pick = true;
  const SubstitutedText text = SubstitutedText::Of(select_list);
  Parser parser = text.Open();
  while (!parser.AtEnd()) {
    const Token token = parser.token();
    std::optional<Pick> pick = PickOfWord(parser.token());
    const bool is_comma = parser.Is(Word::kComma);
    parser.Advance();
    if (!pick.has_value() && parser.Is(Word::kDot)) {
      // What has been passed is the stage's alias.
      pick = PickOfWord(parser.Ahead());
      for (int count = 0; pick.has_value() && count < 2; ++count) parser.Advance();
    }
    is_plain = is_plain && (wants_pick ? pick.has_value() : is_comma);
    wants_pick = is_comma;
    if (!pick.has_value()) {
      selection.list.push_back(token);
      continue;
    }
    const bool is_row = pick->kind == Pick::Kind::kPosition && pick->position == 0;
    if (is_row && type == FileFormat::Type::kParquet) ReadParquetField(parser, &*pick);
    // The rest of a path is a path into the column.
    const bool has_path = pick->kind == Pick::Kind::kField && parser.Take(Word::kDot);
    selection.picks.push_back(std::move(*pick));
    selection.list.push_back(NameTokens({fmt::format("c{}", selection.picks.size())})[0]);
    if (has_path) selection.list.push_back(TokensOf(":")[0]);
  }
  if (is_plain && !wants_pick) selection.list.clear();
  return selection;
}

}  // namespace helios::protocol::snowflake
