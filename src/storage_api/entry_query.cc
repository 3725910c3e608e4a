#include <algorithm>
#include <iterator>
#include <tuple>

#include "common/types/codec/key_codec.h"
#include "storage_api/inverted_index.h"

namespace helios::hidb {
namespace {

using Kind = EntryQuery::Kind;

// Each word of a search is read by a cursor, which holds blocks of the store in memory.
constexpr size_t kCursorsMax = 256;

size_t CursorCount(const EntryQuery& query) {
  if (query.kind == Kind::kWord || query.kind == Kind::kRanges) return 1;
  size_t count = 0;
  for (const EntryQuery& part : query.parts) count += CursorCount(part);
  return count;
}

EntryQuery None() {
  EntryQuery none;
  none.kind = Kind::kNone;
  return none;
}

void DropRepeatedWords(std::vector<EntryQuery>* parts) {
  // The inexact one of two stays: its condition asks for more than the word.
  std::ranges::stable_sort(
      *parts, {}, [](const EntryQuery& part) { return std::tie(part.word, part.is_exact); });
  const auto repeated = std::ranges::unique(*parts, [](const EntryQuery& a, const EntryQuery& b) {
    return a.kind == Kind::kWord && b.kind == Kind::kWord && a.word == b.word;
  });
  parts->erase(repeated.begin(), repeated.end());
}

// One cursor reads many words after each other, and sorts what it finds.
EntryQuery Gather(std::vector<EntryQuery> parts) {
  std::vector<KeyRange> ranges;
  for (EntryQuery& part : parts) {
    if (part.kind == Kind::kWord) {
      ranges.push_back({part.word, KeyPrefixEnd(part.word)});
    } else if (part.kind == Kind::kRanges) {
      std::ranges::move(part.ranges, std::back_inserter(ranges));
    } else {
      return {};
    }
  }
  std::ranges::sort(ranges, {}, &KeyRange::begin);
  EntryQuery gathered;
  gathered.kind = Kind::kRanges;
  gathered.is_exact = std::ranges::all_of(parts, &EntryQuery::is_exact);
  for (KeyRange& range : ranges) {
    if (gathered.ranges.empty() || gathered.ranges.back().end < range.begin) {
      gathered.ranges.push_back(std::move(range));
    } else if (gathered.ranges.back().end < range.end) {
      gathered.ranges.back().end = std::move(range.end);
    }
  }
  return gathered;
}

}  // namespace

EntryQuery FindAtLeast(size_t count, std::vector<EntryQuery> parts) {
  size_t cursor_count = 0;
  bool is_exact = true;
  std::vector<EntryQuery> kept;
  for (EntryQuery& part : parts) {
    if (part.kind == Kind::kNone || count == 0) continue;
    cursor_count += CursorCount(part);
    is_exact &= part.is_exact;
    // A row that has so many of all parts has one less of the others.
    if (part.kind == Kind::kEvery || cursor_count > kCursorsMax) {
      --count;
      is_exact = false;
    } else {
      kept.push_back(std::move(part));
    }
  }
  if (count == 0) return {};
  if (kept.size() < count) return None();
  if (kept.size() == 1) {
    kept[0].is_exact = is_exact;
    return std::move(kept[0]);
  }
  EntryQuery query;
  query.kind = Kind::kAtLeast;
  query.is_exact = is_exact;
  query.count = count;
  query.parts = std::move(kept);
  return query;
}

EntryQuery FindAll(std::vector<EntryQuery> parts) {
  DropRepeatedWords(&parts);
  const size_t count = parts.size();
  return FindAtLeast(count, std::move(parts));
}

EntryQuery FindAny(std::vector<EntryQuery> parts) {
  const auto is_every = [](const EntryQuery& part) { return part.kind == Kind::kEvery; };
  if (std::ranges::any_of(parts, is_every)) return {};
  std::erase_if(parts, [](const EntryQuery& part) { return part.kind == Kind::kNone; });
  if (parts.empty()) return None();
  DropRepeatedWords(&parts);
  size_t cursor_count = 0;
  for (const EntryQuery& part : parts) cursor_count += CursorCount(part);
  if (cursor_count > kCursorsMax) return Gather(std::move(parts));
  return FindAtLeast(1, std::move(parts));
}

}  // namespace helios::hidb
