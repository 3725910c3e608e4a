// JSON_VALUE and JSON_TABLE, which have words between their arguments.
#include "common/base/ascii.h"
#include "dialect/common/parser/queries.h"
#include "dialect/mysql/functions/special_calls.h"
#include "query/sql/ast/util.h"

namespace helios::sql::mysql {

using dialect::MakeCall;
using dialect::MakeText;

namespace {

// NESTED and ERROR mean something only here.
bool TakeSpelled(Parser& parser, std::string_view word) {
  if (!parser.Is(TokenKind::kWord) || !EqualsIgnoringCase(parser.token().text, word)) return false;
  parser.Advance();
  return true;
}

// NULL ON EMPTY, DEFAULT 'x' ON EMPTY and NULL ON ERROR. Gives the default; null: there is none.
ast::ExprPtr ReadOnEmpty(Parser& parser) {
  ast::ExprPtr on_empty;
  while (true) {
    const int location = parser.location();
    ast::ExprPtr value;
    if (TakeSpelled(parser, "error")) parser.Refuse("ERROR ON EMPTY or ON ERROR", location);
    if (parser.Take(Word::kDefault)) {
      value = dialect::ReadExpr(parser, dialect::power::kSign);
    } else if (!parser.Take(Word::kNull)) {
      return on_empty;
    }
    parser.Expect(Word::kOn);
    if (parser.Take(Word::kEmpty)) {
      on_empty = std::move(value);
    } else if (!TakeSpelled(parser, "error")) {
      parser.Fail();
    } else if (value != nullptr) {
      parser.Refuse("DEFAULT ... ON ERROR", location);
    }
  }
}

ast::ExprPtr OrOnEmpty(ast::ExprPtr found, ast::ExprPtr on_empty) {
  if (on_empty == nullptr) return found;
  auto choice = Make<ast::Coalesce>(found->location);
  choice->args.push_back(std::move(found));
  choice->args.push_back(std::move(on_empty));
  return choice;
}

// The conversion that a type has been read as, applied to what a path has found.
ast::ExprPtr Converted(ast::ExprPtr conversion, ast::ExprPtr found) {
  auto* const call = ast::TryAs<ast::FunctionCall>(conversion.get());
  if (call == nullptr) return found;  // After an error.
  if (call->name.back() == "_as_json") return found;
  const int location = found->location;
  call->args[0] = MakeCall({kSchema, "_json_scalar"}, location, std::move(found));
  return conversion;
}

// JSON_TABLE is a lateral query. Each path for rows is a set of its matches, and each column an
// expression over one of these.
class JsonTableReader {
 public:
  JsonTableReader(Parser& parser, int location)
      : parser_(parser), location_(location), select_(Make<ast::SelectStatement>(location)) {}

  // Behind the parenthesis.
  ast::FromPtr Run() {
    ast::ExprPtr document = dialect::ReadExpr(parser_);
    parser_.Expect(Word::kComma);
    ReadRows(std::move(document));
    parser_.Expect(Word::kRightParen);
    auto table = Make<ast::FromSubquery>(location_);
    table->lateral = true;
    table->alias = dialect::ReadOptionalAlias(parser_);
    if (table->alias == nullptr) parser_.Fail();
    table->query = std::move(select_);
    return table;
  }

 private:
  ast::ExprPtr ReadPath() { return MakeText(parser_.ReadText(), location_); }

  ast::ExprPtr ColumnOf(const std::string& rows, const char* name) const {
    auto column = Make<ast::ColumnRef>(location_);
    column->names = {rows, name};
    return column;
  }

  // 'path' COLUMNS (…)
  void ReadRows(ast::ExprPtr document) {
    const Parser::Level level(parser_);
    const std::string rows = fmt::format("(rows {})", ++path_count_);
    auto matches = Make<ast::FromFunction>(location_);
    matches->with_ordinality = true;
    matches->functions.emplace_back().call =
        MakeCall({"pg_catalog", "jsonb_array_elements"}, location_,
                 MakeCall({kSchema, "_json_matches"}, location_, std::move(document), ReadPath()));
    matches->alias = std::make_unique<ast::Alias>();
    matches->alias->name = rows;
    matches->alias->columns = {"(value)", "(number)"};
    AddRows(std::move(matches));
    parser_.Expect(Word::kColumns);
    bool has_nested = false;
    dialect::ReadListInParentheses(parser_, [&] {
      const bool may_nest =
          parser_.IsAhead(Word::kPath) || parser_.Ahead().kind == TokenKind::kText;
      if (!may_nest || !TakeSpelled(parser_, "nested")) return ReadColumnOf(rows);
      if (std::exchange(has_nested, true)) parser_.Refuse("a NESTED PATH beside another one");
      parser_.Take(Word::kPath);
      ReadRows(ColumnOf(rows, "(value)"));
    });
    parser_.AddHeight();
  }

  // A row without nested ones stays, with NULLs in their columns.
  void AddRows(ast::FromPtr matches) {
    if (select_->from.empty()) return select_->from.push_back(std::move(matches));
    auto always = Make<ast::Constant>(location_);
    always->constant_kind = ast::ConstantKind::kBoolean;
    always->bool_value = true;
    auto join = Make<ast::FromJoin>(location_);
    join->join = ast::JoinKind::kLeft;
    join->left = std::move(select_->from[0]);
    join->right = std::move(matches);
    join->on = std::move(always);
    select_->from[0] = std::move(join);
  }

  void ReadColumnOf(const std::string& rows) {
    ast::TargetItem& target = select_->targets.emplace_back();
    target.location = parser_.location();
    target.name = parser_.ReadName();
    if (parser_.Take(Word::kFor, Word::kOrdinality)) {
      target.expr = ColumnOf(rows, "(number)");
      return;
    }
    ast::ExprPtr conversion = ReadColumnAsCast(parser_, dialect::MakeNull(location_), location_);
    const bool tells_presence = parser_.Take(Word::kExists);
    parser_.Expect(Word::kPath);
    ast::ExprPtr value = ColumnOf(rows, "(value)");
    if (tells_presence) {
      target.expr = MakeCall({kSchema, "json_contains_path"}, location_, std::move(value),
                             MakeText("one", location_), ReadPath());
      return;
    }
    value = MakeJsonExtract(std::move(value), ReadPath(), location_);
    ast::ExprPtr on_empty = ReadOnEmpty(parser_);
    if (on_empty != nullptr)
      on_empty = MakeCall({kSchema, "_as_json"}, location_, std::move(on_empty));
    target.expr =
        Converted(std::move(conversion), OrOnEmpty(std::move(value), std::move(on_empty)));
  }

  Parser& parser_;
  const int location_;
  std::unique_ptr<ast::SelectStatement> select_;
  int path_count_ = 0;
};

}  // namespace

ast::ExprPtr MakeJsonExtract(ast::ExprPtr document, ast::ExprPtr path, int location) {
  return MakeCall({kSchema, "json_extract"}, location, std::move(document), std::move(path));
}

// JSON_VALUE(document, path [RETURNING type] [… ON EMPTY] [… ON ERROR])
ast::ExprPtr ReadJsonValue(Parser& parser, int location) {
  ast::ExprPtr document = dialect::ReadExpr(parser);
  parser.Expect(Word::kComma);
  ast::ExprPtr found = MakeJsonExtract(std::move(document), dialect::ReadExpr(parser), location);
  ast::ExprPtr conversion =
      parser.Take(Word::kReturning)
          ? ReadCastTarget(parser, dialect::MakeNull(location), location)
          : MakeCall({kSchema, "_as_char"}, location, dialect::MakeNull(location));
  ast::ExprPtr on_empty = ReadOnEmpty(parser);
  if (on_empty != nullptr) {
    on_empty = MakeCall({kSchema, "_as_json_value"}, location, std::move(on_empty));
  }
  parser.Expect(Word::kRightParen);
  return Converted(std::move(conversion), OrOnEmpty(std::move(found), std::move(on_empty)));
}

ast::FromPtr ReadOwnFromItem(Parser& parser) {
  const int location = parser.location();
  if (!parser.Take(Word::kJsonTable, Word::kLeftParen)) return ReadSchemaTable(parser);
  return JsonTableReader(parser, location).Run();
}

}  // namespace helios::sql::mysql
