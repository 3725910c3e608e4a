#pragma once

#include <cstddef>
#include <memory>

#include "common/types/text_format.h"
#include "common/types/vector.h"
#include "query/files/internal/arrow_interface.h"
#include "query/files/internal/arrow_type.h"

namespace helios::files {

// Turns values of Arrow into vectors. Texts stay where they lie.
//
// Thread safety: all calls, from any thread. Lifetime: what the constructor gets outlives it.
class ArrowReader {
 public:
  // `owner` keeps the arrays alive. `takes_scaled`: numerics may come in scaled form.
  ArrowReader(std::shared_ptr<const void> owner, const TextFormat& format, bool takes_scaled)
      : owner_(std::move(owner)), format_(format), takes_scaled_(takes_scaled) {}

  // The values from `first` on. 0A000 for an unsupported type, 22008 for dates that SQL does not
  // have, 22021 for texts with a zero byte.
  Result<Vector> Read(const ArrowType& type, const ArrowArray& array, size_t first,
                      size_t count) const;

 private:
  Status ReadText(const ArrowType& type, const ArrowArray& array, size_t first, size_t count,
                  Vector* out) const;
  Status ReadFormatted(const ArrowType& type, const ArrowArray& array, size_t first, size_t count,
                       Vector* out) const;
  Status ReadDecimals(const ArrowType& type, const ArrowArray& array, size_t first, size_t count,
                      Vector* out) const;
  Status ReadList(const ArrowType& type, const ArrowArray& array, size_t first, size_t count,
                  Vector* out) const;
  Status ReadJson(const ArrowType& type, const ArrowArray& array, size_t first, size_t count,
                  Vector* out) const;
  // Each value as JSON.
  Result<std::vector<std::string>> JsonOf(const ArrowType& type, const ArrowArray& array,
                                          size_t first, size_t count) const;

  const std::shared_ptr<const void> owner_;
  const TextFormat& format_;
  const bool takes_scaled_;
};

}  // namespace helios::files
