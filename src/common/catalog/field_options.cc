#include "common/catalog/field_options.h"

#include <algorithm>
#include <optional>
#include <sstream>

#include "common/catalog/index_names.h"
#include "common/catalog/names.h"
#include "common/catalog/snapshot.h"
#include "common/types/text.h"

namespace helios::catalog {

namespace {

constexpr char kLocalNameOption[] = "local_name";
constexpr char kPrefixLengthsOption[] = "prefix_lengths";
constexpr char kNamedDefaultPrefix[] = "tsql_default_";
constexpr char kDialectSetting[] = "helios.dialect";
constexpr char kOwnershipChainSetting[] = "helios.ownership_chain";
constexpr char kDeclaredResultSetting[] = "helios.declared_result";
constexpr char kDeclaredArgumentPrefix[] = "helios.declared_argument_";

std::string SettingOfArgument(size_t index) {
  return kDeclaredArgumentPrefix + std::to_string(index + 1);
}

std::string OptionOfDefault(const Column& column) {
  std::string option = kNamedDefaultPrefix;
  // That sign ends the name of an option.
  for (const char c : column.name) option += c == '=' ? "%3D" : std::string(1, c);
  return option;
}

std::optional<std::string> TakeOption(const std::string& name, Options* options) {
  auto option = options->extract(name);
  if (option.empty()) return std::nullopt;
  return std::move(option.mapped());
}

void NoteDisabled(const std::string& constraint, Options* options) {
  std::string& list = (*options)[kDisabledConstraintsOption];
  list += (list.empty() ? "" : ",") + QuoteIdentifier(constraint);
}

void TakeNamedDefault(Column* column, Options* options) {
  const std::string name = OptionOfDefault(*column);
  std::optional<std::string> value = TakeOption(name, options);
  if (!value.has_value()) value = TakeOption(std::string(TruncateName(name)), options);
  if (!value.has_value()) return;
  const size_t line_end = value->find('\n');
  column->default_name = value->substr(0, line_end);
  column->default_source = value->substr(line_end + 1);
}

void TakeDisabledConstraints(Table* table) {
  const std::optional<std::string> list = TakeOption(kDisabledConstraintsOption, &table->options);
  const Result<std::vector<std::string>> names = ParseNameList(list.value_or(""));
  if (!names.ok()) return;
  for (const std::string& name : *names) {
    const auto found = std::ranges::find_if(table->constraints, [&name](const Constraint& one) {
      return one.name == name || one.name == TruncateName(name);
    });
    if (found == table->constraints.end()) {
      NoteDisabled(name, &table->options);
    } else if (found->kind == ConstraintKind::kCheck ||
               found->kind == ConstraintKind::kForeignKey) {
      found->enforced = found->validated = false;
    }
  }
}

}  // namespace

Options RecordOptions(const Table& table) {
  Options options = table.options;
  for (const Column& column : table.columns) {
    if (column.dropped || column.default_name.empty()) continue;
    options[OptionOfDefault(column)] = column.default_name + "\n" + column.default_source;
  }
  return options;
}

Options RecordOptions(const Index& index) {
  Options options = index.options;
  if (std::ranges::none_of(index.keys, &IndexKey::prefix_length)) return options;
  std::string lengths;
  for (const IndexKey& key : index.keys) {
    lengths += (lengths.empty() ? "" : " ") + std::to_string(key.prefix_length);
  }
  options[kPrefixLengthsOption] = std::move(lengths);
  return options;
}

Options ShownOptions(const Table& table) {
  Options options = RecordOptions(table);
  if (!table.default_collation.empty()) options[kDefaultCollationOption] = table.default_collation;
  for (const Constraint& constraint : table.constraints) {
    if (!constraint.enforced) NoteDisabled(constraint.name, &options);
  }
  return options;
}

Options ShownOptions(const Snapshot& snapshot, const Index& index) {
  Options options = RecordOptions(index);
  const Table* const table = index.local_name.empty() ? nullptr : snapshot.FindTable(index.table);
  if (table != nullptr && index.local_name != ImpliedLocalName(*table, index.name)) {
    options[kLocalNameOption] = index.local_name;
  }
  return options;
}

bool HasFieldOptions(const Options& options) {
  return std::ranges::any_of(options, [](const auto& option) {
    const std::string& name = option.first;
    return name == kLocalNameOption || name == kPrefixLengthsOption ||
           name == kDefaultCollationOption || name == kDisabledConstraintsOption ||
           name.starts_with(kNamedDefaultPrefix);
  });
}

void MoveOptionsToFields(Table* table) {
  if (!HasFieldOptions(table->options)) return;
  if (std::optional<std::string> name = TakeOption(kDefaultCollationOption, &table->options)) {
    table->default_collation = std::move(*name);
  }
  for (Column& column : table->columns) {
    if (!column.dropped) TakeNamedDefault(&column, &table->options);
  }
  TakeDisabledConstraints(table);
}

void MoveOptionsToFields(Index* index) {
  if (std::optional<std::string> name = TakeOption(kLocalNameOption, &index->options)) {
    index->local_name = std::move(*name);
  }
  if (const std::optional<std::string> list = TakeOption(kPrefixLengthsOption, &index->options)) {
    std::istringstream lengths(*list);
    for (IndexKey& key : index->keys) lengths >> key.prefix_length;
  }
}

Options ShownSettings(const Routine& routine) {
  Options settings = routine.settings;
  // A body in a procedural language tells its dialect itself.
  if (routine.language == "sql" && !routine.dialect.empty()) {
    settings[kDialectSetting] = routine.dialect;
  }
  if (routine.chains_ownership) settings[kOwnershipChainSetting] = "on";
  if (!routine.declared_result.empty()) settings[kDeclaredResultSetting] = routine.declared_result;
  for (size_t i = 0; i < routine.arguments.size(); ++i) {
    const std::string& declared = routine.arguments[i].declared_type;
    if (!declared.empty()) settings[SettingOfArgument(i)] = declared;
  }
  return settings;
}

bool IsFieldSetting(std::string_view name) {
  return name == kDialectSetting || name == kOwnershipChainSetting ||
         name == kDeclaredResultSetting || name.starts_with(kDeclaredArgumentPrefix);
}

void MoveSettingsToFields(Routine* routine) {
  const auto take = [routine](const std::string& name, std::string* field) {
    *field = TakeOption(name, &routine->settings).value_or(*field);
  };
  if (routine->language == "sql") take(kDialectSetting, &routine->dialect);
  routine->chains_ownership |= TakeOption(kOwnershipChainSetting, &routine->settings) == "on";
  take(kDeclaredResultSetting, &routine->declared_result);
  for (size_t i = 0; i < routine->arguments.size(); ++i) {
    take(SettingOfArgument(i), &routine->arguments[i].declared_type);
  }
}

}  // namespace helios::catalog
