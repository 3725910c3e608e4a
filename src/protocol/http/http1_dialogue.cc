#include <fmt/core.h>

#include "protocol/http/internal/dialogue.h"
#include "protocol/http/internal/request_parser.h"

namespace helios::protocol::http {
namespace {

// A shorter body goes in one write with its head: some clients wait 40 ms between two.
constexpr size_t kJoinedBodyBytesMax = 256 * 1024;

// Texts of errors may stand in headers, and must not end their line.
std::string OnOneLine(std::string text) {
  for (char& c : text) {
    if (static_cast<unsigned char>(c) < ' ') c = ' ';
  }
  return text;
}

class Http1Dialogue final : public Dialogue {
 public:
  explicit Http1Dialogue(DialogueHost& host)
      : host_(host), parser_(host.header_bytes_max(), [&host](const Request& head) {
          return host.BodyBytesMax(head);
        }) {}

  bool Feed(std::string_view bytes) override {
    auto outcome = parser_.Feed(bytes);
    while (outcome == RequestParser::Outcome::kDone) {
      if (!AnswerOne()) return false;
      outcome = parser_.Next();
    }
    if (outcome == RequestParser::Outcome::kFailed) {
      Respond(PlainAnswer(parser_.failure_status()), false, false);
      is_refused_ = true;
      return false;
    }
    return !parser_.TakeExpectContinue() || host_.Write("HTTP/1.1 100 Continue\r\n\r\n");
  }

  bool has_partial() const override { return !is_refused_ && parser_.has_partial(); }

  void End() override {
    if (has_partial()) Respond(PlainAnswer(408), false, false);
  }

 private:
  bool AnswerOne() {
    bool keeps_alive = parser_.keep_alive();
    Request request = parser_.TakeRequest();
    const bool head_only = request.method == "HEAD";
    host_.Answer(std::move(request), [&](const Response& response, bool goes_on) {
      keeps_alive = keeps_alive && goes_on;
      if (!Respond(response, keeps_alive, head_only)) keeps_alive = false;
    });
    return keeps_alive;
  }

  bool Respond(const Response& response, bool keeps_alive, bool head_only) {
    std::string text = fmt::format(
        "HTTP/1.1 {} {}\r\nContent-Type: {}\r\nContent-Length: {}\r\nConnection: {}\r\n"
        "Cache-Control: no-store\r\nX-Content-Type-Options: nosniff\r\n",
        response.status, ReasonPhrase(response.status), response.content_type, response.body.size(),
        keeps_alive ? "keep-alive" : "close");
    for (const auto& [name, value] : response.headers) {
      text += fmt::format("{}: {}\r\n", name, OnOneLine(value));
    }
    text += "\r\n";
    if (head_only) return host_.Write(text);
    if (response.body.size() <= kJoinedBodyBytesMax) return host_.Write(text + response.body);
    return host_.Write(text) && host_.Write(response.body);
  }

  DialogueHost& host_;
  RequestParser parser_;
  bool is_refused_ = false;
};

}  // namespace

std::unique_ptr<Dialogue> NewHttp1Dialogue(DialogueHost& host) {
  return std::make_unique<Http1Dialogue>(host);
}

}  // namespace helios::protocol::http
