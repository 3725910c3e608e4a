// Row-level security: the policies of a table as conditions of the statement that reads or writes
// it.
//
// Which policies count is PostgreSQL's rule. Those for a command are its own and those for ALL, as
// far as they are for the role. One permissive policy must hold, and every restrictive one. Without
// a permissive policy nothing is seen or written. Where a statement also reads the table that it
// writes, the policies for SELECT hold as well.
#pragma once

#include <set>
#include <string>
#include <vector>

#include "common/catalog/policy.h"
#include "query/sql/binder/internal/bind_context.h"
#include "query/sql/plan/node.h"
#include "query/sql/plan/write_nodes.h"

namespace helios::sql::binder {

struct PolicyBarrier;

// The policies of one table for who reads or writes it there.
//
// Thread safety: none. Lifetime: the context and the table outlive it.
class RowSecurity {
 public:
  using Command = catalog::Policy::Command;
  enum class Part : uint8_t { kUsing, kCheck };  // kCheck: WITH CHECK, or USING without one.

  // `role`: with whose rights (Needs::role).
  RowSecurity(BindContext& context, const catalog::Table& table, Oid role);

  // False: there is nothing to look at.
  bool restricts() const { return restricts_; }

  // Puts a barrier above the table's scan, whose columns are `ids`, unless nothing restricts it:
  // then `barrier` stays null.
  NodePtr Guard(NodePtr scan, const std::vector<uint32_t>& ids, PolicyBarrier** barrier) const;
  // What USING says of the rows for all these commands, over the table's columns `ids` in layout
  // order.
  Result<ExprPtr> Visible(const std::vector<Command>& commands, const std::vector<uint32_t>& ids);
  // Adds to `checks` what must hold for rows with the columns `ids`. `of_existing`: see
  // PolicyCheck.
  Status AddChecks(Command command, Part part, bool of_existing, const std::vector<uint32_t>& ids,
                   std::vector<plan::PolicyCheck>* checks);

 private:
  struct Conditions {
    std::vector<std::pair<std::string, const catalog::Definition*>>
        restrictive;                                     // With their names.
    std::vector<const catalog::Definition*> permissive;  // None: nothing is allowed.
    bool operator==(const Conditions&) const = default;
  };
  Conditions ConditionsFor(Command command, Part part) const;
  Result<ExprPtr> BindAny(const std::vector<const catalog::Definition*>& definitions,
                          const std::vector<uint32_t>& ids);
  Result<ExprPtr> Bind(const catalog::Definition& condition, const std::vector<uint32_t>& ids);
  // The policy's condition over the columns `ids`, in a scope of its own.
  Result<ExprPtr> BindOverRow(const ast::Expr& expr, const std::vector<uint32_t>& ids);

  BindContext& context_;
  const catalog::Table& table_;
  const Oid role_;
  std::set<Oid> roles_;  // Whose policies are meant.
  bool restricts_ = false;
};

// A barrier right above the scan of a table with policies.
struct PolicyBarrier : plan::FilterNode {
  PolicyBarrier(const catalog::Table& table_in, Oid role_in) : table(table_in), role(role_in) {}
  // Only these rows come through, besides what was said before. Null: all.
  void Restrict(ExprPtr condition);

  const catalog::Table& table;
  const Oid role;
  std::vector<uint32_t> columns;  // Ids of the table's, in layout order.
};

// The scan of a table in FROM with the rows that SELECT may see.
Result<NodePtr> HideRows(BindContext& context, const catalog::Table& table, NodePtr scan,
                         const ScopeRelation& relation);
// FOR UPDATE and its kin lock only rows that UPDATE may see too, and show no others. `root`: the
// query with the relation's scan.
Status HideLockedRows(BindContext& context, const ScopeRelation& relation, plan::Node& root);

}  // namespace helios::sql::binder
