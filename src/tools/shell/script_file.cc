#include "tools/shell/internal/script_file.h"

#include <cstdint>
#include <cstdlib>

namespace helios::shell {
namespace {

constexpr uint32_t kReplacement = 0xfffd;

void PutUtf8(uint32_t letter, std::FILE* to) {
  const auto put = [to](uint32_t byte) { std::fputc(static_cast<int>(byte), to); };
  if (letter < 0x80) {
    put(letter);
    return;
  }
  if (letter < 0x800) {
    put(0xc0 | letter >> 6);
  } else if (letter < 0x10000) {
    put(0xe0 | letter >> 12);
  } else {
    put(0xf0 | letter >> 18);
    put(0x80 | (letter >> 12 & 0x3f));
  }
  if (letter >= 0x800) put(0x80 | (letter >> 6 & 0x3f));
  put(0x80 | (letter & 0x3f));
}

// Sixteen bits, or -1 at the end.
int32_t NextUnit(std::FILE* file, bool is_little_endian) {
  const int first = std::fgetc(file);
  const int second = std::fgetc(file);
  if (first == EOF || second == EOF) return -1;
  return is_little_endian ? second << 8 | first : first << 8 | second;
}

}  // namespace

std::FILE* OpenAsUtf8(std::FILE* file) {
  const int first = std::fgetc(file);
  // Neither byte is ever part of UTF-8.
  if (first != 0xff && first != 0xfe) {
    if (first != EOF) std::ungetc(first, file);
    return file;
  }
  std::fgetc(file);
  std::FILE* converted = std::tmpfile();
  if (converted == nullptr) return nullptr;
  const bool is_little_endian = first == 0xff;
  int32_t unit = NextUnit(file, is_little_endian);
  while (unit >= 0) {
    const int32_t next = NextUnit(file, is_little_endian);
    const bool is_high = unit >= 0xd800 && unit < 0xdc00;
    if (is_high && next >= 0xdc00 && next < 0xe000) {
      PutUtf8(0x10000u + (static_cast<uint32_t>(unit - 0xd800) << 10) +
                  static_cast<uint32_t>(next - 0xdc00),
              converted);
      unit = NextUnit(file, is_little_endian);
      continue;
    }
    const bool is_half = unit >= 0xd800 && unit < 0xe000;
    PutUtf8(is_half ? kReplacement : static_cast<uint32_t>(unit), converted);
    unit = next;
  }
  std::rewind(converted);
  return converted;
}

bool ReadScriptLine(std::FILE* file, std::string& line) {
  char* text = nullptr;
  size_t capacity = 0;
  const ssize_t length = getline(&text, &capacity, file);
  if (length >= 0) line.assign(text, static_cast<size_t>(length));
  free(text);
  if (length < 0) return false;
  if (!line.empty() && line.back() == '\n') line.pop_back();
  return true;
}

}  // namespace helios::shell
