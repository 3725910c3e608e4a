// Keys of rows in partitioned tables, and what is told from them: tableoid, ctid.

#include "common/expr/internal_functions.h"
#include "common/expr/kernel/kernel.h"
#include "common/expr/partition_functions.h"
#include "common/types/codec/partition_row_key.h"

namespace helios::expr {
namespace {

std::string RowKey(std::string_view prefix, std::string_view key) {
  std::string joined;
  joined.reserve(prefix.size() + key.size());
  joined.append(prefix).append(key);
  return joined;
}

uint32_t TableOf(std::string_view row_key) { return SplitPartitionRowKey(row_key).table; }

// Keys of 8 bytes are row ids, which tables without a primary key have.
Status TidOf(FunctionCall& call, Arguments arguments, size_t row_count, Vector* out) {
  constexpr size_t kRowIdBytes = 8;
  static const ScalarKernel of_row_id = GetInternalFunction(InternalFunction::kTidOfRowId)->kernel;
  static const ScalarKernel of_key = GetInternalFunction(InternalFunction::kTidOfRowKey)->kernel;
  Vector key(SqlType{type_oid::kBytea}, PhysicalType::kVarlen, 1);
  Vector tid(SqlType{type_oid::kTid}, PhysicalTypeOf(type_oid::kTid), 1);
  const Vector* const key_argument = &key;
  for (size_t row = 0; row < row_count; ++row) {
    if (arguments[0]->IsNull(row)) continue;
    const std::string_view own = SplitPartitionRowKey(arguments[0]->View(row)).key;
    key.SetString(0, own);
    HELIOS_TRY((own.size() == kRowIdBytes ? of_row_id : of_key)(call, {&key_argument, 1}, 1, &tid));
    out->CopyFrom(row, tid, 0);
  }
  return Status::Ok();
}

ScalarFunction Make(std::string_view name, Oid result, ScalarKernel kernel) {
  ScalarFunction function;
  function.oid = kInvalidOid;
  function.name = name;
  function.result = result;
  function.kernel = kernel;
  return function;
}

}  // namespace

const ScalarFunction* GetPartitionFunction(PartitionFunction function) {
  static const ScalarFunction row_key = Make("partition_row_key", type_oid::kBytea, Map<RowKey>);
  static const ScalarFunction table = Make("partition_of_row", type_oid::kOid, Map<TableOf>);
  static const ScalarFunction tid = Make("tid_of_partition_row", type_oid::kTid, TidOf);
  switch (function) {
    case PartitionFunction::kRowKey:
      return &row_key;
    case PartitionFunction::kTable:
      return &table;
    case PartitionFunction::kTid:
      return &tid;
  }
  return nullptr;
}

}  // namespace helios::expr
