#pragma once

#include <cstddef>
#include <memory>
#include <string>
#include <string_view>
#include <unordered_map>

#include "query/session/queries/portal.h"

namespace helios::compute {

// Short statements that a client sends again and again, as plain text with other constants each
// time, or to be prepared each time: they are planned once, as if the client had kept them. Only
// statements whose plan does not depend on the constants are kept.
//
// Thread safety: none; the session's thread.
class KnownStatements {
 public:
  struct Entry {
    // Null: the text came once, or its plan is not worth keeping.
    std::shared_ptr<PreparedStatement> prepared;
    bool is_rejected = false;
  };
  // The entry of a normalized text; null: it comes for the first time, and is noted.
  Entry* Find(const std::string& text);

  // Whether it has no plan, or the same whatever the constants are: it reads or writes one row by
  // its key or a few neighbours in the order of a key, or inserts the rows that the statement
  // lists.
  static bool IsWorthKeeping(const PreparedStatement& prepared);
  // BEGIN, COMMIT and the like, which have no plan.
  static bool IsAboutTransaction(const PreparedStatement& prepared) {
    return prepared.statement != nullptr &&
           prepared.statement->kind == sql::ast::StatementKind::kTransaction;
  }
  // Whether the text has a word such as 'today', whose meaning at the time the plan would keep.
  static bool HasTimeWord(std::string_view text);

 private:
  static constexpr size_t kEntriesMax = 128;
  std::unordered_map<std::string, Entry> entries_;
};

}  // namespace helios::compute
