#include "storage_api/local_transport.h"

#include <deque>
#include <string>
#include <utility>

#include "storage_api/remote_storage.h"

namespace helios::hidb {
namespace {

class WrittenAnswers final : public Exchange, public AnswerSink {
 public:
  bool Write(std::string answer, bool /*is_last*/) override {
    answers_.push_back(std::move(answer));
    return true;
  }

  Result<std::string> Next() override {
    if (answers_.empty()) {
      return Error(ErrorCode::kConnectionFailure).Message("storage has no more to answer");
    }
    std::string answer = std::move(answers_.front());
    answers_.pop_front();
    return answer;
  }

 private:
  std::deque<std::string> answers_;
};

}  // namespace

Result<std::unique_ptr<Exchange>> LocalTransport::Send(std::string request) {
  auto answers = std::make_unique<WrittenAnswers>();
  peer_->Serve(request, *answers);
  return answers;
}

Result<std::unique_ptr<StorageService>> StorageThroughBytes(StorageService& storage,
                                                            MemoryTracker* memory, uint32_t group) {
  const GroupName name{.cluster = "local", .group = group};
  StorageHost host(storage, {.name = name, .term = storage.Replication().term, .memory = memory});
  HELIOS_TRY(
      std::unique_ptr<RemoteStorage> remote,
      RemoteStorage::Open(std::make_unique<LocalTransport>(host.Admit()),
                          {.name = name, .varies_forms = true, .run_beside = &RunNothingBeside}));
  return std::unique_ptr<StorageService>(std::move(remote));
}

}  // namespace helios::hidb
