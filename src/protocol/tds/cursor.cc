#include "protocol/tds/cursor.h"

#include <algorithm>

namespace helios::protocol::tds {

void Cursor::AddRow(std::string_view token) {
  rows_.append(token);
  row_ends_.push_back(rows_.size());
}

Result<std::string_view> Cursor::Fetch(FetchWay way, int64_t row, int64_t wanted_count) {
  const int64_t behind = row_count() + 1;
  int64_t first = first_;
  int64_t count = std::max<int64_t>(wanted_count, 0);
  switch (way) {
    case FetchWay::kFirst:
      first = count == 0 ? 0 : 1;
      break;
    case FetchWay::kNext:
      first = first_ == 0 ? 1 : first_ + window_count_;
      break;
    case FetchWay::kPreviousOnly:
      count = std::clamp<int64_t>(first_ - 1, 0, count);
      [[fallthrough]];
    case FetchWay::kPrevious:
      first = first_ <= 1 ? 0 : std::max<int64_t>(first_ - count, 1);
      break;
    case FetchWay::kLast:
      first = std::max<int64_t>(behind - count, 1);
      break;
    case FetchWay::kAbsolute:
      first = row < 0 ? behind + row : row;
      break;
    case FetchWay::kRelative:
      first = first_ + row;
      break;
    case FetchWay::kRefresh:
      count = window_count_;
      break;
    default:
      return Error(ErrorCode::kInvalidParameterValue)
          .Message("the fetch type {} is not supported", static_cast<int32_t>(way));
  }
  first_ = std::clamp<int64_t>(first, 0, behind);
  window_count_ = first_ == 0 ? 0 : std::min(count, behind - first_);
  if (window_count_ == 0) return std::string_view();
  const size_t begin = first_ == 1 ? 0 : row_ends_[first_ - 2];
  return std::string_view(rows_).substr(begin, row_ends_[first_ + window_count_ - 2] - begin);
}

}  // namespace helios::protocol::tds
