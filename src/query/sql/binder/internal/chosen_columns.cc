// `*` with EXCLUDE, ILIKE, RENAME and REPLACE: kColumnsCall of query/sql/resolve/formula_rules.h.
#include <algorithm>

#include "common/base/ascii.h"
#include "common/base/error_reasons.h"
#include "query/sql/binder/internal/binder.h"
#include "query/sql/binder/internal/target_list.h"

namespace helios::sql::binder {

namespace {

struct StarOption {
  std::string_view kind, name, new_name;
  int value_index = -1;  // Among the arguments, of 'replace'.
  int location = -1;
  bool is_used = false;
};

Status MalformedStar(int location) {
  return Error(ErrorCode::kSyntaxError)
      .Message("invalid options of *")
      .Position(PositionOf(location));
}

// Null: the argument is missing, or no text.
const std::string* StarText(const ast::FunctionCall& call, size_t index) {
  const auto* const constant =
      index < call.args.size() ? ast::TryAs<ast::Constant>(call.args[index].get()) : nullptr;
  const bool is_text = constant != nullptr && constant->constant_kind == ast::ConstantKind::kString;
  return is_text ? &constant->text : nullptr;
}

Result<std::vector<StarOption>> StarOptionsOf(const ast::FunctionCall& call) {
  std::vector<StarOption> options;
  for (size_t i = 1; i < call.args.size(); i += 2) {
    const std::string *kind = StarText(call, i), *name = StarText(call, i + 1);
    if (kind == nullptr || name == nullptr) return MalformedStar(call.location);
    StarOption option{.kind = *kind, .name = *name, .location = call.args[i + 1]->location};
    if (*kind == "rename" && StarText(call, i + 2) != nullptr) {
      option.new_name = *StarText(call, ++i + 1);
    } else if (*kind == "replace" && i + 2 < call.args.size()) {
      option.value_index = static_cast<int>(++i + 1);
    } else if (*kind != "exclude" && *kind != "ilike") {
      return MalformedStar(call.location);
    }
    options.push_back(option);
  }
  return options;
}

// ILIKE without an escape, over bytes. After a mismatch, the last % takes one byte more.
bool NameFitsPattern(std::string_view name, std::string_view pattern) {
  size_t at = 0, resume_at = 0, resume_pattern = std::string_view::npos;
  for (size_t i = 0; i < name.size();) {
    if (at < pattern.size() && pattern[at] == '%') {
      resume_pattern = ++at;
      resume_at = i;
    } else if (at < pattern.size() &&
               (pattern[at] == '_' || AsciiLower(pattern[at]) == AsciiLower(name[i]))) {
      ++at;
      ++i;
    } else if (resume_pattern != std::string_view::npos) {
      at = resume_pattern;
      i = ++resume_at;
    } else {
      return false;
    }
  }
  return pattern.find_first_not_of('%', at) == std::string_view::npos;
}

}  // namespace

Status TargetListBinder::ExpandColumnsCall(const ast::FunctionCall& call,
                                           std::vector<TargetEntry>* targets) {
  const std::string* const relation = StarText(call, 0);
  if (relation == nullptr) return MalformedStar(call.location);
  HELIOS_TRY(std::vector<StarOption> options, StarOptionsOf(call));
  const auto names = [&](StarOption& option, std::string_view kind, const std::string& column) {
    const bool is_it =
        option.kind == kind && context_.SameName(NameKind::kColumn, option.name, column);
    option.is_used |= is_it;
    return is_it;
  };
  const auto is_wanted = [&](const std::string& column) {
    bool stays = true;
    for (StarOption& option : options) {
      stays &= !names(option, "exclude", column) &&
               (option.kind != "ilike" || NameFitsPattern(column, option.name));
    }
    return stays;
  };
  ast::ColumnRef star;
  if (!relation->empty()) star.names = {*relation};
  star.location = call.location;
  std::vector<TargetEntry> columns;
  RecordedNames::Star record;
  HELIOS_TRY(ExpandChosen(star, is_wanted, &columns, &record));
  std::vector<RecordedNames::ChosenColumn> chosen;
  for (size_t i = 0; i < record.columns.size(); ++i) {
    const std::string& name = record.columns[i].back();
    int value_index = -1;
    for (StarOption& option : options) {
      if (names(option, "rename", name)) columns[i].name = option.new_name;
      if (!names(option, "replace", name)) continue;
      value_index = option.value_index;
      HELIOS_TRY(columns[i].expr, BindExpr(context_, *call.args[value_index], scope_));
    }
    chosen.push_back({record.columns[i], columns[i].name, value_index});
  }
  for (const StarOption& option : options) {
    if (option.is_used || option.kind == "ilike") continue;
    return Error(ErrorCode::kUndefinedColumn, ErrorReason::kUnknownColumn)
        .Message("column \"{}\" does not exist", option.name)
        .Position(PositionOf(option.location));
  }
  if (RecordedNames* notes = context_.notes()) notes->chosen_columns[&call] = std::move(chosen);
  std::ranges::move(columns, std::back_inserter(*targets));
  return Status::Ok();
}

}  // namespace helios::sql::binder
