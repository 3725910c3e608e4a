// What functions of event triggers ask: pg_event_trigger_ddl_commands and its like.

#include "common/expr/internal/session_rows.h"
#include "common/expr/kernel/families.h"

namespace helios::expr {
namespace {

constexpr std::string_view kCommands = "pg_event_trigger_ddl_commands";
constexpr std::string_view kDropped = "pg_event_trigger_dropped_objects";

constexpr TableKernelEntry kKernels[] = {
    {kCommands, StartSessionRows<kCommands>},
    {kDropped, StartSessionRows<kDropped>},
};

}  // namespace

std::span<const TableKernelEntry> EventTriggerFunctions() { return kKernels; }

}  // namespace helios::expr
