#include "dialect/mysql/system_views/shown_table.h"

#include <fmt/ranges.h>

#include "common/base/ascii.h"
#include "common/catalog/collation.h"
#include "common/catalog/index_names.h"
#include "common/catalog/mysql_collations.h"
#include "common/catalog/trigger.h"
#include "common/catalog/update_time.h"
#include "common/catalog/view_options.h"
#include "common/types/integer_range.h"
#include "common/types/numeric/numeric.h"
#include "common/types/sized_types.h"
#include "common/types/text.h"
#include "dialect/mysql/declared_types.h"
#include "dialect/mysql/mysql.h"
#include "dialect/mysql/parser/partitioning.h"
#include "dialect/mysql/parser/readers.h"
#include "dialect/mysql/rules/fit.h"
#include "dialect/mysql/system_views/shown_expression.h"
#include "query/sql/ast/util.h"
#include "query/sql/lexemes.h"
#include "query/sql/parser/parser.h"
#include "query/sql/stored/column_order.h"
#include "query/sql/stored/view_rules.h"

namespace helios::sql::mysql {

namespace {

namespace t = type_oid;

// Of bpchar, varchar and numeric: PostgreSQL's modifiers count a header too.
constexpr int32_t kModifierHeader = 4;

std::string WithLength(std::string_view name, int32_t length) {
  return length <= 0 ? std::string(name) : fmt::format("{}({})", name, length);
}

std::string WithLabels(std::string_view name, std::vector<std::string> labels) {
  for (std::string& label : labels) label = ShowText(label);
  return fmt::format("{}({})", name, fmt::join(labels, ","));
}

std::string ShowUserType(SqlType type, const catalog::CatalogTypeLookup& lookup) {
  const catalog::UserType* const user = lookup.snapshot().FindUserType(type.oid);
  if (user == nullptr) return FormatType(type, &lookup);
  std::vector<std::string> labels = SetMembersOf(type.oid, lookup);
  if (!labels.empty()) return WithLabels("set", std::move(labels));
  if (user->type_kind == catalog::UserType::TypeKind::kDomain) return ShowType(user->base, lookup);
  for (const catalog::EnumLabel& label : user->labels) labels.push_back(label.label);
  return labels.empty() ? FormatType(type, &lookup) : WithLabels("enum", std::move(labels));
}

// The value of a default that is a constant. Nothing: it is an expression.
std::optional<std::string> ShowConstant(const ast::Expr& expr, SqlType type) {
  if (const auto* const cast = ast::TryAs<ast::Cast>(&expr))
    return ShowConstant(*cast->operand, type);
  const auto* const call = ast::TryAs<ast::FunctionCall>(&expr);
  if (call != nullptr && call->name == ast::NameList{kSchema, "int8_of"})
    return ShowConstant(*call->args[0], type);
  const auto* const constant = ast::TryAs<ast::Constant>(&expr);
  if (constant == nullptr) return std::nullopt;
  std::string text = constant->text;
  if (constant->constant_kind == ast::ConstantKind::kInteger)
    text = std::to_string(constant->int_value);
  if (constant->constant_kind == ast::ConstantKind::kBoolean)
    text = constant->bool_value ? "1" : "0";
  if (text == "-infinity") return type.oid == t::kDate ? "0000-00-00" : "0000-00-00 00:00:00";
  if (type.oid == t::kTimestamptz && text.size() > 19) {
    text.resize(std::min(text.find_first_of("+-", 19), text.size()));  // Without its zone.
  }
  if (type.oid == t::kNumeric && type.typmod >= 0) {
    if (const Result<Numeric> number = Numeric::Parse(text); number.ok()) {
      return number->Round((type.typmod - kModifierHeader) & 0x7ff).ToString();
    }
  }
  if (!text.starts_with("\\x") && type.oid != t::kBit) return text;
  const bool is_hex = text.starts_with("\\x");
  if (type.oid == t::kBytea) {
    const Result<Value> bytes = ParseTextValue({t::kBytea}, text, {});
    if (!bytes.ok() || !ValidateUtf8(bytes->bytes()).ok()) return std::nullopt;
    return std::string(bytes->bytes());
  }
  const bool is_binary = !is_hex && constant->constant_kind == ast::ConstantKind::kString;
  const uint64_t number = std::strtoull(text.c_str() + (is_hex ? 2 : 0), nullptr,
                                        is_hex      ? 16
                                        : is_binary ? 2
                                                    : 10);
  return type.oid == t::kBit ? fmt::format("b'{:b}'", number) : std::to_string(number);
}

std::string ShowAction(std::string_view event, catalog::ForeignKeyAction action) {
  using Action = catalog::ForeignKeyAction;
  if (action == Action::kNoAction) return "";
  return fmt::format(" ON {} {}", event,
                     action == Action::kCascade    ? "CASCADE"
                     : action == Action::kRestrict ? "RESTRICT"
                     : action == Action::kSetNull  ? "SET NULL"
                                                   : "SET DEFAULT");
}

std::string ShowColumns(const catalog::Table& table, const std::vector<int16_t>& numbers) {
  std::vector<std::string> names;
  names.reserve(numbers.size());
  for (const int16_t number : numbers) names.push_back(ShowName(table.FindColumn(number)->name));
  return fmt::format("({})", fmt::join(names, ", "));
}

std::string KeyLine(const ShownKey& key) {
  std::vector<std::string> parts;
  for (const ShownKey::Part& part : key.parts) {
    parts.push_back((part.column.empty()
                         ? "(" + part.expression + ")"
                         : WithLength(ShowName(part.column), static_cast<int32_t>(part.length))) +
                    (part.is_descending ? " DESC" : ""));
  }
  const std::string head = key.name == "PRIMARY"
                               ? "PRIMARY KEY"
                               : fmt::format("{}KEY {}",
                                             key.is_unique            ? "UNIQUE "
                                             : key.kind == "FULLTEXT" ? "FULLTEXT "
                                                                      : "",
                                             ShowName(key.name));
  return fmt::format("{} ({})", head, fmt::join(parts, ","));
}

std::vector<std::string> ColumnsIn(std::string_view stored) {
  std::vector<std::string> names;
  const Result<ast::ExprPtr> expr = ParseExpression(stored);
  if (!expr.ok()) return names;
  ast::WalkExprs(**expr, [&names](const ast::Expr& part) {
    if (const auto* const column = ast::TryAs<ast::ColumnRef>(&part))
      names.push_back(column->names.back());
    return ast::WalkStep::kDescend;
  });
  return names;
}

// The owner can set the option to any text, and dumps are made of this.
std::string PartitionLines(const catalog::Table& table) {
  const Result<Partitioning> whole = PartitioningOf(table);
  if (!whole.ok() || whole->partitions.empty() ||
      !StaysInStatement(whole->Show(), MySql().QuotingOf({})))
    return "";
  return "\nPARTITION BY " + whole->Show();
}

std::string CommentOf(const catalog::Table& table, int32_t column) {
  const auto found = table.comments.find(column);
  return found == table.comments.end() ? "" : found->second;
}

}  // namespace

std::string ShowType(SqlType type, const catalog::CatalogTypeLookup& lookup) {
  if (const IntegerRange* const range = RangeOf(type)) return std::string(range->shown);
  if (const std::optional<ByteBound> bound = ByteBoundOf(type)) {
    return WithLength(bound->name, bound->has_length ? bound->bytes_max : 0);
  }
  if (const auto digits = FloatDigitsOf(type))
    return fmt::format("{}({},{})", ShowType(SqlType{type.oid}, lookup), digits->precision,
                       digits->scale);
  struct Named {
    Oid oid;
    std::string_view name;
  };
  static constexpr Named kPlain[] = {
      {t::kBool, "tinyint(1)"},  {t::kInt2, "smallint"}, {t::kInt4, "int"},
      {t::kInt8, "bigint"},      {t::kFloat4, "float"},  {t::kFloat8, "double"},
      {t::kName, "varchar(64)"}, {t::kText, "longtext"}, {t::kBytea, "longblob"},
      {t::kDate, "date"},        {t::kJson, "json"},     {t::kJsonb, "json"}};
  const auto* const plain = std::ranges::find(kPlain, type.oid, &Named::oid);
  if (plain != std::end(kPlain)) return std::string(plain->name);
  const int32_t length = type.typmod - kModifierHeader;
  switch (type.oid) {
    case t::kNumeric:
      if (type == kUnsigned64) return "bigint unsigned";
      if (length < 0) return "decimal(65,30)";  // The most that MySQL's have.
      return fmt::format("decimal({},{})", length >> 16, length & 0x7ff);
    case t::kBpchar:
      return WithLength("char", length);
    case t::kVarchar:
      return length < 0 ? "longtext" : WithLength("varchar", length);
    case t::kTime:
    case t::kInterval:
      return WithLength("time", type.typmod < 0 ? 6 : std::min(type.typmod & 0xffff, 6));
    case t::kTimestamp:
    case t::kTimestamptz:
      return WithLength(type.oid == t::kTimestamp ? "datetime" : "timestamp",
                        type.typmod < 0 ? 6 : type.typmod);
    case t::kBit:
      return WithLength("bit", type.typmod);
    default:
      return ShowUserType(type, lookup);
  }
}

std::string ShowType(const catalog::Column& column, const catalog::CatalogTypeLookup& lookup) {
  return IsSpatial(column.declared_type) || ZeroFillOf(column.declared_type) != 0
             ? column.declared_type
             : ShowType(column.type, lookup);
}

std::string ShowCollation(const std::string& name) {
  if (name.empty()) return kDefaultCollation;
  if (name == "und-x-icu") return "utf8mb4_0900_as_cs";
  const auto known =
      std::ranges::find(catalog::MySqlCollations(), name, &catalog::MySqlCollation::name);
  return std::string(known != catalog::MySqlCollations().end() && known->id != 0 ? known->shown()
                                                                                 : "utf8mb4_bin");
}

std::string ShowDefiner(const catalog::Object& object, const catalog::Snapshot& snapshot) {
  const catalog::Role* const owner = snapshot.FindRole(object.owner);
  return fmt::format("DEFINER={}@`%`", ShowName(owner == nullptr ? "" : owner->name));
}

std::vector<const catalog::Column*> ShownTable::Columns() const {
  std::vector<const catalog::Column*> live, shown;
  for (const catalog::Column& column : table_.columns) {
    if (!column.dropped) live.push_back(&column);
  }
  for (const uint32_t position : ColumnOrderOf(table_)) shown.push_back(live[position]);
  return shown;
}

std::optional<std::string> ShownTable::CollationOf(const catalog::Column& column) const {
  const std::string type = ShowType(column.type, lookup_);
  if (type.starts_with("enum(")) return kDefaultCollation;
  if (!type.starts_with("char") && !type.starts_with("varchar") && !type.ends_with("text") &&
      !type.starts_with(kSetPrefix)) {
    return std::nullopt;
  }
  const catalog::Collation* const own =
      catalog::FindCollation(lookup_.snapshot(), column.collation);
  return ShowCollation(own == nullptr ? "C" : own->name);
}

ShownColumn ShownTable::Column(const catalog::Column& column) const {
  ShownColumn shown{.type = ShowType(column, lookup_),
                    .collation = CollationOf(column),
                    .is_nullable = !column.not_null,
                    .comment = CommentOf(table_, column.number)};
  const std::string now = WithLength("CURRENT_TIMESTAMP", column.type.typmod);
  if (column.identity != catalog::Identity::kNone || column.sequence != kInvalidOid) {
    shown.extra = "auto_increment";
  } else if (column.generated) {
    shown.generated = ShowExpression(column.default_sql.text);
    shown.extra = "STORED GENERATED";
  } else if (!column.default_sql.empty() && !column.default_sql.text.starts_with("NULL")) {
    const Result<ast::ExprPtr> value = ParseExpression(column.default_sql.text);
    if (value.ok()) shown.default_value = ShowConstant(**value, column.type);
    shown.default_is_expression = !shown.default_value.has_value();
  }
  if (shown.default_is_expression) {
    shown.default_value = ShowExpression(column.default_sql.text);
    if (shown.default_value == "now()" ||
        shown.default_value == WithLength("now", column.type.typmod) ||
        shown.default_value == "CURRENT_TIMESTAMP")
      shown.default_value = now;
    shown.extra = "DEFAULT_GENERATED";
  }
  if (catalog::HasUpdateTime(table_, column.name)) {
    shown.on_update = now;
    shown.extra += (shown.extra.empty() ? "on update " : " on update ") + now;
  }
  return shown;
}

std::string ShownTable::KeyOf(const catalog::Column& column) const {
  for (const ShownKey& key : Keys()) {
    if (key.name == "PRIMARY" &&
        std::ranges::count(key.parts, column.name, &ShownKey::Part::column) != 0) {
      return "PRI";
    }
    if (key.parts[0].column == column.name && key.is_unique && key.parts.size() == 1) return "UNI";
  }
  const bool is_first = std::ranges::any_of(
      Keys(), [&column](const ShownKey& key) { return key.parts[0].column == column.name; });
  return is_first ? "MUL" : "";
}

ShownKey ShownTable::Key(const catalog::Index& index) const {
  ShownKey key{.name = index.primary ? "PRIMARY" : catalog::LocalNameOf(index),
               .kind = AsciiUpper(index.method),
               .is_unique = index.unique};
  for (const catalog::IndexKey& stored : index.keys) {
    ShownKey::Part part{.length = stored.prefix_length, .is_descending = stored.descending};
    const bool is_of_words = index.method == "gin" && stored.type.oid == t::kTsvector;
    if (is_of_words) key.kind = "FULLTEXT";
    std::vector<std::string> columns;
    if (stored.column != 0) {
      columns = {table_.FindColumn(stored.column)->name};
    } else if (is_of_words || part.length > 0) {
      columns = ColumnsIn(stored.expression_sql.text);
    }
    for (std::string& name : columns) {
      const catalog::Column* const column = table_.FindColumn(name);
      part.is_nullable = column == nullptr || !column->not_null;
      part.column = std::move(name);
      key.parts.push_back(part);
    }
    if (!columns.empty()) continue;
    part.expression = ShowExpression(stored.expression_sql.text);
    part.is_nullable = true;
    key.parts.push_back(std::move(part));
  }
  return key;
}

std::vector<ShownKey> ShownTable::Keys() const {
  std::vector<ShownKey> keys;
  for (const Oid oid : table_.indexes) {
    const catalog::Index* const index = lookup_.snapshot().FindIndex(oid);
    if (index != nullptr && index->state == catalog::Index::State::kReady)
      keys.push_back(Key(*index));
  }
  if (std::ranges::count(keys, kPrimaryPrefixKey, &ShownKey::name) != 0) {
    std::erase_if(keys, [](const ShownKey& key) { return key.name == "PRIMARY"; });
    std::ranges::find(keys, kPrimaryPrefixKey, &ShownKey::name)->name = "PRIMARY";
  }
  std::ranges::stable_sort(keys, {}, [](const ShownKey& key) {
    return std::tuple(key.name != "PRIMARY", !key.is_unique, key.kind == "FULLTEXT");
  });
  return keys;
}

std::string ShownTable::Collation() const { return ShowCollation(table_.default_collation); }

std::string ShownTable::ColumnLine(const catalog::Column& column,
                                   const std::string& collation) const {
  const ShownColumn shown = Column(column);
  std::string line = ShowName(column.name) + " " + shown.type;
  if (shown.collation.value_or(collation) != collation && !shown.type.starts_with("enum(")) {
    if (CharsetOf(*shown.collation) != CharsetOf(collation))
      line += " CHARACTER SET " + CharsetOf(*shown.collation);
    line += " COLLATE " + *shown.collation;
  }
  if (!shown.generated.empty()) line += " GENERATED ALWAYS AS (" + shown.generated + ") STORED";
  if (!shown.is_nullable) line += " NOT NULL";
  if (shown.is_nullable && shown.type.starts_with("timestamp")) line += " NULL";
  if (shown.default_value.has_value()) {
    const std::string& value = *shown.default_value;
    const bool is_bare = shown.default_is_expression ? value.starts_with("CURRENT_TIMESTAMP")
                                                     : column.type.oid == t::kBit;
    line += " DEFAULT " + (is_bare                       ? value
                           : shown.default_is_expression ? "(" + value + ")"
                                                         : ShowText(value));
  } else if (shown.is_nullable && shown.generated.empty() && !shown.type.ends_with("text") &&
             !shown.type.ends_with("blob")) {
    line += " DEFAULT NULL";
  }
  if (!shown.on_update.empty()) line += " ON UPDATE " + shown.on_update;
  if (shown.extra == "auto_increment") line += " AUTO_INCREMENT";
  if (!shown.comment.empty()) line += " COMMENT " + ShowText(shown.comment);
  return line;
}

std::string ShownTable::ForeignKeyLine(const catalog::Constraint& key) const {
  const catalog::Table& parent = *lookup_.snapshot().FindTable(key.referenced_table);
  const std::string database =
      parent.schema == table_.schema
          ? ""
          : ShowName(lookup_.snapshot().FindSchema(parent.schema)->name) + ".";
  return fmt::format("CONSTRAINT {} FOREIGN KEY {} REFERENCES {}{} {}{}{}", ShowName(key.name),
                     ShowColumns(table_, key.columns), database, ShowName(parent.name),
                     ShowColumns(parent, key.referenced_columns),
                     ShowAction("DELETE", key.on_delete), ShowAction("UPDATE", key.on_update));
}

std::string ShownTable::CreateTable(int64_t next_number) const {
  const std::string collation = Collation();
  std::vector<std::string> lines;
  for (const catalog::Column* const column : Columns())
    lines.push_back(ColumnLine(*column, collation));
  for (const ShownKey& key : Keys()) lines.push_back(KeyLine(key));
  for (const catalog::Constraint& key : table_.constraints) {
    if (key.kind == catalog::ConstraintKind::kForeignKey) lines.push_back(ForeignKeyLine(key));
  }
  for (const catalog::Constraint& check : table_.constraints) {
    if (check.kind != catalog::ConstraintKind::kCheck || check.name == kPartitionCheck) continue;
    lines.push_back(fmt::format("CONSTRAINT {} CHECK ({}){}", ShowName(check.name),
                                ShowExpression(check.check_sql.text),
                                check.enforced ? "" : " /*!80016 NOT ENFORCED */"));
  }
  const std::string comment = CommentOf(table_, 0);
  return fmt::format("CREATE {}TABLE {} (\n  {}\n) ENGINE=InnoDB{} DEFAULT CHARSET={} COLLATE={}{}",
                     table_.temporary ? "TEMPORARY " : "", ShowName(table_.name),
                     fmt::join(lines, ",\n  "),
                     next_number > 1 ? fmt::format(" AUTO_INCREMENT={}", next_number) : "",
                     CharsetOf(collation), collation,
                     comment.empty() ? "" : " COMMENT=" + ShowText(comment)) +
         PartitionLines(table_);
}

std::string ShownTable::ViewQuery() const {
  const auto written = table_.options.find(kMySqlQueryOption);
  // The owner can set the option to any text, and dumps are made of this.
  const bool is_sound =
      written != table_.options.end() && StaysInStatement(written->second, MySql().QuotingOf({}));
  return is_sound ? written->second : table_.view_sql.text;
}

std::string ShownTable::CreateView() const {
  std::vector<std::string> names;
  for (const catalog::Column* const column : Columns()) names.push_back(ShowName(column->name));
  const auto check = table_.options.find("check_option");
  return fmt::format("CREATE ALGORITHM=UNDEFINED {} SQL SECURITY {} VIEW {} ({}) AS {}{}",
                     ShowDefiner(table_, lookup_.snapshot()),
                     catalog::HasFlag(table_, "security_invoker") ? "INVOKER" : "DEFINER",
                     ShowName(table_.name), fmt::join(names, ","), ViewQuery(),
                     check == table_.options.end()
                         ? ""
                         : fmt::format(" WITH {} CHECK OPTION", AsciiUpper(check->second)));
}

}  // namespace helios::sql::mysql
