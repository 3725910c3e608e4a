// Any bytes as a request to storage: they are answered.

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "common/base/check.h"
#include "envelope.pb.h"
#include "storage_api/internal/fake_storage.h"
#include "storage_api/internal/protocol.h"
#include "storage_api/storage_host.h"

namespace {

class Answers final : public helios::hidb::AnswerSink {
 public:
  bool Write(std::string answer, bool is_last) override {
    HELIOS_CHECK(!has_last_);
    has_last_ = is_last;
    HELIOS_CHECK(!answer.empty());
    return true;
  }
  bool has_last() const { return has_last_; }

 private:
  bool has_last_ = false;
};

}  // namespace

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace helios;  // NOLINT: a fuzzer of one function.
  MemoryTracker memory("fuzzer", size_t{64} << 20);
  hidb::FakeStorage storage;
  storage.chunk_count_max = 3;
  hidb::StorageHost host(storage, {.name = {}, .term = 0, .memory = &memory});
  const std::unique_ptr<hidb::StoragePeer> peer = host.Admit();
  // A transaction that the bytes may name: the first one has the number 30.
  hidb::messages::Request begin;
  begin.set_version(hidb::kProtocolVersionMax);
  begin.set_number(1);
  begin.mutable_begin();
  Answers begun;
  peer->Serve(begin.SerializeAsString(), begun);
  Answers answers;
  peer->Serve(std::string_view(reinterpret_cast<const char*>(data), size), answers);
  HELIOS_CHECK(answers.has_last());
  return 0;
}
