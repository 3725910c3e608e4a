#include "query/exec/internal/write/policy_checks.h"

#include <algorithm>

namespace helios::exec {

namespace plan = sql::plan;

namespace {

Status Violation(const plan::PolicyCheck& check, const plan::WriteTarget& target,
                 std::string_view row) {
  const std::string name = check.policy.empty() ? "" : fmt::format(" \"{}\"", check.policy);
  return Error(ErrorCode::kInsufficientPrivilege)
      .Message("{} row violates row-level security policy{}{} for table \"{}\"", row, name,
               check.of_existing ? " (USING expression)" : "", target.table_name);
}

}  // namespace

PolicyChecks::PolicyChecks(std::span<const plan::PolicyCheck> checks,
                           const plan::WriteTarget& target, expr::EvalContext& context)
    : checks_(checks), target_(target) {
  conditions_.reserve(checks.size());
  for (const plan::PolicyCheck& check : checks) conditions_.emplace_back(*check.condition, context);
}

Status PolicyChecks::Check(const Chunk& rows, std::string_view row_name) {
  // The error is that of the first row with one, and there of the first check.
  size_t end = rows.row_count();
  const plan::PolicyCheck* broken = nullptr;
  for (size_t i = 0; i < checks_.size(); ++i) {
    Vector result;
    HELIOS_TRY(conditions_[i].Evaluate(rows, &result));
    for (size_t row = 0; row < end; ++row) {
      if (!result.IsNull(row) && result.At<uint8_t>(row) != 0) continue;
      end = row;
      broken = &checks_[i];
    }
  }
  return broken == nullptr ? Status::Ok() : Violation(*broken, target_, row_name);
}

PolicyGroups GroupsOf(std::span<const plan::PolicyCheck> checks) {
  const auto is_of_existing = [](const plan::PolicyCheck& check) { return check.of_existing; };
  const auto first = std::ranges::find_if(checks, is_of_existing);
  const auto behind = std::find_if_not(first, checks.end(), is_of_existing);
  return {{checks.begin(), first}, {first, behind}, {behind, checks.end()}};
}

}  // namespace helios::exec
