// Snowflake's table functions, and what it has in FROM that HeliosDB refuses.
#include <algorithm>

#include "common/base/ascii.h"
#include "dialect/snowflake/parser/query_readers.h"
#include "query/sql/ast/util.h"

namespace helios::sql::dialect::snowflake {

namespace {

using warehouse::MakeOwn;

// The arguments in the order of `names`; null where one is left out.
ast::ExprList ArgumentsByName(Parser& parser, std::span<const std::string_view> names) {
  ast::ExprList given = warehouse::ReadCallArguments(parser), ordered(names.size());
  for (size_t i = 0; i < given.size(); ++i) {
    auto* const named = ast::TryAs<ast::NamedArgument>(given[i].get());
    const size_t index =
        named == nullptr ? i : std::ranges::find(names, named->name) - names.begin();
    if (index >= names.size()) {
      parser.Refuse(
          named == nullptr ? "a further argument" : "the argument " + AsciiUpper(named->name),
          given[i]->location);
      break;
    }
    ordered[index] = std::move(named == nullptr ? given[i] : named->value);
  }
  if (ordered[0] == nullptr) {
    parser.FailBefore();
    ordered[0] = MakeNull(-1);
  }
  return ordered;
}

ast::ExprPtr MakeFlatten(Parser& parser, ast::ExprList given, int location) {
  given.resize(5);
  given[0] = MakeOwn(parser, "_json", location, std::move(given[0]));
  if (given[1] == nullptr) given[1] = MakeText("", -1);
  if (given[2] == nullptr) given[2] = MakeTruth(false, -1);
  if (given[3] == nullptr) given[3] = MakeTruth(false, -1);
  if (given[4] == nullptr) given[4] = MakeText("both", -1);
  return MakeCall({binder::kWarehouseSchema, "flatten"}, location, std::move(given));
}

ast::FromPtr ItemOfCall(ast::ExprPtr call, std::unique_ptr<ast::Alias> alias) {
  auto item = Make<ast::FromFunction>(call->location);
  item->functions.emplace_back().call = std::move(call);
  item->alias = std::move(alias);
  return item;
}

// SPLIT_TO_TABLE has SEQ, INDEX from 1, and VALUE as a text.
std::unique_ptr<ast::SelectStatement> ReadSplitToTable(Parser& parser, const char* split,
                                                       int location) {
  ast::ExprList pieces;
  pieces.push_back(MakeOwn(parser, split, location, warehouse::ReadCallArguments(parser)));
  auto query = Make<ast::SelectStatement>(location);
  const auto column = [location](const char* name) {
    return MakeColumn({"_pieces", name}, location);
  };
  query->targets.push_back({column("seq"), "seq"});
  query->targets.push_back(
      {MakeOperator({"+"}, column("index"), MakeInteger(1, -1), location), "index"});
  query->targets.push_back({MakeOwn(parser, "_text", location, column("value")), "value"});
  query->from.push_back(ItemOfCall(MakeFlatten(parser, std::move(pieces), location),
                                   warehouse::MakeAlias("_pieces")));
  return query;
}

// SEQ4 and its kin read the one column.
ast::FromPtr ReadGenerator(Parser& parser, int location) {
  constexpr std::string_view kNames[] = {"rowcount"};
  ast::ExprPtr count = MakeCast(std::move(ArgumentsByName(parser, kNames)[0]), "int8", location);
  ast::ExprPtr last = MakeOperator({"-"}, std::move(count), MakeInteger(1, -1), location);
  return ItemOfCall(
      MakeCall({"pg_catalog", "generate_series"}, location, MakeInteger(0, -1), std::move(last)),
      warehouse::MakeAlias("_generator", {"_seq"}));
}

// `is_wrapped`: it stands in TABLE(…), whose parenthesis follows it.
ast::FromPtr ReadTableFunction(Parser& parser, bool is_wrapped) {
  const Parser::Level level(parser);
  const int location = parser.location();
  const auto read_alias = [&] {
    if (is_wrapped) parser.Expect(Word::kRightParen);
    return warehouse::ReadAliasWithColumns(parser);
  };
  ast::NameList name = parser.ReadNames();
  const std::string own = name.size() == 1 ? name[0] : "";
  parser.Expect(Word::kLeftParen);
  if (own == "result_scan") parser.Refuse("RESULT_SCAN in this place", location);
  if (own == "generator") {
    ast::FromPtr item = ReadGenerator(parser, location);
    read_alias();  // It has no columns that an alias could name.
    return item;
  }
  if (own == "split_to_table" || own == "strtok_split_to_table") {
    auto query =
        ReadSplitToTable(parser, own == "split_to_table" ? "split" : "strtok_to_array", location);
    ast::FromPtr item = warehouse::MakeItem(std::move(query), read_alias());
    ast::As<ast::FromSubquery>(*item).lateral = true;
    return item;
  }
  constexpr std::string_view kOfFlatten[] = {"input", "path", "outer", "recursive", "mode"};
  ast::ExprPtr call =
      own == "flatten" ? MakeFlatten(parser, ArgumentsByName(parser, kOfFlatten), location)
                       : MakeCall(std::move(name), location, warehouse::ReadCallArguments(parser));
  std::unique_ptr<ast::Alias> alias = read_alias();
  if (alias == nullptr && own == "flatten")
    alias = warehouse::MakeAlias(fmt::format("_flatten_{}", location));
  return ItemOfCall(std::move(call), std::move(alias));
}

}  // namespace

ast::FromPtr ReadOwnItem(Parser& parser) {
  if (parser.Is(TokenKind::kStage)) parser.Refuse("a query over the files of a stage");
  if (parser.Take(Word::kTable, Word::kLeftParen)) {
    if (!parser.IsName()) parser.Refuse("TABLE of a text or a variable");
    return ReadTableFunction(parser, true);
  }
  const bool is_own =
      parser.Is("flatten") || parser.Is("split_to_table") || parser.Is("strtok_split_to_table");
  if (is_own && parser.IsAhead(Word::kLeftParen)) return ReadTableFunction(parser, false);
  return warehouse::ReadValuesItem(parser);
}

bool RefuseTableOption(Parser& parser, ast::FromTable*) {
  if (!parser.Is(TokenKind::kWord) || !parser.IsAhead(Word::kLeftParen)) return false;
  if (parser.Is(Word::kAt) || parser.Is(Word::kBefore)) parser.Refuse("time travel");
  if (parser.Is("changes")) parser.Refuse("CHANGES");
  return false;
}

void ReadSelectEnd(Parser& parser, ast::SelectStatement* select) {
  if (parser.Is(Word::kConnect) || (parser.Is(Word::kStart) && parser.IsAhead(Word::kWith))) {
    parser.Refuse("CONNECT BY");
  }
  warehouse::ReadQualify(parser, select);
}

// A query that is UNION ALL and names itself. Any other one means a table of its name.
void FindRecursion(ast::WithClause* with) {
  for (const ast::CommonTable& table : with->tables) {
    const auto* const query = ast::TryAs<ast::SelectStatement>(table.query.get());
    if (query == nullptr || query->op != ast::SetOperation::kUnion || !query->all) continue;
    ast::WalkRelations(*query->right, [&](const ast::RelationName& name) {
      with->recursive |= name.schema.empty() && name.name == table.name;
    });
  }
}

}  // namespace helios::sql::dialect::snowflake
