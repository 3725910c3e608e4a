// Files in FROM: read_csv('a.csv', header => true).
#include <algorithm>

#include "common/expr/evaluator.h"
#include "common/types/array.h"
#include "query/sql/binder/internal/binder.h"
#include "query/sql/binder/internal/from_binder.h"
#include "query/sql/name_rights.h"
#include "query/sql/plan/file_scan_node.h"
#include "query/sql/stored/extension_functions.h"

namespace helios::sql::binder {

namespace {
namespace t = type_oid;
using expr::ExprKind;

const ast::FunctionCall* AsCall(const ast::FromFunction& item) {
  return item.functions.size() == 1 ? ast::TryAs<ast::FunctionCall>(item.functions[0].call.get())
                                    : nullptr;
}

std::optional<files::Format> FormatOf(const ast::FunctionCall& call,
                                      const catalog::CatalogTypeLookup& lookup) {
  const std::string name = RegisteredName(call.name, lookup);
  if (name == "read_csv" || name == "read_csv_auto") return files::Format::kCsv;
  if (name == "read_parquet" || name == "parquet_scan") return files::Format::kParquet;
  // A user's function of such a name goes first.
  const auto has_own = [&](Oid schema) {
    return !lookup.snapshot().FindRoutines(schema, name).empty();
  };
  if ((name == "read_json" || name == "read_json_auto" || name == "read_ndjson") &&
      (call.name.size() > 1 || std::ranges::none_of(lookup.search_path(), has_own)))
    return files::Format::kJson;
  return std::nullopt;
}

// An argument that is no path: `name => value`, or `name = value`, which cannot mean anything else
// where no columns are.
struct Option {
  std::string name;
  const ast::Expr* value = nullptr;
};

std::optional<Option> AsOption(const ast::Expr& argument) {
  if (const auto* named = ast::TryAs<ast::NamedArgument>(&argument)) {
    return Option{named->name, named->value.get()};
  }
  const auto* equal = ast::TryAs<ast::Operator>(&argument);
  if (equal == nullptr || equal->left == nullptr || equal->op.back() != "=") return std::nullopt;
  const auto* name = ast::TryAs<ast::ColumnRef>(equal->left.get());
  if (name == nullptr || name->star || name->names.size() != 1) return std::nullopt;
  return Option{name->names[0], equal->right.get()};
}

class FileBinder {
 public:
  FileBinder(BindContext& context, const ast::FromFunction& item, QueryScope& scope)
      : context_(context), item_(item), call_(*AsCall(item)), scope_(scope) {}

  Result<NodePtr> Bind() {
    HELIOS_TRY(CheckForm());
    const auto* const opener = dynamic_cast<const files::Opener*>(context_.planner().lookup);
    if (opener == nullptr) {
      return Error(ErrorCode::kFeatureNotSupported).Message("files cannot be read here");
    }
    HELIOS_TRY(opener->RequireReading());
    files::Request request;
    request.format = *FormatOf(call_, context_.lookup());
    HELIOS_TRY(ReadArguments(&request));
    HELIOS_TRY(std::shared_ptr<const files::Table> file, opener->OpenFiles(std::move(request)));
    return MakeScan(std::move(file));
  }

 private:
  Status CheckForm() const {
    if (item_.with_ordinality) {
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("{} cannot have WITH ORDINALITY", call_.name.back())
          .Hint("Number the rows with row_number() OVER ().")
          .Position(PositionOf(item_.location));
    }
    const std::vector<ast::FunctionColumn>& listed =
        item_.columns.empty() ? item_.functions[0].columns : item_.columns;
    if (listed.empty()) return Status::Ok();
    return Error(ErrorCode::kSyntaxError)
        .Message("a column definition list is redundant for {}", call_.name.back())
        .Hint("The option \"types\" gives columns of a CSV file other types.")
        .Position(PositionOf(listed[0].location));
  }

  Status ReadArguments(files::Request* request) {
    if (call_.args.empty() || AsOption(*call_.args[0]).has_value()) {
      return Error(ErrorCode::kUndefinedFunction)
          .Message("{} needs the path of a file", call_.name.back())
          .Position(PositionOf(call_.location));
    }
    HELIOS_TRY(const Value paths, Evaluate(*call_.args[0]));
    HELIOS_TRY(ReadPaths(paths, request));
    for (size_t i = 1; i < call_.args.size(); ++i) {
      const ast::Expr& argument = *call_.args[i];
      const std::optional<Option> option = AsOption(argument);
      if (!option.has_value()) {
        return Error(ErrorCode::kUndefinedFunction)
            .Message("{} takes one path and options by name", call_.name.back())
            .Hint("Write an option as in {}('...', header => true), and several paths as an array.",
                  call_.name.back())
            .Position(PositionOf(argument.location));
      }
      HELIOS_TRY(Value value, Evaluate(*option->value));
      request->options.push_back({option->name, std::move(value), PositionOf(argument.location)});
    }
    return Status::Ok();
  }

  Status ReadPaths(const Value& paths, files::Request* request) const {
    if (!paths.is_null() && IsStringType(paths.type().oid)) {
      request->paths.push_back({paths.bytes()});
      return Status::Ok();
    }
    if (!paths.is_null() && paths.type().oid == t::kTextArray) {
      const ArrayReader array(paths.bytes());
      for (uint32_t i = 0; i < array.size(); ++i) {
        if (!array.IsNull(i)) request->paths.push_back({std::string(array.Bytes(i))});
      }
      if (request->paths.size() == array.size()) return Status::Ok();
    }
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("the path of a file must be a text, or an array of texts")
        .Position(PositionOf(call_.args[0]->location));
  }

  // The columns have to be known now, and so has all that they depend on.
  Result<Value> Evaluate(const ast::Expr& argument) {
    HELIOS_TRY(ExprPtr bound, BindExpr(context_, argument, scope_));
    HELIOS_TRY(bound, context_.types().ResolveUnknown(std::move(bound)));
    bool is_constant = !expr::ContainsVolatile(*bound) && !expr::ContainsSubplan(*bound);
    bool has_parameter = false;
    expr::Walk(*bound, [&](const expr::Expr& part) {
      has_parameter |= part.kind == ExprKind::kParameter;
      is_constant &= part.kind != ExprKind::kColumn && part.kind != ExprKind::kParameter;
      return is_constant;
    });
    if (!is_constant) {
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("the arguments of {} must be constants", call_.name.back())
          .Hint("{}", has_parameter
                          ? "Put the value into the text of the statement: the columns of "
                            "the file have to be known before parameters are."
                          : "")
          .Position(PositionOf(argument.location));
    }
    // The plan's needs are asked for only when it runs, which is too late for these calls.
    if (const auto* rights = dynamic_cast<const NameRights*>(context_.planner().lookup)) {
      HELIOS_TRY(rights->RequireCalls(context_.plan().privileges));
    }
    expr::EvalContext evaluation;
    evaluation.text_format = *context_.planner().format;
    return expr::EvaluateConstant(*bound, evaluation);
  }

  Result<NodePtr> MakeScan(std::shared_ptr<const files::Table> file) {
    ScopeRelation* const relation = context_.NewRelation();
    relation->alias = call_.name.back();
    auto scan = std::make_unique<plan::FileScanNode>(std::move(file));
    for (const catalog::SystemColumn& column : scan->definition.columns) {
      const uint32_t id = context_.columns().Add(column.name, column.type);
      relation->columns.push_back({column.name, id});
      scan->ids.push_back(id);
      scan->columns.push_back(static_cast<uint32_t>(scan->columns.size()));
    }
    HELIOS_TRY(ApplyAlias(item_.alias.get(), relation, item_.location));
    HELIOS_TRY(AddRelation(context_, scope_, relation));
    scan->alias = relation->alias;
    return scan;
  }

  BindContext& context_;
  const ast::FromFunction& item_;
  const ast::FunctionCall& call_;
  QueryScope& scope_;
};

}  // namespace

bool ReadsFile(const BindContext& context, const ast::FromFunction& item) {
  const ast::FunctionCall* const call = AsCall(item);
  return call != nullptr && FormatOf(*call, context.lookup()).has_value();
}

Result<NodePtr> BindFromFile(BindContext& context, const ast::FromFunction& item,
                             QueryScope& scope) {
  return FileBinder(context, item, scope).Bind();
}

}  // namespace helios::sql::binder
