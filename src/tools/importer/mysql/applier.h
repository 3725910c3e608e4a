#pragma once

#include <memory>

#include "tools/importer/mysql/journal.h"

namespace helios::importer::mysql {

// Carries the source's transactions over, in their order. Several become one at the target.
//
// Thread safety: none. Lifetime: what it gets outlives it. After an error it is of no more use, and
// the target has to roll back.
class Applier {
 public:
  // `binlog`: a session that reads from the journal's position.
  Applier(std::unique_ptr<Client> binlog, Client& target, const Tables& tables, Journal& journal)
      : binlog_(std::move(binlog)),
        target_(target),
        journal_(journal),
        decoder_(journal.database, tables, journal.position) {}

  // Up to a position that the source has reached.
  Status ApplyUntil(const Position& end);
  uint64_t row_count() const { return row_count_; }

 private:
  void Add(const RowChanges& changes);
  Status Send();
  Status Commit();

  const std::unique_ptr<Client> binlog_;
  Client& target_;
  Journal& journal_;
  BinlogDecoder decoder_;
  std::string statements_;
  std::optional<bool> checks_foreign_keys_;
  uint64_t row_count_ = 0;
  uint64_t sent_count_ = 0;
  uint64_t committed_count_ = 0;
};

}  // namespace helios::importer::mysql
