// The functions of the extension unaccent.

#include <algorithm>

#include "common/expr/internal/extension_families.h"
#include "common/textsearch/normalizer.h"
#include "common/textsearch/unaccenter.h"

namespace helios::expr {
namespace {

std::string Unaccent(FunctionCall& call, std::string_view text) {
  return CallState<textsearch::Unaccenter>(call).Run(text);
}

Result<std::string> UnaccentBy(FunctionCall& call, uint32_t oid, std::string_view text) {
  auto& normalizer = CallState<textsearch::Normalizer>(call);
  HELIOS_TRY(const auto dictionary,
             textsearch::RequireDictionary(oid, call.context.text_format.lookup));
  return normalizer.Normalize(dictionary, text).lexeme.value_or(std::string(text));
}

constexpr KernelEntry kKernels[] = {
    {"unaccent_dict", Map<Unaccent>},
    {"unaccent_by", Map<UnaccentBy>},
};

}  // namespace

std::span<const KernelEntry> UnaccentKernels() { return kKernels; }

}  // namespace helios::expr
