# Writes the files below FROM into the source TO, which defines WebFiles() of internal/web_files.h.
file(GLOB_RECURSE names RELATIVE "${FROM}" "${FROM}/*")
set(entries "")
foreach(name ${names})
  file(READ "${FROM}/${name}" bytes HEX)
  string(LENGTH "${bytes}" digit_count)
  math(EXPR byte_count "${digit_count} / 2")
  string(REGEX REPLACE "(..)" "\\\\x\\1" bytes "${bytes}")
  string(APPEND entries "      {\"${name}\", {\"${bytes}\", ${byte_count}}},\n")
endforeach()
file(WRITE "${TO}" "#include \"tools/console/internal/web_files.h\"

namespace helios::protocol::console {

std::span<const WebFile> WebFiles() {
  static constexpr WebFile kFiles[] = {
${entries}  };
  return kFiles;
}

}  // namespace helios::protocol::console
")
