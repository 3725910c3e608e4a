#include <cstdint>

#include "protocol/http/internal/dialogue.h"

namespace helios::protocol::http {
namespace {

class EchoingHost final : public DialogueHost {
 public:
  size_t header_bytes_max() const override { return 1024; }
  size_t BodyBytesMax(const Request&) const override { return 256; }
  void Answer(Request request, const Send& send) override {
    send({.body = request.body + request.Parameter("a").value_or(""), .trailers = request.headers},
         !request.path.empty());
  }
  bool Write(std::string_view) override { return true; }
};

}  // namespace
}  // namespace helios::protocol::http

// Any frames behind the preface and empty settings.
extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  using namespace std::string_view_literals;
  helios::protocol::http::EchoingHost host;
  const auto dialogue = helios::protocol::http::NewHttp2Dialogue(host);
  dialogue->Feed("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\0\0\0\4\0\0\0\0\0"sv);
  if (dialogue->Feed({reinterpret_cast<const char*>(data), size})) dialogue->End();
  return 0;
}
