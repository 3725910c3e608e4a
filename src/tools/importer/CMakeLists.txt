helios_module(NAME tools/importer
              DEPS common/base common/sys cdc/pgclient)
