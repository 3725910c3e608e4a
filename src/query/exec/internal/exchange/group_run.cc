#include "query/exec/internal/exchange/group_run.h"

#include <algorithm>
#include <atomic>
#include <deque>
#include <utility>

#include "common/base/check.h"
#include "common/types/numeric/scaled.h"
#include "query/exec/internal/exchange/splitter.h"
#include "query/exec/internal/parallel.h"
#include "storage_api/scan_steps.h"
#include "storage_api/storage_service.h"

namespace helios::exec {
namespace {

// What no copy of the operator has taken yet.
struct NextChunk : SharedState {
  void Reset() override { index = 0; }
  std::atomic<size_t> index{0};
};

class RunExchange : public Operator {
 public:
  // `input` is null in all copies but the first.
  RunExchange(QueryState& query, const RunExchangeNode& node, std::unique_ptr<Source> input,
              ParallelGroup* group)
      : Operator(query, node),
        exchange_(node),
        input_(std::move(input)),
        is_shared_(group != nullptr),
        next_(is_shared_ ? group->Share<NextChunk>(node) : std::make_shared<NextChunk>()) {}

  void TakeScaled() override { takes_scaled_ = true; }
  uint64_t input_place() const override { return place_; }

 protected:
  Status DoOpen() override {
    if (!is_shared_) next_->Reset();
    return exchange_.run->Complete(exchange_.number);
  }

  Status DoNext(Chunk* out) override {
    place_ = next_->index++;
    HELIOS_TRY(exchange_.run->Read(exchange_.number, place_, out));
    for (size_t i = 0; !takes_scaled_ && i < out->column_count(); ++i) {
      if (!IsScaled(out->column(i))) continue;
      EncodeNumbers(out->row_count(), &out->column(i));
      out->column(i).SetType(node_.types[i]);
    }
    return Status::Ok();
  }

 private:
  const RunExchangeNode& exchange_;
  const std::unique_ptr<Source> input_;
  const bool is_shared_;
  const std::shared_ptr<NextChunk> next_;
  size_t place_ = 0;
  bool takes_scaled_ = false;
};

}  // namespace

GroupRun::GroupRun(Options options)
    : options_(std::move(options)),
      group_(options_.name.second),
      exchanges_(options_.exchange_count) {}

Result<std::unique_ptr<GroupRun>> GroupRun::Begin(Options options) {
  HELIOS_TRY(options.board->Enter(options.name));
  return std::unique_ptr<GroupRun>(new GroupRun(std::move(options)));
}

GroupRun::~GroupRun() { options_.board->Leave(options_.name); }

void GroupRun::Connect(const RunExchangeNode& node, QueryState& query, Source& input) {
  Exchange& exchange = exchanges_[node.number - 1];
  exchange.node = &node;
  exchange.query = &query;
  exchange.input = &input;
}

Status GroupRun::Complete(uint32_t number) {
  Exchange& exchange = exchanges_[number - 1];
  if (std::exchange(exchange.has_begun, true)) return Status::Ok();
  HELIOS_CHECK(exchange.node != nullptr);
  // Those within its input open now, behind the joins whose keys they can use.
  HELIOS_TRY(Send(exchange));
  for (uint32_t earlier = 1; earlier < number; ++earlier) HELIOS_TRY(Complete(earlier));
  return Receive(exchange);
}

Status GroupRun::Send(Exchange& exchange) {
  const RunExchangeNode& node = *exchange.node;
  const bool is_broadcast = node.keys.empty();
  exchange.sent = std::make_shared<Shelf>(options_.shelves, is_broadcast ? 1 : node.groups.size());
  if (!std::ranges::binary_search(node.senders, group_)) return Status::Ok();
  Source& input = *exchange.input;
  std::deque<Splitter> splitters;
  while (splitters.size() < input.worker_count()) {
    splitters.emplace_back(node, exchange.query->eval, *exchange.sent);
  }
  HELIOS_TRY(input.Open());
  HELIOS_TRY(
      input.ForEach([&](size_t worker, Chunk& rows) { return splitters[worker].Add(rows); }));
  for (Splitter& splitter : splitters) HELIOS_TRY(splitter.Flush());
  for (size_t i = 0; i < node.groups.size(); ++i) {
    const size_t list = is_broadcast ? 0 : i;
    if (node.groups[i] == group_) {
      exchange.own_list = list;
      exchange.own_count = exchange.sent->CountChunks(list);
    } else {
      options_.board->Offer(options_.name, node.number, node.groups[i], exchange.sent, list,
                            /*is_last_use=*/!is_broadcast);
    }
  }
  return Status::Ok();
}

Status GroupRun::Receive(Exchange& exchange) {
  const RunExchangeNode& node = *exchange.node;
  if (!std::ranges::binary_search(node.groups, group_)) return Status::Ok();
  exchange.received = std::make_unique<Shelf>(options_.shelves, /*list_count=*/1);
  const sys::Clock& clock = *exchange.query->context.clock;
  const int64_t start_us = clock.MonotonicMicros();
  hidb::GroupReport report{.group = group_, .exchange = node.number};
  // Each receiver begins with the sender behind it, so that not all ask the same one.
  std::vector<uint32_t> senders = node.senders;
  std::rotate(senders.begin(), std::ranges::upper_bound(senders, group_), senders.end());
  for (const uint32_t sender : senders) {
    if (sender != group_) HELIOS_TRY(FetchFrom(sender, exchange, &report));
  }
  report.call_us = clock.MonotonicMicros() - start_us;
  reports_.push_back(report);
  return Status::Ok();
}

Status GroupRun::FetchFrom(uint32_t sender, Exchange& exchange, hidb::GroupReport* report) {
  const RunExchangeNode& node = *exchange.node;
  hidb::FetchStep fetch{.exchange = node.number, .receiver = group_};
  for (size_t i = 0; i < node.types.size(); ++i) {
    fetch.columns.push_back({node.types[i], node.physicals[i]});
  }
  hidb::ScanRequest request = hidb::RequestWithoutTable(std::make_shared<hidb::ScanSteps>(
      hidb::ScanSteps{.list = {std::move(fetch)}, .run = options_.name.first, .group = sender}));
  request.takes_scaled = true;
  request.context = options_.context;
  HELIOS_TRY(hidb::StorageService* const service, options_.groups->Find(sender));
  HELIOS_TRY(const std::unique_ptr<hidb::ScanStream> stream, service->Scan(std::move(request)));
  if (stream == nullptr) {
    return Error(ErrorCode::kConnectionFailure)
        .Message("another server answers for g{} now, and has no rows of the statement", sender);
  }
  while (true) {
    Chunk rows;
    HELIOS_TRY(stream->Next(&rows));
    if (rows.row_count() == 0) return Status::Ok();
    report->row_count += rows.row_count();
    report->byte_count += rows.ApproximateBytes();
    HELIOS_TRY(exchange.received->Add(0, std::move(rows)));
  }
}

Status GroupRun::Read(uint32_t number, size_t index, Chunk* out) const {
  const Exchange& exchange = exchanges_[number - 1];
  *out = Chunk();
  if (exchange.received == nullptr) return Status::Ok();
  if (index < exchange.own_count) return exchange.sent->Read(exchange.own_list, index, out);
  return exchange.received->Read(0, index - exchange.own_count, out);
}

Status GroupRun::Finish() {
  for (uint32_t number = 1; number <= exchanges_.size(); ++number) HELIOS_TRY(Complete(number));
  return options_.board->AwaitFetched(options_.name, options_.context->canceled);
}

Result<OperatorPtr> MakeRunExchange(QueryState& query, const RunExchangeNode& node,
                                    ParallelGroup* group) {
  std::unique_ptr<Source> input;
  if (!node.run->IsConnected(node.number)) {
    HELIOS_TRY(input, Source::Make(query, *node.children[0], /*allow_parallel=*/true));
    input->TakeScaled();
    node.run->Connect(node, query, *input);
  }
  return std::make_unique<RunExchange>(query, node, std::move(input), group);
}

}  // namespace helios::exec
