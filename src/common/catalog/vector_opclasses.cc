#include "common/catalog/vector_opclasses.h"

#include "common/types/type.h"

namespace helios::catalog {
namespace {

using ann::Metric;
using enum IndexKind;

constexpr VectorOpclass kOpclasses[] = {
    {11100, kIvfflat, "vector_l2_ops", type_oid::kVector, Metric::kL2, "<->", true},
    {11101, kIvfflat, "vector_ip_ops", type_oid::kVector, Metric::kInnerProduct, "<#>"},
    {11102, kIvfflat, "vector_cosine_ops", type_oid::kVector, Metric::kCosine, "<=>"},
    {11103, kIvfflat, "halfvec_l2_ops", type_oid::kHalfvec, Metric::kL2, "<->"},
    {11104, kIvfflat, "halfvec_ip_ops", type_oid::kHalfvec, Metric::kInnerProduct, "<#>"},
    {11105, kIvfflat, "halfvec_cosine_ops", type_oid::kHalfvec, Metric::kCosine, "<=>"},
    {11106, kIvfflat, "bit_hamming_ops", type_oid::kBit, Metric::kHamming, "<~>"},
    {11107, kHnsw, "vector_l2_ops", type_oid::kVector, Metric::kL2, "<->"},
    {11108, kHnsw, "vector_ip_ops", type_oid::kVector, Metric::kInnerProduct, "<#>"},
    {11109, kHnsw, "vector_cosine_ops", type_oid::kVector, Metric::kCosine, "<=>"},
    {11110, kHnsw, "vector_l1_ops", type_oid::kVector, Metric::kL1, "<+>"},
    {11111, kHnsw, "halfvec_l2_ops", type_oid::kHalfvec, Metric::kL2, "<->"},
    {11112, kHnsw, "halfvec_ip_ops", type_oid::kHalfvec, Metric::kInnerProduct, "<#>"},
    {11113, kHnsw, "halfvec_cosine_ops", type_oid::kHalfvec, Metric::kCosine, "<=>"},
    {11114, kHnsw, "halfvec_l1_ops", type_oid::kHalfvec, Metric::kL1, "<+>"},
    {11115, kHnsw, "sparsevec_l2_ops", type_oid::kSparsevec, Metric::kL2, "<->"},
    {11116, kHnsw, "sparsevec_ip_ops", type_oid::kSparsevec, Metric::kInnerProduct, "<#>"},
    {11117, kHnsw, "sparsevec_cosine_ops", type_oid::kSparsevec, Metric::kCosine, "<=>"},
    {11118, kHnsw, "sparsevec_l1_ops", type_oid::kSparsevec, Metric::kL1, "<+>"},
    {11119, kHnsw, "bit_hamming_ops", type_oid::kBit, Metric::kHamming, "<~>"},
    {11120, kHnsw, "bit_jaccard_ops", type_oid::kBit, Metric::kJaccard, "<%>"},
    {11121, kBm25, "text_bm25_ops", type_oid::kText, Metric::kInnerProduct, "<@>", true},
    {11122, kBm25, "text_array_bm25_ops", type_oid::kTextArray, Metric::kInnerProduct, "<@>", true},
};

}  // namespace

std::span<const VectorOpclass> VectorOpclasses() { return kOpclasses; }

const VectorOpclass* FindVectorOpclass(const IndexMethod& method, std::string_view name, Oid type) {
  if (type == type_oid::kVarchar || type == type_oid::kCitext) type = type_oid::kText;
  if (type == FindType(type_oid::kVarchar)->array) type = type_oid::kTextArray;
  for (const VectorOpclass& opclass : kOpclasses) {
    if (opclass.kind != method.kind || opclass.type != type) continue;
    if (name.empty() ? opclass.is_default : opclass.name == name) return &opclass;
  }
  return nullptr;
}

}  // namespace helios::catalog
