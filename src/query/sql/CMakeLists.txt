find_library(PG_QUERY_LIBRARY pg_query REQUIRED)
find_library(PROTOBUF_C_LIBRARY protobuf-c REQUIRED)
helios_module(NAME query/sql
              DEPS common/base common/types query/files common/catalog common/expr storage_api
              LIBS ${PG_QUERY_LIBRARY} ${PROTOBUF_C_LIBRARY})
