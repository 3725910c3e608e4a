# The consensus library is a Rust crate, pinned by core/Cargo.lock.
helios_rust_library(helios_raft internal/core.h)
helios_module(NAME cluster/raft
              DEPS common/base common/sys storage/kv
              LIBS helios_raft_core)
