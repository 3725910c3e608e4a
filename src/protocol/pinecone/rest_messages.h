// The calls' requests and answers as REST has them. Decoders take any request, and fail with 22023.
//
// Thread safety: all calls, from any thread.
#pragma once

#include <string>
#include <string_view>

#include "protocol/http/router.h"
#include "protocol/pinecone/calls.h"

namespace helios::protocol::pinecone::rest {

Result<UpsertRequest> DecodeUpsert(std::string_view body);
Result<UpdateRequest> DecodeUpdate(std::string_view body);
Result<DeleteRequest> DecodeDelete(std::string_view body);
Result<ListRequest> DecodeFetchByMetadata(std::string_view body);
Result<QueryRequest> DecodeQuery(std::string_view body);
// The filter.
Result<std::string> DecodeStats(std::string_view body);
Result<Namespace> DecodeNamespace(std::string_view body);
// These come in the query of the URL.
FetchRequest DecodeFetch(const http::Request& request);
Result<ListRequest> DecodeList(const http::Request& request);
Result<ListNamespacesRequest> DecodeListNamespaces(const http::Request& request);

std::string EncodeFetched(const RecordPage& page);
std::string EncodeListed(const RecordPage& page);
std::string EncodeMatches(const RecordPage& page);
std::string EncodeStats(const IndexStats& stats);
std::string EncodeNamespace(const Namespace& space);
std::string EncodeNamespaces(const NamespacePage& page);

// --- shared with the calls about documents

// From {"indices": [...], "values": [...]} within a parsed text, or from nothing.
Result<Embedding> ReadSparse(std::string_view value, std::string_view what);
void AppendSparse(const Embedding& sparse, std::string* out);
// The last members of a page and its closing brace. `units`: what the member of "usage" is called.
void AppendPageEnd(const RecordPage& page, std::string_view units, std::string* out);

}  // namespace helios::protocol::pinecone::rest
