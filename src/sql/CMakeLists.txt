find_library(PG_QUERY_LIBRARY pg_query REQUIRED)
find_library(PROTOBUF_C_LIBRARY protobuf-c REQUIRED)
helios_module(NAME sql DEPS base types files catalog expr hidb LIBS ${PG_QUERY_LIBRARY} ${PROTOBUF_C_LIBRARY})
# Where dialect/test_corpus.h looks.
file(CREATE_LINK "${CMAKE_CURRENT_SOURCE_DIR}/dialect/testdata" "${CMAKE_BINARY_DIR}/dialect_corpus" SYMBOLIC)
