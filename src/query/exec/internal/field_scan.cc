#include "query/exec/internal/field_scan.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "common/expr/jsonb_fields.h"
#include "query/exec/internal/expressions.h"
#include "query/exec/internal/parallel.h"
#include "query/exec/internal/scan.h"
#include "storage_api/partial_work.h"

namespace helios::exec {
namespace {

// Adds the fields to the chunks for which storage has not.
class FieldScan : public UnaryOperator {
 public:
  FieldScan(QueryState& query, const plan::Node& scan, OperatorPtr child,
            const std::vector<expr::FieldRead>& fields)
      : UnaryOperator(query, scan, std::move(child)) {
    Hide();
    for (const expr::FieldRead& field : fields) fields_.Add(*field.whole, query.eval);
  }
  void TakeScaled() override { child_->TakeScaled(); }

 protected:
  Status DoOpen() override { return child_->Open(); }
  Status DoNext(Chunk* out) override {
    HELIOS_TRY(child_->Next(out));
    if (out->row_count() == 0 || out->column_count() > node_.types.size()) return Status::Ok();
    Chunk fields;
    HELIOS_TRY(fields_.Evaluate(*out, &fields));
    for (Vector& field : fields.columns()) out->AddColumn(std::move(field));
    return Status::Ok();
  }

 private:
  Expressions fields_;
};

}  // namespace

std::vector<expr::ExprPtr> ReadFieldsInScan(QueryState& query,
                                            const std::vector<expr::ExprPtr>& expressions,
                                            expr::EachRow each_row, OperatorPtr* input) {
  hidb::PartialWork* const work = FindPartialWork(**input);
  if (work == nullptr) return {};
  const auto& scan = static_cast<const plan::ScanNode&>((*input)->node());
  // Rows of several groups are joined into chunks on their way, and ordered scans may filter here.
  if (scan.layout->shards != nullptr || scan.given != nullptr || scan.index != nullptr ||
      scan.with_row_key || scan.ordered || ScannedRows(query, scan) < kVectorRowsMax) {
    return {};
  }
  const auto width = static_cast<uint32_t>(scan.types.size());
  std::vector<expr::ExprPtr> rewritten;
  std::vector<bool> is_used(width, false);
  for (const expr::ExprPtr& expression : expressions) {
    expr::ListFieldReads(rewritten.emplace_back(expression->Clone()), each_row, width,
                         &work->fields);
    expr::Walk(*rewritten.back(), [&](const expr::Expr& part) {
      const bool is_column = part.kind == expr::ExprKind::kColumn;
      if (is_column && expr::As<expr::ColumnExpr>(part).index < width) {
        is_used[expr::As<expr::ColumnExpr>(part).index] = true;
      }
      return true;
    });
  }
  for (uint32_t column = 0; column < width; ++column) {
    if (!is_used[column]) work->unused_columns.push_back(column);
  }
  if (work->fields.empty()) return {};
  *input = std::make_unique<FieldScan>(query, scan, std::move(*input), work->fields);
  return rewritten;
}

}  // namespace helios::exec
