#include "dialect/mysql/parser/text_search.h"

#include <fmt/ranges.h>

#include "common/base/ascii.h"
#include "common/types/text.h"
#include "dialect/mysql/parser/readers.h"
#include "dialect/mysql/rules/bound.h"
#include "query/sql/ast/util.h"

namespace helios::sql::mysql {

using dialect::MakeCall;
using dialect::MakeCast;
using dialect::MakeText;

namespace {

// They part words. PostgreSQL would see addresses, paths and numbers in what they join.
constexpr std::string_view kSigns = "!\"#$%&'()*+,-./:;<=>?@[\\]^`{|}~";
constexpr size_t kLettersMin = 3;  // innodb_ft_min_token_size
constexpr std::string_view kStopWords[] = {"about", "are",   "com",  "for",  "from", "how",
                                           "that",  "the",   "this", "und",  "was",  "what",
                                           "when",  "where", "who",  "will", "with", "www"};

ast::ExprPtr MakeConfiguration(int location) {
  return MakeCast(MakeText("simple", location), "regconfig", location);
}

// Reads +must -never maybe prefix* "a phrase" (a group).
class QueryReader {
 public:
  QueryReader(std::string_view text, bool is_boolean) : rest_(text), is_boolean_(is_boolean) {}

  // Up to the end, or to a closing parenthesis. Empty: nothing matches.
  std::string ReadGroup(int depth) {
    constexpr int kDepthMax = 32;
    std::vector<std::string> required, optional, excluded;
    std::vector<std::string>* list = &optional;
    while (!rest_.empty()) {
      std::string term;
      if (IsLetter(rest_[0])) {
        term = ReadWord(/*in_phrase=*/false);
      } else {
        const char sign = is_boolean_ ? rest_[0] : ' ';
        rest_.remove_prefix(1);
        if (sign == ')' && depth > 0) break;
        if (sign == '+' || sign == '-') list = sign == '+' ? &required : &excluded;
        if (sign != '"' && (sign != '(' || depth == kDepthMax)) continue;
        term = sign == '"' ? ReadPhrase() : ReadGroup(depth + 1);
      }
      if (!term.empty()) list->push_back(std::move(term));
      list = &optional;
    }
    if (required.empty() && optional.empty()) return "";
    std::string query = required.empty() ? fmt::format("({})", fmt::join(optional, " | "))
                                         : fmt::format("{}", fmt::join(required, " & "));
    for (const std::string& term : excluded) query += " & !" + term;
    return "(" + query + ")";
  }

 private:
  static bool IsLetter(char c) { return !IsSpace(c) && kSigns.find(c) == std::string_view::npos; }

  std::string ReadWord(bool in_phrase) {
    const auto length =
        static_cast<size_t>(std::ranges::find_if_not(rest_, IsLetter) - rest_.begin());
    const std::string word = AsciiLower(rest_.substr(0, length));
    rest_.remove_prefix(length);
    if (is_boolean_ && rest_.starts_with('*')) return "'" + word + "':*";
    const bool counts =
        Utf8Length(word) >= kLettersMin && std::ranges::count(kStopWords, word) == 0;
    return counts || in_phrase ? "'" + word + "'" : "";
  }

  std::string ReadPhrase() {
    std::vector<std::string> words;
    while (!rest_.empty()) {
      if (IsLetter(rest_[0])) {
        words.push_back(ReadWord(/*in_phrase=*/true));
        continue;
      }
      const bool ends = rest_[0] == '"';
      rest_.remove_prefix(1);
      if (ends) break;
    }
    return words.empty() ? "" : fmt::format("({})", fmt::join(words, " <-> "));
  }

  std::string_view rest_;
  const bool is_boolean_;
};

// IN BOOLEAN MODE: true.
bool ReadSearchMode(Parser& parser) {
  bool is_boolean = false;
  if (parser.Take(Word::kIn)) {
    is_boolean = parser.Take(Word::kBoolean);
    if (!is_boolean) parser.Expect(Word::kNatural, Word::kLanguage);
    parser.Expect(Word::kMode);
  }
  if (parser.Is(Word::kWith)) parser.Refuse("WITH QUERY EXPANSION");
  return is_boolean;
}

}  // namespace

ast::ExprPtr MakeSearchedWords(ast::ExprList columns, int location) {
  ast::ExprPtr text;
  for (ast::ExprPtr& column : columns) {
    auto value = Make<ast::Coalesce>(location);
    value->args.push_back(MakeCast(std::move(column), "text", location));
    value->args.push_back(MakeText("", location));
    auto bytes = Make<ast::Collate>(location);
    bytes->operand = std::move(value);
    bytes->collation = {"pg_catalog", "C"};
    if (text == nullptr) {
      text = std::move(bytes);
      continue;
    }
    text = MakeCall({"pg_catalog", "textcat"}, location, std::move(text), MakeText(" ", location));
    text = MakeCall({"pg_catalog", "textcat"}, location, std::move(text),
                    ast::ExprPtr(std::move(bytes)));
  }
  text = MakeCall({"pg_catalog", "translate"}, location, std::move(text),
                  MakeText(std::string(kSigns), location),
                  MakeText(std::string(kSigns.size(), ' '), location));
  return MakeCall({"pg_catalog", "to_tsvector"}, location, MakeConfiguration(location),
                  std::move(text));
}

std::string SearchQueryOf(std::string_view text, bool is_boolean) {
  const std::string query = QueryReader(text, is_boolean).ReadGroup(0);
  return query.empty() ? "'a' & !'a'" : query;
}

// CASE WHEN words @@ query THEN a rank above 0 ELSE 0 END
ast::ExprPtr ReadMatch(Parser& parser, const Prefix&) {
  const int location = parser.location();
  parser.Advance();
  ast::ExprList columns;
  dialect::ReadListInParentheses(parser, [&] { columns.push_back(dialect::ReadExpr(parser)); });
  parser.Expect(Word::kAgainst, Word::kLeftParen);
  ast::ExprPtr text = dialect::ReadExpr(parser, dialect::power::kTerm);
  const bool is_boolean = ReadSearchMode(parser);
  parser.Expect(Word::kRightParen);
  if (parser.has_failed()) return text;
  const auto* const constant = ast::TryAs<ast::Constant>(text.get());
  text = constant != nullptr ? MakeText(SearchQueryOf(constant->text, is_boolean), location)
                             : MakeCall({kSchema, "search_query"}, location, std::move(text),
                                        dialect::MakeInteger(is_boolean ? 1 : 0, location));
  ast::ExprPtr query = MakeCall({"pg_catalog", "to_tsquery"}, location, MakeConfiguration(location),
                                std::move(text));
  ast::ExprPtr words = MakeSearchedWords(std::move(columns), location);
  auto rank = Make<ast::MinMax>(location);
  rank->greatest = true;
  rank->args.push_back(
      MakeCall({"pg_catalog", "ts_rank"}, location, ast::Clone(*words), ast::Clone(*query)));
  rank->args.push_back(MakeCast(MakeText("1e-9", location), "float8", location));
  auto match = Make<ast::Case>(location);
  match->whens.push_back(
      {dialect::MakeOperator({"@@"}, std::move(words), std::move(query), location), std::move(rank),
       location});
  match->else_result = dialect::MakeInteger(0, location);
  return match;
}

bool IsMatch(const expr::Expr& expr) {
  if (expr.kind != expr::ExprKind::kCase) return false;
  const auto* const test = BoundAs<expr::FunctionExpr>(expr.children[0].get());
  return test != nullptr && test->operator_name == "@@";
}

}  // namespace helios::sql::mysql
