#include "common/rpc/routes.h"

#include <utility>

#include "common/base/check.h"
#include "common/sys/clock.h"

namespace helios::rpc {
namespace {

constexpr int64_t kNameTimeoutUs = 5 * sys::kMicrosPerSecond;

}  // namespace

void Routes::Add(const std::string& name, Handler handler) {
  const sys::MutexLock lock(mutex_);
  const bool is_new = services_.emplace(name, Service{.handler = std::move(handler)}).second;
  HELIOS_CHECK(is_new);
}

void Routes::Remove(const std::string& name) {
  sys::MutexLock lock(mutex_);
  const auto found = services_.find(name);
  if (found == services_.end()) return;
  Service& service = found->second;
  service.is_closed = true;
  for (Channel* const channel : service.channels) channel->Shutdown();
  while (!service.channels.empty()) ended_.Wait(lock);
  services_.erase(found);
}

void Routes::Serve(Channel& channel) {
  const Result<Frame> name = channel.Read(sys::SystemClock().MonotonicMicros() + kNameTimeoutUs);
  if (name.ok()) Serve(*name, channel);
}

void Routes::Serve(const Frame& name, Channel& channel) {
  if (name.kind != kRouteFrameKind) return;
  sys::MutexLock lock(mutex_);
  const auto found = services_.find(name.body);
  if (found == services_.end() || found->second.is_closed) return;
  Service& service = found->second;
  service.channels.insert(&channel);
  lock.Unlock();
  service.handler(channel);
  lock.Lock();
  service.channels.erase(&channel);
  ended_.notify_all();
}

}  // namespace helios::rpc
