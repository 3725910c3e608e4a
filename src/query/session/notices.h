// Notices that protocols tell apart from the others.
#pragma once

#include <string>
#include <utility>

#include "common/base/error_reasons.h"
#include "query/session/result.h"

namespace helios::compute {

// IF EXISTS or IF NOT EXISTS has skipped something, for the cause `what`.
inline Notice SkipNotice(std::string sqlstate, const std::string& what) {
  Notice notice;
  notice.sqlstate = std::move(sqlstate);
  notice.info.message = what + ", skipping";
  notice.is_skip = true;
  return notice;
}

// The same in the place of `error`, with its reason and subjects.
inline Notice SkipNotice(std::string sqlstate, const Status& error) {
  Notice notice = SkipNotice(std::move(sqlstate), error.info().message);
  notice.info.reason = error.info().reason;
  notice.info.subjects = error.info().subjects;
  return notice;
}

// CASCADE drops `what` too.
inline Notice CascadeNotice(const std::string& what) {
  Notice notice;
  notice.info.message = "drop cascades to " + what;
  notice.info.reason = ErrorReason::kDropCascades;
  return notice;
}

}  // namespace helios::compute
