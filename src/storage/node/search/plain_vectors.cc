#include "storage/node/search/plain_vectors.h"

#include <string>
#include <string_view>
#include <vector>

#include "common/distance/distance.h"
#include "storage/node/vectors/vector_rows.h"

namespace helios::storage::search {
namespace {

constexpr size_t kPlainBlockBytes = 64 << 10;

class PlainVectorsWriter final : public ContentWriter {
 public:
  PlainVectorsWriter(Oid type, BlockWriter& file) : type_(type), file_(file) {}

  // Each vector begins at a multiple of eight bytes, so that it is compared in place.
  Status Add(std::string_view value) override {
    if (block_.size() >= kPlainBlockBytes) HELIOS_TRY(WriteBlock());
    const IndexedVector vector(type_, value);
    if (type_ == type_oid::kBit)
      value = {static_cast<const char*>(vector.ref().data), ann::DenseBytes(vector.ref().shape)};
    AppendLittleEndian<uint64_t>(&block_, value.size());
    block_.append(value).append(-value.size() % sizeof(uint64_t), '\0');
    return Status::Ok();
  }

  Status Finish(const BuildLimits& /*limits*/, std::string* footer) override {
    HELIOS_TRY(WriteBlock());
    AppendLengthPrefixed(footer, BytesOf(extents_));
    return Status::Ok();
  }

 private:
  Status WriteBlock() {
    HELIOS_TRY(extents_.emplace_back(), file_.Add(block_));
    block_.clear();
    return Status::Ok();
  }

  const Oid type_;
  BlockWriter& file_;
  std::string block_;
  std::vector<Extent> extents_;
};

class PlainVectors final : public Content {
 public:
  PlainVectors(ann::VectorShape shape, const BlockFile& file, uint32_t size)
      : shape_(shape), file_(file), size_(size) {}

  Status Open(ByteReader& footer) override { return ReadArray(footer, &extents_); }
  size_t memory_bytes() const override { return BytesOf(extents_).size(); }

  Status Find(const OrdinalSet& excluded, Search* search) const override {
    const ann::DistanceTo distance(search->index.metric, search->vector);
    uint32_t ordinal = 0;
    for (const Extent extent : extents_) {
      HELIOS_TRY(search->CheckCanceled());
      HELIOS_TRY(const Block block, file_.Read(extent));
      for (ByteReader reader(*block); !reader.empty() && ordinal < size_; ++ordinal) {
        HELIOS_TRY(const uint64_t bytes, reader.LittleEndian<uint64_t>());
        HELIOS_TRY(const std::string_view value, reader.Bytes(bytes));
        HELIOS_TRY(reader.Bytes(-bytes % sizeof(uint64_t)).status());
        if (excluded.Contains(ordinal)) continue;
        HELIOS_TRY(const float rank, Rank(distance, value));
        search->Add(rank, ordinal);
        ++search->distance_count;
      }
    }
    return Status::Ok();
  }

 private:
  Result<float> Rank(const ann::DistanceTo& distance, std::string_view value) const {
    if (shape_.type != ann::ElementType::kSparse) {
      if (value.size() != ann::DenseBytes(shape_)) return Malformed();
      const void* const elements = value.data();
      return distance.Rank({shape_, elements, {}});
    }
    if (value.size() % sizeof(uint64_t) != sizeof(uint32_t)) return Malformed();
    const IndexedVector vector(type_oid::kSparsevec, value);
    if (vector.ref().shape.dimension_count != shape_.dimension_count) return Malformed();
    return distance.Rank(vector.ref());
  }

  const ann::VectorShape shape_;
  const BlockFile& file_;
  const uint32_t size_;
  std::vector<Extent> extents_;
};

}  // namespace

std::unique_ptr<ContentWriter> MakePlainVectorsWriter(const hidb::VectorIndexOptions& options,
                                                      BlockWriter& file) {
  return std::make_unique<PlainVectorsWriter>(options.type, file);
}

std::unique_ptr<Content> MakePlainVectors(const hidb::VectorIndexOptions& options,
                                          const BlockFile& file, uint32_t size) {
  return std::make_unique<PlainVectors>(ShapeOf(options), file, size);
}

}  // namespace helios::storage::search
