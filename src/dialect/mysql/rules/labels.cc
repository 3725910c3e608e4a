#include "dialect/mysql/rules/labels.h"

#include "dialect/mysql/rules/fit.h"

namespace helios::sql::mysql {

namespace {

constexpr std::string_view kEnumOpening = "enum(", kSetOpening = "set(", kOfVariable = " variable";

}  // namespace

std::string FormatDeclaredLabels(const Labels& labels) {
  std::string declared(labels.kind == Labels::Kind::kEnum ? kEnumOpening : kSetOpening);
  for (const std::string& text : labels.texts) {
    declared += &text == labels.texts.data() ? "'" : ",'";
    for (const char c : text) declared.append(c == '\'' ? 2 : 1, c);
    declared += '\'';
  }
  declared += ')';
  if (labels.owner == Labels::Owner::kVariable) declared += kOfVariable;
  return declared;
}

std::optional<Labels> ParseDeclaredLabels(std::string_view declared) {
  const bool is_enum = declared.starts_with(kEnumOpening);
  if (!is_enum && !declared.starts_with(kSetOpening)) return std::nullopt;
  Labels labels;
  labels.kind = is_enum ? Labels::Kind::kEnum : Labels::Kind::kSet;
  labels.owner =
      declared.ends_with(kOfVariable) ? Labels::Owner::kVariable : Labels::Owner::kResult;
  bool is_quoted = false;
  for (size_t i = 1; i < declared.size(); ++i) {
    const bool is_quote = declared[i] == '\'';
    if (is_quote) is_quoted = !is_quoted;
    if (!is_quoted) continue;
    if (is_quote && declared[i - 1] != '\'') {
      labels.texts.emplace_back();
    } else {
      labels.texts.back() += declared[i];
    }
  }
  return labels;
}

std::optional<Labels> LabelsOf(const binder::TypeRules& types, const expr::Expr& value) {
  if (value.declared_type != nullptr && value.type.oid == type_oid::kText) {
    return ParseDeclaredLabels(*value.declared_type);
  }
  if (value.kind == expr::ExprKind::kNullIf) return LabelsOf(types, *value.children[0]);
  // Converter::Plain makes a text of a SET.
  const bool is_plain = value.kind == expr::ExprKind::kCast && IsStringType(value.type.oid);
  const Oid type = is_plain ? value.children[0]->type.oid : value.type.oid;
  if (!types.IsDomain(type)) return std::nullopt;
  std::vector<std::string> members = SetMembersOf(type, *types.lookup());
  if (members.empty()) return std::nullopt;
  return Labels{Labels::Kind::kSet, Labels::Owner::kColumn, std::move(members)};
}

}  // namespace helios::sql::mysql
