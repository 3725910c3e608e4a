helios_module(NAME backup/archive
              DEPS common/base common/sys common/types storage/kv storage/node)
