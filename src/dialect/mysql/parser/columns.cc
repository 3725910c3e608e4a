// Columns of CREATE TABLE and ALTER TABLE.
#include <fmt/format.h>

#include "common/base/ascii.h"
#include "dialect/common/parser/statement_nodes.h"
#include "dialect/mysql/parser/definitions.h"
#include "query/sql/ast/util.h"

namespace helios::sql::mysql {

namespace {

ast::Constraint MakeConstraint(ast::ConstraintKind kind, int location) {
  ast::Constraint constraint;
  constraint.constraint = kind;
  constraint.location = location;
  return constraint;
}

// CURRENT_TIMESTAMP in one of its spellings. False: it is none.
bool TakeNow(Parser& parser, ast::ExprPtr* now) {
  const int location = parser.location();
  const bool is_now = parser.Take(Word::kCurrentTimestamp) || parser.Take(Word::kNow) ||
                      parser.Take(Word::kLocaltime) || parser.Take(Word::kLocaltimestamp);
  if (!is_now) return false;
  int64_t digits = 0;
  if (parser.Take(Word::kLeftParen)) {
    if (!parser.Is(Word::kRightParen)) digits = parser.ReadWholeNumber();
    parser.Expect(Word::kRightParen);
  }
  *now = MakeNow(static_cast<int>(digits), location);
  return true;
}

// MySQL's dates without a day come before all others.
void AdaptDay(ast::ExprPtr* value) {
  auto* const constant = ast::TryAs<ast::Constant>(value->get());
  if (constant == nullptr) return;
  const bool is_zero = constant->constant_kind == ast::ConstantKind::kInteger
                           ? constant->int_value == 0
                           : constant->text.starts_with("0000-00-00");
  if (is_zero) *value = dialect::MakeText("-infinity", constant->location);
}

// b'101' and 5 for BIT(3), and 0x41 for a number or a text.
void AdaptBytes(const ColumnType& type, const ast::TypeName& name, ast::ExprPtr* value) {
  const int location = (*value)->location;
  auto* const text = ast::TryAs<ast::Constant>(value->get());
  if (text != nullptr && !name.names.empty() && name.names.back().ends_with("binary")) {
    if (text->constant_kind == ast::ConstantKind::kInteger)
      text->text = std::to_string(text->int_value);
    *value = MakeBytes(
        fmt::format("{:02x}",
                    fmt::join(std::vector<uint8_t>(text->text.begin(), text->text.end()), "")),
        location);
    return;
  }
  const auto* const cast = ast::TryAs<ast::Cast>(value->get());
  const bool is_of_bits = !name.names.empty() && name.names.back() == "bit";
  if (cast != nullptr && cast->type.names.back() == "bytea" && (is_of_bits || type.is_number)) {
    *value = dialect::MakeCall({kSchema, "int8_of"}, location, std::move(*value));
  }
  if (!is_of_bits) return;
  auto bits = Make<ast::Cast>(location);
  bits->operand = std::move(*value);
  bits->type = ast::Clone(name);
  *value = std::move(bits);
}

void ReadDefault(Parser& parser, const ColumnType& type, ColumnRead* read) {
  if (TakeNow(parser, &read->default_value)) return;
  // COLLATE behind it is about the column.
  read->default_value = parser.Is(Word::kMinus)
                            ? dialect::ReadMinus(parser, {Word::kMinus, dialect::power::kOperand})
                            : dialect::ReadExpr(parser, dialect::power::kOperand);
  TranslateValue(*read->default_value);
  const auto* const constant = ast::TryAs<ast::Constant>(read->default_value.get());
  if (constant != nullptr && constant->constant_kind == ast::ConstantKind::kNull) {
    read->default_value = nullptr;
    return;
  }
  if (type.is_day) AdaptDay(&read->default_value);
  AdaptBytes(type, *read->column.type, &read->default_value);
  read->default_value = AsStoredDefault(std::move(read->default_value));
}

// Set whenever the row changes, unless the statement gives a value.
void ReadOnUpdate(Parser& parser, const std::string& column, Definition* definition) {
  ast::ExprPtr now;
  if (!TakeNow(parser, &now)) parser.Fail();
  definition->AlterAfter(ast::AlterAction::kSetUpdateTime, column);
}

void ReadGenerated(Parser& parser, ColumnRead* read) {
  const int location = parser.location();
  parser.Expect(Word::kLeftParen);
  ast::Constraint generated = MakeConstraint(ast::ConstraintKind::kGenerated, location);
  generated.expr = dialect::ReadExpr(parser);
  TranslateValue(*generated.expr);
  generated.expr = dialect::WithRulesOf(kSchema, std::move(generated.expr));
  parser.Expect(Word::kRightParen);
  // A virtual column has the same values. Here they are stored.
  if (!parser.Take(Word::kStored)) parser.Take(Word::kVirtual);
  read->column.constraints.push_back(std::move(generated));
}

void AddKey(const std::string& column, bool is_primary, int location, Definition* definition,
            ColumnRead* read) {
  ast::Constraint key = MakeConstraint(
      is_primary ? ast::ConstraintKind::kPrimaryKey : ast::ConstraintKind::kUnique, location);
  key.local_name = definition->NameKey(is_primary ? "PRIMARY" : "", column);
  key.columns = {column};
  read->constraints.push_back(std::move(key));
}

// NOT NULL, DEFAULT and the others, in any order. False: there is no more of them.
bool ReadAttribute(Parser& parser, const ColumnType& type, Definition* definition,
                   ColumnRead* read) {
  const int location = parser.location();
  const std::string& name = read->column.name;
  if (parser.Take(Word::kNot, Word::kNull)) {
    read->is_not_null = true;
  } else if (parser.Take(Word::kNull)) {
    read->is_not_null = false;
  } else if (parser.Take(Word::kDefault)) {
    ReadDefault(parser, type, read);
  } else if (parser.Take(Word::kOn, Word::kUpdate)) {
    ReadOnUpdate(parser, name, definition);
  } else if (parser.Take(Word::kAutoIncrement)) {
    read->counts = true;
  } else if (parser.Take(Word::kUnique)) {
    parser.Take(Word::kKey);
    AddKey(name, /*is_primary=*/false, location, definition, read);
  } else if (parser.Take(Word::kPrimary, Word::kKey) || parser.Take(Word::kKey)) {
    AddKey(name, /*is_primary=*/true, location, definition, read);
  } else if (parser.Take(Word::kComment)) {
    ast::NameList names = {definition->table().name, name};
    if (!definition->table().schema.empty()) {
      names.insert(names.begin(), definition->table().schema);
    }
    definition->AddAfter(
        MakeComment(ast::ObjectType::kColumn, std::move(names), parser.ReadText(), location));
  } else if (parser.Take(Word::kCollate)) {
    const ast::NameList collation = CollationOf(ReadCharsetName(parser));
    if (type.is_text) read->column.collation = collation;
    read->has_own_collation = true;
  } else if (parser.Take(Word::kGenerated)) {
    parser.Expect(Word::kAlways);
    parser.Expect(Word::kAs);
    ReadGenerated(parser, read);
  } else if (parser.Take(Word::kAs)) {
    ReadGenerated(parser, read);
  } else if (parser.Take(Word::kConstraint)) {
    std::string constraint;
    if (!parser.Is(Word::kCheck)) constraint = parser.ReadName();
    parser.Expect(Word::kCheck);
    read->constraints.push_back(ReadCheck(parser, std::move(constraint)));
  } else if (parser.Take(Word::kCheck)) {
    read->constraints.push_back(ReadCheck(parser, ""));
  } else if (parser.Is(Word::kReferences)) {
    ast::Constraint unused;
    ReadReferences(parser, &unused);
    definition->Warn("REFERENCES behind column '" + name +
                     "' makes no foreign key; FOREIGN KEY behind the columns does");
  } else if (parser.Take("srid")) {
    parser.ReadWholeNumber();
    definition->Warn("SRID of column '" + name + "' is not checked");
  } else if (parser.Is(Word::kInvisible)) {
    parser.Refuse("INVISIBLE");
  } else {
    return parser.Take(Word::kVisible);
  }
  return true;
}

}  // namespace

ColumnRead ReadColumn(Parser& parser, Definition* definition) {
  ColumnRead read;
  read.column.location = parser.location();
  read.column.name = parser.ReadName();
  ColumnType type = ReadColumnType(parser, read.column.name, definition);
  read.column.type = std::make_unique<ast::TypeName>(std::move(type.type));
  read.has_own_collation = !type.is_text || !type.collation.empty();
  read.column.collation = std::move(type.collation);
  read.column.declared_type = type.declared;
  if (type.check != nullptr) {
    ast::Constraint check = MakeConstraint(ast::ConstraintKind::kCheck, read.column.location);
    check.expr = std::move(type.check);
    read.constraints.push_back(std::move(check));
  }
  if (type.is_serial) {
    read.is_not_null = read.counts = true;
    AddKey(read.column.name, /*is_primary=*/false, read.column.location, definition, &read);
  }
  while (ReadAttribute(parser, type, definition, &read)) {
  }
  read.implicit_default = std::move(type.implicit_default);
  // Sequences count in 63 bits.
  if (read.counts && read.column.type->names == ast::NameList{kSchema, "unsigned64"}) {
    read.column.type->names.back() = "bigint_unsigned";
  }
  return read;
}

ast::ColumnDefinition FinishColumn(ColumnRead read) {
  const int location = read.column.location;
  if (!read.has_own_collation) {
    read.column.collation = CollationOf(kDefaultCollation);
    read.column.takes_table_collation = true;
  }
  if (read.is_not_null) {
    read.column.constraints.push_back(MakeConstraint(ast::ConstraintKind::kNotNull, location));
  }
  if (read.default_value != nullptr) {
    ast::Constraint value = MakeConstraint(ast::ConstraintKind::kDefault, location);
    value.expr = std::move(read.default_value);
    read.column.constraints.push_back(std::move(value));
  }
  if (read.counts) {
    read.column.constraints.push_back(MakeConstraint(ast::ConstraintKind::kIdentity, location));
  }
  return std::move(read.column);
}

}  // namespace helios::sql::mysql
