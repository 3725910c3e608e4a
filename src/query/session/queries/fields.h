// The columns of a result as clients are told of them.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "common/catalog/snapshot.h"
#include "query/session/session.h"
#include "query/sql/plan/plan.h"

namespace helios::compute {

FieldDescription MakeField(std::string name, SqlType type, const TypeLookup* lookup);
std::vector<FieldDescription> FieldsOf(const sql::plan::Plan& plan, const TypeLookup* lookup);

// None: the field is no plain column, or its table has gone.
std::optional<FieldOrigin> OriginOf(const catalog::Snapshot& snapshot,
                                    const FieldDescription& field);

}  // namespace helios::compute
