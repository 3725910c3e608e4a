#include "common/types/xml_document.h"

#include <libxml/parser.h>
#include <libxml/xmlreader.h>
#include <libxml/xpath.h>
#include <libxml/xpathInternals.h>

#include <span>

#include "common/base/sqlstate.h"
#include "common/base/utf8.h"
#include "common/types/io.h"
#include "common/types/text.h"

namespace helios {

namespace {

template <auto kFree>
struct FreeWith {
  void operator()(auto* pointer) const { kFree(pointer); }
};
template <typename T, auto kFree>
using Owned = std::unique_ptr<T, FreeWith<kFree>>;

void FreeChars(xmlChar* text) { xmlFree(text); }

std::string TakeText(xmlChar* text) {
  const Owned<xmlChar, FreeChars> owned(text);
  return text == nullptr ? "" : reinterpret_cast<const char*>(text);
}

const xmlChar* Chars(const std::string& text) {
  return reinterpret_cast<const xmlChar*>(text.c_str());
}

void IgnoreMessage(void*, const char*, ...) {}  // NOLINT(cert-dcl50-cpp): libxml2's signature.

void PrepareLibrary() {
  [[maybe_unused]] static const bool kIsPrepared = [] {
    xmlInitParser();
    xmlSetExternalEntityLoader(
        [](const char*, const char*, xmlParserCtxtPtr) -> xmlParserInputPtr { return nullptr; });
    return true;
  }();
  xmlSetGenericErrorFunc(nullptr, IgnoreMessage);  // For this thread. It would write to stderr.
  xmlResetLastError();
}

std::string LastMessage() {
  const xmlError* error = xmlGetLastError();
  const std::string_view message =
      error == nullptr || error->message == nullptr ? "" : error->message;
  return std::string(TrimSpaces(message.substr(0, FindInvalidUtf8(message))));
}

Status InvalidDocument() {
  return Error(ErrorCode::kInvalidXmlDocument)
      .Message("invalid XML document")
      .Detail("{}", LastMessage());
}

// Entities are replaced while the parser's limit on their growth holds.
constexpr int kParseOptions = XML_PARSE_NONET | XML_PARSE_NOENT | XML_PARSE_IGNORE_ENC;

// Keeps no tree of the text.
bool IsWellFormed(std::string_view text) {
  PrepareLibrary();
  const Owned<xmlTextReader, xmlFreeTextReader> reader(xmlReaderForMemory(
      text.data(), static_cast<int>(text.size()), nullptr, "UTF-8", kParseOptions));
  int step = reader == nullptr || text.empty() ? -1 : 1;
  while (step == 1) step = xmlTextReaderRead(reader.get());
  return step == 0;
}

std::string_view PseudoAttribute(std::string_view declaration, std::string_view name) {
  const size_t open = declaration.find_first_of("'\"", declaration.find(name));
  if (open == std::string_view::npos) return "";
  return declaration.substr(open + 1, declaration.find(declaration[open], open + 1) - open - 1);
}

std::string XmlOfNode(xmlNode* node, const std::string& text) {
  if (node->type == XML_ATTRIBUTE_NODE || node->type == XML_TEXT_NODE ||
      node->type == XML_NAMESPACE_DECL)
    return EscapeXml(text);
  // A copy declares the namespaces that the element has from above.
  const Owned<xmlNode, xmlFreeNode> copy(node->type == XML_ELEMENT_NODE ? xmlCopyNode(node, 1)
                                                                        : nullptr);
  const Owned<xmlBuffer, xmlBufferFree> buffer(xmlBufferCreate());
  xmlNodeDump(buffer.get(), nullptr, copy != nullptr ? copy.get() : node, 0, 0);
  return XmlParts::Of(reinterpret_cast<const char*>(xmlBufferContent(buffer.get()))).Join();
}

std::span<xmlNode*> NodesOf(const xmlXPathObject& result) {
  if (result.type != XPATH_NODESET || result.nodesetval == nullptr) return {};
  return {result.nodesetval->nodeTab, static_cast<size_t>(result.nodesetval->nodeNr)};
}

}  // namespace

XmlParts XmlParts::Of(std::string_view text) {
  const bool is_declared =
      text.size() > 5 && text.starts_with("<?xml") && static_cast<uint8_t>(text[5]) <= ' ';
  const size_t end = is_declared ? text.find("?>") : std::string_view::npos;
  if (end == std::string_view::npos) return {.body = text};
  return {PseudoAttribute(text.substr(0, end), "version"),
          PseudoAttribute(text.substr(0, end), "standalone"), text.substr(end + 2)};
}

std::string XmlParts::Join() const {
  if (standalone.empty() && (version.empty() || version == "1.0")) {
    return std::string(body.substr(!version.empty() && body.starts_with('\n') ? 1 : 0));
  }
  return fmt::format("<?xml version=\"{}\"{}?>{}", version.empty() ? "1.0" : version,
                     standalone.empty() ? "" : fmt::format(" standalone=\"{}\"", standalone), body);
}

std::string EscapeXml(std::string_view text, bool is_attribute) {
  std::string escaped;
  for (const char c : text) {
    if (c == '&') {
      escaped += "&amp;";
    } else if (c == '<' || c == '>') {
      escaped += c == '<' ? "&lt;" : "&gt;";
    } else if (is_attribute && c == '"') {
      escaped += "&quot;";
    } else if (is_attribute && (c == '\n' || c == '\r' || c == '\t')) {
      escaped += fmt::format("&#{};", static_cast<int>(c));
    } else if (c == '\r') {
      escaped += "&#x0d;";
    } else {
      escaped += c;
    }
  }
  return escaped;
}

Status CheckXml(std::string_view text, bool is_document) {
  if (IsWellFormed(text)) return Status::Ok();
  if (is_document) return InvalidDocument();
  if (IsWellFormed(fmt::format("<content>{}</content>", XmlParts::Of(text).body)))
    return Status::Ok();
  Status status = InvalidDocument();
  HELIOS_TRY(status.mutable_info().code, ErrorCodeOf("2200N"));
  status.mutable_info().message = "invalid XML content";
  return status;
}

struct XmlDocument::State {
  using Found = Owned<xmlXPathObject, xmlXPathFreeObject>;

  Result<Found> Run(std::string_view path, Node from) const {
    // The library cannot be interrupted, so one path gets some seconds at most.
    constexpr uint64_t kOperationsMax = 200'000'000;
    PrepareLibrary();
    xpath->opLimit = kOperationsMax;
    xpath->opCount = 0;
    xpath->node = static_cast<xmlNode*>(from != nullptr ? from : document.get());
    Found found(xmlXPathEval(Chars(std::string(path)), xpath.get()));
    if (found != nullptr) return found;
    HELIOS_TRY(const ErrorCode code, ErrorCodeOf("10608"));
    return Error(code).Message("invalid XPath expression").Detail("{}", LastMessage());
  }

  Owned<xmlDoc, xmlFreeDoc> document;
  Owned<xmlXPathContext, xmlXPathFreeContext> xpath;
};

XmlDocument::XmlDocument() : state_(std::make_unique<State>()) {}
XmlDocument::~XmlDocument() = default;

Result<std::unique_ptr<XmlDocument>> XmlDocument::Parse(
    std::string_view text, const std::vector<std::string>& namespaces) {
  PrepareLibrary();
  std::unique_ptr<XmlDocument> parsed(new XmlDocument());
  State& state = *parsed->state_;
  state.document.reset(
      xmlReadMemory(text.data(), static_cast<int>(text.size()), nullptr, "UTF-8", kParseOptions));
  if (state.document == nullptr) return InvalidDocument();
  state.xpath.reset(xmlXPathNewContext(state.document.get()));
  for (size_t i = 0; i + 1 < namespaces.size(); i += 2) {
    xmlXPathRegisterNs(state.xpath.get(), Chars(namespaces[i]), Chars(namespaces[i + 1]));
  }
  return parsed;
}

Result<std::vector<XmlDocument::Item>> XmlDocument::Evaluate(std::string_view path, Node from) {
  HELIOS_TRY(const State::Found found, state_->Run(path, from));
  std::vector<Item> items;
  for (xmlNode* node : NodesOf(*found)) {
    const std::string text = TakeText(xmlXPathCastNodeToString(node));
    items.push_back({XmlOfNode(node, text), text});
  }
  if (found->type == XPATH_NODESET) return items;
  Item& item = items.emplace_back();
  item.text = TakeText(xmlXPathCastToString(found.get()));
  if (found->type == XPATH_NUMBER) {
    FormatFloat64(found->floatval, 1, &item.xml);
  } else {
    item.xml = EscapeXml(item.text);
  }
  return items;
}

Result<std::vector<XmlDocument::Node>> XmlDocument::Select(std::string_view path) {
  HELIOS_TRY(const State::Found found, state_->Run(path, nullptr));
  std::vector<Node> nodes;
  for (xmlNode* node : NodesOf(*found)) {
    // Such a node is freed with the result.
    if (node->type == XML_NAMESPACE_DECL) {
      return Error(ErrorCode::kFeatureNotSupported)
          .Message("namespace nodes as rows are not supported");
    }
    nodes.push_back(node);
  }
  return nodes;
}

}  // namespace helios
