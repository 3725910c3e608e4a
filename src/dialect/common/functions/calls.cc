// Calls of functions: their arguments, what follows them, and what they become.
#include <algorithm>

#include "common/base/ascii.h"
#include "dialect/common/statements/readers.h"

namespace helios::sql::dialect::warehouse {

namespace {

using CallPtr = std::unique_ptr<ast::FunctionCall>;

ast::ExprPtr ReadCallArgument(Parser& parser, uint8_t power = power::kAny) {
  const int location = parser.location();
  if (parser.Is(TokenKind::kWord) && parser.IsAhead(Word::kFatArrow)) {
    auto named = Make<ast::NamedArgument>(location);
    named->name = AsciiLower(parser.ReadLabel());
    parser.Advance();
    named->value = ReadExpr(parser);
    return named;
  }
  if (!parser.Is(Word::kSelect) && !parser.Is(Word::kWith)) return ReadExpr(parser, power);
  auto subquery = Make<ast::Subquery>(location);
  subquery->query = ReadQuery(parser);
  return subquery;
}

// TRIM(LEADING 'x' FROM a), or TRIM(a, …).
void ReadTrimArguments(Parser& parser, ast::FunctionCall* call) {
  const bool is_left = parser.Take(Word::kLeading),
             is_right = !is_left && parser.Take(Word::kTrailing);
  const bool has_side = is_left || is_right || parser.Take(Word::kBoth);
  if (!parser.Is(Word::kFrom)) call->args = ReadExprs(parser);
  if (!has_side && !parser.Is(Word::kFrom)) return;
  parser.Expect(Word::kFrom);
  call->args.insert(call->args.begin(), ReadExpr(parser));
  const std::string mark = call->args.size() > 1 ? "_" : "";
  call->name = {is_left ? mark + "ltrim" : is_right ? mark + "rtrim" : "btrim"};
}

// With the words that the standard has between some of them.
void ReadOwnArguments(Parser& parser, ast::FunctionCall* call) {
  const std::string& name = call->name.back();
  if (parser.Is(Word::kRightParen)) return;
  if (parser.Is(Word::kStar) && parser.IsAhead(Word::kRightParen)) {
    call->star = parser.Take(Word::kStar);
    return;
  }
  if (name == "trim") {
    ReadTrimArguments(parser, call);
    return;
  }
  call->distinct = parser.Take(Word::kDistinct);
  if (!call->distinct) parser.Take(Word::kAll);
  const bool has_words =
      name == "extract" || name == "position" || name == "substring" || name == "substr";
  do {
    call->args.push_back(ReadCallArgument(parser, name == "position" ? power::kTerm : power::kAny));
    if (name == "struct" && parser.Take(Word::kAs)) {
      auto named = Make<ast::NamedArgument>(call->args.back()->location);
      named->name = parser.ReadLabel();
      named->value = std::move(call->args.back());
      call->args.back() = std::move(named);
    }
  } while (parser.Take(Word::kComma) ||
           (has_words &&
            (parser.Take(Word::kFrom) || parser.Take(Word::kIn) || parser.Take(Word::kFor))));
}

// Whether IGNORE NULLS is here. RESPECT NULLS is what holds without words.
bool TakeIgnoreNulls(Parser& parser) {
  parser.Take(Word::kRespect, Word::kNulls);
  return parser.Take(Word::kIgnore, Word::kNulls);
}

// Gives whether NULLs are to be ignored.
bool ReadCallEnd(Parser& parser, ast::FunctionCall* call) {
  bool ignores_nulls = TakeIgnoreNulls(parser);
  call->order_by = ReadOptionalOrderBy(parser);
  parser.Expect(Word::kRightParen);
  if (parser.Take(Word::kWithin, Word::kGroup)) {
    parser.Expect(Word::kLeftParen);
    call->within_group = true;
    call->order_by = ReadOptionalOrderBy(parser);
    parser.Expect(Word::kRightParen);
  }
  if (parser.Take(Word::kFilter, Word::kLeftParen)) {
    parser.Expect(Word::kWhere);
    call->filter = ReadExpr(parser);
    parser.Expect(Word::kRightParen);
  }
  ignores_nulls |= TakeIgnoreNulls(parser);
  if (parser.IsAhead(Word::kLeftParen) || parser.Ahead().kind == TokenKind::kWord)
    ReadOver(parser, call);
  return ignores_nulls;
}

// DECODE(value, search, result, …[, default]), where NULL finds NULL.
ast::ExprPtr MakeDecode(Parser& parser, ast::FunctionCall& call) {
  auto choice = Make<ast::Case>(call.location);
  for (size_t i = 1; i + 1 < call.args.size(); i += 2) {
    ast::ExprPtr same =
        MakeIsSame(CopyOf(parser, *call.args[0]), std::move(call.args[i]), call.location);
    choice->whens.push_back({std::move(same), std::move(call.args[i + 1]), call.location});
  }
  if (call.args.size() % 2 == 0) choice->else_result = std::move(call.args.back());
  parser.AddHeight();
  return choice;
}

// Of the results of a choice. Beside a part of a variant, a literal would be read as JSON.
void TypeTextsBesidePaths(const Parser& parser, std::span<ast::ExprPtr* const> results) {
  const bool has_path = std::ranges::any_of(results, [](const ast::ExprPtr* result) {
    const auto* const call = ast::TryAs<ast::FunctionCall>(result->get());
    return call != nullptr && (call->name.back() == "_field" || call->name.back() == "_subscript");
  });
  for (ast::ExprPtr* const result : results) {
    const auto* const text = ast::TryAs<ast::Constant>(result->get());
    if (!has_path || text == nullptr || text->constant_kind != ast::ConstantKind::kString) continue;
    const int location = text->location;
    *result = MakeOwn(parser, "_text", location, std::move(*result));
  }
}

ast::ExprPtr MakeCoalesce(Parser& parser, ast::FunctionCall& call) {
  auto first = Make<ast::Coalesce>(call.location);
  first->args = std::move(call.args);
  std::vector<ast::ExprPtr*> results;
  results.reserve(first->args.size());
  for (ast::ExprPtr& result : first->args) results.push_back(&result);
  TypeTextsBesidePaths(parser, results);
  return first;
}

ast::ExprPtr MakeConcat(Parser& parser, ast::FunctionCall& call) {
  ast::ExprPtr joined = std::move(call.args[0]);
  if (call.args.size() == 1) return MakeOwn(parser, "_text", call.location, std::move(joined));
  for (size_t i = 1; i < call.args.size() && !parser.has_failed(); ++i) {
    joined = MakeOwn(parser, "_concat", call.location, std::move(joined), std::move(call.args[i]));
    parser.AddHeight();
  }
  return joined;
}

// COUNT(a, b) counts the rows where neither is NULL.
ast::ExprPtr MakeCountOfRows(Parser& parser, CallPtr call) {
  auto row = Make<ast::Row>(call->location);
  row->explicit_row = true;
  row->fields = std::exchange(call->args, {});
  AddFilter(*call, MakeIsNotNull(CopyOf(parser, *row)));
  call->args.push_back(std::move(row));
  parser.AddHeight();
  return call;
}

// struct(a, 1 AS b, 2) is named_struct('a', a, 'b', 1, 'col3', 2).
void NameFieldsOfStruct(ast::FunctionCall& call) {
  ast::ExprList values = std::exchange(call.args, {});
  for (size_t i = 0; i < values.size(); ++i) {
    auto* const named = ast::TryAs<ast::NamedArgument>(values[i].get());
    const auto* const column = ast::TryAs<ast::ColumnRef>(values[i].get());
    call.args.push_back(MakeText(named != nullptr    ? named->name
                                 : column != nullptr ? column->names.back()
                                                     : fmt::format("col{}", i + 1),
                                 -1));
    call.args.push_back(std::move(named != nullptr ? named->value : values[i]));
  }
  call.name = {"named_struct"};
}

// Named arguments that stand in their places.
void TakeNamesOfRound(ast::FunctionCall& call) {
  constexpr std::string_view kNames[] = {"expr", "scale", "rounding_mode"};
  for (size_t i = 0; i < std::min(call.args.size(), std::size(kNames)); ++i) {
    auto* const named = ast::TryAs<ast::NamedArgument>(call.args[i].get());
    if (named != nullptr && named->name == kNames[i])
      call.args[i] = std::exchange(named->value, nullptr);
  }
}

// Each part of concat_ws may be an array, whose elements count as parts.
void JoinPartsOfConcat(Parser& parser, ast::FunctionCall& call) {
  for (size_t i = 1; i < call.args.size(); ++i)
    call.args[i] = MakeOwn(parser, "_joined", call.location, CopyOf(parser, *call.args[0]),
                           std::move(call.args[i]));
  parser.AddHeight();
}

// What no table can say. Null: the call is another one.
ast::ExprPtr MakeSpecialCall(Parser& parser, CallPtr& call) {
  const std::string name = call->name.back();
  const size_t count = call->args.size();
  if (name == "count" && count > 1) return MakeCountOfRows(parser, std::move(call));
  if (name == "count" && count == 1 && call->distinct && call->filter == nullptr &&
      IsOverWholePartition(*call)) {
    return CountDistinctInWindow(parser, std::move(call));
  }
  if (call->distinct || call->over != nullptr || call->filter != nullptr ||
      !call->order_by.empty()) {
    return nullptr;
  }
  if (name == "struct" && !IsSnowflake(parser)) NameFieldsOfStruct(*call);
  if (name == "object_construct" && call->star) call->name = {"_object_of_row"};
  if (count == 0) return nullptr;
  if (name == "coalesce" || (count == 2 && (name == "nvl" || name == "ifnull")))
    return MakeCoalesce(parser, *call);
  if (name == "decode" && count > 2) return MakeDecode(parser, *call);
  if (name == "iff" && count == 3)
    TypeTextsBesidePaths(parser, std::array{&call->args[1], &call->args[2]});
  if (name == "round" && IsSnowflake(parser)) TakeNamesOfRound(*call);
  if (name == "concat_ws" && !IsSnowflake(parser) && count > 1) JoinPartsOfConcat(parser, *call);
  if (name == "concat") return MakeConcat(parser, *call);
  if (name != "grouping" && name != "grouping_id") return nullptr;
  auto grouping = Make<ast::Grouping>(call->location);
  grouping->args = std::move(call->args);
  return grouping;
}

// A part of dates is written as a name or as a text, and has many spellings.
void NameUnits(const Parser& parser, const Formula& formula, ast::FunctionCall& call) {
  for (size_t i = 0; i < call.args.size(); ++i) {
    const bool is_trunc = i == 1 && call.name.back() == "trunc";
    if (formula.ParameterAt(i).kind != "unit" && !is_trunc) continue;
    const auto* const word = ast::TryAs<ast::ColumnRef>(call.args[i].get());
    const auto* const text = ast::TryAs<ast::Constant>(call.args[i].get());
    const bool is_word = word != nullptr && word->names.size() == 1 && !is_trunc;
    if (!is_word && text == nullptr) continue;
    const std::string_view unit =
        UnitNamed(is_word ? word->names[0] : text->text, FlavorOf(parser).vendor);
    if (!unit.empty()) call.args[i] = MakeText(std::string(unit), -1);
  }
}

// The call as a macro or a formula, if the dialect has one of its name.
ast::ExprPtr ApplyTables(Parser& parser, CallPtr call) {
  const Flavor& flavor = FlavorOf(parser);
  bool has_formula = false;
  for (const Formula* const formula : flavor.formulas().Named(call->name[0])) {
    has_formula |= !formula->row.is_macro;
    if (!formula->Takes(call->args.size())) continue;
    NameUnits(parser, *formula, *call);
    if (formula->row.is_macro) return ExpandMacro(parser, *formula, *call);
  }
  if (has_formula) call->name.insert(call->name.begin(), std::string(flavor.formulas().schema()));
  return call;
}

}  // namespace

ast::ExprPtr ReadChoice(Parser& parser, const Prefix& prefix) {
  ast::ExprPtr read = ReadCase(parser, prefix);
  auto& choice = ast::As<ast::Case>(*read);
  std::vector<ast::ExprPtr*> results = {&choice.else_result};
  for (ast::CaseWhen& when : choice.whens) results.push_back(&when.result);
  TypeTextsBesidePaths(parser, results);
  return read;
}

ast::ExprList ReadCallArguments(Parser& parser) {
  ast::ExprList arguments;
  if (!parser.Is(Word::kRightParen))
    ReadList(parser, [&] { arguments.push_back(ReadCallArgument(parser)); });
  parser.Expect(Word::kRightParen);
  return arguments;
}

ast::ExprPtr ReadFunctionCall(Parser& parser, ast::NameList name, int location) {
  const Flavor& flavor = FlavorOf(parser);
  const bool is_plain = name.size() == 1;
  auto call = Make<ast::FunctionCall>(location);
  call->name = std::move(name);
  if (is_plain && !IsSnowflake(parser)) call->name[0] = AsciiLower(call->name[0]);
  if (is_plain) {
    if (ast::ExprPtr own = flavor.read_session_call(parser, call->name[0], location)) return own;
  }
  ReadOwnArguments(parser, call.get());
  const bool ignores_nulls = ReadCallEnd(parser, call.get());
  if (!is_plain || parser.has_failed()) return call;
  constexpr std::string_view kOfRows[] = {"first_value", "last_value", "nth_value", "lag", "lead"};
  const bool is_pick =
      !IsSnowflake(parser) && (call->name[0] == "first" || call->name[0] == "last" ||
                               (call->name[0] == "any_value" && ignores_nulls));
  if (std::ranges::find(kOfRows, call->name[0]) != std::end(kOfRows) || is_pick) {
    return FinishValueOfRow(parser, std::move(call), ignores_nulls);
  }
  if (ignores_nulls) parser.Refuse(fmt::format("IGNORE NULLS of {}", call->name[0]), location);
  if (ast::ExprPtr special = MakeSpecialCall(parser, call)) return special;
  if (IsSnowflake(parser) && call->name[0] == "conditional_true_event" && call->args.size() == 1 &&
      call->over != nullptr)
    return CountTrueEvents(parser, std::move(call));
  // An array can lose its equal elements afterwards.
  if (call->name[0] == "array_agg" && call->distinct && call->over != nullptr) {
    call->distinct = false;
    return MakeOwn(parser, "array_distinct", location, ApplyTables(parser, std::move(call)));
  }
  return ApplyTables(parser, std::move(call));
}

}  // namespace helios::sql::dialect::warehouse
