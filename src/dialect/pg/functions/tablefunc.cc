// crosstab and connectby of the extension tablefunc.

#include <algorithm>
#include <map>

#include "common/types/io.h"
#include "dialect/pg/functions/text_rows.h"
#include "query/engine/routines/pl_host.h"
#include "query/engine/routines/routine_runner.h"
#include "query/engine/session_impl.h"
#include "query/sql/deparse/deparse.h"

namespace helios::compute {
namespace {

Error WrongReturnType(ErrorCode code = ErrorCode::kDatatypeMismatch) {
  return std::move(Error(code).Message("invalid return type"));
}

// The statement gives names of rows, categories and values; the result has a column for the names
// and others of the type of the values.
Status CheckCrossTab(std::span<const SqlType> given, std::span<const SqlType> wanted) {
  constexpr size_t kColumns = 3;
  if (given.size() != kColumns) {
    return Error(ErrorCode::kInvalidParameterValue)
        .Message("invalid source data SQL statement")
        .Detail("The provided SQL must return 3 columns: rowid, category, and values.");
  }
  const auto is_value = [&](const SqlType& type) { return type.oid == given[2].oid; };
  const bool has_values = wanted.size() > 1;
  if (has_values && wanted[0].oid != given[0].oid) {
    return WrongReturnType().Detail("SQL rowid datatype does not match return rowid datatype.");
  }
  if (has_values && std::ranges::all_of(wanted.subspan(1), is_value)) return Status::Ok();
  return Error(ErrorCode::kSyntaxError)
      .Message("return and sql tuple descriptions are incompatible");
}

// Rows that follow one another with the same name become one, which takes their values from left to
// right. The categories only decide the order in which the statement gives them.
Status CrossTab(const SetCall& call) {
  TextRowWriter writer(call);
  TextRow result;
  size_t filled = 0;
  HELIOS_TRY(RunText(call.session, call.arguments[0].bytes(),
                     [&](std::span<const SqlType> types, const TextRow& row) -> Status {
                       if (result.empty()) HELIOS_TRY(CheckCrossTab(types, call.columns));
                       if (result.empty() || row[0] != result[0]) {
                         if (!result.empty()) HELIOS_TRY(writer.Add(result));
                         result.assign(call.columns.size(), std::nullopt);
                         result[0] = row[0];
                         filled = 1;
                       }
                       if (filled < result.size()) result[filled++] = row[2];
                       return Status::Ok();
                     }));
  if (!result.empty()) HELIOS_TRY(writer.Add(result));
  return writer.Finish();
}

using Categories = std::map<std::string, size_t, std::less<>>;  // With their places.

Result<Categories> ReadCategories(const SetCall& call) {
  Categories categories;
  const auto take = [&](std::span<const SqlType> types, const TextRow& row) -> Status {
    if (types.size() != 1) {
      categories.clear();
      return Status::Ok();
    }
    if (!row[0].has_value()) {
      return Error(ErrorCode::kSyntaxError)
          .Message("provided \"categories\" SQL must not return NULL values");
    }
    if (categories.emplace(*row[0], categories.size()).second) return Status::Ok();
    return Error(ErrorCode::kDuplicateObject).Message("duplicate category name");
  };
  HELIOS_TRY(RunText(call.session, call.arguments[1].bytes(), take));
  if (!categories.empty()) return categories;
  return Error(ErrorCode::kSyntaxError)
      .Message("provided \"categories\" SQL must return 1 column of at least one row");
}

// The second statement names the categories, one for each column behind those that the first one
// gives before category and value.
Status CrossTabOfCategories(const SetCall& call) {
  HELIOS_TRY(const Categories categories, ReadCategories(call));
  TextRowWriter writer(call);
  TextRow result;
  const auto take = [&](std::span<const SqlType> types, const TextRow& row) -> Status {
    if (types.size() < 3) {
      return Error(ErrorCode::kInvalidParameterValue)
          .Message("invalid source data SQL statement")
          .Detail("The provided SQL must return 3  columns; rowid, category, and values.");
    }
    const size_t before = types.size() - 2;
    if (call.columns.size() != before + categories.size()) {
      return WrongReturnType(ErrorCode::kSyntaxError)
          .Detail("Query-specified return tuple has {} columns but crosstab returns {}.",
                  call.columns.size(), before + categories.size());
    }
    if (result.empty() || row[0] != result[0]) {
      if (!result.empty()) HELIOS_TRY(writer.Add(result));
      result.assign(call.columns.size(), std::nullopt);
      std::copy_n(row.begin(), before, result.begin());
    }
    const std::optional<std::string>& category = row[before];
    const auto found = category ? categories.find(*category) : categories.end();
    if (found != categories.end()) result[before + found->second] = row[before + 1];
    return Status::Ok();
  };
  HELIOS_TRY(RunText(call.session, call.arguments[0].bytes(), take));
  if (!result.empty()) HELIOS_TRY(writer.Add(result));
  return writer.Finish();
}

// Descends from one key to those whose parent it is, in depth first.
class Hierarchy {
 public:
  // `has_order`: an argument names the column that orders children, and the last column of the
  // result counts the rows.
  Hierarchy(const SetCall& call, bool has_order)
      : call_(call), writer_(call), has_order_(has_order) {
    const std::span<const Value> arguments = call.arguments;
    const size_t start = has_order ? 4 : 3;
    start_ = arguments[start].bytes();
    depth_max_ = arguments[start + 1].As<int32_t>();
    has_branch_ = arguments.size() > start + 2;
    if (has_branch_) delimiter_ = arguments[start + 2].bytes();
  }

  Status Run() {
    HELIOS_TRY(CheckColumns());
    HELIOS_TRY(Visit({start_, std::nullopt, 0, start_}));
    while (!waiting_.empty()) {
      const Node node = std::move(waiting_.back());
      waiting_.pop_back();
      HELIOS_TRY(Visit(node));
    }
    return writer_.Finish();
  }

 private:
  struct Node {
    std::string key;
    std::optional<std::string> parent;
    int32_t level = 0;
    std::string branch;  // The keys from the start on.
  };

  Status CheckColumns() const {
    const std::span<const SqlType> columns = call_.columns;
    const size_t count = 3 + (has_branch_ ? 1 : 0) + (has_order_ ? 1 : 0);
    if (columns.size() != count) {
      return WrongReturnType().Detail("Query-specified return tuple has wrong number of columns.");
    }
    if (columns[0].oid != columns[1].oid) {
      return WrongReturnType().Detail("First two columns must be the same type.");
    }
    if (columns[2].oid != type_oid::kInt4) {
      return WrongReturnType().Detail("Third column must be type integer.");
    }
    if (has_branch_ && columns[3].oid != type_oid::kText) {
      return WrongReturnType().Detail("Fourth column must be type text.");
    }
    if (!has_order_ || columns.back().oid == type_oid::kInt4) return Status::Ok();
    return Error(ErrorCode::kDatatypeMismatch)
        .Message(
            "query-specified return tuple not valid for Connectby: {} column must be type "
            "integer",
            has_branch_ ? "fifth" : "fourth");
  }

  Status CheckKeys(std::span<const SqlType> types) const {
    constexpr std::string_view kNames[] = {"key", "parent key"};
    const TypeLookup* lookup = &call_.session.catalog().Lookup();
    for (size_t i = 0; i < std::size(kNames); ++i) {
      if (types[i].oid == call_.columns[i].oid) continue;
      return WrongReturnType().Detail(
          "SQL {0} field type {1} does not match return {0} field type {2}.", kNames[i],
          FormatType(call_.columns[i], lookup), FormatType(types[i], lookup));
    }
    return Status::Ok();
  }

  // Table and columns stand in the statement as they were written.
  std::string ChildrenOf(const std::string& key) const {
    const std::string& table = call_.arguments[0].bytes();
    const std::string& key_column = call_.arguments[1].bytes();
    const std::string& parent_column = call_.arguments[2].bytes();
    std::string text = fmt::format(
        "SELECT {0}, {1} FROM {2} WHERE {1} = {3} AND {0} IS NOT NULL "
        "AND {0} <> {1}",
        key_column, parent_column, table, sql::QuoteLiteral(key));
    if (has_order_) text += " ORDER BY " + call_.arguments[3].bytes();
    return text;
  }

  Status Visit(const Node& node) {
    HELIOS_TRY(call_.session.routines().pl_host().CheckInterrupts());
    TextRow row = {node.key, node.parent, std::to_string(node.level)};
    if (has_branch_) row.emplace_back(node.branch);
    if (has_order_) row.emplace_back(std::to_string(++row_count_));
    HELIOS_TRY(writer_.Add(row));
    if (depth_max_ > 0 && node.level >= depth_max_) return Status::Ok();
    const size_t first = waiting_.size();
    const std::string above = delimiter_ + node.branch + delimiter_;
    const auto take = [&](std::span<const SqlType> types, const TextRow& child) -> Status {
      HELIOS_TRY(CheckKeys(types));
      const std::string& key = *child[0];
      if (above.find(delimiter_ + key + delimiter_) != std::string::npos) {
        return Error(ErrorCode::kInvalidRecursion).Message("infinite recursion detected");
      }
      waiting_.push_back({key, child[1], node.level + 1, node.branch + delimiter_ + key});
      return Status::Ok();
    };
    HELIOS_TRY(RunText(call_.session, ChildrenOf(node.key), take));
    // The first child is the next to be visited.
    std::reverse(waiting_.begin() + static_cast<ptrdiff_t>(first), waiting_.end());
    return Status::Ok();
  }

  const SetCall& call_;
  TextRowWriter writer_;
  const bool has_order_;
  std::string start_;
  int32_t depth_max_ = 0;  // 0: none.
  bool has_branch_ = false;
  std::string delimiter_ = "~";
  std::vector<Node> waiting_;  // The next one last.
  int32_t row_count_ = 0;
};

template <bool kHasOrder>
Status ConnectBy(const SetCall& call) {
  return Hierarchy(call, kHasOrder).Run();
}

}  // namespace

SetFunction FindSetFunction(Oid oid) {
  // The OIDs of common/expr/tables.
  switch (oid) {
    case 3685:
      return RewriteByStatement;
    case 3689:
    case 3690:
      return CountLexemes;
    case 9901:
    case 9902:
    case 9904:
    case 9905:
    case 9906:
      return CrossTab;
    case 9903:
      return CrossTabOfCategories;
    case 9907:
    case 9908:
      return ConnectBy<false>;
    case 9909:
    case 9910:
      return ConnectBy<true>;
    default:
      return nullptr;
  }
}

}  // namespace helios::compute
