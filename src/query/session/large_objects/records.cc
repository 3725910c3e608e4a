#include "query/session/large_objects/records.h"

#include "common/base/codec.h"
#include "common/types/codec/key_codec.h"
#include "common/types/codec/row_codec.h"
#include "query/session/large_objects/spaces.h"

namespace helios::compute {

namespace {

constexpr SqlType kOidType{type_oid::kOid, -1};
constexpr SqlType kInt4Type{type_oid::kInt4, -1};
constexpr SqlType kByteaType{type_oid::kBytea, -1};
constexpr SqlType kTextType{type_oid::kText, -1};

std::shared_ptr<const hidb::TableLayout> MakeLayout(hidb::SpaceId space,
                                                    std::initializer_list<SqlType> types,
                                                    std::vector<uint32_t> key_columns) {
  auto layout = std::make_shared<hidb::TableLayout>();
  layout->space = space;
  for (const SqlType& type : types) {
    hidb::ColumnLayout& column = layout->columns.emplace_back();
    column.id = static_cast<uint16_t>(layout->columns.size());
    column.type = type;
    column.physical = PhysicalTypeOf(type.oid);
  }
  layout->key_columns = std::move(key_columns);
  layout->has_segments = false;
  return layout;
}

Value OidValue(Oid oid) { return Value::Fixed<uint32_t>(kOidType, oid); }

void AppendKeyPart(const Value& value, std::string* key) {
  const Status status = AppendKey(KeyColumn(value.type()), value, key);
  HELIOS_CHECK(status.ok());  // Both types have an order.
}

constexpr size_t kAclEntryBytes = 12;

std::string EncodeAcl(const catalog::Acl& acl) {
  std::string bytes;
  for (const catalog::AclEntry& entry : acl) {
    AppendLittleEndian<uint32_t>(&bytes, entry.grantee);
    AppendLittleEndian<uint32_t>(&bytes, entry.grantor);
    AppendLittleEndian<uint16_t>(&bytes, entry.privileges);
    AppendLittleEndian<uint16_t>(&bytes, entry.grantable);
  }
  return bytes;
}

Result<catalog::Acl> DecodeAcl(std::string_view bytes) {
  if (bytes.size() % kAclEntryBytes != 0) {
    return Error(ErrorCode::kDataCorrupted).Message("malformed acl of a large object");
  }
  catalog::Acl acl;
  for (; !bytes.empty(); bytes.remove_prefix(kAclEntryBytes)) {
    acl.push_back({.grantee = LoadLittleEndian<uint32_t>(bytes.data()),
                   .grantor = LoadLittleEndian<uint32_t>(bytes.data() + 4),
                   .privileges = LoadLittleEndian<uint16_t>(bytes.data() + 8),
                   .grantable = LoadLittleEndian<uint16_t>(bytes.data() + 10)});
  }
  return acl;
}

std::string EncodeRow(std::vector<Value> values, uint32_t writer) {
  std::vector<ColumnId> ids;
  for (size_t i = 0; i < values.size(); ++i) ids.push_back(static_cast<ColumnId>(i + 1));
  RowEncoder encoder(std::move(ids));
  encoder.set_writer(writer);
  std::string row;
  encoder.Encode(values, &row);
  return row;
}

}  // namespace

LargeObjectLayouts LayoutsOf(Oid database) {
  const auto make = [](Oid of) -> LargeObjectLayouts {
    const LargeObjectSpaces spaces = LargeObjectSpaces::Of(of);
    return {MakeLayout(spaces.objects, {kOidType, kOidType, kByteaType, kTextType}, {0}),
            MakeLayout(spaces.pages, {kOidType, kInt4Type, kByteaType}, {0, 1})};
  };
  static const LargeObjectLayouts first = make(catalog::kHeliosDatabase);
  return database == catalog::kHeliosDatabase ? first : make(database);
}

std::string ObjectKey(Oid oid) {
  std::string key;
  AppendKeyPart(OidValue(oid), &key);
  return key;
}

std::string PageKey(Oid oid, int32_t page) {
  std::string key = ObjectKey(oid);
  AppendKeyPart(Value::Int4(page), &key);
  return key;
}

hidb::KeyRange PagesFrom(Oid oid, int32_t first) {
  return {PageKey(oid, first), KeyPrefixEnd(ObjectKey(oid))};
}

std::string EncodeLargeObject(const LargeObject& object, uint32_t writer) {
  return EncodeRow({OidValue(object.oid), OidValue(object.owner),
                    object.acl.has_value() ? Value::Bytes(kByteaType, EncodeAcl(*object.acl))
                                           : Value::Null(kByteaType),
                    object.comment.empty() ? Value::Null(kTextType) : Value::Text(object.comment)},
                   writer);
}

std::string EncodePage(Oid oid, int32_t page, std::string data, uint32_t writer) {
  return EncodeRow({OidValue(oid), Value::Int4(page), Value::Bytes(kByteaType, std::move(data))},
                   writer);
}

Result<LargeObject> DecodeLargeObject(const Chunk& rows, size_t row) {
  LargeObject object;
  object.oid = static_cast<Oid>(rows.column(0).At<int32_t>(row));
  object.owner = static_cast<Oid>(rows.column(1).At<int32_t>(row));
  if (!rows.column(2).IsNull(row)) {
    HELIOS_TRY(object.acl, DecodeAcl(rows.column(2).View(row)));
  }
  if (!rows.column(3).IsNull(row)) object.comment = rows.column(3).View(row);
  return object;
}

}  // namespace helios::compute
