#pragma once

#include <cstdint>
#include <memory>

#include "query/pl/host.h"
#include "query/session/queries/portal.h"

namespace helios::compute {

class PlHost;

// The rows of a statement that runs for a PL/pgSQL routine.
//
// Thread safety: none. Lifetime: the host outlives it.
class PlRows : public pl::Rows {
 public:
  // The portal's statement has started.
  PlRows(PlHost& host, Portal portal);
  ~PlRows() override;

  const pl::RowShapePtr& shape() const override { return shape_; }
  Result<const Chunk*> Next(size_t row_count_max) override;
  int64_t affected_row_count() const override;

  // Reads what is left, so that the rows outlive their transaction.
  Status Keep() override;

 private:
  PlHost& host_;
  Portal portal_;
  pl::RowShapePtr shape_;
  Chunk rows_;  // Of the source, from `first_` on not given yet.
  size_t first_ = 0;
  Chunk given_;
};

}  // namespace helios::compute
