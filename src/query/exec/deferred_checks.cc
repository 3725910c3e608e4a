#include "query/exec/deferred_checks.h"

#include <algorithm>
#include <cstring>
#include <set>
#include <utility>

#include "query/exec/executor.h"
#include "query/exec/internal/scan.h"
#include "query/exec/internal/write/counted_keys.h"
#include "query/exec/internal/write/deferred_triggers.h"
#include "query/exec/internal/write/exclusion.h"
#include "query/exec/internal/write/foreign_keys.h"
#include "query/exec/internal/write/table_writer.h"
#include "query/exec/internal/write/unique_checks.h"
#include "query/exec/internal/write/violations.h"
#include "query/sql/plan/exclusion.h"
#include "query/sql/plan/partitioned_parent.h"
#include "storage_api/storage_service.h"

namespace helios::exec {

Status CheckUniqueNow(QueryState& query, const plan::WriteTarget& target,
                      const plan::IndexTarget& index, const std::vector<Value>& parts) {
  if (plan::ExclusionOf(index) != nullptr) return CheckExclusionNow(query, target, index, parts);
  const std::vector<KeyColumn> columns = KeyColumnsOf(*index.layout);
  std::string key;
  for (size_t i = 0; i < columns.size(); ++i) HELIOS_TRY(AppendKey(columns[i], parts[i], &key));
  hidb::KeyRange range{key, KeyPrefixEnd(key)};
  std::string entry;
  hidb::StorageService& storage = *query.context.storage;
  HELIOS_TRY(bool one, storage.Exists(index.layout->space, range, query.NewestView(), &entry));
  if (!one) return Status::Ok();
  range.begin = KeyPrefixEnd(entry);
  HELIOS_TRY(bool two, storage.Exists(index.layout->space, range, query.NewestView(), nullptr));
  if (!two) return Status::Ok();
  Chunk values;
  for (const Value& part : parts) values.AddColumn(part.ToConstant());
  values.SetRowCount(1);
  return UniqueViolation(query, target, index, values, 0);
}

namespace {

const std::string& NameOf(const DeferredChecks::Check& check) {
  const auto index = static_cast<size_t>(check.index);
  if (check.kind == kTriggerCheck) return check.target->triggers[index].trigger.name;
  switch (check.kind) {
    case DeferredChecks::Check::Kind::kReference:
      return check.target->references[index].name;
    case DeferredChecks::Check::Kind::kReferencedBy:
      return check.target->referenced_by[index].name;
    case DeferredChecks::Check::Kind::kUnique:
      break;
  }
  return check.target->indexes[index].name;
}

bool InitiallyDeferred(const DeferredChecks::Check& check) {
  const auto index = static_cast<size_t>(check.index);
  if (check.kind == kTriggerCheck) return check.target->triggers[index].trigger.initially_deferred;
  switch (check.kind) {
    case DeferredChecks::Check::Kind::kReference:
      return check.target->references[index].initially_deferred;
    case DeferredChecks::Check::Kind::kReferencedBy:
      return check.target->referenced_by[index].initially_deferred;
    case DeferredChecks::Check::Kind::kUnique:
      break;
  }
  return check.target->indexes[index].initially_deferred;
}

size_t CheckBytes(const DeferredChecks::Check& check) {
  const bool has_row = check.kind == DeferredChecks::Check::Kind::kReference;
  return sizeof(check) + (has_row ? check.row_key.size() : BytesOf(check.key));
}

// A check that has passed stays: a return to an earlier savepoint takes back what made it pass. The
// command in which it passed is in the field that its kind has no use for. 0: the check waits.
hidb::CommandId PassedIn(const DeferredChecks::Check& check) {
  if (check.kind == DeferredChecks::Check::Kind::kReference) {
    return check.key.empty() ? 0 : static_cast<hidb::CommandId>(check.key[0].As<int64_t>());
  }
  hidb::CommandId command = 0;
  if (!check.row_key.empty()) std::memcpy(&command, check.row_key.data(), sizeof(command));
  return command;
}

void SetPassed(hidb::CommandId command, DeferredChecks::Check* check) {
  if (check->kind == DeferredChecks::Check::Kind::kReference) {
    check->key = {Value::Int8(command)};
  } else {
    check->row_key.assign(reinterpret_cast<const char*>(&command), sizeof(command));
  }
}

// Where a foreign key looks for its parents.
std::string PlacesOf(const plan::ReferenceTarget& reference) {
  std::string places;
  const auto add = [&places](const hidb::TableLayout& table, const hidb::IndexLayout* index) {
    places += fmt::format("{}/{} ", table.space, index == nullptr ? 0 : index->space);
  };
  if (const plan::PartitionedParent* const parent = plan::PartitionsOf(reference)) {
    for (const auto& leaf : parent->leaves) add(*leaf.layout, leaf.index.get());
  } else {
    add(*reference.parent_layout, reference.parent_index.get());
  }
  return places;
}

// Foreign keys whose parents have moved since their checks were noted: the transaction has altered
// the referenced table, or made a partition of it. Then the session checks all rows of the
// constraint, once.
class MovedReferences {
 public:
  // Whether the session has checked the row.
  Result<bool> Check(const DeferredChecks::Check& check, const ExecutionContext& context) {
    if (check.kind != DeferredChecks::Check::Kind::kReference ||
        context.settings.session == nullptr) {
      return false;
    }
    const plan::ReferenceTarget& reference =
        check.target->references[static_cast<size_t>(check.index)];
    if (in_place_.contains(&reference)) return false;
    const std::pair name(check.target->table, reference.name);
    if (checked_.contains(name)) return true;
    const Vector arguments[] = {
        Value::Fixed<uint32_t>({type_oid::kOid}, check.target->table).ToConstant(),
        Value::Text(reference.name).ToConstant(), Value::Text(PlacesOf(reference)).ToConstant()};
    const Vector* const pointers[] = {&arguments[0], &arguments[1], &arguments[2]};
    Vector answer({type_oid::kBool}, PhysicalType::kBool, 1);
    HELIOS_TRY(context.settings.session->Call("check_moved_reference", pointers, 0, &answer, 0));
    const bool is_checked = answer.At<uint8_t>(0) != 0;
    if (is_checked) {
      checked_.insert(name);
    } else {
      in_place_.insert(&reference);
    }
    return is_checked;
  }

 private:
  std::set<const plan::ReferenceTarget*> in_place_;  // Their parents have not moved.
  std::set<std::pair<Oid, std::string>> checked_;    // By table and name.
};

Status RunOne(const DeferredChecks::Check& check, const ExecutionContext& context) {
  if (check.kind == kTriggerCheck) return FireDeferred(check, context);
  ExecutionContext own = context;
  QueryState query(check.plan, std::move(own));
  const auto index = static_cast<size_t>(check.index);
  ForeignKeys keys(query);
  switch (check.kind) {
    case DeferredChecks::Check::Kind::kReference: {
      // The row may be gone or changed by now; what it is today counts.
      std::vector<std::string> row_key = {check.row_key};
      Chunk rows;
      HELIOS_TRY(keys.WriterOf(*check.target).FetchNewest(&row_key, &rows));
      if (row_key.empty()) return Status::Ok();
      return keys.CheckReference(*check.target, index, rows, 0);
    }
    case DeferredChecks::Check::Kind::kReferencedBy:
      return keys.CheckReferencedBy(*check.target, index, check.key);
    case DeferredChecks::Check::Kind::kUnique:
      break;
  }
  return CheckUniqueNow(query, *check.target, check.target->indexes[index], check.key);
}

}  // namespace

Status DeferredChecks::Add(Check check) {
  HELIOS_TRY(reservation_.Add(CheckBytes(check)));
  checks_.push_back(std::move(check));
  return Status::Ok();
}

bool DeferredChecks::IsDeferred(const std::string& constraint, bool initially_deferred) const {
  const auto mode = modes_.by_name.find(constraint);
  if (mode != modes_.by_name.end()) return mode->second;
  return modes_.has_all ? modes_.all_deferred : initially_deferred;
}

void DeferredChecks::SetAll(bool deferred) {
  modes_ = {.has_all = true, .all_deferred = deferred, .by_name = {}};
}

void DeferredChecks::SetOne(const std::string& constraint, bool deferred) {
  modes_.by_name[constraint] = deferred;
}

bool DeferredChecks::WaitsFor(Oid table) const {
  return std::ranges::any_of(checks_, [table](const Check& check) {
    return check.kind != Check::Kind::kUnique && check.target->table == table &&
           PassedIn(check) == 0;
  });
}

template <typename Goes>
void DeferredChecks::Erase(Goes goes) {
  std::erase_if(checks_, [&](const Check& check) {
    if (!goes(check)) return false;
    reservation_.Remove(CheckBytes(check));
    return true;
  });
  if (checks_.empty()) reservation_.Clear();
}

void DeferredChecks::RollbackTo(hidb::CommandId first) {
  Erase([first](const Check& check) { return check.command >= first; });
  for (Check& check : checks_) {
    if (PassedIn(check) >= first) SetPassed(0, &check);
  }
}

Status DeferredChecks::Run(const ExecutionContext& context, bool all) {
  // Functions of triggers add checks at the end, and SET CONSTRAINTS in one of them comes back
  // here.
  MovedReferences moved;
  for (size_t i = 0; i < checks_.size(); ++i) {
    const bool waits = !all && IsDeferred(NameOf(checks_[i]), InitiallyDeferred(checks_[i]));
    if (waits || PassedIn(checks_[i]) != 0) continue;
    SetPassed(context.command, &checks_[i]);
    HELIOS_TRY(const bool is_checked, moved.Check(checks_[i], context));
    if (is_checked) continue;
    if (checks_[i].kind == kTriggerCheck) {
      const Check check = checks_[i];
      HELIOS_TRY(RunOne(check, context));
    } else {
      HELIOS_TRY(RunOne(checks_[i], context));
    }
  }
  return Status::Ok();
}

}  // namespace helios::exec
