// The extension hstore: sets of texts by name.

#include "common/types/hstore.h"

#include <algorithm>

#include "common/expr/internal/extension_families.h"
#include "common/expr/internal/text_rows.h"
#include "common/expr/kernel/array_values.h"
#include "common/expr/kernel/json_writer.h"
#include "common/types/io.h"
#include "common/types/json/json.h"
#include "common/types/record.h"

namespace helios::expr {
namespace {

using Pairs = std::vector<HstorePair>;

const HstorePair* Find(const Pairs& pairs, std::string_view name) {
  const auto found = std::ranges::find(pairs, name, &HstorePair::name);
  return found == pairs.end() ? nullptr : &*found;
}
void Add(const std::optional<std::string>& text, ArrayBuilder* array) {
  text.has_value() ? array->AddBytes(*text) : array->AddNull();
}

// --- making ---

Status FromTexts(FunctionCall&, Arguments arguments, size_t row_count, Vector* out) {
  for (size_t row = 0; row < row_count; ++row) {
    if (arguments[0]->IsNull(row)) {
      out->SetNull(row);
      continue;
    }
    HstorePair pair{std::string(arguments[0]->View(row)), std::nullopt};
    if (!arguments[1]->IsNull(row)) pair.value = arguments[1]->View(row);
    out->SetString(row, MakeHstore({std::move(pair)}));
  }
  return Status::Ok();
}

Status NullName() {
  return Error(ErrorCode::kNullNotAllowed).Message("null value not allowed for hstore key");
}

Result<std::string> FromArray(std::string_view bytes) {
  const ArrayReader array(bytes);
  const bool has_pairs = array.dimension_count() < 2
                             ? array.size() % 2 == 0
                             : array.dimension_count() == 2 && array.dimension(1) == 2;
  if (!has_pairs) {
    return Error(ErrorCode::kArraySubscriptError)
        .Message("{}", array.dimension_count() < 2 ? "array must have even number of elements"
                                                   : "array must have two columns");
  }
  Pairs pairs;
  for (uint32_t i = 0; i < array.size(); i += 2) {
    if (array.IsNull(i)) return NullName();
    pairs.push_back({std::string(array.Bytes(i)), std::nullopt});
    if (!array.IsNull(i + 1)) pairs.back().value = array.Bytes(i + 1);
  }
  return MakeHstore(std::move(pairs));
}

Status FromArrays(FunctionCall&, Arguments arguments, size_t row_count, Vector* out) {
  for (size_t row = 0; row < row_count; ++row) {
    if (arguments[0]->IsNull(row)) {
      out->SetNull(row);
      continue;
    }
    const ArrayReader names(arguments[0]->View(row));
    std::vector<bool> nulls;
    std::vector<std::string> values;
    if (!arguments[1]->IsNull(row)) values = TextElements(arguments[1]->View(row), &nulls);
    if (!arguments[1]->IsNull(row) && values.size() != names.size()) {
      return Error(ErrorCode::kArraySubscriptError).Message("arrays must have same bounds");
    }
    Pairs pairs;
    for (uint32_t i = 0; i < names.size(); ++i) {
      if (names.IsNull(i)) return NullName();
      pairs.push_back({std::string(names.Bytes(i)), std::nullopt});
      if (!values.empty() && !nulls[i]) pairs.back().value = values[i];
    }
    out->SetString(row, MakeHstore(std::move(pairs)));
  }
  return Status::Ok();
}

Status FromRecords(FunctionCall& call, Arguments arguments, size_t row_count, Vector* out) {
  const TextFormat& format = call.context.text_format;
  const std::span<const std::string> known = FieldNamesOf(call, 0);
  for (size_t row = 0; row < row_count; ++row) {
    if (arguments[0]->IsNull(row) && known.empty()) {
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("hstore of a NULL row whose type is not known is not supported");
    }
    const RecordReader record(arguments[0]->IsNull(row) ? "" : arguments[0]->View(row));
    std::vector<std::string_view> names = record.FieldNames();
    if (names.empty()) names.assign(known.begin(), known.end());
    Pairs pairs(names.empty() ? record.field_count() : names.size());
    for (size_t i = 0; i < pairs.size(); ++i) {
      pairs[i].name = names.empty() ? "f" + std::to_string(i + 1) : std::string(names[i]);
      if (i >= record.field_count() || record.field(i).is_null) continue;
      Vector field(SqlType{record.field(i).type}, record.field(i).physical);
      HELIOS_TRY(record.Load(i, &field, 0));
      HELIOS_TRY(FormatText(field, 0, format, &pairs[i].value.emplace()));
    }
    out->SetString(row, MakeHstore(std::move(pairs)));
  }
  return Status::Ok();
}

// --- looking ---

std::optional<std::string> Fetch(std::string_view value, std::string_view name) {
  const Pairs pairs = ReadHstore(value);
  const HstorePair* const found = Find(pairs, name);
  return found == nullptr ? std::nullopt : found->value;
}
std::string FetchAll(std::string_view value, std::string_view names) {
  const Pairs pairs = ReadHstore(value);
  std::vector<bool> nulls;
  ArrayBuilder array(type_oid::kText);
  for (const std::string& name : TextElements(names, &nulls)) {
    const HstorePair* const found = nulls[array.size()] ? nullptr : Find(pairs, name);
    Add(found == nullptr ? std::nullopt : found->value, &array);
  }
  return array.Finish();
}
bool Exists(std::string_view value, std::string_view name) {
  return Find(ReadHstore(value), name) != nullptr;
}
bool IsDefined(std::string_view value, std::string_view name) {
  return Fetch(value, name).has_value();
}
bool ExistsAny(std::string_view value, std::string_view names) {
  const Pairs pairs = ReadHstore(value);
  return std::ranges::any_of(TextElements(names),
                             [&](const std::string& name) { return Find(pairs, name) != nullptr; });
}
bool ExistsAll(std::string_view value, std::string_view names) {
  const Pairs pairs = ReadHstore(value);
  return std::ranges::all_of(TextElements(names),
                             [&](const std::string& name) { return Find(pairs, name) != nullptr; });
}
bool Contains(std::string_view left, std::string_view right) {
  const Pairs pairs = ReadHstore(left);
  return std::ranges::all_of(ReadHstore(right), [&](const HstorePair& wanted) {
    const HstorePair* const found = Find(pairs, wanted.name);
    return found != nullptr && found->value == wanted.value;
  });
}
bool IsContained(std::string_view left, std::string_view right) { return Contains(right, left); }
bool IsEqual(std::string_view left, std::string_view right) { return left == right; }
bool IsUnequal(std::string_view left, std::string_view right) { return left != right; }

// --- changing ---

std::string Concatenate(std::string_view left, std::string_view right) {
  Pairs pairs = ReadHstore(right);  // They come first, so that they stay.
  for (HstorePair& pair : ReadHstore(left)) pairs.push_back(std::move(pair));
  return MakeHstore(std::move(pairs));
}
std::string Delete(std::string_view value, std::string_view name) {
  Pairs pairs = ReadHstore(value);
  std::erase_if(pairs, [&](const HstorePair& pair) { return pair.name == name; });
  return MakeHstore(std::move(pairs));
}
std::string DeleteAll(std::string_view value, std::string_view names) {
  const std::vector<std::string> dropped = TextElements(names);
  Pairs pairs = ReadHstore(value);
  std::erase_if(pairs,
                [&](const HstorePair& pair) { return std::ranges::count(dropped, pair.name) > 0; });
  return MakeHstore(std::move(pairs));
}
std::string DeleteSame(std::string_view value, std::string_view other) {
  const Pairs dropped = ReadHstore(other);
  Pairs pairs = ReadHstore(value);
  std::erase_if(pairs, [&](const HstorePair& pair) {
    const HstorePair* const found = Find(dropped, pair.name);
    return found != nullptr && found->value == pair.value;
  });
  return MakeHstore(std::move(pairs));
}
std::string Slice(std::string_view value, std::string_view names) {
  const std::vector<std::string> kept = TextElements(names);
  Pairs pairs = ReadHstore(value);
  std::erase_if(pairs,
                [&](const HstorePair& pair) { return std::ranges::count(kept, pair.name) == 0; });
  return MakeHstore(std::move(pairs));
}

// --- turning into others ---

std::string Names(std::string_view value) {
  ArrayBuilder array(type_oid::kText);
  for (const HstorePair& pair : ReadHstore(value)) array.AddBytes(pair.name);
  return array.Finish();
}
std::string Values(std::string_view value) {
  ArrayBuilder array(type_oid::kText);
  for (const HstorePair& pair : ReadHstore(value)) Add(pair.value, &array);
  return array.Finish();
}
template <bool kIsMatrix>
std::string ToArray(std::string_view value) {
  ArrayBuilder array(type_oid::kText);
  for (const HstorePair& pair : ReadHstore(value)) {
    array.AddBytes(pair.name);
    Add(pair.value, &array);
  }
  if (!kIsMatrix || array.size() == 0) return array.Finish();
  return array.Finish({static_cast<int32_t>(array.size() / 2), 2}, {1, 1});
}
// The number or boolean of JSON that the text looks like.
std::optional<std::string> GuessJson(const std::string& text) {
  if (text == "t" || text == "f") return text == "t" ? "true" : "false";
  const bool is_number =
      text.find_first_not_of("0123456789+-.eE") == std::string::npos && ValidateJson(text).ok();
  return is_number ? std::optional(text) : std::nullopt;
}

// Of jsonb too, whose names have the same order.
template <bool kIsLoose>
std::string ToJson(std::string_view value) {
  std::string json;
  for (const HstorePair& pair : ReadHstore(value)) {
    json += json.empty() ? "{" : ", ";
    JsonEscape(pair.name, &json);
    json += ": ";
    if (!pair.value.has_value()) {
      json += "null";
    } else if (const auto guessed = kIsLoose ? GuessJson(*pair.value) : std::nullopt) {
      json += *guessed;
    } else {
      JsonEscape(*pair.value, &json);
    }
  }
  return json.empty() ? "{}" : json + "}";
}

Result<std::string> ToLooseJsonb(std::string_view value) { return ParseJsonb(ToJson<true>(value)); }

using StateResult = Result<std::unique_ptr<TableFunctionState>>;

template <bool kWithNames, bool kWithValues>
StateResult StartRows(EvalContext&, Arguments arguments, size_t row, std::span<const SqlType>) {
  auto state = std::make_unique<TextRows>();
  for (HstorePair& pair : ReadHstore(arguments[0]->View(row))) {
    TextRows::Row cells;
    if (kWithNames) cells.emplace_back(std::move(pair.name));
    if (kWithValues) cells.push_back(std::move(pair.value));
    state->Add(cells);
  }
  return state;
}

constexpr KernelEntry kKernels[] = {
    {"hstore_from_record", FromRecords},
    {"hstore_from_text", FromTexts},
    {"hstore_from_array", Map<FromArray>},
    {"hstore_from_arrays", FromArrays},
    {"hstore_fetchval", Map<Fetch>},
    {"hstore_slice_to_array", Map<FetchAll>},
    {"hstore_slice_to_hstore", Map<Slice>},
    {"hstore_exists", Map<Exists>},
    {"hstore_defined", Map<IsDefined>},
    {"hstore_exists_any", Map<ExistsAny>},
    {"hstore_exists_all", Map<ExistsAll>},
    {"hstore_contains", Map<Contains>},
    {"hstore_contained", Map<IsContained>},
    {"hstore_eq", Map<IsEqual>},
    {"hstore_ne", Map<IsUnequal>},
    {"hstore_concat", Map<Concatenate>},
    {"hstore_delete", Map<Delete>},
    {"hstore_delete_array", Map<DeleteAll>},
    {"hstore_delete_hstore", Map<DeleteSame>},
    {"hstore_akeys", Map<Names>},
    {"hstore_avals", Map<Values>},
    {"hstore_to_array", Map<ToArray<false>>},
    {"hstore_to_matrix", Map<ToArray<true>>},
    {"hstore_to_json", Map<ToJson<false>>},
    {"hstore_to_jsonb", Map<ToJson<false>>},
    {"hstore_to_json_loose", Map<ToJson<true>>},
    {"hstore_to_jsonb_loose", Map<ToLooseJsonb>},
};

constexpr TableKernelEntry kTableKernels[] = {
    {"hstore_skeys", StartRows<true, false>},
    {"hstore_svals", StartRows<false, true>},
    {"hstore_each", StartRows<true, true>},
};

}  // namespace

std::span<const KernelEntry> HstoreKernels() { return kKernels; }
std::span<const TableKernelEntry> HstoreFunctions() { return kTableKernels; }

}  // namespace helios::expr
