// Functions of JSON, as PostgreSQL's functions and operators of jsonb. MySQL's paths are those of
// SQL/JSON, but for `**`.
#include "sql/ast/util.h"
#include "sql/dialect/mysql/special_calls.h"

namespace helios::sql::mysql {

using dialect::MakeCall;
using dialect::MakeCast;
using dialect::MakeOperator;
using dialect::MakeText;

namespace {

ast::ExprPtr ToJson(ast::ExprPtr document) {
  const int location = document->location;
  return MakeCast(std::move(document), "jsonb", location);
}
ast::ExprPtr ValueAsJson(ast::ExprPtr value) {
  const int location = value->location;
  return MakeCall({"pg_catalog", "to_jsonb"}, location, std::move(value));
}

// `$**.a` is `$.**.a` in SQL/JSON.
std::string AdaptPath(std::string path) {
  for (size_t at = path.find("**"); at != std::string::npos; at = path.find("**", at + 3)) {
    if (at > 0 && path[at - 1] != '.') path.insert(at, 1, '.');
  }
  return path;
}

bool IsText(const ast::Expr& expr) {
  const auto* const constant = ast::TryAs<ast::Constant>(&expr);
  return constant != nullptr && constant->constant_kind == ast::ConstantKind::kString;
}

ast::ExprPtr ToPath(ast::ExprPtr path) {
  const int location = path->location;
  if (IsText(*path)) {
    auto& text = ast::As<ast::Constant>(*path).text;
    text = AdaptPath(std::move(text));
  }
  return MakeCast(std::move(path), "jsonpath", location);
}

bool FindsSeveral(const ast::Expr& path) {
  return !IsText(path) || ast::As<ast::Constant>(path).text.find('*') != std::string::npos;
}

// `$.a."b c"[0]` as {a,"b c",0}, which names one place. False: it may name several.
bool ReadSteps(std::string_view path, std::vector<std::string>* steps) {
  if (!path.starts_with('$')) return false;
  path.remove_prefix(1);
  while (!path.empty()) {
    const char opening = path[0];
    path.remove_prefix(1);
    size_t end = 0;
    if (opening == '[') {
      end = path.find(']');
      if (end == std::string_view::npos) return false;
      const std::string_view index = path.substr(0, end);
      if (index != "last" && index.find_first_not_of("0123456789") != std::string_view::npos) {
        return false;
      }
      steps->emplace_back(index == "last" ? "-1" : index);
      path.remove_prefix(end + 1);
    } else if (opening == '.' && path.starts_with('"')) {
      end = path.find('"', 1);
      if (end == std::string_view::npos) return false;
      steps->emplace_back(path.substr(1, end - 1));
      path.remove_prefix(end + 1);
    } else if (opening == '.') {
      end = std::min(path.find_first_of(".["), path.size());
      if (end == 0 || path.substr(0, end) == "*") return false;
      steps->emplace_back(path.substr(0, end));
      path.remove_prefix(end);
    } else {
      return false;
    }
  }
  return true;
}

// As an array of texts. The path must be written out.
ast::ExprPtr ReadPlace(Parser& parser, const ast::Expr& path) {
  auto array = Make<ast::Array>(path.location);
  std::vector<std::string> steps;
  if (!IsText(path) || !ReadSteps(ast::As<ast::Constant>(path).text, &steps)) {
    parser.Refuse("this path here", path.location);
  }
  for (std::string& step : steps)
    array->elements.push_back(MakeText(std::move(step), path.location));
  auto cast = Make<ast::Cast>(path.location);
  cast->operand = std::move(array);
  cast->type = dialect::MakeType("text", path.location);
  cast->type.array_bounds = {-1};
  return cast;
}

enum class Change : uint8_t { kSet, kInsert, kReplace };

// JSON_SET(doc, path, value, …) and its kind: from the left to the right.
ast::ExprPtr ReadChanges(Parser& parser, int location, Change change) {
  ast::ExprList args = ReadArgs(parser, 3);
  if (args.size() % 2 == 0) parser.Fail();
  ast::ExprPtr document = ToJson(std::move(args[0]));
  for (size_t i = 1; i + 1 < args.size() && !parser.has_failed(); i += 2) {
    ast::ExprPtr place = ReadPlace(parser, *args[i]);
    auto creates = Make<ast::Constant>(location);
    creates->constant_kind = ast::ConstantKind::kBoolean;
    creates->bool_value = change != Change::kReplace;
    if (change != Change::kInsert) {
      document =
          MakeCall({"pg_catalog", "jsonb_set"}, location, std::move(document), std::move(place),
                   ValueAsJson(std::move(args[i + 1])), ast::ExprPtr(std::move(creates)));
      continue;
    }
    // What is there stays.
    ast::ExprPtr there = MakeOperator({"#>"}, ast::Clone(*document), ast::Clone(*place), location);
    auto value = Make<ast::Coalesce>(location);
    value->args.push_back(std::move(there));
    value->args.push_back(ValueAsJson(std::move(args[i + 1])));
    document =
        MakeCall({"pg_catalog", "jsonb_set"}, location, std::move(document), std::move(place),
                 ast::ExprPtr(std::move(value)), ast::ExprPtr(std::move(creates)));
  }
  return document;
}

// The document, or what the second argument finds in it.
ast::ExprPtr ReadPart(Parser& parser, int location) {
  ast::ExprList args = ReadArgs(parser, 1, 2);
  if (args.size() == 1) return ToJson(std::move(args[0]));
  return MakeJsonExtract(std::move(args[0]), std::move(args[1]), location);
}

ast::ExprPtr MakeQueryArray(ast::ExprPtr document, const char* path, int location) {
  return MakeCall({"pg_catalog", "jsonb_path_query_array"}, location, std::move(document),
                  MakeCast(MakeText(path, location), "jsonpath", location));
}

ast::ExprPtr MakeTypeTest(const ast::Expr& document, const char* type, int location) {
  return MakeOperator({"="},
                      MakeCall({"pg_catalog", "jsonb_typeof"}, location, ast::Clone(document)),
                      MakeText(type, location), location);
}

}  // namespace

ast::ExprPtr MakeJsonExtract(ast::ExprPtr document, ast::ExprPtr path, int location) {
  const char* const function =
      FindsSeveral(*path) && IsText(*path) ? "jsonb_path_query_array" : "jsonb_path_query_first";
  return MakeCall({"pg_catalog", function}, location, ToJson(std::move(document)),
                  ToPath(std::move(path)));
}

ast::ExprPtr MakeJsonUnquote(ast::ExprPtr value, int location) {
  auto nothing = Make<ast::Cast>(location);
  nothing->operand = MakeText("{}", location);
  nothing->type = dialect::MakeType("text", location);
  nothing->type.array_bounds = {-1};
  return MakeOperator({"#>>"}, ToJson(std::move(value)), std::move(nothing), location);
}

ast::ExprPtr ReadJsonExtract(Parser& parser, int location) {
  ast::ExprList args = ReadArgs(parser, 2);
  if (args.size() == 2) return MakeJsonExtract(std::move(args[0]), std::move(args[1]), location);
  parser.Refuse("JSON_EXTRACT with several paths", location);
  return std::move(args[0]);
}

ast::ExprPtr ReadJsonUnquote(Parser& parser, int location) {
  return MakeJsonUnquote(std::move(ReadArgs(parser, 1, 1)[0]), location);
}

ast::ExprPtr ReadJsonValue(Parser& parser, int location) {
  ast::ExprList args = ReadArgs(parser, 2, 2);
  return MakeJsonUnquote(MakeJsonExtract(std::move(args[0]), std::move(args[1]), location),
                         location);
}

ast::ExprPtr ReadJsonContains(Parser& parser, int location) {
  ast::ExprList args = ReadArgs(parser, 2, 3);
  ast::ExprPtr document = args.size() == 3
                              ? MakeJsonExtract(std::move(args[0]), std::move(args[2]), location)
                              : ToJson(std::move(args[0]));
  return MakeOperator({"@>"}, std::move(document), ToJson(std::move(args[1])), location);
}

ast::ExprPtr ReadJsonContainsPath(Parser& parser, int location) {
  ast::ExprList args = ReadArgs(parser, 3);
  const bool is_word = IsText(*args[1]);
  const std::string how = is_word ? ast::As<ast::Constant>(*args[1]).text : "";
  if (how != "one" && how != "all") parser.Refuse("JSON_CONTAINS_PATH without 'one' or 'all'");
  auto tests = Make<ast::Boolean>(location);
  tests->op = how == "all" ? ast::BooleanOp::kAnd : ast::BooleanOp::kOr;
  for (size_t i = 2; i < args.size(); ++i) {
    tests->args.push_back(MakeCall({"pg_catalog", "jsonb_path_exists"}, location,
                                   ToJson(ast::Clone(*args[0])), ToPath(std::move(args[i]))));
  }
  if (tests->args.size() == 1) return std::move(tests->args[0]);
  return tests;
}

ast::ExprPtr ReadJsonLength(Parser& parser, int location) {
  ast::ExprPtr document = ReadPart(parser, location);
  const auto count = [&](const char* path) {
    return MakeCall({"pg_catalog", "jsonb_array_length"}, location,
                    MakeQueryArray(ast::Clone(*document), path, location));
  };
  auto choice = Make<ast::Case>(location);
  ast::CaseWhen& when = choice->whens.emplace_back();
  when.location = location;
  when.condition = MakeTypeTest(*document, "object", location);
  when.result = count("$.*");
  choice->else_result = count("$[*]");  // A value that is no array counts as one of its own.
  return choice;
}

ast::ExprPtr ReadJsonKeys(Parser& parser, int location) {
  ast::ExprPtr document = ReadPart(parser, location);
  auto choice = Make<ast::Case>(location);
  ast::CaseWhen& when = choice->whens.emplace_back();
  when.location = location;
  when.condition = MakeTypeTest(*document, "object", location);
  when.result = MakeQueryArray(std::move(document), "$.keyvalue().key", location);
  return choice;
}

ast::ExprPtr ReadJsonSet(Parser& parser, int location) {
  return ReadChanges(parser, location, Change::kSet);
}
ast::ExprPtr ReadJsonInsert(Parser& parser, int location) {
  return ReadChanges(parser, location, Change::kInsert);
}
ast::ExprPtr ReadJsonReplace(Parser& parser, int location) {
  return ReadChanges(parser, location, Change::kReplace);
}

ast::ExprPtr ReadJsonRemove(Parser& parser, int location) {
  ast::ExprList args = ReadArgs(parser, 2);
  ast::ExprPtr document = ToJson(std::move(args[0]));
  for (size_t i = 1; i < args.size() && !parser.has_failed(); ++i) {
    document = MakeOperator({"#-"}, std::move(document), ReadPlace(parser, *args[i]), location);
  }
  return document;
}

// JSON_ARRAY_APPEND(doc, path, value, …)
ast::ExprPtr ReadJsonArrayAppend(Parser& parser, int location) {
  ast::ExprList args = ReadArgs(parser, 3);
  if (args.size() % 2 == 0) parser.Fail();
  ast::ExprPtr document = ToJson(std::move(args[0]));
  for (size_t i = 1; i + 1 < args.size() && !parser.has_failed(); i += 2) {
    ast::ExprPtr place = ReadPlace(parser, *args[i]);
    ast::ExprPtr array = MakeOperator({"#>"}, ast::Clone(*document), ast::Clone(*place), location);
    // `||` puts an array's own elements behind: the value goes in as the one element of another.
    ast::ExprPtr value = MakeCall({"pg_catalog", "jsonb_build_array"}, location,
                                  ValueAsJson(std::move(args[i + 1])));
    document =
        MakeCall({"pg_catalog", "jsonb_set"}, location, std::move(document), std::move(place),
                 MakeOperator({"||"}, std::move(array), std::move(value), location));
  }
  return document;
}

// As MySQL names types: "INTEGER", "OBJECT".
ast::ExprPtr ReadJsonType(Parser& parser, int location) {
  ast::ExprPtr document = ToJson(std::move(ReadArgs(parser, 1, 1)[0]));
  auto choice = Make<ast::Case>(location);
  const auto add = [&](ast::ExprPtr condition, const char* name) {
    ast::CaseWhen& when = choice->whens.emplace_back();
    when.location = location;
    when.condition = std::move(condition);
    when.result = MakeText(name, location);
  };
  ast::ExprPtr text = MakeJsonUnquote(ast::Clone(*document), location);
  ast::ExprPtr point = MakeOperator({"~"}, std::move(text), MakeText("[.eE]", location), location);
  add(dialect::MakeBoolean(ast::BooleanOp::kAnd, MakeTypeTest(*document, "number", location),
                           std::move(point), location),
      "DOUBLE");
  add(MakeTypeTest(*document, "number", location), "INTEGER");
  choice->else_result =
      MakeCall({"pg_catalog", "upper"}, location,
               MakeCall({"pg_catalog", "jsonb_typeof"}, location, std::move(document)));
  return choice;
}

ast::ExprPtr ReadJsonQuote(Parser& parser, int location) {
  return MakeCast(ValueAsJson(std::move(ReadArgs(parser, 1, 1)[0])), "text", location);
}

}  // namespace helios::sql::mysql
