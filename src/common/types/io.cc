// Text of values: one switch in, one switch out; the codecs of each type are in their own files.

#include "common/types/io.h"

#include "common/types/array.h"
#include "common/types/bits.h"
#include "common/types/byte_char.h"
#include "common/types/cube.h"
#include "common/types/datetime/io.h"
#include "common/types/datetime/zone.h"
#include "common/types/embedding.h"
#include "common/types/geometry/io.h"
#include "common/types/geometry/shapes.h"
#include "common/types/hstore.h"
#include "common/types/internal/sink.h"
#include "common/types/json/json.h"
#include "common/types/json/jsonpath.h"
#include "common/types/lsn.h"
#include "common/types/ltree.h"
#include "common/types/macaddr.h"
#include "common/types/net.h"
#include "common/types/numeric/numeric.h"
#include "common/types/numeric/spelling.h"
#include "common/types/range.h"
#include "common/types/record.h"
#include "common/types/search/tsquery.h"
#include "common/types/search/tsvector.h"
#include "common/types/text.h"
#include "common/types/tid.h"
#include "common/types/txn_snapshot.h"
#include "common/types/uuid.h"
#include "common/types/xml_document.h"

namespace helios {

namespace {

Status ParseEnum(SqlType type, const TypeLookup::UserType& user, std::string_view text,
                 const TextFormat& format, ValueSink* sink) {
  const std::optional<int64_t> key = format.lookup->EnumKey(type.oid, text);
  if (!key.has_value()) {
    return Error(ErrorCode::kInvalidTextRepresentation)
        .Message("invalid input value for enum {}: \"{}\"", user.sql_name, text);
  }
  sink->Fixed<int64_t>(*key);
  return Status::Ok();
}

Status NoInput(SqlType type, const TypeLookup* lookup) {
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("cannot accept a value of type {}", FormatType({type.oid, -1}, lookup));
}

Status ParseUserType(SqlType type, std::string_view text, const TextFormat& format,
                     ValueSink* sink) {
  const TypeLookup::UserType* user =
      format.lookup == nullptr ? nullptr : format.lookup->FindUserType(type.oid);
  if (user == nullptr) return NoInput(type, format.lookup);
  switch (user->kind) {
    case TypeLookup::UserKind::kEnum:
      return ParseEnum(type, *user, text, format, sink);
    case TypeLookup::UserKind::kDomain:
      return ParseTextInto(user->base, text, format, sink);
    case TypeLookup::UserKind::kArray:
      return sink->Take(ParseArrayText({user->element, type.typmod}, text, format));
    case TypeLookup::UserKind::kComposite:
      return sink->Take(ParseRecordText(user->field_types, text, format));
    case TypeLookup::UserKind::kRange:
      return sink->Take(ParseRangeText(type.oid, text, format));
  }
  return NoInput(type, format.lookup);
}

// int2vector and oidvector: numbers between blanks, an array whose subscripts start at 0.
Status ParseNumberVector(Oid element, std::string_view text, ValueSink* sink) {
  ArrayBuilder builder(element);
  std::string_view rest = TrimSpaces(text);
  while (!rest.empty()) {
    size_t end = 0;
    while (end < rest.size() && !IsSpace(rest[end])) ++end;
    if (element == type_oid::kInt2) {
      HELIOS_TRY(const int16_t value, ParseInt16(rest.substr(0, end)));
      builder.AddFixed(value);
    } else {
      HELIOS_TRY(const uint32_t value, ParseOid(rest.substr(0, end)));
      builder.AddFixed(static_cast<int32_t>(value));
    }
    rest = TrimSpaces(rest.substr(end));
  }
  const int32_t count = static_cast<int32_t>(builder.size());
  sink->Bytes(count == 0 ? builder.Finish() : builder.Finish({count}, {0}));
  return Status::Ok();
}

Status ParseDateTime(SqlType type, std::string_view text, const TextFormat& format,
                     ValueSink* sink) {
  const DateTimeContext context{format.date_order, format.zone, format.now_us};
  switch (type.oid) {
    case type_oid::kDate: {
      HELIOS_TRY(const int32_t date, ParseDate(text, context));
      sink->Fixed(date);
      return Status::Ok();
    }
    case type_oid::kTime: {
      HELIOS_TRY(const int64_t time, ParseTime(text, context));
      sink->Fixed(RoundTime(time, type.typmod));
      return Status::Ok();
    }
    case type_oid::kTimetz: {
      HELIOS_TRY(TimeTz time, ParseTimeTz(text, context));
      time.microseconds = RoundTime(time.microseconds, type.typmod);
      sink->Fixed(time);
      return Status::Ok();
    }
    case type_oid::kTimestamp: {
      HELIOS_TRY(const int64_t timestamp, ParseTimestamp(text, context));
      sink->Fixed(RoundTimestamp(timestamp, type.typmod));
      return Status::Ok();
    }
    case type_oid::kTimestamptz: {
      HELIOS_TRY(const int64_t timestamp, ParseTimestamptz(text, context));
      sink->Fixed(RoundTimestamp(timestamp, type.typmod));
      return Status::Ok();
    }
    default: {
      HELIOS_TRY(const Interval interval, ParseInterval(text, type.typmod, format.interval_style));
      sink->Fixed(interval);
      return Status::Ok();
    }
  }
}

// Types that hold texts of any language.
Status ParseDocument(Oid type, std::string_view text, ValueSink* sink) {
  HELIOS_TRY(ValidateUtf8(text));
  switch (type) {
    case type_oid::kJsonb:
      return sink->Take(ParseJsonb(text));
    case type_oid::kJsonpath: {
      HELIOS_TRY(const JsonPathTree path, ParseJsonPath(text));
      sink->Bytes(FormatJsonPath(path));
      return Status::Ok();
    }
    case type_oid::kHstore: {
      HELIOS_TRY(std::vector<HstorePair> pairs, ParseHstore(text));
      sink->Bytes(MakeHstore(std::move(pairs)));
      return Status::Ok();
    }
    case type_oid::kTsvector:
      return sink->Take(ParseTsvector(text));
    case type_oid::kTsquery:
      return sink->Take(ParseTsquery(text));
    default:
      HELIOS_TRY(ValidateJson(text));
      sink->Bytes(text);
      return Status::Ok();
  }
}

// Types whose value is a byte string of its own form.
// An integer or numeric. The usual notation pays nothing for the others.
template <typename Parse>
auto ParseInAnyNotation(const Parse& parse, std::string_view text, const TextFormat& format) {
  auto number = parse(text);
  if (number.ok() || !format.is_version_18) return number;
  if (const std::optional<std::string> decimal = PlainNumber(text)) number = parse(*decimal);
  return number;
}

Status ParseVarlen(SqlType type, std::string_view text, const TextFormat& format, ValueSink* sink) {
  switch (type.oid) {
    case type_oid::kBytea:
      return sink->Take(ParseBytea(text));
    case type_oid::kNumeric: {
      HELIOS_TRY(Numeric value, ParseInAnyNotation(Numeric::Parse, text, format));
      HELIOS_TRY(value, value.ApplyTypmod(type.typmod));
      sink->Bytes(value.Encode());
      return Status::Ok();
    }
    case type_oid::kJson:
    case type_oid::kJsonb:
    case type_oid::kJsonpath:
    case type_oid::kHstore:
    case type_oid::kTsvector:
    case type_oid::kTsquery:
      return ParseDocument(type.oid, text, sink);
    case type_oid::kXml:
      HELIOS_TRY(CheckXml(text, /*is_document=*/false));
      return StoreText(type, text, sink);
    case type_oid::kBit:
    case type_oid::kVarbit: {
      HELIOS_TRY(std::string bits, ParseBits(text));
      HELIOS_TRY(bits, ApplyBitTypmod(type, std::move(bits), false));
      sink->Bytes(bits);
      return Status::Ok();
    }
    case type_oid::kInet:
    case type_oid::kCidr: {
      HELIOS_TRY(const NetAddress address, ParseNetAddress(text, type.oid == type_oid::kCidr));
      sink->Bytes(EncodeNetAddress(address));
      return Status::Ok();
    }
    case type_oid::kPgLsn: {
      HELIOS_TRY(const uint64_t position, ParseLsn(text));
      sink->Bytes(EncodeLsn(position));
      return Status::Ok();
    }
    case type_oid::kMacaddr:
      return sink->Take(ParseMacAddress(text));
    case type_oid::kMacaddr8:
      return sink->Take(ParseMacAddress8(text));
    case type_oid::kCube:
      return sink->Take(ParseCube(text));
    case type_oid::kTid:
      return sink->Take(ParseTid(text));
    case type_oid::kPgSnapshot:
    case type_oid::kTxidSnapshot: {
      HELIOS_TRY(const TxnSnapshot snapshot, ParseTxnSnapshot(text));
      sink->Bytes(EncodeTxnSnapshot(snapshot));
      return Status::Ok();
    }
    case type_oid::kVector:
    case type_oid::kHalfvec:
    case type_oid::kSparsevec:
      return sink->Take(ParseEmbedding(type, text));
    case type_oid::kLtree:
    case type_oid::kLquery:
    case type_oid::kLtxtquery:
      return sink->Take(ParseTreeType(type.oid, text));
    case type_oid::kInt2Vector:
      return ParseNumberVector(type_oid::kInt2, text, sink);
    case type_oid::kOidVector:
      return ParseNumberVector(type_oid::kOid, text, sink);
    default:
      break;
  }
  if (geometry::IsShape(type.oid)) {
    return sink->Take(geometry::ParseShape(type.oid, text));
  }
  if (FindRangeType(type.oid) != nullptr) {
    return sink->Take(ParseRangeText(type.oid, text, format));
  }
  const Oid element = ElementTypeOf(type.oid, format.lookup);
  if (element == kInvalidOid) return StoreText(type, text, sink);
  return sink->Take(ParseArrayText({element, type.typmod}, text, format));
}

template <typename T>
Status Store(const Result<T>& value, ValueSink* sink) {
  if (!value.ok()) return value.status();
  sink->Fixed(*value);
  return Status::Ok();
}

void FormatNumberVector(std::string_view bytes, std::string* out) {
  const ArrayReader array(bytes);
  for (uint32_t i = 0; i < array.size(); ++i) {
    if (i > 0) out->push_back(' ');
    if (array.IsNull(i)) continue;
    FormatInt64(array.element_type() == type_oid::kInt2
                    ? array.Fixed<int16_t>(i)
                    : int64_t{static_cast<uint32_t>(array.Fixed<int32_t>(i))},
                out);
  }
}

Status FormatUserType(SqlType type, PhysicalType physical, const void* value,
                      const TextFormat& format, std::string* out) {
  const TypeLookup::UserType* user =
      format.lookup == nullptr ? nullptr : format.lookup->FindUserType(type.oid);
  if (user == nullptr) {
    if (const TypeInfo* known = FindType(type.oid)) {  // A pseudo-type.
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("cannot display a value of type {}", known->sql_name);
    }
    return Error(ErrorCode::kInternal).Message("cache lookup failed for type {}", type.oid);
  }
  switch (user->kind) {
    case TypeLookup::UserKind::kEnum: {
      const int64_t key = LoadRaw<int64_t>(value);
      const std::optional<std::string> label = format.lookup->EnumLabel(type.oid, key);
      if (!label.has_value()) {
        return Error(ErrorCode::kInvalidBinaryRepresentation)
            .Message("invalid internal value for enum: {}", key);
      }
      out->append(*label);
      return Status::Ok();
    }
    case TypeLookup::UserKind::kDomain:
      return FormatTextRaw(user->base, physical, value, format, out);
    case TypeLookup::UserKind::kArray:
      return FormatArrayText(LoadRaw<StringRef>(value).view(), format, out);
    case TypeLookup::UserKind::kComposite: {
      std::string scratch;
      const StringRef reference = LoadRaw<StringRef>(value);
      return FormatRecordText(CompleteRecord(reference.view(), user->field_types, &scratch), format,
                              out);
    }
    case TypeLookup::UserKind::kRange:
      return FormatRangeText(type.oid, LoadRaw<StringRef>(value).view(), format, out);
  }
  return Status::Ok();
}

Status FormatVarlen(SqlType type, const void* value, const TextFormat& format, std::string* out) {
  // A view of an inline string points into the reference itself: keep it.
  const StringRef reference = LoadRaw<StringRef>(value);
  const std::string_view bytes = reference.view();
  switch (type.oid) {
    case type_oid::kText:
    case type_oid::kVarchar:
    case type_oid::kBpchar:
    case type_oid::kName:
      out->append(bytes);
      return Status::Ok();
    case type_oid::kChar:
      out->append(FormatByteChar(bytes));
      return Status::Ok();
    case type_oid::kBytea:
      FormatBytea(bytes, format.bytea_output, out);
      return Status::Ok();
    case type_oid::kNumeric:
      Numeric::Decode(bytes).Format(out);
      return Status::Ok();
    case type_oid::kInet:
    case type_oid::kCidr: {
      HELIOS_TRY(const NetAddress address, DecodeNetAddress(bytes));
      FormatNetAddress(address, type.oid == type_oid::kCidr, out);
      return Status::Ok();
    }
    case type_oid::kPgLsn:
      FormatLsn(bytes, out);
      return Status::Ok();
    case type_oid::kMacaddr:
    case type_oid::kMacaddr8:
      FormatMacAddress(bytes, out);
      return Status::Ok();
    case type_oid::kTid:
      FormatTid(bytes, out);
      return Status::Ok();
    case type_oid::kPgSnapshot:
    case type_oid::kTxidSnapshot: {
      HELIOS_TRY(const TxnSnapshot snapshot, DecodeTxnSnapshot(bytes));
      FormatTxnSnapshot(snapshot, out);
      return Status::Ok();
    }
    case type_oid::kVector:
    case type_oid::kHalfvec:
    case type_oid::kSparsevec:
      FormatEmbedding(type.oid, bytes, out);
      return Status::Ok();
    case type_oid::kTsvector:
      FormatTsvector(bytes, out);
      return Status::Ok();
    case type_oid::kCube:
      FormatCube(bytes, format.extra_float_digits, out);
      return Status::Ok();
    case type_oid::kTsquery:
      FormatTsquery(bytes, out);
      return Status::Ok();
    case type_oid::kInt2Vector:
    case type_oid::kOidVector:
      FormatNumberVector(bytes, out);
      return Status::Ok();
    case type_oid::kRecord:
      return FormatRecordText(bytes, format, out);
    case type_oid::kLtree:
      out->append(FormatLtree(bytes));
      return Status::Ok();
    case type_oid::kAnyArray:
      return FormatArrayText(bytes, format, out);
    default:
      break;
  }
  const TypeInfo* known = FindType(type.oid);
  if (known == nullptr) {
    return FormatUserType(type, PhysicalType::kVarlen, value, format, out);
  }
  if (known->element != kInvalidOid) return FormatArrayText(bytes, format, out);
  if (known->category == TypeCategory::kRange) return FormatRangeText(type.oid, bytes, format, out);
  if (geometry::IsShape(type.oid)) {
    geometry::FormatShape(type.oid, bytes, format.extra_float_digits, out);
    return Status::Ok();
  }
  out->append(bytes);
  return Status::Ok();
}

void FormatDateTime(Oid type, const void* value, const TextFormat& format, std::string* out) {
  switch (type) {
    case type_oid::kDate:
      return FormatDate(LoadRaw<int32_t>(value), format.date_style, format.date_order, out);
    case type_oid::kTime:
      return FormatTime(LoadRaw<int64_t>(value), out);
    case type_oid::kTimetz:
      return FormatTimeTz(LoadRaw<TimeTz>(value), format.date_style, out);
    case type_oid::kTimestamp:
      return FormatTimestamp(LoadRaw<int64_t>(value), format.date_style, format.date_order, out);
    case type_oid::kTimestamptz:
      return FormatTimestamptz(LoadRaw<int64_t>(value), format.date_style, format.date_order,
                               ZoneOf(format), out);
    default:
      return FormatInterval(LoadRaw<Interval>(value), format.interval_style, out);
  }
}

}  // namespace

const TimeZone& ZoneOf(const TextFormat& format) {
  return format.zone == nullptr ? TimeZone::Utc() : *format.zone;
}

Status StoreText(SqlType type, std::string_view text, ValueSink* sink) {
  HELIOS_TRY(ValidateUtf8(text));
  if (type.oid == type_oid::kName) {
    sink->Bytes(TruncateName(text));
    return Status::Ok();
  }
  if (type.oid == type_oid::kChar) {
    sink->Bytes(ParseByteChar(text));
    return Status::Ok();
  }
  std::string scratch;
  HELIOS_TRY(ApplyTextTypmod(type, false, &text, &scratch));
  sink->Bytes(text);
  return Status::Ok();
}

Status ParseTextInto(SqlType type, std::string_view text, const TextFormat& format,
                     ValueSink* sink) {
  switch (type.oid) {
    case type_oid::kBool: {
      HELIOS_TRY(const bool value, ParseBool(text));
      sink->Fixed<uint8_t>(value ? 1 : 0);
      return Status::Ok();
    }
    case type_oid::kInt2:
      return Store(ParseInAnyNotation(ParseInt16, text, format), sink);
    case type_oid::kInt4:
      return Store(ParseInAnyNotation(ParseInt32, text, format), sink);
    case type_oid::kInt8:
      return Store(ParseInAnyNotation(ParseInt64, text, format), sink);
    case type_oid::kFloat4:
      return Store(ParseFloat32(text), sink);
    case type_oid::kFloat8:
      return Store(ParseFloat64(text), sink);
    case type_oid::kOid:
    case type_oid::kXid:
    case type_oid::kCid:
      return Store(ParseOid(text), sink);
    case type_oid::kXid8:
      return Store(ParseXid8(text), sink);
    case type_oid::kMoney:
      return Store(ParseMoney(text), sink);
    case type_oid::kText:
    case type_oid::kVarchar:
      return StoreText(type, text, sink);
    case type_oid::kUuid:
      return Store(ParseUuid(text), sink);
    case type_oid::kDate:
    case type_oid::kTime:
    case type_oid::kTimetz:
    case type_oid::kTimestamp:
    case type_oid::kTimestamptz:
    case type_oid::kInterval:
      return ParseDateTime(type, text, format, sink);
    case type_oid::kVoid:  // Takes anything and keeps nothing.
      sink->Fixed<int32_t>(0);
      return Status::Ok();
    default:
      break;
  }
  if (IsRegType(type.oid)) {
    HELIOS_TRY(const Oid value, ParseRegType(type.oid, text, format.lookup));
    sink->Fixed(value);
    return Status::Ok();
  }
  const TypeInfo* known = FindType(type.oid);
  if (known == nullptr) return ParseUserType(type, text, format, sink);
  const bool is_text_like = type.oid == type_oid::kUnknown || type.oid == type_oid::kCstring;
  if (known->physical != PhysicalType::kVarlen || (known->is_pseudo && !is_text_like)) {
    return NoInput(type, format.lookup);
  }
  return ParseVarlen(type, text, format, sink);
}

Status ParseText(SqlType type, std::string_view text, const TextFormat& format, Vector* out,
                 size_t row) {
  ValueSink sink(out, row);
  return ParseTextInto(type, text, format, &sink);
}

Result<Value> ParseTextValue(SqlType type, std::string_view text, const TextFormat& format) {
  Value value = Value::Null(type);
  ValueSink sink(type, &value);
  HELIOS_TRY(ParseTextInto(type, text, format, &sink));
  return value;
}

Status FormatTextRaw(SqlType type, PhysicalType physical, const void* value,
                     const TextFormat& format, std::string* out) {
  switch (type.oid) {
    case type_oid::kBool:
      out->push_back(LoadRaw<uint8_t>(value) != 0 ? 't' : 'f');
      break;
    case type_oid::kInt2:
      FormatInt64(LoadRaw<int16_t>(value), out);
      break;
    case type_oid::kInt4:
      FormatInt64(LoadRaw<int32_t>(value), out);
      break;
    case type_oid::kInt8:
    case type_oid::kXid8:
      FormatInt64(LoadRaw<int64_t>(value), out);
      break;
    case type_oid::kFloat4:
      FormatFloat32(LoadRaw<float>(value), format.extra_float_digits, out);
      break;
    case type_oid::kFloat8:
      FormatFloat64(LoadRaw<double>(value), format.extra_float_digits, out);
      break;
    case type_oid::kOid:
    case type_oid::kXid:
    case type_oid::kCid:
      FormatInt64(LoadRaw<uint32_t>(value), out);
      break;
    case type_oid::kMoney:
      FormatMoney(LoadRaw<int64_t>(value), out);
      break;
    case type_oid::kUuid:
      FormatUuid(LoadRaw<Uuid>(value), out);
      break;
    case type_oid::kDate:
    case type_oid::kTime:
    case type_oid::kTimetz:
    case type_oid::kTimestamp:
    case type_oid::kTimestamptz:
    case type_oid::kInterval:
      FormatDateTime(type.oid, value, format, out);
      break;
    case type_oid::kVoid:
      break;
    default:
      if (IsRegType(type.oid)) {
        FormatRegType(type.oid, LoadRaw<Oid>(value), format.lookup, out);
        break;
      }
      if (physical == PhysicalType::kVarlen) return FormatVarlen(type, value, format, out);
      return FormatUserType(type, physical, value, format, out);
  }
  return Status::Ok();
}

Status FormatText(const Vector& vector, size_t row, const TextFormat& format, std::string* out) {
  return FormatTextRaw(vector.type(), vector.physical(), RawAt(vector, row), format, out);
}

Result<std::string> FormatTextValue(const Value& value, const TextFormat& format) {
  std::string out;
  const ValueBytes bytes(value);
  HELIOS_TRY(FormatTextRaw(value.type(), value.physical(), bytes.data(), format, &out));
  return out;
}

}  // namespace helios
