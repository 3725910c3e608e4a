#include "storage_api/internal/entry_query_codec.h"

#include <utility>

#include "common/base/stack.h"
#include "storage_api/internal/value_codec.h"
#include "storage_api/internal/view_codec.h"

namespace helios::hidb {
namespace {

using Kind = EntryQuery::Kind;

// A search has at most 256 cursors, and parts without any are left out of it.
constexpr size_t kNodesMax = 1024;

Status Decode(const messages::EntryQuery& from, size_t* node_count, EntryQuery* out) {
  HELIOS_TRY(CheckStack());
  if (++*node_count > kNodesMax) return Malformed("search");
  HELIOS_TRY(out->kind, ToEnum(from.kind(), Kind::kAtLeast));
  out->is_exact = from.is_exact();
  const bool has_word = out->kind == Kind::kWord;
  const bool has_ranges = out->kind == Kind::kRanges;
  const bool has_parts = out->kind == Kind::kAtLeast;
  // It would mean to read the table instead.
  if (out->kind == Kind::kEvery) return Malformed("search");
  if (has_word == from.word().empty() || has_ranges == from.ranges().empty() ||
      has_parts == from.parts().empty()) {
    return Malformed("search");
  }
  out->word = from.word();
  HELIOS_TRY(DecodeRanges(from.ranges(), &out->ranges));
  const auto part_count = static_cast<size_t>(from.parts_size());
  if (from.count() > part_count || (has_parts && from.count() == 0)) return Malformed("search");
  out->count = from.count();
  out->parts.resize(part_count);
  for (size_t i = 0; i < part_count; ++i) {
    HELIOS_TRY(Decode(from.parts(static_cast<int>(i)), node_count, &out->parts[i]));
  }
  return Status::Ok();
}

}  // namespace

void EncodeQuery(const EntryQuery& query, messages::EntryQuery* out) {
  out->set_kind(static_cast<uint32_t>(query.kind));
  out->set_word(query.word);
  for (const KeyRange& range : query.ranges) EncodeRange(range, out->add_ranges());
  for (const EntryQuery& part : query.parts) EncodeQuery(part, out->add_parts());
  out->set_count(static_cast<uint32_t>(query.count));
  out->set_is_exact(query.is_exact);
}

Result<EntryQuery> DecodeQuery(const messages::EntryQuery& query) {
  EntryQuery decoded;
  size_t node_count = 0;
  HELIOS_TRY(Decode(query, &node_count, &decoded));
  return decoded;
}

}  // namespace helios::hidb
