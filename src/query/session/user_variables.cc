#include "query/session/user_variables.h"

#include "common/types/datetime/datetime.h"
#include "common/types/datetime/zone.h"
#include "common/types/text.h"

namespace helios::compute {

namespace {

namespace t = type_oid;

size_t BytesOf(std::string_view name, const Value& value) {
  constexpr size_t kEntryBytes = 128;
  const bool has_bytes = value.physical() == PhysicalType::kVarlen;
  return kEntryBytes + name.size() + (has_bytes ? value.bytes().size() : 0);
}

Result<Value> Widen(Value value, const TextFormat& format) {
  switch (value.type().oid) {
    case t::kBool:
      return Value::Int8(value.As<uint8_t>());
    case t::kInt2:
      return Value::Int8(value.As<int16_t>());
    case t::kInt4:
      return Value::Int8(value.As<int32_t>());
    case t::kFloat4:
      return Value::Float8(value.As<float>());
    case t::kInt8:
    case t::kFloat8:
    case t::kNumeric:
    case t::kBytea:
    case t::kText:
      value.SetType({value.type().oid});
      return value;
    case t::kBpchar:
      return Value::Text(std::string(TrimTrailingBlanks(value.bytes())));
    case t::kTimestamptz: {
      const TimeZone& zone = format.zone == nullptr ? TimeZone::Utc() : *format.zone;
      HELIOS_TRY(const int64_t local, TimestampFromTimestamptz(value.As<int64_t>(), zone));
      return Widen(Value::Fixed({t::kTimestamp}, local), format);
    }
    default: {
      HELIOS_TRY(std::string text, FormatTextValue(value, format));
      return Value::Text(std::move(text));
    }
  }
}

}  // namespace

Value UserVariables::Get(std::string_view name) const {
  const auto found = values_.find(name);
  return found == values_.end() ? Value::Null({t::kText}) : found->second;
}

Oid UserVariables::TypeOf(std::string_view name) const {
  const auto found = values_.find(name);
  return found == values_.end() ? Oid{t::kText} : found->second.type().oid;
}

Status UserVariables::Set(std::string name, Value value, const TextFormat& format) {
  const Oid old_type = TypeOf(name);
  const auto old = values_.find(name);
  size_t bytes = memory_.bytes() - (old == values_.end() ? 0 : BytesOf(name, old->second));
  if (!value.is_null()) {
    HELIOS_TRY(value, Widen(std::move(value), format));
    bytes += BytesOf(name, value);
  }
  HELIOS_TRY(memory_.Resize(bytes));
  if (old_type != (value.is_null() ? Oid{t::kText} : value.type().oid)) ++generation_;
  if (!value.is_null()) {
    values_.insert_or_assign(std::move(name), std::move(value));
  } else if (old != values_.end()) {
    values_.erase(old);
  }
  return Status::Ok();
}

}  // namespace helios::compute
