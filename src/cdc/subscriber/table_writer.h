#pragma once

#include <cstddef>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "cdc/subscriber/messages.h"
#include "common/base/status.h"
#include "common/catalog/objects.h"
#include "query/engine/session_impl.h"

namespace helios::subscriber {

// Turns the changes of one table of the publisher into prepared statements on a local table.
// Columns meet by name.
//
// Thread safety: none. Lifetime: the session outlives it. It is good for one version of the table.
class TableWriter {
 public:
  // `table`: of the session's catalog. 55000 if it lacks a column.
  static Result<std::unique_ptr<TableWriter>> Make(compute::SessionImpl& session,
                                                   const RelationMessage& remote,
                                                   const catalog::Table& table);

  // False: an update or delete has found no row. Requires: a transaction block.
  Result<bool> Apply(const RowMessage& change);

 private:
  struct Column {
    std::string quoted_name;
    SqlType type;
    std::string type_name;
    bool is_key = false;       // It is compared to find a row.
    bool is_identity = false;  // The publisher sends its old value.
  };
  // A statement's shape has a letter for each column that it may set, then one for each column that
  // it may compare. Each parameter takes a field as the type of a column.
  struct Binding {
    std::string shape;
    std::vector<std::pair<size_t, const Field*>> parameters;
  };

  explicit TableWriter(compute::SessionImpl& session) : session_(session) {}

  void ChooseKey(const RelationMessage& remote, const catalog::Table& table);
  void BindValues(const RowMessage& change, Binding* binding) const;
  Status BindKey(const RowMessage& change, Binding* binding) const;
  std::string StatementText(RowMessage::Kind kind, const Binding& binding) const;
  std::string Condition(const Column& column, size_t parameter_number) const;
  Result<compute::PreparedPtr> Prepare(RowMessage::Kind kind, const Binding& binding);
  Result<std::vector<Value>> ReadParameters(const Binding& binding);

  compute::SessionImpl& session_;
  std::string quoted_name_;
  bool is_partitioned_ = false;
  std::vector<Column> columns_;  // In the publisher's order.
  bool is_key_unique_ = false;   // Here. Otherwise a statement changes the first row that it finds.
  bool compares_whole_row_ = false;
  std::map<std::string, compute::PreparedPtr> statements_;  // By kind and shape.
  compute::PortalPtr portal_;
};

}  // namespace helios::subscriber
