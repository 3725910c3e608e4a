#include "query/sql/stored/column_order.h"

#include <algorithm>
#include <charconv>
#include <numeric>

namespace helios::sql {

namespace {

std::vector<int16_t> LiveNumbers(const catalog::Table& table) {
  std::vector<int16_t> numbers;
  for (const catalog::Column& column : table.columns) {
    if (!column.dropped) numbers.push_back(column.number);
  }
  return numbers;
}

std::vector<int16_t> ListedNumbers(const catalog::Table& table) {
  std::vector<int16_t> numbers;
  const auto option = table.options.find(kColumnOrderOption);
  if (option == table.options.end()) return numbers;
  const char* const end = option->second.data() + option->second.size();
  for (const char* at = option->second.data(); at < end; ++at) {
    at = std::from_chars(at, end, numbers.emplace_back()).ptr;
  }
  return numbers;
}

}  // namespace

std::vector<uint32_t> ColumnOrderOf(const catalog::Table& table) {
  const std::vector<int16_t> live = LiveNumbers(table);
  const std::vector<int16_t> listed = ListedNumbers(table);
  std::vector<uint32_t> order(live.size());
  std::iota(order.begin(), order.end(), 0);
  std::ranges::stable_sort(order, {}, [&](uint32_t position) {
    return std::ranges::find(listed, live[position]) - listed.begin();
  });
  return order;
}

void MoveColumn(int16_t number, int16_t after, catalog::Table* table) {
  const std::vector<int16_t> live = LiveNumbers(*table);
  std::string list = after == 0 ? std::to_string(number) : "";
  for (const uint32_t position : ColumnOrderOf(*table)) {
    if (live[position] == number) continue;
    list += (list.empty() ? "" : " ") + std::to_string(live[position]);
    if (live[position] == after) list += " " + std::to_string(number);
  }
  table->options[kColumnOrderOption] = std::move(list);
}

}  // namespace helios::sql
