// What a session keeps of a program between calls.
#pragma once

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

#include "common/base/memory.h"
#include "common/base/status.h"
#include "common/types/value.h"
#include "query/pl/host.h"
#include "query/pl/internal/tree.h"
#include "query/pl/program.h"

namespace helios::pl {

// A variable's type, looked up.
struct VariableType {
  SqlType type;  // Invalid: the variable takes on the type of each value.
  Value null;
  bool is_record = false;  // A record, or of a composite type.
  RowShapePtr shape;       // Of a composite type.
  // A domain may refuse values, NULL too. One over a composite type has that as its `type`.
  SqlType domain;
  Oid collation = kInvalidOid;  // Of COLLATE.
  std::string declared_type;    // As catalog::Column::declared_type.
};

struct PreparedQuery {
  // What the query took for granted of a variable whose type may change.
  struct Assumption {
    VariableId variable = kNone;
    SqlType type;
    RowShapePtr shape;
  };

  std::unique_ptr<Query> query;
  std::vector<Assumption> assumptions;
  std::vector<VariableId> variables;  // All that it names, ascending.
  size_t running_count = 0;
};

struct NumberLoop;

// How a loop fares as a program of its own: number_loop.h.
struct LoopState {
  static constexpr int kCreditMax = 8;

  std::unique_ptr<NumberLoop> program;  // Null: not compiled, or to be compiled again.
  // Falls when the program gives up, and rises when it gets on. At 0, nobody tries any more.
  int credit = kCreditMax;
};

// The variables of a call, by slot.
struct Slots {
  // Puts the value into the variable. 53200 when large ones outgrow the memory of the statement.
  Status Store(Host& host, VariableId variable, Value&& value);
  // Counts what the variables take when this one has that value. Store does so itself.
  Status Count(Host& host, VariableId variable, const Value& value);

  std::vector<Value> values;
  std::vector<RowShapePtr> shapes;                // Of what is in variables of type record.
  std::optional<MemoryReservation> large_values;  // Made when there is one.
};

class RoutineState {
 public:
  RoutineState(std::shared_ptr<const Program> program, Host& host);
  ~RoutineState();

  const Tree& tree() const { return program_->tree(); }
  Host& host() { return host_; }

  // Looks up the types of the variables, unless that is done and still holds.
  Status Prepare();
  const VariableType& type(VariableId variable) const { return types_[variable]; }
  // The type of the result, or of each row of a set. Output arguments decide it, if there are any.
  SqlType result_type() const { return result_type_; }
  // Its fields, or the columns of a set; null for record without output arguments.
  const RowShapePtr& result_shape() const { return result_shape_; }
  // Whether the result, or each row of it, is a record.
  bool returns_record() const { return returns_record_; }
  PreparedQuery& query(uint32_t index) { return queries_[index]; }
  // Of a loop, by its label. The reference holds for as long as a call runs.
  LoopState& loop(uint32_t id);
  // Keeps a query that still runs until no call of the routine is left.
  void Retire(std::unique_ptr<Query> query) { retired_.push_back(std::move(query)); }

  void BeginCall() { ++call_count_; }
  void EndCall() {
    if (--call_count_ == 0) retired_.clear();
  }

  // A NULL of any type.
  Value NullOf(SqlType type);
  // The fields of a composite type; null for any other.
  RowShapePtr ShapeOf(Oid type);
  // What lies below all domains; invalid if the type is none.
  SqlType BaseOf(SqlType type);
  // The fields of a record value: of its type, or as its bytes tell.
  RowShapePtr ShapeOf(const Value& record);

  // Slots for a call, all NULL. They are given back at its end, because calls are frequent.
  Slots TakeSlots();
  void ReturnSlots(Slots slots);

 private:
  Result<VariableType> Resolve(const VariableDeclaration& declaration);
  Result<VariableType> ResolveType(const VariableDeclaration& declaration);
  // Whether the known composite types have the fields that they had.
  bool ShapesHold() const;
  void FindResult();

  const std::shared_ptr<const Program> program_;  // Shared with the sessions that run it.
  Host& host_;
  bool is_prepared_ = false;
  std::vector<VariableType> types_;
  SqlType result_type_;
  RowShapePtr result_shape_;
  bool returns_record_ = false;
  std::vector<PreparedQuery> queries_;
  std::unordered_map<uint32_t, LoopState> loops_;
  std::vector<std::unique_ptr<Query>> retired_;
  size_t call_count_ = 0;
  std::unordered_map<Oid, RowShapePtr> shapes_;
  std::vector<Slots> spare_slots_;
};

}  // namespace helios::pl
