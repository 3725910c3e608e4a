#include <cstdint>

#include "tools/console/internal/guard.h"

// The same bytes as cookie, host, origin and form.
extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  namespace console = helios::protocol::console;
  helios::protocol::http::Request request;
  request.method = "POST";
  request.body.assign(reinterpret_cast<const char*>(data), size);
  request.client.host = "127.0.0.1";
  for (const char* name : {"cookie", "host", "origin"}) {
    request.headers.emplace_back(name, request.body);
  }
  (void)console::CookieOf(request);
  (void)console::CheckWay(request, true).ok();
  (void)console::Fields(request).Number("n", 100).ok();
  return 0;
}
