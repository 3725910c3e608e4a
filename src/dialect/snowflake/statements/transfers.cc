#include "dialect/snowflake/statements/transfers.h"

#include "common/base/ascii.h"
#include "common/sys/files.h"
#include "dialect/snowflake/statements/locations.h"
#include "dialect/snowflake/statements/seal.h"

namespace helios::protocol::snowflake {
namespace {

constexpr int64_t kLinkUs = 3600 * sys::kMicrosPerSecond;
constexpr size_t kFileNameBytesMax = 1024;

std::string UrlOf(const Scope& scope, const FileLink& link) {
  const std::string content = JsonBuilder()
                                  .Text("m", link.method)
                                  .Number("u", link.role)
                                  .Number("s", link.stage_id)
                                  .Text("n", link.name)
                                  .Bool("o", link.overwrites)
                                  .Bool("c", link.compresses)
                                  .Number("e", scope.services.clock.MonotonicMicros() + kLinkUs)
                                  .Finish();
  return fmt::format("{}{}{}", scope.origin, kFilesPath, Seal(scope.services.link_secret, content));
}

std::string ReadClientPath(Parser& parser) {
  constexpr std::string_view kScheme = "file://";
  if (!parser.Is(TokenKind::kText) || !AsciiLower(parser.token().value).starts_with(kScheme)) {
    parser.Fail();
    return "";
  }
  return parser.ReadText().substr(kScheme.size());
}

std::string StageInfoOf(const Scope& scope, const std::string& url) {
  return JsonBuilder()
      .Text("locationType", "GCS")
      .Text("location", "helios/stage/")
      .Text("path", "stage/")
      .Text("region", "local")
      // A driver that is left without a link must not turn to Google's servers.
      .Text("endPoint", scope.origin.substr(scope.origin.rfind('/') + 1))
      .Bool("isClientSideEncrypted", false)
      .TextOrNull("presignedUrl", url)
      .Raw("creds", "{}")
      .Finish();
}

std::string OneOf(std::string_view text) { return '[' + JsonString(text) + ']'; }

}  // namespace

Result<Answer> RunPut(const Scope& scope, Parser& parser) {
  const std::string path = ReadClientPath(parser);
  // Drivers repeat the statement for each file, and leave out its binds then.
  std::string& text = scope.state.work().put_location;
  if (parser.Is(TokenKind::kParameter) && !text.empty()) {
    parser.Advance();
  } else {
    text = ReadLocationText(parser);
  }
  OptionReader reader(ReadOptions(parser), "PUT");
  HELIOS_TRY(FinishReading(parser));
  FileLink link{.method = "PUT",
                .role = scope.state.role(),
                .overwrites = reader.Bool("OVERWRITE", false),
                .compresses = reader.Bool("AUTO_COMPRESS", true)};
  const int32_t parallel = std::max(reader.Count("PARALLEL", 4), 1);
  const std::string compression =
      reader.Choice("SOURCE_COMPRESSION", {"AUTO_DETECT", "NONE", "GZIP", "ZSTD"});
  HELIOS_TRY(reader.Finish());
  HELIOS_TRY(const Location location, FindLocation(scope, text));
  link.stage_id = location.stage.id;
  link.name = location.prefix;
  if (!link.name.empty() && !link.name.ends_with('/')) link.name.push_back('/');
  const std::string_view file = std::string_view(path).substr(path.find_last_of("/\\") + 1);
  if (file.find_first_of("*?") == std::string_view::npos) link.name.append(file);
  if (link.name.size() > kFileNameBytesMax) {
    return Error(ErrorCode::kNameTooLong).Message("the name of the staged file is too long");
  }
  // Newer drivers only ask to spare an existing file where the link allows these headers.
  const std::string url =
      UrlOf(scope, link) +
      "?X-Goog-SignedHeaders=host%3Bx-goog-if-generation-match%3Bx-goog-meta-sfc-digest";
  Answer answer{.type = StatementType::kPut};
  answer.transfer.Text("command", "UPLOAD")
      .Raw("src_locations", OneOf(path))
      .Bool("autoCompress", link.compresses)
      .Bool("overwrite", link.overwrites)
      .Text("sourceCompression", AsciiLower(compression))
      .Number("parallel", parallel)
      // Drivers cut larger files into parts, which a signed link cannot take.
      .Number("threshold", 2 * StageStore::kFileBytesMax)
      .Null("encryptionMaterial")
      .Raw("stageInfo", StageInfoOf(scope, url));
  return answer;
}

Result<Answer> RunGet(const Scope& scope, Parser& parser) {
  const std::string text = ReadLocationText(parser);
  const std::string path = ReadClientPath(parser);
  OptionReader reader(ReadOptions(parser), "GET");
  HELIOS_TRY(FinishReading(parser));
  const int32_t parallel = std::max(reader.Count("PARALLEL", 10), 1);
  const std::string pattern = reader.Text("PATTERN");
  HELIOS_TRY(reader.Finish());
  HELIOS_TRY(const Location location, FindLocation(scope, text));
  HELIOS_TRY(const std::vector<FilePtr> files, FilesAt(scope, location, pattern));
  std::vector<std::string> names;
  std::vector<std::string> urls;
  for (const FilePtr& file : files) {
    names.push_back(JsonString(file->name));
    urls.push_back(
        JsonString(UrlOf(scope, {"GET", scope.state.role(), location.stage.id, file->name})));
  }
  Answer answer{.type = StatementType::kGet};
  answer.transfer.Text("command", "DOWNLOAD")
      .Raw("src_locations", JsonArray(names))
      .Raw("presignedUrls", JsonArray(urls))
      .Text("localLocation", path)
      .Number("parallel", parallel)
      .Raw("encryptionMaterial", JsonArray(std::vector<std::string>(files.size(), "null")))
      .Raw("stageInfo", StageInfoOf(scope, ""));
  return answer;
}

}  // namespace helios::protocol::snowflake
