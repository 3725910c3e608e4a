#include "query/sql/binder/internal/with_references.h"

#include <algorithm>
#include <vector>

#include "query/sql/internal/ast_dispatch.h"
#include "query/sql/resolve/type_rules.h"

namespace helios::sql::binder {
namespace {

// Finds the references to one WITH query.
class ReferenceWalker {
 public:
  ReferenceWalker(const Rules& rules, const std::string& name) : rules_(rules), name_(name) {}

  // `place`: what the tree lies in where no reference may be; null: any number may be anywhere.
  void Walk(const ast::Statement& statement) { Node(statement); }
  void Walk(const ast::SelectStatement& select) { Own(select); }
  void Walk(const ast::WithClause& with) { Enter(with); }

  // From here on a reference may only stand where `place_` is null, and once.
  void StartCheck(const char* place) {
    checks_ = true;
    place_ = place;
    count_ = 0;
    hidden_.clear();
  }

  int count() const { return count_; }
  const Status& status() const { return status_; }

 private:
  // While one lives, references stand in `place`.
  class Inside {
   public:
    Inside(ReferenceWalker& walker, const char* place) : walker_(walker), outer_(walker.place_) {
      walker.place_ = place;
    }
    ~Inside() { walker_.place_ = outer_; }
    Inside(const Inside&) = delete;

   private:
    ReferenceWalker& walker_;
    const char* const outer_;
  };
  // `place`, unless references are refused already for another reason.
  const char* Or(const char* place) const { return place_ != nullptr ? place_ : place; }

  void Reference(const ast::RelationName& relation) {
    const auto is_same = [this](const std::string& written) {
      return rules_.SameName(NameKind::kRelation, written, name_);
    };
    if (!relation.schema.empty() || !is_same(relation.name)) return;
    if (std::ranges::any_of(hidden_, is_same)) return;
    ++count_;
    if (!checks_ || !status_.ok() || (place_ == nullptr && count_ == 1)) return;
    const std::string where =
        place_ != nullptr ? std::string("within ") + place_ : "more than once";
    status_ = Error(ErrorCode::kInvalidRecursion)
                  .Message("recursive reference to query \"{}\" must not appear {}", name_, where)
                  .Position(PositionOf(relation.location));
  }

  // The queries of the WITH; its names are hidden from here on.
  void Enter(const ast::WithClause& with) {
    if (with.recursive) {
      for (const ast::CommonTable& table : with.tables) hidden_.push_back(table.name);
    }
    for (const ast::CommonTable& table : with.tables) {
      if (table.query != nullptr) Node(*table.query);
      if (!with.recursive) hidden_.push_back(table.name);
    }
  }

  template <typename T>
  void Node(const T& node) {
    if constexpr (ast::kIsFamily<T>) {
      ast::Dispatch(node, [&](const auto& own) { Own(own); });
    } else {
      Own(node);
    }
  }

  template <typename T>
  void Own(const T& node) {
    if constexpr (requires { node.with->tables; }) {
      const size_t outer_count = hidden_.size();
      if (node.with != nullptr) Enter(*node.with);
      Body(node);
      hidden_.resize(outer_count);
    } else {
      Body(node);
    }
  }

  template <typename T>
  void Body(const T& node) {
    T::ForEachField([&](auto member) { Value(node.*member); });
  }
  void Body(const ast::Subquery& subquery) {
    if (subquery.left != nullptr) Node(*subquery.left);
    const Inside inside(*this, "a subquery");
    Node(*subquery.query);
  }
  void Body(const ast::FromJoin& join) {
    using ast::JoinKind;
    {
      const bool is_outer = join.join == JoinKind::kRight || join.join == JoinKind::kFull;
      const Inside inside(*this, is_outer ? Or("an outer join") : place_);
      Value(join.left);
    }
    {
      const bool is_outer = join.join == JoinKind::kLeft || join.join == JoinKind::kFull;
      const Inside inside(*this, is_outer ? Or("an outer join") : place_);
      Value(join.right);
    }
    Value(join.on);
  }
  void Body(const ast::SelectStatement& select) {
    const bool is_except = select.op == ast::SetOperation::kExcept;
    const bool is_intersect = select.op == ast::SetOperation::kIntersect;
    if (!is_except && !is_intersect) {
      return Body<ast::SelectStatement>(select);
    }
    const char* operation = is_except ? "EXCEPT" : "INTERSECT";
    {
      const Inside inside(*this, select.all ? Or(operation) : place_);
      Value(select.left);
    }
    {
      const Inside inside(*this, select.all || is_except ? Or(operation) : place_);
      Value(select.right);
    }
    Value(select.order_by);
    Value(select.offset);
    Value(select.limit);
  }

  template <typename T>
  void Value(const T& value) {
    if constexpr (std::is_same_v<T, ast::RelationName>) {
      Reference(value);
    } else if constexpr (std::is_same_v<T, std::unique_ptr<ast::WithClause>>) {
      // Own has been there.
    } else if constexpr (ast::kIsOwner<T>) {
      if (value == nullptr) return;
      if constexpr (std::is_same_v<typename T::element_type, ast::RelationName>) {
        Reference(*value);
      } else {
        Node(*value);
      }
    } else if constexpr (ast::kIsList<T>) {
      using Item = typename T::value_type;
      if constexpr (ast::HasFields<Item> || ast::kIsOwner<Item> || ast::kIsList<Item>) {
        for (const Item& item : value) Value(item);
      }
    } else if constexpr (ast::HasFields<T>) {
      Body(value);
    }
  }

  const Rules& rules_;
  const std::string& name_;
  bool checks_ = false;
  const char* place_ = nullptr;
  int count_ = 0;
  std::vector<std::string> hidden_;  // Names that a WITH inside the tree defines.
  Status status_;
};

}  // namespace

bool Mentions(const Rules& rules, const ast::Statement& statement, const std::string& name) {
  ReferenceWalker walker(rules, name);
  walker.Walk(statement);
  return walker.count() > 0;
}

Status CheckRecursion(const Rules& rules, const ast::CommonTable& table) {
  const auto invalid = [&](std::string_view text) -> Status {
    return Error(ErrorCode::kInvalidRecursion)
        .Message("recursive query \"{}\" {}", table.name, text)
        .Position(PositionOf(table.location));
  };
  const auto* select = ast::TryAs<ast::SelectStatement>(table.query.get());
  if (select == nullptr) return invalid("must not contain data-modifying statements");
  if (select->op != ast::SetOperation::kUnion) {
    return invalid("does not have the form non-recursive-term UNION [ALL] recursive-term");
  }
  ReferenceWalker walker(rules, table.name);
  walker.StartCheck("its non-recursive term");
  walker.Walk(*select->left);
  walker.StartCheck(nullptr);
  walker.Walk(*select->right);
  if (select->with != nullptr) {
    walker.StartCheck("a subquery");
    walker.Walk(*select->with);
  }
  return walker.status();
}

}  // namespace helios::sql::binder
