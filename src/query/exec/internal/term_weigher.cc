#include "query/exec/internal/term_weigher.h"

#include <algorithm>
#include <map>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "common/catalog/names.h"
#include "common/textsearch/bm25.h"
#include "query/exec/internal/nearest_search.h"
#include "query/sql/plan/plan.h"
#include "storage_api/storage_service.h"

namespace helios::exec {
namespace {

constexpr size_t kWeighedQueriesMax = 1024;

class IndexWeigher final : public expr::TermWeigher {
 public:
  explicit IndexWeigher(QueryState& query) : query_(query) {}

  Result<std::string> Weigh(std::string_view text, Oid oid) override {
    const sys::MutexLock lock(mutex_);
    std::pair key(oid, std::string(text));
    if (const auto known = weighed_.find(key); known != weighed_.end()) return known->second;
    const plan::TextIndex& index =
        *std::ranges::find(query_.plan->text_indexes, oid, &plan::TextIndex::oid);
    HELIOS_TRY(textsearch::WeightedQuery query, Parse(index, textsearch::NamedQuery::Parse(text)));
    textsearch::CorpusCounts counts;
    counts.texts_with_term.resize(query.words.size());
    HELIOS_TRY(NameDamagedIndex(Count(index, query, &counts), index.name));
    query.Weigh(index.options.k1, index.options.b, counts);
    if (weighed_.size() == kWeighedQueriesMax) weighed_.clear();
    return weighed_[std::move(key)] = query.Encode();
  }

 private:
  Result<textsearch::WeightedQuery> Parse(const plan::TextIndex& index,
                                          textsearch::NamedQuery named) HELIOS_REQUIRES(mutex_) {
    if (!named.index.empty()) {
      HELIOS_TRY(const std::vector<std::string> names, catalog::ParseQualifiedName(named.index));
      if (names.back() != index.name) {
        return Error(ErrorCode::kFeatureNotSupported)
            .Message("the query names index \"{}\", but is planned with \"{}\"", named.index,
                     index.name)
            .Hint("Write the name in to_bm25query as a constant.");
      }
    }
    textsearch::WeightedQuery query;
    query.configuration = index.options.configuration;
    HELIOS_TRY(const std::string vector,
               counter_.Count(query.configuration, query_.eval.text_format.lookup, type_oid::kText,
                              named.words));
    std::vector<textsearch::Term> terms;
    HELIOS_TRY(textsearch::ReadTerms(vector, &terms));
    for (const textsearch::Term& term : terms)
      query.words.push_back({std::string(term.word), static_cast<double>(term.frequency)});
    return query;
  }

  Status Count(const plan::TextIndex& index, const textsearch::WeightedQuery& query,
               textsearch::CorpusCounts* counts) {
    for (const auto& [table, layout] : index.parts) {
      hidb::ScanRequest request;
      request.table = table;
      request.index = layout;
      request.nearest = {.vector = query.Encode(), .wants_counts = true};
      request.with_row_key = true;
      request.view = query_.StatementView();
      request.context = &query_.eval;
      HELIOS_TRY(const auto groups, query_.context.storage->Scan(std::move(request)));
      Chunk rows;
      do {
        HELIOS_TRY(groups->Next(&rows));
        for (size_t row = 0; row < rows.row_count(); ++row)
          HELIOS_TRY(counts->Add(rows.column(0).View(row)));
      } while (rows.row_count() > 0);
    }
    return Status::Ok();
  }

  QueryState& query_;
  sys::Mutex mutex_;
  textsearch::TermCounter counter_ HELIOS_GUARDED_BY(mutex_);
  std::map<std::pair<Oid, std::string>, std::string> weighed_ HELIOS_GUARDED_BY(mutex_);
};

}  // namespace

std::unique_ptr<expr::TermWeigher> MakeTermWeigher(QueryState& query) {
  return std::make_unique<IndexWeigher>(query);
}

}  // namespace helios::exec
