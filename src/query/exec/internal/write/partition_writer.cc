#include "query/exec/internal/write/partition_writer.h"

#include <algorithm>

#include "common/types/codec/partition_row_key.h"
#include "query/exec/chunk_buffer.h"
#include "query/exec/internal/write/policy_checks.h"
#include "query/exec/internal/write/violations.h"
#include "storage_api/storage_service.h"

namespace helios::exec {
namespace {

using plan::PartitionPlace;
using plan::PartitionTargets;

bool HasBeforeTriggers(const plan::WriteTarget& target) {
  return std::ranges::any_of(target.triggers, [](const plan::TriggerTarget& trigger) {
    return trigger.trigger.Is(catalog::Trigger::kEachRow | catalog::Trigger::kBefore);
  });
}

// UPDATE OF.
bool HasColumnTriggers(const plan::WriteTarget& target) {
  return std::ranges::any_of(
      target.triggers, [](const plan::TriggerTarget& trigger) { return !trigger.columns.empty(); });
}

}  // namespace

std::unique_ptr<TableWriter> MakeTableWriter(QueryState& query, const plan::WriteTarget& target) {
  if (target.partitions != nullptr) return std::make_unique<PartitionWriter>(query, target);
  return std::make_unique<TableWriter>(query, target);
}

PartitionWriter::PartitionWriter(QueryState& query, const plan::WriteTarget& target)
    : TableWriter(query, target),
      partitions_(*target.partitions),
      writers_(partitions_.leaves.size()),
      captured_events_(CapturedEvents(query, target)) {
  for (const PartitionTargets::Level& level : partitions_.levels) {
    std::vector<Expression>& keys = route_keys_.emplace_back();
    for (const expr::ExprPtr& key : level.keys) keys.emplace_back(*key, query.eval);
  }
  has_before_triggers_ = std::ranges::any_of(
      partitions_.leaves,
      [](const PartitionTargets::Leaf& leaf) { return HasBeforeTriggers(*leaf.target); });
  if (HasAfterRowTriggers(target)) order_ = Order::kOfRows;
  has_column_triggers_ = std::ranges::any_of(
      partitions_.leaves,
      [](const PartitionTargets::Leaf& leaf) { return HasColumnTriggers(*leaf.target); });
}

PartitionWriter::~PartitionWriter() = default;

// --- the way to a partition

Status PartitionWriter::NoPartition(const PartitionTargets::Level& level, size_t index,
                                    const std::vector<Vector>& keys, size_t row) const {
  std::string names, values;
  for (size_t i = 0; i < keys.size(); ++i) {
    names += (i == 0 ? "" : ", ") + level.key_names[i];
    values += (i == 0 ? "" : ", ") + ShownValue(keys[i], row, query().eval.text_format);
  }
  std::vector<uint32_t> columns;
  for (const expr::ExprPtr& key : partitions_.levels[index].keys) {
    expr::Walk(*key, [&columns](const expr::Expr& node) {
      if (node.kind == expr::ExprKind::kColumn) {
        columns.push_back(expr::As<expr::ColumnExpr>(node).index);
      }
      return true;
    });
  }
  const std::string detail =
      MayReadKey(query(), target(), columns)
          ? fmt::format("Partition key of the failing row contains ({}) = ({}).", names, values)
          : "";
  return Error(ErrorCode::kCheckViolation)
      .Message("no partition of relation \"{}\" found for row", level.table_name)
      .Detail("{}", detail)
      .Schema(level.schema_name)
      .Table(level.table_name);
}

Status PartitionWriter::Route(const Chunk& rows, std::vector<uint32_t>* leaves) {
  leaves->assign(rows.row_count(), 0);
  if (partitions_.levels.empty()) return Status::Ok();  // The table itself takes what is new.
  std::vector<std::vector<Vector>> values(partitions_.levels.size());
  std::vector<std::vector<const Vector*>> keys(partitions_.levels.size());
  for (size_t row = 0; row < rows.row_count(); ++row) {
    uint32_t level = 0;
    while (true) {
      const PartitionTargets::Level& at = partitions_.levels[level];
      if (values[level].empty()) {
        values[level].resize(at.keys.size());
        for (size_t i = 0; i < at.keys.size(); ++i) {
          HELIOS_TRY(route_keys_[level][i].Evaluate(rows, &values[level][i]));
          keys[level].push_back(&values[level][i]);
        }
      }
      HELIOS_TRY(const uint32_t partition, at.map->Find(keys[level], row));
      if (partition == plan::PartitionMap::kNone) {
        return NoPartition(at, level, values[level], row);
      }
      const PartitionPlace& place = at.next[partition];
      level = place.index;
      if (place.kind == PartitionPlace::Kind::kLeaf) break;
    }
    (*leaves)[row] = level;
  }
  return Status::Ok();
}

Status PartitionWriter::RouteChanged(const Chunk& rows, const std::vector<uint32_t>& from,
                                     std::vector<uint32_t>* leaves) {
  if (!partitions_.levels.empty()) return Route(rows, leaves);
  *leaves = from;
  return Status::Ok();
}

std::vector<uint32_t> PartitionWriter::LeavesOf(const Keys& keys) const {
  std::vector<uint32_t> leaves;
  leaves.reserve(keys.size());
  for (const std::string& key : keys) {
    leaves.push_back(partitions_.leaf_of.at(SplitPartitionRowKey(key).table));
  }
  return leaves;
}

PartitionWriter::Pieces PartitionWriter::Split(const std::vector<uint32_t>& leaves,
                                               const std::vector<uint32_t>* from, Order order) {
  Pieces pieces;
  size_t at = 0;  // Rows that follow each other often go to the same partition.
  for (size_t row = 0; row < leaves.size(); ++row) {
    const bool moves = from != nullptr && (*from)[row] != leaves[row];
    const auto is_own = [&](const Piece& piece) {
      return piece.leaf == leaves[row] && piece.moves == moves;
    };
    if (at >= pieces.size() || !is_own(pieces[at]) || (moves && order == Order::kOfRows)) {
      at = order == Order::kOfRows
               ? pieces.size()
               : static_cast<size_t>(std::ranges::find_if(pieces, is_own) - pieces.begin());
      if (at == pieces.size())
        pieces.push_back({leaves[row], moves, std::make_shared<Selection>()});
    }
    pieces[at].rows->push_back(static_cast<SelectionIndex>(row));
  }
  return pieces;
}

// A statement locks the table that it names. Who changes many rows of one partition locks that, and
// must see those who come through the table above it.
Result<TableWriter*> PartitionWriter::WriterOf(uint32_t leaf) {
  std::unique_ptr<TableWriter>& writer = writers_[leaf];
  if (writer != nullptr) return writer.get();
  const plan::WriteTarget& own = *partitions_.leaves[leaf].target;
  hidb::LockOptions options;
  options.timeout_us = query().context.lock_timeout_us;
  options.canceled = query().context.canceled;
  options.relation = own.table_name;
  HELIOS_TRY(query().context.storage->LockTable(query().context.txn, own.table,
                                                hidb::TableLockMode::kRowExclusive, options));
  writer = std::make_unique<TableWriter>(query(), own);
  return writer.get();
}

// --- rows and keys

Chunk PartitionWriter::ToLeaf(const Chunk& rows, const Piece& piece) const {
  const std::vector<uint32_t>& columns = partitions_.leaves[piece.leaf].columns;
  Chunk own;
  if (HasSameColumns(piece.leaf)) {
    own = rows;
  } else {
    for (const uint32_t column : columns) own.AddColumn(rows.column(column));
    for (size_t i = width(); i < rows.column_count(); ++i) own.AddColumn(rows.column(i));
    own.SetRowCount(rows.row_count());
  }
  if (piece.rows->size() < rows.row_count()) own.Slice(piece.rows);
  return own;
}

Chunk PartitionWriter::FromLeaf(Chunk rows, uint32_t leaf) const {
  if (HasSameColumns(leaf)) return rows;
  const std::vector<uint32_t>& columns = partitions_.leaves[leaf].columns;
  Chunk whole;
  for (uint32_t position = 0; position < width(); ++position) {
    const auto own = static_cast<size_t>(std::ranges::find(columns, position) - columns.begin());
    if (own < columns.size()) {
      whole.AddColumn(rows.column(own));
      continue;
    }
    // Of another table in the tree.
    const hidb::ColumnLayout& column = target().layout->columns[position];
    Value none = Value::Null(column.type);
    none.SetPhysical(column.physical);
    whole.AddColumn(none.ToConstant());
  }
  for (size_t i = columns.size(); i < rows.column_count(); ++i) whole.AddColumn(rows.column(i));
  whole.SetRowCount(rows.row_count());
  return whole;
}

PartitionWriter::Keys PartitionWriter::ToLeaf(const Keys& keys, const Piece& piece) {
  Keys own;
  own.reserve(piece.rows->size());
  for (const SelectionIndex row : *piece.rows) {
    own.emplace_back(SplitPartitionRowKey(keys[row]).key);
  }
  return own;
}

std::string PartitionWriter::FromLeaf(std::string_view key, uint32_t leaf) const {
  const plan::WriteTarget& own = *partitions_.leaves[leaf].target;
  std::string whole = PartitionPrefix(own.table, own.layout->space);
  whole.append(key);
  return whole;
}

// Only the columns of assignments are looked at from here on.
TableWriter::Assignments PartitionWriter::ToLeaf(const Assignments& set, uint32_t leaf) const {
  const std::vector<uint32_t>& columns = partitions_.leaves[leaf].columns;
  Assignments own;
  for (const auto& [column, value] : set) {
    const auto place = static_cast<size_t>(std::ranges::find(columns, column) - columns.begin());
    if (!columns.empty() && place == columns.size()) continue;  // It has no such column.
    own.emplace_back(columns.empty() ? column : static_cast<uint32_t>(place), nullptr);
  }
  return own;
}

void PartitionWriter::Join(const Pieces& pieces, std::vector<Chunk> parts, Chunk* out) {
  if (parts.size() == 1) {
    *out = std::move(parts[0]);
    return;
  }
  Chunk all;
  bool are_complete = true;
  std::vector<SelectionIndex> places;
  for (size_t i = 0; i < parts.size(); ++i) {
    are_complete = are_complete && parts[i].row_count() == pieces[i].rows->size();
    places.insert(places.end(), pieces[i].rows->begin(), pieces[i].rows->end());
    if (parts[i].row_count() == 0) continue;
    if (all.column_count() == 0) all = EmptyLike(parts[i]);
    AppendRows(parts[i], 0, kVectorRowsMax, &all);
  }
  *out = std::move(all);
  if (!are_complete) return;
  auto order = std::make_shared<Selection>(places.size());
  for (size_t i = 0; i < places.size(); ++i) (*order)[places[i]] = static_cast<SelectionIndex>(i);
  out->Slice(std::move(order));
}

Status PartitionWriter::ForEachPiece(const Keys& keys, const Visitor& visit, Order order) {
  for (const Piece& piece : Split(LeavesOf(keys), nullptr, order)) {
    HELIOS_TRY(TableWriter* const writer, WriterOf(piece.leaf));
    HELIOS_TRY(visit(*writer, piece, ToLeaf(keys, piece)));
  }
  return Status::Ok();
}

// --- new rows

// A partition knows only its own policies. Where those of the table above restrict the role, no
// error shows a row.
Status PartitionWriter::HideRow(Status status) {
  if (!status.ok() && !MayReadKey(query(), target(), {})) status.mutable_info().detail.clear();
  return status;
}

Status PartitionWriter::CheckStays(uint32_t leaf, const Chunk& rows) {
  const plan::WriteTarget& own = *partitions_.leaves[leaf].target;
  if (rows.row_count() == 0 || partitions_.levels.empty() || !HasBeforeTriggers(own)) {
    return Status::Ok();
  }
  std::vector<uint32_t> leaves;
  const Status status = Route(FromLeaf(rows, leaf), &leaves);
  const bool stays =
      status.ok() && std::ranges::all_of(leaves, [leaf](uint32_t other) { return other == leaf; });
  if (stays) return Status::Ok();
  return Error(ErrorCode::kFeatureNotSupported)
      .Message(
          "moving row to another partition during a BEFORE FOR EACH ROW trigger is not supported")
      .Detail("Before executing the trigger, the row was to be in partition \"{}.{}\".",
              own.schema_name, own.table_name);
}

// Policies are those of the table that the statement names.
Status PartitionWriter::Prepare(Chunk* rows, PolicyChecks* policies) {
  std::vector<uint32_t> leaves;
  HELIOS_TRY(Route(*rows, &leaves));
  const Pieces pieces = Split(leaves);
  std::vector<Chunk> parts;
  for (const Piece& piece : pieces) {
    HELIOS_TRY(TableWriter* const writer, WriterOf(piece.leaf));
    Chunk part = ToLeaf(*rows, piece);
    HELIOS_TRY(HideRow(writer->Prepare(&part)));
    HELIOS_TRY(CheckStays(piece.leaf, part));
    parts.push_back(FromLeaf(std::move(part), piece.leaf));
  }
  if (!parts.empty()) Join(pieces, std::move(parts), rows);
  return policies == nullptr ? Status::Ok() : policies->Check(*rows);
}

Status PartitionWriter::MakeRowKeys(const Chunk& rows, Keys* keys) {
  std::vector<uint32_t> leaves;
  HELIOS_TRY(Route(rows, &leaves));
  keys->assign(rows.row_count(), std::string());
  for (const Piece& piece : Split(leaves)) {
    HELIOS_TRY(TableWriter* const writer, WriterOf(piece.leaf));
    Keys own;
    HELIOS_TRY(writer->MakeRowKeys(ToLeaf(rows, piece), &own));
    for (size_t i = 0; i < own.size(); ++i) {
      (*keys)[(*piece.rows)[i]] = FromLeaf(own[i], piece.leaf);
    }
  }
  return Status::Ok();
}

Status PartitionWriter::Insert(const Chunk& rows, const Keys& keys) {
  const auto insert = [&](TableWriter& writer, const Piece& piece, const Keys& own) {
    return writer.Insert(ToLeaf(rows, piece), own);
  };
  HELIOS_TRY(ForEachPiece(keys, insert, order_));
  return Capture(catalog::Trigger::kInsert, nullptr, &rows);
}

// --- rows that are there

// Unique keys contain the partition key, so that whoever is in the way lies in the same partition.
Status PartitionWriter::FindHolders(int32_t arbiter, const Chunk& rows,
                                    std::optional<hidb::RowLockMode> lock_mode, Keys* holders,
                                    Keys* constraint_keys) {
  std::vector<uint32_t> leaves;
  HELIOS_TRY(Route(rows, &leaves));
  holders->assign(rows.row_count(), std::string());
  constraint_keys->assign(rows.row_count(), std::string());
  for (const Piece& piece : Split(leaves)) {
    HELIOS_TRY(TableWriter* const writer, WriterOf(piece.leaf));
    const int32_t own_arbiter =
        arbiter < 0 ? -1 : partitions_.leaves[piece.leaf].indexes[static_cast<size_t>(arbiter)];
    Keys own_holders, own_keys;
    HELIOS_TRY(
        writer->FindHolders(own_arbiter, ToLeaf(rows, piece), lock_mode, &own_holders, &own_keys));
    for (size_t i = 0; i < piece.rows->size(); ++i) {
      const SelectionIndex row = (*piece.rows)[i];
      if (!own_holders[i].empty()) (*holders)[row] = FromLeaf(own_holders[i], piece.leaf);
      if (!own_keys[i].empty()) (*constraint_keys)[row] = FromLeaf(own_keys[i], piece.leaf);
    }
  }
  return Status::Ok();
}

Status PartitionWriter::LockForChange(const Keys& keys, hidb::RowLockMode mode) {
  return ForEachPiece(keys, [mode](TableWriter& writer, const Piece&, const Keys& own) {
    return writer.LockForChange(own, mode);
  });
}

Status PartitionWriter::LockNewest(const Keys& keys, hidb::RowLockMode mode) {
  return ForEachPiece(keys, [mode](TableWriter& writer, const Piece&, const Keys& own) {
    return writer.LockNewest(own, mode);
  });
}

Status PartitionWriter::FetchNewest(Keys* keys, Chunk* rows, const std::vector<uint32_t>&) {
  Pieces pieces;
  std::vector<Chunk> parts;
  std::vector<bool> found(keys->size(), false);
  HELIOS_TRY(ForEachPiece(*keys, [&](TableWriter& writer, const Piece& piece, const Keys& given) {
    Keys own = given;
    Chunk part;
    HELIOS_TRY(writer.FetchNewest(&own, &part));
    // Those that are there follow each other as they did.
    size_t next = 0;
    Piece& left = pieces.emplace_back(Piece{piece.leaf, false, std::make_shared<Selection>()});
    for (size_t i = 0; i < given.size() && next < own.size(); ++i) {
      if (given[i] != own[next]) continue;
      ++next;
      found[(*piece.rows)[i]] = true;
      left.rows->push_back((*piece.rows)[i]);
    }
    parts.push_back(FromLeaf(std::move(part), piece.leaf));
    return Status::Ok();
  }));
  // The places of rows once the missing ones have gone.
  std::vector<SelectionIndex> places(keys->size());
  Keys kept;
  for (size_t row = 0; row < keys->size(); ++row) {
    places[row] = static_cast<SelectionIndex>(kept.size());
    if (found[row]) kept.push_back(std::move((*keys)[row]));
  }
  for (const Piece& piece : pieces) {
    for (SelectionIndex& row : *piece.rows) row = places[row];
  }
  *keys = std::move(kept);
  *rows = Chunk();
  if (!keys->empty()) Join(pieces, std::move(parts), rows);
  return Status::Ok();
}

Result<bool> PartitionWriter::SeesAll(const Keys& keys) {
  bool sees_all = true;
  HELIOS_TRY(ForEachPiece(keys, [&](TableWriter& writer, const Piece&, const Keys& own) -> Status {
    HELIOS_TRY(const bool sees_own, writer.SeesAll(own));
    sees_all = sees_all && sees_own;
    return Status::Ok();
  }));
  return sees_all;
}

}  // namespace helios::exec
