#include "query/exec/internal/function_rows.h"

#include <algorithm>

#include "common/expr/bounded.h"
#include "common/expr/function_registry.h"
#include "common/expr/routine_call.h"
#include "common/types/io.h"

namespace helios::exec {
namespace {

std::vector<PhysicalType> PhysicalsOf(std::span<const SqlType> types, const TypeLookup* lookup) {
  std::vector<PhysicalType> physicals;
  physicals.reserve(types.size());
  for (const SqlType& type : types) physicals.push_back(PhysicalTypeOf(type.oid, lookup));
  return physicals;
}

Status WrongColumns(std::string_view source) {
  return Error(ErrorCode::kInternal)
      .Message("rows of {} have other columns than the plan expects", source);
}

Chunk MakeFlat(std::span<const SqlType> types, std::span<const PhysicalType> physicals) {
  Chunk chunk;
  for (size_t i = 0; i < types.size(); ++i) chunk.AddColumn(Vector(types[i], physicals[i]));
  return chunk;
}

Status RowsDoNotMatch(std::string detail) {
  return Error(ErrorCode::kDatatypeMismatch)
      .Message("function return row and query-specified return row do not match")
      .Detail("{}", detail);
}

}  // namespace

Status CheckDeclared(const expr::TableFunction& function, std::span<const PhysicalType> given) {
  const std::vector<Oid>& declared = function.column_types;
  if (declared.empty()) return Status::Ok();
  bool same = declared.size() == given.size();
  for (size_t i = 0; same && i < declared.size(); ++i) {
    const TypeInfo* type = FindType(declared[i]);
    const bool is_open = type == nullptr || (type->is_pseudo && type->oid != type_oid::kRecord);
    same = is_open || type->physical == given[i];
  }
  return same ? Status::Ok() : WrongColumns(function.name);
}

Status CheckColumns(const Chunk& chunk, std::span<const PhysicalType> expected,
                    std::string_view source) {
  bool same = chunk.column_count() == expected.size();
  for (size_t i = 0; same && i < expected.size(); ++i) {
    same = chunk.column(i).physical() == expected[i];
  }
  return same ? Status::Ok() : WrongColumns(source);
}

Status FunctionRows::Start(expr::EvalContext& context, const expr::TableFunction& function,
                           std::span<const Vector* const> arguments, size_t row,
                           std::span<const SqlType> types) {
  function_ = &function;
  types_.assign(types.begin(), types.end());
  physicals_ = PhysicalsOf(types, context.text_format.lookup);
  rows_ = Chunk();
  first_ = 0;
  HELIOS_TRY(CheckDeclared(function, physicals_));
  context_ = &context;
  state_.reset();
  memory_.ReleaseAll();
  if (function.start == nullptr) {
    HELIOS_TRY(state_, expr::StartRoutine(function, context, arguments, row, types));
    return Status::Ok();
  }
  const auto start = [&]() -> Status {
    HELIOS_TRY(state_, function.start(context, arguments, row, types));
    return Status::Ok();
  };
  return RunBounded(expr::LimitsOf(context), start, &memory_);
}

Status FunctionRows::Fill() {
  if (state_ == nullptr || waiting() > 0) return Status::Ok();
  first_ = 0;
  rows_ = MakeFlat(types_, physicals_);
  const auto next = [this] { return state_->Next(&rows_); };
  HELIOS_TRY(function_->start == nullptr ? next() : RunBounded(expr::LimitsOf(*context_), next));
  if (rows_.row_count() > 0) return CheckColumns(rows_, physicals_, function_->name);
  state_.reset();
  memory_.ReleaseAll();
  return Status::Ok();
}

RecordSplitter::RecordSplitter(std::vector<SqlType> types, bool is_defined,
                               const TypeLookup* lookup)
    : types_(std::move(types)),
      physicals_(PhysicalsOf(types_, lookup)),
      is_defined_(is_defined),
      lookup_(lookup) {}

Chunk RecordSplitter::MakeColumns() const { return MakeFlat(types_, physicals_); }

// Compared as PostgreSQL does it: all records with the first one, and that with the columns.
Status RecordSplitter::CheckShape(const RecordReader& record) {
  std::vector<Oid> shape;
  for (size_t i = 0; i < record.field_count(); ++i) shape.push_back(record.field(i).type);
  if (shape_.has_value()) {
    if (shape == *shape_) return Status::Ok();
    return Error(ErrorCode::kDatatypeMismatch)
        .Message("rows returned by function are not all of the same row type");
  }
  if (shape.size() != types_.size()) {
    return RowsDoNotMatch(fmt::format("Returned row contains {} attribute{}, but query expects {}.",
                                      shape.size(), shape.size() == 1 ? "" : "s", types_.size()));
  }
  for (size_t i = 0; i < shape.size(); ++i) {
    if (expr::IsBinaryCoercible(shape[i], types_[i].oid, lookup_)) continue;
    return RowsDoNotMatch(fmt::format(
        "Returned type {} at ordinal position {}, but query expects {}.",
        FormatType({shape[i], -1}, lookup_), i + 1, FormatType({types_[i].oid, -1}, lookup_)));
  }
  shape_ = std::move(shape);
  return Status::Ok();
}

Status RecordSplitter::Split(std::optional<std::string_view> record, Chunk* out, size_t row) {
  if (!record.has_value()) {
    for (Vector& column : out->columns()) column.SetNull(row);
    return Status::Ok();
  }
  const RecordReader reader(*record);
  if (is_defined_) HELIOS_TRY(CheckShape(reader));
  for (size_t i = 0; i < types_.size(); ++i) {
    if (i >= reader.field_count()) {
      out->column(i).SetNull(row);
    } else {
      HELIOS_TRY(reader.Load(i, &out->column(i), row));
    }
  }
  return Status::Ok();
}

}  // namespace helios::exec
