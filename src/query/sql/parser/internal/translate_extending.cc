// Rules, text search and ALTER EXTENSION.
#include "query/sql/ast/extension.h"
#include "query/sql/ast/rule.h"
#include "query/sql/ast/text_search.h"
#include "query/sql/parser/internal/translator.h"

namespace helios::sql {

ast::StatementPtr Translator::TextSearch(const Node* node) {
  using enum ast::TextSearchAction;
  auto statement = std::make_unique<ast::TextSearchStatement>();
  if (node->type == T_DefineStmt) {
    const auto& source = *pg::As<::DefineStmt>(node);
    if (source.kind != OBJECT_TSCONFIGURATION && source.kind != OBJECT_TSDICTIONARY) return nullptr;
    statement->object_type = ObjectTypeOf(source.kind);
    statement->name = Names(source.defnames);
    statement->options = Options(source.definition);
    for (const Node* option : Nodes(source.definition))
      statement->option_names.push_back(OptionType(option).names);
  } else if (node->type == T_AlterTSDictionaryStmt) {
    const auto& source = *pg::As<::AlterTSDictionaryStmt>(node);
    statement->object_type = ast::ObjectType::kTextSearchDictionary;
    statement->action = kSetOptions;
    statement->name = Names(source.dictname);
    statement->options = Options(source.options);
  } else {
    const auto& source = *pg::As<::AlterTSConfigurationStmt>(node);
    statement->action = source.override ? kAlterMapping : kAddMapping;
    if (source.replace) statement->action = kReplaceDictionary;
    if (source.kind == ALTER_TSCONFIG_DROP_MAPPING) statement->action = kDropMapping;
    statement->name = Names(source.cfgname);
    statement->token_types = Names(source.tokentype);
    statement->if_exists = source.missing_ok;
    for (const Node* name : Nodes(source.dicts))
      statement->dictionaries.push_back(Names(pg::As<::List>(name)));
  }
  return statement;
}

ast::StatementPtr Translator::ExtendingStatement(const Node* node) {
  switch (node->type) {
    case T_DefineStmt:
    case T_AlterTSDictionaryStmt:
    case T_AlterTSConfigurationStmt:
      return TextSearch(node);
    case T_RuleStmt: {
      const auto& source = *pg::As<::RuleStmt>(node);
      auto rule = std::make_unique<ast::CreateRuleStatement>();
      rule->name = pg::Str(source.rulename);
      rule->or_replace = source.replace;
      rule->relation = Relation(source.relation);
      if (source.event == CMD_INSERT) rule->event = ast::StatementKind::kInsert;
      if (source.event == CMD_UPDATE) rule->event = ast::StatementKind::kUpdate;
      if (source.event == CMD_DELETE) rule->event = ast::StatementKind::kDelete;
      rule->where = Expression(source.whereClause);
      rule->is_instead = source.instead;
      for (const Node* action : Nodes(source.actions))
        rule->actions.push_back(TranslateStatement(action));
      return rule;
    }
    case T_AlterExtensionStmt: {
      const auto& source = *pg::As<::AlterExtensionStmt>(node);
      auto alter = std::make_unique<ast::AlterExtensionStatement>();
      alter->name = pg::Str(source.extname);
      for (const ast::Option& option : Options(source.options)) alter->version = option.text;
      return alter;
    }
    case T_AlterExtensionContentsStmt: {
      const auto& source = *pg::As<::AlterExtensionContentsStmt>(node);
      auto alter = std::make_unique<ast::AlterExtensionStatement>();
      alter->name = pg::Str(source.extname);
      alter->action =
          source.action > 0 ? ast::ExtensionAction::kAddMember : ast::ExtensionAction::kDropMember;
      alter->member_type = ObjectTypeOf(source.objtype);
      alter->member = Object(source.object);
      return alter;
    }
    default:
      return nullptr;
  }
}

}  // namespace helios::sql
