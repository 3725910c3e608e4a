#include "query/session/large_objects/descriptors.h"

#include <algorithm>

namespace helios::compute {

namespace {

// Neither SQL nor a protocol can name a portal with a zero byte.
std::string NameOf(int32_t number) {
  return std::string("\0large object ", 14) + std::to_string(number);
}

}  // namespace

Status OpenLargeObject::Next(Chunk* out) {
  out->SetRowCount(0);
  return Status::Ok();
}

int32_t AddDescriptor(Portals& portals, std::unique_ptr<OpenLargeObject> object,
                      hidb::CommandId command) {
  int32_t number = 0;
  while (portals.Find(NameOf(number)) != nullptr) ++number;
  Portal portal;
  portal.name = NameOf(number);
  portal.rows = std::move(object);
  portal.started = true;
  portal.finished = true;
  portal.created_command = std::max<hidb::CommandId>(command, 1);
  portals.Put(std::move(portal));
  return number;
}

Result<OpenLargeObject*> FindDescriptor(Portals& portals, int32_t number) {
  const Portal* portal = portals.Find(NameOf(number));
  auto* object = portal == nullptr ? nullptr : dynamic_cast<OpenLargeObject*>(portal->rows.get());
  if (object != nullptr) return object;
  return Error(ErrorCode::kUndefinedObject).Message("invalid large-object descriptor: {}", number);
}

void CloseDescriptor(Portals& portals, int32_t number) {
  HELIOS_CHECK(portals.Close(NameOf(number)));
}

void CloseDescriptorsOf(Portals& portals, Oid oid) {
  std::vector<std::string> names;
  for (const auto& [name, open] : portals.named()) {
    const auto* object = dynamic_cast<const OpenLargeObject*>(open->portal().rows.get());
    if (object != nullptr && object->oid == oid) names.push_back(name);
  }
  for (const std::string& name : names) portals.Close(name);
}

}  // namespace helios::compute
