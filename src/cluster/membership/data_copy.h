#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>

#include "cluster/raft/log_store.h"
#include "common/base/status.h"
#include "common/rpc/channel.h"
#include "storage/kv/kv_store.h"

namespace helios::cluster {

// Copies all data from another member, for one whose missing entries are no longer in any log. Raft
// calls this a snapshot.
//
// 1. The sender makes a checkpoint of its store while it serves, and sends the files: SendCopy.
// 2. The receiver stores them beside its own data: FetchCopy.
// 3. It stops its member, and notes that the copy is to be installed: ScheduleCopy.
// 4. Before it opens its data again, it replaces them by the copy: InstallCopy, then AdoptCopy.
//
// A crash between two steps leaves either the old data or the copy, never a mixture.
//
// Earlier releases send and expect a backup instead, which costs each side a further copy on its
// disk. So does a sender whose file system has no hard links.
//
// Each member has keys of its own, or none: `encryption` may be null. The sender decrypts the files
// as it sends them, and the receiver encrypts them before they reach its disk.

// As GroupOptions::pace; null: at full speed.
using CopyPacer = std::function<Status(size_t byte_count)>;

// Answers kFetchCopy, whose body is `request`. `directory` is the sender's data directory.
Status SendCopy(std::string_view request, kv::KvStore& store, const std::string& directory,
                const kv::Encryption* encryption, rpc::Channel& channel,
                const CopyPacer& pace = nullptr);
// Fetches a copy and stores it beside the data in `directory`.
Status FetchCopy(rpc::Channel& channel, const std::string& directory,
                 const kv::Encryption* encryption, const CopyPacer& pace = nullptr);
// The newest entry that is applied in the copy. Requires: FetchCopy was OK.
Result<raft::Position> ReadCopyEnd(const std::string& directory,
                                   const std::shared_ptr<kv::Encryption>& encryption);
// Has the next InstallCopy replace the data. `own` is the hard state of the receiver, which stays:
// it may have voted. Requires: FetchCopy was OK, and the member has stopped.
Status ScheduleCopy(const std::string& directory, const raft::HardState& own);
// Replaces the data by the copy, if one is scheduled, and removes the remains of others. True:
// AdoptCopy must follow. Requires: the data are not open.
Result<bool> InstallCopy(const std::string& directory);
// Begins the log behind the copied data, with the member's own hard state.
Status AdoptCopy(kv::KvStore& store, const std::string& directory);

}  // namespace helios::cluster
