// convert(), convert_from() and convert_to(): bytes of other encodings.

#include "common/expr/kernel/families.h"
#include "common/types/charset.h"
#include "common/types/text.h"

namespace helios::expr {
namespace {

Result<const Charset*> NamedCharset(std::string_view which, std::string_view name) {
  if (const Charset* charset = Charset::Find(name)) return charset;
  return Error(ErrorCode::kInvalidParameterValue)
      .Message("invalid {}encoding name \"{}\"", which, name);
}

Result<std::string> ConvertFrom(std::string_view bytes, std::string_view name) {
  HELIOS_TRY(const Charset* charset, NamedCharset("source ", name));
  std::string text;
  HELIOS_TRY(charset->Decode(bytes, &text));
  return text;
}
Result<std::string> ConvertTo(std::string_view text, std::string_view name) {
  HELIOS_TRY(const Charset* charset, NamedCharset("destination ", name));
  std::string bytes;
  HELIOS_TRY(charset->Encode(text, &bytes));
  return bytes;
}
Result<std::string> Convert(std::string_view bytes, std::string_view from, std::string_view to) {
  HELIOS_TRY(const std::string text, ConvertFrom(bytes, from));
  return ConvertTo(text, to);
}
Result<int32_t> Length(std::string_view bytes, std::string_view name) {
  HELIOS_TRY(const Charset* charset, NamedCharset("", name));
  std::string text;
  HELIOS_TRY(charset->Decode(bytes, &text));
  return static_cast<int32_t>(Utf8Length(text));
}

constexpr KernelEntry kKernels[] = {
    {"pg_convert_from", Map<ConvertFrom>},
    {"pg_convert_to", Map<ConvertTo>},
    {"pg_convert", Map<Convert>},
    {"length_in_encoding", Map<Length>},
};

}  // namespace

std::span<const KernelEntry> CharsetKernels() { return kKernels; }

}  // namespace helios::expr
