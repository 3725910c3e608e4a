#pragma once

#include <atomic>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <utility>

#include "common/base/status.h"
#include "common/base/thread_annotations.h"
#include "common/sys/mutex.h"
#include "query/exec/internal/exchange/shelf.h"
#include "storage_api/scan.h"

namespace helios::exec {

// Where the groups of this process offer rows to the other groups of their runs. A group may ask
// for its rows before they are there, and before the request of their run has come.
//
// Thread safety: all calls, from any thread. Lifetime: shared by the executor and all its streams.
class Board : public std::enable_shared_from_this<Board> {
 public:
  // A run as one of its groups takes part in it: the run's name, and the group.
  using Name = std::pair<std::string, uint32_t>;

  // kDataCorrupted if the name is in use.
  Status Enter(const Name& name);
  // Whoever still waits for rows of it gets none. He waits on until he is canceled: the compute
  // node is to hear what has ended the run, and not of the consequences.
  void Leave(const Name& name);

  // The rows for a receiver are one list of a shelf. With `is_last_use`, it is emptied once they
  // are fetched. Requires: the name was entered.
  void Offer(const Name& name, uint32_t exchange, uint32_t receiver, std::shared_ptr<Shelf> shelf,
             size_t list, bool is_last_use);
  // Returns once all offers were fetched to their end. `canceled` may be null.
  Status AwaitFetched(const Name& name, const std::atomic<bool>* canceled);

  // The rows of an offer, which can be read once. The stream waits for it, and ends only after all
  // of them. It gives 08006 if there is no such run for a minute.
  std::unique_ptr<hidb::ScanStream> Fetch(Name name, uint32_t exchange, uint32_t receiver,
                                          const std::atomic<bool>* canceled);

 private:
  class Fetched;
  struct Part {
    std::shared_ptr<Shelf> shelf;  // Shared with the run. Null: somebody has taken it.
    size_t list = 0;
    bool is_last_use = false;
  };
  struct Offers {
    std::map<std::pair<uint32_t, uint32_t>, Part> parts;  // By exchange and receiver.
    size_t open_count = 0;                                // Not fetched to their end.
  };

  Result<Part> Take(const Name& name, std::pair<uint32_t, uint32_t> part,
                    const std::atomic<bool>* canceled);
  void NoteFetched(const Name& name);

  sys::Mutex mutex_;
  sys::CondVar changed_;
  std::map<Name, Offers> runs_ HELIOS_GUARDED_BY(mutex_);
};

}  // namespace helios::exec
