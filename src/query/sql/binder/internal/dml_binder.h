#pragma once

#include <string>
#include <vector>

#include "query/sql/ast/dml.h"
#include "query/sql/binder/internal/bound_query.h"
#include "query/sql/binder/internal/dml_target.h"
#include "query/sql/binder/internal/foreign_key_locks.h"
#include "query/sql/binder/internal/row_security.h"
#include "query/sql/binder/internal/with_binder.h"
#include "query/sql/plan/write_nodes.h"

namespace helios::sql::binder {

// Binds one INSERT, UPDATE, DELETE or MERGE.
class DmlBinder {
 public:
  // `parent`, `ctes`: what is around the statement when it stands in a WITH.
  DmlBinder(BindContext& context, QueryScope* parent, CteScope* ctes)
      : context_(context),
        types_(context.types()),
        columns_(context.columns()),
        parent_(parent),
        with_(context, parent, ctes),
        targets_(context) {}

  // The statement itself, whatever rules its table has but for their conditions.
  Result<BoundQuery> Bind(const ast::Statement& statement);
  Result<BoundQuery> BindInsert(const ast::InsertStatement& insert);
  Result<BoundQuery> BindUpdate(const ast::UpdateStatement& update);
  Result<BoundQuery> BindDelete(const ast::DeleteStatement& statement);
  Result<BoundQuery> BindMerge(const ast::MergeStatement& merge);

 private:
  // --- bind_dml.cc
  QueryScope& NewScope() { return context_.NewScope(parent_, with_.ctes()); }
  Status BindReturning(const std::vector<ast::TargetItem>& items, QueryScope& scope,
                       std::vector<ExprPtr>* returning, std::vector<uint32_t>* ids,
                       std::vector<ResultColumn>* columns);
  BoundQuery Finish(NodePtr node, std::vector<ResultColumn> columns);
  // The rows of the target that its views show. It becomes the last relation of `scope`.
  Result<NodePtr> BindTargetRows(const Target& target, const ast::RelationName& name,
                                 const ast::Alias* alias, QueryScope& scope);
  // The rows that UPDATE and DELETE change, joined with what `from` gives.
  Result<NodePtr> BindMatched(const Target& target, const ast::RelationName& name,
                              const ast::Alias* alias, const std::vector<ast::FromPtr>& from,
                              const ast::Expr* where, QueryScope& scope);
  // The first so many of the rows that `node` gives.
  Result<NodePtr> Choose(const ast::ChosenRows& chosen, QueryScope& scope, NodePtr node);
  // `node`: the rows of the target so far.
  Status BindCurrentOf(const ast::CurrentOf& current, const Target& target, NodePtr* node);
  // Scans the target into scan_ids_ and the members behind it.
  NodePtr ScanTarget(const Target& target, const std::string& alias);
  // The same for a view whose triggers do the work. Its rows have no keys.
  Result<NodePtr> ShowTarget(const Target& target);
  // The columns in the order in which writers take them.
  NodePtr ShapeForWrite(NodePtr node, const plan::Node& writer);

  // --- row_versions.cc
  // What RETURNING calls the row before and after the change. An empty name is not used.
  Result<ast::RowAliases> VersionNames(const std::vector<ast::TargetItem>& items,
                                       const ast::RowAliases* given, const QueryScope& scope);
  // Shows the columns `ids` as one of these. `exists`: false where there is no such row; null:
  // never.
  Status AddVersion(const std::string& name, const Target& target, std::vector<uint32_t> ids,
                    ExprPtr exists, QueryScope& scope);
  // Gives the rows a second set of the target's columns, which the write leaves alone.
  std::vector<uint32_t> KeepOldRow(const Target& target, NodePtr* rows);
  Status AddInsertVersions(const ast::InsertStatement& insert, const Target& target,
                           QueryScope& scope, plan::InsertNode* node);
  Status BindMergeReturning(const ast::MergeStatement& merge, const Target& target,
                            QueryScope& scope, plan::MergeNode* node,
                            std::vector<ResultColumn>* columns);

  // --- dml_security.cc
  // The policies of the table for the role that gets there, through the views above it.
  RowSecurity SecurityOf(const Target& target);
  // Notes whether the statement's own expressions read the table: then it is subject to the
  // policies for SELECT as well.
  void NoteReads(const expr::Expr* expr);
  void NoteReads(const std::vector<ExprPtr>& exprs);
  void NoteReads(const std::vector<std::pair<uint32_t, ExprPtr>>& set);
  // Of a tree, without what is below the target's rows.
  void NoteReadsIn(const plan::Node& node);
  // Each once the whole statement is bound.
  Status Secure(const Target& target, plan::InsertNode* node);
  Status Secure(const Target& target, plan::UpdateNode* node);
  Status Secure(const Target& target, plan::DeleteNode* node);
  Status Secure(const Target& target, plan::MergeNode* node);
  // The commands whose USING the rows that `command` changes must pass.
  std::vector<RowSecurity::Command> Seen(RowSecurity::Command command) const;

  // --- bind_insert.cc
  // `given`: how many of the columns get a value.
  void NeedInserts(const Target& target, const std::vector<uint32_t>& columns, size_t given);
  // REPLACE may take rows away.
  void NeedDeletes(const Target& target);
  std::vector<uint32_t> NewRowIds(const Target& target);
  Status BindConflict(const ast::OnConflict& conflict, const Target& target, QueryScope& scope,
                      plan::InsertNode* node);
  Status BindConflictUpdate(const ast::OnConflict& conflict, const Target& target,
                            QueryScope& scope, plan::InsertNode* node);
  Status BindInsertReturning(const ast::InsertStatement& insert, const Target& target,
                             QueryScope& scope, plan::InsertNode* node,
                             std::vector<ResultColumn>* columns);

  // --- bind_merge.cc
  // `in_source`: gets the column that is NULL where the source has no row, if a clause asks that.
  Result<NodePtr> JoinSource(const ast::MergeStatement& merge, const Target& target,
                             const std::string& alias, QueryScope& scope, uint32_t* in_source);
  Result<plan::MergeNode::Action> BindMergeAction(const ast::MergeWhen& when, const Target& target,
                                                  QueryScope& scope);
  Status BindMergeInsert(const ast::MergeWhen& when, const Target& target, QueryScope& scope,
                         plan::MergeNode::Action* action);

  BindContext& context_;
  TypeRules& types_;
  BoundColumns& columns_;
  QueryScope* const parent_;
  WithBinder with_;
  TargetBinder targets_;
  // The target's columns as read, with those of computed ones, and the keys of its rows.
  std::vector<uint32_t> scan_ids_;
  std::vector<uint32_t> shown_ids_;
  uint32_t row_key_ = kNoColumn;
  uint32_t writer_ = kNoColumn;
  plan::ScanNode* scan_ = nullptr;
  PolicyBarrier* barrier_ = nullptr;         // Null: no policy hides rows of the target.
  const plan::Node* target_rows_ = nullptr;  // What gives the target's rows to the statement.
  bool reads_target_ = false;
};

}  // namespace helios::sql::binder
