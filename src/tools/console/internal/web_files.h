// The files of the folder web, which are compiled into the program. Thread safety: any thread.
#pragma once

#include <span>
#include <string_view>

#include "protocol/http/router.h"

namespace helios::protocol::console {

struct WebFile {
  std::string_view name;  // Below web: "pages/sql.js".
  std::string_view bytes;
};
std::span<const WebFile> WebFiles();

// The file with this name, or 404. The empty name is the front page.
http::Response ServeWebFile(std::string_view name);

}  // namespace helios::protocol::console
