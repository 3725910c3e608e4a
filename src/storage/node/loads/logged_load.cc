#include "storage/node/loads/logged_load.h"

#include <utility>

#include "common/base/canceled.h"
#include "storage/node/internal/garbage_collector.h"
#include "storage/node/internal/local_keys.h"

namespace helios::storage {
namespace {

// Each member makes a table file of a piece. Other commits wait meanwhile.
constexpr size_t kLoadPieceBytes = 8 << 20;

}  // namespace

void LoggedLoad::Gate::Close() {
  const sys::MutexLock lock(mutex_);
  is_closed_ = true;
}

Status LoggedLoad::Gate::Append(CommitLog& log, kv::WriteBatch* batch) {
  const sys::MutexLock lock(mutex_);
  return is_closed_ ? Canceled() : log.Append(batch, {});
}

LoggedLoad::LoggedLoad(CommitLog& log, Timestamp timestamp, hidb::SpaceId space,
                       std::string first_key)
    : log_(log),
      timestamp_(timestamp),
      space_(space),
      first_key_(std::move(first_key)),
      piece_(log.NewBatch()),
      lane_("load log", /*bytes_max=*/0) {}

Status LoggedLoad::BeginFile(kv::Family family) {
  family_ = family;
  return Status::Ok();
}

Status LoggedLoad::Put(std::string_view key, std::string_view value) {
  piece_->Put(family_, key, value);
  last_key_bytes_ = key.size();
  return piece_->byte_count() < kLoadPieceBytes ? Status::Ok() : HandPiece();
}

Result<bool> LoggedLoad::Finish() {
  if (piece_->operation_count() > 0) HELIOS_TRY(HandPiece());
  HELIOS_TRY(lane_.Await());
  return true;
}

// Each piece brings the record of the staged timestamp, so no version is ever stored without it.
//
// Nobody knows yet where the load ends, and a follower keeps the first extent that it hears of. So
// the extent ends with a key of bytes 0xff alone, which gives a range without an end. That key is
// longer than the last one so far: a sweep, which stops there, finds all versions.
Status LoggedLoad::HandPiece() {
  const StagedExtent extent{space_, first_key_, std::string(last_key_bytes_, '\xff')};
  piece_->Put(kv::Family::kLocal, StagedKey(timestamp_), EncodeExtents({&extent, 1}));
  const size_t byte_count = piece_->byte_count();
  return lane_.Add(byte_count,
                   [this, piece = std::shared_ptr(std::exchange(piece_, log_.NewBatch()))] {
                     return gate_->Append(log_, piece.get());
                   });
}

}  // namespace helios::storage
