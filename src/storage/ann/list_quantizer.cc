#include "storage/ann/list_quantizer.h"

#include <algorithm>
#include <cmath>
#include <limits>

#include "common/distance/distance.h"
#include "storage/ann/internal/ivf_train.h"
#include "storage/ann/internal/rabitq_codes.h"

namespace helios::ann {
namespace {

constexpr uint64_t kRotationSeed = 42;  // At rest: docs/formats/search-segments.md.
constexpr size_t kTrainingBytesMax = 32 << 20;
// A vector looks for its list in so many upper clusters.
constexpr size_t kUpperProbes = 4;

}  // namespace

ListQuantizer::ListQuantizer(VectorShape shape, Metric metric)
    : shape_(shape),
      metric_(metric),
      codes_(std::make_unique<internal::RabitqCodes>(shape, metric, kRotationSeed)) {}
ListQuantizer::~ListQuantizer() = default;

bool ListQuantizer::CanEncode(VectorShape shape, Metric metric) {
  return internal::CenteredCodes::HasCodes(shape, metric);
}
std::string ListQuantizer::Save() const { return codes_->Trained(); }
uint32_t ListQuantizer::list_count() const { return codes_->centers().count(); }
size_t ListQuantizer::code_bytes() const { return codes_->code_bytes(); }
size_t ListQuantizer::memory_bytes() const { return codes_->centers().memory_bytes(); }

std::vector<float> ListQuantizer::ElementsOf(const VectorRef& vector) const {
  std::vector<float> elements;
  ToFloats(vector, &elements);
  if (metric_ == Metric::kCosine) Normalize(&elements);
  return elements;
}

Result<std::vector<float>> ListQuantizer::FindCenters(std::span<const uint32_t> sample,
                                                      uint32_t count,
                                                      const ReadVectors& read) const {
  const size_t step =
      sample.size() * shape_.dimension_count * sizeof(float) / kTrainingBytesMax + 1;
  std::vector<uint32_t> taken;
  for (size_t at = 0; at < sample.size(); at += step) taken.push_back(sample[at]);
  std::vector<float> all;
  all.reserve(taken.size() * shape_.dimension_count);
  HELIOS_TRY(read(taken, [&](const VectorRef& vector) {
    const std::vector<float> elements = ElementsOf(vector);
    all.insert(all.end(), elements.begin(), elements.end());
  }));
  return internal::TrainCenters(all, shape_.dimension_count, count, {});
}

Result<std::unique_ptr<ListQuantizer>> ListQuantizer::Train(VectorShape shape, Metric metric,
                                                            uint32_t list_count,
                                                            std::span<const uint32_t> sample,
                                                            const ReadVectors& read) {
  std::unique_ptr<ListQuantizer> made(new ListQuantizer(shape, metric));
  HELIOS_TRY(std::vector<float> upper,
             made->FindCenters(sample, static_cast<uint32_t>(std::sqrt(list_count)), read));
  made->upper_ = std::make_unique<internal::Centers>(std::move(upper), shape.dimension_count);
  std::vector<std::vector<uint32_t>> members(made->upper_->count());
  std::vector<float> squares;
  size_t next = 0;
  HELIOS_TRY(read(sample, [&](const VectorRef& vector) {
    made->upper_->Squares(made->ElementsOf(vector), &squares);
    members[internal::LeastOf(squares)].push_back(sample[next++]);
  }));
  std::vector<float> centers;
  made->first_lists_ = {0};
  for (const std::vector<uint32_t>& cluster : members) {
    if (!cluster.empty()) {
      const auto count =
          static_cast<uint32_t>((cluster.size() * list_count - 1) / sample.size() + 1);
      HELIOS_TRY(const std::vector<float> some, made->FindCenters(cluster, count, read));
      centers.insert(centers.end(), some.begin(), some.end());
    }
    made->first_lists_.push_back(static_cast<uint32_t>(centers.size() / shape.dimension_count));
  }
  made->codes_->SetCenters({std::move(centers), shape.dimension_count});
  return made;
}

Result<std::unique_ptr<ListQuantizer>> ListQuantizer::Load(VectorShape shape, Metric metric,
                                                           std::string_view saved) {
  std::unique_ptr<ListQuantizer> loaded(new ListQuantizer(shape, metric));
  if (saved.size() > sizeof(uint32_t) && loaded->codes_->SetTrained(saved)) return loaded;
  return Error(ErrorCode::kDataCorrupted).Message("the centers of lists are malformed");
}

uint32_t ListQuantizer::Encode(const VectorRef& vector, char* code) const {
  const std::vector<float> elements = ElementsOf(vector);
  std::vector<float> squares;
  upper_->Squares(elements, &squares);
  constexpr float kFar = std::numeric_limits<float>::infinity();
  std::pair<float, uint32_t> nearest(kFar, 0);
  for (size_t probe = 0; probe < std::min(kUpperProbes, squares.size()); ++probe) {
    const uint32_t cluster = internal::LeastOf(squares);
    squares[cluster] = kFar;
    for (uint32_t list = first_lists_[cluster]; list < first_lists_[cluster + 1]; ++list) {
      nearest = std::min(nearest, {codes_->centers().Square(list, elements), list});
    }
  }
  codes_->EncodeInto(elements, nearest.second, code);
  return nearest.second;
}

ListQuantizer::Query::Query(const ListQuantizer& quantizer, const VectorRef& vector)
    : quantizer_(quantizer),
      elements_(quantizer.ElementsOf(vector)),
      prepared_(std::make_unique<internal::CodeQuery>()) {
  const internal::Centers& centers = quantizer.codes_->centers();
  if (!centers.RoughSquares(elements_, &prepared_->bytes, &prepared_->center_squares)) {
    centers.Squares(elements_, &prepared_->center_squares);
  }
  quantizer.codes_->PrepareAt(vector, prepared_.get());
  lists_.reserve(centers.count());
  for (uint32_t list = 0; list < centers.count(); ++list) {
    lists_.emplace_back(FiniteRank(prepared_->center_ranks[list]), list);
  }
}
ListQuantizer::Query::~Query() = default;

uint32_t ListQuantizer::Query::ListAt(uint32_t place) {
  if (place >= sorted_count_) {
    constexpr uint32_t kSortedMin = 32;
    const uint32_t end = std::min(std::max(4 * place, kSortedMin), quantizer_.list_count());
    std::partial_sort(lists_.begin() + sorted_count_, lists_.begin() + end, lists_.end());
    sorted_count_ = end;
  }
  return lists_[place].second;
}

void ListQuantizer::Query::Estimate(uint32_t list, std::span<const char* const> codes,
                                    std::span<float> ranks, std::span<float> errors) {
  // Rough distances order the lists, but would shift all estimates of one.
  const internal::Centers& centers = quantizer_.codes_->centers();
  const float square = centers.Square(list, elements_);
  prepared_->center_squares[list] = square;
  float& rank = prepared_->center_ranks[list];
  if (quantizer_.metric_ == Metric::kInnerProduct) {
    rank = -BestKernels().inner_product_f32(elements_.data(), centers.At(list).data(),
                                            elements_.size());
  } else {
    rank = quantizer_.metric_ == Metric::kCosine ? square / 2 : square;
  }
  quantizer_.codes_->RankCodes(*prepared_, list, codes, ranks, errors);
}

}  // namespace helios::ann
