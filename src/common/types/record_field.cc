#include "common/types/record_field.h"

#include <array>
#include <cstdint>
#include <cstring>

#include "common/base/check.h"
#include "common/base/codec.h"
#include "common/types/record.h"

namespace helios {
namespace {

constexpr size_t kHeaderBytes = 3;       // The mark and the number of fields.
constexpr size_t kFieldHeaderBytes = 5;  // Its type, and how it lies.
constexpr uint8_t kNullField = 0xff;

size_t FieldCount(std::string_view record) {
  return record.size() < kHeaderBytes ? 0 : LoadLittleEndian<uint16_t>(record.data() + 1);
}

// The field that begins at `begin`, header included.
std::string_view FieldAt(std::string_view record, size_t begin) {
  HELIOS_CHECK(begin + kFieldHeaderBytes <= record.size());
  const auto physical = static_cast<uint8_t>(record[begin + 4]);
  size_t bytes = kFieldHeaderBytes;
  if (physical == static_cast<uint8_t>(PhysicalType::kVarlen)) {
    HELIOS_CHECK(begin + bytes + 4 <= record.size());
    bytes += 4 + LoadLittleEndian<uint32_t>(record.data() + begin + bytes);
  } else if (physical != kNullField) {
    bytes += PhysicalWidth(static_cast<PhysicalType>(physical));
  }
  HELIOS_CHECK(begin + bytes <= record.size());
  return record.substr(begin, bytes);
}

// Requires: the record has that field.
std::string_view FindField(std::string_view record, size_t index) {
  std::string_view field = FieldAt(record, kHeaderBytes);
  for (; index > 0; --index) {
    field = FieldAt(record, static_cast<size_t>(field.end() - record.begin()));
  }
  return field;
}

void AppendField(const Value& value, std::string* out) {
  AppendLittleEndian(out, value.type().oid);
  if (value.is_null()) {
    out->push_back(static_cast<char>(kNullField));
    return;
  }
  out->push_back(static_cast<char>(value.physical()));
  if (value.physical() == PhysicalType::kVarlen) {
    AppendLittleEndian(out, static_cast<uint32_t>(value.bytes().size()));
    out->append(value.bytes());
  } else {
    const auto raw = value.As<std::array<char, 16>>();
    out->append(raw.data(), PhysicalWidth(value.physical()));
  }
}

}  // namespace

Value RecordField(std::string_view record, size_t index, SqlType type, PhysicalType physical) {
  Value null = Value::Null(type);
  null.SetPhysical(physical);
  if (index >= FieldCount(record)) return null;
  const std::string_view field = FindField(record, index);
  const auto stored = static_cast<uint8_t>(field[4]);
  if (stored == kNullField) return null;
  if (stored == static_cast<uint8_t>(PhysicalType::kVarlen)) {
    return Value::Bytes(type, std::string(field.substr(kFieldHeaderBytes + 4)));
  }
  std::array<char, 16> raw{};
  std::memcpy(raw.data(), field.data() + kFieldHeaderBytes, field.size() - kFieldHeaderBytes);
  Value value = Value::Fixed(type, raw);
  value.SetPhysical(static_cast<PhysicalType>(stored));
  return value;
}

std::string ReplaceRecordField(std::string_view record, size_t index, const Value& value) {
  HELIOS_CHECK(index < FieldCount(record));
  const std::string_view old = FindField(record, index);
  std::string changed;
  changed.reserve(record.size() + kFieldHeaderBytes + sizeof(Value) + value.bytes().size());
  changed.append(record.begin(), old.begin());
  AppendField(value, &changed);
  changed.append(old.end(), record.end());
  return changed;
}

std::string EncodeRecord(std::span<const Value> fields, std::string_view names) {
  HELIOS_CHECK(fields.size() <= kRecordFieldsMax);
  std::string record;
  record.push_back(static_cast<char>(0xff));  // What IsRecord looks for.
  AppendLittleEndian(&record, static_cast<uint16_t>(fields.size()));
  for (const Value& field : fields) AppendField(field, &record);
  record.append(names);
  return record;
}

}  // namespace helios
