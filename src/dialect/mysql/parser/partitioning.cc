#include "dialect/mysql/parser/partitioning.h"

#include <fmt/format.h>

#include "common/base/ascii.h"
#include "common/catalog/field_options.h"
#include "dialect/mysql/modes.h"
#include "dialect/mysql/system_views/shown_expression.h"
#include "query/sql/ast/util.h"

namespace helios::sql::mysql {

namespace {

using Method = Partitioning::Method;
constexpr int64_t kPartitionsMax = 8192;

ast::ExprPtr MakeTuple(std::span<const ast::ExprPtr> values) {
  if (values.size() == 1) return ast::Clone(*values[0]);
  auto row = Make<ast::Row>(-1);
  for (const ast::ExprPtr& value : values) row->fields.push_back(ast::Clone(*value));
  return row;
}

ast::ExprPtr MakeTruth(bool is_true) {
  return dialect::MakeOperator({"="}, dialect::MakeInteger(1, -1),
                               dialect::MakeInteger(is_true ? 1 : 0, -1), -1);
}

// NULL lies below all bounds.
ast::ExprPtr IsBelowBound(const ast::ExprList& key, const ast::ExprList& bound) {
  const size_t width = std::min(key.size(), bound.size());
  if (width == 0) return MakeTruth(!key.empty());
  auto test = Make<ast::BooleanTest>(-1);
  test->test = ast::BooleanTestKind::kNotFalse;
  test->operand = dialect::MakeOperator({bound.size() < key.size() ? "<=" : "<"},
                                        MakeTuple(std::span(key).first(width)),
                                        MakeTuple(std::span(bound).first(width)), -1);
  return test;
}

ast::ExprPtr IsListed(const ast::Expr& key, std::span<const Partition> partitions) {
  ast::ExprPtr any = MakeTruth(false);
  for (const Partition& partition : partitions) {
    for (const ast::ExprPtr& value : partition.values) {
      auto same = Make<ast::IsDistinct>(-1);
      same->negated = true;
      same->left = ast::Clone(key);
      same->right = ast::Clone(*value);
      any = dialect::MakeBoolean(ast::BooleanOp::kOr, std::move(any), std::move(same), -1);
    }
  }
  return any;
}

void ReadPartitionValues(Parser& parser, Partition* partition) {
  partition->written = "MAXVALUE";
  if (parser.Take("maxvalue")) return;
  parser.Expect(Word::kLeftParen);
  const size_t begin = parser.token().begin;
  bool has_ended = false;
  dialect::ReadList(parser, [&] {
    if (parser.Take("maxvalue")) {
      has_ended = true;
    } else if (ast::ExprPtr value = dialect::ReadExpr(parser); !has_ended) {
      partition->values.push_back(std::move(value));
    }
  });
  partition->written = parser.TextSince(begin);
  parser.Expect(Word::kRightParen);
}

}  // namespace

std::string Partitioning::Show() const {
  std::vector<std::string> lines;
  for (const Partition& one : partitions) {
    lines.push_back("PARTITION " + ShowName(one.name));
    if (method != Method::kHash)
      lines.back() += fmt::format(" VALUES {} ({})", method == Method::kRange ? "LESS THAN" : "IN",
                                  one.written);
  }
  return fmt::format("{} ({})\n({})", written_method, written_key, fmt::join(lines, ",\n "));
}

ast::ExprPtr Partitioning::Holds(size_t first, size_t end) const {
  if (method == Method::kList)
    return IsListed(*MakeTuple(key), std::span(partitions).subspan(first, end - first));
  ast::ExprPtr below = IsBelowBound(key, partitions[end - 1].values);
  if (first == 0) return below;
  return dialect::MakeBoolean(ast::BooleanOp::kAnd, std::move(below),
                              dialect::MakeNot(IsBelowBound(key, partitions[first - 1].values), -1),
                              -1);
}

ast::ExprPtr Partitioning::IsSound() const {
  ast::ExprPtr all = MakeTruth(true);
  const auto require = [&all](ast::ExprPtr one) {
    all = dialect::MakeBoolean(ast::BooleanOp::kAnd, std::move(all), std::move(one), -1);
  };
  for (size_t i = 1; i < partitions.size(); ++i) {
    if (method == Method::kRange) {
      require(IsBelowBound(partitions[i - 1].values, partitions[i].values));
      continue;
    }
    for (const ast::ExprPtr& value : partitions[i].values)
      require(dialect::MakeNot(IsListed(*value, std::span(partitions).first(i)), -1));
  }
  return all;
}

Method ReadPartitions(Parser& parser, std::vector<Partition>* partitions) {
  Method method = Method::kNone;
  dialect::ReadListInParentheses(parser, [&] {
    parser.Expect(Word::kPartition);
    Partition& partition = partitions->emplace_back(Partition{.name = parser.ReadName()});
    Method own = Method::kHash;
    if (parser.Take(Word::kValues)) {
      own = parser.Take(Word::kIn) ? Method::kList : Method::kRange;
      if (own == Method::kRange && !(parser.Take("less") && parser.Take("than"))) parser.Fail();
      ReadPartitionValues(parser, &partition);
    }
    if (method != Method::kNone && method != own) parser.Fail();
    method = own;
    if (parser.Take(Word::kEngine)) {
      parser.Take(Word::kEquals);
      parser.ReadText();
    }
  });
  return method;
}

Partitioning ReadPartitioning(Parser& parser) {
  Partitioning read;
  if (parser.Take("linear")) read.written_method = "LINEAR ";
  read.written_method += AsciiUpper(parser.token().text);
  read.method = parser.Take("range")  ? Method::kRange
                : parser.Take("list") ? Method::kList
                                      : Method::kHash;
  if (read.method == Method::kHash && !parser.Take(Word::kHash)) parser.Expect(Word::kKey);
  if (parser.Take(Word::kColumns)) read.written_method += " COLUMNS";
  parser.Expect(Word::kLeftParen);
  if (read.method != Method::kHash || !parser.Is(Word::kRightParen)) {
    const size_t begin = parser.token().begin;
    read.key = dialect::ReadExprs(parser);
    read.written_key = parser.TextSince(begin);
  }
  parser.Expect(Word::kRightParen);
  const int64_t count = parser.Take("partitions") ? parser.ReadWholeNumber() : 1;
  if (parser.Is("subpartition")) parser.Refuse("SUBPARTITION");
  if (parser.Is(Word::kLeftParen) && parser.IsAhead(Word::kPartition)) {
    if (ReadPartitions(parser, &read.partitions) != read.method) parser.FailBefore();
  } else if (read.method != Method::kHash || count < 1 || count > kPartitionsMax) {
    parser.Fail();
  } else {
    for (int64_t i = 0; i < count; ++i) read.partitions.push_back({.name = fmt::format("p{}", i)});
  }
  return read;
}

Result<Partitioning> PartitioningOf(const catalog::Table& table) {
  const auto stored = table.options.find(catalog::kLogicalPartitionsOption);
  if (stored == table.options.end()) return Partitioning();
  Parser parser(stored->second, SyntaxOf(DefaultModes()), LexisOf(DefaultModes()));
  Partitioning read = ReadPartitioning(parser);
  if (!parser.AtEnd()) parser.Fail();
  HELIOS_TRY(parser.error());
  return read;
}

}  // namespace helios::sql::mysql
