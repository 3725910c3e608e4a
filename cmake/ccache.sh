#!/bin/sh
# Compiles through ccache, in a way that lets all checkouts share what one of them has compiled:
# paths below a checkout count as relative, and precompiled headers are cached like objects.
#
# While an old precompiled header is there, ccache takes it for the only input of the new one. It
# would then hand out one that another checkout has made of other headers. So the old one goes first.
output=""
previous=""
for argument in "$@"; do
  if [ "$previous" = -o ]; then output="$argument"; fi
  previous="$argument"
done
case "$output" in
  *.gch | *.pch)
    rm -f "$output"
    # "#pragma once" knows a header by its bytes, so a changed comment must not give a hit.
    export CCACHE_DEPEND=1
    ;;
esac

CCACHE_BASEDIR="$(dirname "$(dirname "$0")")"
# Clang's precompiled headers name the files of their checkout, so no other one may get them.
case "$1" in
  *clang*) CCACHE_BASEDIR="" ;;
esac
# No source asks for the time, or for macros of the command line that precompiled headers do not
# know: ccache caches what uses such headers only when told so. Laxer it must not be: it would keep
# what was compiled while somebody edited a header as if it were made from the new one.
CCACHE_SLOPPINESS=pch_defines,time_macros
CCACHE_NOHASHDIR=1
# Precompiled headers are large: each is read once, not for each source that uses it.
CCACHE_INODECACHE=1
export CCACHE_BASEDIR CCACHE_SLOPPINESS CCACHE_NOHASHDIR CCACHE_INODECACHE
# Compilers chase pointers all over their heap, which huge pages make cheaper.
export GLIBC_TUNABLES=glibc.malloc.hugetlb=1
exec ccache "$@"
