// Turns libpg_query's tree into ours.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "common/base/stack.h"
#include "common/base/status.h"
#include "query/sql/ast/ast.h"
#include "query/sql/ast/json.h"
#include "query/sql/ast/xml.h"
#include "query/sql/parser/internal/pg_tree.h"
#include "query/sql/parser/internal/text_map.h"

namespace helios::sql {

// Translates the statements of one text, or of a piece of it that begins at byte `begin`. The first
// error sticks; what is returned after it is incomplete and must be thrown away: ask status() once,
// at the end.
//
// Thread safety: none. Lifetime: `map` must outlive it.
class Translator {
 public:
  Translator(const TextMap& map, size_t begin, int parameter_number_max)
      : map_(map), begin_(begin), parameter_number_max_(parameter_number_max) {}

  ast::StatementPtr TranslateStatement(const pg::Node* node);
  const Status& status() const { return status_; }

 private:
  using Node = pg::Node;
  using Nodes = pg::Nodes;

  // An error at a byte offset (-1: nowhere); only the first is kept.
  void Fail(Error&& error, int byte_offset);
  void Unsupported(std::string_view what, int byte_offset);
  // Whether there is no stack to go deeper; that is an error.
  bool IsTooDeep();
  int At(int byte_offset) const {
    return byte_offset < 0 ? -1 : map_.CharOffset(static_cast<int64_t>(begin_) + byte_offset);
  }

  // Names and other small things (translate_names.cc).
  ast::NameList Names(Nodes nodes);
  std::string DottedName(Nodes nodes);
  ast::RelationName Relation(const ::RangeVar* relation);
  ast::RelationName RelationOf(const Node* node);
  std::unique_ptr<ast::Alias> AliasOf(const ::Alias* alias);
  ast::TypeName Type(const ::TypeName* type);
  std::unique_ptr<ast::TypeName> TypeOrNull(const ::TypeName* type);
  // The value of an option that may name a type: CREATE TYPE ... AS RANGE (subtype = float8).
  ast::TypeName OptionType(const Node* option);
  ast::Option OptionOf(const Node* node);
  std::vector<ast::Option> Options(Nodes nodes);
  void SetOptionValue(ast::Option& option, const Node* value);
  ast::RoleName Role(const ::RoleSpec* role);
  std::vector<ast::RoleName> Roles(Nodes nodes);
  ast::ObjectName Object(const Node* node);
  std::vector<ast::ObjectName> Objects(Nodes nodes);
  ast::FunctionParameter Parameter(const ::FunctionParameter& parameter);
  ast::ObjectType ObjectTypeOf(::ObjectType type);
  ast::DropBehavior Behavior(::DropBehavior behavior);
  ast::TransactionModes Modes(Nodes nodes);
  std::string ConstantText(const Node* node);

  // Expressions (translate_expr.cc, translate_expr_forms.cc).
  ast::ExprPtr Expression(const Node* node);  // Null for null.
  ast::ExprPtr Expression(const ::Expr* node) { return Expression(pg::NodeOf(node)); }
  ast::ExprPtr ExpressionForm(const Node* node);
  ast::ExprList Expressions(Nodes nodes);
  ast::ExprPtr ConstantOf(const ::A_Const& node);
  ast::ExprPtr ColumnOf(const ::ColumnRef& node);
  ast::ExprPtr ParameterOf(const ::ParamRef& node);
  ast::ExprPtr OperatorOf(const ::A_Expr& node);
  ast::ExprPtr LikeOf(const ::A_Expr& node);
  ast::ExprPtr BetweenOf(const ::A_Expr& node);
  ast::ExprPtr FunctionOf(const ::FuncCall& node);
  ast::ExprPtr CastOf(const ::TypeCast& node);
  ast::ExprPtr SubqueryOf(const ::SubLink& node);
  ast::ExprPtr CaseExprOf(const ::CaseExpr& node);
  ast::ExprPtr SqlValueOf(const ::SQLValueFunction& node);
  ast::ExprPtr IndirectionOf(const ::A_Indirection& node);
  std::vector<ast::IndirectionStep> Steps(Nodes nodes);
  ast::SortItem Sort(const Node* node);
  std::vector<ast::SortItem> Sorts(Nodes nodes);
  ast::WindowSpec Window(const ::WindowDef& node);

  // SQL/JSON (translate_json.cc).
  using JsonPtr = std::unique_ptr<ast::JsonCall>;
  ast::ExprPtr JsonOf(const Node* node);  // Null for other nodes.
  JsonPtr NewJson(ast::JsonForm form, const ::JsonOutput* output, int byte_offset);
  bool HasFormat(const ::JsonFormat* format);
  ast::ExprPtr Formatted(ast::ExprPtr value, const ::JsonFormat* format);
  ast::ExprPtr JsonValue(const ::JsonValueExpr* node);
  ast::JsonFallback Fallback(const ::JsonBehavior* node);
  ast::ExprList Passing(Nodes nodes);
  ast::ExprPtr JsonAggregate(JsonPtr json, const ::JsonAggConstructor& node);
  ast::ExprPtr JsonArrayOfQuery(const ::JsonArrayQueryConstructor& node);
  ast::ExprPtr JsonQuery(const ::JsonFuncExpr& node);
  ast::ExprPtr JsonConstructor(const Node* node);
  ast::ExprList JsonColumns(Nodes nodes);
  ast::FromPtr JsonTableOf(const ::JsonTable& node);

  // SQL/XML (translate_xml.cc).
  ast::ExprPtr XmlOf(const ::XmlExpr& node);
  ast::ExprPtr XmlSerializeOf(const ::XmlSerialize& node);
  ast::ExprList XmlNamed(Nodes nodes, bool needs_names);
  ast::FromPtr XmlTableOf(const ::RangeTableFunc& node);

  // Queries (translate_select.cc).
  std::unique_ptr<ast::SelectStatement> Select(const ::SelectStmt& node);
  void SelectBody(const ::SelectStmt& node, ast::SelectStatement& select);
  std::unique_ptr<ast::WithClause> With(const ::WithClause* node);
  ast::CommonTable CommonTableOf(const ::CommonTableExpr& node);
  std::vector<ast::TargetItem> Targets(Nodes nodes);
  ast::GroupingItem GroupingOf(const Node* node);
  ast::LockingClause Locking(const ::LockingClause& node);
  ast::FromPtr From(const Node* node);
  std::vector<ast::FromPtr> FromList(Nodes nodes);
  ast::FromPtr FromFunctionOf(const ::RangeFunction& node);
  ast::FromPtr FromCall(ast::ExprPtr call, const ::Alias* alias, bool is_lateral);
  ast::FromPtr JoinOf(const ::JoinExpr& node);
  ast::FromPtr SampleOf(const ::RangeTableSample& node);
  std::vector<ast::FunctionColumn> FunctionColumns(Nodes nodes);

  // Data changes (translate_dml.cc).
  ast::StatementPtr Insert(const ::InsertStmt& node);
  ast::StatementPtr Update(const ::UpdateStmt& node);
  ast::StatementPtr Delete(const ::DeleteStmt& node);
  ast::StatementPtr Merge(const ::MergeStmt& node);
  ast::StatementPtr Copy(const ::CopyStmt& node);
  template <typename Write>
  void Returning(const ::ReturningClause* node, Write& statement);
  std::vector<ast::Assignment> Assignments(Nodes nodes);
  ast::AssignmentTarget Target(const ::ResTarget& node);
  std::vector<ast::AssignmentTarget> TargetNames(Nodes nodes);
  std::unique_ptr<ast::OnConflict> Conflict(const ::OnConflictClause* node);
  ast::Overriding OverridingOf(::OverridingKind kind);
  ast::IndexElement IndexElementOf(const ::IndexElem& node);
  std::vector<ast::IndexElement> IndexElements(Nodes nodes);
  ast::SortDirection Direction(::SortByDir direction);
  ast::NullsOrder Nulls(::SortByNulls nulls);

  // Tables (translate_table.cc, translate_alter.cc).
  ast::StatementPtr CreateTable(const ::CreateStmt& node);
  ast::StatementPtr CreateTableAs(const ::CreateTableAsStmt& node);
  ast::StatementPtr CreateIndex(const ::IndexStmt& node);
  ast::ColumnDefinition Column(const ::ColumnDef& node);
  ast::Constraint ConstraintOf(const ::Constraint& node);
  std::vector<ast::Constraint> ColumnConstraints(Nodes nodes);
  std::unique_ptr<ast::PartitionBound> Bound(const ::PartitionBoundSpec* node);
  std::unique_ptr<ast::PartitionKey> PartitionKeyOf(const ::PartitionSpec* node);
  ast::OnCommit OnCommitOf(::OnCommitAction action);
  ast::StatementPtr AlterTable(const ::AlterTableStmt& node);
  ast::AlterCommand Command(const ::AlterTableCmd& node);
  void CommandDefinition(const ::AlterTableCmd& node, ast::AlterCommand& command);

  // Everything else, by the header of the tree that holds it. Null when the node is none of theirs.
  ast::StatementPtr AlterStatement(const Node* node);        // translate_alter.cc
  ast::StatementPtr ForeignStatement(const Node* node);      // translate_foreign.cc
  ast::StatementPtr RelationStatement(const Node* node);     // translate_object.cc
  ast::StatementPtr ObjectStatement(const Node* node);       // translate_object.cc
  ast::StatementPtr DatabaseStatement(const Node* node);     // translate_object.cc
  ast::StatementPtr TypeStatement(const Node* node);         // translate_object.cc
  ast::StatementPtr AccessStatement(const Node* node);       // translate_access.cc
  ast::StatementPtr UtilityStatement(const Node* node);      // translate_utility.cc
  ast::StatementPtr MaintenanceStatement(const Node* node);  // translate_utility.cc
  ast::StatementPtr Drop(const ::DropStmt& node);
  ast::StatementPtr Rename(const ::RenameStmt& node);
  ast::StatementPtr AlterDomain(const ::AlterDomainStmt& node);
  ast::StatementPtr CreateFunction(const ::CreateFunctionStmt& node);
  ast::StatementPtr Define(const ::DefineStmt& node);
  ast::StatementPtr CreateAggregate(const ::DefineStmt& node);
  ast::StatementPtr CreateStatistics(const ::CreateStatsStmt& node);
  // Rules, text search and ALTER EXTENSION. Null: it is another statement.
  ast::StatementPtr ExtendingStatement(const Node* node);
  ast::StatementPtr TextSearch(const Node* node);
  ast::StatementPtr Publication(const Node* node);   // translate_publication.cc
  ast::StatementPtr Subscription(const Node* node);  // translate_subscription.cc
  ast::StatementPtr CreateTrigger(const ::CreateTrigStmt& node);
  std::unique_ptr<ast::GrantStatement> Grant(const ::GrantStmt& node);
  ast::StatementPtr Transaction(const ::TransactionStmt& node);
  ast::StatementPtr Set(const ::VariableSetStmt& node);
  ast::StatementPtr Do(const ::DoStmt& node);
  ast::StatementPtr DeclareCursor(const ::DeclareCursorStmt& node);

  const TextMap& map_;
  const size_t begin_;
  const int parameter_number_max_;
  Status status_;
};

}  // namespace helios::sql
