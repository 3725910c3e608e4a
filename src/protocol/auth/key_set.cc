#include "protocol/auth/key_set.h"

#include <algorithm>

#include "common/types/json/json.h"
#include "common/types/json/members.h"

namespace helios::protocol {
namespace {

// Null: it is of no use.
std::unique_ptr<sys::PublicKey> PublicKeyOf(std::string_view json) {
  const auto number = [json](std::string_view name) {
    Result<std::string> bytes = DecodeBase64Url(TextMemberOf(json, name));
    return bytes.ok() ? std::move(bytes).value() : std::string();
  };
  const std::string use = TextMemberOf(json, "use");
  if (!use.empty() && use != "sig") return nullptr;
  const std::string kind = TextMemberOf(json, "kty");
  if (kind == "RSA") return sys::PublicKey::FromRsa(number("n"), number("e"));
  if (kind != "EC" && kind != "OKP") return nullptr;
  return sys::PublicKey::FromCurve(TextMemberOf(json, "crv"), number("x"), number("y"));
}

}  // namespace

Result<KeySet> KeySet::Parse(std::string_view json) {
  const std::string_view list = CheckJsonObject(json).ok() ? MemberOf(json, "keys") : "null";
  KeySet set;
  if (JsonTypeOf(list) == JsonType::kArray) {
    for (const JsonMember& element : JsonMembers(list)) {
      std::unique_ptr<sys::PublicKey> key = PublicKeyOf(element.value);
      if (key == nullptr) continue;
      set.keys_.push_back(
          {TextMemberOf(element.value, "kid"), TextMemberOf(element.value, "alg"), std::move(key)});
    }
  }
  if (!set.keys_.empty()) return set;
  return Error(ErrorCode::kInvalidTextRepresentation).Message("the key set has no usable key");
}

bool KeySet::HasSigned(const WebToken& token) const {
  const std::string id = TextMemberOf(token.header, "kid");
  const std::string algorithm = TextMemberOf(token.header, "alg");
  return std::ranges::any_of(keys_, [&](const Key& key) {
    return (id.empty() || key.id.empty() || key.id == id) &&
           (key.algorithm.empty() || key.algorithm == algorithm) &&
           key.key->Verifies(algorithm, token.signed_text, token.signature);
  });
}

}  // namespace helios::protocol
