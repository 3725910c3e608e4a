// The constructors, predicates and queries of SQL/JSON.
#include "common/expr/sql_json.h"

#include <fmt/format.h>

#include <deque>
#include <set>

#include "common/base/sqlstate.h"
#include "common/base/stack.h"
#include "common/expr/internal/json_reader.h"
#include "common/expr/internal/jsonpath.h"
#include "common/expr/kernel/families.h"
#include "common/expr/kernel/json_writer.h"
#include "common/types/io.h"
#include "common/types/json/json.h"

namespace helios::expr {

namespace {

bool HasFlag(int32_t flags, int32_t flag) { return (flags & flag) != 0; }

bool IsContainer(std::string_view json) {
  return JsonTypeOf(json) == JsonType::kArray || JsonTypeOf(json) == JsonType::kObject;
}

Status StandardError(std::string_view sqlstate, std::string_view message) {
  HELIOS_TRY(const ErrorCode code, ErrorCodeOf(sqlstate));
  return Error(code).Message("{}", message);
}

PathZone SessionZone(const EvalContext& context) {
  return {.is_known = true, .zone = context.text_format.zone, .now_us = context.text_format.now_us};
}

Result<bool> IsJson(std::string_view text, int32_t flags) {
  Status status = ValidateJson(text);
  if (status.ok() && HasFlag(flags, json_flag::kUniqueKeys)) status = CheckUniqueKeys(text);
  if (!status.ok()) return IsSilencedByJsonPath(status) ? Result<bool>(false) : status;
  if (HasFlag(flags, json_flag::kOnlyObject)) return JsonTypeOf(text) == JsonType::kObject;
  if (HasFlag(flags, json_flag::kOnlyArray)) return JsonTypeOf(text) == JsonType::kArray;
  return !HasFlag(flags, json_flag::kOnlyScalar) || !IsContainer(text);
}

Result<std::string_view> UniqueJson(std::string_view json) {
  HELIOS_TRY(CheckUniqueKeys(json));
  return json;
}

template <bool kObject>
Status Construct(FunctionCall& call, Arguments arguments, size_t row_count, Vector* out) {
  constexpr size_t kStep = kObject ? 2 : 1;
  JsonWriter writer(call.context);
  for (size_t row = 0; row < row_count; ++row) {
    const auto flags = arguments[0]->At<int32_t>(row);
    std::string json = kObject ? "{" : "[";
    std::set<std::string> keys;
    for (size_t i = kStep; i < arguments.size(); i += kStep) {
      std::string key;
      if (kObject) {
        if (arguments[i - 1]->IsNull(row)) {
          return Error(ErrorCode::kNullNotAllowed).Message("null value not allowed for object key");
        }
        HELIOS_TRY(writer.Key(*arguments[i - 1], row, &key));
        if (HasFlag(flags, json_flag::kUniqueKeys) && !keys.insert(key).second) {
          return Error(ErrorCode::kDuplicateJsonKey)
              .Message("duplicate JSON object key value: {}", key);
        }
        key += " : ";
      }
      if (HasFlag(flags, json_flag::kAbsentOnNull) && arguments[i]->IsNull(row)) continue;
      json.append(json.size() > 1 ? ", " : "").append(key);
      writer.SetFieldNames(FieldNamesOf(call, i));
      HELIOS_TRY(writer.Value(*arguments[i], row, &json));
    }
    out->SetString(row, json + (kObject ? "}" : "]"));
  }
  return Status::Ok();
}

// JSON_EXISTS, JSON_VALUE or JSON_QUERY for one row.
class PathQuery {
 public:
  PathQuery(FunctionCall& call, Arguments arguments, size_t row, Vector* out)
      : context_(call.context),
        document_(arguments[0]->View(row)),
        variables_(arguments[2]->View(row)),
        flags_(arguments[3]->At<int32_t>(row)),
        type_{call.result_type.oid, arguments[4]->At<int32_t>(row)},
        on_empty_(*arguments[5]),
        on_error_(*arguments[6]),
        row_(row),
        out_(out) {}

  Status Run(const JsonPathExpr& path) {
    const Result<bool> is_found = Find(path);
    if (is_found.ok() && *is_found) return Status::Ok();
    if (is_found.ok() && HasFlag(flags_, json_flag::kErrorOnEmpty)) {
      return StandardError("22035", "no SQL/JSON item found for specified path");
    }
    if (!is_found.ok() &&
        (HasFlag(flags_, json_flag::kErrorOnError) || !IsSilencedByJsonPath(is_found.status()))) {
      return is_found.status();
    }
    Value::FromVector(is_found.ok() ? on_empty_ : on_error_, row_).Store(out_, row_);
    return Status::Ok();
  }

 private:
  Result<bool> Find(const JsonPathExpr& path) {
    if (HasFlag(flags_, json_flag::kExists)) {
      HELIOS_TRY(const bool exists,
                 JsonPathFinds(path, document_, variables_, SessionZone(context_)));
      HELIOS_TRY(StoreText(type_.oid == type_oid::kInt4 ? fmt::to_string(exists ? 1 : 0)
                                                        : fmt::to_string(exists)));
      return true;
    }
    HELIOS_TRY(std::vector<std::string> items,
               FindPathItems(path, document_, variables_, SessionZone(context_)));
    if (items.empty()) return false;
    const bool wraps = HasFlag(flags_, json_flag::kWraps) ||
                       (items.size() > 1 && HasFlag(flags_, json_flag::kWrapsSeveral));
    if (items.size() > 1 && !wraps) {
      return StandardError(
          "22034", "JSON path expression must return single item when no wrapper is requested");
    }
    if (HasFlag(flags_, json_flag::kValue)) {
      HELIOS_TRY(StoreScalar(items[0]));
      return true;
    }
    for (std::string& item : items) {
      if (IsPathDateTime(item)) item = JsonOfPathDateTime(item);
    }
    HELIOS_TRY(StoreDocument(wraps ? JsonbFromElements(items) : items[0]));
    return true;
  }

  bool ReturnsJson() const { return type_.oid == type_oid::kJson || type_.oid == type_oid::kJsonb; }

  Status StoreText(std::string_view text) {
    HELIOS_TRY(ParseText({type_.oid}, text, context_.text_format, out_, row_));
    return HasTypmodCoercion(type_) ? ApplyTypmod(type_, false, out_, row_) : Status::Ok();
  }

  Status StoreScalar(const std::string& item) {
    const std::string json = IsPathDateTime(item) ? JsonOfPathDateTime(item) : item;
    if (IsContainer(json)) {
      return StandardError("2203F",
                           "JSON path expression in JSON_VALUE must return single scalar item");
    }
    HELIOS_TRY(std::optional<std::string> text, JsonToText(json));
    if (!text.has_value()) {
      out_->SetNull(row_);
      return Status::Ok();
    }
    if (ReturnsJson()) return StoreText(json);
    if (JsonTypeOf(json) == JsonType::kBool) return StoreText(json.substr(0, 1));
    if (!IsPathDateTime(item)) return StoreText(*text);
    HELIOS_TRY(const Value time,
               ParseTextValue({SqlTypeOfPathDateTime(item)}, *text, context_.text_format));
    HELIOS_TRY(const std::string shown, FormatTextValue(time, context_.text_format));
    return StoreText(shown);
  }

  Status StoreDocument(const std::string& json) {
    if (IsContainer(json) && IsStructured(context_, type_))
      return ReadJsonAs(type_, json, context_, out_, row_);
    if (JsonTypeOf(json) != JsonType::kString || !HasFlag(flags_, json_flag::kOmitsQuotes))
      return StoreText(json);
    HELIOS_TRY(const std::string text, JsonUnescape(json));
    return StoreText(text);
  }

  EvalContext& context_;
  const std::string_view document_;
  const std::string_view variables_;
  const int32_t flags_;
  const SqlType type_;
  const Vector& on_empty_;
  const Vector& on_error_;
  const size_t row_;
  Vector* const out_;
};

Status QueryDocuments(FunctionCall& call, Arguments arguments, size_t row_count, Vector* out) {
  auto& [text, path] = CallState<std::pair<std::string, JsonPathExpr>>(call);
  for (size_t row = 0; row < row_count; ++row) {
    if (AnyNull(arguments.first(3), row)) {
      out->SetNull(row);
      continue;
    }
    if (text != arguments[1]->View(row)) {
      HELIOS_TRY(path, JsonPathExpr::Parse(arguments[1]->View(row)));
      text = arguments[1]->View(row);
    }
    HELIOS_TRY(PathQuery(call, arguments, row, out).Run(path));
  }
  return Status::Ok();
}

// An item is joined with the rows of each nested path in turn, or stands alone if they have none.
class JsonTableRows : public TableFunctionState {
 public:
  Status Start(const EvalContext& context, Arguments arguments, size_t row) {
    for (size_t i = 3; i + 1 < arguments.size(); i += 2) {
      HELIOS_TRY(JsonPathExpr path, JsonPathExpr::Parse(arguments[i + 1]->View(row)));
      paths_.push_back({arguments[i]->At<int32_t>(row), std::move(path)});
    }
    variables_ = arguments[1]->View(row);
    is_silent_ = !HasFlag(arguments[2]->At<int32_t>(row), json_flag::kErrorOnError);
    zone_ = SessionZone(context);
    return Expand(0, arguments[0]->View(row), nullptr);
  }

  Status Next(Chunk* out) override {
    constexpr size_t kChunkBytesMax = 4 << 20;  // Each row repeats the items above it.
    size_t count = 0;
    for (size_t bytes = 0;
         count < kVectorRowsMax && next_ < leaves_.size() && bytes < kChunkBytesMax; ++count) {
      const Item* item = leaves_[next_++];
      for (size_t path = paths_.size(); path-- > 0;) {
        if (item == nullptr || item->path != path) {
          out->column(2 * path).SetNull(count);
          out->column(2 * path + 1).SetNull(count);
          continue;
        }
        out->column(2 * path).SetString(count, item->json);
        out->column(2 * path + 1).Set<int32_t>(count, item->number);
        bytes += item->json.size();
        item = item->parent;
      }
    }
    out->SetRowCount(count);
    return Status::Ok();
  }

 private:
  struct Path {
    int32_t parent;
    JsonPathExpr expr;
  };
  struct Item {
    size_t path;
    int32_t number;
    std::string json;
    const Item* parent;
  };

  Status Expand(size_t path, std::string_view json, const Item* parent) {
    HELIOS_TRY(CheckStack());
    HELIOS_TRY(std::vector<std::string> found,
               RunJsonPath(paths_[path].expr, json, variables_, is_silent_, zone_));
    int32_t number = 0;
    for (std::string& one : found) {
      const Item& item = items_.emplace_back(Item{path, ++number, std::move(one), parent});
      const size_t leaf_count = leaves_.size();
      for (size_t nested = path + 1; nested < paths_.size(); ++nested) {
        if (paths_[nested].parent == static_cast<int32_t>(path))
          HELIOS_TRY(Expand(nested, item.json, &item));
      }
      if (leaves_.size() == leaf_count) leaves_.push_back(&item);
    }
    return Status::Ok();
  }

  std::vector<Path> paths_;
  std::string variables_;
  bool is_silent_ = true;
  PathZone zone_;
  std::deque<Item> items_;
  std::vector<const Item*> leaves_;
  size_t next_ = 0;
};

Result<std::unique_ptr<TableFunctionState>> StartJsonTable(EvalContext& context,
                                                           Arguments arguments, size_t row,
                                                           std::span<const SqlType>) {
  auto rows = std::make_unique<JsonTableRows>();
  HELIOS_TRY(rows->Start(context, arguments, row));
  return rows;
}

constexpr KernelEntry kKernels[] = {
    {"is_json", Map<IsJson>},
    {"unique_json", Map<UniqueJson>},
    {"sql_json_object", Construct<true>},
    {"sql_json_array", Construct<false>},
    {"sql_json_query", QueryDocuments},
};

}  // namespace

std::span<const KernelEntry> SqlJsonKernels() { return kKernels; }

const TableFunction* JsonTableFunction() {
  static const TableFunction kFunction{.oid = kInvalidOid,
                                       .name = "json_table",
                                       .volatility = Volatility::kStable,
                                       .result = type_oid::kRecord,
                                       .start = StartJsonTable};
  return &kFunction;
}

Status CheckUniqueKeys(std::string_view json, int depth_max) {
  if (depth_max == 0 || !IsContainer(json)) return Status::Ok();
  HELIOS_TRY(CheckStack());
  std::set<std::string> keys;
  for (const JsonMember& member : JsonMembers(json)) {
    HELIOS_TRY(CheckUniqueKeys(member.value, depth_max - 1));
    if (member.key.empty()) continue;
    HELIOS_TRY(std::string key, JsonUnescape(member.key));
    if (!keys.insert(std::move(key)).second) {
      return Error(ErrorCode::kDuplicateJsonKey)
          .Message("duplicate JSON object key value: {}", member.key);
    }
  }
  return Status::Ok();
}

}  // namespace helios::expr
