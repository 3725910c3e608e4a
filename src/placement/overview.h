#pragma once

#include "placement/map.h"
#include "placement/messages.h"
#include "placement/survey.h"

namespace helios::placement {

// The cluster as operators see it. Leaves `pending` empty.
Overview MakeOverview(const Map& map, const Survey& survey);

}  // namespace helios::placement
