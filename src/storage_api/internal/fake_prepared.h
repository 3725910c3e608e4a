// For tests: the calls of FakeStorage about prepared transactions.
#pragma once

#include <fmt/core.h>

#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "storage_api/internal/call_text.h"
#include "storage_api/prepared.h"

namespace helios::hidb {

// Thread safety: that of `note`, which gets each call as text, and says what it returns.
class FakePrepared final : public PreparedTransactions {
 public:
  explicit FakePrepared(std::function<Status(std::string call)> note) : note_(std::move(note)) {}

  Status Prepare(const PrepareRequest& request) override {
    return note_(fmt::format("prepare {} {} {} {} [{}] {}", request.txn.value(), request.owner,
                             request.gid, request.note, CallText(*request.writes),
                             request.count_max));
  }
  Result<std::vector<PreparedTransaction>> List() override {
    HELIOS_TRY(note_("list prepared"));
    return std::vector<PreparedTransaction>{{TxnId(16), "gid", "note"}};
  }
  Status Commit(TxnId txn) override {
    return note_(fmt::format("commit prepared {}", txn.value()));
  }
  Status Rollback(TxnId txn) override {
    return note_(fmt::format("roll back prepared {}", txn.value()));
  }

 private:
  const std::function<Status(std::string call)> note_;
};

}  // namespace helios::hidb
