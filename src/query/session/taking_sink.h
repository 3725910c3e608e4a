// For whoever runs statements on top of a session, and needs their rows itself.
#pragma once

#include <functional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/types/value.h"
#include "query/session/result.h"

namespace helios::compute {

// Takes the result of one statement, and drops what `take` does not get.
//
// Thread safety: none.
class TakingSink : public ResultSink {
 public:
  using Take = std::function<Status(const Chunk&)>;
  explicit TakingSink(Take take = nullptr) : take_(std::move(take)) {}

  const StatementFacts& facts() const { return facts_; }

  Status OnFields(std::span<const FieldDescription>) override { return Status::Ok(); }
  Status OnRows(const Chunk& rows) override { return take_ ? take_(rows) : Status::Ok(); }
  Status OnComplete(const StatementFacts& facts) override {
    facts_ = facts;
    return Status::Ok();
  }
  Status OnEmptyQuery() override { return Status::Ok(); }
  Status OnNotice(const Notice&) override { return Status::Ok(); }
  Status OnCopyIn(const CopyFormat&) override { return NoCopy(); }
  Result<bool> ReadCopyData(std::string*) override { return NoCopy(); }
  Status OnCopyOut(const CopyFormat&) override { return NoCopy(); }
  Status OnCopyData(std::string_view) override { return NoCopy(); }
  Status OnCopyOutDone() override { return NoCopy(); }

 private:
  static Status NoCopy() {
    return Error(ErrorCode::kFeatureNotSupported).Message("COPY is not supported in this dialect");
  }

  const Take take_;
  StatementFacts facts_;
};

// What rows may take that a session keeps outside the engine.
inline constexpr size_t kKeptRowBytesMax = size_t{64} << 20;

inline std::vector<Value> RowAt(const Chunk& rows, size_t index) {
  std::vector<Value> row;
  row.reserve(rows.column_count());
  for (const Vector& column : rows.columns()) row.push_back(Value::FromVector(column, index));
  return row;
}

inline size_t BytesOfRow(std::span<const Value> row) {
  size_t bytes = 0;
  for (const Value& value : row) {
    const bool has_bytes = !value.is_null() && value.physical() == PhysicalType::kVarlen;
    bytes += sizeof(Value) + (has_bytes ? value.bytes().size() : 0);
  }
  return bytes;
}

// Appends the rows that it gets. 54000 when they take more than kKeptRowBytesMax.
inline TakingSink::Take Collect(std::vector<std::vector<Value>>* rows) {
  return [rows, bytes = size_t{0}](const Chunk& chunk) mutable -> Status {
    for (size_t i = 0; i < chunk.row_count(); ++i) {
      bytes += BytesOfRow(rows->emplace_back(RowAt(chunk, i)));
      if (bytes > kKeptRowBytesMax) {
        return Error(ErrorCode::kProgramLimitExceeded)
            .Message("the rows of a cursor or an assignment may take at most {} bytes",
                     kKeptRowBytesMax);
      }
    }
    return Status::Ok();
  };
}

}  // namespace helios::compute
