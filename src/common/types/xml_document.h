// XML by libxml2.
#pragma once

#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "common/base/status.h"

namespace helios {

// A text with its `<?xml ...?>` taken apart. What that does not say is empty.
struct XmlParts {
  std::string_view version;
  std::string_view standalone;
  std::string_view body;

  static XmlParts Of(std::string_view text);
  // Without a declaration where it would say nothing.
  std::string Join() const;
};

std::string EscapeXml(std::string_view text, bool is_attribute = false);

// 2200M for a document, 2200N for content.
Status CheckXml(std::string_view text, bool is_document);

// A parsed document. It never reads a file or the network: external entities stay empty.
//
// Thread safety: none.
class XmlDocument {
 public:
  struct Item {
    std::string xml;
    std::string text;  // Its string value.
  };
  // What a document may take in memory, for each byte of its text.
  static constexpr size_t kTreeBytesPerByte = 32;
  using Node = void*;  // Null: the root.

  // `namespaces`: names and URIs in turn. 2200M.
  static Result<std::unique_ptr<XmlDocument>> Parse(std::string_view text,
                                                    const std::vector<std::string>& namespaces);
  ~XmlDocument();

  // What an XPath gives: its nodes, or one scalar.
  Result<std::vector<Item>> Evaluate(std::string_view path, Node from = nullptr);
  Result<std::vector<Node>> Select(std::string_view path);

 private:
  struct State;
  XmlDocument();
  std::unique_ptr<State> state_;
};

}  // namespace helios
