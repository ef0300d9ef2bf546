# Coordinators as 2023-01-24 had them, with a third of the requests failing, and what must not be mistaken for it.
rule_files: [../rules/cluster.yml, ../rules/slo.yml]
evaluation_interval: 5s
# Without it promtool evaluates the groups in any order, and an alert sees its ratio of now or of one step ago by chance.
group_eval_order: [holdfast_slo_ratios, holdfast_slo_long_ratios, holdfast_cluster_ratios, holdfast_cluster_alerts, holdfast_slo_alerts]

tests:
  - name: a blind coordinator without protection pages within a minute
    interval: 5s
    input_series:
      - { series: 'holdfast_coordinator_attempts_total{job="holdfast", instance="i", coordinator="10.0.0.1:9042", outcome="Success"}', values: "0+500x24 12000+0x24" }
      - { series: 'holdfast_coordinator_attempts_total{job="holdfast", instance="i", coordinator="10.0.0.1:9042", outcome="Unavailable"}', values: "0+0x24 0+500x24" }
      - { series: 'holdfast_coordinator_attempts_total{job="holdfast", instance="i", coordinator="10.0.0.2:9042", outcome="Success"}', values: "0+500x48" }
      - { series: 'holdfast_coordinator_attempts_total{job="holdfast", instance="i", coordinator="10.0.0.2:9042", outcome="Unavailable"}', values: "0+0x48" }
      - { series: 'holdfast_coordinator_attempts_total{job="holdfast", instance="i", coordinator="10.0.0.3:9042", outcome="Success"}', values: "0+500x48" }
      - { series: 'holdfast_coordinator_attempts_total{job="holdfast", instance="i", coordinator="10.0.0.3:9042", outcome="Unavailable"}', values: "0+0x48" }
      - { series: 'holdfast_slo_requests_total{job="holdfast", instance="i", result="good"}', values: "0+1500x24 36000+1000x24" }
      - { series: 'holdfast_slo_requests_total{job="holdfast", instance="i", result="error"}', values: "0+0x24 0+500x24" }
      - { series: 'holdfast_cql_unavailable_ranges{job="holdfast", instance="i"}', values: "0x48" }
    promql_expr_test:
      - { eval_time: 2m, expr: 'ALERTS{alertname="CoordinatorCannotReachQuorum", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 2m15s, expr: 'ALERTS{alertname="CoordinatorCannotReachQuorum", alertstate="firing", severity="page"}', exp_samples: [] }
      - eval_time: 2m40s
        expr: ALERTS{alertname="CoordinatorCannotReachQuorum", alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="CoordinatorCannotReachQuorum", alertstate="firing", coordinator="10.0.0.1:9042", job="holdfast", severity="page"}', value: 1 }
      - { eval_time: 4m, expr: 'ALERTS{alertname="ClusterCannotServeQuorum", alertstate="firing"}', exp_samples: [] }
    alert_rule_test:
      - eval_time: 2m40s
        alertname: CoordinatorCannotReachQuorum
        exp_alerts:
          - exp_labels: { coordinator: "10.0.0.1:9042", job: holdfast, severity: page }
            exp_annotations:
              summary: "Coordinator 10.0.0.1:9042 cannot reach a quorum that others reach, and users are hurt: 100% of what it is asked fails"
              dashboard: https://grafana.example/d/holdfast-coordinators
              runbook_url: https://holdfast.example/docs/fix/cassandra.md#coordinatorcannotreachquorum

  - name: the same coordinator back from its reboot, never proven, makes a ticket
    interval: 5s
    input_series:
      - { series: 'holdfast_coordinator_attempts_total{job="holdfast", instance="i", coordinator="10.0.0.1:9042", outcome="Success"}', values: "0+0x48" }
      - { series: 'holdfast_coordinator_attempts_total{job="holdfast", instance="i", coordinator="10.0.0.2:9042", outcome="Success"}', values: "0+750x48" }
      - { series: 'holdfast_coordinator_attempts_total{job="holdfast", instance="i", coordinator="10.0.0.3:9042", outcome="Success"}', values: "0+750x48" }
      - { series: 'holdfast_coordinator_attempts_total{job="holdfast", instance="i", coordinator="10.0.0.1:9042", outcome="Unavailable"}', values: "0+0x48" }
      - { series: 'holdfast_coordinator_attempts_total{job="holdfast", instance="i", coordinator="10.0.0.2:9042", outcome="Unavailable"}', values: "0+0x48" }
      - { series: 'holdfast_coordinator_attempts_total{job="holdfast", instance="i", coordinator="10.0.0.3:9042", outcome="Unavailable"}', values: "0+0x48" }
      - { series: 'holdfast_coordinator_probes_total{job="holdfast", instance="i", coordinator="10.0.0.1:9042", result="failed"}', values: "0+0x24 0+1x24" }
      - { series: 'holdfast_coordinator_probes_total{job="holdfast", instance="i", coordinator="10.0.0.1:9042", result="passed"}', values: "0+1x24 24+0x24" }
      - { series: 'holdfast_coordinator_probes_total{job="holdfast", instance="i", coordinator="10.0.0.2:9042", result="passed"}', values: "0+1x48" }
      - { series: 'holdfast_coordinator_probes_total{job="holdfast", instance="i", coordinator="10.0.0.2:9042", result="failed"}', values: "0+0x48" }
      - { series: 'holdfast_coordinator_probes_total{job="holdfast", instance="i", coordinator="10.0.0.3:9042", result="passed"}', values: "0+1x48" }
      - { series: 'holdfast_coordinator_probes_total{job="holdfast", instance="i", coordinator="10.0.0.3:9042", result="failed"}', values: "0+0x48" }
      - { series: 'holdfast_slo_requests_total{job="holdfast", instance="i", result="good"}', values: "0+1500x48" }
      - { series: 'holdfast_slo_requests_total{job="holdfast", instance="i", result="error"}', values: "0+0x48" }
      - { series: 'holdfast_session_loss_confirmed_total{job="holdfast", instance="i"}', values: "0x48" }
      - { series: 'holdfast_cql_unavailable_ranges{job="holdfast", instance="i"}', values: "0x48" }
    promql_expr_test:
      - { eval_time: 2m, expr: 'ALERTS{alertname="CoordinatorCannotReachQuorum", alertstate="firing"}', exp_samples: [] }
      - eval_time: 3m40s
        expr: ALERTS{alertname="CoordinatorCannotReachQuorum", alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="CoordinatorCannotReachQuorum", alertstate="firing", coordinator="10.0.0.1:9042", job="holdfast", severity="ticket"}', value: 1 }
      - { eval_time: 3m40s, expr: 'ALERTS{alertname="ClusterCannotServeQuorum", alertstate="firing"}', exp_samples: [] }

  - name: a few failures on their way are absorbed and told to nobody
    interval: 5s
    input_series:
      - { series: 'holdfast_coordinator_attempts_total{job="holdfast", instance="i", coordinator="10.0.0.1:9042", outcome="Success"}', values: "0+500x48" }
      - { series: 'holdfast_coordinator_attempts_total{job="holdfast", instance="i", coordinator="10.0.0.2:9042", outcome="Success"}', values: "0+500x48" }
      - { series: 'holdfast_coordinator_attempts_total{job="holdfast", instance="i", coordinator="10.0.0.3:9042", outcome="Success"}', values: "0+500x48" }
      - { series: 'holdfast_coordinator_attempts_total{job="holdfast", instance="i", coordinator="10.0.0.1:9042", outcome="Unavailable"}', values: "0+0x24 0+2x3 6+0x21" }
      - { series: 'holdfast_slo_requests_total{job="holdfast", instance="i", result="good"}', values: "0+1500x48" }
      - { series: 'holdfast_slo_requests_total{job="holdfast", instance="i", result="error"}', values: "0+0x48" }
      - { series: 'holdfast_cql_unavailable_ranges{job="holdfast", instance="i"}', values: "0x48" }
    promql_expr_test:
      - { eval_time: 2m20s, expr: 'ALERTS{alertname="CoordinatorCannotReachQuorum", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 4m, expr: 'ALERTS{alertname="CoordinatorCannotReachQuorum", alertstate="firing"}', exp_samples: [] }

  - name: when no coordinator finds a quorum it is the cluster, and no host is blamed
    interval: 5s
    input_series:
      - { series: 'holdfast_coordinator_attempts_total{job="holdfast", instance="i", coordinator="10.0.0.1:9042", outcome="Success"}', values: "0+500x24 12000+0x24" }
      - { series: 'holdfast_coordinator_attempts_total{job="holdfast", instance="i", coordinator="10.0.0.2:9042", outcome="Success"}', values: "0+500x24 12000+0x24" }
      - { series: 'holdfast_coordinator_attempts_total{job="holdfast", instance="i", coordinator="10.0.0.3:9042", outcome="Success"}', values: "0+500x24 12000+0x24" }
      - { series: 'holdfast_coordinator_attempts_total{job="holdfast", instance="i", coordinator="10.0.0.1:9042", outcome="Unavailable"}', values: "0+0x24 0+500x24" }
      - { series: 'holdfast_coordinator_attempts_total{job="holdfast", instance="i", coordinator="10.0.0.2:9042", outcome="Unavailable"}', values: "0+0x24 0+500x24" }
      - { series: 'holdfast_coordinator_attempts_total{job="holdfast", instance="i", coordinator="10.0.0.3:9042", outcome="Unavailable"}', values: "0+0x24 0+500x24" }
      - { series: 'holdfast_coordinator_probes_total{job="holdfast", instance="i", coordinator="10.0.0.1:9042", result="passed"}', values: "0+1x24 24+0x24" }
      - { series: 'holdfast_coordinator_probes_total{job="holdfast", instance="i", coordinator="10.0.0.2:9042", result="passed"}', values: "0+1x24 24+0x24" }
      - { series: 'holdfast_coordinator_probes_total{job="holdfast", instance="i", coordinator="10.0.0.3:9042", result="passed"}', values: "0+1x24 24+0x24" }
      - { series: 'holdfast_coordinator_probes_total{job="holdfast", instance="i", coordinator="10.0.0.1:9042", result="failed"}', values: "0+0x24 0+1x24" }
      - { series: 'holdfast_coordinator_probes_total{job="holdfast", instance="i", coordinator="10.0.0.2:9042", result="failed"}', values: "0+0x24 0+1x24" }
      - { series: 'holdfast_coordinator_probes_total{job="holdfast", instance="i", coordinator="10.0.0.3:9042", result="failed"}', values: "0+0x24 0+1x24" }
      - { series: 'holdfast_slo_requests_total{job="holdfast", instance="i", result="good"}', values: "0+1500x24 36000+0x24" }
      - { series: 'holdfast_slo_requests_total{job="holdfast", instance="i", result="error"}', values: "0+0x24 0+1500x24" }
      - { series: 'holdfast_cql_unavailable_ranges{job="holdfast", instance="i"}', values: "0x24 3x24" }
    promql_expr_test:
      - { eval_time: 2m, expr: 'ALERTS{alertname="ClusterCannotServeQuorum", alertstate="firing"}', exp_samples: [] }
      - eval_time: 2m30s
        expr: ALERTS{alertname="ClusterCannotServeQuorum", alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="ClusterCannotServeQuorum", alertstate="firing", job="holdfast", severity="page"}', value: 1 }
      - { eval_time: 3m10s, expr: 'ALERTS{alertname="CoordinatorCannotReachQuorum", alertstate="firing"}', exp_samples: [] }
      - { eval_time: 4m, expr: 'ALERTS{alertname="CoordinatorCannotReachQuorum", alertstate="firing"}', exp_samples: [] }

  - name: at night nobody asks, and the probes alone tell of a host
    interval: 5s
    input_series:
      - { series: 'holdfast_coordinator_attempts_total{job="holdfast", instance="i", coordinator="10.0.0.1:9042", outcome="Success"}', values: "1000x48" }
      - { series: 'holdfast_coordinator_attempts_total{job="holdfast", instance="i", coordinator="10.0.0.1:9042", outcome="Unavailable"}', values: "0x48" }
      - { series: 'holdfast_coordinator_attempts_total{job="holdfast", instance="i", coordinator="10.0.0.2:9042", outcome="Success"}', values: "1000x48" }
      - { series: 'holdfast_coordinator_attempts_total{job="holdfast", instance="i", coordinator="10.0.0.2:9042", outcome="Unavailable"}', values: "0x48" }
      - { series: 'holdfast_coordinator_probes_total{job="holdfast", instance="i", coordinator="10.0.0.1:9042", result="passed"}', values: "0+1x24 24x24" }
      - { series: 'holdfast_coordinator_probes_total{job="holdfast", instance="i", coordinator="10.0.0.1:9042", result="failed"}', values: "0x24 0+1x24" }
      - { series: 'holdfast_coordinator_probes_total{job="holdfast", instance="i", coordinator="10.0.0.2:9042", result="passed"}', values: "0+1x48" }
      - { series: 'holdfast_coordinator_probes_total{job="holdfast", instance="i", coordinator="10.0.0.2:9042", result="failed"}', values: "0x48" }
      - { series: 'holdfast_slo_requests_total{job="holdfast", instance="i", result="good"}', values: "1000x48" }
      - { series: 'holdfast_slo_requests_total{job="holdfast", instance="i", result="error"}', values: "0x48" }
      - { series: 'holdfast_cql_unavailable_ranges{job="holdfast", instance="i"}', values: "0x48" }
    promql_expr_test:
      - eval_time: 3m40s
        expr: ALERTS{alertname="CoordinatorCannotReachQuorum", alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="CoordinatorCannotReachQuorum", alertstate="firing", coordinator="10.0.0.1:9042", job="holdfast", severity="ticket"}', value: 1 }
      - { eval_time: 3m40s, expr: 'ALERTS{alertname="ClusterCannotServeQuorum", alertstate="firing"}', exp_samples: [] }

  - name: without probes yet, requests alone tell of a host
    interval: 5s
    input_series:
      - { series: 'holdfast_coordinator_attempts_total{job="holdfast", instance="i", coordinator="10.0.0.1:9042", outcome="Success"}', values: "0+500x24 12000x24" }
      - { series: 'holdfast_coordinator_attempts_total{job="holdfast", instance="i", coordinator="10.0.0.1:9042", outcome="Unavailable"}', values: "0x24 0+500x24" }
      - { series: 'holdfast_coordinator_attempts_total{job="holdfast", instance="i", coordinator="10.0.0.2:9042", outcome="Success"}', values: "0+500x48" }
      - { series: 'holdfast_coordinator_attempts_total{job="holdfast", instance="i", coordinator="10.0.0.2:9042", outcome="Unavailable"}', values: "0x48" }
      - { series: 'holdfast_slo_requests_total{job="holdfast", instance="i", result="good"}', values: "0+1000x48" }
      - { series: 'holdfast_slo_requests_total{job="holdfast", instance="i", result="error"}', values: "0x48" }
    promql_expr_test:
      - eval_time: 3m40s
        expr: ALERTS{alertname="CoordinatorCannotReachQuorum", alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="CoordinatorCannotReachQuorum", alertstate="firing", coordinator="10.0.0.1:9042", job="holdfast", severity="ticket"}', value: 1 }

  - name: some ranges are unavailable while others are served
    interval: 5s
    input_series:
      - { series: 'holdfast_coordinator_attempts_total{job="holdfast", instance="i", coordinator="10.0.0.1:9042", outcome="Success"}', values: "0+500x48" }
      - { series: 'holdfast_coordinator_attempts_total{job="holdfast", instance="i", coordinator="10.0.0.1:9042", outcome="Unavailable"}', values: "0x48" }
      - { series: 'holdfast_coordinator_attempts_total{job="holdfast", instance="i", coordinator="10.0.0.2:9042", outcome="Success"}', values: "0+500x48" }
      - { series: 'holdfast_coordinator_attempts_total{job="holdfast", instance="i", coordinator="10.0.0.2:9042", outcome="Unavailable"}', values: "0x48" }
      - { series: 'holdfast_coordinator_attempts_total{job="holdfast", instance="i", coordinator="10.0.0.3:9042", outcome="Success"}', values: "0+500x48" }
      - { series: 'holdfast_coordinator_attempts_total{job="holdfast", instance="i", coordinator="10.0.0.3:9042", outcome="Unavailable"}', values: "0x48" }
      - { series: 'holdfast_slo_requests_total{job="holdfast", instance="i", result="good"}', values: "0+1400x48" }
      - { series: 'holdfast_slo_requests_total{job="holdfast", instance="i", result="error"}', values: "0x24 0+100x24" }
      - { series: 'holdfast_cql_unavailable_ranges{job="holdfast", instance="i"}', values: "0x24 1x24" }
    promql_expr_test:
      - { eval_time: 2m, expr: 'ALERTS{alertname="ClusterCannotServeQuorum", alertstate="firing"}', exp_samples: [] }
      - eval_time: 2m30s
        expr: ALERTS{alertname="ClusterCannotServeQuorum", alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="ClusterCannotServeQuorum", alertstate="firing", job="holdfast", severity="page"}', value: 1 }

  - name: every coordinator refuses, and no instance has given a range up yet
    interval: 5s
    input_series:
      - { series: 'holdfast_coordinator_attempts_total{job="holdfast", instance="i", coordinator="10.0.0.1:9042", outcome="Success"}', values: "0+500x24 12000x24" }
      - { series: 'holdfast_coordinator_attempts_total{job="holdfast", instance="i", coordinator="10.0.0.1:9042", outcome="Unavailable"}', values: "0x24 0+500x24" }
      - { series: 'holdfast_coordinator_attempts_total{job="holdfast", instance="i", coordinator="10.0.0.2:9042", outcome="Success"}', values: "0+500x24 12000x24" }
      - { series: 'holdfast_coordinator_attempts_total{job="holdfast", instance="i", coordinator="10.0.0.2:9042", outcome="Unavailable"}', values: "0x24 0+500x24" }
      - { series: 'holdfast_coordinator_attempts_total{job="holdfast", instance="i", coordinator="10.0.0.3:9042", outcome="Success"}', values: "0+500x24 12000x24" }
      - { series: 'holdfast_coordinator_attempts_total{job="holdfast", instance="i", coordinator="10.0.0.3:9042", outcome="Unavailable"}', values: "0x24 0+500x24" }
      - { series: 'holdfast_slo_requests_total{job="holdfast", instance="i", result="good"}', values: "0+1500x24 36000x24" }
      - { series: 'holdfast_slo_requests_total{job="holdfast", instance="i", result="error"}', values: "0x24 0+1500x24" }
      - { series: 'holdfast_cql_unavailable_ranges{job="holdfast", instance="i"}', values: "0x48" }
    promql_expr_test:
      - { eval_time: 2m, expr: 'ALERTS{alertname="ClusterCannotServeQuorum", alertstate="firing"}', exp_samples: [] }
      - eval_time: 2m40s
        expr: ALERTS{alertname="ClusterCannotServeQuorum", alertstate="firing"}
        exp_samples:
          - { labels: 'ALERTS{alertname="ClusterCannotServeQuorum", alertstate="firing", job="holdfast", severity="page"}', value: 1 }
