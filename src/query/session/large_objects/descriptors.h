// Large objects that a session has open: lo_open to lo_close.
#pragma once

#include "query/session/large_objects/large_objects.h"
#include "query/session/queries/portals.h"

namespace helios::compute {

// One of them. It is kept as a portal without rows, because it ends when portals do: with its
// transaction, and with the savepoint that it was opened under.
class OpenLargeObject : public RowSource {
 public:
  OpenLargeObject(Oid oid_in, bool is_writable_in, LargeObjectView view_in)
      : oid(oid_in), is_writable(is_writable_in), view(std::move(view_in)) {}
  Status Next(Chunk* out) override;

  const Oid oid;
  const bool is_writable;
  const LargeObjectView view;  // Of one that is only read: it goes on seeing what was there.
  int64_t position = 0;
};

// Gives it the lowest number that is free. `command`: the one that opens it.
int32_t AddDescriptor(Portals& portals, std::unique_ptr<OpenLargeObject> object,
                      hidb::CommandId command);
// 42704 when nothing is open under the number.
Result<OpenLargeObject*> FindDescriptor(Portals& portals, int32_t number);
// Requires: it is open.
void CloseDescriptor(Portals& portals, int32_t number);
// All that are open on the object.
void CloseDescriptorsOf(Portals& portals, Oid oid);

}  // namespace helios::compute
