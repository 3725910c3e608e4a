#include "dialect/pg/system_views/progress.h"

#include <set>
#include <vector>

#include "query/exec/progress.h"
#include "query/session/access/predefined_roles.h"
#include "query/session/access/privileges.h"
#include "query/session/compute_nodes/all_servers.h"

namespace helios::compute {

Status FillProgress(SessionCatalog& catalog, SystemRowBuilder& rows) {
  const std::shared_ptr<const catalog::Snapshot> snapshot = catalog.Current();
  const std::set<Oid> own = EffectiveRoles(*snapshot, catalog.role());
  const bool sees_all = HasPredefinedRole(*snapshot, catalog.role(), kPgReadAllStats);
  HELIOS_TRY(const std::vector<ProgressRow> plans, ListProgress(catalog.state().core()));
  for (const ProgressRow& plan : plans) {
    if (!sees_all && !own.contains(plan.role)) continue;
    size_t number = 0;
    for (const exec::Progress::Step& step : plan.steps) {
      rows.Set("pid", plan.process_id);
      rows.Set("step", ++number);
      if (step.parent.has_value()) rows.Set("parent_step", *step.parent + 1);
      rows.Set("name", step.name);
      rows.SetOrNull("detail", step.detail);
      rows.Set("estimated_rows", step.estimated_rows);
      if (step.row_count.has_value()) rows.Set("rows", *step.row_count);
      if (step.share_done.has_value()) rows.Set("share_done", *step.share_done);
      rows.End();
    }
  }
  return Status::Ok();
}

}  // namespace helios::compute
