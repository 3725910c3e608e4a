#include "storage_api/posting_list.h"

#include <algorithm>
#include <bit>
#include <cstring>

#include "common/base/check.h"
#include "common/base/codec.h"

namespace helios::hidb {
namespace {

// No column has this number, so the lists lie behind everything else that is outside of rows.
constexpr std::string_view kPostingMark = "\xff\xff";
// A row key begins with bytes of the one before. How many, and how many follow, is said by the
// halves of one byte; a half with all bits set is followed by what is above it.
constexpr size_t kHalfMax = 15;
// Short keys are copied by so many bytes at once, whatever their length.
constexpr size_t kCopiedBytes = 16;
// What a reader's key has room for at least: a short beginning, and a copy behind it.
constexpr size_t kKeyRoom = 2 * kCopiedBytes;
static_assert(kHalfMax <= kCopiedBytes);

// How many bytes both begin with.
size_t SharedBytes(std::string_view left, std::string_view right) {
  constexpr size_t kStep = sizeof(uint64_t);
  const size_t end = std::min(left.size(), right.size());
  size_t shared = 0;
  for (; shared + kStep <= end; shared += kStep) {
    const uint64_t differing = LoadBigEndian<uint64_t>(left.data() + shared) ^
                               LoadBigEndian<uint64_t>(right.data() + shared);
    if (differing != 0) return shared + static_cast<size_t>(std::countl_zero(differing)) / 8;
  }
  while (shared < end && left[shared] == right[shared]) ++shared;
  return shared;
}

// The first bytes of a row key as a number, so that most comparisons are those of numbers. Shorter
// keys end in zeros: if two numbers are equal, the keys need not be. Requires: 8 bytes are
// readable.
uint64_t Head(const char* key, size_t key_bytes) {
  const auto head = LoadBigEndian<uint64_t>(key);
  return key_bytes >= sizeof(head) ? head : head & ~(~uint64_t{0} >> (8 * key_bytes));
}

}  // namespace

std::string PostingPrefix(std::string_view word) {
  std::string prefix(kPostingMark);
  prefix.append(word);
  return prefix;
}

void PostingWriter::Add(std::string_view row_key) {
  const size_t shared = SharedBytes(last_, row_key);
  const size_t rest = row_key.size() - shared;
  if (rest == 0) return;
  HELIOS_DCHECK(empty() || last_ < row_key);
  bytes_.push_back(static_cast<char>(std::min(shared, kHalfMax) << 4 | std::min(rest, kHalfMax)));
  if (shared >= kHalfMax) AppendVarint(&bytes_, shared - kHalfMax);
  if (rest >= kHalfMax) AppendVarint(&bytes_, rest - kHalfMax);
  bytes_.append(row_key, shared);
  last_.assign(row_key);
  ++count_;
}

void PostingWriter::MakeEntry(std::string_view word, std::string* key, std::string* value) const {
  HELIOS_CHECK(!empty());
  key->assign(kPostingMark).append(word).append(last_);
  value->clear();
  AppendVarint(value, word.size());
  AppendVarint(value, count_);
  value->append(bytes_);
}

void PostingWriter::Clear() {
  last_.clear();
  bytes_.clear();
  count_ = 0;
}

bool PostingReader::Open(std::string_view value) {
  ByteReader reader(value);
  const Result<uint64_t> word_bytes = reader.Varint();
  const Result<uint64_t> row_count = reader.Varint();
  is_malformed_ = !word_bytes.ok() || !row_count.ok();
  rest_ = {};
  key_bytes_ = 0;
  if (is_malformed_) return false;
  word_bytes_ = *word_bytes;
  row_count_ = *row_count;
  rest_ = reader.rest();
  if (key_.size() < kKeyRoom) key_.resize(kKeyRoom);
  return true;
}

bool PostingReader::ReadLength(size_t* length) {
  if (*length < kHalfMax) return true;
  ByteReader reader(rest_);
  const Result<uint64_t> more = reader.Varint();
  if (!more.ok() || *more > UINT32_MAX) return false;
  *length += *more;
  rest_ = reader.rest();
  return true;
}

// Reads a row whose lengths fit one byte, as nearly all do. False: ReadAny has to look at it.
inline bool PostingReader::ReadShort() {
  if (rest_.size() < 1 + kCopiedBytes) return false;
  const auto lengths = static_cast<uint8_t>(rest_.front());
  const size_t shared = lengths >> 4;
  const size_t rest = lengths & kHalfMax;
  if (shared == kHalfMax || rest == kHalfMax || shared > key_bytes_) return false;
  // Bytes behind the key may be anything.
  std::memcpy(key_.data() + shared, rest_.data() + 1, kCopiedBytes);
  key_bytes_ = shared + rest;
  rest_.remove_prefix(1 + rest);
  return true;
}

bool PostingReader::ReadAny() {
  if (rest_.empty()) return false;
  const auto lengths = static_cast<uint8_t>(rest_.front());
  rest_.remove_prefix(1);
  size_t shared = lengths >> 4;
  size_t rest = lengths & kHalfMax;
  if (!ReadLength(&shared) || !ReadLength(&rest) || shared > key_bytes_ || rest > rest_.size()) {
    is_malformed_ = true;
    rest_ = {};
    return false;
  }
  key_bytes_ = shared + rest;
  if (key_.size() < key_bytes_) key_.resize(key_bytes_);
  std::memcpy(key_.data() + shared, rest_.data(), rest);
  rest_.remove_prefix(rest);
  return true;
}

bool PostingReader::Next() { return ReadShort() || ReadAny(); }

bool PostingReader::SkipTo(std::string_view row_key) {
  char first[sizeof(uint64_t)] = {};
  row_key.copy(first, sizeof(first));
  const uint64_t wanted = Head(first, sizeof(first));
  do {
    const uint64_t head = Head(key_.data(), key_bytes_);
    if (head > wanted || (head == wanted && this->row_key() >= row_key)) return true;
  } while (Next());
  return false;
}

std::string_view WordOfPostings(std::string_view key, std::string_view value) {
  PostingReader reader;
  if (!reader.Open(value) || key.size() < kPostingMark.size() + reader.word_bytes()) return {};
  return key.substr(kPostingMark.size(), reader.word_bytes());
}

bool JoinPostings(std::string_view word, std::string_view value, std::string* joined_key,
                  std::string* joined) {
  if (joined->size() + value.size() > kPostingBytesMax) return false;
  PostingWriter writer;
  for (const std::string_view list : {std::string_view(*joined), value}) {
    PostingReader reader;
    if (!reader.Open(list)) return false;
    while (reader.Next()) writer.Add(reader.row_key());
    if (reader.is_malformed()) return false;
  }
  if (writer.empty()) return false;
  writer.MakeEntry(word, joined_key, joined);
  return true;
}

}  // namespace helios::hidb
