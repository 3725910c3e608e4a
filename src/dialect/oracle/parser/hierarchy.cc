// CONNECT BY as a recursive query, which takes the place of FROM. Beside the columns of FROM, each
// row of it carries:
//
//   (level)    its depth
//   (place)    the numbers of its ancestors among their siblings, and its own. Sorted by these, the
//              rows stand depth first.
//   (key n)    the operands of PRIOR, as its children see them
//   (seen)     the keys of its ancestors and its own. A row whose keys are there closes a loop.
//   (value n)  what PRIOR, CONNECT_BY_ROOT and SYS_CONNECT_BY_PATH give outside of the condition
#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "dialect/common/parser/queries.h"
#include "dialect/common/parser/server_query.h"
#include "dialect/common/statements/readers.h"
#include "dialect/common/statements/statements.h"
#include "dialect/oracle/errors/errors.h"
#include "dialect/oracle/parser/queries.h"
#include "dialect/oracle/parser/readers.h"

namespace helios::sql::dialect::oracle {
namespace {

using warehouse::CopyOf;

constexpr char kLevel[] = "(level)", kPlace[] = "(place)", kSeen[] = "(seen)", kLoops[] = "(loops)",
               kIsLeaf[] = "(leaf)", kIsCycle[] = "(cycle)", kParent[] = "(parent)",
               kTree[] = "(tree)";

// The clauses wait in DISTINCT ON, which Oracle lacks, as _connect(condition, start). DISTINCT is
// NOCYCLE there, and the order that of siblings. Null: the SELECT has none.
ast::FunctionCall* HierarchyOf(ast::SelectStatement& select) {
  return select.distinct_on.empty() ? nullptr : AsFormula(select.distinct_on[0].get(), "_connect");
}

ast::ExprPtr OfParent(std::string column) { return MakeColumn({kParent, std::move(column)}, -1); }

// Thread safety: none. Lifetime: the parser and the SELECT outlive it.
class HierarchyWriter {
 public:
  HierarchyWriter(Parser& parser, ast::SelectStatement& select)
      : parser_(parser),
        select_(select),
        owner_(std::move(std::exchange(select.distinct_on, {})[0])),
        clause_(ast::As<ast::FunctionCall>(*owner_)),
        is_chain_(select.from.size() == 1 && IsDual(*select.from[0])) {}

  void Write() {
    ResolveSiblingOrder();
    ast::ExprPtr& condition = clause_.args[0];
    // DUAL has one row, so each level has one too.
    if (is_chain_) {
      ReplaceFormula(&condition, "_rownum",
                     [](ast::FunctionCall& mark) { return MakeFormula("_level", mark.location); });
    }
    ReplaceFormula(&condition, "_prior", [this](ast::FunctionCall& mark) {
      keys_.push_back(AddKey(*mark.args[0]));
      return OfParent(keys_.back());
    });
    ReplaceFormula(&condition, "_root",
                   [this](ast::FunctionCall& mark) { return OfParent(AddValue(mark)); });
    for (ast::ExprPtr* const clause : ClausesOf(select_)) ReplaceMarks(clause);
    AddColumn(kLevel, MakeCast(MakeInteger(1, -1), "int8", -1), ChildLevel());
    if (!is_chain_) AddPlace();
    if (!keys_.empty()) AddLoopCheck();
    if (wants_cycle_ && !clause_.distinct) {
      parser_.Fail(Numbered(30930, "NOCYCLE keyword is required with CONNECT_BY_ISCYCLE"));
    }
    ast::NameList hidden;
    for (const Column& column : columns_) hidden.push_back(column.name);
    if (wants_leaf_) hidden.emplace_back(kIsLeaf);
    if (wants_cycle_) hidden.emplace_back(kIsCycle);
    const Carried carried = CarryColumns(parser_, select_, hidden, "CONNECT BY");
    if (parser_.has_failed()) return;
    SelectPtr rows = MakeSeries();
    if (rows == nullptr) rows = MakeSortedTree(carried);
    select_.from.clear();
    select_.from.push_back(
        warehouse::MakeItem(std::move(rows), warehouse::MakeAlias(carried.alias)));
  }

 private:
  struct Column {
    std::string name;
    ast::ExprPtr of_root, of_child;
  };

  static ast::ExprPtr ChildLevel() {
    return MakeOperator({"+"}, OfParent(kLevel), MakeInteger(1, -1), -1);
  }
  static void ReplaceLevel(ast::ExprPtr* expr, bool is_root) {
    ReplaceFormula(expr, "_level", [is_root](ast::FunctionCall&) {
      return is_root ? MakeCast(MakeInteger(1, -1), "int8", -1) : ChildLevel();
    });
  }
  std::string AddColumn(std::string name, ast::ExprPtr of_root, ast::ExprPtr of_child) {
    ReplaceLevel(&of_root, /*is_root=*/true);
    ReplaceLevel(&of_child, /*is_root=*/false);
    columns_.push_back({name, std::move(of_root), std::move(of_child)});
    return name;
  }
  std::string AddKey(const ast::Expr& value) {
    return AddColumn(fmt::format("(key {})", columns_.size()), CopyOf(parser_, value),
                     CopyOf(parser_, value));
  }

  // Of _prior, _root or _path.
  std::string AddValue(ast::FunctionCall& mark) {
    const ast::Expr& value = *mark.args[0];
    if (mark.name.back() == "_prior") {
      const std::string key = AddKey(value);
      return AddColumn(fmt::format("(value {})", columns_.size()),
                       Spell(parser_, "CASE WHEN false THEN $1 END", CopyOf(parser_, value)),
                       OfParent(key));
    }
    const std::string name = fmt::format("(value {})", columns_.size());
    if (mark.name.back() == "_root") return AddColumn(name, CopyOf(parser_, value), OfParent(name));
    const auto step = [&] {
      return MakeFormula("_concat", mark.location, CopyOf(parser_, *mark.args[1]),
                         CopyOf(parser_, value));
    };
    return AddColumn(name, step(), MakeFormula("_concat", mark.location, OfParent(name), step()));
  }

  void ReplaceMarks(ast::ExprPtr* clause) {
    for (const char* const name : {"_prior", "_root", "_path"}) {
      ReplaceFormula(clause, name, [this](ast::FunctionCall& mark) {
        return MakeColumn({AddValue(mark)}, mark.location);
      });
    }
    wants_leaf_ |= HasFormula(**clause, "_is_leaf");
    wants_cycle_ |= HasFormula(**clause, "_is_cycle");
    for (const auto& pair : {std::pair("_level", kLevel), std::pair("_is_leaf", kIsLeaf),
                             std::pair("_is_cycle", kIsCycle)}) {
      ReplaceFormula(clause, pair.first, [&pair](ast::FunctionCall& mark) {
        return MakeColumn({pair.second}, mark.location);
      });
    }
  }

  // Siblings are sorted before the select list is there.
  void ResolveSiblingOrder() {
    for (ast::SortItem& item : clause_.order_by) {
      const auto* const column = ast::TryAs<ast::ColumnRef>(item.expr.get());
      const auto* const number = ast::TryAs<ast::Constant>(item.expr.get());
      for (size_t i = 0; i < select_.targets.size(); ++i) {
        const ast::TargetItem& target = select_.targets[i];
        const bool is_named = column != nullptr && column->names == ast::NameList{target.name};
        if (!is_named && (number == nullptr || std::cmp_not_equal(number->int_value, i + 1)))
          continue;
        item.expr = CopyOf(parser_, *target.expr);
        break;
      }
    }
  }

  void AddPlace() {
    ast::ExprPtr number = MakeCall({"pg_catalog", "row_number"}, -1);
    auto& call = ast::As<ast::FunctionCall>(*number);
    call.over = std::make_unique<ast::WindowSpec>();
    call.over->order_by = std::move(clause_.order_by);
    ast::ExprPtr of_root = Spell(parser_, "ARRAY[$1]", CopyOf(parser_, *number));
    AddColumn(
        kPlace, std::move(of_root),
        Spell(parser_, "pg_catalog.array_append($1, $2)", OfParent(kPlace), std::move(number)));
  }

  void AddLoopCheck() {
    auto keys = Make<ast::Row>(-1), root_keys = Make<ast::Row>(-1);
    keys->explicit_row = root_keys->explicit_row = true;
    for (const Column& column : columns_) {
      if (std::ranges::count(keys_, column.name) == 0) continue;
      keys->fields.push_back(CopyOf(parser_, *column.of_child));
      root_keys->fields.push_back(CopyOf(parser_, *column.of_root));
    }
    const ast::ExprPtr key = MakeCast(std::move(keys), "text", -1);
    AddColumn(
        kSeen, Spell(parser_, "ARRAY[$1::pg_catalog.text]", ast::ExprPtr(std::move(root_keys))),
        Spell(parser_, "pg_catalog.array_append($1, $2)", OfParent(kSeen), CopyOf(parser_, *key)));
    AddColumn(kLoops, MakeTruth(false, -1),
              Spell(parser_,
                    clause_.distinct ? "$2 = ANY ($1)"
                                     : "NOT pg_warehouse.oracle_check($2 <> ALL ($1), 1436, "
                                       "'CONNECT BY loop in user data')",
                    OfParent(kSeen), CopyOf(parser_, *key)));
  }

  // FROM DUAL CONNECT BY LEVEL <= n. Null: the query is another one.
  SelectPtr MakeSeries() {
    auto* const test = ast::TryAs<ast::Operator>(clause_.args[0].get());
    if (!is_chain_ || columns_.size() > 1 || wants_leaf_ || wants_cycle_ || test == nullptr ||
        clause_.args.size() > 1 || AsFormula(test->left.get(), "_level") == nullptr ||
        (test->op.back() != "<=" && test->op.back() != "<") || HasFormula(*test->right, "_level")) {
      return nullptr;
    }
    SelectPtr rows =
        MakeServerSelect(parser_,
                         "SELECT 'X'::pg_catalog.varchar(1) AS dummy, n AS \"(level)\" FROM "
                         "pg_catalog.generate_series(1, 1) AS n");
    if (parser_.has_failed()) return rows;
    ast::ExprPtr count = MakeFormula(test->op.back() == "<" ? "_rows_below" : "_rows_at_most",
                                     test->location, std::move(test->right));
    ast::As<ast::FunctionCall>(*ast::As<ast::FromFunction>(*rows->from[0]).functions[0].call)
        .args[1] = Spell(parser_, "GREATEST($1, 1)", std::move(count));
    return rows;
  }

  SelectPtr MakeMember(const Carried& carried, bool is_root) {
    auto member = Make<ast::SelectStatement>(clause_.location);
    for (const ast::TargetItem& item : carried.items) {
      member->targets.push_back({ast::Clone(*item.expr), item.name, item.location});
    }
    std::string list;
    for (Column& column : columns_) {
      member->targets.push_back(
          {std::move(is_root ? column.of_root : column.of_child), column.name});
      list += fmt::format("{}\"{}\"", list.empty() ? "" : ", ", column.name);
    }
    if (!is_root) {
      // Without the columns of FROM, whose names would be ambiguous.
      const std::string parents = fmt::format("SELECT {} FROM \"(tree)\"{}", list, SoundRows());
      member->from.push_back(
          warehouse::MakeItem(MakeServerSelect(parser_, parents), warehouse::MakeAlias(kParent)));
    }
    for (const ast::FromPtr& item : select_.from) member->from.push_back(ast::Clone(*item));
    if (is_root && clause_.args.size() == 1) return member;
    member->where = std::move(clause_.args[is_root ? 1 : 0]);
    ReplaceLevel(&member->where, is_root);
    return member;
  }

  const char* SoundRows() const { return keys_.empty() ? "" : " WHERE NOT \"(loops)\""; }

  SelectPtr MakeSortedTree(const Carried& carried) {
    const char* const order = is_chain_ ? kLevel : kPlace;
    std::string items = "*";
    if (wants_leaf_) {
      items += fmt::format(
          R"sql(, CASE WHEN pg_catalog.lead("(level)") OVER (ORDER BY "{}") > "(level)")sql"
          R"sql( THEN 0 ELSE 1 END AS "(leaf)")sql",
          order);
    }
    if (wants_cycle_) {
      const char* const parent =
          is_chain_ ? R"sql("(level)" - 1)sql" : R"sql(pg_catalog.trim_array("(place)", 1))sql";
      items += keys_.empty()
                   ? R"sql(, 0 AS "(cycle)")sql"
                   : fmt::format(R"sql(, CASE WHEN "{}" IN (SELECT {} FROM "(tree)")sql"
                                 R"sql( WHERE "(loops)") THEN 1 ELSE 0 END AS "(cycle)")sql",
                                 order, parent);
    }
    SelectPtr rows = MakeServerSelect(
        parser_,
        fmt::format(R"sql(SELECT {} FROM "(tree)"{} ORDER BY "{}")sql", items, SoundRows(), order));
    auto tree = Make<ast::SelectStatement>(clause_.location);
    tree->op = ast::SetOperation::kUnion;
    tree->all = true;
    tree->left = MakeMember(carried, /*is_root=*/true);
    tree->right = MakeMember(carried, /*is_root=*/false);
    rows->with = std::make_unique<ast::WithClause>();
    rows->with->recursive = true;
    rows->with->tables.emplace_back().name = kTree;
    rows->with->tables.back().query = std::move(tree);
    return rows;
  }

  Parser& parser_;
  ast::SelectStatement& select_;
  const ast::ExprPtr owner_;
  ast::FunctionCall& clause_;
  const bool is_chain_;
  std::vector<Column> columns_;
  ast::NameList keys_;  // The columns that the condition reads behind PRIOR.
  bool wants_leaf_ = false;
  bool wants_cycle_ = false;
};

// FROM is copied, so hierarchies over hierarchies grow exponentially.
bool IsSmallEnough(ast::SelectStatement& select) {
  constexpr size_t kNodesMax = 20'000;
  size_t count = 0;
  return ast::WalkExprs(select, [&count](ast::Expr&) {
    return ++count > kNodesMax ? ast::WalkStep::kStop : ast::WalkStep::kDescend;
  });
}

}  // namespace

void ReadHierarchy(Parser& parser, ast::SelectStatement* select) {
  auto clause = Make<ast::FunctionCall>(parser.location());
  ast::ExprPtr start;
  if (parser.Take(Word::kStart, Word::kWith)) start = ReadExpr(parser);
  if (start == nullptr && !parser.Is(Word::kConnect)) return;
  parser.Expect(Word::kConnect, Word::kBy);
  clause->name = {kFormulaSchema, "_connect"};
  clause->distinct = parser.Take("nocycle");
  clause->args.push_back(ReadExpr(parser));
  if (start == nullptr && parser.Take(Word::kStart, Word::kWith)) start = ReadExpr(parser);
  if (start != nullptr) clause->args.push_back(std::move(start));
  select->distinct_on.push_back(std::move(clause));
}

void ReadSiblingOrder(Parser& parser, ast::SelectStatement* select) {
  if (!warehouse::TakeWords(parser, "order", "siblings")) return;
  parser.Expect(Word::kBy);
  ast::FunctionCall* const clause = HierarchyOf(*select);
  if (clause == nullptr) {
    return parser.Fail(Numbered(30929, "ORDER SIBLINGS BY clause not allowed here"));
  }
  clause->order_by = ReadSortItems(parser);
}

void TranslateHierarchy(Parser& parser, ast::SelectStatement& select) {
  constexpr int kTreeHeight = 8;
  const ast::FunctionCall* const clause = HierarchyOf(select);
  if (clause == nullptr || parser.has_failed()) return;
  // Oracle would join by some conditions of WHERE first, and filter by the others afterwards.
  if (select.from.size() != 1) {
    return parser.Refuse("CONNECT BY over tables with commas between them", clause->location);
  }
  if (!IsSmallEnough(select)) return parser.Refuse("so large a CONNECT BY", clause->location);
  HierarchyWriter(parser, select).Write();
  for (int i = 0; i < kTreeHeight; ++i) parser.AddHeight();
}

}  // namespace helios::sql::dialect::oracle
