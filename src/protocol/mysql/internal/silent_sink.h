#pragma once

#include "query/session/session.h"

namespace helios::protocol::mysql {

// For statements of our own, whose results nobody sees.
class SilentSink final : public compute::ResultSink {
 public:
  Status OnFields(std::span<const compute::FieldDescription>) override { return Status::Ok(); }
  Status OnRows(const Chunk&) override { return Status::Ok(); }
  Status OnComplete(const compute::StatementFacts&) override { return Status::Ok(); }
  Status OnEmptyQuery() override { return Status::Ok(); }
  Status OnNotice(const compute::Notice&) override { return Status::Ok(); }
  Status OnCopyIn(const compute::CopyFormat&) override { return NoCopy(); }
  Result<bool> ReadCopyData(std::string*) override { return NoCopy(); }
  Status OnCopyOut(const compute::CopyFormat&) override { return NoCopy(); }
  Status OnCopyData(std::string_view) override { return NoCopy(); }
  Status OnCopyOutDone() override { return NoCopy(); }

 private:
  static Status NoCopy() { return Error(ErrorCode::kInternal).Message("unexpected COPY"); }
};

}  // namespace helios::protocol::mysql
