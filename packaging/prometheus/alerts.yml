# Alert rules for Prometheus. They expect the servers in a job named heliosdb.
groups:
  - name: heliosdb
    rules:
      - alert: HeliosDBDown
        expr: up{job="heliosdb"} == 0
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "The server does not answer."}
      - alert: HeliosDBWritesRefused
        expr: heliosdb_storage_writable < 1
        for: 1m
        labels: {severity: critical}
        annotations: {summary: "Writes are refused: the disk is full or broken."}
      - alert: HeliosDBNoLeader
        expr: heliosdb_group_has_leader < 1
        for: 10s
        labels: {severity: critical}
        annotations: {summary: "The group has no leader: nobody can write."}
      - alert: HeliosDBDataGroupUnreachable
        expr: heliosdb_data_group_reachable < 1
        for: 30s
        labels: {severity: critical}
        annotations: {summary: "A data group does not answer."}
      - alert: HeliosDBAuditFails
        expr: heliosdb_audit_writable < 1 or increase(heliosdb_audit_failures_total[5m]) > 0
        labels: {severity: critical}
        annotations: {summary: "The audit log cannot be written."}
      - alert: HeliosDBArchiveBroken
        expr: heliosdb_archive_broken > 0
        labels: {severity: critical}
        annotations: {summary: "The archive lacks commits until it has a new base copy."}
      - alert: HeliosDBArchiveLags
        expr: heliosdb_archive_lag_seconds > 60
        for: 1m
        labels: {severity: warning}
        annotations: {summary: "Commits have waited for the archive for more than a minute."}
      - alert: HeliosDBArchiveUnrestorable
        expr: heliosdb_archive_restorable < 1
        for: 15m
        labels: {severity: critical}
        annotations: {summary: "The archive has no base copy that can be restored."}
      - alert: HeliosDBSubscriptionFails
        expr: heliosdb_subscriptions_failing > 0
        for: 1m
        labels: {severity: warning}
        annotations: {summary: "A subscription fails: helios_subscriptions has the error."}
      - alert: HeliosDBLongLockWait
        expr: heliosdb_storage_longest_lock_wait_seconds > 60
        for: 1m
        labels: {severity: warning}
        annotations: {summary: "A session has been blocked for more than a minute."}
      - alert: HeliosDBSlotLost
        expr: heliosdb_replication_slots_lost > 0
        labels: {severity: critical}
        annotations:
          summary: "A replication slot has lost changes: its reader must copy the tables again."
      - alert: HeliosDBSlotLags
        expr: heliosdb_replication_slot_lag_bytes > 0.5 * heliosdb_replication_slot_limit_bytes
        for: 1m
        labels: {severity: warning}
        annotations: {summary: "A replication slot holds more than half of its limit."}
      - alert: HeliosDBGroupDegraded
        expr: heliosdb_group_degraded > 0
        for: 1m
        labels: {severity: warning}
        annotations: {summary: "A member is missing: one more loss stops the group."}
      - alert: HeliosDBMachineDown
        expr: heliosdb_cluster_machines_down > 0
        for: 1m
        labels: {severity: warning}
        annotations: {summary: "A machine of the cluster does not report."}
      - alert: HeliosDBDiskFills
        expr: heliosdb_storage_free_disk_bytes < 0.1 * heliosdb_storage_disk_bytes
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "Less than a tenth of the disk is free."}
      - alert: HeliosDBOldSnapshot
        expr: heliosdb_storage_oldest_snapshot_age_seconds > 3600
        labels: {severity: warning}
        annotations: {summary: "A transaction has kept old versions of rows for more than an hour."}
      - alert: HeliosDBConnectionsFill
        expr: heliosdb_pg_connections > 0.9 * heliosdb_max_connections
        for: 1m
        labels: {severity: warning}
        annotations: {summary: "More than nine tenths of the connections are taken."}
      - alert: HeliosDBDescriptorsFill
        expr: process_open_fds{job="heliosdb"} > 0.9 * process_max_fds{job="heliosdb"}
        for: 1m
        labels: {severity: warning}
        annotations: {summary: "More than nine tenths of the file descriptors are taken."}
      - alert: HeliosDBStatementsFail
        expr: >-
          rate(heliosdb_pg_errors_total[5m]) > 1
          and rate(heliosdb_pg_errors_total[5m]) > 0.1 * rate(heliosdb_pg_statements_total[5m])
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "More than a tenth of the statements fail."}
      - alert: HeliosDBLoginsFail
        expr: >-
          rate(heliosdb_pg_authentication_failures_total[5m]) > 1
          or rate(heliosdb_mysql_authentication_failures_total[5m]) > 1
          or rate(heliosdb_tds_authentication_failures_total[5m]) > 1
          or rate(heliosdb_oracle_authentication_failures_total[5m]) > 1
          or rate(heliosdb_drda_authentication_failures_total[5m]) > 1
          or rate(heliosdb_http_authentication_failures_total[5m]) > 1
        for: 5m
        labels: {severity: warning}
        annotations: {summary: "More than one login a second is refused."}
