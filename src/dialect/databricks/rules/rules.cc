// What Databricks' statements mean where Snowflake's mean something else. Most of it is that the
// parts of structs, maps and arrays have types (shapes.h).
#include "common/base/ascii.h"
#include "dialect/common/rules/expression_rules.h"
#include "dialect/databricks/databricks.h"
#include "dialect/databricks/parser/query_readers.h"
#include "dialect/databricks/rules/decimals.h"
#include "dialect/databricks/rules/shapes.h"

namespace helios::sql::dialect::databricks {

namespace {

namespace t = type_oid;
using binder::FormulaBinder;
using expr::ExprPtr;
using warehouse::Kind;
using warehouse::Operands;

warehouse::Converter ConverterOf(FormulaBinder& binder) {
  return {binder.types(), warehouse::Vendor::kDatabricks};
}

// Of an array of jsonb, what is declared is the shape of its elements.
std::string ShapeOf(FormulaBinder& binder, const expr::Expr& value) {
  std::string declared = binder.DeclaredType(value);
  if (declared.empty() && value.declared_type != nullptr) declared = *value.declared_type;
  if (declared.empty() || value.type.oid != t::kJsonb)
    return ShapeOfType(binder.types(), value.type);
  return declared;
}

ExprPtr TextConstant(std::string_view text) {
  return std::make_unique<expr::ConstantExpr>(Value::Text(std::string(text)));
}

ExprPtr Declare(ExprPtr value, std::string_view shape) {
  if (shape.empty()) return value;
  constexpr Oid kParameters[] = {t::kAnyElement, t::kText};
  const SqlType type = value->type;
  value = warehouse::CallKernel(binder::kDeclaredFunction, kParameters, type, std::move(value),
                                TextConstant(shape));
  return type.oid == t::kJsonb && shape.contains('<')
             ? binder::WithDeclaredType(std::move(value), shape)
             : std::move(value);
}

bool IsNested(const expr::Expr& value) {
  return value.type.oid == t::kJsonb && value.declared_type != nullptr &&
         value.declared_type->contains('<');
}

// jsonb compares the lengths of arrays first, and has shorter keys first.
bool SortsAsJsonb(std::string_view shape) {
  const std::vector<ShapeField> fields = FieldsOfShape(shape);
  if (fields.empty()) return !shape.contains('<');
  return std::ranges::is_sorted(
             fields, {},
             [](const ShapeField& field) { return std::pair(field.name.size(), field.name); }) &&
         std::ranges::all_of(fields, SortsAsJsonb, &ShapeField::shape);
}

// A jsonb as the value that it holds.
Result<ExprPtr> WithShape(FormulaBinder& binder, Result<ExprPtr> json, std::string_view shape) {
  if (!json.ok()) return json;
  const SqlType type = TypeOfShape(binder.types(), shape);
  if (type.oid == t::kJsonb) return Declare(std::move(*json), shape);
  return ConverterOf(binder).To(std::move(*json), type);
}

// How the fields of a struct meet those of a type. A cast goes by position. So does a store, unless
// the fields have the type's names.
enum class FieldMatch : uint8_t { kPosition, kNameOrPosition };

// Whether each field of `wanted`, at any depth, has its name in a value of `given` already.
bool HasFieldsOf(std::string_view given, std::string_view wanted, FieldMatch match) {
  if (!given.contains('<') || !wanted.contains('<')) return true;
  const std::vector<ShapeField> fields = FieldsOfShape(wanted);
  if (match == FieldMatch::kPosition &&
      !std::ranges::equal(FieldsOfShape(given), fields, {}, &ShapeField::name, &ShapeField::name)) {
    return false;
  }
  return HasFieldsOf(ElementShape(given), ElementShape(wanted), match) &&
         HasFieldsOf(ValueShape(given), ValueShape(wanted), match) &&
         std::ranges::all_of(fields, [given, match](const ShapeField& field) {
           const std::optional<std::string_view> own = FieldShape(given, field.name);
           return own.has_value() && HasFieldsOf(*own, field.shape, match);
         });
}

// A struct is copied for each of its fields, so casts of casts grow exponentially.
Status CheckCopies(const expr::Expr& value, size_t copy_count) {
  constexpr size_t kNodesMax = 1'000'000;
  size_t count = 0;
  expr::Walk(value, [&](const expr::Expr&) { return (count += copy_count) <= kNodesMax; });
  if (count <= kNodesMax) return Status::Ok();
  return Error(ErrorCode::kStatementTooComplex).Message("expression is too complex");
}

class DatabricksRules final : public warehouse::ExpressionRules {
 public:
  DatabricksRules() : ExpressionRules(warehouse::Vendor::kDatabricks, WithVariants()) {}

  std::string_view schema() const override { return kFormulaSchema; }
  bool HasFields() const override { return true; }
  Result<ExprPtr> FitDeclared(FormulaBinder& binder, ExprPtr value,
                              std::string_view declared) const override {
    return FitFields(binder, std::move(value), declared, FieldMatch::kNameOrPosition);
  }

  // Structs and arrays compare part by part.
  Status AdaptOperands(binder::TypeRules& types, std::string_view name, ExprPtr* left,
                       ExprPtr* right) const override {
    const bool is_order = name == "<" || name == "<=" || name == ">" || name == ">=";
    if (left == nullptr || !IsNested(**left) || !IsNested(**right) ||
        !(is_order ||
          ((name == "=" || name == "<>") && *(*left)->declared_type != *(*right)->declared_type))) {
      return ExpressionRules::AdaptOperands(types, name, left, right);
    }
    constexpr Oid kParameters[] = {t::kJsonb, t::kText, t::kJsonb, t::kText};
    ExprPtr left_shape = TextConstant(*(*left)->declared_type),
            right_shape = TextConstant(*(*right)->declared_type);
    *left = warehouse::CallKernel("pg_warehouse.spark_compare", kParameters, {t::kInt4},
                                  std::move(*left), std::move(left_shape));
    (*left)->children.push_back(
        std::exchange(*right, std::make_unique<expr::ConstantExpr>(Value::Int4(0))));
    (*left)->children.push_back(std::move(right_shape));
    return Status::Ok();
  }

  Status CheckSortKey(const expr::Expr& key) const override {
    if (!IsNested(key) || SortsAsJsonb(*key.declared_type)) return Status::Ok();
    return Error(ErrorCode::kFeatureNotSupported)
        .Message("ORDER BY {} is not supported", *key.declared_type)
        .Hint("Sort by its fields or elements.");
  }

  // A number with an exponent is a double.
  Oid LiteralType(const ast::Constant& literal) const override {
    const bool has_exponent = literal.constant_kind == ast::ConstantKind::kFloat &&
                              literal.text.find_first_of("eE") != std::string::npos;
    return has_exponent ? Oid{t::kFloat8} : Rules::LiteralType(literal);
  }

 private:
  bool IsVariant(binder::NameKind, std::string_view written,
                 std::string_view stored) const override {
    return EqualsIgnoringCase(written, stored);
  }
  const warehouse::Formulas& formulas() const override { return FormulasOf(); }

  Result<ExprPtr> ToList(FormulaBinder& binder, ExprPtr value) const override {
    if (value->type.oid != t::kJsonb) return ExpressionRules::ToList(binder, std::move(value));
    const std::string shape = ShapeOf(binder, *value);
    HELIOS_TRY(value, ExpressionRules::ToList(binder, std::move(value)));
    return Declare(std::move(value), ElementShape(shape));
  }

  Result<ExprPtr> ToText(FormulaBinder& binder, ExprPtr value) const override {
    const bool is_nested = value->type.oid == t::kJsonb && ShapeOf(binder, *value).contains('<');
    return is_nested ? Call(binder, "_nested_text", std::move(value))
                     : ExpressionRules::ToText(binder, std::move(value));
  }

  // Gives the fields of a struct the names and types that `declared` has.
  Result<ExprPtr> FitFields(FormulaBinder& binder, ExprPtr value, std::string_view declared,
                            FieldMatch match) const {
    const std::string shape = ShapeOf(binder, *value);
    if (shape == declared || !AsciiLower(shape).contains("struct<")) return value;
    const std::vector<ShapeField> given = FieldsOfShape(shape), wanted = FieldsOfShape(declared);
    const bool has_names = HasFieldsOf(shape, declared, match);
    if (wanted.empty() && has_names) return value;
    if (wanted.empty() || wanted.size() != given.size()) {
      return Error(ErrorCode::kDatatypeMismatch)
          .Message("cannot convert {} to {}", shape, declared)
          .Hint("Name the fields with named_struct().");
    }
    HELIOS_TRY(CheckCopies(*value, wanted.size()));
    Operands pairs;
    for (size_t i = 0; i < wanted.size(); ++i) {
      pairs.push_back(TextConstant(wanted[i].name));
      HELIOS_TRY(ExprPtr field, MakePart(binder, "_field", value->Clone(),
                                         TextConstant((has_names ? wanted : given)[i].name)));
      HELIOS_TRY(field, FitFields(binder, std::move(field), wanted[i].shape, match));
      HELIOS_TRY(
          pairs.emplace_back(),
          ConverterOf(binder).To(std::move(field), TypeOfShape(binder.types(), wanted[i].shape)));
    }
    HELIOS_TRY(ExprPtr fitted, MakeObject(binder, /*is_map=*/false, std::move(pairs)));
    return Call(binder, "_unless_null", std::move(value), std::move(fitted));
  }

  Result<ExprPtr> MakeQuotient(FormulaBinder& binder, Operands operands) const {
    const std::optional<int32_t> scale = ScaleOfQuotient(*operands[0], *operands[1]);
    if (scale.has_value())
      operands.push_back(std::make_unique<expr::ConstantExpr>(Value::Int4(*scale)));
    return MakeCall(binder, "_quotient", std::move(operands), -1);
  }

  Result<ExprPtr> MakeOwnCall(FormulaBinder& binder, std::string_view name,
                              Operands arguments) const override {
    if (name == "named_struct" || name == "map")
      return MakeObject(binder, name == "map", std::move(arguments));
    if (name == "_divide") return MakeQuotient(binder, std::move(arguments));
    if (name == "map_from_arrays") {
      const std::string shape =
          fmt::format("map<{},{}>", ElementShape(ShapeOf(binder, *arguments[0])),
                      ElementShape(ShapeOf(binder, *arguments[1])));
      return WithShape(binder, MakeCall(binder, "_map_of", std::move(arguments), -1), shape);
    }
    if (name == "array") return MakeArray(binder, std::move(arguments));
    if (name == "_field" || name == "_subscript" || name == "element_at") {
      return MakePart(binder, name, std::move(arguments[0]), std::move(arguments[1]));
    }
    if (name == "_total" || name.ends_with("_cast"))
      return ExpressionRules::MakeOwnCall(binder, name, std::move(arguments));
    ExprPtr value = std::move(arguments[0]);
    if (name == "_declared") {
      const std::string* const shape = warehouse::KnownText(*arguments[1]);
      if (shape == nullptr)
        return Error(ErrorCode::kInvalidParameterValue).Message("a schema must be a constant");
      if (!shape->contains('<')) return Declare(std::move(value), *shape);
      return WithShape(binder, FitFields(binder, std::move(value), *shape, FieldMatch::kPosition),
                       *shape);
    }
    return MakeOfOne(binder, name, std::move(value));
  }

  Result<ExprPtr> MakeOfOne(FormulaBinder& binder, std::string_view name, ExprPtr value) const {
    binder::TypeRules& types = binder.types();
    const std::string shape = ShapeOf(binder, *value), declared = binder.DeclaredType(*value);
    if (name == "typeof") return std::make_unique<expr::ConstantExpr>(Value::Text(shape));

    if (name == "_average") {
      const SqlType added = binder.AggregatedType(*value);
      if (!added.valid() || warehouse::KindOf(types, added.oid) != Kind::kInteger) return value;
      return types.Cast(std::move(value), {t::kFloat8}, -1);
    }
    if (name == "map_values") {
      return WithShape(binder, Call(binder, "_values", std::move(value)),
                       fmt::format("array<{}>", ValueShape(shape)));
    }
    if (name == "map_keys") {
      HELIOS_TRY(value, Call(binder, "_keys", std::move(value)));
      const SqlType key = TypeOfShape(types, KeyShape(shape));
      return key.oid == t::kJsonb ? std::move(value)
                                  : types.Cast(std::move(value), {types.ArrayOf(key.oid)}, -1);
    }
    const bool holds_json = types.Element(value->type.oid) == t::kJsonb;
    if (name == "_or_null") {
      HELIOS_TRY(value, Call(binder, "_with_null", std::move(value)));
      return Declare(std::move(value), holds_json ? declared : "");
    }
    HELIOS_CHECK(name == "_array");
    if (!holds_json) return value;
    HELIOS_TRY(value, ConverterOf(binder).To(std::move(value), {t::kJsonb}));
    return Declare(std::move(value), declared.empty() ? "" : fmt::format("array<{}>", declared));
  }

  Result<ExprPtr> MakeObject(FormulaBinder& binder, bool is_map, Operands pairs) const {
    if (pairs.size() % 2 != 0) {
      return Error(ErrorCode::kInvalidParameterValue).Message("each name or key needs a value");
    }
    std::string shape;
    for (size_t i = 0; i < pairs.size() && !is_map; i += 2) {
      const std::string* const field = warehouse::KnownText(*pairs[i]);
      if (field == nullptr)
        return Error(ErrorCode::kInvalidParameterValue)
            .Message("the name of a field must be a constant");
      if (field->contains('`'))
        return Error(ErrorCode::kFeatureNotSupported)
            .Message("a backtick in the name of a field is not supported");
      const char* const quote = field->find_first_of(" :,<>()") == std::string::npos ? "" : "`";
      shape += fmt::format("{0}{1}{2}{1}:{3}", i == 0 ? "" : ",", quote, *field,
                           ShapeOf(binder, *pairs[i + 1]));
    }
    if (is_map) {
      std::vector<SqlType> values;
      for (size_t i = 1; i < pairs.size(); i += 2) {
        const bool is_null = pairs[i]->kind == expr::ExprKind::kConstant &&
                             expr::As<expr::ConstantExpr>(*pairs[i]).value.is_null();
        if (!is_null) values.push_back(pairs[i]->type);
      }
      HELIOS_TRY(const Oid common, CommonType(binder.types(), values, {}, "map"));
      shape = ShapeOf(binder, *pairs[0]) + "," +
              (common == t::kJsonb ? ShapeOf(binder, *pairs[1])
                                   : ShapeOfType(binder.types(), {common}));
    }
    HELIOS_TRY(ExprPtr object, MakeCall(binder, "_object", std::move(pairs), -1));
    return Declare(std::move(object), fmt::format("{}<{}>", is_map ? "map" : "struct", shape));
  }

  // An array of structs, maps or arrays is a jsonb.
  Result<ExprPtr> MakeArray(FormulaBinder& binder, Operands elements) const {
    const warehouse::Converter converter = ConverterOf(binder);
    std::vector<SqlType> all;
    std::string shape;
    for (const ExprPtr& element : elements) {
      all.push_back(element->type);
      const Kind kind = converter.KindOf(*element);
      if (shape.empty() && (kind == Kind::kJson || kind == Kind::kArray))
        shape = ShapeOf(binder, *element);
    }
    Oid common = t::kJsonb;
    if (shape.empty()) {
      HELIOS_TRY(common, CommonType(binder.types(), all, {}, "array"));
    }
    for (ExprPtr& element : elements) {
      HELIOS_TRY(element, converter.To(std::move(element), {common}));
    }
    HELIOS_TRY(ExprPtr array, MakeCall(binder, "_array_of", std::move(elements), -1));
    return MakeOfOne(binder, "_array", Declare(std::move(array), shape));
  }

  // The field, entry or element of a jsonb. Without a shape, the key's type tells which it is.
  Result<ExprPtr> MakePart(FormulaBinder& binder, std::string_view name, ExprPtr whole,
                           ExprPtr key) const {
    const std::string shape = ShapeOf(binder, *whole);
    if (!KeyShape(shape).empty()) {
      return WithShape(binder, Call(binder, "_entry", std::move(whole), std::move(key)),
                       ValueShape(shape));
    }
    if (warehouse::IsNumber(ConverterOf(binder).KindOf(*key))) {
      const char* const formula = name == "element_at" ? "_element_at" : "get";
      return WithShape(binder, Call(binder, formula, std::move(whole), std::move(key)),
                       ElementShape(shape));
    }
    if (!ElementShape(shape).empty()) {
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("a field of all elements of an array is not supported")
          .Hint("Use transform(array, element -> element.field).");
    }
    const std::string* const field = warehouse::KnownText(*key);
    const std::optional<std::string_view> inner = field == nullptr ? "" : FieldShape(shape, *field);
    if (!inner.has_value()) {
      return Error(ErrorCode::kUndefinedColumn)
          .Message("field \"{}\" does not exist in {}", *field, shape);
    }
    return WithShape(binder, Call(binder, "_member", std::move(whole), std::move(key)), *inner);
  }
};

}  // namespace

const binder::Rules& RulesOf() {
  static const DatabricksRules rules;
  return rules;
}

}  // namespace helios::sql::dialect::databricks
