// What the optimizer believes of costs and of data: the one place for its numbers.
//
// Costs are in rows that a scan reads in order. Selectivities are the part of the rows that passes,
// and hold where ANALYZE has found nothing out; PostgreSQL has the same where it has them.
#pragma once

#include <cstddef>
#include <cstdint>

namespace helios::sql::optimizer {

// --- rows
inline constexpr double kTableRows = 1000;       // Of a table that storage knows nothing of.
inline constexpr double kSystemTableRows = 500;  // Of what is built in.
inline constexpr double kColumnsOfObject = 5;
inline constexpr double kFunctionRows = 100;
inline constexpr double kCteRows = 1000;
inline constexpr double kWorkTableRows = 100;
inline constexpr double kRecursionRounds = 100;
inline constexpr double kRowsOfSet = 10;      // Of a function in a select list, for each row.
inline constexpr double kValuesOfArray = 10;  // In an array that is not written out.

// --- different values of a column
inline constexpr double kDistinctValues = 200;
inline constexpr double kDistinctDates = 2500;
inline constexpr double kDistinctLetters = 5;  // Of char(1) and "char".
inline constexpr double kDistinctKinds = 10;   // Of kinds and schemas in system tables.
// Of a column whose values repeat: rows to this power.
inline constexpr double kRepeatingPower = 0.67;
inline constexpr double kFirstKeyPart = 0.25;  // The first part of a longer key, by rows.
// Of keys and names in system tables, by rows.
inline constexpr double kDistinctNamesPart = 0.2;
// Of a column that an expression computes: this part of the rows, but so many at least.
inline constexpr double kDistinctComputedPart = 0.1;
inline constexpr double kDistinctComputedMin = 10;
inline constexpr double kDistinctOnPart = 0.5;  // Rows that DISTINCT ON leaves.

// --- selectivities
inline constexpr double kEqualSelectivity = 0.005;  // Of no column.
inline constexpr double kUnequalSelectivity = 0.9;
inline constexpr double kRangeSelectivity = 1.0 / 3;
inline constexpr double kTwoSidedRangeSelectivity = 0.005;
// Both ends of a range may fall between two bounds of a histogram.
inline constexpr double kRangeSelectivityMin = 0.0005;
// Of the values between two bounds of a histogram, those that begin with a prefix at least.
inline constexpr double kPrefixPart = 0.5;
inline constexpr double kNullSelectivity = 0.05;
inline constexpr double kPatternSelectivity = 0.05;
// Of a pattern with a fixed beginning: what stands behind it lets so many pass.
inline constexpr double kPatternRestSelectivity = 0.25;
inline constexpr double kOperatorSelectivity = 0.3;
inline constexpr double kSearchSelectivity = 0.01;  // Of what inverted indexes are asked for.
inline constexpr double kConditionSelectivity = 0.5;
// Several equalities between two inputs are mostly parts of one key. Once one of them is below the
// first number, the others count as the second at least.
inline constexpr double kKeySelectivityMax = 0.2;
inline constexpr double kFurtherKeySelectivityMin = 0.1;
// A filter on one side leaves at most this part of the other side's rows a partner.
inline constexpr double kFilteredPartnersPartMax = 0.5;
// Of the left rows of an anti join, no larger part is taken to find a match.
inline constexpr double kMatchedPartMax = 0.9;

// --- access to tables
// Tables of so many rows have column segments once they were read through.
inline constexpr double kSegmentTableRows = 32768;
inline constexpr double kSegmentRowCost = 0.05;
// Of a scan that reads so many rows.
inline constexpr double ScanCost(double rows) {
  return rows < kSegmentTableRows ? rows : rows * kSegmentRowCost;
}
inline constexpr double kScanStartCost = 5;
// A row whose document, array or text is looked through: segments save little there.
inline constexpr double kSearchedRowCost = 1;
inline constexpr double kIndexFetchCost = 4;    // A row that an index leads to.
inline constexpr double kIndexLookupCost = 60;  // A look-up for a row of the other side of a join.
inline constexpr double kSkipCost = 80;  // Each value of the first part that a skip scan visits.
// A row that an inverted index is guessed to find. Most searches find far fewer.
inline constexpr double kFoundRowCost = 0.4;
inline constexpr size_t kUnitedScansMax = 16;  // For the arms of an OR.
// The arms of an OR narrow a range even where their estimates add up to a little more.
inline constexpr double kArmsSelectivitySlack = 1.1;
// For more rows of the other side, a scan looks their keys up together.
inline constexpr double kLookupsOneByOneMax = 10;
// The part of its side that one lookup may read. In place of a hash join an open range saves
// little, and takes quadratic time where the other side has more rows than were expected.
inline constexpr double kLookupPartMax = 0.5;
inline constexpr double kRangeLookupPartMax = 0.1;
inline constexpr double kSerialLookupsMax = 1000;  // More take long enough to be worth threads.
// A key that a scan looks up for a join, among many others in the order of the index.
inline constexpr double kKeyLookupCost = 8;
inline constexpr double kKeyFetchCost = 20;  // A row that such a key leads to by way of an index.
inline constexpr uint64_t kLookupKeysMax = 1 << 20;  // They are held in memory.
inline constexpr double kSystemLookupCost = 20;      // The same in a system table.
// The count of so small a table may be long out of date: an index is taken whatever it costs.
inline constexpr double kSmallTableRows = 50;

// --- a scan in the order of a key, which runs in one thread
// Below this many rows it still beats a sort.
inline constexpr double kOrderedRowsMax = 20000;

// --- plans for the first rows, and the plans for all rows that they are compared with
inline constexpr double kUnknownLimitRows = 50;  // What LIMIT $1 is taken to ask for.
inline constexpr double kPassedRowCost = 0.1;    // A row that is probed, or offered to a top-N.
inline constexpr double kKeptRowCost = 0.3;      // One that goes into a hash table.
inline constexpr double kSortedRowCost = 1.5;
inline constexpr double kComparedPairCost = 0.3;  // In a join without an equality.
inline constexpr double kFarLookupCost = 400;     // On top, where the rows lie in a data group.
// A plan that rests on estimates must promise to be so many times cheaper.
inline constexpr double kGuessMargin = 2;
// One that does not may cost so much more: it stays cheap when the table grows.
inline constexpr double kSurePlanBonus = 200;
// It is given up after the cost of the other plan, but not before so many times its own.
inline constexpr double kOwnCostsMin = 4;
// Planning takes about so long for each table. A statement that costs more is planned for its
// values.
inline constexpr double kPlanningCost = 1000;

// --- search in vector indexes
// So few rows are sooner read and sorted than found among many others. Estimates are for the
// average value; where storage tells beforehand which rows pass, a search takes the same time
// whatever does.
inline constexpr double kKnownRowsMin = 10;
// Elsewhere each row that is nearer has to be looked at: for each row that is wanted, so many must
// be there.
inline constexpr double kRowsForOneMin = 20;
inline constexpr int64_t kUsualLimit = 10;

// --- joins: what a row costs to put into a hash table, to look up, to hand on
inline constexpr double kBuildCost = 2.0;
inline constexpr double kProbeCost = 1.0;
inline constexpr double kOutputCost = 0.5;
// Several keys are hashed and compared, one integer is not. So many times as much for the former.
inline constexpr double kSeveralKeysCost = 3.0;
// A semi join builds from its left side when the right one has so many times its rows.
inline constexpr double kBuildSideRatio = 2;
// A pair of rows that no equality ties. It is dear, because what is joined with many pairs later
// has to put all of them into a hash table.
inline constexpr double kCrossCost = 10.0;

// --- aggregates
// So many rows are worth grouping before a join, or before grouping sets, if a group has so many.
inline constexpr double kEarlyGroupingRowsMin = 100'000;
inline constexpr double kEarlyGroupRowsMin = 4;
// Fewer will do where the groups above have so many strings, each of which is hashed and compared.
inline constexpr double kEarlyStringGroupRowsMin = 1.25;
inline constexpr int kEarlyGroupStringsMin = 3;
// A join with fewer rows on its other side costs less than the grouping.
inline constexpr double kEarlyGroupingPartnersMin = 1000;
// Longer runs of one group cost little in a hash table too, which all threads fill.
inline constexpr double kRunRowsMax = 64;
inline constexpr double kRunInputRowsMin = 10'000;    // The table of fewer rows fits the cache.
inline constexpr int64_t kLimitedGroupsMax = 10'000;  // That a LIMIT lets an aggregate stop at.
// A join that two aggregates read is kept if it reads so many rows, and leaves at most this part.
inline constexpr double kSharedInputRowsMin = 100'000;
inline constexpr double kSharedInputPartMax = 0.05;
// A WITH query is made anew for each reader if it has so many rows, and so many times its tables'.
inline constexpr double kRepeatedJoinRowsMin = 100'000;
inline constexpr double kRepeatedJoinGrowthMin = 3;

// --- tables in several data groups
// With more groups of GROUP BY than this part of the rows, all rows travel instead.
inline constexpr double kGroupPartMax = 0.5;
// The part that is counted on where that number is a guess.
inline constexpr double kGuessedGroupPartMax = 0.25;
// What it costs to take rows to another server: to copy one, to find its receiver, to send a byte
// and receive it, to make a call.
inline constexpr double kPackRowCost = 1;
inline constexpr double kSplitRowCost = 2;
inline constexpr double kSentByteCost = 0.4;
inline constexpr double kCallCost = 10'000;
// Of a byte where joins are ordered. Keys of other joins leave out many of the rows counted there.
inline constexpr double kOrderedSentByteCost = 0.1;
// A scan of so many rows is cut into parts: each group gets some calls, and one for so many rows.
inline constexpr double kSharedScanRowsMin = 50'000;
inline constexpr double kSharedScanCalls = 4;
inline constexpr double kRowsOfCall = 240'000;
// The keys of a join on the compute node reach a scan as hashes: each of its rows is hashed too.
inline constexpr double kSentKeyCost = 6;
inline constexpr double kHashedRowCost = 1;
// Several groups make a plan and wait for each other. Short statements are better off without.
inline constexpr double kRunStartCost = 50'000;
inline constexpr double kGroupRowCost = 2;  // A row that an aggregate takes.
// Work counts so many times on the compute node: it cannot share it, and all statements need it.
inline constexpr double kServerWeight = 1.5;
inline constexpr double kDisabledCost = 1e13;  // Of what a setting has switched off.
inline constexpr double kNumericBytes = 10;
inline constexpr double kStringBytes = 32;
inline constexpr double kSentBytesMax = 16 << 20;  // Of rows that go along with a request.
inline constexpr double kKeptPartMin = 1e-4;       // Of a scan's rows, by the keys of one join.
// A LIMIT of less than this part of the rows ends a join early, which an exchange would prevent.
inline constexpr double kEarlyStopPartMax = 0.25;

// --- costs that EXPLAIN shows, in its own unit
inline constexpr double kShownRowCost = 0.01;
inline constexpr double kShownReadCost = 0.02;

}  // namespace helios::sql::optimizer
