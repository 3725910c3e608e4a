#include "cdc/publisher/internal/row_filter.h"

#include <utility>

#include "query/sql/parser/parser.h"
#include "query/sql/planner.h"

namespace helios::publisher {

RowFilter::RowFilter(const TextFormat& format)
    : snapshot_(catalog::EmptySnapshot()), lookup_(snapshot_, {}) {
  context_.text_format = format;
  context_.text_format.lookup = &lookup_;
}

Result<std::unique_ptr<RowFilter>> RowFilter::Make(const std::string& sql,
                                                   const compute::ChangedTable& table,
                                                   const TextFormat& format) {
  auto filter = std::make_unique<RowFilter>(format);
  std::vector<sql::TableColumn> columns;
  for (const compute::ChangedColumn& column : table.columns) {
    // The condition cannot name a column of a user's type, so any other type may stand for that.
    const SqlType type =
        FindType(column.type.oid) != nullptr ? column.type : SqlType{type_oid::kText};
    columns.push_back({column.name, type});
    filter->input_.AddColumn(Value::Null(type).ToConstant());
  }
  filter->input_.SetRowCount(1);
  sql::PlannerContext planner;
  planner.snapshot = filter->snapshot_;
  planner.lookup = &filter->lookup_;
  planner.format = &filter->context_.text_format;
  HELIOS_TRY(const sql::ast::ExprPtr tree, sql::ParseExpression(sql));
  HELIOS_TRY(sql::BoundTableExpression bound,
             sql::BindTableExpression(*tree, table.name, columns,
                                      sql::ExpressionPurpose::kRowFilter, {}, "", planner));
  filter->condition_ = std::move(bound.expr);
  filter->read_columns_ = std::move(bound.columns);
  filter->evaluator_ = std::make_unique<expr::Evaluator>(*filter->condition_, filter->context_);
  return filter;
}

Result<bool> RowFilter::Holds(std::span<const Value* const> row) {
  for (const uint32_t position : read_columns_) {
    const Value& value = *row[position];
    Vector& column = input_.column(position);
    column = value.is_null() ? Value::Null(column.type()).ToConstant() : value.ToConstant();
  }
  Vector result;
  HELIOS_TRY(evaluator_->Evaluate(input_, &result));
  return !result.IsNull(0) && result.At<uint8_t>(0) != 0;
}

}  // namespace helios::publisher
