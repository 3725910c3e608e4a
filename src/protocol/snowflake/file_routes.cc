// Uploads and downloads of staged files, by the links that PUT and GET have signed.
#include "common/types/io.h"
#include "dialect/snowflake/errors/errors.h"
#include "dialect/snowflake/statements/seal.h"
#include "dialect/snowflake/statements/transfers.h"
#include "protocol/snowflake/internal/routes.h"

namespace helios::protocol::snowflake {
namespace {

// None: it is forged, has expired, or is for another method.
std::optional<FileLink> LinkOf(Services& services, const http::Request& request) {
  const std::optional<std::string> content =
      Unseal(services.link_secret, std::string_view(request.path).substr(kFilesPath.size()));
  if (!content.has_value()) return std::nullopt;
  const auto number = [&](std::string_view key) {
    return ParseInt64(MemberOf(*content, key)).value();
  };
  FileLink link{.method = TextMemberOf(*content, "m"),
                .role = static_cast<Oid>(number("u")),
                .stage_id = static_cast<uint64_t>(number("s")),
                .name = TextMemberOf(*content, "n"),
                .overwrites = MemberOf(*content, "o") == "true",
                .compresses = MemberOf(*content, "c") == "true",
                .end_us = number("e")};
  const bool fits = (link.method == "PUT") == (request.method == "PUT");
  if (!fits || link.end_us <= services.clock.MonotonicMicros()) return std::nullopt;
  return link;
}

// Null: there is none.
FilePtr FileNamed(Services& services, const FileLink& link) {
  const std::vector<FilePtr> files = services.stages.Files(link.role, link.stage_id, link.name);
  return files.empty() || files.front()->name != link.name ? nullptr : files.front();
}

}  // namespace

size_t UploadBytesMax(Services& services, const http::Request& head) {
  return LinkOf(services, head).has_value() ? StageStore::kFileBytesMax : 0;
}

http::Response TakeFile(Services& services, const http::Request& request) {
  std::optional<FileLink> link = LinkOf(services, request);
  if (!link.has_value()) return http::PlainAnswer(404);
  std::string& name = link->name;
  if (name.empty() || name.ends_with('/')) {
    // The same PUT again then adds nothing, and two files with one content stay two.
    name += "file_" + sys::HexEncode(sys::Md5(request.body));
    const std::string what = fmt::format("{}/{}", link->stage_id, name);
    name += fmt::format("_{}", services.stages.CountUpload(link->end_us, what));
  }
  if (link->compresses && request.body.starts_with("\x1f\x8b") && !name.ends_with(".gz")) {
    name += ".gz";
  }
  if (request.Header("x-goog-if-generation-match") == "0" &&
      FileNamed(services, *link) != nullptr) {
    return http::PlainAnswer(412);  // The driver reports it as skipped.
  }
  const Status put =
      services.stages.PutFile(link->role, link->stage_id, name, request.body, link->overwrites);
  if (put.ok()) return {};
  // Drivers would repeat an upload that gets 400, 403 or 5xx.
  const int status = put.Is(ErrorCode::kDuplicateFile)     ? 409
                     : put.Is(ErrorCode::kUndefinedObject) ? 404
                                                           : 413;
  return {.status = status, .body = WholeMessage(put)};
}

http::Response SendFile(Services& services, const http::Request& request) {
  const std::optional<FileLink> link = LinkOf(services, request);
  if (!link.has_value()) return http::PlainAnswer(404);
  const FilePtr file = FileNamed(services, *link);
  if (file == nullptr) return http::PlainAnswer(404);
  Result<std::string> bytes = file->Read();
  if (!bytes.ok()) return http::PlainAnswer(500);
  return {.content_type = "application/octet-stream", .body = std::move(bytes).value()};
}

}  // namespace helios::protocol::snowflake
