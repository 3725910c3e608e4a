#include "tools/importer/mysql/applier.h"

#include "tools/importer/internal/console.h"

namespace helios::importer::mysql {

void Applier::Add(const RowChanges& changes) {
  const size_t count = std::max(changes.before.size(), changes.after.size());
  if (count == 0) return;
  if (row_count_ == committed_count_) statements_ += "BEGIN;";
  row_count_ += count;
  // The binlog lacks what foreign keys have changed, so they have to act here too.
  if (std::exchange(checks_foreign_keys_, changes.checks_foreign_keys) !=
      changes.checks_foreign_keys)
    statements_ += fmt::format("SET foreign_key_checks = {:d};", changes.checks_foreign_keys);
  const Table& table = *changes.table;
  if (changes.before.empty()) statements_ += table.InsertHead();
  for (size_t i = 0; i < count; ++i) {
    if (changes.before.empty()) {
      statements_ += table.Values(changes.after[i]) + (i + 1 < count ? "," : ";");
    } else {
      statements_ += (changes.after.empty() ? table.Delete(changes.before[i])
                                            : table.Update(changes.before[i], changes.after[i])) +
                     ";";
    }
  }
}

Status Applier::Send() {
  if (statements_.empty()) return Status::Ok();
  HELIOS_TRY(const uint64_t matched_count, target_.Run(std::exchange(statements_, {})));
  sent_count_ += matched_count;
  if (sent_count_ == row_count_) return Status::Ok();
  return Error(ErrorCode::kDataCorrupted)
      .Message("the target lacks a row that the source has changed")
      .Hint(
          "Nobody may write at the target before the switch. Run the import with --abandon, and "
          "begin again.");
}

Status Applier::Commit() {
  HELIOS_TRY(Send());
  Journal next = journal_;
  next.position = decoder_.position();
  HELIOS_TRY(next.Save(target_));
  HELIOS_TRY(target_.Run("COMMIT"));
  journal_ = std::move(next);
  committed_count_ = row_count_;
  return Status::Ok();
}

Status Applier::ApplyUntil(const Position& end) {
  constexpr size_t kSentBytes = 256 << 10;
  constexpr uint64_t kCommittedRows = 2000;
  while (decoder_.position() < end) {
    HELIOS_TRY(CheckInterrupt());
    HELIOS_TRY(const std::string_view event, binlog_->NextEvent());
    HELIOS_TRY(const RowChanges changes, decoder_.Decode(event));
    Add(changes);
    if (statements_.size() > kSentBytes) HELIOS_TRY(Send());
    if (!decoder_.is_in_transaction() && row_count_ - committed_count_ > kCommittedRows)
      HELIOS_TRY(Commit());
  }
  return journal_.position < decoder_.position() ? Commit() : Status::Ok();
}

}  // namespace helios::importer::mysql
