#pragma once

#include <memory>
#include <string_view>
#include <vector>

#include "query/sql/statement_source.h"

namespace helios::sql {

class TextMap;

// The statements of a script that may be long: all of them are parsed before the first is given,
// but the trees of one piece of the text are kept at a time. The others are parsed again when their
// turn comes.
//
// Thread safety: none. Lifetime: the text must outlive it.
class StatementReader : public StatementSource {
 public:
  // `visit` sees every statement, in order. Errors as of Parse.
  static Result<StatementReader> Open(std::string_view text, const Visit& visit,
                                      const ParseOptions& options = {});
  StatementReader(StatementReader&&) noexcept;
  ~StatementReader() override;

  bool AtEnd() const override { return left_ == 0; }
  Result<RawStatement> Next() override;

 private:
  StatementReader(std::string_view text, const ParseOptions& options);
  Status ReadAll(const Visit& visit);
  Result<std::vector<RawStatement>> ReadPiece(size_t piece) const;

  std::string_view text_;
  ParseOptions options_;
  std::unique_ptr<const TextMap> map_;
  std::vector<size_t> ends_;         // Of the pieces.
  size_t next_piece_ = 0;            // The one after that of ready_.
  std::vector<RawStatement> ready_;  // Those of one piece,
  size_t next_ready_ = 0;            // of which these are not given yet.
  size_t left_ = 0;
};

}  // namespace helios::sql
