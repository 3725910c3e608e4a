#include "query/exec/internal/exchange/run_gather.h"

#include <algorithm>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include "common/sys/mutex.h"
#include "query/exec/internal/exchange/packer.h"
#include "query/exec/internal/steps.h"
#include "storage_api/storage_service.h"

namespace helios::exec {
namespace {

// Of all rows that go along with a request. The planner expects far fewer.
constexpr size_t kSentBytesMax = size_t{64} << 20;

class RunGather : public Operator {
 public:
  RunGather(QueryState& query, const plan::ExchangeNode& node)
      : Operator(query, node),
        gather_(node),
        exchanges_(ListExchangeNodes(*node.children[0])),
        joins_above_(query.joins_above),
        sent_memory_(query.memory()) {}

  // Builds the operators of the parts below the node that run here.
  Status BuildSenders(const plan::Node& node) {
    if (plan::IsSend(node)) {
      HELIOS_TRY(OperatorPtr input, BuildOperator(query_, *node.children[0]));
      senders_.emplace_back(plan::AsExchange(node), std::move(input));
      return Status::Ok();
    }
    for (const plan::NodePtr& child : node.children) HELIOS_TRY(BuildSenders(*child));
    return Status::Ok();
  }

 protected:
  Status DoOpen() override {
    stream_.reset();
    reported_.clear();
    pending_ = Chunk();
    // What a SERIALIZABLE transaction reads in a run would not be noted. A run has one snapshot.
    if (here_ == nullptr && query_.context.reads == nullptr &&
        query_.context.range_locking < RangeLocking::kWaits)
      HELIOS_TRY(BeginRun());
    if (stream_ != nullptr) return Status::Ok();
    sent_memory_.ReleaseAll();
    if (here_ == nullptr) {
      HELIOS_TRY(here_, BelowJoins([this] { return BuildOperator(query_, *node_.children[0]); }));
    }
    return here_->Open();
  }

  Status DoNext(Chunk* out) override {
    if (here_ != nullptr) return here_->Next(out);
    if (pending_.row_count() == 0) {
      HELIOS_TRY(stream_->Next(&pending_));
      pending_first_ = 0;
      if (query_.context.instrument) NoteReports();
    }
    if (pending_.row_count() <= query_.vector_rows) {
      *out = std::exchange(pending_, Chunk());
      return Status::Ok();
    }
    const size_t count = std::min(query_.vector_rows, pending_.row_count() - pending_first_);
    *out = SliceRows(pending_, pending_first_, count);
    pending_first_ += count;
    if (pending_first_ == pending_.row_count()) pending_ = Chunk();
    return Status::Ok();
  }

 private:
  // Scans that `make` builds find the joins above this operator.
  template <typename Make>
  auto BelowJoins(const Make& make) -> decltype(make()) {
    query_.joins_above.swap(joins_above_);
    auto made = make();
    query_.joins_above.swap(joins_above_);
    return made;
  }

  // Leaves no stream if the groups cannot do it.
  Status BeginRun() {
    SentRows sent;
    sent_memory_.ReleaseAll();
    for (auto& [node, input] : senders_) {
      HELIOS_TRY(const bool fits, ReadToSend(*node, *input, &sent[node]));
      if (!fits) return Status::Ok();
    }
    HELIOS_TRY(hidb::ScanRequest request,
               BelowJoins([&] { return RequestOfRun(query_, gather_, sent); }));
    HELIOS_TRY(stream_, query_.context.storage->Scan(std::move(request)));
    if (stream_ == nullptr || !query_.context.instrument) return Status::Ok();
    for (const auto& [node, chunks] : sent) {
      hidb::GroupReport report;
      for (const Chunk& chunk : chunks) {
        report.row_count += chunk.row_count();
        report.byte_count += chunk.ApproximateBytes();
      }
      for (const uint32_t group : node->groups) {
        report.group = group;
        Note(*node, report);
      }
    }
    return Status::Ok();
  }

  // False: there are too many rows for a request.
  Result<bool> ReadToSend(const plan::ExchangeNode& node, Operator& input,
                          std::vector<Chunk>* out) {
    bool fits = true;
    Packer packer(node, [&](Chunk rows) {
      // Each group gets a message of its own.
      const size_t copy_count = gather_.groups.size() + 1;
      const size_t byte_count = sent_memory_.bytes() + rows.ApproximateBytes() * copy_count;
      fits =
          fits && byte_count <= kSentBytesMax * copy_count && sent_memory_.Resize(byte_count).ok();
      out->push_back(std::move(rows));
      return Status::Ok();
    });
    HELIOS_TRY(input.Open());
    for (Chunk rows; fits;) {
      HELIOS_TRY(input.Next(&rows));
      if (rows.row_count() == 0) break;
      HELIOS_TRY(packer.AddAll(rows));
    }
    HELIOS_TRY(packer.Flush());
    return fits;
  }

  // What has come since the last call, from each group and by each exchange.
  void NoteReports() {
    for (const hidb::GroupReport& report : stream_->group_reports()) {
      hidb::GroupReport& known = reported_[{report.exchange, report.group}];
      hidb::GroupReport news = report;
      news.row_count -= known.row_count;
      news.byte_count -= known.byte_count;
      news.call_us -= known.call_us;
      known = report;
      if (report.exchange == 0) {
        AddReports({news}, &stats().groups);
      } else if (report.exchange <= exchanges_.size()) {
        Note(*exchanges_[report.exchange - 1], news);
      }
    }
  }
  void Note(const plan::Node& node, const hidb::GroupReport& report) {
    const sys::MutexLock lock(query_.stats_mutex);
    std::vector<hidb::GroupReport>& reports = query_.stats[&node].groups;
    AddReports({report}, &reports);
    std::ranges::sort(reports, {}, &hidb::GroupReport::group);
  }

  const plan::ExchangeNode& gather_;
  const std::vector<const plan::ExchangeNode*> exchanges_;
  decltype(QueryState::joins_above) joins_above_;
  std::vector<std::pair<const plan::ExchangeNode*, OperatorPtr>> senders_;
  MemoryReservation sent_memory_;
  std::unique_ptr<hidb::ScanStream> stream_;
  OperatorPtr here_;  // Null: the groups have never refused.
  std::map<std::pair<uint32_t, uint32_t>, hidb::GroupReport> reported_;  // By exchange and group.
  Chunk pending_;
  size_t pending_first_ = 0;
};

}  // namespace

Result<OperatorPtr> MakeRunGather(QueryState& query, const plan::ExchangeNode& node) {
  auto gather = std::make_unique<RunGather>(query, node);
  HELIOS_TRY(gather->BuildSenders(node));
  return gather;
}

}  // namespace helios::exec
