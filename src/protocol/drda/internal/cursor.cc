#include "protocol/drda/internal/cursor.h"

#include <algorithm>
#include <utility>

namespace helios::protocol::drda {
namespace {

// So much of a result decides what is open in its columns.
constexpr size_t kSampleBytes = size_t{4} << 20;
constexpr size_t kSpooledBytesMax = size_t{256} << 20;
constexpr int64_t kRowsAtOnce = 1024, kLargeRowsAtOnce = 4;

}  // namespace

Cursor::Cursor(compute::Session& session, compute::PortalPtr portal, std::vector<Column> columns,
               ClientForm form, size_t* spooled_bytes)
    : session_(session),
      portal_(std::move(portal)),
      spool_(std::move(columns), form),
      spooled_bytes_(spooled_bytes) {
  const bool has_open = std::ranges::any_of(spool_.columns(), &Column::is_open);
  do {
    ReadMore();
  } while (has_open && portal_ != nullptr && spool_.byte_count() < kSampleBytes);
  spool_.Settle();
  is_row_by_row_ = std::ranges::any_of(spool_.columns(), &Column::is_large);
}

Cursor::~Cursor() { *spooled_bytes_ -= counted_bytes_; }

void Cursor::Recount() {
  *spooled_bytes_ += spool_.byte_count() - std::exchange(counted_bytes_, spool_.byte_count());
}

Status Cursor::OnRows(const Chunk& rows) {
  Status added = spool_.Add(rows, session_.text_format());
  Recount();
  if (*spooled_bytes_ <= kSpooledBytesMax) return added;
  return Error(ErrorCode::kProgramLimitExceeded)
      .Message("the open cursors hold more than {} MB of rows", kSpooledBytesMax >> 20)
      .Hint("Fetch the rows before the transaction ends.");
}

void Cursor::ReadMore() {
  if (!portal_->is_open()) {
    error_ = Error(ErrorCode::kInvalidCursorState).Message("the cursor has been rolled back");
    portal_.reset();
    return;
  }
  const bool has_large = std::ranges::any_of(spool_.columns(), &Column::is_large);
  auto outcome = session_.Execute(*portal_, has_large ? kLargeRowsAtOnce : kRowsAtOnce, *this);
  if (outcome.ok() && *outcome == compute::ExecuteOutcome::kSuspended) return;
  if (!outcome.ok()) error_ = std::move(outcome).status();
  portal_.reset();
}

void Cursor::Hold() {
  while (portal_ != nullptr) ReadMore();
}

Cursor::Block Cursor::Fetch() {
  Block block{.rows = std::exchange(next_row_, {})};
  while (!(is_row_by_row_ && !block.rows.empty())) {
    while (spool_.empty() && portal_ != nullptr) ReadMore();
    if (spool_.empty()) break;
    const size_t begin = block.rows.size();
    if (Status taken = spool_.TakeRow(&block.rows, &block.large_objects); !taken.ok()) {
      error_ = std::move(taken);
      portal_.reset();
      break;
    }
    ++fetched_rows_;
    if (block.rows.size() > kBlockBytes && begin > 0) {
      next_row_ = block.rows.substr(begin);
      block.rows.resize(begin);
      break;
    }
  }
  Recount();
  return block;
}

}  // namespace helios::protocol::drda
