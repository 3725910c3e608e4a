#include "common/catalog/internal/value_fields.h"

#include <algorithm>

#include "common/catalog/column_statistics.h"
#include "common/types/bytea.h"

namespace helios::catalog {

using nlohmann::json;

void WriteKeys(const char* name, const std::vector<std::string>& keys, json* to) {
  if (keys.empty()) return;
  json list = json::array();
  for (const std::string& key : keys) {
    std::string digits;
    EncodeHex(key, &digits);
    list.push_back(std::move(digits));
  }
  (*to)[name] = std::move(list);
}

void ReadKeys(const char* name, const json& from, std::vector<std::string>* keys) {
  const auto found = from.find(name);
  if (found == from.end()) return;
  for (const json& digits : *found) {
    // Whatever is no key any more tells nothing; the next ANALYZE makes new ones.
    Result<std::string> key = DecodeHex(digits.get<std::string>());
    if (key.ok()) keys->push_back(std::move(*key));
  }
}

json EncodeStatistics(const ColumnStatistics& statistics) {
  json to = {{"nulls", statistics.null_fraction},
             {"width", statistics.width_bytes},
             {"distinct", statistics.distinct},
             {"correlation", statistics.correlation},
             {"fractions", statistics.common_fractions}};
  WriteKeys("common", statistics.common_values, &to);
  WriteKeys("bounds", statistics.bounds, &to);
  return to;
}

std::shared_ptr<const ColumnStatistics> DecodeStatistics(const json& from) {
  auto statistics = std::make_shared<ColumnStatistics>();
  statistics->null_fraction = from.value("nulls", 0.0);
  statistics->width_bytes = from.value("width", 0.0);
  statistics->distinct = from.value("distinct", 0.0);
  statistics->correlation = from.value("correlation", 0.0);
  statistics->common_fractions = from.value("fractions", std::vector<double>());
  ReadKeys("common", from, &statistics->common_values);
  ReadKeys("bounds", from, &statistics->bounds);
  if (statistics->common_values.size() != statistics->common_fractions.size()) return nullptr;
  return statistics;
}

std::string TreeKey(const char* name) { return std::string(name) + "_tree"; }

json EncodeTree(const BoundTree& tree) {
  json to = {{"nodes", tree.nodes}};
  for (const BoundTree::Use& use : tree.uses) to["uses"].push_back({use.object, use.column});
  if (tree.table != kInvalidOid) to["table"] = tree.table;
  if (tree.has_dialect_rules) to["dialect_rules"] = true;
  for (const BoundTree::RowColumn& column : tree.row_columns) {
    to["row"].push_back(json::array({column.number, column.name}));
  }
  return to;
}

std::shared_ptr<const BoundTree> DecodeTree(const json& from) {
  auto tree = std::make_shared<BoundTree>();
  tree->nodes = from.at("nodes").get<std::string>();
  for (const json& use : from.value("uses", json::array())) {
    tree->uses.push_back({use.at(0).get<Oid>(), use.at(1).get<int16_t>()});
  }
  std::ranges::sort(tree->uses);
  tree->table = from.value("table", kInvalidOid);
  tree->has_dialect_rules = from.value("dialect_rules", false);
  for (const json& column : from.value("row", json::array())) {
    tree->row_columns.push_back({column.at(0).get<int16_t>(), column.at(1).get<std::string>()});
  }
  return tree;
}

}  // namespace helios::catalog
