# The shortest lease that Patroni allows. It must cover loop_wait and twice retry_timeout.
ttl: 20
loop_wait: 2
retry_timeout: 9
# A crashed primary gets so long to recover, before a standby replaces it.
primary_start_timeout: 15
# With it, writes would go on without etcd's quorum. But a primary whose disk hangs would then never be replaced.
failsafe_mode: false
{{if debian-13}}# Either standby can confirm a commit, so a dead one stops no write. Patroni promotes the one with the longer WAL.
{{if debian-13}}synchronous_mode: quorum
{{if debian-13}}synchronous_node_count: 1
{{if debian-12}}# Both standbys confirm commits, so Patroni promotes the one with the longer WAL. Otherwise it may have to rewind the other
{{if debian-12}}# one first, and no instance can read until then.
{{if debian-12}}synchronous_mode: true
{{if debian-12}}synchronous_node_count: 2
# Standby reads rely on this: no commit is ever acknowledged without a standby.
synchronous_mode_strict: true
# In effect no limit. The promoted standby has every acknowledged write, however much unconfirmed WAL the primary had.
maximum_lag_on_failover: 1125899906842624
check_timeline: true
{{if debian-13}}# An absent machine keeps its WAL, up to max_slot_wal_keep_size.
{{if debian-13}}member_slots_ttl: 30d
postgresql:
  use_pg_rewind: true
  parameters:
    # A standby shows a write before it is acknowledged, so a standby read need not wait for WAL that ends inside a record.
    synchronous_commit: remote_apply
{{if debian-13}}    wal_keep_size: 1GB
{{if debian-12}}    # Patroni 3 drops the slot of an absent machine, so only this keeps its WAL.
{{if debian-12}}    wal_keep_size: 8GB
    # A machine that stays away must not fill the primary's disk.
    max_slot_wal_keep_size: 8GB
    # A silent standby or primary is given up after this time.
    wal_sender_timeout: 5s
    wal_receiver_timeout: 5s
    wal_retrieve_retry_interval: 200ms
    # The connections of a lost machine end after half a minute.
    tcp_keepalives_idle: 15
    tcp_keepalives_interval: 5
    tcp_user_timeout: 30s
