// The plugin test_decoding: a line of text for each change.

#include <utility>

#include "cdc/publisher/internal/plugins.h"
#include "cdc/publisher/internal/value_writer.h"
#include "common/types/text.h"

namespace helios::publisher {

namespace {

using compute::Change;

class TestDecoding final : public OutputPlugin {
 public:
  explicit TestDecoding(PluginContext context) : context_(std::move(context)), values_(context_) {}

  Status Take(const PluginOption& option) {
    if (option.name == "only-local") return option.RequireOff();
    // There is nothing of either kind: rewrites log no rows, and transactions come whole.
    if (option.name == "include-rewrites" || option.name == "stream-changes") {
      return option.AsBool().status();
    }
    bool* const flag = option.name == "include-xids"        ? &has_xids_
                       : option.name == "include-timestamp" ? &has_times_
                       : option.name == "force-binary"      ? &is_binary_
                       : option.name == "skip-empty-xacts"  ? &skips_empty_
                                                            : nullptr;
    if (flag == nullptr) return option.Unknown();
    HELIOS_TRY(*flag, option.AsBool());
    return Status::Ok();
  }

  bool is_binary() const override { return is_binary_; }

  Status Send(const Change& change) override {
    if (change.kind == Change::Kind::kBegin) {
      values_.Refresh();
      has_begun_ = false;
      return skips_empty_ ? Status::Ok() : Begin(change);
    }
    if (change.kind == Change::Kind::kCommit) {
      if (!has_begun_) return Status::Ok();
      const std::string time = has_times_ ? " (at " + values_.Time(change.commit_us) + ")" : "";
      return context_.write("COMMIT" + Xid(change) + time, false);
    }
    // As in PostgreSQL 15, a transaction with nothing but messages counts as empty.
    if (change.kind != Change::Kind::kMessage) HELIOS_TRY(Begin(change));
    HELIOS_TRY(const std::string line, Describe(change));
    return context_.write(line, false);
  }

 private:
  std::string Xid(const Change& change) const {
    return has_xids_ ? " " + std::to_string(change.xid) : "";
  }

  Status Begin(const Change& change) {
    if (std::exchange(has_begun_, true)) return Status::Ok();
    return context_.write("BEGIN" + Xid(change), false);
  }

  static std::string NameOf(const compute::ChangedTable& table) {
    return QuoteIdentifier(table.schema) + "." + QuoteIdentifier(table.name);
  }

  static std::string DescribeTruncate(const Change& change) {
    std::string names;
    for (const compute::ChangedTablePtr& table : change.tables) {
      names += (names.empty() ? "" : ", ") + NameOf(*table);
    }
    const std::string flags = std::string(change.restarts_sequences ? " restart_seqs" : "") +
                              (change.cascades ? " cascade" : "");
    return "table " + names + ": TRUNCATE:" + (flags.empty() ? " (no-flags)" : flags);
  }

  Result<std::string> Describe(const Change& change) const {
    if (change.kind == Change::Kind::kTruncate) return DescribeTruncate(change);
    if (change.kind == Change::Kind::kMessage) {
      return fmt::format("message: transactional: {} prefix: {}, sz: {} content:{}",
                         change.is_transactional ? 1 : 0, change.prefix, change.content.size(),
                         change.content);
    }
    std::string line = "table " + NameOf(*change.table);
    if (change.kind == Change::Kind::kDelete) {
      line += change.old_row.empty() ? ": DELETE: (no-tuple-data)" : ": DELETE:";
      HELIOS_TRY(AppendOldRow(change, &line));
      return line;
    }
    line += change.kind == Change::Kind::kInsert ? ": INSERT:" : ": UPDATE:";
    if (NeedsOldRow(change)) {
      line += " old-key:";
      HELIOS_TRY(AppendOldRow(change, &line));
      line += " new-tuple:";
    }
    for (size_t i = 0; i < change.new_row.size(); ++i) {
      AppendLabel(change.table->columns[i], &line);
      if (IsUnchanged(change, i)) {
        line += "unchanged-toast-datum";
      } else {
        HELIOS_TRY(AppendLiteral(change.table->columns[i].type.oid, change.new_row[i], &line));
      }
    }
    return line;
  }

  Status AppendOldRow(const Change& change, std::string* line) const {
    for (size_t i = 0; i < change.old_row.size(); ++i) {
      if (change.old_row[i].is_null()) continue;
      AppendLabel(change.table->columns[i], line);
      HELIOS_TRY(AppendLiteral(change.table->columns[i].type.oid, change.old_row[i], line));
    }
    return Status::Ok();
  }

  void AppendLabel(const compute::ChangedColumn& column, std::string* line) const {
    *line += " " + QuoteIdentifier(column.name) + "[" + values_.TypeName({column.type.oid}) + "]:";
  }

  Status AppendLiteral(Oid type, const Value& value, std::string* line) const {
    if (value.is_null()) {
      *line += "null";
      return Status::Ok();
    }
    HELIOS_TRY(const std::string text, values_.Text(value));
    if (IsNumberType(type)) {
      *line += text;
    } else if (type == type_oid::kBool) {
      *line += text == "t" ? "true" : "false";
    } else {
      *line += type == type_oid::kBit || type == type_oid::kVarbit ? "B'" : "'";
      for (const char c : text) line->append(c == '\'' ? 2 : 1, c);
      *line += '\'';
    }
    return Status::Ok();
  }

  const PluginContext context_;
  ValueWriter values_;
  bool has_xids_ = true;
  bool has_times_ = false;
  bool is_binary_ = false;
  bool skips_empty_ = false;
  bool has_begun_ = false;
};

}  // namespace

Result<std::unique_ptr<OutputPlugin>> MakeTestDecoding(std::span<const PluginOption> options,
                                                       PluginContext context) {
  auto plugin = std::make_unique<TestDecoding>(std::move(context));
  for (const PluginOption& option : options) HELIOS_TRY(plugin->Take(option));
  return std::unique_ptr<OutputPlugin>(std::move(plugin));
}

}  // namespace helios::publisher
