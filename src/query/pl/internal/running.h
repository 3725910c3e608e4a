// Queries while a routine runs them.
#pragma once

#include <memory>
#include <utility>
#include <vector>

#include "common/types/value.h"
#include "query/pl/host.h"
#include "query/pl/internal/routine_state.h"
#include "query/pl/internal/tree.h"

namespace helios::pl {

// A query whose text the routine made, with its parameters $1, $2, ...
struct MadeQuery {
  QueryText text;       // As made: errors show it.
  QueryText statement;  // What is run of it.
  std::vector<Value> parameters;
  std::unique_ptr<Query> query;
};

// A running query. What it refers to outlives it.
struct Running {
  Running(const QueryText& text_in, Query& query_in, PreparedQuery* prepared_in)
      : text(&text_in), query(&query_in), prepared(prepared_in) {
    if (prepared != nullptr) ++prepared->running_count;
  }
  Running(Running&& other) noexcept
      : text(other.text),
        query(other.query),
        prepared(std::exchange(other.prepared, nullptr)),
        rows(std::move(other.rows)) {}
  ~Running() {
    rows.reset();
    if (prepared != nullptr) --prepared->running_count;
  }

  const QueryText* text;
  Query* query;
  PreparedQuery* prepared;  // Null for a query that was made.
  std::unique_ptr<Rows> rows;
};

}  // namespace helios::pl
