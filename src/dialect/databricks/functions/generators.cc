// explode, posexplode and stack. Each column is a set-returning function of PostgreSQL. Several of
// these run side by side, and the shorter ones are filled up with NULLs.
#include <algorithm>

#include "dialect/databricks/parser/query_readers.h"

namespace helios::sql::dialect::databricks {

namespace {

using warehouse::CopyOf;
using warehouse::MakeOwn;

ast::ExprPtr MakeElements(Parser& parser, ast::ExprPtr list, bool is_outer, int location) {
  return MakeCall({"pg_catalog", "unnest"}, location,
                  MakeOwn(parser, is_outer ? "_or_null" : "_list", location, std::move(list)));
}

// stack(2, a, b, c, d) has the rows (a, b) and (c, d).
std::vector<GeneratedColumn> ColumnsOfStack(Parser& parser, ast::FunctionCall& call) {
  const auto* const count = ast::TryAs<ast::Constant>(call.args[0].get());
  constexpr int32_t kRowsMax = 10000;
  if (count == nullptr || count->int_value < 1 || count->int_value > kRowsMax ||
      call.args.size() < 2) {
    parser.Fail(Error(ErrorCode::kInvalidParameterValue)
                    .Message("stack needs a number of rows, and values"));
    return {};
  }
  const size_t rows = count->int_value, width = (call.args.size() - 1 + rows - 1) / rows;
  std::vector<GeneratedColumn> columns;
  for (size_t column = 0; column < width; ++column) {
    ast::ExprList values;
    for (size_t row = 0; row < rows; ++row) {
      const size_t index = 1 + row * width + column;
      values.push_back(index < call.args.size() ? std::move(call.args[index]) : MakeNull(-1));
    }
    ast::ExprPtr list = MakeOwn(parser, "array", call.location, std::move(values));
    columns.push_back({MakeElements(parser, std::move(list), false, call.location),
                       fmt::format("col{}", column)});
  }
  return columns;
}

// A map is told from an array by its two aliases, or by the function that makes it.
std::vector<GeneratedColumn> ColumnsOfExplode(Parser& parser, ast::FunctionCall& call,
                                              size_t name_count) {
  const int location = call.location;
  const bool has_position = call.name[0].starts_with("pos"),
             is_outer = call.name[0].ends_with("_outer");
  const auto* const maker = ast::TryAs<ast::FunctionCall>(call.args[0].get());
  const bool is_map = name_count == (has_position ? 3 : 2) ||
                      (maker != nullptr &&
                       (maker->name.back() == "map" || maker->name.back() == "map_from_arrays"));
  std::vector<GeneratedColumn> columns;
  if (has_position) {
    ast::ExprPtr size = MakeOwn(parser, "size", location, CopyOf(parser, *call.args[0]));
    ast::ExprPtr last = MakeOperator({"-"}, std::move(size), MakeInteger(1, -1), location);
    columns.push_back(
        {MakeCall({"pg_catalog", "generate_series"}, location, MakeInteger(0, -1), std::move(last)),
         "pos"});
  }
  if (!is_map) {
    columns.push_back({MakeElements(parser, std::move(call.args[0]), is_outer, location), "col"});
    return columns;
  }
  for (const std::string part : {"key", "value"}) {
    ast::ExprPtr list =
        MakeOwn(parser, "map_" + part + "s", location, CopyOf(parser, *call.args[0]));
    columns.push_back({MakeElements(parser, std::move(list), is_outer, location), part});
  }
  return columns;
}

}  // namespace

bool IsGenerator(std::string_view name) {
  constexpr std::string_view kNames[] = {"explode",          "explode_outer", "posexplode",
                                         "posexplode_outer", "stack",         "inline",
                                         "inline_outer",     "json_tuple"};
  return std::ranges::find(kNames, name) != std::end(kNames);
}

std::vector<GeneratedColumn> ColumnsOfGenerator(Parser& parser, ast::Expr& written,
                                                const ast::NameList& names) {
  auto* const call = ast::TryAs<ast::FunctionCall>(&written);
  if (call == nullptr || call->name.size() != 1 || !IsGenerator(call->name[0]) ||
      call->args.empty())
    return {};
  const std::string& name = call->name[0];
  std::vector<GeneratedColumn> columns;
  if (name.starts_with("inline")) {
    parser.Refuse(name, call->location);
  } else if (name == "stack") {
    columns = ColumnsOfStack(parser, *call);
  } else if (name == "json_tuple") {
    for (size_t i = 1; i < call->args.size(); ++i) {
      ast::ExprPtr json =
          MakeOwn(parser, "try_parse_json", call->location, CopyOf(parser, *call->args[0]));
      json = MakeOwn(parser, "_entry", call->location, std::move(json), std::move(call->args[i]));
      columns.push_back(
          {MakeOwn(parser, "_text", call->location, std::move(json)), fmt::format("c{}", i - 1)});
    }
  } else if (call->args.size() == 1) {
    columns = ColumnsOfExplode(parser, *call, names.size());
  }
  if (!names.empty() && names.size() != columns.size()) {
    parser.Fail(
        Error(ErrorCode::kSyntaxError)
            .Message("{} has {} columns, but {} aliases", name, columns.size(), names.size()));
  }
  for (size_t i = 0; i < names.size() && i < columns.size(); ++i) columns[i].name = names[i];
  for (int i = 0; i < 4; ++i) parser.AddHeight();
  return columns;
}

}  // namespace helios::sql::dialect::databricks
