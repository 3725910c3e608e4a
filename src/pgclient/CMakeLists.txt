find_library(PQ_LIBRARY pq REQUIRED)
find_path(PQ_INCLUDE libpq-fe.h PATH_SUFFIXES postgresql REQUIRED)
helios_module(NAME pgclient DEPS base sys LIBS ${PQ_LIBRARY})
target_include_directories(helios_pgclient PRIVATE "${PQ_INCLUDE}")
