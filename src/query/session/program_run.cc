#include "query/session/program_run.h"

#include "query/session/session_parts.h"

namespace helios::compute {

ProgramRun::ProgramRun(Session& session, std::string_view text)
    : session_(session),
      state_(dynamic_cast<SessionParts&>(session).state()),
      limits_(state_.work_limits()),
      memory_(&state_.memory()) {
  state_.cancellation().BeginProgram();
  state_.BeginStatement(text, nullptr);
  timer_.emplace(state_);
}

ProgramRun::~ProgramRun() {
  state_.cancellation().EndProgram();
  state_.EndStatement(session_.transaction_status());
}

Status ProgramRun::CheckCanceled() { return state_.cancellation().CheckProgram(); }

Status ProgramRun::Hold(size_t bytes) {
  constexpr size_t kGrainBytes = 64 << 10;
  bytes -= bytes % kGrainBytes;
  return bytes == memory_.bytes() ? Status::Ok() : memory_.Resize(bytes);
}

}  // namespace helios::compute
