#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include "common/base/status.h"

namespace helios::hidb {

// Which group of servers a message is for.
struct GroupName {
  std::string cluster;  // Its random name, given once.
  uint32_t group = 0;
};

// A request under way, and the answers that come back.
//
// Thread safety: none. Whoever destroys it before the last answer wants no more of them.
class Exchange {
 public:
  virtual ~Exchange() = default;
  // Waits for the next answer, which may take as long as a lock is held by others. 08006 when the
  // other side is gone: nobody knows then whether the request was carried out. 40001 says the same,
  // and that the group has a leader again.
  virtual Result<std::string> Next() = 0;
};

// Takes requests of compute to the storage of one group (docs/formats/storage-messages.md).
//
// Thread safety: all calls, from any thread, and many exchanges at a time: most transports keep a
// connection for each. Lifetime: longer than its exchanges.
class Transport {
 public:
  virtual ~Transport() = default;
  // After an error the request has surely not arrived.
  virtual Result<std::unique_ptr<Exchange>> Send(std::string request) = 0;
};

// Takes the answers to one request.
//
// Thread safety: none.
class AnswerSink {
 public:
  // False: nobody wants any more answers to this request.
  virtual bool Write(std::string answer, bool is_last) = 0;

 protected:
  ~AnswerSink() = default;
};

}  // namespace helios::hidb
