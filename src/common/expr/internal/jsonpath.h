#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "common/base/status.h"
#include "common/expr/internal/jsonpath_datetime.h"
#include "common/expr/kernel/regex.h"
#include "common/types/json/jsonpath.h"

namespace helios::expr {

// A path that can be run.
struct JsonPathExpr {
  JsonPathTree tree;
  std::unordered_map<const PathNode*, std::unique_ptr<Regex>> patterns;  // Of kLikeRegex.

  // As ParseJsonPath; 2201B for a pattern that is not a regular expression.
  static Result<JsonPathExpr> Parse(std::string_view text);
};

// The items that `path` finds. `vars` is an object. With `silent`, errors of structure and of
// numbers end the search with what was found so far (as the operators @? and @@ have it).
Result<std::vector<std::string>> RunJsonPath(const JsonPathExpr& path, std::string_view json,
                                             std::string_view vars, bool silent,
                                             const PathZone& zone = {});
// The same with errors, and with dates and times as jsonpath_datetime.h has them.
Result<std::vector<std::string>> FindPathItems(const JsonPathExpr& path, std::string_view json,
                                               std::string_view vars, const PathZone& zone);

// Whether `path` finds any item.
Result<bool> JsonPathFinds(const JsonPathExpr& path, std::string_view json, std::string_view vars,
                           const PathZone& zone = {});
// Whether `silent` forgives this error of a path.
bool IsSilencedByJsonPath(const Status& status);

// What bigint(), boolean(), decimal(), integer(), number() or string() make of an item. None: the
// method is another one.
std::optional<Result<std::string>> ConvertPathItem(const PathNode& method, std::string_view item);

}  // namespace helios::expr
