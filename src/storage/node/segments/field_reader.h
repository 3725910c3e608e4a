#pragma once

#include <cstddef>
#include <optional>

#include "common/expr/evaluator.h"
#include "common/expr/jsonb_fields.h"
#include "common/types/vector.h"

namespace helios::storage {

// Gives the values of one read of a jsonb field. They and their errors are those of its expression.
// Numerics may come scaled.
//
// Thread safety: none. Lifetime: shorter than the context's.
class FieldReader {
 public:
  FieldReader(expr::FieldRead read, expr::EvalContext& context);

  const expr::FieldRead& read() const { return read_; }
  Result<Vector> FromDocuments(Vector documents, size_t row_count);
  // From the two columns of the field in a segment (field_shredder.h).
  Result<Vector> FromColumns(Vector typed, const Vector& untyped, size_t row_count);

 private:
  expr::FieldRead read_;
  expr::Evaluator whole_;
  std::optional<expr::Evaluator> cast_;
};

}  // namespace helios::storage
