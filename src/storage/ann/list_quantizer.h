#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/base/status.h"
#include "common/distance/vector.h"

namespace helios::ann {

namespace internal {
class Centers;
class RabitqCodes;
struct CodeQuery;
}  // namespace internal

// The centers of an inverted file whose lists the caller keeps, and RaBitQ codes around them.
//
// Thread safety: all calls, from any thread.
class ListQuantizer {
 public:
  static bool CanEncode(VectorShape shape, Metric metric);

  // Calls `visit` with the vector of each ordinal, in their order.
  using ReadVectors = std::function<Status(std::span<const uint32_t> ordinals,
                                           const std::function<void(const VectorRef&)>& visit)>;
  // Finds about `list_count` centers by k-means in two levels. Only the vectors of one upper
  // cluster are in memory at a time. Requires: `sample` is not empty.
  static Result<std::unique_ptr<ListQuantizer>> Train(VectorShape shape, Metric metric,
                                                      uint32_t list_count,
                                                      std::span<const uint32_t> sample,
                                                      const ReadVectors& read);
  // From the bytes of Save. XX001 for others.
  static Result<std::unique_ptr<ListQuantizer>> Load(VectorShape shape, Metric metric,
                                                     std::string_view saved);
  ~ListQuantizer();

  std::string Save() const;
  uint32_t list_count() const;
  size_t code_bytes() const;
  size_t memory_bytes() const;

  // Writes the vector's code, aligned as words are, and returns its list. Requires: made by Train.
  uint32_t Encode(const VectorRef& vector, char* code) const;

  // Thread safety: none. Lifetime: the quantizer outlives it.
  class Query {
   public:
    Query(const ListQuantizer& quantizer, const VectorRef& vector);
    ~Query();

    // The list with the `place`th nearest center.
    uint32_t ListAt(uint32_t place);
    // Estimates DistanceTo::Rank for codes of one list, each with its standard error.
    void Estimate(uint32_t list, std::span<const char* const> codes, std::span<float> ranks,
                  std::span<float> errors);

   private:
    const ListQuantizer& quantizer_;
    std::vector<float> elements_;
    const std::unique_ptr<internal::CodeQuery> prepared_;
    std::vector<std::pair<float, uint32_t>> lists_;
    uint32_t sorted_count_ = 0;
  };

 private:
  ListQuantizer(VectorShape shape, Metric metric);
  std::vector<float> ElementsOf(const VectorRef& vector) const;
  Result<std::vector<float>> FindCenters(std::span<const uint32_t> sample, uint32_t count,
                                         const ReadVectors& read) const;

  const VectorShape shape_;
  const Metric metric_;
  const std::unique_ptr<internal::RabitqCodes> codes_;
  std::unique_ptr<internal::Centers> upper_;
  std::vector<uint32_t> first_lists_;  // Of each upper cluster, and the end of the last.
};

}  // namespace helios::ann
