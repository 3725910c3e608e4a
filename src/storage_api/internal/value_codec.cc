#include "storage_api/internal/value_codec.h"

#include <bit>
#include <cstring>

#include "storage_api/internal/content.h"

namespace helios::hidb {

static_assert(std::endian::native == std::endian::little, "values travel as they lie in memory");

Status Malformed(std::string_view what) {
  return Error(ErrorCode::kDataCorrupted).Message("malformed {} in a message of storage", what);
}

void EncodeType(SqlType type, PhysicalType physical, messages::Type* out) {
  out->set_oid(type.oid);
  out->set_typmod(type.typmod);
  out->set_physical(static_cast<uint32_t>(physical));
}

Result<TypeForm> DecodeType(const messages::Type& type) {
  HELIOS_TRY(const PhysicalType physical, ToEnum(type.physical(), PhysicalType::kVarlen));
  const TypeInfo* const known = FindType(type.oid());
  if (known != nullptr && known->physical != physical) return Malformed("type");
  return TypeForm{{type.oid(), type.typmod()}, physical};
}

void EncodeValue(const Value& value, messages::Value* out) {
  EncodeType(value.type(), value.physical(), out->mutable_type());
  if (value.is_null()) return;
  if (value.physical() == PhysicalType::kVarlen) {
    out->set_content(value.bytes());
    return;
  }
  const Vector cell = value.ToConstant();
  out->set_content(cell.RawData(), PhysicalWidth(value.physical()));
}

Result<Value> DecodeValue(const messages::Value& value, const TypeLookup* lookup) {
  HELIOS_TRY(const TypeForm form, DecodeType(value.type()));
  if (!value.has_content()) {
    Value null = Value::Null(form.type);
    null.SetPhysical(form.physical);
    return null;
  }
  const std::string& content = value.content();
  if (form.physical == PhysicalType::kVarlen) {
    HELIOS_TRY(CheckContent(ContentOf(form.type.oid, lookup), content));
    return Value::Bytes(form.type, content);
  }
  if (content.size() != PhysicalWidth(form.physical)) return Malformed("value");
  if (form.physical == PhysicalType::kBool && static_cast<uint8_t>(content[0]) > 1) {
    return Malformed("boolean");
  }
  Vector cell(form.type, form.physical, 1);
  std::memcpy(cell.RawData(), content.data(), content.size());
  return Value::FromVector(cell, 0);
}

void EncodeError(const Status& status, messages::Error* out) {
  const ErrorInfo& info = status.info();
  out->set_code(static_cast<uint32_t>(info.code));
  out->set_message(info.message);
  out->set_detail(info.detail);
  out->set_hint(info.hint);
  out->set_context(info.context);
  out->set_position(static_cast<uint32_t>(info.position));
  out->set_schema(info.schema);
  out->set_table(info.table);
  out->set_column(info.column);
  out->set_datatype(info.datatype);
  out->set_constraint(info.constraint);
  out->set_reason(static_cast<uint32_t>(info.reason));
  for (const std::string& subject : info.subjects) out->add_subjects(subject);
}

Status DecodeError(const messages::Error& error) {
  ErrorInfo info;
  switch (error.code()) {
#define HELIOS_ERROR_CODE(name, number, sqlstate, retryable) case number:
#include "common/base/error_codes.def"
#undef HELIOS_ERROR_CODE
    info.code = static_cast<ErrorCode>(error.code());
    break;
    default:
      return Malformed("error");
  }
  info.message = error.message();
  info.detail = error.detail();
  info.hint = error.hint();
  info.context = error.context();
  info.position = static_cast<int>(error.position());
  info.schema = error.schema();
  info.table = error.table();
  info.column = error.column();
  info.datatype = error.datatype();
  info.constraint = error.constraint();
  // A reason of a later release fits no row of a dialect's table, so the code decides.
  if (error.reason() <= UINT16_MAX) info.reason = static_cast<ErrorReason>(error.reason());
  info.subjects.assign(error.subjects().begin(), error.subjects().end());
  return Status(std::move(info));
}

}  // namespace helios::hidb
