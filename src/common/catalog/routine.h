// Functions, procedures and aggregates that users made.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

#include "common/catalog/aggregate.h"
#include "common/catalog/definition.h"
#include "common/catalog/objects.h"

namespace helios::catalog {

struct RoutineArgument {
  // PostgreSQL's letters in pg_proc.proargmodes.
  enum class Mode : char { kIn = 'i', kOut = 'o', kInOut = 'b', kVariadic = 'v', kTable = 't' };

  std::string name;  // Empty: it has none.
  SqlType type;
  Mode mode = Mode::kIn;
  Definition default_sql;     // Empty: the caller must give a value.
  std::string declared_type;  // As Column::declared_type.

  bool is_input() const { return mode != Mode::kOut && mode != Mode::kTable; }
  bool is_output() const { return mode != Mode::kIn && mode != Mode::kVariadic; }
};

struct Routine : Object {
  ObjectKind kind() const override { return ObjectKind::kRoutine; }
  enum class RoutineKind : char { kFunction = 'f', kProcedure = 'p', kAggregate = 'a' };

  RoutineKind routine_kind = RoutineKind::kFunction;
  std::vector<RoutineArgument> arguments;
  // With several output arguments, record. Of a procedure without any, void.
  SqlType result = {type_oid::kVoid};
  std::string declared_result;  // As Column::declared_type.
  bool returns_set = false;
  std::string language;  // "sql", "plpgsql"; none of an aggregate.
  std::string dialect;   // By whose rules its body is read. Empty: PostgreSQL's.
  std::string body;      // As it was written behind AS.
  // RETURN expression and BEGIN ATOMIC: the statements instead of `body`.
  Definition analyzed_body;
  bool returns_expression = false;  // It was RETURN expression.
  bool binds_late = false;          // `analyzed_body` finds its tables by name, each time it runs.
  char volatility = 'v';            // As expr::Volatility.
  bool strict = false;
  bool security_definer = false;
  // Its caller needs no rights on the objects of its owner that its statements name.
  bool chains_ownership = false;
  bool leakproof = false;
  char parallel = 'u';  // PARALLEL UNSAFE, RESTRICTED, SAFE: shown only.
  double cost = 100;
  double rows = 0;                              // Estimated, of a set.
  std::map<std::string, std::string> settings;  // SET
  std::vector<Oid> depends_on;                  // What defaults and an analyzed body name.

  std::optional<Aggregate> aggregate;  // Of an aggregate alone.

  // By which the catalog knows it: "f(23,25)", its name and the types of its input. To be made anew
  // when one of them changes.
  std::string signature;
  void UpdateSignature();

  std::vector<Oid> InputTypes() const;
  // The columns of its result, when several arguments or a table say what they are.
  std::vector<const RoutineArgument*> Outputs() const;
  bool is_procedure() const { return routine_kind == RoutineKind::kProcedure; }
  bool is_aggregate() const { return routine_kind == RoutineKind::kAggregate; }
};

}  // namespace helios::catalog
