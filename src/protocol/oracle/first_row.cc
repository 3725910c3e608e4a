#include "protocol/oracle/first_row.h"

#include <algorithm>
#include <memory>
#include <utility>

#include "common/types/datetime/datetime.h"

namespace helios::protocol::oracle {
namespace {

class PeekedCursor final : public helios::oracle::Cursor {
 public:
  // `first_row` empty: there is none.
  PeekedCursor(helios::oracle::CursorPtr rest, std::vector<Value> first_row, bool has_more)
      : rest_(std::move(rest)), first_row_(std::move(first_row)), has_more_(has_more) {}

  const std::vector<helios::oracle::Column>& columns() const override { return rest_->columns(); }

  Result<bool> Fetch(size_t row_count_max, const Take& take) override {
    if (!first_row_.empty()) {
      const std::vector<Value> values = std::exchange(first_row_, {});
      Chunk row;
      for (const Value& value : values) row.AddColumn(value.ToConstant());
      row.SetRowCount(1);
      HELIOS_TRY(take(row));
      --row_count_max;
    }
    if (!has_more_ || row_count_max == 0) return has_more_;
    return rest_->Fetch(row_count_max, take);
  }

 private:
  const helios::oracle::CursorPtr rest_;
  std::vector<Value> first_row_;
  const bool has_more_;
};

bool IsOfDays(const WireColumn& column) { return column.format.type == WireType::kDayToSecond; }

}  // namespace

Result<std::vector<WireColumn>> DescribeByFirstRow(helios::oracle::CursorPtr* rows) {
  std::vector<WireColumn> columns = DescribeColumns((*rows)->columns());
  if (std::ranges::none_of(columns, IsOfDays)) return columns;
  std::vector<Value> first_row;
  const auto keep = [&first_row](const Chunk& chunk) {
    for (size_t i = 0; chunk.row_count() > 0 && i < chunk.column_count(); ++i) {
      first_row.push_back(Value::FromVector(chunk.column(i), 0));
    }
    return Status::Ok();
  };
  HELIOS_TRY(const bool has_more, (*rows)->Fetch(1, keep));
  for (size_t i = 0; i < std::min(first_row.size(), columns.size()); ++i) {
    if (IsOfDays(columns[i]) && !first_row[i].is_null() &&
        first_row[i].As<Interval>().months != 0) {
      columns[i].format = {WireType::kYearToMonth, 5};
      columns[i].scale = 0;
    }
  }
  *rows = std::make_shared<PeekedCursor>(std::move(*rows), std::move(first_row), has_more);
  return columns;
}

}  // namespace helios::protocol::oracle
