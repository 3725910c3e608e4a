#include "query/sql/plan/explain.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "common/base/json_writer.h"
#include "query/sql/plan/exchange_node.h"
#include "query/sql/plan/internal/describe.h"

namespace helios::sql::plan {

namespace {
std::string Join(const std::vector<std::string>& parts) {
  std::string text;
  for (const std::string& part : parts) text += (text.empty() ? "" : ", ") + part;
  return text;
}

double ShownRows(const Node& node) { return std::max(1.0, std::round(node.estimated_rows)); }

uint64_t WidthOf(const Node& node) {
  uint64_t width = 0;
  for (size_t i = 0; i < node.physicals.size(); ++i) {
    width += node.physicals[i] == PhysicalType::kVarlen ? 32 : PhysicalWidth(node.physicals[i]);
  }
  return width;
}

double Milliseconds(int64_t microseconds) { return static_cast<double>(microseconds) / 1000; }

// The numbers that ANALYZE shows: times and rows of one loop.
struct Shown {
  double startup_ms = 0;
  double total_ms = 0;
  double rows = 0;
};
Shown PerLoop(const NodeActuals& actual) {
  const double loops = actual.loops == 0 ? 1.0 : static_cast<double>(actual.loops);
  return {Milliseconds(actual.first_row_us) / loops, Milliseconds(actual.total_us) / loops,
          static_cast<double>(actual.rows) / loops};
}

// Those counts of rows that are not zero, with their names.
std::vector<std::pair<const char*, uint64_t>> RowCounts(const Node& measured,
                                                        const NodeActuals& actual) {
  const uint64_t by_join = measured.kind == NodeKind::kScan ? actual.removed_rows : 0;
  std::vector<std::pair<const char*, uint64_t>> counts = {
      {"Rows Read", actual.read_rows},
      {"Rows Removed by Filter", actual.filtered_rows + actual.removed_rows - by_join},
      {"Rows Removed by Join", by_join}};
  std::erase_if(counts, [](const auto& count) { return count.second == 0; });
  return counts;
}

bool IsAnalyze(const ExplainOptions& options) {
  return options.execution_us >= 0 && options.actual != nullptr;
}

// The node that is shown as one with the projections and filters above it.
const Node& Unfolded(const Node& node) {
  const bool is_folded = node.kind == NodeKind::kProject || node.kind == NodeKind::kFilter;
  return is_folded ? Unfolded(*node.children[0]) : node;
}

// Whether the children of a node run in data groups, where nothing is measured.
bool RunElsewhere(const Node& node, bool runs_elsewhere) {
  const Node& shown = Unfolded(node);
  return shown.kind == NodeKind::kGather ? !IsSend(shown) : runs_elsewhere;
}

// Of a node that runs elsewhere: what each group has received by it.
std::vector<GroupActuals> ReceivedAt(const Node& node, const ExplainOptions& options) {
  const Node& shown = Unfolded(node);
  if (!IsAnalyze(options) || AsExchange(shown) == nullptr) return {};
  return options.actual(shown).groups;
}

// What was measured at a node. It is shown as one with the projections and filters above it, but
// what it kept, spilled and searched stands below them.
NodeActuals MeasuredAt(const Node& node, const ExplainOptions& options) {
  NodeActuals actuals = options.actual(node);
  const Node* below = &Unfolded(node);
  if (below->kind == NodeKind::kGather && AsExchange(*below) == nullptr) {
    if (below != &node) actuals.groups = options.actual(*below).groups;
    // Of several groups the scan below knows.
    while (below->kind != NodeKind::kScan) below = below->children[0].get();
    if (actuals.groups.empty()) actuals.groups = options.actual(*below).groups;
    return actuals;
  }
  if (below == &node) return actuals;
  const NodeActuals own = options.actual(*below);
  actuals.groups = own.groups;
  actuals.memory_bytes = own.memory_bytes;
  actuals.spilled_bytes = own.spilled_bytes;
  actuals.segment_rows = own.segment_rows;
  actuals.read_rows = own.read_rows;
  actuals.filtered_rows = own.filtered_rows;
  actuals.skipped_rows = own.skipped_rows;
  actuals.search = own.search;
  actuals.passing_share = own.passing_share;
  actuals.distance_count = own.distance_count;
  return actuals;
}

// A second plan that was never started is left out, as PostgreSQL leaves out pruned partitions.
void RemoveUnusedFallback(const Node& node, const ExplainOptions& options, NodeDescription* words) {
  if (Unfolded(node).kind != NodeKind::kFallback || !IsAnalyze(options) || options.verbose) return;
  if (options.actual(*words->children.back()).executed) return;
  words->children.pop_back();
  words->properties.push_back({"Second Plan", {"not needed"}});
}

class TextWriter {
 public:
  TextWriter(const Plan& plan, const ExplainOptions& options)
      : plan_(plan), options_(options), columns_(plan, options.verbose) {}

  std::string Run() {
    Write(*plan_.root, 0, "");
    if (options_.summary && options_.planning_us >= 0) {
      lines_.push_back(fmt::format("Planning Time: {:.3f} ms", Milliseconds(options_.planning_us)));
    }
    if (options_.summary && options_.execution_us >= 0) {
      lines_.push_back(
          fmt::format("Execution Time: {:.3f} ms", Milliseconds(options_.execution_us)));
    }
    std::string text;
    for (const std::string& line : lines_) {
      if (!text.empty()) text += '\n';
      text += line;
    }
    return text;
  }

 private:
  void Write(const Node& node, int indent, const std::string& caption) {
    NodeDescription words = Describe(columns_, node, options_.verbose);
    RemoveUnusedFallback(node, options_, &words);
    std::string line;
    int below = indent;
    if (!caption.empty()) {
      lines_.push_back(std::string(static_cast<size_t>(indent), ' ') + caption);
      indent += 2;
      below += 2;
    }
    if (indent > 0) {
      line = std::string(static_cast<size_t>(indent), ' ') + "->  ";
      below = indent + 6;
    } else {
      below = 2;
    }
    line += words.label;
    if (options_.costs) {
      line +=
          fmt::format("  (cost=0.00..{:.2f} rows={:.0f} width={})", words.counted->estimated_cost,
                      ShownRows(*words.counted), WidthOf(*words.counted));
    }
    NodeActuals actual;
    if (IsAnalyze(options_) && !runs_elsewhere_) {
      actual = MeasuredAt(*words.measured, options_);
      line += Actual(actual);
    } else {
      actual.groups = ReceivedAt(node, options_);
    }
    lines_.push_back(std::move(line));
    const std::string pad(static_cast<size_t>(below), ' ');
    for (const auto& [name, values] : words.properties) {
      lines_.push_back(pad + name + ": " + Join(values));
    }
    for (const auto& [name, count] : RowCounts(*words.measured, actual)) {
      lines_.push_back(pad + fmt::format("{}: {}", name, count));
    }
    if (actual.segment_rows + actual.skipped_rows > 0) {
      lines_.push_back(pad + fmt::format("Column Segments: {} rows read, {} skipped",
                                         actual.segment_rows, actual.skipped_rows));
    }
    if (!actual.search.empty()) {
      lines_.push_back(pad + fmt::format("Vector Search: {}, {:.3g}% of the vectors pass, {} "
                                         "distances",
                                         actual.search, 100 * actual.passing_share,
                                         actual.distance_count));
    }
    if (actual.spilled_bytes > 0) {
      lines_.push_back(pad + fmt::format("Disk: {}kB", (actual.spilled_bytes + 1023) / 1024));
    }
    if (actual.memory_bytes > 0) {
      lines_.push_back(pad + fmt::format("Memory: {}kB", (actual.memory_bytes + 1023) / 1024));
    }
    for (const GroupActuals& group : actual.groups) lines_.push_back(pad + Actual(group));
    for (uint32_t subplan : words.subplans) {
      Write(*plan_.subplans[subplan], below, fmt::format("SubPlan {}", subplan + 1));
    }
    const bool runs_elsewhere = std::exchange(runs_elsewhere_, RunElsewhere(node, runs_elsewhere_));
    const bool with = node.kind == NodeKind::kWithCte;
    for (size_t i = words.children.size(); i-- > 0 && with;) {
      if (i > 0) Write(*words.children[i], below, fmt::format("CTE {}", CteName(node, i - 1)));
    }
    for (size_t i = 0; i < words.children.size(); ++i) {
      if (with && i > 0) continue;
      Write(*words.children[i], below, "");
    }
    runs_elsewhere_ = runs_elsewhere;
  }

  std::string CteName(const Node& node, size_t index) const {
    const auto& with = static_cast<const WithCteNode&>(node);
    return std::to_string(index < with.cte_indexes.size() ? with.cte_indexes[index] + 1
                                                          : index + 1);
  }

  std::string Actual(const NodeActuals& actual) const {
    if (!actual.executed) return " (never executed)";
    const Shown shown = PerLoop(actual);
    if (!options_.timing) {
      return fmt::format(" (actual rows={:.0f} loops={})", shown.rows, actual.loops);
    }
    return fmt::format(" (actual time={:.3f}..{:.3f} rows={:.0f} loops={})", shown.startup_ms,
                       shown.total_ms, shown.rows, actual.loops);
  }

  // In the style of PostgreSQL's lines for workers.
  std::string Actual(const GroupActuals& group) const {
    const std::string time =
        options_.timing ? fmt::format("time={:.3f} ", Milliseconds(group.total_us)) : "";
    return fmt::format("{}:  actual {}rows={} bytes={}", group.name, time, group.rows, group.bytes);
  }

  const Plan& plan_;
  const ExplainOptions& options_;
  const ShownColumns columns_;
  std::vector<std::string> lines_;
  bool runs_elsewhere_ = false;  // Below a node that gathers: nothing was measured here.
};

class JsonWriter {
 public:
  JsonWriter(const Plan& plan, const ExplainOptions& options)
      : plan_(plan), options_(options), columns_(plan, options.verbose) {}

  std::string Write(const Node& node, int indent, const char* relationship,
                    const std::string& subplan_name) {
    NodeDescription words = Describe(columns_, node, options_.verbose);
    RemoveUnusedFallback(node, options_, &words);
    std::vector<std::string> members;
    const auto add = [&](const std::string& name, const std::string& value) {
      members.push_back(JsonString(name) + ": " + value);
    };
    add("Node Type", JsonString(words.type));
    if (relationship != nullptr) add("Parent Relationship", JsonString(relationship));
    if (!subplan_name.empty()) add("Subplan Name", JsonString(subplan_name));
    add("Parallel Aware", "false");
    add("Async Capable", "false");
    for (const auto& [name, value] : words.facts) add(name, JsonString(value));
    if (options_.costs) {
      add("Startup Cost", "0.00");
      add("Total Cost", fmt::format("{:.2f}", words.counted->estimated_cost));
      add("Plan Rows", fmt::format("{:.0f}", ShownRows(*words.counted)));
      add("Plan Width", std::to_string(WidthOf(*words.counted)));
    }
    if (IsAnalyze(options_) && !runs_elsewhere_) {
      AddActuals(*words.measured, add);
    } else if (const auto groups = ReceivedAt(node, options_); !groups.empty()) {
      add("Groups", TextOf(groups));
    }
    for (const auto& [name, values] : words.properties) {
      const bool list = name.ends_with("Key") || name == "Output" || name.ends_with("Indexes") ||
                        name == "Data Groups" || name == "From" || name == "To";
      if (!list) {
        add(name, JsonString(Join(values)));
        continue;
      }
      std::string items;
      for (const std::string& value : values)
        items += (items.empty() ? "" : ", ") + JsonString(value);
      add(name, "[" + items + "]");
    }
    std::vector<std::string> plans;
    for (uint32_t subplan : words.subplans) {
      plans.push_back(Write(*plan_.subplans[subplan], indent + 4, "SubPlan",
                            fmt::format("SubPlan {}", subplan + 1)));
    }
    const bool runs_elsewhere = std::exchange(runs_elsewhere_, RunElsewhere(node, runs_elsewhere_));
    for (size_t i = 0; i < words.children.size(); ++i) {
      plans.push_back(Write(*words.children[i], indent + 4, i == 0 ? "Outer" : "Inner", ""));
    }
    runs_elsewhere_ = runs_elsewhere;
    const std::string pad(static_cast<size_t>(indent) + 2, ' ');
    if (!plans.empty()) {
      std::string text = "[";
      for (size_t i = 0; i < plans.size(); ++i) {
        text += (i == 0 ? "\n" : ",\n") + pad + "  " + plans[i];
      }
      add("Plans", text + "\n" + pad + "]");
    }
    std::string out = "{";
    for (size_t i = 0; i < members.size(); ++i) {
      out += (i == 0 ? "\n" : ",\n") + pad + members[i];
    }
    return out + "\n" + std::string(static_cast<size_t>(indent), ' ') + "}";
  }

 private:
  template <typename Add>
  void AddActuals(const Node& measured, Add&& add) const {
    const NodeActuals actual = MeasuredAt(measured, options_);
    const Shown shown = PerLoop(actual);
    if (options_.timing) {
      add("Actual Startup Time", fmt::format("{:.3f}", shown.startup_ms));
      add("Actual Total Time", fmt::format("{:.3f}", shown.total_ms));
    }
    add("Actual Rows", fmt::format("{:.0f}", shown.rows));
    add("Actual Loops", std::to_string(actual.executed ? actual.loops : 0));
    for (const auto& [name, count] : RowCounts(measured, actual)) add(name, std::to_string(count));
    if (actual.segment_rows + actual.skipped_rows > 0) {
      add("Segment Rows Read", std::to_string(actual.segment_rows));
      add("Segment Rows Skipped", std::to_string(actual.skipped_rows));
    }
    if (!actual.search.empty()) {
      add("Vector Search", JsonString(actual.search));
      add("Vectors Passing", fmt::format("{:.6f}", actual.passing_share));
      add("Distances Computed", std::to_string(actual.distance_count));
    }
    if (actual.memory_bytes > 0) {
      add("Memory Used", std::to_string((actual.memory_bytes + 1023) / 1024));
    }
    if (actual.spilled_bytes > 0) {
      add("Disk Used", std::to_string((actual.spilled_bytes + 1023) / 1024));
    }
    if (!actual.groups.empty()) add("Groups", TextOf(actual.groups));
  }

  std::string TextOf(const std::vector<GroupActuals>& groups) const {
    std::string items;
    for (const GroupActuals& group : groups) {
      const std::string time = options_.timing ? fmt::format("\"Actual Total Time\": {:.3f}, ",
                                                             Milliseconds(group.total_us))
                                               : "";
      items += fmt::format("{}{{\"Data Group\": {}, {}\"Actual Rows\": {}, \"Bytes\": {}}}",
                           items.empty() ? "" : ", ", JsonString(group.name), time, group.rows,
                           group.bytes);
    }
    return "[" + items + "]";
  }

  const Plan& plan_;
  const ExplainOptions& options_;
  const ShownColumns columns_;
  bool runs_elsewhere_ = false;  // Below a node that gathers: nothing was measured here.
};
}  // namespace

std::string GroupName(uint32_t group) {
  return group == 0 ? "pg_default" : fmt::format("g{}", group);
}

std::string Explain(const Plan& plan, const ExplainOptions& options) {
  if (!options.json) return TextWriter(plan, options).Run();
  std::string text = "[\n  {\n    \"Plan\": ";
  text += JsonWriter(plan, options).Write(*plan.root, 4, nullptr, "");
  if (options.summary && options.planning_us >= 0) {
    text += fmt::format(",\n    \"Planning Time\": {:.3f}", Milliseconds(options.planning_us));
  }
  if (options.summary && options.execution_us >= 0) {
    text += fmt::format(",\n    \"Execution Time\": {:.3f}", Milliseconds(options.execution_us));
  }
  return text + "\n  }\n]";
}

}  // namespace helios::sql::plan
