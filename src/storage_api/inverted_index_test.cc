#include "storage_api/inverted_index.h"

#include <gtest/gtest.h>

#include <algorithm>

#include "common/types/io.h"

namespace helios::hidb {
namespace {

IndexPart PartOf(Oid type, EntryClass entry_class) {
  IndexPart part;
  part.type = {type};
  part.physical = PhysicalTypeOf(type);
  part.entry_class = entry_class;
  return part;
}

Value Parse(Oid type, std::string_view text) {
  auto value = ParseTextValue({type}, text, TextFormat());
  EXPECT_TRUE(value.ok()) << text << ": " << value.status().ToString();
  return *value;
}

// Whether a search finds a row with these words.
bool Finds(const EntryQuery& query, const std::vector<std::string>& words) {
  switch (query.kind) {
    case EntryQuery::Kind::kEvery:
      return true;
    case EntryQuery::Kind::kNone:
      return false;
    case EntryQuery::Kind::kWord:
      return std::ranges::count(words, query.word) > 0;
    case EntryQuery::Kind::kRanges:
      return std::ranges::any_of(words, [&](const std::string& word) {
        return std::ranges::any_of(query.ranges, [&](const KeyRange& range) {
          return word >= range.begin && word < range.end;
        });
      });
    case EntryQuery::Kind::kAtLeast:
      return static_cast<size_t>(std::ranges::count_if(query.parts, [&](const EntryQuery& part) {
               return Finds(part, words);
             })) >= query.count;
  }
  return false;
}

class Index {
 public:
  Index(Oid type, EntryClass entry_class) : part_(PartOf(type, entry_class)) {}

  EntryQuery Search(EntryOperator op, const Value& argument, double similarity_min = 0) const {
    auto query = MakeEntryQuery({3, part_}, op, argument, similarity_min);
    EXPECT_TRUE(query.ok());
    return *query;
  }
  bool Finds(EntryOperator op, std::string_view value, const Value& argument,
             double similarity_min = 0) const {
    std::vector<std::string> words;
    const Vector values = Parse(part_.type.oid, value).ToConstant();
    EXPECT_TRUE(AppendWords({3, part_}, values, 0, &words).ok());
    return hidb::Finds(Search(op, argument, similarity_min), words);
  }

 private:
  const IndexPart part_;
};

using Op = EntryOperator;
constexpr Oid kInts = type_oid::kInt4Array;
constexpr Oid kTexts = type_oid::kTextArray;

TEST(EntryQuery, FindsArraysByTheirElements) {
  const Index index(kInts, EntryClass::kArray);
  const auto ints = [](std::string_view text) { return Parse(kInts, text); };
  EXPECT_TRUE(index.Finds(Op::kContains, "{1,2,3}", ints("{3,1}")));
  EXPECT_FALSE(index.Finds(Op::kContains, "{1,2,3}", ints("{3,4}")));
  EXPECT_FALSE(index.Finds(Op::kContains, "{1,NULL}", ints("{NULL}")));
  EXPECT_TRUE(index.Finds(Op::kOverlaps, "{1,2}", ints("{2,9}")));
  EXPECT_FALSE(index.Finds(Op::kOverlaps, "{1,2}", ints("{}")));
  EXPECT_TRUE(index.Finds(Op::kContainedIn, "{}", ints("{5}")));
  EXPECT_FALSE(index.Finds(Op::kContainedIn, "{6}", ints("{5}")));
  EXPECT_TRUE(index.Finds(Op::kEqual, "{1,NULL}", ints("{1,NULL}")));
  EXPECT_FALSE(index.Finds(Op::kEqual, "{1}", ints("{1,NULL}")));
  EXPECT_TRUE(index.Finds(Op::kHasElement, "{{1,2},{3,4}}", Value::Int4(4)));
  EXPECT_EQ(index.Search(Op::kContains, ints("{}")).kind, EntryQuery::Kind::kEvery);
  EXPECT_EQ(index.Search(Op::kContains, Value::Null({kInts})).kind, EntryQuery::Kind::kNone);
}

TEST(EntryQuery, ManyWordsShareACursor) {
  const Index index(kInts, EntryClass::kArray);
  std::string text = "{0";
  for (int i = 1; i < 5000; ++i) text += fmt::format(",{}", i * 2);
  const Value many = Parse(kInts, text + "}");
  EXPECT_EQ(index.Search(Op::kOverlaps, many).kind, EntryQuery::Kind::kRanges);
  EXPECT_TRUE(index.Finds(Op::kOverlaps, "{9998}", many));
  EXPECT_FALSE(index.Finds(Op::kOverlaps, "{9997}", many));
  // Of all of them, some are looked for: the rest is left to the filter.
  EXPECT_LE(index.Search(Op::kContains, many).parts.size(), 256);
}

struct DocumentCase {
  std::string_view document;
  Op op;
  std::string_view argument;
  bool by_names;  // Whether jsonb_ops finds it,
  bool by_paths;  // and jsonb_path_ops.
};

TEST(EntryQuery, FindsDocumentsByNamesOrPaths) {
  constexpr std::string_view kDocument =
      R"({"a": 1, "b": {"c": [1, "x", null]}, "long": "0123456789012345678901234567890123456789012345678901234567890123456789"})";
  const DocumentCase cases[] = {
      {kDocument, Op::kContains, R"({"a": 1.0})", true, true},
      {kDocument, Op::kContains, R"({"b": {"c": ["x"]}})", true, true},
      // Each word is there, and not on this path.
      {kDocument, Op::kContains, R"({"b": 1})", true, false},
      {kDocument, Op::kContains, R"({"a": "1"})", false, false},
      {R"(["x", 5])", Op::kContains, R"("x")", true, true},
      {kDocument, Op::kFindsPath, "$.b.c[*] ? (@ == 1)", true, true},
      {kDocument, Op::kFindsPath, "$.a.c ? (@ == 1)", true, false},
      {kDocument, Op::kFindsPath, "$.b.d", false, true},
      {kDocument, Op::kFindsPath, "$.z == 1", true, true},
      {kDocument, Op::kMatchesPath, "$.z == 1 || $.a == 1", true, true},
      {kDocument, Op::kMatchesPath, "$.z == 1 || $.a == 2", false, false},
      {kDocument, Op::kMatchesPath, "!($.a == 2)", true, true},
      {kDocument, Op::kMatchesPath, "$.**.c == \"x\"", true, true},
      {kDocument, Op::kMatchesPath, "$.b.c.size() == 3", true, true},
  };
  const Index names(type_oid::kJsonb, EntryClass::kJsonb);
  const Index paths(type_oid::kJsonb, EntryClass::kJsonbPaths);
  for (const DocumentCase& one : cases) {
    const Value argument =
        Parse(one.op == Op::kContains ? type_oid::kJsonb : type_oid::kJsonpath, one.argument);
    EXPECT_EQ(names.Finds(one.op, one.document, argument), one.by_names) << one.argument;
    EXPECT_EQ(paths.Finds(one.op, one.document, argument), one.by_paths) << one.argument;
  }
  EXPECT_TRUE(names.Finds(Op::kHasName, kDocument, Value::Text("c")));
  EXPECT_TRUE(names.Finds(Op::kHasName, R"(["q\"z"])", Value::Text("q\"z")));
  EXPECT_FALSE(names.Finds(Op::kHasName, R"({"k": "x"})", Value::Text("x")));
  EXPECT_TRUE(names.Finds(Op::kHasAnyName, kDocument, Parse(kTexts, "{z,a}")));
  EXPECT_FALSE(names.Finds(Op::kHasAllNames, kDocument, Parse(kTexts, "{z,a}")));
}

struct PatternCase {
  std::string_view text;
  Op op;
  std::string_view pattern;
  bool is_found;
};

TEST(EntryQuery, FindsTextsByWhatTheirPatternsAskFor) {
  const PatternCase cases[] = {
      {"the quick fox", Op::kLike, "%quick%", true},
      {"the quick fox", Op::kLike, "%QUICK%", true},
      {"the quick fox", Op::kLike, "%quack%", false},
      // A word that a pattern ends has an end.
      {"the quicker fox", Op::kLike, "%quick fox", false},
      {"the quicker fox", Op::kLike, "%quick%fox", true},
      {"a", Op::kLike, "%a%", true},
      {"100% sure", Op::kLike, "100\\% sure", true},
      {"the quick fox", Op::kMatchesRegex, "qu(ick|ack) fox", true},
      {"the quick fox", Op::kMatchesRegex, "quack|quock", false},
      {"the quick fox", Op::kMatchesRegex, "quick(ly)? f", true},
      {"the quick fox", Op::kMatchesRegex, "quick(lier)+ f", false},
      {"the quiiick fox", Op::kMatchesRegex, "qui+ck", true},
      {"the quck fox", Op::kMatchesRegex, "qui*ck", true},
      {"the quick fox", Op::kMatchesRegex, "^uick", false},
      {"the quick fox", Op::kMatchesRegex, "[a-z]uick$|fox$", true},
      {"tab", Op::kMatchesRegex, "\\x74ab", true},
      // The long s has the capital of the short one.
      {"\u017f\u017fss", Op::kMatchesRegex, "ssss", true},
  };
  const Index index(type_oid::kText, EntryClass::kTrigrams);
  for (const PatternCase& one : cases) {
    EXPECT_EQ(index.Finds(one.op, one.text, Value::Text(std::string(one.pattern))), one.is_found)
        << one.text << " by " << one.pattern;
  }
  EXPECT_EQ(index.Search(Op::kLike, Value::Text("%ab%")).kind, EntryQuery::Kind::kEvery);
}

TEST(EntryQuery, ASimilarTextHasEnoughOfTheTrigrams) {
  const Index index(type_oid::kText, EntryClass::kTrigrams);
  const Value word = Value::Text("word");
  EXPECT_TRUE(index.Finds(Op::kIsSimilar, "two words", word, 0.3));
  EXPECT_FALSE(index.Finds(Op::kIsSimilar, "two words", word, 0.9));
  EXPECT_FALSE(index.Finds(Op::kIsSimilar, "nothing", word, 0.1));
  EXPECT_TRUE(index.Finds(Op::kIsSimilar, "nothing", word, 0));
}

TEST(EntryQuery, KnowsWhetherEveryRowThatItFindsMatches) {
  const Index arrays(kTexts, EntryClass::kArray);
  const std::string long_text(100, 'x');
  EXPECT_TRUE(arrays.Search(Op::kContains, Parse(kTexts, "{a,b}")).is_exact);
  EXPECT_TRUE(arrays.Search(Op::kOverlaps, Parse(kTexts, "{a,b}")).is_exact);
  EXPECT_TRUE(arrays.Search(Op::kHasElement, Value::Text("a")).is_exact);
  EXPECT_FALSE(arrays.Search(Op::kContains, Parse(kTexts, "{a," + long_text + "}")).is_exact);
  EXPECT_FALSE(arrays.Search(Op::kContainedIn, Parse(kTexts, "{a,b}")).is_exact);
  EXPECT_FALSE(arrays.Search(Op::kEqual, Parse(kTexts, "{a,b}")).is_exact);

  const Index lexemes(type_oid::kTsvector, EntryClass::kLexemes);
  const auto is_exact = [&](const std::string& query) {
    return lexemes.Search(Op::kMatchesQuery, Parse(type_oid::kTsquery, query)).is_exact;
  };
  EXPECT_TRUE(is_exact("a"));
  EXPECT_TRUE(is_exact("a & (b | c:*)"));
  for (const std::string query :
       {"a & !b", "a <-> b", "a & (b <-> c)", "a | b <2> c", "a:A", "a:A & a", "a & a:A"}) {
    EXPECT_FALSE(is_exact(query)) << query;
  }
  EXPECT_FALSE(is_exact(long_text));

  const Index documents(type_oid::kJsonb, EntryClass::kJsonb);
  EXPECT_FALSE(documents.Search(Op::kContains, Parse(type_oid::kJsonb, R"({"a": 1})")).is_exact);
}

TEST(EntryQuery, FindsValuesByTheirOrder) {
  const Index index(type_oid::kInt4, EntryClass::kValue);
  EXPECT_TRUE(index.Finds(Op::kEqual, "5", Value::Int4(5)));
  EXPECT_TRUE(index.Finds(Op::kLess, "-5", Value::Int4(5)));
  EXPECT_FALSE(index.Finds(Op::kLess, "5", Value::Int4(5)));
  EXPECT_TRUE(index.Finds(Op::kLessEqual, "5", Value::Int4(5)));
  EXPECT_FALSE(index.Finds(Op::kGreater, "5", Value::Int4(5)));
  EXPECT_TRUE(index.Finds(Op::kGreaterEqual, "5", Value::Int4(5)));
}

}  // namespace
}  // namespace helios::hidb
