find_package(RocksDB REQUIRED)
# The archive's calls and thread-local counters need no detour through tables of the dynamic linker,
# which takes a seventh of a scan's time. Sanitizers know what to let pass by the shared library's
# name.
if(HELIOS_SANITIZE)
  set(rocksdb RocksDB::rocksdb-shared)
else()
  set(rocksdb RocksDB::rocksdb)
endif()
helios_module(NAME storage/kv
              DEPS common/base common/sys
              LIBS ${rocksdb})
