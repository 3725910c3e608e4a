// MySQL's stored programs as trees of the interpreter. Variables keep their numbers.
#include "query/pl/internal/psm_statements.h"
#include "query/pl/program.h"
#include "query/sql/deparse/deparse.h"

namespace helios::pl {

namespace {

namespace psm = sql::psm;
using psm::Step;
using StatementPtr = std::unique_ptr<const Statement>;

VariableDeclaration DeclarationOf(const psm::ProgramVariable& variable) {
  VariableDeclaration declaration;
  declaration.name = variable.name;
  if (variable.kind == psm::ProgramVariable::Kind::kValue) {
    declaration.type_text = sql::Deparse(variable.type);
    declaration.restriction = variable.restriction;
    declaration.declared_type = variable.declared_type;
    if (!variable.collation.empty()) {
      declaration.collation = sql::QuoteQualifiedName(variable.collation);
    }
  } else {
    const bool is_row = variable.kind == psm::ProgramVariable::Kind::kRow;
    declaration.type = {is_row ? Oid{type_oid::kRecord} : Oid{type_oid::kBool}};
  }
  return declaration;
}

class Translation {
 public:
  Translation(const psm::Program& program, const Signature& signature) : program_(program) {
    tree_->signature = signature;
    tree_->is_psm = true;
    tree_->describe = program.describe;
    tree_->conflict = NameConflict::kVariable;
    tree_->names.emplace_back();
    for (const psm::ProgramVariable& variable : program.variables) {
      const bool is_cursor = variable.kind == psm::ProgramVariable::Kind::kCursor;
      tree_->names.push_back({is_cursor ? "" : variable.name,
                              static_cast<VariableId>(tree_->variables.size()),
                              EntryOf(variable.previous)});
      tree_->variables.push_back(DeclarationOf(variable));
    }
    tree_->found = AddHidden({type_oid::kBool});
    if (signature.kind == RoutineKind::kFunction) {
      result_ = static_cast<VariableId>(tree_->variables.size());
      tree_->variables.push_back(DeclarationOf(program.result));
    }
  }

  std::unique_ptr<const Tree> Run() {
    auto whole = std::make_unique<Block>();
    whole->body.push_back(MakeBlock(program_.body));
    const std::vector<Argument>& arguments = tree_->signature.arguments;
    for (VariableId i = 0; i < arguments.size(); ++i) {
      if (arguments[i].is_input()) tree_->inputs.push_back(i);
      if (!arguments[i].is_output()) continue;
      // Callers get the type that the catalog names, whatever the text declares.
      tree_->outputs.push_back(AddHidden(arguments[i].type));
      auto assign = std::make_unique<Assign>();
      assign->place.variable = tree_->outputs.back();
      assign->value = ValueOf(i);
      whole->body.push_back(std::move(assign));
    }
    if (tree_->signature.kind == RoutineKind::kTrigger) EndTrigger(&whole->body);
    tree_->body = std::move(whole);
    return std::move(tree_);
  }

 private:
  // The first entry of the names ends them.
  static uint32_t EntryOf(uint32_t variable) {
    return variable == psm::kNoVariable ? 0 : variable + 1;
  }
  static Place PlaceOf(const psm::ProgramTarget& target) {
    return {target.variable == psm::kNoVariable ? kNone : target.variable, target.name};
  }

  VariableId AddHidden(SqlType type) {
    tree_->variables.emplace_back().type = type;
    return static_cast<VariableId>(tree_->variables.size() - 1);
  }

  Expression Add(const psm::Piece& piece, QueryKind kind = QueryKind::kExpression) {
    if (piece.text.empty()) return {};
    tree_->queries.push_back({kind, piece.text});
    return {.query = static_cast<uint32_t>(tree_->queries.size() - 1),
            .names = EntryOf(piece.newest)};
  }

  Expression ValueOf(VariableId variable) {
    Expression value = Add({"NULL"});
    value.variable = variable;
    return value;
  }

  StatementPtr ReturnOf(VariableId variable) {
    auto end = std::make_unique<Return>();
    end->value = ValueOf(variable);
    return end;
  }

  // The statement goes on with NEW.
  void EndTrigger(StatementList* body) {
    tree_->trigger.new_row = 0;
    tree_->trigger.old_row = 1;
    body->push_back(ReturnOf(0));
  }

  StatementList MakeAll(const std::vector<Step>& steps) {
    StatementList list;
    for (const Step& step : steps) Append(step, &list);
    return list;
  }

  StatementPtr MakeBlock(const Step& step) {
    auto handled = std::make_unique<HandledBlock>();
    handled->block.id = step.label;
    for (const Step& part : step.steps) {
      if (part.kind == Step::Kind::kDeclare) {
        for (const psm::ProgramTarget& target : part.targets) {
          handled->block.variables.push_back(target.variable);
          tree_->variables[target.variable].initial = Add(part.value);
        }
      } else if (part.kind == Step::Kind::kCursor) {
        auto cursor = std::make_unique<CursorDeclaration>();
        cursor->query = Add(part.value, QueryKind::kStatement);
        tree_->variables[part.targets[0].variable].cursor = std::move(cursor);
        handled->cursors.push_back(part.targets[0].variable);
      } else if (part.kind == Step::Kind::kHandler) {
        handled->handlers.push_back({part.conditions, part.exits, MakeAll(part.steps)});
      } else {
        Append(part, &handled->block.body);
      }
    }
    return handled;
  }

  StatementPtr MakeIf(const Step& step) {
    auto choice = std::make_unique<If>();
    for (const Step& branch : step.steps) {
      if (branch.value.text.empty()) {
        choice->otherwise = MakeAll(branch.steps);
      } else {
        choice->branches.push_back({Add(branch.value), MakeAll(branch.steps)});
      }
    }
    return choice;
  }

  StatementPtr MakeLoop(const Step& step) {
    if (step.value.text.empty()) {
      auto loop = std::make_unique<Loop>();
      loop->id = step.label;
      loop->body = MakeAll(step.steps);
      return loop;
    }
    auto loop = std::make_unique<While>();
    loop->id = step.label;
    loop->condition = Add(step.value);
    loop->body = MakeAll(step.steps);
    return loop;
  }

  StatementPtr MakeAssign(Place place, const psm::Piece& value) {
    auto assign = std::make_unique<Assign>();
    assign->place = std::move(place);
    assign->value = Add(value);
    return assign;
  }

  StatementPtr MakeExit(const Step& step) {
    auto exit = std::make_unique<Exit>();
    exit->is_continue = step.kind == Step::Kind::kIterate;
    exit->target = step.label;
    exit->condition = Add(step.value);
    return exit;
  }

  static StatementPtr MakeCursorCommand(const Step& step) {
    using Action = CursorCommand::Action;
    auto command = std::make_unique<CursorCommand>();
    command->action = step.kind == Step::Kind::kOpen    ? Action::kOpen
                      : step.kind == Step::Kind::kFetch ? Action::kFetch
                                                        : Action::kClose;
    command->cursor = step.targets[0].variable;
    for (size_t i = 1; i < step.targets.size(); ++i) {
      command->target.places.push_back(PlaceOf(step.targets[i]));
    }
    return command;
  }

  StatementPtr MakeSignal(const Step& step) {
    auto signal = std::make_unique<Signal>();
    signal->is_again = step.exits;
    if (!step.conditions.empty()) signal->sqlstate = step.conditions[0].sqlstate;
    signal->message = Add(step.value);
    signal->number = Add(step.number);
    return signal;
  }

  static StatementPtr MakeReadCondition(const Step& step) {
    auto read = std::make_unique<ReadCondition>();
    for (size_t i = 0; i < step.items.size(); ++i) {
      read->items.emplace_back(PlaceOf(step.targets[i]), step.items[i]);
    }
    return read;
  }

  StatementPtr MakeCommand(const Step& step) {
    auto command = std::make_unique<Command>();
    command->query = Add(step.value, QueryKind::kStatement);
    for (const psm::ProgramTarget& target : step.targets) {
      command->target.places.push_back(PlaceOf(target));
    }
    return command;
  }

  void Append(const Step& step, StatementList* list) {
    switch (step.kind) {
      case Step::Kind::kBlock:
        return list->push_back(MakeBlock(step));
      case Step::Kind::kAssign:
        return list->push_back(MakeAssign(PlaceOf(step.targets[0]), step.value));
      case Step::Kind::kIf:
        return list->push_back(MakeIf(step));
      case Step::Kind::kLoop:
        return list->push_back(MakeLoop(step));
      case Step::Kind::kLeave:
      case Step::Kind::kIterate:
        return list->push_back(MakeExit(step));
      case Step::Kind::kReturn: {
        auto end = std::make_unique<Return>();
        end->value = Add(step.value);
        end->through = result_;
        return list->push_back(std::move(end));
      }
      case Step::Kind::kOpen:
      case Step::Kind::kFetch:
      case Step::Kind::kClose:
        return list->push_back(MakeCursorCommand(step));
      case Step::Kind::kSignal:
        return list->push_back(MakeSignal(step));
      case Step::Kind::kDiagnostics:
        return list->push_back(MakeReadCondition(step));
      case Step::Kind::kCommand:
        return list->push_back(MakeCommand(step));
      case Step::Kind::kDeclare:
      case Step::Kind::kCursor:
      case Step::Kind::kHandler:
      case Step::Kind::kBranch:
        HELIOS_CHECK(false);  // Parts of other steps.
    }
  }

  const psm::Program& program_;
  std::unique_ptr<Tree> tree_ = std::make_unique<Tree>();
  VariableId result_ = kNone;
};

}  // namespace

Result<std::shared_ptr<const Program>> FromPsm(const psm::Program& program,
                                               const Signature& signature) {
  if (signature.arguments.size() != program.parameter_count || signature.returns_set) {
    return Error(ErrorCode::kInvalidFunctionDefinition)
        .Message("the body of \"{}\" declares other parameters than the routine", signature.name);
  }
  return std::make_shared<const Program>(Translation(program, signature).Run());
}

}  // namespace helios::pl
