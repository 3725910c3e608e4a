#include "common/expr/function_registry.h"

#include <charconv>
#include <deque>
#include <memory>
#include <unordered_map>

#include "common/expr/argument_names.h"
#include "common/expr/function_library.h"
#include "common/expr/internal/text_search_functions.h"
#include "common/expr/kernel/families.h"
#include "common/expr/newer_functions.h"
#include "common/expr/routine_call.h"
#include "common/types/compare.h"
#include "common/types/range_type.h"
#include "common/types/reg_type.h"
#include "common/types/type_lookup.h"

namespace helios::expr {
namespace {

constexpr ProcRow kProcs[] = {
#define HELIOS_PROC(oid, name, key, arguments, result, flags, defaults, names, outputs, sql) \
  {oid, name, key, arguments, result, flags, defaults, names, outputs, sql},
#include "common/expr/tables/extension_functions.def"
#include "common/expr/tables/generated/functions.def"
#include "common/expr/tables/syntax_functions.def"
#undef HELIOS_PROC
    // Of the extension with this name, but always there.
    {8970, "pg_stat_statements_reset", "pg_stat_statements_reset", "26 26 20", type_oid::kVoid,
     "sv--", 3, "userid,dbid,queryid", "", "0, 0, 0"},
    // HeliosDB's own.
    {8997, "helios_estimate", "helios_estimate", "25 701", type_oid::kRecord, "sv-r", 1,
     "query,confidence", "answer 23,share_read 701,is_exact 16,elapsed_ms 701,result 114", "0.95"},
    // Procedures: query/sql/built_in_procedures.h.
    {8950, "helios_move_shard", "helios_move_shard", "2205 23 19", type_oid::kVoid, "-v-p", 0,
     "relation,shard,target", "", ""},
    {8951, "helios_set_shards", "helios_set_shards", "2205 23", type_oid::kVoid, "-v-p", 0,
     "relation,shards", "", ""},
    {8952, "helios_rebalance_shards", "helios_rebalance_shards", "2205", type_oid::kVoid, "-v-p", 1,
     "relation", "", "NULL"},
    {8953, "helios_place_shards_like", "helios_place_shards_like", "2205 2205", type_oid::kVoid,
     "-v-p", 0, "relation,model", "", ""},
    {8975, "helios_archive_sync", "helios_archive_sync", "", type_oid::kText, "sv--", 0, "", "",
     ""},
    {8976, "helios_archive_base", "helios_archive_base", "", type_oid::kText, "sv--", 0, "", "",
     ""},
    {8949, "helios_invalidate_constraint", "helios_invalidate_constraint", "26", type_oid::kBool,
     "sv--", 0, "", "", ""},
    {8977, "helios_index_name", "helios_index_name", "26", type_oid::kText, "ss--", 0, "", "", ""},
    {8978, "helios_constraint_is_enforced", "helios_constraint_is_enforced", "26 26",
     type_oid::kBool, "ss--", 0, "", "", ""},
    {8979, "helios_rotate_key", "helios_rotate_key", "", type_oid::kText, "sv--", 0, "", "", ""},
    {8995, "helios_create_token", "helios_create_token", "25 19 1186", type_oid::kText, "-v--", 2,
     "name,role,valid_for", "", "NULL, NULL"},
    {8996, "helios_revoke_token", "helios_revoke_token", "25 19", type_oid::kVoid, "-v--", 1,
     "name,role", "", "NULL"},
    {8999, "helios_backup", "helios_backup", "25 23", type_oid::kText, "sv--", 1, "directory,keep",
     "", "0"},
    // Not of pg_catalog: called by its full name only, with which it is listed here.
    {9000, "information_schema._pg_expandarray", "_pg_expandarray", "2277", type_oid::kRecord,
     "si-r", 0, "", "x 2283,n 23", ""},
    // The arguments are rows of pg_attribute and pg_type.
    {9901, "information_schema._pg_truetypid", "_pg_truetypid", "2249 2249", type_oid::kOid, "si--",
     0, "", "", ""},
    {9902, "information_schema._pg_truetypmod", "_pg_truetypmod", "2249 2249", type_oid::kInt4,
     "si--", 0, "", "", ""},
    {9903, "information_schema._pg_char_max_length", "_pg_char_max_length", "26 23",
     type_oid::kInt4, "si--", 0, "", "", ""},
    {9904, "information_schema._pg_index_position", "_pg_index_position", "26 21", type_oid::kInt4,
     "ss--", 0, "", "", ""},
};

constexpr ProcRow kNewerProcs[] = {
#define HELIOS_PROC(...) {__VA_ARGS__},
#include "common/expr/tables/generated/newer_functions.def"
#undef HELIOS_PROC
    // PostgreSQL has given the older functions a second argument, which stored calls lack.
    {8901, "json_strip_nulls", "json_strip_nulls_in", "114 16", 114, "si--", 0,
     "target,strip_in_arrays", "", ""},
    {8902, "jsonb_strip_nulls", "json_strip_nulls_in", "3802 16", 3802, "si--", 0,
     "target,strip_in_arrays", "", ""},
};

constexpr AggregateRow kNewerAggregates[] = {
#define HELIOS_AGGREGATE(...) {__VA_ARGS__, ""},
#include "common/expr/tables/generated/newer_aggregates.def"
#undef HELIOS_AGGREGATE
};

constexpr OperatorRow kOperators[] = {
#define HELIOS_OPERATOR(oid, name, left, right, result, function, commutator, negator) \
  {oid, name, left, right, result, function, commutator, negator, ""},
#include "common/expr/tables/generated/operators.def"
#undef HELIOS_OPERATOR
#define HELIOS_EXTENSION_OPERATOR(extension, oid, name, left, right, result, function, commutator, \
                                  negator)                                                         \
  {oid, name, left, right, result, function, commutator, negator, extension},
#include "common/expr/tables/extension_operators.def"
#undef HELIOS_EXTENSION_OPERATOR
};

struct CastRow {
  Oid source;
  Oid target;
  char context;
  char method;
  Oid function;
};
constexpr CastRow kCasts[] = {
#define HELIOS_CAST(source, target, context, method, function) \
  {source, target, context, method, function},
#include "common/expr/tables/extension_casts.def"
#include "common/expr/tables/generated/casts.def"
#undef HELIOS_CAST
};

constexpr AggregateRow kAggregates[] = {
#define HELIOS_AGGREGATE(oid, name, arguments, result, flags, direct) \
  {oid, name, arguments, result, flags, direct, ""},
#include "common/expr/tables/generated/aggregates.def"
#include "common/expr/tables/generated/newer_aggregates.def"
#undef HELIOS_AGGREGATE
#define HELIOS_EXTENSION_AGGREGATE(extension, oid, name, arguments, result) \
  {oid, name, arguments, result, "n-", 0, extension},
#include "common/expr/tables/extension_aggregates.def"
#undef HELIOS_EXTENSION_AGGREGATE
};

struct WindowRow {
  Oid oid;
  std::string_view name;
  std::string_view arguments;
  Oid result;
};
constexpr WindowRow kWindows[] = {
#define HELIOS_WINDOW(oid, name, arguments, result) {oid, name, arguments, result},
#include "common/expr/tables/generated/window_functions.def"
#undef HELIOS_WINDOW
};

// "a,b,,c" to four names; nothing of an empty text.
std::vector<std::string> SplitList(std::string_view text, std::string_view separator) {
  std::vector<std::string> parts;
  while (!text.empty()) {
    const size_t end = text.find(separator);
    parts.emplace_back(text.substr(0, end));
    if (end == std::string_view::npos) break;
    text.remove_prefix(end + separator.size());
    if (text.empty()) parts.emplace_back();
  }
  return parts;
}
std::vector<Oid> ParseOids(std::string_view text) {
  std::vector<Oid> oids;
  for (const std::string& part : SplitList(text, " ")) {
    Oid oid = 0;
    std::from_chars(part.data(), part.data() + part.size(), oid);
    oids.push_back(oid);
  }
  return oids;
}

Status Unsupported(FunctionCall& call, Arguments, size_t, Vector*) {
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("function {} is not supported for these argument types",
               call.function == nullptr ? "" : call.function->name);
}
Result<std::unique_ptr<TableFunctionState>> UnsupportedTable(EvalContext&,
                                                             std::span<const Vector* const>, size_t,
                                                             std::span<const SqlType>) {
  return Error(ErrorCode::kFeatureNotSupported)
      .Message("this set-returning function is not supported for these argument types");
}

template <typename T>
class NameIndex {
 public:
  const T* Add(std::unique_ptr<T> item) {
    const T* pointer = item.get();
    items_.push_back(std::move(item));
    all_.push_back(pointer);
    by_name_[pointer->name].push_back(pointer);
    return pointer;
  }
  std::span<const T* const> Named(std::string_view name) const {
    const auto found = by_name_.find(name);
    if (found == by_name_.end()) return {};
    return found->second;
  }
  std::span<const T* const> All() const { return all_; }

 private:
  std::deque<std::unique_ptr<T>> items_;
  std::vector<const T*> all_;
  std::unordered_map<std::string_view, std::vector<const T*>> by_name_;
};

uint64_t PairKey(Oid left, Oid right) { return uint64_t{left} << 32 | right; }

// PostgreSQL's rows, then those of each library.
template <typename Row>
std::vector<Row> WithLibraries(std::span<const Row> own, auto rows) {
  std::vector<Row> all(own.begin(), own.end());
  for (const FunctionLibrary& library : FunctionLibraries()) {
    all.insert(all.end(), (library.*rows).begin(), (library.*rows).end());
  }
  return all;
}

bool IsOfLibrary(const ProcRow& row) {
  return IsLibrarySchema(row.name.substr(0, row.name.find('.')));
}

class Registry {
 public:
  Registry() {
    AddFunctions();
    AddOperators();
    AddCasts();
    AddAggregates();
    AddWindowFunctions();
  }

  NameIndex<ScalarFunction> scalars;
  NameIndex<TableFunction> tables;
  NameIndex<AggregateFunction> aggregates;
  std::unordered_map<Oid, std::vector<std::string>> table_argument_names;
  NameIndex<WindowFunction> windows;
  NameIndex<Operator> operators;
  std::vector<const Cast*> all_casts;
  std::unordered_map<uint64_t, const Cast*> casts;

 private:
  void AddFunctions();
  void AddScalar(const ProcRow& row, const KernelEntry* kernel);
  void AddTable(const ProcRow& row, TableFunctionStart start);
  void AddOperators();
  void AddCasts();
  void AddAggregates();
  void AddWindowFunctions();

  std::unordered_map<Oid, const ScalarFunction*> by_oid_;
  std::deque<Cast> cast_items_;
};

void Registry::AddFunctions() {
  std::unordered_map<std::string_view, const KernelEntry*> kernels;
  for (const auto& family : WithLibraries(ScalarFamilies(), &FunctionLibrary::kernels)) {
    for (const KernelEntry& entry : family) kernels.emplace(entry.key, &entry);
  }
  std::unordered_map<std::string_view, TableFunctionStart> starts;
  for (const auto& family : TableFamilies()) {
    for (const TableKernelEntry& entry : family) starts.emplace(entry.key, entry.start);
  }
  for (const auto& entry : WithLibraries<TableKernelEntry>({}, &FunctionLibrary::table_kernels)) {
    starts.emplace(entry.key, entry.start);
  }
  std::vector<ProcRow> procs = WithLibraries<ProcRow>(kProcs, &FunctionLibrary::functions);
  for (const ProcRow& row : kNewerProcs) {
    // The session answers by name, and would mistake a new overload for an older one.
    const bool is_session =
        IsSessionFunction(row.name) && std::ranges::count(kProcs, row.name, &ProcRow::name) == 0;
    if (is_session || kernels.contains(row.key) || starts.contains(row.key)) procs.push_back(row);
  }
  // A name with one kernel brings all its overloads: resolution must choose as PostgreSQL does.
  std::unordered_map<std::string_view, bool> known_names;
  for (const ProcRow& row : procs) {
    known_names[row.name] |= kernels.contains(row.key) || starts.contains(row.key);
  }
  static constexpr KernelEntry kSession = {"", CallSession};
  for (const ProcRow& row : procs) {
    const bool is_session = IsSessionFunction(row.name) || (row.key.empty() && IsOfLibrary(row));
    const bool is_procedure = row.flags[3] == 'p';  // CALL runs it, and needs no kernel.
    if (!known_names[row.name] && !is_session && !is_procedure) continue;
    const auto start = starts.find(row.key);
    // json_to_record is no set but gives columns as one.
    if (row.flags[3] == 'r' || start != starts.end()) {
      AddTable(row, start == starts.end() ? UnsupportedTable : start->second);
      continue;
    }
    const auto kernel = kernels.find(row.key);
    if (kernel != kernels.end()) {
      AddScalar(row, kernel->second);
    } else {
      AddScalar(row, is_session ? &kSession : nullptr);
    }
  }
}

void Registry::AddScalar(const ProcRow& row, const KernelEntry* kernel) {
  auto function = std::make_unique<ScalarFunction>();
  function->oid = row.oid;
  function->name = row.name;
  function->arguments = ParseOids(row.arguments);
  function->result = row.result;
  function->strict = row.flags[0] == 's';
  function->volatility = static_cast<Volatility>(row.flags[1]);
  function->variadic = row.flags[2] == 'v';
  function->kernel = kernel == nullptr ? Unsupported : kernel->kernel;
  function->select = kernel == nullptr ? nullptr : kernel->select;
  function->is_of_dialect = IsOfLibrary(row);
  function->sets_variable = row.flags.substr(4) == "w";
  function->drops_collation = row.flags.substr(4) == "b";
  function->needs_session = function->kernel == CallSession || IsRoutine(*function) ||
                            IsSessionFunction(row.name) || AsksForTextSearchConfig(row.key);
  function->default_count = row.default_count;
  function->argument_names = SplitList(row.argument_names, ",");
  function->default_sql = SplitList(row.defaults, ", ");
  by_oid_[row.oid] = scalars.Add(std::move(function));
}

void Registry::AddTable(const ProcRow& row, TableFunctionStart start) {
  auto function = std::make_unique<TableFunction>();
  function->oid = row.oid;
  function->name = row.name;
  function->arguments = ParseOids(row.arguments);
  function->result = row.result;
  // What gives one record gives one of NULLs for NULL, not none.
  function->strict = row.flags[0] == 's' && row.flags[3] == 'r';
  function->volatility = static_cast<Volatility>(row.flags[1]);
  function->variadic = row.flags[2] == 'v';
  function->default_count = row.default_count;
  function->default_sql = SplitList(row.defaults, ", ");
  function->start = start;
  table_argument_names[row.oid] = SplitList(row.argument_names, ",");
  for (const std::string& output : SplitList(row.outputs, ",")) {
    const size_t space = output.find(' ');
    function->column_names.push_back(output.substr(0, space));
    function->column_types.push_back(ParseOids(output.substr(space + 1)).front());
  }
  if (function->column_names.empty() && row.result != type_oid::kRecord) {
    // Those of extensions are registered as "extension.function".
    function->column_names.emplace_back(row.name.substr(row.name.find('.') + 1));
    function->column_types.push_back(row.result);
  }
  tables.Add(std::move(function));
}

void Registry::AddOperators() {
  for (const OperatorRow& row :
       WithLibraries<OperatorRow>(kOperators, &FunctionLibrary::operators)) {
    const auto function = by_oid_.find(row.function);
    if (function == by_oid_.end()) continue;
    auto item = std::make_unique<Operator>();
    *item = {row.oid,          row.name,       row.left,    row.right,    row.result,
             function->second, row.commutator, row.negator, row.extension};
    operators.Add(std::move(item));
  }
}

void Registry::AddCasts() {
  for (const CastRow& row : kCasts) {
    const ScalarFunction* function = nullptr;
    if (row.method == 'f') {
      const auto found = by_oid_.find(row.function);
      if (found == by_oid_.end()) continue;
      function = found->second;
    }
    cast_items_.push_back({row.source, row.target, static_cast<CastContext>(row.context),
                           static_cast<CastMethod>(row.method), function});
    all_casts.push_back(&cast_items_.back());
    casts[PairKey(row.source, row.target)] = &cast_items_.back();
  }
}

void Registry::AddAggregates() {
  std::unordered_map<std::string, const AggregateEntry*> entries;
  for (const auto& family : AggregateFamilies()) {
    for (const AggregateEntry& entry : family) {
      entries.emplace(std::string(entry.name) + "/" + std::string(entry.arguments), &entry);
    }
  }
  for (const FunctionLibrary& library : FunctionLibraries()) {
    for (const AggregateEntry& entry : library.aggregate_kernels) {
      entries.emplace(std::string(entry.name) + "/" + std::string(entry.arguments), &entry);
    }
  }
  for (const AggregateRow& row :
       WithLibraries<AggregateRow>(kAggregates, &FunctionLibrary::aggregates)) {
    auto entry = entries.find(std::string(row.name) + "/" + std::string(row.arguments));
    if (entry == entries.end()) entry = entries.find(std::string(row.name) + "/*");
    if (entry == entries.end()) continue;
    auto function = std::make_unique<AggregateFunction>(entry->second->behaviour);
    function->oid = row.oid;
    function->name = row.name;
    function->arguments = ParseOids(row.arguments);
    function->result = row.result;
    function->variadic = row.flags[1] == 'v';
    function->is_ordered_set = row.flags[0] != 'n';
    function->is_hypothetical = row.flags[0] == 'h';
    function->direct_count = row.direct_count;
    function->extension = row.extension;
    aggregates.Add(std::move(function));
  }
}

void Registry::AddWindowFunctions() {
  static constexpr std::pair<std::string_view, WindowFunctionKind> kKinds[] = {
      {"row_number", WindowFunctionKind::kRowNumber},
      {"rank", WindowFunctionKind::kRank},
      {"dense_rank", WindowFunctionKind::kDenseRank},
      {"percent_rank", WindowFunctionKind::kPercentRank},
      {"cume_dist", WindowFunctionKind::kCumeDist},
      {"ntile", WindowFunctionKind::kNtile},
      {"lag", WindowFunctionKind::kLag},
      {"lead", WindowFunctionKind::kLead},
      {"first_value", WindowFunctionKind::kFirstValue},
      {"last_value", WindowFunctionKind::kLastValue},
      {"nth_value", WindowFunctionKind::kNthValue},
  };
  for (const WindowRow& row : kWindows) {
    for (const auto& [name, kind] : kKinds) {
      if (name != row.name) continue;
      auto function = std::make_unique<WindowFunction>();
      function->oid = row.oid;
      function->name = row.name;
      function->kind = kind;
      function->arguments = ParseOids(row.arguments);
      function->result = row.result;
      windows.Add(std::move(function));
    }
  }
}

const Registry& TheRegistry() {
  static const Registry* const registry = new Registry();
  return *registry;
}

// The type whose operators a type without its own uses.
Oid ComparisonType(Oid type) {
  switch (type) {
    case type_oid::kVarchar:
    case type_oid::kPgNodeTree:
      return type_oid::kText;
    case type_oid::kCidr:
      return type_oid::kInet;
    case type_oid::kRecordArray:
      return type_oid::kAnyArray;
    default:
      break;
  }
  if (IsRegType(type)) return type_oid::kOid;
  if (IsRangeType(type)) return type_oid::kAnyRange;
  if (IsMultirangeType(type)) return type_oid::kAnyMultirange;
  // An enum, a domain or an array of the user's: the kernels look at the actual type.
  if (type >= kFirstUserOid) return type_oid::kAnyEnum;
  const TypeInfo* info = FindType(type);
  if (info != nullptr && info->element != kInvalidOid && info->category == TypeCategory::kArray &&
      type != type_oid::kOidVector) {
    return type_oid::kAnyArray;
  }
  return type;
}
const Operator* FindComparison(std::string_view name, Oid type) {
  // What a geometric type calls = and < is no order of its values. Arrays are as their elements.
  const TypeInfo* const info = FindType(type);
  const Oid compared = info == nullptr || info->element == kInvalidOid ? type : info->element;
  if (CompareFunctionOf(compared, PhysicalTypeOf(compared)) == nullptr) return nullptr;
  const Oid operand = ComparisonType(type);
  for (const Operator* candidate : TheRegistry().operators.Named(name)) {
    if (candidate->left == operand && candidate->right == operand) return candidate;
  }
  return nullptr;
}

}  // namespace

std::span<const ScalarFunction* const> ScalarFunctionsNamed(std::string_view name) {
  return TheRegistry().scalars.Named(name);
}
std::span<const TableFunction* const> TableFunctionsNamed(std::string_view name) {
  return TheRegistry().tables.Named(name);
}
std::span<const std::string> ArgumentNamesOf(const TableFunction& function) {
  const auto& known = TheRegistry().table_argument_names;
  const auto found = known.find(function.oid);
  return found != known.end() ? std::span<const std::string>(found->second)
                              : std::span<const std::string>();
}
std::span<const AggregateFunction* const> AggregatesNamed(std::string_view name) {
  return TheRegistry().aggregates.Named(name);
}
std::span<const WindowFunction* const> WindowFunctionsNamed(std::string_view name) {
  return TheRegistry().windows.Named(name);
}

const ScalarFunction* FindFunction(std::string_view name, std::span<const Oid> arguments) {
  for (const ScalarFunction* function : ScalarFunctionsNamed(name)) {
    if (std::equal(function->arguments.begin(), function->arguments.end(), arguments.begin(),
                   arguments.end())) {
      return function;
    }
  }
  return nullptr;
}

std::span<const Operator* const> OperatorsNamed(std::string_view name) {
  return TheRegistry().operators.Named(name);
}
const Operator* EqualityOperator(Oid type) { return FindComparison("=", type); }
const Operator* LessOperator(Oid type) { return FindComparison("<", type); }

namespace {
// Of any range type of users.
const Cast* CastToMultirange() {
  static constexpr Oid kArguments[] = {type_oid::kAnyRange};
  static const Cast cast = {type_oid::kAnyRange, type_oid::kAnyMultirange, CastContext::kExplicit,
                            CastMethod::kFunction, FindFunction("multirange", kArguments)};
  return &cast;
}
}  // namespace

const Cast* FindCast(Oid source, Oid target) {
  if (IsUserRange(source) && target == MultirangeOfUserRange(source)) return CastToMultirange();
  const auto& casts = TheRegistry().casts;
  const auto found = casts.find(PairKey(source, target));
  return found == casts.end() ? nullptr : found->second;
}
std::span<const Cast* const> AllCasts() { return TheRegistry().all_casts; }

bool IsBinaryCoercible(Oid source, Oid target, const TypeLookup* lookup) {
  namespace t = type_oid;
  using UserKind = TypeLookup::UserKind;
  const auto find_user = [lookup](Oid type) {
    return type < kFirstUserOid || lookup == nullptr ? nullptr : lookup->FindUserType(type);
  };
  const auto is_kind = [&find_user](Oid type, UserKind kind) {
    const TypeLookup::UserType* user = find_user(type);
    return user != nullptr && user->kind == kind;
  };
  if (source == target || target == t::kAny || target == t::kAnyElement ||
      target == t::kAnyCompatible) {
    return true;
  }
  while (is_kind(source, UserKind::kDomain)) source = find_user(source)->base.oid;
  if (source == target) return true;
  const Oid element = ElementTypeOf(source, lookup);
  const bool is_old_vector = source == t::kInt2Vector || source == t::kOidVector;
  if (target == t::kAnyArray || target == t::kAnyCompatibleArray) {
    return element != kInvalidOid && !is_old_vector;
  }
  if (target == t::kAnyNonArray || target == t::kAnyCompatibleNonArray) {
    return element == kInvalidOid && !is_old_vector;
  }
  if (target == t::kAnyEnum) return is_kind(source, UserKind::kEnum);
  if (target == t::kAnyRange || target == t::kAnyCompatibleRange) return IsRangeType(source);
  if (target == t::kAnyMultirange || target == t::kAnyCompatibleMultirange) {
    return IsMultirangeType(source);
  }
  if (target == t::kRecord) return is_kind(source, UserKind::kComposite);
  if (target == t::kRecordArray) return is_kind(element, UserKind::kComposite);
  const Cast* cast = FindCast(source, target);
  return cast != nullptr && cast->method == CastMethod::kBinary &&
         cast->context == CastContext::kImplicit;
}

std::span<const ScalarFunction* const> AllScalarFunctions() { return TheRegistry().scalars.All(); }
std::span<const TableFunction* const> AllTableFunctions() { return TheRegistry().tables.All(); }
std::span<const AggregateFunction* const> AllAggregates() { return TheRegistry().aggregates.All(); }
std::span<const WindowFunction* const> AllWindowFunctions() { return TheRegistry().windows.All(); }
std::span<const Operator* const> AllOperators() { return TheRegistry().operators.All(); }

bool IsNewerFunction(Oid function) {
  return std::ranges::count(kNewerProcs, function, &ProcRow::oid) > 0 ||
         std::ranges::count(kNewerAggregates, function, &AggregateRow::oid) > 0;
}

}  // namespace helios::expr
