#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace helios::s3 {

// The texts of all elements with this name in an answer of S3, without their escapes.
std::vector<std::string> XmlTexts(std::string_view xml, std::string_view element);

// The beginning of the first of them. Empty: there is none.
std::string FirstXmlText(std::string_view xml, std::string_view element);

}  // namespace helios::s3
