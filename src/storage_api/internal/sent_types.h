#pragma once

#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "common/types/type_lookup.h"
#include "fragment.pb.h"

namespace helios::hidb {

// The types of users that a request brings, where nobody knows the catalog. Names of objects are
// not among them: what needs those is evaluated by compute.
//
// Thread safety: const calls, from any thread.
class SentTypes final : public TypeLookup {
 public:
  // kDataCorrupted for what is no type, or comes twice.
  Status Add(const messages::UserType& type);
  // After the last Add. Whoever looks for the type below a domain must come to an end, and range
  // types must say how their bounds lie.
  Status CheckDomains() const;

  const UserType* FindUserType(Oid oid) const override;
  std::optional<int64_t> EnumKey(Oid type, std::string_view label) const override;
  std::optional<std::string> EnumLabel(Oid type, int64_t key) const override;
  std::vector<int64_t> EnumKeys(Oid type) const override;
  Result<Oid> ResolveName(Oid reg_type, std::string_view text) const override;
  std::optional<std::string> NameOf(Oid reg_type, Oid oid) const override;

 private:
  struct Known {
    UserType type;
    std::map<int64_t, std::string> labels;  // Of an enum.
  };
  const Known* Find(Oid oid) const;

  std::map<Oid, Known> types_;
};

// Collects the types for a message, each once.
class TypeSender {
 public:
  using Messages = google::protobuf::RepeatedPtrField<messages::UserType>;
  // `lookup` may be null: there are none.
  TypeSender(const TypeLookup* lookup, Messages* out) : lookup_(lookup), out_(out) {}

  // The type, if it is a user's, and all that it is made of.
  void Add(Oid type);
  // Those that a record or an array of records has within.
  void AddContent(std::string_view bytes);

 private:
  const TypeLookup* const lookup_;
  Messages* const out_;
  std::map<Oid, bool> seen_;
};

}  // namespace helios::hidb
