// The option letters of regexp_match() and its kin.

#include "common/expr/kernel/regex.h"
#include "common/types/text.h"

namespace helios::expr {

Result<RegexFlags> ParseRegexFlags(std::string_view options) {
  RegexFlags flags;
  for (size_t i = 0; i < options.size(); ++i) {
    switch (options[i]) {
      case 'g':
        flags.global = true;
        break;
      case 'i':
        flags.ignore_case = true;
        break;
      case 'c':
        flags.ignore_case = false;
        break;
      case 'x':
        flags.expanded = true;
        break;
      case 't':
        flags.expanded = false;
        break;
      case 'q':
        flags.literal = true;
        break;
      case 'm':
      case 'n':
        flags.dot_excludes_newline = flags.anchors_match_lines = true;
        break;
      case 's':
        flags.dot_excludes_newline = flags.anchors_match_lines = false;
        break;
      case 'p':
        flags.dot_excludes_newline = true;
        flags.anchors_match_lines = false;
        break;
      case 'w':
        flags.dot_excludes_newline = false;
        flags.anchors_match_lines = true;
        break;
      case 'b':
      case 'e':
        break;
      default:
        return Error(ErrorCode::kInvalidParameterValue)
            .Message("invalid regular expression option: \"{}\"",
                     options.substr(i, Utf8CharBytes(static_cast<unsigned char>(options[i]))));
    }
  }
  return flags;
}

}  // namespace helios::expr
