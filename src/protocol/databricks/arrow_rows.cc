#include "protocol/databricks/internal/arrow_rows.h"

#include <deque>

#include "common/types/datetime/epoch.h"
#include "common/types/io.h"
#include "common/types/json/json.h"
#include "common/types/numeric/numeric.h"

namespace helios::protocol::databricks {
namespace {

using gateway::ArrowField;
using gateway::PageColumn;
using gateway::WireType;

ArrowField FieldOf(std::string name, const SparkType& type) {
  ArrowField field{.name = std::move(name),
                   .type = type.scalar,
                   .precision = type.precision,
                   .scale = type.scale};
  switch (type.shape) {
    case SparkType::Shape::kScalar:
      break;
    case SparkType::Shape::kArray:
      field.shape = ArrowField::Shape::kList;
      field.children = {FieldOf("element", type.parts[0])};
      break;
    case SparkType::Shape::kMap:
      field.shape = ArrowField::Shape::kMap;
      field.children = {
          {.name = "entries",
           .shape = ArrowField::Shape::kStruct,
           .is_nullable = false,
           .children = {FieldOf("key", type.parts[0]), FieldOf("value", type.parts[1])}}};
      field.children[0].children[0].is_nullable = false;
      break;
    case SparkType::Shape::kStruct:
      field.shape = ArrowField::Shape::kStruct;
      for (const SparkType& part : type.parts) {
        field.children.push_back(FieldOf(part.field_name, part));
      }
      break;
  }
  return field;
}

bool IsNative(const SparkType& type, const NativeTypes& native) {
  if (type.shape != SparkType::Shape::kScalar) return native.has_composites;
  if (type.scalar == WireType::kDecimal) return native.has_decimals;
  return native.has_timestamps ||
         (type.scalar != WireType::kTimestamp && type.scalar != WireType::kTimestampTz);
}

template <typename T>
void AppendRaw(T value, std::string* out) {
  out->append(reinterpret_cast<const char*>(&value), sizeof(value));
}

Status AppendScalar(const ArrowField& field, std::string_view text, std::string* out) {
  const Oid oid = NamesOf({.scalar = field.type}).oid;
  SqlType type = {oid};
  if (field.type == WireType::kDecimal) {
    HELIOS_TRY(type.typmod, NumericTypmod(field.precision, field.scale));
  }
  HELIOS_TRY(const Value value, ParseTextValue(type, text, {}));
  if (field.type == WireType::kDecimal) {
    const Numeric number = Numeric::Decode(value.bytes());
    if (!number.is_finite()) return OutOfRange("decimal");
    AppendRaw(number.small_coefficient(), out);
  } else if (field.type == WireType::kDate) {
    AppendRaw(gateway::UnixDays(value.As<int32_t>()), out);
  } else if (field.type == WireType::kTimestamp || field.type == WireType::kTimestampTz) {
    AppendRaw(gateway::UnixMicros(value.As<int64_t>()), out);
  } else if (value.physical() == PhysicalType::kVarlen) {
    out->append(value.bytes());
  } else {
    const Vector constant = value.ToConstant();
    out->append(constant.RawData(), gateway::WidthOf(field.type));
  }
  return Status::Ok();
}

// Builds the arrays of a field, and of those in it, from JSON.
class NestedBuilder {
 public:
  explicit NestedBuilder(const ArrowField& field) : field_(field) {
    for (const ArrowField& child : field.children) children_.emplace_back(child);
    values_.offsets.push_back(0);
  }

  Status Add(std::string_view json) {
    const JsonType type = JsonTypeOf(json);
    if (type == JsonType::kNull) return AddNull();
    const bool is_value = field_.shape == ArrowField::Shape::kValue;
    if (!is_value &&
        type != (field_.shape == ArrowField::Shape::kList ? JsonType::kArray : JsonType::kObject)) {
      return Error(ErrorCode::kInvalidTextRepresentation)
          .Message("a value of \"{}\" does not have its declared type", field_.name);
    }
    HELIOS_TRY(is_value ? AddValue(json) : AddParts(json));
    EndRow();
    return Status::Ok();
  }

  // It points into this object.
  gateway::ArrowArray Finish() {
    values_.Seal(row_count_);
    gateway::ArrowArray array{row_count_, &values_};
    for (NestedBuilder& child : children_) array.children.push_back(child.Finish());
    return array;
  }

 private:
  Status AddNull() {
    values_.SetNull(row_count_);
    if (field_.shape == ArrowField::Shape::kValue) {
      values_.values.append(gateway::WidthOf(field_.type), '\0');
    } else if (field_.shape == ArrowField::Shape::kStruct) {
      for (NestedBuilder& child : children_) HELIOS_TRY(child.AddNull());
    }
    EndRow();
    return Status::Ok();
  }

  Status AddValue(std::string_view json) {
    if (field_.type == WireType::kJson) {
      values_.values.append(json);
      return Status::Ok();
    }
    HELIOS_TRY(const std::optional<std::string> text, JsonToText(json));
    return AppendScalar(field_, text.value_or(""), &values_.values);
  }

  Status AddParts(std::string_view json) {
    if (field_.shape == ArrowField::Shape::kStruct) {
      for (NestedBuilder& child : children_) {
        HELIOS_TRY(child.Add(JsonField(json, child.field_.name).value_or("null")));
      }
      return Status::Ok();
    }
    NestedBuilder& element = children_.front();
    for (const JsonMember& member : JsonMembers(json)) {
      if (field_.shape == ArrowField::Shape::kList) {
        HELIOS_TRY(element.Add(member.value));
        continue;
      }
      HELIOS_TRY(element.children_[0].Add(member.key));
      HELIOS_TRY(element.children_[1].Add(member.value));
      element.EndRow();
    }
    return Status::Ok();
  }

  void EndRow() {
    const size_t end = children_.empty() ? values_.values.size() : children_.front().row_count_;
    values_.offsets.push_back(static_cast<int32_t>(end));
    ++row_count_;
  }

  const ArrowField& field_;
  PageColumn values_;
  size_t row_count_ = 0;
  std::vector<NestedBuilder> children_;
};

PageColumn AsTexts(const gateway::Column& column, const PageColumn& values, size_t row_count) {
  PageColumn texts{.validity = values.validity, .null_count = values.null_count, .offsets = {0}};
  for (size_t row = 0; row < row_count; ++row) {
    if (!values.IsNull(row)) AppendSparkText(column, values, row, &texts.values);
    texts.offsets.push_back(static_cast<int32_t>(texts.values.size()));
  }
  return texts;
}

}  // namespace

void AppendSparkText(const gateway::Column& column, const PageColumn& values, size_t row,
                     std::string* out) {
  if (column.type != WireType::kJson) return gateway::AppendText(column, values, row, out);
  bool is_in_string = false;
  bool is_escaped = false;
  for (const char c : values.View(row)) {
    if (is_in_string || c != ' ') out->push_back(c);
    if (c == '"' && !is_escaped) is_in_string = !is_in_string;
    is_escaped = c == '\\' && !is_escaped;
  }
}

ArrowRows::ArrowRows(std::span<const gateway::Column> columns, const NativeTypes& native)
    : columns_(columns) {
  for (const gateway::Column& column : columns) {
    const SparkType type = SparkTypeOf(column);
    fields_.push_back(FieldOf(column.field.name, IsNative(type, native) ? type : SparkType()));
    fields_.back().zone = native.zone;
    fields_.back().metadata.emplace_back("Spark:DataType:SqlName", FormatSparkType(type));
  }
}

Status ArrowRows::AppendBatch(const gateway::Page& page, std::string* out) const {
  std::vector<gateway::ArrowArray> arrays = gateway::ArrowArraysOf(page);
  std::deque<PageColumn> texts;
  std::deque<NestedBuilder> nested;
  for (size_t index = 0; index < fields_.size(); ++index) {
    const ArrowField& field = fields_[index];
    const PageColumn& values = page.columns[index];
    if (field.shape != ArrowField::Shape::kValue) {
      NestedBuilder& builder = nested.emplace_back(field);
      for (size_t row = 0; row < page.row_count; ++row) {
        HELIOS_TRY(builder.Add(values.IsNull(row) ? "null" : values.View(row)));
      }
      arrays[index] = builder.Finish();
    } else if (field.type != columns_[index].type || field.type == WireType::kJson) {
      arrays[index].values = &texts.emplace_back(AsTexts(columns_[index], values, page.row_count));
    }
  }
  gateway::AppendArrowBatch(fields_, arrays, page.row_count, out);
  return Status::Ok();
}

}  // namespace helios::protocol::databricks
