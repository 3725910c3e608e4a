// Snowflake's VARIANT and Databricks' structs and maps, which are jsonb: paths, objects, FLATTEN.
#include "common/types/json/json.h"

#include <atomic>
#include <charconv>

#include "common/base/ascii.h"
#include "common/expr/kernel/array_values.h"
#include "common/types/text.h"
#include "dialect/common/functions/kernels/families.h"

namespace helios::expr {

std::string CompactJson(std::string_view json) {
  std::string compact;
  bool is_in_string = false;
  for (size_t i = 0; i < json.size(); ++i) {
    if (json[i] == '"') is_in_string = !is_in_string;
    if (json[i] != ' ' || is_in_string) compact += json[i];
    if (json[i] == '\\' && i + 1 < json.size()) compact += json[++i];
  }
  return compact;
}

namespace {

using JsonPart = std::optional<std::string_view>;

JsonPart VariantElement(std::string_view json, int64_t index) {
  if (index < 0 || JsonTypeOf(json) != JsonType::kArray) return std::nullopt;
  return JsonElement(json, index);
}

// An exact name comes before one in another case.
JsonPart FieldInAnyCase(std::string_view json, std::string_view name) {
  if (JsonTypeOf(json) != JsonType::kObject) return std::nullopt;
  if (const JsonPart exact = JsonField(json, name)) return exact;
  const std::string quoted = JsonString(name);
  for (const JsonMember& member : JsonMembers(json)) {
    if (EqualsIgnoringCase(member.key, quoted)) return member.value;
  }
  return std::nullopt;
}

// a.b[0]['c d']."e f". Names without quotes may match in any case.
Result<JsonPart> FollowVariantPath(std::string_view json, std::string_view path, bool any_case) {
  const auto invalid = [path] {
    return Error(ErrorCode::kInvalidParameterValue).Message("invalid path \"{}\"", path);
  };
  JsonPart part = json;
  for (std::string_view rest = path; !rest.empty() && part.has_value();) {
    const bool has_bracket = rest[0] == '[';
    if (has_bracket || rest[0] == '.' || rest[0] == ':') rest.remove_prefix(1);
    const bool is_quoted = rest.starts_with('"') || rest.starts_with('\'');
    const size_t end = is_quoted ? rest.find(rest[0], 1) : rest.find_first_of(".:[]");
    if (rest.empty() || end == 0 || (is_quoted && end == std::string_view::npos)) return invalid();
    const std::string_view step = is_quoted ? rest.substr(1, end - 1) : rest.substr(0, end);
    rest.remove_prefix(step.size() + (is_quoted ? 2 : 0));
    if (has_bracket && !rest.starts_with(']')) return invalid();
    if (has_bracket) rest.remove_prefix(1);
    if (has_bracket && !is_quoted) {
      int64_t index = 0;
      const char* const last = step.data() + step.size();
      if (std::from_chars(step.data(), last, index).ptr != last) return invalid();
      part = VariantElement(*part, index);
    } else if (any_case && !is_quoted) {
      part = FieldInAnyCase(*part, step);
    } else {
      part = JsonTypeOf(*part) == JsonType::kObject ? JsonField(*part, step) : std::nullopt;
    }
  }
  return part;
}

// Snowflake also reads strings in single quotes, and keys without any.
std::string WithJsonQuotes(std::string_view text) {
  const auto is_name_part = [](char c) {
    return IsAsciiLetter(c) || c == '_' || (c >= '0' && c <= '9');
  };
  std::string json;
  for (size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    if (c == '"' || c == '\'') {
      json += '"';
      for (++i; i < text.size() && text[i] != c; ++i) {
        const bool is_escape = text[i] == '\\' && i + 1 < text.size();
        if (is_escape) ++i;
        if (text[i] == '"' || (is_escape && text[i] != '\'')) json += '\\';
        json += text[i];
      }
      if (i < text.size()) json += '"';
    } else if (is_name_part(c)) {
      const size_t begin = i;
      while (i + 1 < text.size() && is_name_part(text[i + 1])) ++i;
      const size_t next = text.find_first_not_of(" \t\r\n", i + 1);
      const std::string_view quote = next < text.size() && text[next] == ':' ? "\"" : "";
      json.append(quote).append(text.substr(begin, i + 1 - begin)).append(quote);
    } else {
      json += c;
    }
  }
  return json;
}

Result<std::optional<std::string>> ParseVariant(std::string_view text, bool is_try) {
  if (text.find_first_not_of(" \t\r\n") == std::string_view::npos)
    return std::optional<std::string>();
  Result<std::string> json = ParseJsonb(text);
  if (IsDataError(json.status())) {
    Result<std::string> second = ParseJsonb(WithJsonQuotes(text));
    if (second.ok()) json = std::move(second);
  }
  return NullIfTried(std::move(json), is_try);
}

// Snowflake also reads TRUE in any case, `undefined`, and arrays with empty elements.
Result<std::optional<std::string>> ParseLenient(std::string_view text, bool is_try) {
  auto strict = ParseVariant(text, /*is_try=*/true);
  if (!strict.ok() || strict->has_value()) return strict;
  const std::string quoted = WithJsonQuotes(text);
  std::string json;
  bool is_in_string = false;
  char last = 0;
  for (size_t i = 0; i < quoted.size(); ++i) {
    const char c = quoted[i];
    if (!is_in_string && ((c == ',' && (last == '[' || last == ',')) || (c == ']' && last == ',')))
      json += "null";
    json += is_in_string ? c : AsciiLower(c);
    if (c == '\\' && i + 1 < quoted.size()) json += quoted[++i];
    if (c == '"') is_in_string = !is_in_string;
    if (!is_in_string && json.ends_with("undefined"))
      json.replace(json.rfind('u'), std::string::npos, "null");
    if (!IsSpace(c)) last = c;
  }
  return ParseVariant(json, is_try);
}

// Keys and values take turns. Pairs without a key are left out.
Result<std::string> ObjectOfPairs(std::string_view bytes, bool keeps_nulls) {
  const ArrayReader list(bytes);
  if (list.size() % 2 != 0) {
    return Error(ErrorCode::kInvalidParameterValue).Message("an object needs a value for each key");
  }
  std::vector<std::pair<std::string, std::string>> members;
  for (uint32_t i = 0; i < list.size(); i += 2) {
    if (list.IsNull(i) || (list.IsNull(i + 1) && !keeps_nulls)) continue;
    HELIOS_TRY(std::optional<std::string> key, JsonToText(list.Bytes(i)));
    if (!key.has_value()) continue;
    members.emplace_back(std::move(*key), list.IsNull(i + 1) ? "null" : list.Bytes(i + 1));
  }
  return JsonbFromMembers(std::move(members));
}

Result<std::string> ObjectOfLists(std::string_view key_bytes, std::string_view value_bytes) {
  const ArrayReader keys(key_bytes), values(value_bytes);
  if (keys.size() != values.size() || keys.has_nulls()) {
    return Error(ErrorCode::kInvalidParameterValue).Message("a map needs a key for each value");
  }
  std::vector<std::pair<std::string, std::string>> members;
  members.reserve(keys.size());
  for (uint32_t i = 0; i < keys.size(); ++i) {
    members.emplace_back(keys.Bytes(i), values.IsNull(i) ? "null" : values.Bytes(i));
  }
  return JsonbFromMembers(std::move(members));
}

// `keeps_nulls`: JSON's null stays one, and is not SQL's.
std::optional<std::string> VariantElements(std::string_view json, bool keeps_nulls) {
  if (JsonTypeOf(json) != JsonType::kArray) return std::nullopt;
  ArrayBuilder elements(type_oid::kJsonb);
  for (const JsonMember& member : JsonMembers(json)) {
    if (member.value == "null" && !keeps_nulls) {
      elements.AddNull();
    } else {
      elements.AddBytes(member.value);
    }
  }
  return elements.Finish();
}

// Of an object by their keys' bytes, as Snowflake has them. jsonb has shorter keys first.
std::vector<JsonMember> MembersInOrder(std::string_view json) {
  std::vector<JsonMember> members = JsonMembers(json);
  if (JsonTypeOf(json) != JsonType::kObject) return members;
  std::ranges::sort(members, {}, [](const JsonMember& member) {
    return member.key.substr(1, member.key.size() - 2);
  });
  return members;
}

Result<std::optional<std::string>> VariantKeys(std::string_view json) {
  if (JsonTypeOf(json) != JsonType::kObject) return std::optional<std::string>();
  ArrayBuilder keys(type_oid::kText);
  for (const JsonMember& member : MembersInOrder(json)) {
    HELIOS_TRY(const std::string key, JsonUnescape(member.key));
    keys.AddBytes(key);
  }
  return std::optional(keys.Finish());
}

std::optional<std::string> VariantValues(std::string_view json) {
  if (JsonTypeOf(json) != JsonType::kObject) return std::nullopt;
  std::vector<std::string> values;
  for (const JsonMember& member : MembersInOrder(json)) values.emplace_back(member.value);
  return JsonbFromElements(values);
}

// Its second argument tells the binder the types of fields. The value stays as it is.
Status PassDeclared(FunctionCall&, Arguments arguments, size_t row_count, Vector* out) {
  return internal::ForValidRows(row_count, *out, [&](size_t row, StepCounter*) {
    out->CopyFrom(row, *arguments[0], row);
    return Status::Ok();
  });
}

// The rows of FLATTEN, parents before their children.
class FlattenedRows final : public TableFunctionState {
 public:
  struct Options {
    bool is_outer = false, is_recursive = false, opens_objects = true, opens_arrays = true;
  };

  FlattenedRows(JsonPart json, std::string_view path, Options options)
      : json_(json.value_or("")), options_(options) {
    // Rows of one input share a number that no other input has, also none of another thread.
    static std::atomic<int64_t> inputs = 0;
    number_ = inputs.fetch_add(1, std::memory_order_relaxed) + 1;
    if (json.has_value()) Open(json_, std::string(path));
    owes_row_ = options.is_outer && (levels_.empty() || levels_[0].members.empty());
  }

  Status Next(Chunk* out) override {
    size_t count = 0;
    if (std::exchange(owes_row_, false)) {
      out->column(kSeq).Set(0, number_);
      for (size_t column = kKey; column <= kThis; ++column) out->column(column).SetNull(0);
      if (!json_.empty()) out->column(kThis).SetString(0, json_);
      ++count;
    }
    for (Level& level : levels_) level.stored.reset();
    while (count < kVectorRowsMax && !levels_.empty()) {
      if (levels_.back().next == levels_.back().members.size()) {
        levels_.pop_back();
      } else {
        HELIOS_TRY(AddRow(out, count++));
      }
    }
    out->SetRowCount(count);
    return Status::Ok();
  }

 private:
  enum Column : uint8_t { kSeq, kKey, kPath, kIndex, kValue, kThis };
  struct Level {
    std::string_view json;
    std::string path;
    std::vector<JsonMember> members;
    size_t next = 0;
    std::optional<StringRef> stored;  // `json` in the present chunk, whose rows share it.
  };

  void Open(std::string_view json, std::string path) {
    const JsonType type = JsonTypeOf(json);
    if ((type == JsonType::kObject && options_.opens_objects) ||
        (type == JsonType::kArray && options_.opens_arrays)) {
      levels_.push_back({json, std::move(path), MembersInOrder(json)});
    }
  }

  Status AddRow(Chunk* out, size_t row) {
    Level& level = levels_.back();
    const size_t index = level.next++;
    const JsonMember member = level.members[index];
    std::string path = level.path;
    if (member.key.empty()) {
      path += fmt::format("[{}]", index);
      out->column(kKey).SetNull(row);
      out->column(kIndex).Set(row, static_cast<int64_t>(index));
    } else {
      HELIOS_TRY(const std::string key, JsonUnescape(member.key));
      const bool is_plain = !key.empty() && key.find_first_of(" .:[]\"") == std::string::npos;
      path += !is_plain ? "['" + key + "']" : path.empty() ? key : "." + key;
      out->column(kKey).SetString(row, key);
      out->column(kIndex).SetNull(row);
    }
    if (!level.stored.has_value()) level.stored = out->column(kThis).StoreString(level.json);
    out->column(kSeq).Set(row, number_);
    out->column(kPath).SetString(row, path);
    out->column(kValue).SetString(row, member.value);
    out->column(kThis).Set(row, *level.stored);
    if (options_.is_recursive) Open(member.value, std::move(path));
    return Status::Ok();
  }

  const std::string json_;
  const Options options_;
  int64_t number_ = 0;
  bool owes_row_ = false;
  std::vector<Level> levels_;
};

Result<std::unique_ptr<TableFunctionState>> StartFlatten(EvalContext&, Arguments arguments,
                                                         size_t row, std::span<const SqlType>) {
  const std::string mode =
      AnyNull(arguments.subspan(1), row) ? "" : AsciiLower(arguments[4]->View(row));
  if (mode != "both" && mode != "object" && mode != "array") {
    return Error(ErrorCode::kInvalidParameterValue).Message("invalid option of FLATTEN");
  }
  const std::string_view path = arguments[1]->View(row);
  JsonPart json;
  if (!arguments[0]->IsNull(row)) {
    HELIOS_TRY(json, FollowVariantPath(arguments[0]->View(row), path, false));
  }
  return std::make_unique<FlattenedRows>(
      json, path,
      FlattenedRows::Options{.is_outer = arguments[2]->At<uint8_t>(row) != 0,
                             .is_recursive = arguments[3]->At<uint8_t>(row) != 0,
                             .opens_objects = mode != "array",
                             .opens_arrays = mode != "object"});
}

}  // namespace

std::span<const KernelEntry> WarehouseJsonKernels() {
  static constexpr KernelEntry kKernels[] = {
      {"warehouse_element", Map<VariantElement>},
      {"warehouse_field", Map<FieldInAnyCase>},
      {"warehouse_path", Map<FollowVariantPath>},
      {"warehouse_parse_json", Map<ParseVariant>},
      {"warehouse_parse_lenient", Map<ParseLenient>},
      {"warehouse_compact", Map<CompactJson>},
      {"warehouse_object_of", Map<ObjectOfPairs>},
      {"warehouse_object_of_lists", Map<ObjectOfLists>},
      {"warehouse_elements", Map<VariantElements>},
      {"warehouse_keys", Map<VariantKeys>},
      {"warehouse_values", Map<VariantValues>},
      {"warehouse_declared", PassDeclared},
  };
  return kKernels;
}

std::span<const TableKernelEntry> WarehouseJsonFunctions() {
  static constexpr TableKernelEntry kFunctions[] = {{"warehouse_flatten", StartFlatten}};
  return kFunctions;
}

}  // namespace helios::expr
