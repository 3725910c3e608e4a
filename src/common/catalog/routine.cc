#include "common/catalog/routine.h"

namespace helios::catalog {

std::vector<Oid> Aggregate::Functions() const {
  std::vector<Oid> functions;
  for (const Oid oid :
       {plain.transition, plain.final, moving.transition, inverse, moving.final, combine}) {
    if (oid != kInvalidOid) functions.push_back(oid);
  }
  return functions;
}

void Routine::UpdateSignature() {
  signature = name + "(";
  for (const Oid type : InputTypes()) {
    if (signature.back() != '(') signature += ',';
    signature += std::to_string(type);
  }
  signature += ')';
}

std::vector<Oid> Routine::InputTypes() const {
  std::vector<Oid> types;
  for (const RoutineArgument& argument : arguments) {
    if (argument.is_input()) types.push_back(argument.type.oid);
  }
  return types;
}

std::vector<const RoutineArgument*> Routine::Outputs() const {
  std::vector<const RoutineArgument*> outputs;
  for (const RoutineArgument& argument : arguments) {
    if (argument.is_output()) outputs.push_back(&argument);
  }
  return outputs;
}

}  // namespace helios::catalog
