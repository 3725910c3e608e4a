#include "query/session/merge_indexes.h"

#include <algorithm>
#include <string>
#include <vector>

namespace helios::compute {

namespace {

std::string EncodedWithoutIndexes(const catalog::Table& table) {
  catalog::Table copy = table;
  copy.indexes.clear();
  return catalog::EncodeObject(copy);
}

bool Has(const std::vector<Oid>& indexes, Oid index) {
  return std::ranges::find(indexes, index) != indexes.end();
}

}  // namespace

std::shared_ptr<const catalog::Object> WithIndexesOfOthers(const catalog::Object& mine,
                                                           const catalog::Object* before,
                                                           const catalog::Object* now) {
  if (mine.kind() != catalog::ObjectKind::kTable || before == nullptr || now == nullptr) {
    return nullptr;
  }
  const auto& old = static_cast<const catalog::Table&>(*before);
  const auto& theirs = static_cast<const catalog::Table&>(*now);
  if (EncodedWithoutIndexes(old) != EncodedWithoutIndexes(theirs)) return nullptr;
  auto merged = std::make_shared<catalog::Table>(static_cast<const catalog::Table&>(mine));
  std::erase_if(merged->indexes,
                [&](Oid index) { return Has(old.indexes, index) && !Has(theirs.indexes, index); });
  std::ranges::copy_if(theirs.indexes, std::back_inserter(merged->indexes),
                       [&](Oid index) { return !Has(old.indexes, index); });
  return merged;
}

}  // namespace helios::compute
