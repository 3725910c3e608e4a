#include "query/exec/internal/exchange/board.h"

#include <chrono>

#include "common/base/canceled.h"
#include "common/sys/deadline.h"

namespace helios::exec {
namespace {

// How often who waits looks at his cancel flag.
constexpr std::chrono::milliseconds kPollInterval(20);
// The compute node sends the requests of a run at once, and cancels all when one fails.
constexpr std::chrono::seconds kAbsenceMax(60);

bool IsSet(const std::atomic<bool>* flag) { return flag != nullptr && flag->load(); }

}  // namespace

class Board::Fetched final : public hidb::ScanStream {
 public:
  Fetched(std::shared_ptr<Board> board, Name name, std::pair<uint32_t, uint32_t> wanted,
          const std::atomic<bool>* canceled)
      : board_(std::move(board)),
        name_(std::move(name)),
        wanted_(std::move(wanted)),
        canceled_(canceled) {}

  Status Next(Chunk* out) override {
    *out = Chunk();
    if (has_ended_) return Status::Ok();
    if (part_.shelf == nullptr) {
      HELIOS_TRY(part_, board_->Take(name_, wanted_, canceled_));
    }
    HELIOS_TRY(part_.shelf->Read(part_.list, next_++, out));
    if (out->row_count() > 0) return Status::Ok();
    has_ended_ = true;
    if (part_.is_last_use) part_.shelf->Clear(part_.list);
    part_.shelf = nullptr;
    board_->NoteFetched(name_);
    return Status::Ok();
  }

 private:
  const std::shared_ptr<Board> board_;
  const Name name_;
  const std::pair<uint32_t, uint32_t> wanted_;
  const std::atomic<bool>* const canceled_;
  Part part_;
  size_t next_ = 0;
  bool has_ended_ = false;
};

Status Board::Enter(const Name& name) {
  const sys::MutexLock lock(mutex_);
  if (runs_.try_emplace(name).second) return Status::Ok();
  return Error(ErrorCode::kDataCorrupted).Message("the request of a run has come twice");
}

void Board::Leave(const Name& name) {
  decltype(runs_)::node_type ended;  // Destroyed without the lock.
  const sys::MutexLock lock(mutex_);
  ended = runs_.extract(name);
}

void Board::Offer(const Name& name, uint32_t exchange, uint32_t receiver,
                  std::shared_ptr<Shelf> shelf, size_t list, bool is_last_use) {
  const sys::MutexLock lock(mutex_);
  Offers& offers = runs_.at(name);
  offers.parts[{exchange, receiver}] = {std::move(shelf), list, is_last_use};
  ++offers.open_count;
  changed_.notify_all();
}

Status Board::AwaitFetched(const Name& name, const std::atomic<bool>* canceled) {
  sys::MutexLock lock(mutex_);
  while (runs_.at(name).open_count > 0) {
    if (IsSet(canceled)) return Canceled();
    (void)changed_.WaitUntil(lock, sys::DeadlineAfter(kPollInterval));
  }
  return Status::Ok();
}

std::unique_ptr<hidb::ScanStream> Board::Fetch(Name name, uint32_t exchange, uint32_t receiver,
                                               const std::atomic<bool>* canceled) {
  return std::make_unique<Fetched>(shared_from_this(), std::move(name),
                                   std::pair(exchange, receiver), canceled);
}

Result<Board::Part> Board::Take(const Name& name, std::pair<uint32_t, uint32_t> part,
                                const std::atomic<bool>* canceled) {
  int64_t deadline_us = sys::DeadlineAfter(kAbsenceMax);
  sys::MutexLock lock(mutex_);
  while (!IsSet(canceled)) {
    if (const auto run = runs_.find(name); run != runs_.end()) {
      deadline_us = sys::DeadlineAfter(kAbsenceMax);
      if (const auto found = run->second.parts.find(part); found != run->second.parts.end()) {
        if (found->second.shelf != nullptr) return std::move(found->second);
        return Error(ErrorCode::kConnectionFailure)
            .Message("rows for another data group were lost on their way");
      }
    } else if (sys::DeadlineAfter({}) > deadline_us) {
      return Error(ErrorCode::kConnectionFailure)
          .Message("g{} does not take part in the statement any more", name.second);
    }
    (void)changed_.WaitUntil(lock, sys::DeadlineAfter(kPollInterval));
  }
  return Canceled();
}

void Board::NoteFetched(const Name& name) {
  const sys::MutexLock lock(mutex_);
  const auto run = runs_.find(name);
  if (run != runs_.end() && --run->second.open_count == 0) changed_.notify_all();
}

}  // namespace helios::exec
