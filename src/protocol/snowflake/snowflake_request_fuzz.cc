// All that the API reads of a client: requests, tokens, its own statements, and staged texts.
#include <cstddef>
#include <cstdint>

#include "dialect/snowflake/statements/picker.h"
#include "dialect/snowflake/statements/seal.h"
#include "dialect/snowflake/statements/statements.h"
#include "protocol/snowflake/internal/jwt.h"
#include "protocol/snowflake/internal/text_of_string.h"

namespace helios::protocol::snowflake {
namespace {

void FuzzRequest(std::string_view body) {
  const Result<QueryRequest> request = DecodeQueryRequest(body);
  if (!request.ok()) return;
  (void)QueryToCancel(*request);
  SessionParameters parameters;
  (void)parameters.SetAll(request->parameters, SessionParameters::Origin::kLogin).ok();
  HELIOS_CHECK(CheckJsonObject("{\"a\":" + parameters.ToJson() + "}").ok());
  for (const bool writes_out : {false, true}) {
    size_t position = 0;
    const auto bound = BindStatement(request->sql, request->binds, writes_out, &position);
    if (bound.ok()) (void)bound->Read().ok();
  }
  std::string shown;
  AppendVariant(body, 2, &shown);
  HELIOS_CHECK(CheckJsonObject(shown).ok());
}

// A line with what follows COPY, and then the file.
void FuzzCopy(std::string_view text) {
  const size_t end = text.find('\n');
  Parser heading = ParserOf(text.substr(0, end));
  (void)ReadHeading(heading);
  Parser parser = ParserOf(text.substr(0, end));
  const Result<CopyStatement> copy = ReadCopyStatement(parser);
  const Result<FileFormat> format = MakeFileFormat(copy.ok() ? copy->format : Options());
  if (!format.ok()) return;
  const Selection selection = ReadSelection(
      copy.ok() && !copy->select_list.empty() ? copy->select_list : TokensOf("$1"), format->type);
  if (format->type == FileFormat::Type::kParquet) return;
  auto rows = ReadTextRows(std::make_unique<TextOfString>(text.substr(end + 1)), *format);
  if (!rows.ok()) return;
  const Picker picker(selection.picks, **rows, format->type, "file");
  TextRow row;
  TextRow picked;
  for (Result<bool> more = (*rows)->Next(&row); more.ok() && *more; more = (*rows)->Next(&row)) {
    picker.Take(row, 1, &picked);
    for (size_t index = 0; index < picked.size(); ++index) {
      (void)picker.Convert(index, type_oid::kInt8, &picked[index]).ok();
    }
  }
}

}  // namespace
}  // namespace helios::protocol::snowflake

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  namespace snowflake = helios::protocol::snowflake;
  const std::string_view text(reinterpret_cast<const char*>(data), size);
  snowflake::FuzzRequest(text);
  snowflake::FuzzCopy(text);
  HELIOS_CHECK(!snowflake::VerifyJwt(text, "user", text, 0));
  HELIOS_CHECK(!snowflake::Unseal("secret", text).has_value());
  return 0;
}
