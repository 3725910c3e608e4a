// Changes bytes of a search segment, mends the checksums, and searches it.
#include <string>
#include <vector>

#include "common/base/check.h"
#include "common/base/crc32c.h"
#include "storage/node/search/search_segment.h"
#include "storage/node/search/visibility.h"

namespace helios::storage::search {
namespace {

constexpr uint32_t kEntryCount = 150;

struct Sample {
  hidb::VectorIndexOptions options;
  std::vector<std::string> keys;  // The blocks of each file.
  std::vector<std::string> content;
};

struct Folder {
  ~Folder() { static_cast<void>(sys::RemoveTree(path).ok()); }
  const std::string path = sys::CreateTemporaryDirectory("helios-fuzz").value();
};

// A block ends where its checksum stands.
std::vector<std::string> BlocksOf(const std::string& path) {
  const std::string bytes = sys::ReadFile(path).value();
  std::vector<std::string> blocks;
  for (uint32_t at = 0; at < bytes.size(); at += Extent::kChecksumBytes) {
    const uint32_t begin = at;
    uint32_t checksum = begin | 1;
    do {
      checksum = Crc32c({&bytes[at++], 1}, checksum);
    } while (checksum != LoadLittleEndian<uint32_t>(&bytes[at]));
    blocks.push_back(bytes.substr(begin, at - begin));
  }
  return blocks;
}

Sample MakeSample(const std::string& path, const FileAccess& access,
                  const hidb::VectorIndexOptions& options) {
  SearchSegmentWriter writer(path, access, options, {.memory_bytes = 1 << 20});
  for (uint32_t i = 0; i < kEntryCount; ++i) {
    const std::string terms = {2, 1, 'a', 1, 1, static_cast<char>('b' + i % 3), 2};
    const std::vector<float> vector = {static_cast<float>(i), 1};
    HELIOS_CHECK(
        writer.Add({fmt::format("{:03}", i), 1}, options.is_text() ? terms : BytesOf(vector)).ok());
  }
  HELIOS_CHECK(writer.Finish().ok());
  return {options, BlocksOf(path + ".keys"), BlocksOf(path + ".content")};
}

// Each change is four bytes: the block from the end, the place in it, the new byte.
void WriteChanged(const std::string& path, const FileAccess& access,
                  std::vector<std::string> blocks, std::string_view changes) {
  for (; changes.size() >= 4; changes.remove_prefix(4)) {
    std::string& block =
        blocks[blocks.size() - 1 - static_cast<uint8_t>(changes[0]) % blocks.size()];
    block[LoadLittleEndian<uint16_t>(&changes[1]) % block.size()] = changes[3];
  }
  const auto writer = BlockWriter::Create(path, access).value();
  for (const std::string& block : blocks) HELIOS_CHECK(writer->Add(block).ok());
  HELIOS_CHECK(writer->OpenWritten().ok());
}

Status Run(std::string_view input) {
  static const Folder folder;
  const std::string path = folder.path + "/1";
  BlockCache cache(1 << 20);
  const FileAccess access{nullptr, cache};
  static const std::vector<Sample> samples = {
      MakeSample(path, access, {.method = hidb::VectorIndexOptions::Method::kBm25}),
      MakeSample(path, access, {.type = type_oid::kVector, .dimension_count = 2}),
      MakeSample(path, access,
                 {.type = type_oid::kVector, .dimension_count = 2, .metric = ann::Metric::kL1})};
  ByteReader reader(input);
  static_cast<void>(Visibility::Decode(reader, kEntryCount).ok());
  static_cast<void>(textsearch::WeightedQuery::Decode(input).ok());
  const auto choice = static_cast<uint8_t>(input[0]);
  const Sample& sample = samples[choice % samples.size()];
  const bool changes_keys = choice % 4 == 0;
  WriteChanged(path + ".keys", access, sample.keys, changes_keys ? input.substr(1) : "");
  WriteChanged(path + ".content", access, sample.content, changes_keys ? "" : input.substr(1));
  HELIOS_TRY(const auto segment, SearchSegment::Open(path, access, sample.options));

  const std::vector<float> vector = {7, 1};
  const textsearch::WeightedQuery text{.saturation = {0.3, 0.3}, .words = {{"a", 1}, {"c", 2}}};
  const hidb::NearestOptions options;
  const auto hidden = std::make_shared<OrdinalSet>();
  HELIOS_TRY(
      segment->FindVersions("128", [&](uint32_t ordinal, Timestamp) { hidden->Add(ordinal); }));
  Search search{sample.options, options, ann::Float32Vector(vector), &text, 5};
  HELIOS_TRY(segment->content().Find(*hidden, &search));
  for (const Hit& hit : search.hits) HELIOS_TRY(segment->At(hit.ordinal).status());
  textsearch::CorpusCounts counts{.texts_with_term = {0, 0}};
  return segment->content().Count(hidden, text, &counts);
}

}  // namespace
}  // namespace helios::storage::search

extern "C" int LLVMFuzzerTestOneInput(const uint8_t* data, size_t size) {
  if (size > 0)
    static_cast<void>(
        helios::storage::search::Run({reinterpret_cast<const char*>(data), size}).ok());
  return 0;
}
