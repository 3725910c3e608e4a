find_library(MARIADB_LIBRARY mariadb REQUIRED)
helios_module(NAME tools/importer
              DEPS common/base common/sys cdc/pgclient
              LIBS ${MARIADB_LIBRARY})
