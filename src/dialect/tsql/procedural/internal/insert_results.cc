// INSERT … EXEC: the results of a procedure go into a table, not to the client.
#include <cstddef>
#include <optional>
#include <span>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include "common/base/ascii.h"
#include "dialect/tsql/procedural/internal/interpreter.h"

namespace helios::tsql {

namespace {

// Keeps the rows of all results, since the session cannot insert while a query runs. Messages and
// failures go on to the client.
class KeptResults final : public BatchSink, public Conversation::RowSource {
 public:
  explicit KeptResults(BatchSink& client) : client_(client) {}

  Status OnColumns(std::span<const Column>) override { return Status::Ok(); }
  Status OnRows(const Chunk& rows) override {
    constexpr size_t kBytesMax = size_t{256} << 20;
    byte_count_ += rows.ApproximateBytes() + rows.row_count() * rows.column_count() * sizeof(Value);
    if (byte_count_ > kBytesMax) {
      return Error(ErrorCode::kProgramLimitExceeded)
          .Message("the rows of INSERT with EXECUTE may take at most {} MB", kBytesMax >> 20);
    }
    for (size_t i = 0; i < rows.row_count(); ++i) rows_.push_back(RowAt(rows, i));
    return Status::Ok();
  }
  Status OnDone(const Done& done) override {
    has_failed_ = has_failed_ || done.has_failed;
    return done.has_failed ? client_.OnDone(done) : Status::Ok();
  }
  Status OnMessage(const Message& message) override { return client_.OnMessage(message); }
  Status OnTransaction(TransactionChange change) override { return client_.OnTransaction(change); }
  Status OnDatabase(std::string_view old_name, std::string_view new_name) override {
    return client_.OnDatabase(old_name, new_name);
  }
  Status OnProcedureEnd(std::optional<int32_t>) override { return Status::Ok(); }

  Result<bool> Next(Row* row) override {
    if (next_ == rows_.size()) return false;
    *row = std::move(rows_[next_++]);
    return true;
  }
  bool has_failed() const { return has_failed_; }

 private:
  BatchSink& client_;
  std::vector<Row> rows_;
  size_t next_ = 0;
  size_t byte_count_ = 0;
  bool has_failed_ = false;
};

}  // namespace

Result<Interpreter::Flow> Interpreter::InsertResults(const syntax::Step& step) {
  if (options_.is_format_only) return Flow::kOn;
  HELIOS_TRY(transactions_.CheckWritable());
  KeptResults results(*sink_);
  BatchSink* const client = std::exchange(sink_, &results);
  // TEXTSIZE is for what the client gets.
  const int32_t text_bytes_max = std::exchange(options_.text_bytes_max, -1);
  Result<Flow> flow = std::visit([this](const auto& action) { return Do(action); }, step.action);
  options_.text_bytes_max = text_bytes_max;
  sink_ = client;
  if (!flow.ok() || *flow != Flow::kOn || results.has_failed()) return flow;
  Bulk bulk{.step = *step.into};
  bulk.step.gives_identities = EqualsIgnoringCase(options_.identity_insert, bulk.step.table.name);
  return InsertAll(bulk, results);
}

}  // namespace helios::tsql
