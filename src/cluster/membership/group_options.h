#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "common/base/status.h"

namespace helios::kv {
class Encryption;
}  // namespace helios::kv

namespace helios::rpc {
class Routes;
}  // namespace helios::rpc

namespace helios::cluster {

// What the configuration says about the group (docs/operate/high-availability.md).
struct GroupOptions {
  std::string directory;  // Of the data.
  // Addresses of all members. Empty: the directory names them, or `join` leads to them.
  std::vector<std::string> members;
  std::string witness;           // Address; empty: none.
  std::string self;              // This server's address. Empty: the one that it can listen on.
  std::optional<uint16_t> port;  // Of that address.
  std::string secret_file;       // Empty: no encryption, for a group on one machine only.
  std::string join;  // Addresses, with commas, of members of a group that this server shall join.
  std::string replace;      // Address of the member that it replaces there; empty: none.
  bool has_catalog = true;  // False in a data group.
  uint64_t log_bytes = uint64_t{1} << 30;      // Kept for members that are away.
  size_t storage_bytes = 0;                    // Memory for caches and write buffers.
  std::shared_ptr<kv::Encryption> encryption;  // Of this server's files. Null: they are plain.

  rpc::Routes* other_services = nullptr;  // They share its port, and outlive the member.

  // --- of a member on a machine, whose addresses end in the route
  rpc::Routes* routes = nullptr;  // Of the machine's port; they outlive the member.
  std::string route;              // The name of the group.
  // Gets the size of each part of a copy of the data, and may wait. An error ends the copying.
  std::function<Status(size_t byte_count)> pace;
};

}  // namespace helios::cluster
