#pragma once

#include <charconv>
#include <memory>
#include <string>
#include <string_view>

#include "common/expr/evaluator.h"
#include "common/expr/kernel/kernel.h"
#include "common/types/array.h"

namespace helios::expr {

// Rows that the session gives as one text[] of their columns. An empty text is NULL.
class SessionRows : public TableFunctionState {
 public:
  explicit SessionRows(std::string_view columns) : bytes_(columns), columns_(bytes_) {}
  Status Next(Chunk* out) override {
    size_t count = 0;
    for (; count < kVectorRowsMax && next_ < columns_.size(); ++count) {
      for (size_t i = 0; i < out->column_count() && next_ < columns_.size(); ++i) {
        Store(columns_.Bytes(next_++), &out->column(i), count);
      }
    }
    out->SetRowCount(count);
    return Status::Ok();
  }

 private:
  static void Store(std::string_view text, Vector* out, size_t row) {
    if (text.empty()) return out->SetNull(row);
    int64_t number = 0;
    if (out->physical() != PhysicalType::kVarlen) {
      std::from_chars(text.data(), text.data() + text.size(), number);
    }
    switch (out->physical()) {
      case PhysicalType::kBool:
        return out->Set<uint8_t>(row, number != 0 ? 1 : 0);
      case PhysicalType::kInt32:
        return out->Set<int32_t>(row, static_cast<int32_t>(number));
      case PhysicalType::kInt64:
        return out->Set<int64_t>(row, number);
      default:
        return out->SetString(row, text);
    }
  }

  const std::string bytes_;
  const ArrayReader columns_;
  uint32_t next_ = 0;
};

// Starts a set-returning function that the session answers, by its name there.
template <const std::string_view& kName>
Result<std::unique_ptr<TableFunctionState>> StartSessionRows(
    EvalContext& context, std::span<const Vector* const> arguments, size_t row,
    std::span<const SqlType>) {
  if (context.session == nullptr) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("function {} cannot be used in this place", kName);
  }
  Vector rows({type_oid::kTextArray});
  HELIOS_TRY(context.session->Call(kName, arguments, row, &rows, 0));
  return std::make_unique<SessionRows>(rows.View(0));
}

}  // namespace helios::expr
