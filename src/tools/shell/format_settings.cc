#include "tools/shell/internal/format_settings.h"

#include <fmt/format.h>

#include <algorithm>
#include <charconv>

namespace helios::shell {
namespace {

using Value = std::optional<std::string>;

struct FormatOption {
  std::string_view name;
  std::string_view short_name;
  // Returns what is wrong.
  std::string (*set)(Session&, const Value&);
  std::string (*sentence)(const Session&);
  std::string (*value)(const Session&);  // As the list of all shows it.
};

std::string_view OnOff(bool on) { return on ? "on" : "off"; }

std::string Quoted(std::string_view text) {
  std::string quoted = "'";
  for (const char c : text) {
    if (c == '\n') {
      quoted += "\\n";
    } else {
      if (c == '\'') quoted += '\'';
      quoted += c;
    }
  }
  return quoted + "'";
}

std::string SetSwitch(bool* target, const Value& value, std::string_view name) {
  const std::optional<bool> wanted = value ? ReadSwitch(*value) : std::optional(!*target);
  if (!wanted) {
    return fmt::format("unrecognized value \"{}\" for \"{}\": Boolean expected", *value, name);
  }
  *target = *wanted;
  return "";
}

template <typename T>
std::string SetNumber(T* target, const Value& value, std::string_view name) {
  if (!value) return "";
  T number = 0;
  const char* end = value->data() + value->size();
  const auto read = std::from_chars(value->data(), end, number);
  if (read.ec != std::errc() || read.ptr != end || number < 0) {
    return fmt::format("\\pset: {} must be a number", name);
  }
  *target = number;
  return "";
}

constexpr std::string_view kFormats[] = {"aligned", "csv", "unaligned"};
constexpr std::string_view kLineStyles[] = {"ascii", "unicode"};

// The place of the only name that begins with `word`; nothing: there is none.
template <size_t N>
std::optional<size_t> FindByPrefix(const std::string_view (&names)[N], std::string_view word) {
  const auto* found =
      std::ranges::find_if(names, [&](std::string_view name) { return name.starts_with(word); });
  if (word.empty() || found == std::end(names)) return std::nullopt;
  return static_cast<size_t>(found - names);
}

std::string SetFormat(Session& session, const Value& value) {
  if (!value) return "";
  const std::optional<size_t> found = FindByPrefix(kFormats, *value);
  if (!found) {
    return fmt::format("\\pset: allowed formats are {}", fmt::join(kFormats, ", "));
  }
  session.format.format = static_cast<OutputFormat>(*found == 0   ? OutputFormat::kAligned
                                                    : *found == 1 ? OutputFormat::kCsv
                                                                  : OutputFormat::kUnaligned);
  return "";
}

std::string_view FormatName(const Session& session) {
  switch (session.format.format) {
    case OutputFormat::kAligned:
      return kFormats[0];
    case OutputFormat::kCsv:
      return kFormats[1];
    case OutputFormat::kUnaligned:
      break;
  }
  return kFormats[2];
}

std::string SetLineStyle(Session& session, const Value& value) {
  if (!value) return "";
  const std::optional<size_t> found = FindByPrefix(kLineStyles, *value);
  if (!found) {
    return fmt::format("\\pset: allowed line styles are {}", fmt::join(kLineStyles, ", "));
  }
  session.format.unicode_lines = *found == 1;
  return "";
}

std::string SetBorder(Session& session, const Value& value) {
  // Wider frames than 2 look the same.
  return SetNumber(&session.format.border, value, "border");
}

std::string SetExpanded(Session& session, const Value& value) {
  Expanded& expanded = session.format.expanded;
  if (value == "auto") {
    expanded = Expanded::kAuto;
    return "";
  }
  const std::optional<bool> wanted =
      value ? ReadSwitch(*value) : std::optional(expanded == Expanded::kOff);
  if (!wanted) {
    return fmt::format(
        "unrecognized value \"{}\" for \"expanded\"\nAvailable values are: on, off, auto.", *value);
  }
  expanded = *wanted ? Expanded::kOn : Expanded::kOff;
  return "";
}

std::string SetPager(Session& session, const Value& value) {
  using Use = PagerOptions::Use;
  if (value == "always") {
    session.pager.use = Use::kAlways;
    return "";
  }
  const std::optional<bool> wanted =
      value ? ReadSwitch(*value) : std::optional(session.pager.use != Use::kWhenNeeded);
  if (!wanted) {
    return fmt::format(
        "unrecognized value \"{}\" for \"pager\"\nAvailable values are: on, off, always.", *value);
  }
  session.pager.use = *wanted ? Use::kWhenNeeded : Use::kNever;
  return "";
}

std::string PagerSentence(const Session& session) {
  switch (session.pager.use) {
    case PagerOptions::Use::kNever:
      return "Pager usage is off.";
    case PagerOptions::Use::kWhenNeeded:
      return "Pager is used for long output.";
    case PagerOptions::Use::kAlways:
      break;
  }
  return "Pager is always used.";
}

std::string SetCsvSeparator(Session& session, const Value& value) {
  if (!value) return "";
  if (value->size() != 1) return "\\pset: csv_fieldsep must be a single one-byte character";
  if (value->find_first_of("\"\r\n") != std::string::npos) {
    return "\\pset: csv_fieldsep cannot be a double quote, a newline, or a carriage return";
  }
  session.format.csv_separator = (*value)[0];
  return "";
}

std::string SeparatorSentence(std::string_view what, const std::string& separator) {
  if (separator == std::string(1, '\0')) return fmt::format("{} separator is zero byte.", what);
  if (separator == "\n") return fmt::format("{} separator is <newline>.", what);
  return fmt::format("{} separator is \"{}\".", what, separator);
}

bool IsZero(const std::string& separator) { return separator == std::string(1, '\0'); }

constexpr FormatOption kOptions[] = {
    {"border", "", SetBorder,
     [](const Session& s) { return fmt::format("Border style is {}.", s.format.border); },
     [](const Session& s) { return std::to_string(s.format.border); }},
    {"columns", "",
     [](Session& s, const Value& v) { return SetNumber(&s.format.columns, v, "columns"); },
     [](const Session& s) {
       return s.format.columns == 0 ? std::string("Target width is unset.")
                                    : fmt::format("Target width is {}.", s.format.columns);
     },
     [](const Session& s) { return std::to_string(s.format.columns); }},
    {"csv_fieldsep", "", SetCsvSeparator,
     [](const Session& s) {
       return fmt::format("Field separator for CSV is \"{}\".", s.format.csv_separator);
     },
     [](const Session& s) { return Quoted(std::string(1, s.format.csv_separator)); }},
    {"expanded", "x", SetExpanded,
     [](const Session& s) {
       return s.format.expanded == Expanded::kAuto
                  ? std::string("Expanded display is used automatically.")
                  : fmt::format("Expanded display is {}.",
                                OnOff(s.format.expanded == Expanded::kOn));
     },
     [](const Session& s) {
       return std::string(s.format.expanded == Expanded::kAuto
                              ? "auto"
                              : OnOff(s.format.expanded == Expanded::kOn));
     }},
    {"fieldsep", "",
     [](Session& s, const Value& v) {
       if (v) s.format.field_separator = *v;
       return std::string();
     },
     [](const Session& s) { return SeparatorSentence("Field", s.format.field_separator); },
     [](const Session& s) {
       return Quoted(IsZero(s.format.field_separator) ? "" : s.format.field_separator);
     }},
    {"fieldsep_zero", "",
     [](Session& s, const Value&) {
       s.format.field_separator = std::string(1, '\0');
       return std::string();
     },
     [](const Session& s) { return SeparatorSentence("Field", s.format.field_separator); },
     [](const Session& s) { return std::string(OnOff(IsZero(s.format.field_separator))); }},
    {"footer", "",
     [](Session& s, const Value& v) { return SetSwitch(&s.format.footer, v, "footer"); },
     [](const Session& s) { return fmt::format("Default footer is {}.", OnOff(s.format.footer)); },
     [](const Session& s) { return std::string(OnOff(s.format.footer)); }},
    {"format", "", SetFormat,
     [](const Session& s) { return fmt::format("Output format is {}.", FormatName(s)); },
     [](const Session& s) { return std::string(FormatName(s)); }},
    {"linestyle", "", SetLineStyle,
     [](const Session& s) {
       return fmt::format("Line style is {}.", kLineStyles[s.format.unicode_lines ? 1 : 0]);
     },
     [](const Session& s) { return std::string(kLineStyles[s.format.unicode_lines ? 1 : 0]); }},
    {"null", "",
     [](Session& s, const Value& v) {
       if (v) s.format.null_text = *v;
       return std::string();
     },
     [](const Session& s) { return fmt::format("Null display is \"{}\".", s.format.null_text); },
     [](const Session& s) { return Quoted(s.format.null_text); }},
    {"pager", "", SetPager, PagerSentence,
     [](const Session& s) { return std::to_string(static_cast<int>(s.pager.use)); }},
    {"pager_min_lines", "",
     [](Session& s, const Value& v) { return SetNumber(&s.pager.lines_min, v, "pager_min_lines"); },
     [](const Session& s) {
       return fmt::format("Pager won't be used for less than {} line{}.", s.pager.lines_min,
                          s.pager.lines_min == 1 ? "" : "s");
     },
     [](const Session& s) { return std::to_string(s.pager.lines_min); }},
    {"recordsep", "",
     [](Session& s, const Value& v) {
       if (v) s.format.record_separator = *v;
       return std::string();
     },
     [](const Session& s) { return SeparatorSentence("Record", s.format.record_separator); },
     [](const Session& s) {
       return Quoted(IsZero(s.format.record_separator) ? "" : s.format.record_separator);
     }},
    {"recordsep_zero", "",
     [](Session& s, const Value&) {
       s.format.record_separator = std::string(1, '\0');
       return std::string();
     },
     [](const Session& s) { return SeparatorSentence("Record", s.format.record_separator); },
     [](const Session& s) { return std::string(OnOff(IsZero(s.format.record_separator))); }},
    {"title", "C",
     [](Session& s, const Value& v) {
       s.format.title = v.value_or("");
       return std::string();
     },
     [](const Session& s) {
       return s.format.title.empty() ? std::string("Title is unset.")
                                     : fmt::format("Title is \"{}\".", s.format.title);
     },
     [](const Session& s) {
       return s.format.title.empty() ? std::string() : Quoted(s.format.title);
     }},
    {"tuples_only", "t",
     [](Session& s, const Value& v) { return SetSwitch(&s.format.tuples_only, v, "tuples_only"); },
     [](const Session& s) {
       return fmt::format("Tuples only is {}.", OnOff(s.format.tuples_only));
     },
     [](const Session& s) { return std::string(OnOff(s.format.tuples_only)); }},
};

const FormatOption* FindOption(std::string_view name) {
  const auto* found = std::ranges::find_if(kOptions, [&](const FormatOption& option) {
    return option.name == name || (option.short_name == name && !name.empty());
  });
  return found != std::end(kOptions) ? found : nullptr;
}

}  // namespace

std::string SetFormatOption(Session& session, std::string_view name, const Value& value) {
  const FormatOption* option = FindOption(name);
  if (option == nullptr) return fmt::format("\\pset: unknown option: {}", name);
  return option->set(session, value);
}

std::string DescribeFormatOption(const Session& session, std::string_view name) {
  return FindOption(name)->sentence(session);
}

std::string ListFormatOptions(const Session& session) {
  std::string list;
  for (const FormatOption& option : kOptions) {
    list += fmt::format("{:<24} {}\n", option.name, option.value(session));
  }
  return list;
}

}  // namespace helios::shell
