#include "query/sql/definition/load.h"

#include <algorithm>

#include "common/catalog/routine.h"
#include "query/sql/ast/util.h"
#include "query/sql/definition/naming.h"
#include "query/sql/long_names.h"
#include "query/sql/parser/parser.h"

namespace helios::sql {

namespace {

using catalog::BoundTree;
using definition::Tree;
using SnapshotPtr = std::shared_ptr<const catalog::Snapshot>;

constexpr std::string_view kStatementEnd = ";\n ";

// With the numbers and names that the owner has for them.
Result<std::vector<BoundTree::RowColumn>> RowColumnsIn(const catalog::Object* owner,
                                                       const BoundTree& tree) {
  std::vector<BoundTree::RowColumn> columns = tree.row_columns;
  const auto* const table = dynamic_cast<const catalog::Table*>(owner);
  if (table == nullptr) return columns;
  const bool has_numbers = tree.table != kInvalidOid && tree.table == table->oid;
  for (BoundTree::RowColumn& column : columns) {
    const catalog::Column* const found =
        has_numbers ? table->FindColumn(column.number) : table->FindColumn(column.name);
    if (found == nullptr) {
      return Error(ErrorCode::kUndefinedColumn)
          .Message("column \"{}\" does not exist", column.name);
    }
    column = {found->number, found->name};
  }
  return columns;
}

Result<std::vector<Tree>> LoadTrees(const BoundTree& bound, const SnapshotPtr& snapshot,
                                    const catalog::Object* owner) {
  definition::Owner names;
  HELIOS_TRY(std::vector<BoundTree::RowColumn> columns, RowColumnsIn(owner, bound));
  for (auto& column : columns) names.row_columns.push_back(std::move(column.name));
  if (owner != nullptr) names.name = owner->name;
  if (const auto* table = dynamic_cast<const catalog::Table*>(owner)) {
    for (const catalog::Column& column : table->columns) names.all_columns.push_back(column.name);
  }
  HELIOS_TRY(std::vector<Tree> trees, definition::DecodeTrees(bound.nodes));
  for (Tree& tree : trees) HELIOS_TRY(definition::GiveNames(snapshot, names, &tree));
  return trees;
}

Result<std::vector<ast::StatementPtr>> ParseStatements(const std::string& text,
                                                       const ParseOptions& options = {}) {
  HELIOS_TRY(std::vector<RawStatement> parsed, Parse(text, options));
  std::vector<ast::StatementPtr> statements;
  statements.reserve(parsed.size());
  for (RawStatement& raw : parsed) statements.push_back(std::move(raw.statement));
  return statements;
}

Status NoQuery() { return Error(ErrorCode::kDataCorrupted).Message("a stored query is no query"); }

Result<std::vector<ast::StatementPtr>> LoadStatements(const catalog::Definition& definition,
                                                      const SnapshotPtr& snapshot,
                                                      const catalog::Object* owner) {
  if (definition.tree == nullptr) return ParseStatements(definition.text);
  HELIOS_TRY(std::vector<Tree> trees, LoadTrees(*definition.tree, snapshot, owner));
  std::vector<ast::StatementPtr> statements;
  for (Tree& tree : trees) {
    if (!tree.is_query) return NoQuery();
    statements.push_back(std::move(ast::As<ast::Subquery>(*tree.root).query));
  }
  return statements;
}

}  // namespace

Result<ast::ExprPtr> LoadExpression(const catalog::Definition& definition,
                                    const SnapshotPtr& snapshot, const catalog::Table* table) {
  if (definition.tree == nullptr) return ParseExpression(definition.text);
  HELIOS_TRY(std::vector<Tree> trees, LoadTrees(*definition.tree, snapshot, table));
  return std::move(trees.front().root);
}

Result<ast::StatementPtr> LoadQuery(const catalog::Definition& definition,
                                    const SnapshotPtr& snapshot) {
  HELIOS_TRY(std::vector<ast::StatementPtr> statements,
             LoadStatements(definition, snapshot, nullptr));
  if (statements.size() != 1 || statements[0]->kind != ast::StatementKind::kSelect)
    return NoQuery();
  return std::move(statements[0]);
}

Result<std::vector<ast::StatementPtr>> LoadBody(const catalog::Routine& routine,
                                                const SnapshotPtr& snapshot) {
  if (routine.analyzed_body.empty()) {
    return ParseStatements(routine.body, {.cuts_names = !UsesLongName(routine.body, *snapshot)});
  }
  return LoadStatements(routine.analyzed_body, snapshot, &routine);
}

Result<ast::StatementPtr> LoadAction(const catalog::Definition& action, const SnapshotPtr& snapshot,
                                     const catalog::Table& table) {
  HELIOS_TRY(std::vector<ast::StatementPtr> statements, LoadStatements(action, snapshot, &table));
  if (statements.size() != 1 || action.tree == nullptr) return NoQuery();
  return std::move(statements[0]);
}

bool NamesRowColumn(const catalog::Definition& expression, std::string_view column) {
  if (expression.tree != nullptr) {
    return std::ranges::count(expression.tree->row_columns, column, &BoundTree::RowColumn::name) >
           0;
  }
  if (expression.empty()) return false;
  const Result<ast::ExprPtr> parsed = ParseExpression(expression.text);
  return parsed.ok() && !ast::WalkExprs(std::as_const(**parsed), [column](const ast::Expr& expr) {
           const auto* name = ast::TryAs<ast::ColumnRef>(&expr);
           const bool is_it = name != nullptr && !name->star && name->names.back() == column;
           return is_it ? ast::WalkStep::kStop : ast::WalkStep::kDescend;
         });
}

void AppendStatement(const catalog::Definition& statement, catalog::Definition* body) {
  if (body->empty()) {
    *body = statement;
    return;
  }
  BoundTree tree = *body->tree;
  tree.nodes += statement.tree->nodes;
  tree.uses.clear();
  std::ranges::set_union(body->tree->uses, statement.tree->uses, std::back_inserter(tree.uses));
  body->text.append(kStatementEnd).append(statement.text);
  body->tree = std::make_shared<const BoundTree>(std::move(tree));
}

Result<catalog::Definition> Reprint(const catalog::Definition& definition,
                                    const SnapshotPtr& snapshot, const catalog::Object* owner) {
  if (definition.tree == nullptr) return definition;
  catalog::Definition printed{"", definition.tree};
  HELIOS_TRY(const std::vector<Tree> trees, LoadTrees(*definition.tree, snapshot, owner));
  for (const Tree& tree : trees) {
    if (!printed.empty()) printed.text += kStatementEnd;
    printed.text += definition::Print(tree);
  }
  HELIOS_TRY(std::vector<BoundTree::RowColumn> columns, RowColumnsIn(owner, *definition.tree));
  const bool has_table = !columns.empty() && dynamic_cast<const catalog::Table*>(owner) != nullptr;
  const Oid table = has_table ? owner->oid : kInvalidOid;
  if (columns == definition.tree->row_columns && table == definition.tree->table) return printed;
  BoundTree tree = *definition.tree;
  tree.row_columns = std::move(columns);
  tree.table = table;
  printed.tree = std::make_shared<const BoundTree>(std::move(tree));
  return printed;
}

}  // namespace helios::sql
