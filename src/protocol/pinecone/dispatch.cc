#include "protocol/pinecone/dispatch.h"

#include <utility>

#include "protocol/pinecone/control.h"
#include "protocol/pinecone/documents.h"
#include "protocol/pinecone/errors.h"
#include "protocol/pinecone/grpc_messages.h"
#include "protocol/pinecone/hosts.h"
#include "protocol/pinecone/rest_messages.h"

namespace helios::protocol::pinecone {
namespace {

template <typename Request, typename Call, typename Encode>
Result<std::string> Answer(const Target& target, Result<Request> request, Call call,
                           Encode encode) {
  if (!request.ok()) return std::move(request).status();
  HELIOS_TRY(const auto answer, call(target, std::move(*request)));
  return encode(answer);
}

// API versions are dates. Older ones call the default namespace "".
auto StatsFor(const http::Request& request) {
  const bool is_old = request.Header("x-pinecone-api-version") < "2025-04";
  return [is_old](const Target& target, std::string_view filter) {
    Result<IndexStats> stats = DescribeIndexStats(target, filter);
    if (is_old && stats.ok() && !stats->namespaces.empty() &&
        stats->namespaces[0].name == "__default__") {
      stats->namespaces[0].name.clear();
    }
    return stats;
  };
}

Status NoSuchCall(const http::Request& request) {
  return Error(ErrorCode::kUndefinedObject)
      .Message("there is no call {} {}", request.method, request.path);
}

// A namespace's name may hold slashes.
Result<std::string> CallNamespace(const Target& target, const http::Request& request,
                                  std::string_view rest) {
  if (request.method == "GET") {
    return Answer(target, Result(rest), DescribeNamespace, rest::EncodeNamespace);
  }
  if (request.method == "DELETE") {
    HELIOS_TRY(DeleteNamespace(target, rest));
    return std::string("{}");
  }
  constexpr std::string_view kDocuments = "/documents/";
  const size_t at = rest.rfind(kDocuments);
  if (request.method != "POST" || at == std::string_view::npos) return NoSuchCall(request);
  return CallDocuments(target, std::string(rest.substr(0, at)), rest.substr(at + kDocuments.size()),
                       request.body);
}

Result<std::string> CallRestPost(const Target& target, const http::Request& request,
                                 std::string_view path) {
  const std::string_view body = request.body;
  if (path == "/query") return Answer(target, rest::DecodeQuery(body), Query, rest::EncodeMatches);
  if (path == "/vectors/upsert") {
    return Answer(target, rest::DecodeUpsert(body), Upsert,
                  [](uint64_t count) { return fmt::format(R"({{"upsertedCount":{}}})", count); });
  }
  if (path == "/vectors/update") {
    HELIOS_TRY(UpdateRequest update, rest::DecodeUpdate(body));
    const bool is_by_filter = update.change.id.empty();
    HELIOS_TRY(const uint64_t count, Update(target, std::move(update)));
    return is_by_filter ? fmt::format(R"({{"matchedRecords":{}}})", count) : "{}";
  }
  if (path == "/vectors/delete") {
    return Answer(target, rest::DecodeDelete(body), Delete, [](uint64_t) { return "{}"; });
  }
  if (path == "/vectors/fetch_by_metadata") {
    return Answer(target, rest::DecodeFetchByMetadata(body), List, rest::EncodeFetched);
  }
  if (path == "/namespaces") {
    return Answer(target, rest::DecodeNamespace(body), CreateNamespace, rest::EncodeNamespace);
  }
  return NoSuchCall(request);
}

Result<http::Response> CallIndexes(Database& database, const http::Request& request,
                                   const JsonObject& body) {
  if (request.method == "POST") {
    HELIOS_TRY(const Index index, CreateIndex(database, body));
    return JsonResponse(201, index.Describe(HostOfIndex(request, index.name())));
  }
  if (request.method != "GET") return NoSuchCall(request);
  HELIOS_TRY(const std::vector<Index> indexes, ListIndexes(database));
  std::string json = "{\"indexes\":[";
  for (const Index& index : indexes) {
    AppendComma(&json);
    json += index.Describe(HostOfIndex(request, index.name()));
  }
  return JsonResponse(200, json + "]}");
}

}  // namespace

http::Response JsonResponse(int status, std::string body) {
  return {.status = status, .content_type = "application/json", .body = std::move(body)};
}

Result<http::Response> CallControl(Database& database, const http::Request& request) {
  HELIOS_TRY(const JsonObject body, JsonObject::Parse(request.body));
  constexpr std::string_view kStart = "/indexes/";
  if (request.path.size() <= kStart.size()) return CallIndexes(database, request, body);
  const std::string name = request.path.substr(kStart.size());
  if (request.method == "POST" && name == "create-for-model") {
    return Unsupported("indexes that embed text");
  }
  if (name.find("/backup") != std::string::npos) return Unsupported("Pinecone's backups");
  if (!CheckIndexName(name).ok()) return IndexNotFound(name);
  if (request.method == "DELETE") {
    HELIOS_TRY(DeleteIndex(database, name));
    return http::Response{.status = 202};
  }
  if (request.method != "GET" && request.method != "PATCH") return NoSuchCall(request);
  HELIOS_TRY(const Index index, request.method == "GET" ? database.ReadIndex(name)
                                                        : ConfigureIndex(database, name, body));
  return JsonResponse(200, index.Describe(HostOfIndex(request, name)));
}

Result<std::string> CallRest(const Target& target, const http::Request& request,
                             std::string_view path) {
  constexpr std::string_view kNamespace = "/namespaces/";
  if (path.starts_with(kNamespace)) {
    return CallNamespace(target, request, path.substr(kNamespace.size()));
  }
  if (path == "/describe_index_stats") {
    return Answer(target, rest::DecodeStats(request.body), StatsFor(request), rest::EncodeStats);
  }
  if (path.starts_with("/records/")) return Unsupported("records whose text the server embeds");
  if (path.starts_with("/bulk/")) return Unsupported("Pinecone's imports");
  if (path.starts_with("/namespace-aliases")) return Unsupported("aliases of namespaces");
  if (request.method == "POST") return CallRestPost(target, request, path);
  if (request.method != "GET") return NoSuchCall(request);
  if (path == "/vectors/fetch") {
    return Answer(target, Result(rest::DecodeFetch(request)), Fetch, rest::EncodeFetched);
  }
  if (path == "/vectors/list") {
    return Answer(target, rest::DecodeList(request), List, rest::EncodeListed);
  }
  if (path == "/namespaces") {
    return Answer(target, rest::DecodeListNamespaces(request), ListNamespaces,
                  rest::EncodeNamespaces);
  }
  return NoSuchCall(request);
}

Result<std::string> CallGrpc(const Target& target, const http::Request& request,
                             std::string_view path) {
  if (path.starts_with("/NamespaceAliasService/")) return Unsupported("aliases of namespaces");
  const std::string_view method = path.substr(path.rfind('/') + 1);
  const std::string_view body = request.body;
  if (method == "Query") return Answer(target, grpc::DecodeQuery(body), Query, grpc::EncodeMatches);
  if (method == "Fetch") return Answer(target, grpc::DecodeFetch(body), Fetch, grpc::EncodeFetched);
  if (method == "List") return Answer(target, grpc::DecodeList(body), List, grpc::EncodeListed);
  if (method == "Upsert") {
    return Answer(target, grpc::DecodeUpsert(body), Upsert, grpc::EncodeCount);
  }
  if (method == "Update") {
    HELIOS_TRY(UpdateRequest update, grpc::DecodeUpdate(body));
    const bool is_by_filter = update.change.id.empty();
    HELIOS_TRY(const uint64_t count, Update(target, std::move(update)));
    return is_by_filter ? grpc::EncodeCount(count) : grpc::EncodeEmpty();
  }
  if (method == "Delete") {
    return Answer(target, grpc::DecodeDelete(body), Delete,
                  [](uint64_t) { return grpc::EncodeEmpty(); });
  }
  if (method == "FetchByMetadata") {
    return Answer(target, grpc::DecodeFetchByMetadata(body), List, grpc::EncodeFetched);
  }
  if (method == "DescribeIndexStats") {
    return Answer(target, grpc::DecodeStats(body), StatsFor(request), grpc::EncodeStats);
  }
  if (method == "ListNamespaces") {
    return Answer(target, grpc::DecodeListNamespaces(body), ListNamespaces, grpc::EncodeNamespaces);
  }
  if (method == "CreateNamespace") {
    return Answer(target, grpc::DecodeNamespace(body), CreateNamespace, grpc::EncodeNamespace);
  }
  if (method != "DescribeNamespace" && method != "DeleteNamespace") {
    return Unsupported(fmt::format("the gRPC method {}", path));
  }
  HELIOS_TRY(const Namespace space, grpc::DecodeNamespace(body));
  if (method == "DescribeNamespace") {
    return Answer(target, Result(space.name), DescribeNamespace, grpc::EncodeNamespace);
  }
  HELIOS_TRY(DeleteNamespace(target, space.name));
  return grpc::EncodeEmpty();
}

}  // namespace helios::protocol::pinecone
