// The functions of the type xml.
#include "common/base/ascii.h"
#include "common/base/sqlstate.h"
#include "common/expr/internal/aggregate.h"
#include "common/expr/json_text.h"
#include "common/expr/kernel/array_values.h"
#include "common/expr/kernel/families.h"
#include "common/expr/sql_xml.h"
#include "common/types/bytea.h"
#include "common/types/io.h"
#include "common/types/json/json.h"
#include "common/types/text.h"
#include "common/types/xml_document.h"

namespace helios::expr {

namespace {

Result<std::unique_ptr<XmlDocument>> ParseWithinLimit(std::string_view text,
                                                      const std::vector<std::string>& namespaces,
                                                      const EvalContext& context) {
  HELIOS_TRY(context.CheckMemory(text.size() * XmlDocument::kTreeBytesPerByte));
  return XmlDocument::Parse(text, namespaces);
}

Status XmlError(std::string_view sqlstate, std::string_view message) {
  HELIOS_TRY(const ErrorCode code, ErrorCodeOf(sqlstate));
  return Error(code).Message("{}", message);
}

std::string XmlName(std::string_view name) {
  std::string mapped;
  for (size_t i = 0; i < name.size(); ++i) {
    const auto c = static_cast<uint8_t>(name[i]);
    const bool is_letter = c >= 0x80 || ((c | 0x20) >= 'a' && (c | 0x20) <= 'z') ||
                           (c == '_' && !name.substr(i).starts_with("_x"));
    const bool may_follow = (c >= '0' && c <= '9') || c == '-' || c == '.' || c == ':';
    mapped +=
        is_letter || (i > 0 && may_follow) ? std::string(1, name[i]) : fmt::format("_x{:04X}_", c);
  }
  return mapped;
}

// As XML Schema writes the value, without escapes.
Result<std::string> SchemaText(const Vector& values, size_t row, const TextFormat& format) {
  const Oid type = values.type().oid;
  if (type == type_oid::kBytea) {
    std::string text;
    EncodeBase64(values.View(row), &text);
    return text;
  }
  std::string text;
  if (type != type_oid::kBool && type != type_oid::kDate && type != type_oid::kTimestamp &&
      type != type_oid::kTimestamptz) {
    HELIOS_TRY(FormatText(values, row, format, &text));
    return text;
  }
  HELIOS_TRY(AppendJson(values, row, format, &text));
  std::erase(text, '"');
  return text;
}

Result<std::string> ContentOf(const Vector& values, size_t row, const TextFormat& format) {
  if (values.type().oid == type_oid::kXml) return XmlParts::Of(values.View(row)).Join();
  if (ElementTypeOf(values.type().oid, format.lookup) == kInvalidOid) {
    HELIOS_TRY(const std::string text, SchemaText(values, row, format));
    return EscapeXml(text);
  }
  const ArrayReader array(values.View(row));
  std::string content;
  for (uint32_t i = 0; i < array.size(); ++i) {
    if (array.IsNull(i)) continue;
    Vector element({array.element_type()}, array.element_physical(), 1);
    array.Load(i, &element, 0);
    HELIOS_TRY(const std::string inner, ContentOf(element, 0, format));
    content += "<element>" + inner + "</element>";
  }
  return content;
}

// The kernel of a function that looks at the vectors of one row itself.
template <auto kFunction>
Status EachRow(FunctionCall& call, Arguments arguments, size_t row_count, Vector* out) {
  for (size_t row = 0; row < row_count; ++row) {
    if (call.function->strict && AnyNull(arguments, row)) continue;
    HELIOS_TRY(StoreResult(kFunction(call.context.text_format, arguments, row), out, row));
  }
  return Status::Ok();
}

std::string_view TextOrEmpty(const Vector& values, size_t row) {
  return values.IsNull(row) ? "" : values.View(row);
}

Result<std::string> XmlContent(const TextFormat& format, Arguments arguments, size_t row) {
  return ContentOf(*arguments[0], row, format);
}

Result<std::string> XmlAttribute(const TextFormat& format, Arguments arguments, size_t row) {
  HELIOS_TRY(const std::string text, SchemaText(*arguments[1], row, format));
  return fmt::format(" {}=\"{}\"", XmlName(arguments[0]->View(row)),
                     EscapeXml(text, /*is_attribute=*/true));
}

std::string XmlElement(const TextFormat&, Arguments arguments, size_t row) {
  const std::string name = XmlName(TextOrEmpty(*arguments[0], row));
  const std::string_view attributes = TextOrEmpty(*arguments[1], row);
  if (arguments[2]->IsNull(row)) return fmt::format("<{}{}/>", name, attributes);
  return fmt::format("<{0}{1}>{2}</{0}>", name, attributes, arguments[2]->View(row));
}

std::string XmlTree(std::string_view name, std::string_view content) {
  return fmt::format("<{0}>{1}</{0}>", XmlName(name), content);
}

std::optional<std::string> XmlConcat(const TextFormat&, Arguments arguments, size_t row) {
  if (arguments[0]->IsNull(row) && arguments[1]->IsNull(row)) return std::nullopt;
  XmlParts left = XmlParts::Of(TextOrEmpty(*arguments[0], row));
  const XmlParts right = XmlParts::Of(TextOrEmpty(*arguments[1], row));
  if (AnyNull(arguments, row)) return (arguments[0]->IsNull(row) ? right : left).Join();
  if (left.version != right.version) left.version = "";
  left.standalone = std::min(left.standalone, right.standalone);  // None, "no", "yes".
  return left.Join().append(right.body);
}

std::optional<std::string> XmlRoot(const TextFormat&, Arguments arguments, size_t row) {
  if (arguments[0]->IsNull(row)) return std::nullopt;
  XmlParts parts = XmlParts::Of(arguments[0]->View(row));
  parts.version = TextOrEmpty(*arguments[1], row);
  const auto choice = arguments[2]->At<int32_t>(row);
  if (choice < 3) parts.standalone = choice == 0 ? "yes" : choice == 1 ? "no" : "";
  return parts.Join();
}

Result<std::string> XmlParse(std::string_view text, bool is_document) {
  HELIOS_TRY(CheckXml(text, is_document));
  return XmlParts::Of(text).Join();
}

Result<std::string> XmlInstruction(std::string_view name, std::string_view text, bool has_text) {
  if (EqualsIgnoringCase(name, "xml") || text.contains("?>"))
    return XmlError("2200T", "invalid XML processing instruction");
  while (text.starts_with(' ')) text.remove_prefix(1);
  return fmt::format("<?{}{}{}?>", XmlName(name), has_text ? " " : "", text);
}

Result<std::string> XmlComment(std::string_view text) {
  if (text.contains("--") || text.ends_with('-')) return XmlError("2200S", "invalid XML comment");
  return fmt::format("<!--{}-->", text);
}

std::string XmlText(std::string_view text) {
  std::string escaped;
  for (const char& c : text) escaped += EscapeXml({&c, 1}, /*is_attribute=*/c == '"' || c == '\r');
  return escaped;
}

template <bool kDocument>
Result<bool> IsWellFormed(std::string_view text) {
  const Status status = CheckXml(text, kDocument);
  if (status.ok() || SqlState(status.code()).starts_with("22")) return status.ok();
  return status;
}

Result<std::string_view> XmlSerialize(std::string_view xml, bool is_document) {
  if (!is_document) return xml;
  HELIOS_TRY(const bool is_one, IsWellFormed<true>(xml));
  if (is_one) return xml;
  return XmlError("2200L", "not an XML document");
}

Status RequireValue(FunctionCall&, Arguments arguments, size_t row_count, Vector* out) {
  for (size_t row = 0; row < row_count; ++row) {
    if (arguments[0]->IsNull(row)) {
      return Error(ErrorCode::kNullNotAllowed)
          .Message("null is not allowed in column \"{}\"", TextOrEmpty(*arguments[1], row));
    }
    Value::FromVector(*arguments[0], row).Store(out, row);
  }
  return Status::Ok();
}

Result<std::vector<std::string>> NamespacesOf(std::string_view bytes) {
  const ArrayReader array(bytes);
  if (array.has_nulls()) {
    return Error(ErrorCode::kNullNotAllowed).Message("neither namespace name nor URI may be null");
  }
  if (array.size() % 2 != 0) {
    return Error(ErrorCode::kDataException).Message("invalid array for XML namespace mapping");
  }
  return TextElements(bytes);
}

// xpath(), xpath_exists() and XMLEXISTS.
Status FindByXpath(FunctionCall& call, Arguments arguments, size_t row_count, Vector* out) {
  for (size_t row = 0; row < row_count; ++row) {
    if (AnyNull(arguments, row)) continue;
    CountSteps(arguments[1]->View(row).size());
    std::vector<std::string> namespaces;
    if (arguments.size() > 2) {
      HELIOS_TRY(namespaces, NamespacesOf(arguments[2]->View(row)));
    }
    HELIOS_TRY(const auto document,
               ParseWithinLimit(arguments[1]->View(row), namespaces, call.context));
    HELIOS_TRY(const auto items, document->Evaluate(arguments[0]->View(row)));
    if (call.result_type.oid == type_oid::kBool) {
      out->Set<uint8_t>(row, items.empty() ? 0 : 1);
      continue;
    }
    ArrayBuilder found(type_oid::kXml);
    for (const XmlDocument::Item& item : items) found.AddBytes(item.xml);
    out->SetString(row, found.Finish());
  }
  return Status::Ok();
}

class XmlTableRows : public TableFunctionState {
 public:
  Status Start(const EvalContext& context, Arguments arguments, size_t row) {
    if (arguments[1]->IsNull(row)) return Status::Ok();
    if (AnyNull(arguments, row)) {
      return Error(ErrorCode::kNullNotAllowed).Message("filter expression must not be null");
    }
    HELIOS_TRY(const auto namespaces, NamespacesOf(arguments[2]->View(row)));
    HELIOS_TRY(document_, ParseWithinLimit(arguments[1]->View(row), namespaces, context));
    HELIOS_TRY(nodes_, document_->Select(arguments[0]->View(row)));
    for (const Vector* path : arguments.subspan(3)) paths_.emplace_back(path->View(row));
    return Status::Ok();
  }

  Status Next(Chunk* out) override {
    size_t count = 0;
    for (; count < kVectorRowsMax && next_ < nodes_.size(); ++count, ++next_) {
      out->column(0).Set<int32_t>(count, static_cast<int32_t>(next_ + 1));
      for (size_t i = 0; i < paths_.size(); ++i)
        HELIOS_TRY(Fill(paths_[i], &out->column(i + 1), count));
    }
    out->SetRowCount(count);
    return Status::Ok();
  }

 private:
  Status Fill(std::string_view path, Vector* column, size_t row) {
    HELIOS_TRY(const auto items, document_->Evaluate(path, nodes_[next_]));
    const bool is_xml = column->type().oid == type_oid::kXml;
    if (items.size() > 1 && !is_xml) {
      return Error(ErrorCode::kCardinalityViolation)
          .Message("more than one value returned by column XPath expression");
    }
    std::string value;
    for (const XmlDocument::Item& item : items) value += is_xml ? item.xml : item.text;
    items.empty() ? column->SetNull(row) : column->SetString(row, value);
    return Status::Ok();
  }

  std::unique_ptr<XmlDocument> document_;
  std::vector<XmlDocument::Node> nodes_;
  std::vector<std::string> paths_;
  size_t next_ = 0;
};

Result<std::unique_ptr<TableFunctionState>> StartXmlTable(EvalContext& context, Arguments arguments,
                                                          size_t row, std::span<const SqlType>) {
  auto rows = std::make_unique<XmlTableRows>();
  HELIOS_TRY(rows->Start(context, arguments, row));
  return rows;
}

struct XmlAggregate {
  using State = ArenaBuffer;
  static Status Update(AggregateCall& call, Arguments arguments, size_t row_count,
                       uint8_t* const* states) {
    for (size_t row = 0; row < row_count; ++row) {
      State& state = StateOf<State>(states[row]);
      state.Reserve(call.arena, 1);
      state.Append(call.arena, XmlParts::Of(arguments[0]->View(row)).body);
    }
    return Status::Ok();
  }
  static std::optional<std::string_view> Finish(AggregateCall&, const State& state) {
    return state.data == nullptr ? std::nullopt : std::optional(state.view());
  }
};

constexpr KernelEntry kKernels[] = {
    {"xml_content", EachRow<XmlContent>},
    {"xml_attribute", EachRow<XmlAttribute>},
    {"xml_element", EachRow<XmlElement>},
    {"xml_tree", Map<XmlTree>},
    {"xml_append", EachRow<XmlConcat>},
    {"xml_root", EachRow<XmlRoot>},
    {"xml_parse", Map<XmlParse>},
    {"xml_instruction", Map<XmlInstruction>},
    {"xml_serialize", Map<XmlSerialize>},
    {"xml_is_document", Map<IsWellFormed<true>>},
    {"xml_not_null", RequireValue},
    {"xmlcomment", Map<XmlComment>},
    {"xmltext", Map<XmlText>},
    {"xml_is_well_formed", Map<IsWellFormed<false>>},
    {"xml_is_well_formed_content", Map<IsWellFormed<false>>},
    {"xml_is_well_formed_document", Map<IsWellFormed<true>>},
    {"xpath", FindByXpath},
    {"sql_2932", FindByXpath},
    {"xpath_exists", FindByXpath},
    {"sql_3050", FindByXpath},
    {"xmlexists", FindByXpath},
};

}  // namespace

std::span<const KernelEntry> XmlKernels() { return kKernels; }

std::span<const AggregateEntry> XmlAggregates() {
  static const AggregateEntry kEntries[] = {{"xmlagg",
                                             "*",
                                             {.order_matters = true,
                                              .state_bytes = sizeof(XmlAggregate::State),
                                              .init = InitState<XmlAggregate::State>,
                                              .update = XmlAggregate::Update,
                                              .finalize = FinalizeEach<XmlAggregate>}}};
  return kEntries;
}

const TableFunction* XmlTableFunction() {
  static const TableFunction kFunction{.oid = kInvalidOid,
                                       .name = "xmltable",
                                       .strict = false,
                                       .result = type_oid::kRecord,
                                       .start = StartXmlTable};
  return &kFunction;
}

}  // namespace helios::expr
