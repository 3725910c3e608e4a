#include "query/engine/events/ddl_change.h"

#include <algorithm>
#include <utility>

#include "common/catalog/collation.h"
#include "common/catalog/event_trigger.h"
#include "common/catalog/object_kinds.h"
#include "common/catalog/policy.h"
#include "common/catalog/statistics_object.h"
#include "common/catalog/trigger.h"
#include "common/types/range_type.h"
#include "query/ddl/ddl_editor.h"
#include "query/ddl/objects/object_address.h"
#include "query/session/object_types.h"
#include "query/sql/ast/access.h"
#include "query/sql/ast/object.h"
#include "query/sql/ast/statistics.h"

namespace helios::compute {

namespace {

namespace ast = sql::ast;
using ast::StatementKind;
using catalog::ObjectKind;

class CommandList {
 public:
  explicit CommandList(const DdlChange& change) : change_(change) {}

  std::vector<DdlCommand> Take() {
    const ast::Statement& statement = change_.statement;
    switch (statement.kind) {
      case StatementKind::kDrop:
      case StatementKind::kDropOwned:
        break;
      case StatementKind::kGrant:
        AddKind(std::string(WordOf(ast::As<ast::GrantStatement>(statement).object_type)));
        break;
      case StatementKind::kAlterDefaultPrivileges: {
        const auto& alter = ast::As<ast::AlterDefaultPrivilegesStatement>(statement);
        AddKind(std::string(WordOf(alter.action->object_type)) + "S");
        break;
      }
      case StatementKind::kSelect:
      case StatementKind::kCreateTable:
      case StatementKind::kCreateTableAs:
        for (const catalog::Object* object : Created(ObjectKind::kTable)) {
          AddTable(static_cast<const catalog::Table&>(*object));
        }
        break;
      case StatementKind::kAlterTable:
        AddAltered(ast::As<ast::AlterTableStatement>(statement));
        break;
      case StatementKind::kCreateView:
        AddView(ast::As<ast::CreateViewStatement>(statement).relation.name);
        break;
      case StatementKind::kCreateFunction:
      case StatementKind::kCreateAggregate:
        for (const auto& object : change_.changes.put) {
          if (object->kind() == ObjectKind::kRoutine) Add(kPgProcOid, object->oid);
        }
        break;
      case StatementKind::kCreateTrigger:
        AddPart(ast::As<ast::CreateTriggerStatement>(statement).name);
        break;
      case StatementKind::kCreatePolicy:
        AddPart(ast::As<ast::CreatePolicyStatement>(statement).name);
        break;
      default:
        AddOther();
        break;
    }
    return std::move(commands_);
  }

 private:
  void AddOther() {
    if (change_.statement.kind == StatementKind::kCreateIndex) return AddIndexes();
    constexpr std::string_view kCreate = "CREATE ";
    const std::optional<ObjectKind> made = change_.tag.starts_with(kCreate)
                                               ? KindCalled(change_.tag.substr(kCreate.size()))
                                               : std::nullopt;
    if (made.has_value()) {
      for (const catalog::Object* object : Created(*made)) {
        // The type of its multiranges goes with a range type, without a command of its own.
        if (!IsUserMultirange(object->oid)) Add(catalog::TraitsOf(*made).catalog, object->oid);
      }
    }
    // The others name what they are about.
    for (const ObjectAddress& target : change_.targets) commands_.push_back({target, change_.tag});
  }

  std::vector<const catalog::Object*> Created(ObjectKind kind) const {
    std::vector<const catalog::Object*> created;
    for (const auto& object : change_.changes.put) {
      if (object->kind() == kind && change_.before->Find(object->oid) == nullptr) {
        created.push_back(object.get());
      }
    }
    return created;
  }

  void Add(Oid catalog_oid, Oid object, std::string_view tag = "") {
    commands_.push_back({{catalog_oid, object}, tag.empty() ? change_.tag : std::string(tag)});
  }
  void AddKind(std::string object_type) {
    commands_.push_back({{}, change_.tag, std::move(object_type)});
  }

  // PostgreSQL makes several commands of one: the sequences of its columns come first, and are
  // given to the columns at the end.
  void AddTable(const catalog::Table& table) {
    const std::vector<const catalog::Sequence*> sequences =
        OwnedSequences(*change_.after, table.oid);
    for (const auto* sequence : sequences) Add(kPgClassOid, sequence->oid, "CREATE SEQUENCE");
    Add(kPgClassOid, table.oid);
    if (table.partition_of == kInvalidOid) {
      for (const Oid index : table.indexes) Add(kPgClassOid, index, "CREATE INDEX");
      const bool has_keys = std::ranges::any_of(table.constraints, [](const auto& constraint) {
        return constraint.kind == catalog::ConstraintKind::kForeignKey;
      });
      if (has_keys) Add(kPgClassOid, table.oid, "ALTER TABLE");
    }
    for (const auto* sequence : sequences) Add(kPgClassOid, sequence->oid, "ALTER SEQUENCE");
  }

  void AddAltered(const ast::AlterTableStatement& alter) {
    if (change_.targets.empty()) return;
    const Oid table = change_.targets[0].object;
    const bool alters_identity = std::ranges::any_of(alter.commands, [](const auto& command) {
      return command.action == ast::AlterAction::kSetIdentity ||
             command.action == ast::AlterAction::kAlterType;
    });
    std::vector<Oid> created;
    for (const auto& object : change_.changes.put) {
      if (object->kind() != ObjectKind::kSequence ||
          static_cast<const catalog::Sequence&>(*object).owned_by_table != table) {
        continue;
      }
      if (change_.before->Find(object->oid) == nullptr) {
        created.push_back(object->oid);
        Add(kPgClassOid, object->oid, "CREATE SEQUENCE");
      } else if (alters_identity) {
        Add(kPgClassOid, object->oid, "ALTER SEQUENCE");
      }
    }
    Add(kPgClassOid, table);
    for (const Oid sequence : created) Add(kPgClassOid, sequence, "ALTER SEQUENCE");
  }

  void AddView(std::string_view name) {
    for (const auto& object : change_.changes.put) {
      if (object->kind() != ObjectKind::kTable || object->name != name) continue;
      Add(kPgClassOid, object->oid);
      // OR REPLACE sets the view's options with a command of its own.
      if (change_.before->Find(object->oid) != nullptr) Add(kPgClassOid, object->oid);
    }
  }

  // Those of partitions follow without a word.
  void AddIndexes() {
    for (const catalog::Object* object : Created(ObjectKind::kIndex)) {
      const auto& index = static_cast<const catalog::Index&>(*object);
      const bool is_target = !change_.targets.empty() && index.table == change_.targets[0].object;
      if (is_target && index.partition_of == kInvalidOid) Add(kPgClassOid, index.oid);
    }
  }

  // A trigger or a policy of the table that the statement names.
  void AddPart(const std::string& name) {
    if (change_.targets.empty()) return;
    const catalog::Table* const table = change_.after->FindTable(change_.targets[0].object);
    if (table == nullptr) return;
    if (change_.statement.kind == StatementKind::kCreateTrigger) {
      const auto trigger = std::ranges::find(table->triggers, name, &catalog::Trigger::name);
      if (trigger != table->triggers.end()) Add(kPgTriggerOid, trigger->oid);
    } else {
      const auto policy = std::ranges::find(table->policies, name, &catalog::Policy::name);
      if (policy != table->policies.end()) Add(kPgPolicyOid, policy->oid);
    }
  }

  const DdlChange& change_;
  std::vector<DdlCommand> commands_;
};

// CREATE INDEX CONCURRENTLY commits what it makes.
bool CommitsItself(const ast::Statement& statement) {
  return statement.kind == StatementKind::kCreateIndex &&
         ast::As<ast::CreateIndexStatement>(statement).concurrently;
}

}  // namespace

DdlChange::DdlChange(const ast::Statement& statement_in, std::string tag_in,
                     std::vector<ObjectAddress> targets_in, const CatalogAtSnapshot& begin,
                     const CatalogAtSnapshot& end)
    : statement(statement_in),
      tag(std::move(tag_in)),
      targets(std::move(targets_in)),
      before(begin.own),
      after(end.own),
      changes(DiffSnapshots(*begin.own, *end.own)) {
  if (CommitsItself(statement)) return;
  std::erase_if(changes.put, [&end](const auto& object) {
    return end.committed->Find(object->oid) == object.get();
  });
  std::erase_if(changes.removed, [&](const auto& object) {
    return end.committed->Find(object->oid) == nullptr &&
           begin.committed->Find(object->oid) != nullptr;
  });
}

std::vector<DdlCommand> CommandsOf(const DdlChange& change) { return CommandList(change).Take(); }

}  // namespace helios::compute
