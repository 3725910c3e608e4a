#include "storage/node/search/search_segment.h"

#include "storage/node/vectors/index_files.h"

namespace helios::storage::search {
namespace {

constexpr char kKeysSuffix[] = ".keys";
constexpr char kContentSuffix[] = ".content";

Timestamp TimestampIn(std::string_view value) {
  return value.size() == sizeof(Timestamp) ? LoadLittleEndian<Timestamp>(value.data()) : 0;
}

}  // namespace

Result<std::shared_ptr<SearchSegment>> SearchSegment::Open(
    const std::string& path, const FileAccess& access, const hidb::VectorIndexOptions& options) {
  auto segment = std::make_shared<SearchSegment>();
  HELIOS_TRY(segment->key_file_, BlockFile::Open(path + kKeysSuffix, access));
  HELIOS_TRY(segment->content_file_, BlockFile::Open(path + kContentSuffix, access));
  HELIOS_TRY(std::string footer, segment->key_file_->ReadFooter());
  ByteReader reader(footer);
  HELIOS_TRY(segment->build_bytes_, reader.Varint());
  HELIOS_TRY(segment->keys_.Open(*segment->key_file_, reader));
  HELIOS_TRY(footer, segment->content_file_->ReadFooter());
  reader = ByteReader(footer);
  segment->content_ = KindOf(options).make(options, *segment->content_file_, segment->size());
  HELIOS_TRY(segment->content_->Open(reader));
  return segment;
}

// The next start removes what an error leaves.
void SearchSegment::RemoveFiles(const std::string& path) {
  for (const char* const suffix : {kKeysSuffix, kContentSuffix})
    static_cast<void>(sys::RemoveFile(path + suffix).ok());
}

Result<EntryVersion> SearchSegment::At(uint32_t ordinal) const {
  HELIOS_TRY(const SortedTable::Entry entry, keys_.At(ordinal));
  return EntryVersion{std::string(entry.key), TimestampIn(entry.value)};
}

Status SearchSegment::FindVersions(std::string_view key,
                                   const std::function<void(uint32_t, Timestamp)>& visit) const {
  return keys_.Find(
      key, [&](uint32_t ordinal, std::string_view value) { visit(ordinal, TimestampIn(value)); });
}

SearchSegmentWriter::SearchSegmentWriter(std::string path, const FileAccess& access,
                                         const hidb::VectorIndexOptions& options,
                                         BuildLimits limits)
    : path_(std::move(path)),
      access_(access),
      options_(options),
      limits_(std::move(limits)),
      holding_(HoldFiles(access.keys)) {}

SearchSegmentWriter::~SearchSegmentWriter() {
  if (!is_finished_) SearchSegment::RemoveFiles(path_);
}

Status SearchSegmentWriter::Add(const EntryVersion& entry, std::string_view value) {
  HELIOS_TRY(limits_.check());
  if (!keys_.has_value()) {
    HELIOS_TRY(key_file_, BlockWriter::Create(path_ + kKeysSuffix, access_));
    HELIOS_TRY(content_file_, BlockWriter::Create(path_ + kContentSuffix, access_));
    keys_.emplace(*key_file_);
    content_ = KindOf(options_).make_writer(options_, *content_file_);
  }
  std::string version;
  AppendLittleEndian(&version, entry.version);
  HELIOS_TRY(keys_->Add(entry.key, version));
  return content_->Add(value);
}

bool SearchSegmentWriter::is_full() const {
  return size() >= SearchSegment::kSizeMax ||
         (size() > 0 && content_->held_bytes() >= limits_.memory_bytes);
}

Result<std::shared_ptr<SearchSegment>> SearchSegmentWriter::Finish() {
  if (!keys_.has_value()) return std::shared_ptr<SearchSegment>();
  std::string footer;
  AppendVarint(&footer, content_->held_bytes());
  HELIOS_TRY(keys_->Finish(&footer));
  HELIOS_TRY(key_file_->Finish(footer));
  footer.clear();
  HELIOS_TRY(content_->Finish(limits_, &footer));
  HELIOS_TRY(content_file_->Finish(footer));
  auto segment = SearchSegment::Open(path_, access_, options_);
  is_finished_ = segment.ok();
  return segment;
}

}  // namespace helios::storage::search
