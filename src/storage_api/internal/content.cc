#include "storage_api/internal/content.h"

#include "common/base/stack.h"
#include "common/types/array.h"
#include "common/types/numeric/numeric.h"
#include "common/types/range.h"
#include "common/types/record.h"
#include "common/types/tid.h"

namespace helios::hidb {
namespace {

// Numerics of so many bytes have nothing that could be malformed.
constexpr size_t kShortNumericBytes = 18;

Status Malformed(std::string_view what) {
  return Error(ErrorCode::kDataCorrupted).Message("malformed {} value", what);
}

// Of a part of a value. Those of users' types say themselves whether they are records.
Status CheckPart(Oid type, std::string_view bytes) {
  const bool is_record = type >= kFirstUserOid && IsRecord(bytes);
  return CheckContent(is_record ? Content::kRecord : ContentOf(type, nullptr), bytes);
}

Status CheckRanges(std::string_view bytes) {
  while (!bytes.empty()) {
    Range range;
    if (!TakeRange(&bytes, &range)) return Malformed("range");
    for (const RangeBound* bound : {&range.lower, &range.upper}) {
      if (range.is_empty || bound->is_infinite) continue;
      if (bound->type != kInvalidOid) {
        HELIOS_TRY(CheckPart(bound->type, bound->bytes));
      } else if (!bound->bytes.empty()) {
        HELIOS_TRY(CheckContent(Content::kNumeric, bound->bytes));
      }
    }
  }
  return Status::Ok();
}

Status CheckElements(const ArrayReader& array) {
  if (array.element_physical() != PhysicalType::kVarlen) return Status::Ok();
  for (uint32_t i = 0; i < array.size(); ++i) {
    if (array.IsNull(i)) continue;
    HELIOS_TRY(CheckPart(array.element_type(), array.Bytes(i)));
  }
  return Status::Ok();
}

Status CheckFields(std::string_view bytes) {
  constexpr size_t kHeaderBytes = 3;
  if (!IsRecord(bytes) || bytes.size() < kHeaderBytes) return Malformed("record");
  const RecordReader record(bytes);
  // A reader shows no fields of a record that is malformed.
  if (record.field_count() == 0 && (bytes[1] != 0 || bytes[2] != 0)) return Malformed("record");
  for (size_t i = 0; i < record.field_count(); ++i) {
    const RecordReader::Field& field = record.field(i);
    if (field.is_null || field.physical != PhysicalType::kVarlen) continue;
    HELIOS_TRY(CheckPart(field.type, field.bytes));
  }
  return Status::Ok();
}

}  // namespace

Content ContentOf(Oid type, const TypeLookup* lookup) {
  switch (type) {
    case type_oid::kNumeric:
      return Content::kNumeric;
    case type_oid::kTid:
      return Content::kTid;
    case type_oid::kVector:
      return Content::kVector;
    case type_oid::kHalfvec:
      return Content::kHalfvec;
    case type_oid::kSparsevec:
      return Content::kSparsevec;
    case type_oid::kRecord:
      return Content::kRecord;
    default:
      break;
  }
  if (const TypeInfo* known = FindType(type)) {
    return known->element != kInvalidOid && known->category == TypeCategory::kArray
               ? Content::kArray
               : Content::kPlain;
  }
  if (HoldsRanges(type)) return Content::kRange;
  const TypeLookup::UserType* user = lookup == nullptr ? nullptr : lookup->FindUserType(type);
  if (user == nullptr) return Content::kPlain;
  switch (user->kind) {
    case TypeLookup::UserKind::kComposite:
      return Content::kRecord;
    case TypeLookup::UserKind::kArray:
      return Content::kArray;
    case TypeLookup::UserKind::kDomain:
      // A domain of domains names what lies below all of them.
      return user->base.oid == type ? Content::kPlain : ContentOf(user->base.oid, lookup);
    case TypeLookup::UserKind::kEnum:
    case TypeLookup::UserKind::kRange:
      break;
  }
  return Content::kPlain;
}

Status CheckContent(Content content, std::string_view bytes) {
  HELIOS_TRY(CheckStack());
  switch (content) {
    case Content::kPlain:
      return Status::Ok();
    case Content::kNumeric:
      if (bytes.size() >= 2 && bytes.size() <= kShortNumericBytes) return Status::Ok();
      return Numeric::DecodeChecked(bytes).status();
    case Content::kTid:
      return bytes.size() == kTidBytes ? Status::Ok() : Malformed("tid");
    case Content::kVector:
      return !bytes.empty() && bytes.size() % 4 == 0 ? Status::Ok() : Malformed("vector");
    case Content::kHalfvec:
      return !bytes.empty() && bytes.size() % 2 == 0 ? Status::Ok() : Malformed("halfvec");
    case Content::kSparsevec:
      return bytes.size() % 8 == 4 ? Status::Ok() : Malformed("sparsevec");
    case Content::kArray: {
      const Result<ArrayReader> array = ArrayReader::Open(bytes);
      return array.ok() ? CheckElements(*array) : array.status();
    }
    case Content::kRecord:
      return CheckFields(bytes);
    case Content::kRange:
      return CheckRanges(bytes);
  }
  return Status::Ok();
}

}  // namespace helios::hidb
