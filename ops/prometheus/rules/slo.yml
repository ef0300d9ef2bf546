# The objective (docs/operate/monitoring.md): of 30 days' requests 99.95 % are answered without a 5xx and within 250 ms. A session that is confirmed
# lost counts as a bad request. Burn rate 1 spends the budget in 30 days; 14.4 spends 2 % of it in an hour.
groups:
  - name: holdfast_slo_ratios
    rules:
      - record: job:holdfast_slo_bad:rate30s
        expr: |
          sum by (job) (rate(holdfast_slo_requests_total{result!="good"}[30s]))
          + (
            sum by (job) (rate(holdfast_session_loss_confirmed_total[30s]))
            or 0 * sum by (job) (rate(holdfast_slo_requests_total[30s]))
          )
      - record: job:holdfast_slo_bad:ratio_rate30s
        expr: job:holdfast_slo_bad:rate30s / sum by (job) (rate(holdfast_slo_requests_total[30s]))
      - record: job:holdfast_slo_bad:rate5m
        expr: |
          sum by (job) (rate(holdfast_slo_requests_total{result!="good"}[5m]))
          + (
            sum by (job) (rate(holdfast_session_loss_confirmed_total[5m]))
            or 0 * sum by (job) (rate(holdfast_slo_requests_total[5m]))
          )
      - record: job:holdfast_slo_bad:ratio_rate5m
        expr: job:holdfast_slo_bad:rate5m / sum by (job) (rate(holdfast_slo_requests_total[5m]))
      - record: job:holdfast_slo_bad:rate30m
        expr: |
          sum by (job) (rate(holdfast_slo_requests_total{result!="good"}[30m]))
          + (
            sum by (job) (rate(holdfast_session_loss_confirmed_total[30m]))
            or 0 * sum by (job) (rate(holdfast_slo_requests_total[30m]))
          )
      - record: job:holdfast_slo_bad:ratio_rate30m
        expr: job:holdfast_slo_bad:rate30m / sum by (job) (rate(holdfast_slo_requests_total[30m]))

  - name: holdfast_slo_long_ratios
    interval: 30s
    rules:
      - record: job:holdfast_slo_bad:rate1h
        expr: |
          sum by (job) (rate(holdfast_slo_requests_total{result!="good"}[1h]))
          + (
            sum by (job) (rate(holdfast_session_loss_confirmed_total[1h]))
            or 0 * sum by (job) (rate(holdfast_slo_requests_total[1h]))
          )
      - record: job:holdfast_slo_bad:ratio_rate1h
        expr: job:holdfast_slo_bad:rate1h / sum by (job) (rate(holdfast_slo_requests_total[1h]))
      - record: job:holdfast_slo_bad:rate6h
        expr: |
          sum by (job) (rate(holdfast_slo_requests_total{result!="good"}[6h]))
          + (
            sum by (job) (rate(holdfast_session_loss_confirmed_total[6h]))
            or 0 * sum by (job) (rate(holdfast_slo_requests_total[6h]))
          )
      - record: job:holdfast_slo_bad:ratio_rate6h
        expr: job:holdfast_slo_bad:rate6h / sum by (job) (rate(holdfast_slo_requests_total[6h]))
      - record: job:holdfast_slo_bad:rate3d
        expr: |
          sum by (job) (rate(holdfast_slo_requests_total{result!="good"}[3d]))
          + (
            sum by (job) (rate(holdfast_session_loss_confirmed_total[3d]))
            or 0 * sum by (job) (rate(holdfast_slo_requests_total[3d]))
          )
      - record: job:holdfast_slo_bad:ratio_rate3d
        expr: job:holdfast_slo_bad:rate3d / sum by (job) (rate(holdfast_slo_requests_total[3d]))

  # At least three bad requests or losses in the short window: on a site of one request a minute, one failure alone burns at 400 times.
  - name: holdfast_slo_alerts
    rules:
      - alert: BudgetBurnsFast
        expr: |
          job:holdfast_slo_bad:ratio_rate1h > 14.4 * 0.0005
          and job:holdfast_slo_bad:ratio_rate5m > 14.4 * 0.0005
          and 300 * job:holdfast_slo_bad:rate5m >= 3
        labels: { severity: page }
        annotations:
          summary: '{{ $labels.job }} fails or delays {{ $value | humanizePercentage }} of its requests: a month of budget in two days'
          dashboard: https://grafana.example/d/holdfast-overview
          runbook_url: https://holdfast.example/docs/fix/pages-fail.md#budgetburnsfast
      - alert: BudgetBurns
        expr: |
          job:holdfast_slo_bad:ratio_rate6h > 6 * 0.0005
          and job:holdfast_slo_bad:ratio_rate30m > 6 * 0.0005
          and 1800 * job:holdfast_slo_bad:rate30m >= 3
        labels: { severity: page }
        annotations:
          summary: '{{ $labels.job }} fails or delays {{ $value | humanizePercentage }} of its requests: a month of budget in five days'
          dashboard: https://grafana.example/d/holdfast-overview
          runbook_url: https://holdfast.example/docs/fix/pages-fail.md#budgetburns
      - alert: BudgetBurnsSlowly
        expr: |
          job:holdfast_slo_bad:ratio_rate3d > 0.0005
          and job:holdfast_slo_bad:ratio_rate6h > 0.0005
          and 21600 * job:holdfast_slo_bad:rate6h >= 3
        labels: { severity: ticket }
        annotations:
          summary: '{{ $labels.job }} has failed or delayed {{ $value | humanizePercentage }} of three days of requests: more than the objective allows'
          dashboard: https://grafana.example/d/holdfast-overview
          runbook_url: https://holdfast.example/docs/fix/pages-fail.md#budgetburnsslowly
