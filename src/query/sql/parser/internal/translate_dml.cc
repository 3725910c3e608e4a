// INSERT, UPDATE, DELETE, MERGE, COPY.
#include "query/sql/parser/internal/translator.h"

namespace helios::sql {

using namespace ast;  // NOLINT: every line here builds nodes of the tree.

namespace {

std::unique_ptr<SelectStatement> TakeSelect(StatementPtr statement) {
  if (TryAs<SelectStatement>(statement.get()) == nullptr) return nullptr;
  return std::unique_ptr<SelectStatement>(static_cast<SelectStatement*>(statement.release()));
}

}  // namespace

AssignmentTarget Translator::Target(const ::ResTarget& node) {
  AssignmentTarget target;
  target.name = pg::Str(node.name);
  target.steps = Steps(node.indirection);
  target.location = At(node.location);
  return target;
}

std::vector<AssignmentTarget> Translator::TargetNames(Nodes nodes) {
  std::vector<AssignmentTarget> targets;
  for (const Node* node : nodes) {
    if (pg::TagOf(node) == T_ResTarget) {
      targets.push_back(Target(*pg::As<::ResTarget>(node)));
    }
  }
  return targets;
}

std::vector<Assignment> Translator::Assignments(Nodes nodes) {
  std::vector<Assignment> assignments;
  for (const Node* node : nodes) {
    if (pg::TagOf(node) != T_ResTarget) continue;
    const ::ResTarget& source = *pg::As<::ResTarget>(node);
    if (pg::TagOf(source.val) != T_MultiAssignRef) {
      Assignment& assignment = assignments.emplace_back();
      assignment.targets.push_back(Target(source));
      assignment.value = Expression(source.val);
      continue;
    }
    // `(a, b) = value` comes as one target a column, each with a copy of the value.
    const ::MultiAssignRef& part = *pg::As<::MultiAssignRef>(source.val);
    if (part.colno <= 1) {
      Assignment& assignment = assignments.emplace_back();
      assignment.multiple = true;
      assignment.value = Expression(part.source);
    }
    assignments.back().targets.push_back(Target(source));
  }
  return assignments;
}

Overriding Translator::OverridingOf(::OverridingKind kind) {
  switch (kind) {
    case OVERRIDING_USER_VALUE:
      return Overriding::kUser;
    case OVERRIDING_SYSTEM_VALUE:
      return Overriding::kSystem;
    default:
      return Overriding::kNone;
  }
}

IndexElement Translator::IndexElementOf(const ::IndexElem& node) {
  IndexElement element;
  element.column = pg::Str(node.name);
  element.expr = Expression(node.expr);
  element.collation = Names(node.collation);
  element.op_class = Names(node.opclass);
  element.op_class_options = Options(node.opclassopts);
  element.direction = Direction(node.ordering);
  element.nulls = Nulls(node.nulls_ordering);
  element.index_column_name = pg::Str(node.indexcolname);
  return element;
}

std::vector<IndexElement> Translator::IndexElements(Nodes nodes) {
  std::vector<IndexElement> elements;
  for (const Node* node : nodes) {
    if (pg::TagOf(node) == T_IndexElem) {
      elements.push_back(IndexElementOf(*pg::As<::IndexElem>(node)));
    }
  }
  return elements;
}

std::unique_ptr<OnConflict> Translator::Conflict(const ::OnConflictClause* node) {
  if (node == nullptr) return nullptr;
  auto conflict = std::make_unique<OnConflict>();
  conflict->location = At(node->location);
  if (node->action == ONCONFLICT_UPDATE) {
    conflict->action = ConflictAction::kUpdate;
  }
  if (node->infer != nullptr) {
    conflict->elements = IndexElements(node->infer->indexElems);
    conflict->elements_where = Expression(node->infer->whereClause);
    conflict->constraint = pg::Str(node->infer->conname);
    conflict->target_location = At(node->infer->location);
  }
  conflict->assignments = Assignments(node->targetList);
  conflict->where = Expression(node->whereClause);
  return conflict;
}

template <typename Write>
void Translator::Returning(const ::ReturningClause* node, Write& statement) {
  if (node == nullptr) return;
  statement.returning = Targets(node->exprs);
  if (node->options != nullptr) statement.row_aliases = std::make_unique<RowAliases>();
  for (const Node* item : Nodes(node->options)) {
    const ::ReturningOption& option = *pg::As<::ReturningOption>(item);
    const bool is_old = option.option == RETURNING_OPTION_OLD;
    std::string& alias = is_old ? statement.row_aliases->old_row : statement.row_aliases->new_row;
    if (!alias.empty()) {
      Fail(Error(ErrorCode::kSyntaxError)
               .Message("{} cannot be specified multiple times", is_old ? "OLD" : "NEW"),
           option.location);
    }
    alias = option.value;
  }
}

StatementPtr Translator::Insert(const ::InsertStmt& node) {
  auto insert = std::make_unique<InsertStatement>();
  insert->with = With(node.withClause);
  insert->relation = Relation(node.relation);
  insert->alias = AliasOf(node.relation->alias);
  insert->columns = TargetNames(node.cols);
  insert->overriding = OverridingOf(node.override);
  if (node.selectStmt != nullptr) insert->source = TakeSelect(TranslateStatement(node.selectStmt));
  insert->on_conflict = Conflict(node.onConflictClause);
  Returning(node.returningClause, *insert);
  return insert;
}

StatementPtr Translator::Update(const ::UpdateStmt& node) {
  auto update = std::make_unique<UpdateStatement>();
  update->with = With(node.withClause);
  update->relation = Relation(node.relation);
  update->alias = AliasOf(node.relation->alias);
  update->assignments = Assignments(node.targetList);
  update->from = FromList(node.fromClause);
  update->where = Expression(node.whereClause);
  Returning(node.returningClause, *update);
  return update;
}

StatementPtr Translator::Delete(const ::DeleteStmt& node) {
  auto statement = std::make_unique<DeleteStatement>();
  statement->with = With(node.withClause);
  statement->relation = Relation(node.relation);
  statement->alias = AliasOf(node.relation->alias);
  statement->using_items = FromList(node.usingClause);
  statement->where = Expression(node.whereClause);
  Returning(node.returningClause, *statement);
  return statement;
}

StatementPtr Translator::Merge(const ::MergeStmt& node) {
  auto merge = std::make_unique<MergeStatement>();
  merge->with = With(node.withClause);
  merge->relation = Relation(node.relation);
  merge->alias = AliasOf(node.relation->alias);
  merge->source = From(node.sourceRelation);
  merge->on = Expression(node.joinCondition);
  for (const Node* item : Nodes(node.mergeWhenClauses)) {
    if (pg::TagOf(item) != T_MergeWhenClause) continue;
    const ::MergeWhenClause& source = *pg::As<::MergeWhenClause>(item);
    MergeWhen& when = merge->whens.emplace_back();
    when.matched = source.matchKind != MERGE_WHEN_NOT_MATCHED_BY_TARGET;
    when.by_source = source.matchKind == MERGE_WHEN_NOT_MATCHED_BY_SOURCE;
    when.condition = Expression(source.condition);
    when.overriding = OverridingOf(source.override);
    switch (source.commandType) {
      case CMD_INSERT:
        when.action = MergeAction::kInsert;
        when.columns = TargetNames(source.targetList);
        when.values = Expressions(source.values);
        break;
      case CMD_UPDATE:
        when.action = MergeAction::kUpdate;
        when.assignments = Assignments(source.targetList);
        break;
      case CMD_DELETE:
        when.action = MergeAction::kDelete;
        break;
      default:
        when.action = MergeAction::kNothing;
        break;
    }
  }
  Returning(node.returningClause, *merge);
  return merge;
}

StatementPtr Translator::Copy(const ::CopyStmt& node) {
  auto copy = std::make_unique<CopyStatement>();
  if (node.relation != nullptr) {
    copy->relation = std::make_unique<RelationName>(Relation(node.relation));
  }
  if (node.query != nullptr) copy->query = TranslateStatement(node.query);
  copy->columns = Names(node.attlist);
  copy->from = node.is_from;
  copy->program = node.is_program;
  copy->file = pg::Str(node.filename);
  copy->options = Options(node.options);
  copy->where = Expression(node.whereClause);
  return copy;
}

}  // namespace helios::sql
