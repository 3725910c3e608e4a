# For `promtool test rules`.
rule_files: [../../packaging/prometheus/alerts.yml]
tests:
  - interval: 1m
    input_series:
      - {series: 'heliosdb_archive_lag_seconds{instance="a"}', values: "0 1 61+60x10"}
      - {series: 'heliosdb_storage_disk_bytes{instance="a"}', values: "1000x12"}
      - {series: 'heliosdb_storage_free_disk_bytes{instance="a"}', values: "500 200 99x10"}
    alert_rule_test:
      - {eval_time: 1m, alertname: HeliosDBArchiveLags}
      - eval_time: 4m
        alertname: HeliosDBArchiveLags
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: "Commits have waited for the archive for more than a minute."}
      - {eval_time: 4m, alertname: HeliosDBDiskFills}
      - eval_time: 10m
        alertname: HeliosDBDiskFills
        exp_alerts:
          - exp_labels: {severity: warning, instance: a}
            exp_annotations: {summary: "Less than a tenth of the disk is free."}
