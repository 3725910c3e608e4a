#include "query/files/internal/parquet_type.h"

#include <algorithm>

#include "common/types/numeric/numeric.h"

namespace helios::files {
namespace {

using Physical = ParquetType::Physical;
using Meaning = ParquetType::Meaning;

// What stands behind a domain.
SqlType WithoutDomains(SqlType type, const TypeLookup* lookup) {
  while (lookup != nullptr && FindType(type.oid) == nullptr) {
    const TypeLookup::UserType* const user = lookup->FindUserType(type.oid);
    if (user == nullptr || user->kind != TypeLookup::UserKind::kDomain) break;
    type = user->base;
  }
  return type;
}

Status SetDecimal(const std::string& name, ParquetType* type) {
  type->meaning = Meaning::kDecimal;
  type->precision = ParquetType::kPrecisionMax;
  type->physical = Physical::kFixedBytes;
  type->has_open_scale = type->value_type.typmod == -1;
  if (type->has_open_scale) return Status::Ok();
  const int32_t precision = NumericTypmodPrecision(type->value_type.typmod);
  const int32_t scale = NumericTypmodScale(type->value_type.typmod);
  // SQL's scale may lie outside the digits, on either side.
  type->scale = std::max(scale, 0);
  type->precision = std::max(precision - std::min(scale, 0), type->scale);
  if (type->precision > ParquetType::kPrecisionMax) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message(
            "column \"{}\" cannot be written to a Parquet file: its numbers may have {} digits",
            name, type->precision)
        .Hint("Decimals have at most {} digits there. Cast the column to text, or to fewer digits.",
              ParquetType::kPrecisionMax);
  }
  constexpr int32_t kInt32Digits = 9;
  constexpr int32_t kInt64Digits = 18;
  if (type->precision <= kInt64Digits) {
    type->physical = type->precision <= kInt32Digits ? Physical::kInt32 : Physical::kInt64;
  }
  return Status::Ok();
}

void SetPlain(ParquetType* type) {
  const auto set = [type](Physical physical, Meaning meaning = Meaning::kPlain) {
    type->physical = physical;
    type->meaning = meaning;
  };
  switch (type->value_type.oid) {
    case type_oid::kBool:
      return set(Physical::kBool);
    case type_oid::kInt2:
      return set(Physical::kInt32, Meaning::kInt16);
    case type_oid::kInt4:
      return set(Physical::kInt32);
    case type_oid::kInt8:
    case type_oid::kOid:
    case type_oid::kXid:
    case type_oid::kCid:
      return set(Physical::kInt64);
    case type_oid::kFloat4:
      return set(Physical::kFloat);
    case type_oid::kFloat8:
      return set(Physical::kDouble);
    case type_oid::kDate:
      return set(Physical::kInt32, Meaning::kDate);
    case type_oid::kTime:
      return set(Physical::kInt64, Meaning::kTime);
    case type_oid::kTimestamp:
      return set(Physical::kInt64, Meaning::kTimestamp);
    case type_oid::kTimestamptz:
      return set(Physical::kInt64, Meaning::kTimestamptz);
    case type_oid::kUuid:
      return set(Physical::kFixedBytes, Meaning::kUuid);
    case type_oid::kBytea:
      return set(Physical::kBytes);
    case type_oid::kJson:
    case type_oid::kJsonb:
      return set(Physical::kBytes, Meaning::kJson);
    default:
      type->is_formatted =
          !IsStringType(type->value_type.oid) || type->value_type.oid == type_oid::kChar;
      return set(Physical::kBytes, Meaning::kText);
  }
}

// Numbers of ConvertedType, which older readers go by. -1: it has none for the type.
int32_t ConvertedType(Meaning meaning) {
  switch (meaning) {
    case Meaning::kText:
      return 0;
    case Meaning::kDecimal:
      return 5;
    case Meaning::kDate:
      return 6;
    case Meaning::kTime:
      return 8;
    case Meaning::kTimestamp:  // Older readers take it for UTC, and for a number without this.
    case Meaning::kTimestamptz:
      return 10;
    case Meaning::kInt16:
      return 16;
    case Meaning::kJson:
      return 19;
    default:
      return -1;
  }
}

// Fields of SchemaElement and of the union LogicalType.
enum : int16_t {
  kType = 1,
  kTypeLength = 2,
  kRepetition = 3,
  kName = 4,
  kChildCount = 5,
  kConverted = 6,
  kScale = 7,
  kPrecision = 8,
  kLogical = 10,
};
enum : int16_t {
  kLogicalString = 1,
  kLogicalList = 3,
  kLogicalDecimal = 5,
  kLogicalDate = 6,
  kLogicalTime = 7,
  kLogicalTimestamp = 8,
  kLogicalInteger = 10,
  kLogicalJson = 12,
  kLogicalUuid = 14,
};
enum : int32_t { kOptional = 1, kRepeated = 2 };

void AppendMicros(int16_t id, bool is_utc, ThriftWriter* out) {
  constexpr int16_t kMicroseconds = 2;
  out->BeginStruct(id);
  out->Bool(1, is_utc);
  out->BeginStruct(2);
  out->EmptyStruct(kMicroseconds);
  out->EndStruct();
  out->EndStruct();
}

void AppendLogicalType(const ParquetType& type, ThriftWriter* out) {
  if (type.meaning == Meaning::kPlain) return;
  out->BeginStruct(kLogical);
  switch (type.meaning) {
    case Meaning::kPlain:
      break;
    case Meaning::kText:
      out->EmptyStruct(kLogicalString);
      break;
    case Meaning::kJson:
      out->EmptyStruct(kLogicalJson);
      break;
    case Meaning::kUuid:
      out->EmptyStruct(kLogicalUuid);
      break;
    case Meaning::kDate:
      out->EmptyStruct(kLogicalDate);
      break;
    case Meaning::kInt16:
      out->BeginStruct(kLogicalInteger);
      out->Byte(1, 16);
      out->Bool(2, true);
      out->EndStruct();
      break;
    case Meaning::kTime:
      AppendMicros(kLogicalTime, /*is_utc=*/false, out);
      break;
    case Meaning::kTimestamp:
      AppendMicros(kLogicalTimestamp, /*is_utc=*/false, out);
      break;
    case Meaning::kTimestamptz:
      AppendMicros(kLogicalTimestamp, /*is_utc=*/true, out);
      break;
    case Meaning::kDecimal:
      out->BeginStruct(kLogicalDecimal);
      out->Int32(1, type.scale);
      out->Int32(2, type.precision);
      out->EndStruct();
      break;
  }
  out->EndStruct();
}

void AppendValues(const std::string& name, const ParquetType& type, ThriftWriter* out) {
  out->BeginElement();
  out->Int32(kType, static_cast<int32_t>(type.physical));
  if (type.physical == Physical::kFixedBytes) out->Int32(kTypeLength, 16);
  out->Int32(kRepetition, kOptional);
  out->Binary(kName, name);
  if (const int32_t converted = ConvertedType(type.meaning); converted >= 0) {
    out->Int32(kConverted, converted);
  }
  if (type.meaning == Meaning::kDecimal) {
    out->Int32(kScale, type.scale);
    out->Int32(kPrecision, type.precision);
  }
  AppendLogicalType(type, out);
  out->EndStruct();
}

constexpr const char* kListName = "list";
constexpr const char* kElementName = "element";

}  // namespace

Result<ParquetType> ParquetTypeOf(const Column& column, const TypeLookup* lookup) {
  ParquetType type;
  type.value_type = WithoutDomains(column.type, lookup);
  if (const Oid element = ElementTypeOf(type.value_type.oid, lookup); element != kInvalidOid) {
    type.is_list = true;
    type.value_type = WithoutDomains({element, type.value_type.typmod}, lookup);
  }
  type.value_physical = PhysicalTypeOf(type.value_type.oid, lookup);
  if (type.value_type.oid == type_oid::kNumeric) {
    HELIOS_TRY(SetDecimal(column.name, &type));
  } else {
    SetPlain(&type);
  }
  return type;
}

size_t SchemaElementCount(const ParquetType& type) { return type.is_list ? 3 : 1; }

void AppendSchema(const std::string& name, const ParquetType& type, ThriftWriter* out) {
  if (!type.is_list) return AppendValues(name, type, out);
  constexpr int32_t kConvertedList = 3;
  out->BeginElement();
  out->Int32(kRepetition, kOptional);
  out->Binary(kName, name);
  out->Int32(kChildCount, 1);
  out->Int32(kConverted, kConvertedList);
  out->BeginStruct(kLogical);
  out->EmptyStruct(kLogicalList);
  out->EndStruct();
  out->EndStruct();
  out->BeginElement();
  out->Int32(kRepetition, kRepeated);
  out->Binary(kName, kListName);
  out->Int32(kChildCount, 1);
  out->EndStruct();
  AppendValues(kElementName, type, out);
}

std::vector<std::string> PathOf(const std::string& name, const ParquetType& type) {
  if (!type.is_list) return {name};
  return {name, kListName, kElementName};
}

}  // namespace helios::files
