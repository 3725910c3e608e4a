find_package(CLI11 REQUIRED)
find_package(tomlplusplus REQUIRED)
find_package(mimalloc REQUIRED)

if(HELIOS_DIALECTS)
  set(dialect_protocols protocol/mysql protocol/tds protocol/oracle protocol/drda protocol/snowflake
                        protocol/databricks)
  set(unused no_dialect_protocols.cc)
else()
  set(unused dialect_protocols.cc)
endif()
helios_module(NAME server
              DEPS common/base common/sys common/types storage_api query/exec common/rpc
                   common/telemetry cluster/placement cluster/raft storage/node query/session
                   query/engine dialect/all cdc/subscriber protocol/common protocol/pg
                   protocol/http protocol/gateway tools/console protocol/pinecone protocol/any
                   ${dialect_protocols} tools/shell tools/importer backup/archive backup/full
                   cluster/membership cluster/router server/demo
              WITHOUT ${unused}
              LIBS CLI11::CLI11 tomlplusplus::tomlplusplus)

# Asked for at each build, since a commit changes no file. Only this source is compiled again.
set(source_version "${CMAKE_CURRENT_BINARY_DIR}/source_version.cc")
add_custom_target(helios_source_version BYPRODUCTS "${source_version}"
                  COMMAND "${CMAKE_SOURCE_DIR}/scripts/version" --cc "${source_version}")
target_sources(helios_server PRIVATE "${source_version}")
add_dependencies(helios_server helios_source_version)

add_executable(heliosdb main.cc)
# mimalloc comes first: it takes the place of the C library's allocator.
if(NOT HELIOS_SANITIZE)
  target_link_options(heliosdb PRIVATE -Wl,--no-as-needed)
  target_link_libraries(heliosdb PRIVATE mimalloc)
endif()
helios_prefer_optimised_code(heliosdb)
target_link_libraries(heliosdb PRIVATE helios_server)

# A package for any Linux brings the libraries along; others find none there and ask the system. The
# old kind of path holds for the libraries of libraries too.
set_target_properties(heliosdb PROPERTIES BUILD_WITH_INSTALL_RPATH ON
                                          INSTALL_RPATH "$ORIGIN/../lib/heliosdb")
target_link_options(heliosdb PRIVATE -Wl,--disable-new-dtags)

include(GNUInstallDirs)
install(TARGETS heliosdb COMPONENT server)
install(FILES "${CMAKE_SOURCE_DIR}/packaging/completion/heliosdb.bash" RENAME heliosdb
        DESTINATION "${CMAKE_INSTALL_DATADIR}/bash-completion/completions" COMPONENT server)
install(FILES "${CMAKE_SOURCE_DIR}/packaging/prometheus/alerts.yml"
        DESTINATION "${CMAKE_INSTALL_DATADIR}/heliosdb" COMPONENT server)
install(FILES "${CMAKE_SOURCE_DIR}/packaging/completion/_heliosdb"
        DESTINATION "${CMAKE_INSTALL_DATADIR}/zsh/vendor-completions" COMPONENT server)
