// Reads and writes the JSON of requests and answers. Values stay text until they are asked for, so
// metadata and filters pass through without a tree. Errors are 22023 and name the member.
//
// Thread safety: as value types. Lifetime: the text outlives what reads it.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"
#include "common/types/json/json.h"

namespace helios::protocol::pinecone {

// The members of an object. The getters take a member that is null for one that is absent.
class JsonObject {
 public:
  struct Member {
    std::string name;
    std::string_view value;
  };

  // Of any bytes. An empty text is an empty object.
  static Result<JsonObject> Parse(std::string_view text);
  // Of a value within a text that Parse has taken. `what` names it in errors.
  static Result<JsonObject> Of(std::string_view value, std::string_view what);

  const std::vector<Member>& members() const { return members_; }
  // The text of the value; empty when absent. "topK" also finds "top_k", as protobuf's JSON asks.
  std::string_view Find(std::string_view name) const;
  bool Has(std::string_view name) const { return !Find(name).empty(); }

  // What is absent is empty, or false.
  Result<JsonObject> Object(std::string_view name) const;
  Result<std::string> Text(std::string_view name) const;
  Result<bool> Flag(std::string_view name) const;
  Result<std::optional<double>> Number(std::string_view name) const;
  Result<std::optional<uint32_t>> Count(std::string_view name) const;
  Result<std::vector<JsonMember>> List(std::string_view name) const;
  Result<std::vector<std::string>> Texts(std::string_view name) const;

 private:
  std::vector<Member> members_;
};

// These read a value within a text that JsonObject::Parse has taken. An empty text is an empty
// list.
Result<std::string> ReadText(std::string_view value, std::string_view what);
Result<double> ReadNumber(std::string_view value, std::string_view what);
Result<std::vector<float>> ReadFloats(std::string_view value, std::string_view what);
Result<std::vector<uint32_t>> ReadCounts(std::string_view value, std::string_view what);

// Before an element or a member, unless it is the first. Requires: the bracket or brace is written.
inline void AppendComma(std::string* out) {
  if (out->back() != '[' && out->back() != '{') *out += ',';
}
// The shortest text that reads back as the value, with a fraction or an exponent, since clients
// check for floats. What is not finite becomes the largest float, or 0.
void AppendFloat(float value, std::string* out);
void AppendFloats(std::span<const float> values, std::string* out);

// Values as JSON text, by their names.
using JsonMap = std::map<std::string, std::string>;
JsonMap ToMap(const JsonObject& object);
std::string ToJson(const JsonMap& members);

}  // namespace helios::protocol::pinecone
