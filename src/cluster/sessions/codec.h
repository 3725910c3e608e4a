// Values as bytes, for what compute nodes tell each other (docs/formats/session-coordinator.md).
//
// A struct travels if its namespace has a function that lists its members in the order of the wire:
//
//   auto Fields(sessions::Is<Point> auto& point) { return std::tie(point.x, point.y); }
#pragma once

#include <bit>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>
#include <variant>
#include <vector>

#include "common/base/codec.h"
#include "common/base/status.h"

namespace helios::sessions {

// `Wanted`, const or not.
template <typename T, typename Wanted>
concept Is = std::same_as<std::remove_const_t<T>, Wanted>;

// The answer of a call that has no result.
struct Nothing {};

// 08P01.
Status Damaged();

// Appends values to a text.
class Writer {
 public:
  explicit Writer(std::string* to) : to_(to) {}

  void Put(const std::string& text) { AppendLengthPrefixed(to_, text); }
  void Put(double number) { AppendLittleEndian(to_, std::bit_cast<uint64_t>(number)); }
  void Put(const Status& status);
  template <typename T>
  void Put(const std::vector<T>& list) {
    Put(list.size());
    for (const T& element : list) Put(element);
  }
  template <typename T>
  void Put(const std::optional<T>& value) {
    Put(value.has_value());
    if (value.has_value()) Put(*value);
  }
  template <typename... Kinds>
  void Put(const std::variant<Kinds...>& choice) {
    Put(choice.index());
    std::visit([this](const auto& value) { this->Put(value); }, choice);
  }
  template <typename T>
  void Put(const T& value) {
    if constexpr (std::is_integral_v<T>) {
      AppendVarint(to_, static_cast<uint64_t>(value));
    } else if constexpr (!std::is_empty_v<T>) {
      std::apply([this](const auto&... field) { (this->Put(field), ...); }, Fields(value));
    }
  }

 private:
  std::string* const to_;
};

// Reads what a Writer has written. Each call says whether the bytes were such a value.
class Reader {
 public:
  explicit Reader(std::string_view bytes) : bytes_(bytes) {}

  bool is_at_end() const { return bytes_.empty(); }

  bool Take(std::string& text);
  bool Take(double& number);
  bool Take(Status& status);
  template <typename T>
  bool Take(std::vector<T>& list) {
    static_assert(!std::is_empty_v<T>, "each element must take bytes, which bounds the list");
    size_t count = 0;
    if (!Take(count)) return false;
    while (list.size() < count) {
      if (!Take(list.emplace_back())) return false;
    }
    return true;
  }
  template <typename T>
  bool Take(std::optional<T>& value) {
    bool is_there = false;
    return Take(is_there) && (!is_there || Take(value.emplace()));
  }
  template <typename... Kinds>
  bool Take(std::variant<Kinds...>& choice) {
    size_t wanted = 0;
    if (!Take(wanted)) return false;
    size_t index = 0;
    return ((index++ == wanted && Take(choice.template emplace<Kinds>())) || ...);
  }
  template <typename T>
  bool Take(T& value) {
    if constexpr (std::is_integral_v<T>) {
      const Result<uint64_t> number = bytes_.Varint();
      if (!number.ok()) return false;
      value = static_cast<T>(*number);
      return static_cast<uint64_t>(value) == *number;
    } else if constexpr (std::is_empty_v<T>) {
      return true;
    } else {
      return std::apply([this](auto&... field) { return (this->Take(field) && ...); },
                        Fields(value));
    }
  }

 private:
  ByteReader bytes_;
};

template <typename T>
std::string Encode(const T& value) {
  std::string bytes;
  Writer(&bytes).Put(value);
  return bytes;
}

// 08P01 unless the bytes are one such value, and nothing else.
template <typename T>
Result<T> Decode(std::string_view bytes) {
  T value{};
  Reader reader(bytes);
  if (!reader.Take(value) || !reader.is_at_end()) return Damaged();
  return value;
}

}  // namespace helios::sessions
