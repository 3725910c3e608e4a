#pragma once

#include "query/engine/system_library.h"

namespace helios::compute {

// What MySQL's statements ask the session: functions of the schema `mysql` that need it. All else
// is asked of the other library.
//
// Thread safety: as SystemLibrary. Lifetime: `others` outlives it.
class MySqlLibrary final : public SystemLibrary {
 public:
  explicit MySqlLibrary(const SystemLibrary& others) : others_(others) {}

  std::unique_ptr<exec::SystemTableSource> OpenTables(SessionImpl& session) const override {
    return others_.OpenTables(session);
  }
  Status Call(SessionImpl& session, std::string_view function,
              std::span<const Vector* const> arguments, size_t row, Vector* out,
              size_t out_row) const override;
  SetFunction FindSetFunction(Oid oid) const override { return others_.FindSetFunction(oid); }

  // The event scheduler.
  std::unique_ptr<Job> StartJob(EngineCore& core) const override;

 private:
  const SystemLibrary& others_;
};

}  // namespace helios::compute
