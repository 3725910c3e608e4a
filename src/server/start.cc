#include "server/start.h"

#include <fmt/core.h>

#include <algorithm>
#include <atomic>
#include <cstdio>

#include "cluster/membership/cluster_link.h"
#include "cluster/membership/group_node.h"
#include "cluster/membership/switchover.h"
#include "common/rpc/fabric.h"
#include "common/sys/crypto.h"
#include "common/sys/files.h"
#include "common/sys/machine.h"
#include "common/sys/pause.h"
#include "common/sys/process.h"
#include "protocol/common/connection.h"
#include "protocol/http/operations.h"
#include "protocol/http/server.h"
#include "server/alerts.h"
#include "server/client_ports.h"
#include "server/cluster_config.h"
#include "server/cluster_node.h"
#include "server/compute_role.h"
#include "server/directory_checks.h"
#include "server/embedded.h"
#include "server/encryption_report.h"
#include "server/engine_switch.h"
#include "server/first_password.h"
#include "server/http_apis.h"
#include "server/machine.h"
#include "server/member_host.h"
#include "server/process_metrics.h"
#include "server/tls_files.h"
#include "server/version.h"
#include "storage/kv/encryption.h"

namespace helios::server {
namespace {

int64_t NowUs() { return sys::SystemClock().MonotonicMicros(); }

// Descriptors that files and the like take, beside one a connection.
constexpr uint64_t kOtherDescriptors = 512;
// What sessions get to end by themselves when this server's part in its group changes.
constexpr int64_t kPartGraceUs = sys::kMicrosPerSecond / 5;
// Time between canceling what still runs and cutting the connections.
constexpr int64_t kCancelGraceUs = 5 * sys::kMicrosPerSecond;

// Threads for pages of operators, beside those of sessions and of requests for the database: they
// answer when all of these are busy.
constexpr size_t kOperatorThreadsMax = 64;
// A data group asks again after so long whether it can be opened.
constexpr int64_t kRetryPauseUs = sys::kMicrosPerSecond / 5;

// An error of other servers, which may be over soon.
bool IsPassing(const Status& status) {
  return status.Is(ErrorCode::kConnectionFailure) || status.Is(ErrorCode::kCannotConnectNow);
}

class RunningServer {
 public:
  explicit RunningServer(const ServerConfig& config) : config_(config) {}

  Status Start() {
    if (config_.only_computes) {
      HELIOS_TRY(config_.data_dir, sys::CreateTemporaryDirectory("heliosdb-compute-"));
      has_temporary_directory_ = true;
    }
    // First of all: without its key, nothing in the directory may change.
    HELIOS_TRY(config_.encryption, OpenEncryptionOfData(config_.keys, config_.data_dir));
    encryption_metrics_.emplace(config_.encryption);
    HELIOS_TRY(LockDirectory());
    HELIOS_TRY(RemoveReadyFile());
    LimitConnections();
    AddProcessMetrics(config_);
    login_rules_.Configure(config_.logins.options);
    HELIOS_TRY(tls_, OpenTls(config_, kDatabaseAlpn));
    HELIOS_TRY(http_tls_, OpenTls(config_, kHttpAlpn));
    // Before the data are opened: a port that is taken should not cost a recovery.
    HELIOS_TRY(clients_.Open(config_));
    config_.socket_dirs = clients_.pg_socket_dirs();  // What SHOW tells.
    HELIOS_TRY(auto http_sockets, OpenPort(config_, config_.http, "--http-port", &http_host_));
    reactor_ = std::make_unique<sys::Reactor>();
    runner_ = std::make_unique<protocol::ConnectionRunner>(
        *reactor_,
        protocol::ConnectionRunner::Options{.thread_count_max = config_.active_session_count_max});
    StartHttp(std::move(http_sockets));
    return StartRoles();
  }

  Status StartRoles() {
    if (!config_.machine.join.empty()) {
      ListenToClients();
      HELIOS_TRY(cluster_node_, ClusterNode::Open(config_, MakeMemberServer(clients_.pg_port())));
      return Status::Ok();
    }
    if (config_.machine.is_machine) {
      const MemberHost::Server server = MakeMemberServer(/*pg_port=*/0);
      HELIOS_TRY(machine_, Machine::Open(config_, {server.on_ready, server.fail}));
      return Status::Ok();
    }
    HELIOS_TRY(cluster_, OpenClusterLink(config_));
    if (config_.only_computes) {
      ListenToClients();
      host_ = std::make_unique<MemberHost>(config_, MakeMemberServer(clients_.pg_port()));
      joining_ = sys::Thread("compute", [this] { RunComputeRole(*host_, is_stopping_); });
      return Status::Ok();
    }
    if (IsMember(config_)) {
      // Clients are told to wait, or to go elsewhere.
      ListenToClients();
      is_member_ = true;
      host_ = std::make_unique<MemberHost>(config_, MakeMemberServer(clients_.pg_port()));
      joining_ = sys::Thread("group start",
                             [this, options = GroupOptionsOf(config_)] { JoinGroup(options); });
      return Status::Ok();
    }
    if (config_.only_stores) {
      joining_ = sys::Thread("storage start", [this] { JoinCluster(); });
      return Status::Ok();
    }
    HELIOS_TRY(node_, EmbeddedNode::Open(config_, clients_.pg_port(), &writes_, cluster_.get()));
    engines_.Open(*node_->engine());
    ListenToClients();
    phase_ = Phase::kServing;
    return WriteReadyFile();
  }

  // Why the server has stopped by itself; OK: it has not.
  Status failure() const {
    const std::lock_guard lock(failure_mutex_);
    return failure_;
  }

  // Reads configuration and certificate again and opens the log file anew. What is wrong stays as
  // it was, and the log says so.
  void Reload() {
    auto next = MakeConfig(config_.options);
    const bool is_valid = next.ok();
    if (is_valid) {
      TakeOver(std::move(next).value());
    } else {
      ReportKept("configuration", next.status());
      // A log file that was moved away is left alone all the same.
      if (const Status status = sys::ConfigureLog(config_.log); !status.ok()) {
        ReportKept("log file", status);
      }
    }
    if (tls_ != nullptr) {
      if (const Status status = ReloadTls(); !status.ok()) ReportKept("certificate", status);
    }
    if (config_.encryption != nullptr) {
      const Status status = config_.encryption->Reload();
      if (!status.ok()) ReportKept("master key", status);
    }
    if (is_valid) sys::Log(sys::LogLevel::kInfo, "configuration read again");
  }

  void Banner() const {
    fmt::print("{}\n{} in {}\n", VersionText(),
               config_.only_computes ? "Runs SQL, without data. Temporary files" : "Data",
               config_.data_dir);
    if (config_.only_metadata) fmt::print("Keeps the metadata of a cluster, without clients\n");
    if (cluster_node_ != nullptr)
      fmt::print("A node of a cluster: it serves once the nodes of --join have met\n");
    if (is_member_) fmt::print("A member of a group: the log says which part it plays\n");
    if (config_.machine.is_machine) fmt::print("A machine: holds the groups that it is given\n");
    if (config_.group != 0) fmt::print("Stores for data group g{}, without SQL\n", config_.group);
    if (const std::string examples = clients_.Examples(); !examples.empty()) {
      fmt::print("\n{}", examples);
      if (config_.auth == AuthSetting::kTrust) {
        fmt::print("  Everybody on this machine gets in without a password (--auth trust).\n");
      } else if (sys::PathExists(InitialPasswordPath(config_))) {
        fmt::print("  The first password is in {}\n", InitialPasswordPath(config_));
      }
    }
    if (http_ != nullptr && http_->port() != 0) {
      if (config_.serves_console && config_.serves_http_clients && !config_.only_stores) {
        const bool is_plain =
            config_.tls != TlsSetting::kRequired && sys::IsLoopbackHost(http_host_);
        fmt::print("  {}://{}:{}/console/\n", is_plain ? "http" : "https", UrlHost(http_host_),
                   http_->port());
      }
      fmt::print("  http://{}:{}/metrics and /health/readiness\n", UrlHost(http_host_),
                 http_->port());
    }
    fmt::print("\nCtrl-C stops the server.\n");
    std::fflush(stdout);
  }

  // Stops in order: no new clients, idle ones sent away, running statements finished or canceled.
  // Operators' pages answer until everything else has stopped.
  void Stop() {
    phase_ = Phase::kStopping;
    is_stopping_.store(true);
    joining_.Join();
    if (cluster_node_ != nullptr) cluster_node_->StopServing();
    (void)RemoveReadyFile().ok();
    clients_.StopListening();
    if (runner_ != nullptr) {
      engines_.Close(
          Error(ErrorCode::kCannotConnectNow).Message("the database system is shutting down"));
      const Status reason = Error(ErrorCode::kAdminShutdown)
                                .Message("terminating connection due to administrator command");
      const int64_t deadline_us = NowUs() + config_.shutdown_grace_us;
      runner_->AskAllToEnd(reason);
      apis_->EndSessions(reason, config_.shutdown_grace_us);
      if (!runner_->WaitUntilEmpty(deadline_us)) {
        sys::Log(sys::LogLevel::kWarning, "canceling the statements that still run",
                 {{"connections", runner_->connection_count()}});
        runner_->CancelAllStatements();
        (void)runner_->WaitUntilEmpty(NowUs() + kCancelGraceUs);
      }
    }
    // It may still end sessions of its own accord.
    std::unique_ptr<cluster::GroupNode> group;
    {
      const std::lock_guard lock(group_mutex_);
      group = std::move(group_);
    }
    if (group != nullptr && cluster_ != nullptr)
      (void)cluster::SwitchOver(*group, *cluster_, {.is_final = true}).ok();
    group.reset();
    machine_.reset();
    if (runner_ != nullptr) runner_->Stop();
    cluster_node_.reset();
    node_.reset();
    if (config_.only_computes && host_ != nullptr) host_->CloseEngine();
    if (http_ != nullptr) http_->StopListening();
    if (http_runner_ != nullptr) {
      http_runner_->AskAllToEnd(Status::Ok());
      (void)http_runner_->WaitUntilEmpty(NowUs() + kCancelGraceUs);
      http_runner_->Stop();
    }
    if (reactor_ != nullptr) reactor_->Stop();
    http_.reset();
    if (has_temporary_directory_) (void)sys::RemoveTree(config_.data_dir).ok();
  }

  int64_t shutdown_grace_us() const { return config_.shutdown_grace_us; }

 private:
  enum class Phase : uint8_t { kStarting, kServing, kStopping };

  Status LockDirectory() {
    const Status made = sys::MakeDirectories(config_.data_dir);
    if (!made.ok()) return DescribeDirectory(made, config_.data_dir);
    HELIOS_TRY(RefuseForeignDirectory(config_));
    auto lock = sys::FileLock::Acquire(config_.data_dir + "/heliosdb.pid");
    if (!lock.ok()) return DescribeLock(lock.status());
    lock_ = std::move(lock).value();
    WarnOfOtherOwner(config_.data_dir);
    return Status::Ok();
  }

  Status ReloadTls() {
    HELIOS_TRY(auto tls, OpenTls(config_, kDatabaseAlpn));
    HELIOS_TRY(auto http_tls, OpenTls(config_, kHttpAlpn));
    tls_->Replace(std::move(tls));
    http_tls_->Replace(std::move(http_tls));
    return Status::Ok();
  }

  // Takes the settings that a running server may change, and names the others.
  void TakeOver(ServerConfig next) {
    const std::lock_guard lock(group_mutex_);
    const Status logging = sys::ConfigureLog(next.log);
    if (logging.ok()) {
      config_.log = next.log;
    } else {
      ReportKept("log file", logging);
    }
    for (const Setting& setting : AllSettings()) {
      const auto before = config_.given.find(setting.key);
      const auto after = next.given.find(setting.key);
      const bool is_same = before == config_.given.end() || after == next.given.end()
                               ? before == config_.given.end() && after == next.given.end()
                               : before->second == after->second;
      if (setting.reloads || is_same) continue;
      sys::Log(sys::LogLevel::kWarning, "a setting changes only with a restart",
               {{"setting", setting.key}});
    }
    std::swap(config_.session_settings, next.session_settings);
    Status status;
    if (node_ != nullptr) status = node_->Configure(config_);
    if (host_ != nullptr) status = host_->Configure(config_);
    if (cluster_node_ != nullptr) status = cluster_node_->Configure(config_);
    if (!status.ok()) {
      std::swap(config_.session_settings, next.session_settings);
      ReportKept("parameters", status);
    }
    config_.shutdown_grace_us = next.shutdown_grace_us;
    config_.tls_cert_file = next.tls_cert_file;
    config_.tls_key_file = next.tls_key_file;
    config_.logins = std::move(next.logins);
    login_rules_.Configure(config_.logins.options);
  }

  static void ReportKept(std::string_view what, const Status& problem) {
    sys::Log(sys::LogLevel::kError, "not read again: the old values stay",
             {{"what", what}, {"reason", problem.info().message}});
  }

  Status DescribeLock(const Status& status) const {
    if (!status.Is(ErrorCode::kLockFileExists)) {
      return DescribeDirectory(status, config_.data_dir + "/heliosdb.pid");
    }
    Status described = status;
    described.mutable_info().message =
        fmt::format("another server is running in data directory \"{}\"", config_.data_dir);
    return described;
  }

  MemberHost::Server MakeMemberServer(uint16_t pg_port) {
    return {.engines = &engines_,
            .writes = &writes_,
            .pg_port = pg_port,
            .cluster = cluster_.get(),
            .end_sessions = [this](const Status& reason) { EndSessions(reason); },
            .on_ready =
                [this] {
                  Phase starting = Phase::kStarting;
                  if (!phase_.compare_exchange_strong(starting, Phase::kServing)) return;
                  if (const Status written = WriteReadyFile(); !written.ok()) Fail(written);
                },
            .fail = [this](const Status& cause) { Fail(cause); }};
  }

  // Takes as long as the group needs to come together.
  void JoinGroup(const cluster::GroupOptions& options) {
    auto joined = cluster::GroupNode::Open(options, *host_, is_stopping_);
    if (joined.ok()) {
      const std::lock_guard lock(group_mutex_);
      group_ = std::move(joined).value();
    } else if (!is_stopping_) {
      Fail(joined.status());
    }
  }

  // The same for a server that is alone in its data group: group 0 must be there.
  void JoinCluster() {
    std::string last_problem;
    while (!is_stopping_) {
      auto opened = EmbeddedNode::Open(config_, /*pg_port=*/0, &writes_, cluster_.get());
      if (opened.ok()) {
        {
          const std::lock_guard lock(group_mutex_);
          node_ = std::move(opened).value();
        }
        phase_ = Phase::kServing;
        if (const Status written = WriteReadyFile(); !written.ok()) Fail(written);
        return;
      }
      const Status& problem = opened.status();
      if (!IsPassing(problem)) return Fail(problem);
      if (last_problem != problem.info().message) {
        last_problem = problem.info().message;
        sys::Log(sys::LogLevel::kWarning, "waiting for the metadata group",
                 {{"reason", last_problem}});
      }
      sys::Pause(kRetryPauseUs);
    }
  }

  void EndSessions(const Status& reason) {
    // Clients that are turned away keep coming. They get no session: nobody waits for them.
    const uint64_t newest = runner_->newest();
    runner_->AskAllToEnd(reason);
    runner_->CancelAllStatements();
    // Whoever does not read its error does not hold up everybody else.
    if (!runner_->WaitUntilEmpty(NowUs() + kPartGraceUs, newest)) runner_->AbortAll();
    apis_->EndSessions(reason, 0);
    while (!runner_->WaitUntilEmpty(NowUs() + kCancelGraceUs, newest)) {
      sys::Log(sys::LogLevel::kWarning, "waiting for sessions to end",
               {{"connections", runner_->connection_count()}});
    }
  }

  void Fail(const Status& cause) {
    {
      const std::lock_guard lock(failure_mutex_);
      // Told to stop a second time, the server would end at once, and not say why.
      if (!failure_.ok()) return;
      failure_ = cause;
    }
    sys::AskSelfToStop();
  }

  void LimitConnections() {
    const uint64_t descriptors = sys::RaiseDescriptorLimit();
    // The thread of an active session has one, too.
    const uint64_t active = config_.active_session_count_max;
    const uint64_t wanted = config_.connection_count_max;
    if (wanted + std::min(wanted, active) + kOtherDescriptors <= descriptors) return;
    const uint64_t rest =
        descriptors > 2 * kOtherDescriptors ? descriptors - kOtherDescriptors : descriptors / 2;
    const uint64_t possible = std::max(rest / 2, rest - std::min(rest, active));
    sys::Log(sys::LogLevel::kWarning, "fewer connections than configured: too few descriptors",
             {{"max_connections", possible}, {"descriptors", descriptors}});
    config_.connection_count_max = possible;
  }

  void StartHttp(std::vector<sys::ListeningSocket> sockets) {
    protocol::http::AddOperationRoutes(
        sys::Metrics(),
        [this] {
          constexpr std::string_view kReasons[] = {"starting", "", "stopping"};
          const Phase phase = phase_;
          protocol::http::Readiness readiness{
              .is_ready = phase == Phase::kServing,
              .reason = std::string(kReasons[static_cast<size_t>(phase)]),
              .write_obstacle = std::string(writes_.Obstacle())};
          if (config_.group != 0)
            readiness.facts = fmt::format(",\"group\":\"g{}\"", config_.group);
          readiness.facts += AlertsField(sys::Metrics());
          const std::lock_guard lock(group_mutex_);
          if (group_ != nullptr) {
            if (readiness.write_obstacle.empty()) {
              readiness.write_obstacle = group_->WriteObstacle();
            }
            readiness.facts += group_->HealthFields();
          }
          if (group_ != nullptr || config_.only_computes || !config_.machine.join.empty()) {
            // A witness never lets anybody in, and a copy whose part in the group changes not until
            // the change is over.
            const Status open = ServingStatus();
            if (readiness.is_ready && !open.ok()) {
              readiness.is_ready = false;
              readiness.reason = open.info().message;
            }
          }
          return readiness;
        },
        &router_);
    apis_ = std::make_unique<HttpApis>(config_, engines_, login_rules_, &router_);
    const protocol::http::ServerOptions options{
        .tls = http_tls_.get(), .require_tls = config_.tls == TlsSetting::kRequired};
    http_runner_ = std::make_unique<protocol::ConnectionRunner>(
        *reactor_, protocol::ConnectionRunner::Options{
                       .thread_count_max = options.client_requests_max + kOperatorThreadsMax});
    http_ = std::make_unique<protocol::http::Server>(router_, *http_runner_, options);
    if (!sockets.empty()) http_->Listen(*reactor_, std::move(sockets));
  }

  // OK, or why nobody is served now.
  Status ServingStatus() const {
    const bool is_open = config_.only_stores && cluster_->status().ok();
    return is_open ? Status::Ok() : engines_.status();
  }

  void ListenToClients() {
    clients_.Listen(config_, {.engines = engines_,
                              .runner = *runner_,
                              .reactor = *reactor_,
                              .tls = tls_.get(),
                              .login_rules = login_rules_,
                              .http = *http_,
                              .http_runner = *http_runner_});
  }

  Status WriteReadyFile() const {
    if (config_.ready_file.empty()) return Status::Ok();
    std::string ports = clients_.Numbers();
    if (http_->port() != 0) {
      ports += fmt::format("{}\"http\": {}", ports.empty() ? "" : ", ", http_->port());
    }
    return sys::WriteFileAtomically(
        config_.ready_file,
        fmt::format("{{\"pid\": {}, \"ports\": {{{}}}}}\n", sys::ProcessId(), ports));
  }

  Status RemoveReadyFile() const {
    return config_.ready_file.empty() ? Status::Ok() : sys::RemoveFile(config_.ready_file);
  }

  ServerConfig config_;  // Changes under group_mutex_.
  std::optional<EncryptionMetrics> encryption_metrics_;
  bool has_temporary_directory_ = false;  // Instead of a data directory.
  std::unique_ptr<sys::FileLock> lock_;
  std::unique_ptr<sys::TlsContext> tls_, http_tls_;
  protocol::LoginRules login_rules_;
  std::unique_ptr<sys::Reactor> reactor_;
  EngineSwitch engines_;
  std::unique_ptr<cluster::ClusterLink> cluster_;  // Null: there are no other groups.
  std::unique_ptr<EmbeddedNode> node_;             // Of a server that is alone.
  std::unique_ptr<protocol::ConnectionRunner> runner_;
  std::unique_ptr<protocol::ConnectionRunner> http_runner_;
  protocol::http::Router router_;
  std::unique_ptr<HttpApis> apis_;
  ClientPorts clients_;
  std::unique_ptr<protocol::http::Server> http_;
  std::atomic<Phase> phase_{Phase::kStarting};
  WriteState writes_;
  std::string http_host_;  // The first address that is served.

  // Of a member of a group.
  std::atomic<bool> is_stopping_{false};
  bool is_member_ = false;
  mutable std::mutex failure_mutex_;
  Status failure_;                    // Guarded by failure_mutex_.
  std::unique_ptr<MemberHost> host_;  // Outlives group_.
  std::mutex group_mutex_;
  std::unique_ptr<cluster::GroupNode> group_;  // Guarded by group_mutex_.
  std::unique_ptr<Machine> machine_;
  std::unique_ptr<ClusterNode> cluster_node_;
  sys::Thread joining_;
};

}  // namespace

void PrintError(const Status& status) {
  const ErrorInfo& info = status.info();
  std::string text = fmt::format("heliosdb: error: {}\n", info.message);
  if (!info.detail.empty()) text += fmt::format("  {}\n", info.detail);
  if (!info.hint.empty()) text += fmt::format("  {}\n", info.hint);
  std::fputs(text.c_str(), stderr);
}

int StartServer(const ServerConfig& config) {
  sys::ServerSignals::Block();
  const Status logging = sys::ConfigureLog(config.log);
  if (!logging.ok()) {
    PrintError(logging);
    return kExitUsage;
  }
  sys::StartCrypto();
  const rpc::Fabric fabric({.providers = rpc::ParseProviders(config.fabric).value()});
  RunningServer server(config);
  const Status started = DescribeStart(server.Start(), config.data_dir);
  if (!started.ok()) {
    PrintError(started);
    server.Stop();
    return kExitFailed;
  }
  server.Banner();
  // Never joined: it waits for a process that may outlive this one.
  if (config.stop_after_process != 0) {
    new sys::Thread("owner", [&config] {
      sys::AwaitProcessEnd(static_cast<int64_t>(config.stop_after_process));
      sys::AskSelfToStop();
    });
  }
  sys::Log(sys::LogLevel::kInfo, "ready for connections", {{"pid", sys::ProcessId()}});
  sys::TellServiceManager("READY=1");
  while (sys::ServerSignals::Wait() == sys::ServerSignals::Request::kReload) server.Reload();
  sys::TellServiceManager("STOPPING=1");
  sys::Log(sys::LogLevel::kInfo, "stopping: waiting for running statements",
           {{"grace_s", server.shutdown_grace_us() / sys::kMicrosPerSecond}});
  // A second signal does not wait for anything: what was committed is on disk.
  static sys::Thread* volatile const impatience = new sys::Thread("signals", [] {
    while (sys::ServerSignals::Wait() == sys::ServerSignals::Request::kReload) {
    }
    sys::Log(sys::LogLevel::kWarning, "second signal: stopping at once");
    sys::ServerSignals::ExitNow(kExitFailed);
  });
  server.Stop();
  if (const Status failure = server.failure(); !failure.ok()) {
    sys::Log(sys::LogLevel::kError, "the server has stopped", {{"reason", failure.info().message}});
    PrintError(failure);
    sys::FlushLog();
    return kExitFailed;
  }
  sys::Log(sys::LogLevel::kInfo, "stopped");
  sys::FlushLog();
  (void)impatience;  // Waits for a signal that will not come: it ends with the process.
  return kExitOk;
}

}  // namespace helios::server
