#include "query/exec/internal/point_row.h"

#include "query/exec/internal/scan.h"
#include "query/exec/kept_run.h"

namespace helios::exec {

PointValue::PointValue(const expr::Expr& expression, expr::EvalContext& context)
    : expression_(expression), context_(context) {
  if (expression.kind != expr::ExprKind::kConstant &&
      expression.kind != expr::ExprKind::kParameter) {
    evaluator_.emplace(expression, context);
  }
}

const Value* PointValue::Known() const {
  if (expression_.kind == expr::ExprKind::kConstant) {
    return &expr::As<expr::ConstantExpr>(expression_).value;
  }
  if (expression_.kind == expr::ExprKind::kParameter) {
    const uint32_t slot = expr::As<expr::ParameterExpr>(expression_).slot;
    if (slot < context_.parameters.size()) return &context_.parameters[slot];
  }
  return nullptr;
}

Status PointValue::Evaluate(Vector* out) {
  // A parameter without a value: the evaluator has the error for it.
  if (!evaluator_.has_value()) evaluator_.emplace(expression_, context_);
  return evaluator_->Evaluate(OneRow(), out);
}

Result<bool> PointValue::AppendTo(const KeyColumn& column, std::string* key) {
  if (const Value* const known = Known(); known != nullptr) {
    if (known->is_null()) return false;
    HELIOS_TRY(AppendKey(column, *known, key));
    return true;
  }
  Vector value;
  HELIOS_TRY(Evaluate(&value));
  if (value.IsNull(0)) return false;
  HELIOS_TRY(AppendKey(column, value, 0, key));
  return true;
}

Status PointValue::Store(Vector* out) {
  if (const Value* const known = Known(); known != nullptr) {
    known->Store(out, 0);
    return Status::Ok();
  }
  Vector value;
  HELIOS_TRY(Evaluate(&value));
  out->CopyFrom(0, value, 0);
  return Status::Ok();
}

PointRow::PointRow(const plan::ScanNode& scan, expr::EvalContext& context) : scan_(scan) {
  const hidb::TableLayout& layout = *scan.layout;
  const std::vector<expr::ExprPtr>& values = scan.bounds[0].equal;
  key_columns_.reserve(values.size());
  key_values_.reserve(values.size());
  for (size_t i = 0; i < values.size(); ++i) {
    const hidb::ColumnLayout& column = layout.columns[layout.key_columns[i]];
    key_columns_.emplace_back(column.type, column.physical, SortOrder{});
    key_values_.emplace_back(*values[i], context);
  }
  if (scan.filter != nullptr) filter_.emplace(*scan.filter, context);
  request_.table = scan.layout;
  request_.row_keys.resize(1);
  request_.columns = scan.columns;
  request_.unread_columns = scan.unread_columns;
}

Result<bool> PointRow::EncodeKey(std::string* key) {
  key->clear();
  for (size_t i = 0; i < key_values_.size(); ++i) {
    HELIOS_TRY(const bool is_possible, key_values_[i].AppendTo(key_columns_[i], key));
    if (!is_possible) return false;
  }
  return true;
}

Status PointRow::Ask(const std::string& key, const hidb::ReadView& view) {
  HELIOS_TRY(RequirePopulated(scan_));
  request_.row_keys[0] = key;
  request_.view = view;
  return Status::Ok();
}

Status PointRow::Fetch(hidb::StorageService& storage, const std::string& key,
                       const hidb::ReadView& view, Chunk* out) {
  HELIOS_TRY(Ask(key, view));
  *out = Chunk();
  HELIOS_TRY(storage.Get(request_, out, &found_.found));
  return Show(out);
}

Status PointRow::LockAndFetch(RowLocker& locker, const RowLocker::Options& options,
                              const std::string& key, const hidb::ReadView& view, Chunk* out,
                              hidb::RowLockOutcome* outcome) {
  HELIOS_TRY(Ask(key, view));
  HELIOS_TRY(locker.LockAndGet(request_, options, &found_));
  *outcome = found_.outcomes[0];
  *out = std::move(found_.rows);
  return Show(out);
}

Status PointRow::Show(Chunk* out) {
  if (!was_found()) {
    *out = Chunk();
    return Status::Ok();
  }
  out->SetRowCount(1);
  if (scan_.with_row_key) {
    Vector column({type_oid::kBytea}, PhysicalType::kVarlen, 1);
    column.SetString(0, request_.row_keys[0]);
    out->AddColumn(std::move(column));
  }
  if (!filter_.has_value()) return Status::Ok();
  Selection passed;
  HELIOS_TRY(filter_->Select(*out, &passed));
  if (passed.empty()) *out = Chunk();
  return Status::Ok();
}

void PointRow::Forget() {
  for (PointValue& value : key_values_) value.Forget();
  if (filter_.has_value()) filter_->Forget();
  std::string& key = request_.row_keys[0];
  if (key.capacity() > KeptRun::kTextBytesMax) key = std::string();
  request_.view = {};
}

}  // namespace helios::exec
