#include "query/exec/internal/join_entries.h"

#include <algorithm>

#include "common/types/numeric/scaled.h"
#include "query/exec/internal/join_table.h"
#include "query/exec/internal/value_codes.h"

namespace helios::exec {

JoinEntries::JoinEntries(const JoinTable& table)
    : table_(table), columns_(table.layout().columns.size()) {}

std::unique_ptr<const JoinEntries> JoinEntries::Make(const JoinTable& table) {
  constexpr size_t kRowsMax = 1 << 20;
  if (!table.layout().has_varlen || table.row_count() > kRowsMax) return nullptr;
  return std::unique_ptr<const JoinEntries>(new JoinEntries(table));
}

void JoinEntries::ListCodes(size_t column) const {
  Column& shown = columns_[column];
  ValueCodes values;
  bool are_few = true;
  table_.ForEachBatch([&](std::span<char* const> rows) {
    uint32_t codes[kVectorRowsMax];
    are_few = are_few && values.Find(table_.Gather(column, rows), rows.size(), codes);
    if (are_few) shown.codes.insert(shown.codes.end(), codes, codes + rows.size());
  });
  if (!are_few) return;
  shown.entries = values.ListStrings(table_.layout().columns[column].type);
  shown.entry_count = values.code_count();
  // An entry for NULL would make all readers look for NULLs.
  if (std::ranges::count(shown.codes, 0) == 0) shown.entries.Set(0, shown.entries.At<StringRef>(1));
}

void JoinEntries::ListCoefficients(size_t column) const {
  Column& shown = columns_[column];
  bool are_scaled = true;
  table_.ForEachBatch([&](std::span<char* const> rows) {
    if (!are_scaled) return;
    Vector numbers = table_.Gather(column, rows);
    are_scaled = numbers.validity().AllValid() && ScaleNumbers(rows.size(), &numbers) &&
                 (shown.coefficients.empty() || shown.scale == ScaleOf(numbers));
    if (!are_scaled) return shown.coefficients.clear();
    shown.scale = ScaleOf(numbers);
    shown.coefficients.insert(shown.coefficients.end(), numbers.Data<int64_t>(),
                              numbers.Data<int64_t>() + rows.size());
  });
}

bool JoinEntries::Show(size_t column, std::span<const char* const> rows, bool takes_scaled,
                       Vector* out) const {
  const RowLayout& layout = table_.layout();
  const bool is_numeric = layout.columns[column].type.oid == type_oid::kNumeric;
  if (layout.columns[column].physical != PhysicalType::kVarlen || (is_numeric && !takes_scaled))
    return false;
  const size_t offset = layout.tail_offset + sizeof(uint32_t);
  std::call_once(numbered_, [&] {
    uint32_t number = 0;
    table_.ForEachBatch([&](std::span<char* const> some) {
      for (char* const row : some) *reinterpret_cast<uint32_t*>(row + offset) = number++;
    });
  });
  Column& shown = columns_[column];
  std::call_once(shown.once, [&] { is_numeric ? ListCoefficients(column) : ListCodes(column); });
  const auto gather = [rows, offset](const auto* from, auto* to) {
    for (const char* const row : rows)
      *to++ = from[*reinterpret_cast<const uint32_t*>(row + offset)];
  };
  if (!shown.coefficients.empty()) {
    *out = Vector(ScaledType(shown.scale), PhysicalType::kInt64, rows.size());
    gather(shown.coefficients.data(), out->Data<int64_t>());
    return true;
  }
  if (shown.entry_count == 0) return false;
  auto codes = std::make_shared<Selection>(rows.size());
  gather(shown.codes.data(), codes->data());
  *out = Vector::OfEntries(shown.entries, shown.entry_count, std::move(codes));
  return true;
}

}  // namespace helios::exec
