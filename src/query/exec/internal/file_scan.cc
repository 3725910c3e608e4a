#include "query/exec/internal/file_scan.h"

#include <algorithm>

#include "query/exec/internal/parallel.h"

namespace helios::exec {
namespace {

struct SharedFileScan : SharedState {
  void Reset() override { scan.reset(); }

  std::unique_ptr<files::Scan> scan;  // Opened by the first copy.
};

int64_t IntegerOf(const Value& value) {
  switch (value.type().oid) {
    case type_oid::kInt2:
      return value.As<int16_t>();
    case type_oid::kInt4:
      return value.As<int32_t>();
    default:
      return value.As<int64_t>();
  }
}

// An integer as one of the column's type, which has to stay a bound: beyond the type's range it
// becomes the last number in it. Other values stay as they are.
Value AsInteger(const Value& value, SqlType column) {
  if (value.is_null() || value.type().oid == column.oid || !IsIntegerType(column.oid)) return value;
  const int64_t number = IntegerOf(value);
  if (column.oid == type_oid::kInt8) return Value::Int8(number);
  if (column.oid == type_oid::kInt4) {
    return Value::Int4(static_cast<int32_t>(std::clamp<int64_t>(number, INT32_MIN, INT32_MAX)));
  }
  const int64_t small = std::clamp<int64_t>(number, INT16_MIN, INT16_MAX);
  return Value::Fixed(SqlType{type_oid::kInt2}, static_cast<int16_t>(small));
}

class FileScan : public Operator {
 public:
  FileScan(QueryState& query, const plan::FileScanNode& node, ParallelGroup* group)
      : Operator(query, node),
        node_(node),
        shared_(group != nullptr ? group->Share<SharedFileScan>(node)
                                 : std::make_shared<SharedFileScan>()),
        is_alone_(group == nullptr) {}

  void TakeScaled() override { takes_scaled_ = true; }

 protected:
  Status DoOpen() override {
    rows_.reset();
    pending_ = Chunk();
    if (is_alone_) shared_->Reset();
    if (shared_->scan != nullptr) return Status::Ok();
    files::ScanOptions options;
    options.columns = node_.columns;
    options.format = query_.eval.text_format;
    options.memory = query_.memory();
    options.takes_scaled = takes_scaled_;
    for (const plan::FileScanNode::Hint& hint : node_.hints) {
      HELIOS_TRY(files::Range range, RangeOf(hint));
      options.ranges.push_back(std::move(range));
    }
    HELIOS_TRY(shared_->scan, node_.file->Open(options));
    return Status::Ok();
  }

  Status DoNext(Chunk* out) override {
    while (pending_.row_count() == 0) {
      HELIOS_TRY(query_.CheckCanceled());
      if (rows_ == nullptr) {
        HELIOS_TRY(rows_, shared_->scan->NextPart());
        if (rows_ == nullptr) {
          *out = Chunk();
          return Status::Ok();
        }
      }
      HELIOS_TRY(rows_->Next(&pending_));
      first_ = 0;
      if (pending_.row_count() == 0) rows_.reset();
    }
    if (first_ == 0 && pending_.row_count() <= query_.vector_rows) {
      *out = std::exchange(pending_, Chunk());
      return Status::Ok();
    }
    const size_t count = std::min(query_.vector_rows, pending_.row_count() - first_);
    *out = SliceRows(pending_, first_, count);
    first_ += count;
    if (first_ == pending_.row_count()) pending_ = Chunk();
    return Status::Ok();
  }

 private:
  // Inclusive also where the comparison is not: more rows may come than are wanted.
  Result<files::Range> RangeOf(const plan::FileScanNode::Hint& hint) {
    using Comparison = plan::FileScanNode::Hint::Comparison;
    HELIOS_TRY(Value value, expr::EvaluateConstant(*hint.value, query_.eval));
    value = AsInteger(value, node_.definition.columns[hint.column].type);
    files::Range range{.column = hint.column};
    const bool is_upper =
        hint.comparison == Comparison::kLess || hint.comparison == Comparison::kLessEqual;
    if (!is_upper) range.lower = value;
    if (is_upper || hint.comparison == Comparison::kEqual) range.upper = value;
    return range;
  }

  const plan::FileScanNode& node_;
  const std::shared_ptr<SharedFileScan> shared_;  // With the copies of this operator.
  const bool is_alone_;
  std::unique_ptr<files::Rows> rows_;  // Of the part that is being read; null: none is.
  Chunk pending_;
  size_t first_ = 0;
  bool takes_scaled_ = false;
};

}  // namespace

OperatorPtr MakeFileScan(QueryState& query, const plan::FileScanNode& node, ParallelGroup* group) {
  return std::make_unique<FileScan>(query, node, group);
}

}  // namespace helios::exec
