// HTTP/2 by nghttp2, which reads and writes frames and does no I/O. Streams are answered one after
// the other, in the order in which their requests end.

#include <nghttp2/nghttp2.h>

#include <algorithm>
#include <map>
#include <vector>

#include "common/base/ascii.h"
#include "common/base/check.h"
#include "protocol/http/internal/dialogue.h"

namespace helios::protocol::http {
namespace {

constexpr uint32_t kStreamCountMax = 128;
constexpr int32_t kWindowBytes = 4 << 20;
// For the bodies of all unfinished requests of a connection. Beyond it, streams are refused.
constexpr size_t kWaitingBytesMax = 64 << 20;

std::vector<nghttp2_nv> NamesAndValues(Headers& headers) {
  std::vector<nghttp2_nv> pairs;
  pairs.reserve(headers.size());
  for (auto& [name, value] : headers) {
    name = AsciiLower(name);
    pairs.push_back({reinterpret_cast<uint8_t*>(name.data()),
                     reinterpret_cast<uint8_t*>(value.data()), name.size(), value.size(),
                     NGHTTP2_NV_FLAG_NONE});
  }
  return pairs;
}

class Http2Dialogue final : public Dialogue {
 public:
  explicit Http2Dialogue(DialogueHost& host) : host_(host) {
    nghttp2_session_callbacks* callbacks = nullptr;
    HELIOS_CHECK(nghttp2_session_callbacks_new(&callbacks) == 0);
    nghttp2_session_callbacks_set_on_header_callback(callbacks, OnHeader);
    nghttp2_session_callbacks_set_on_data_chunk_recv_callback(callbacks, OnData);
    nghttp2_session_callbacks_set_on_frame_recv_callback(callbacks, OnFrame);
    nghttp2_session_callbacks_set_on_stream_close_callback(callbacks, OnClose);
    HELIOS_CHECK(nghttp2_session_server_new(&session_, callbacks, this) == 0);
    nghttp2_session_callbacks_del(callbacks);
    const nghttp2_settings_entry settings[] = {
        {NGHTTP2_SETTINGS_MAX_CONCURRENT_STREAMS, kStreamCountMax},
        {NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, kWindowBytes}};
    nghttp2_submit_settings(session_, NGHTTP2_FLAG_NONE, settings, std::size(settings));
    nghttp2_session_set_local_window_size(session_, NGHTTP2_FLAG_NONE, 0, kWindowBytes);
  }
  ~Http2Dialogue() override { nghttp2_session_del(session_); }
  Http2Dialogue(const Http2Dialogue&) = delete;

  bool Feed(std::string_view bytes) override {
    const auto* from = reinterpret_cast<const uint8_t*>(bytes.data());
    if (nghttp2_session_mem_recv(session_, from, bytes.size()) < 0) return false;
    for (const int32_t id : std::exchange(ended_, {})) {
      if (!AnswerStream(id)) return false;
    }
    return Flush() &&
           (nghttp2_session_want_read(session_) != 0 || nghttp2_session_want_write(session_) != 0);
  }

  bool has_partial() const override { return false; }

  void End() override {
    nghttp2_session_terminate_session(session_, NGHTTP2_NO_ERROR);
    Flush();
  }

 private:
  struct Stream {
    Request request;
    size_t header_bytes = 0;
    std::optional<size_t> body_bytes_max;
    int refusal = 0;  // The status that answers it in the router's place.
    Response response;
    size_t sent_bytes = 0;
  };

  static Http2Dialogue& Self(void* self) { return *static_cast<Http2Dialogue*>(self); }

  static int OnHeader(nghttp2_session*, const nghttp2_frame* frame, const uint8_t* name_bytes,
                      size_t name_size, const uint8_t* value_bytes, size_t value_size, uint8_t,
                      void* self) {
    if (frame->headers.cat != NGHTTP2_HCAT_REQUEST) return 0;
    Stream& stream = Self(self).streams_[frame->hd.stream_id];
    constexpr size_t kEntryBytes = 32;  // RFC 9113, 6.5.2
    stream.header_bytes += name_size + value_size + kEntryBytes;
    if (stream.header_bytes > Self(self).host_.header_bytes_max()) {
      return NGHTTP2_ERR_TEMPORAL_CALLBACK_FAILURE;
    }
    const std::string_view name(reinterpret_cast<const char*>(name_bytes), name_size);
    const std::string_view value(reinterpret_cast<const char*>(value_bytes), value_size);
    if (name == ":method") {
      stream.request.method = value;
    } else if (name == ":path") {
      SetTarget(value, &stream.request);
    } else if (name != ":scheme") {
      stream.request.headers.emplace_back(name == ":authority" ? "host" : name, value);
    }
    return 0;
  }

  static int OnData(nghttp2_session* session, uint8_t, int32_t id, const uint8_t* bytes,
                    size_t byte_count, void* dialogue) {
    Http2Dialogue& self = Self(dialogue);
    const auto found = self.streams_.find(id);
    if (found == self.streams_.end() || found->second.refusal != 0) return 0;
    Stream& stream = found->second;
    if (!stream.body_bytes_max) stream.body_bytes_max = self.host_.BodyBytesMax(stream.request);
    if (stream.request.body.size() + byte_count > *stream.body_bytes_max) {
      stream.refusal = 413;
    } else if (self.waiting_bytes_ + byte_count > kWaitingBytesMax) {
      stream.refusal = 503;
      nghttp2_submit_rst_stream(session, NGHTTP2_FLAG_NONE, id, NGHTTP2_REFUSED_STREAM);
    } else {
      stream.request.body.append(reinterpret_cast<const char*>(bytes), byte_count);
      self.waiting_bytes_ += byte_count;
    }
    return 0;
  }

  static int OnFrame(nghttp2_session*, const nghttp2_frame* frame, void* self) {
    const bool is_of_request = frame->hd.type == NGHTTP2_HEADERS || frame->hd.type == NGHTTP2_DATA;
    if (is_of_request && (frame->hd.flags & NGHTTP2_FLAG_END_STREAM) != 0) {
      Self(self).ended_.push_back(frame->hd.stream_id);
    }
    return 0;
  }

  static int OnClose(nghttp2_session*, int32_t id, uint32_t, void* dialogue) {
    Http2Dialogue& self = Self(dialogue);
    const auto found = self.streams_.find(id);
    if (found == self.streams_.end()) return 0;
    self.waiting_bytes_ -= found->second.request.body.size();
    self.streams_.erase(found);
    return 0;
  }

  static ssize_t GiveBody(nghttp2_session* session, int32_t id, uint8_t* to, size_t byte_count_max,
                          uint32_t* flags, nghttp2_data_source* source, void*) {
    Stream& stream = *static_cast<Stream*>(source->ptr);
    Response& response = stream.response;
    const size_t byte_count = std::min(byte_count_max, response.body.size() - stream.sent_bytes);
    response.body.copy(reinterpret_cast<char*>(to), byte_count, stream.sent_bytes);
    stream.sent_bytes += byte_count;
    if (stream.sent_bytes < response.body.size()) return static_cast<ssize_t>(byte_count);
    *flags |= NGHTTP2_DATA_FLAG_EOF;
    if (!response.trailers.empty()) {
      *flags |= NGHTTP2_DATA_FLAG_NO_END_STREAM;
      const std::vector<nghttp2_nv> trailers = NamesAndValues(response.trailers);
      nghttp2_submit_trailer(session, id, trailers.data(), trailers.size());
    }
    return static_cast<ssize_t>(byte_count);
  }

  // False: the client is gone.
  bool AnswerStream(int32_t id) {
    const auto found = streams_.find(id);
    if (found == streams_.end()) return true;  // The client has reset it.
    Stream& stream = found->second;
    waiting_bytes_ -= stream.request.body.size();
    Request request = std::exchange(stream.request, {});
    const bool head_only = request.method == "HEAD";
    bool is_sent = false;
    const auto send = [&](Response response, bool goes_on) {
      Headers headers = {{":status", std::to_string(response.status)},
                         {"content-type", response.content_type},
                         {"cache-control", "no-store"},
                         {"x-content-type-options", "nosniff"}};
      headers.insert(headers.end(), response.headers.begin(), response.headers.end());
      stream.response = std::move(response);
      const std::vector<nghttp2_nv> pairs = NamesAndValues(headers);
      const nghttp2_data_provider body = {.source = {.ptr = &stream}, .read_callback = GiveBody};
      nghttp2_submit_response(session_, id, pairs.data(), pairs.size(),
                              head_only ? nullptr : &body);
      if (!goes_on) {
        nghttp2_submit_goaway(session_, NGHTTP2_FLAG_NONE,
                              nghttp2_session_get_last_proc_stream_id(session_), NGHTTP2_NO_ERROR,
                              nullptr, 0);
      }
      is_sent = Flush();
    };
    if (stream.refusal != 0) {
      send(PlainAnswer(stream.refusal), true);
    } else {
      host_.Answer(std::move(request), send);
    }
    return is_sent;
  }

  // Writes what flow control lets through.
  bool Flush() {
    std::string bytes;
    while (true) {
      const uint8_t* frame = nullptr;
      const ssize_t byte_count = nghttp2_session_mem_send(session_, &frame);
      if (byte_count < 0) return false;
      if (byte_count == 0) return bytes.empty() || host_.Write(bytes);
      bytes.append(reinterpret_cast<const char*>(frame), byte_count);
    }
  }

  DialogueHost& host_;
  nghttp2_session* session_ = nullptr;
  std::map<int32_t, Stream> streams_;
  std::vector<int32_t> ended_;  // Streams whose request is whole and not answered.
  size_t waiting_bytes_ = 0;
};

}  // namespace

std::unique_ptr<Dialogue> NewHttp2Dialogue(DialogueHost& host) {
  return std::make_unique<Http2Dialogue>(host);
}

}  // namespace helios::protocol::http
