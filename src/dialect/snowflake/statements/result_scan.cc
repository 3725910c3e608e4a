#include "dialect/snowflake/statements/result_scan.h"

#include <algorithm>

#include "common/types/io.h"
#include "common/types/text.h"
#include "dialect/snowflake/statements/infer_schema.h"
#include "dialect/snowflake/statements/table_load.h"

namespace helios::protocol::snowflake {
namespace {

using gateway::ResultPtr;
using gateway::WireType;

// From 1 for the first statement of the session, from -1 for the last. Empty: it is not kept.
std::string IdOfStatement(const Scope& scope, int64_t number) {
  const SessionState::Work& work = scope.state.work();
  const auto kept = static_cast<int64_t>(work.last_ids.size());
  const int64_t index =
      number < 0 ? kept + number : number - 1 - (static_cast<int64_t>(work.statement_count) - kept);
  return index >= 0 && index < kept ? work.last_ids[index] : "";
}

int64_t ReadStatementNumber(Parser& parser) {
  if (parser.Is(Word::kRightParen)) return -1;
  const bool is_in_parentheses = parser.Take(Word::kLeftParen);
  const bool is_negative = parser.Take(Word::kMinus);
  const int64_t number = parser.ReadWholeNumber();
  if (is_in_parentheses) parser.Expect(Word::kRightParen);
  return is_negative ? -number : number;
}

// Up to the parenthesis that ends the call.
Result<std::string> ReadQueryId(const Scope& scope, Parser& parser) {
  if (parser.Is(Word::kRightParen) || parser.Is(Word::kMinus) || parser.Is(TokenKind::kInteger)) {
    return IdOfStatement(scope, ReadStatementNumber(parser));
  }
  if (parser.Is(TokenKind::kText) && parser.IsAhead(Word::kRightParen)) return parser.ReadText();
  Tokens value;
  for (int depth = 0; !parser.AtEnd() && (depth > 0 || !parser.Is(Word::kRightParen));) {
    depth += parser.Is(Word::kLeftParen) ? 1 : parser.Is(Word::kRightParen) ? -1 : 0;
    value.push_back(parser.token());
    parser.Advance();
  }
  HELIOS_TRY(const ResultPtr id, scope.Execute("SELECT ?", {value}));
  return FirstValueOf(*id);
}

Result<ResultPtr> ResultOfQuery(const Scope& scope, std::string_view id) {
  HELIOS_TRY(const FoundQuery found, FindQuery(scope.services, id, scope.state.role()));
  HELIOS_TRY(const size_t index, found.AnswerIndex());
  ResultPtr result = found.answers().at(index).result;
  if (result != nullptr) return result;
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("the result of PUT or GET is with the client alone");
}

SqlType StoredTypeOf(const gateway::Column& column) {
  switch (column.type) {
    case WireType::kText:
      return {type_oid::kText};
    case WireType::kJson:
      return {type_oid::kJsonb};
    default:
      return column.field.type;
  }
}

void ReadRowOf(const gateway::StoredResult& result, const gateway::Page& page, size_t row,
               TextRow* out) {
  out->assign(page.columns.size(), std::nullopt);
  for (size_t index = 0; index < out->size(); ++index) {
    if (page.columns[index].IsNull(row)) continue;
    const gateway::Column& column = result.columns()[index];
    std::string& text = (*out)[index].emplace(column.type == WireType::kBinary ? "\\x" : "");
    AppendText(column, page.columns[index], row, &text);
    if (column.type == WireType::kTimestampTz) text.append("+00");
  }
}

Result<Names> TableOf(const gateway::StoredResult& result, ScratchTables* tables) {
  constexpr size_t kStemBytesMax = 50;
  Names names;
  std::vector<SqlType> types;
  for (const gateway::Column& column : result.columns()) {
    std::string name(TruncateName(column.field.name));
    for (size_t count = 1; std::ranges::count(names, name) > 0; ++count) {
      const bool is_short = column.field.name.size() <= kStemBytesMax;
      name = fmt::format("{}_{}", is_short ? column.field.name : "column", count);
    }
    names.push_back(std::move(name));
    types.push_back(StoredTypeOf(column));
  }
  gateway::Page page;
  size_t next_page = 0;
  size_t next_row = 0;
  return tables->Add(names, types, [&](TextRow* row) -> Result<bool> {
    if (next_row == page.row_count) {
      if (next_page == result.pages().size()) return false;
      HELIOS_TRY(page, result.ReadPage(next_page++));
      next_row = 0;
    }
    ReadRowOf(result, page, next_row++, row);
    return true;
  });
}

// Null: no scan is here. The parser has then gone on by at least one token.
Result<ResultPtr> TakeScan(const Scope& scope, Parser& parser) {
  if (!parser.Take("table")) {
    parser.Advance();
    return ResultPtr();
  }
  if (!parser.Take(Word::kLeftParen)) return ResultPtr();
  ResultPtr result;
  if (parser.Take("result_scan")) {
    parser.Expect(Word::kLeftParen);
    HELIOS_TRY(const std::string id, ReadQueryId(scope, parser));
    HELIOS_TRY(parser.error());
    HELIOS_TRY(result, ResultOfQuery(scope, id));
  } else if (parser.Take("infer_schema")) {
    parser.Expect(Word::kLeftParen);
    HELIOS_TRY(result, InferSchema(scope, parser));
  } else {
    return result;
  }
  parser.Expect(Word::kRightParen, Word::kRightParen);
  HELIOS_TRY(parser.error());
  return result;
}

struct Scanned {
  sql::ast::StatementPtr tree;  // As of SubstitutedText::Read.
  ResultPtr whole;              // Instead, where the statement only selects * from one scan.
};

Result<Scanned> ReplaceScans(const Scope& scope, SubstitutedText text, ScratchTables* tables) {
  const bool may_have_scans = MayHaveScans(text.sql);
  Parser parser = text.Open();
  bool is_first = parser.Take("select") && parser.Take(Word::kStar) && parser.Take("from");
  for (; may_have_scans && !parser.AtEnd(); is_first = false) {
    const size_t begin = parser.token().begin;
    HELIOS_TRY(ResultPtr result, TakeScan(scope, parser));
    if (result == nullptr) continue;
    if (is_first && parser.AtEnd()) return Scanned{.whole = std::move(result)};
    HELIOS_TRY(const Names table, TableOf(*result, tables));
    text.Substitute(parser, begin, NameTokens(table));
  }
  Scanned scanned;
  HELIOS_TRY(scanned.tree, text.Read());
  return scanned;
}

// The result may outlive the query that has made it, and must not escape the bound on room.
Status ChargeFor(const Scope& scope, const gateway::StoredResult& result) {
  uint64_t byte_count = 0;
  for (const auto& page : result.pages()) byte_count += page.byte_count;
  gateway::QueryTable::Room room;
  (result.pages().size() > 1 ? room.disk_bytes : room.memory_bytes) = byte_count;
  return scope.services.gateway.queries().Charge(scope.run.query(), room);
}

}  // namespace

Status SubstituteLastQueryIds(const Scope& scope, SubstitutedText* text) {
  if (!Mentions(text->sql, "last_query_id")) return Status::Ok();
  Parser parser = text->Open();
  while (!parser.AtEnd()) {
    const size_t begin = parser.token().begin;
    const bool is_call = parser.Is("last_query_id") && parser.IsAhead(Word::kLeftParen);
    parser.Advance();
    if (!is_call) continue;
    parser.Advance();
    const std::string id = IdOfStatement(scope, ReadStatementNumber(parser));
    parser.Expect(Word::kRightParen);
    text->Substitute(parser, begin, id.empty() ? TokensOf("NULL") : Tokens{TextToken(id)});
  }
  return parser.error();
}

bool MayHaveScans(std::string_view sql) {
  return Mentions(sql, "result_scan") || Mentions(sql, "infer_schema");
}

Result<ResultPtr> ExecuteWithScans(const Scope& scope, const BoundStatement& statement) {
  ScratchTables tables(scope);
  HELIOS_TRY(Scanned scanned, ReplaceScans(scope, statement, &tables));
  if (scanned.whole == nullptr) {
    return scope.run.Execute(statement.sql, statement.lists, scanned.tree.get());
  }
  HELIOS_TRY(ChargeFor(scope, *scanned.whole));
  return std::move(scanned.whole);
}

Result<ResultPtr> DescribeWithScans(const Scope& scope, const BoundStatement& statement,
                                    std::vector<Oid>* parameter_types) {
  ScratchTables tables(scope);
  HELIOS_TRY(Scanned scanned, ReplaceScans(scope, statement, &tables));
  if (scanned.whole == nullptr) {
    return scope.run.Describe(statement.sql, parameter_types, scanned.tree.get());
  }
  HELIOS_TRY(ChargeFor(scope, *scanned.whole));
  return std::move(scanned.whole);
}

Result<Answer> RunDescribeResult(const Scope& scope, Parser& parser) {
  const std::string id = parser.ReadText();
  HELIOS_TRY(FinishReading(parser));
  HELIOS_TRY(const ResultPtr result, ResultOfQuery(scope, id));
  std::vector<TextRow> rows;
  for (const gateway::Column& column : result->columns()) {
    rows.push_back({SwapCase(column.field.name), TypeTextOf(column), "COLUMN",
                    column.is_not_null ? "N" : "Y"});
  }
  constexpr Oid kText = type_oid::kText;
  return scope.Table(StatementType::kDescribe,
                     {{"name", kText}, {"type", kText}, {"kind", kText}, {"null?", kText}}, rows);
}

}  // namespace helios::protocol::snowflake
