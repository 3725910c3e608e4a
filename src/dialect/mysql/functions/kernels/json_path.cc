#include "dialect/mysql/functions/kernels/json_path.h"

#include <charconv>

#include "common/base/ascii.h"
#include "common/base/bounded_work.h"
#include "common/base/error_reasons.h"
#include "common/types/json/json.h"
#include "common/types/text.h"

namespace helios::expr::internal {
namespace {

bool IsKeyCharacter(char c) {
  return IsAsciiLetter(c) || (c >= '0' && c <= '9') || c == '_' || c == '$' || (c & 0x80) != 0;
}
bool NeedsNoQuotes(std::string_view key) {
  return !key.empty() && (key[0] < '0' || key[0] > '9') && std::ranges::all_of(key, IsKeyCharacter);
}

class LegReader {
 public:
  explicit LegReader(std::string_view text) : size_(text.size()), rest_(text) {}

  Result<std::vector<JsonLeg>> Run() {
    std::vector<JsonLeg> path;
    bool is_valid = Take("$");
    while (is_valid && !TrimSpaces(rest_).empty()) is_valid = TakeLeg(&path.emplace_back());
    if (is_valid && (path.empty() || path.back().kind != JsonLeg::Kind::kAnyDepth)) return path;
    return Error(ErrorCode::kInvalidJsonText, ErrorReason::kInvalidJsonPath)
        .Message("Invalid JSON path expression. The error is around character position {}.",
                 size_ - rest_.size());
  }

 private:
  // Blanks may stand before each word.
  bool Take(std::string_view word) {
    while (!rest_.empty() && IsSpace(rest_[0])) rest_.remove_prefix(1);
    if (!rest_.starts_with(word)) return false;
    rest_.remove_prefix(word.size());
    return true;
  }

  bool TakeLeg(JsonLeg* leg) {
    if (Take("**")) {
      leg->kind = JsonLeg::Kind::kAnyDepth;
      return !rest_.starts_with('*');
    }
    if (Take(".")) return TakeKey(leg);
    if (!Take("[")) return false;
    if (Take("*")) {
      leg->kind = JsonLeg::Kind::kAnyCell;
      leg->last.is_from_end = true;
      return Take("]");
    }
    if (!TakeCell(&leg->first)) return false;
    leg->last = leg->first;
    leg->kind = Take("to") ? JsonLeg::Kind::kRange : JsonLeg::Kind::kCell;
    return (leg->kind == JsonLeg::Kind::kCell || TakeCell(&leg->last)) && Take("]");
  }

  bool TakeCell(JsonCell* cell) {
    *cell = {.is_from_end = Take("last")};
    if (cell->is_from_end && !Take("-")) return true;
    Take("");
    uint32_t distance = 0;
    const auto read = std::from_chars(rest_.data(), rest_.data() + rest_.size(), distance);
    rest_.remove_prefix(static_cast<size_t>(read.ptr - rest_.data()));
    cell->distance = distance;
    return read.ec == std::errc();
  }

  bool TakeKey(JsonLeg* leg) {
    if (Take("*")) {
      leg->kind = JsonLeg::Kind::kAnyMember;
      return true;
    }
    if (!rest_.starts_with('"')) {
      leg->key.assign(rest_.begin(), std::ranges::find_if_not(rest_, IsKeyCharacter));
      rest_.remove_prefix(leg->key.size());
      return NeedsNoQuotes(leg->key);
    }
    size_t end = 1;
    while (end < rest_.size() && rest_[end] != '"') end += rest_[end] == '\\' ? 2 : 1;
    const std::string_view token = rest_.substr(0, end + 1);
    rest_.remove_prefix(token.size());
    if (!ValidateJson(token).ok()) return false;
    Result<std::string> key = JsonUnescape(token);
    if (key.ok()) leg->key = std::move(*key);
    return key.ok();
  }

  const size_t size_;
  std::string_view rest_;
};

using Parts = std::vector<std::string_view>;

// `may_wrap`: a value that is no array is its own first cell.
void FollowLeg(std::string_view json, const JsonLeg& leg, bool may_wrap, Parts* found) {
  const JsonType type = JsonTypeOf(json);
  if (leg.kind == JsonLeg::Kind::kMember || leg.kind == JsonLeg::Kind::kAnyMember) {
    if (type != JsonType::kObject) return;
    if (leg.kind == JsonLeg::Kind::kAnyMember) {
      for (const JsonMember& member : JsonMembers(json)) found->push_back(member.value);
    } else if (const auto value = JsonField(json, leg.key)) {
      found->push_back(*value);
    }
    return;
  }
  if (type != JsonType::kArray && (!may_wrap || leg.kind == JsonLeg::Kind::kAnyCell)) return;
  const std::vector<JsonMember> cells =
      type == JsonType::kArray ? JsonMembers(json) : std::vector<JsonMember>{{"", json}};
  const int64_t last = std::min(leg.last.In(cells.size()), std::ssize(cells) - 1);
  for (int64_t i = std::max<int64_t>(leg.first.In(cells.size()), 0); i <= last; ++i) {
    found->push_back(cells[static_cast<size_t>(i)].value);
  }
}

// Adds all values inside those that are there, each once. Requires: they are in their order.
void AddDescendants(Parts* parts) {
  Parts waiting;
  for (const std::string_view part : *parts) {
    if (waiting.empty() || part.data() >= waiting.back().end()) waiting.push_back(part);
  }
  parts->clear();
  while (!waiting.empty()) {
    const std::string_view part = waiting.back();
    waiting.pop_back();
    parts->push_back(part);
    CountSteps(part.size());
    if (JsonTypeOf(part) != JsonType::kArray && JsonTypeOf(part) != JsonType::kObject) continue;
    for (const JsonMember& member : JsonMembers(part)) waiting.push_back(member.value);
  }
}

}  // namespace

Result<std::vector<JsonLeg>> ReadMySqlJsonPath(std::string_view text) {
  return LegReader(text).Run();
}

std::vector<std::string_view> FindInJson(std::string_view document, std::span<const JsonLeg> path) {
  Parts parts = {document};
  bool may_wrap = true;
  for (const JsonLeg& leg : path) {
    if (leg.kind == JsonLeg::Kind::kAnyDepth) {
      AddDescendants(&parts);
    } else {
      Parts next;
      for (const std::string_view part : parts) FollowLeg(part, leg, may_wrap, &next);
      parts = std::move(next);
    }
    may_wrap = leg.kind != JsonLeg::Kind::kAnyDepth;
    const auto begin = [](std::string_view part) { return part.data(); };
    std::ranges::sort(parts, {}, begin);
    const auto is_same = [&begin](const auto& a, const auto& b) { return begin(a) == begin(b); };
    parts.erase(std::unique(parts.begin(), parts.end(), is_same), parts.end());
    CountSteps(document.size());
  }
  return parts;
}

std::string JsonLegText(std::string_view key) {
  return "." + (NeedsNoQuotes(key) ? std::string(key) : JsonString(key));
}

}  // namespace helios::expr::internal
