# Scheduled backups.
rule_files: [../rules/service.yml]
evaluation_interval: 5m

tests:
  - name: backups fail for an hour and then work again; on another instance, one fails once
    interval: 5m
    input_series:
      - { series: 'holdfast_embedded_backup_failing{job="holdfast", instance="a"}', values: "0 1x11 0x3" }
      - { series: 'holdfast_embedded_backup_failing{job="holdfast", instance="b"}', values: "0 1 1 0x13" }
    promql_expr_test:
      - { eval_time: 15m, expr: 'ALERTS{alertname="BackupFailing", alertstate="firing"}', exp_samples: [] }
      - eval_time: 40m
        expr: ALERTS{alertname="BackupFailing", alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="BackupFailing", alertstate="firing", because="error", instance="a", job="holdfast", severity="ticket"}', value: 1 }
      - { eval_time: 70m, expr: 'ALERTS{alertname="BackupFailing", alertstate="firing"}', exp_samples: [] }

  - name: an hourly backup hangs without an error; a daily one is as old, and in time
    interval: 5m
    input_series:
      - { series: 'holdfast_embedded_backup_age_seconds{job="holdfast", instance="a"}', values: "0+300x40" }
      - { series: 'holdfast_embedded_backup_interval_seconds{job="holdfast", instance="a"}', values: "3600x40" }
      - { series: 'holdfast_embedded_backup_age_seconds{job="holdfast", instance="b"}', values: "0+300x40" }
      - { series: 'holdfast_embedded_backup_interval_seconds{job="holdfast", instance="b"}', values: "86400x40" }
    promql_expr_test:
      - { eval_time: 115m, expr: 'ALERTS{alertname="BackupFailing", alertstate="firing"}', exp_samples: [] }
      - eval_time: 160m
        expr: ALERTS{alertname="BackupFailing", alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="BackupFailing", alertstate="firing", because="age", instance="a", job="holdfast", severity="ticket"}', value: 1 }
