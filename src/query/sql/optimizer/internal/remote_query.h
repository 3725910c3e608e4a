#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "query/sql/optimizer/internal/remote_sql.h"
#include "query/sql/optimizer/optimizer.h"
#include "query/sql/plan/foreign_nodes.h"

namespace helios::sql::optimizer {

// Sets ForeignRead::hides_rows below barriers. Requires: they have not been dropped yet.
void MarkHiddenScans(plan::Node& node, bool is_hidden = false);

// A part of a finished plan as a SELECT at a foreign server, with a filter and a projection that
// stay here. It begins as a scan, and takes in the nodes above one by one. A Take that returns
// false leaves the meaning as it was.
//
// Thread safety: none. Lifetime: `sql` outlives it.
class RemoteQuery {
 public:
  // `number`: no other scan of the plan has it. `pushes` false: the server sends the whole table.
  RemoteQuery(const plan::ScanNode& scan, const catalog::Snapshot& snapshot, uint32_t number,
              bool pushes, RemoteSql& sql);

  bool Take(const plan::FilterNode& filter);
  bool Take(const plan::ProjectNode& project);
  bool Take(const plan::AggregateNode& aggregate);
  bool Take(const plan::SortNode& sort);
  bool Take(const plan::LimitNode& limit);
  // This is the left child of the join. After true, `right` is used up.
  bool Take(const plan::JoinNode& join, RemoteQuery& right);
  // An UPDATE or DELETE of the rows, which then only counts what its child gives.
  bool TakeWrite(const plan::Node& writer);

  // The nodes that give what `like` gives, which is the last one taken or, of a write, its child.
  plan::NodePtr Finish(const plan::Node& like);

 private:
  using Texts = std::vector<std::string>;

  expr::ExprPtr AddColumn(RemoteColumn column);
  // An expression over the outputs, as one over the remote columns. Null: it would be too large.
  expr::ExprPtr OverColumns(const expr::Expr& expr) const;
  void AddConditions(expr::ExprPtr condition);
  bool MayJoin(const RemoteQuery& other) const;
  // ON of a join with `right`, whose columns follow this query's in `columns`. Nothing: some part
  // cannot be sent.
  std::optional<Texts> WriteJoinConditions(const plan::JoinNode& join, const RemoteQuery& right,
                                           const std::vector<RemoteColumn>& columns) const;
  void JoinFrom(plan::JoinType type, Texts on, RemoteQuery& right);
  // Makes the query a sub-select in FROM, so that more clauses can follow.
  void Nest();
  std::string Select(const Texts& list) const;
  std::unique_ptr<plan::ForeignScanNode> MakeScan(const std::vector<uint32_t>& used) const;

  RemoteSql* sql_;
  uint32_t number_;
  bool pushes_;
  Oid server_;
  plan::ForeignRead read_;
  uint32_t fetch_size_;
  std::string alias_;
  Texts relations_;
  std::shared_ptr<const catalog::Table> file_table_;  // Null: it is no file.
  std::shared_ptr<const hidb::TableLayout> layout_;

  std::string from_;
  Texts where_, groups_, having_;
  bool is_grouped_ = false;
  std::string order_, limit_;
  std::string write_;  // "DELETE FROM t r1"; empty: the query only reads.
  std::vector<RemoteColumn> columns_;

  // Over `columns_`.
  expr::ExprPtr filter_;
  std::vector<expr::ExprPtr> outputs_;
};

}  // namespace helios::sql::optimizer
