#pragma once

#include <string>
#include <string_view>

#include "dialect/pg/system_views/system_catalog.h"

namespace helios::compute {

Status FillPgTsConfig(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgTsConfigMap(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgTsDict(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgTsParser(SessionCatalog& catalog, SystemRowBuilder& rows);
Status FillPgTsTemplate(SessionCatalog& catalog, SystemRowBuilder& rows);

// What obj_description() says of an object in one of these tables; empty: nothing.
std::string TextSearchComment(std::string_view catalog_name, Oid oid);

}  // namespace helios::compute
