// Parses arbitrary bytes as the body of a function. Every query of what parses lies in the body.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "common/base/check.h"
#include "common/types/text.h"
#include "query/pl/program.h"

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using helios::pl::RoutineKind;
  if (size == 0) return 0;
  // The first byte chooses what the body belongs to.
  helios::pl::Signature signature;
  signature.kind = static_cast<RoutineKind>(data[0] & 3);
  signature.name = "f";
  signature.returns_set = (data[0] & 4) != 0;
  if ((data[0] & 8) != 0) signature.result = {helios::type_oid::kInt4};
  if (signature.kind == RoutineKind::kFunction) {
    signature.arguments.push_back({"a", {helios::type_oid::kInt4}});
    if ((data[0] & 16) != 0) {
      signature.arguments.push_back(
          {"b", {helios::type_oid::kRecord}, helios::pl::ArgumentMode::kOut});
    }
  }
  const std::string_view body(reinterpret_cast<const char*>(data + 1), size - 1);
  const auto program = helios::pl::Parse(body, signature);
  if (!program.ok()) {
    HELIOS_CHECK(program.status().info().position <= static_cast<int>(size) + 1);
    return 0;
  }
  const auto length = static_cast<int>(helios::Utf8Length(body));
  for (const helios::pl::QueryText& query : (*program)->queries()) {
    HELIOS_CHECK(query.location <= length);
  }
  return 0;
}
