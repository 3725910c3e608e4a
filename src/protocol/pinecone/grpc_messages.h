// The calls' requests and answers as gRPC has them: a frame of five bytes, then a message of
// messages.proto. Decoders take any bytes; they fail with 22023, or 0A000 for a packed message.
//
// Thread safety: all calls, from any thread.
#pragma once

#include <string>
#include <string_view>

#include "protocol/pinecone/calls.h"

namespace helios::protocol::pinecone::grpc {

Result<UpsertRequest> DecodeUpsert(std::string_view body);
Result<UpdateRequest> DecodeUpdate(std::string_view body);
Result<DeleteRequest> DecodeDelete(std::string_view body);
Result<FetchRequest> DecodeFetch(std::string_view body);
Result<ListRequest> DecodeFetchByMetadata(std::string_view body);
Result<ListRequest> DecodeList(std::string_view body);
Result<QueryRequest> DecodeQuery(std::string_view body);
// The filter.
Result<std::string> DecodeStats(std::string_view body);
Result<Namespace> DecodeNamespace(std::string_view body);
Result<ListNamespacesRequest> DecodeListNamespaces(std::string_view body);

std::string EncodeEmpty();
std::string EncodeCount(uint64_t count);
std::string EncodeFetched(const RecordPage& page);
std::string EncodeListed(const RecordPage& page);
std::string EncodeMatches(const RecordPage& page);
std::string EncodeStats(const IndexStats& stats);
std::string EncodeNamespace(const Namespace& space);
std::string EncodeNamespaces(const NamespacePage& page);

// The value of the trailer grpc-message.
std::string EncodeErrorText(std::string_view text);

}  // namespace helios::protocol::pinecone::grpc
