#include "query/sql/optimizer/internal/text_scores.h"

#include <algorithm>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "common/catalog/index_methods.h"
#include "common/catalog/row_security.h"
#include "common/expr/text_scores.h"
#include "common/textsearch/bm25.h"
#include "query/sql/plan/walk.h"

namespace helios::sql::optimizer {
namespace {

using expr::As;
using expr::ExprKind;
using expr::ExprPtr;

bool IsBm25(const catalog::Index* index) {
  return index != nullptr && catalog::MethodOf(*index).kind == catalog::IndexKind::kBm25 &&
         index->state == catalog::Index::State::kReady;
}

// Empty: the query names no index, or only its execution tells.
std::string NamedIndex(const expr::Expr& query) {
  const auto text_of = [](const expr::Expr& value) -> std::string_view {
    const expr::Expr& bare = WithoutTextCasts(value);
    if (bare.kind != ExprKind::kConstant || As<expr::ConstantExpr>(bare).value.is_null()) return {};
    return As<expr::ConstantExpr>(bare).value.bytes();
  };
  if (query.kind == ExprKind::kFunction &&
      expr::IsNamedQuery(*As<expr::FunctionExpr>(query).function))
    return std::string(text_of(*query.children[1]));
  if (query.type.oid == type_oid::kText) return {};
  return std::string(textsearch::NamedQuery::Parse(text_of(query)).index);
}

class TextScores {
 public:
  TextScores(PassContext& context, AccessPaths& paths)
      : context_(context), paths_(paths), snapshot_(*context.planner.snapshot) {}

  Status Run() {
    Collect(*context_.plan.root);
    for (const plan::NodePtr& subplan : context_.plan.subplans) {
      if (subplan != nullptr) Collect(*subplan);
    }
    for (expr::FunctionExpr* const call : calls_) HELIOS_TRY(Resolve(*call));
    return Status::Ok();
  }

 private:
  void Collect(plan::Node& node) {
    if (node.kind == plan::NodeKind::kScan) scans_.push_back(static_cast<plan::ScanNode*>(&node));
    if (node.kind == plan::NodeKind::kProject)
      projects_.push_back(static_cast<plan::ProjectNode*>(&node));
    plan::ForEachExpr(node, [this](ExprPtr& expression) { Collect(*expression); });
    for (const plan::NodePtr& child : node.children) Collect(*child);
  }

  void Collect(expr::Expr& expression) {
    for (const ExprPtr& child : expression.children) Collect(*child);
    if (expression.kind != ExprKind::kFunction) return;
    auto& call = As<expr::FunctionExpr>(expression);
    if (expr::IsUnplannedScore(*call.function)) calls_.push_back(&call);
  }

  // The indexes on the scored text, partial ones too.
  std::vector<const catalog::Index*> IndexesOn(const expr::Expr& scored) {
    ExprPtr text = scored.Clone();
    for (const plan::ProjectNode* const project : projects_) {
      if (!expr::ContainsSubplan(*text))
        plan::ReplaceColumns(text, plan::OutputsOf(*project), context_.plan.subplans);
    }
    const expr::Expr& bare = WithoutTextCasts(*text);
    const plan::ColumnRecord column = ColumnOf(bare);
    std::vector<const catalog::Index*> found;
    for (const plan::ScanNode* const scan : scans_) {
      const catalog::Table* const table = snapshot_.FindTable(scan->table);
      if (table == nullptr) continue;
      for (const Oid oid : table->indexes) {
        const catalog::Index* const index = snapshot_.FindIndex(oid);
        if (!IsBm25(index)) continue;
        const catalog::IndexKey& key = index->keys[0];
        const ExprPtr indexed =
            key.column == 0 ? paths_.IndexExpression(*table, *index, key, *scan) : nullptr;
        if (indexed != nullptr ? expr::Equal(WithoutTextCasts(*indexed), bare)
                               : column.table == table->oid && column.column_number == key.column)
          found.push_back(index);
      }
    }
    return found;
  }

  plan::ColumnRecord ColumnOf(const expr::Expr& text) const {
    return text.kind == ExprKind::kColumn ? context_.columns[As<expr::ColumnExpr>(text).index]
                                          : plan::ColumnRecord();
  }

  Result<const catalog::Index*> FindIndex(const expr::FunctionExpr& call) {
    const std::vector<const catalog::Index*> own = IndexesOn(*call.children[0]);
    const std::string name = NamedIndex(*call.children[1]);
    if (name.empty()) {
      const auto whole = std::ranges::find_if(
          own, [](const catalog::Index* index) { return index->predicate_sql.text.empty(); });
      if (whole != own.end()) return *whole;
      return Error(ErrorCode::kUndefinedObject)
          .Message("the left operand of <@> has no bm25 index{}",
                   own.empty() ? "" : " over all rows")
          .Hint("Create one, or name an index with to_bm25query(query, index_name).");
    }

    const Result<Oid> oid = context_.planner.lookup->ResolveName(type_oid::kRegclass, name);
    const catalog::Index* const index = oid.ok() ? snapshot_.FindIndex(*oid) : nullptr;
    if (index == nullptr)
      return Error(ErrorCode::kUndefinedObject).Message("index \"{}\" does not exist", name);
    if (!IsBm25(index))
      return Error(ErrorCode::kWrongObjectType).Message("\"{}\" is not a valid bm25 index", name);
    const bool is_own = std::ranges::count(own, index) > 0;
    const plan::ColumnRecord column = ColumnOf(WithoutTextCasts(*call.children[0]));
    if (!is_own && column.table == index->table) {
      return Error(ErrorCode::kInvalidParameterValue)
          .Message("index \"{}\" is not on column \"{}\"", name, column.name);
    }
    if (!is_own || !index->predicate_sql.text.empty()) HELIOS_TRY(RequireReading(*index, is_own));
    return index;
  }

  // The score of a text of the caller's choice tells which words the table has.
  Status RequireReading(const catalog::Index& index, bool scores_own_rows) {
    const catalog::Table& table = *snapshot_.FindTable(index.table);
    if (!scores_own_rows && catalog::IsRestricted(snapshot_, table, context_.planner.role)) {
      return Error(ErrorCode::kInsufficientPrivilege)
          .Message(
              "index \"{}\" cannot score other texts, because table \"{}\" has row-level security",
              index.name, table.name);
    }
    plan::PrivilegeNeed need{.object = table.oid};
    if (index.keys[0].column != 0 && index.predicate_sql.text.empty())
      need.columns = {index.keys[0].column};
    context_.plan.privileges.push_back(std::move(need));
    context_.plan.locks.push_back({.object = table.oid, .name = table.name});
    return Status::Ok();
  }

  void AddParts(const catalog::Index& index, plan::TextIndex* used) {
    const catalog::Table& table = *snapshot_.FindTable(index.table);
    if (table.storage_id != 0)
      used->parts.emplace_back(BuildTableLayout(table, context_.planner),
                               paths_.LayoutOf(index, table));
    for (const Oid partition : table.partitions) {
      for (const Oid oid : snapshot_.FindTable(partition)->indexes) {
        const catalog::Index& below = *snapshot_.FindIndex(oid);
        if (below.partition_of == index.oid) AddParts(below, used);
      }
    }
  }

  Status Resolve(expr::FunctionExpr& call) {
    HELIOS_TRY(const catalog::Index* const index, FindIndex(call));
    std::vector<plan::TextIndex>& used = context_.plan.text_indexes;
    if (std::ranges::count(used, index->oid, &plan::TextIndex::oid) == 0) {
      used.push_back({index->oid,
                      index->name,
                      *paths_.LayoutOf(*index, *snapshot_.FindTable(index->table))->vector,
                      {}});
      AddParts(*index, &used.back());
    }
    auto weights = std::make_unique<expr::FunctionExpr>(expr::TermWeightsFunction(),
                                                        SqlType{type_oid::kBytea});
    weights->children.push_back(std::move(call.children[1]));
    weights->children.push_back(std::make_unique<expr::ConstantExpr>(Value::Int8(index->oid)));
    call.children[1] = std::move(weights);
    call.function = expr::TextScoreFunction();
    return Status::Ok();
  }

  PassContext& context_;
  AccessPaths& paths_;
  const catalog::Snapshot& snapshot_;
  std::vector<const plan::ScanNode*> scans_;
  std::vector<const plan::ProjectNode*> projects_;  // Each before those below it.
  std::vector<expr::FunctionExpr*> calls_;
};

}  // namespace

Status PlanTextScores(PassContext& context, AccessPaths& paths) {
  if (context.planner.snapshot->FindExtension("pg_textsearch") == nullptr) return Status::Ok();
  return TextScores(context, paths).Run();
}

const expr::Expr& WithoutTextCasts(const expr::Expr& text) {
  const expr::Expr* bare = &text;
  while (bare->kind == ExprKind::kCast) {
    const bool keeps_bytes = As<expr::CastExpr>(*bare).method == expr::CastExpr::Method::kBinary ||
                             (bare->children[0]->type.oid == FindType(type_oid::kVarchar)->array &&
                              bare->type.oid == type_oid::kTextArray);
    if (!keeps_bytes) break;
    bare = bare->children[0].get();
  }
  return *bare;
}

Oid IndexOfScore(const expr::Expr& key) {
  if (key.kind != ExprKind::kFunction ||
      As<expr::FunctionExpr>(key).function != expr::TextScoreFunction())
    return kInvalidOid;
  const expr::Expr& weights = *key.children[1];
  if (weights.kind != ExprKind::kFunction) return kInvalidOid;
  return static_cast<Oid>(As<expr::ConstantExpr>(*weights.children[1]).value.As<int64_t>());
}

}  // namespace helios::sql::optimizer
