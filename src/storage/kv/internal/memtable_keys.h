#pragma once

#include <rocksdb/memtablerep.h>

#include <memory>

namespace helios::kv {

// RocksDB's skip list with a comparison of its own. A search compares some thirty keys, and the
// library's way to do so goes through three virtual calls for each.
//
// It also remembers where the last entry of each space went, and looks for the place of the next
// one from there. RocksDB has an option for that, memtable_insert_with_hint_prefix_extractor. In
// version 7.8 that option mixes up places of entries and of deleted ranges, and so loses entries.
//
// Requires: the family orders its keys by their bytes.
std::shared_ptr<rocksdb::MemTableRepFactory> NewMemtableFactory();

// The order of a memtable's entries: by key, then the newest first.
const rocksdb::MemTableRep::KeyComparator& MemtableOrder();

}  // namespace helios::kv
