#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>

#include "common/base/status.h"
#include "protocol/oracle/calls.h"
#include "protocol/oracle/values.h"

namespace helios::protocol::oracle {

// The large objects for which a connection's client has locators. Each one is temporary: the client
// has made it, or it is the copy of a value and cannot be written. Beyond the bound, the oldest
// copies are dropped, since some drivers free none.
//
// Thread safety: none.
class Lobs {
 public:
  explicit Lobs(size_t bytes_max) : bytes_max_(bytes_max) {}

  // Keeps a copy, and appends the value that stands for it. `contents`: as EncodeValue gives them.
  // `sent_locator`: what came in the same bind. If the client has made that one, it is overwritten.
  Status AppendValue(const WireFormat& format, std::string contents, std::string_view sent_locator,
                     std::string* out);
  // For a bind. ORA-22922: the locator is unknown.
  Result<Value> ValueOf(std::string_view locator) const;
  // Appends all of the answer but its ending.
  Status Answer(const LobCall& call, std::string* out);

 private:
  struct Lob {
    std::string contents;
    bool is_text = false;
    bool is_open = false;

    size_t unit_bytes() const { return is_text ? 2 : 1; }
    size_t unit_count() const { return contents.size() / unit_bytes(); }
  };
  // What goes back in the fields of a call.
  struct Outputs {
    std::string locator;
    uint64_t amount = 0;
    bool flag = false;
  };

  Result<uint64_t> Add(Lob lob);
  void Free(uint64_t id);
  // Drops copies until so many more bytes fit.
  Status MakeRoom(uint64_t byte_count);
  Status Create(const LobCall& call, Outputs* outputs);
  Status Use(const LobCall& call, Outputs* outputs, std::string* out);
  Status Write(Lob& lob, uint64_t offset, std::string_view data);

  const size_t bytes_max_;
  size_t byte_count_ = 0;
  uint64_t last_id_ = 0;
  std::map<uint64_t, Lob> lobs_;
  std::set<uint64_t> copies_;
};

}  // namespace helios::protocol::oracle
