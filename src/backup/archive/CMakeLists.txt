helios_module(NAME backup/archive
              DEPS common/base common/sys common/s3 common/types storage/kv storage/node)
