// Changes of rows in partitions, and the triggers around them.

#include <algorithm>

#include "query/exec/internal/write/partition_writer.h"
#include "query/exec/internal/write/policy_checks.h"

namespace helios::exec {
namespace {

void DropRows(Chunk* rows) { rows->Slice(std::make_shared<Selection>()); }

}  // namespace

Status PartitionWriter::BeginTriggers(uint8_t event, SetColumns set) {
  if (target().triggers.empty()) return Status::Ok();
  return EventsOf(query()).Begin(target(), event, set);
}

Status PartitionWriter::Capture(uint8_t event, const Chunk* old_rows, const Chunk* new_rows) {
  if ((captured_events_ & event) == 0) return Status::Ok();
  return EventsOf(query()).Capture(target(), event, old_rows, new_rows);
}

Status PartitionWriter::TellSetColumns(const Assignments& set, const Keys& keys) {
  if (!has_column_triggers_) return Status::Ok();
  return ForEachPiece(keys, [&](TableWriter& writer, const Piece& piece, Keys own) {
    Chunk old_rows, new_rows;  // Only triggers that come before the change look at rows.
    return writer.BeforeUpdate(ToLeaf(set, piece.leaf), &old_rows, &own, &new_rows);
  });
}

// Row by row, since the triggers of a row that moves are those of both partitions.
Status PartitionWriter::BeforeUpdate(const Assignments& set, Chunk* old_rows, Keys* keys,
                                     Chunk* new_rows) {
  SetColumns columns;
  for (const auto& [column, value] : set) columns.push_back(column);
  HELIOS_TRY(BeginTriggers(catalog::Trigger::kUpdate, std::move(columns)));
  if (!has_before_triggers_) return TellSetColumns(set, *keys);
  Pieces pieces;
  std::vector<Chunk> old_parts, new_parts;
  Keys kept;
  const std::vector<uint32_t> leaves = LeavesOf(*keys);
  for (size_t row = 0; row < keys->size(); ++row) {
    Piece piece{leaves[row], false,
                std::make_shared<Selection>(1, static_cast<SelectionIndex>(row))};
    HELIOS_TRY(TableWriter* const writer, WriterOf(piece.leaf));
    Chunk old_row = ToLeaf(*old_rows, piece), new_row = ToLeaf(*new_rows, piece);
    Keys own = ToLeaf(*keys, piece);
    HELIOS_TRY(writer->BeforeUpdate(ToLeaf(set, piece.leaf), &old_row, &own, &new_row));
    if (own.empty()) continue;
    Chunk whole = FromLeaf(std::move(new_row), piece.leaf);
    std::vector<uint32_t> to;
    HELIOS_TRY(RouteChanged(whole, {piece.leaf}, &to));
    if (to[0] != piece.leaf && !keeps_in_partitions_) {
      HELIOS_TRY(writer->BeforeDelete(&old_row, &own));
      if (own.empty()) continue;
      HELIOS_TRY(const bool arrives, BeforeArrival(to[0], &whole));
      if (!arrives) {
        HELIOS_TRY(TakeStopped(*writer, piece.leaf, std::move(old_row), own));
        continue;
      }
    }
    kept.push_back((*keys)[row]);
    old_parts.push_back(FromLeaf(std::move(old_row), piece.leaf));
    new_parts.push_back(std::move(whole));
    piece.rows->front() = static_cast<SelectionIndex>(pieces.size());
    pieces.push_back(std::move(piece));
  }
  *keys = std::move(kept);
  if (pieces.empty()) {
    DropRows(old_rows);
    DropRows(new_rows);
    return Status::Ok();
  }
  Join(pieces, std::move(old_parts), old_rows);
  Join(pieces, std::move(new_parts), new_rows);
  return Status::Ok();
}

// The triggers before an INSERT into the partition that the row moves to. False: one of them stops
// it.
Result<bool> PartitionWriter::BeforeArrival(uint32_t leaf, Chunk* row) {
  HELIOS_TRY(TableWriter* const writer, WriterOf(leaf));
  Chunk own = ToLeaf(*row, {leaf, true, std::make_shared<Selection>(1, SelectionIndex{0})});
  HELIOS_TRY(HideRow(writer->BeforeInsert(&own)));
  if (own.row_count() == 0) return false;
  HELIOS_TRY(CheckStays(leaf, own));
  *row = FromLeaf(std::move(own), leaf);
  return true;
}

// As in PostgreSQL, a row that is stopped on its way has left its partition already.
Status PartitionWriter::TakeStopped(TableWriter& writer, uint32_t leaf, Chunk old_row,
                                    const Keys& keys) {
  old_row.columns().resize(writer.width());
  HELIOS_TRY(writer.CheckUntouched(old_row, keys, {}));
  HELIOS_TRY(writer.locker().LockStored(writer.target().layout->space, keys, {}).status());
  HELIOS_TRY(writer.Delete(old_row, keys, {}));
  const Chunk whole = FromLeaf(std::move(old_row), leaf);
  return Capture(shows_moves_apart_ ? catalog::Trigger::kDelete : catalog::Trigger::kUpdate, &whole,
                 nullptr);
}

Status PartitionWriter::BeforeDelete(Chunk* old_rows, Keys* keys) {
  HELIOS_TRY(BeginTriggers(catalog::Trigger::kDelete));
  if (!has_before_triggers_) return Status::Ok();
  Pieces pieces;
  std::vector<Chunk> parts;
  Keys kept;
  HELIOS_TRY(ForEachPiece(*keys, [&](TableWriter& writer, const Piece& piece, const Keys& given) {
    Chunk part = ToLeaf(*old_rows, piece);
    Keys own = given;
    HELIOS_TRY(writer.BeforeDelete(&part, &own));
    Piece& left = pieces.emplace_back(Piece{piece.leaf, false, std::make_shared<Selection>()});
    for (const std::string& key : own) {
      left.rows->push_back(static_cast<SelectionIndex>(kept.size()));
      kept.push_back(FromLeaf(key, piece.leaf));
    }
    parts.push_back(FromLeaf(std::move(part), piece.leaf));
    return Status::Ok();
  }));
  *keys = std::move(kept);
  if (keys->empty()) {
    DropRows(old_rows);
  } else {
    Join(pieces, std::move(parts), old_rows);
  }
  return Status::Ok();
}

Status PartitionWriter::CheckUntouched(const Chunk& old_rows, const Keys& keys,
                                       const StoredColumns&) {
  if (query().context.write_command() == query().context.command) return Status::Ok();
  return ForEachPiece(keys, [&](TableWriter& writer, const Piece& piece, const Keys& own) {
    return writer.CheckUntouched(ToLeaf(old_rows, piece), own, {});
  });
}

Status PartitionWriter::PrepareUpdate(const Keys& keys, const StoredColumns&,
                                      const Assignments& set, Chunk* rows, PolicyChecks* policies) {
  std::vector<uint32_t> leaves;
  const std::vector<uint32_t> from = LeavesOf(keys);
  HELIOS_TRY(RouteChanged(*rows, from, &leaves));
  const Pieces pieces = Split(leaves, &from);
  std::vector<Chunk> parts;
  for (const Piece& piece : pieces) {
    if (piece.moves && keeps_in_partitions_) {
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("invalid ON UPDATE specification")
          .Detail(
              "The result tuple would appear in a different partition than the original tuple.");
    }
    HELIOS_TRY(TableWriter* const writer, WriterOf(piece.leaf));
    Chunk part = ToLeaf(*rows, piece);
    if (piece.moves) {
      HELIOS_TRY(HideRow(writer->PrepareMoved(&part)));
    } else {
      HELIOS_TRY(
          HideRow(writer->PrepareUpdate(ToLeaf(keys, piece), {}, ToLeaf(set, piece.leaf), &part)));
    }
    parts.push_back(FromLeaf(std::move(part), piece.leaf));
  }
  if (!parts.empty()) Join(pieces, std::move(parts), rows);
  return policies == nullptr ? Status::Ok() : policies->Check(*rows);
}

// Rows that leave, by the partitions that they come from.
Status PartitionWriter::TakeMoved(const Chunk& old_rows, const Keys& keys, const Chunk& new_rows,
                                  const Pieces& moved) {
  auto rows = std::make_shared<Selection>();
  Keys moved_keys;
  for (const Piece& piece : moved) {
    if (!piece.moves) continue;
    for (const SelectionIndex row : *piece.rows) {
      rows->push_back(row);
      moved_keys.push_back(keys[row]);
    }
  }
  if (rows->empty()) return Status::Ok();
  Chunk leaving = old_rows, arriving = new_rows;
  leaving.Slice(rows);
  arriving.Slice(std::move(rows));
  return ForEachPiece(moved_keys, [&](TableWriter& writer, const Piece& piece, const Keys& own) {
    // An update locks rows against less.
    HELIOS_TRY(writer.locker().LockStored(writer.target().layout->space, own, {}).status());
    return writer.DeleteMoved(ToLeaf(leaving, piece), own, ToLeaf(arriving, piece));
  });
}

// Transition tables of MERGE show rows that move as deleted and inserted.
Status PartitionWriter::CaptureUpdate(const Chunk& old_rows, const Chunk& new_rows,
                                      const Pieces& pieces) {
  if (!shows_moves_apart_) return Capture(catalog::Trigger::kUpdate, &old_rows, &new_rows);
  for (const Piece& piece : pieces) {
    Chunk before = old_rows, after = new_rows;
    before.Slice(piece.rows);
    after.Slice(piece.rows);
    if (piece.moves) {
      HELIOS_TRY(Capture(catalog::Trigger::kDelete, &before, nullptr));
      HELIOS_TRY(Capture(catalog::Trigger::kInsert, nullptr, &after));
    } else {
      HELIOS_TRY(Capture(catalog::Trigger::kUpdate, &before, &after));
    }
  }
  return Status::Ok();
}

Status PartitionWriter::Update(const Chunk& old_rows, const Keys& old_keys, const Chunk& new_rows,
                               const StoredColumns&) {
  std::vector<uint32_t> leaves;
  const std::vector<uint32_t> from = LeavesOf(old_keys);
  HELIOS_TRY(RouteChanged(new_rows, from, &leaves));
  const Pieces pieces = Split(leaves, &from, order_);
  if (order_ == Order::kOfPartitions) HELIOS_TRY(TakeMoved(old_rows, old_keys, new_rows, pieces));
  Keys new_keys(new_rows.row_count());
  for (const Piece& piece : pieces) {
    HELIOS_TRY(TableWriter* const writer, WriterOf(piece.leaf));
    const Chunk rows = ToLeaf(new_rows, piece);
    Keys keys;
    if (piece.moves) {
      if (order_ == Order::kOfRows) HELIOS_TRY(TakeMoved(old_rows, old_keys, new_rows, {piece}));
      HELIOS_TRY(writer->MakeRowKeys(rows, &keys));
      HELIOS_TRY(writer->Insert(rows, keys));
    } else {
      HELIOS_TRY(writer->Update(ToLeaf(old_rows, piece), ToLeaf(old_keys, piece), rows, {}));
      keys = writer->updated_keys();
    }
    for (size_t i = 0; i < keys.size(); ++i) {
      new_keys[(*piece.rows)[i]] = FromLeaf(keys[i], piece.leaf);
    }
  }
  SetUpdatedKeys(std::move(new_keys));
  return CaptureUpdate(old_rows, new_rows, pieces);
}

Status PartitionWriter::Delete(const Chunk& old_rows, const Keys& keys, const StoredColumns&) {
  const auto remove = [&](TableWriter& writer, const Piece& piece, const Keys& own) {
    return writer.Delete(ToLeaf(old_rows, piece), own, {});
  };
  HELIOS_TRY(ForEachPiece(keys, remove, order_));
  return Capture(catalog::Trigger::kDelete, &old_rows, nullptr);
}

}  // namespace helios::exec
