#!/bin/sh
# Builds the static library of a Rust crate, once for all presets and checkouts with the same sources.
#
#   cmake/cargo.sh CARGO CRATE_FOLDER OUTPUT     OUTPUT has the name that cargo gives the library
set -eu
cargo=$1 crate=$2 output=$3
name=$(basename "$output")
work="$(dirname "$output")/cargo"

key=$({
  "$cargo" --version --verbose
  env | grep -E '^(RUSTC|RUSTFLAGS|CARGO_(BUILD|PROFILE)_[A-Z_]*)=' | sort
  cd "$crate" && find Cargo.toml Cargo.lock src -type f | LC_ALL=C sort | xargs sha256sum
} | sha256sum | cut -c1-32)
cached="${XDG_CACHE_HOME:-${HOME:-}/.cache}/heliosdb/rust/$key-$name"
if [ -f "$cached" ]; then exec cp "$cached" "$output"; fi

"$cargo" build --release --locked --quiet --manifest-path "$crate/Cargo.toml" --target-dir "$work"
cp "$work/release/$name" "$output"
# A builder without a home folder goes without the cache.
{ install -D -m 644 "$output" "$cached.$$" && mv "$cached.$$" "$cached"; } 2>/dev/null || true
