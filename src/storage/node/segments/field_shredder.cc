#include "storage/node/segments/field_shredder.h"

#include <algorithm>
#include <map>
#include <utility>

#include "common/types/json/jsonb_field.h"
#include "common/types/numeric/numeric.h"

namespace helios::storage {
namespace {

constexpr size_t kSampledDocumentsMax = 256;
// A field is stored if one of so many documents has it, and its values are short on average.
constexpr size_t kFieldShareMin = 16;
constexpr size_t kFieldBytesMax = 64;
// For each column. They bound what a load pays, and what documents with data in their keys cost.
constexpr size_t kFieldCountMax = 64;
constexpr size_t kFieldDepthMax = 4;
constexpr size_t kCandidateCountMax = 4096;

// A number of canonical jsonb, which has no exponent. None: it is something else, or too long.
std::optional<SmallNumeric> ParseShortNumber(std::string_view token) {
  constexpr size_t kDigitsMax = 18;
  const bool is_negative = token.starts_with('-');
  if (is_negative) token.remove_prefix(1);
  if (token.size() > kDigitsMax) return std::nullopt;
  SmallNumeric number{0, 0};
  for (size_t at = 0; at < token.size(); ++at) {
    if (token[at] >= '0' && token[at] <= '9') {
      number.coefficient = number.coefficient * 10 + (token[at] - '0');
    } else if (token[at] == '.') {
      number.scale = static_cast<int32_t>(token.size() - at - 1);
    } else {
      return std::nullopt;
    }
  }
  if (is_negative) number.coefficient = -number.coefficient;
  return number;
}

std::string_view WithoutQuotes(std::string_view token) { return token.substr(1, token.size() - 2); }

struct FieldCounts {
  size_t value_count = 0;
  size_t number_count = 0;
  size_t string_count = 0;
  size_t byte_count = 0;
};
using FieldCandidates = std::map<std::vector<std::string>, FieldCounts>;

void CountFields(std::string_view object, std::vector<std::string>* path, FieldCandidates* all) {
  std::vector<JsonMember> members;
  ListJsonbMembers(object, &members);
  for (const auto& [key, value] : members) {
    if (key.contains('\\') || key.size() > kFieldBytesMax) continue;
    path->emplace_back(WithoutQuotes(key));
    if (all->size() < kCandidateCountMax || all->contains(*path)) {
      FieldCounts& counts = (*all)[*path];
      counts.value_count += value.starts_with('{') ? 0 : 1;
      counts.number_count += ParseShortNumber(value).has_value() ? 1 : 0;
      counts.string_count += value.starts_with('"') ? 1 : 0;
      counts.byte_count += value.size();
      if (path->size() < kFieldDepthMax) CountFields(value, path, all);
    }
    path->pop_back();
  }
}

// The most frequent ones. Of equally frequent ones, those nearer to the top.
std::vector<std::pair<std::vector<std::string>, FieldCounts>> ChooseFields(const Vector& documents,
                                                                           size_t row_count) {
  FieldCandidates candidates;
  size_t sampled_count = 0;
  std::vector<std::string> path;
  for (size_t row = 0; row < row_count && sampled_count < kSampledDocumentsMax; ++row) {
    if (documents.IsNull(row)) continue;
    CountFields(documents.View(row), &path, &candidates);
    ++sampled_count;
  }
  std::vector<std::pair<std::vector<std::string>, FieldCounts>> chosen;
  for (const auto& [keys, counts] : candidates) {
    if (counts.value_count * kFieldShareMin >= sampled_count &&
        counts.byte_count <= counts.value_count * kFieldBytesMax) {
      chosen.emplace_back(keys, counts);
    }
  }
  std::ranges::stable_sort(chosen, {}, [=](const auto& field) {
    return std::pair(sampled_count - field.second.value_count, field.first.size());
  });
  chosen.resize(std::min(chosen.size(), kFieldCountMax));
  return chosen;
}

void StoreField(std::string_view value, size_t row, Vector* typed, Vector* untyped) {
  if (typed->type().oid == type_oid::kNumeric) {
    if (const std::optional<SmallNumeric> number = ParseShortNumber(value)) {
      return typed->Set(row, EncodeSmallNumeric(number->coefficient, number->scale));
    }
  } else if (value.starts_with('"') && !value.contains('\\')) {
    return typed->Set(row, StringRef(WithoutQuotes(value)));
  }
  untyped->Set(row, StringRef(value));
}

}  // namespace

FieldShredder::FieldShredder(std::span<const column::ColumnSpec> columns, const Chunk& sample)
    : roots_(columns.size()) {
  for (size_t index = 0; index < columns.size(); ++index) {
    if (columns[index].type.oid != type_oid::kJsonb) continue;
    for (const auto& [path, counts] : ChooseFields(sample.column(index), sample.row_count())) {
      const bool has_numbers = counts.number_count > counts.string_count;
      AddField(columns[index].id, path, has_numbers ? type_oid::kNumeric : type_oid::kText,
               &roots_[index]);
    }
  }
}

void FieldShredder::AddField(ColumnId column, const std::vector<std::string>& path, Oid type,
                             PathNode* root) {
  PathNode* node = root;
  for (const std::string& key : path) {
    const auto child = std::ranges::find(node->children, key, &PathNode::key);
    node = child == node->children.end() ? &node->children.emplace_back(PathNode{key}) : &*child;
  }
  node->field = fields_.size();
  specs_.push_back({TypedColumnOf(fields_.size()), {type}, PhysicalType::kVarlen});
  specs_.push_back({UntypedColumnOf(fields_.size()), {type_oid::kJsonb}, PhysicalType::kVarlen});
  fields_.push_back({column, path});
}

void FieldShredder::Shred(Chunk* rows) {
  if (fields_.empty()) return;
  Validity absent;
  for (size_t row = 0; row < rows->row_count(); ++row) absent.SetNull(row);
  for (const column::ColumnSpec& spec : specs_) {
    rows->columns().emplace_back(spec.type, spec.physical, rows->row_count()).validity() = absent;
  }
  for (size_t index = 0; index < roots_.size(); ++index) {
    const Vector& documents = rows->column(index);
    for (size_t row = 0; !roots_[index].children.empty() && row < rows->row_count(); ++row) {
      if (documents.IsNull(row)) continue;
      ShredObject(documents.View(row), roots_[index], row, &rows->column(roots_.size()));
    }
  }
}

void FieldShredder::ShredObject(std::string_view object, PathNode& node, size_t row,
                                Vector* columns) {
  ListJsonbMembers(object, &node.members);
  // Each child that is found moves forward. So the next document's keys meet theirs at once.
  auto next = node.children.begin();
  for (const auto& [key, value] : node.members) {
    const auto found =
        std::ranges::find(next, node.children.end(), WithoutQuotes(key), &PathNode::key);
    if (found == node.children.end()) continue;
    if (found != next) std::iter_swap(found, next);
    PathNode& child = *next++;
    if (child.field.has_value()) {
      StoreField(value, row, &columns[2 * *child.field], &columns[2 * *child.field + 1]);
    }
    if (!child.children.empty()) ShredObject(value, child, row, columns);
  }
}

}  // namespace helios::storage
