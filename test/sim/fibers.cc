#include "test/sim/fibers.h"

#include <algorithm>
#include <utility>

#include "common/base/check.h"
#include "common/base/stack.h"

namespace helios::sim {
namespace {

constexpr size_t kStackBytes = 512 << 10;
// What a step takes: time goes by even where somebody always has work.
constexpr int64_t kStepUs = 2;

Fibers* current = nullptr;

}  // namespace

uint64_t Fibers::Next(uint64_t state) {
  state ^= state << 13;
  state ^= state >> 7;
  state ^= state << 17;
  return state;
}

Fibers::Fibers(uint64_t seed) : random_(seed * 0x9e3779b97f4a7c15ull + 0x1234567) {
  for (int round = 0; round < 8; ++round) (void)Random();
  SetCurrent(this);
  current = this;
}

Fibers::~Fibers() {
  SetCurrent(nullptr);
  current = nullptr;
}

void Fibers::Enter() {
  Fiber* const self = current->running_;
  self->body();
  self->is_ended = true;
  swapcontext(&self->context, &current->main_);
}

uint64_t Fibers::Start(std::string name, std::function<void()> body) {
  return StartOn(running_ != nullptr ? running_->machine : -1, std::move(name), std::move(body));
}

void Fibers::Sleep(int64_t time_us) {
  (void)Wait([] { return false; }, now_us_ + time_us);
}

uint64_t Fibers::StartOn(int machine, std::string name, std::function<void()> body) {
  auto fiber = std::make_unique<Fiber>();
  fiber->id = ++last_id_;
  fiber->machine = machine;
  fiber->name = std::move(name);
  fiber->body = std::move(body);
  fiber->is_ready = [] { return true; };
  fiber->deadline_us = sys::kNoDeadline;
  fiber->stack = std::make_unique_for_overwrite<char[]>(kStackBytes);
  HELIOS_CHECK(getcontext(&fiber->context) == 0);
  fiber->context.uc_stack.ss_sp = fiber->stack.get();
  fiber->context.uc_stack.ss_size = kStackBytes;
  fiber->context.uc_link = nullptr;
  makecontext(&fiber->context, Enter, 0);
  fibers_.push_back(std::move(fiber));
  return last_id_;
}

bool Fibers::HasEnded(uint64_t thread) const {
  return std::ranges::none_of(fibers_, [thread](const auto& fiber) { return fiber->id == thread; });
}

bool Fibers::Wait(const std::function<bool()>& is_ready, int64_t deadline_us) {
  // Outside of fibers nobody else can make it ready.
  HELIOS_CHECK(running_ != nullptr || is_ready());
  if (running_ == nullptr) return true;
  Fiber* const self = running_;
  self->is_ready = is_ready;
  self->deadline_us = deadline_us;
  self->is_timeout = false;
  swapcontext(&self->context, &main_);
  return !self->is_timeout;
}

void Fibers::At(int64_t time_us, std::function<void()> action) {
  actions_.emplace(time_us, std::move(action));
}

void Fibers::Crash(int machine) {
  HELIOS_CHECK(running_ == nullptr);
  const auto alive =
      std::stable_partition(fibers_.begin(), fibers_.end(),
                            [machine](const auto& fiber) { return fiber->machine != machine; });
  std::move(alive, fibers_.end(), std::back_inserter(dead_));
  fibers_.erase(alive, fibers_.end());
}

// False: nothing will ever happen again.
bool Fibers::Step() {
  if (!actions_.empty() && actions_.begin()->first <= now_us_) {
    const auto action = std::move(actions_.begin()->second);
    actions_.erase(actions_.begin());
    action();
    return true;
  }
  std::vector<Fiber*> ready;
  int64_t next_us = actions_.empty() ? sys::kNoDeadline : actions_.begin()->first;
  for (const auto& fiber : fibers_) {
    if (fiber->deadline_us <= now_us_ || fiber->is_ready()) {
      ready.push_back(fiber.get());
    } else {
      next_us = std::min(next_us, fiber->deadline_us);
    }
  }
  if (ready.empty()) {
    if (next_us == sys::kNoDeadline) return false;
    now_us_ = std::max(now_us_, next_us);
    return true;
  }
  Fiber* const chosen = ready[Random() % ready.size()];
  chosen->is_timeout = chosen->deadline_us <= now_us_ && !chosen->is_ready();
  now_us_ += kStepUs;
  ++step_count_;
  running_ = chosen;
  // Code that guards its recursion would compare the fiber's frames with the thread's stack.
  const uintptr_t thread_floor = internal::stack_floor;
  internal::stack_floor = reinterpret_cast<uintptr_t>(chosen->stack.get()) + kStackBytes / 4;
  swapcontext(&main_, &chosen->context);
  internal::stack_floor = thread_floor;
  running_ = nullptr;
  if (chosen->is_ended) {
    std::erase_if(fibers_, [chosen](const auto& fiber) { return fiber.get() == chosen; });
  }
  return true;
}

bool Fibers::Run(const std::function<bool()>& is_done, int64_t time_us) {
  const int64_t end_us = now_us_ + time_us;
  while (!is_done()) {
    if (now_us_ >= end_us || !Step()) return false;
    if (check_ != nullptr) check_();
  }
  return true;
}

}  // namespace helios::sim
