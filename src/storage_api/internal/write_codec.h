#pragma once

#include <functional>

#include "commits.pb.h"
#include "common/base/status.h"
#include "storage_api/read_set.h"
#include "storage_api/write_set.h"

namespace helios::hidb {

// The final writes of a transaction, for its end.
void EncodeFinalWrites(const WriteSet& writes, messages::ReplicationDataStream* out);
// The buffered writes of each command, to be staged. Requires: no concurrent writer.
void EncodeCommands(const WriteSet& writes, messages::ReplicationDataStream* out);
// Into an empty write set. `may_use` says whether a staged timestamp is the transaction's own.
Status DecodeWrites(const messages::ReplicationDataStream& from,
                    const std::function<bool(Timestamp)>& may_use, WriteSet* out);

void EncodeStaged(const WriteSet::StagedList& staged, messages::StagedWrites* out);
// kDataCorrupted if they do not ascend.
Result<WriteSet::StagedList> DecodeStaged(const messages::StagedWrites& staged);

void EncodeReads(const ReadSet& reads, Timestamp snapshot, messages::Reads* out);
Status DecodeReads(const messages::Reads& from, ReadSet* out);

}  // namespace helios::hidb
