#include "cdc/subscriber/job.h"

#include <algorithm>
#include <string>

#include "common/base/canceled.h"
#include "common/sys/log.h"
#include "query/session/settings/settings.h"
#include "query/session/subscriptions/board.h"
#include "query/session/subscriptions/positions.h"

namespace helios::subscriber {

bool Job::IsCurrent() const {
  const auto snapshot = core->catalog.Current(database);
  return snapshot != nullptr && snapshot->Find(subscription->oid) == subscription.get();
}

Status Superseded() { return Canceled(); }

int64_t ServerSetting(const compute::EngineCore& core, std::string_view name) {
  compute::Settings settings;
  settings.FollowServer(*core.options.settings);
  return settings.Integer(name);
}

int64_t RetryDelayUs(const compute::EngineCore& core, int failure_count) {
  constexpr int64_t kFirstMs = 50;
  return std::min(kFirstMs << std::min(failure_count, 24),
                  ServerSetting(core, "wal_retrieve_retry_interval")) *
         sys::kMicrosPerMilli;
}

bool IsConnectionError(const Status& error) {
  const std::string_view state = SqlState(error.code());
  return (state.starts_with("08") && state != "08P01") || state.starts_with("57P") ||
         error.Is(ErrorCode::kObjectInUse);
}

bool ReportFailure(const Job& job, const Failure& failure) {
  const catalog::Subscription& subscription = *job.subscription;
  const ErrorInfo& info = failure.error.info();
  const std::string sqlstate(SqlState(info.code));
  std::string text = info.message;
  for (const std::string* more : {&info.detail, &info.context}) {
    if (!more->empty()) text += "\n" + *more;
  }
  const bool is_copy = failure.table != kInvalidOid;
  std::vector<sys::LogField> fields = {
      {"subscription", subscription.name}, {"sqlstate", sqlstate}, {"error", text}};
  if (failure.commit_lsn != 0) {
    fields.emplace_back("skip_lsn", compute::LsnToText(failure.commit_lsn));
  }
  sys::Log(failure.is_of_connection ? sys::LogLevel::kWarning : sys::LogLevel::kError,
           is_copy ? "a subscription could not copy a table" : "a subscription could not go on",
           fields);
  job.core->subscriptions->Edit(subscription.oid, [&](compute::SubscriptionActivity& activity) {
    if (!failure.is_of_connection) {
      ++(is_copy ? activity.sync_error_count : activity.apply_error_count);
    }
    activity.error_sqlstate = sqlstate;
    activity.error_message = text;
    activity.error_table = failure.table;
    activity.error_lsn = failure.commit_lsn;
  });
  const Metrics& metrics = SubscriberMetrics();
  (failure.is_of_connection ? metrics.lost_connections : metrics.errors).Add();
  const bool may_pass = failure.is_of_connection || IsRetryable(info.code) ||
                        info.code == ErrorCode::kConfigurationLimitExceeded;
  return subscription.disables_on_error && !may_pass;
}

void ClearFailure(const Job& job, Oid table) {
  job.core->subscriptions->Edit(job.subscription->oid,
                                [table](compute::SubscriptionActivity& activity) {
                                  if (activity.error_table != table) return;
                                  activity.error_sqlstate.clear();
                                  activity.error_message.clear();
                                  activity.error_table = kInvalidOid;
                                  activity.error_lsn = 0;
                                });
}

const Metrics& SubscriberMetrics() {
  sys::MetricsRegistry& all = sys::Metrics();
  static const Metrics metrics = {
      all.AddGauge("heliosdb_subscription_workers", "Workers that apply changes or copy tables"),
      all.AddCounter("heliosdb_subscription_transactions_total",
                     "Transactions of publishers that were applied"),
      all.AddCounter("heliosdb_subscription_changes_total", "Changes that were applied"),
      all.AddCounter("heliosdb_subscription_missing_rows_total",
                     "Updates and deletes of publishers that found no row"),
      all.AddCounter("heliosdb_subscription_copied_rows_total", "Rows of finished first copies"),
      all.AddCounter("heliosdb_subscription_errors_total",
                     "Failed attempts to apply a change or to copy a table"),
      all.AddCounter("heliosdb_subscription_connection_failures_total",
                     "Connections to publishers that broke or could not be made"),
      all.AddHistogram("heliosdb_subscription_lag_seconds",
                       "From a commit on the publisher to the commit here, by both clocks")};
  return metrics;
}

}  // namespace helios::subscriber
