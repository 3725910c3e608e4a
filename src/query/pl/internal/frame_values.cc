// Expressions, and the variables that take their values.
#include <algorithm>

#include "common/expr/number_program.h"
#include "common/types/io.h"
#include "common/types/record.h"
#include "common/types/record_field.h"
#include "query/pl/internal/frame.h"
#include "query/pl/internal/frame_scope.h"

namespace helios::pl {
namespace {

// Whether the value is of the type already. A type modifier of -1 takes every other.
bool Fits(const Value& value, SqlType type) {
  const SqlType given = value.type();
  return given.oid == type.oid && (type.typmod == -1 || type.typmod == given.typmod);
}

bool IsSame(const RowShapePtr& a, const RowShapePtr& b) {
  return a == b || (a != nullptr && b != nullptr && *a == *b);
}

}  // namespace

Status NotAssigned(std::string_view record) {
  return Error(ErrorCode::kObjectNotInPrerequisiteState)
      .Message("record \"{}\" is not assigned yet", record)
      .Detail("The tuple structure of a not-yet-assigned record is indeterminate.");
}

bool Frame::Holds(PreparedQuery& prepared) const {
  for (PreparedQuery::Assumption& assumption : prepared.assumptions) {
    const RowShapePtr& shape = shapes_[assumption.variable];
    if (values_[assumption.variable].type() != assumption.type) return false;
    if (!IsSame(shape, assumption.shape)) return false;
    assumption.shape = shape;  // The next comparison is one of pointers.
  }
  return true;
}

void Frame::Discard(PreparedQuery& prepared) {
  if (prepared.running_count > 0) routine_.Retire(std::move(prepared.query));
  prepared.query.reset();
}

Result<PreparedQuery*> Frame::Prepare(const Expression& expression) {
  PreparedQuery& prepared = routine_.query(expression.query);
  if (prepared.query != nullptr && Holds(prepared)) return &prepared;
  PreparedQuery next;
  const FrameScope scope(*this, expression.names, &next);
  const QueryText& text = tree_.queries[expression.query];
  auto query = host_.Prepare(text, scope);
  if (!query.ok()) return InQuery(text, std::move(query).status());
  Discard(prepared);
  prepared.query = std::move(query).value();
  prepared.assumptions = std::move(next.assumptions);
  prepared.variables = std::move(next.variables);
  return &prepared;
}

Status Frame::Evaluate(const Expression& expression, Value* out, VariableId target, bool* is_set) {
  if (expression.variable != kNone) {
    *out = values_[expression.variable];
    return Status::Ok();
  }
  if (expression.constant) {
    *out = *expression.constant;
    return Status::Ok();
  }
  for (int i = 1;; ++i) {
    HELIOS_TRY(PreparedQuery* const prepared, Prepare(expression));
    Query& query = *prepared->query;
    if (!query.is_simple) running_sql_ = &tree_.queries[expression.query].text;
    ++prepared->running_count;
    Status status;
    if (target == kNone) {
      status = host_.Evaluate(query, values_, out);
    } else {
      Result<bool> result = host_.EvaluateInto(query, values_, target, out);
      result.ok() ? static_cast<void>(*is_set = *result)
                  : static_cast<void>(status = std::move(result).status());
    }
    --prepared->running_count;
    running_sql_ = nullptr;
    if (status.ok()) [[likely]] {
      return status;
    }
    if (!status.Is(ErrorCode::kStalePlan) || i == kPreparationsMax) {
      if (query.is_simple && status.info().position == 0) return status;
      return InQuery(tree_.queries[expression.query], std::move(status));
    }
    Discard(*prepared);
  }
}

Status Frame::EvaluateAs(const Expression& expression, SqlType type, Value* out) {
  HELIOS_TRY(Evaluate(expression, out));
  return Convert(type, out);
}

Result<bool> Frame::EvaluateCondition(const Expression& expression) {
  HELIOS_TRY(Evaluate(expression, &scratch_));
  if (scratch_.type().oid != type_oid::kBool) {
    // FOUND has the type of a condition.
    HELIOS_TRY(ConvertResult(expression, {.variable = tree_.found}, &scratch_));
    HELIOS_TRY(Convert({type_oid::kBool}, &scratch_));
  }
  return !scratch_.is_null() && scratch_.As<uint8_t>() != 0;
}

Result<std::vector<Value>> Frame::EvaluateAll(const std::vector<Expression>& expressions) {
  std::vector<Value> values(expressions.size());
  for (size_t i = 0; i < expressions.size(); ++i) {
    HELIOS_TRY(Evaluate(expressions[i], &values[i]));
  }
  return values;
}

Status Frame::InQuery(const QueryText& text, Status status) const {
  ErrorInfo& info = status.mutable_info();
  info.position = 0;
  std::string line;
  if (current_ != nullptr && current_->kind == StatementKind::kAssign &&
      &tree_.queries[As<Assign>(*current_).value.query] == &text) {
    line = fmt::format("PL/pgSQL assignment \"{}\"", As<Assign>(*current_).text);
  } else {
    const bool is_statement = text.kind == QueryKind::kStatement;
    line = fmt::format("SQL {} \"{}\"", is_statement ? "statement" : "expression", text.text);
  }
  AppendContextLine(line, &info.context);
  return status;
}

Status Frame::Convert(SqlType type, Value* value) {
  if (Fits(*value, type)) [[likely]] {
    value->SetType(type);
    return Status::Ok();
  }
  if (FindType(type.oid) != nullptr) {
    if (!value->is_null()) {
      return expr::ConvertNumber(type, value) ? Status::Ok() : host_.Cast(type, value);
    }
    *value = routine_.NullOf(type);
    return Status::Ok();
  }
  // Fields are converted one by one: SQL has no cast for that.
  const SqlType base = routine_.BaseOf(type);
  const SqlType row = base.valid() ? base : type;
  const RowShapePtr shape = value->is_null() ? nullptr : routine_.ShapeOf(row.oid);
  const RowShapePtr given = shape == nullptr ? nullptr : routine_.ShapeOf(*value);
  if (given != nullptr && value->type().oid != row.oid) {
    HELIOS_TRY(*value, MakeRecord(row, *shape, FieldsOf(*value, *given)));
    if (!base.valid()) return Status::Ok();
  }
  if (!value->is_null() || base.valid()) return host_.Cast(type, value);
  *value = routine_.NullOf(type);
  return Status::Ok();
}

Status Frame::ConvertColumn(const Query& query, size_t column, const Place& place, Value* value) {
  if (!tree_.is_psm || place.variable == kNone) return Status::Ok();
  const std::optional<SourceType> source = query.SourceOf(column, value->type().oid);
  if (!source.has_value()) return Status::Ok();
  const VariableType& variable = routine_.type(place.variable);
  if (!variable.is_record) return host_.CastFrom(*source, variable.type, value);
  // SetField reports what is missing.
  const RowShapePtr& shape = variable.shape != nullptr ? variable.shape : shapes_[place.variable];
  if (shape == nullptr) return Status::Ok();
  const size_t field = FindField(tree_, *shape, place.field);
  if (field == shape->types.size()) return Status::Ok();
  return host_.CastFrom(*source, shape->types[field], value);
}

Status Frame::ConvertResult(const Expression& expression, const Place& place, Value* value) {
  const Query* const query = tree_.is_psm ? routine_.query(expression.query).query.get() : nullptr;
  return query == nullptr ? Status::Ok() : ConvertColumn(*query, 0, place, value);
}

// Whether the domain of a variable takes the value.
Status Frame::CheckDomain(const VariableType& type, const Value& value) {
  if (!type.domain.valid()) return Status::Ok();
  Value checked = value;
  return host_.Cast(type.domain, &checked);
}

Status Frame::CheckNull(VariableId variable) const {
  const VariableDeclaration& declaration = tree_.variables[variable];
  if (!declaration.is_not_null) return Status::Ok();
  return Error(ErrorCode::kNullNotAllowed)
      .Message("null value cannot be assigned to variable \"{}\" declared NOT NULL",
               declaration.name);
}

Status Frame::SetVariable(VariableId variable, Value* value) {
  const VariableType& type = routine_.type(variable);
  if (type.is_record) return SetRecord(variable, value);
  if (value->is_null() && !type.domain.valid()) {
    HELIOS_TRY(CheckNull(variable));
    return slots_.Store(host_, variable, Value(type.null));
  }
  if (tree_.variables[variable].restriction) return SetRestricted(variable, value);
  if (type.type.valid()) HELIOS_TRY(Convert(type.type, value));
  if (value->is_null()) HELIOS_TRY(CheckNull(variable));
  return slots_.Store(host_, variable, std::move(*value));
}

Status Frame::SetRestricted(VariableId variable, Value* value) {
  const VariableDeclaration& declaration = tree_.variables[variable];
  const SqlType type = routine_.type(variable).type;
  const auto* const given = FindType(value->type().oid);
  const bool is_number = given != nullptr && given->category == TypeCategory::kNumeric;
  HELIOS_TRY(Convert(type, value));
  HELIOS_TRY(const std::string text, FormatTextValue(*value, host_.text_format()));
  HELIOS_TRY(const sql::psm::Fitted fitted,
             declaration.restriction(declaration.name, text, is_number));
  if (!fitted.warning.ok()) {
    HELIOS_TRY(host_.Report(Severity::kWarning, "01000", fitted.warning.info()));
  }
  if (fitted.text != text) {
    *value = Value::Text(fitted.text);
    HELIOS_TRY(Convert(type, value));
  }
  return slots_.Store(host_, variable, std::move(*value));
}

Status Frame::SetRecord(VariableId variable, Value* value) {
  const VariableType& type = routine_.type(variable);
  if (value->is_null()) {
    HELIOS_TRY(CheckNull(variable));
    HELIOS_TRY(CheckDomain(type, type.null));
    HELIOS_TRY(slots_.Store(host_, variable, Value(type.null)));
    shapes_[variable] = nullptr;
    return Status::Ok();
  }
  RowShapePtr shape = routine_.ShapeOf(value->type().oid);
  if (shape == nullptr && value->type().oid != type_oid::kRecord && type.shape != nullptr) {
    HELIOS_TRY(host_.Cast(type.type, value));  // '(5,b)'
    shape = type.shape;
  }
  if (shape == nullptr && value->type().oid != type_oid::kRecord) {
    return Error(ErrorCode::kDatatypeMismatch)
        .Message("cannot assign non-composite value to a record variable");
  }
  if (type.shape == nullptr) {
    if (shape == nullptr) shape = routine_.ShapeOf(*value);
  } else if (value->type().oid != type.type.oid) {
    if (shape == nullptr) shape = routine_.ShapeOf(*value);
    HELIOS_TRY(*value, MakeRecord(type.type, *type.shape, FieldsOf(*value, *shape)));
  }
  HELIOS_TRY(CheckDomain(type, *value));
  HELIOS_TRY(slots_.Store(host_, variable, std::move(*value)));
  if (type.shape == nullptr) shapes_[variable] = std::move(shape);
  return Status::Ok();
}

Status Frame::SetField(const Place& place, Value* value) {
  const VariableType& type = routine_.type(place.variable);
  const std::string& name = tree_.variables[place.variable].name;
  if (!type.is_record) {
    return Error(ErrorCode::kSyntaxError)
        .Message("\"{}.{}\" is not a known variable", name, place.field);
  }
  const RowShapePtr& shape = type.shape != nullptr ? type.shape : shapes_[place.variable];
  if (shape == nullptr) {
    return NotAssigned(name);
  }
  const size_t index = FindField(tree_, *shape, place.field);
  if (index == shape->names.size()) {
    return Error(ErrorCode::kUndefinedColumn)
        .Message("record \"{}\" has no field \"{}\"", name, place.field);
  }

  HELIOS_TRY(Convert(shape->types[index], value));
  Value& record = values_[place.variable];
  if (record.is_null()) {
    HELIOS_TRY(record, MakeRecord(record.type(), *shape, {}));
  }
  // In records, fields have the types below their domains.
  if (const SqlType base = routine_.BaseOf(value->type()); base.valid()) value->SetType(base);
  std::string bytes = ReplaceRecordField(record.bytes(), index, *value);
  if (MayHoldRecords(value->type().oid)) HELIOS_TRY(CheckRecordDepth(bytes));
  Value changed = Value::Bytes(record.type(), std::move(bytes));
  HELIOS_TRY(CheckDomain(type, changed));
  return slots_.Store(host_, place.variable, std::move(changed));
}

Status Frame::SetPlace(const Place& place, Value* value) {
  if (place.variable == kNone) return host_.SetUserVariable(place.field, std::move(*value));
  return place.field.empty() ? SetVariable(place.variable, value) : SetField(place, value);
}

Status Frame::SetTarget(const RowTarget& target, const RowShapePtr& shape, Row row) {
  const Place& first = target.places.front();
  if (target.places.size() == 1 && first.field.empty() && routine_.type(first.variable).is_record) {
    return SetRow(first.variable, shape, row);
  }
  for (size_t i = 0; i < target.places.size(); ++i) {
    Value value = row != nullptr && i < row->size() ? (*row)[i] : Value::Null({type_oid::kText});
    HELIOS_TRY(SetPlace(target.places[i], &value));
  }
  return Status::Ok();
}

Status Frame::SetRow(VariableId record, const RowShapePtr& shape, Row row) {
  const VariableType& type = routine_.type(record);
  // No row makes all fields NULL, but not the record.
  const std::vector<Value> none;
  const RowShape& fields = type.shape != nullptr ? *type.shape : *shape;
  HELIOS_TRY(Value value, MakeRecord(type.type, fields, row == nullptr ? none : *row));
  HELIOS_TRY(CheckDomain(type, value));
  HELIOS_TRY(slots_.Store(host_, record, std::move(value)));
  if (type.shape == nullptr) shapes_[record] = shape;
  return Status::Ok();
}

Result<Value> Frame::MakeRecord(SqlType type, const RowShape& shape, std::span<const Value> row) {
  std::vector<Value> fields;
  fields.reserve(shape.types.size());
  for (size_t i = 0; i < shape.types.size(); ++i) {
    if (i < row.size()) {
      fields.push_back(row[i]);
      HELIOS_TRY(Convert(shape.types[i], &fields.back()));
    } else {
      fields.push_back(routine_.NullOf(shape.types[i]));
    }
    const SqlType base = routine_.BaseOf(shape.types[i]);
    if (base.valid()) fields.back().SetType(base);
  }
  // A record without a type of its own brings the names of its fields.
  std::string names;
  if (type.oid == type_oid::kRecord) names = EncodeFieldNames(shape.names);
  std::string record = EncodeRecord(fields, names);
  if (std::ranges::any_of(shape.types, MayHoldRecords, &SqlType::oid)) {
    HELIOS_TRY(CheckRecordDepth(record));
  }
  return Value::Bytes(type, std::move(record));
}

std::vector<Value> Frame::FieldsOf(const Value& record, const RowShape& shape) {
  std::vector<Value> fields;
  fields.reserve(shape.types.size());
  for (size_t i = 0; i < shape.types.size(); ++i) {
    const Value null = routine_.NullOf(shape.types[i]);
    fields.push_back(RecordField(record.bytes(), i, shape.types[i], null.physical()));
  }
  return fields;
}

}  // namespace helios::pl
