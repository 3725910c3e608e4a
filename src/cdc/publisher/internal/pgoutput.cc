// The plugin pgoutput: the messages of logical replication (PostgreSQL documentation,
// section 55.9).

#include <map>
#include <utility>

#include "cdc/publisher/internal/pgoutput_options.h"
#include "cdc/publisher/internal/plugins.h"
#include "cdc/publisher/internal/sent_table.h"
#include "cdc/publisher/internal/value_writer.h"
#include "common/base/codec.h"
#include "common/catalog/publication.h"

namespace helios::publisher {

namespace {

using catalog::Publication;
using compute::Change;

// A value for each column of the table. Null: an update has left it alone, and it is not known.
using TupleValues = std::vector<const Value*>;

TupleValues TupleOf(const std::vector<Value>& row) {
  TupleValues tuple;
  tuple.reserve(row.size());
  for (const Value& value : row) tuple.push_back(&value);
  return tuple;
}

class PgOutput final : public OutputPlugin {
 public:
  PgOutput(PgOutputOptions options, PluginContext context)
      : options_(std::move(options)), context_(std::move(context)), values_(context_) {}

  bool is_binary() const override { return true; }

  Status Send(const Change& change) override {
    switch (change.kind) {
      case Change::Kind::kBegin:
        // Nothing is sent of a transaction without published changes.
        values_.Refresh();
        has_begun_ = false;
        return Status::Ok();
      case Change::Kind::kCommit:
        return has_begun_ ? SendCommit(change) : Status::Ok();
      case Change::Kind::kTruncate:
        return SendTruncate(change);
      case Change::Kind::kMessage:
        return options_.has_messages ? SendMessage(change) : Status::Ok();
      default:
        return SendRow(change);
    }
  }

 private:
  struct Known {
    SentTable sent;
    std::string relation;  // Its message; empty: not made yet.
  };

  // --- transactions

  Status Begin(const Change& change) {
    if (std::exchange(has_begun_, true)) return Status::Ok();
    std::string message = "B";
    AppendBigEndian(&message, change.commit_lsn);
    AppendBigEndian(&message, change.commit_us);
    AppendBigEndian(&message, change.xid);
    return context_.write(message, false);
  }

  Status SendCommit(const Change& change) const {
    std::string message = {'C', 0};
    AppendBigEndian(&message, change.commit_lsn);
    AppendBigEndian(&message, change.end_lsn);
    AppendBigEndian(&message, change.commit_us);
    return context_.write(message, false);
  }

  Status SendMessage(const Change& change) {
    if (change.is_transactional) HELIOS_TRY(Begin(change));
    std::string message = {'M', static_cast<char>(change.is_transactional)};
    AppendBigEndian(&message, change.lsn);
    HELIOS_TRY(AppendName(change.prefix, &message));
    AppendBigEndian(&message, static_cast<uint32_t>(change.content.size()));
    message += change.content;
    return context_.write(message, false);
  }

  // --- tables

  Result<Known*> Find(const compute::ChangedTablePtr& table) {
    Known& known = tables_[table->oid];
    if (known.sent.definition == table) return &known;
    HELIOS_TRY(SentTable sent, MakeSentTable(table, options_.publications, context_.format));
    // Without this, a client with a wrong name would confirm changes that it never got.
    for (const std::string& name : options_.publications) {
      if (sent.actions != 0 || catalog::FindPublication(*context_.catalog(), name) != nullptr)
        continue;
      return Error(ErrorCode::kUndefinedObject).Message("publication \"{}\" does not exist", name);
    }
    known = {std::move(sent)};
    return &known;
  }

  // Tells the client of the table, unless it knows it so.
  Status Describe(Known& known) {
    if (known.relation.empty()) {
      HELIOS_TRY(known.relation, RelationMessage(known.sent));
    }
    std::string& told = relations_[known.sent.oid];
    if (told == known.relation) return Status::Ok();
    for (const uint32_t position : known.sent.positions) {
      HELIOS_TRY(DescribeType(known.sent.definition->columns[position].type.oid));
    }
    told = known.relation;
    return context_.write(told, true);
  }

  Result<std::string> RelationMessage(const SentTable& sent) const {
    std::string message = "R";
    AppendBigEndian(&message, sent.oid);
    HELIOS_TRY(AppendName(sent.schema, &message));
    HELIOS_TRY(AppendName(sent.name, &message));
    message += sent.definition->replica_identity;
    AppendBigEndian(&message, static_cast<uint16_t>(sent.positions.size()));
    for (const uint32_t position : sent.positions) {
      const compute::ChangedColumn& column = sent.definition->columns[position];
      message += static_cast<char>(column.is_identity);
      HELIOS_TRY(AppendName(column.name, &message));
      AppendBigEndian(&message, column.type.oid);
      AppendBigEndian(&message, column.type.typmod);
    }
    return message;
  }

  // Clients know the built-in types. A domain goes under the name of the type below it.
  Status DescribeType(Oid type) const {
    const TypeInfo* info = FindType(type);
    if (info != nullptr && info->extension.empty()) return Status::Ok();
    const catalog::Snapshot& snapshot = values_.snapshot();
    Oid base = type;
    const catalog::UserType* user = snapshot.FindUserType(base);
    while (user != nullptr && user->oid == base &&
           user->type_kind == catalog::UserType::TypeKind::kDomain) {
      base = user->base.oid;
      user = snapshot.FindUserType(base);
    }
    info = FindType(base);
    const catalog::Object* owner = user;
    if (info != nullptr) owner = snapshot.FindExtension(info->extension);
    const catalog::Schema* schema = owner == nullptr ? nullptr : snapshot.FindSchema(owner->schema);
    std::string name(info != nullptr ? info->name : "unknown");
    if (user != nullptr) name = (user->oid == base ? "" : "_") + user->name;
    std::string message = "Y";
    AppendBigEndian(&message, type);
    HELIOS_TRY(AppendName(schema == nullptr ? "" : schema->name, &message));
    HELIOS_TRY(AppendName(name, &message));
    return context_.write(message, true);
  }

  Status SendTruncate(const Change& change) {
    std::string oids;
    for (const compute::ChangedTablePtr& table : change.tables) {
      HELIOS_TRY(Known * known, Find(table));
      // For a client that knows only the table above, a partition cannot be emptied alone.
      if ((known->sent.actions & Publication::kTruncate) == 0 || known->sent.oid != table->oid) {
        continue;
      }
      HELIOS_TRY(Begin(change));
      HELIOS_TRY(Describe(*known));
      AppendBigEndian(&oids, table->oid);
    }
    if (oids.empty()) return Status::Ok();
    std::string message = "T";
    AppendBigEndian(&message, static_cast<uint32_t>(oids.size() / sizeof(Oid)));
    message += static_cast<char>((change.cascades ? 1 : 0) | (change.restarts_sequences ? 2 : 0));
    return context_.write(message + oids, false);
  }

  // --- rows

  // The letter of the message for a row; 0: there is none. A row that an update moves into or out
  // of the filter is inserted or deleted at the client.
  static Result<char> Filter(const Change& change, const SentTable& sent) {
    const bool inserts = change.kind == Change::Kind::kInsert;
    const bool deletes = change.kind == Change::Kind::kDelete;
    const uint8_t action = inserts   ? Publication::kInsert
                           : deletes ? Publication::kDelete
                                     : Publication::kUpdate;
    if ((sent.actions & action) == 0 || (deletes && change.old_row.empty())) return '\0';
    const char letter = inserts ? 'I' : deletes ? 'D' : 'U';
    const auto found = sent.filters.find(action);
    if (found == sent.filters.end()) return letter;
    RowFilter& filter = *found->second;
    if (deletes || !NeedsOldRow(change)) {
      HELIOS_TRY(const bool holds,
                 filter.Holds(TupleOf(deletes ? change.old_row : change.new_row)));
      return holds ? letter : '\0';
    }
    TupleValues new_row = TupleOf(change.new_row);
    for (const uint32_t position : change.unchanged) new_row[position] = &change.old_row[position];
    HELIOS_TRY(const bool held, filter.Holds(TupleOf(change.old_row)));
    HELIOS_TRY(const bool holds, filter.Holds(new_row));
    return held && holds ? 'U' : held ? 'D' : holds ? 'I' : '\0';
  }

  Status SendRow(const Change& change) {
    HELIOS_TRY(Known * known, Find(change.table));
    const SentTable& sent = known->sent;
    HELIOS_TRY(const char letter, Filter(change, sent));
    if (letter == '\0') return Status::Ok();
    HELIOS_TRY(Begin(change));
    HELIOS_TRY(Describe(*known));
    std::string message(1, letter);
    AppendBigEndian(&message, sent.oid);
    if (letter != 'I' && NeedsOldRow(change)) {
      message += change.table->replica_identity == 'f' ? 'O' : 'K';
      HELIOS_TRY(AppendTuple(sent, TupleOf(change.old_row), &message));
    }
    if (letter != 'D') {
      TupleValues row = TupleOf(change.new_row);
      for (const uint32_t position : change.unchanged) {
        const bool is_known = change.table->columns[position].is_identity && letter == 'I';
        row[position] = is_known ? &change.old_row[position] : nullptr;
      }
      message += 'N';
      HELIOS_TRY(AppendTuple(sent, row, &message));
    }
    return context_.write(message, false);
  }

  Status AppendTuple(const SentTable& sent, const TupleValues& row, std::string* message) const {
    AppendBigEndian(message, static_cast<uint16_t>(sent.positions.size()));
    for (const uint32_t position : sent.positions) {
      const Value* value = row[position];
      if (value == nullptr || value->is_null()) {
        *message += value == nullptr ? 'u' : 'n';
        continue;
      }
      // The log has the values of users' types as text, which the protocol allows for any column.
      const bool is_text = value->type().oid == type_oid::kText &&
                           sent.definition->columns[position].type.oid != type_oid::kText;
      const bool is_binary = options_.is_binary && !is_text;
      HELIOS_TRY(const std::string bytes, Encode(*value, is_binary));
      *message += is_binary ? 'b' : 't';
      AppendBigEndian(message, static_cast<uint32_t>(bytes.size()));
      *message += bytes;
    }
    return Status::Ok();
  }

  Result<std::string> Encode(const Value& value, bool is_binary) const {
    HELIOS_TRY(std::string bytes, is_binary ? values_.Binary(value) : values_.Text(value));
    if (context_.charset == nullptr) return bytes;
    std::string encoded;
    HELIOS_TRY(is_binary ? RecodeBinary(*context_.charset, Recoding::kEncode, value.type().oid,
                                        bytes, values_.lookup(), &encoded)
                         : context_.charset->Encode(bytes, &encoded));
    return encoded;
  }

  Status AppendName(std::string_view name, std::string* message) const {
    if (context_.charset == nullptr) {
      *message += name;
    } else {
      HELIOS_TRY(context_.charset->Encode(name, message));
    }
    *message += '\0';
    return Status::Ok();
  }

  const PgOutputOptions options_;
  const PluginContext context_;
  ValueWriter values_;
  std::map<Oid, Known> tables_;  // By the table whose rows change.
  std::map<Oid, std::string>
      relations_;  // The last message about each table that the client knows.
  bool has_begun_ = false;
};

}  // namespace

Result<std::unique_ptr<OutputPlugin>> MakePgOutput(std::span<const PluginOption> options,
                                                   PluginContext context) {
  HELIOS_TRY(PgOutputOptions read, ReadPgOutputOptions(options));
  return std::unique_ptr<OutputPlugin>(
      std::make_unique<PgOutput>(std::move(read), std::move(context)));
}

}  // namespace helios::publisher
