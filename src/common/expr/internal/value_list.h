#pragma once

#include <vector>

#include "common/base/arena.h"
#include "common/types/vector.h"

namespace helios::expr {

// Values of one type in an arena, as the state of an aggregate. Numerics may be in either form.
//
// Thread safety: none. Lifetime: the arenas outlive it, also those of lists that it has taken.
class ValueList {
 public:
  // Requires: `T` is as wide as the values. `scale`: of scaled numerics, else -1.
  template <typename T>
  void Add(Arena& arena, const T& value, int32_t scale) {
    if (end_ == limit_ || scale != scale_) [[unlikely]]
      AddPiece(arena, sizeof(T), scale);
    std::memcpy(end_, &value, sizeof(T));
    end_ += sizeof(T);
  }
  // Nobody may use `other` afterwards.
  void Take(const ValueList& other);
  size_t CountValues() const;

  // Writes the values with the indexes `first` and, if `count` is 2, `first + 1` to the first rows
  // of `out`. `sorts`: the indexes count in ascending order, not in that of Add.
  void Select(size_t first, size_t count, bool sorts, Vector* out) const;

 private:
  struct Piece {
    Piece* older;
    char* end;  // Of the newest: see `end_`.
    uint32_t width;
    int32_t scale;

    char* begin() { return reinterpret_cast<char*>(this + 1); }
  };

  void AddPiece(Arena& arena, uint32_t width, int32_t scale);
  // The newest piece, with its end set.
  Piece* Close() const;
  template <typename T, typename Visit>
  void ForEach(Visit visit) const;
  template <typename Coder>
  std::vector<typename Coder::Type> Narrow(size_t* first, size_t count) const;
  std::vector<StringRef> ListWideValues() const;

  char* end_ = nullptr;
  char* limit_ = nullptr;
  Piece* newest_ = nullptr;
  int32_t scale_ = -1;
  uint32_t piece_values_ = 8;
};

}  // namespace helios::expr
