#include "query/exec/internal/subplans.h"

#include <algorithm>
#include <optional>

#include "common/base/bounded_work.h"
#include "common/base/error_reasons.h"
#include "common/types/array.h"
#include "common/types/type_lookup.h"
#include "query/exec/internal/dependencies.h"
#include "query/exec/internal/hashed_in.h"
#include "query/sql/plan/plan.h"

namespace helios::exec {
namespace {

// Answers that one subplan remembers at most.
constexpr size_t kMemoEntriesMax = 16384;
constexpr size_t kMemoBytesMax = size_t{8} << 20;
// Values that IN compares with all rows of its sub-select before it hashes these.
constexpr uint64_t kComparesWithoutHash = 16;

Vector ConstantFrom(const Vector& from, size_t row) {
  Vector out(from.type(), from.physical(), /*row_count_max=*/1);
  out.CopyFrom(0, from, row);
  out.MakeConstant();
  return out;
}

Chunk ChunkOf(std::span<const Vector> columns, size_t row_count) {
  Chunk chunk;
  for (const Vector& column : columns) chunk.AddColumn(column);
  chunk.SetRowCount(row_count);
  return chunk;
}

bool StoreIfKnown(HashedIn::Answer answer, Vector* out, size_t row) {
  switch (answer) {
    case HashedIn::Answer::kTrue:
    case HashedIn::Answer::kFalse:
      out->Set<uint8_t>(row, answer == HashedIn::Answer::kTrue ? 1 : 0);
      return true;
    case HashedIn::Answer::kNull:
      out->SetNull(row);
      return true;
    case HashedIn::Answer::kAskRowsWithNulls:
    case HashedIn::Answer::kAskAllRows:
      break;
  }
  return false;
}

}  // namespace

struct Subplans::Subplan {
  OperatorPtr root;
  std::vector<uint32_t> free_slots;
  bool is_volatile = false;
  std::unordered_map<std::string, Value> memo;  // Answers by slots (kAny, kAll: and left values).
  size_t memo_bytes = 0;
  // kAny, kAll: the rows for the slots in `rows_key`.
  std::unique_ptr<ChunkBuffer> rows;
  std::optional<std::string> rows_key;
  std::optional<expr::Evaluator> comparison;
  const expr::SubplanExpr* comparison_of = nullptr;
  uint64_t compared_count = 0;
  std::unique_ptr<HashedIn> hashed;  // Of `rows`, which do not change. Null: they are searched.
};

Subplans::Subplans(QueryState& query) : query_(query) {
  subplans_.resize(query.plan->subplans.size());
}
Subplans::~Subplans() = default;

Result<Subplans::Subplan*> Subplans::Find(uint32_t index) {
  HELIOS_CHECK(index < subplans_.size());
  std::unique_ptr<Subplan>& subplan = subplans_[index];
  if (subplan == nullptr) {
    subplan = std::make_unique<Subplan>();
    const plan::Node& node = *query_.plan->subplans[index];
    HELIOS_TRY(subplan->root, BuildOperator(query_, node));
    Dependencies dependencies = FindDependencies(query_, node);
    subplan->free_slots = std::move(dependencies.slots);
    // One without outer values runs once, whatever it calls.
    subplan->is_volatile =
        dependencies.reads_round || (!subplan->free_slots.empty() && dependencies.is_volatile);
  }
  return subplan.get();
}

Status Subplans::Run(const expr::SubplanExpr& expression, std::span<const Vector> arguments,
                     size_t row_count, Vector* out) {
  const UnboundedScope scope;  // Operators look at the limits themselves.
  HELIOS_TRY(Subplan * subplan, Find(expression.subplan));
  const bool compares = expression.test == expr::SubplanExpr::Test::kAny ||
                        expression.test == expr::SubplanExpr::Test::kAll;
  const size_t slot_count = expression.slots.size();
  HELIOS_CHECK(arguments.size() >= slot_count);
  size_t result_bytes = 0;              // Of the long answers, when they were last looked at.
  std::vector<HashedIn::Answer> found;  // By row; empty: there is no hash index.
  for (size_t row = 0; row < row_count; ++row) {
    if (subplan->hashed != nullptr && found.empty()) {
      HELIOS_TRY(found, subplan->hashed->Find(ChunkOf(arguments.subspan(slot_count), row_count)));
    }
    if (!found.empty() && StoreIfKnown(found[row], out, row)) continue;
    const bool only_nulls = !found.empty() && found[row] == HashedIn::Answer::kAskRowsWithNulls;
    for (size_t i = 0; i < slot_count; ++i) {
      query_.slots[expression.slots[i]] = Value::FromVector(arguments[i], row);
    }
    std::string key = SlotKey(query_.slots, subplan->free_slots);
    std::vector<Vector> left;
    if (compares) {
      for (size_t i = slot_count; i < arguments.size(); ++i) {
        AppendImage(arguments[i], row, &key);
        left.push_back(ConstantFrom(arguments[i], row));
      }
    }
    if (!subplan->is_volatile) {
      const auto known = subplan->memo.find(key);
      if (known != subplan->memo.end()) {
        known->second.Store(out, row);
        continue;
      }
    }
    HELIOS_TRY(Value answer, compares ? Compare(expression, *subplan, std::move(left), only_nulls)
                                      : Answer(expression, *subplan));
    answer.Store(out, row);
    if (out->physical() == PhysicalType::kVarlen &&
        out->heap().allocated_bytes() > result_bytes + kMemoBytesMax) {
      result_bytes = out->heap().allocated_bytes();
      HELIOS_TRY(query_.eval.CheckMemory(result_bytes));
    }
    if (subplan->is_volatile) continue;
    if (subplan->memo.size() >= kMemoEntriesMax || subplan->memo_bytes > kMemoBytesMax) {
      subplan->memo.clear();
      subplan->memo_bytes = 0;
    }
    subplan->memo_bytes += key.size() + (answer.is_null() ? 0 : answer.bytes().size());
    subplan->memo.emplace(std::move(key), std::move(answer));
  }
  return Status::Ok();
}

Result<Value> Subplans::Answer(const expr::SubplanExpr& expression, Subplan& subplan) {
  if (expression.test == expr::SubplanExpr::Test::kExists) subplan.root->ExpectRows(1);
  HELIOS_TRY(subplan.root->Open());
  switch (expression.test) {
    case expr::SubplanExpr::Test::kScalar:
      return Scalar(expression, subplan);
    case expr::SubplanExpr::Test::kExists:
      return Exists(subplan);
    case expr::SubplanExpr::Test::kArray:
      return Array(expression, subplan);
    case expr::SubplanExpr::Test::kAny:
    case expr::SubplanExpr::Test::kAll:
      break;
  }
  HELIOS_CHECK(false);
  return Value();
}

Result<Value> Subplans::Scalar(const expr::SubplanExpr& expression, Subplan& subplan) {
  Value answer = Value::Null(expression.type);
  answer.SetPhysical(expression.physical);
  Chunk rows;
  HELIOS_TRY(subplan.root->Next(&rows));
  if (rows.row_count() == 0) return answer;
  size_t count = rows.row_count();
  answer = Value::FromVector(rows.column(0), 0);
  if (count == 1) {
    HELIOS_TRY(subplan.root->Next(&rows));
    count += rows.row_count();
  }
  if (count > 1) {
    return Error(ErrorCode::kCardinalityViolation, ErrorReason::kSubqueryHasSeveralRows)
        .Message("more than one row returned by a subquery used as an expression");
  }
  return answer;
}

Result<Value> Subplans::Exists(Subplan& subplan) {
  Chunk rows;
  HELIOS_TRY(subplan.root->Next(&rows));
  return Value::Bool(rows.row_count() > 0);
}

Result<Value> Subplans::Array(const expr::SubplanExpr& expression, Subplan& subplan) {
  const plan::Node& node = subplan.root->node();
  const SqlType element = node.types[0];
  Chunk rows;
  MemoryReservation held(query_.memory());  // The elements, and the array that is made of them.
  // By row: a constant of a chunk is in the array as often as there are rows.
  const auto hold = [&held](const ArrayBuilder& built) -> Status {
    const size_t bytes = 2 * built.bytes();
    return bytes <= held.bytes() ? Status::Ok() : held.Resize(bytes);
  };
  if (element.oid != expression.type.oid) {
    ArrayBuilder builder(element.oid, PhysicalOf(node, 0));
    while (true) {
      HELIOS_TRY(subplan.root->Next(&rows));
      if (rows.row_count() == 0) break;
      for (size_t row = 0; row < rows.row_count(); ++row) {
        builder.AddFrom(rows.column(0), row);
        HELIOS_TRY(hold(builder));
      }
    }
    return Value::Bytes(expression.type, builder.Finish());
  }
  // Arrays of one shape become an array with one more dimension.
  std::optional<ArrayBuilder> builder;
  std::vector<int32_t> dimensions;
  int32_t count = 0;
  while (true) {
    HELIOS_TRY(subplan.root->Next(&rows));
    if (rows.row_count() == 0) break;
    for (size_t row = 0; row < rows.row_count(); ++row) {
      if (rows.column(0).IsNull(row)) {
        return Error(ErrorCode::kNullNotAllowed).Message("cannot accumulate null arrays");
      }
      const ArrayReader reader(rows.column(0).View(row));
      std::vector<int32_t> shape;
      shape.reserve(static_cast<size_t>(reader.dimension_count()));
      for (int32_t i = 0; i < reader.dimension_count(); ++i) shape.push_back(reader.dimension(i));
      if (!builder) {
        builder.emplace(reader.element_type(), reader.element_physical());
        dimensions = shape;
      } else if (shape != dimensions) {
        return Error(ErrorCode::kArraySubscriptError)
            .Message("cannot accumulate arrays of different dimensionality");
      }
      if (shape.empty()) {
        return Error(ErrorCode::kArraySubscriptError).Message("cannot accumulate empty arrays");
      }
      for (uint32_t i = 0; i < reader.size(); ++i) builder->AddFrom(reader, i);
      HELIOS_TRY(hold(*builder));
      ++count;
    }
  }
  if (!builder) {
    const Oid inner = ElementTypeOf(expression.type.oid, query_.eval.text_format.lookup);
    return Value::Bytes(
        expression.type,
        ArrayBuilder(inner, PhysicalTypeOf(inner, query_.eval.text_format.lookup)).Finish());
  }
  dimensions.insert(dimensions.begin(), count);
  return Value::Bytes(expression.type,
                      builder->Finish(dimensions, std::vector<int32_t>(dimensions.size(), 1)));
}

Result<Value> Subplans::Compare(const expr::SubplanExpr& expression, Subplan& subplan,
                                std::vector<Vector> left, bool only_rows_with_nulls) {
  std::string key = SlotKey(query_.slots, subplan.free_slots);
  if (subplan.rows == nullptr || !subplan.rows_key || *subplan.rows_key != key ||
      subplan.is_volatile) {
    subplan.rows_key.reset();
    subplan.rows = std::make_unique<ChunkBuffer>(query_.memory(), query_.context.spill,
                                                 query_.context.operator_memory_bytes);
    HELIOS_TRY(subplan.root->Open());
    Chunk rows;
    while (true) {
      HELIOS_TRY(subplan.root->Next(&rows));
      if (rows.row_count() == 0) break;
      HELIOS_TRY(subplan.rows->Append(rows));
    }
    subplan.rows_key = std::move(key);
  }
  if (subplan.comparison_of != &expression) {
    subplan.comparison.emplace(*expression.comparison, query_.eval);
    subplan.comparison_of = &expression;
  }
  if (++subplan.compared_count == kComparesWithoutHash && subplan.free_slots.empty() &&
      !subplan.is_volatile) {
    HELIOS_TRY(subplan.hashed,
               HashedIn::Make(query_, expression, subplan.root->node(), *subplan.rows));
  }
  ChunkBuffer& searched = only_rows_with_nulls ? subplan.hashed->rows_with_nulls() : *subplan.rows;
  // ANY stops at a true, ALL at a false; a NULL in between makes the end NULL.
  const bool any = expression.test == expr::SubplanExpr::Test::kAny;
  bool saw_null = false;
  ChunkBuffer::Cursor cursor;
  while (true) {
    Chunk rows;
    HELIOS_TRY(searched.Read(&cursor, &rows));
    if (rows.row_count() == 0) break;
    Chunk input;
    for (const Vector& value : left) input.AddColumn(value);
    for (const Vector& column : rows.columns()) input.AddColumn(column);
    input.SetRowCount(rows.row_count());
    Vector result;
    HELIOS_TRY(subplan.comparison->Evaluate(input, &result));
    for (size_t row = 0; row < rows.row_count(); ++row) {
      if (result.IsNull(row)) {
        saw_null = true;
      } else if ((result.At<uint8_t>(row) != 0) == any) {
        return Value::Bool(any);
      }
    }
  }
  if (saw_null) return Value::Null({type_oid::kBool});
  return Value::Bool(!any);
}

}  // namespace helios::exec
