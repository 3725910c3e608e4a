// Transition tables of a trigger, as the statements of its function see them.
#pragma once

#include <memory>
#include <span>
#include <string_view>

#include "query/exec/executor.h"
#include "query/exec/transition_tables.h"
#include "query/sql/variables.h"

namespace helios::compute {

// Adds them to what the names in a statement mean.
void AddTransitionTables(const exec::TransitionCall& call, sql::VariableNames* names);

// Reads `columns` of the table. `call`: of the trigger whose function runs; null: there is none.
// 42P01 without such a table. The stream may outlive the call: it then ends in 55000.
Result<std::unique_ptr<exec::SystemTableStream>> OpenTransitionTable(
    const exec::TransitionCall* call, std::string_view name, std::span<const uint32_t> columns);

}  // namespace helios::compute
