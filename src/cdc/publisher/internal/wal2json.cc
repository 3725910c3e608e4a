// Changes as JSON, in the two formats of the plugin wal2json. The first has an object for each
// transaction, the second one for each change.

#include <utility>

#include "cdc/publisher/internal/json_columns.h"
#include "cdc/publisher/internal/plugins.h"
#include "common/base/json_writer.h"
#include "common/types/lsn.h"

namespace helios::publisher {

namespace {

using compute::Change;

// Of a message that holds a whole transaction: what a client's text can have.
constexpr size_t kTransactionBytesMax = (size_t{1} << 30) - 1024;

std::string LsnText(compute::Lsn lsn) {
  std::string text;
  FormatLsn(EncodeLsn(lsn), &text);
  return text;
}

// What both formats share: which changes are shown at all.
class JsonPlugin : public OutputPlugin {
 public:
  JsonPlugin(Wal2JsonOptions options, PluginContext context)
      : options_(std::move(options)), context_(std::move(context)), values_(context_) {}

  bool is_binary() const override { return false; }

  Status Send(const Change& change) override {
    switch (change.kind) {
      case Change::Kind::kBegin:
        values_.Refresh();
        return SendBegin(change);
      case Change::Kind::kCommit:
        return SendCommit(change);
      case Change::Kind::kMessage:
        return options_.WantsPrefix(change.prefix) ? SendMessage(change) : Status::Ok();
      case Change::Kind::kTruncate:
        return options_.actions.contains("truncate") ? SendTruncate(change) : Status::Ok();
      default:
        break;
    }
    if (!options_.actions.contains(ActionOf(change)) || !options_.Wants(*change.table)) {
      return Status::Ok();
    }
    if (change.kind == Change::Kind::kInsert || !change.old_row.empty()) return SendRow(change);
    context_.warn(fmt::format("table \"{}\" without primary key or replica identity is nothing",
                              change.table->name));
    return Status::Ok();
  }

 protected:
  virtual Status SendBegin(const Change& change) = 0;
  virtual Status SendCommit(const Change& change) = 0;
  virtual Status SendMessage(const Change& change) = 0;
  virtual Status SendTruncate(const Change& change) = 0;
  virtual Status SendRow(const Change& change) = 0;

  const Wal2JsonOptions& options() const { return options_; }
  Status Write(std::string_view message) const { return context_.write(message, false); }
  std::string CommitTime(const Change& change) const { return values_.Time(change.commit_us); }
  Result<std::vector<JsonColumn>> Columns(const Change& change, ColumnSet set) const {
    return JsonColumnsOf(change, set, options_, values_);
  }

  static std::string ActionOf(const Change& change) {
    return change.kind == Change::Kind::kInsert   ? "insert"
           : change.kind == Change::Kind::kUpdate ? "update"
                                                  : "delete";
  }

  void AddTable(const compute::ChangedTable& table, JsonBuilder* object) const {
    if (options_.has_schemas) object->Text("schema", table.schema);
    object->Text("table", table.name);
  }

  static void AddContent(const Change& change, JsonBuilder* object) {
    object->Raw("transactional", change.is_transactional ? "true" : "false");
    object->Text("prefix", change.prefix);
    object->Text("content", change.content);
  }

 private:
  const Wal2JsonOptions options_;
  const PluginContext context_;
  ValueWriter values_;
};

class JsonByTransaction final : public JsonPlugin {
 public:
  using JsonPlugin::JsonPlugin;

 private:
  static constexpr size_t kChangeDepth = 2;

  Status SendBegin(const Change& change) override {
    JsonBuilder head(options().is_pretty);
    if (change.kind == Change::Kind::kBegin) {
      if (options().has_xids) head.Raw("xid", std::to_string(change.xid));
      if (options().has_lsns) head.Text("nextlsn", LsnText(change.end_lsn));
      if (options().has_times) head.Text("timestamp", CommitTime(change));
    }
    head.Raw("change", "[");
    has_changes_ = false;
    // A message outside of a transaction is always whole.
    is_in_chunks_ = options().writes_in_chunks && change.kind == Change::Kind::kBegin;
    return Append(head.unfinished());
  }

  Status SendCommit(const Change&) override {
    const bool has_lines = options().is_pretty && !is_in_chunks_;
    HELIOS_TRY(
        Append(std::string(has_lines ? "\n" : "") + (options().is_pretty ? "\t]\n}" : "]}")));
    return is_in_chunks_ ? Status::Ok() : Write(std::exchange(text_, {}));
  }

  Status SendMessage(const Change& change) override {
    JsonBuilder object(options().is_pretty, kChangeDepth);
    object.Text("kind", "message");
    AddContent(change, &object);
    if (change.is_transactional) return AddChange(object);
    HELIOS_TRY(SendBegin(change));
    HELIOS_TRY(AddChange(object));
    return SendCommit(change);
  }

  // This format has no place for it.
  Status SendTruncate(const Change&) override { return Status::Ok(); }

  Status SendRow(const Change& change) override {
    JsonBuilder object(options().is_pretty, kChangeDepth);
    object.Text("kind", ActionOf(change));
    AddTable(*change.table, &object);
    if (change.kind != Change::Kind::kDelete) {
      HELIOS_TRY(const std::vector<JsonColumn> columns, Columns(change, ColumnSet::kNewRow));
      AddLists("column", columns, &object);
      if (options().has_positions)
        AddList("columnpositions", columns, &JsonColumn::position, &object);
      if (options().has_optionals)
        AddList("columnoptionals", columns, &JsonColumn::optional, &object);
      AddList("columnvalues", columns, &JsonColumn::value, &object);
    }
    if (options().has_keys) {
      HELIOS_TRY(const std::vector<JsonColumn> columns, Columns(change, ColumnSet::kPrimaryKey));
      JsonBuilder key(options().is_pretty, kChangeDepth + 1);
      AddList("pknames", columns, &JsonColumn::name, &key);
      AddList("pktypes", options().has_types ? columns : std::vector<JsonColumn>(),
              &JsonColumn::type, &key);
      object.Raw("pk", key.Finish());
    }
    if (change.kind != Change::Kind::kInsert) {
      HELIOS_TRY(const std::vector<JsonColumn> columns, Columns(change, ColumnSet::kIdentity));
      JsonBuilder old(options().is_pretty, kChangeDepth + 1);
      AddLists("key", columns, &old);
      AddList("keyvalues", columns, &JsonColumn::value, &old);
      object.Raw("oldkeys", old.Finish());
    }
    return AddChange(object);
  }

  static void AddList(std::string_view name, const std::vector<JsonColumn>& columns,
                      std::string JsonColumn::*field, JsonBuilder* object) {
    std::vector<std::string> items;
    items.reserve(columns.size());
    for (const JsonColumn& column : columns) items.push_back(column.*field);
    object->List(name, items);
  }

  void AddLists(const std::string& prefix, const std::vector<JsonColumn>& columns,
                JsonBuilder* object) const {
    AddList(prefix + "names", columns, &JsonColumn::name, object);
    if (options().has_types) AddList(prefix + "types", columns, &JsonColumn::type, object);
    if (options().has_type_oids)
      AddList(prefix + "typeoids", columns, &JsonColumn::type_oid, object);
  }

  Status AddChange(const JsonBuilder& change) {
    std::string piece;
    if (options().is_pretty) piece = is_in_chunks_ ? "\t\t" : "\n\t\t";
    if (std::exchange(has_changes_, true)) piece += ',';
    return Append(piece + JsonBuilder(change).Finish());
  }

  Status Append(const std::string& piece) {
    if (is_in_chunks_) return Write(piece);
    if (text_.size() + piece.size() > kTransactionBytesMax) {
      return Error(ErrorCode::kProgramLimitExceeded)
          .Message("transaction is too large for one message")
          .Hint("Use write-in-chunks, or format-version 2.");
    }
    text_ += piece;
    return Status::Ok();
  }

  std::string text_;  // Of the transaction so far.
  bool has_changes_ = false;
  bool is_in_chunks_ = false;
};

class JsonByChange final : public JsonPlugin {
 public:
  using JsonPlugin::JsonPlugin;

 private:
  Status SendBegin(const Change& change) override { return SendBound("B", change); }
  Status SendCommit(const Change& change) override { return SendBound("C", change); }

  Status SendBound(std::string_view action, const Change& change) const {
    if (!options().has_transactions) return Status::Ok();
    JsonBuilder object = Start(action, change, change.commit_lsn);
    if (options().has_lsns) object.Text("nextlsn", LsnText(change.end_lsn));
    return Write(object.Finish());
  }

  Status SendMessage(const Change& change) override {
    JsonBuilder object = Start("M", change, change.lsn);
    AddContent(change, &object);
    return Write(object.Finish());
  }

  Status SendTruncate(const Change& change) override {
    for (const compute::ChangedTablePtr& table : change.tables) {
      if (!options().Wants(*table)) continue;
      JsonBuilder object = Start("T", change, change.lsn);
      AddTable(*table, &object);
      HELIOS_TRY(Write(object.Finish()));
    }
    return Status::Ok();
  }

  Status SendRow(const Change& change) override {
    const bool inserts = change.kind == Change::Kind::kInsert;
    const bool deletes = change.kind == Change::Kind::kDelete;
    JsonBuilder object = Start(inserts ? "I" : deletes ? "D" : "U", change, change.lsn);
    AddTable(*change.table, &object);
    if (!deletes) HELIOS_TRY(AddColumns("columns", change, ColumnSet::kNewRow, &object));
    if (!inserts) HELIOS_TRY(AddColumns("identity", change, ColumnSet::kIdentity, &object));
    if (options().has_keys) HELIOS_TRY(AddColumns("pk", change, ColumnSet::kPrimaryKey, &object));
    return Write(object.Finish());
  }

  JsonBuilder Start(std::string_view action, const Change& change, compute::Lsn lsn) const {
    const bool is_alone = change.kind == Change::Kind::kMessage && !change.is_transactional;
    JsonBuilder object;
    object.Text("action", action);
    if (options().has_xids) object.Raw("xid", is_alone ? "null" : std::to_string(change.xid));
    if (options().has_times) {
      object.Raw("timestamp", is_alone ? "null" : JsonString(CommitTime(change)));
    }
    if (options().has_lsns) object.Text("lsn", LsnText(lsn));
    return object;
  }

  Status AddColumns(std::string_view name, const Change& change, ColumnSet set,
                    JsonBuilder* object) const {
    HELIOS_TRY(const std::vector<JsonColumn> columns, Columns(change, set));
    const bool is_new = set == ColumnSet::kNewRow;
    std::vector<std::string> items;
    for (const JsonColumn& column : columns) {
      JsonBuilder item;
      item.Raw("name", column.name);
      if (options().has_types) item.Raw("type", column.type);
      if (options().has_type_oids) item.Raw("typeoid", column.type_oid);
      if (set != ColumnSet::kPrimaryKey) item.Raw("value", column.value);
      if (is_new && options().has_optionals) item.Raw("optional", column.optional);
      if (is_new && options().has_positions) item.Raw("position", column.position);
      items.push_back(item.Finish());
    }
    object->List(name, items);
    return Status::Ok();
  }
};

}  // namespace

Result<std::unique_ptr<OutputPlugin>> MakeWal2Json(std::span<const PluginOption> options,
                                                   PluginContext context) {
  HELIOS_TRY(Wal2JsonOptions read, ReadWal2JsonOptions(options));
  std::unique_ptr<OutputPlugin> plugin;
  if (read.format_version == 1) {
    plugin = std::make_unique<JsonByTransaction>(std::move(read), std::move(context));
  } else {
    plugin = std::make_unique<JsonByChange>(std::move(read), std::move(context));
  }
  return plugin;
}

}  // namespace helios::publisher
