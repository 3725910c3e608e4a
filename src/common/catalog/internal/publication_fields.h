// The fields of publications and replica identities in their records, for object_codec.cc.
#pragma once

#include "common/catalog/publication.h"

namespace helios::catalog {

template <typename Io>
void IdentityFields(Io& io, Table& table) {
  auto letter = static_cast<char>(table.replica_identity);
  io.Field("replica_identity", letter, 'd');
  // Writing leaves the object alone.
  if (letter != static_cast<char>(table.replica_identity)) {
    table.replica_identity = static_cast<ReplicaIdentity>(letter);
  }
  io.Field("identity_index", table.identity_index);
}

template <typename Io>
void Fields(Io& io, Publication& publication) {
  io.Field("all_tables", publication.all_tables);
  io.Field("actions", publication.actions, uint8_t{Publication::kAll});
  io.Field("via_root", publication.via_root);
}

template <typename Io>
void Fields(Io& io, PublishedTable& entry) {
  io.Field("publication", entry.publication);
  io.Field("table", entry.table);
  io.Field("columns", entry.columns);
  io.Field("filter", entry.filter_sql);
}

template <typename Io>
void Fields(Io& io, PublishedSchema& entry) {
  io.Field("publication", entry.publication);
  io.Field("published", entry.published);
}

}  // namespace helios::catalog
