#include "storage_api/internal/chunk_joiner.h"

#include <algorithm>
#include <utility>

#include "storage_api/row_runs.h"

namespace helios::hidb {
namespace {

// A chunk keeps all vectors alive that its rows were selected from.
constexpr size_t kJoinedChunksMax = 32;
constexpr size_t kSmallChunkRowsMax = kVectorRowsMax / 8;
constexpr size_t kJoinedBytesMax = 256 << 10;

// Numbers may be scaled in one chunk, and encoded in the next.
bool LieAlike(const Chunk& left, const Chunk& right) {
  return std::ranges::equal(left.columns(), right.columns(), [](const Vector& a, const Vector& b) {
    return a.type() == b.type() && a.physical() == b.physical();
  });
}

}  // namespace

void ChunkJoiner::LookAhead() {
  if (std::exchange(has_next_, true)) return;
  end_ = stream_.Next(&next_);
  if (!end_.ok()) next_ = Chunk();
}

Status ChunkJoiner::Next(Chunk* out) {
  const size_t count_max =
      is_read_whole_ ? kJoinedChunksMax : std::clamp<size_t>(taken_count_ / 2, 1, kJoinedChunksMax);
  std::vector<Chunk> chunks;
  size_t row_count = 0;
  size_t byte_count = 0;
  while (chunks.size() < count_max && byte_count < kJoinedBytesMax) {
    LookAhead();
    const size_t added_count = next_.row_count();
    const bool is_small = added_count <= kSmallChunkRowsMax;
    const bool fits = chunks.empty() || (is_small && row_count + added_count <= kVectorRowsMax &&
                                         LieAlike(chunks[0], next_));
    if (added_count == 0 || !fits) break;
    chunks.push_back(std::exchange(next_, Chunk()));
    has_next_ = false;
    ++taken_count_;
    if (!is_small) break;
    row_count += added_count;
    byte_count += chunks.back().ApproximateBytes();
  }
  if (chunks.size() <= 1) {
    *out = chunks.empty() ? Chunk() : std::move(chunks[0]);
    return chunks.empty() ? end_ : Status::Ok();
  }
  std::vector<RowRun> runs;
  runs.reserve(chunks.size());
  for (const Chunk& chunk : chunks) runs.push_back({&chunk, 0, chunk.row_count()});
  *out = JoinRuns(runs, chunks[0].column_count());
  return Status::Ok();
}

}  // namespace helios::hidb
