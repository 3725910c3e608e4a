#include "cdc/subscriber/table_writer.h"

#include <algorithm>
#include <utility>

#include "cdc/pgclient/quote.h"
#include "common/base/utf8.h"
#include "common/catalog/publication.h"
#include "common/types/io.h"
#include "query/engine/routines/no_client.h"
#include "query/sql/ast/ast.h"
#include "query/sql/parser/parser.h"

namespace helios::subscriber {
namespace {

namespace ast = sql::ast;

// The letters of a shape.
constexpr char kLeftOut = '-';
constexpr char kParameter = '$';
constexpr char kIsNull = 'n';

// Large values that stay, and NULLs in whole rows, can make very many shapes.
constexpr size_t kStatementCountMax = 64;

class RowCounter final : public compute::NoClient {
 public:
  RowCounter() : NoClient("a subscription") {}
  Status OnComplete(const compute::StatementFacts& facts) override {
    row_count_ = facts.affected_rows.value_or(0);
    return Status::Ok();
  }
  uint64_t row_count() const { return row_count_; }

 private:
  uint64_t row_count_ = 0;
};

// Whether equal values of the type are the same value. Others, such as json, have no equality, or
// one that is too lenient to tell two rows apart: '1 day' is '24 hours'.
bool HasExactEquality(Oid type) {
  constexpr Oid kTypes[] = {type_oid::kBool,       type_oid::kInt2,   type_oid::kInt4,
                            type_oid::kInt8,       type_oid::kOid,    type_oid::kText,
                            type_oid::kVarchar,    type_oid::kBpchar, type_oid::kBytea,
                            type_oid::kUuid,       type_oid::kDate,   type_oid::kTimestamp,
                            type_oid::kTimestamptz};
  return std::ranges::find(kTypes, type) != std::end(kTypes);
}

void AppendItem(std::string* list, std::string_view separator, std::string_view item) {
  if (!list->empty()) *list += separator;
  *list += item;
}

// Says what SQL has no words for.
Status AdjustTree(bool changes_first_row, ast::Statement* statement) {
  ast::ChosenRows* chosen = nullptr;
  if (statement->kind == ast::StatementKind::kUpdate) {
    auto& update = static_cast<ast::UpdateStatement&>(*statement);
    for (ast::Assignment& assignment : update.assignments) {
      for (ast::AssignmentTarget& target : assignment.targets) target.overrides_identity = true;
    }
    chosen = &update.chosen;
  } else if (statement->kind == ast::StatementKind::kDelete) {
    chosen = &static_cast<ast::DeleteStatement&>(*statement).chosen;
  }
  if (chosen != nullptr && changes_first_row) {
    HELIOS_TRY(chosen->limit, sql::ParseExpression("1"));
  }
  return Status::Ok();
}

}  // namespace

Result<std::unique_ptr<TableWriter>> TableWriter::Make(compute::SessionImpl& session,
                                                       const RelationMessage& remote,
                                                       const catalog::Table& table) {
  std::unique_ptr<TableWriter> writer(new TableWriter(session));
  writer->quoted_name_ = pgclient::QuoteName(remote.schema, remote.name);
  writer->is_partitioned_ = table.table_kind == catalog::TableKind::kPartitioned;
  for (const RelationMessage::Column& sent : remote.columns) {
    const catalog::Column* const own = table.FindColumn(sent.name);
    if (own == nullptr || own->generated) {
      return Error(ErrorCode::kObjectNotInPrerequisiteState)
          .Message(
              "logical replication target relation \"{}.{}\" is missing replicated column: \"{}\"",
              remote.schema, remote.name, sent.name);
    }
    const bool is_identity = sent.is_identity || remote.is_identity_full;
    writer->columns_.push_back({.quoted_name = pgclient::QuoteName(sent.name),
                                .type = own->type,
                                .type_name = FormatType(own->type, &session.catalog().Lookup()),
                                .is_key = is_identity,
                                .is_identity = is_identity});
  }
  writer->ChooseKey(remote, table);
  return writer;
}

// The local replica identity or primary key, if the publisher sends all of its columns. Otherwise
// the publisher's identity stays the key.
void TableWriter::ChooseKey(const RelationMessage& remote, const catalog::Table& table) {
  const auto snapshot = session_.catalog().Current();
  const bool has_index = catalog::IdentityIndex(*snapshot, table) != nullptr;
  const std::vector<int16_t> own =
      has_index ? catalog::IdentityColumns(*snapshot, table) : table.primary_key;
  std::vector<bool> is_own(columns_.size());
  for (size_t i = 0; i < columns_.size(); ++i) {
    const int16_t number = table.FindColumn(remote.columns[i].name)->number;
    is_own[i] = columns_[i].is_identity && std::ranges::count(own, number) > 0;
  }
  is_key_unique_ = !own.empty() && static_cast<size_t>(std::count(is_own.begin(), is_own.end(),
                                                                  true)) == own.size();
  compares_whole_row_ = !is_key_unique_ && remote.is_identity_full;
  for (size_t i = 0; is_key_unique_ && i < columns_.size(); ++i) columns_[i].is_key = is_own[i];
}

void TableWriter::BindValues(const RowMessage& change, Binding* binding) const {
  binding->shape.assign(columns_.size(), kLeftOut);
  const auto set = [&](size_t column) {
    binding->shape[column] = kParameter;
    binding->parameters.emplace_back(column, &change.new_row[column]);
  };
  const bool is_update = change.kind == RowMessage::Kind::kUpdate;
  for (size_t i = 0; i < change.new_row.size(); ++i) {
    // A statement that leaves the key alone takes the fast path.
    const bool keeps_key = is_key_unique_ && columns_[i].is_key &&
                           (!change.has_old || change.old_row[i] == change.new_row[i]);
    if (is_update && (keeps_key || change.new_row[i].kind == Field::Kind::kUnchanged)) continue;
    set(i);
  }
}

Status TableWriter::BindKey(const RowMessage& change, Binding* binding) const {
  const std::vector<Field>& row = change.has_old ? change.old_row : change.new_row;
  bool has_key = false;
  for (size_t i = 0; i < columns_.size(); ++i) {
    if (!columns_[i].is_key) {
      binding->shape += kLeftOut;
      continue;
    }
    if (row[i].kind == Field::Kind::kUnchanged) return Violation("a row's identity lacks a value");
    has_key = true;
    binding->shape += row[i].kind == Field::Kind::kNull ? kIsNull : kParameter;
    if (row[i].kind != Field::Kind::kNull) binding->parameters.emplace_back(i, &row[i]);
  }
  if (has_key || compares_whole_row_) return Status::Ok();
  return Error(ErrorCode::kObjectNotInPrerequisiteState)
      .Message("publisher did not send a replica identity for {}", quoted_name_);
}

std::string TableWriter::Condition(const Column& column, size_t parameter_number) const {
  if (!compares_whole_row_ || HasExactEquality(column.type.oid)) {
    return fmt::format("{} = ${}", column.quoted_name, parameter_number);
  }
  return fmt::format("{}::pg_catalog.text = ${}::{}::pg_catalog.text", column.quoted_name,
                     parameter_number, column.type_name);
}

std::string TableWriter::StatementText(RowMessage::Kind kind, const Binding& binding) const {
  size_t number = 0;
  std::string names;
  std::string values;
  std::string assignments;
  for (size_t i = 0; i < columns_.size(); ++i) {
    if (binding.shape[i] == kLeftOut) continue;
    AppendItem(&names, ", ", columns_[i].quoted_name);
    AppendItem(&values, ", ", fmt::format("${}", ++number));
    AppendItem(&assignments, ", ", fmt::format("{} = ${}", columns_[i].quoted_name, number));
  }
  if (kind == RowMessage::Kind::kInsert) {
    if (names.empty()) return fmt::format("INSERT INTO {} DEFAULT VALUES", quoted_name_);
    return fmt::format("INSERT INTO {} ({}) OVERRIDING SYSTEM VALUE VALUES ({})", quoted_name_,
                       names, values);
  }
  std::string conditions;
  for (size_t i = 0; i < columns_.size(); ++i) {
    const char letter = binding.shape[columns_.size() + i];
    if (letter == kLeftOut) continue;
    // Not IS NULL, which is also true of a composite value whose fields are NULL.
    AppendItem(&conditions, " AND ",
               letter == kParameter ? Condition(columns_[i], ++number)
                                    : columns_[i].quoted_name + "::pg_catalog.text IS NULL");
  }
  const std::string target = (is_partitioned_ ? "" : "ONLY ") + quoted_name_;
  if (conditions.empty()) conditions = "true";
  if (kind == RowMessage::Kind::kDelete) {
    return fmt::format("DELETE FROM {} WHERE {}", target, conditions);
  }
  // Triggers fire also if nothing changes.
  if (assignments.empty()) assignments = fmt::format("{0} = {0}", columns_[0].quoted_name);
  return fmt::format("UPDATE {} SET {} WHERE {}", target, assignments, conditions);
}

Result<compute::PreparedPtr> TableWriter::Prepare(RowMessage::Kind kind, const Binding& binding) {
  std::string key = static_cast<char>(kind) + binding.shape;
  if (const auto known = statements_.find(key); known != statements_.end()) return known->second;
  if (statements_.size() == kStatementCountMax) statements_.clear();
  const std::string text = StatementText(kind, binding);
  HELIOS_TRY(std::vector<sql::RawStatement> parsed, sql::Parse(text));
  HELIOS_TRY(AdjustTree(!is_key_unique_, parsed[0].statement.get()));
  std::vector<Oid> types;
  types.reserve(binding.parameters.size());
  for (const auto& [column, field] : binding.parameters) types.push_back(columns_[column].type.oid);
  HELIOS_TRY(compute::PreparedPtr prepared,
             session_.Prepare(std::move(parsed[0].statement), text, types));
  statements_.emplace(std::move(key), prepared);
  return prepared;
}

Result<std::vector<Value>> TableWriter::ReadParameters(const Binding& binding) {
  const TextFormat& format = session_.ParameterFormat();
  std::vector<Value> values;
  values.reserve(binding.parameters.size());
  for (const auto& [column, field] : binding.parameters) {
    const SqlType type{columns_[column].type.oid};
    if (field->kind == Field::Kind::kUnchanged) {
      // An update that enters a row filter becomes an insert, but without its large values.
      return Error(ErrorCode::kObjectNotInPrerequisiteState)
          .Message("publisher did not send the value of column {} for a new row",
                   columns_[column].quoted_name)
          .Detail("A table with large values and a row filter needs REPLICA IDENTITY FULL.");
    }
    if (field->kind == Field::Kind::kNull) {
      values.push_back(Value::Null(type));
      values.back().SetPhysical(PhysicalTypeOf(type.oid, format.lookup));
      continue;
    }
    const bool is_text = field->kind == Field::Kind::kText;
    if (is_text && FindInvalidUtf8(field->bytes) < field->bytes.size()) {
      return Violation("a value is not in UTF-8");
    }
    Result<Value> value = is_text ? ParseTextValue(type, field->bytes, format)
                                  : ParseBinaryValue(type, field->bytes, format);
    if (!value.ok()) {
      Status error = std::move(value).status();
      error.mutable_info().context = "column " + columns_[column].quoted_name;
      return error;
    }
    values.push_back(std::move(value).value());
  }
  return values;
}

Result<bool> TableWriter::Apply(const RowMessage& change) {
  const bool has_new = change.kind != RowMessage::Kind::kDelete;
  if ((change.has_old && change.old_row.size() != columns_.size()) ||
      (has_new && change.new_row.size() != columns_.size())) {
    return Violation("a row has other columns than its table");
  }
  if (columns_.empty() && change.kind == RowMessage::Kind::kUpdate) return true;
  Binding binding;
  BindValues(change, &binding);
  if (change.kind != RowMessage::Kind::kInsert) HELIOS_TRY(BindKey(change, &binding));
  HELIOS_TRY(const compute::PreparedPtr prepared, Prepare(change.kind, binding));
  HELIOS_TRY(std::vector<Value> parameters, ReadParameters(binding));
  HELIOS_TRY(session_.Bind(prepared, std::move(parameters), &portal_));
  RowCounter counter;
  const Status status = session_.Execute(*portal_, 0, counter).status();
  portal_.reset();  // An open portal keeps TRUNCATE from its table.
  HELIOS_TRY(status);
  return change.kind == RowMessage::Kind::kInsert || counter.row_count() > 0;
}

}  // namespace helios::subscriber
