// The clauses of queries, and what FROM holds.
#include <fmt/format.h>

#include <algorithm>
#include <charconv>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "common/base/ascii.h"
#include "dialect/common/parser/queries.h"
#include "dialect/common/statements/readers.h"
#include "dialect/common/statements/statements.h"
#include "dialect/oracle/parser/queries.h"
#include "dialect/oracle/parser/readers.h"
#include "dialect/oracle/system_views/dictionary.h"
#include "dialect/snowflake/parser/query_readers.h"

namespace helios::sql::dialect::oracle {
namespace {

// The tree has no place for WAIT n. It is the name of a window that nothing uses.
constexpr std::string_view kWaitWindow = "(wait) ";

bool ReadDistinctWord(Parser& parser, ast::SelectStatement* select) {
  select->distinct = parser.Take(Word::kDistinct) || parser.Take(Word::kUnique);
  if (!select->distinct) parser.Take(Word::kAll);
  return false;
}

// What is no column and has no alias is called by its text, in upper case and without blanks.
std::string NameOfExpression(std::string_view text) {
  constexpr size_t kNameBytesMax = 63;
  std::string name = AsciiLower(text);
  for (const std::string_view last : {".nextval", ".currval", ".rowid"}) {
    const bool is_dotted = name.find_first_of(" +-*/|(") == std::string::npos;
    if (is_dotted && name.ends_with(last)) return std::string(last.substr(1));
  }
  std::erase_if(name, [](char c) { return c == ' ' || c == '\n' || c == '\t' || c == '\r'; });
  size_t length = std::min(name.size(), kNameBytesMax);
  while (length > 0 && length < name.size() && (name[length] & 0xc0) == 0x80) --length;
  return name.substr(0, length);
}

void ReadNamedTarget(Parser& parser, ast::SelectStatement* select) {
  const Parser::Level level(parser);
  ast::TargetItem item;
  item.location = parser.location();
  const size_t begin = parser.token().begin;
  if (parser.Take(Word::kStar)) {
    item.expr = warehouse::MakeStar("", item.location);
  } else if (parser.IsName() && parser.IsAhead(Word::kDot)) {
    item.expr = ReadInfixes(parser, ReadNamed(parser, /*may_be_star=*/true));
  } else {
    item.expr = ReadExpr(parser);
  }
  const std::string_view text = parser.TextSince(begin);
  const auto* const column = ast::TryAs<ast::ColumnRef>(item.expr.get());
  if ((column == nullptr || !column->star) && (parser.Take(Word::kAs) || parser.IsAlias())) {
    item.name = parser.ReadLabel();
  } else if (column == nullptr) {
    item.name = NameOfExpression(text);
  }
  // Else a literal would be of the type text, which is a CLOB.
  const auto* const literal = ast::TryAs<ast::Constant>(item.expr.get());
  if (literal != nullptr && literal->constant_kind == ast::ConstantKind::kString) {
    item.expr = MakeCast(std::move(item.expr), "varchar", item.location);
  }
  if (parser.Is("bulk") && parser.Ahead().kind == TokenKind::kWord) parser.Refuse("BULK COLLECT");
  select->targets.push_back(std::move(item));
}

void ReadSelectInto(Parser& parser, ast::SelectStatement*) {
  parser.Expect(Word::kInto);
  ReadIntoTargets(parser);
}

// A count loses its fraction. NULL and what is negative are 0.
ast::ExprPtr ReadCountOfRows(Parser& parser) {
  ast::ExprPtr count = ReadExpr(parser);
  const auto* const literal = ast::TryAs<ast::Constant>(count.get());
  if (literal != nullptr && literal->constant_kind == ast::ConstantKind::kInteger &&
      literal->int_value >= 0) {
    return count;
  }
  const int location = count->location;
  return MakeFormula("_rows_at_most", location, std::move(count));
}

void ReadLockingClause(Parser& parser, ast::SelectStatement* select) {
  ast::LockingClause& lock = select->locking.emplace_back();
  if (parser.Take(Word::kOf)) {
    // Locks are on whole rows. A column without its table may be of any.
    bool is_open = false;
    ReadList(parser, [&] {
      const ast::NameList names = parser.ReadNames();
      is_open |= names.size() < 2;
      if (names.size() > 1) lock.tables.emplace_back().name = names[names.size() - 2];
    });
    if (is_open) lock.tables.clear();
  }
  if (parser.Take(Word::kSkip, Word::kLocked)) {
    lock.wait = ast::LockWait::kSkipLocked;
  } else if (parser.Take(Word::kNowait)) {
    lock.wait = ast::LockWait::kNoWait;
  } else if (parser.Take(Word::kWait)) {
    const int64_t seconds = parser.ReadWholeNumber();
    if (seconds == 0) lock.wait = ast::LockWait::kNoWait;
    if (seconds > 0)
      select->windows.emplace_back().name = fmt::format("{}{}", kWaitWindow, seconds);
  }
}

// An alias may be a part of what ORDER BY sorts by, and comes before a column of its name.
void ExpandAliasesInOrder(Parser& parser, ast::SelectStatement* select) {
  for (ast::SortItem& item : select->order_by) {
    const bool is_item = std::ranges::any_of(select->targets, [&item](const ast::TargetItem& one) {
      return ast::Equal(*one.expr, *item.expr);
    });
    if (is_item || item.expr->kind == ast::ExprKind::kColumnRef) continue;
    std::set<const ast::Expr*> closed;
    warehouse::ForEachAggregate(*item.expr,
                                [&closed](ast::FunctionCall& call) { closed.insert(&call); });
    std::map<const ast::Expr*, const ast::Expr*> aliases;
    ast::WalkExprs(*item.expr, [&](ast::Expr& part) {
      const auto* const column = ast::TryAs<ast::ColumnRef>(&part);
      if (column != nullptr && column->names.size() == 1) {
        const auto named =
            std::ranges::find(select->targets, column->names[0], &ast::TargetItem::name);
        if (named != select->targets.end()) aliases[&part] = named->expr.get();
      }
      const bool is_closed = closed.contains(&part) || part.kind == ast::ExprKind::kSubquery;
      return is_closed ? ast::WalkStep::kSkip : ast::WalkStep::kDescend;
    });
    ast::ReplaceExprs(item.expr, [&](ast::Expr& part) -> ast::ExprPtr {
      const auto alias = aliases.extract(&part);
      return alias.empty() ? nullptr : warehouse::CopyOf(parser, *alias.mapped());
    });
  }
}

void ReadRowLimitAndLock(Parser& parser, ast::SelectStatement* select) {
  ExpandAliasesInOrder(parser, select);
  const auto take_rows = [&] { return parser.Take(Word::kRow) || parser.Take(Word::kRows); };
  if (parser.Take(Word::kOffset)) {
    select->offset = ReadCountOfRows(parser);
    if (!take_rows()) parser.Fail();
  }
  if (parser.Take(Word::kFetch)) {
    if (!parser.Take(Word::kFirst)) parser.Expect(Word::kNext);
    const bool has_count = !take_rows();
    select->limit = has_count ? ReadCountOfRows(parser) : MakeInteger(1, parser.location());
    if (parser.Is("percent")) parser.Refuse("FETCH with PERCENT");
    if (has_count && !take_rows()) parser.Fail();
    const bool has_ties = parser.Take(Word::kWith, Word::kTies);
    if (!has_ties) parser.Expect(Word::kOnly);
    select->with_ties = has_ties && !select->order_by.empty();
  }
  if (!parser.Take(Word::kFor, Word::kUpdate)) return;
  ReadLockingClause(parser, select);
  if (select->order_by.empty()) select->order_by = ReadOptionalOrderBy(parser);
}

ast::FromPtr ReadDual(Parser& parser, int location) {
  auto row = Make<ast::SelectStatement>(location);
  row->targets.push_back({MakeCast(MakeText("X", -1), "varchar", -1, 1), "dummy", -1});
  std::unique_ptr<ast::Alias> alias = ReadOptionalAlias(parser);
  return warehouse::MakeItem(std::move(row),
                             alias != nullptr ? std::move(alias) : warehouse::MakeAlias("dual"));
}

ast::FromPtr ReadOwnItem(Parser& parser) {
  const int location = parser.location();
  if (parser.Take(Word::kDual)) return ReadDual(parser, location);
  if (parser.IsAhead(Word::kLeftParen)) {
    if (parser.Is(Word::kTable)) parser.Refuse("TABLE of a collection");
    if (parser.Is(Word::kJsonTable) || parser.Is("xmltable")) warehouse::RefuseWord(parser, "");
  }
  return ReadDictionaryView(parser);
}

// Before the alias of a table.
bool ReadTableEnd(Parser& parser, ast::FromTable* table) {
  if (parser.Is(TokenKind::kVariable)) parser.Refuse("a database link");
  if (parser.Is(Word::kAs) && parser.IsAhead(Word::kOf)) parser.Refuse("AS OF");
  if (parser.Is(Word::kPartition)) parser.Refuse("PARTITION behind a table");
  if (!parser.Is(Word::kSample) || table->sample != nullptr) return false;
  table->sample = std::make_unique<ast::TableSample>();
  table->sample->location = parser.location();
  parser.Advance();
  table->sample->method = {parser.Take("block") ? "system" : "bernoulli"};
  table->sample->args.push_back(ReadExpr(parser, power::kOperand));
  if (parser.Take("seed")) table->sample->repeatable = ReadExpr(parser, power::kOperand);
  return true;
}

ast::FromPtr ReadPivots(Parser& parser, ast::FromPtr item) {
  const auto* const table = ast::TryAs<ast::FromTable>(item.get());
  if (table != nullptr && table->relation.name == "dual" &&
      (table->relation.schema == "sys" || table->relation.schema.empty())) {
    const std::string name = NameOfItem(*item);
    item = ReadDual(parser, item->location);
    ast::As<ast::FromSubquery>(*item).alias->name = name;
  }
  // The parser trusts the marks that it has made.
  if (const auto* const function = ast::TryAs<ast::FromFunction>(item.get())) {
    const auto* const call = ast::TryAs<ast::FunctionCall>(function->functions[0].call.get());
    if (call != nullptr && call->name[0] == kFormulaSchema)
      parser.Refuse("a call in the schema pg_oracle");
  }
  while (parser.Is(Word::kPivot) || parser.Is(Word::kUnpivot)) {
    const auto read = parser.Is(Word::kPivot) ? warehouse::ReadPivot : warehouse::ReadUnpivot;
    parser.Advance();
    if (parser.Is("xml")) parser.Refuse("PIVOT XML");
    item = read(parser, std::move(item));
    parser.AddHeight();
    parser.AddHeight();
  }
  if (parser.Is(Word::kMatchRecognize)) parser.Refuse("MATCH_RECOGNIZE");
  return item;
}

// CROSS APPLY and OUTER APPLY.
bool ReadApply(Parser& parser, ast::FromPtr* left) {
  auto join = Make<ast::FromJoin>(parser.location());
  const bool is_outer = warehouse::TakeWords(parser, "outer", "apply");
  if (!is_outer && !warehouse::TakeWords(parser, "cross", "apply")) return false;
  join->left = std::move(*left);
  join->right = ReadFromItem(parser);
  if (auto* const query = ast::TryAs<ast::FromSubquery>(join->right.get())) query->lateral = true;
  if (is_outer) {
    join->join = ast::JoinKind::kLeft;
    join->on = MakeTruth(true, join->location);
  }
  *left = std::move(join);
  parser.AddHeight();
  return true;
}

void ReadLastClauses(Parser& parser, ast::SelectStatement* select) {
  if (parser.Is("model") && parser.Ahead().kind == TokenKind::kWord) parser.Refuse("MODEL");
  ReadSiblingOrder(parser, select);
}

void FinishOracleQuery(Parser& parser, ast::SelectStatement* query) {
  if (parser.has_failed()) return;
  if (query->op != ast::SetOperation::kNone) {
    FinishOracleQuery(parser, query->left.get());
    return FinishOracleQuery(parser, query->right.get());
  }
  const bool has_commas = query->from.size() > 1;
  if (has_commas) TranslateHierarchy(parser, *query);  // It refuses, before the commas are joins.
  TranslateOuterJoins(parser, *query);
  TranslateHierarchy(parser, *query);
  if (!parser.has_failed()) TranslateRowNumbers(parser, *query);
}

}  // namespace

bool IsDual(const ast::FromItem& item) {
  const auto* const table = ast::TryAs<ast::FromSubquery>(&item);
  const auto* const row =
      table == nullptr ? nullptr : ast::TryAs<ast::SelectStatement>(table->query.get());
  return row != nullptr && row->from.empty() && row->targets.size() == 1 &&
         row->targets[0].name == "dummy" && row->targets[0].location < 0;
}

void ReadIntoTargets(Parser& parser) {
  ReadList(parser, [&] {
    std::string target;
    if (parser.Take(Word::kColon)) {
      target = parser.Is(TokenKind::kInteger) ? std::to_string(parser.ReadWholeNumber())
                                              : parser.ReadLabel();
      // :new.id is a field of a trigger's row.
      if (!parser.Is(Word::kDot)) {
        parser.NumberOfParameter(target);
        target.insert(0, ":");
      }
    } else {
      target = parser.ReadName();
    }
    while (parser.Take(Word::kDot)) target += "." + parser.ReadLabel();
    parser.into().push_back(std::move(target));
  });
}

std::optional<int64_t> LockWaitSecondsOf(const ast::Statement& statement) {
  const auto* const select = ast::TryAs<ast::SelectStatement>(&statement);
  if (select == nullptr || select->windows.empty()) return std::nullopt;
  const std::string& name = select->windows.back().name;
  if (!name.starts_with(kWaitWindow)) return std::nullopt;
  int64_t seconds = 0;
  std::from_chars(name.data() + kWaitWindow.size(), name.data() + name.size(), seconds);
  return seconds;
}

Hooks ClauseHooks() {
  return {.read_select_option = ReadDistinctWord,
          .read_into = ReadSelectInto,
          .read_query_end = ReadRowLimitAndLock,
          .read_table_option = ReadTableEnd,
          .read_from_item = ReadOwnItem,
          .has_standard_queries = true,
          .read_target = ReadNamedTarget,
          .read_groups = warehouse::ReadGroups,
          .read_select_end = ReadLastClauses,
          .read_item_end = ReadPivots,
          .read_join = ReadApply,
          .finish_with = snowflake::FindRecursion,
          .read_filter_end = ReadHierarchy,
          .finish_query = FinishOracleQuery,
          .dual_is_table = true};
}

}  // namespace helios::sql::dialect::oracle
