#include "common/base/status.h"

namespace helios {

std::string Status::ToString() const {
  if (ok()) return "OK";
  std::string text = fmt::format("ERROR {}: {}", SqlState(info_->code), info_->message);
  if (!info_->detail.empty()) text += " DETAIL: " + info_->detail;
  if (!info_->hint.empty()) text += " HINT: " + info_->hint;
  if (!info_->context.empty()) text += " CONTEXT: " + info_->context;
  return text;
}

void Error::SetMessage(fmt::string_view format, fmt::format_args args) {
  info_.message = fmt::vformat(format, args);
  if (info_.reason == ErrorReason{}) return;
  for (int i = 0; args.get(i); ++i) {
    const auto argument = args.get(i);
    info_.subjects.push_back(fmt::vformat("{}", fmt::format_args(&argument, 1)));
  }
}

}  // namespace helios
