// The functions on replication slots that give a row. The session answers them.

#include "common/expr/internal/session_rows.h"
#include "common/expr/kernel/families.h"

namespace helios::expr {
namespace {

constexpr std::string_view kCreateLogicalSlot = "pg_create_logical_replication_slot";
constexpr std::string_view kCreatePhysicalSlot = "pg_create_physical_replication_slot";
constexpr std::string_view kAdvanceSlot = "pg_replication_slot_advance";

constexpr TableKernelEntry kSlotKernels[] = {
    {kCreateLogicalSlot, StartSessionRows<kCreateLogicalSlot>},
    {kCreatePhysicalSlot, StartSessionRows<kCreatePhysicalSlot>},
    {kAdvanceSlot, StartSessionRows<kAdvanceSlot>},
};

}  // namespace

std::span<const TableKernelEntry> SlotFunctions() { return kSlotKernels; }

}  // namespace helios::expr
