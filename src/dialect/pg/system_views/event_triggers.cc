#include "common/catalog/event_trigger.h"
#include "dialect/pg/system_views/system_catalog.h"

namespace helios::compute {

Status FillPgEventTrigger(SessionCatalog& catalog, SystemRowBuilder& rows) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  for (const catalog::EventTrigger* trigger : catalog::EventTriggers(*snapshot)) {
    rows.Set("oid", trigger->oid);
    rows.Set("evtname", trigger->name);
    rows.Set("evtevent", trigger->event);
    rows.Set("evtowner", trigger->owner);
    rows.Set("evtfoid", trigger->function);
    rows.Set("evtenabled", trigger->enabled);
    rows.SetOrNull("evttags", trigger->tags);
    rows.End();
  }
  return Status::Ok();
}

}  // namespace helios::compute
