#include "dialect/snowflake/statements/binds.h"

#include <algorithm>

#include "common/base/ascii.h"
#include "common/types/datetime/epoch.h"
#include "common/types/datetime/io.h"
#include "common/types/io.h"
#include "common/types/json/json.h"
#include "common/types/text.h"
#include "dialect/snowflake/statements/json.h"
#include "dialect/snowflake/statements/reading.h"

namespace helios::protocol::snowflake {
namespace {

struct BindType {
  std::string_view name;
  Oid type;
};
constexpr BindType kBindTypes[] = {
    {"ANY", kInvalidOid},
    {"TEXT", kInvalidOid},
    {"FIXED", type_oid::kNumeric},
    {"DECFLOAT", type_oid::kNumeric},
    {"REAL", type_oid::kFloat8},
    {"BOOLEAN", type_oid::kBool},
    {"BINARY", type_oid::kBytea},
    {"DATE", type_oid::kDate},
    {"TIME", type_oid::kTime},
    {"TIMESTAMP_NTZ", type_oid::kTimestamp},
    {"TIMESTAMP_LTZ", type_oid::kTimestamptz},
    {"TIMESTAMP_TZ", type_oid::kTimestamptz},
    {"VARIANT", type_oid::kJsonb},
    {"OBJECT", type_oid::kJsonb},
    {"ARRAY", type_oid::kJsonb},
};

// Drivers count dates in milliseconds, and all other moments in nanoseconds. None: the text is no
// such count, or lies outside of the years 1 to 9999.
std::optional<int64_t> UnixMicrosOf(Oid type, std::string_view text) {
  constexpr size_t kDigitsMax = 24;
  constexpr int64_t kFirstUs = -62'135'596'800'000'000;
  constexpr int64_t kEndUs = 253'402'300'800'000'000;
  // The offset of a TIMESTAMP_TZ follows its moment, which is in UTC.
  if (type == type_oid::kTimestamptz) text = text.substr(0, text.find(' '));
  const bool is_negative = text.starts_with('-');
  text.remove_prefix(is_negative ? 1 : 0);
  if (text.empty() || text.size() > kDigitsMax) return std::nullopt;
  __int128 count = 0;
  for (const char c : text) {
    if (c < '0' || c > '9') return std::nullopt;
    count = count * 10 + (c - '0');
  }
  if (is_negative) count = -count;
  count = type == type_oid::kDate ? count * 1000 : (count - (is_negative ? 999 : 0)) / 1000;
  if (count < kFirstUs || count >= kEndUs) return std::nullopt;
  return static_cast<int64_t>(count);
}

std::string PostgreSqlTextOf(Oid type, std::string text) {
  constexpr int64_t kDayUs = 86'400'000'000;
  if (type == type_oid::kBytea) return "\\x" + text;
  const bool is_datetime = type == type_oid::kDate || type == type_oid::kTime ||
                           type == type_oid::kTimestamp || type == type_oid::kTimestamptz;
  const std::optional<int64_t> unix_us = is_datetime ? UnixMicrosOf(type, text) : std::nullopt;
  if (!unix_us.has_value()) return text;
  text.clear();
  if (type == type_oid::kTime) {
    FormatTime((*unix_us % kDayUs + kDayUs) % kDayUs, &text);
    return text;
  }
  FormatTimestamp(*unix_us - kSqlEpochUnixMicros, DateStyle::kIso, DateOrder::kYmd, &text);
  if (type == type_oid::kDate) text.resize(text.find(' '));
  return type == type_oid::kTimestamptz ? text + "+00" : text;
}

// The type that these numbers would have as literals, so that functions and indexes take them.
Oid NarrowestTypeOf(const std::vector<std::optional<std::string>>& numbers) {
  Oid type = type_oid::kInt4;
  for (const std::optional<std::string>& text : numbers) {
    if (!text.has_value()) continue;
    const Result<int64_t> number = ParseInt64(*text);
    if (!number.ok()) return type_oid::kNumeric;
    if (*number != static_cast<int32_t>(*number)) type = type_oid::kInt8;
  }
  return type;
}

Result<Bind> DecodeBind(std::string_view json) {
  const std::string name = AsciiUpper(TextMemberOf(json, "type"));
  const auto* found = std::ranges::find(kBindTypes, name, &BindType::name);
  if (found == std::ranges::end(kBindTypes)) {
    return Error(ErrorCode::kInvalidParameterValue).Message("unknown type of bind \"{}\"", name);
  }
  const std::string_view value = MemberOf(json, "value");
  Bind bind{.type = found->type, .is_array = JsonTypeOf(value) == JsonType::kArray};
  for (const JsonMember& member :
       bind.is_array ? JsonMembers(value) : std::vector<JsonMember>{{.value = value}}) {
    std::optional<std::string>& text = bind.values.emplace_back(ScalarOf(member.value));
    if (text.has_value()) text = PostgreSqlTextOf(bind.type, std::move(*text));
  }
  if (bind.type == type_oid::kNumeric) bind.type = NarrowestTypeOf(bind.values);
  // Drivers give a NULL whatever type they like.
  if (std::ranges::none_of(bind.values, [](const auto& text) { return text.has_value(); })) {
    bind.type = kInvalidOid;
  }
  return bind;
}

Result<Tokens> LiteralOf(const Bind& bind) {
  if (bind.is_array) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("an array of binds is not supported in this place");
  }
  const std::optional<std::string>& value = bind.values.front();
  if (!value.has_value()) return TokensOf("NULL");
  HELIOS_TRY(ValidateUtf8(*value));
  const Tokens text = {TextToken(*value)};
  switch (bind.type) {
    case kInvalidOid:
      return text;
    case type_oid::kBytea:
      return TokensOf("TO_BINARY(?)", {{TextToken(value->substr(2))}});
    case type_oid::kJsonb:
      return TokensOf("PARSE_JSON(?)", {text});
    case type_oid::kFloat8:
      return TokensOf("?::DOUBLE", {text});
    case type_oid::kDate:
      return TokensOf("?::DATE", {text});
    case type_oid::kTime:
      return TokensOf("?::TIME", {text});
    case type_oid::kTimestamp:
      return TokensOf("?::TIMESTAMP_NTZ", {text});
    case type_oid::kTimestamptz:
      return TokensOf("?::TIMESTAMP_LTZ", {text});
    case type_oid::kBool: {
      HELIOS_TRY(const bool is_true, ParseBool(*value));
      return TokensOf(is_true ? "TRUE" : "FALSE");
    }
    default: {
      // Only what has been read as a number may stand without quotes.
      HELIOS_TRY(const Value number, ParseTextValue({type_oid::kNumeric}, *value, {}));
      HELIOS_TRY(std::string digits, FormatTextValue(number, {}));
      if (digits.find_first_not_of("-.0123456789") != std::string::npos) {
        return TokensOf("?::DOUBLE", {text});
      }
      const bool is_negative = digits.starts_with('-');
      digits.erase(0, is_negative ? 1 : 0);
      const Token token = {.kind = digits.contains('.') ? TokenKind::kDecimal : TokenKind::kInteger,
                           .value = digits};
      return TokensOf(is_negative ? "(-?)" : "?", {{token}});
    }
  }
}

// Finds the markers of a statement, and what stands in their place.
class Binder {
 public:
  Binder(std::string_view sql, const Binds& binds, bool writes_out, size_t* position)
      : sql_(sql), binds_(binds), writes_out_(writes_out), position_(*position) {}

  Result<BoundStatement> Run() {
    while (!parser_.AtEnd()) {
      const size_t begin = parser_.token().begin;
      const bool is_name = parser_.Is("identifier") && parser_.IsAhead(Word::kLeftParen);
      if (is_name) {
        Pass();
        Pass();
      }

      HELIOS_TRY(const Bind* bind, TakeMarker());
      if (bind == nullptr) {
        Pass();
        continue;
      }
      if (is_name) parser_.Expect(Word::kRightParen);
      HELIOS_TRY(Tokens tokens, is_name       ? NameOf(*bind)
                                : writes_out_ ? LiteralOf(*bind)
                                              : MarkerOf(*bind, parser_.TextSince(begin)));
      if (!tokens.empty()) out_.Substitute(parser_, begin, std::move(tokens));
      is_behind_value_ = true;
    }
    HELIOS_TRY(parser_.error());
    out_.sql = sql_;
    HELIOS_TRY(MakeLists());
    return std::move(out_);
  }

 private:
  void Pass() {
    is_behind_value_ = parser_.Is(TokenKind::kText) || parser_.Is(TokenKind::kName) ||
                       parser_.Is(Word::kRightParen) || parser_.Is(Word::kRightBracket);
    word_end_ = parser_.Is(TokenKind::kWord) ? parser_.token().begin + parser_.token().text.size()
                                             : std::string_view::npos;
    parser_.Advance();
  }

  // Null: none is here. A colon behind a value begins a path, or stands in an object.
  Result<const Bind*> TakeMarker() {
    std::string key;
    if (parser_.Is(TokenKind::kParameter)) {
      key = std::to_string(++position_);
    } else if (parser_.Is(Word::kColon) && !is_behind_value_ &&
               word_end_ != parser_.token().begin) {
      key = parser_.Ahead().text;
      if (parser_.Ahead().kind != TokenKind::kInteger && !binds_.contains(key)) return nullptr;
      parser_.Advance();
    } else {
      return nullptr;
    }
    parser_.Advance();
    const auto found = binds_.find(key);
    if (found != binds_.end()) return &found->second;
    return Error(ErrorCode::kUndefinedParameter).Message("Bind variable :{} not set.", key);
  }

  static Result<Tokens> NameOf(const Bind& bind) {
    if (bind.is_array || !bind.values.front().has_value()) {
      return Error(ErrorCode::kInvalidParameterValue).Message("IDENTIFIER wants one name");
    }
    HELIOS_TRY(const Names names, ReadNamesOf(*bind.values.front()));
    return NameTokens(names);
  }

  // Empty: it stays as it is written.
  Result<Tokens> MarkerOf(const Bind& bind, std::string_view written) {
    const bool is_positional = written == "?";
    if (!used_.empty() && is_positional != are_positional_) {
      return Error(ErrorCode::kSyntaxError).Message("a statement cannot have both ? and :1");
    }
    are_positional_ = is_positional;
    const auto [entry, is_new] = numbers_.try_emplace(&bind, used_.size() + 1);
    if (is_new) used_.push_back(&bind);
    const Token number = {.kind = TokenKind::kInteger, .value = std::to_string(entry->second)};
    return is_positional || written.substr(1) == number.value ? Tokens()
                                                              : TokensOf(":?", {{number}});
  }

  Status MakeLists() {
    if (used_.empty()) return Status::Ok();
    const size_t count = used_.front()->values.size();
    for (const Bind* bind : used_) {
      if (bind->values.size() == count && count > 0) continue;
      return Error(ErrorCode::kInvalidParameterValue)
          .Message("the arrays of binds are empty, or differ in length");
    }
    out_.lists.resize(count);
    for (size_t row = 0; row < count; ++row) {
      for (const Bind* bind : used_) out_.lists[row].push_back({bind->type, bind->values[row]});
    }
    return Status::Ok();
  }

  const std::string_view sql_;
  const Binds& binds_;
  const bool writes_out_;
  size_t& position_;
  Parser parser_ = ParserOf(sql_);
  bool is_behind_value_ = false;
  size_t word_end_ = std::string_view::npos;  // Of the last token, if that is a word.
  bool are_positional_ = false;
  std::vector<const Bind*> used_;
  std::map<const Bind*, size_t> numbers_;
  BoundStatement out_;
};

}  // namespace

Result<Binds> DecodeBinds(std::string_view json) {
  Binds binds;
  if (JsonTypeOf(json) != JsonType::kObject) return binds;
  for (const JsonMember& member : JsonMembers(json)) {
    HELIOS_TRY(std::string key, JsonUnescape(member.key));
    HELIOS_TRY(binds[std::move(key)], DecodeBind(member.value));
  }
  return binds;
}

Result<BoundStatement> BindStatement(std::string_view sql, const Binds& binds, bool writes_out,
                                     size_t* position) {
  if (binds.empty()) return BoundStatement{{.sql = std::string(sql)}};
  return Binder(sql, binds, writes_out, position).Run();
}

}  // namespace helios::protocol::snowflake
