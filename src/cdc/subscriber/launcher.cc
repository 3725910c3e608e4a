#include "cdc/subscriber/launcher.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "cdc/subscriber/apply_worker.h"
#include "cdc/subscriber/copy_pool.h"
#include "cdc/subscriber/job.h"
#include "cdc/subscriber/stop_signal.h"
#include "common/sys/thread.h"
#include "query/engine/engine.h"
#include "query/session/subscriptions/board.h"

namespace helios::subscriber {
namespace {

constexpr int64_t kCatalogLookIntervalUs = 100 * sys::kMicrosPerMilli;

// Whether copies that began for `before` are still right, and worth their work.
bool KeepsCopies(const catalog::Subscription& before, const catalog::Subscription& now) {
  std::set<uint32_t> numbers;
  for (const catalog::SubscribedTable& table : now.tables) numbers.insert(table.number);
  return before.conninfo == now.conninfo && before.slot == now.slot &&
         before.publications == now.publications && before.owner == now.owner &&
         before.disables_on_error == now.disables_on_error &&
         before.runs_as_owner == now.runs_as_owner &&
         std::ranges::all_of(before.tables, [&numbers](const catalog::SubscribedTable& table) {
           return numbers.contains(table.number);
         });
}

class CatalogWatcher final : public Launcher {
 public:
  explicit CatalogWatcher(compute::EngineCore& core)
      : core_(core), thread_("subscriptions", [this] { Run(); }) {
    sys::Metrics().AddCallback("heliosdb_subscriptions_failing",
                               "Subscriptions that an error keeps from going on", this, [&core] {
                                 return static_cast<double>(std::ranges::count_if(
                                     core.subscriptions->List(), [](const auto& activity) {
                                       return !activity.error_sqlstate.empty();
                                     }));
                               });
  }
  ~CatalogWatcher() override {
    sys::Metrics().RemoveCallbacks(this);
    stop_.Stop();
  }

 private:
  struct Workers {
    std::unique_ptr<CopyPool> copies;
    std::unique_ptr<ApplyWorker> apply;  // Ends first.
  };

  void Run() {
    std::weak_ptr<const compute::Catalogs> seen;
    do {
      const std::shared_ptr<const compute::Catalogs> catalogs = core_.catalog.Newest();
      if (catalogs != seen.lock()) Follow(*catalogs);
      seen = catalogs;
    } while (stop_.Sleep(kCatalogLookIntervalUs));
    running_.clear();
  }

  void Follow(const compute::Catalogs& catalogs) {
    std::map<Oid, Job> jobs;
    for (const auto& [database, snapshot] : catalogs.databases) {
      for (const catalog::Subscription* subscription : catalog::Subscriptions(*snapshot)) {
        jobs[subscription->oid] = {&core_, database, {snapshot, subscription}};
      }
    }
    std::erase_if(running_, [&jobs](const auto& entry) {
      const auto job = jobs.find(entry.first);
      return job == jobs.end() || !job->second.subscription->is_enabled;
    });
    for (const compute::SubscriptionActivity& activity : core_.subscriptions->List()) {
      if (!jobs.contains(activity.subscription)) core_.subscriptions->Forget(activity.subscription);
    }
    for (const auto& [oid, job] : jobs) {
      if (job.subscription->is_enabled) Launch(job, &running_[oid]);
    }
  }

  static void Launch(const Job& job, Workers* workers) {
    if (workers->apply != nullptr) {
      const auto before = workers->apply->job().subscription;
      if (before == job.subscription) return;
      workers->apply.reset();
      if (!KeepsCopies(*before, *job.subscription)) workers->copies.reset();
    }
    if (workers->copies == nullptr) workers->copies = std::make_unique<CopyPool>(job);
    workers->apply = std::make_unique<ApplyWorker>(job, *workers->copies);
  }

  compute::EngineCore& core_;
  StopSignal stop_;
  std::map<Oid, Workers> running_;  // By subscription. Only the thread touches it.
  sys::Thread thread_;              // Last, so that it is joined first.
};

}  // namespace

std::unique_ptr<Launcher> StartLauncher(compute::Engine& engine) {
  compute::EngineCore& core = compute::CoreOf(engine);
  SubscriberMetrics();  // They show from the start.
  if (core.options.has_remote_catalog || core.storage.is_follower()) return nullptr;
  return std::make_unique<CatalogWatcher>(core);
}

}  // namespace helios::subscriber
