#pragma once

#include <deque>
#include <string>

#include "common/base/ids.h"
#include "common/base/memory.h"
#include "common/base/status.h"
#include "query/sql/ast/base.h"

namespace helios::compute {

// Foreign keys and views that wait for a table which a dump makes later. Only the role that has
// left a definition gets it back, so none runs with the rights of another role.
//
// Thread safety: none. Lifetime: the tracker outlives it.
class DeferredDefinitions {
 public:
  struct Key {
    Oid role = kInvalidOid;
    // Of a foreign key. In a search, an empty one matches all.
    Oid table = kInvalidOid;
    std::string parent;
  };

  explicit DeferredDefinitions(MemoryTracker* memory) : memory_(memory) {}

  Status Add(Key key, sql::ast::StatementPtr statement);
  size_t Count(const Key& wanted) const;
  // Removes the oldest one that matches. Null: there is none.
  sql::ast::StatementPtr Take(const Key& wanted);

  // A statement that fails takes back what it has added since its mark.
  uint64_t Mark() const { return added_count_; }
  void RollbackTo(uint64_t mark);

 private:
  struct Entry {
    Key key;
    sql::ast::StatementPtr statement;
    uint64_t number;
    MemoryReservation memory;

    bool Matches(const Key& wanted) const;
  };

  MemoryTracker* const memory_;
  std::deque<Entry> entries_;
  uint64_t added_count_ = 0;
};

}  // namespace helios::compute
