#pragma once

#include "query/sql/ast/table.h"

namespace helios::sql::ast {

enum class TextSearchAction : uint8_t {
  kCreate,
  kSetOptions,
  kAddMapping,
  kAlterMapping,
  kReplaceDictionary,
  kDropMapping
};

// CREATE and ALTER of a text search configuration or dictionary.
struct TextSearchStatement : StatementOf<StatementKind::kTextSearch> {
  ObjectType object_type = ObjectType::kTextSearchConfiguration;
  TextSearchAction action = TextSearchAction::kCreate;
  NameList name;
  std::vector<Option> options;
  std::vector<NameList> option_names;  // kCreate: what each option names.
  NameList token_types;
  std::vector<NameList> dictionaries;  // kReplaceDictionary: the old one, then the new one.
  bool if_exists = false;

  HELIOS_AST_FIELDS(TextSearchStatement, object_type, action, name, options, option_names,
                    token_types, dictionaries, if_exists)
};

}  // namespace helios::sql::ast
