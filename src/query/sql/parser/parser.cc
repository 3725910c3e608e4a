// Runs libpg_query over a text and translates what it returns.
#include "query/sql/parser/parser.h"

#include <algorithm>
#include <optional>

#include "common/base/bounded_result.h"
#include "common/base/stack.h"
#include "common/types/text.h"
#include "query/sql/ast/util.h"
#include "query/sql/lexemes.h"
#include "query/sql/parser/internal/grammar.h"
#include "query/sql/parser/internal/nesting.h"
#include "query/sql/parser/internal/parse_piece.h"
#include "query/sql/parser/internal/pg_tree.h"
#include "query/sql/parser/internal/text_map.h"
#include "query/sql/parser/internal/translator.h"

namespace helios::sql {
namespace {

// Nothing that recurses over a syntax tree takes more stack than this for each of its nodes.
constexpr size_t kStackBytesPerMessage = 1024;

bool IsSpace(char c) {
  return c == ' ' || c == '\t' || c == '\n' || c == '\r' || c == '\f' || c == '\v';
}

}  // namespace

Status CheckText(std::string_view text, const TextMap& map, const ParseOptions& options,
                 std::vector<size_t>* cuts) {
  if (text.size() > options.statement_bytes_max) {
    return Error(ErrorCode::kProgramLimitExceeded)
        .Message("statement of {} bytes is too long", text.size())
        .Detail("At most {} bytes are allowed.", options.statement_bytes_max);
  }
  const size_t invalid = FindInvalidUtf8(text);
  if (invalid != std::string_view::npos) {
    return Error(ErrorCode::kCharacterNotInRepertoire)
        .Message("invalid byte sequence for encoding \"UTF8\": 0x{:02x}",
                 static_cast<uint8_t>(text[invalid]));
  }
  Nesting nesting = MeasureNesting(text, options.nesting_depth_max);
  if (nesting.depth > options.nesting_depth_max) {
    return Error(ErrorCode::kStatementTooComplex)
        .Message("stack depth limit exceeded")
        .Detail("Expressions and queries may nest {} levels deep.", options.nesting_depth_max)
        .Position(map.CharOffset(nesting.byte_offset) + 1);
  }
  if (cuts != nullptr) *cuts = std::move(nesting.cuts);
  // The text of a view is read in the middle of a statement, when much of the stack is in use.
  const size_t needed_bytes =
      static_cast<size_t>(nesting.depth) * kMessagesPerLevel * kStackBytesPerMessage;
  return needed_bytes <= StackBytesLeft() ? Status::Ok() : StackDepthExceeded();
}

namespace {

// `begin_of_text`: where the text of the tree begins in the whole one, of which `map` is.
Result<std::vector<RawStatement>> TranslateAll(pg::Nodes tree, std::string_view text,
                                               size_t begin_of_text, const TextMap& map,
                                               const ParseOptions& options) {
  std::vector<RawStatement> statements;
  statements.reserve(tree.size());
  Translator translator(map, begin_of_text, options.parameter_number_max);
  size_t begin = 0;
  for (const pg::Node* node : tree) {
    const ::RawStmt& raw =
        *pg::As<::RawStmt>(node);  // The grammar begins a statement at its first token. The
                                   // comments before that belong to it here.
    const size_t end = raw.stmt_len > 0 ? static_cast<size_t>(raw.stmt_location) +
                                              static_cast<size_t>(raw.stmt_len)
                                        : text.size();
    begin =
        std::min(text.find_first_not_of("; \t\r\n", begin), static_cast<size_t>(raw.stmt_location));
    std::string_view slice = text.substr(begin, end - begin);
    begin = end;
    while (!slice.empty() && IsSpace(slice.front())) slice.remove_prefix(1);
    while (!slice.empty() && IsSpace(slice.back())) slice.remove_suffix(1);

    RawStatement& statement = statements.emplace_back();
    statement.text = slice;
    statement.location =
        map.CharOffset(static_cast<int64_t>(begin_of_text) + (slice.data() - text.data()));
    statement.statement = translator.TranslateStatement(raw.stmt);
    HELIOS_TRY(translator.status());
    HELIOS_CHECK(statement.statement != nullptr);
    statement.statement->location = statement.location;
  }
  return statements;
}

// About what the grammar allocates for a text. It cannot be stopped half-way, so this is asked
// for before it begins.
size_t EstimateParserBytes(std::string_view text) {
  constexpr size_t kSmallTextBytes = 32 << 10, kBytesPerToken = 200, kCopiesOfText = 4;
  if (text.size() < kSmallTextBytes) return 0;
  size_t bytes = kCopiesOfText * text.size();
  LexemeScanner scanner(text, {});
  for (std::string_view token; !scanner.AtEnd();) {
    if (scanner.Next(false, &token) != Lexeme::kBlank) bytes += kBytesPerToken;
  }
  return bytes;
}

Result<std::vector<RawStatement>> RunGrammar(std::string_view text, size_t begin, size_t end,
                                             const TextMap& map, const ParseOptions& options) {
  const std::string_view piece = text.substr(begin, end - begin);
  const CountedBytes counted(EstimateParserBytes(piece));
  Result<std::vector<RawStatement>> statements = std::vector<RawStatement>();
  Status read = pg::ReadTree(
      std::string(piece), {.cuts = options.cuts_names},
      [&](const ::List* tree) { statements = TranslateAll(tree, piece, begin, map, options); });
  if (read.ok()) return statements;
  if (int& position = read.mutable_info().position; position > 0)
    position += map.CharOffset(static_cast<int64_t>(begin));
  return read;
}

}  // namespace

Result<std::vector<RawStatement>> ParsePiece(std::string_view text, size_t begin, size_t end,
                                             const TextMap& map, const ParseOptions& options) {
  return ComputeBounded({}, [&] { return RunGrammar(text, begin, end, map, options); });
}

Result<std::vector<RawStatement>> Parse(std::string_view text, const ParseOptions& options) {
  const TextMap map(text);
  HELIOS_TRY(CheckText(text, map, options, nullptr));
  return ParsePiece(text, 0, text.size(), map, options);
}

Result<std::vector<RawStatement>> ParseServerSql(std::string_view text) {
  HELIOS_TRY(std::vector<RawStatement> statements, Parse(text));
  for (const RawStatement& one : statements) one.statement->is_of_server = true;
  return statements;
}

namespace {

// Moves locations, which count from a prefix put before the text, and drops those inside the
// prefix.
void ShiftLocations(ast::Expr& root, int prefix) {
  ast::WalkExprs(root, [prefix](ast::Expr& expr) {
    expr.location = expr.location >= prefix ? expr.location - prefix : -1;
    return ast::WalkStep::kDescend;
  });
}

Status ShiftPosition(Status status, int prefix) {
  ErrorInfo& info = status.mutable_info();
  info.position = info.position > prefix ? info.position - prefix : 0;
  return status;
}

// The one expression of SELECT prefix + text + suffix, or nothing if the text is more than that.
Result<ast::ExprPtr> ParseWrapped(std::string_view prefix, std::string_view text,
                                  std::string_view suffix, const ParseOptions& options) {
  std::string wrapped(prefix);
  wrapped.append(text).append(suffix);
  const int prefix_length = static_cast<int>(prefix.size());
  auto parsed = Parse(wrapped, options);
  if (!parsed.ok()) return ShiftPosition(std::move(parsed).status(), prefix_length);
  ast::SelectStatement* select =
      parsed->size() == 1 ? ast::TryAs<ast::SelectStatement>((*parsed)[0].statement.get())
                          : nullptr;
  // Compared with SELECT of the expression alone: any other clause makes a difference.
  if (select != nullptr && select->targets.size() == 1 && select->targets[0].name.empty()) {
    ast::SelectStatement bare;
    bare.targets.push_back(std::move(select->targets[0]));
    select->targets.clear();
    if (ast::Equal(*select, ast::SelectStatement()) && bare.targets[0].expr != nullptr) {
      ShiftLocations(*bare.targets[0].expr, prefix_length);
      return std::move(bare.targets[0].expr);
    }
  }
  return Error(ErrorCode::kSyntaxError).Message("syntax error in \"{}\"", text);
}

}  // namespace

Result<ast::ExprPtr> ParseExpression(std::string_view text, const ParseOptions& options) {
  return ParseWrapped("SELECT ", text, "", options);
}

Result<ast::TypeName> ParseTypeName(std::string_view text, const ParseOptions& options) {
  auto parsed = ParseWrapped("SELECT CAST(NULL AS ", text, ")", options);
  if (!parsed.ok()) {
    return Error(parsed.status().code()).Message("invalid type name \"{}\"", text);
  }
  auto* cast = ast::TryAs<ast::Cast>(parsed->get());
  const auto* null = cast != nullptr ? ast::TryAs<ast::Constant>(cast->operand.get()) : nullptr;
  if (null == nullptr || null->constant_kind != ast::ConstantKind::kNull) {
    return Error(ErrorCode::kSyntaxError).Message("invalid type name \"{}\"", text);
  }
  cast->type.location = -1;
  return std::move(cast->type);
}

namespace {

constexpr size_t kIdentifierBytesMax = kNameBytesMax;

bool IsIdentifierByte(char c) {
  return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') || c == '_' ||
         c == '$' || static_cast<uint8_t>(c) >= 0x80;
}

// Whether any long identifier can be there at all: nearly all texts have none.
bool MayHaveLongIdentifier(std::string_view text) {
  if (text.size() <= kIdentifierBytesMax) return false;
  size_t run = 0;
  size_t quote = std::string_view::npos;
  for (size_t at = 0; at < text.size(); ++at) {
    run = IsIdentifierByte(text[at]) ? run + 1 : 0;
    if (run > kIdentifierBytesMax) return true;
    if (text[at] != '"') continue;
    if (quote != std::string_view::npos && at - quote > kIdentifierBytesMax) return true;
    quote = at;
  }
  return false;
}

}  // namespace

std::vector<std::string> FindLongIdentifiers(std::string_view text) {
  std::vector<std::string> names;
  if (!MayHaveLongIdentifier(text)) return names;
  // The grammar's trees take many times the room of the text.
  std::vector<size_t> ends = MeasureNesting(text, ParseOptions().nesting_depth_max).cuts;
  ends.push_back(text.size());
  size_t begin = 0;
  for (const size_t end : ends) {
    // Whoever parses the text reports its error.
    (void)pg::ReadTree(std::string(text.substr(begin, end - begin)), {.long_names = &names},
                       [](const ::List*) {});
    begin = end;
  }
  return names;
}

}  // namespace helios::sql
