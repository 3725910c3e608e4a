// Fields of records that are more than a number or a text, for object_codec.cc. What decodes throws
// as the JSON library does.
#pragma once

#include <memory>
#include <nlohmann/json.hpp>
#include <string>
#include <vector>

#include "common/catalog/objects.h"

namespace helios::catalog {

// Keys are any bytes, JSON is text.
void WriteKeys(const char* name, const std::vector<std::string>& keys, nlohmann::json* to);
void ReadKeys(const char* name, const nlohmann::json& from, std::vector<std::string>* keys);

nlohmann::json EncodeStatistics(const ColumnStatistics& statistics);
std::shared_ptr<const ColumnStatistics> DecodeStatistics(const nlohmann::json& from);

// The key of a definition's tree. Its text has the key that earlier releases read.
std::string TreeKey(const char* name);
nlohmann::json EncodeTree(const BoundTree& tree);
std::shared_ptr<const BoundTree> DecodeTree(const nlohmann::json& from);

}  // namespace helios::catalog
