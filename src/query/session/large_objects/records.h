// The rows of which large objects are made (docs/formats/large-objects.md).
#pragma once

#include <memory>
#include <string>

#include "query/session/large_objects/large_objects.h"
#include "storage_api/layout.h"

namespace helios::compute {

std::string ObjectKey(Oid oid);
std::string PageKey(Oid oid, int32_t page);
// All pages of an object from this one on.
hidb::KeyRange PagesFrom(Oid oid, int32_t first);

// `writer`: the transaction, as rows name it.
std::string EncodeLargeObject(const LargeObject& object, uint32_t writer);
std::string EncodePage(Oid oid, int32_t page, std::string data, uint32_t writer);
// Row `row` of a chunk with all columns of LargeObjectLayouts::objects.
Result<LargeObject> DecodeLargeObject(const Chunk& rows, size_t row);

}  // namespace helios::compute
