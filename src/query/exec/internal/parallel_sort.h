// std::stable_sort by several threads: the result is the same, whoever helps.
#pragma once

#include <algorithm>
#include <span>
#include <utility>
#include <vector>

#include "query/exec/worker_pool.h"

namespace helios::exec {

// How many of the first `count` values of a stable merge of `a` and `b` come from `a`.
template <typename T, typename Less>
size_t CountFromFirst(std::span<const T> a, std::span<const T> b, size_t count, const Less& less) {
  size_t low = count > b.size() ? count - b.size() : 0;
  size_t high = std::min(count, a.size());
  while (low < high) {
    const size_t from_a = low + (high - low) / 2;
    // Of equal values, those of `a` come first.
    if (less(b[count - from_a - 1], a[from_a])) {
      high = from_a;
    } else {
      low = from_a + 1;
    }
  }
  return low;
}

// Sorts slices of the values side by side, then merges neighbours; each merge is divided among all
// workers as well. It takes memory for a second copy of the values. `sort_slice` is a stable sort
// of a span in the order of `less`.
template <typename T, typename Less, typename SortSlice>
void ParallelStableSort(WorkerPool& workers, std::vector<T>* values, const Less& less,
                        const SortSlice& sort_slice) {
  const size_t worker_count = workers.worker_count();
  const auto run = [&workers](size_t count, const auto& work) {
    const Status status = workers.Run(count, [&work](size_t index) {
      work(index);
      return Status::Ok();
    });
    HELIOS_CHECK(status.ok());
  };
  std::vector<size_t> bounds;  // Of the sorted slices.
  for (size_t i = 0; i <= worker_count; ++i) bounds.push_back(values->size() * i / worker_count);
  const auto at = [](std::vector<T>* all, size_t index) {
    return all->begin() + static_cast<ptrdiff_t>(index);
  };
  run(worker_count, [&](size_t slice) {
    sort_slice(std::span<T>(at(values, bounds[slice]), at(values, bounds[slice + 1])));
  });
  std::vector<T> merged(values->size());
  while (bounds.size() > 2) {
    const size_t pair_count = bounds.size() / 2;  // The last slice may be alone.
    run(pair_count * worker_count, [&](size_t task) {
      const size_t pair = task / worker_count;
      const size_t part = task % worker_count;
      const size_t begin = bounds[2 * pair];
      const size_t middle = bounds[2 * pair + 1];
      const size_t end = 2 * pair + 2 < bounds.size() ? bounds[2 * pair + 2] : middle;
      const std::span<const T> a = std::span<const T>(*values).subspan(begin, middle - begin);
      const std::span<const T> b = std::span<const T>(*values).subspan(middle, end - middle);
      const size_t first = (end - begin) * part / worker_count;
      const size_t last = (end - begin) * (part + 1) / worker_count;
      const size_t a_first = CountFromFirst(a, b, first, less);
      const size_t a_last = CountFromFirst(a, b, last, less);
      const auto a_part = a.subspan(a_first, a_last - a_first);
      const auto b_part = b.subspan(first - a_first, (last - a_last) - (first - a_first));
      std::merge(a_part.begin(), a_part.end(), b_part.begin(), b_part.end(),
                 at(&merged, begin + first), less);
    });
    std::swap(*values, merged);
    std::vector<size_t> wider;
    for (size_t i = 0; i < bounds.size(); i += 2) wider.push_back(bounds[i]);
    if (wider.back() != bounds.back()) wider.push_back(bounds.back());
    bounds = std::move(wider);
  }
}

}  // namespace helios::exec
