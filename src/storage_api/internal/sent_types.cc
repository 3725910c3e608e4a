#include "storage_api/internal/sent_types.h"

#include <utility>

#include "common/types/record.h"
#include "storage_api/internal/value_codec.h"

namespace helios::hidb {

Status SentTypes::Add(const messages::UserType& type) {
  if (type.oid() < kFirstUserOid) return Malformed("type");
  Known known;
  HELIOS_TRY(known.type.kind, ToEnum(type.kind(), UserKind::kRange));
  HELIOS_TRY(known.type.physical, ToEnum(type.physical(), PhysicalType::kVarlen));
  const bool is_varlen = known.type.physical == PhysicalType::kVarlen;
  const bool is_range = known.type.kind == UserKind::kRange;
  if (is_range != HoldsRanges(type.oid())) return Malformed("type");
  const bool is_made_of_others =
      known.type.kind == UserKind::kComposite || known.type.kind == UserKind::kArray || is_range;
  if (is_made_of_others && !is_varlen) return Malformed("type");
  if (known.type.kind == UserKind::kEnum && known.type.physical != PhysicalType::kInt64) {
    return Malformed("type");
  }
  known.type.sql_name = type.sql_name();
  known.type.element = type.element();
  known.type.array = type.array();
  known.type.base = {type.base().oid(), type.base().typmod()};
  if (is_range) {
    const messages::RangeType& range = type.range();
    known.type.range = {
        .range = IsRangeType(type.oid()) ? type.oid() : RangeOfUserMultirange(type.oid()),
        .subtype = range.subtype(),
        .order_type = range.order_type()};
    known.type.range.multirange = MultirangeOfUserRange(known.type.range.range);
    HELIOS_TRY(known.type.range.physical, ToEnum(range.physical(), PhysicalType::kVarlen));
  }
  if (type.field_types_size() != type.field_names_size()) return Malformed("type");
  for (const messages::Type& field : type.field_types()) {
    known.type.field_types.push_back({field.oid(), field.typmod()});
  }
  known.type.field_names.assign(type.field_names().begin(), type.field_names().end());
  for (const messages::UserType::Label& label : type.labels()) {
    known.labels.emplace(label.key(), label.text());
  }
  return types_.emplace(type.oid(), std::move(known)).second ? Status::Ok() : Malformed("type");
}

Status SentTypes::CheckDomains() const {
  for (const auto& [oid, known] : types_) {
    const RangeType& range = known.type.range;
    // The two are what bounds are read and written as.
    if (known.type.kind == UserKind::kRange &&
        (PhysicalTypeOf(range.subtype, this) != range.physical ||
         (range.physical != PhysicalType::kInt64 &&
          PhysicalTypeOf(range.order_type) != range.physical))) {
      return Malformed("range type");
    }
    if (known.type.kind != UserKind::kDomain) continue;
    const Known* below = &known;
    Oid base = oid;
    for (size_t step = 0; below != nullptr && below->type.kind == UserKind::kDomain; ++step) {
      if (step == types_.size()) return Malformed("domain");
      base = below->type.base.oid;
      below = Find(base);
    }
    if (PhysicalTypeOf(base, this) != known.type.physical) return Malformed("domain");
  }
  return Status::Ok();
}

const SentTypes::Known* SentTypes::Find(Oid oid) const {
  const auto found = types_.find(oid);
  return found == types_.end() ? nullptr : &found->second;
}

const TypeLookup::UserType* SentTypes::FindUserType(Oid oid) const {
  const Known* const known = Find(oid);
  return known == nullptr ? nullptr : &known->type;
}

std::optional<int64_t> SentTypes::EnumKey(Oid type, std::string_view label) const {
  const Known* const known = Find(type);
  if (known == nullptr) return std::nullopt;
  for (const auto& [key, text] : known->labels) {
    if (text == label) return key;
  }
  return std::nullopt;
}

std::optional<std::string> SentTypes::EnumLabel(Oid type, int64_t key) const {
  const Known* const known = Find(type);
  if (known == nullptr) return std::nullopt;
  const auto found = known->labels.find(key);
  if (found == known->labels.end()) return std::nullopt;
  return found->second;
}

std::vector<int64_t> SentTypes::EnumKeys(Oid type) const {
  std::vector<int64_t> keys;
  if (const Known* const known = Find(type)) {
    for (const auto& [key, text] : known->labels) keys.push_back(key);
  }
  return keys;
}

Result<Oid> SentTypes::ResolveName(Oid, std::string_view text) const {
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("the name \"{}\" cannot be looked up in storage", text);
}

std::optional<std::string> SentTypes::NameOf(Oid, Oid) const { return std::nullopt; }

void TypeSender::Add(Oid type) {
  if (type < kFirstUserOid || lookup_ == nullptr) return;
  if (!seen_.emplace(type, true).second) return;
  const TypeLookup::UserType* const user = lookup_->FindUserType(type);
  if (user == nullptr) return;
  messages::UserType* const out = out_->Add();
  out->set_oid(type);
  out->set_kind(static_cast<uint32_t>(user->kind));
  out->set_sql_name(user->sql_name);
  out->set_physical(static_cast<uint32_t>(user->physical));
  out->set_element(user->element);
  out->set_array(user->array);
  EncodeType(user->base, PhysicalTypeOf(user->base.oid, lookup_), out->mutable_base());
  if (user->kind == TypeLookup::UserKind::kRange) {
    out->mutable_range()->set_subtype(user->range.subtype);
    out->mutable_range()->set_order_type(user->range.order_type);
    out->mutable_range()->set_physical(static_cast<uint32_t>(user->range.physical));
  }
  for (size_t i = 0; i < user->field_types.size(); ++i) {
    const SqlType field = user->field_types[i];
    EncodeType(field, PhysicalTypeOf(field.oid, lookup_), out->add_field_types());
    out->add_field_names(user->field_names[i]);
  }
  if (user->kind == TypeLookup::UserKind::kEnum) {
    for (const int64_t key : lookup_->EnumKeys(type)) {
      messages::UserType::Label* const label = out->add_labels();
      label->set_key(key);
      label->set_text(lookup_->EnumLabel(type, key).value_or(""));
    }
  }
  // After the last use of `user`: looking up others may move it.
  const TypeLookup::UserType parts = *user;
  Add(parts.element);
  Add(parts.array);
  Add(parts.base.oid);
  Add(parts.range.range);
  Add(parts.range.multirange);
  Add(parts.range.subtype);
  for (const SqlType& field : parts.field_types) Add(field.oid);
}

void TypeSender::AddContent(std::string_view bytes) {
  if (!IsRecord(bytes)) return;
  const RecordReader record(bytes);
  for (size_t i = 0; i < record.field_count(); ++i) {
    Add(record.field(i).type);
    AddContent(record.field(i).bytes);
  }
}

}  // namespace helios::hidb
