// Tables, columns and constraints: CREATE TABLE and CREATE TABLE AS.
#pragma once

#include "query/sql/ast/dml.h"
#include "query/sql/ast/index.h"

namespace helios::sql::ast {

enum class ObjectType : uint8_t {
  kNone,
  kAccessMethod,
  kAggregate,
  kAttribute,
  kCast,
  kCollation,
  kColumn,
  kConversion,
  kDatabase,
  kDomain,
  kDomainConstraint,
  kEventTrigger,
  kExtension,
  kForeignDataWrapper,
  kForeignServer,
  kForeignTable,
  kFunction,
  kIndex,
  kLanguage,
  kLargeObject,
  kMaterializedView,
  kOperator,
  kOperatorClass,
  kOperatorFamily,
  kParameter,
  kPolicy,
  kProcedure,
  kPublication,
  kRole,
  kRoutine,
  kRule,
  kSchema,
  kSequence,
  kStatistics,
  kSubscription,
  kTable,
  kTableConstraint,
  kTablespace,
  kTextSearch,  // Parsers and templates.
  kTextSearchConfiguration,
  kTextSearchDictionary,
  kTransform,
  kTrigger,
  kType,
  kView,
};

enum class RoleKind : uint8_t { kNamed, kPublic, kCurrentUser, kCurrentRole, kSessionUser };

struct RoleName {
  RoleKind role = RoleKind::kNamed;
  std::string name;  // kNamed
  int location = -1;
  // MySQL's part behind the @, or empty. It names the role only if that has this host.
  std::string host = {};

  HELIOS_AST_FIELDS(RoleName, role, name, host)
};

enum class ConstraintKind : uint8_t {
  kNull,
  kNotNull,
  kDefault,
  kIdentity,
  kGenerated,
  kCheck,
  kPrimaryKey,
  kUnique,
  kExclusion,
  kForeignKey,
};

enum class ForeignKeyAction : uint8_t { kNoAction, kRestrict, kCascade, kSetNull, kSetDefault };
enum class ForeignKeyMatch : uint8_t { kSimple, kFull, kPartial };

struct ExclusionElement {
  IndexElement element;
  NameList op;

  HELIOS_AST_FIELDS(ExclusionElement, element, op)
};

// A constraint of a column or of a table. A column's DEFERRABLE words are already merged into it.
struct Constraint {
  ConstraintKind constraint = ConstraintKind::kNull;
  std::string name;              // Empty when not given.
  ExprPtr expr;                  // kDefault, kGenerated, kCheck
  bool identity_always = false;  // kIdentity: GENERATED ALWAYS, else BY DEFAULT.
  std::vector<Option> options;   // kIdentity: the sequence's. kPrimaryKey ...: WITH (...).

  NameList columns;    // Of PRIMARY KEY, UNIQUE, FOREIGN KEY. Empty in a column's constraint.
  NameList including;  // INCLUDE (...)
  bool nulls_not_distinct = false;
  std::string using_index;  // ADD CONSTRAINT ... USING INDEX name
  std::string tablespace;
  std::vector<ExclusionElement> exclusions;
  std::string access_method;
  ExprPtr where;  // Of EXCLUDE.

  RelationName referenced;  // REFERENCES
  NameList referenced_columns;
  ForeignKeyMatch match = ForeignKeyMatch::kSimple;
  ForeignKeyAction on_update = ForeignKeyAction::kNoAction;
  ForeignKeyAction on_delete = ForeignKeyAction::kNoAction;
  NameList on_delete_columns;  // SET NULL (a, b)

  bool deferrable = false;
  bool initially_deferred = false;
  bool no_inherit = false;
  bool not_valid = false;
  bool not_enforced = false;       // kCheck, kForeignKey
  bool is_virtual = false;         // kGenerated
  bool without_overlaps = false;   // kPrimaryKey, kUnique: of the last column.
  bool has_period = false;         // kForeignKey: PERIOD stands before the last of `columns`,
  bool references_period = false;  // and before the last of `referenced_columns`.
  LocalName local_name;            // kPrimaryKey, kUnique: instead of `name`.
  int location = -1;

  HELIOS_AST_FIELDS(Constraint, constraint, name, expr, identity_always, options, columns,
                    including, nulls_not_distinct, using_index, tablespace, exclusions,
                    access_method, where, referenced, referenced_columns, match, on_update,
                    on_delete, on_delete_columns, deferrable, initially_deferred, no_inherit,
                    not_valid, not_enforced, is_virtual, without_overlaps, local_name, has_period,
                    references_period)
};

struct ColumnDefinition {
  std::string name;
  std::unique_ptr<TypeName> type;  // Null in CREATE TABLE OF and PARTITION OF.
  NameList collation;
  std::string storage;      // STORAGE word of ALTER; empty when not given.
  std::string compression;  // COMPRESSION word
  std::vector<Constraint> constraints;
  std::vector<Option> foreign_options;
  int location = -1;
  bool takes_table_collation = false;  // Instead of `collation`, if the table has a default.
  std::string declared_type;           // For catalog::Column::declared_type.

  HELIOS_AST_FIELDS(ColumnDefinition, name, type, collation, storage, compression, constraints,
                    foreign_options, takes_table_collation, declared_type)
};

// LIKE relation INCLUDING ...
struct LikeClause {
  static constexpr uint32_t kComments = 1, kCompression = 2, kConstraints = 4, kDefaults = 8,
                            kGenerated = 16, kIdentity = 32, kIndexes = 64, kStatistics = 128,
                            kStorage = 256;
  // ON UPDATE, local names of indexes and the default collation. INCLUDING ALL leaves them out.
  static constexpr uint32_t kDialectFields = 1U << 31;
  RelationName relation;
  uint32_t including = 0;    // Bits from above.
  size_t before_column = 0;  // How many column definitions stood before it.

  HELIOS_AST_FIELDS(LikeClause, relation, including, before_column)
};

struct PartitionKey {
  std::string strategy;  // "list", "range", "hash"
  std::vector<IndexElement> elements;
  int location = -1;

  HELIOS_AST_FIELDS(PartitionKey, strategy, elements)
};

struct PartitionBound {
  std::string strategy;  // "list", "range", "hash"
  bool is_default = false;
  int modulus = 0;
  int remainder = 0;
  ExprList values;  // FOR VALUES IN (...)
  ExprList lower;   // FROM (...); MINVALUE and MAXVALUE are column references.
  ExprList upper;   // TO (...)
  int location = -1;

  HELIOS_AST_FIELDS(PartitionBound, strategy, is_default, modulus, remainder, values, lower, upper)
};

enum class OnCommit : uint8_t { kNone, kPreserveRows, kDeleteRows, kDrop };

struct CreateTableStatement : StatementOf<StatementKind::kCreateTable> {
  RelationName relation;
  bool if_not_exists = false;
  std::vector<ColumnDefinition> columns;
  std::vector<Constraint> constraints;  // Those of the table.
  std::vector<LikeClause> likes;
  std::vector<RelationName> inherits;  // With `partition_of`: the one parent.
  std::unique_ptr<PartitionBound> partition_of;
  std::unique_ptr<PartitionKey> partition_by;
  std::unique_ptr<TypeName> of_type;
  std::vector<Option> options;
  OnCommit on_commit = OnCommit::kNone;
  std::string tablespace;
  std::string access_method;
  std::string server;  // Of CREATE FOREIGN TABLE, like the next; empty otherwise.
  std::vector<Option> foreign_options;

  bool takes_schema_collation = false;  // As its default, unless an option names one.

  HELIOS_AST_FIELDS(CreateTableStatement, takes_schema_collation, relation, if_not_exists, columns,
                    constraints, likes, inherits, partition_of, partition_by, of_type, options,
                    on_commit, tablespace, access_method, server, foreign_options)
};

// CREATE TABLE AS and CREATE MATERIALIZED VIEW. SELECT INTO stays a SelectStatement with `into`.
struct CreateTableAsStatement : StatementOf<StatementKind::kCreateTableAs> {
  RelationName relation;
  bool if_not_exists = false;
  bool materialized_view = false;
  NameList columns;
  std::vector<Option> options;
  OnCommit on_commit = OnCommit::kNone;
  std::string tablespace;
  std::string access_method;
  bool with_data = true;
  StatementPtr query;  // SELECT or EXECUTE.
  // As in MySQL: columns keep their defaults and NOT NULL, and the table takes its schema's
  // collation.
  bool copies_definitions = false;

  HELIOS_AST_FIELDS(CreateTableAsStatement, relation, if_not_exists, materialized_view, columns,
                    options, on_commit, tablespace, access_method, with_data, query,
                    copies_definitions)
};

}  // namespace helios::sql::ast
