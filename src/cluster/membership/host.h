#pragma once

#include <functional>
#include <memory>

#include "common/base/status.h"
#include "common/rpc/channel.h"
#include "storage/node/node.h"

namespace helios::cluster {

// What the group asks of the server around it. The group decides when this server leads or follows.
// The host opens and closes the engine that clients use in each of these roles.
//
// Calls come one at a time, except for ServeGroup and Fail.
class Host {
 public:
  virtual ~Host() = default;

  using OpenStorage =
      std::function<Result<std::unique_ptr<storage::Node>>(const storage::NodeOptions& options)>;
  // Opens an engine on the storage node that `open_storage` makes, and lets clients log in.
  // After an error there is neither.
  virtual Status OpenEngine(const OpenStorage& open_storage) = 0;
  // New clients get `reason` until the next OpenEngine.
  virtual void Refuse(const Status& reason) = 0;
  // Ends all sessions with `reason`. Returns when there are none.
  virtual void EndSessions(const Status& reason) = 0;
  // Closes the engine and its storage node. Requires: there are no sessions.
  virtual void CloseEngine() = 0;

  // Another group of the cluster has connected to this server, which leads its own. Serves the
  // connection until it ends. Comes from any thread, and many at a time.
  virtual void ServeGroup(const rpc::Frame& first, rpc::Channel& channel) = 0;

  // After each OpenEngine. On a witness, once it takes part in the group.
  virtual void OnReady() = 0;
  // This server cannot go on. Returns at once. Comes from any thread.
  virtual void Fail(const Status& cause) = 0;
};

}  // namespace helios::cluster
