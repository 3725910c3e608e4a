// Calls, and the handles of prepared batches:
//
//   sp_prepare    handle OUTPUT, parameters, text, options
//   sp_execute    handle, values...
//   sp_prepexec   handle OUTPUT, parameters, text, values...
//   sp_unprepare  handle

#include "protocol/tds/procedures.h"

#include <string_view>
#include <utility>
#include <vector>

#include "protocol/tds/internal/arguments.h"

namespace helios::protocol::tds {

Status Procedures::Run(Call& call, Reply& reply) {
  const int32_t handle_before = last_handle_;
  HELIOS_TRY(const tsql::Outcome outcome, Dispatch(call, reply));
  std::span<const tsql::Argument> outputs = call.arguments;
  if (!outcome.return_code.has_value()) {
    // A batch stays prepared though its first run has failed, so the client needs its handle.
    const bool has_handle = last_handle_ != handle_before && prepared_.contains(last_handle_);
    outputs = outputs.first(has_handle ? 1 : 0);
  }
  return reply.EndCall(outcome.return_code, outputs, outcome.has_failed);
}

Procedures::Outcome Procedures::Dispatch(Call& call, Reply& reply) {
  switch (call.procedure) {
    case Procedure::kOther:
      return conversation_.CallProcedure(call.name, call.arguments, reply);
    case Procedure::kExecuteSql:
      return conversation_.CallProcedure("sp_executesql", call.arguments, reply);
    case Procedure::kPrepare:
    case Procedure::kCursorPrepare:
      return Prepare(call, reply);
    case Procedure::kExecute: {
      HELIOS_TRY(const tsql::BatchPtr batch, FindBatch(call, reply));
      return Execute(batch, call, 1, reply);
    }
    case Procedure::kPrepExec: {
      HELIOS_TRY(const tsql::BatchPtr batch, KeepBatch(call, 1, reply));
      return Execute(batch, call, 3, reply);
    }
    case Procedure::kUnprepare:
    case Procedure::kCursorUnprepare: {
      HELIOS_TRY(const tsql::BatchPtr batch, FindBatch(call, reply));
      if (batch == nullptr) return kCallFailed;
      ForgetBatch(*IntegerAt(call, 0));
      return kCallSucceeded;
    }
    case Procedure::kPrepExecRpc:
      return Error(ErrorCode::kFeatureNotSupported).Message("sp_prepexecrpc is not supported");
    default:
      return DispatchCursor(call, reply);
  }
}

Result<int32_t> Procedures::NewHandle(size_t byte_count) {
  if (prepared_.size() + cursors_.size() >= kHandleCountMax ||
      held_bytes_ + byte_count > kHeldBytesMax) {
    return Error(ErrorCode::kProgramLimitExceeded)
        .Message("the connection holds too many prepared statements and cursors")
        .Hint("Close those that are no longer needed.");
  }
  do {
    last_handle_ = last_handle_ == INT32_MAX ? 1 : last_handle_ + 1;
  } while (prepared_.contains(last_handle_) || cursors_.contains(last_handle_));
  held_bytes_ += byte_count;
  return last_handle_;
}

Result<Procedures::Prepared> Procedures::ReadBatch(const Call& call, size_t text_at,
                                                   size_t parameters_at, Reply& reply) {
  if (text_at >= call.arguments.size()) return WrongArgument(call, text_at, "a text");
  HELIOS_TRY(const std::string_view text, TextAt(call, text_at));
  HELIOS_TRY(const std::string_view parameters, TextAt(call, parameters_at));
  HELIOS_TRY(tsql::BatchPtr batch, conversation_.Prepare(text, parameters, reply));
  return Prepared{std::move(batch), text.size() + parameters.size()};
}

Result<tsql::BatchPtr> Procedures::KeepBatch(Call& call, size_t parameters_at, Reply& reply) {
  // Drivers that prepare a statement again hand in its old handle, and never close that.
  HELIOS_TRY(const int32_t old_handle, IntegerAt(call, 0));
  HELIOS_TRY(const Prepared prepared, ReadBatch(call, parameters_at + 1, parameters_at, reply));
  if (prepared.batch == nullptr) return prepared.batch;
  ForgetBatch(old_handle);
  HELIOS_TRY(const int32_t handle, NewHandle(prepared.byte_count));
  prepared_.emplace(handle, prepared);
  SetInteger(call, 0, handle);
  return prepared.batch;
}

Result<tsql::BatchPtr> Procedures::FindBatch(const Call& call, Reply& reply) {
  HELIOS_TRY(const int32_t handle, IntegerAt(call, 0));
  if (const auto found = prepared_.find(handle); found != prepared_.end()) {
    return found->second.batch;
  }
  HELIOS_TRY(FailCall(
      8179, fmt::format("Could not find prepared statement with handle {}.", handle), reply));
  return tsql::BatchPtr();
}

void Procedures::ForgetBatch(int32_t handle) {
  const auto found = prepared_.find(handle);
  if (found == prepared_.end()) return;
  held_bytes_ -= found->second.byte_count;
  prepared_.erase(found);
}

Procedures::Outcome Procedures::Prepare(Call& call, Reply& reply) {
  constexpr int32_t kWantsColumns = 1;
  HELIOS_TRY(const int32_t options, IntegerAt(call, 3));
  HELIOS_TRY(const tsql::BatchPtr batch, KeepBatch(call, 1, reply));
  if (batch == nullptr) return kCallFailed;
  for (size_t at = 3; at < call.arguments.size(); ++at) {
    // What kind of cursor it becomes is told when it opens.
    HELIOS_TRY(const int32_t wish, IntegerAt(call, at));
    SetInteger(call, at, wish);
  }
  if ((options & kWantsColumns) == 0) return kCallSucceeded;
  Result<std::vector<tsql::Column>> columns = conversation_.Describe(batch);
  if (!columns.ok()) {
    ForgetBatch(last_handle_);
    return std::move(columns).status();
  }
  if (columns->empty()) return kCallSucceeded;
  HELIOS_TRY(reply.OnColumns(*columns));
  HELIOS_TRY(reply.OnDone({.command = tsql::Command::kSelect}));
  return kCallSucceeded;
}

Procedures::Outcome Procedures::Execute(const tsql::BatchPtr& batch, Call& call, size_t values_at,
                                        Reply& reply) {
  if (batch == nullptr) return kCallFailed;
  return conversation_.Execute(batch, ArgumentsFrom(call, values_at), reply);
}

}  // namespace helios::protocol::tds
