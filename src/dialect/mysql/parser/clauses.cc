// Clauses of SELECT that are MySQL's own.
#include "common/base/ascii.h"
#include "common/expr/function_registry.h"
#include "dialect/common/parser/queries.h"
#include "dialect/mysql/parser/joined_writes.h"
#include "dialect/mysql/parser/readers.h"
#include "query/sql/ast/util.h"

namespace helios::sql::mysql {

bool ReadSelectOption(Parser& parser, ast::SelectStatement* select) {
  if (parser.Take(Word::kDistinct) || parser.Take(Word::kDistinctrow)) {
    select->distinct = true;
    return true;
  }
  if (parser.Take(Word::kSqlCalcFoundRows)) {
    select->limit = dialect::MakeNull(parser.location());  // ReadQueryEnd sees it. It is no limit.
    return true;
  }
  // The others say how to run the query, and not what it gives.
  return parser.Take(Word::kAll) || parser.Take(Word::kStraightJoin) ||
         parser.Take(Word::kHighPriority) || parser.Take(Word::kSqlSmallResult) ||
         parser.Take(Word::kSqlBigResult) || parser.Take(Word::kSqlBufferResult) ||
         parser.Take(Word::kSqlNoCache);
}

std::string ReadIntoVariable(Parser& parser) {
  if (!parser.Is(TokenKind::kVariable)) return AsciiLower(parser.ReadName());
  std::string name = "@" + AsciiLower(parser.token().value);
  parser.Advance();
  return name;
}

void ReadInto(Parser& parser, ast::SelectStatement*) {
  if (!parser.into().empty()) parser.Fail();
  parser.Expect(Word::kInto);
  if (parser.Is("outfile") || parser.Is("dumpfile")) parser.Refuse("SELECT ... INTO a file");
  dialect::ReadList(parser, [&] { parser.into().push_back(ReadIntoVariable(parser)); });
}

ast::StatementPtr FinishQuery(Parser& parser, ast::StatementPtr query) {
  if (parser.into().empty()) return query;
  auto perform = Make<ast::PerformStatement>(query->location);
  perform->query = std::move(query);
  perform->into = std::exchange(parser.into(), {});
  return perform;
}

ast::StatementPtr ReadSelect(Parser& parser) {
  return FinishQuery(parser, dialect::ReadQueryStatement(parser));
}

namespace {

// A number or a parameter.
ast::ExprPtr ReadLimitNumber(Parser& parser) {
  if (!parser.Is(TokenKind::kInteger) && !parser.Is(TokenKind::kParameter) && !parser.IsName()) {
    parser.Fail();
  }
  // LIMIT 5, 18446744073709551615 is the way to ask for all rows behind the fifth.
  constexpr std::string_view kEnough = "1000000000000000000";
  const bool is_huge =
      parser.Is(TokenKind::kInteger) && parser.token().text.size() >= kEnough.size();
  ast::ExprPtr number = dialect::ReadExpr(parser, dialect::power::kOperand);
  auto* const constant = ast::TryAs<ast::Constant>(number.get());
  if (is_huge && constant != nullptr && !constant->text.empty()) constant->text = kEnough;
  return number;
}

bool ReadLocking(Parser& parser, ast::SelectStatement* select) {
  ast::LockingClause lock;
  if (parser.Take(Word::kLock, Word::kIn)) {
    parser.Expect(Word::kShare, Word::kMode);
    lock.strength = ast::LockStrength::kShare;
    select->locking.push_back(std::move(lock));
    return true;
  }
  if (!parser.Take(Word::kFor)) return false;
  if (parser.Take(Word::kShare)) {
    lock.strength = ast::LockStrength::kShare;
  } else {
    parser.Expect(Word::kUpdate);
  }
  if (parser.Take(Word::kOf)) {
    dialect::ReadList(parser, [&] { lock.tables.push_back(parser.ReadRelation()); });
  }
  if (parser.Take(Word::kNowait)) {
    lock.wait = ast::LockWait::kNoWait;
  } else if (parser.Take(Word::kSkip)) {
    parser.Expect(Word::kLocked);
    lock.wait = ast::LockWait::kSkipLocked;
  }
  select->locking.push_back(std::move(lock));
  return true;
}

}  // namespace

void ReadLimit(Parser& parser, ast::ExprPtr* limit, ast::ExprPtr* offset) {
  if (!parser.Take(Word::kLimit)) return;
  *limit = ReadLimitNumber(parser);
  if (offset == nullptr) return;
  if (parser.Take(Word::kComma)) {
    *offset = std::move(*limit);
    *limit = ReadLimitNumber(parser);
  } else if (parser.Take(Word::kOffset)) {
    *offset = ReadLimitNumber(parser);
  }
}

namespace {

// SQL_CALC_FOUND_ROWS: FOUND_ROWS() is to tell how many rows there would be without the limit.
void CountFoundRows(ast::SelectStatement* select) {
  const int location = select->limit->location;
  ast::ExprPtr limit = std::move(select->limit);
  ast::StatementPtr all = ast::Clone(*select);
  auto& rows = ast::As<ast::SelectStatement>(*all);
  rows.order_by.clear();
  rows.offset = nullptr;
  auto table = Make<ast::FromSubquery>(location);
  table->query = std::move(all);
  table->alias = std::make_unique<ast::Alias>();
  table->alias->name = "(rows)";
  auto count = Make<ast::SelectStatement>(location);
  auto call = Make<ast::FunctionCall>(location);
  call->name = {"pg_catalog", "count"};
  call->star = true;
  count->targets.emplace_back().expr = std::move(call);
  count->from.push_back(std::move(table));
  auto found = Make<ast::Subquery>(location);
  found->query = std::move(count);
  select->limit = dialect::MakeCall({kSchema, "limit_found"}, location,
                                    ast::ExprPtr(std::move(found)), std::move(limit));
}

bool HasAggregate(const ast::SelectStatement& select) {
  bool has_one = false;
  for (const ast::TargetItem& target : select.targets) {
    ast::WalkExprs(*target.expr, [&has_one](const ast::Expr& part) {
      const auto* const call = ast::TryAs<ast::FunctionCall>(&part);
      has_one |= call != nullptr && !expr::AggregatesNamed(AsciiLower(call->name.back())).empty();
      return part.kind == ast::ExprKind::kSubquery ? ast::WalkStep::kSkip : ast::WalkStep::kDescend;
    });
  }
  return has_one;
}

// SELECT max(n) FROM t WHERE … FOR UPDATE locks the rows that go into the groups.
void LockBelowGroups(ast::SelectStatement* select) {
  if (select->locking.empty() || !IsOneTable(select->from)) return;
  if (select->group_by.empty() && !select->distinct && !HasAggregate(*select)) return;
  auto table = Make<ast::FromSubquery>(select->location);
  table->alias = std::make_unique<ast::Alias>();
  table->alias->name = NameOf(ast::As<ast::FromTable>(*select->from[0]));
  auto star = Make<ast::ColumnRef>(select->location);
  star->star = true;
  auto rows = Make<ast::SelectStatement>(select->location);
  rows->targets.emplace_back().expr = std::move(star);
  rows->from = std::exchange(select->from, {});
  rows->where = std::move(select->where);
  rows->locking = std::exchange(select->locking, {});
  table->query = std::move(rows);
  select->from.push_back(std::move(table));
}

}  // namespace

void ReadQueryEnd(Parser& parser, ast::SelectStatement* select) {
  const bool counts_all = select->limit != nullptr;
  select->limit = nullptr;
  ReadLimit(parser, &select->limit, &select->offset);
  if (counts_all && select->limit != nullptr) CountFoundRows(select);
  if (parser.Is(Word::kInto)) ReadInto(parser, select);
  while (ReadLocking(parser, select)) {
  }
  if (!parser.has_failed()) LockBelowGroups(select);
  if (parser.Is(Word::kInto)) ReadInto(parser, select);
}

// USE INDEX (a) FOR JOIN: the optimizer of HeliosDB takes no hints, and results are the same.
bool ReadTableOption(Parser& parser, ast::FromTable*) {
  if (parser.Is(Word::kPartition)) {
    parser.Refuse("PARTITION behind a table");
    return false;
  }
  const bool is_hint = parser.Is(Word::kUse) || parser.Is(Word::kForce) || parser.Is(Word::kIgnore);
  if (!is_hint || (!parser.IsAhead(Word::kIndex) && !parser.IsAhead(Word::kKey))) return false;
  parser.Advance();
  parser.Advance();
  if (parser.Take(Word::kFor) && !parser.Take(Word::kJoin)) {
    if (!parser.Take(Word::kOrder)) parser.Expect(Word::kGroup);
    parser.Expect(Word::kBy);
  }
  parser.Expect(Word::kLeftParen);
  if (!parser.Is(Word::kRightParen)) {
    dialect::ReadList(parser, [&] {
      if (!parser.Take(Word::kPrimary)) parser.ReadName();
    });
  }
  parser.Expect(Word::kRightParen);
  return true;
}

// Columns keep their names, texts are called by what they hold, and all else by how it is written.
std::string NameTarget(const ast::Expr& expr, std::string_view text) {
  constexpr size_t kNameBytesMax = 256;
  if (expr.kind == ast::ExprKind::kColumnRef) return "";
  const auto* const constant = ast::TryAs<ast::Constant>(&expr);
  if (constant != nullptr && constant->constant_kind == ast::ConstantKind::kString &&
      !constant->text.empty() && !text.ends_with(')')) {
    text = constant->text;
  }
  if (text.size() > kNameBytesMax) {
    size_t end = kNameBytesMax;
    while (end > 0 && (text[end] & 0xc0) == 0x80) --end;
    text = text.substr(0, end);
  }
  return std::string(text);
}

// WITH ROLLUP gives its groups in their order, each sum behind its parts.
void SortRollup(Parser& parser, ast::SelectStatement* select) {
  if (parser.has_failed() || !select->order_by.empty() || select->distinct ||
      select->group_by.empty())
    return;
  for (const ast::GroupingItem& item : select->group_by[0].items) {
    const ast::Expr* key = item.expr.get();
    if (const auto* const place = ast::TryAs<ast::Constant>(key)) {
      if (place->int_value < 1 || place->int_value > std::ssize(select->targets)) return;
      key = select->targets[place->int_value - 1].expr.get();
    }
    auto is_summed = Make<ast::Grouping>(key->location);
    is_summed->args.push_back(ast::Clone(*key));
    select->order_by.emplace_back().expr = std::move(is_summed);
    select->order_by.emplace_back().expr = ast::Clone(*item.expr);
    select->order_by.back().nulls = ast::NullsOrder::kFirst;
  }
}

}  // namespace helios::sql::mysql
