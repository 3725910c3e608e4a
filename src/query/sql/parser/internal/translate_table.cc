// CREATE TABLE, CREATE TABLE AS, CREATE INDEX.
#include "query/sql/parser/internal/translator.h"

namespace helios::sql {

using namespace ast;  // NOLINT: every line here builds nodes of the tree.

namespace {

ForeignKeyAction ActionOf(char letter) {
  if (letter == 'r') return ForeignKeyAction::kRestrict;
  if (letter == 'c') return ForeignKeyAction::kCascade;
  if (letter == 'n') return ForeignKeyAction::kSetNull;
  if (letter == 'd') return ForeignKeyAction::kSetDefault;
  return ForeignKeyAction::kNoAction;
}

ForeignKeyMatch MatchOf(char letter) {
  if (letter == 'f') return ForeignKeyMatch::kFull;
  if (letter == 'p') return ForeignKeyMatch::kPartial;
  return ForeignKeyMatch::kSimple;
}

ConstraintKind KindOf(::ConstrType type) {
  switch (type) {
    case CONSTR_NOTNULL:
      return ConstraintKind::kNotNull;
    case CONSTR_DEFAULT:
      return ConstraintKind::kDefault;
    case CONSTR_IDENTITY:
      return ConstraintKind::kIdentity;
    case CONSTR_GENERATED:
      return ConstraintKind::kGenerated;
    case CONSTR_CHECK:
      return ConstraintKind::kCheck;
    case CONSTR_PRIMARY:
      return ConstraintKind::kPrimaryKey;
    case CONSTR_UNIQUE:
      return ConstraintKind::kUnique;
    case CONSTR_EXCLUSION:
      return ConstraintKind::kExclusion;
    case CONSTR_FOREIGN:
      return ConstraintKind::kForeignKey;
    default:
      return ConstraintKind::kNull;
  }
}

std::string_view StrategyWord(int strategy) {
  if (strategy == PARTITION_STRATEGY_LIST) return "list";
  if (strategy == PARTITION_STRATEGY_RANGE) return "range";
  return strategy == PARTITION_STRATEGY_HASH ? "hash" : "";
}

bool MayDefer(const Constraint& constraint) {
  return constraint.constraint == ConstraintKind::kPrimaryKey ||
         constraint.constraint == ConstraintKind::kUnique ||
         constraint.constraint == ConstraintKind::kExclusion ||
         constraint.constraint == ConstraintKind::kForeignKey;
}

}  // namespace

OnCommit Translator::OnCommitOf(::OnCommitAction action) {
  switch (action) {
    case ONCOMMIT_PRESERVE_ROWS:
      return OnCommit::kPreserveRows;
    case ONCOMMIT_DELETE_ROWS:
      return OnCommit::kDeleteRows;
    case ONCOMMIT_DROP:
      return OnCommit::kDrop;
    default:
      return OnCommit::kNone;
  }
}

Constraint Translator::ConstraintOf(const ::Constraint& node) {
  Constraint result;
  result.constraint = KindOf(node.contype);
  result.name = pg::Str(node.conname);
  result.expr = Expression(node.raw_expr);
  result.identity_always = node.generated_when == 'a';
  result.options = Options(node.options);
  const bool is_foreign = result.constraint == ConstraintKind::kForeignKey;
  result.columns = Names(is_foreign ? node.fk_attrs : node.keys);
  result.including = Names(node.including);
  result.nulls_not_distinct = node.nulls_not_distinct;
  result.using_index = pg::Str(node.indexname);
  result.tablespace = pg::Str(node.indexspace);
  result.access_method = pg::Str(node.access_method);
  result.where = Expression(node.where_clause);
  for (const Node* pair : Nodes(node.exclusions)) {
    const Nodes parts = pg::ItemsOf(pair);
    if (parts.size() != 2 || pg::TagOf(parts[0]) != T_IndexElem) continue;
    ExclusionElement& exclusion = result.exclusions.emplace_back();
    exclusion.element = IndexElementOf(*pg::As<::IndexElem>(parts[0]));
    exclusion.op = Names(pg::ItemsOf(parts[1]));
  }
  if (is_foreign) {
    result.referenced = Relation(node.pktable);
    result.referenced_columns = Names(node.pk_attrs);
    result.match = MatchOf(node.fk_matchtype);
    result.on_update = ActionOf(node.fk_upd_action);
    result.on_delete = ActionOf(node.fk_del_action);
    result.on_delete_columns = Names(node.fk_del_set_cols);
  }
  result.deferrable = node.deferrable;
  result.initially_deferred = node.initdeferred;
  result.no_inherit = node.is_no_inherit;
  const bool is_checked = is_foreign || result.constraint == ConstraintKind::kCheck;
  result.not_valid = is_checked && node.skip_validation;
  result.not_enforced = is_checked && !node.is_enforced;
  result.has_period = node.fk_with_period;
  result.references_period = node.pk_with_period;
  result.without_overlaps = node.without_overlaps;
  result.is_virtual = node.generated_kind == 'v';
  if (node.contype == CONSTR_NOTNULL) {
    result.not_valid = node.skip_validation;
    if (node.is_no_inherit) Unsupported("NOT NULL NO INHERIT", node.location);
  }
  result.location = At(node.location);
  return result;
}

std::vector<Constraint> Translator::ColumnConstraints(Nodes nodes) {
  std::vector<Constraint> constraints;
  bool saw_deferrable = false;
  bool saw_initially = false;
  for (const Node* node : nodes) {
    if (pg::TagOf(node) != T_Constraint) continue;
    const ::Constraint& source = *pg::As<::Constraint>(node);
    const ::ConstrType type = source.contype;
    if (type < CONSTR_ATTR_DEFERRABLE) {
      constraints.push_back(ConstraintOf(source));
      saw_deferrable = saw_initially = false;
      continue;
    }
    if (type == CONSTR_ATTR_ENFORCED || type == CONSTR_ATTR_NOT_ENFORCED) {
      const bool is_off = type == CONSTR_ATTR_NOT_ENFORCED;
      if (!constraints.empty() && (constraints.back().constraint == ConstraintKind::kCheck ||
                                   constraints.back().constraint == ConstraintKind::kForeignKey)) {
        constraints.back().not_enforced = is_off;
      } else {
        Fail(Error(ErrorCode::kSyntaxError)
                 .Message("misplaced {}ENFORCED clause", is_off ? "NOT " : ""),
             source.location);
      }
      continue;
    }
    // [NOT] DEFERRABLE and INITIALLY come as constraints of their own behind the one they qualify.
    const bool is_initially = type == CONSTR_ATTR_DEFERRED || type == CONSTR_ATTR_IMMEDIATE;
    const std::string_view clause = type == CONSTR_ATTR_DEFERRABLE       ? "DEFERRABLE"
                                    : type == CONSTR_ATTR_NOT_DEFERRABLE ? "NOT DEFERRABLE"
                                    : type == CONSTR_ATTR_DEFERRED       ? "INITIALLY DEFERRED"
                                                                         : "INITIALLY IMMEDIATE";
    if (constraints.empty() || !MayDefer(constraints.back())) {
      Fail(Error(ErrorCode::kSyntaxError).Message("misplaced {} clause", clause), source.location);
      continue;
    }
    Constraint& last = constraints.back();
    bool& seen = is_initially ? saw_initially : saw_deferrable;
    if (seen) {
      Fail(
          Error(ErrorCode::kSyntaxError)
              .Message("multiple {} clauses not allowed",
                       is_initially ? "INITIALLY IMMEDIATE/DEFERRED" : "DEFERRABLE/NOT DEFERRABLE"),
          source.location);
    }
    seen = true;
    if (type == CONSTR_ATTR_DEFERRABLE) last.deferrable = true;
    if (type == CONSTR_ATTR_DEFERRED) {
      last.initially_deferred = true;
      if (!saw_deferrable) last.deferrable = true;
    }
    if (last.initially_deferred && !last.deferrable) {
      Fail(Error(ErrorCode::kSyntaxError)
               .Message("constraint declared INITIALLY DEFERRED must be DEFERRABLE"),
           source.location);
    }
  }
  return constraints;
}

ColumnDefinition Translator::Column(const ::ColumnDef& node) {
  ColumnDefinition column;
  column.name = pg::Str(node.colname);
  column.type = TypeOrNull(node.typeName);
  if (node.collClause != nullptr) {
    column.collation = Names(node.collClause->collname);
  }
  column.storage = pg::Str(node.storage_name);
  column.compression = pg::Str(node.compression);
  column.foreign_options = Options(node.fdwoptions);
  column.constraints = ColumnConstraints(node.constraints);
  column.location = At(node.location);
  return column;
}

std::unique_ptr<PartitionBound> Translator::Bound(const ::PartitionBoundSpec* node) {
  if (node == nullptr) return nullptr;
  auto bound = std::make_unique<PartitionBound>();
  bound->strategy = StrategyWord(node->strategy);
  bound->is_default = node->is_default;
  bound->modulus = node->modulus;
  bound->remainder = node->remainder;
  bound->values = Expressions(node->listdatums);
  bound->lower = Expressions(node->lowerdatums);
  bound->upper = Expressions(node->upperdatums);
  bound->location = At(node->location);
  return bound;
}

std::unique_ptr<PartitionKey> Translator::PartitionKeyOf(const ::PartitionSpec* node) {
  if (node == nullptr) return nullptr;
  auto key = std::make_unique<PartitionKey>();
  key->strategy = StrategyWord(node->strategy);
  key->location = At(node->location);
  for (const Node* item : Nodes(node->partParams)) {
    if (pg::TagOf(item) != T_PartitionElem) continue;
    const ::PartitionElem& source = *pg::As<::PartitionElem>(item);
    IndexElement& element = key->elements.emplace_back();
    element.column = pg::Str(source.name);
    element.expr = Expression(source.expr);
    element.collation = Names(source.collation);
    element.op_class = Names(source.opclass);
  }
  return key;
}

StatementPtr Translator::CreateTable(const ::CreateStmt& node) {
  auto create = std::make_unique<CreateTableStatement>();
  create->relation = Relation(node.relation);
  create->relation.only = false;
  create->if_not_exists = node.if_not_exists;
  for (const Node* element : Nodes(node.tableElts)) {
    switch (pg::TagOf(element)) {
      case T_ColumnDef:
        create->columns.push_back(Column(*pg::As<::ColumnDef>(element)));
        break;
      case T_Constraint:
        create->constraints.push_back(ConstraintOf(*pg::As<::Constraint>(element)));
        break;
      case T_TableLikeClause: {
        constexpr uint32_t kAll = 0x1ff;
        LikeClause& like = create->likes.emplace_back();
        like.relation = Relation(pg::As<::TableLikeClause>(element)->relation);
        like.including = pg::As<::TableLikeClause>(element)->options & kAll;
        like.before_column = create->columns.size();
        break;
      }
      default:
        Unsupported("this table element", -1);
        break;
    }
  }
  for (const Node* constraint : Nodes(node.constraints)) {
    if (pg::TagOf(constraint) != T_Constraint) continue;
    create->constraints.push_back(ConstraintOf(*pg::As<::Constraint>(constraint)));
  }
  for (const Node* parent : Nodes(node.inhRelations)) {
    create->inherits.push_back(RelationOf(parent));
  }
  create->partition_of = Bound(node.partbound);
  create->partition_by = PartitionKeyOf(node.partspec);
  create->of_type = TypeOrNull(node.ofTypename);
  create->options = Options(node.options);
  create->on_commit = OnCommitOf(node.oncommit);
  create->tablespace = pg::Str(node.tablespacename);
  create->access_method = pg::Str(node.accessMethod);
  return create;
}

StatementPtr Translator::CreateTableAs(const ::CreateTableAsStmt& node) {
  auto create = std::make_unique<CreateTableAsStatement>();
  create->materialized_view = node.objtype == OBJECT_MATVIEW;
  create->if_not_exists = node.if_not_exists;
  if (node.into != nullptr) {
    const ::IntoClause& into = *node.into;
    create->relation = Relation(into.rel);
    create->relation.only = false;
    create->columns = Names(into.colNames);
    create->options = Options(into.options);
    create->on_commit = OnCommitOf(into.onCommit);
    create->tablespace = pg::Str(into.tableSpaceName);
    create->access_method = pg::Str(into.accessMethod);
    create->with_data = !into.skipData;
  }
  create->query = TranslateStatement(node.query);
  return create;
}

StatementPtr Translator::CreateIndex(const ::IndexStmt& node) {
  auto create = std::make_unique<CreateIndexStatement>();
  create->name = pg::Str(node.idxname);
  create->relation = Relation(node.relation);
  create->unique = node.unique;
  create->concurrently = node.concurrent;
  create->if_not_exists = node.if_not_exists;
  create->nulls_not_distinct = node.nulls_not_distinct;
  create->access_method = pg::Str(node.accessMethod);
  create->elements = IndexElements(node.indexParams);
  for (const IndexElement& element : IndexElements(node.indexIncludingParams)) {
    if (element.expr != nullptr) {
      Fail(Error(ErrorCode::kFeatureNotSupported)
               .Message("expressions are not supported in included columns"),
           -1);
    }
    create->including.push_back(element.column);
  }
  create->options = Options(node.options);
  create->tablespace = pg::Str(node.tableSpace);
  create->where = Expression(node.whereClause);
  return create;
}

}  // namespace helios::sql
