#include "query/session/changes/change_writer.h"

#include <utility>
#include <vector>

#include "common/base/codec.h"
#include "common/catalog/publication.h"
#include "query/session/changes/entries.h"
#include "query/session/changes/log_records.h"
#include "query/session/changes/logged_table.h"
#include "query/session/session_catalog.h"
#include "query/sql/plan/write_nodes.h"
#include "storage_api/change_log.h"

namespace helios::compute {

namespace {

// A part ends with the row that brings it to this size.
constexpr size_t kChangePartBytes = 128 << 10;

}  // namespace

ChangeWriter::ChangeWriter(SessionCatalog& catalog) : catalog_(catalog) {}
ChangeWriter::~ChangeWriter() = default;

// The transaction's own catalog may be older.
bool ChangeWriter::IsWanted() {
  SessionState& state = catalog_.state();
  const uint64_t version = seen_.version;
  const bool is_first = seen_.snapshot == nullptr;
  if (!state.core().catalog.Refresh(state.database_oid(), &seen_)) return false;
  if (is_first || seen_.version != version) {
    const catalog::Database* const database = seen_.snapshot->FindDatabase(state.database_oid());
    is_wanted_ = database != nullptr && database->logs_changes;
  }
  return is_wanted_;
}

ChangeWriter::Known& ChangeWriter::Find(const Target& target) {
  if (std::shared_ptr<const catalog::Snapshot> now = catalog_.Current(); now != snapshot_) {
    known_.clear();
    snapshot_ = std::move(now);
  }
  const auto [place, is_new] = known_.try_emplace(target.table);
  if (!is_new) return place->second;
  const catalog::Table* const table = snapshot_->FindTable(target.table);
  if (table != nullptr && catalog::IsPublishable(*table)) {
    place->second.table = std::make_unique<LoggedTable>(*snapshot_, *table, target.layout.get());
  }
  return place->second;
}

bool ChangeWriter::WantsWholeRows(const Target& target) {
  const LoggedTable* const table = Find(target).table.get();
  return table != nullptr && table->wants_whole_rows();
}

void ChangeWriter::BeginPart() {
  Transaction& txn = catalog_.state().txn();
  if (txn.id() != txn_) offset_ = 0;
  if (txn.id() != txn_ || txn.writes().rollback_count() != rollback_count_) ++epoch_;
  txn_ = txn.id();
  rollback_count_ = txn.writes().rollback_count();
  part_.clear();
}

void ChangeWriter::AddDefinition(const LoggedTable& table) {
  BeginChangeEntry(ChangeEntry::kTable, 0, table.oid(), &part_);
  AppendLengthPrefixed(&part_, table.definition());
}

LoggedTable* ChangeWriter::BeginRows(const Target& target) {
  Known& known = Find(target);
  if (known.table == nullptr) return nullptr;
  BeginPart();
  if (std::exchange(known.defined_in, epoch_) != epoch_) AddDefinition(*known.table);
  return known.table.get();
}

Status ChangeWriter::EndPartIfFull() {
  return part_.size() < kChangePartBytes ? Status::Ok() : EndPart();
}

Status ChangeWriter::EndPart() {
  if (part_.empty()) return Status::Ok();
  Transaction& txn = catalog_.state().txn();
  const std::string key = hidb::PartKey(txn_, offset_);
  offset_ += part_.size();
  return txn.writes().Put(hidb::kChangePartSpace, key,
                          hidb::EncodeChangeRecord(std::exchange(part_, {})), txn.command());
}

// What no setting of the session has a say in.
TextFormat ChangeWriter::PlainFormat() { return {.lookup = &catalog_.Lookup()}; }

Status ChangeWriter::NoteInsert(const Target& target, const Chunk& rows) {
  LoggedTable* const table = BeginRows(target);
  if (table == nullptr) return Status::Ok();
  HELIOS_TRY(LoggedTable::Columns columns, table->All({rows}, PlainFormat()));
  std::string encoded;
  for (size_t row = 0; row < rows.row_count(); ++row) {
    columns.Encode(row, &encoded);
    BeginChangeEntry(ChangeEntry::kInsert, 0, table->oid(), &part_);
    AppendLengthPrefixed(&part_, encoded);
    HELIOS_TRY(EndPartIfFull());
  }
  return EndPart();
}

Status ChangeWriter::NoteUpdate(const Target& target, const Rows& old_rows, const Rows& new_rows) {
  LoggedTable* const table = BeginRows(target);
  if (table == nullptr) return Status::Ok();
  const TextFormat format = PlainFormat();
  HELIOS_TRY(LoggedTable::Columns before, table->Identity(old_rows, format));
  HELIOS_TRY(LoggedTable::Columns after, table->Identity(new_rows, format));
  HELIOS_TRY(LoggedTable::Columns columns, table->All(new_rows, format));
  std::string old_identity;
  std::string encoded;
  for (size_t row = 0; row < new_rows.values.row_count(); ++row) {
    before.Encode(row, &old_identity);
    after.Encode(row, &encoded);
    const bool changes_identity = old_identity != encoded;
    BeginChangeEntry(ChangeEntry::kUpdate, changes_identity ? kUpdateChangesIdentity : 0,
                     table->oid(), &part_);
    if (changes_identity) AppendLengthPrefixed(&part_, old_identity);
    columns.Encode(row, &encoded);
    AppendLengthPrefixed(&part_, encoded);
    HELIOS_TRY(EndPartIfFull());
  }
  return EndPart();
}

Status ChangeWriter::NoteDelete(const Target& target, const Rows& old_rows) {
  LoggedTable* const table = BeginRows(target);
  if (table == nullptr) return Status::Ok();
  HELIOS_TRY(LoggedTable::Columns identity, table->Identity(old_rows, PlainFormat()));
  std::string encoded;
  for (size_t row = 0; row < old_rows.values.row_count(); ++row) {
    if (table->has_identity()) identity.Encode(row, &encoded);
    BeginChangeEntry(ChangeEntry::kDelete, 0, table->oid(), &part_);
    AppendLengthPrefixed(&part_, encoded);
    HELIOS_TRY(EndPartIfFull());
  }
  return EndPart();
}

Status ChangeWriter::NoteTruncate(std::span<const Oid> tables, TruncateOptions options) {
  if (!IsWanted()) return Status::Ok();
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog_.Current();
  std::vector<const catalog::Table*> logged;
  for (const Oid oid : tables) {
    const catalog::Table* const table = snapshot->FindTable(oid);
    if (table != nullptr && catalog::IsPublishable(*table)) logged.push_back(table);
  }
  if (logged.empty()) return Status::Ok();
  catalog_.state().txn().NextCommand();  // The newest one may lie before a savepoint.
  BeginPart();
  for (const catalog::Table* table : logged) AddDefinition(LoggedTable(*snapshot, *table, nullptr));
  ++epoch_;  // These definitions are of no use for rows.
  const auto bits = static_cast<uint8_t>((options.cascades ? kTruncateCascades : 0) |
                                         (options.restarts_sequences ? kTruncateRestarts : 0));
  BeginChangeEntry(ChangeEntry::kTruncate, bits, kInvalidOid, &part_);
  AppendVarint(&part_, logged.size());
  for (const catalog::Table* table : logged) AppendVarint(&part_, table->oid);
  return EndPart();
}

Status ChangeWriter::NoteMessage(std::string_view prefix, std::string_view content) {
  if (!IsWanted()) return Status::Ok();
  BeginPart();
  AppendMessageEntry(prefix, content, &part_);
  return EndPart();
}

Status ChangeWriter::Seal() {
  Transaction& txn = catalog_.state().txn();
  if (!txn.has_id() || txn.id() != txn_) return Status::Ok();
  part_ = EncodeChangeSeal({.database = catalog_.state().database_oid()});
  return EndPart();
}

Status CommitMessage(EngineCore& core, Oid database, std::string_view prefix,
                     std::string_view content) {
  std::string part;
  AppendMessageEntry(prefix, content, &part);
  const uint64_t seal_offset = part.size();
  LogCommit commit(core);
  HELIOS_TRY(commit.Put(hidb::kChangePartSpace, hidb::PartKey(commit.txn(), 0), std::move(part)));
  HELIOS_TRY(commit.Put(hidb::kChangePartSpace, hidb::PartKey(commit.txn(), seal_offset),
                        EncodeChangeSeal({.database = database, .is_transaction = false})));
  return commit.Finish();
}

}  // namespace helios::compute
