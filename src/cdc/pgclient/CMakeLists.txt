find_library(PQ_LIBRARY pq REQUIRED)
find_path(PQ_INCLUDE libpq-fe.h PATH_SUFFIXES postgresql REQUIRED)
helios_module(NAME cdc/pgclient
              DEPS common/base common/sys
              LIBS ${PQ_LIBRARY})
target_include_directories(helios_cdc_pgclient PRIVATE "${PQ_INCLUDE}")
