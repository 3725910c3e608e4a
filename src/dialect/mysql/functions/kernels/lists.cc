// MySQL's functions that join, or choose from, any number of arguments.

#include "dialect/mysql/functions/kernels/families.h"

namespace helios::expr {
namespace {

std::string ConcatAll(const ArgumentRow& row) {
  std::string out;
  for (size_t i = 0; i < row.size(); ++i) out += row.Text(i);
  return out;
}

// Of the arguments behind the first, those that are wanted and not NULL.
template <typename IsWanted>
std::string JoinSome(const ArgumentRow& row, std::string_view separator,
                     const IsWanted& is_wanted) {
  std::string out;
  bool is_first = true;
  for (size_t i = 1; i < row.size(); ++i) {
    if (row.IsNull(i) || !is_wanted(i - 1)) continue;
    if (!std::exchange(is_first, false)) out += separator;
    out += row.Text(i);
  }
  return out;
}

std::optional<std::string> ConcatWith(const ArgumentRow& row) {
  if (row.IsNull(0)) return std::nullopt;
  return JoinSome(row, row.Text(0), [](size_t) { return true; });
}

std::optional<std::string> MakeSet(const ArgumentRow& row) {
  if (row.IsNull(0)) return std::nullopt;
  const auto bits = row.At<uint64_t>(0);
  return JoinSome(row, ",", [bits](size_t bit) { return bit < 64 && (bits >> bit & 1) != 0; });
}

// EXPORT_SET(bits, on, off[, separator, count]), from the lowest bit on.
std::string ExportSet(const ArgumentRow& row) {
  const auto count = std::min<uint64_t>(static_cast<uint64_t>(row.NumberOr(4, 64)), 64);
  std::string out;
  for (uint64_t bit = 0; bit < count; ++bit) {
    if (bit > 0) out += row.TextOr(3, ",");
    out += row.Text((row.At<uint64_t>(0) >> bit & 1) != 0 ? 1 : 2);
  }
  return out;
}

std::optional<std::string_view> Elt(const ArgumentRow& row) {
  if (row.IsNull(0)) return std::nullopt;
  const auto index = row.At<uint64_t>(0);
  if (index < 1 || index >= row.size() || row.IsNull(index)) return std::nullopt;
  return row.Text(index);
}

// CHAR(77, 256): the bytes of each number, without zeros before them.
std::string BytesOfCodes(const ArgumentRow& row) {
  std::string bytes;
  for (size_t i = 0; i < row.size(); ++i) {
    if (row.IsNull(i)) continue;
    const auto code = static_cast<uint32_t>(row.At<int64_t>(i));
    for (int shift = 24; shift >= 0; shift -= 8) {
      if (shift == 0 || code >> shift != 0) bytes += static_cast<char>(code >> shift);
    }
  }
  return bytes;
}

// INTERVAL(n, a, b): how many of the others come before the first that is greater than n.
int64_t PlaceAmong(const ArgumentRow& row) {
  if (row.IsNull(0)) return -1;
  size_t i = 1;
  while (i < row.size() && (row.IsNull(i) || row.At<double>(i) <= row.At<double>(0))) ++i;
  return static_cast<int64_t>(i) - 1;
}

constexpr KernelEntry kEntries[] = {
    {"mysql_concat", MapRow<ConcatAll>},
    {"mysql_concat_ws", MapRow<ConcatWith>},
    {"mysql_make_set", MapRow<MakeSet>},
    {"mysql_export_set", MapRow<ExportSet>},
    {"mysql_elt", MapRow<Elt>},
    {"mysql_char", MapRow<BytesOfCodes>},
    {"mysql_interval", MapRow<PlaceAmong>},
};

}  // namespace

std::span<const KernelEntry> MySqlListKernels() { return kEntries; }

}  // namespace helios::expr
