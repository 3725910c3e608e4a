#include "query/session/cancellation.h"

#include "common/base/canceled.h"
#include "common/base/error_reasons.h"

namespace helios::compute {

void Cancellation::Begin() {
  Replace(Reason::kNone);
  is_canceled_.store(false);
  // Terminate sets the reason first: whichever step it comes between, it is seen here or later.
  if (reason_.load() != Reason::kNone) is_canceled_.store(true);
  is_running_.store(true);
  if (!is_in_program() || has_program_heard_) return;
  if (const Reason reason = program_reason_.load(); reason != Reason::kNone) Request(reason);
}

void Cancellation::End() {
  is_running_.store(false);
  has_program_heard_ |= is_canceled_.load();
}

void Cancellation::BeginProgram() {
  program_reason_.store(Reason::kNone);
  has_program_heard_ = false;
  is_in_program_.store(true);
}

Status Cancellation::CheckProgram() {
  const Reason reason = ends_session() ? Reason::kTerminate : program_reason_.load();
  if (reason == Reason::kNone) return Status::Ok();
  has_program_heard_ = true;
  Replace(reason);
  return Explain(Canceled());
}

void Cancellation::Cancel() {
  if (is_running_.load() || is_in_program()) Request(Reason::kUser);
}

void Cancellation::Request(Reason reason) {
  program_reason_.store(reason);
  Replace(reason);
  is_canceled_.store(true);
}

void Cancellation::Replace(Reason reason) {
  Reason before = reason_.load();
  while (before != reason && before != Reason::kTerminate &&
         !reason_.compare_exchange_weak(before, reason)) {
  }
}

Status Cancellation::Explain(Status status) const {
  if (!status.Is(ErrorCode::kQueryCanceled)) return status;
  switch (reason_.load()) {
    case Reason::kTimeout:
      return Error(ErrorCode::kQueryCanceled, ErrorReason::kStatementTimeout)
          .Message("canceling statement due to statement timeout");
    case Reason::kTerminate:
      return Error(ErrorCode::kAdminShutdown)
          .Message("terminating connection due to administrator command");
    case Reason::kUser:
      return Canceled();
    case Reason::kNone:
      return status;
  }
  return status;
}

}  // namespace helios::compute
