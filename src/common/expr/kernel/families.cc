#include "common/expr/kernel/families.h"

#include "common/expr/internal/extension_families.h"
#include "common/expr/internal/geometry_functions.h"
#include "common/expr/internal/money.h"
#include "common/expr/internal/publishing.h"
#include "common/expr/internal/range_functions.h"
#include "common/expr/internal/records.h"
#include "common/expr/internal/server_files.h"
#include "common/expr/internal/text_search_functions.h"

namespace helios::expr {

std::span<const std::span<const KernelEntry>> ScalarFamilies() {
  static const std::span<const KernelEntry> kFamilies[] = {
      ArithmeticKernels(),  ComparisonKernels(), NumericKernels(),       FloatMathKernels(),
      CastKernels(),        StringKernels(),     StringFormatKernels(),  LikeKernels(),
      RegexpKernels(),      DateTimeKernels(),   DateTimeFieldKernels(), ArrayKernels(),
      MiscKernels(),        ByteaKernels(),      JsonKernels(),          JsonBuildKernels(),
      JsonRecordKernels(),  JsonPathKernels(),   XmlKernels(),           SqlJsonKernels(),
      ArrayOrderKernels(),  UuidKernels(),       AclKernels(),           ExtensionKernels(),
      NetworkKernels(),     HashKernels(),       CharsetKernels(),       SendKernels(),
      TransactionKernels(), EmbeddingKernels(),  MoneyKernels(),         StandardTypeKernels(),
      TrigramKernels(),     CitextKernels(),     FuzzyKernels(),         UnaccentKernels(),
      HstoreKernels(),      RangeKernels(),      TextSearchKernels(),    TsvectorKernels(),
      LtreeKernels(),       TextScoreKernels(),  GeometryKernels(),      GeometryCurveKernels(),
      TransitionKernels(),  RecordKernels(),     PgpKernels(),           CubeKernels(),
  };
  return kFamilies;
}

std::span<const std::span<const TableKernelEntry>> TableFamilies() {
  // Without a start, the session answers as for functions of users.
  static constexpr TableKernelEntry kOfSession[] = {{"helios_estimate", nullptr}};
  static const std::span<const TableKernelEntry> kFamilies[] = {
      kOfSession,
      SeriesFunctions(),
      TextRowFunctions(),
      JsonRowFunctions(),
      JsonRecordFunctions(),
      JsonPathFunctions(),
      AclFunctions(),
      TransactionFunctions(),
      CitextFunctions(),
      HstoreFunctions(),
      PgpFunctions(),
      RangeFunctions(),
      TextSearchFunctions(),
      EventTriggerFunctions(),
      SlotFunctions(),
      TablefuncFunctions(),
      PublishingFunctions(),
      ServerFileFunctions(),
  };
  return kFamilies;
}

std::span<const std::span<const AggregateEntry>> AggregateFamilies() {
  static const std::span<const AggregateEntry> kFamilies[] = {
      NumberAggregates(),     ValueAggregates(),     ArrayAggregates(),
      JsonAggregates(),       XmlAggregates(),       StatisticsAggregates(),
      OrderedSetAggregates(), EmbeddingAggregates(), RangeAggregates(),
  };
  return kFamilies;
}

}  // namespace helios::expr
