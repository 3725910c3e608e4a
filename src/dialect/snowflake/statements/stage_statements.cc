#include "dialect/snowflake/statements/stage_statements.h"

#include <algorithm>

#include "common/base/ascii.h"
#include "common/types/datetime/epoch.h"
#include "common/types/datetime/io.h"
#include "dialect/snowflake/statements/context.h"
#include "dialect/snowflake/statements/locations.h"

namespace helios::protocol::snowflake {
namespace {

using ObjectKind = StageObject::Kind;

std::string IsoTextOf(int64_t unix_us) {
  std::string text;
  FormatTimestamp(unix_us - kSqlEpochUnixMicros, DateStyle::kIso, DateOrder::kYmd, &text);
  return text;
}

// "Sat, 31 May 2025 08:50:51 GMT"
std::string HttpDateOf(int64_t unix_us) {
  constexpr std::string_view kDays = "ThuFriSatSunMonTueWed";
  constexpr std::string_view kMonths = "JanFebMarAprMayJunJulAugSepOctNovDec";
  const std::string iso = IsoTextOf(unix_us);
  const size_t day = static_cast<uint64_t>(unix_us) / (86'400 * sys::kMicrosPerSecond) % 7;
  const size_t month = (iso[5] - '0') * 10 + (iso[6] - '0') - 1;
  return fmt::format("{}, {} {} {} {} GMT", kDays.substr(day * 3, 3), iso.substr(8, 2),
                     kMonths.substr(month * 3, 3), iso.substr(0, 4), iso.substr(11, 8));
}

Status CheckSchemaOf(const Scope& scope, const StageObject& object) {
  if (object.database != scope.run.database()) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("creating an object in another database is not supported")
        .Hint("USE DATABASE first.");
  }
  HELIOS_TRY(const std::string may_use,
             scope.Ask("SELECT pg_catalog.has_schema_privilege($1, 'USAGE')", {object.schema}));
  if (may_use == "true") return Status::Ok();
  return Error(ErrorCode::kInsufficientPrivilege)
      .Message("permission denied for schema {}", object.schema);
}

Status ReadDefinition(const Scope& scope, Options options, StageObject* object) {
  const bool is_stage = object->kind == ObjectKind::kStage;
  if (auto comment = options.extract("COMMENT"); !comment.empty() && !comment.mapped().empty()) {
    object->comment = comment.mapped().front();
  }
  if (!is_stage) {
    object->format = std::move(options);
    return MakeFileFormat(object->format).status();
  }
  if (options.contains("URL")) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("external stages are not supported")
        .Hint("Leave out the URL, and PUT the files.");
  }
  object->format = TakeFormatOptions(&options);
  HELIOS_TRY(OptionReader(std::move(options), "CREATE STAGE").Finish());
  return ResolveFormat(scope, object->format).status();
}

Result<Answer> CreateObject(const Scope& scope, const Heading& heading, ObjectKind kind,
                            Parser& parser) {
  constexpr size_t kDefinitionBytesMax = 8192;
  const size_t begin = parser.token().begin;
  Options options = ReadOptions(parser);
  HELIOS_TRY(FinishReading(parser));
  if (parser.TextSince(begin).size() + QuotedNames(heading.name).size() > kDefinitionBytesMax) {
    return Error(ErrorCode::kProgramLimitExceeded).Message("the definition is too long");
  }
  HELIOS_TRY(StageObject object, QualifyObject(scope, kind, heading.name));
  object.is_temporary = heading.is_temporary;
  HELIOS_TRY(CheckSchemaOf(scope, object));
  HELIOS_TRY(ReadDefinition(scope, std::move(options), &object));
  const std::string name = SwapCase(object.name);
  using IfExists = StageStore::IfExists;
  HELIOS_TRY(const bool is_made,
             scope.services.stages.Create(scope.owner(), std::move(object),
                                          heading.replaces ? IfExists::kReplace : IfExists::kKeep));
  if (!is_made && !heading.has_if) {
    return Error(ErrorCode::kDuplicateObject).Message("Object '{}' already exists.", name);
  }
  return scope.Say(
      StatementType::kDdl,
      is_made ? fmt::format("{} {} successfully created.",
                            kind == ObjectKind::kStage ? "Stage area" : "File format", name)
              : name + " already exists, statement succeeded.");
}

Result<Answer> DropObject(const Scope& scope, const Heading& heading, ObjectKind kind,
                          Parser& parser) {
  HELIOS_TRY(FinishReading(parser));
  const std::string name = SwapCase(heading.name.back());
  const Result<StageObject> object = FindObject(scope, kind, heading.name);
  if (object.status().Is(ErrorCode::kUndefinedObject) && heading.has_if) {
    return scope.Say(
        StatementType::kDdl,
        fmt::format("Drop statement executed successfully ({} already dropped).", name));
  }
  HELIOS_TRY(object.status());
  scope.services.stages.Drop(scope.state.role(), object->id);
  return scope.Say(StatementType::kDdl, name + " successfully dropped.");
}

// The database and the schema behind IN. An empty name stands for all.
std::pair<std::string, std::string> ReadPlace(const Scope& scope, Parser& parser) {
  std::pair place(scope.run.database(), CurrentSchema(scope));
  if (!parser.Take("in")) return place;
  if (parser.Take("account")) return {};
  const bool is_database = parser.Take("database");
  if (!is_database) parser.Take("schema");
  const Names names = parser.AtEnd() ? Names() : ReadObjectName(parser);
  if (is_database) return {names.empty() ? place.first : names.back(), ""};
  if (!names.empty()) place.second = names.back();
  if (names.size() > 1) place.first = names.front();
  return place;
}

Result<Answer> ShowObjects(const Scope& scope, ObjectKind kind, Parser& parser) {
  std::vector<TextRow> rows;
  const bool is_stage = kind == ObjectKind::kStage;
  for (const StageObject& object : scope.services.stages.List(scope.owner(), kind)) {
    const auto type = object.format.find("TYPE");
    TextRow& row =
        rows.emplace_back(TextRow{IsoTextOf(object.created_unix_us) + "+00", SwapCase(object.name),
                                  SwapCase(object.database), SwapCase(object.schema)});
    if (is_stage) row.insert(row.end(), {"", "N", "N"});
    row.insert(row.end(), {SwapCase(scope.state.user()), object.comment});
    row.emplace_back(is_stage ? (object.is_temporary ? "INTERNAL TEMPORARY" : "INTERNAL")
                     : type == object.format.end() ? "CSV"
                                                   : AsciiUpper(type->second.front()));
  }
  ReadLike(parser, 1, &rows);
  const std::pair<std::string, std::string> place = ReadPlace(scope, parser);
  HELIOS_TRY(FinishReading(parser));
  std::erase_if(rows, [&](const TextRow& row) {
    return (!place.first.empty() && row[2] != SwapCase(place.first)) ||
           (!place.second.empty() && row[3] != SwapCase(place.second));
  });
  std::ranges::sort(rows, {}, [](const TextRow& row) { return std::tie(row[2], row[3], row[1]); });
  std::vector<std::pair<std::string, Oid>> columns = {{"created_on", type_oid::kTimestamptz}};
  const auto add = [&](std::initializer_list<const char*> names) {
    for (const char* name : names) columns.emplace_back(name, type_oid::kText);
  };
  add({"name", "database_name", "schema_name"});
  if (is_stage) add({"url", "has_credentials", "has_encryption_key"});
  add({"owner", "comment", "type"});
  return scope.Table(StatementType::kShow, std::move(columns), rows);
}

Result<Answer> ListOrRemove(const Scope& scope, bool removes, Parser& parser) {
  const std::string text = ReadLocationText(parser);
  OptionReader reader(ReadOptions(parser), removes ? "REMOVE" : "LIST");
  HELIOS_TRY(FinishReading(parser));
  const std::string pattern = reader.Text("PATTERN");
  HELIOS_TRY(reader.Finish());
  HELIOS_TRY(const Location location, FindLocation(scope, text));
  HELIOS_TRY(const std::vector<FilePtr> files, FilesAt(scope, location, pattern));
  std::vector<TextRow> rows;
  for (const FilePtr& file : files) {
    if (removes) {
      scope.services.stages.RemoveFile(scope.state.role(), location.stage.id, *file);
      rows.push_back({location.ShownName(*file), "removed"});
    } else {
      rows.push_back({location.ShownName(*file), std::to_string(file->byte_count), file->md5,
                      HttpDateOf(file->modified_unix_us)});
    }
  }
  constexpr Oid kText = type_oid::kText;
  if (removes)
    return scope.Table(StatementType::kRemove, {{"name", kText}, {"result", kText}}, rows);
  return scope.Table(
      StatementType::kList,
      {{"name", kText}, {"size", type_oid::kInt8}, {"md5", kText}, {"last_modified", kText}}, rows);
}

}  // namespace

bool IsAboutStages(const Heading& heading) {
  return heading.verb == "list" || heading.verb == "remove" || heading.object == "stage" ||
         heading.object == "stages" || heading.object.starts_with("file format");
}

Result<Answer> RunStageStatement(const Scope& scope, const Heading& heading, Parser& parser) {
  HELIOS_TRY(parser.error());
  if (heading.object.empty()) return ListOrRemove(scope, heading.verb == "remove", parser);
  const ObjectKind kind =
      heading.object.starts_with("stage") ? ObjectKind::kStage : ObjectKind::kFileFormat;
  if (heading.verb == "create") return CreateObject(scope, heading, kind, parser);
  if (heading.verb == "drop") return DropObject(scope, heading, kind, parser);
  if (heading.verb == "show") return ShowObjects(scope, kind, parser);
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("{} {} is not supported", AsciiUpper(heading.verb), AsciiUpper(heading.object));
}

}  // namespace helios::protocol::snowflake
