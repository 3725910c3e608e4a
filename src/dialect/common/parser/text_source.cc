#include "dialect/common/parser/text_source.h"

#include "common/base/bounded_work.h"
#include "dialect/common/parser/queries.h"

namespace helios::sql::dialect {

namespace {

constexpr size_t kTextBytesMax = size_t{64} << 20;

class TextSource final : public StatementSource {
 public:
  TextSource(std::string_view text, const Syntax& syntax, const Lexis& lexis, Visit visit,
             const Substitutions* substitutions)
      : visit_(std::move(visit)), parser_(text, syntax, lexis, substitutions) {
    SkipSemicolons();
  }

  Status ReadFirst() {
    if (parser_.AtEnd()) return parser_.error();
    HELIOS_TRY(first_, Read());
    return Status::Ok();
  }
  bool AtEnd() const override { return first_.statement == nullptr && parser_.AtEnd(); }
  Result<RawStatement> Next() override {
    if (first_.statement == nullptr) return Read();
    return std::exchange(first_, RawStatement());
  }

 private:
  void SkipSemicolons() {
    while (parser_.Take(Word::kSemicolon)) {
    }
  }

  Result<RawStatement> Read() {
    RawStatement read;
    const size_t begin = parser_.token().begin;
    read.location = parser_.location();
    parser_.ForgetParameters();
    HELIOS_TRY(RunBounded({}, [&] {
      read.statement = ReadStatement(parser_);
      return Status::Ok();
    }));
    if (!parser_.AtEnd() && !parser_.Is(Word::kSemicolon)) parser_.Fail();
    if (!parser_.into().empty()) parser_.Refuse("INTO in this place", read.location);
    HELIOS_TRY(parser_.error());
    read.text = parser_.TextSince(begin);
    read.statement->location = read.location;
    SkipSemicolons();
    visit_(*read.statement);
    return read;
  }

  const Visit visit_;
  Parser parser_;
  RawStatement first_;  // Until it is given.
};

}  // namespace

Result<std::unique_ptr<StatementSource>> OpenText(std::string_view text, const Syntax& syntax,
                                                  const Lexis& lexis,
                                                  const StatementSource::Visit& visit,
                                                  const Substitutions* substitutions) {
  if (text.size() > kTextBytesMax) {
    return Error(ErrorCode::kProgramLimitExceeded)
        .Message("statement of {} bytes is too long", text.size())
        .Detail("At most {} bytes are allowed.", kTextBytesMax);
  }
  auto source = std::make_unique<TextSource>(text, syntax, lexis, visit, substitutions);
  HELIOS_TRY(source->ReadFirst());
  return std::unique_ptr<StatementSource>(std::move(source));
}

ast::StatementPtr ReadStatement(Parser& parser) {
  const Parser::Level level(parser);
  const auto read = parser.syntax().RoleOf(parser.token().word).statement;
  if (read != nullptr && !parser.has_failed()) return read(parser);
  if (!BeginsQuery(parser) && !parser.Is(Word::kLeftParen)) parser.Fail();
  return ReadQueryStatement(parser);
}

}  // namespace helios::sql::dialect
