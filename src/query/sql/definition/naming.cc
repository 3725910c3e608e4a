#include "query/sql/definition/naming.h"

#include <algorithm>
#include <ranges>

#include "common/catalog/routine.h"
#include "common/catalog/type_lookup.h"
#include "common/catalog/user_operator.h"
#include "query/sql/ast/util.h"
#include "query/sql/binder/internal/select_walk.h"
#include "query/sql/binder/internal/target_list.h"
#include "query/sql/deparse/deparse.h"

namespace helios::sql::definition {

namespace {

// Names all that is bound by an OID.
class ObjectNamer {
 public:
  explicit ObjectNamer(const std::shared_ptr<const catalog::Snapshot>& snapshot)
      : snapshot_(snapshot) {}

  Status Run(ast::Expr& root) {
    binder::VisitWrites(root,
                        [this](ast::Statement& write) { NameTarget(binder::PartsOf(write)); });
    ast::ChangeRelations(root, [this](ast::RelationName& name) { NameRelation(name); });
    ast::WalkTypes(root, [this](ast::TypeName& type) {
      if (type.binding.object != kInvalidOid) type.names = NameOf(type.binding.object);
    });
    ast::WalkExprs(root, [this](ast::Expr& expr) { return NameExpr(expr); });
    if (missing_ == kInvalidOid) return Status::Ok();
    return Error(ErrorCode::kUndefinedObject)
        .Message("object with OID {}, which a definition names, does not exist", missing_);
  }

 private:
  // Schema and name.
  ast::NameList NameOf(Oid oid) {
    const catalog::Object* object = snapshot_->Find(oid);
    if (object == nullptr) object = snapshot_->FindUserType(oid);
    const catalog::Schema* const schema =
        object == nullptr ? nullptr : snapshot_->FindSchema(object->schema);
    if (schema != nullptr) return {schema->name, object->name};
    missing_ = oid;
    return {"", ""};
  }

  // A target that was renamed keeps its name as an alias.
  void NameTarget(const binder::WriteParts& write) {
    const catalog::Table* const table = snapshot_->FindTable(write.relation->binding.object);
    if (table == nullptr) return;
    if (*write.alias == nullptr && table->name != write.relation->name) {
      *write.alias = std::make_unique<ast::Alias>();
      (*write.alias)->name = write.relation->name;
    }
    const auto rename = [&](const ast::Binding& binding, std::string& name) {
      if (const auto* column = table->FindColumn(static_cast<int16_t>(binding.part)))
        name = column->name;
    };
    for (ast::AssignmentTarget* column : write.columns) rename(column->binding, column->name);
    for (ast::IndexElement& key : write.conflict_keys) rename(key.binding, key.column);
  }

  void NameRelation(ast::RelationName& name) {
    if (const catalog::Schema* schema = snapshot_->FindSchema(name.binding.part)) {
      name.schema = schema->name;
    }
    if (name.binding.object == kInvalidOid) return;
    ast::NameList names = NameOf(name.binding.object);
    name.schema = std::move(names[0]);
    name.name = std::move(names[1]);
  }

  // Shows the conversion of an argument, without which the text may find another overload.
  void Convert(ast::ExprPtr& argument, Oid from, Oid to) {
    const TypeInfo* const known = FindType(to);
    const catalog::UserType* const user = snapshot_->FindUserType(to);
    if (from == to || from == kInvalidOid || (known != nullptr && known->is_pseudo)) return;
    auto cast = std::make_unique<ast::Cast>();
    if (known != nullptr) {
      const bool is_array = known->category == TypeCategory::kArray && known->name[0] == '_';
      const TypeInfo* const element = is_array ? FindType(known->element) : known;
      cast->type.names = {
          element->extension.empty() ? "pg_catalog" : std::string(element->extension),
          std::string(element->name)};
      if (is_array) cast->type.array_bounds = {-1};
    } else if (user != nullptr && snapshot_->FindSchema(user->schema) != nullptr) {
      cast->type.names = NameOf(user->oid);
      if (user->oid != to) cast->type.array_bounds = {-1};
    } else {
      return;
    }
    cast->operand = std::move(argument);
    argument = std::move(cast);
  }

  // kInvalidOid: the routine has no such argument.
  Oid TypeOfArgument(const catalog::Routine& routine, const ast::FunctionCall& call, size_t index) {
    const auto* const named = ast::TryAs<ast::NamedArgument>(call.args[index].get());
    size_t position = 0;
    for (const catalog::RoutineArgument& argument : routine.arguments) {
      if (!argument.is_input()) continue;
      if (argument.mode == catalog::RoutineArgument::Mode::kVariadic && !call.variadic) {
        const TypeInfo* const array = FindType(argument.type.oid);
        const catalog::UserType* const element = snapshot_->FindUserType(argument.type.oid);
        return array != nullptr ? array->element : element != nullptr ? element->oid : kInvalidOid;
      }
      if (named != nullptr ? named->name == argument.name : position++ == index) {
        return argument.type.oid;
      }
    }
    return kInvalidOid;
  }

  void NameCall(ast::FunctionCall& call) {
    call.name = NameOf(call.binding.object);
    const catalog::Routine* const routine = snapshot_->FindRoutine(call.binding.object);
    if (routine == nullptr || snapshot_->FindRoutines(routine->schema, routine->name).size() < 2) {
      return;
    }
    for (size_t i = 0; i < call.args.size(); ++i) {
      auto* const named = ast::TryAs<ast::NamedArgument>(call.args[i].get());
      Convert(named != nullptr ? named->value : call.args[i], call.args[i]->binding.argument_type,
              TypeOfArgument(*routine, call, i));
    }
  }

  void NameOperator(ast::Operator& written) {
    written.op = NameOf(written.binding.object);
    const auto* const op = catalog::FindOperator(*snapshot_, written.binding.object);
    if (op == nullptr || catalog::OperatorsOfUsers(*snapshot_, op->name).size() < 2) return;
    if (written.left != nullptr) {
      Convert(written.left, written.left->binding.argument_type, op->left);
    }
    Convert(written.right, written.right->binding.argument_type, op->right);
  }

  // A regclass or its like.
  void NameConstant(ast::Constant& constant) {
    const ast::Binding& binding = constant.binding;
    if (binding.part == type_oid::kRegclass) {
      constant.text = QuoteQualifiedName(NameOf(binding.object));
      return;
    }
    // Without a search path, each name has its schema.
    const auto name =
        catalog::CatalogTypeLookup(snapshot_, {}).NameOf(binding.part, binding.object);
    constant.text = name.value_or(std::to_string(binding.object));
  }

  void NameField(ast::IndirectionStep& step) {
    if (const catalog::UserType* type = snapshot_->FindUserType(step.binding.object)) {
      const auto number = static_cast<int16_t>(step.binding.part);
      const auto field = std::ranges::find(type->fields, number, &catalog::Column::number);
      if (field != type->fields.end()) {
        step.field = field->name;
        return;
      }
    }
    missing_ = step.binding.object;
  }

  ast::WalkStep NameExpr(ast::Expr& expr) {
    if (auto* node = ast::TryAs<ast::Indirection>(&expr)) {
      for (ast::IndirectionStep& step : node->steps) {
        if (step.binding.object != kInvalidOid) NameField(step);
      }
    }
    const Oid oid = expr.binding.object;
    if (oid == kInvalidOid) return ast::WalkStep::kDescend;
    if (auto* call = ast::TryAs<ast::FunctionCall>(&expr)) NameCall(*call);
    if (auto* op = ast::TryAs<ast::Operator>(&expr)) NameOperator(*op);
    if (auto* like = ast::TryAs<ast::Like>(&expr)) like->schema = NameOf(oid)[0];
    if (auto* collate = ast::TryAs<ast::Collate>(&expr)) collate->collation = NameOf(oid);
    if (auto* constant = ast::TryAs<ast::Constant>(&expr)) NameConstant(*constant);
    return ast::WalkStep::kDescend;
  }

  const std::shared_ptr<const catalog::Snapshot>& snapshot_;
  Oid missing_ = kInvalidOid;
};

}  // namespace

Status GiveNames(const std::shared_ptr<const catalog::Snapshot>& snapshot, const Owner& owner,
                 Tree* tree) {
  // Items of select lists that take their names from what they select keep those names.
  std::vector<std::pair<ast::TargetItem*, std::string>> unnamed;
  const auto note = [&unnamed](std::vector<ast::TargetItem>& items) {
    for (ast::TargetItem& item : items) {
      if (item.name.empty() && !binder::IsStar(*item.expr)) {
        unnamed.emplace_back(&item, binder::TargetName(*item.expr));
      }
    }
  };
  binder::VisitWrites(*tree->root,
                      [&note](ast::Statement& write) { note(*binder::PartsOf(write).returning); });
  binder::VisitSelects(*tree->root,
                       [&note](ast::SelectStatement& select) { note(select.targets); });
  HELIOS_TRY(ObjectNamer(snapshot).Run(*tree->root));
  HELIOS_TRY(NameColumns(*snapshot, owner, tree));
  // Inner ones first: an item may have the name of its sub-select's.
  for (auto& [item, name] : unnamed | std::views::reverse) {
    if (binder::TargetName(*item->expr) != name) item->name = std::move(name);
  }
  return Status::Ok();
}

std::string Print(const Tree& tree) {
  return tree.is_query ? Deparse(*ast::As<ast::Subquery>(*tree.root).query) : Deparse(*tree.root);
}

}  // namespace helios::sql::definition
