# PostgreSQL for Holdfast, on three nodes. docs/operate/kubernetes.md has the steps.
apiVersion: postgresql.cnpg.io/v1
kind: Cluster
metadata:
  name: sessions-db
spec:
  instances: 3
  affinity:
    podAntiAffinityType: required
  postgresql:
    # Each commit waits for a standby, and the operator promotes only a standby that has all commits. So no logout is undone.
    synchronous:
      method: any
      number: 1
      dataDurability: required
      failoverQuorum: true
  # Holdfast keeps its connections open, so a smart shutdown would only delay the failover, by 180 seconds.
  smartShutdownTimeout: 0
  primaryUpdateMethod: switchover
  bootstrap:
    initdb:
      database: sessions
      owner: holdfast
      # Lets 'holdfast status' see the standbys.
      postInitApplicationSQL:
        - GRANT pg_read_all_stats TO holdfast
  storage:
    size: 10Gi
