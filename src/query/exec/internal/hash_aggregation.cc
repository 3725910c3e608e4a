#include "query/exec/internal/hash_aggregation.h"

#include <algorithm>
#include <bit>
#include <optional>
#include <utility>

#include "query/exec/worker_pool.h"

namespace helios::exec {
namespace {

// The rows of a partition and the table that merges them should fit the cache of a core.
constexpr size_t kPartitionRows = 2048;
constexpr size_t kPartitionsMax = 2048;

}  // namespace

// Finds the different arguments that one call has in each group.
struct HashAggregation::Distinct {
  Distinct(QueryState& query, const AggregateShape& whole, size_t call_in, size_t worker_count)
      : call(call_in),
        columns(whole.DistinctColumns(call)),
        shape(whole, call),
        aggregation(query, shape, worker_count) {}

  const size_t call;
  const std::vector<uint32_t> columns;
  const AggregateShape shape;
  HashAggregation aggregation;
};

HashAggregation::HashAggregation(QueryState& query, const AggregateShape& shape,
                                 size_t worker_count)
    : query_(query), shape_(shape), workers_(worker_count) {
  for (auto& groupings : workers_) {
    for (size_t set = 0; set < shape.sets.size(); ++set) {
      groupings.push_back(std::make_unique<Grouping>(query, shape, set, /*depth=*/0));
      if (worker_count > 1) groupings.back()->table().AllowRepeats();
    }
  }
  for (size_t call = 0; call < shape.calls.size(); ++call) {
    if (shape.calls[call].origin == AggregateShape::kInput) continue;
    distincts_.push_back(std::make_unique<Distinct>(query, shape, call, worker_count));
  }
}

HashAggregation::~HashAggregation() = default;

Status HashAggregation::Consume(size_t worker, const Chunk& wide) {
  for (const std::unique_ptr<Distinct>& distinct : distincts_) {
    Chunk keys;
    for (const uint32_t column : distinct->columns) keys.AddColumn(wide.column(column));
    keys.SetRowCount(wide.row_count());
    HELIOS_TRY(distinct->aggregation.Consume(worker, keys));
  }
  // Every group comes with the distinct arguments too.
  if (!distincts_.empty() && distincts_.size() == shape_.calls.size()) return Status::Ok();
  for (const auto& grouping : workers_[worker]) HELIOS_TRY(grouping->Consume(wide));
  return Status::Ok();
}

Status HashAggregation::FeedDistinct(Distinct& distinct) {
  HELIOS_TRY(distinct.aggregation.Finish(/*has_one_reader=*/false));
  HELIOS_TRY(query_.context.workers->Run(workers_.size(), [&](size_t worker) -> Status {
    Chunk wide;
    for (size_t column = 0; column + 1 < shape_.types.size(); ++column) {
      wide.AddColumn(Vector::ConstantNull(shape_.types[column], shape_.physicals[column]));
    }
    wide.AddColumn(Value::Int4(static_cast<int32_t>(distinct.call)).ToConstant());
    Reader reader;
    for (Chunk keys;;) {
      HELIOS_TRY(query_.CheckCanceled());
      HELIOS_TRY(distinct.aggregation.Next(&reader, &keys));
      if (keys.row_count() == 0) return Status::Ok();
      for (size_t i = 0; i < distinct.columns.size(); ++i) {
        wide.column(distinct.columns[i]) = std::move(keys.column(i));
      }
      wide.SetRowCount(keys.row_count());
      HELIOS_TRY(workers_[worker][0]->Consume(wide));
    }
  }));
  memory_bytes_ += distinct.aggregation.memory_bytes();
  spilled_bytes_ += distinct.aggregation.TakeSpilledBytes();
  return Status::Ok();
}

Status HashAggregation::Finish(bool has_one_reader) {
  for (; !distincts_.empty(); distincts_.pop_back()) HELIOS_TRY(FeedDistinct(*distincts_.back()));
  for (const auto& groupings : workers_) {
    for (const auto& grouping : groupings) {
      memory_bytes_ += grouping->bytes();
      spilled_bytes_ += grouping->spilled_value_bytes();
    }
  }
  for (size_t set = shape_.sets.size(); set-- > 0;) HELIOS_TRY(FinishSet(set));
  if (!has_one_reader || workers_.size() == 1) return Status::Ok();
  return query_.context.workers->Run(ready_.size(), [this](size_t index) -> Status {
    HELIOS_TRY(query_.CheckCanceled());
    Ready& ready = ready_[index];
    if (std::exchange(ready.is_merged, true)) return Status::Ok();
    return MergeEqualGroups(query_, shape_, &ready.groups);
  });
}

Status HashAggregation::FinishSet(size_t set) {
  if (workers_.size() > 1 && !shape_.sets[set].empty()) {
    const bool has_spilled = std::ranges::any_of(
        workers_, [set](const auto& groupings) { return !groupings[set]->spilled().empty(); });
    if (!has_spilled) return ListPartitions(set);
    AddSpilledPartitions(set);
    return Status::Ok();
  }
  std::unique_ptr<Grouping> all = std::move(workers_[0][set]);
  for (size_t worker = 1; worker < workers_.size(); ++worker) {
    HELIOS_TRY(all->Merge(*workers_[worker][set], /*partition=*/0));
  }
  HELIOS_TRY(Ready ready, FinishGrouping(set, std::move(all)));
  ready_.push_back(std::move(ready));
  return Status::Ok();
}

Status HashAggregation::ListPartitions(size_t set) {
  GroupRows all{.set = set, .layout = &workers_[0][set]->table().layout()};
  size_t row_count = 0;
  for (const auto& groupings : workers_) {
    GroupTable& table = groupings[set]->table();
    table.DropEntries();
    row_count += table.group_count();
    all.heaps.insert(all.heaps.end(), table.store().heaps().begin(), table.store().heaps().end());
  }
  const size_t partition_count =
      std::min(std::bit_ceil(row_count / kPartitionRows), kPartitionsMax);
  // By worker, then by partition. The highest bits of a hash choose it.
  std::vector<std::vector<std::vector<char*>>> lists(workers_.size());
  const auto list = [&](size_t worker) {
    GroupTable& table = workers_[worker][set]->table();
    lists[worker].resize(partition_count);
    const size_t expected = table.group_count() / partition_count;
    for (std::vector<char*>& rows : lists[worker]) rows.reserve(expected + expected / 8);
    table.store().ForEachBlock(0, [&](char* row, size_t count) {
      for (; count > 0; --count, row += all.layout->width) {
        lists[worker][(GroupTable::HashOf(row) >> 48) * partition_count >> 16].push_back(row);
      }
    });
    return Status::Ok();
  };
  if (partition_count > 1) HELIOS_TRY(query_.context.workers->Run(workers_.size(), list));
  for (size_t worker = 0; partition_count == 1 && worker < workers_.size(); ++worker) {
    HELIOS_TRY(list(worker));
  }
  for (size_t partition = 0; partition < partition_count; ++partition) {
    GroupRows& groups = ready_.emplace_back(Ready{nullptr, all, /*is_merged=*/false}).groups;
    groups.arena = &arenas_.emplace_back();
    for (auto& of_worker : lists) {
      const std::vector<char*> rows = std::move(of_worker[partition]);
      groups.rows.insert(groups.rows.end(), rows.begin(), rows.end());
    }
  }
  return Status::Ok();
}

void HashAggregation::AddSpilledPartitions(size_t set) {
  for (const auto& groupings : workers_) groupings[set]->table().DropEntries();
  for (size_t partition = 0; partition < GroupTable::kPartitionCount; ++partition) {
    Spilled spilled{.set = set, .partition = partition, .depth = 1, .adds_workers = true};
    for (const auto& groupings : workers_) {
      auto& parts = groupings[set]->spilled();
      if (parts.empty()) continue;
      spilled_bytes_ += parts[partition]->spilled_bytes();
      spilled.rows.push_back(std::move(parts[partition]));
    }
    spilled_.push_back(std::move(spilled));
  }
}

Result<HashAggregation::Ready> HashAggregation::FinishGrouping(size_t set,
                                                               std::unique_ptr<Grouping> grouping) {
  HELIOS_TRY(grouping->Finish());
  GroupRows groups = grouping->ListGroups();
  const sys::MutexLock lock(mutex_);
  for (std::unique_ptr<ChunkBuffer>& rows : std::exchange(grouping->spilled(), {})) {
    spilled_bytes_ += rows->spilled_bytes();
    spilled_.push_back({.set = set, .depth = grouping->depth() + 1});
    spilled_.back().rows.push_back(std::move(rows));
  }
  return Ready{std::move(grouping), std::move(groups)};
}

Result<HashAggregation::Ready> HashAggregation::AggregateSpilled(Spilled spilled) {
  auto grouping = std::make_unique<Grouping>(query_, shape_, spilled.set, spilled.depth);
  for (size_t worker = 0; spilled.adds_workers && worker < workers_.size(); ++worker) {
    HELIOS_TRY(grouping->Merge(*workers_[worker][spilled.set], spilled.partition));
  }
  Chunk wide;
  for (const std::unique_ptr<ChunkBuffer>& rows : spilled.rows) {
    for (ChunkBuffer::Cursor cursor;;) {
      HELIOS_TRY(query_.CheckCanceled());
      HELIOS_TRY(rows->Read(&cursor, &wide));
      if (wide.row_count() == 0) break;
      HELIOS_TRY(grouping->Consume(wide));
    }
  }
  return FinishGrouping(spilled.set, std::move(grouping));
}

Result<bool> HashAggregation::Advance(Reader* reader) {
  *reader = {};
  Ready ready;
  std::optional<Spilled> spilled;
  {
    const sys::MutexLock lock(mutex_);
    if (!ready_.empty()) {
      ready = std::move(ready_.back());
      ready_.pop_back();
    } else if (!spilled_.empty()) {
      spilled = std::move(spilled_.back());
      spilled_.pop_back();
    } else {
      return false;
    }
  }
  if (spilled.has_value()) {
    HELIOS_TRY(ready, AggregateSpilled(*std::move(spilled)));
  }
  if (!ready.is_merged) HELIOS_TRY(MergeEqualGroups(query_, shape_, &ready.groups));
  *reader = {std::move(ready.grouping), std::move(ready.groups)};
  return true;
}

Status HashAggregation::Next(Reader* reader, Chunk* out) {
  *out = Chunk();
  while (reader->next == reader->groups.rows.size()) {
    HELIOS_TRY(const bool has_more, Advance(reader));
    if (!has_more) return Status::Ok();
  }
  const size_t first = reader->next;
  reader->next = std::min(first + query_.vector_rows, reader->groups.rows.size());
  return EmitGroups(query_, shape_, reader->groups, first, reader->next - first, out);
}

uint64_t HashAggregation::TakeSpilledBytes() {
  const sys::MutexLock lock(mutex_);
  return std::exchange(spilled_bytes_, 0);
}

}  // namespace helios::exec
