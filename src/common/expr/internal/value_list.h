#pragma once

#include <cstring>
#include <span>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

#include "common/base/arena.h"
#include "common/base/bounded_work.h"
#include "common/expr/value_spill.h"
#include "common/types/vector.h"

namespace helios::expr {

// Values of one type in an arena or a spill file, as the state of an aggregate. Numerics may be in
// either form.
//
// Thread safety: none. Lifetime: the stores outlive it, also those of lists that it has taken.
class ValueList {
 public:
  struct Store {
    Arena& arena;
    ValueSpill* spill;  // Null: all values stay in memory.
  };

  // Requires: `T` is as wide as the values. `scale`: of scaled numerics, else -1.
  template <typename T>
  void Add(const Store& store, const T& value, int32_t scale) {
    std::memcpy(Extend(store, sizeof(T), sizeof(T), scale), &value, sizeof(T));
  }
  // A long string lies behind its reference.
  void AddString(const Store& store, const StringRef& value) {
    const size_t long_bytes = value.is_inline() ? 0 : value.size();
    char* const place = Extend(store, sizeof(value) + long_bytes, kStringWidth, -1);
    std::memcpy(place, &value, sizeof(value));
    if (long_bytes > 0) std::memcpy(place + sizeof(value), value.view().data(), long_bytes);
  }
  // Nobody may use `other` afterwards.
  void Take(const ValueList& other);

  size_t size() const { return size_; }
  size_t CountBytes() const;
  // -1: not all values are numerics of one scale in scaled form.
  int32_t FindScale() const;

  // Calls `visit` with spans of all values in the order of Add, each valid during its call. `T` is
  // as wide as all of them, or StringRef: then each has 16 bytes, and numerics are encoded.
  template <typename T, typename Visit>
  Status ForEachSpan(Visit visit) const {
    std::string buffer;
    std::vector<StringRef> wide;
    for (const Piece* piece : ListPieces()) {
      HELIOS_TRY(const std::string_view bytes, ReadPiece(*piece, &buffer));
      CountSteps(bytes.size());
      if constexpr (std::is_same_v<T, StringRef>) {
        Widen(*piece, bytes, &wide);
        visit(std::span<const T>(wide));
      } else {
        visit(std::span(reinterpret_cast<const T*>(bytes.data()), bytes.size() / sizeof(T)));
      }
    }
    return Status::Ok();
  }

 private:
  static constexpr uint16_t kStringWidth = 0;
  // Behind it lie its values, or a SpillPlace.
  struct Piece {
    Piece* older;
    uint32_t byte_count;  // Of the newest: see `end_`.
    int16_t scale;
    uint8_t width;
    bool is_spilled = false;
  };
  struct SpillPlace {
    ValueSpill* file;
    uint64_t offset;
  };

  char* Extend(const Store& store, size_t byte_count, uint8_t width, int32_t scale) {
    if (byte_count > room_bytes_ || scale != scale_) [[unlikely]]
      AddPiece(store, byte_count, width, scale);
    ++size_;
    room_bytes_ -= static_cast<uint32_t>(byte_count);
    end_ += byte_count;
    return end_ - byte_count;
  }
  void AddPiece(const Store& store, size_t byte_count, uint8_t width, int32_t scale);
  // The newest piece, with its size set.
  Piece* Close() const;
  std::vector<const Piece*> ListPieces() const;
  static Result<std::string_view> ReadPiece(const Piece& piece, std::string* buffer);
  static void Widen(const Piece& piece, std::string_view bytes, std::vector<StringRef>* out);

  char* end_ = nullptr;
  size_t size_ = 0;
  uint32_t room_bytes_ = 0;
  int32_t scale_ = -1;
  Piece* newest_ = nullptr;
};

}  // namespace helios::expr
