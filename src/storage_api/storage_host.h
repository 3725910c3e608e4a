#pragma once

#include <cstdint>
#include <memory>
#include <string_view>
#include <utility>

#include "common/base/memory.h"
#include "storage_api/storage_service.h"
#include "storage_api/switchover.h"
#include "storage_api/transport.h"

namespace helios::hidb {

// A server that sends requests to storage, with all that it holds there: snapshots, open scans,
// transactions and their locks.
//
// Thread safety: all calls, from any thread; many requests at a time.
class StoragePeer {
 public:
  // Leaves, if Leave was not called. Requires: no request is being served.
  virtual ~StoragePeer() = default;
  // Carries out a request and writes the answers, of which there is at least one. What is wrong
  // with the bytes is an answer too. False: nothing is written, because of Pause. The request has
  // to come again, here or at the next leader.
  virtual bool Serve(std::string_view request, AnswerSink& answers) = 0;
  // The server is gone. Ends the requests that are being served, waits for them, and releases all
  // that the server held. Later requests are refused.
  virtual void Leave() = 0;

  // --- switchover
  // From now on no request changes what the server holds. False: one is still at it, so ask again.
  virtual bool Pause() = 0;
  // Adds to `work`, and returns what StorageHost::Inherit needs; empty: the server holds nothing.
  // Requires: Pause has succeeded.
  virtual std::string HandOver(OpenWork* work) = 0;
  // Takes both back.
  virtual void Resume() = 0;
};

// The storage side of the messages that RemoteStorage sends. It serves any StorageService, and
// knows no socket.
//
// Thread safety: all calls, from any thread. Lifetime: the storage and what the options name
// outlive all peers; the host need not.
class StorageHost {
 public:
  struct Options {
    GroupName name;
    // Of the leader that this is: it knows no locks of earlier ones.
    uint64_t term = 0;
    // Counts what requests take meanwhile, such as the writes of a commit.
    MemoryTracker* memory = nullptr;
  };
  StorageHost(StorageService& storage, Options options)
      : storage_(storage), options_(std::move(options)) {}

  // For a server that has come.
  std::unique_ptr<StoragePeer> Admit();
  // For one that the last leader has handed over.
  std::unique_ptr<StoragePeer> Inherit(std::string_view holdings, const InheritedWork& work);

 private:
  StorageService& storage_;
  const Options options_;
};

}  // namespace helios::hidb
