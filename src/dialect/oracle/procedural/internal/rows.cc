#include "dialect/oracle/procedural/internal/rows.h"

#include <algorithm>
#include <utility>

#include "dialect/oracle/errors/errors.h"
#include "dialect/oracle/errors/messages.h"
#include "query/sql/lexer/lexer.h"

namespace helios::oracle {
namespace {

constexpr size_t kRowsAhead = 64;
// The first rows of a cursor may be larger than those that it holds over a commit.
constexpr size_t kAheadBytesMax = size_t{1} << 30;

}  // namespace

std::vector<Column> ColumnsOf(compute::Session& session,
                              const std::vector<compute::FieldDescription>& fields) {
  std::vector<Column> columns;
  columns.reserve(fields.size());
  for (const compute::FieldDescription& field : fields) {
    Column& column = columns.emplace_back(Column{sql::dialect::SwapCase(field.name), field});
    column.declared_type = field.declared_type;
    if (const std::optional<compute::FieldOrigin> origin = session.FindOrigin(field)) {
      column.is_nullable = !origin->is_not_null;
    }
  }
  return columns;
}

Status ErrorOfQuery(Status error) {
  if (MessageOf(error).number != 1403) return error;
  return sql::dialect::oracle::Numbered(
      604, "error occurred at recursive SQL level 1\nORA-01403: no data found");
}

Rows::Rows(Transaction& transaction, compute::PortalPtr portal)
    : transaction_(transaction),
      portal_(std::move(portal)),
      columns_(ColumnsOf(transaction.session(), *transaction.session().DescribePortal(*portal_))) {
  transaction_.Watch(this);
}

Rows::~Rows() {
  while (!kept_.empty()) TakeKept();
  if (portal_ == nullptr) return;
  LetGo();
  if (!is_of_client_) return;
  const Status status = transaction_.Settle();
  if (!status.ok()) transaction_.session().LogError(status, "");
}

Result<std::shared_ptr<Rows>> Rows::Open(Transaction& transaction, compute::PortalPtr portal,
                                         bool reads_all) {
  auto rows = std::make_shared<Rows>(transaction, std::move(portal));
  rows->ReadAhead(reads_all ? 0 : kRowsAhead);
  // The session has undone the statement, so its first rows do not count either.
  HELIOS_TRY(rows->error_);
  return rows;
}

void Rows::LetGo() {
  portal_ = nullptr;
  transaction_.Forget(this);
}

void Rows::Read(size_t row_count_max, const Take& take) {
  if (!portal_->is_open()) {
    error_ = sql::dialect::oracle::Numbered(1002, "fetch out of sequence");
    return LetGo();
  }
  OutputSink sink(transaction_.output(), take);
  const Result<compute::ExecuteOutcome> outcome =
      transaction_.session().Execute(*portal_, static_cast<int64_t>(row_count_max), sink);
  if (!outcome.ok() || *outcome == compute::ExecuteOutcome::kComplete) LetGo();
  if (!outcome.ok()) error_ = transaction_.NoteError(outcome.status());
}

void Rows::ReadAhead(size_t row_count_max) {
  Read(row_count_max, [this](const Chunk& rows) -> Status {
    for (size_t i = 0; i < rows.row_count(); ++i) {
      transaction_.kept_bytes() += compute::BytesOfRow(kept_.emplace_back(compute::RowAt(rows, i)));
      const size_t limit = kept_.size() <= kRowsAhead ? kAheadBytesMax : compute::kKeptRowBytesMax;
      if (transaction_.kept_bytes() <= limit) continue;
      return Error(ErrorCode::kProgramLimitExceeded)
          .Message("the cursors of a session may keep at most {} bytes of rows", limit)
          .Hint("Fetch its rows before the transaction ends.");
    }
    return Status::Ok();
  });
}

void Rows::Hold() {
  if (portal_ == nullptr) return;
  ReadAhead(0);
  // A cursor that cannot be held leaves the room to the others.
  if (!error_.Is(ErrorCode::kProgramLimitExceeded)) return;
  while (!kept_.empty()) TakeKept();
}

Row Rows::TakeKept() {
  Row row = std::move(kept_.front());
  kept_.pop_front();
  transaction_.kept_bytes() -= compute::BytesOfRow(row);
  return row;
}

Chunk Rows::TakeChunk(size_t row_count_max) {
  const size_t count = std::min({row_count_max, kept_.size(), size_t{kVectorRowsMax}});
  Chunk chunk;
  for (const Column& column : columns_) {
    chunk.AddColumn(Vector(column.field.type, column.field.physical, count));
  }
  for (size_t i = 0; i < count; ++i) {
    const Row row = TakeKept();
    for (size_t k = 0; k < row.size(); ++k) row[k].Store(&chunk.column(k), i);
  }
  chunk.SetRowCount(count);
  return chunk;
}

Result<bool> Rows::Fetch(size_t row_count_max, const Take& take) {
  while (row_count_max > 0 && !kept_.empty()) {
    const Chunk chunk = TakeChunk(row_count_max);
    row_count_max -= chunk.row_count();
    if (Status taken = take(chunk); !taken.ok()) {
      while (!kept_.empty()) TakeKept();
      LetGo();
      error_ = std::move(taken);
      break;
    }
  }
  if (row_count_max > 0 && portal_ != nullptr) Read(row_count_max, take);
  if (portal_ == nullptr) HELIOS_TRY(transaction_.Settle());
  if (kept_.empty() && !error_.ok()) return ErrorOfQuery(std::exchange(error_, {}));
  return !kept_.empty() || portal_ != nullptr;
}

Result<std::optional<Row>> Rows::Next() {
  if (kept_.empty() && portal_ != nullptr) ReadAhead(kRowsAhead);
  if (!kept_.empty()) {
    ++row_count_;
    return std::optional<Row>(TakeKept());
  }
  HELIOS_TRY(std::exchange(error_, {}));
  return std::optional<Row>();
}

}  // namespace helios::oracle
