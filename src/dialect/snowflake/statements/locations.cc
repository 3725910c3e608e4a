#include "dialect/snowflake/statements/locations.h"

#include "common/base/error_reasons.h"
#include "dialect/snowflake/statements/context.h"

namespace helios::protocol::snowflake {
namespace {

using Kind = StageObject::Kind;

// Where the stage's name ends and its path begins.
size_t EndOfStageName(std::string_view text) {
  bool is_quoted = false;
  size_t end = 0;
  for (; end < text.size() && (is_quoted || text[end] != '/'); ++end) {
    if (text[end] == '"') is_quoted = !is_quoted;
  }
  return end;
}

Result<StageObject> FindImplicitStage(const Scope& scope, const StageObject& stage) {
  StageStore& stages = scope.services.stages;
  HELIOS_TRY(stages.Create(scope.owner(), stage, StageStore::IfExists::kKeep));
  return stages.Find(scope.owner(), stage).value_or(stage);
}

Result<StageObject> FindStage(const Scope& scope, std::string name) {
  if (name == "~") return FindImplicitStage(scope, {.kind = Kind::kImplicitStage, .name = name});
  const size_t percent = name.starts_with('%') ? 0 : name.find(".%");
  if (percent != std::string::npos) name.erase(name.find('%', percent), 1);
  HELIOS_TRY(const Names names, ReadNamesOf(name));
  if (percent == std::string::npos) return FindObject(scope, Kind::kStage, names);
  HELIOS_TRY(scope.DescribeTable(names));
  HELIOS_TRY(const StageObject stage, QualifyObject(scope, Kind::kImplicitStage, names));
  return FindImplicitStage(scope, stage);
}

}  // namespace

Result<StageObject> QualifyObject(const Scope& scope, Kind kind, const Names& names) {
  if (names.size() > 3) return Error(ErrorCode::kSyntaxError).Message("too many dotted names");
  if (names.size() < 3) HELIOS_TRY(RequireDatabase(scope, "this operation"));
  StageObject object{.kind = kind,
                     .database = names.size() == 3 ? names[0] : scope.run.database(),
                     .schema = names.size() > 1 ? names[names.size() - 2] : CurrentSchema(scope),
                     .name = names.back()};
  if (!object.schema.empty()) return object;
  return Error(ErrorCode::kInvalidSchemaName, ErrorReason::kNoCurrentSchema)
      .Message("no schema has been selected");
}

Result<StageObject> FindObject(const Scope& scope, Kind kind, const Names& names) {
  HELIOS_TRY(const StageObject wanted, QualifyObject(scope, kind, names));
  std::optional<StageObject> found = scope.services.stages.Find(scope.owner(), wanted);
  if (found.has_value()) return std::move(*found);
  return Error(ErrorCode::kUndefinedObject)
      .Message("{} '{}.{}.{}' does not exist or not authorized.",
               kind == Kind::kFileFormat ? "File format" : "Stage", SwapCase(wanted.database),
               SwapCase(wanted.schema), SwapCase(wanted.name));
}

std::string Location::ShownName(const StagedFile& file) const {
  return stage.kind == Kind::kStage ? stage.name + "/" + file.name : file.name;
}

std::string ReadLocationText(Parser& parser) {
  if (!parser.Is(TokenKind::kStage) && !parser.Is(TokenKind::kText)) parser.Fail();
  std::string text = (parser.Is(TokenKind::kStage) ? "@" : "") + parser.token().value;
  parser.Advance();
  return text;
}

Result<Location> FindLocation(const Scope& scope, std::string_view text) {
  if (text.contains("://") && !text.starts_with('@')) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("external locations are not supported")
        .Hint("PUT the files into a stage.");
  }
  if (!text.starts_with('@')) {
    return Error(ErrorCode::kSyntaxError, ErrorReason::kInvalidUrl)
        .Message("invalid URL prefix found in: '{}'", text);
  }
  text.remove_prefix(1);
  const size_t end = EndOfStageName(text);
  HELIOS_TRY(StageObject stage, FindStage(scope, std::string(text.substr(0, end))));
  return Location{std::move(stage), std::string(text.substr(std::min(end + 1, text.size())))};
}

Result<std::vector<FilePtr>> FilesAt(const Scope& scope, const Location& location,
                                     const std::string& pattern) {
  std::vector<FilePtr> files =
      scope.services.stages.Files(scope.state.role(), location.stage.id, location.prefix);
  if (pattern.empty()) return files;
  std::vector<FilePtr> chosen;
  const std::string whole = "^(?:" + pattern + ")$";
  for (FilePtr& file : files) {
    // Snowflake's statements differ in how much of the path they match.
    HELIOS_TRY(const std::string fits, scope.Ask("SELECT $1 ~ $3 OR $2 ~ $3",
                                                 {file->name, location.ShownName(*file), whole}));
    if (fits == "true") chosen.push_back(std::move(file));
  }
  return chosen;
}

Options TakeFormatOptions(Options* options) {
  Options format = TakeInner("FILE_FORMAT", options);
  if (auto named = options->extract("FILE_FORMAT"); !named.empty() && !named.mapped().empty()) {
    format["FORMAT_NAME"] = std::move(named.mapped());
  }
  return format;
}

Result<FileFormat> ResolveFormat(const Scope& scope, Options options) {
  if (auto named = options.extract("FORMAT_NAME"); !named.empty() && !named.mapped().empty()) {
    HELIOS_TRY(const Names names, ReadNamesOf(named.mapped().front()));
    HELIOS_TRY(StageObject format, FindObject(scope, Kind::kFileFormat, names));
    options.merge(format.format);
  }
  return MakeFileFormat(std::move(options));
}

}  // namespace helios::protocol::snowflake
