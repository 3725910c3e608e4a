#include "protocol/databricks/internal/thrift.h"

namespace helios::protocol::databricks {
namespace {

constexpr uint32_t kStrictVersion = 0x80010000;
constexpr uint32_t kCallKind = 1;
constexpr int kNestingMax = 64;
// A value takes 56 bytes here, and may take one on the wire.
constexpr size_t kValueCountMax = 1'000'000;

class ThriftReader {
 public:
  explicit ThriftReader(std::string_view bytes) : bytes_(bytes) {}

  Status ReadCall(ThriftCall* call) {
    HELIOS_TRY(const auto version, bytes_.BigEndian<uint32_t>());
    if (version != (kStrictVersion | kCallKind)) return Malformed();
    HELIOS_TRY(call->name, ReadString());
    HELIOS_TRY(call->sequence, bytes_.BigEndian<int32_t>());
    return Read(ThriftType::kStruct, 0, &call->arguments);
  }

  static Status Malformed() {
    return Error(ErrorCode::kProtocolViolation).Message("the request is no Thrift call");
  }

 private:
  Result<std::string_view> ReadString() {
    HELIOS_TRY(const auto length, bytes_.BigEndian<uint32_t>());
    return bytes_.Bytes(length);
  }

  Result<ThriftType> ReadType() {
    HELIOS_TRY(const auto type, bytes_.BigEndian<uint8_t>());
    return static_cast<ThriftType>(type);
  }

  template <typename T>
  Status ReadNumber(ThriftValue* value) {
    HELIOS_TRY(value->number, bytes_.BigEndian<T>());
    return Status::Ok();
  }

  Status ReadFields(int depth, ThriftValue* value) {
    while (true) {
      HELIOS_TRY(const ThriftType type, ReadType());
      if (type == ThriftType::kStop) return Status::Ok();
      ThriftValue& field = value->items.emplace_back();
      HELIOS_TRY(field.id, bytes_.BigEndian<int16_t>());
      HELIOS_TRY(Read(type, depth + 1, &field));
    }
  }

  Status ReadElements(int depth, ThriftValue* value) {
    std::vector<ThriftType> types(value->type == ThriftType::kMap ? 2 : 1);
    for (ThriftType& type : types) {
      HELIOS_TRY(type, ReadType());
    }
    HELIOS_TRY(const auto count, bytes_.BigEndian<uint32_t>());
    for (uint32_t index = 0; index < count; ++index) {
      for (const ThriftType type : types) {
        HELIOS_TRY(Read(type, depth + 1, &value->items.emplace_back()));
      }
    }
    return Status::Ok();
  }

  Status Read(ThriftType type, int depth, ThriftValue* value) {
    if (depth > kNestingMax || ++value_count_ > kValueCountMax) return Malformed();
    value->type = type;
    switch (type) {
      case ThriftType::kBool:
      case ThriftType::kByte:
        return ReadNumber<uint8_t>(value);
      case ThriftType::kInt16:
        return ReadNumber<int16_t>(value);
      case ThriftType::kInt32:
        return ReadNumber<int32_t>(value);
      case ThriftType::kInt64:
      case ThriftType::kDouble:
        return ReadNumber<int64_t>(value);
      case ThriftType::kString: {
        HELIOS_TRY(value->text, ReadString());
        return Status::Ok();
      }
      case ThriftType::kStruct:
        return ReadFields(depth, value);
      case ThriftType::kMap:
      case ThriftType::kSet:
      case ThriftType::kList:
        return ReadElements(depth, value);
      case ThriftType::kStop:
        break;
    }
    return Malformed();
  }

  ByteReader bytes_;
  size_t value_count_ = 0;
};

}  // namespace

const ThriftValue& ThriftValue::operator[](int16_t field_id) const {
  static const ThriftValue kAbsent;
  if (type != ThriftType::kStruct) return kAbsent;
  for (const ThriftValue& field : items) {
    if (field.id == field_id) return field;
  }
  return kAbsent;
}

Result<ThriftCall> ReadThriftCall(std::string_view bytes) {
  ThriftCall call;
  if (!ThriftReader(bytes).ReadCall(&call).ok()) return ThriftReader::Malformed();
  return call;
}

void ThriftWriter::BeginMessage(MessageKind kind, const ThriftCall& call) {
  NumberElement(kStrictVersion | static_cast<uint32_t>(kind));
  StringElement(call.name);
  NumberElement(call.sequence);
}

void ThriftWriter::List(int16_t id, ThriftType element, size_t count) {
  Field(id, ThriftType::kList);
  bytes_.push_back(static_cast<char>(element));
  NumberElement(static_cast<int32_t>(count));
}

void ThriftWriter::Map(int16_t id, ThriftType key, ThriftType value, size_t count) {
  Field(id, ThriftType::kMap);
  bytes_.push_back(static_cast<char>(key));
  bytes_.push_back(static_cast<char>(value));
  NumberElement(static_cast<int32_t>(count));
}

}  // namespace helios::protocol::databricks
