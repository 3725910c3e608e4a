#include <algorithm>
#include <string>

#include "tools/console/internal/web_files.h"

namespace helios::protocol::console {
namespace {

// Only the server's own scripts run, and they reach no other host. No page may frame the console.
constexpr const char* kContentPolicy =
    "default-src 'self'; object-src 'none'; base-uri 'none'; form-action 'none'; "
    "frame-ancestors 'none'";

const char* ContentTypeOf(std::string_view name) {
  if (name.ends_with(".html")) return "text/html; charset=utf-8";
  if (name.ends_with(".js")) return "text/javascript; charset=utf-8";
  if (name.ends_with(".css")) return "text/css; charset=utf-8";
  if (name.ends_with(".svg")) return "image/svg+xml";
  return "text/plain; charset=utf-8";
}

}  // namespace

http::Response ServeWebFile(std::string_view name) {
  const std::span<const WebFile> files = WebFiles();
  const auto file = std::ranges::find(files, name.empty() ? "index.html" : name, &WebFile::name);
  if (file == files.end()) return http::PlainAnswer(404);
  return {.content_type = ContentTypeOf(file->name),
          .body = std::string(file->bytes),
          .headers = {{"Content-Security-Policy", kContentPolicy}}};
}

}  // namespace helios::protocol::console
