#include "common/expr/internal/regex_classes.h"

#include <fmt/core.h>
#include <locale.h>
#include <wctype.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <mutex>
#include <utility>
#include <vector>

namespace helios::expr {
namespace {

constexpr uint32_t kCodesEnd = 0x110000;
using Ranges = std::vector<std::pair<uint32_t, uint32_t>>;  // First and last, ascending.

struct Class {
  std::string_view name;
  const char* library_name;  // Null: the class is the `fixed` ranges, whatever the locale.
  std::array<std::pair<uint32_t, uint32_t>, 3> fixed = {};
  size_t fixed_count = 0;
};
constexpr Class kClasses[] = {
    {"alpha", "alpha"},
    {"alnum", "alnum"},
    {"word", "alnum", {{{'_', '_'}}}, 1},
    {"lower", "lower"},
    {"upper", "upper"},
    {"space", "space"},
    {"punct", "punct"},
    {"graph", "graph"},
    {"print", "print"},
    {"digit", nullptr, {{{'0', '9'}}}, 1},
    {"xdigit", nullptr, {{{'0', '9'}, {'A', 'F'}, {'a', 'f'}}}, 3},
    {"blank", nullptr, {{{'\t', '\t'}, {' ', ' '}}}, 2},
    {"cntrl", nullptr, {{{0, 0x1f}, {0x7f, 0x9f}}}, 2},
    {"ascii", nullptr, {{{0, 0x7f}}}, 1},
};

constexpr uint32_t kAsciiEnd = 0x80;

// Of the characters before `end`.
Ranges RangesOf(const Class& one, uint32_t end) {
  std::vector<bool> members(end, false);
  if (one.library_name != nullptr) {
    const locale_t locale = newlocale(LC_CTYPE_MASK, "C.UTF-8", nullptr);
    if (locale != nullptr) {
      const wctype_t type = wctype_l(one.library_name, locale);
      for (uint32_t code = 0; code < end; ++code) {
        members[code] = iswctype_l(code, type, locale) != 0;
      }
      freelocale(locale);
    } else {  // A machine without the locale: ASCII is left.
      const wctype_t type = wctype(one.library_name);
      for (uint32_t code = 0; code < kAsciiEnd; ++code) members[code] = iswctype(code, type) != 0;
    }
  }
  for (size_t i = 0; i < one.fixed_count; ++i) {
    for (uint32_t code = one.fixed[i].first; code <= one.fixed[i].second && code < end; ++code) {
      members[code] = true;
    }
  }
  Ranges ranges;
  for (uint32_t code = 0; code < end; ++code) {
    if (!members[code]) continue;
    if (!ranges.empty() && ranges.back().second + 1 == code) {
      ranges.back().second = code;
    } else {
      ranges.emplace_back(code, code);
    }
  }
  return ranges;
}

Ranges Others(const Ranges& ranges, uint32_t end) {
  Ranges others;
  uint32_t next = 0;
  for (const auto& [first, last] : ranges) {
    if (first > next) others.emplace_back(next, first - 1);
    next = last + 1;
  }
  if (next < end) others.emplace_back(next, end - 1);
  return others;
}

std::string Write(const Ranges& ranges) {
  std::string text;
  for (const auto& [first, last] : ranges) {
    text += first == last ? fmt::format("\\x{{{:x}}}", first)
                          : fmt::format("\\x{{{:x}}}-\\x{{{:x}}}", first, last);
  }
  return text;
}

// Each class is made when it is first asked for, and kept.
//
// Thread safety: all calls, from any thread.
const std::string& TextOf(size_t index, bool others, bool for_ascii) {
  struct Made {
    std::once_flag once;
    std::string members;
    std::string others;
  };
  static std::array<Made, 2 * std::size(kClasses)> all;
  Made& made = all[2 * index + (for_ascii ? 1 : 0)];
  std::call_once(made.once, [&] {
    const uint32_t end = for_ascii ? kAsciiEnd : kCodesEnd;
    const Ranges ranges = RangesOf(kClasses[index], end);
    made.members = Write(ranges);
    made.others = Write(Others(ranges, end));
  });
  return others ? made.others : made.members;
}

size_t Find(std::string_view name) {
  const auto* const found = std::ranges::find(kClasses, name, &Class::name);
  return static_cast<size_t>(found - std::begin(kClasses));
}

}  // namespace

bool IsRegexClass(std::string_view name) { return Find(name) < std::size(kClasses); }

std::string WithClassRanges(std::string_view pattern, bool for_ascii) {
  std::string out;
  for (size_t at = 0; at < pattern.size(); ++at) {
    if (pattern[at] != '\\' || at + 1 == pattern.size()) {
      out.push_back(pattern[at]);
      continue;
    }
    const char kind = pattern[at + 1];
    const size_t end = pattern.find('}', at);
    if ((kind == 'p' || kind == 'P') && end != std::string_view::npos) {
      out += TextOf(Find(pattern.substr(at + 3, end - at - 3)), kind == 'P', for_ascii);
      at = end;
      continue;
    }
    out.append(pattern.substr(at++, 2));
  }
  return out;
}

}  // namespace helios::expr
