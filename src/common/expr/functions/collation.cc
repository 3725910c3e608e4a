// Keys by which ICU orders texts, and letters by its rules for a locale.

#include "common/expr/collation.h"

#include <unicode/ucol.h>
#include <unicode/ustring.h>
#include <unicode/uversion.h>

#include <array>
#include <map>
#include <memory>

#include "common/expr/kernel/kernel.h"
#include "common/expr/kernel/mysql_letters.h"
#include "common/types/text.h"

namespace helios::expr {
namespace {

struct CloseCollator {
  void operator()(UCollator* collator) const { ucol_close(collator); }
};
using CollatorPtr = std::unique_ptr<UCollator, CloseCollator>;

// A statement names few locales, and a server a few more.
constexpr size_t kOpenCollatorsMax = 64;

Result<CollatorPtr> Open(const std::string& locale) {
  UErrorCode error = U_ZERO_ERROR;
  CollatorPtr collator(ucol_open(locale.c_str(), &error));
  if (U_SUCCESS(error) != 0) return collator;
  return Error(ErrorCode::kInvalidParameterValue)
      .Message("could not open collator for locale \"{}\": {}", locale, u_errorName(error));
}

// To open a collator takes longer than to make many keys, and ICU wants one for each thread.
Result<const UCollator*> CollatorOf(std::string_view locale) {
  thread_local std::map<std::string, CollatorPtr, std::less<>> collators;
  const auto known = collators.find(locale);
  if (known != collators.end()) return known->second.get();
  if (collators.size() >= kOpenCollatorsMax) collators.clear();
  const std::string name(locale);
  HELIOS_TRY(CollatorPtr collator, Open(name));
  return collators.emplace(name, std::move(collator)).first->second.get();
}

std::u16string ToUtf16(std::string_view text) {
  std::u16string wide(text.size(), u'\0');  // No text has more units than bytes.
  UErrorCode error = U_ZERO_ERROR;
  int32_t length = 0;
  u_strFromUTF8WithSub(wide.data(), static_cast<int32_t>(wide.size()), &length, text.data(),
                       static_cast<int32_t>(text.size()), 0xfffd, nullptr, &error);
  wide.resize(U_SUCCESS(error) != 0 ? static_cast<size_t>(length) : 0);
  return wide;
}

std::string ToUtf8(const std::u16string& wide) {
  std::string text(wide.size() * 3, '\0');
  UErrorCode error = U_ZERO_ERROR;
  int32_t length = 0;
  u_strToUTF8WithSub(text.data(), static_cast<int32_t>(text.size()), &length, wide.data(),
                     static_cast<int32_t>(wide.size()), 0xfffd, nullptr, &error);
  text.resize(U_SUCCESS(error) != 0 ? static_cast<size_t>(length) : 0);
  return text;
}

// It ends in a zero byte, the only one that it has.
std::string KeyOf(const UCollator& collator, std::string_view text) {
  const std::u16string wide = ToUtf16(text);
  const auto length = static_cast<int32_t>(wide.size());
  std::string key(text.size() * 2 + 16, '\0');
  const auto make = [&] {
    return static_cast<size_t>(ucol_getSortKey(&collator, wide.data(), length,
                                               reinterpret_cast<uint8_t*>(key.data()),
                                               static_cast<int32_t>(key.size())));
  };
  const size_t size = make();
  const bool fits = size <= key.size();
  key.resize(size);
  if (!fits) make();
  return key;
}

// Null where the order is MySQL's own.
Result<const UCollator*> FindCollator(std::string_view locale) {
  if (internal::IsMySqlLocale(locale)) return nullptr;
  return CollatorOf(locale);
}

template <bool kWithText>
Status MakeKeys(FunctionCall& call, Arguments arguments, size_t row_count, Vector* out) {
  const UCollator* collator = nullptr;
  std::string locale;
  internal::MySqlCollation of_mysql;
  const bool has_padding = call.argument_types[0].oid == type_oid::kBpchar;
  return internal::ForValidRows(row_count, *out, [&](size_t row, StepCounter* steps) -> Status {
    if (locale.empty() || arguments[1]->View(row) != locale) {
      locale = arguments[1]->View(row);
      HELIOS_TRY(collator, FindCollator(locale));
      if (collator == nullptr) of_mysql = internal::ReadMySqlLocale(locale);
    }
    std::string_view text = arguments[0]->View(row);
    if (has_padding) text = TrimTrailingBlanks(text);
    std::string key =
        collator == nullptr ? internal::MySqlKeyOf(text, of_mysql) : KeyOf(*collator, text);
    steps->Add(key.size());
    if (kWithText) key.append(text);
    out->SetString(row, key);
    return Status::Ok();
  });
}

std::string_view TextOfKey(std::string_view key) { return key.substr(key.find('\0') + 1); }

using Mapping = int32_t (*)(UChar* to, int32_t capacity, const UChar* from, int32_t length,
                            const char* locale, UErrorCode* error);

int32_t ToTitle(UChar* to, int32_t capacity, const UChar* from, int32_t length, const char* locale,
                UErrorCode* error) {
  return u_strToTitle(to, capacity, from, length, nullptr, locale, error);
}

template <Mapping kMap>
Result<std::string> MapLetters(std::string_view text, std::string_view locale) {
  const std::u16string wide = ToUtf16(text);
  const std::string name(locale);
  std::u16string mapped(wide.size() + 8, u'\0');
  const auto map = [&](UErrorCode* error) {
    return static_cast<size_t>(kMap(mapped.data(), static_cast<int32_t>(mapped.size()), wide.data(),
                                    static_cast<int32_t>(wide.size()), name.c_str(), error));
  };
  UErrorCode error = U_ZERO_ERROR;
  const size_t length = map(&error);
  mapped.resize(length);
  if (error == U_BUFFER_OVERFLOW_ERROR) {
    error = U_ZERO_ERROR;
    map(&error);
  }
  if (U_SUCCESS(error) != 0) return ToUtf8(mapped);
  return Error(ErrorCode::kInvalidParameterValue)
      .Message("case conversion failed: {}", u_errorName(error));
}

std::string Fold(std::string_view text, std::string_view locale) {
  if (const auto* const weights = internal::WeightTable::Find(locale)) return weights->Fold(text);
  return internal::FoldLetters(text, internal::ReadMySqlLocale(locale).has_accents);
}

Status Mark(FunctionCall&, Arguments arguments, size_t row_count, Vector* out) {
  for (size_t row = 0; row < row_count; ++row) out->CopyFrom(row, *arguments[0], row);
  return Status::Ok();
}

// Keys are text to all that compares them, and no constants: nobody could read them in a plan.
ScalarFunction Make(Oid oid, std::string_view name, size_t argument_count, ScalarKernel kernel) {
  ScalarFunction function;
  function.oid = oid;
  function.name = name;
  function.arguments.assign(argument_count, type_oid::kText);
  function.result = type_oid::kText;
  function.volatility = Volatility::kStable;
  function.kernel = kernel;
  return function;
}

ScalarFunction MakeMark() {
  ScalarFunction mark = Make(8980, "collation", 1, Mark);
  mark.volatility = Volatility::kImmutable;
  return mark;
}

const std::array<ScalarFunction, 8>& Functions() {
  static const std::array<ScalarFunction, 8> functions = {
      MakeMark(),
      Make(8981, "collation_key", 2, MakeKeys<false>),
      Make(8982, "collation_key", 2, MakeKeys<true>),
      Make(8983, "collated_text", 1, Map<TextOfKey>),
      Make(8984, "upper", 2, Map<MapLetters<u_strToUpper>>),
      Make(8985, "lower", 2, Map<MapLetters<u_strToLower>>),
      Make(8986, "initcap", 2, Map<MapLetters<ToTitle>>),
      Make(8987, "fold", 2, Map<Fold>),
  };
  return functions;
}

}  // namespace

const ScalarFunction* GetCollationFunction(CollationFunction function) {
  return &Functions()[static_cast<size_t>(function)];
}

std::span<const ScalarFunction* const> CollationFunctions() {
  static const auto pointers = [] {
    std::array<const ScalarFunction*, 7> list;
    for (size_t i = 0; i < list.size(); ++i) list[i] = &Functions()[i + 1];
    return list;
  }();
  return pointers;
}

bool HasFold(std::string_view locale) { return internal::IsMySqlLocale(locale); }

std::string KeyPrefixOfPattern(std::string_view prefix, std::string_view locale) {
  if (const auto* const weights = internal::WeightTable::Find(locale))
    return weights->KeyOf(TrimTrailingBlanks(prefix));
  return internal::MySqlKeyPrefix(Fold(prefix, locale));
}

Result<std::string> CollationVersion(const std::string& locale) {
  if (internal::IsMySqlLocale(locale)) return std::string("1");
  HELIOS_TRY(const UCollator* collator, CollatorOf(locale));
  UVersionInfo version;
  ucol_getVersion(collator, version);
  std::array<char, U_MAX_VERSION_STRING_LENGTH> text;
  u_versionToString(version, text.data());
  return std::string(text.data());
}

}  // namespace helios::expr
