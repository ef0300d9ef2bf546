# Prometheus for Holdfast. Nothing here needs a change for a new site: who is asked stands in targets/.
# Every 5 s: a coordinator that fails everything is then told in half a minute, at 15 s in more than a whole one
# (docs/internals/decisions/monitoring.md says what a scrape costs).
global:
  scrape_interval: 5s
  scrape_timeout: 4s
  evaluation_interval: 5s

rule_files:
  - rules/*.yml

scrape_configs:
  - job_name: holdfast
    file_sd_configs:
      - files: [targets/holdfast.yml]
  # A job of their own: the rules take every target of the job above for an instance.
  - job_name: holdfast-proxy
    file_sd_configs:
      - files: [targets/holdfast-proxy.yml]

alerting:
  alertmanagers:
    - file_sd_configs:
        - files: [targets/alertmanager.yml]
