# Parquet files are read by a Rust crate, pinned by core/Cargo.lock. It is a library of its own beside
# that of src/cluster/raft: a panic ends the process there, and becomes an error here.
helios_rust_library(helios_parquet internal/parquet_core.h)
helios_module(NAME query/files
              DEPS common/base common/sys common/s3 common/types
              LIBS helios_parquet_core brotlidec lz4 snappy z zstd icui18n icuuc icudata)
