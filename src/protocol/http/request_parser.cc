#include "protocol/http/internal/request_parser.h"

#include <algorithm>
#include <boost/asio/buffer.hpp>
#include <boost/beast/http/parser.hpp>
#include <boost/beast/http/string_body.hpp>
#include <optional>

#include "common/base/check.h"

namespace helios::protocol::http {
namespace {

namespace beast_http = boost::beast::http;
using Parser = beast_http::request_parser<beast_http::string_body>;

int StatusOf(const boost::system::error_code& error) {
  if (error == beast_http::error::header_limit || error == beast_http::error::buffer_overflow) {
    return 431;
  }
  if (error == beast_http::error::body_limit) return 413;
  return 400;
}

std::string Lower(boost::beast::string_view text) {
  std::string lower(text.data(), text.size());
  std::transform(lower.begin(), lower.end(), lower.begin(),
                 [](unsigned char c) { return static_cast<char>(std::tolower(c)); });
  return lower;
}

// "/metrics" of "http://db:8080/metrics", as clients write it that take the server for a proxy.
std::string WithoutOrigin(std::string_view target) {
  for (const std::string_view scheme : {"http://", "https://"}) {
    const boost::beast::string_view begin(target.data(), std::min(target.size(), scheme.size()));
    if (Lower(begin) != scheme) continue;
    const size_t path = target.find_first_of("/?", scheme.size());
    if (path == target.npos) return "/";
    return (target[path] == '?' ? "/" : "") + std::string(target.substr(path));
  }
  return std::string(target);
}

}  // namespace

struct RequestParser::Impl {
  std::optional<Parser> parser;
  std::string pending;  // Not yet parsed.
  std::optional<Request> head;
  bool continue_was_sent = false;
};

RequestParser::RequestParser(size_t header_bytes_max, BodyBound body_bytes_max)
    : header_bytes_max_(header_bytes_max),
      body_bytes_max_(std::move(body_bytes_max)),
      impl_(std::make_unique<Impl>()) {}

RequestParser::~RequestParser() = default;

RequestParser::Outcome RequestParser::Feed(std::string_view bytes) {
  impl_->pending.append(bytes);
  return Advance();
}

RequestParser::Outcome RequestParser::Next() {
  impl_->parser.reset();
  impl_->head.reset();
  impl_->continue_was_sent = false;
  return Advance();
}

RequestParser::Outcome RequestParser::Advance() {
  if (impl_->pending.empty() && !impl_->parser.has_value()) return Outcome::kNeedsMore;
  if (!impl_->parser.has_value()) {
    impl_->parser.emplace();
    impl_->parser->header_limit(static_cast<uint32_t>(header_bytes_max_));
    impl_->parser->body_limit(UINT64_MAX);  // Beast stops behind the head, which tells the bound.
  }
  Parser& parser = *impl_->parser;
  while (!parser.is_done() && !impl_->pending.empty()) {
    boost::system::error_code error;
    const size_t used = parser.put(boost::asio::buffer(impl_->pending), error);
    impl_->pending.erase(0, used);
    if (error == beast_http::error::need_more) {
      // Beast wants the header in one piece: more than the limit will never become one.
      if (!parser.is_header_done() && impl_->pending.size() > header_bytes_max_) {
        failure_status_ = 431;
        return Outcome::kFailed;
      }
      if (used == 0) return Outcome::kNeedsMore;
      continue;
    }
    if (error) {
      failure_status_ = StatusOf(error);
      return Outcome::kFailed;
    }
    if (parser.is_header_done() && !impl_->head.has_value() && !TakeHead()) {
      failure_status_ = 413;
      return Outcome::kFailed;
    }
  }
  if (!parser.is_done()) return Outcome::kNeedsMore;
  // RFC 9112, 3.2: from HTTP/1.1 on a request names its host, once.
  const size_t host_count = parser.get().count(beast_http::field::host);
  if (host_count > 1 || (host_count == 0 && parser.get().version() >= 11)) {
    failure_status_ = 400;
    return Outcome::kFailed;
  }
  return Outcome::kDone;
}

bool RequestParser::TakeHead() {
  Parser& parser = *impl_->parser;
  const auto& message = parser.get();
  Request& head = impl_->head.emplace();
  head.method = std::string(message.method_string());
  SetTarget(WithoutOrigin({message.target().data(), message.target().size()}), &head);
  for (const auto& field : message) {
    head.headers.emplace_back(Lower(field.name_string()), std::string(field.value()));
  }
  const size_t bound = body_bytes_max_(head);
  parser.body_limit(bound);
  return parser.content_length().value_or(0) <= bound;
}

Request RequestParser::TakeRequest() {
  HELIOS_CHECK(impl_->head.has_value());
  Request request = std::move(*impl_->head);
  request.body = std::move(impl_->parser->get().body());
  return request;
}

bool RequestParser::keep_alive() const { return impl_->parser->keep_alive(); }

bool RequestParser::has_partial() const {
  return !impl_->pending.empty() || (impl_->parser.has_value() && !impl_->parser->is_done());
}

bool RequestParser::TakeExpectContinue() {
  if (!impl_->parser.has_value() || impl_->continue_was_sent || !impl_->parser->is_header_done() ||
      impl_->parser->is_done()) {
    return false;
  }
  const auto& message = impl_->parser->get();
  if (Lower(message[beast_http::field::expect]) != "100-continue") return false;
  impl_->continue_was_sent = true;
  return true;
}

}  // namespace helios::protocol::http
