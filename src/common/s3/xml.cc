#include "common/s3/xml.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

namespace helios::s3 {

namespace {

std::string WithoutEscapes(std::string_view text) {
  constexpr std::pair<std::string_view, char> kEscapes[] = {
      {"&amp;", '&'},   {"&lt;", '<'},  {"&gt;", '>'},  {"&quot;", '"'},
      {"&apos;", '\''}, {"&#34;", '"'}, {"&#39;", '\''}};
  std::string plain;
  while (!text.empty()) {
    const auto* const escape = std::ranges::find_if(
        kEscapes, [text](const auto& known) { return text.starts_with(known.first); });
    const bool is_escape = escape != std::end(kEscapes);
    plain.push_back(is_escape ? escape->second : text[0]);
    text.remove_prefix(is_escape ? escape->first.size() : 1);
  }
  return plain;
}

}  // namespace

std::vector<std::string> XmlTexts(std::string_view xml, std::string_view element) {
  const std::string open = fmt::format("<{}>", element);
  std::vector<std::string> texts;
  for (size_t at = xml.find(open); at != xml.npos; at = xml.find(open)) {
    xml.remove_prefix(at + open.size());
    texts.push_back(WithoutEscapes(xml.substr(0, xml.find('<'))));
  }
  return texts;
}

std::string FirstXmlText(std::string_view xml, std::string_view element) {
  constexpr size_t kShownBytesMax = 300;
  const std::vector<std::string> texts = XmlTexts(xml, element);
  return texts.empty() ? "" : texts[0].substr(0, kShownBytesMax);
}

}  // namespace helios::s3
