// Aggregates over frames.
//
// A frame that starts with its partition only grows: its state is carried from row to row. So is
// that of other frames, if the function can take rows out of a state. Else frames are put together
// from states of aligned runs of rows (a segment tree): level 0 has one state for so many rows,
// level n one for each kFanout of the level below.
//
// Sums, counts and extremes need no tree where the frame only moves forward and is not long. Its
// front rows hold the state from there to a middle row, and one state holds the rest (Tangwongsan
// et al., "Two-Stacks", DEBS 2017).

#include <algorithm>
#include <optional>
#include <span>
#include <utility>

#include "common/expr/bounded.h"
#include "query/exec/internal/window_frame.h"
#include "query/exec/internal/window_states.h"

namespace helios::exec {
namespace {

constexpr size_t kFanout = 16;
constexpr size_t kQueuedRowsMax = 16384;
// Strings of states that are used no more are freed beyond this.
constexpr size_t kArenaBytesMax = 64 << 10;

using Arguments = std::span<const Vector* const>;

class AggregateCall : public WindowCall {
 public:
  AggregateCall(QueryState& query, const plan::WindowNode& node, const WindowShape& shape,
                size_t call, WindowRows& rows)
      : query_(query),
        function_(*node.calls[call].aggregate),
        type_(node.calls[call].type),
        makes_numbers_(type_.oid == type_oid::kNumeric ||
                       PhysicalTypeOf(type_.oid) != PhysicalType::kVarlen),
        shape_(shape.calls[call]),
        rows_(rows),
        frames_(query, node, node.calls[call], shape, rows),
        state_(StateWords()),
        reservation_(query.memory()),
        back_(StateWords()) {
    if (RowStates::Suits(node.calls[call])) singles_.emplace(query, node.calls[call], shape_, rows);
  }

  ~AggregateCall() override { Forget(); }

  Status Open() override {
    Forget();
    return frames_.Open();
  }

  Status StartPartition(size_t begin, size_t end) override {
    Forget();
    begin_ = added_ = begin;
    end_ = end;
    leaf_rows_ = rows_.spilled_bytes() > 0 ? kVectorRowsMax : kFanout;
    page_ = SIZE_MAX;
    frames_.StartPartition(begin, end);
    Restart();
    wants_tree_ =
        function_.combine != nullptr && !function_.order_matters && end - begin > 2 * kFanout;
    queue_ = {begin, begin};
    middle_ = begin;
    if (begin == 0 && singles_.has_value()) singles_->Clear();
    return Status::Ok();
  }

  Status Run(const WindowPiece& piece, WindowResult out) override {
    HELIOS_TRY(frames_.StartPiece(piece));
    HELIOS_TRY(frames_.starts_at_partition() ? Grow(piece, out) : Slide(piece, out));
    return Account();
  }

 private:
  // Rows with the same end share an answer.
  Status Grow(const WindowPiece& piece, WindowResult& out) {
    for (size_t row = piece.begin; row < piece.end; ++row) {
      const size_t stop = frames_.Bounds(row).end;
      if (stop > added_) {
        HELIOS_TRY(singles_.has_value() && stop - added_ < kFanout ? AddSingles(added_, stop)
                                                                   : Add(added_, stop));
        added_ = stop;
      } else if (row > begin_ && out.Repeat(row)) {
        continue;
      }
      HELIOS_TRY(Finalize(row, out));
    }
    return Status::Ok();
  }

  Status Slide(const WindowPiece& piece, WindowResult& out) {
    FrameRows before;
    for (size_t row = piece.begin; row < piece.end; ++row) {
      if ((row & 255) == 0) HELIOS_TRY(query_.CheckCanceled());
      const FrameRows frame = frames_.Find(row);
      const bool same = row > piece.begin && frame.count == before.count &&
                        std::equal(frame.ranges, frame.ranges + frame.count, before.ranges);
      if (same && out.Repeat(row)) continue;
      HELIOS_TRY(const bool has_moved,
                 singles_.has_value() ? MoveQueue(frame) : Move(before, frame));
      before = frame;
      if (!has_moved) HELIOS_TRY(AddAnew(frame));
      HELIOS_TRY(Finalize(row, out));
    }
    return Status::Ok();
  }

  Status AddSingles(size_t first, size_t last) {
    HELIOS_TRY(singles_->Cover(first, last));
    expr::AggregateCall call = CallOn(&arena_);
    for (size_t row = first; row < last; ++row)
      HELIOS_TRY(function_.combine(call, singles_->At(row), State()));
    return Status::Ok();
  }

  // Makes the state of the frame from the queue. False: the frame does not suit it.
  Result<bool> MoveQueue(const FrameRows& frame) {
    if (frame.count != 1) return false;
    const FrameRows::Range to = frame.ranges[0];
    if (to.begin < queue_.begin || to.end < queue_.end || to.end - to.begin > kQueuedRowsMax)
      return false;
    Restart();
    const size_t added = std::exchange(queue_, to).end;
    // Sums of floats depend on their order, and PostgreSQL adds from the first row on.
    const bool is_float = type_.oid == type_oid::kFloat8 || type_.oid == type_oid::kFloat4;
    if (is_float && to.begin >= middle_ && to.end - to.begin <= 2 * kFanout) {
      HELIOS_TRY(AddSingles(to.begin, to.end));
      return true;
    }
    HELIOS_TRY(singles_->Cover(to.begin, to.end));
    expr::AggregateCall call = CallOn(&singles_->arena());
    auto* const back = reinterpret_cast<uint8_t*>(back_.data());
    if (to.begin >= middle_) {
      middle_ = to.end;
      for (size_t row = middle_ - 1; row > to.begin; --row)
        HELIOS_TRY(function_.combine(call, singles_->At(row), singles_->At(row - 1)));
      EndBack();
      function_.init(back);
      has_back_ = true;
    }
    for (size_t row = std::max(added, middle_); row < to.end; ++row)
      HELIOS_TRY(function_.combine(call, singles_->At(row), back));
    HELIOS_TRY(function_.combine(call, singles_->At(to.begin), State()));
    HELIOS_TRY(function_.combine(call, back, State()));
    return true;
  }

  void EndBack() {
    if (std::exchange(has_back_, false) && function_.destroy != nullptr)
      function_.destroy(reinterpret_cast<uint8_t*>(back_.data()));
  }

  Status AddAnew(const FrameRows& frame) {
    if (frame.count > 0 && std::exchange(wants_tree_, false)) HELIOS_TRY(BuildTree());
    Restart();
    for (size_t i = 0; i < frame.count; ++i) {
      const FrameRows::Range& range = frame.ranges[i];
      HELIOS_TRY(levels_.empty() ? Add(range.begin, range.end) : AddByTree(range.begin, range.end));
    }
    return Status::Ok();
  }

  // Takes out of the state what `before` has and `frame` has not, and adds the rest. False: the
  // state is to be made anew.
  Result<bool> Move(const FrameRows& before, const FrameRows& frame) {
    if (function_.remove == nullptr || before.count != 1 || frame.count != 1) return false;
    const FrameRows::Range& from = before.ranges[0];
    const FrameRows::Range& to = frame.ranges[0];
    if (to.begin < from.begin || to.begin >= from.end || to.end < from.end) return false;
    bool has_removed = true;
    HELIOS_TRY(ForArguments(from.begin, to.begin, [&](Arguments arguments, size_t count) -> Status {
      if (!has_removed) return Status::Ok();
      expr::AggregateCall call = CallOn(&arena_);
      return Bounded(
          [&] { return function_.remove(call, arguments, count, State(), &has_removed); });
    }));
    if (has_removed) HELIOS_TRY(Add(from.end, to.end));
    return has_removed;
  }

  Status BuildTree() {
    size_t count = (end_ - begin_ + leaf_rows_ - 1) / leaf_rows_;
    const size_t words = StateWords();
    for (size_t level = 0; count > 1; ++level) {
      tree_bytes_ += count * words * 8;
      HELIOS_TRY(Account());
      levels_.emplace_back();
      std::vector<uint64_t>& states = levels_.back();
      states.resize(count * words);
      for (size_t i = 0; i < count; ++i) {
        if (function_.init != nullptr) function_.init(TreeState(level, i));
      }
      for (size_t i = 0; i < count; ++i) {
        uint8_t* state = TreeState(level, i);
        if (level == 0) {
          if (i % kFanout == 0) {
            HELIOS_TRY(query_.CheckCanceled());
            HELIOS_TRY(Account());
          }
          const size_t first = begin_ + i * leaf_rows_;
          HELIOS_TRY(AddTo(&tree_arena_, state, first, std::min(first + leaf_rows_, end_)));
          continue;
        }
        const size_t below = levels_[level - 1].size() / words;
        for (size_t k = i * kFanout; k < std::min((i + 1) * kFanout, below); ++k) {
          HELIOS_TRY(Combine(&tree_arena_, level - 1, k, state));
        }
      }
      count = (count + kFanout - 1) / kFanout;
    }
    return Account();
  }

  // Adds rows [first, last) with as few steps as the tree allows.
  Status AddByTree(size_t first, size_t last) {
    size_t low = (first - begin_ + leaf_rows_ - 1) / leaf_rows_;
    size_t high = (last - begin_) / leaf_rows_;
    if (low >= high) return Add(first, last);
    // Rows up to the first boundary, and from the last one on.
    HELIOS_TRY(Add(first, begin_ + low * leaf_rows_));
    HELIOS_TRY(Add(begin_ + high * leaf_rows_, last));
    for (size_t level = 0; low < high; ++level) {
      const bool top = level + 1 >= levels_.size();
      const size_t next_low = (low + kFanout - 1) / kFanout;
      const size_t next_high = high / kFanout;
      if (top || next_low >= next_high) {
        for (size_t i = low; i < high; ++i) HELIOS_TRY(Combine(&arena_, level, i, State()));
        return Status::Ok();
      }
      for (size_t i = low; i < next_low * kFanout; ++i) {
        HELIOS_TRY(Combine(&arena_, level, i, State()));
      }
      for (size_t i = next_high * kFanout; i < high; ++i) {
        HELIOS_TRY(Combine(&arena_, level, i, State()));
      }
      low = next_low;
      high = next_high;
    }
    return Status::Ok();
  }

  size_t StateWords() const { return std::max<size_t>((function_.state_bytes + 7) / 8, 1); }
  uint8_t* State() { return reinterpret_cast<uint8_t*>(state_.data()); }
  uint8_t* TreeState(size_t level, size_t index) {
    return reinterpret_cast<uint8_t*>(levels_[level].data() + index * StateWords());
  }
  expr::AggregateCall CallOn(Arena* arena) {
    return {query_.eval, shape_.argument_types, type_, *arena, {}, &function_, &kept_};
  }

  void EndState() {
    if (live_ && function_.destroy != nullptr) function_.destroy(State());
    live_ = false;
  }

  void Restart() {
    EndState();
    if (arena_.allocated_bytes() > kArenaBytesMax) arena_.Reset();
    if (function_.init != nullptr) function_.init(State());
    live_ = true;
  }

  // Frees what belongs to a partition.
  void Forget() {
    EndState();
    EndBack();
    if (function_.destroy != nullptr) {
      for (size_t level = 0; level < levels_.size(); ++level) {
        const size_t count = levels_[level].size() / StateWords();
        for (size_t i = 0; i < count; ++i) function_.destroy(TreeState(level, i));
      }
    }
    levels_.clear();
    tree_bytes_ = 0;
    tree_arena_.Reset();
    arena_.Reset();
    arguments_.clear();
    reservation_.ReleaseAll();
  }

  Status Account() {
    const size_t bytes = tree_bytes_ + tree_arena_.allocated_bytes() + arena_.allocated_bytes();
    if (bytes <= reservation_.bytes()) return Status::Ok();
    if (bytes <= kArenaBytesMax) return Status::Ok();  // Small: not worth the tracker's time.
    return reservation_.Resize(bytes);
  }

  Status Finalize(size_t row, WindowResult& out) {
    uint8_t* states[1] = {State()};
    expr::AggregateCall call = CallOn(&arena_);
    return Bounded([&] { return function_.finalize(call, states, 1, &out.vector(), out.At(row)); });
  }

  Status Combine(Arena* arena, size_t level, size_t index, uint8_t* to) {
    expr::AggregateCall call = CallOn(arena);
    return Bounded([&] { return function_.combine(call, TreeState(level, index), to); });
  }

  // Whether a row counts: FILTER, and NULL arguments of strict functions.
  bool Counts(size_t row) {
    if (shape_.filter >= 0) {
      const char* passes = rows_.ValueAt(row, static_cast<uint32_t>(shape_.filter));
      if (passes == nullptr || *passes == 0) return false;
    }
    if (!function_.ignores_nulls) return true;
    for (uint32_t a = 0; a < shape_.argument_count; ++a) {
      if (rows_.ValueAt(row, shape_.first_argument + a) == nullptr) return false;
    }
    return true;
  }

  Status Add(size_t first, size_t last) { return AddTo(&arena_, State(), first, last); }

  Status AddTo(Arena* arena, uint8_t* state, size_t first, size_t last) {
    return ForArguments(first, last, [&](Arguments arguments, size_t count) {
      return Update(arena, state, arguments, count);
    });
  }

  // Calls `use` with the arguments of the rows that count, page by page.
  template <typename Use>
  Status ForArguments(size_t first, size_t last, const Use& use) {
    while (first < last) {
      const WindowRows::Extent page = rows_.PageOf(first);
      const size_t stop = std::min(last, page.end);
      auto selection = std::make_shared<Selection>();
      selection->reserve(stop - first);
      for (size_t row = first; row < stop; ++row) {
        if (Counts(row)) selection->push_back(static_cast<SelectionIndex>(row - page.begin));
      }
      HELIOS_TRY(rows_.status());
      if (!selection->empty()) {
        HELIOS_TRY(LoadArguments(page.begin));
        HELIOS_TRY(Select(std::move(selection), use));
        // A growing state (array_agg) is counted as it grows.
        if (stop < last) HELIOS_TRY(Account());
      }
      first = stop;
    }
    return Status::Ok();
  }

  // Of the page that begins with this row.
  Status LoadArguments(size_t page) {
    if (page == page_) return Status::Ok();
    arguments_.clear();
    for (uint32_t a = 0; a < shape_.argument_count; ++a) {
      HELIOS_TRY(Vector argument, rows_.PageColumn(page, shape_.first_argument + a));
      arguments_.push_back(std::move(argument));
    }
    page_ = page;
    return Status::Ok();
  }

  template <typename Use>
  Status Select(std::shared_ptr<const Selection> selection, const Use& use) {
    std::vector<Vector> arguments;
    std::vector<const Vector*> pointers;
    arguments.reserve(arguments_.size());
    for (const Vector& argument : arguments_) {
      arguments.push_back(Vector::Dictionary(argument, selection));
      pointers.push_back(&arguments.back());
    }
    return use(Arguments(pointers), selection->size());
  }

  Status Update(Arena* arena, uint8_t* state, Arguments arguments, size_t count) {
    expr::AggregateCall call = CallOn(arena);
    if (function_.update_one != nullptr) {
      return Bounded([&] { return function_.update_one(call, arguments, count, state); });
    }
    const std::vector<uint8_t*> states(count, state);
    return Bounded([&] { return function_.update(call, arguments, count, states.data()); });
  }

  // Numbers take less time than counting it.
  template <typename Work>
  Status Bounded(const Work& work) {
    return makes_numbers_ ? work() : RunBounded(expr::LimitsOf(query_.eval), work);
  }

  QueryState& query_;
  const expr::AggregateFunction& function_;
  const SqlType type_;
  const bool makes_numbers_;
  const WindowShape::Call& shape_;
  WindowRows& rows_;
  FrameFinder frames_;
  size_t begin_ = 0, end_ = 0;
  size_t added_ = 0;  // Growing frames: the first row that the state has not seen.
  Arena arena_;       // Of `state_`.
  std::vector<uint64_t> state_;
  bool live_ = false;
  std::shared_ptr<void> kept_;  // expr::AggregateCall::kept, shared with nobody.
  size_t leaf_rows_ = kFanout;
  Arena tree_arena_;
  std::vector<std::vector<uint64_t>> levels_;
  size_t tree_bytes_ = 0;
  size_t page_ = SIZE_MAX;  // The rows whose arguments are at hand.
  std::vector<Vector> arguments_;
  MemoryReservation reservation_;
  bool wants_tree_ = false;

  std::optional<RowStates> singles_;
  FrameRows::Range queue_ = {};  // The last frame that was made from them.
  size_t middle_ = 0;
  std::vector<uint64_t> back_;  // The state of the rows from `middle_` on.
  bool has_back_ = false;
};

}  // namespace

std::unique_ptr<WindowCall> MakeWindowAggregate(QueryState& query, const plan::WindowNode& node,
                                                const WindowShape& shape, size_t call,
                                                WindowRows& rows) {
  return std::make_unique<AggregateCall>(query, node, shape, call, rows);
}

}  // namespace helios::exec
