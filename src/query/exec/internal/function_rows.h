// Where rows that are typed by themselves enter a plan: what set-returning functions, records and
// system tables give is compared with the columns that the plan has typed. A value read as another
// type would be memory read as something that it is not.
#pragma once

#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "common/expr/evaluator.h"
#include "common/expr/function.h"
#include "common/types/record.h"
#include "common/types/type_lookup.h"
#include "common/types/vector.h"

namespace helios::exec {

// XX000 unless the chunk has exactly columns that lie so. `source` names what gave the rows.
Status CheckColumns(const Chunk& chunk, std::span<const PhysicalType> expected,
                    std::string_view source);

// The same for the columns that a function is to write into: they must be what it declares. Those
// that declare none, or a polymorphic one, go by the types that they are given.
Status CheckDeclared(const expr::TableFunction& function, std::span<const PhysicalType> given);

// The rows of one call of a set-returning function, chunk by chunk.
//
// Thread safety: none. Lifetime: the context and the function outlive it.
class FunctionRows {
 public:
  FunctionRows() = default;
  // Row `row` of `arguments` is the call. The rows have columns of these types.
  Status Start(expr::EvalContext& context, const expr::TableFunction& function,
               std::span<const Vector* const> arguments, size_t row,
               std::span<const SqlType> types);

  // Makes sure that rows wait, unless the function has ended.
  Status Fill();
  bool ended() const { return state_ == nullptr; }
  // The rows that wait are rows() from first() on.
  const Chunk& rows() const { return rows_; }
  size_t first() const { return first_; }
  size_t waiting() const { return rows_.row_count() - first_; }
  void Skip(size_t count) { first_ += count; }

 private:
  const expr::TableFunction* function_ = nullptr;
  expr::EvalContext* context_ = nullptr;
  MemoryReservation memory_{nullptr};  // Of the state.
  std::unique_ptr<expr::TableFunctionState> state_;
  std::vector<SqlType> types_;
  std::vector<PhysicalType> physicals_;
  Chunk rows_;
  size_t first_ = 0;
};

// Splits records into columns.
//
// Thread safety: none.
class RecordSplitter {
 public:
  // `is_defined`: the columns are those of a column definition list, so that each record must have
  // their number and types (42804). Otherwise they are those of a composite type, of which an old
  // value may lack the last fields.
  RecordSplitter(std::vector<SqlType> types, bool is_defined, const TypeLookup* lookup);

  // Appends the record as row `row` of `out`, which has these columns. No record: NULLs.
  Status Split(std::optional<std::string_view> record, Chunk* out, size_t row);
  // Flat columns for Split.
  Chunk MakeColumns() const;

 private:
  Status CheckShape(const RecordReader& record);

  const std::vector<SqlType> types_;
  std::vector<PhysicalType> physicals_;
  const bool is_defined_;
  const TypeLookup* const lookup_;
  std::optional<std::vector<Oid>> shape_;  // Of the first record.
};

}  // namespace helios::exec
