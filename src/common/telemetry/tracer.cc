#include "common/telemetry/tracer.h"

#include <bit>
#include <iterator>

#include "common/base/hash.h"
#include "common/sys/log.h"
#include "common/sys/pause.h"
#include "common/sys/randomness.h"
#include "otlp.pb.h"

namespace helios::telemetry {
namespace {

// Spans wait until there are so many, or for so long.
constexpr size_t kBatchSpanCount = 512;
constexpr int64_t kBatchUs = sys::kMicrosPerSecond / 2;
constexpr int64_t kRequestUs = 10 * sys::kMicrosPerSecond;
constexpr int64_t kLastRequestUs = sys::kMicrosPerSecond;

int64_t NowUs() { return sys::SystemClock().MonotonicMicros(); }

// The highest byte first, as `traceparent` has it.
std::string IdBytes(uint64_t id) {
  static_assert(std::endian::native == std::endian::little);
  const uint64_t swapped = __builtin_bswap64(id);
  return {reinterpret_cast<const char*>(&swapped), sizeof(swapped)};
}

void Encode(const Attribute& attribute, wire::Attribute* out) {
  out->set_key(std::string(attribute.first));
  if (const auto* const text = std::get_if<std::string>(&attribute.second)) {
    out->mutable_value()->set_text(*text);
  } else {
    out->mutable_value()->set_number(std::get<int64_t>(attribute.second));
  }
}

void Encode(const Span& span, wire::Span* out) {
  out->set_trace_id(IdBytes(span.context.trace_high) + IdBytes(span.context.trace_low));
  out->set_span_id(IdBytes(span.context.span_id));
  if (span.parent_id != 0) out->set_parent_span_id(IdBytes(span.parent_id));
  out->set_name(std::string(span.name));
  out->set_kind(span.serves_client ? 2 : 1);
  out->set_start_unix_ns(static_cast<uint64_t>(span.start_unix_us) * 1000);
  out->set_end_unix_ns(static_cast<uint64_t>(span.end_unix_us) * 1000);
  for (const Attribute& attribute : span.attributes) Encode(attribute, out->add_attributes());
  if (span.has_failed) out->mutable_status()->set_code(2);
}

}  // namespace

Tracer::Tracer(Options options)
    : options_(std::move(options)),
      random_state_(sys::SecureRandom64()),
      sender_("traces", [this] { SendUntilStopped(); }) {}

Tracer::~Tracer() {
  {
    const sys::MutexLock lock(mutex_);
    stop_us_ = NowUs() + kLastRequestUs;
  }
  wake_.notify_one();
  sender_.Join();
}

uint64_t Tracer::NextRandom() {
  return std::max<uint64_t>(HashInt(random_state_.fetch_add(1, std::memory_order_relaxed)), 1);
}

std::optional<SpanContext> Tracer::Sample(const std::optional<SpanContext>& parent) {
  if (parent.has_value())
    return parent->is_sampled ? std::optional(ChildOf(*parent)) : std::nullopt;
  if (static_cast<double>(NextRandom() >> 11) * 0x1.0p-53 >= options_.share) return std::nullopt;
  return SpanContext{NextRandom(), NextRandom(), NextRandom()};
}

SpanContext Tracer::ChildOf(const SpanContext& parent) {
  return {parent.trace_high, parent.trace_low, NextRandom()};
}

void Tracer::Add(std::vector<Span> spans) {
  const sys::MutexLock lock(mutex_);
  if (queue_.size() + spans.size() > kQueuedSpanCountMax) {
    dropped_count_ += spans.size();
    return;
  }
  queue_.insert(queue_.end(), std::make_move_iterator(spans.begin()),
                std::make_move_iterator(spans.end()));
  if (queue_.size() >= kBatchSpanCount) wake_.notify_one();
}

void Tracer::SendUntilStopped() {
  bool has_failed = false;
  for (bool is_last = false; !is_last;) {
    std::vector<Span> spans;
    {
      sys::MutexLock lock(mutex_);
      const int64_t deadline_us = NowUs() + kBatchUs;
      while (queue_.size() < kBatchSpanCount && stop_us_ == sys::kNoDeadline &&
             wake_.WaitUntil(lock, deadline_us)) {
      }
      is_last = stop_us_ != sys::kNoDeadline;
      spans.swap(queue_);
    }
    if (spans.empty()) continue;
    const Result<size_t> accepted = Send(spans);
    const Status status = accepted.ok() ? Status::Ok() : accepted.status();
    const size_t count = accepted.ok() ? *accepted : 0;
    sent_count_ += count;
    dropped_count_ += spans.size() - count;
    if (!status.ok() && !has_failed) {
      sys::Log(sys::LogLevel::kWarning, "spans are dropped", {{"reason", status.info().message}});
    } else if (status.ok() && has_failed) {
      sys::Log(sys::LogLevel::kInfo, "spans are sent again");
    }
    has_failed = !status.ok();
  }
}

Result<size_t> Tracer::Send(const std::vector<Span>& spans) {
  wire::Export message;
  wire::Export::ResourceSpans& own = *message.add_resources();
  for (const Attribute& attribute : options_.resource) {
    Encode(attribute, own.mutable_resource()->add_attributes());
  }
  wire::Export::ScopeSpans& scope = *own.add_scopes();
  scope.mutable_scope()->set_name("heliosdb");
  for (const Span& span : spans) Encode(span, scope.add_spans());
  const std::string body = message.SerializeAsString();
  sys::HttpRequest request{.method = "POST",
                           .url = options_.url,
                           .headers = options_.headers,
                           .body = body,
                           .timeout_us = kRequestUs,
                           .authorities_file = options_.authorities_file,
                           .proxy = options_.proxy,
                           .is_canceled = [this] { return NowUs() > stop_us_; }};
  request.headers.emplace_back("Content-Type", "application/x-protobuf");
  HELIOS_TRY(sys::HttpResponse response, client_.Send(request));
  // OTLP asks for another attempt after these.
  const auto is_busy = [](int status) { return status == 429 || (status >= 502 && status <= 504); };
  for (const int64_t pause_ms : {100, 400, 1600}) {
    if (!is_busy(response.status) || request.is_canceled()) break;
    sys::Pause(pause_ms * sys::kMicrosPerMilli);
    HELIOS_TRY(response, client_.Send(request));
  }
  if (response.status / 100 == 2) {
    wire::ExportAnswer answer;
    if (!answer.ParseFromString(response.body)) return spans.size();
    return spans.size() - std::min<size_t>(answer.partial_success().rejected_count(), spans.size());
  }
  return Error(ErrorCode::kConnectionFailure)
      .Message("the collector answers with status {}", response.status);
}

}  // namespace helios::telemetry
