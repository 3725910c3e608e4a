// The classes that a storage node is made of, for those who only name them.
#pragma once

namespace helios::txn {
class LockTable;
class SnapshotRegistry;
}  // namespace helios::txn

namespace helios::storage {

struct ScanEnvironment;
class AcrossGroups;
class ChangeLog;
class ColumnarVersions;
class Decisions;
class GroupClock;
class StagedRegistry;
class Identifiers;
class Sequences;
class RowCounts;
class GarbageCollector;
class ReadPoint;
class RowCache;
class SegmentStore;
class HighestKeys;
class CommitEntry;
class CommitQueue;
class CommitValidator;
class Erasures;
class LeaderSwitchover;
class Outcomes;
class PartWriter;
class PreparedRegistry;
class Record;
class Staging;
class VectorIndexes;

}  // namespace helios::storage
