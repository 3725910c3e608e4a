#pragma once

#include <cstddef>
#include <cstdint>
#include <map>
#include <span>

#include "common/base/status.h"
#include "dialect/tsql/conversation.h"
#include "protocol/tds/cursor.h"
#include "protocol/tds/reply.h"
#include "protocol/tds/requests.h"

namespace helios::protocol::tds {

// Runs calls. It answers those about prepared batches and cursors itself, and keeps what their
// handles stand for. All others go to the conversation.
//
// Thread safety: none. Lifetime: conversation and host outlive it.
class Procedures {
 public:
  static constexpr size_t kHandleCountMax = 65536;
  // Of the rows of all cursors, and of the texts of all prepared batches.
  static constexpr size_t kHeldBytesMax = size_t{256} << 20;

  Procedures(tsql::Conversation& conversation, tsql::SessionHost& host)
      : conversation_(conversation), host_(host) {}

  // Answers the call to its end. After an error the caller has to.
  Status Run(Call& call, Reply& reply);

 private:
  struct Prepared {
    tsql::BatchPtr batch;
    size_t byte_count = 0;
  };
  using Outcome = Result<tsql::Outcome>;

  Outcome Dispatch(Call& call, Reply& reply);
  // From the arguments at these places. Its batch is null if the reply has got an error.
  Result<Prepared> ReadBatch(const Call& call, size_t text_at, size_t parameters_at, Reply& reply);
  // The same, and the first argument gets a handle for it.
  Result<tsql::BatchPtr> KeepBatch(Call& call, size_t parameters_at, Reply& reply);
  // By the first argument. Null: the reply has got an error.
  Result<tsql::BatchPtr> FindBatch(const Call& call, Reply& reply);
  void ForgetBatch(int32_t handle);
  Outcome Prepare(Call& call, Reply& reply);
  Outcome Execute(const tsql::BatchPtr& batch, Call& call, size_t values_at, Reply& reply);
  Result<int32_t> NewHandle(size_t byte_count);

  // --- cursor_procedures.cc
  // Where a call has the arguments of a cursor. Concurrency and row count follow the options.
  struct CursorPlaces {
    size_t cursor, options, values;
  };
  Outcome DispatchCursor(Call& call, Reply& reply);
  Outcome OpenCursor(const tsql::BatchPtr& batch, Call& call, CursorPlaces places, Reply& reply);
  Outcome UseCursor(Call& call, Reply& reply);

  tsql::Conversation& conversation_;
  tsql::SessionHost& host_;
  std::map<int32_t, Prepared> prepared_;
  std::map<int32_t, Cursor> cursors_;
  int32_t last_handle_ = 0;
  size_t held_bytes_ = 0;
};

}  // namespace helios::protocol::tds
