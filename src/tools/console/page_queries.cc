#include "tools/console/internal/page_queries.h"

namespace helios::protocol::console {
namespace {

// Of a foreign session, pg_stat_activity shows no state. Those are left out.
constexpr std::string_view kStatesSql = R"(
  SELECT state, count(*) AS sessions FROM pg_stat_activity
  WHERE state IS NOT NULL AND pid <> pg_backend_pid() GROUP BY state)";

constexpr PageQuery kPageQueries[] = {
    {"GET", "server", "server", R"(
       SELECT version(), pg_has_role('pg_read_all_stats', 'USAGE') AS sees_all,
              extract(epoch FROM pg_postmaster_start_time()) * 1000 AS started,
              current_setting('max_connections')::int AS max_connections)"},
    {"GET", "server", "databases", R"(
       SELECT datname FROM pg_database
       WHERE datallowconn AND NOT datistemplate AND has_database_privilege(oid, 'CONNECT')
       ORDER BY 1)"},

    {"GET", "overview", "alerts", "SELECT name, severity, message FROM helios_alerts"},
    {"GET", "overview", "archive", "SELECT state, problem, archived_until FROM helios_archive"},
    {"GET", "overview", "encryption", "SELECT * FROM helios_encryption"},
    {"GET", "overview", "states", kStatesSql},
    {"GET", "overview", "statements", R"(
       SELECT concat_ws('_', queryid, userid, dbid) AS id, left(query, 300) AS query, calls,
              total_exec_time
       FROM pg_stat_statements
       WHERE queryid IS NOT NULL AND query NOT LIKE '/* console */%'
       ORDER BY total_exec_time DESC LIMIT 5)"},

    {"GET", "activity", "states", kStatesSql},
    {"GET",
     "activity",
     "sessions",
     R"(
       SELECT pid, usename, datname, application_name, host(client_addr) AS client, state,
              extract(epoch FROM now() - state_change) * 1000 AS state_ms,
              extract(epoch FROM now() - xact_start) * 1000 AS transaction_ms,
              left(query, 4000) AS query, count(*) OVER () AS total
       FROM pg_stat_activity
       WHERE state IS NOT NULL AND pid <> pg_backend_pid()
         AND ($1::text IS NULL OR
              strpos(lower(concat_ws(' ', pid, usename, datname, application_name, query)),
                     lower($1)) > 0)
         AND ($2::text IS NULL OR replace(state, ' (aborted)', '') = $2)
       ORDER BY state = 'idle', state <> 'active', state_change, pid
       LIMIT 50 OFFSET $3::int)",
     {"search", "state", "offset"}},
    {"GET", "activity", "waits", R"(
       WITH waiter AS MATERIALIZED (
         SELECT pid, min(mode) AS mode, min(relation::regclass::text) AS relation,
                min(locktype) AS locktype
         FROM pg_locks WHERE NOT granted GROUP BY pid ORDER BY pid LIMIT 200),
       wait AS MATERIALIZED (SELECT *, unnest(pg_blocking_pids(pid)) AS blocker FROM waiter),
       party AS MATERIALIZED (
         SELECT pid, usename, state, left(query, 300) AS query,
                extract(epoch FROM now() - state_change) * 1000 AS state_ms
         FROM pg_stat_activity
         WHERE EXISTS (SELECT FROM wait) AND state IS NOT NULL
           AND pid IN (SELECT pid FROM wait UNION SELECT blocker FROM wait))
       SELECT w.*, a.usename, a.state, a.query, a.state_ms, b.usename AS blocker_usename,
              b.state AS blocker_state, b.query AS blocker_query, b.state_ms AS blocker_state_ms
       FROM wait w JOIN party a ON a.pid = w.pid LEFT JOIN party b ON b.pid = w.blocker
       ORDER BY w.pid, w.blocker LIMIT 1000)"},
    {"POST", "cancel", "signal", "SELECT pg_cancel_backend($1::int) AS found", {"pid"}},
    {"POST", "terminate", "signal", "SELECT pg_terminate_backend($1::int) AS found", {"pid"}},

    {"GET",
     "statements",
     "statements",
     R"(
       SELECT concat_ws('_', queryid, userid, dbid) AS id, pg_get_userbyid(userid) AS usename,
              datname, left(query, 1000) AS query, calls, total_exec_time, mean_exec_time,
              max_exec_time, rows,
              total_exec_time / nullif(sum(total_exec_time) OVER (), 0) AS share,
              count(*) OVER () AS total
       FROM pg_stat_statements LEFT JOIN pg_database d ON d.oid = dbid
       WHERE queryid IS NOT NULL AND query NOT LIKE '/* console */%'
         AND ($1::text IS NULL OR strpos(lower(query), lower($1)) > 0)
       ORDER BY CASE $2::text WHEN 'calls' THEN calls WHEN 'rows' THEN rows
                WHEN 'mean_exec_time' THEN mean_exec_time WHEN 'max_exec_time' THEN max_exec_time
                ELSE total_exec_time END DESC, queryid, userid, dbid
       LIMIT 50 OFFSET $3::int)",
     {"search", "order", "offset"}},
    {"GET",
     "slow",
     "runs",
     R"(
       SELECT id::text, pid, usename, datname, extract(epoch FROM started) * 1000 AS started,
              duration_ms, rows, sqlstate, left(query, 1000) AS query, count(*) OVER () AS total
       FROM helios_slow_statements s
       WHERE query NOT LIKE '/* console */%' AND query <> '<insufficient privilege>'
         AND ($1::text IS NULL OR strpos(lower(query), lower($1)) > 0)
       ORDER BY CASE $2::text WHEN 'duration_ms' THEN duration_ms END DESC, s.id DESC
       LIMIT 50 OFFSET $3::int)",
     {"search", "order", "offset"}},
    {"GET",
     "plans/",
     "statement",
     R"(
       SELECT pg_get_userbyid(userid)::text AS usename, datname::text,
              -- A slow run of it has the constants too.
              coalesce((SELECT s.query FROM helios_slow_statements s
                        WHERE s.queryid = p.queryid AND s.datname = d.datname
                          AND s.usename = pg_get_userbyid(userid)
                        ORDER BY s.id DESC LIMIT 1), p.query) AS query,
              calls, mean_exec_time AS duration_ms
       FROM pg_stat_statements p LEFT JOIN pg_database d ON d.oid = dbid
       WHERE concat_ws('_', queryid, userid, dbid) = $1::text AND queryid IS NOT NULL
       UNION ALL
       SELECT usename::text, datname::text, query, NULL, duration_ms FROM helios_slow_statements
       WHERE 'run-' || id = $1 AND query <> '<insufficient privilege>')",
     {"id"}},

    {"GET", "progress", "running", R"(
       SELECT a.pid, usename, datname, left(query, 300) AS query, p.share_done,
              extract(epoch FROM now() - query_start) * 1000 AS elapsed_ms,
              count(*) OVER () AS total
       FROM pg_stat_activity a LEFT JOIN helios_progress p ON p.pid = a.pid AND p.step = 1
       WHERE state = 'active' AND a.pid <> pg_backend_pid()
       ORDER BY query_start, a.pid LIMIT 50)"},
    {"GET",
     "progress/",
     "steps",
     R"(
       SELECT step, parent_step, name, detail, estimated_rows, rows, share_done
       FROM helios_progress WHERE pid = $1::int ORDER BY step)",
     {"id"}},
    {"GET",
     "activity/",
     "session",
     R"(
       SELECT pid, usename, datname, application_name, state, query,
              extract(epoch FROM now() - query_start) * 1000 AS elapsed_ms,
              array_to_string(pg_blocking_pids(pid), ', ') AS blockers
       FROM pg_stat_activity WHERE pid = $1::int AND state IS NOT NULL)",
     {"id"}},

    {"GET",
     "storage",
     "tables",
     R"(
       SELECT relid, schemaname, relname, storage_format, row_count, row_bytes, encoded_bytes,
              segment_rows, changed_rows, ratio, pg_indexes_size(relid) AS index_bytes, total
       FROM (SELECT *, count(*) OVER () AS total FROM helios_table_storage
             WHERE $1::text IS NULL OR strpos(lower(schemaname || '.' || relname), lower($1)) > 0
             ORDER BY row_bytes + encoded_bytes DESC, relid LIMIT 50 OFFSET $2::int) t
       ORDER BY row_bytes + encoded_bytes DESC, relid)",
     {"search", "offset"}},
    {"GET", "storage", "size", "SELECT pg_database_size(current_database()) AS bytes"},
    {"GET",
     "storage/",
     "table",
     "SELECT * FROM helios_table_storage WHERE relid = $1::oid",
     {"id"}},
    {"GET",
     "storage/",
     "columns",
     R"(
       SELECT attname, format_type(atttypid, atttypmod) AS type, encodings, plain_bytes,
              encoded_bytes
       FROM pg_attribute LEFT JOIN (
         SELECT attnum, string_agg(DISTINCT encodings, ', ') AS encodings,
                sum(plain_bytes) AS plain_bytes, sum(encoded_bytes) AS encoded_bytes
         FROM helios_segments WHERE relid = $1::oid GROUP BY attnum) s USING (attnum)
       WHERE attrelid = $1 AND attnum > 0 AND NOT attisdropped ORDER BY attnum)",
     {"id"}},
    {"GET",
     "storage/",
     "indexes",
     R"(
       SELECT relname, pg_get_indexdef(indexrelid) AS definition, indisvalid, indisprimary,
              pg_relation_size(indexrelid) AS bytes
       FROM pg_index JOIN pg_class c ON c.oid = indexrelid WHERE indrelid = $1::oid ORDER BY 1)",
     {"id"}},

    {"GET", "replication", "members", R"(
       SELECT application_name AS address, state, sync_state = 'quorum' AS is_witness,
              pg_current_wal_lsn() - flush_lsn AS not_durable,
              pg_current_wal_lsn() - replay_lsn AS not_applied,
              extract(epoch FROM now() - reply_time) * 1000 AS silent_ms
       FROM pg_stat_replication ORDER BY 1)"},
    {"GET", "replication", "groups", R"(
       SELECT tablespace, count(*) AS tables, sum(shards) AS shards, sum(rows) AS rows,
              sum(bytes) AS bytes
       FROM (SELECT tablespace, count(*) AS shards, max(group_rows) AS rows,
                    max(group_bytes) AS bytes
             FROM helios_shards GROUP BY tablespace, relid) t
       GROUP BY tablespace ORDER BY 1)"},

    {"GET", "vectors", "indexes", R"(
       SELECT c.oid, c.relname, indrelid, indrelid::regclass::text AS table_name, amname,
              pg_get_indexdef(c.oid) AS definition, indisvalid, pg_relation_size(c.oid) AS bytes,
              vectors, unlinked_vectors, memory_bytes
       FROM pg_class c JOIN pg_am a ON a.oid = relam JOIN pg_index ON indexrelid = c.oid
            LEFT JOIN helios_vector_indexes v ON v.relfilenode = c.relfilenode
       WHERE amname IN ('hnsw', 'ivfflat') ORDER BY memory_bytes DESC NULLS LAST, c.relname)"},
    {"GET", "vectors", "builds", R"(
       SELECT pid, relid::regclass::text AS table_name, command, phase, tuples_done, tuples_total
       FROM pg_stat_progress_create_index JOIN pg_stat_activity a USING (pid)
       WHERE a.datname = current_database() AND state IS NOT NULL ORDER BY pid)"},
};

}  // namespace

std::span<const PageQuery> PageQueries() { return kPageQueries; }

}  // namespace helios::protocol::console
