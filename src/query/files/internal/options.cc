#include "query/files/internal/options.h"

#include <fmt/ranges.h>

#include <algorithm>
#include <charconv>
#include <limits>

#include "common/base/ascii.h"
#include "common/types/array.h"
#include "common/types/io.h"
#include "common/types/json/json.h"
#include "common/types/text.h"

namespace helios::files {
namespace {

using Option = Request::Option;

Status Refuse(const Option& option, std::string_view expected) {
  return Error(ErrorCode::kInvalidParameterValue)
      .Message("option \"{}\" takes {}", option.name, expected)
      .Position(option.position);
}

Result<std::string> TextOf(const Option& option) {
  if (option.value.is_null() || !IsStringType(option.value.type().oid)) {
    return Refuse(option, "a text");
  }
  return option.value.bytes();
}

Result<bool> BoolOf(const Option& option) {
  const Value& value = option.value;
  if (!value.is_null() && value.type().oid == type_oid::kBool) return value.As<uint8_t>() != 0;
  if (!value.is_null() && IsStringType(value.type().oid)) {
    const Result<bool> parsed = ParseBool(value.bytes());
    if (parsed.ok()) return *parsed;
  }
  return Refuse(option, "true or false");
}

// At least `least`; -1 stands for all.
Result<size_t> CountOf(const Option& option, int64_t least, bool may_be_all) {
  int64_t count = -2;
  if (!option.value.is_null()) {
    if (option.value.type().oid == type_oid::kInt4) count = option.value.As<int32_t>();
    if (option.value.type().oid == type_oid::kInt8) count = option.value.As<int64_t>();
  }
  if (may_be_all && count == -1) return std::numeric_limits<size_t>::max();
  if (count >= least) return static_cast<size_t>(count);
  return Refuse(option, may_be_all ? "a number of rows, or -1 for all" : "a number of lines");
}

// One character; `\t` as people write it where no escape is read. Empty, where that is allowed: 0.
Result<char> CharacterOf(const Option& option, bool may_be_empty) {
  HELIOS_TRY(const std::string text, TextOf(option));
  if (text == "\\t") return '\t';
  if (text.empty() && may_be_empty) return '\0';
  if (text.size() == 1 && text[0] != '\n' && text[0] != '\r') return text[0];
  return Refuse(option, "one character of ASCII");
}

Result<std::vector<std::string>> TextsOf(const Option& option) {
  if (option.value.is_null() || option.value.type().oid != type_oid::kTextArray) {
    HELIOS_TRY(std::string text, TextOf(option));
    return std::vector{std::move(text)};
  }
  const ArrayReader array(option.value.bytes());
  std::vector<std::string> texts;
  for (uint32_t i = 0; i < array.size(); ++i) {
    if (array.IsNull(i)) return Refuse(option, "texts without NULL");
    texts.emplace_back(array.Bytes(i));
  }
  return texts;
}

Result<std::vector<std::pair<std::string, SqlType>>> TypesOf(const Option& option) {
  const auto expected = [&] {
    return Refuse(option, "an object such as '{\"a\": \"text\", \"b\": \"numeric(10,2)\"}'");
  };
  if (option.value.is_null() ||
      (!IsStringType(option.value.type().oid) && option.value.type().oid != type_oid::kJson &&
       option.value.type().oid != type_oid::kJsonb)) {
    return expected();
  }
  const std::string& json = option.value.bytes();
  if (!ValidateJson(json).ok() || JsonTypeOf(json) != JsonType::kObject) return expected();
  std::vector<std::pair<std::string, SqlType>> types;
  for (const JsonMember& member : JsonMembers(json)) {
    if (JsonTypeOf(member.value) != JsonType::kString) return expected();
    HELIOS_TRY(std::string column, JsonUnescape(member.key));
    HELIOS_TRY(const std::string name, JsonUnescape(member.value));
    Result<SqlType> type = ParseTypeName(name);
    if (!type.ok()) {
      Status status = std::move(type).status();
      status.mutable_info().position = option.position;
      return status;
    }
    types.emplace_back(std::move(column), *type);
  }
  return types;
}

Status ReadEncoding(const Option& option, Encoding* encoding) {
  HELIOS_TRY(const std::string name, TextOf(option));
  std::string letters;
  for (const char c : name) {
    if (IsAsciiLetter(c) || (c >= '0' && c <= '9')) letters.push_back(AsciiLower(c));
  }
  if (letters == "utf16") {
    encoding->is_utf16 = true;
    return Status::Ok();
  }
  if (letters.starts_with("cp125")) letters.replace(0, 2, "windows");
  encoding->charset = Charset::Find(letters);
  if (encoding->charset != nullptr) return Status::Ok();
  return Refuse(option, "the name of an encoding, such as 'utf-8', 'utf-16' or 'windows-1252'");
}

Status ReadDateFormat(const Option& option, std::optional<DateFormat>* format) {
  HELIOS_TRY(std::string text, TextOf(option));
  HELIOS_TRY(*format, DateFormat::Make(std::move(text)));
  return Status::Ok();
}

Status ReadLocale(const Option& option, CsvOptions* options) {
  HELIOS_TRY(const std::string name, TextOf(option));
  options->locale = LocalFormat::Find(name);
  return options->locale.has_value()
             ? Status::Ok()
             : Refuse(option, "a language and a country, such as 'de_DE' or 'en_US'");
}

// Assigns what a reader gives.
template <typename Field>
Status Take(auto&& result, Field* field) {
  HELIOS_TRY(*field, std::move(result));
  return Status::Ok();
}

// Names that the grammar of SQL has, or that other databases have, for types.
using TypeAlias = std::pair<std::string_view, std::string_view>;
constexpr TypeAlias kTypeAliases[] = {
    {"int", "int4"},      {"decimal", "numeric"}, {"dec", "numeric"},        {"float", "float8"},
    {"double", "float8"}, {"string", "text"},     {"datetime", "timestamp"},
};

struct Entry {
  std::string_view name;
  Status (*read)(const Option& option, CsvOptions* options);
};

constexpr Entry kCsvEntries[] = {
    {"all_varchar",
     [](const Option& o, CsvOptions* to) { return Take(BoolOf(o), &to->all_varchar); }},
    {"comment",
     [](const Option& o, CsvOptions* to) { return Take(CharacterOf(o, true), &to->comment); }},
    {"dateformat",
     [](const Option& o, CsvOptions* to) { return ReadDateFormat(o, &to->date_format); }},
    {"delim",
     [](const Option& o, CsvOptions* to) { return Take(CharacterOf(o, false), &to->delimiter); }},
    {"delimiter",
     [](const Option& o, CsvOptions* to) { return Take(CharacterOf(o, false), &to->delimiter); }},
    {"encoding", [](const Option& o, CsvOptions* to) { return ReadEncoding(o, &to->encoding); }},
    {"escape",
     [](const Option& o, CsvOptions* to) { return Take(CharacterOf(o, false), &to->escape); }},
    {"header", [](const Option& o, CsvOptions* to) { return Take(BoolOf(o), &to->header); }},
    {"hive_partitioning",
     [](const Option& o, CsvOptions* to) { return Take(BoolOf(o), &to->hive_partitioning); }},
    {"locale", ReadLocale},
    {"normalize_names",
     [](const Option& o, CsvOptions* to) { return Take(BoolOf(o), &to->normalize_names); }},
    {"null_padding",
     [](const Option& o, CsvOptions* to) { return Take(BoolOf(o), &to->null_padding); }},
    {"nullstr",
     [](const Option& o, CsvOptions* to) { return Take(TextsOf(o), &to->null_strings); }},
    {"quote",
     [](const Option& o, CsvOptions* to) { return Take(CharacterOf(o, true), &to->quote); }},
    {"sample_size",
     [](const Option& o, CsvOptions* to) { return Take(CountOf(o, 1, true), &to->sample_rows); }},
    {"sep",
     [](const Option& o, CsvOptions* to) { return Take(CharacterOf(o, false), &to->delimiter); }},
    {"skip", [](const Option& o, CsvOptions* to) { return Take(CountOf(o, 0, false), &to->skip); }},
    {"types", [](const Option& o, CsvOptions* to) { return Take(TypesOf(o), &to->types); }},
};

Status Unknown(const Option& option, std::string_view function, std::string_view hint) {
  return Error(ErrorCode::kInvalidParameterValue)
      .Message("{} has no option \"{}\"", function, option.name)
      .Hint("{}", hint)
      .Position(option.position);
}

Status CheckTogether(const CsvOptions& options) {
  const char delimiter = options.delimiter.value_or(0);
  const char quote = options.quote.value_or('"');
  if (delimiter != 0 && (delimiter == quote || delimiter == options.escape.value_or(0))) {
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("the delimiter must differ from the quote and the escape");
  }
  if (options.all_varchar && !options.types.empty()) {
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("the options \"all_varchar\" and \"types\" exclude each other");
  }
  return Status::Ok();
}

}  // namespace

Result<CsvOptions> ReadCsvOptions(const std::vector<Option>& given) {
  CsvOptions options;
  for (const Option& option : given) {
    const Entry* const entry = std::ranges::find(kCsvEntries, option.name, &Entry::name);
    if (entry == std::end(kCsvEntries)) {
      std::string names;
      for (const Entry& known : kCsvEntries) {
        names += (names.empty() ? "" : ", ") + std::string(known.name);
      }
      return Unknown(option, "read_csv", "Its options are " + names + ".");
    }
    Status status = entry->read(option, &options);
    if (!status.ok()) {
      status.mutable_info().position = option.position;
      return status;
    }
  }
  // A column may be empty and a NULL may be spelled out: both are NULL then.
  if (std::ranges::find(options.null_strings, "") == options.null_strings.end()) {
    options.null_strings.emplace_back();
  }
  HELIOS_TRY(CheckTogether(options));
  return options;
}

Result<CsvOptions> ReadJsonOptions(const std::vector<Option>& given) {
  constexpr std::string_view kNames[] = {"encoding", "hive_partitioning", "normalize_names",
                                         "sample_size", "types"};
  for (const Option& option : given) {
    if (std::ranges::count(kNames, option.name) == 0)
      return Unknown(option, "read_json",
                     fmt::format("Its options are {}.", fmt::join(kNames, ", ")));
  }
  return ReadCsvOptions(given);
}

Result<ParquetReadOptions> ReadParquetOptions(const std::vector<Option>& given) {
  ParquetReadOptions options;
  for (const Option& option : given) {
    if (option.name != "hive_partitioning") {
      return Unknown(option, "read_parquet",
                     "It has only hive_partitioning: the file says how it is to be read.");
    }
    HELIOS_TRY(options.hive_partitioning, BoolOf(option));
  }
  return options;
}

Result<SqlType> ParseTypeName(std::string_view text) {
  const size_t bracket = std::min(text.find('('), text.size());
  const std::string name = AsciiLower(TrimSpaces(text.substr(0, bracket)));
  const auto* const alias = std::ranges::find(kTypeAliases, name, &TypeAlias::first);
  const TypeInfo* const type =
      FindTypeByName(alias == std::end(kTypeAliases) ? std::string_view(name) : alias->second);
  const bool has_end = bracket == text.size() || text.ends_with(')');
  if (type == nullptr || type->is_pseudo || !has_end) {
    return Error(ErrorCode::kUndefinedObject).Message("type \"{}\" does not exist", text);
  }
  std::vector<int64_t> modifiers;
  for (size_t at = bracket + 1; at < text.size();) {
    const size_t end = std::min(text.find_first_of(",)", at), text.size());
    const std::string_view digits = TrimSpaces(text.substr(at, end - at));
    int64_t modifier = 0;
    const auto [stop, error] =
        std::from_chars(digits.data(), digits.data() + digits.size(), modifier);
    if (error != std::errc() || stop != digits.data() + digits.size()) {
      return Error(ErrorCode::kUndefinedObject).Message("type \"{}\" does not exist", text);
    }
    modifiers.push_back(modifier);
    at = end + 1;
  }
  SqlType result{type->oid};
  if (modifiers.empty()) return result;
  HELIOS_TRY(result.typmod, MakeTypmod(type->oid, modifiers));
  return result;
}

}  // namespace helios::files
