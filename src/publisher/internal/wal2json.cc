// Changes as JSON, in the two formats of the plugin wal2json. The first has an object for each
// transaction, the second one for each change.

#include <utility>

#include "publisher/internal/json_columns.h"
#include "publisher/internal/json_object.h"
#include "publisher/internal/plugins.h"
#include "types/lsn.h"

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

  void AddTable(const compute::ChangedTable& table, JsonObject* object) const {
    if (options_.has_schemas) object->AddText("schema", table.schema);
    object->AddText("table", table.name);
  }

  static void AddContent(const Change& change, JsonObject* object) {
    object->Add("transactional", change.is_transactional ? "true" : "false");
    object->AddText("prefix", change.prefix);
    object->AddText("content", change.content);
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
    JsonObject head(options().is_pretty);
    if (change.kind == Change::Kind::kBegin) {
      if (options().has_xids) head.Add("xid", std::to_string(change.xid));
      if (options().has_lsns) head.AddText("nextlsn", LsnText(change.end_lsn));
      if (options().has_times) head.AddText("timestamp", CommitTime(change));
    }
    head.Add("change", "[");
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
    JsonObject object(options().is_pretty, kChangeDepth);
    object.AddText("kind", "message");
    AddContent(change, &object);
    if (change.is_transactional) return AddChange(object);
    HELIOS_TRY(SendBegin(change));
    HELIOS_TRY(AddChange(object));
    return SendCommit(change);
  }

  // This format has no place for it.
  Status SendTruncate(const Change&) override { return Status::Ok(); }

  Status SendRow(const Change& change) override {
    JsonObject object(options().is_pretty, kChangeDepth);
    object.AddText("kind", ActionOf(change));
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
      JsonObject key(options().is_pretty, kChangeDepth + 1);
      AddList("pknames", columns, &JsonColumn::name, &key);
      AddList("pktypes", options().has_types ? columns : std::vector<JsonColumn>(),
              &JsonColumn::type, &key);
      object.Add("pk", key.Finish());
    }
    if (change.kind != Change::Kind::kInsert) {
      HELIOS_TRY(const std::vector<JsonColumn> columns, Columns(change, ColumnSet::kIdentity));
      JsonObject old(options().is_pretty, kChangeDepth + 1);
      AddLists("key", columns, &old);
      AddList("keyvalues", columns, &JsonColumn::value, &old);
      object.Add("oldkeys", old.Finish());
    }
    return AddChange(object);
  }

  static void AddList(std::string_view name, const std::vector<JsonColumn>& columns,
                      std::string JsonColumn::*field, JsonObject* object) {
    std::vector<std::string> items;
    items.reserve(columns.size());
    for (const JsonColumn& column : columns) items.push_back(column.*field);
    object->AddList(name, items);
  }

  void AddLists(const std::string& prefix, const std::vector<JsonColumn>& columns,
                JsonObject* object) const {
    AddList(prefix + "names", columns, &JsonColumn::name, object);
    if (options().has_types) AddList(prefix + "types", columns, &JsonColumn::type, object);
    if (options().has_type_oids)
      AddList(prefix + "typeoids", columns, &JsonColumn::type_oid, object);
  }

  Status AddChange(const JsonObject& change) {
    std::string piece;
    if (options().is_pretty) piece = is_in_chunks_ ? "\t\t" : "\n\t\t";
    if (std::exchange(has_changes_, true)) piece += ',';
    return Append(piece + change.Finish());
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
    JsonObject object = Start(action, change, change.commit_lsn);
    if (options().has_lsns) object.AddText("nextlsn", LsnText(change.end_lsn));
    return Write(object.Finish());
  }

  Status SendMessage(const Change& change) override {
    JsonObject object = Start("M", change, change.lsn);
    AddContent(change, &object);
    return Write(object.Finish());
  }

  Status SendTruncate(const Change& change) override {
    for (const compute::ChangedTablePtr& table : change.tables) {
      if (!options().Wants(*table)) continue;
      JsonObject object = Start("T", change, change.lsn);
      AddTable(*table, &object);
      HELIOS_TRY(Write(object.Finish()));
    }
    return Status::Ok();
  }

  Status SendRow(const Change& change) override {
    const bool inserts = change.kind == Change::Kind::kInsert;
    const bool deletes = change.kind == Change::Kind::kDelete;
    JsonObject object = Start(inserts ? "I" : deletes ? "D" : "U", change, change.lsn);
    AddTable(*change.table, &object);
    if (!deletes) HELIOS_TRY(AddColumns("columns", change, ColumnSet::kNewRow, &object));
    if (!inserts) HELIOS_TRY(AddColumns("identity", change, ColumnSet::kIdentity, &object));
    if (options().has_keys) HELIOS_TRY(AddColumns("pk", change, ColumnSet::kPrimaryKey, &object));
    return Write(object.Finish());
  }

  JsonObject Start(std::string_view action, const Change& change, compute::Lsn lsn) const {
    const bool is_alone = change.kind == Change::Kind::kMessage && !change.is_transactional;
    JsonObject object;
    object.AddText("action", action);
    if (options().has_xids) object.Add("xid", is_alone ? "null" : std::to_string(change.xid));
    if (options().has_times) {
      object.Add("timestamp", is_alone ? "null" : JsonObject::Quoted(CommitTime(change)));
    }
    if (options().has_lsns) object.AddText("lsn", LsnText(lsn));
    return object;
  }

  Status AddColumns(std::string_view name, const Change& change, ColumnSet set,
                    JsonObject* object) const {
    HELIOS_TRY(const std::vector<JsonColumn> columns, Columns(change, set));
    const bool is_new = set == ColumnSet::kNewRow;
    std::vector<std::string> items;
    for (const JsonColumn& column : columns) {
      JsonObject item;
      item.Add("name", column.name);
      if (options().has_types) item.Add("type", column.type);
      if (options().has_type_oids) item.Add("typeoid", column.type_oid);
      if (set != ColumnSet::kPrimaryKey) item.Add("value", column.value);
      if (is_new && options().has_optionals) item.Add("optional", column.optional);
      if (is_new && options().has_positions) item.Add("position", column.position);
      items.push_back(item.Finish());
    }
    object->AddList(name, items);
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
