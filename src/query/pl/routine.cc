#include "query/pl/routine.h"

#include "query/pl/internal/frame.h"
#include "query/pl/internal/routine_state.h"

namespace helios::pl {

Routine::Routine(std::shared_ptr<const Program> program, Host& host)
    : state_(std::make_unique<RoutineState>(std::move(program), host)) {}
Routine::~Routine() = default;

Status Routine::Prepare() { return state_->Prepare(); }

Result<Value> Routine::Run(const Call& call) {
  HELIOS_TRY(state_->Prepare());
  return Frame(*state_, call).Run();
}

}  // namespace helios::pl
