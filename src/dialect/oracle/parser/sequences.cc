// All mentions of a sequence in one row have one value, whatever their order. The engine computes
// each expression for many rows at once, so it cannot promise that. A statement of one row draws
// the value in a query of WITH, and others are refused.
#include <map>
#include <string>
#include <utility>

#include "dialect/common/statements/readers.h"
#include "dialect/oracle/parser/queries.h"
#include "dialect/oracle/parser/readers.h"

namespace helios::sql::dialect::oracle {
namespace {

// Null: the expression is neither NEXTVAL nor CURRVAL.
const std::string* SequenceOfCall(const ast::Expr& expr) {
  const auto* const call = ast::TryAs<ast::FunctionCall>(&expr);
  if (call == nullptr || call->name.size() != 2 || call->name[0] != "pg_catalog" ||
      (call->name[1] != "nextval" && call->name[1] != "currval") || call->args.size() != 1) {
    return nullptr;
  }
  const auto* const name = ast::TryAs<ast::Constant>(call->args[0].get());
  return name != nullptr ? &name->text : nullptr;
}

// The expressions of the statement's one row. Empty: it may have more.
std::vector<ast::ExprPtr*> OnlyRowOf(ast::Statement& statement) {
  std::vector<ast::ExprPtr*> row;
  auto* const insert = ast::TryAs<ast::InsertStatement>(&statement);
  ast::SelectStatement* const select =
      insert != nullptr ? insert->source.get() : ast::TryAs<ast::SelectStatement>(&statement);
  if (select != nullptr && select->values.size() == 1) {
    for (ast::ExprPtr& value : select->values[0]) row.push_back(&value);
  } else if (select != nullptr && select->from.size() == 1 && IsDual(*select->from[0])) {
    row = ClausesOf(*select);
  }
  return row;
}

void DrawOnce(ast::Statement& statement, const std::vector<ast::ExprPtr*>& row,
              const std::string& sequence, const std::string& name) {
  auto* const insert = ast::TryAs<ast::InsertStatement>(&statement);
  std::unique_ptr<ast::WithClause>& with =
      insert != nullptr ? insert->with : ast::As<ast::SelectStatement>(statement).with;
  if (with == nullptr) with = std::make_unique<ast::WithClause>();
  auto draw = Make<ast::SelectStatement>(-1);
  draw->targets.emplace_back().expr =
      MakeCall({"pg_catalog", "nextval"}, -1, MakeText(sequence, -1));
  ast::CommonTable& table = with->tables.emplace_back();
  table.name = name;
  table.materialize = ast::CteMaterialize::kAlways;
  table.query = std::move(draw);
  for (ast::ExprPtr* const value : row) {
    ReplaceParts(value, [&](ast::Expr& part) -> ast::ExprPtr {
      const std::string* const named = SequenceOfCall(part);
      if (named == nullptr || *named != sequence) return nullptr;
      auto drawn = Make<ast::FromTable>(part.location);
      drawn->relation.name = name;
      auto scalar = Make<ast::Subquery>(part.location);
      scalar->query = warehouse::SelectAllOf(std::move(drawn));
      return scalar;
    });
  }
}

}  // namespace

void ShareSequenceValues(Parser& parser, ast::Statement* statement) {
  struct Mentions {
    int count = 0;
    bool draws = false;
  };
  if (parser.has_failed()) return;
  std::map<std::string, Mentions> sequences;
  ast::WalkExprs(*statement, [&sequences](ast::Expr& part) {
    if (const std::string* const name = SequenceOfCall(part)) {
      ++sequences[*name].count;
      sequences[*name].draws |= ast::As<ast::FunctionCall>(part).name[1] == "nextval";
    }
    return ast::WalkStep::kDescend;
  });
  int drawn_count = 0;
  for (const auto& [sequence, mentions] : sequences) {
    if (mentions.count < 2 || !mentions.draws) continue;
    const std::vector<ast::ExprPtr*> row = OnlyRowOf(*statement);
    if (row.empty()) {
      return parser.Refuse("NEXTVAL beside another mention of its sequence, for several rows,",
                           statement->location);
    }
    DrawOnce(*statement, row, sequence, "(next " + std::to_string(++drawn_count) + ")");
  }
}

}  // namespace helios::sql::dialect::oracle
