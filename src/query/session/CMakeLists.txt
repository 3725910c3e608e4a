helios_module(NAME query/session
              DEPS common/base common/sys common/s3 common/types common/textsearch query/files
                   common/catalog common/expr storage_api cluster/sessions query/sql query/exec
                   common/telemetry
              TEST_DEPS storage/node)
