// Writes and reads the fields of a catalog record.
#pragma once

#include <nlohmann/json.hpp>

#include "common/catalog/field_options.h"
#include "common/catalog/internal/shard_fields.h"
#include "common/catalog/internal/value_fields.h"

namespace helios::catalog {

// One field list serves both directions: RecordWriter puts fields that differ from the default,
// RecordReader overwrites those that are present.
class RecordWriter {
 public:
  explicit RecordWriter(nlohmann::json* to) : to_(to) {}

  template <typename T>
  void Field(const char* name, const T& value, const T& fallback = T()) {
    if (!(value == fallback)) (*to_)[name] = value;
  }
  template <typename T>
  void Field(const char* name, const std::vector<T>& values) {
    if (!values.empty()) (*to_)[name] = values;
  }
  void Field(const char* name, const Definition& definition) {
    Field(name, definition.text);
    if (definition.tree != nullptr) (*to_)[TreeKey(name)] = EncodeTree(*definition.tree);
  }
  template <typename E>
  void Enum(const char* name, const E& value) {
    (*to_)[name] = static_cast<int>(value);
  }
  template <typename T>
  void Optional(const char* name, const std::optional<T>& value) {
    if (value.has_value()) (*to_)[name] = *value;
  }
  template <typename T, typename Visit>
  void List(const char* name, const std::vector<T>& values, Visit visit) {
    if (values.empty()) return;
    nlohmann::json list = nlohmann::json::array();
    for (const T& value : values) {
      nlohmann::json item = nlohmann::json::object();
      RecordWriter writer(&item);
      visit(writer, const_cast<T&>(value));
      list.push_back(std::move(item));
    }
    (*to_)[name] = std::move(list);
  }
  template <typename T, typename Visit>
  void OptionalList(const char* name, const std::optional<std::vector<T>>& values, Visit visit) {
    if (!values.has_value()) return;
    (*to_)[name] = nlohmann::json::array();
    List(name, *values, visit);
  }
  void Statistics(const char* name, const std::shared_ptr<const ColumnStatistics>& statistics) {
    if (statistics != nullptr) (*to_)[name] = EncodeStatistics(*statistics);
  }
  void Keys(const char* name, const std::vector<std::string>& keys) { WriteKeys(name, keys, to_); }
  template <typename T>
  void Options(const T& object) {
    Field("options", RecordOptions(object));
  }

 private:
  nlohmann::json* to_;
};

class RecordReader {
 public:
  explicit RecordReader(const nlohmann::json* from) : from_(from) {}

  template <typename T>
  void Field(const char* name, T& value, const T& = T()) {
    const auto found = from_->find(name);
    if (found != from_->end()) value = found->template get<T>();
  }
  void Field(const char* name, Definition& definition) {
    Field(name, definition.text);
    if (definition.empty()) return;
    const auto found = from_->find(TreeKey(name));
    if (found != from_->end()) definition.tree = DecodeTree(*found);
  }
  template <typename E>
  void Enum(const char* name, E& value) {
    const auto found = from_->find(name);
    if (found != from_->end()) value = static_cast<E>(found->template get<int>());
  }
  template <typename T>
  void Optional(const char* name, std::optional<T>& value) {
    const auto found = from_->find(name);
    if (found != from_->end()) value = found->template get<T>();
  }
  template <typename T, typename Visit>
  void List(const char* name, std::vector<T>& values, Visit visit) {
    const auto found = from_->find(name);
    if (found == from_->end()) return;
    for (const nlohmann::json& item : *found) {
      RecordReader reader(&item);
      visit(reader, values.emplace_back());
    }
  }
  template <typename T, typename Visit>
  void OptionalList(const char* name, std::optional<std::vector<T>>& values, Visit visit) {
    if (from_->find(name) == from_->end()) return;
    values.emplace();
    List(name, *values, visit);
  }
  void Statistics(const char* name, std::shared_ptr<const ColumnStatistics>& statistics) {
    const auto found = from_->find(name);
    if (found != from_->end()) statistics = DecodeStatistics(*found);
  }
  void Keys(const char* name, std::vector<std::string>& keys) { ReadKeys(name, *from_, &keys); }
  template <typename T>
  void Options(T& object) {
    Field("options", object.options);
    MoveOptionsToFields(&object);
  }

 private:
  const nlohmann::json* from_;
};

}  // namespace helios::catalog
