// Transactions, settings, prepared statements, cursors, notification, maintenance.
#include "query/sql/parser/internal/translator.h"

namespace helios::sql {

using namespace ast;  // NOLINT: every line here builds nodes of the tree.

namespace {

TransactionKind TransactionKindOf(::TransactionStmtKind kind) {
  switch (kind) {
    case TRANS_STMT_START:
      return TransactionKind::kStart;
    case TRANS_STMT_COMMIT:
      return TransactionKind::kCommit;
    case TRANS_STMT_ROLLBACK:
      return TransactionKind::kRollback;
    case TRANS_STMT_SAVEPOINT:
      return TransactionKind::kSavepoint;
    case TRANS_STMT_RELEASE:
      return TransactionKind::kRelease;
    case TRANS_STMT_ROLLBACK_TO:
      return TransactionKind::kRollbackTo;
    case TRANS_STMT_PREPARE:
      return TransactionKind::kPrepare;
    case TRANS_STMT_COMMIT_PREPARED:
      return TransactionKind::kCommitPrepared;
    case TRANS_STMT_ROLLBACK_PREPARED:
      return TransactionKind::kRollbackPrepared;
    default:
      return TransactionKind::kBegin;
  }
}

}  // namespace

StatementPtr Translator::Transaction(const ::TransactionStmt& node) {
  auto transaction = std::make_unique<TransactionStatement>();
  transaction->transaction = TransactionKindOf(node.kind);
  transaction->modes = Modes(node.options);
  const std::string_view savepoint = pg::Str(node.savepoint_name);
  transaction->name = savepoint.empty() ? pg::Str(node.gid) : savepoint;
  transaction->chain = node.chain;
  return transaction;
}

StatementPtr Translator::Set(const ::VariableSetStmt& node) {
  auto set = std::make_unique<SetStatement>();
  set->name = pg::Str(node.name);
  set->local = node.is_local;
  const Nodes args = node.args;
  switch (node.kind) {
    case VAR_SET_DEFAULT:
      set->set = SetKind::kDefault;
      break;
    case VAR_SET_CURRENT:
      set->set = SetKind::kFromCurrent;
      break;
    case VAR_RESET:
      set->set = SetKind::kReset;
      break;
    case VAR_RESET_ALL:
      set->set = SetKind::kResetAll;
      break;
    case VAR_SET_MULTI:
      if (set->name == "SESSION CHARACTERISTICS") {
        set->set = SetKind::kSessionCharacteristics;
        set->modes = Modes(args);
      } else {
        set->set = SetKind::kTransaction;
        if (set->name == "TRANSACTION SNAPSHOT" && !args.empty()) {
          set->snapshot = ConstantText(args[0]);
        } else {
          set->modes = Modes(args);
        }
      }
      set->name.clear();
      break;
    default:
      set->args = Expressions(args);
      break;
  }
  return set;
}

StatementPtr Translator::Do(const ::DoStmt& node) {
  auto statement = std::make_unique<DoStatement>();
  for (const Option& option : Options(node.args)) {
    if (option.name == "as") statement->code = option.text;
    if (option.name == "language") statement->language = option.text;
  }
  return statement;
}

StatementPtr Translator::DeclareCursor(const ::DeclareCursorStmt& node) {
  // Bits of DeclareCursorStmt.options (PostgreSQL's parsenodes.h).
  constexpr int kBinary = 0x1, kScroll = 0x2, kNoScroll = 0x4, kInsensitive = 0x8,
                kAsensitive = 0x10, kHold = 0x20;
  auto declare = std::make_unique<DeclareCursorStatement>();
  declare->name = pg::Str(node.portalname);
  declare->binary = (node.options & kBinary) != 0;
  if ((node.options & kScroll) != 0) declare->scroll = Choice::kYes;
  if ((node.options & kNoScroll) != 0) declare->scroll = Choice::kNo;
  if ((node.options & kInsensitive) != 0) declare->insensitive = Choice::kYes;
  if ((node.options & kAsensitive) != 0) declare->insensitive = Choice::kNo;
  declare->with_hold = (node.options & kHold) != 0;
  if ((node.options & kScroll) != 0 && (node.options & kNoScroll) != 0) {
    Fail(Error(ErrorCode::kInvalidCursorDefinition)
             .Message("cannot specify both SCROLL and NO SCROLL"),
         -1);
  }
  if ((node.options & kInsensitive) != 0 && (node.options & kAsensitive) != 0) {
    Fail(Error(ErrorCode::kInvalidCursorDefinition)
             .Message("cannot specify both ASENSITIVE and INSENSITIVE"),
         -1);
  }
  declare->query = TranslateStatement(node.query);
  return declare;
}

// NOLINTNEXTLINE(readability-function-size): one case a statement: long, but a list.
StatementPtr Translator::UtilityStatement(const Node* node) {
  switch (pg::TagOf(node)) {
    case T_TransactionStmt:
      return Transaction(*pg::As<::TransactionStmt>(node));
    case T_VariableSetStmt:
      return Set(*pg::As<::VariableSetStmt>(node));
    case T_VariableShowStmt: {
      auto show = std::make_unique<ShowStatement>();
      show->name = pg::Str(pg::As<::VariableShowStmt>(node)->name);
      return show;
    }
    case T_AlterRoleSetStmt: {
      const ::AlterRoleSetStmt& source = *pg::As<::AlterRoleSetStmt>(node);
      auto alter = std::make_unique<AlterSettingStatement>();
      if (source.role != nullptr) alter->role = std::make_unique<RoleName>(Role(source.role));
      alter->database = pg::Str(source.database);
      alter->set = Set(*source.setstmt);
      return alter;
    }
    case T_AlterDatabaseSetStmt: {
      auto alter = std::make_unique<AlterSettingStatement>();
      alter->database = pg::Str(pg::As<::AlterDatabaseSetStmt>(node)->dbname);
      alter->set = Set(*pg::As<::AlterDatabaseSetStmt>(node)->setstmt);
      return alter;
    }
    case T_AlterSystemStmt: {
      auto alter = std::make_unique<AlterSystemStatement>();
      alter->set = Set(*pg::As<::AlterSystemStmt>(node)->setstmt);
      return alter;
    }
    case T_PrepareStmt: {
      auto prepare = std::make_unique<PrepareStatement>();
      prepare->name = pg::Str(pg::As<::PrepareStmt>(node)->name);
      for (const Node* type : Nodes(pg::As<::PrepareStmt>(node)->argtypes)) {
        if (pg::TagOf(type) != T_TypeName) continue;
        prepare->types.push_back(Type(pg::As<::TypeName>(type)));
      }
      prepare->query = TranslateStatement(pg::As<::PrepareStmt>(node)->query);
      return prepare;
    }
    case T_ExecuteStmt: {
      auto execute = std::make_unique<ExecuteStatement>();
      execute->name = pg::Str(pg::As<::ExecuteStmt>(node)->name);
      execute->args = Expressions(pg::As<::ExecuteStmt>(node)->params);
      return execute;
    }
    case T_DeallocateStmt: {
      auto deallocate = std::make_unique<DeallocateStatement>();
      deallocate->name = pg::Str(pg::As<::DeallocateStmt>(node)->name);
      return deallocate;
    }
    case T_DeclareCursorStmt:
      return DeclareCursor(*pg::As<::DeclareCursorStmt>(node));
    case T_FetchStmt: {
      const ::FetchStmt& source = *pg::As<::FetchStmt>(node);
      auto fetch = std::make_unique<FetchStatement>();
      fetch->move = source.ismove;
      switch (source.direction) {
        case FETCH_BACKWARD:
          fetch->direction = FetchDirection::kBackward;
          break;
        case FETCH_ABSOLUTE:
          fetch->direction = FetchDirection::kAbsolute;
          break;
        case FETCH_RELATIVE:
          fetch->direction = FetchDirection::kRelative;
          break;
        default:
          break;
      }
      fetch->count = source.howMany;
      fetch->cursor = pg::Str(source.portalname);
      return fetch;
    }
    case T_ClosePortalStmt: {
      auto close = std::make_unique<CloseCursorStatement>();
      close->name = pg::Str(pg::As<::ClosePortalStmt>(node)->portalname);
      return close;
    }
    case T_ListenStmt: {
      auto listen = std::make_unique<ListenStatement>();
      listen->channel = pg::Str(pg::As<::ListenStmt>(node)->conditionname);
      return listen;
    }
    case T_NotifyStmt: {
      auto notify = std::make_unique<NotifyStatement>();
      notify->channel = pg::Str(pg::As<::NotifyStmt>(node)->conditionname);
      notify->payload = pg::Str(pg::As<::NotifyStmt>(node)->payload);
      return notify;
    }
    case T_UnlistenStmt: {
      auto unlisten = std::make_unique<UnlistenStatement>();
      unlisten->channel = pg::Str(pg::As<::UnlistenStmt>(node)->conditionname);
      return unlisten;
    }
    default:
      return nullptr;
  }
}

// NOLINTNEXTLINE(readability-function-size): one case a statement: long, but a list.
StatementPtr Translator::MaintenanceStatement(const Node* node) {
  switch (pg::TagOf(node)) {
    case T_ExplainStmt: {
      auto explain = std::make_unique<ExplainStatement>();
      explain->options = Options(pg::As<::ExplainStmt>(node)->options);
      explain->query = TranslateStatement(pg::As<::ExplainStmt>(node)->query);
      return explain;
    }
    case T_VacuumStmt: {
      auto vacuum = std::make_unique<VacuumStatement>();
      vacuum->analyze_only = !pg::As<::VacuumStmt>(node)->is_vacuumcmd;
      vacuum->options = Options(pg::As<::VacuumStmt>(node)->options);
      for (const Node* item : Nodes(pg::As<::VacuumStmt>(node)->rels)) {
        if (pg::TagOf(item) != T_VacuumRelation) continue;
        VacuumTarget& target = vacuum->targets.emplace_back();
        target.relation = Relation(pg::As<::VacuumRelation>(item)->relation);
        target.columns = Names(pg::As<::VacuumRelation>(item)->va_cols);
      }
      return vacuum;
    }
    case T_ReindexStmt: {
      const ::ReindexStmt& source = *pg::As<::ReindexStmt>(node);
      auto reindex = std::make_unique<ReindexStatement>();
      reindex->target = static_cast<ReindexTarget>(source.kind - REINDEX_OBJECT_INDEX);
      reindex->relation = Relation(source.relation);
      reindex->name = pg::Str(source.name);
      reindex->options = Options(source.params);
      return reindex;
    }
    case T_ClusterStmt: {
      auto cluster = std::make_unique<ClusterStatement>();
      if (pg::As<::ClusterStmt>(node)->relation != nullptr) {
        cluster->relation =
            std::make_unique<RelationName>(Relation(pg::As<::ClusterStmt>(node)->relation));
      }
      cluster->index = pg::Str(pg::As<::ClusterStmt>(node)->indexname);
      cluster->options = Options(pg::As<::ClusterStmt>(node)->params);
      return cluster;
    }
    case T_CheckPointStmt:
      return std::make_unique<CheckpointStatement>();
    case T_DiscardStmt: {
      auto discard = std::make_unique<DiscardStatement>();
      discard->target =
          static_cast<DiscardTarget>(pg::As<::DiscardStmt>(node)->target - DISCARD_ALL);
      return discard;
    }
    case T_LockStmt: {
      auto lock = std::make_unique<LockStatement>();
      for (const Node* relation : Nodes(pg::As<::LockStmt>(node)->relations)) {
        lock->relations.push_back(RelationOf(relation));
      }
      lock->mode = static_cast<TableLockMode>(pg::As<::LockStmt>(node)->mode);
      lock->nowait = pg::As<::LockStmt>(node)->nowait;
      return lock;
    }
    case T_DoStmt:
      return Do(*pg::As<::DoStmt>(node));
    case T_CallStmt: {
      auto call = std::make_unique<CallStatement>();
      call->call = FunctionOf(*pg::As<::CallStmt>(node)->funccall);
      return call;
    }
    case T_ConstraintsSetStmt: {
      auto set = std::make_unique<SetConstraintsStatement>();
      for (const Node* name : Nodes(pg::As<::ConstraintsSetStmt>(node)->constraints)) {
        set->constraints.push_back(RelationOf(name));
      }
      set->deferred = pg::As<::ConstraintsSetStmt>(node)->deferred;
      return set;
    }
    case T_LoadStmt: {
      auto load = std::make_unique<LoadStatement>();
      load->library = pg::Str(pg::As<::LoadStmt>(node)->filename);
      return load;
    }
    default:
      return nullptr;
  }
}

}  // namespace helios::sql
