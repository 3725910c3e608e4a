#include "query/ddl/routines/aggregates.h"

#include <algorithm>
#include <optional>
#include <set>

#include "common/catalog/routine.h"
#include "common/catalog/user_operator.h"
#include "common/expr/function_registry.h"
#include "common/types/io.h"
#include "common/types/polymorphic_type.h"
#include "common/types/text.h"
#include "query/ddl/ddl_editor.h"
#include "query/session/access/name_resolution.h"
#include "query/session/access/privileges.h"
#include "query/session/access/routine_names.h"
#include "query/session/access/schema_usage.h"
#include "query/sql/aggregates.h"

namespace helios::compute {

namespace {

namespace ast = sql::ast;
using catalog::Aggregate;
using catalog::Routine;
using catalog::RoutineArgument;

constexpr size_t kArgumentsMax = 99;

Error Invalid() { return Error(ErrorCode::kInvalidFunctionDefinition); }

std::string Dotted(const ast::NameList& names) {
  std::string text;
  for (const std::string& name : names) text += (text.empty() ? "" : ".") + name;
  return text;
}

std::string Lower(std::string text) {
  for (char& c : text) c = c >= 'A' && c <= 'Z' ? static_cast<char>(c + 32) : c;
  return text;
}

// What the options say of one way to compute the aggregate. Null: nothing.
struct StepOptions {
  const ast::TypeName* transition = nullptr;
  const ast::TypeName* state = nullptr;
  const ast::TypeName* final = nullptr;
  std::optional<std::string> initial;
  bool final_extra = false;
  char final_modify = 'r';
  int32_t state_bytes = 0;
};

struct Options {
  StepOptions plain, moving;
  const ast::TypeName* inverse = nullptr;
  const ast::TypeName* combine = nullptr;
  const ast::TypeName* serialize = nullptr;
  const ast::TypeName* deserialize = nullptr;
  const ast::TypeName* base_type = nullptr;
  ast::NameList sort_operator;
  char parallel = 'u';
};

// Reads the options of CREATE AGGREGATE.
class OptionReader {
 public:
  explicit OptionReader(SessionCatalog& catalog) : catalog_(catalog) {}

  Result<Options> Read(const ast::CreateAggregateStatement& statement) {
    for (size_t i = 0; i < statement.options.size(); ++i) {
      HELIOS_TRY(ReadOne(statement.options[i], statement.values[i], statement.direct_count >= 0));
    }
    return std::move(options_);
  }

 private:
  Status ReadOne(const ast::Option& option, const ast::TypeName& value, bool is_ordered) {
    const std::string& name = option.name;
    const std::pair<std::string_view, const ast::TypeName**> names[] = {
        {"sfunc", &options_.plain.transition}, {"sfunc1", &options_.plain.transition},
        {"stype", &options_.plain.state},      {"stype1", &options_.plain.state},
        {"finalfunc", &options_.plain.final},  {"msfunc", &options_.moving.transition},
        {"mstype", &options_.moving.state},    {"mfinalfunc", &options_.moving.final},
        {"minvfunc", &options_.inverse},       {"combinefunc", &options_.combine},
        {"serialfunc", &options_.serialize},   {"deserialfunc", &options_.deserialize},
        {"basetype", &options_.base_type}};
    for (const auto& [known, place] : names) {
      if (name != known) continue;
      HELIOS_TRY(RequireValue(option));
      *place = &value;
      return Status::Ok();
    }
    if (name == "sortop") {
      HELIOS_TRY(RequireValue(option));
      const bool is_list = option.value_kind == ast::OptionValueKind::kList;
      options_.sort_operator = is_list ? option.list : value.names;
      return Status::Ok();
    }
    if (name == "parallel") return ReadParallel(option);
    if (name == "hypothetical") {
      HELIOS_TRY(const bool is_hypothetical, ReadBoolean(option));
      if (!is_hypothetical || is_ordered) return Status::Ok();
      return Invalid().Message("only ordered-set aggregates can be hypothetical");
    }
    const bool moves = name.starts_with('m');
    return ReadDetail(option, moves ? std::string_view(name).substr(1) : name,
                      moves ? &options_.moving : &options_.plain);
  }

  Status ReadDetail(const ast::Option& option, std::string_view name, StepOptions* steps) {
    if (name == "initcond" || (name == "initcond1" && steps == &options_.plain)) {
      HELIOS_TRY(RequireValue(option));
      steps->initial = option.text;
    } else if (name == "finalfunc_extra") {
      HELIOS_TRY(steps->final_extra, ReadBoolean(option));
    } else if (name == "finalfunc_modify") {
      HELIOS_TRY(steps->final_modify, ReadModify(option));
    } else if (name == "sspace") {
      const bool is_integer = option.value_kind == ast::OptionValueKind::kInteger;
      if (!is_integer) {
        return Error(ErrorCode::kSyntaxError).Message("{} requires an integer value", option.name);
      }
      steps->state_bytes = static_cast<int32_t>(option.integer);
    } else {
      catalog_.state().SendNotice(
          Notice::Severity::kWarning, "42601",
          fmt::format("aggregate attribute \"{}\" not recognized", option.name));
    }
    return Status::Ok();
  }

  static Status RequireValue(const ast::Option& option) {
    if (option.value_kind != ast::OptionValueKind::kNone) return Status::Ok();
    return Error(ErrorCode::kSyntaxError).Message("{} requires a parameter", option.name);
  }

  static Result<bool> ReadBoolean(const ast::Option& option) {
    const std::string text = Lower(option.text);
    if (option.value_kind == ast::OptionValueKind::kNone) return true;
    if (text == "true" || text == "on" || text == "1") return true;
    if (text == "false" || text == "off" || text == "0") return false;
    return Error(ErrorCode::kSyntaxError).Message("{} requires a Boolean value", option.name);
  }

  static Result<char> ReadModify(const ast::Option& option) {
    static constexpr std::pair<std::string_view, char> kWords[] = {
        {"read_only", 'r'}, {"shareable", 's'}, {"read_write", 'w'}};
    for (const auto& [word, letter] : kWords) {
      if (option.text == word) return letter;
    }
    return Error(ErrorCode::kSyntaxError)
        .Message("parameter \"{}\" must be READ_ONLY, SHAREABLE, or READ_WRITE", option.name);
  }

  Status ReadParallel(const ast::Option& option) {
    for (const std::string_view word : {"safe", "restricted", "unsafe"}) {
      if (option.text != word) continue;
      options_.parallel = word[0];
      return Status::Ok();
    }
    return Error(ErrorCode::kSyntaxError)
        .Message("parameter \"parallel\" must be SAFE, RESTRICTED, or UNSAFE");
  }

  SessionCatalog& catalog_;
  Options options_;
};

// What the options must have, and may not have together.
Status CheckOptions(const Options& options) {
  const StepOptions& moving = options.moving;
  if (options.plain.state == nullptr) {
    return Invalid().Message("aggregate stype must be specified");
  }
  if (options.plain.transition == nullptr) {
    return Invalid().Message("aggregate sfunc must be specified");
  }
  if (moving.state != nullptr) {
    const char* const missing = moving.transition == nullptr ? "msfunc"
                                : options.inverse == nullptr ? "minvfunc"
                                                             : nullptr;
    if (missing == nullptr) return Status::Ok();
    return Invalid().Message("aggregate {} must be specified when mstype is specified", missing);
  }
  const std::pair<bool, std::string_view> of_moving[] = {{moving.transition != nullptr, "msfunc"},
                                                         {options.inverse != nullptr, "minvfunc"},
                                                         {moving.final != nullptr, "mfinalfunc"},
                                                         {moving.state_bytes != 0, "msspace"},
                                                         {moving.initial.has_value(), "minitcond"}};
  for (const auto& [is_given, name] : of_moving) {
    if (!is_given) continue;
    return Invalid().Message("aggregate {} must not be specified without mstype", name);
  }
  return Status::Ok();
}

// Makes a routine of the statement.
class Definition {
 public:
  Definition(SessionCatalog& catalog, const Options& options, Routine* routine)
      : catalog_(catalog), options_(options), routine_(*routine) {}

  Status Read(const ast::CreateAggregateStatement& statement) {
    HELIOS_TRY(ReadArguments(statement));
    inputs_ = routine_.InputTypes();
    Aggregate& aggregate = routine_.aggregate.emplace();
    HELIOS_TRY(aggregate.plain.state, ReadState(*options_.plain.state));
    HELIOS_TRY(CheckSerialization(aggregate.plain.state));
    if (options_.moving.state != nullptr) {
      HELIOS_TRY(aggregate.moving.state, ReadState(*options_.moving.state));
    }
    HELIOS_TRY(CheckInitial(options_.plain, aggregate.plain.state));
    HELIOS_TRY(CheckInitial(options_.moving, aggregate.moving.state));
    HELIOS_TRY(const Oid result, ReadSteps(options_.plain, &aggregate.plain));
    routine_.result = {result, -1};
    if (options_.moving.state != nullptr) HELIOS_TRY(ReadMoving(&aggregate));
    if (options_.combine != nullptr) {
      const Oid state = aggregate.plain.state;
      HELIOS_TRY(const sql::AggregateStep combine, FindStep(*options_.combine, {state, state}));
      HELIOS_TRY(CheckResult(combine, "combine", *options_.combine, state));
      aggregate.combine = combine.function;
    }
    HELIOS_TRY(ReadSortOperator(&aggregate));
    NoteDependencies(aggregate);
    return Status::Ok();
  }

 private:
  std::string NameOf(Oid type) const { return FormatType({type, -1}, &catalog_.Lookup()); }

  Status ReadArguments(const ast::CreateAggregateStatement& statement) {
    if (statement.is_old_style) return ReadBaseType();
    if (options_.base_type != nullptr) {
      return Invalid().Message("basetype is redundant with aggregate input type specification");
    }
    if (statement.parameters.size() > kArgumentsMax) {
      return Error(ErrorCode::kTooManyArguments)
          .Message("aggregates cannot have more than {} arguments", kArgumentsMax);
    }
    for (const ast::FunctionParameter& parameter : statement.parameters) {
      HELIOS_TRY(AddArgument(parameter.name, parameter.type, parameter.mode));
    }
    return CheckNames();
  }

  // BASETYPE = "ANY" means no argument.
  Status ReadBaseType() {
    if (options_.base_type == nullptr) {
      return Invalid().Message("aggregate input type must be specified");
    }
    if (Lower(Dotted(options_.base_type->names)) == "any") return Status::Ok();
    return AddArgument("", *options_.base_type, ast::ParameterMode::kIn);
  }

  Status AddArgument(const std::string& name, const ast::TypeName& written,
                     ast::ParameterMode mode) {
    if (written.set_of) return Invalid().Message("aggregates cannot accept set arguments");
    RoutineArgument argument;
    argument.name = name;
    HELIOS_TRY(argument.type, ResolveDeclaredType(catalog_, written));
    argument.type.typmod = -1;
    HELIOS_TRY(RequireTypeUsage(catalog_, argument.type.oid));
    const Oid type = argument.type.oid;
    const TypeInfo* const info = FindType(type);
    const bool is_closed = info != nullptr && info->is_pseudo && !IsPolymorphicType(type) &&
                           type != type_oid::kAny && type != type_oid::kRecord;
    if (is_closed) {
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("aggregates with an argument of type {} are not supported", info->sql_name);
    }
    const auto is_variadic = [](const RoutineArgument& one) {
      return one.mode == RoutineArgument::Mode::kVariadic;
    };
    if (std::ranges::any_of(routine_.arguments, is_variadic)) {
      return Invalid().Message("VARIADIC parameter must be the last input parameter");
    }
    if (mode == ast::ParameterMode::kVariadic) {
      argument.mode = RoutineArgument::Mode::kVariadic;
      HELIOS_TRY(CheckVariadic(type));
    }
    routine_.arguments.push_back(std::move(argument));
    return Status::Ok();
  }

  Status CheckVariadic(Oid type) const {
    if (type == type_oid::kAny) {
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("aggregates with VARIADIC \"any\" are not supported");
    }
    if (type == type_oid::kAnyArray || type == type_oid::kAnyCompatibleArray ||
        ElementTypeOf(type, &catalog_.Lookup()) != kInvalidOid) {
      return Status::Ok();
    }
    return Invalid().Message("VARIADIC parameter must be an array");
  }

  Status CheckNames() const {
    std::set<std::string_view> names;
    for (const RoutineArgument& argument : routine_.arguments) {
      if (argument.name.empty() || names.insert(argument.name).second) continue;
      return Invalid().Message("parameter name \"{}\" used more than once", argument.name);
    }
    return Status::Ok();
  }

  Result<Oid> ReadState(const ast::TypeName& written) {
    HELIOS_TRY(const SqlType type, ResolveDeclaredType(catalog_, written));
    const TypeInfo* const info = FindType(type.oid);
    const bool is_pseudo = info != nullptr && info->is_pseudo;
    if (!is_pseudo && !written.set_of) {
      HELIOS_TRY(RequireTypeUsage(catalog_, type.oid));
      return type.oid;
    }
    if (type.oid == type_oid::kInternal && catalog_.state().IsSuperuser()) {
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("aggregates with a state of type internal are not supported");
    }
    if (!IsPolymorphicType(type.oid) || written.set_of) {
      return Invalid().Message("aggregate transition data type cannot be {}{}",
                               written.set_of ? "SETOF " : "", NameOf(type.oid));
    }
    if (std::ranges::any_of(inputs_, IsPolymorphicType)) return type.oid;
    return Invalid()
        .Message("cannot determine transition data type")
        .Detail("A state of a polymorphic type requires an input of one.");
  }

  Status CheckSerialization(Oid state) const {
    if ((options_.serialize == nullptr) != (options_.deserialize == nullptr)) {
      return Invalid().Message(
          "must specify both or neither of serialization and deserialization functions");
    }
    if (options_.serialize == nullptr || state == type_oid::kInternal) return Status::Ok();
    return Invalid().Message(
        "serialization functions may be specified only when the aggregate transition data type is "
        "internal");
  }

  // The text must be one that the type reads. What a polymorphic one is, the calls will tell.
  Status CheckInitial(const StepOptions& steps, Oid state) const {
    if (!steps.initial.has_value() || IsPolymorphicType(state)) return Status::Ok();
    sql::PlannerContext context = catalog_.MakePlannerContext();
    return sql::CheckAggregateStart(*steps.initial, {state, -1}, context);
  }

  // Gives the type of the result.
  Result<Oid> ReadSteps(const StepOptions& options, Aggregate::Steps* steps) {
    steps->initial = options.initial;
    steps->final_extra = options.final_extra;
    steps->final_modify = options.final_modify;
    steps->state_bytes = options.state_bytes;
    std::vector<Oid> types = {steps->state};
    types.insert(types.end(), inputs_.begin(), inputs_.end());
    HELIOS_TRY(const sql::AggregateStep transition, FindStep(*options.transition, types));
    HELIOS_TRY(CheckResult(transition, "transition", *options.transition, steps->state));
    steps->transition = transition.function;
    const bool has_start =
        !transition.is_strict || options.initial.has_value() ||
        (!inputs_.empty() && expr::IsBinaryCoercible(inputs_[0], steps->state, &catalog_.Lookup()));
    if (!has_start) {
      return Invalid().Message(
          "must not omit initial value when transition function is strict and transition type is "
          "not compatible with input type");
    }
    if (options.final == nullptr) return steps->state;
    if (!options.final_extra) types.resize(1);
    HELIOS_TRY(const sql::AggregateStep final, FindStep(*options.final, types));
    if (options.final_extra && final.is_strict) {
      return Invalid().Message("final function with extra arguments must not be declared STRICT");
    }
    steps->final = final.function;
    const bool is_open = IsPolymorphicType(final.result.oid);
    if (is_open && std::ranges::none_of(inputs_, IsPolymorphicType)) {
      return Error(ErrorCode::kDatatypeMismatch)
          .Message("cannot determine result data type")
          .Detail("A result of a polymorphic type requires an input of one.");
    }
    return final.result.oid;
  }

  Status ReadMoving(Aggregate* aggregate) {
    const Oid state = aggregate->moving.state;
    HELIOS_TRY(const Oid result, ReadSteps(options_.moving, &aggregate->moving));
    std::vector<Oid> types = {state};
    types.insert(types.end(), inputs_.begin(), inputs_.end());
    HELIOS_TRY(const sql::AggregateStep forward, FindStep(*options_.moving.transition, types));
    HELIOS_TRY(const sql::AggregateStep inverse, FindStep(*options_.inverse, types));
    HELIOS_TRY(CheckResult(inverse, "inverse transition", *options_.inverse, state));
    if (forward.is_strict != inverse.is_strict) {
      return Invalid().Message(
          "strictness of aggregate's forward and inverse transition functions must match");
    }
    aggregate->inverse = inverse.function;
    if (result == routine_.result.oid) return Status::Ok();
    return Invalid().Message(
        "moving-aggregate implementation returns type {}, but plain implementation returns type {}",
        NameOf(result), NameOf(routine_.result.oid));
  }

  Result<sql::AggregateStep> FindStep(const ast::TypeName& written, std::vector<Oid> types) const {
    sql::PlannerContext context = catalog_.MakePlannerContext();
    HELIOS_TRY(const sql::AggregateStep step,
               sql::FindAggregateStep(written.names, types, context));
    HELIOS_TRY(
        catalog_.CheckPrivileges({{step.function, catalog::Privilege::kExecute, kInvalidOid, {}}}));
    return step;
  }

  Status CheckResult(const sql::AggregateStep& step, std::string_view what,
                     const ast::TypeName& written, Oid state) const {
    if (step.result.oid == state) return Status::Ok();
    return Error(ErrorCode::kDatatypeMismatch)
        .Message("return type of {} function {} is not {}", what, Dotted(written.names),
                 NameOf(state));
  }

  Status ReadSortOperator(Aggregate* aggregate) const {
    const ast::NameList& name = options_.sort_operator;
    if (name.empty()) return Status::Ok();
    if (inputs_.size() != 1) {
      return Invalid().Message(
          "sort operator can only be specified for single-argument aggregates");
    }
    const Oid type = inputs_[0];
    const std::string schema = name.size() < 2 ? "" : name[name.size() - 2];
    if (schema.empty() || schema == "pg_catalog") {
      for (const expr::Operator* op : expr::OperatorsNamed(name.back())) {
        if (op->left == type && op->right == type) aggregate->sort_operator = op->oid;
      }
    }
    const std::shared_ptr<const catalog::Snapshot> snapshot = catalog_.Current();
    for (const catalog::UserOperator* op : catalog::OperatorsOfUsers(*snapshot, name.back())) {
      if (aggregate->sort_operator != kInvalidOid) break;
      const bool is_meant = schema.empty()
                                ? std::ranges::count(catalog_.SearchPath(), op->schema) > 0
                                : snapshot->FindSchema(op->schema)->name == schema;
      if (is_meant && op->left == type && op->right == type) aggregate->sort_operator = op->oid;
    }
    if (aggregate->sort_operator != kInvalidOid) return Status::Ok();
    return Error(ErrorCode::kUndefinedFunction)
        .Message("operator does not exist: {0} {1} {0}", NameOf(type), Dotted(name));
  }

  // Types are found by themselves.
  void NoteDependencies(const Aggregate& aggregate) {
    std::vector<Oid> used = aggregate.Functions();
    used.push_back(aggregate.sort_operator);
    for (const Oid oid : used) {
      const bool is_known = oid < kFirstUserOid || std::ranges::count(routine_.depends_on, oid) > 0;
      if (!is_known) routine_.depends_on.push_back(oid);
    }
  }

  SessionCatalog& catalog_;
  const Options& options_;
  Routine& routine_;
  std::vector<Oid> inputs_;  // Types of the arguments.
};

}  // namespace

Status RunCreateAggregate(SessionCatalog& catalog, const ast::CreateAggregateStatement& statement) {
  HELIOS_TRY(const Oid schema, CreationSchema(catalog, statement.name));
  HELIOS_TRY(catalog.LockName(schema, statement.name.back() + "()"));
  HELIOS_TRY(const Options options, OptionReader(catalog).Read(statement));
  if (statement.direct_count >= 0) {
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("ordered-set aggregates of users are not supported");
  }
  HELIOS_TRY(CheckOptions(options));
  auto routine = std::make_shared<Routine>();
  routine->name = statement.name.back();
  routine->schema = schema;
  routine->routine_kind = Routine::RoutineKind::kAggregate;
  routine->volatility = 'i';
  routine->cost = 1;
  routine->parallel = options.parallel;
  HELIOS_TRY(Definition(catalog, options, routine.get()).Read(statement));
  routine->UpdateSignature();
  return SaveRoutine(catalog, std::move(routine), statement.or_replace).status();
}

}  // namespace helios::compute
