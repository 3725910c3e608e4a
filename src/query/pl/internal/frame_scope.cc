#include "query/pl/internal/frame_scope.h"

#include <algorithm>

#include "common/base/ascii.h"
#include "query/pl/internal/names.h"

namespace helios::pl {

size_t FindField(const Tree& tree, const RowShape& shape, std::string_view name) {
  auto at = std::ranges::find(shape.names, name);
  if (at == shape.names.end() && tree.is_psm) {
    at = std::ranges::find_if(
        shape.names, [name](const std::string& field) { return EqualsIgnoringCase(field, name); });
  }
  return static_cast<size_t>(at - shape.names.begin());
}

Result<std::optional<Reference>> FrameScope::Find(std::span<const std::string> names) const {
  std::vector<std::string> lower;
  if (frame_.tree_.is_psm) {
    lower.assign(names.begin(), names.end());
    lower[0] = AsciiLower(lower[0]);
    names = lower;
  }
  const auto found = FindName(frame_.tree_, names_, names, [this](VariableId variable) {
    return frame_.routine_.type(variable).is_record;
  });
  if (!found) return std::optional<Reference>();
  Reference reference = Refer(found->first, found->second);
  if (names.size() == found->second) return std::optional(std::move(reference));

  const std::string& record = frame_.tree_.variables[found->first].name;
  if (reference.shape == nullptr) {
    return NotAssigned(record);
  }
  const std::string& field = names[found->second];
  const size_t at = FindField(frame_.tree_, *reference.shape, field);
  if (at == reference.shape->names.size()) {
    return Error(ErrorCode::kUndefinedColumn)
        .Message("record \"{}\" has no field \"{}\"", record, field);
  }
  reference.field = static_cast<uint32_t>(at);
  const std::vector<std::string>& declared = reference.shape->declared_types;
  if (at < declared.size()) reference.declared_type = declared[at];
  ++reference.name_count;
  return std::optional(std::move(reference));
}

std::optional<Reference> FrameScope::FindParameter(int number) const {
  const std::string name = fmt::format("${}", number);
  const auto found =
      FindName(frame_.tree_, names_, std::span(&name, 1), [](VariableId) { return false; });
  if (!found) return std::nullopt;
  return Refer(found->first, 1);
}

Reference FrameScope::Refer(VariableId variable, size_t name_count) const {
  const VariableType& declared = frame_.routine_.type(variable);
  Reference reference;
  reference.slot = variable;
  reference.name_count = name_count;
  reference.type = declared.type;
  reference.shape = declared.shape;
  reference.collation = declared.collation;
  reference.declared_type = declared.declared_type;
  const auto place = std::ranges::lower_bound(prepared_->variables, variable);
  if (place == prepared_->variables.end() || *place != variable) {
    prepared_->variables.insert(place, variable);
  }
  if (!frame_.IsFixed(variable)) {
    reference.type = frame_.values_[variable].type();
    reference.shape = frame_.shapes_[variable];
    prepared_->assumptions.push_back({variable, reference.type, reference.shape});
  }
  return reference;
}

std::optional<Reference> ParameterScope::FindParameter(int number) const {
  if (number < 1 || static_cast<size_t>(number) > values_.size()) return std::nullopt;
  Reference reference;
  reference.slot = static_cast<uint32_t>(number - 1);
  reference.type = values_[reference.slot].type();
  return reference;
}

}  // namespace helios::pl
