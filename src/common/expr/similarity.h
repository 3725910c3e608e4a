#pragma once

#include <cstdint>

#include "common/base/status.h"

namespace helios::expr {

class EvalContext;

// What the operators of pg_trgm compare, each with a threshold of its own.
enum class SimilarityKind : uint8_t {
  kText,        // %, by pg_trgm.similarity_threshold
  kWord,        // <% and %>, by pg_trgm.word_similarity_threshold
  kWholeWords,  // <<% and %>>, by pg_trgm.strict_word_similarity_threshold
};
// As the session has it set. Requires: the context has a session, and this is its thread.
Result<double> SimilarityThreshold(EvalContext& context, SimilarityKind kind);

}  // namespace helios::expr
