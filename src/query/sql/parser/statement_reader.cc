#include "query/sql/parser/statement_reader.h"

#include "query/sql/parser/internal/parse_piece.h"

namespace helios::sql {
namespace {

// Whether the grammar came to the end of a text and wanted more.
bool WantsMoreText(const Status& error) {
  const std::string_view message = error.info().message;
  return message == "syntax error at end of input" || message.starts_with("unterminated ");
}

}  // namespace

StatementReader::StatementReader(std::string_view text, const ParseOptions& options)
    : text_(text), options_(options), map_(std::make_unique<TextMap>(text)) {}
StatementReader::StatementReader(StatementReader&&) noexcept = default;
StatementReader::~StatementReader() = default;

Result<StatementReader> StatementReader::Open(std::string_view text, const Visit& visit,
                                              const ParseOptions& options) {
  StatementReader reader(text, options);
  HELIOS_TRY(CheckText(text, *reader.map_, options, &reader.ends_));
  reader.ends_.push_back(text.size());
  HELIOS_TRY(reader.ReadAll(visit));
  return reader;
}

Status StatementReader::ReadAll(const Visit& visit) {
  left_ = 0;
  for (size_t piece = 0; piece < ends_.size(); ++piece) {
    Result<std::vector<RawStatement>> statements = ReadPiece(piece);
    if (!statements.ok() && piece + 1 < ends_.size() && WantsMoreText(statements.status())) {
      // The cut behind this piece is inside a statement, and others may be. Only the whole text is
      // sure. It takes many times the memory, so no other error is reason enough.
      ends_ = {text_.size()};
      return ReadAll(visit);
    }
    if (!statements.ok()) return std::move(statements).status();
    for (const RawStatement& each : *statements) visit(*each.statement);
    left_ += statements->size();
    if (piece == 0) ready_ = std::move(*statements);
  }
  next_piece_ = 1;
  return Status::Ok();
}

Result<std::vector<RawStatement>> StatementReader::ReadPiece(size_t piece) const {
  return ParsePiece(text_, piece == 0 ? 0 : ends_[piece - 1], ends_[piece], *map_, options_);
}

Result<RawStatement> StatementReader::Next() {
  HELIOS_CHECK(left_ > 0);
  while (next_ready_ == ready_.size()) {
    HELIOS_TRY(ready_, ReadPiece(next_piece_++));
    next_ready_ = 0;
  }
  --left_;
  return std::move(ready_[next_ready_++]);
}

}  // namespace helios::sql
