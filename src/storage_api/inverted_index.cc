#include "storage_api/inverted_index.h"

#include <algorithm>

#include "common/base/codec.h"
#include "common/base/hash.h"
#include "common/types/array.h"
#include "common/types/codec/key_codec.h"
#include "storage_api/internal/words.h"

namespace helios::hidb {
namespace {

struct NamedOperator {
  EntryClass entry_class;
  std::string_view name;
  EntryOperator op;
  std::string_view turned;  // Its name where the indexed value is on the right; empty: none.
};
constexpr NamedOperator kOperators[] = {
    {EntryClass::kValue, "=", EntryOperator::kEqual, "="},
    {EntryClass::kValue, "<", EntryOperator::kLess, ">"},
    {EntryClass::kValue, "<=", EntryOperator::kLessEqual, ">="},
    {EntryClass::kValue, ">", EntryOperator::kGreater, "<"},
    {EntryClass::kValue, ">=", EntryOperator::kGreaterEqual, "<="},
    {EntryClass::kArray, "=", EntryOperator::kEqual, "="},
    {EntryClass::kArray, "@>", EntryOperator::kContains, "<@"},
    {EntryClass::kArray, "<@", EntryOperator::kContainedIn, "@>"},
    {EntryClass::kArray, "&&", EntryOperator::kOverlaps, "&&"},
    {EntryClass::kJsonb, "@>", EntryOperator::kContains, "<@"},
    {EntryClass::kJsonb, "?", EntryOperator::kHasName, ""},
    {EntryClass::kJsonb, "?|", EntryOperator::kHasAnyName, ""},
    {EntryClass::kJsonb, "?&", EntryOperator::kHasAllNames, ""},
    {EntryClass::kJsonb, "@?", EntryOperator::kFindsPath, ""},
    {EntryClass::kJsonb, "@@", EntryOperator::kMatchesPath, ""},
    {EntryClass::kJsonbPaths, "@>", EntryOperator::kContains, "<@"},
    {EntryClass::kJsonbPaths, "@?", EntryOperator::kFindsPath, ""},
    {EntryClass::kJsonbPaths, "@@", EntryOperator::kMatchesPath, ""},
    {EntryClass::kHstore, "@>", EntryOperator::kContains, "<@"},
    {EntryClass::kHstore, "?", EntryOperator::kHasName, ""},
    {EntryClass::kHstore, "?|", EntryOperator::kHasAnyName, ""},
    {EntryClass::kHstore, "?&", EntryOperator::kHasAllNames, ""},
    {EntryClass::kLexemes, "@@", EntryOperator::kMatchesQuery, "@@"},
    {EntryClass::kLexemes, "@@@", EntryOperator::kMatchesQuery, "@@@"},
    {EntryClass::kTrigrams, "=", EntryOperator::kEqual, "="},
    {EntryClass::kTrigrams, "~~", EntryOperator::kLike, ""},
    {EntryClass::kTrigrams, "~~*", EntryOperator::kLike, ""},
    {EntryClass::kTrigrams, "~", EntryOperator::kMatchesRegex, ""},
    {EntryClass::kTrigrams, "~*", EntryOperator::kMatchesRegex, ""},
    {EntryClass::kTrigrams, "%", EntryOperator::kIsSimilar, "%"},
    {EntryClass::kTrigrams, "%>", EntryOperator::kHasSimilarWord, "<%"},
    {EntryClass::kTrigrams, "%>>", EntryOperator::kHasSimilarWholeWords, "<<%"},
    {EntryClass::kTrigrams, "<->", EntryOperator::kIsNear, "<->"},
    {EntryClass::kRange, "=", EntryOperator::kEqual, "="},
    {EntryClass::kRange, "@>", EntryOperator::kContains, "<@"},
    {EntryClass::kRange, "<@", EntryOperator::kContainedIn, "@>"},
    {EntryClass::kRange, "&&", EntryOperator::kOverlaps, "&&"},
    {EntryClass::kRange, "-|-", EntryOperator::kTouches, "-|-"},
    {EntryClass::kRange, "<<", EntryOperator::kIsLeft, ">>"},
    {EntryClass::kRange, ">>", EntryOperator::kIsRight, "<<"},
    {EntryClass::kShape, "~=", EntryOperator::kEqual, "~="},
    {EntryClass::kShape, "@>", EntryOperator::kContains, "<@"},
    {EntryClass::kShape, "<@", EntryOperator::kContainedIn, "@>"},
    {EntryClass::kShape, "&&", EntryOperator::kOverlaps, "&&"},
    {EntryClass::kShape, "<->", EntryOperator::kIsNear, "<->"},
    {EntryClass::kNetwork, "=", EntryOperator::kEqual, "="},
    {EntryClass::kNetwork, ">>", EntryOperator::kContains, "<<"},
    {EntryClass::kNetwork, ">>=", EntryOperator::kContains, "<<="},
    {EntryClass::kNetwork, "<<", EntryOperator::kContainedIn, ">>"},
    {EntryClass::kNetwork, "<<=", EntryOperator::kContainedIn, ">>="},
    {EntryClass::kNetwork, "&&", EntryOperator::kOverlaps, "&&"},

};

std::string ValueWord(uint8_t number, std::string_view key) {
  std::string word(1, static_cast<char>(number));
  word.append(key);
  return word;
}

// Calls `visit` with each element as a key, and whether it is NULL.
template <typename Visit>
Status VisitElements(const EntryPart& part, std::string_view bytes, Visit visit) {
  const ArrayReader array(bytes);
  const TypeInfo* const known = FindType(part.part.type.oid);
  const SqlType type{known == nullptr ? array.element_type() : known->element};
  const KeyColumn column(type, array.element_physical(), {});
  std::string key;
  for (uint32_t first = 0; first < array.size(); first += kVectorRowsMax) {
    const auto count = std::min<uint32_t>(array.size() - first, kVectorRowsMax);
    Vector elements(type, array.element_physical(), count);
    for (uint32_t i = 0; i < count; ++i) {
      array.Load(first + i, &elements, i);
      key.clear();
      HELIOS_TRY(AppendKey(column, elements, i, &key));
      visit(key, array.IsNull(first + i));
    }
  }
  return Status::Ok();
}

Status AppendArrayWords(const EntryPart& part, std::string_view array,
                        std::vector<std::string>* words) {
  const size_t count = words->size();
  HELIOS_TRY(VisitElements(part, array, [&](std::string_view key, bool) {
    words->push_back(MakeWord(part.number, key));
  }));
  if (words->size() == count) {
    words->push_back(MakeWord(part.number, std::string(1, kWordNoElements)));
  }
  return Status::Ok();
}

// The arrays with this element. Elements with equal keys are equal, hashes may not be.
EntryQuery FindElement(const EntryPart& part, std::string_view key) {
  EntryQuery query = FindWord(MakeWord(part.number, key));
  query.is_exact = key.size() <= kWordBytesMax;
  return query;
}

Result<EntryQuery> MakeArrayQuery(const EntryPart& part, EntryOperator op, const Value& argument) {
  std::vector<std::string> words;
  if (op == EntryOperator::kHasElement) {
    const TypeInfo* const known = FindType(part.part.type.oid);
    const SqlType type = known == nullptr ? argument.type() : SqlType{known->element};
    std::string key;
    HELIOS_TRY(AppendKey(KeyColumn(type, argument.physical(), {}), argument, &key));
    return FindElement(part, key);
  }
  if (op == EntryOperator::kEqual) {
    HELIOS_TRY(AppendArrayWords(part, argument.bytes(), &words));
    return FindWords(std::move(words), /*all=*/true);
  }
  // NULL is in no array, and equals no element.
  bool has_null = false;
  std::vector<EntryQuery> elements;
  HELIOS_TRY(VisitElements(part, argument.bytes(), [&](std::string_view key, bool is_null) {
    has_null |= is_null;
    if (!is_null) elements.push_back(FindElement(part, key));
  }));
  if (op == EntryOperator::kContains) {
    return has_null ? FindAny({}) : FindAll(std::move(elements));
  }
  if (op == EntryOperator::kContainedIn) {
    // Other elements may be there too.
    elements.push_back(FindWord(MakeWord(part.number, std::string(1, kWordNoElements))));
  }
  return FindAny(std::move(elements));
}

Result<EntryQuery> MakeValueQuery(const EntryPart& part, EntryOperator op, const Value& argument) {
  const KeyColumn column(part.part.type, part.part.physical, {});
  std::string key;
  HELIOS_TRY(AppendKey(column, argument, &key));
  std::string word = ValueWord(part.number, key);
  if (op == EntryOperator::kEqual) return FindWord(std::move(word));
  EntryQuery query;
  query.kind = EntryQuery::Kind::kRanges;
  const std::string all(1, static_cast<char>(part.number));
  switch (op) {
    case EntryOperator::kLess:
      query.ranges.push_back({all, std::move(word)});
      return query;
    case EntryOperator::kLessEqual:
      query.ranges.push_back({all, KeyPrefixEnd(word)});
      return query;
    case EntryOperator::kGreater:
      query.ranges.push_back({KeyPrefixEnd(word), KeyPrefixEnd(all)});
      return query;
    case EntryOperator::kGreaterEqual:
      query.ranges.push_back({std::move(word), KeyPrefixEnd(all)});
      return query;
    default:
      return EntryQuery();
  }
}

}  // namespace

std::string MakeWord(uint8_t number, std::string_view key) {
  if (key.size() <= kWordBytesMax) return ValueWord(number, key);
  std::string word = {static_cast<char>(number), kWordHash};
  AppendBigEndian(&word, HashBytes(key));
  return word;
}

EntryQuery FindWord(std::string word) {
  EntryQuery query;
  query.kind = EntryQuery::Kind::kWord;
  query.word = std::move(word);
  return query;
}

EntryQuery FindWords(std::vector<std::string> words, bool all) {
  std::vector<EntryQuery> parts;
  parts.reserve(words.size());
  for (std::string& word : words) parts.push_back(FindWord(std::move(word)));
  return all ? FindAll(std::move(parts)) : FindAny(std::move(parts));
}

std::optional<EntryOperator> FindEntryOperator(EntryClass entry_class, std::string_view name,
                                               bool is_on_left) {
  for (const NamedOperator& known : kOperators) {
    if (known.entry_class == entry_class && (is_on_left ? known.name : known.turned) == name) {
      return known.op;
    }
  }
  return std::nullopt;
}

Status AppendWords(const EntryPart& part, const Vector& values, size_t row,
                   std::vector<std::string>* words) {
  if (values.IsNull(row)) return Status::Ok();
  switch (part.part.entry_class) {
    case EntryClass::kValue: {
      std::string key;
      HELIOS_TRY(AppendKey(KeyColumn(part.part.type, part.part.physical, {}), values, row, &key));
      words->push_back(ValueWord(part.number, key));
      return Status::Ok();
    }
    case EntryClass::kArray:
      return AppendArrayWords(part, values.View(row), words);
    case EntryClass::kJsonb:
    case EntryClass::kJsonbPaths:
      return AppendJsonbWords(part, values.View(row), words);
    case EntryClass::kTrigrams:
      AppendTextWords(part, values.View(row), words);
      return Status::Ok();
    case EntryClass::kHstore:
      return AppendHstoreWords(part, values.View(row), words);
    case EntryClass::kRange:
    case EntryClass::kShape:
    case EntryClass::kNetwork:
      words->push_back(MakeCellWord(part, values.View(row)));
      return Status::Ok();
    case EntryClass::kLexemes:
      AppendLexemeWords(part, values.View(row), words);
      return Status::Ok();
  }
  return Status::Ok();
}

Result<EntryQuery> MakeEntryQuery(const EntryPart& part, EntryOperator op, const Value& argument,
                                  double threshold) {
  if (argument.is_null()) return FindAny({});  // The operators are strict.
  switch (part.part.entry_class) {
    case EntryClass::kValue:
      return MakeValueQuery(part, op, argument);
    case EntryClass::kArray:
      return MakeArrayQuery(part, op, argument);
    case EntryClass::kJsonb:
    case EntryClass::kJsonbPaths:
      return MakeJsonbQuery(part, op, argument);
    case EntryClass::kTrigrams:
      if (op == EntryOperator::kIsNear) {
        constexpr double kRounding = 1e-5;  // Distances are float4.
        threshold = 1 - threshold - kRounding;
        op = EntryOperator::kIsSimilar;
        if (!(threshold > 0)) return EntryQuery();
      }
      return MakeTextQuery(part, op, argument.bytes(), threshold);
    case EntryClass::kHstore:
      return MakeHstoreQuery(part, op, argument);
    case EntryClass::kRange:
    case EntryClass::kShape:
    case EntryClass::kNetwork:
      return MakeCellQuery(part, op, argument, threshold);
    case EntryClass::kLexemes:
      return MakeLexemeQuery(part, argument.bytes());
  }
  return EntryQuery();
}

}  // namespace helios::hidb
