#include "dialect/oracle/conversation.h"

#include <utility>

#include "dialect/oracle/oracle.h"
#include "dialect/oracle/procedural/internal/runner.h"

namespace helios::oracle {
namespace {

class SessionConversation final : public Conversation {
 public:
  SessionConversation(compute::Session& session, std::function<bool()> is_interrupted)
      : runner_(session, std::move(is_interrupted)),
        transaction_(runner_.engine_session().transaction()) {}

  Result<StatementPtr> Prepare(std::string_view text) override {
    const compute::ProgramRun run(transaction_.session(), text);
    Result<std::unique_ptr<ReadStatement>> statement = Runner::Read(text);
    if (statement.ok()) return StatementPtr(std::move(*statement));
    transaction_.session().LogError(statement.status(), text);
    return std::move(statement).status();
  }

  Result<std::vector<Column>> Describe(Statement& statement) override {
    return Settled(runner_.Describe(static_cast<ReadStatement&>(statement)));
  }

  Result<Outcome> Execute(Statement& statement, std::span<Bind> binds) override {
    for (Bind& bind : binds) {
      if (bind.cursor != nullptr) static_cast<Rows&>(*bind.cursor).set_is_of_client(false);
    }
    Result<Outcome> outcome = runner_.Execute(static_cast<ReadStatement&>(statement), binds);
    for (const Bind& bind : binds) HandOver(bind.cursor);
    if (outcome.ok()) {
      HandOver(outcome->cursor);
    } else if (statement.kind() == StatementKind::kQuery) {
      outcome = ErrorOfQuery(std::move(outcome).status());
    }
    return Settled(std::move(outcome));
  }

  Status Commit() override { return transaction_.Commit(); }
  Status Rollback() override { return transaction_.Rollback(); }
  bool is_in_transaction() const override { return transaction_.is_open(); }

 private:
  static void HandOver(const CursorPtr& cursor) {
    if (cursor != nullptr) static_cast<Rows&>(*cursor).set_is_of_client(true);
  }

  template <typename T>
  Result<T> Settled(Result<T> result) {
    const Status settled = transaction_.Settle();
    if (result.ok() && !settled.ok()) return settled;
    return result;
  }

  Runner runner_;
  Transaction& transaction_;
};

}  // namespace

void ConfigureSession(compute::SessionOptions* options) {
  options->dialect = &sql::Oracle();
  options->policy = {.implicit_end = compute::SessionPolicy::ImplicitEnd::kCommit,
                     .error_scope = compute::SessionPolicy::ErrorScope::kStatement,
                     .takes_several_statements = false,
                     .results_may_change = true};
}

std::unique_ptr<Conversation> Conversation::Open(compute::Session& session,
                                                 std::function<bool()> is_interrupted) {
  return std::make_unique<SessionConversation>(session, std::move(is_interrupted));
}

}  // namespace helios::oracle
