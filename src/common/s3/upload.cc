#include "common/s3/upload.h"

#include <fmt/format.h>

#include <vector>

#include "common/s3/xml.h"

namespace helios::s3 {

Upload::~Upload() {
  if (upload_query_.empty()) return;
  // Also if the statement is canceled. Parts that stay are no object, but take space.
  Client client(client_.location(), /*is_canceled=*/nullptr);
  SignedRequest request = client.RequestOf("DELETE", name_);
  request.query = upload_query_;
  static_cast<void>(client.Ask(request, "", sys::kMicrosPerSecond).ok());
}

Status Upload::Append(std::string_view bytes) {
  // S3 takes 10,000 parts of at least 5 MiB, so later ones grow.
  const size_t part_bytes = (size_t{8} << 20) * (1 + part_count_ / 500);
  pending_.append(bytes);
  return pending_.size() < part_bytes ? Status::Ok() : SendPart();
}

Status Upload::SendPart() {
  if (upload_query_.empty()) {
    SignedRequest begin = client_.CreationOf("POST", name_);
    begin.query = "uploads=";
    HELIOS_TRY(const sys::HttpResponse begun, client_.Require("write", name_, begin, ""));
    const std::vector<std::string> ids = XmlTexts(begun.body, "UploadId");
    if (ids.empty()) return client_.Refused("write", name_, begun);
    upload_query_ = "uploadId=" + EncodeUri(ids[0], false);
  }
  SignedRequest request = client_.RequestOf("PUT", name_);
  request.query = fmt::format("partNumber={}&{}", ++part_count_, upload_query_);
  HELIOS_TRY(sys::HttpResponse response, client_.Require("write", name_, request, pending_));
  parts_xml_ += fmt::format("<Part><PartNumber>{}</PartNumber><ETag>{}</ETag></Part>", part_count_,
                            response.headers["etag"]);
  pending_.clear();
  return Status::Ok();
}

Status Upload::Finish() {
  if (upload_query_.empty()) return client_.Put(name_, pending_);
  if (!pending_.empty()) HELIOS_TRY(SendPart());
  SignedRequest request = client_.RequestOf("POST", name_);
  request.query = upload_query_;
  const Result<sys::HttpResponse> response =
      client_.Ask(request, "<CompleteMultipartUpload>" + parts_xml_ + "</CompleteMultipartUpload>",
                  Client::kDownloadUs);
  // The store says 200 before it has joined the parts, and may still fail.
  if (!response.ok() || !IsSuccess(*response) || XmlTexts(response->body, "ETag").empty())
    return client_.Refused("write", name_, response);
  upload_query_.clear();
  return Status::Ok();
}

}  // namespace helios::s3
