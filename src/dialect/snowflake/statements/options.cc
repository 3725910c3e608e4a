#include "dialect/snowflake/statements/options.h"

#include <algorithm>

#include "common/base/ascii.h"
#include "common/types/io.h"

namespace helios::protocol::snowflake {
namespace {

std::string ReadOptionValue(Parser& parser) {
  if (parser.Is(TokenKind::kText)) return parser.ReadText();
  const size_t begin = parser.token().begin;
  std::string value = parser.Take(Word::kMinus) ? "-" : "";
  if (parser.Is(TokenKind::kInteger) || parser.Is(TokenKind::kDecimal) ||
      (parser.Is(TokenKind::kWord) && parser.IsSubstituted())) {
    value += parser.token().text;
    parser.Advance();
    return value;
  }
  const bool is_indirect = parser.Is("identifier") || parser.IsSubstituted();
  const Names names = ReadObjectName(parser);
  return is_indirect ? QuotedNames(names) : std::string(parser.TextSince(begin));
}

void ReadOptionsInto(Parser& parser, const std::string& prefix, Options* options) {
  while (!parser.AtEnd() && !parser.Is(Word::kRightParen)) {
    const std::string name = prefix + AsciiUpper(parser.ReadLabel());
    parser.Expect(Word::kEquals);
    if (!parser.Take(Word::kLeftParen)) {
      (*options)[name] = {ReadOptionValue(parser)};
    } else if (parser.IsAhead(Word::kEquals) && prefix.empty()) {
      ReadOptionsInto(parser, name + ".", options);
      parser.Expect(Word::kRightParen);
    } else {
      std::vector<std::string>& values = (*options)[name] = {};
      if (!parser.Is(Word::kRightParen)) {
        sql::dialect::ReadList(parser, [&] { values.push_back(ReadOptionValue(parser)); });
      }
      parser.Expect(Word::kRightParen);
    }
    parser.Take(Word::kComma);
  }
}

}  // namespace

Options ReadOptions(Parser& parser) {
  Options options;
  ReadOptionsInto(parser, "", &options);
  return options;
}

Options TakeInner(std::string_view outer, Options* options) {
  const std::string prefix = std::string(outer) + ".";
  Options inner;
  auto option = options->lower_bound(prefix);
  while (option != options->end() && option->first.starts_with(prefix)) {
    inner[option->first.substr(prefix.size())] = std::move(option->second);
    option = options->erase(option);
  }
  return inner;
}

std::optional<std::vector<std::string>> OptionReader::List(std::string_view name) {
  const auto found = options_.find(name);
  if (found == options_.end()) return std::nullopt;
  return std::move(options_.extract(found).mapped());
}

std::string OptionReader::Text(std::string_view name, std::string_view otherwise) {
  const std::optional<std::vector<std::string>> values = List(name);
  if (values.has_value() && values->size() == 1) return values->front();
  if (values.has_value()) FailValue(name, "a list");
  return std::string(otherwise);
}

std::string OptionReader::Choice(std::string_view name,
                                 std::initializer_list<std::string_view> choices) {
  std::string value = AsciiUpper(Text(name, *choices.begin()));
  if (std::ranges::find(choices, value) == choices.end() && error_.ok()) {
    error_ = Error(ErrorCode::kFeatureNotSupported)
                 .Message("{} = {} is not supported in {}", name, value, subject_);
  }
  return value;
}

bool OptionReader::Bool(std::string_view name, bool otherwise) {
  const std::string text = Text(name, otherwise ? "true" : "false");
  const Result<bool> value = ParseBool(text);
  if (!value.ok()) FailValue(name, text);
  return value.ok() && *value;
}

int32_t OptionReader::Count(std::string_view name, int32_t otherwise) {
  const std::string text = Text(name, std::to_string(otherwise));
  const Result<int32_t> value = ParseInt32(text);
  if (value.ok() && *value >= 0) return *value;
  FailValue(name, text);
  return otherwise;
}

void OptionReader::FailValue(std::string_view name, std::string_view value) {
  if (!error_.ok()) return;
  error_ = Error(ErrorCode::kInvalidParameterValue)
               .Message("invalid value [{}] for parameter '{}'", value, name);
}

Status OptionReader::Finish() const {
  if (!error_.ok() || options_.empty()) return error_;
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("the option {} is not supported in {}", options_.begin()->first, subject_);
}

}  // namespace helios::protocol::snowflake
