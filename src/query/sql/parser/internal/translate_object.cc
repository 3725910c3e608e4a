// Sequences, views, schemas, types, domains, functions, triggers, extensions, databases.
#include <algorithm>

#include "query/sql/ast/aggregate.h"
#include "query/sql/ast/cast.h"
#include "query/sql/ast/collation.h"
#include "query/sql/ast/event_trigger.h"
#include "query/sql/ast/operator.h"
#include "query/sql/ast/statistics.h"
#include "query/sql/parser/internal/translator.h"

namespace helios::sql {

using namespace ast;  // NOLINT: every line here builds nodes of the tree.

StatementPtr Translator::AlterDomain(const ::AlterDomainStmt& node) {
  auto alter = std::make_unique<AlterDomainStatement>();
  alter->name = Names(node.typeName);
  const char letter = node.subtype;
  if (letter == 'T') alter->action = DomainAction::kSetDefault;
  if (letter == 'O') alter->action = DomainAction::kSetNotNull;
  if (letter == 'N') alter->action = DomainAction::kDropNotNull;
  if (letter == 'C') alter->action = DomainAction::kAddConstraint;
  if (letter == 'X') alter->action = DomainAction::kDropConstraint;
  if (letter == 'V') alter->action = DomainAction::kValidateConstraint;
  if (pg::TagOf(node.def) == T_Constraint) {
    alter->constraint = std::make_unique<Constraint>(ConstraintOf(*pg::As<::Constraint>(node.def)));
  } else {
    alter->expr = Expression(node.def);
  }
  alter->constraint_name = pg::Str(node.name);
  alter->if_exists = node.missing_ok;
  alter->behavior = Behavior(node.behavior);
  return alter;
}

StatementPtr Translator::CreateFunction(const ::CreateFunctionStmt& node) {
  auto create = std::make_unique<CreateFunctionStatement>();
  create->procedure = node.is_procedure;
  create->or_replace = node.replace;
  create->name = Names(node.funcname);
  for (const Node* parameter : Nodes(node.parameters)) {
    if (pg::TagOf(parameter) != T_FunctionParameter) continue;
    create->parameters.push_back(Parameter(*pg::As<::FunctionParameter>(parameter)));
  }
  create->returns = TypeOrNull(node.returnType);
  create->options = Options(node.options);
  if (node.sql_body == nullptr) return create;
  create->has_body = true;
  if (pg::TagOf(node.sql_body) == T_ReturnStmt) {
    create->returns_expression = true;
    auto select = std::make_unique<SelectStatement>();
    TargetItem& target = select->targets.emplace_back();
    target.expr = Expression(pg::As<::ReturnStmt>(node.sql_body)->returnval);
    create->body.push_back(std::move(select));
    return create;
  }
  // BEGIN ATOMIC: a list that holds the list of statements.
  for (const Node* list : pg::ItemsOf(node.sql_body)) {
    for (const Node* statement : pg::ItemsOf(list)) {
      if (statement != nullptr) create->body.push_back(TranslateStatement(statement));
    }
  }
  return create;
}

StatementPtr Translator::CreateAggregate(const ::DefineStmt& node) {
  auto create = std::make_unique<CreateAggregateStatement>();
  create->or_replace = node.replace;
  create->name = Names(node.defnames);
  create->is_old_style = node.oldstyle;
  // A list of parameters, and how many of them stand before ORDER BY.
  for (const Node* part : Nodes(node.args)) {
    if (pg::TagOf(part) == T_Integer) create->direct_count = pg::As<::Integer>(part)->ival;
    for (const Node* parameter : pg::ItemsOf(part)) {
      if (pg::TagOf(parameter) != T_FunctionParameter) continue;
      create->parameters.push_back(Parameter(*pg::As<::FunctionParameter>(parameter)));
    }
  }
  create->options = Options(node.definition);
  for (const Node* option : Nodes(node.definition)) {
    create->values.push_back(OptionType(option));
  }
  return create;
}

StatementPtr Translator::CreateStatistics(const ::CreateStatsStmt& node) {
  auto create = std::make_unique<CreateStatisticsStatement>();
  create->name = Names(node.defnames);
  create->if_not_exists = node.if_not_exists;
  create->kinds = Names(node.stat_types);
  for (const Node* part : Nodes(node.exprs)) {
    if (pg::TagOf(part) != T_StatsElem) continue;
    IndexElement& element = create->parts.emplace_back();
    element.column = pg::Str(pg::As<::StatsElem>(part)->name);
    element.expr = Expression(pg::As<::StatsElem>(part)->expr);
  }
  create->from = FromList(node.relations);
  return create;
}

StatementPtr Translator::CreateTrigger(const ::CreateTrigStmt& node) {
  // Bits of pg_trigger.tgtype.
  constexpr int kBefore = 1 << 1, kInsert = 1 << 2, kDelete = 1 << 3, kUpdate = 1 << 4,
                kTruncate = 1 << 5, kInstead = 1 << 6;
  auto create = std::make_unique<CreateTriggerStatement>();
  create->name = pg::Str(node.trigname);
  create->or_replace = node.replace;
  create->constraint = node.isconstraint;
  create->relation = Relation(node.relation);
  create->timing = (node.timing & kBefore) != 0    ? TriggerTiming::kBefore
                   : (node.timing & kInstead) != 0 ? TriggerTiming::kInsteadOf
                                                   : TriggerTiming::kAfter;
  create->on_insert = (node.events & kInsert) != 0;
  create->on_delete = (node.events & kDelete) != 0;
  create->on_update = (node.events & kUpdate) != 0;
  create->on_truncate = (node.events & kTruncate) != 0;
  create->update_columns = Names(node.columns);
  create->for_each_row = node.row;
  for (const Node* item : Nodes(node.transitionRels)) {
    if (pg::TagOf(item) != T_TriggerTransition) continue;
    const ::TriggerTransition& transition = *pg::As<::TriggerTransition>(item);
    if (!transition.isTable) Unsupported("ROW variable naming in the REFERENCING clause", -1);
    std::string& name = transition.isNew ? create->new_table : create->old_table;
    if (!name.empty()) {
      Fail(Error(ErrorCode::kInvalidObjectDefinition)
               .Message("{} TABLE cannot be specified multiple times",
                        transition.isNew ? "NEW" : "OLD"),
           -1);
    }
    name = pg::Str(transition.name);
  }
  create->when = Expression(node.whenClause);
  create->function = Names(node.funcname);
  create->args = Names(node.args);
  create->deferrable = node.deferrable;
  create->initially_deferred = node.initdeferred;
  if (node.constrrel != nullptr) {
    create->from_table = std::make_unique<RelationName>(Relation(node.constrrel));
  }
  return create;
}

TypeName Translator::OptionType(const Node* option) {
  const Node* value = pg::TagOf(option) == T_DefElem ? pg::As<::DefElem>(option)->arg : nullptr;
  if (pg::TagOf(value) == T_TypeName) return Type(pg::As<::TypeName>(value));
  TypeName name;
  name.names = {ConstantText(value)};
  return name;
}

StatementPtr Translator::TypeStatement(const Node* node) {
  switch (pg::TagOf(node)) {
    case T_CreateEnumStmt: {
      auto create = std::make_unique<CreateTypeStatement>();
      create->name = Names(pg::As<::CreateEnumStmt>(node)->typeName);
      create->labels = Names(pg::As<::CreateEnumStmt>(node)->vals);
      return create;
    }
    case T_CompositeTypeStmt: {
      const ::CompositeTypeStmt& source = *pg::As<::CompositeTypeStmt>(node);
      auto create = std::make_unique<CreateTypeStatement>();
      create->form = TypeForm::kComposite;
      const RelationName name = Relation(source.typevar);
      if (!name.catalog.empty()) create->name.push_back(name.catalog);
      if (!name.schema.empty()) create->name.push_back(name.schema);
      create->name.push_back(name.name);
      create->location = name.location;
      for (const Node* column : Nodes(source.coldeflist)) {
        if (pg::TagOf(column) != T_ColumnDef) continue;
        create->columns.push_back(Column(*pg::As<::ColumnDef>(column)));
      }
      return create;
    }
    case T_CreateRangeStmt: {
      auto create = std::make_unique<CreateTypeStatement>();
      create->form = TypeForm::kRange;
      create->name = Names(pg::As<::CreateRangeStmt>(node)->typeName);
      create->options = Options(pg::As<::CreateRangeStmt>(node)->params);
      for (const Node* option : Nodes(pg::As<::CreateRangeStmt>(node)->params)) {
        create->values.push_back(OptionType(option));
      }
      return create;
    }
    case T_DefineStmt: {
      const ::DefineStmt& source = *pg::As<::DefineStmt>(node);
      if (source.kind != OBJECT_TYPE) return nullptr;
      auto create = std::make_unique<CreateTypeStatement>();
      create->options = Options(source.definition);
      create->form = create->options.empty() ? TypeForm::kShell : TypeForm::kBase;
      create->name = Names(source.defnames);
      return create;
    }
    case T_AlterEnumStmt: {
      const ::AlterEnumStmt& source = *pg::As<::AlterEnumStmt>(node);
      auto alter = std::make_unique<AlterEnumStatement>();
      alter->name = Names(source.typeName);
      alter->old_label = pg::Str(source.oldVal);
      alter->new_label = pg::Str(source.newVal);
      alter->neighbor = pg::Str(source.newValNeighbor);
      alter->after = source.newValIsAfter;
      alter->if_not_exists = source.skipIfNewValExists;
      return alter;
    }
    case T_CreateDomainStmt: {
      const ::CreateDomainStmt& source = *pg::As<::CreateDomainStmt>(node);
      auto create = std::make_unique<CreateDomainStatement>();
      create->name = Names(source.domainname);
      create->type = Type(source.typeName);
      if (source.collClause != nullptr) {
        create->collation = Names(source.collClause->collname);
      }
      create->constraints = ColumnConstraints(source.constraints);
      return create;
    }
    case T_AlterDomainStmt:
      return AlterDomain(*pg::As<::AlterDomainStmt>(node));
    default:
      return nullptr;
  }
}

StatementPtr Translator::RelationStatement(const Node* node) {
  switch (pg::TagOf(node)) {
    case T_CreateSeqStmt: {
      auto create = std::make_unique<CreateSequenceStatement>();
      create->relation = Relation(pg::As<::CreateSeqStmt>(node)->sequence);
      create->if_not_exists = pg::As<::CreateSeqStmt>(node)->if_not_exists;
      create->options = Options(pg::As<::CreateSeqStmt>(node)->options);
      return create;
    }
    case T_AlterSeqStmt: {
      auto alter = std::make_unique<AlterSequenceStatement>();
      alter->relation = Relation(pg::As<::AlterSeqStmt>(node)->sequence);
      alter->if_exists = pg::As<::AlterSeqStmt>(node)->missing_ok;
      alter->options = Options(pg::As<::AlterSeqStmt>(node)->options);
      return alter;
    }
    case T_ViewStmt: {
      const ::ViewStmt& source = *pg::As<::ViewStmt>(node);
      auto create = std::make_unique<CreateViewStatement>();
      create->relation = Relation(source.view);
      create->columns = Names(source.aliases);
      create->query = TranslateStatement(source.query);
      create->or_replace = source.replace;
      create->options = Options(source.options);
      if (source.withCheckOption == LOCAL_CHECK_OPTION) {
        create->check = ViewCheck::kLocal;
      } else if (source.withCheckOption == CASCADED_CHECK_OPTION) {
        create->check = ViewCheck::kCascaded;
      }
      return create;
    }
    case T_RefreshMatViewStmt: {
      auto refresh = std::make_unique<RefreshViewStatement>();
      refresh->relation = Relation(pg::As<::RefreshMatViewStmt>(node)->relation);
      refresh->concurrently = pg::As<::RefreshMatViewStmt>(node)->concurrent;
      refresh->with_data = !pg::As<::RefreshMatViewStmt>(node)->skipData;
      return refresh;
    }
    case T_CreateSchemaStmt: {
      const ::CreateSchemaStmt& source = *pg::As<::CreateSchemaStmt>(node);
      auto create = std::make_unique<CreateSchemaStatement>();
      create->name = pg::Str(source.schemaname);
      if (source.authrole != nullptr) {
        create->owner = std::make_unique<RoleName>(Role(source.authrole));
      }
      create->if_not_exists = source.if_not_exists;
      for (const Node* element : Nodes(source.schemaElts)) {
        create->elements.push_back(TranslateStatement(element));
      }
      return create;
    }
    default:
      return nullptr;
  }
}

StatementPtr Translator::Define(const ::DefineStmt& source) {
  if (source.kind == OBJECT_OPERATOR) {
    auto create = std::make_unique<CreateOperatorStatement>();
    create->name = Names(source.defnames);
    create->options = Options(source.definition);
    for (const Node* option : Nodes(source.definition)) {
      create->values.push_back(OptionType(option));
    }
    return create;
  }
  if (source.kind == OBJECT_AGGREGATE) return CreateAggregate(source);
  if (source.kind != OBJECT_COLLATION) return nullptr;
  auto create = std::make_unique<CreateCollationStatement>();
  create->name = Names(source.defnames);
  create->if_not_exists = source.if_not_exists;
  create->options = Options(source.definition);
  const auto from = std::ranges::find(create->options, "from", &Option::name);
  if (from == create->options.end()) return create;
  create->from = from->list;
  create->options.erase(from);
  return create;
}

// NOLINTNEXTLINE(readability-function-size): one case a statement: long, but a list.
StatementPtr Translator::ObjectStatement(const Node* node) {
  switch (pg::TagOf(node)) {
    case T_CreateFunctionStmt:
      return CreateFunction(*pg::As<::CreateFunctionStmt>(node));
    case T_AlterFunctionStmt: {
      auto alter = std::make_unique<AlterFunctionStatement>();
      alter->object_type = ObjectTypeOf(pg::As<::AlterFunctionStmt>(node)->objtype);

      alter->function = Object(pg::NodeOf(pg::As<::AlterFunctionStmt>(node)->func));
      alter->options = Options(pg::As<::AlterFunctionStmt>(node)->actions);
      return alter;
    }
    case T_CreateTrigStmt:
      return CreateTrigger(*pg::As<::CreateTrigStmt>(node));
    case T_CreateCastStmt: {
      const ::CreateCastStmt& source = *pg::As<::CreateCastStmt>(node);
      auto create = std::make_unique<CreateCastStatement>();
      create->source = Type(source.sourcetype);
      create->target = Type(source.targettype);
      create->through_text = source.inout;
      if (source.func != nullptr) {
        create->function = std::make_unique<ObjectName>(Object(pg::NodeOf(source.func)));
      }
      if (source.context == COERCION_IMPLICIT) {
        create->use = CastUse::kImplicit;
      } else if (source.context == COERCION_ASSIGNMENT) {
        create->use = CastUse::kAssignment;
      }
      return create;
    }
    case T_DefineStmt:
      return Define(*pg::As<::DefineStmt>(node));
    case T_AlterCollationStmt: {
      auto alter = std::make_unique<CreateCollationStatement>();
      alter->name = Names(pg::As<::AlterCollationStmt>(node)->collname);
      alter->refresh_version = true;
      return alter;
    }
    case T_CreateStatsStmt:
      return CreateStatistics(*pg::As<::CreateStatsStmt>(node));
    case T_AlterStatsStmt: {
      auto alter = std::make_unique<AlterStatisticsStatement>();
      alter->name = Names(pg::As<::AlterStatsStmt>(node)->defnames);
      alter->if_exists = pg::As<::AlterStatsStmt>(node)->missing_ok;
      const Node* target = pg::As<::AlterStatsStmt>(node)->stxstattarget;
      alter->target = target != nullptr ? pg::As<::Integer>(target)->ival : -1;
      return alter;
    }
    case T_CreateEventTrigStmt: {
      const ::CreateEventTrigStmt& source = *pg::As<::CreateEventTrigStmt>(node);
      auto create = std::make_unique<CreateEventTriggerStatement>();
      create->name = pg::Str(source.trigname);
      create->event = pg::Str(source.eventname);
      create->filters = Options(source.whenclause);
      create->function = Names(source.funcname);
      return create;
    }
    case T_AlterEventTrigStmt: {
      const ::AlterEventTrigStmt& source = *pg::As<::AlterEventTrigStmt>(node);
      auto alter = std::make_unique<CreateEventTriggerStatement>();
      alter->name = pg::Str(source.trigname);
      alter->enabled = source.tgenabled;
      return alter;
    }
    case T_CreateExtensionStmt: {
      auto create = std::make_unique<CreateExtensionStatement>();
      create->name = pg::Str(pg::As<::CreateExtensionStmt>(node)->extname);
      create->if_not_exists = pg::As<::CreateExtensionStmt>(node)->if_not_exists;
      create->options = Options(pg::As<::CreateExtensionStmt>(node)->options);
      return create;
    }
    default:
      return nullptr;
  }
}

StatementPtr Translator::DatabaseStatement(const Node* node) {
  switch (pg::TagOf(node)) {
    case T_CreatedbStmt: {
      auto create = std::make_unique<CreateDatabaseStatement>();
      create->name = pg::Str(pg::As<::CreatedbStmt>(node)->dbname);
      create->options = Options(pg::As<::CreatedbStmt>(node)->options);
      return create;
    }
    case T_AlterDatabaseStmt: {
      auto alter = std::make_unique<AlterDatabaseStatement>();
      alter->name = pg::Str(pg::As<::AlterDatabaseStmt>(node)->dbname);
      alter->options = Options(pg::As<::AlterDatabaseStmt>(node)->options);
      return alter;
    }
    case T_AlterDatabaseRefreshCollStmt: {
      auto alter = std::make_unique<AlterDatabaseStatement>();
      alter->name = pg::Str(pg::As<::AlterDatabaseRefreshCollStmt>(node)->dbname);
      alter->refresh_collation = true;
      return alter;
    }
    case T_DropdbStmt: {
      auto drop = std::make_unique<DropDatabaseStatement>();
      drop->name = pg::Str(pg::As<::DropdbStmt>(node)->dbname);
      drop->if_exists = pg::As<::DropdbStmt>(node)->missing_ok;
      drop->options = Options(pg::As<::DropdbStmt>(node)->options);
      return drop;
    }
    default:
      return nullptr;
  }
}

}  // namespace helios::sql
