// ts_stat: how often each lexeme stands in the documents that a statement gives.
#include <map>

#include "common/base/ascii.h"
#include "common/base/memory.h"
#include "common/types/search/tsvector.h"
#include "dialect/pg/functions/set_functions.h"
#include "dialect/pg/functions/text_rows.h"
#include "query/engine/session_impl.h"

namespace helios::compute {

namespace {

struct LexemeCounts {
  int32_t document_count = 0;
  int32_t entry_count = 0;
};

// `weights`: letters in upper case; empty: all. A lexeme without positions has no weight.
int32_t CountEntries(const Lexeme& lexeme, std::string_view weights) {
  if (weights.empty()) return std::max(static_cast<int32_t>(lexeme.positions.size()), 1);
  return static_cast<int32_t>(
      std::ranges::count_if(lexeme.positions, [weights](LexemePosition position) {
        return weights.contains(static_cast<char>('D' - position.weight()));
      }));
}

}  // namespace

Status CountLexemes(const SetCall& call) {
  constexpr size_t kNodeBytes = 96;
  std::string weights = call.arguments.size() > 1 ? AsciiUpper(call.arguments[1].bytes()) : "";
  std::erase_if(weights, [](char letter) { return letter < 'A' || letter > 'D'; });
  std::map<std::string, LexemeCounts, std::greater<>> counts;
  MemoryReservation memory(&call.session.runner().memory());
  const auto count = [&](std::span<const SqlType> types, const TextRow& row) -> Status {
    if (types.size() != 1 || types[0].oid != type_oid::kTsvector) {
      return Error(ErrorCode::kInvalidParameterValue)
          .Message("ts_stat query must return one tsvector column");
    }
    HELIOS_TRY(const std::string document, ParseTsvector(row[0].value_or("")));
    size_t new_bytes = 0;
    for (const Lexeme& lexeme : ReadTsvector(document)) {
      const int32_t entry_count = CountEntries(lexeme, weights);
      if (entry_count == 0) continue;
      LexemeCounts& own = counts[lexeme.word];
      if (own.document_count++ == 0) new_bytes += kNodeBytes + lexeme.word.size();
      own.entry_count += entry_count;
    }
    return memory.Resize(memory.bytes() + new_bytes);
  };
  HELIOS_TRY(RunText(call.session, call.arguments[0].bytes(), count));
  TextRowWriter writer(call);
  for (const auto& [word, own] : counts) {
    HELIOS_TRY(
        writer.Add({word, std::to_string(own.document_count), std::to_string(own.entry_count)}));
  }
  return writer.Finish();
}

}  // namespace helios::compute
