// Functions of information_schema that tell a column's type in the standard's terms. Tools call
// them beside the views.

#include <cstring>

#include "common/expr/kernel/families.h"
#include "common/expr/kernel/kernel.h"
#include "common/types/record.h"

namespace helios::expr {
namespace {

// Positions of columns in rows of pg_attribute and pg_type.
constexpr size_t kAttributeType = 2, kAttributeTypmod = 8, kAttributeFieldCountOf15 = 26;
constexpr size_t kTypeKind = 6, kTypeBase = 25, kTypeTypmod = 26;

int32_t IntegerOf(const RecordReader& row, size_t position) {
  int32_t value = 0;
  if (position < row.field_count() && row.field(position).bytes.size() >= sizeof(value)) {
    std::memcpy(&value, row.field(position).bytes.data(), sizeof(value));
  }
  return value;
}

// What the attribute has, or for a domain what the type below it has.
int32_t BelowDomain(std::string_view attribute, std::string_view type, size_t of_attribute,
                    size_t of_type) {
  const RecordReader type_row(type);
  const bool is_domain =
      kTypeKind < type_row.field_count() && type_row.field(kTypeKind).bytes == "d";
  return is_domain ? IntegerOf(type_row, of_type)
                   : IntegerOf(RecordReader(attribute), of_attribute);
}

uint32_t TrueType(std::string_view attribute, std::string_view type) {
  return static_cast<uint32_t>(BelowDomain(attribute, type, kAttributeType, kTypeBase));
}
int32_t TrueTypmod(std::string_view attribute, std::string_view type) {
  // Version 18 lacks attcacheoff, which stands before it.
  const bool is_of_15 = RecordReader(attribute).field_count() == kAttributeFieldCountOf15;
  return BelowDomain(attribute, type, kAttributeTypmod - (is_of_15 ? 0 : 1), kTypeTypmod);
}

std::optional<int32_t> CharMaxLength(uint32_t type, int32_t typmod) {
  if (typmod == -1) return std::nullopt;
  if (type == type_oid::kBpchar || type == type_oid::kVarchar) return typmod - 4;
  if (type == type_oid::kBit || type == type_oid::kVarbit) return typmod;
  return std::nullopt;
}

constexpr KernelEntry kKernels[] = {
    {"_pg_truetypid", Map<TrueType>},
    {"_pg_truetypmod", Map<TrueTypmod>},
    {"_pg_char_max_length", Map<CharMaxLength>},
};

}  // namespace

std::span<const KernelEntry> StandardTypeKernels() { return kKernels; }

}  // namespace helios::expr
