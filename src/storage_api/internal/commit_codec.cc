#include "storage_api/internal/commit_codec.h"

#include <limits>
#include <utility>

#include "storage_api/internal/state_codec.h"
#include "storage_api/internal/value_codec.h"
#include "storage_api/internal/write_codec.h"

namespace helios::hidb {

void EncodeDropped(const DroppedColumn& dropped, messages::CommitRequest::DroppedColumn* out) {
  out->set_table(dropped.table);
  out->set_column(dropped.column);
}

Result<DroppedColumn> DecodeDropped(const messages::CommitRequest::DroppedColumn& from) {
  if (from.column() > std::numeric_limits<uint16_t>::max()) return Malformed("column");
  return DroppedColumn{from.table(), static_cast<uint16_t>(from.column())};
}

void EncodeCommit(const CommitRequest& request, messages::CommitRequest* out) {
  if (request.writes != nullptr) EncodeFinalWrites(*request.writes, out->mutable_writes());
  for (const CatalogRecord& record : request.catalog) EncodeRecord(record, out->add_catalog());
  out->set_base_catalog_version(request.base_catalog_version);
  out->mutable_dropped_spaces()->Add(request.dropped_spaces.begin(), request.dropped_spaces.end());
  out->mutable_temporary_spaces()->Add(request.temporary_spaces.begin(),
                                       request.temporary_spaces.end());
  for (const DroppedColumn& dropped : request.dropped_columns) {
    EncodeDropped(dropped, out->add_dropped_columns());
  }
  out->set_durable(request.durable);
  if (request.reads != nullptr) {
    EncodeReads(*request.reads, request.snapshot, out->mutable_reads());
  }
}

Status DecodeOwnWrites(const messages::ReplicationDataStream& from, TxnId txn, PeerHoldings& held,
                       WriteSet* out) {
  return DecodeWrites(
      from, [&](Timestamp timestamp) { return held.HasStaged(txn, timestamp); }, out);
}

Status ReceivedCommit::Decode(const messages::CommitRequest& from, TxnId txn, PeerHoldings& held) {
  HELIOS_TRY(DecodeOwnWrites(from.writes(), txn, held, &writes_));
  request_.txn = txn;
  request_.writes = &writes_;
  for (const messages::CatalogRecord& record : from.catalog()) {
    request_.catalog.push_back(DecodeRecord(record));
  }
  request_.base_catalog_version = from.base_catalog_version();
  request_.dropped_spaces.assign(from.dropped_spaces().begin(), from.dropped_spaces().end());
  request_.temporary_spaces.assign(from.temporary_spaces().begin(), from.temporary_spaces().end());
  for (const messages::CommitRequest::DroppedColumn& dropped : from.dropped_columns()) {
    HELIOS_TRY(const DroppedColumn column, DecodeDropped(dropped));
    request_.dropped_columns.push_back(column);
  }
  request_.durable = from.durable();
  if (from.has_reads()) {
    HELIOS_TRY(DecodeReads(from.reads(), &reads_));
    request_.reads = &reads_;
    request_.snapshot = from.reads().snapshot();
  }
  return Status::Ok();
}

}  // namespace helios::hidb
