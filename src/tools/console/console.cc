#include "tools/console/console.h"

#include "common/sys/crypto.h"
#include "common/types/text.h"
#include "tools/console/internal/guard.h"
#include "tools/console/internal/page_queries.h"
#include "tools/console/internal/statement_work.h"
#include "tools/console/internal/transcript.h"
#include "tools/console/internal/visits.h"
#include "tools/console/internal/web_files.h"

namespace helios::protocol::console {
namespace {

constexpr std::string_view kRoot = "/console/";
constexpr std::string_view kApiRoot = "/console/api/";
constexpr int64_t kPageTimeoutUs = 10 * sys::kMicrosPerSecond;
// So long a request waits for the end of a statement, before it answers with what there is.
constexpr int64_t kFollowUs = sys::kMicrosPerSecond / 8;
constexpr int64_t kParameterCountMax = 200;
constexpr TranscriptWriter::Limits kPageLimits{.row_count_max = 2000, .value_bytes_max = 64 << 10};

http::Response JsonAnswer(std::string body, int status = 200) {
  return {.status = status, .content_type = "application/json", .body = std::move(body)};
}

http::Response ErrorAnswer(const Status& error) {
  const std::string_view state = SqlState(error.code());
  int status = 400;
  if (state.starts_with("28")) status = 401;
  if (error.Is(ErrorCode::kInsufficientPrivilege)) status = 403;
  if (error.Is(ErrorCode::kUndefinedObject)) status = 404;
  if (state.starts_with("53") || state.starts_with("57")) status = 503;
  return JsonAnswer(ErrorJson(error), status);
}

void SetCookie(const http::Request& request, std::string_view value, http::Response* response) {
  response->headers.emplace_back(
      "Set-Cookie",
      fmt::format("{}={}; Path={}; HttpOnly; Secure; SameSite=Strict{}", CookieName(request), value,
                  kRoot, value.empty() ? "; Max-Age=0" : ""));
}

http::Response LoginAnswer(const Visit& visit) {
  return JsonAnswer(fmt::format(R"({{"user":{},"database":{},"csrf_token":"{}"}})",
                                JsonString(visit.facts().identity.user),
                                JsonString(visit.facts().database), visit.csrf_token()));
}

struct BoundQuery {
  const PageQuery* query;
  gateway::Parameters parameters;
};

Result<std::vector<BoundQuery>> BindPage(std::string_view route, const http::Request& request,
                                         const Fields& fields) {
  HELIOS_TRY(ValidateUtf8(request.path));
  std::vector<BoundQuery> bound;
  for (const PageQuery& query : PageQueries()) {
    if (query.route != route) continue;
    bound.push_back({&query, {}});
    for (const std::string_view name : query.fields) {
      if (name.empty()) break;
      std::optional<std::string> text = request.path.substr(kApiRoot.size() + route.size());
      if (name != "id") {
        HELIOS_TRY(text, fields.Find(name));
      }
      bound.back().parameters.push_back({.text = std::move(text)});
    }
  }
  return bound;
}

// Each part is an event {"part": name}, followed by its result or its error.
Status RunPage(const std::vector<BoundQuery>& page, gateway::QueryRun& run,
               gateway::QueryTable& queries, Transcript& transcript) {
  for (const BoundQuery& bound : page) {
    transcript.Add(fmt::format(R"({{"part":"{}"}})", bound.query->part));
    TranscriptWriter writer(run, queries, transcript, kPageLimits);
    // By the comment, lists of statements tell the console's own from those of applications.
    const Status status = run.ExecuteInto(fmt::format("/* console */ {}", bound.query->sql),
                                          {&bound.parameters, 1}, writer);
    if (status.Is(ErrorCode::kQueryCanceled)) return status;
    if (!status.ok()) transcript.Add(ErrorJson(status));
  }
  return Status::Ok();
}

Status RequireSuperuser(gateway::QueryRun& run) {
  HELIOS_TRY(const gateway::ResultPtr found,
             run.Execute("/* console */ SELECT rolname FROM pg_roles "
                         "WHERE rolname = session_user AND rolsuper"));
  if (found->row_count() == 1) return Status::Ok();
  return Error(ErrorCode::kInsufficientPrivilege)
      .Message("only a superuser opens a session as another role");
}

}  // namespace

struct Console::Call {
  const http::Request& request;
  std::string_view route;
  Fields fields;
  VisitPtr visit;  // Null only for the route "login".

  Result<std::string> Database() const {
    HELIOS_TRY(const std::optional<std::string> named, fields.Find("database"));
    return named.value_or(visit == nullptr ? "helios" : visit->facts().database);
  }
};

Console::Console(gateway::Gateway& gateway, compute::Engine& engine, const sys::Clock& clock,
                 Options options)
    : gateway_(gateway),
      clock_(clock),
      options_(options),
      visits_(std::make_unique<Visits>(gateway, engine, clock)) {}

Console::~Console() = default;

void Console::AddRoutes(http::Router* router) {
  for (const char* path : {"/", "/console"}) {
    router->Add("GET", path, [](const http::Request&) {
      return http::Response{.status = 302, .headers = {{"Location", std::string(kRoot)}}};
    });
  }
  router->Add("GET", std::string(kRoot), [](const http::Request& request) {
    return ServeWebFile(std::string_view(request.path).substr(kRoot.size()));
  });
  const auto add = [&](std::string_view method, std::string_view route, Action action) {
    auto handler = [this, route, action](const http::Request& request) {
      return Serve(request, route, action);
    };
    router->Add(std::string(method), fmt::format("{}{}", kApiRoot, route),
                {.handler = handler, .is_for_clients = true, .serves_pages = true});
  };
  add("GET", "login", &Console::DescribeLogin);
  add("POST", "login", &Console::LogIn);
  add("POST", "logout", &Console::LogOut);
  add("POST", "editor/open", &Console::OpenEditor);
  add("POST", "editor/close", &Console::CloseEditor);
  add("POST", "sql/start", &Console::StartStatement);
  add("POST", "sql/follow", &Console::FollowStatement);
  add("POST", "sql/cancel", &Console::CancelStatement);
  for (const PageQuery& query : PageQueries()) add(query.method, query.route, &Console::ReadPage);
}

http::Response Console::Serve(const http::Request& request, std::string_view route, Action action) {
  if (const Status way = CheckWay(request, options_.trusts); !way.ok()) return ErrorAnswer(way);
  const Call call{request, route, Fields(request), visits_->Find(CookieOf(request))};
  if (route != "login") {
    if (call.visit == nullptr) {
      return ErrorAnswer(Error(ErrorCode::kInvalidAuthorization).Message("the login has ended"));
    }
    if (request.method == "POST" &&
        !sys::ConstantTimeEqual(request.Header("x-csrf-token"), call.visit->csrf_token())) {
      return ErrorAnswer(Error(ErrorCode::kInsufficientPrivilege)
                             .Message("the request lacks the token of this login")
                             .Hint("Load the page again."));
    }
  }
  Answer answer = (this->*action)(call);
  return answer.ok() ? std::move(answer).value() : ErrorAnswer(answer.status());
}

Console::Answer Console::DescribeLogin(const Call& call) {
  if (call.visit != nullptr) return LoginAnswer(*call.visit);
  return JsonAnswer(fmt::format(R"({{"user":null,"trusts":{}}})", options_.trusts));
}

Console::Answer Console::LogIn(const Call& call) {
  HELIOS_TRY(const std::string user, call.fields.Text("user"));
  HELIOS_TRY(const std::string password, call.fields.Text("password"));
  HELIOS_TRY(const std::string database, call.Database());
  HELIOS_TRY(gateway::Identity identity,
             gateway_.logins().ByPassword(call.request, user, password));
  // A rule may trust this client although the server as a whole does not.
  HELIOS_TRY(CheckWay(call.request, identity.proofs.Has(LoginMethod::kTrust)));
  const VisitPtr visit = visits_->Make(std::move(identity), database, options_.login_us);
  HELIOS_TRY(visit->PageSession(call.request, database));
  visits_->End(CookieOf(call.request));
  http::Response response = LoginAnswer(*visit);
  SetCookie(call.request, visits_->Add(visit), &response);
  return response;
}

Console::Answer Console::LogOut(const Call& call) {
  visits_->End(CookieOf(call.request));
  http::Response response = JsonAnswer("{}");
  SetCookie(call.request, "", &response);
  return response;
}

Status Console::RunFixed(const Call& call, gateway::Work work) {
  HELIOS_TRY(const std::string database, call.Database());
  HELIOS_TRY(const gateway::SessionPtr session, call.visit->PageSession(call.request, database));
  HELIOS_TRY(const gateway::QueryPtr query,
             session->Start(std::move(work), {.timeout_us = kPageTimeoutUs}));
  const bool has_ended = query->Wait(2 * kPageTimeoutUs);
  gateway_.queries().Forget(*query);
  if (!has_ended) return Error(ErrorCode::kQueryCanceled).Message("the page takes too long");
  return query->status();
}

Console::Answer Console::ReadPage(const Call& call) {
  HELIOS_TRY(std::vector<BoundQuery> page, BindPage(call.route, call.request, call.fields));
  const auto transcript = std::make_shared<Transcript>();
  auto work = [&queries = gateway_.queries(), &clock = clock_, page = std::move(page),
               transcript](gateway::QueryRun& run) {
    const int64_t start_us = clock.MonotonicMicros();
    Status status = RunPage(page, run, queries, *transcript);
    transcript->Add(fmt::format(R"({{"elapsed_us":{}}})", clock.MonotonicMicros() - start_us));
    return status;
  };
  HELIOS_TRY(RunFixed(call, std::move(work)));
  uint64_t first_event = 0;
  return JsonAnswer(fmt::format(R"({{"events":{}}})", transcript->ReadFrom(&first_event)));
}

// Planning a text may call its author's functions. In a session of the author, those get no rights
// of the reader. SET ROLE would not do, since a function can undo it.
Console::Answer Console::OpenEditor(const Call& call) {
  HELIOS_TRY(const std::string database, call.Database());
  HELIOS_TRY(const std::optional<std::string> role, call.fields.Find("role"));
  if (role.has_value()) HELIOS_TRY(RunFixed(call, RequireSuperuser));
  HELIOS_TRY(const int64_t number, call.visit->OpenEditor(call.request, database, role));
  return JsonAnswer(fmt::format(R"({{"editor":{}}})", number));
}

Console::Answer Console::CloseEditor(const Call& call) {
  HELIOS_TRY(const int64_t number, call.fields.Number("editor", INT64_MAX));
  call.visit->CloseEditor(number);
  return JsonAnswer("{}");
}

Console::Answer Console::StartStatement(const Call& call) {
  Order order;
  HELIOS_TRY(order.mode, call.fields.Text("mode"));
  HELIOS_TRY(order.text, call.fields.Text("text"));
  HELIOS_TRY(const int64_t count, call.fields.Number("parameters", kParameterCountMax));
  for (int64_t number = 1; number <= count; ++number) {
    HELIOS_TRY(std::optional<std::string> text, call.fields.Find(fmt::format("p{}", number)));
    order.parameters.push_back({.text = std::move(text)});
  }
  const auto transcript = std::make_shared<Transcript>();
  HELIOS_TRY(gateway::Work work, MakeWork(std::move(order), gateway_.queries(), transcript));
  HELIOS_TRY(const int64_t editor, call.fields.Number("editor", INT64_MAX));
  const Result<gateway::SessionPtr> session = call.visit->FindEditor(editor);
  if (!session.ok()) return JsonAnswer(ErrorJson(session.status()), 410);
  HELIOS_TRY(const gateway::QueryPtr query,
             (*session)->Start(std::move(work),
                               {.note = transcript, .text_bytes = call.request.body.size()}));
  return Report(*query, 0);
}

Result<gateway::QueryPtr> Console::FindStatement(const Call& call) {
  HELIOS_TRY(const std::string id, call.fields.Text("id"));
  HELIOS_TRY(const int64_t editor, call.fields.Number("editor", INT64_MAX));
  gateway::QueryPtr query = gateway_.queries().Find(id, call.visit->RoleOfEditor(editor));
  if (query != nullptr && query->note<Transcript>() != nullptr) return query;
  return Error(ErrorCode::kUndefinedObject).Message("the statement is not known any more");
}

Console::Answer Console::FollowStatement(const Call& call) {
  HELIOS_TRY(const gateway::QueryPtr query, FindStatement(call));
  HELIOS_TRY(const int64_t first_event, call.fields.Number("next", INT64_MAX));
  return Report(*query, first_event);
}

Console::Answer Console::CancelStatement(const Call& call) {
  HELIOS_TRY(const gateway::QueryPtr query, FindStatement(call));
  query->Cancel();
  return JsonAnswer("{}");
}

http::Response Console::Report(gateway::Query& query, uint64_t first_event) {
  Transcript& transcript = *query.note<Transcript>();
  const bool has_ended = query.Wait(kFollowUs);
  if (has_ended) {
    if (!query.status().ok()) transcript.Add(ErrorJson(query.status()));
    gateway_.queries().Forget(query);
  }
  const std::string events = transcript.ReadFrom(&first_event);
  return JsonAnswer(fmt::format(R"({{"id":"{}","has_ended":{},"next":{},"events":{}}})", query.id(),
                                has_ended, first_event, events));
}

}  // namespace helios::protocol::console
