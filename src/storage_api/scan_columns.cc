#include "storage_api/scan_columns.h"

#include <utility>

namespace helios::hidb {
namespace {

TypeForm FormOf(const StepExpr& expression) { return {expression->type, expression->physical}; }

std::vector<TypeForm> ColumnsBehind(const JoinStep& join, std::vector<TypeForm> left) {
  switch (join.type) {
    case JoinStep::Type::kSemi:
    case JoinStep::Type::kAnti:
      return left;
    case JoinStep::Type::kMark:
      left.push_back({{type_oid::kBool}, PhysicalType::kBool});
      return left;
    case JoinStep::Type::kRightSemi:
    case JoinStep::Type::kRightAnti:
      return OutputOf(*join.right);
    default: {
      const std::vector<TypeForm> right = OutputOf(*join.right);
      left.insert(left.end(), right.begin(), right.end());
      return left;
    }
  }
}

}  // namespace

std::vector<TypeForm> ColumnsOf(const ScanRequest& request) {
  std::vector<TypeForm> columns;
  for (const uint32_t position : request.columns) {
    if (position == kWriterColumn) {
      columns.push_back({{type_oid::kXid}, PhysicalTypeOf(type_oid::kXid)});
      continue;
    }
    const ColumnLayout& column = request.table->columns[position];
    columns.push_back({column.type, column.physical});
  }
  if (request.with_row_key) columns.push_back({{type_oid::kBytea}, PhysicalType::kVarlen});
  if (request.with_version) columns.push_back({{type_oid::kInt8}, PhysicalType::kInt64});
  if (request.with_order_key) columns.push_back({{type_oid::kBytea}, PhysicalType::kVarlen});
  return columns;
}

std::vector<TypeForm> ColumnsBehind(const ScanStep& step, std::vector<TypeForm> input) {
  std::vector<TypeForm> columns;
  if (const auto* join = std::get_if<JoinStep>(&step)) {
    return ColumnsBehind(*join, std::move(input));
  }
  if (const auto* rows = std::get_if<RowsStep>(&step)) return rows->columns;
  if (const auto* fetch = std::get_if<FetchStep>(&step)) return fetch->columns;
  if (const auto* project = std::get_if<ProjectStep>(&step)) {
    for (const StepExpr& expression : project->expressions) columns.push_back(FormOf(expression));
    return columns;
  }
  const auto* const aggregate = std::get_if<AggregateStep>(&step);
  if (aggregate == nullptr) return input;
  for (const StepExpr& group : aggregate->groups) columns.push_back(FormOf(group));
  for (const AggregateStep::Call& call : aggregate->calls) {
    columns.push_back({call.type, call.physical});
  }
  columns.resize(columns.size() + aggregate->grouping_calls.size(),
                 {{type_oid::kInt4}, PhysicalType::kInt32});
  return columns;
}

std::vector<TypeForm> OutputOf(const ScanRequest& request) {
  std::vector<TypeForm> columns = ColumnsOf(request);
  if (request.steps == nullptr) return columns;
  for (const ScanStep& step : request.steps->list) {
    columns = ColumnsBehind(step, std::move(columns));
  }
  return columns;
}

}  // namespace helios::hidb
