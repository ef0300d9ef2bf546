# Prometheus for Holdfast. Nothing here needs a change for a new site: who is asked stands in targets/.
# Every 5 s: a coordinator that fails everything is then told in half a minute, at 15 s in more than a whole one.
# The rules look at the last 30 s, so at 15 s one lost scrape would leave a rule without a value.
# Each instance costs about 300 samples a second.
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
  # The disks of the database's hosts. They fill over days, so these scrapes are few, and take only the file systems.
  - job_name: holdfast-node
    scrape_interval: 1m
    params: { "collect[]": [filesystem] }
    file_sd_configs:
      - files: [targets/holdfast-node.yml]

alerting:
  alertmanagers:
    - file_sd_configs:
        - files: [targets/alertmanager.yml]
