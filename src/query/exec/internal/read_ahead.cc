#include "query/exec/internal/read_ahead.h"

#include <algorithm>
#include <deque>
#include <memory>
#include <utility>
#include <vector>

#include "query/exec/chunk_buffer.h"
#include "query/exec/internal/parallel.h"
#include "query/exec/worker_pool.h"

namespace helios::exec {
namespace {

// For each thread. It should hold a morsel: otherwise the threads take turns.
constexpr size_t kReadAheadBytes = size_t{48} << 20;

class ReadAhead : public Operator {
 public:
  ReadAhead(QueryState& query, const plan::Node& node, std::unique_ptr<Source> source)
      : Operator(query, node), source_(std::move(source)), memory_(query.memory()) {
    Hide();
  }

 protected:
  Status DoOpen() override {
    HELIOS_TRY(source_->Open());
    queues_.assign(source_->running_count(), Queue());
    return Status::Ok();
  }

  Status DoNext(Chunk* out) override {
    // Which chunk comes next is known once each copy has shown one.
    if (std::ranges::any_of(
            queues_, [](const Queue& queue) { return queue.chunks.empty() && !queue.is_ended; })) {
      HELIOS_TRY(FillQueues());
    }
    Queue& first = *std::ranges::min_element(queues_, {}, [](const Queue& queue) {
      return std::pair(queue.chunks.empty(), queue.chunks.empty() ? 0 : queue.chunks.front().place);
    });
    *out = Chunk();
    if (first.chunks.empty()) return memory_.Resize(0);
    *out = std::move(first.chunks.front().rows);
    first.byte_count -= first.chunks.front().byte_count;
    first.chunks.pop_front();
    return Status::Ok();
  }

 private:
  struct Queue {
    struct Entry {
      Chunk rows;
      uint64_t place;
      size_t byte_count;
    };
    std::deque<Entry> chunks;
    size_t byte_count = 0;
    bool is_ended = false;
  };

  Status FillQueues() {
    const size_t wanted_bytes = queues_.size() * kReadAheadBytes;
    const bool has_room = memory_.bytes() > 0 || (!query_.memory()->WouldExceed(2 * wanted_bytes) &&
                                                  memory_.Resize(wanted_bytes).ok());
    return query_.context.workers->Run(queues_.size(), [&](size_t worker) {
      return Fill(worker, has_room ? kReadAheadBytes : 0);
    });
  }

  // Up to the first chunk of the next morsel.
  Status Fill(size_t worker, size_t bytes_max) {
    Queue& queue = queues_[worker];
    for (Chunk rows; !queue.is_ended;) {
      if (!queue.chunks.empty() && (queue.byte_count >= bytes_max ||
                                    queue.chunks.front().place != queue.chunks.back().place))
        break;
      HELIOS_TRY(source_->Next(worker, &rows));
      queue.is_ended = rows.row_count() == 0;
      if (queue.is_ended) break;
      Chunk copy = EmptyLike(rows, rows.row_count());
      AppendRows(rows, 0, rows.row_count(), &copy);
      const size_t byte_count =
          copy.ApproximateBytes() + sizeof(Queue::Entry) + copy.column_count() * sizeof(Vector);
      queue.chunks.push_back({std::move(copy), source_->input_place(worker), byte_count});
      queue.byte_count += byte_count;
    }
    return Status::Ok();
  }

  const std::unique_ptr<Source> source_;
  MemoryReservation memory_;
  std::vector<Queue> queues_;  // By worker.
};

}  // namespace

Result<OperatorPtr> MakeReadAhead(QueryState& query, const plan::Node& node) {
  if (!Source::IsWorthSharing(query, node)) return OperatorPtr();
  HELIOS_TRY(std::unique_ptr<Source> source, Source::Make(query, node, /*allow_parallel=*/true));
  return std::make_unique<ReadAhead>(query, node, std::move(source));
}

bool IsReadAhead(const Operator& input) {
  return dynamic_cast<const ReadAhead*>(&input) != nullptr;
}

}  // namespace helios::exec
