#pragma once

#include "cluster/placement/map.h"
#include "cluster/placement/messages.h"
#include "cluster/placement/survey.h"

namespace helios::placement {

// The cluster as operators see it. Leaves `pending` empty.
Overview MakeOverview(const Map& map, const Survey& survey);

}  // namespace helios::placement
