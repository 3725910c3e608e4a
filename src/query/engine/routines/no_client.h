#pragma once

#include <string_view>

#include "query/session/session.h"

namespace helios::compute {

// Stands where a statement in a routine would talk to a client: COPY cannot. Notices take another
// way.
class NoClient : public ResultSink {
 public:
  // `place` is named in errors: "a function".
  explicit NoClient(std::string_view place) : place_(place) {}

  Status OnFields(std::span<const FieldDescription>) override { return Status::Ok(); }
  Status OnRows(const Chunk&) override { return Status::Ok(); }
  Status OnComplete(const StatementFacts&) override { return Status::Ok(); }
  Status OnEmptyQuery() override { return Status::Ok(); }
  Status OnNotice(const Notice&) override { return Status::Ok(); }
  Status OnCopyIn(const CopyFormat&) override { return Refuse(); }
  Result<bool> ReadCopyData(std::string*) override { return Refuse(); }
  Status OnCopyOut(const CopyFormat&) override { return Refuse(); }
  Status OnCopyData(std::string_view) override { return Refuse(); }
  Status OnCopyOutDone() override { return Refuse(); }

 private:
  Status Refuse() const {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("cannot COPY to/from client in {}", place_);
  }
  const std::string_view place_;
};

}  // namespace helios::compute
