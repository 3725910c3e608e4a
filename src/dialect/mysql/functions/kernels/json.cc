// MySQL's functions of JSON. Documents are canonical jsonb, whose text is also the one that MySQL
// shows. A path finds parts of that text, and a change puts another text in the place of one.

#include "common/types/json/json.h"

#include "common/base/ascii.h"
#include "common/base/error_reasons.h"
#include "dialect/mysql/functions/kernels/families.h"
#include "dialect/mysql/functions/kernels/json_path.h"

namespace helios::expr {
namespace {

using internal::FindInJson;
using internal::JsonLeg;
using internal::MayFindSeveral;
using internal::ReadMySqlJsonPath;
using Legs = std::vector<JsonLeg>;
using KeyedValues = std::vector<std::pair<std::string, std::string>>;
using JsonOrNull = std::optional<std::string>;

// MySQL's own bound. It also bounds the recursion here.
constexpr int64_t kDocumentDepthMax = 100;

Status JsonError(ErrorReason reason, std::string_view message) {
  return Error(ErrorCode::kInvalidJsonText, reason).Message("{}", message);
}

bool IsJsonArray(std::string_view json) { return JsonTypeOf(json) == JsonType::kArray; }
bool IsJsonObject(std::string_view json) { return JsonTypeOf(json) == JsonType::kObject; }
bool IsJsonScalar(std::string_view json) { return !IsJsonArray(json) && !IsJsonObject(json); }

// Of a value that is no array, itself.
std::vector<std::string> CellsOf(std::string_view json) {
  if (!IsJsonArray(json)) return {std::string(json)};
  const std::vector<JsonMember> members = JsonMembers(json);
  std::vector<std::string> cells;
  cells.reserve(members.size() + 1);
  for (const JsonMember& member : members) cells.emplace_back(member.value);
  return cells;
}

Result<KeyedValues> MembersOf(std::string_view object) {
  const std::vector<JsonMember> members = JsonMembers(object);
  KeyedValues values;
  values.reserve(members.size() + 1);
  for (const JsonMember& member : members) {
    HELIOS_TRY(std::string key, JsonUnescape(member.key));
    values.emplace_back(std::move(key), member.value);
  }
  return values;
}

std::string ArrayOfParts(const std::vector<std::string_view>& parts) {
  return JsonbFromElements({parts.begin(), parts.end()});
}

// A scalar and an empty array have the depth 1.
int64_t DepthOf(std::string_view json) {
  int64_t depth = 1, deepest = 1;
  bool is_in_string = false;
  for (size_t at = 0; at < json.size(); ++at) {
    const char c = json[at];
    if (c == '\\') ++at;
    if (c == '"') is_in_string = !is_in_string;
    if (!is_in_string && (c == ']' || c == '}')) --depth;
    deepest = std::max(deepest, depth);
    if (!is_in_string && (c == '[' || c == '{')) ++depth;
  }
  return deepest;
}

Status CheckDepth(std::string_view json) {
  if (DepthOf(json) <= kDocumentDepthMax) return Status::Ok();
  return JsonError(ErrorReason::kJsonTooDeep, "The JSON document exceeds the maximum depth.");
}

// A path that names one place.
Result<Legs> ReadPlace(std::string_view text) {
  HELIOS_TRY(Legs path, ReadMySqlJsonPath(text));
  if (!MayFindSeveral(path)) return path;
  return JsonError(
      ErrorReason::kJsonPathFindsSeveral,
      "In this situation, path expressions may not contain the * and ** tokens or an array range.");
}

std::optional<std::string_view> FindFirst(std::string_view json, std::span<const JsonLeg> path) {
  const std::vector<std::string_view> parts = FindInJson(json, path);
  if (parts.empty()) return std::nullopt;
  return parts[0];
}

// The document, or its part at the path that the call has at this place.
Result<std::optional<std::string_view>> ChosenPart(const ArgumentRow& row, size_t path_index) {
  HELIOS_TRY(const Legs path, ReadPlace(row.TextOr(path_index, "$")));
  return FindFirst(row.Text(0), path);
}

Result<bool> WantsAll(std::string_view word, std::string_view function) {
  if (EqualsIgnoringCase(word, "all")) return true;
  if (EqualsIgnoringCase(word, "one")) return false;
  return JsonError(
      ErrorReason::kNeitherOneNorAll,
      fmt::format("The oneOrAll argument to {} may take these values: 'one' or 'all'.", function));
}

// --- making documents

std::string_view ValueAt(const ArgumentRow& row, size_t index) {
  return row.IsNull(index) ? "null" : row.Text(index);
}

Result<std::string> MakeJsonArray(const ArgumentRow& row) {
  std::vector<std::string> cells;
  cells.reserve(row.size());
  for (size_t i = 0; i < row.size(); ++i) cells.emplace_back(ValueAt(row, i));
  std::string array = JsonbFromElements(cells);
  HELIOS_TRY(CheckDepth(array));
  return array;
}

Result<std::string> MakeJsonObject(const ArgumentRow& row) {
  KeyedValues members;
  members.reserve(row.size() / 2);
  for (size_t i = 0; i + 1 < row.size(); i += 2) {
    if (row.IsNull(i)) {
      return JsonError(ErrorReason::kNullJsonKey,
                       "JSON documents may not contain NULL member names.");
    }
    members.emplace_back(row.Text(i), ValueAt(row, i + 1));
  }
  std::string object = JsonbFromMembers(std::move(members));
  HELIOS_TRY(CheckDepth(object));
  return object;
}

Result<std::string> Unquote(std::string_view text) {
  if (text.size() < 2 || !text.starts_with('"') || !text.ends_with('"')) return std::string(text);
  if (!ValidateJson(text).ok()) {
    return JsonError(ErrorReason::kNone, "Invalid JSON text in argument to json_unquote.");
  }
  return JsonUnescape(text);
}

// --- looking into documents

Result<JsonOrNull> ExtractParts(const ArgumentRow& row) {
  std::vector<std::string_view> parts;
  bool is_list = row.size() > 2;
  for (size_t i = 1; i < row.size(); ++i) {
    HELIOS_TRY(const Legs path, ReadMySqlJsonPath(row.Text(i)));
    is_list |= MayFindSeveral(path);
    std::ranges::copy(FindInJson(row.Text(0), path), std::back_inserter(parts));
  }
  if (parts.empty()) return JsonOrNull();
  return JsonOrNull(is_list ? ArrayOfParts(parts) : std::string(parts[0]));
}

// For JSON_TABLE: an array of all that the path finds.
Result<std::string> AllMatches(std::string_view json, std::string_view text) {
  HELIOS_TRY(const Legs path, ReadMySqlJsonPath(text));
  return ArrayOfParts(FindInJson(json, path));
}
// For JSON_VALUE and JSON_TABLE: NULL for null, an array or an object.
Result<JsonOrNull> ScalarText(std::string_view json) {
  if (!IsJsonScalar(json)) return JsonOrNull();
  return JsonToText(json);
}

bool HoldsValue(std::string_view target, std::string_view candidate) {
  CountSteps(target.size());
  if (IsJsonScalar(target)) return CompareJsonb(target, candidate) == 0;
  const std::vector<JsonMember> members = JsonMembers(target);
  if (IsJsonObject(target)) {
    return IsJsonObject(candidate) &&
           std::ranges::all_of(JsonMembers(candidate), [&members](const JsonMember& wanted) {
             const auto same = std::ranges::find(members, wanted.key, &JsonMember::key);
             return same != members.end() && HoldsValue(same->value, wanted.value);
           });
  }
  return std::ranges::all_of(CellsOf(candidate), [&members](const std::string& wanted) {
    return std::ranges::any_of(members, [&wanted](const JsonMember& cell) {
      return JsonTypeOf(cell.value) == JsonTypeOf(wanted) && HoldsValue(cell.value, wanted);
    });
  });
}

Result<std::optional<bool>> ContainsValue(const ArgumentRow& row) {
  HELIOS_TRY(CheckDepth(row.Text(0)));
  HELIOS_TRY(const auto target, ChosenPart(row, 2));
  if (!target.has_value()) return std::optional<bool>();
  return std::optional<bool>(HoldsValue(*target, row.Text(1)));
}

Result<bool> ContainsPath(const ArgumentRow& row) {
  HELIOS_TRY(const bool wants_all, WantsAll(row.Text(1), "json_contains_path"));
  for (size_t i = 2; i < row.size(); ++i) {
    HELIOS_TRY(const Legs path, ReadMySqlJsonPath(row.Text(i)));
    if (FindFirst(row.Text(0), path).has_value() != wants_all) return !wants_all;
  }
  return wants_all;
}

bool IsMemberOf(std::string_view value, std::string_view array) {
  CountSteps(array.size());
  return std::ranges::any_of(
      CellsOf(array), [value](const std::string& cell) { return CompareJsonb(cell, value) == 0; });
}

bool DocumentsOverlap(std::string_view left, std::string_view right) {
  if (!IsJsonObject(left) || !IsJsonObject(right)) {
    return std::ranges::any_of(
        CellsOf(left), [right](const std::string& cell) { return IsMemberOf(cell, right); });
  }
  const std::vector<JsonMember> others = JsonMembers(right);
  return std::ranges::any_of(JsonMembers(left), [&others](const JsonMember& member) {
    CountSteps(others.size());
    const auto same = std::ranges::find(others, member.key, &JsonMember::key);
    return same != others.end() && CompareJsonb(same->value, member.value) == 0;
  });
}

Result<JsonOrNull> KeysOfObject(const ArgumentRow& row) {
  HELIOS_TRY(const auto object, ChosenPart(row, 1));
  if (!object.has_value() || !IsJsonObject(*object)) return JsonOrNull();
  const std::vector<JsonMember> members = JsonMembers(*object);
  std::vector<std::string> keys;
  keys.reserve(members.size());
  for (const JsonMember& member : members) keys.emplace_back(member.key);
  return JsonOrNull(JsonbFromElements(keys));
}

Result<std::optional<int64_t>> LengthOfPart(const ArgumentRow& row) {
  HELIOS_TRY(const Legs path, ReadMySqlJsonPath(row.TextOr(1, "$")));
  const std::vector<std::string_view> parts = FindInJson(row.Text(0), path);
  if (parts.empty()) return std::optional<int64_t>();
  if (MayFindSeveral(path) || IsJsonScalar(parts[0])) {
    return std::optional<int64_t>(std::ssize(parts));
  }
  return std::optional<int64_t>(std::ssize(JsonMembers(parts[0])));
}

std::string NameOfJsonType(std::string_view json) {
  if (JsonTypeOf(json) != JsonType::kNumber) return AsciiUpper(JsonTypeName(JsonTypeOf(json)));
  if (json.find('.') != std::string_view::npos) return "DOUBLE";
  return LeadingWholeNumber(json) > INT64_MAX ? "UNSIGNED INTEGER" : "INTEGER";
}

void AppendIndented(std::string_view json, size_t indent, std::string* out) {
  const std::vector<JsonMember> members =
      IsJsonScalar(json) ? std::vector<JsonMember>() : JsonMembers(json);
  if (members.empty()) {
    out->append(json);
    return;
  }
  for (const JsonMember& member : members) {
    out->append(1, &member == members.data() ? json.front() : ',').append("\n");
    out->append(indent + 2, ' ').append(member.key).append(member.key.empty() ? "" : ": ");
    AppendIndented(member.value, indent + 2, out);
  }
  out->append("\n").append(indent, ' ').push_back(json.back());
}
Result<std::string> Indented(std::string_view json) {
  HELIOS_TRY(CheckDepth(json));
  std::string out;
  AppendIndented(json, 0, &out);
  return out;
}

// --- JSON_SEARCH

struct StringSearch {
  // `is_inside`: one of the scopes holds the value.
  Status Visit(std::string_view json, const std::string& path, bool is_inside) {
    is_inside |= std::ranges::binary_search(scopes, json.data());
    if (JsonTypeOf(json) == JsonType::kString && is_inside) {
      HELIOS_TRY(const std::string text, JsonUnescape(json));
      if (FitsLikePattern(text, pattern, escape, /*are_bytes=*/false))
        paths.push_back(JsonString(path));
    }
    if (IsJsonScalar(json)) return Status::Ok();
    size_t index = 0;
    for (const JsonMember& member : JsonMembers(json)) {
      std::string leg = fmt::format("[{}]", index++);
      if (!member.key.empty()) {
        HELIOS_TRY(const std::string key, JsonUnescape(member.key));
        leg = internal::JsonLegText(key);
      }
      HELIOS_TRY(Visit(member.value, path + leg, is_inside));
    }
    return Status::Ok();
  }

  std::string_view pattern;
  char escape = '\\';
  std::vector<const char*> scopes;  // Where the values begin that are searched, ascending.
  std::vector<std::string> paths;
};

// JSON_SEARCH(document, 'one' or 'all', pattern[, escape, path…])
Result<JsonOrNull> SearchStrings(const ArgumentRow& row) {
  if (AnyNull(row.arguments.first(3), row.row)) return JsonOrNull();
  HELIOS_TRY(const bool wants_all, WantsAll(row.Text(1), "json_search"));
  const std::string_view document = row.Text(0);
  HELIOS_TRY(CheckDepth(document));
  StringSearch search;
  search.pattern = row.Text(2);
  if (row.size() > 3 && !row.IsNull(3) && !row.Text(3).empty()) search.escape = row.Text(3)[0];
  for (size_t i = 4; i < row.size(); ++i) {
    if (row.IsNull(i)) return JsonOrNull();
    HELIOS_TRY(const Legs path, ReadMySqlJsonPath(row.Text(i)));
    std::ranges::transform(FindInJson(document, path), std::back_inserter(search.scopes),
                           [](std::string_view part) { return part.data(); });
  }
  std::ranges::sort(search.scopes);
  HELIOS_TRY(search.Visit(document, "$", /*is_inside=*/row.size() <= 4));
  if (search.paths.empty()) return JsonOrNull();
  const bool is_list = wants_all && search.paths.size() > 1;
  return JsonOrNull(is_list ? JsonbFromElements(search.paths) : search.paths[0]);
}

// --- changing documents

// Requires: `part` lies in `*document`.
void ReplacePart(std::string_view part, std::string_view with, std::string* document) {
  document->replace(static_cast<size_t>(part.data() - document->data()), part.size(), with);
}

std::optional<std::string_view> FindParent(std::string_view json, const Legs& path) {
  return FindFirst(json, std::span(path).first(path.size() - 1));
}

// A place outside the array means its nearer end.
std::string WithCell(std::string_view array, internal::JsonCell place, std::string_view value) {
  std::vector<std::string> cells = CellsOf(array);
  const int64_t index = std::clamp<int64_t>(place.In(cells.size()), 0, std::ssize(cells));
  cells.emplace(cells.begin() + index, value);
  return JsonbFromElements(cells);
}

template <bool kAdds, bool kReplaces>
Status PutValue(const Legs& path, std::string_view value, std::string* document) {
  if (const auto there = FindFirst(*document, path)) {
    if (kReplaces) ReplacePart(*there, value, document);
    return Status::Ok();
  }
  const auto parent = FindParent(*document, path);
  if (!kAdds || !parent.has_value()) return Status::Ok();
  if (path.back().kind == JsonLeg::Kind::kCell) {
    ReplacePart(*parent, WithCell(*parent, path.back().first, value), document);
  } else if (IsJsonObject(*parent)) {
    HELIOS_TRY(KeyedValues members, MembersOf(*parent));
    members.emplace_back(path.back().key, value);
    ReplacePart(*parent, JsonbFromMembers(std::move(members)), document);
  }
  return Status::Ok();
}

Status AppendCell(const Legs& path, std::string_view value, std::string* document) {
  const auto array = FindFirst(*document, path);
  if (array.has_value()) ReplacePart(*array, WithCell(*array, {INT32_MAX}, value), document);
  return Status::Ok();
}

Status InsertCell(const Legs& path, std::string_view value, std::string* document) {
  if (path.empty() || path.back().kind != JsonLeg::Kind::kCell) {
    return JsonError(ErrorReason::kJsonPathIsNoArrayCell,
                     "A path expression is not a path to a cell in an array.");
  }
  const auto array = FindParent(*document, path);
  if (array.has_value() && IsJsonArray(*array)) {
    ReplacePart(*array, WithCell(*array, path.back().first, value), document);
  }
  return Status::Ok();
}

// The document, then pairs of a path and a value. Each change sees those before it.
template <auto kChange>
Result<JsonOrNull> ChangeDocument(const ArgumentRow& row) {
  if (row.IsNull(0)) return JsonOrNull();
  std::string document(row.Text(0));
  for (size_t i = 1; i + 1 < row.size(); i += 2) {
    if (row.IsNull(i)) return JsonOrNull();
    HELIOS_TRY(const Legs path, ReadPlace(row.Text(i)));
    HELIOS_TRY(kChange(path, ValueAt(row, i + 1), &document));
  }
  HELIOS_TRY(CheckDepth(document));
  return JsonOrNull(std::move(document));
}

Result<std::string> RemoveParts(const ArgumentRow& row) {
  std::string document(row.Text(0));
  for (size_t i = 1; i < row.size(); ++i) {
    HELIOS_TRY(const Legs path, ReadPlace(row.Text(i)));
    if (path.empty()) {
      return JsonError(ErrorReason::kJsonPathIsRoot,
                       "The path expression '$' is not allowed in this context.");
    }
    const auto parent = FindParent(document, path);
    if (!parent.has_value()) continue;
    std::string rest(*parent);
    if (path.back().kind == JsonLeg::Kind::kMember && IsJsonObject(*parent)) {
      HELIOS_TRY(rest, JsonbDeleteKey(*parent, path.back().key));
    } else if (path.back().kind == JsonLeg::Kind::kCell && IsJsonArray(*parent)) {
      const int64_t index = path.back().first.In(JsonMembers(*parent).size());
      if (index < 0) continue;
      HELIOS_TRY(rest, JsonbDeleteIndex(*parent, index));
    }
    ReplacePart(*parent, rest, &document);
  }
  return document;
}

// RFC 7396 if `is_patch`. Otherwise values of the same key come together in an array.
Result<std::string> MergeTwo(std::string_view left, std::string_view right, bool is_patch) {
  if (is_patch && !IsJsonObject(right)) return std::string(right);
  if (is_patch && !IsJsonObject(left)) left = "{}";
  if (!IsJsonObject(left) || !IsJsonObject(right)) {
    std::vector<std::string> cells = CellsOf(left);
    std::ranges::move(CellsOf(right), std::back_inserter(cells));
    return JsonbFromElements(cells);
  }
  HELIOS_TRY(KeyedValues members, MembersOf(left));
  HELIOS_TRY(KeyedValues others, MembersOf(right));
  members.reserve(members.size() + others.size());
  for (auto& [key, value] : others) {
    CountSteps(members.size());
    const auto same = std::ranges::find(members, key, &KeyedValues::value_type::first);
    const bool removes = is_patch && value == "null";
    if (same != members.end()) {
      HELIOS_TRY(value, MergeTwo(same->second, value, is_patch));
      members.erase(same);
    } else if (is_patch) {
      HELIOS_TRY(value, MergeTwo("{}", value, is_patch));
    }
    if (!removes) members.emplace_back(std::move(key), std::move(value));
  }
  return JsonbFromMembers(std::move(members));
}

template <bool kIsPatch>
Result<JsonOrNull> MergeAll(const ArgumentRow& row) {
  JsonOrNull merged;
  for (size_t i = 0; i < row.size(); ++i) {
    if (row.IsNull(i)) {
      merged.reset();
    } else if (merged.has_value()) {
      HELIOS_TRY(CheckDepth(row.Text(i)));
      HELIOS_TRY(merged, MergeTwo(*merged, row.Text(i), kIsPatch));
    } else if (i == 0 || !IsJsonObject(row.Text(i))) {
      merged = row.Text(i);  // A patch that is no object replaces even what is unknown.
    }
  }
  return merged;
}

constexpr KernelEntry kEntries[] = {
    {"mysql_json_array", MapRow<MakeJsonArray>},
    {"mysql_json_object", MapRow<MakeJsonObject>},
    {"mysql_json_quote", Map<JsonString>},
    {"mysql_json_unquote", Map<Unquote>},
    {"mysql_json_extract", MapRow<ExtractParts>},
    {"mysql_json_matches", Map<AllMatches>},
    {"mysql_json_scalar", Map<ScalarText>},
    {"mysql_json_contains", MapRow<ContainsValue>},
    {"mysql_json_contains_path", MapRow<ContainsPath>},
    {"mysql_member_of", Map<IsMemberOf>},
    {"mysql_json_overlaps", Map<DocumentsOverlap>},
    {"mysql_json_keys", MapRow<KeysOfObject>},
    {"mysql_json_length", MapRow<LengthOfPart>},
    {"mysql_json_depth", Map<DepthOf>},
    {"mysql_json_type", Map<NameOfJsonType>},
    {"mysql_json_pretty", Map<Indented>},
    {"mysql_json_search", MapRow<SearchStrings>},
    {"mysql_json_set", MapRow<ChangeDocument<PutValue<true, true>>>},
    {"mysql_json_insert", MapRow<ChangeDocument<PutValue<true, false>>>},
    {"mysql_json_replace", MapRow<ChangeDocument<PutValue<false, true>>>},
    {"mysql_json_array_append", MapRow<ChangeDocument<AppendCell>>},
    {"mysql_json_array_insert", MapRow<ChangeDocument<InsertCell>>},
    {"mysql_json_remove", MapRow<RemoveParts>},
    {"mysql_json_merge_patch", MapRow<MergeAll<true>>},
    {"mysql_json_merge_preserve", MapRow<MergeAll<false>>},
};

}  // namespace

std::span<const KernelEntry> MySqlJsonKernels() { return kEntries; }

}  // namespace helios::expr
