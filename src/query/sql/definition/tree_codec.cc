// Trees as text: `1{root:Operator#16400{op:['+'] left:...}}`. Fields go by their names, and those
// that are zero or empty are left out. So a node may gain fields without a new version.
#include <fmt/format.h>

#include <charconv>
#include <type_traits>

#include "common/base/stack.h"
#include "query/sql/definition/tree.h"
#include "query/sql/internal/ast_dispatch.h"

namespace helios::sql::definition {

namespace {

constexpr int kTreeVersion = 1;

// Calls f(name, (Node*)nullptr) for the kinds of a family, until it returns true.
template <typename Family, typename F>
bool FindKind(const F& f) {
#define HELIOS_KIND(name) f(#name, static_cast<ast::name*>(nullptr))
  if constexpr (std::is_same_v<Family, ast::Expr>) {
    return HELIOS_KIND(Constant) || HELIOS_KIND(ColumnRef) || HELIOS_KIND(Parameter) ||
           HELIOS_KIND(Operator) || HELIOS_KIND(Like) || HELIOS_KIND(Between) || HELIOS_KIND(In) ||
           HELIOS_KIND(Quantified) || HELIOS_KIND(IsDistinct) || HELIOS_KIND(NullIf) ||
           HELIOS_KIND(Boolean) || HELIOS_KIND(FunctionCall) || HELIOS_KIND(NamedArgument) ||
           HELIOS_KIND(Case) || HELIOS_KIND(Coalesce) || HELIOS_KIND(MinMax) || HELIOS_KIND(Cast) ||
           HELIOS_KIND(Collate) || HELIOS_KIND(Subquery) || HELIOS_KIND(Array) ||
           HELIOS_KIND(Row) || HELIOS_KIND(Indirection) || HELIOS_KIND(NullTest) ||
           HELIOS_KIND(BooleanTest) || HELIOS_KIND(SqlValue) || HELIOS_KIND(Grouping) ||
           HELIOS_KIND(CurrentOf) || HELIOS_KIND(Default) || HELIOS_KIND(JsonCall) ||
           HELIOS_KIND(XmlCall);
  } else if constexpr (std::is_same_v<Family, ast::FromItem>) {
    return HELIOS_KIND(FromTable) || HELIOS_KIND(FromSubquery) || HELIOS_KIND(FromFunction) ||
           HELIOS_KIND(FromJoin);
  } else {
    return HELIOS_KIND(SelectStatement) || HELIOS_KIND(InsertStatement) ||
           HELIOS_KIND(UpdateStatement) || HELIOS_KIND(DeleteStatement) ||
           HELIOS_KIND(MergeStatement);
  }
#undef HELIOS_KIND
}

// Takes the first of "a, b, c".
std::string_view TakeName(std::string_view& names) {
  const std::string_view name = names.substr(0, names.find(','));
  names.remove_prefix(std::min(names.size(), name.size() + 2));
  return name;
}

template <typename T>
bool IsLeftOut(const T& value) {
  if constexpr (ast::kIsOwner<T>) {
    return value == nullptr;
  } else if constexpr (ast::HasFields<T>) {
    return false;
  } else if constexpr (requires { value.empty(); }) {
    return value.empty();
  } else {
    return value == T{};
  }
}

class TreeWriter {
 public:
  explicit TreeWriter(std::string* out) : out_(*out) {}

  template <typename T>
  void Write(const T& value) {
    if constexpr (ast::kIsOwner<T>) {
      if (value == nullptr) return out_.push_back('_');
      Write(*value);
    } else if constexpr (ast::kIsFamily<T>) {
      const bool is_known = FindKind<T>([&]<typename Node>(std::string_view name, Node*) {
        if (value.kind != Node::kKind) return false;
        out_ += name;
        Write(static_cast<const Node&>(value));
        return true;
      });
      HELIOS_CHECK(is_known);
    } else if constexpr (ast::HasFields<T>) {
      WriteFields(value);
    } else if constexpr (ast::kIsList<T>) {
      out_ += '[';
      for (const auto& item : value) {
        if (&item != value.data()) out_ += ' ';
        Write(item);
      }
      out_ += ']';
    } else if constexpr (std::is_same_v<T, std::string>) {
      WriteText(value);
    } else {
      WriteNumber(static_cast<int64_t>(value));
    }
  }

 private:
  template <typename T>
  void WriteFields(const T& node) {
    if constexpr (requires { node.binding; }) WriteBinding(node.binding);
    out_ += '{';
    std::string_view names = T::kFieldNames;
    T::ForEachField([&](auto member) {
      const std::string_view name = TakeName(names);
      if (IsLeftOut(node.*member)) return;
      WriteLabel(name);
      Write(node.*member);
    });
    out_ += '}';
  }

  void WriteLabel(std::string_view name) {
    if (out_.back() != '{') out_ += ' ';
    out_.append(name).push_back(':');
  }

  void WriteBinding(const ast::Binding& binding) {
    if (binding == ast::Binding()) return;
    out_ += fmt::format("#{},{},{}", binding.object, binding.part, binding.argument_type);
  }

  void WriteNumber(int64_t number) { out_ += fmt::to_string(number); }

  void WriteText(std::string_view text) {
    out_ += '\'';
    for (const char c : text) out_.append(c == '\'' ? 2 : 1, c);
    out_ += '\'';
  }

  std::string& out_;
};

// After a fault it reads nothing more, and leaves the rest of the tree empty.
class TreeReader {
 public:
  explicit TreeReader(std::string_view text) : rest_(text) {}

  bool is_at_end() const { return rest_.empty(); }
  const Status& status() const { return status_; }

  template <typename T>
  void Read(T& value) {
    if constexpr (ast::kIsOwner<T>) {
      if (status_.ok()) status_ = CheckStack();
      if (status_.ok() && !Take("_")) ReadNode(value);
    } else if constexpr (ast::HasFields<T>) {
      ReadFields(value);
    } else if constexpr (ast::kIsList<T>) {
      Expect("[");
      while (status_.ok() && !Take("]")) {
        if (!value.empty()) Expect(" ");
        Read(value.emplace_back());
      }
    } else if constexpr (std::is_same_v<T, std::string>) {
      value = ReadText();
    } else {
      value = static_cast<T>(ReadNumber());
    }
  }

 private:
  template <typename T>
  void ReadNode(std::unique_ptr<T>& owner) {
    if constexpr (ast::kIsFamily<T>) {
      const std::string_view kind = rest_.substr(0, rest_.find_first_of("#{"));
      const bool is_known = FindKind<T>([&]<typename Node>(std::string_view name, Node*) {
        if (name != kind) return false;
        rest_.remove_prefix(kind.size());
        auto node = std::make_unique<Node>();
        ReadFields(*node);
        owner = std::move(node);
        return true;
      });
      if (!is_known) Fail();
    } else {
      owner = std::make_unique<T>();
      ReadFields(*owner);
    }
  }

  template <typename T>
  void ReadFields(T& node) {
    if constexpr (requires { node.location; }) node.location = next_location_++;
    if constexpr (requires { node.binding; }) node.binding = ReadBinding();
    Expect("{");
    std::string_view names = T::kFieldNames;
    T::ForEachField([&](auto member) {
      auto& field = node.*member;
      if (TakeLabel(TakeName(names))) return Read(field);
      if constexpr (std::is_scalar_v<std::remove_reference_t<decltype(field)>>) field = {};
    });
    Expect("}");
  }

  ast::Binding ReadBinding() {
    ast::Binding binding;
    if (!Take("#")) return binding;
    Read(binding.object);
    Expect(",");
    Read(binding.part);
    Expect(",");
    Read(binding.argument_type);
    return binding;
  }

  int64_t ReadNumber() {
    int64_t number = 0;
    const auto [end, error] = std::from_chars(rest_.data(), rest_.data() + rest_.size(), number);
    if (error != std::errc()) Fail();
    rest_.remove_prefix(end - rest_.data());
    return number;
  }

  std::string ReadText() {
    std::string text;
    Expect("'");
    while (status_.ok()) {
      const size_t end = std::min(rest_.find('\''), rest_.size());
      text += rest_.substr(0, end);
      rest_.remove_prefix(end);
      Expect("'");
      if (!Take("'")) break;
      text += '\'';
    }
    return text;
  }

  bool TakeLabel(std::string_view name) {
    const std::string_view before = rest_;
    Take(" ");
    if (Take(name) && Take(":")) return true;
    rest_ = before;
    return false;
  }

  bool Take(std::string_view text) {
    if (!status_.ok() || !rest_.starts_with(text)) return false;
    rest_.remove_prefix(text.size());
    return true;
  }

  void Expect(std::string_view text) {
    if (!Take(text)) Fail();
  }

  void Fail() {
    if (!status_.ok()) return;
    status_ = Error(ErrorCode::kDataCorrupted).Message("malformed tree of a stored definition");
  }

  std::string_view rest_;
  Status status_;
  int next_location_ = 0;
};

}  // namespace

std::string EncodeTree(const Tree& tree) {
  std::string nodes = fmt::to_string(kTreeVersion);
  TreeWriter(&nodes).Write(tree);
  return nodes;
}

Result<std::vector<Tree>> DecodeTrees(std::string_view nodes) {
  std::vector<Tree> trees;
  TreeReader reader(nodes);
  do {
    int version = 0;
    reader.Read(version);
    if (reader.status().ok() && version != kTreeVersion) {
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("a stored definition has version {}, which this server cannot read", version);
    }
    reader.Read(trees.emplace_back());
    HELIOS_TRY(reader.status());
    const Tree& tree = trees.back();
    if (tree.root == nullptr || (tree.is_query && tree.root->kind != ast::ExprKind::kSubquery)) {
      return Error(ErrorCode::kDataCorrupted).Message("a stored definition has no root");
    }
  } while (!reader.is_at_end());
  return trees;
}

}  // namespace helios::sql::definition
