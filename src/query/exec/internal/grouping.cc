#include "query/exec/internal/grouping.h"

#include <algorithm>
#include <forward_list>
#include <numeric>

#include "common/expr/bounded.h"
#include "common/types/numeric/scaled.h"
#include "common/types/selection.h"

namespace helios::exec {
namespace {

// Fewer entries of a dictionary are looked up again for each chunk, which lists their rows.
constexpr size_t kRememberedEntriesMin = 32;

// Rows at rest have numerics in one form.
Chunk WithEncodedNumbers(const Chunk& chunk) {
  Chunk result = chunk;
  for (Vector& column : result.columns()) EncodeNumbers(chunk.row_count(), &column);
  return result;
}

}  // namespace

// The filter looks at the first columns. So the key changes places with the first argument, a text
// too.
static void SwapDistinctKey(const AggregateShape::Call& call, Chunk* rows) {
  if (call.plan->has_distinct_key) std::swap(rows->column(1), rows->columns().back());
}

Grouping::Grouping(QueryState& query, const AggregateShape& shape, size_t set, int depth)
    : query_(query),
      shape_(shape),
      set_(set),
      depth_(depth),
      calls_(shape.calls.size()),
      cells_(query.memory()) {
  std::vector<SqlType> types;
  std::vector<PhysicalType> physicals;
  for (uint32_t group : shape.sets[set]) {
    types.push_back(shape.types[group]);
    physicals.push_back(shape.physicals[group]);
  }
  key_count_ = types.size() - shape.determined_count;
  table_ = std::make_unique<GroupTable>(query, types, physicals, &shape.states, key_count_);
  for (size_t i = 0; i < calls_.size(); ++i) {
    const AggregateShape::Call& call = shape.calls[i];
    const expr::AggregateFunction& function = *call.plan->function;
    if (function.is_ordered_set && function.oid < kFirstUserOid && query.context.spill != nullptr) {
      if (values_ == nullptr) values_ = std::make_shared<SpilledValues>(*query.context.spill);
      calls_[i].kept = std::static_pointer_cast<expr::ValueSpill>(values_);
    }
    if (call.drops_repeats) {
      std::vector<SqlType> key_types = {{type_oid::kInt8}};
      std::vector<PhysicalType> key_physicals = {PhysicalType::kInt64};
      for (uint32_t a = 0; a < (call.plan->has_distinct_key ? 1 : call.argument_count); ++a) {
        key_types.push_back(shape.types[call.first_argument + a]);
        key_physicals.push_back(shape.physicals[call.first_argument + a]);
      }
      calls_[i].distinct = std::make_unique<DistinctFilter>(query, key_types, key_physicals);
    }
    if (call.sorted) {
      std::vector<SqlType> row_types = {{type_oid::kInt8}};
      std::vector<PhysicalType> row_physicals = {PhysicalType::kInt64};
      const size_t end = call.filter >= 0        ? static_cast<size_t>(call.filter)
                         : i + 1 < calls_.size() ? shape.calls[i + 1].first_argument
                                                 : shape.types.size();
      for (size_t c = call.first_argument; c < end; ++c) {
        row_types.push_back(shape.types[c]);
        row_physicals.push_back(shape.physicals[c]);
      }
      calls_[i].sorter = std::make_unique<Sorter>(query, row_types, row_physicals, call.sort_keys);
    }
  }
}

size_t Grouping::bytes() const {
  size_t bytes = table_->bytes();
  for (const CallState& call : calls_) {
    if (call.distinct != nullptr) bytes += call.distinct->bytes();
  }
  return bytes;
}

Status Grouping::Account() {
  if (values_ != nullptr) {
    HELIOS_TRY(values_->status());
    // The pieces of all groups may double at about the same time.
    const size_t byte_count = table_->bytes();
    if (byte_count > query_.context.operator_memory_bytes ||
        query_.memory()->WouldExceed(2 * byte_count))
      values_->Begin();
  }
  return table_->Account();
}

std::vector<const Vector*> Grouping::GroupColumns(const Chunk& wide) const {
  std::vector<const Vector*> columns;
  for (const uint32_t group : shape_.sets[set_]) columns.push_back(&wide.column(group));
  return columns;
}

// Fills found_; spills the rows that are missed.
Status Grouping::FindGroups(const Chunk& wide) {
  const size_t count = wide.row_count();
  std::vector<const Vector*> columns = GroupColumns(wide);
  if (depth_ < kSpillDepthMax && !table_->frozen() &&
      (table_->ShouldFreeze(query_, count) || bytes() > query_.context.operator_memory_bytes)) {
    table_->Freeze();
    cells_.GiveUp();
  }
  if (!table_->frozen() && FindGroupsQuickly(columns, count)) return Status::Ok();
  std::forward_list<Vector> encoded;
  for (const Vector*& column : columns) {
    if (!IsScaled(*column)) continue;
    EncodeNumbers(count, &encoded.emplace_front(*column));
    column = &encoded.front();
  }
  if (hashes_.size() < count) hashes_.resize(count);
  GroupTable::Hash(std::span(columns).first(key_count_), count, hashes_.data());
  table_->FindOrCreate(columns, hashes_.data(), count, &found_);
  if (found_.missed.empty()) return Status::Ok();
  return SpillByHash(query_, WithEncodedNumbers(wide), hashes_.data(), found_.missed, depth_,
                     &spilled_);
}

// The same for some of the rows, in a table that is not frozen.
void Grouping::FindGroupsOf(std::span<const Vector* const> columns,
                            const std::shared_ptr<const Selection>& rows) {
  std::vector<Vector> chosen;
  std::vector<const Vector*> pointers;
  chosen.reserve(columns.size());
  for (const Vector* column : columns) {
    pointers.push_back(&chosen.emplace_back(Vector::Dictionary(*column, rows)));
    EncodeNumbers(rows->size(), &chosen.back());
  }
  if (hashes_.size() < rows->size()) hashes_.resize(rows->size());
  GroupTable::Hash(std::span(pointers).first(key_count_), rows->size(), hashes_.data());
  table_->FindOrCreate(pointers, hashes_.data(), rows->size(), &found_);
}

// The group of each row is groups[indexes[row]]. Those that are null are looked up, once each.
template <typename Index>
void Grouping::FindRememberedGroups(std::span<const Vector* const> columns,
                                    std::span<const Index> indexes, char** groups) {
  const auto take_known = [&] {
    found_.rows.resize(indexes.size());
    char** to = found_.rows.data();
    bool are_all = true;
    for (const Index index : indexes) {
      char* const group = groups[index];
      __builtin_prefetch(group);
      are_all &= group != nullptr;
      *to++ = group;
    }
    return are_all;
  };
  if (take_known()) return;
  auto first_rows = std::make_shared<Selection>();
  char is_being_looked_up = 0;
  for (size_t row = 0; row < indexes.size(); ++row) {
    char*& group = groups[indexes[row]];
    if (group != nullptr) continue;
    group = &is_being_looked_up;
    first_rows->push_back(static_cast<SelectionIndex>(row));
  }
  FindGroupsOf(columns, first_rows);
  for (size_t i = 0; i < first_rows->size(); ++i)
    groups[indexes[(*first_rows)[i]]] = found_.rows[i];
  take_known();
}

// Looks each entry of the key's dictionary up once, for all chunks that show it.
void Grouping::FindGroupsOfEntries(std::span<const Vector* const> columns, size_t row_count) {
  const Vector& key = *columns[0];
  if (std::shared_ptr<const void> dictionary = key.dictionary(); dictionary != dictionary_) {
    dictionary_ = std::move(dictionary);
    groups_of_entries_.assign(key.entry_count(), nullptr);
  }
  FindRememberedGroups(columns, std::span(*key.selection()).first(row_count),
                       groups_of_entries_.data());
}

// Without a search for each row. False: the keys do not allow that.
bool Grouping::FindGroupsQuickly(std::span<const Vector* const> columns, size_t row_count) {
  const std::span<const Vector* const> keys = columns.first(key_count_);
  if (key_count_ == 1 && keys[0]->entry_count() >= kRememberedEntriesMin) {
    FindGroupsOfEntries(columns, row_count);
    return true;
  }
  double combination_count = 1;
  for (const Vector* key : keys) combination_count *= key->is_constant() ? 1 : key->entry_count();
  if ((combination_count < kRememberedEntriesMin || cells_.is_given_up()) &&
      repeated_.Find(keys, row_count)) {
    FindRepeatedGroups(columns);
    return true;
  }
  uint32_t indexes[kVectorRowsMax];
  if (!cells_.Find(keys, row_count, indexes)) return false;
  FindRememberedGroups(columns, std::span<const uint32_t>(indexes, row_count), cells_.cells());
  return true;
}

// Looks one row up for each combination of keys in repeated_.
void Grouping::FindRepeatedGroups(std::span<const Vector* const> columns) {
  FindGroupsOf(columns, repeated_.first_rows());
  groups_ = found_.rows;
  const std::span<const SelectionIndex> places = repeated_.places();
  found_.rows.resize(places.size());
  for (size_t row = 0; row < places.size(); ++row) found_.rows[row] = groups_[places[row]];
  rows_by_group_ = repeated_.SplitRows();
}

Status Grouping::Consume(const Chunk& wide) {
  rows_by_group_.clear();
  if (!shape_.sets[set_].empty()) {
    HELIOS_TRY(FindGroups(wide));
  } else if (found_.rows.size() < wide.row_count()) {
    found_.rows.assign(wide.row_count(), table_->OnlyGroup());
  }
  for (size_t i = 0; i < calls_.size(); ++i) HELIOS_TRY(Update(i, wide));
  return Account();
}

Status Grouping::ConsumeRuns(const Chunk& wide, std::span<const SelectionIndex> first_rows) {
  groups_.resize(first_rows.size());
  table_->Append(GroupColumns(wide), first_rows, groups_.data());
  uint8_t begins[kVectorRowsMax] = {};
  for (const SelectionIndex row : first_rows.subspan(1)) begins[row] = 1;
  found_.rows.resize(wide.row_count());
  char* const* group = groups_.data();
  for (size_t row = 0; row < wide.row_count(); ++row) {
    group += begins[row];
    found_.rows[row] = *group;
  }
  for (size_t i = 0; i < calls_.size(); ++i) HELIOS_TRY(Update(i, wide));
  return Account();
}

// The rows that a call takes: they have a group, come from its origin, and pass its filter.
std::shared_ptr<const Selection> Grouping::ChooseRows(size_t index, const Chunk& wide) const {
  const AggregateShape::Call& call = shape_.calls[index];
  const size_t row_count = wide.row_count();
  std::vector<const Vector*> filled;  // Rows with a NULL in one of these are left out.
  for (uint32_t a = 0; call.plan->function->ignores_nulls && a < call.argument_count; ++a) {
    const Vector& argument = wide.column(call.first_argument + a);
    if (!argument.validity().AllValid()) filled.push_back(&argument);
  }
  const Vector* origins = shape_.has_origins ? &wide.columns().back() : nullptr;
  if (origins != nullptr && origins->is_constant()) {
    if (origins->At<int32_t>(0) != call.origin) return std::make_shared<Selection>();
    origins = nullptr;
  }
  if (filled.empty() && call.filter < 0 && origins == nullptr && found_.missed.empty())
    return nullptr;
  uint8_t is_taken[kVectorRowsMax];
  std::fill_n(is_taken, row_count, 1);
  if (call.filter >= 0) {
    const Vector& filter = *filled.emplace_back(&wide.column(static_cast<size_t>(call.filter)));
    if (filter.kind() == VectorKind::kFlat) {
      std::copy_n(filter.Data<uint8_t>(), row_count, is_taken);
    } else {
      for (size_t row = 0; row < row_count; ++row) is_taken[row] = filter.At<uint8_t>(row);
    }
  }
  for (size_t row = 0; origins != nullptr && row < row_count; ++row) {
    if (origins->At<int32_t>(row) != call.origin) is_taken[row] = 0;
  }
  for (const SelectionIndex row : found_.missed) is_taken[row] = 0;
  auto taken = std::make_shared<Selection>(row_count);
  size_t count = SelectMarked(is_taken, row_count, taken->data());
  for (const Vector* column : filled) count = DropNulls(*column, taken->data(), count);
  taken->resize(count);
  return count == row_count ? nullptr : taken;
}

// found_ has the group of each row.
Status Grouping::Update(size_t index, const Chunk& wide) {
  const AggregateShape::Call& call = shape_.calls[index];
  const std::shared_ptr<const Selection> kept = ChooseRows(index, wide);
  const size_t count = kept == nullptr ? wide.row_count() : kept->size();
  if (count == 0) return Status::Ok();
  char* kept_rows[kVectorRowsMax];
  char* const* rows = found_.rows.data();
  if (kept != nullptr && !shape_.sets[set_].empty()) {
    std::ranges::transform(*kept, kept_rows, [rows](SelectionIndex row) { return rows[row]; });
    rows = kept_rows;
  }
  Chunk narrow;
  const uint32_t sort_columns = call.sorted ? static_cast<uint32_t>(call.plan->order_by.size()) : 0;
  for (uint32_t c = 0; c < call.argument_count + sort_columns; ++c) {
    const Vector& column = wide.column(call.first_argument + c);
    narrow.AddColumn(kept == nullptr ? column : Vector::Dictionary(column, kept));
  }
  if (!call.drops_repeats && !call.sorted) {
    const bool is_by_group =
        kept == nullptr && !rows_by_group_.empty() && call.plan->function->update_one != nullptr;
    return is_by_group ? ApplyByGroup(index, narrow.columns())
                       : Apply(index, narrow.columns(), count, rows);
  }
  Chunk fed;
  Vector groups({type_oid::kInt8});
  for (size_t i = 0; i < count; ++i) {
    groups.Set<int64_t>(i, static_cast<int64_t>(reinterpret_cast<uint64_t>(rows[i])));
  }
  fed.AddColumn(std::move(groups));
  for (Vector& column : narrow.columns()) fed.AddColumn(std::move(column));
  fed.SetRowCount(count);
  if (call.drops_repeats) {
    auto fresh = std::make_shared<Selection>();
    SwapDistinctKey(call, &fed);
    HELIOS_TRY(calls_[index].distinct->Add(fed, fresh.get()));
    SwapDistinctKey(call, &fed);
    if (fresh->empty()) return Status::Ok();
    if (fresh->size() < fed.row_count()) fed.Slice(std::move(fresh));
  }
  return Feed(index, &fed);
}

Status Grouping::Feed(size_t index, Chunk* rows) {
  const AggregateShape::Call& call = shape_.calls[index];
  if (call.sorted) return calls_[index].sorter->Add(*rows);
  std::vector<char*> groups(rows->row_count());
  for (size_t i = 0; i < groups.size(); ++i) {
    groups[i] = reinterpret_cast<char*>(static_cast<uint64_t>(rows->column(0).At<int64_t>(i)));
  }
  const std::vector<Vector> arguments(rows->columns().begin() + 1,
                                      rows->columns().begin() + 1 + call.argument_count);
  return Apply(index, arguments, groups.size(), groups.data());
}

expr::AggregateCall Grouping::ContextOf(size_t index) {
  const AggregateShape::Call& call = shape_.calls[index];
  return {query_.eval,        call.argument_types, call.plan->type,
          table_->arena(),    call.sort_orders,    shape_.states.items[index].function,
          &calls_[index].kept};
}

// Apply for all rows of a chunk whose groups are few: one after the other.
Status Grouping::ApplyByGroup(size_t index, const std::vector<Vector>& arguments) {
  const StateLayout::Item& item = shape_.states.items[index];
  expr::AggregateCall context = ContextOf(index);
  for (size_t group = 0; group < rows_by_group_.size(); ++group) {
    const std::shared_ptr<const Selection>& rows = rows_by_group_[group];
    std::vector<Vector> chosen;
    std::vector<const Vector*> pointers;
    chosen.reserve(arguments.size());
    for (const Vector& argument : arguments) {
      chosen.push_back(Vector::Dictionary(argument, rows));
      pointers.push_back(&chosen.back());
    }
    HELIOS_TRY(RunBounded(expr::LimitsOf(query_.eval), [&] {
      return item.function->update_one(context, pointers, rows->size(),
                                       table_->StatesOf(groups_[group]) + item.offset);
    }));
  }
  return Status::Ok();
}

Status Grouping::Apply(size_t index, const std::vector<Vector>& arguments, size_t count,
                       char* const* rows) {
  const StateLayout::Item& item = shape_.states.items[index];
  expr::AggregateCall context = ContextOf(index);
  std::vector<const Vector*> pointers;
  pointers.reserve(arguments.size());
  for (const Vector& argument : arguments) pointers.push_back(&argument);
  if (shape_.sets[set_].empty() && item.function->update_one != nullptr) {
    uint8_t* const state = table_->StatesOf(table_->OnlyGroup()) + item.offset;
    return RunBounded(expr::LimitsOf(query_.eval),
                      [&] { return item.function->update_one(context, pointers, count, state); });
  }
  uint8_t* states[kVectorRowsMax];
  const size_t offset = table_->layout().tail_offset + item.offset;
  for (size_t i = 0, end = count; i < end; ++i)
    states[i] = reinterpret_cast<uint8_t*>(rows[i]) + offset;
  return RunBounded(expr::LimitsOf(query_.eval),
                    [&] { return item.function->update(context, pointers, count, states); });
}

Status Grouping::Finish() {
  if (shape_.sets[set_].empty()) table_->OnlyGroup();
  for (size_t i = 0; i < calls_.size(); ++i) {
    if (calls_[i].distinct != nullptr) HELIOS_TRY(UpdateDistinct(i));
    if (calls_[i].sorter != nullptr) HELIOS_TRY(UpdateSorted(i));
  }
  return Status::Ok();
}

Status Grouping::UpdateDistinct(size_t index) {
  Chunk rows;
  while (true) {
    HELIOS_TRY(calls_[index].distinct->Drain(&rows));
    if (rows.row_count() == 0) break;
    SwapDistinctKey(shape_.calls[index], &rows);
    HELIOS_TRY(Feed(index, &rows));
    HELIOS_TRY(Account());
  }
  calls_[index].distinct.reset();
  return Status::Ok();
}

Status Grouping::UpdateSorted(size_t index) {
  const AggregateShape::Call& call = shape_.calls[index];
  Sorter& sorter = *calls_[index].sorter;
  HELIOS_TRY(sorter.Finish());
  Chunk rows;
  while (true) {
    HELIOS_TRY(sorter.Next(1 + call.argument_count, query_.vector_rows, &rows));
    if (rows.row_count() == 0) break;
    std::vector<char*> groups(rows.row_count());
    for (size_t i = 0; i < groups.size(); ++i) {
      groups[i] = reinterpret_cast<char*>(static_cast<uint64_t>(rows.column(0).At<int64_t>(i)));
    }
    std::vector<Vector> arguments(rows.columns().begin() + 1, rows.columns().end());
    HELIOS_TRY(Apply(index, arguments, groups.size(), groups.data()));
    HELIOS_TRY(Account());
  }
  calls_[index].sorter.reset();
  return Status::Ok();
}

Status Grouping::Merge(Grouping& other, size_t partition) {
  const RowLayout& layout = table_->layout();
  const bool keyless = shape_.sets[set_].empty();
  std::vector<const char*> batch;
  const auto flush = [&]() -> Status {
    if (batch.empty()) return Status::Ok();
    std::vector<Vector> keys;
    std::vector<const Vector*> pointers;
    std::vector<uint64_t> hashes;
    for (size_t c = 0; c < layout.columns.size(); ++c) {
      keys.push_back(
          GatherColumn(layout, c, batch.data(), batch.size(), other.table_->store().heaps()));
    }
    pointers.reserve(keys.size());
    for (const Vector& key : keys) pointers.push_back(&key);
    hashes.reserve(batch.size());
    for (const char* row : batch) hashes.push_back(GroupTable::HashOf(row));
    if (keyless) {
      found_.rows.assign(1, table_->OnlyGroup());
    } else {
      table_->FindOrCreate(pointers, hashes.data(), batch.size(), &found_);
    }
    HELIOS_TRY(RunBounded(expr::LimitsOf(query_.eval), [&]() -> Status {
      for (size_t i = 0; i < batch.size(); ++i) {
        HELIOS_TRY(
            CombineStates(query_, shape_, layout, batch[i], found_.rows[i], table_->arena()));
      }
      return Status::Ok();
    }));
    batch.clear();
    return Account();
  };
  for (const RowStore::Block& block : other.table_->store().blocks()) {
    for (size_t i = 0; i < block.row_count; ++i) {
      const char* row = block.bytes.get() + i * layout.width;
      if (!keyless && GroupTable::PartitionOf(GroupTable::HashOf(row), 0) != partition) continue;
      batch.push_back(row);
      if (batch.size() == kVectorRowsMax) HELIOS_TRY(flush());
    }
  }
  return flush();
}

GroupRows Grouping::ListGroups() {
  table_->DropEntries();
  GroupRows groups{.set = set_,
                   .layout = &table_->layout(),
                   .heaps = table_->store().heaps(),
                   .arena = &table_->arena()};
  groups.rows.reserve(table_->group_count());
  table_->store().ForEachBlock(0, [&groups](char* rows, size_t count) {
    for (size_t i = 0; i < count; ++i) groups.rows.push_back(rows + i * groups.layout->width);
  });
  for (const CallState& call : calls_) groups.kept.push_back(call.kept);
  return groups;
}

}  // namespace helios::exec
