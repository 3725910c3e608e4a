#include "query/engine/routines/pl_rows.h"

#include <algorithm>

#include "query/engine/routines/pl_host.h"
#include "query/engine/session_impl.h"
#include "query/exec/chunk_buffer.h"

namespace helios::compute {

PlRows::PlRows(PlHost& host, Portal portal) : host_(host), portal_(std::move(portal)) {
  if (portal_.fields.has_value()) {
    auto shape = std::make_shared<pl::RowShape>();
    for (const FieldDescription& field : *portal_.fields) {
      shape->names.push_back(field.name);
      shape->types.push_back(field.type);
      if (field.declared_type.empty()) continue;
      shape->declared_types.resize(portal_.fields->size());
      shape->declared_types[shape->names.size() - 1] = field.declared_type;
    }
    shape_ = std::move(shape);
  }
  host_.open_rows_.push_back(this);
}

PlRows::~PlRows() { std::erase(host_.open_rows_, this); }

Result<const Chunk*> PlRows::Next(size_t row_count_max) {
  if (first_ == rows_.row_count()) {
    first_ = 0;
    rows_ = Chunk();
    if (portal_.rows != nullptr) HELIOS_TRY(portal_.rows->Next(&rows_));
    if (rows_.row_count() == 0) return static_cast<const Chunk*>(nullptr);
  }
  const size_t count = std::min(row_count_max, rows_.row_count() - first_);
  given_ = exec::SliceRows(rows_, first_, count);
  first_ += count;
  return &given_;
}

int64_t PlRows::affected_row_count() const {
  if (portal_.rows != nullptr) return static_cast<int64_t>(portal_.rows->affected_rows());
  return static_cast<int64_t>(portal_.facts.affected_rows.value_or(0));
}

Status PlRows::Keep() {
  if (portal_.rows == nullptr) return Status::Ok();
  const uint64_t affected = portal_.rows->affected_rows();
  std::shared_ptr<KeptRows> kept = host_.session_.runner().MakeKeptRows();
  while (true) {
    Chunk rows;
    HELIOS_TRY(portal_.rows->Next(&rows));
    if (rows.row_count() == 0) break;
    HELIOS_TRY(kept->rows().Append(rows));
  }
  // Those that were read already may lie in the transaction's memory.
  if (first_ < rows_.row_count()) rows_ = exec::CopyChunk(rows_);
  const KeptRange range{.count = kept->rows().row_count(),
                        .column_count = shape_ == nullptr ? 0 : shape_->types.size()};
  portal_.rows = std::make_unique<KeptRowsSource>(std::move(kept), range, affected);
  return Status::Ok();
}

}  // namespace helios::compute
