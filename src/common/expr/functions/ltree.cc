// The extension ltree: paths of labels, and queries for them.

#include "common/types/ltree.h"

#include <algorithm>
#include <array>
#include <limits>
#include <optional>

#include "common/expr/internal/extension_families.h"
#include "common/expr/kernel/array_values.h"
#include "common/expr/ltree_bounds.h"

namespace helios::expr {
namespace {

using Path = std::string_view;

// --- queries

// The query of a value, which a call site keeps until another one comes.
template <typename Query>
struct ReadQuery {
  std::optional<std::string> value;
  Query query;
};
template <typename Query, auto kRead>
const Query& QueryOf(FunctionCall& call, std::string_view value) {
  auto& state = CallState<ReadQuery<Query>>(call);
  if (state.value != value) {
    state.query = kRead(value);
    state.value = value;
  }
  return state.query;
}

Lquery ReadLquery(std::string_view value) {
  Result<Lquery> query = ParseLquery(value);
  HELIOS_CHECK(query.ok());
  return std::move(query).value();
}
Ltxtquery ReadLtxtquery(std::string_view value) {
  Result<Ltxtquery> query = ParseLtxtquery(value);
  HELIOS_CHECK(query.ok());
  return std::move(query).value();
}
std::vector<Lquery> ReadLqueries(std::string_view array) {
  const ArrayReader reader(array);
  std::vector<Lquery> queries;
  for (uint32_t i = 0; i < reader.size(); ++i) queries.push_back(ReadLquery(reader.Bytes(i)));
  return queries;
}

Status CheckList(const ArrayReader& array) {
  if (array.dimension_count() > 1) {
    return Error(ErrorCode::kArraySubscriptError).Message("array must be one-dimensional");
  }
  for (uint32_t i = 0; i < array.size() && array.has_nulls(); ++i) {
    if (array.IsNull(i)) {
      return Error(ErrorCode::kNullNotAllowed).Message("array must not contain nulls");
    }
  }
  return Status::Ok();
}

// Tests of a path.
bool IsAncestor(FunctionCall&, Path path, Path other) { return IsLtreeBelow(other, path); }
bool IsBelow(FunctionCall&, Path path, Path other) { return IsLtreeBelow(path, other); }
bool MatchesPattern(FunctionCall& call, Path path, std::string_view query) {
  return MatchesLquery(QueryOf<Lquery, ReadLquery>(call, query), path);
}
bool MatchesLabels(FunctionCall& call, Path path, std::string_view query) {
  return MatchesLtxtquery(QueryOf<Ltxtquery, ReadLtxtquery>(call, query), path);
}
// Requires: a checked list of queries.
bool MatchesOneOf(FunctionCall& call, Path path, std::string_view queries) {
  return std::ranges::any_of(QueryOf<std::vector<Lquery>, ReadLqueries>(call, queries),
                             [path](const Lquery& query) { return MatchesLquery(query, path); });
}
Result<bool> MatchesAny(FunctionCall& call, Path path, std::string_view queries) {
  HELIOS_TRY(CheckList(ArrayReader(queries)));
  return MatchesOneOf(call, path, queries);
}

// The first path of an array that passes the test.
template <auto kTest>
Result<std::optional<Path>> FindPath(FunctionCall& call, std::string_view paths,
                                     std::string_view argument) {
  const ArrayReader array(paths);
  HELIOS_TRY(CheckList(array));
  for (uint32_t i = 0; i < array.size(); ++i) {
    if (kTest(call, array.Bytes(i), argument)) return std::optional<Path>(array.Bytes(i));
  }
  return std::optional<Path>();
}
template <auto kTest>
Result<bool> HasPath(FunctionCall& call, std::string_view paths, std::string_view argument) {
  HELIOS_TRY(const std::optional<Path> found, FindPath<kTest>(call, paths, argument));
  return found.has_value();
}

Result<bool> HasPathOfAny(FunctionCall& call, std::string_view paths, std::string_view queries) {
  HELIOS_TRY(CheckList(ArrayReader(queries)));
  return HasPath<MatchesOneOf>(call, paths, queries);
}

// The kernel with its two arguments exchanged.
template <ScalarKernel kKernel>
Status Turned(FunctionCall& call, Arguments arguments, size_t row_count, Vector* out) {
  const std::array<const Vector*, 2> turned = {arguments[1], arguments[0]};
  return kKernel(call, Arguments(turned), row_count, out);
}

// --- parts of paths

int32_t CountLevels(Path path) { return static_cast<int32_t>(LtreeLevels(path)); }

// The sign is the order. PostgreSQL also lets the number tell where the paths begin to differ.
int32_t Order(Path left, Path right) {
  const std::vector<Path> labels = LtreeLabels(left);
  const std::vector<Path> others = LtreeLabels(right);
  const auto [at, other] = std::ranges::mismatch(labels, others);
  int64_t difference = std::ssize(labels) - std::ssize(others);
  if (at != labels.end() && other != others.end()) {
    const int order = at->substr(0, other->size()).compare(other->substr(0, at->size()));
    difference = order == 0 ? std::ssize(*at) - std::ssize(*other) : (order < 0 ? -1 : 1);
  }
  constexpr int64_t kLimit = std::numeric_limits<int32_t>::max();
  return static_cast<int32_t>(
      std::clamp(difference * 10 * ((labels.end() - at) + 1), -kLimit, kLimit));
}

Result<Path> PartOf(Path path, int64_t begin, int64_t end) {
  const auto levels = static_cast<int64_t>(LtreeLevels(path));
  if (begin < 0 || begin >= levels || end < begin) {
    return Error(ErrorCode::kInvalidParameterValue).Message("invalid positions");
  }
  return LtreePart(path, static_cast<size_t>(begin), static_cast<size_t>(std::min(end, levels)));
}
Result<Path> Subtree(Path path, int32_t begin, int32_t end) { return PartOf(path, begin, end); }

// Where an offset begins that counts from the end when it is negative. One that goes too far is
// counted from the end once more, as PostgreSQL does.
int64_t BeginOf(Path path, int64_t offset) {
  const auto levels = static_cast<int64_t>(LtreeLevels(path));
  if (offset < 0) offset += levels;
  return offset < 0 ? offset + levels : offset;
}
Result<Path> Subpath(Path path, int32_t offset, int32_t length) {
  const int64_t begin = BeginOf(path, offset);
  const int64_t end = length < 0 ? static_cast<int64_t>(LtreeLevels(path)) : begin;
  return PartOf(path, begin, end + length);
}
Result<Path> SubpathToEnd(Path path, int32_t offset) {
  return PartOf(path, BeginOf(path, offset), kLtreeLevelsMax);
}

int32_t IndexFrom(Path path, Path part, int32_t offset) {
  const std::vector<Path> labels = LtreeLabels(path);
  const std::vector<Path> wanted = LtreeLabels(part);
  const int64_t levels = std::ssize(labels);
  const int64_t begin = offset < 0 ? std::max<int64_t>(levels + offset, 0) : offset;
  if (labels.empty() || wanted.empty() || levels - begin < std::ssize(wanted)) return -1;
  const auto found =
      std::search(labels.begin() + begin, labels.end(), wanted.begin(), wanted.end());
  return found == labels.end() ? -1 : static_cast<int32_t>(found - labels.begin());
}
int32_t Index(Path path, Path part) { return IndexFrom(path, part, 0); }

Result<std::string> Concatenate(Path left, Path right) {
  if (left.empty() || right.empty()) return std::string(left.empty() ? right : left);
  const size_t levels = LtreeLevels(left) + LtreeLevels(right);
  if (levels > kLtreeLevelsMax) {
    return Error(ErrorCode::kProgramLimitExceeded)
        .Message("number of ltree levels ({}) exceeds the maximum allowed ({})", levels,
                 kLtreeLevelsMax);
  }
  std::string path(left);
  path.push_back('.');
  path += right;
  return path;
}
Result<std::string> AddText(Path path, std::string_view text) {
  HELIOS_TRY(const std::string other, ParseLtree(text));
  return Concatenate(path, other);
}
Result<std::string> AddToText(std::string_view text, Path path) {
  HELIOS_TRY(const std::string other, ParseLtree(text));
  return Concatenate(other, path);
}

// The longest path above all of these; nothing when one of them is empty.
std::optional<Path> CommonAncestor(const std::vector<Path>& paths) {
  if (paths.empty()) return std::nullopt;
  const std::vector<Path> labels = LtreeLabels(paths[0]);
  size_t common = labels.size();
  for (const Path path : paths) {
    if (path.empty()) return std::nullopt;
    const std::vector<Path> others = LtreeLabels(path);
    common = std::min(common, others.size() - 1);
    const auto end = labels.begin() + static_cast<ptrdiff_t>(common);
    common = static_cast<size_t>(std::mismatch(labels.begin(), end, others.begin()).first -
                                 labels.begin());
  }
  return LtreePart(paths[0], 0, common);
}
Result<std::optional<Path>> AncestorOfList(std::string_view array) {
  const ArrayReader reader(array);
  HELIOS_TRY(CheckList(reader));
  std::vector<Path> paths;
  for (uint32_t i = 0; i < reader.size(); ++i) paths.push_back(reader.Bytes(i));
  return CommonAncestor(paths);
}
Status AncestorOfAll(FunctionCall&, Arguments arguments, size_t row_count, Vector* out) {
  std::vector<Path> paths(arguments.size());
  for (size_t row = 0; row < row_count; ++row) {
    if (!out->validity().IsValid(row)) continue;
    std::ranges::transform(arguments, paths.begin(),
                           [row](const Vector* argument) { return argument->View(row); });
    HELIOS_TRY(StoreResult(CommonAncestor(paths), out, row));
  }
  return Status::Ok();
}

// --- for indexes

std::string End(Path path) { return LtreeEnd(path); }

Result<std::string> Ancestors(Path path) {
  // Too much for an array only where a path has thousands of levels.
  constexpr size_t kArrayBytesMax = 1 << 30;
  std::vector<size_t> ends = {0};
  for (size_t dot = path.find('.'); dot != Path::npos; dot = path.find('.', dot + 1)) {
    ends.push_back(dot);
  }
  if (!path.empty()) ends.push_back(path.size());
  size_t bytes = 0;
  for (const size_t end : ends) bytes += end;
  if (bytes > kArrayBytesMax) {
    return Error(ErrorCode::kProgramLimitExceeded)
        .Message("array size exceeds the maximum allowed ({})", kArrayBytesMax);
  }
  ArrayBuilder array(type_oid::kLtree);
  for (const size_t end : ends) array.AddBytes(path.substr(0, end));
  return array.Finish();
}

ScalarFunction Make(std::string_view name, Oid result, ScalarKernel kernel) {
  ScalarFunction function;
  function.oid = kInvalidOid;
  function.name = name;
  function.arguments = {type_oid::kLtree};
  function.result = result;
  function.kernel = kernel;
  return function;
}

constexpr KernelEntry kKernels[] = {
    {"ltree_cmp", Map<Order>},
    {"ltree_from_text", Map<ParseLtree>},
    {"ltree_to_text", Map<FormatLtree>},
    {"ltree_nlevel", Map<CountLevels>},
    {"ltree_subltree", Map<Subtree>},
    {"ltree_subpath", Map<Subpath>},
    {"ltree_subpath_to_end", Map<SubpathToEnd>},
    {"ltree_index", Map<Index>},
    {"ltree_index_from", Map<IndexFrom>},
    {"ltree_lca", AncestorOfAll},
    {"ltree_lca_array", Map<AncestorOfList>},
    {"ltree_addltree", Map<Concatenate>},
    {"ltree_addtext", Map<AddText>},
    {"ltree_textadd", Map<AddToText>},
    {"ltree_isparent", Map<IsAncestor>},
    {"ltree_risparent", Map<IsBelow>},
    {"ltree_matches", Map<MatchesPattern>},
    {"ltree_rmatches", Turned<Map<MatchesPattern>>},
    {"ltree_matches_any", Map<MatchesAny>},
    {"ltree_rmatches_any", Turned<Map<MatchesAny>>},
    {"ltree_has_labels", Map<MatchesLabels>},
    {"ltree_rhas_labels", Turned<Map<MatchesLabels>>},
    {"ltrees_isparent", Map<HasPath<IsAncestor>>},
    {"ltrees_r_isparent", Turned<Map<HasPath<IsAncestor>>>},
    {"ltrees_risparent", Map<HasPath<IsBelow>>},
    {"ltrees_r_risparent", Turned<Map<HasPath<IsBelow>>>},
    {"ltrees_match", Map<HasPath<MatchesPattern>>},
    {"ltrees_rmatch", Turned<Map<HasPath<MatchesPattern>>>},
    {"ltrees_match_any", Map<HasPathOfAny>},
    {"ltrees_rmatch_any", Turned<Map<HasPathOfAny>>},
    {"ltrees_have_labels", Map<HasPath<MatchesLabels>>},
    {"ltrees_rhave_labels", Turned<Map<HasPath<MatchesLabels>>>},
    {"ltrees_find_isparent", Map<FindPath<IsAncestor>>},
    {"ltrees_find_risparent", Map<FindPath<IsBelow>>},
    {"ltrees_find_match", Map<FindPath<MatchesPattern>>},
    {"ltrees_find_labels", Map<FindPath<MatchesLabels>>},
};

}  // namespace

std::span<const KernelEntry> LtreeKernels() { return kKernels; }

const ScalarFunction* LtreeEndFunction() {
  static const ScalarFunction function = Make("ltree_end", type_oid::kLtree, Map<End>);
  return &function;
}
const ScalarFunction* LtreeAncestorsFunction() {
  static const ScalarFunction function =
      Make("ltree_ancestors", FindType(type_oid::kLtree)->array, Map<Ancestors>);
  return &function;
}

}  // namespace helios::expr
