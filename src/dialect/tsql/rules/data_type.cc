#include "dialect/tsql/rules/data_type.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

#include "common/types/numeric/numeric.h"

namespace helios::sql::dialect::tsql {

namespace {

namespace t = type_oid;

// What the engine adds to the length in the modifier of a text.
constexpr int32_t kLengthOffset = 4;
constexpr int kStoredDigitsMax = 6, kDigitsMax = 7, kPrecisionMax = 38, kNationalLengthMax = 4000;

struct KindRow {
  std::string_view name;
  Oid stored;
};
// In the order of TypeKind.
constexpr KindRow kKindRows[] = {
    {"bit", t::kBool},
    {"tinyint", t::kInt2},
    {"smallint", t::kInt2},
    {"int", t::kInt4},
    {"bigint", t::kInt8},
    {"decimal", t::kNumeric},
    {"smallmoney", t::kNumeric},
    {"money", t::kNumeric},
    {"real", t::kFloat4},
    {"float", t::kFloat8},
    {"date", t::kDate},
    {"time", t::kTime},
    {"smalldatetime", t::kTimestamp},
    {"datetime", t::kTimestamp},
    {"datetime2", t::kTimestamp},
    {"datetimeoffset", t::kTimestamptz},
    {"char", t::kBpchar},
    {"varchar", t::kVarchar},
    {"nchar", t::kBpchar},
    {"nvarchar", t::kVarchar},
    {"binary", t::kBytea},
    {"varbinary", t::kBytea},
    {"uniqueidentifier", t::kUuid},
};

bool HasLength(TypeKind kind) { return kind >= TypeKind::kChar && kind <= TypeKind::kVarBinary; }
bool HasSeconds(TypeKind kind) {
  return kind == TypeKind::kTime || kind == TypeKind::kDateTime2 ||
         kind == TypeKind::kDateTimeOffset;
}

// The kind that stands for a type of the engine where nothing else is declared.
TypeKind UsualKind(Oid stored) {
  using enum TypeKind;
  for (const TypeKind kind : {kBit, kSmallInt, kInt, kBigInt, kDecimal, kReal, kFloat, kDate, kTime,
                              kDateTime2, kDateTimeOffset, kNChar, kVarBinary, kUniqueIdentifier}) {
    if (kKindRows[static_cast<size_t>(kind)].stored == stored) return kind;
  }
  return kNVarChar;
}

}  // namespace

SqlType StoredType(const DataType& type) {
  const Oid oid = kKindRows[static_cast<size_t>(type.kind)].stored;
  const auto digits = [oid](int precision, int scale) {
    const Result<int32_t> typmod = NumericTypmod(precision, scale);
    return SqlType{oid, typmod.ok() ? *typmod : -1};
  };
  if (type.kind == TypeKind::kDecimal) return digits(type.precision, type.scale);
  if (type.kind == TypeKind::kSmallMoney) return digits(10, 4);
  if (type.kind == TypeKind::kMoney) return digits(19, 4);
  if (type.kind == TypeKind::kSmallDateTime) return {oid, 0};
  if (type.kind == TypeKind::kDateTime) return {oid, 3};
  if (HasSeconds(type.kind)) return {oid, type.scale > kStoredDigitsMax ? -1 : type.scale};
  if (oid != t::kVarchar && oid != t::kBpchar) return {oid};
  return type.length == DataType::kMax ? SqlType{t::kText}
                                       : SqlType{oid, type.length + kLengthOffset};
}

DataType DataTypeOf(SqlType stored, std::string_view declared) {
  DataType type{.kind = UsualKind(stored.oid)};
  const size_t open = declared.find('(');
  const std::optional<TypeKind> kind = FindTypeKind(declared.substr(0, open));
  const Oid oid = stored.oid == t::kText ? Oid{t::kVarchar} : stored.oid;
  if (kind.has_value() && kKindRows[static_cast<size_t>(*kind)].stored == oid) type.kind = *kind;
  if (stored.oid == t::kNumeric && stored.typmod >= 0) {
    const int precision = NumericTypmodPrecision(stored.typmod);
    const int scale = NumericTypmodScale(stored.typmod);
    if (precision <= kPrecisionMax && scale >= 0 && scale <= precision) {
      type.precision = precision;
      type.scale = scale;
    }
  } else if (stored.oid == t::kTime || stored.oid == t::kTimestamp ||
             stored.oid == t::kTimestamptz) {
    type.scale = stored.typmod < 0 ? kDigitsMax : stored.typmod;
  } else if (stored.oid == t::kBytea && kind.has_value() && open != std::string_view::npos) {
    std::from_chars(declared.data() + open + 1, declared.data() + declared.size(), type.length);
  } else if (stored.oid == t::kName) {
    type.length = 128;
  } else if (stored.oid == t::kVarchar || stored.oid == t::kBpchar) {
    const int length = stored.typmod - kLengthOffset;
    const bool is_national = type.is_national();
    if (length > 0 && length <= kNationalLengthMax * (is_national ? 1 : 2)) {
      type.length = length;
    } else {
      type.kind = is_national ? TypeKind::kNVarChar : TypeKind::kVarChar;
    }
  }
  return type;
}

std::string_view NameOf(TypeKind kind) { return kKindRows[static_cast<size_t>(kind)].name; }

std::string TextOf(const DataType& type) {
  const std::string_view name = NameOf(type.kind);
  if (type.kind == TypeKind::kDecimal) {
    return fmt::format("{}({},{})", name, type.precision, type.scale);
  }
  if (HasSeconds(type.kind)) return fmt::format("{}({})", name, type.scale);
  if (!HasLength(type.kind)) return std::string(name);
  return type.length == DataType::kMax ? fmt::format("{}(max)", name)
                                       : fmt::format("{}({})", name, type.length);
}

std::optional<TypeKind> FindTypeKind(std::string_view name) {
  if (name == "integer") return TypeKind::kInt;
  if (name == "numeric" || name == "dec") return TypeKind::kDecimal;
  if (name == "character") return TypeKind::kChar;
  const auto* const row = std::ranges::find(kKindRows, name, &KindRow::name);
  if (row == std::end(kKindRows)) return std::nullopt;
  return static_cast<TypeKind>(row - kKindRows);
}

}  // namespace helios::sql::dialect::tsql
